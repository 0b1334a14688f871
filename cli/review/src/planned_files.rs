//! The files of a root module that a log may be about, and what they prove about its texts.

use std::path::{Path, PathBuf};

use plangate_bundle::WorkingDirectory;
use plangate_hcl::Body;
use plangate_secrets::{EngineError, ErrorTexts, RedactionPolicy, Withholding};

use crate::engine_log::{EngineLog, RawDiagnostic};
use crate::{configuration, secret_inputs};

/// What is the same for all root modules of a log.
pub(crate) struct FileRules<'r> {
    pub(crate) policy: &'r RedactionPolicy,
    /// Whether the user vouches for files that are newer than the log.
    pub(crate) has_configuration_flag: bool,
    pub(crate) has_sensitive_outputs: bool,
}

pub(crate) struct PlannedFiles {
    /// Where the engine has run.
    directory: PathBuf,
    analysis: Option<(WorkingDirectory, ErrorTexts)>,
}

impl PlannedFiles {
    pub(crate) fn read(root: &Path, log: &EngineLog, rules: &FileRules<'_>) -> Self {
        let directory = configuration::working_directory(root);
        let files = WorkingDirectory::read_as(log.dialect, &directory, Some(&configuration::data_directory()));
        let files = files.filter(|files| {
            files.is_complete() && (rules.has_configuration_flag || !configuration::is_newer_than(files, &log.path))
        });

        let analysis = files.and_then(|files| {
            let secret_variables = secret_inputs::find(root, &files, rules.has_sensitive_outputs);
            let texts = ErrorTexts::new(files.to_configuration(secret_variables), rules.policy)?;
            Some((files, texts))
        });
        Self { directory, analysis }
    }

    /// Whether these files have the code that a diagnostic quotes, at its lines.
    pub(crate) fn may_cause(&self, diagnostic: &RawDiagnostic) -> bool {
        let Some(range) = &diagnostic.range else { return true };
        let Some(snippet) = &diagnostic.snippet else { return false };
        let path = self.directory.join(&range.filename);
        let Some(text) = path.is_file().then(|| std::fs::read_to_string(path).ok()).flatten() else { return false };

        let lines = text.lines().skip(snippet.start_line.unwrap_or(range.start.line).saturating_sub(1));
        lines.take(snippet.code.lines().count().max(1)).map(str::trim).eq(snippet.code.lines().map(str::trim))
    }

    pub(crate) fn why_withheld(&self, diagnostic: &RawDiagnostic) -> Option<Withholding> {
        let Some((files, texts)) = &self.analysis else { return Some(Withholding::NoFiles) };
        let error = EngineError { title: &diagnostic.summary, detail: &diagnostic.detail };
        let Some(range) = &diagnostic.range else { return texts.why_withheld(&error) };

        let calls = self.calls(files, &range.filename);
        let why = calls
            .iter()
            .filter_map(|(prefix, body)| texts.why_withheld_at(&error, prefix, body, line(diagnostic)))
            .min();
        why.or(calls.is_empty().then_some(Withholding::NoFiles))
    }

    /// Returns the argument that a diagnostic is about, if its provider marks that as sensitive.
    pub(crate) fn secret_argument(&self, diagnostic: &RawDiagnostic) -> Option<String> {
        let error = EngineError { title: &diagnostic.summary, detail: &diagnostic.detail };
        let calls = self.calls(&self.analysis.as_ref()?.0, &diagnostic.range.as_ref()?.filename);
        ErrorTexts::secret_argument(&error, calls.first()?.1, line(diagnostic))
    }

    /// Several calls can share a file, and a diagnostic does not name its module.
    fn calls<'f>(&self, files: &'f WorkingDirectory, name: &str) -> Vec<(String, &'f Body)> {
        let path = self.directory.join(name);
        let path = path.parent().and_then(|module| Some(module.canonicalize().ok()?.join(path.file_name()?)));
        files
            .files()
            .filter(|(_, file, _)| Some(file) == path.as_ref())
            .map(|(prefix, _, body)| (prefix, &**body))
            .collect()
    }
}

fn line(diagnostic: &RawDiagnostic) -> Option<usize> {
    diagnostic.range.as_ref().filter(|range| !range.filename.ends_with(".json")).map(|range| range.start.line)
}

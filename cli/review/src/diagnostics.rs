//! What may be shown of the warnings and errors of `--log`.

use std::cell::LazyCell;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use plangate_base::display::{inert, list_some};
use plangate_files::FileError;
use plangate_findings::{code, quote};
use plangate_overview::{Fact, FactKind, Weight};
use plangate_plan::address::block_of_address;
use plangate_secrets::Withholding;
use plangate_secrets::harmless::redact_words;
use plangate_secrets::log::is_public_title;
use serde::Serialize;

use crate::configuration::TERRAGRUNT_FILE;
use crate::engine_log::{EngineLog, Level, RawDiagnostic};
use crate::planned_files::{FileRules, PlannedFiles};

const MAX_NAMED_PLACES: usize = 10;
const MAX_ERRORS: usize = 50;
const NOT_SHOWN: &str = "(not shown)";

/// A warning or an error of the engine, without secrets.
#[derive(PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub(crate) struct Diagnostic {
    severity: Level,
    title: String,
    /// The block, without instance keys: one can be a secret.
    address: Option<String>,
    file: Option<String>,
    line: Option<usize>,
    /// The text of an error.
    #[serde(skip_serializing_if = "Option::is_none")]
    detail: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    withheld: Option<Withholding>,
    /// The argument that a withheld text is about, if its provider marks that as sensitive.
    #[serde(skip_serializing_if = "Option::is_none")]
    argument: Option<String>,
    /// The Terragrunt unit of an error, if only one fits.
    #[serde(skip_serializing_if = "Option::is_none")]
    unit: Option<String>,
}

/// `roots` are the root modules that the log can be about, each with whether it can have failed.
pub(crate) fn redact(log: &EngineLog, roots: &[(PathBuf, bool)], rules: &FileRules<'_>) -> Vec<Diagnostic> {
    let files = Vec::from_iter(roots.iter().map(|(root, _)| LazyCell::new(|| PlannedFiles::read(root, log, rules))));
    let diagnostics = log.diagnostics.iter().map(|raw| {
        let mut shown = Diagnostic::without_texts(raw);
        let is_error = raw.severity == Level::Error;
        if !is_error && is_public_title(&raw.summary) {
            return shown;
        }

        // Terragrunt's units write one log, so a text has to be safe in each that can have written it.
        let fitting =
            roots.iter().zip(&files).filter(|((_, failed), files)| (*failed || !is_error) && files.may_cause(raw));
        let fitting = Vec::from_iter(fitting);
        shown.withheld = match &raw.range {
            Some(range) if is_about_values(&range.filename) => Some(Withholding::VariableFile),
            _ if fitting.is_empty() => Some(Withholding::NoFiles),
            _ => fitting.iter().filter_map(|(_, files)| files.why_withheld(raw)).min(),
        };
        if shown.withheld.is_none() {
            shown.title = redact_words(&raw.summary);
            shown.detail = Some(redact_words(&raw.detail)).filter(|text| is_error && !text.is_empty());
        } else {
            shown.argument = fitting.iter().find_map(|(_, files)| files.secret_argument(raw));
        }
        if let [((root, _), _)] = fitting.as_slice()
            && is_error
            && root.join(TERRAGRUNT_FILE).is_file()
        {
            shown.unit = Some(root.to_string_lossy().into_owned());
        }
        shown
    });
    BTreeSet::from_iter(diagnostics).into_iter().collect()
}

/// The engine calls a value from the command line or the environment `<value for var.NAME>`.
fn is_about_values(file: &str) -> bool {
    let name = file.trim_end_matches(".json");
    !name.ends_with(".tf") && !name.ends_with(".tofu")
}

impl Diagnostic {
    fn without_texts(RawDiagnostic { severity, summary, address, range, .. }: &RawDiagnostic) -> Self {
        let address = address.as_ref().filter(|address| !address.is_empty()).map(|one| inert(&block_of_address(one)));
        let (file, line) = range.as_ref().map(|range| (inert(&range.filename), range.start.line)).unzip();
        let title = if is_public_title(summary) { summary } else { NOT_SHOWN }.to_owned();
        Self {
            severity: *severity,
            title,
            address,
            file,
            line,
            detail: None,
            withheld: None,
            argument: None,
            unit: None,
        }
    }

    pub(crate) fn is_in(&self, unit: &str) -> bool {
        self.unit.as_deref() == Some(unit)
    }

    /// A title with values is the text of a user.
    fn printable_title(&self) -> String {
        if self.withheld.is_some() || is_public_title(&self.title) { self.title.clone() } else { quote(&self.title) }
    }

    /// Returns `aws_s3_bucket.logs at main.tf:4`, or as much of it as is known.
    fn place(&self) -> Option<String> {
        let line = self.file.as_ref().zip(self.line).map(|(file, line)| format!("{file}:{line}"));
        self.address.iter().cloned().chain(line).reduce(|address, line| format!("{address} at {line}"))
    }
}

pub(crate) fn to_errors(path: &Path, diagnostics: &[Diagnostic]) -> Vec<FileError> {
    let errors = diagnostics.iter().filter(|one| one.severity == Level::Error).take(MAX_ERRORS);
    let describe = |error: &Diagnostic| {
        let place = error.place().map(|place| format!(" (`{}`)", place.replace('`', "'"))).unwrap_or_default();
        let text = match (&error.detail, error.withheld) {
            (_, Some(_)) if let Some(name) = &error.argument => {
                format!(
                    ". Its text is not shown, because it is about {}, which the provider marks as sensitive",
                    code(name)
                )
            }
            (_, Some(why)) => format!(". Its text is not shown, because {}", explain(why)),
            (Some(detail), None) => format!(": {}", quote(detail)),
            (None, None) => String::new(),
        };
        let origin = error.unit.as_ref().map_or(path, Path::new);
        FileError::invalid(origin, format!("planning failed: {}{place}{text}", error.printable_title()))
    };
    errors.map(describe).collect()
}

/// Returns one row for each title of a warning.
pub(crate) fn to_facts(diagnostics: &[Diagnostic]) -> Vec<Fact> {
    let warnings = Vec::from_iter(diagnostics.iter().filter(|one| one.severity == Level::Warning));
    let rows = warnings.chunk_by(|one, other| one.title == other.title).filter_map(|same| {
        let resources = list_some(same.iter().filter_map(|one| one.place()), MAX_NAMED_PLACES);
        let row = Fact::new("warning", same.first()?.printable_title(), Weight::Notice).with_kind(FactKind::Limitation);
        Some(Fact { resources, ..row })
    });
    rows.collect()
}

const fn explain(why: Withholding) -> &'static str {
    match why {
        Withholding::Secret => "a secret can reach it",
        Withholding::UnseenValue => "it can quote a file or a provider's result, which may be a secret",
        Withholding::VariableFile => "it can quote a variable file, or another value from outside the `.tf` files",
        Withholding::Provider => "it can quote the credentials of a provider or a backend",
        Withholding::NoPlace => "it is about no block, so the `.tf` files cannot prove that it has no secret",
        Withholding::NoFiles => {
            "the planned `.tf` files or their modules have a syntax error, have changed, or are elsewhere (`--configuration`)"
        }
    }
}

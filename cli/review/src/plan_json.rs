//! Plan JSON in memory. It has secrets, so it is never written or printed.

use std::path::{Path, PathBuf};

use plangate_base::digest::Digest;
use plangate_files::FileError;
use plangate_files::text_file::{PLAN_DOCUMENT_LIMIT, read_engine_output};
use plangate_plan::document::{DocumentError, PlanDocument};
use plangate_secrets::{RedactionPolicy, SecretSearch};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::documents::{Documents, is_one_object};
use crate::wrong_input::diagnose;
use crate::{configuration, redaction, repository};

/// One document that should be plan JSON.
pub struct PlanJson {
    pub(crate) path: PathBuf,
    /// Its position from 1, if the file has several.
    pub(crate) number: Option<usize>,
    pub(crate) bytes: Vec<u8>,
    /// The directory that may have the plan's configuration.
    pub(crate) configuration: Option<PathBuf>,
    note: Option<&'static str>,
}

impl PlanJson {
    /// Reads a file with one plan; `-` is standard input. `configuration` is the plan's configuration directory, if the file is elsewhere.
    ///
    /// # Errors
    /// The file cannot be read, is too large, or has more than one plan; or the directory does not exist.
    pub fn read(path: &Path, configuration: Option<&Path>) -> Result<Self, FileError> {
        let all = Self::read_all(path, configuration).into_iter().collect::<Result<Vec<_>, _>>()?;
        let [only] = <[Self; 1]>::try_from(all).map_err(|all| {
            FileError::invalid(path, format!("this has {} plans; pass one, or use `plangate review`", all.len()))
        })?;
        Ok(only)
    }

    /// Returns at least one plan or error.
    pub(crate) fn read_all(path: &Path, configuration: Option<&Path>) -> Vec<Result<Self, FileError>> {
        if let Some(directory) = configuration.filter(|directory| !directory.is_dir()) {
            return vec![Err(FileError::invalid(directory, "`--configuration` needs a directory"))];
        }

        match read_engine_output(path, PLAN_DOCUMENT_LIMIT) {
            Ok(bytes) => Self::split(path, bytes, configuration.or_else(|| directory_of(path))),
            Err(error) => vec![Err(error)],
        }
    }

    /// Skips text around the plans, such as log lines. A text without a plan stays whole, for [`Self::explain`].
    pub(crate) fn split(path: &Path, bytes: Vec<u8>, configuration: Option<&Path>) -> Vec<Result<Self, FileError>> {
        let configuration = configuration.map(Path::to_owned);
        let new = |bytes, number, note| {
            Ok(Self { path: path.to_owned(), number, bytes, configuration: configuration.clone(), note })
        };
        if is_one_object(&bytes) {
            return vec![new(bytes, None, None)];
        }
        let Documents { plans, has_text, damaged_line } = Documents::find(&bytes);
        if plans.is_empty() || plans.len() == 1 && !has_text {
            return vec![new(bytes, None, None)];
        }

        // The wrapper repeats the plan, with its secrets, in a step's outputs and debug log.
        let is_wrapped = bytes
            .split(|byte| *byte == b'\n')
            .any(|line| line.starts_with(b"[command]") || line.starts_with(b"::debug::"));
        let mut note = has_text.then_some(if is_wrapped {
            "skipped text around the plan JSON; to avoid it, set `terraform_wrapper: false` for setup-terraform"
        } else {
            "skipped text around the plan JSON"
        });
        let numbered = plans.iter().zip(1..).map(|(range, number)| {
            new(bytes.get(range.clone()).unwrap_or_default().to_vec(), (plans.len() > 1).then_some(number), note.take())
        });
        let damage = damaged_line.map(|line| {
            let detail =
                format!("line {line} looks like a damaged or missing plan; pass the whole output of `show -json`");
            Err(FileError::invalid(path, detail))
        });
        numbered.chain(damage).collect()
    }

    /// Says that text was skipped. It is not quoted, because a wrapper repeats the plan there.
    pub const fn note(&self) -> Option<&'static str> {
        self.note
    }

    /// Parses the plan and finds its secrets, with whatever configuration is at hand.
    ///
    /// # Errors
    /// The file is not plan JSON; see [`Self::explain`].
    pub fn analyze(&self, policy: &RedactionPolicy) -> Result<(PlanDocument<'_>, SecretSearch), DocumentError> {
        let mut plan = PlanDocument::parse_untrusted(&self.bytes)?;
        let directory = self.configuration.as_deref().and_then(|root| configuration::read(root, &plan));

        self.configuration.iter().for_each(|root| repository::add_origins(&mut plan, root));
        let search = redaction::with_files(&mut plan, policy, directory.as_ref());
        Ok((plan, search))
    }

    /// Says why [`Self::analyze`] has left out a part of the configuration of `plan`. A run refuses such a configuration.
    pub fn why_unread(&self, plan: &PlanDocument<'_>) -> Option<String> {
        configuration::why_unread(&configuration::read(self.configuration.as_deref()?, plan)?)
    }

    /// Says what the file is instead of plan JSON, and how to get the right one.
    pub fn explain(&self, error: &DocumentError) -> FileError {
        if let DocumentError::NameTooLong { .. } = error {
            return self
                .error(&format!("{error}; shorten it, or remove the resource from the state ({})", error.reason()));
        }
        let detail = diagnose(&self.bytes, &self.path.to_string_lossy());
        let detail = detail.unwrap_or_else(|| format!("{error}; pass the whole, unchanged output of `show -json`"));
        self.error(&format!("{detail} ({})", error.reason()))
    }

    /// Tells plans apart, however they are formatted. Other sections have lists without a fixed order. It must not be shown.
    pub(crate) fn identity(&self) -> Digest {
        #[derive(Default, Deserialize, Serialize)]
        #[serde(default)]
        struct Changes {
            resource_changes: Value,
            resource_drift: Value,
            output_changes: Value,
        }

        let changes = serde_json::from_slice::<Changes>(&self.bytes).and_then(|changes| serde_json::to_vec(&changes));
        Digest::of(changes.as_ref().unwrap_or(&self.bytes))
    }

    pub(crate) fn error(&self, detail: &str) -> FileError {
        let number = self.number.map(|number| format!("plan {number}: ")).unwrap_or_default();
        FileError::invalid(&self.path, number + detail)
    }
}

/// Standard input has no directory.
pub(crate) fn directory_of(file: &Path) -> Option<&Path> {
    match file.parent() {
        _ if file == Path::new("-") => None,
        Some(directory) if directory.as_os_str().is_empty() => Some(Path::new(".")),
        directory => directory,
    }
}

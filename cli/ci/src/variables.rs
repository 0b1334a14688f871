//! The environment variables of the job.

use std::collections::BTreeMap;
use std::ffi::{OsStr, OsString};

use crate::error::JobError;

/// It has the job's tokens, so it has no `Debug`.
pub(crate) struct Variables(BTreeMap<String, OsString>);

impl Variables {
    pub(crate) fn of_process() -> Self {
        Self(std::env::vars_os().filter_map(|(name, value)| Some((name.into_string().ok()?, value))).collect())
    }

    #[cfg(test)]
    pub(crate) fn new(pairs: &[(&str, &str)]) -> Self {
        Self(pairs.iter().map(|&(name, value)| (name.to_owned(), value.into())).collect())
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = (&str, &OsStr)> {
        self.0.iter().map(|(name, value)| (name.as_str(), value.as_os_str()))
    }

    pub(crate) fn get_os(&self, name: &str) -> Option<&OsStr> {
        self.0.get(name).map(OsString::as_os_str)
    }

    /// The value, even an empty one.
    pub(crate) fn get(&self, name: &str) -> Option<String> {
        self.get_os(name).map(|value| value.to_string_lossy().into_owned())
    }

    /// The action sets a variable for each input, so an empty one counts as unset.
    pub(crate) fn non_empty(&self, name: &str) -> Option<String> {
        self.get(name).filter(|value| !value.is_empty())
    }

    /// The value without the white space that a YAML block leaves around it.
    pub(crate) fn trimmed(&self, name: &str) -> Option<String> {
        self.get(name).map(|value| value.trim().to_owned()).filter(|value| !value.is_empty())
    }

    pub(crate) fn required(&self, name: &str) -> Result<String, JobError> {
        self.non_empty(name).ok_or_else(|| JobError::Failed(format!("{name} is not set")))
    }

    /// The directory that the job works on.
    pub(crate) fn directory(&self) -> String {
        self.non_empty("PLANGATE_FOLDER").unwrap_or_else(|| ".".to_owned())
    }

    /// Whether the job searches for variants of its plans.
    pub(crate) fn searches_variants(&self) -> bool {
        self.get("PLANGATE_REASSEMBLE").is_some_and(|value| value == "true")
    }
}

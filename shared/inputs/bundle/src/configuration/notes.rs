//! What the proposer's side has worked out for the runner. Most bundles need none of it.

use std::collections::{BTreeMap, BTreeSet};

use plangate_plan::setup::is_folder_name;
use serde::{Deserialize, Serialize};

use crate::content::names::check_path;
use crate::content::tree::Tree;
use crate::{BundleError, Limits};

/// Runners of 0.1 and 0.2 accept any file in this folder, and no module can have this name.
pub(crate) const NOTES: &str = ".terraform/modules/~plangate.json";

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Notes {
    /// The name of the repository's top.
    pub(crate) top_folder: Option<String>,
    /// The providers whose versions no committed lock file chose.
    pub(crate) unlocked: BTreeSet<String>,
    /// Paths outside of the folder at which the proposer found no file.
    pub(crate) searched: BTreeSet<String>,
    /// Calls with a computed source or behind a link, by their keys. A forged one hides nothing: the engine gets the same
    /// folders as the checks, and refuses a source that differs from its own result.
    pub(crate) calls: BTreeMap<String, ResolvedCall>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ResolvedCall {
    pub(crate) source: String,
    pub(crate) version: Option<String>,
    /// The real folder, if the source leads through a link.
    pub(crate) folder: Option<String>,
}

impl Notes {
    pub(crate) fn read(tree: &Tree, limits: &Limits) -> Result<Self, BundleError> {
        let Some(bytes) = tree.read(NOTES, limits)? else { return Ok(Self::default()) };
        let notes = serde_json::from_slice(&bytes)
            .ok()
            .filter(|notes: &Self| notes.top_folder.as_deref().is_none_or(is_folder_name));
        let notes = notes.ok_or_else(|| BundleError::damaged(format!("`{NOTES}` is invalid")))?;
        for folder in notes.calls.values().flat_map(|call| &call.folder).filter(|folder| !folder.is_empty()) {
            check_path(folder.as_bytes(), limits)?;
        }
        Ok(notes)
    }
}

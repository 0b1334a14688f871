//! What a pull request remembers of a workspace whose files it does not change: a reader of its outputs, or one that a command has named.

use plangate_base::ids::RunId;
use serde::{Deserialize, Serialize};

/// One such workspace.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SideEntry {
    /// The newest run that the pull request shows there.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub run: Option<RunId>,
    /// The run that had ended without success when another one brought the outputs. Slack and the console still list it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub overtaken: Option<RunId>,
    /// Whether an apply of the pull request has changed outputs that it reads.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub is_reader: bool,
    /// Whether it has not planned with those outputs yet.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub is_behind: bool,
    /// Whether the run had not ended at the last reconciliation.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub is_running: bool,
    /// The newest upstream apply for whose outputs an apply was proposed, or refused.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub outputs_of: Option<RunId>,
    /// Why plangate could not propose that apply, in sentences.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub refusal: Option<String>,
}

impl SideEntry {
    /// Whether what happens in the workspace still concerns the pull request.
    pub const fn is_open(&self) -> bool {
        self.is_behind || self.is_running
    }
}

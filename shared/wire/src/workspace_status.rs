//! What a list of workspaces shows besides their documents.

use plangate_base::ids::RunId;
use plangate_base::time::Timestamp;
use plangate_records::run::lifecycle::Status;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{FreezeScope, OpenStop};

/// Whether runs of a workspace can begin, and the last one.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.WorkspaceStatus")]
pub struct WorkspaceStatus {
    /// The lock: `free`, `held` or `quarantined`.
    #[schemars(extend("enum" = ["free", "held", "quarantined"]))]
    pub lock: String,
    /// The run that holds the lock, or that has left the quarantine.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub run: Option<RunId>,
    /// The freezes that apply to the workspace.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub frozen: Vec<FreezeScope>,
    /// The last run that somebody has proposed. Drift checks do not count.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub last_run: Option<LastRun>,
    /// The last apply, if it has failed.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub failed_apply: Option<RunId>,
    /// The check that has found drift, unless a run was applied since the last check.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub drift: Option<RunId>,
    /// The first of the drift checks that fail now.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub failed_check: Option<RunId>,
    /// What people have stopped, the oldest first.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub stops: Vec<OpenStop>,
}

/// The last run of a workspace.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct LastRun {
    /// The id.
    pub id: RunId,
    /// The status.
    pub status: Status,
    /// When it was proposed.
    pub proposed_at: Timestamp,
}

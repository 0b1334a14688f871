//! What a list of workspaces shows besides their documents.

use plangate_base::ids::{Person, RunId};
use plangate_base::purpose::PullRequestId;
use plangate_base::time::Timestamp;
use plangate_records::pull_request::Unapplied;
use plangate_records::run::lifecycle::Status;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{FreezeScope, OpenStop, RefusedCredential};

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
    /// If the lock is held: whether its run has ended, which takes an edit of the table.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub holder_has_ended: Option<bool>,
    /// The freezes that apply to the workspace.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub frozen: Vec<FreezeScope>,
    /// The last run that somebody has proposed. Drift checks do not count.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub last_run: Option<LastRun>,
    /// The last run whose apply may have changed something.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub last_apply: Option<RunId>,
    /// The last apply, if it has failed.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub failed_apply: Option<RunId>,
    /// The last apply, if it has succeeded with a partial plan.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub partial_apply: Option<RunId>,
    /// The check that has found drift, unless a run was applied since the last check.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub drift: Option<RunId>,
    /// When a check has last looked for drift.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub drift_checked_at: Option<Timestamp>,
    /// The first of the drift checks that fail now.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub failed_check: Option<RunId>,
    /// What people have stopped, the oldest first.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub stops: Vec<OpenStop>,
    /// Whether the record of the stops is damaged. No run can be applied until it is restored.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub stops_unreadable: bool,
    /// The credentials that Slack or the workspace's repository refuse.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub refused_credentials: Vec<RefusedCredential>,
    /// The last run, if it has expired and can be renewed.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub renewable: Option<RunId>,
    /// The pull request that was applied, and is neither merged nor unlocked.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub reserved_for: Option<PullRequestId>,
    /// The merges that are not applied and have no run in progress, the oldest first.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub unapplied: Vec<UnappliedMerge>,
    /// With `drift`: the pull request that has applied the current configuration.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub current_pull_request: Option<PullRequestId>,
    /// With `drift`: the only person who could approve the current configuration again, if there is just one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub last_approver: Option<Person>,
    /// With `failed_apply`: whether `plangate rollback` has nothing to go back to.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub cannot_roll_back: bool,
    /// Whether the last apply has destroyed everything.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub destroyed: bool,
}

/// A merged pull request whose change a workspace lacks.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct UnappliedMerge {
    /// The pull request.
    pub pull_request: PullRequestId,
    /// Its newest run in the workspace.
    pub run: RunId,
    /// Why it is not applied.
    pub why: Unapplied,
    /// Whether no job has planned the merged commit. `run` is then the plan before the merge.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub is_unplanned: bool,
    /// Whether it was applied, and then rolled back.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub was_rolled_back: bool,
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
    /// Whether its failure no longer matters, because its pull request is closed, reverted or applied with another one.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub is_obsolete: bool,
}

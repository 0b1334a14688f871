//! The lock of a workspace, and how to open one that is closed.

use plangate_base::digest::Digest;
use plangate_base::ids::{RequestId, RunId};
use plangate_base::schema;
use plangate_base::time::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{ApplyHoursView, FreezeView};

plangate_base::coded_enum! {
    /// Whether a workspace's lock lets runs start.
    pub enum LockStatus {
        /// No run holds it.
        Free = "free",
        /// A run holds it.
        Held = "held",
        /// An administrator has to release it, because the result of an apply is unknown.
        Quarantined = "quarantined",
    }
}

#[allow(clippy::derivable_impls, reason = "`coded_enum!` takes no attributes on variants")]
impl Default for LockStatus {
    fn default() -> Self {
        Self::Free
    }
}

/// The lock of a workspace.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.Lock")]
pub struct LockView {
    /// `free`, `held` or `quarantined`.
    #[schemars(with = "String", extend("enum" = ["free", "held", "quarantined"]))]
    pub state: LockStatus,
    /// The run that holds the lock, or that caused the quarantine.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub run: Option<RunId>,
    /// The fencing token, which increases each time the lock is granted.
    pub fence: u64,
    /// The number of queued runs.
    pub waiting: u64,
    /// The active freezes of the workspace and of the installation.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub frozen: Vec<FreezeView>,
    /// The hours in which the workspace allows applies, if its policy limits them.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub apply_hours: Option<ApplyHoursView>,
    /// The pull request that was applied, and is neither merged nor unlocked.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub reserved_for: Option<plangate_base::purpose::PullRequestId>,
    /// Since when the workspace has been quarantined, or locked by a run that has finished.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub since: Option<Timestamp>,
    /// Why the workspace is blocked, as a stable code.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(extend("anyOf" = [schema::reference("common.v1.failure_reason"), { "const": "held-by-an-ended-run" }]))]
    pub reason: Option<String>,
    /// Why the workspace is blocked, in one line.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub detail: Option<String>,
    /// What is known about the cause, with the sources.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub evidence: Vec<Evidence>,
    /// What to do, if any action is needed.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub next_step: Option<String>,
    /// The individual steps to take, each with its command.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub steps: Vec<SuggestedCommand>,
}

/// A known fact with its source.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.SourcedFact")]
pub struct Evidence {
    /// A description of the fact.
    pub what: String,
    /// The location of an object, the identity of a state, or a line of text.
    pub value: String,
}

/// A suggested command or query.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.SuggestedCommand")]
pub struct SuggestedCommand {
    /// What the command is for.
    pub what: String,
    /// The command, or the query.
    pub command: String,
}

/// `POST /v1/workspaces/{id}/acknowledge`: confirms that a person has checked the infrastructure after an apply with an
/// unknown result, accepts a refused state, or discards an unsaved one. It needs at least one of `run`, `accept_state` and
/// `discard_state`.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "api.AcknowledgeRequest")]
pub struct AcknowledgeRequest {
    /// An idempotency key. A request that is sent again has no further effect.
    pub request_id: RequestId,
    /// A plan-only run that finished as `planned` or `no_changes` after the quarantine started, and so recorded the
    /// current state. This lifts the quarantine.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub run: Option<RunId>,
    /// The digest of the state that has failed the last plan. Later plans start from it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub accept_state: Option<Digest>,
    /// The digest of a state that an apply could not save. It no longer counts as the only copy.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub discard_state: Option<Digest>,
    /// What the person found.
    #[schemars(with = "schema::Words")]
    pub note: String,
}

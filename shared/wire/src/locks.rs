//! The lock of a workspace, and how to open one that is closed.

use plangate_base::ids::{RequestId, RunId};
use plangate_base::schema;
use plangate_base::time::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{ApplyHoursView, FreezeView};

/// A workspace's lock, for people.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.Lock")]
pub struct LockView {
    /// `free`, `held` or `quarantined`.
    #[schemars(extend("enum" = ["free", "held", "quarantined"]))]
    pub state: String,
    /// The run that holds it or closed it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub run: Option<RunId>,
    /// The fence.
    pub fence: u64,
    /// How many wait.
    pub waiting: u64,
    /// The active freezes of the workspace and of the gate.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub frozen: Vec<FreezeView>,
    /// The hours in which the workspace allows applies, if its policy limits them.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub apply_hours: Option<ApplyHoursView>,
    /// The pull request that was applied, and is neither merged nor unlocked.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub reserved_for: Option<plangate_base::purpose::PullRequestId>,
    /// Since when it is closed, or held by a run that has ended.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub since: Option<Timestamp>,
    /// Why it is closed, as a stable code.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(extend("anyOf" = [schema::reference("common.v1.failure_reason"), { "const": "held-by-an-ended-run" }]))]
    pub reason: Option<String>,
    /// The same in a line for people.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub detail: Option<String>,
    /// What is known of it, with the sources.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub evidence: Vec<Evidence>,
    /// What to do, where something is to be done.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub next_step: Option<String>,
    /// The same, one by one, each with its command.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub steps: Vec<SuggestedCommand>,
}

/// A known fact with its source.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.Evidence")]
pub struct Evidence {
    /// What it is, in words.
    pub what: String,
    /// An object's address, a state's identity, or a line.
    pub value: String,
}

/// Something to do, or to ask.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.Step")]
pub struct SuggestedCommand {
    /// What it is for, in words.
    pub what: String,
    /// The command, or the query.
    pub command: String,
}

/// `POST /v1/workspaces/{id}/acknowledge`: somebody has looked at the estate after an unknown outcome.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "api.AcknowledgeRequest")]
pub struct AcknowledgeRequest {
    /// Sent again, it changes nothing more.
    pub request_id: RequestId,
    /// A plan-only run that has ended `planned` or `no_changes` since, and so recorded the state's identity.
    pub run: RunId,
    /// What was found.
    #[schemars(with = "schema::Words")]
    pub note: String,
}

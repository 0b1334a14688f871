//! What people have stopped in a workspace, what pauses it, and the dismissal of both.

use plangate_base::ids::RunId;
use plangate_base::purpose::PullRequestId;
use plangate_base::schema;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A stopped (rejected, canceled or rolled-back) change that plangate is still tracking. See docs/guides/findings.md#stopped-changes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.OpenStop")]
pub struct OpenStop {
    /// The run whose change was stopped.
    pub run: RunId,
    /// A description of the change, and of how it was stopped.
    pub text: String,
    /// Whether the caller is allowed to dismiss the stopped change.
    pub can_dismiss: bool,
}

/// `POST /v1/runs/{id}/dismiss-stop`.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "api.DismissRequest")]
pub struct DismissRequest {
    /// Why later runs no longer need a finding for the stopped change.
    #[schemars(with = "schema::Words")]
    pub reason: String,
}

/// The response to a dismissal.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.DismissAnswer")]
pub struct DismissAnswer {
    /// The run whose change was stopped.
    pub run: RunId,
    /// `false` if the run had no stopped change to dismiss, for example when the request is repeated.
    pub dismissed: bool,
}

/// One reason why auto-approval is paused in a workspace. See docs/guides/reviewer.md#pause.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.OpenPauseCause")]
pub struct OpenPauseCause {
    /// The run that identifies the cause. It can belong to an upstream workspace, and is absent for a merge that was
    /// canceled before it had a plan.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub run: Option<RunId>,
    /// The pull request of the change, if it has one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub pull_request: Option<PullRequestId>,
    /// A description of what happened.
    pub text: String,
    /// Whether the caller is allowed to dismiss the cause.
    pub can_dismiss: bool,
}

/// `POST /v1/workspaces/{id}/dismiss`. Exactly one of `run` and `pull_request` is required.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "api.DismissCauseRequest")]
pub struct DismissCauseRequest {
    /// The run that identifies the cause.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub run: Option<RunId>,
    /// The number of a merged pull request that was canceled.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub pull_request: Option<u64>,
    /// Why the cause no longer has to pause auto-approval.
    #[schemars(with = "schema::Words")]
    pub reason: String,
}

/// The response to the dismissal of a cause.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.DismissCauseAnswer")]
pub struct DismissCauseAnswer {
    /// `false` if the workspace had no such cause or stopped change, for example when the request is repeated.
    pub dismissed: bool,
}

//! What people have stopped in a workspace, what pauses it, and the dismissal of both.

use plangate_base::ids::RunId;
use plangate_base::purpose::PullRequestId;
use plangate_base::schema;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A stopped (rejected, canceled or rolled-back) change that plangate is still tracking. See docs/guides/stops.md.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.OpenStop")]
pub struct OpenStop {
    /// The run whose change was stopped.
    pub run: RunId,
    /// The pull request of the change, if it has one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub pull_request: Option<PullRequestId>,
    /// What has happened to the change.
    #[serde(default)]
    pub origin: StopOrigin,
    /// A description of the change, and of how it was stopped.
    pub text: String,
    /// Whether the caller is allowed to dismiss the stopped change.
    pub can_dismiss: bool,
}

/// What has led to a stopped change or a pause.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.StopOrigin")]
pub struct StopOrigin {
    /// The kind of event.
    pub kind: StopKind,
    /// With `rejected`: the person who has rejected the change.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub rejected_by: Option<String>,
    /// With `upstream`: the upstream runs that have not succeeded.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub upstream: Vec<RunId>,
    /// Whether the entry also stands for older ones, for which the record had no room.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub has_older: bool,
}

/// The kind of event behind a stopped change or a pause.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "api.StopKind")]
pub enum StopKind {
    /// A person has rejected the change.
    Rejected,
    /// A person has canceled the change.
    Canceled,
    /// The change was rolled back.
    RolledBack,
    /// The change was merged without a required review or check.
    MissedRequirement,
    /// The change has not succeeded in an upstream workspace, or was rolled back there.
    Upstream,
    /// Another event of the run, such as a failed, interrupted or urgent apply.
    #[default]
    Other,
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

/// One reason why auto-approval is paused in a workspace. See docs/guides/pause.md.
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
    /// What has happened to the change.
    #[serde(default)]
    pub origin: StopOrigin,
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

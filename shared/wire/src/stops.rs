//! What people have stopped in a workspace, and its dismissal.

use plangate_base::ids::RunId;
use plangate_base::schema;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A stopped (rejected, canceled or rolled-back) change that plangate is still tracking. See docs/guides/stops.md.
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

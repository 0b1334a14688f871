//! What people have stopped in a workspace, and its dismissal.

use plangate_base::ids::RunId;
use plangate_base::schema;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A stop that has not ended. See docs/guides/stops.md.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.OpenStop")]
pub struct OpenStop {
    /// The run that names it.
    pub run: RunId,
    /// What was stopped and how, in words.
    pub text: String,
    /// Whether the caller may dismiss it.
    pub can_dismiss: bool,
}

/// `POST /v1/runs/{id}/dismiss-stop`.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "api.DismissRequest")]
pub struct DismissRequest {
    /// Why later runs need not show the stop.
    #[schemars(with = "schema::Words")]
    pub reason: String,
}

/// The answer to a dismissal.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.DismissAnswer")]
pub struct DismissAnswer {
    /// The run that names the stop.
    pub run: RunId,
    /// False if it named no open stop, as when the request is repeated.
    pub dismissed: bool,
}

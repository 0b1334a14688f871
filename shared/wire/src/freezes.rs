//! Freezing a workspace or the whole gate.

use plangate_base::ids::RequestId;
use plangate_base::schema;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::FreezeView;

/// `POST /v1/freeze`, `/v1/unfreeze`, and the same of a workspace: `POST /v1/workspaces/{id}/freeze`, `.../unfreeze`.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "api.FreezeRequest")]
pub struct FreezeRequest {
    /// Sent again, it changes nothing more.
    pub request_id: RequestId,
    /// Why.
    #[schemars(with = "schema::Words")]
    pub reason: String,
}

/// The gate as a whole.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.GateAnswer")]
pub struct GateAnswer {
    /// The active freeze, if there is one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub frozen: Option<FreezeView>,
}

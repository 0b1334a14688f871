//! Freezing a workspace or the whole gate.

use plangate_base::ids::RequestId;
use plangate_base::schema;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::FreezeView;

/// The request to freeze or unfreeze the installation (`POST /v1/freeze`, `/v1/unfreeze`) or a workspace (`POST
/// /v1/workspaces/{id}/freeze`, `.../unfreeze`).
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "api.FreezeRequest")]
pub struct FreezeRequest {
    /// An idempotency key. A request that is sent again has no further effect.
    pub request_id: RequestId,
    /// The reason for setting or lifting the freeze.
    #[schemars(with = "schema::Words")]
    pub reason: String,
}

/// The status of the whole installation.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.InstallationAnswer")]
pub struct GateAnswer {
    /// The active freeze, if there is one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub frozen: Option<FreezeView>,
}

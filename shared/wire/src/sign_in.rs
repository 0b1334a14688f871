//! Signing in to the console.

use plangate_base::time::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A link that signs the caller in to the console.
#[derive(Clone, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.SignInLink")]
pub struct SignInLink {
    /// The link. The first browser that opens it gets the session.
    #[schemars(extend("format" = "uri"))]
    pub url: String,
    /// The time at which the link expires.
    pub expires_at: Timestamp,
}

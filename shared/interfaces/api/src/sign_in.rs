//! Signing in to the console.

use plangate_base::ids::RequestId;
use plangate_base::time::Timestamp;
use plangate_records::settings::principal::OidcMatch;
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

/// A request for the user behind a sign-in code.
#[derive(Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "api.SignInCodeRequest")]
pub struct SignInCodeRequest {
    /// The code that the console has shown. Case, spaces and hyphens do not matter.
    pub code: String,
    /// An idempotency key. Only a repetition with the same key gets the user again.
    pub request_id: RequestId,
}

/// A user who has signed in at the OpenID Connect provider, as the verified ID token describes them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.SignedInUser")]
pub struct SignedInUser {
    /// The entry for `oidc` in a principal.
    pub identity: OidcMatch,
    /// The user's email address, if the provider has verified it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub email: Option<String>,
    /// The user name or the full name in the token. At some providers, users choose it themselves.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub name: Option<String>,
}

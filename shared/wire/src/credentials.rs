//! Credentials that other services refuse.

use std::fmt;

use plangate_base::time::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A credential of plangate that Slack, GitHub or GitLab refused in its last call.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.RefusedCredential")]
pub struct RefusedCredential {
    /// `Slack`, or the repository.
    pub service: String,
    /// The error, such as `http_401`.
    pub code: String,
    /// When it was first refused.
    pub since: Timestamp,
}

impl fmt::Display for RefusedCredential {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { service, code, since } = self;
        write!(
            f,
            "the credential for {service} has been refused since {since} ({code}); an administrator has to replace it or restore its permissions"
        )
    }
}

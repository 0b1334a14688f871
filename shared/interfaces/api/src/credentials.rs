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

impl RefusedCredential {
    /// Whether plangate did not send the credential, because it does not trust the server's certificate.
    pub fn is_untrusted_certificate(&self) -> bool {
        self.code == "untrusted_certificate"
    }
}

impl fmt::Display for RefusedCredential {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { service, code, since } = self;
        if self.is_untrusted_certificate() {
            return write!(
                f,
                "the TLS certificate of {service} has been untrusted since {since}; it must be valid for that host, and be signed by a public authority or by one in the installation parameter `TrustedAuthoritiesParameter`"
            );
        }
        write!(
            f,
            "the credential for {service} has been refused since {since} ({code}); an administrator has to replace it or restore its permissions"
        )
    }
}

/// A rate limit of GitHub or GitLab that delays pull requests.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.GitHostRateLimit")]
pub struct RateLimited {
    /// The repository.
    pub service: String,
    /// Whether approved applies wait too. Otherwise, they go on.
    pub delays_applies: bool,
    /// `writes_rate_limited`, `reserved_for_applies` or `rate_limited`.
    pub code: String,
    /// From when on plangate tries again.
    pub until: Timestamp,
}

impl fmt::Display for RateLimited {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { service, delays_applies, code, until } = self;
        let applies = if *delays_applies { "wait too" } else { "go on" };
        let waiting =
            if code == "writes_rate_limited" { "comments and statuses" } else { "commands, comments and statuses" };
        write!(
            f,
            "{service} has reached a rate limit ({code}); {waiting} wait until at least {until}, and approved applies {applies}"
        )
    }
}

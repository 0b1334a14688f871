//! The identity of a state. An apply compares it to prove that the state has not changed since the plan (`R12`).

use plangate_base::digest::Digest;
use plangate_base::untrusted;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The identity of a state object. Lineage and serial can repeat, so the version and the digest of the object are part
/// of it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "state", rename_all = "lowercase", deny_unknown_fields)]
#[schemars(rename = "common.v1.state_identity")]
pub enum StateIdentity {
    /// There is no state object.
    #[serde(deserialize_with = "untrusted::no_fields")]
    None,
    /// There is a state object.
    Present {
        /// The lineage that OpenTofu or Terraform gave the state.
        lineage: String,
        /// The serial number that OpenTofu or Terraform increases.
        serial: u64,
        /// The S3 version id of the object.
        version_id: String,
        /// The digest of the object.
        digest: Digest,
    },
}

impl StateIdentity {
    /// The digest of the state object, if there is one.
    pub const fn digest(&self) -> Option<Digest> {
        match self {
            Self::None => None,
            Self::Present { digest, .. } => Some(*digest),
        }
    }
}

impl std::fmt::Display for StateIdentity {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::None => f.write_str("no state"),
            Self::Present { lineage, serial, version_id, digest } => {
                write!(f, "serial {serial}, lineage {lineage}, version {version_id}, {digest}")
            }
        }
    }
}

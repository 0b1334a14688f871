//! The identity of a state. An apply compares it to prove that the state has not changed since the plan (`R12`).

use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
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

/// How a state relates to the recorded one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StateRelation {
    /// It is the same object, or there is still none.
    Same,
    /// It was written since, with the same lineage and at least the same serial, or as the first state.
    Successor,
    /// It has the same lineage and a lower serial.
    Older,
    /// It has another lineage.
    OtherLineage,
    /// There is no state any more.
    Missing,
}

impl StateIdentity {
    /// How this state relates to `recorded`.
    pub fn relation_to(&self, recorded: &Self) -> StateRelation {
        match (self, recorded) {
            // The same bytes in a new version are a write too: they can replace an apply that nobody has seen.
            _ if self == recorded => StateRelation::Same,
            (Self::None, _) => StateRelation::Missing,
            (Self::Present { lineage, .. }, Self::Present { lineage: former, .. }) if lineage != former => {
                StateRelation::OtherLineage
            }
            (Self::Present { serial, .. }, Self::Present { serial: former, .. }) if serial < former => {
                StateRelation::Older
            }
            (Self::Present { .. }, _) => StateRelation::Successor,
        }
    }

    /// The S3 version of the state object, if there is one.
    pub fn version_id(&self) -> Option<&str> {
        match self {
            Self::None => None,
            Self::Present { version_id, .. } => Some(version_id),
        }
    }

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

/// A state that an apply may have failed to save. Only the workspace's sealed bucket has it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "common.v1.unsaved_state")]
pub struct UnsavedState {
    /// The run of that apply.
    pub run: RunId,
    /// The outdated state that the backend had afterwards. Absent if the apply has not reported a state to recover.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub outdated: Option<StateIdentity>,
    /// The digest of the stored copy. Absent while none is known.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub digest: Option<Digest>,
}

impl UnsavedState {
    /// The command that gives up the copy, if there is one.
    pub fn discard_command(&self, workspace: &WorkspaceId) -> Option<String> {
        Some(format!("plangate workspace acknowledge {workspace} --discard-state {} --note TEXT", self.digest?))
    }
}

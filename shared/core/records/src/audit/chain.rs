//! The names of chains, and the last event of a chain.

use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::schema;
use plangate_base::schema_type;
use schemars::{JsonSchema, json_schema};
use serde::{Deserialize, Serialize};

/// A chain of events. Each event contains the digest of the previous one.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub enum Chain {
    /// The events of a run.
    Run(RunId),
    /// The ledger of a workspace.
    Workspace(WorkspaceId),
    /// The events of the control plane that belong to no workspace.
    Gate,
    /// Refused requests of unauthorized callers. They have a chain of their own, of limited growth, so that they cannot
    /// block other events.
    RefusedCallers,
}

impl std::fmt::Display for Chain {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Run(id) => write!(f, "run/{id}"),
            Self::Workspace(id) => write!(f, "ws/{id}"),
            Self::Gate => f.write_str("gate"),
            Self::RefusedCallers => f.write_str("strangers"),
        }
    }
}

/// The error for a text that is not the name of a chain.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("not a chain: expected `run/ID`, `ws/ID`, `gate` or `strangers`")]
pub struct ChainNameError;

impl std::str::FromStr for Chain {
    type Err = ChainNameError;

    fn from_str(text: &str) -> Result<Self, ChainNameError> {
        match text.split_once('/') {
            Some(("run", id)) => id.parse().map(Self::Run).map_err(|_| ChainNameError),
            Some(("ws", id)) => id.parse().map(Self::Workspace).map_err(|_| ChainNameError),
            None if text == "gate" => Ok(Self::Gate),
            None if text == "strangers" => Ok(Self::RefusedCallers),
            _ => Err(ChainNameError),
        }
    }
}

impl Serialize for Chain {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for Chain {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        String::deserialize(deserializer)?.parse().map_err(serde::de::Error::custom)
    }
}

/// The last event of an audit hash chain.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "common.v1.chain_head")]
pub struct ChainHead {
    /// The number of the event, from 1.
    pub seq: u64,
    /// The digest of the event.
    pub digest: Digest,
}

schema_type!(impl Chain = "common.v1.chain", |_| json_schema!({
    "description": "An audit hash chain: that of a run, a workspace, the installation (`gate`), or unauthorized callers \
         (`strangers`).",
    "type": "string",
    "pattern": schema::expand("^(run/<run>|ws/<workspace>|gate|strangers)$"),
}));

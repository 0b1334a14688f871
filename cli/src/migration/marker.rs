//! The file that takes the place of a retired state.

use plangate_base::ids::WorkspaceId;
use plangate_plan::state::State;
use serde::{Deserialize, Serialize};

/// Engines refuse a state version that they do not know. An empty or missing file would make them plan to create everything.
const UNSUPPORTED_VERSION: u32 = 9999;

#[derive(Debug, Serialize, Deserialize)]
pub(super) struct RetirementMarker {
    version: u32,
    /// Engines print it in their error.
    terraform_version: String,
    pub(super) plangate_workspace: WorkspaceId,
    /// The key of the backup.
    pub(super) backup: String,
}

impl RetirementMarker {
    pub(super) fn new(workspace: &WorkspaceId, backup: String) -> Self {
        let terraform_version = "0.0.0-state-moved-to-plangate".to_owned();
        Self { version: UNSUPPORTED_VERSION, terraform_version, plangate_workspace: workspace.clone(), backup }
    }

    pub(super) fn parse(bytes: &[u8]) -> Option<Self> {
        serde_json::from_slice(bytes).ok().filter(|marker: &Self| marker.version == UNSUPPORTED_VERSION)
    }

    /// Whether these bytes are a marker, also one that somebody has written by hand, without a workspace.
    pub(super) fn is_any(bytes: &[u8]) -> bool {
        State::parse(bytes).version == Some(UNSUPPORTED_VERSION.into())
    }

    pub(super) fn to_bytes(&self) -> Vec<u8> {
        format!("{:#}\n", serde_json::json!(self)).into_bytes()
    }
}

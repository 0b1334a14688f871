//! What the files of a configuration and its policy tell besides its plan.

use std::collections::BTreeMap;

use plangate_base::digest::Digest;
use plangate_plan::setup::{BackendLocks, RequestedEngine};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// What the files of a configuration and its policy tell besides its plan.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "run.v1.configuration-notes")]
pub struct ConfigurationNotes {
    /// Present if a version file asks for another engine than the one that planned.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub requested_engine: Option<RequestedEngine>,
    /// The locks of the configuration's own backend, if the workspace applies there.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub backend_locks: Option<BackendLocks>,
    /// The first ten blocks that change in every plan, each with the function that causes that, such as `timestamp`.
    #[serde(skip_serializing_if = "BTreeMap::is_empty", default)]
    pub recurring_changes: BTreeMap<String, String>,
    /// Whether the plan has nothing else. A drift check then reports no drift.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub only_recurring_changes: bool,
    /// Describes an address in the policy's `forbid` that can never match.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub policy_warning: Option<String>,
    /// The digest of the providers' `exec` blocks.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub exec_blocks: Option<Digest>,
}

impl ConfigurationNotes {
    /// Whether there is no note.
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}

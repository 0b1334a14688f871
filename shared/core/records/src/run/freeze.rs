//! Freezes of a workspace or of the whole control plane. During a freeze no run is admitted, approved or started; running
//! phases end normally.

use plangate_base::schema;
use plangate_base::schema_tag;
use plangate_base::time::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::run::Actor;

schema_tag!(pub FreezeSchema = "plangate.freeze.v1");

/// What has set a freeze. Nothing depends on its reason, which is only for people.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "common.v1.freeze_cause")]
pub enum FreezeCause {
    /// A request to freeze.
    Requested,
    /// The workspace has left plangate.
    Left,
    /// The workspace was deleted.
    Deleted,
}

/// An active freeze.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "common.v1.frozen")]
pub struct Frozen {
    /// Who set the freeze.
    pub by: Actor,
    /// The time.
    pub at: Timestamp,
    /// The reason.
    #[schemars(with = "schema::Words")]
    pub reason: String,
    /// What has set it. Absent before record format 9.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub cause: Option<FreezeCause>,
}

/// The freeze of the whole installation. A workspace's own freeze is stored with its lock.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "freeze.v1", title = "The freeze of the installation")]
pub struct GateFreeze {
    /// Always `plangate.freeze.v1`.
    pub schema: FreezeSchema,
    /// The freeze, if there is one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub frozen: Option<Frozen>,
}

impl GateFreeze {
    /// No freeze.
    pub const fn none() -> Self {
        Self { schema: FreezeSchema::V1, frozen: None }
    }
}

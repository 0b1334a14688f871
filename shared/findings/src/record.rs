//! A finding as it is stored.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A finding: a reason why a run cannot be auto-approved. It contains codes, addresses and paths, never a value.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "run.v1.finding")]
pub struct FindingRecord {
    /// The stable code of the finding. The possible codes depend on the version of the built-in checks.
    pub reason: String,
    /// The address of the resource, if the finding is about one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub address: Option<String>,
    /// The path of the attribute, if the finding is about one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub path: Option<String>,
}

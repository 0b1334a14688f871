//! Drift of a workspace.

use plangate_base::ids::RunId;
use plangate_base::time::Timestamp;
use plangate_records::run::drift::Finding;
use plangate_records::run::lifecycle::Status;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The search for drift in a workspace, and its latest result (`R55`).
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.Drift")]
pub struct DriftView {
    /// How often it is looked at, in hours; none: not any more.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(range(min = 1, max = 720))]
    pub hours: Option<u16>,
    /// The run that looked last, or looks.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub run: Option<RunId>,
    /// The status of that run.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub status: Option<Status>,
    /// Why it failed, as a stable code.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(with = "Option<plangate_records::failure::FailureReason>")]
    pub failure: Option<String>,
    /// When the next look is due; the schedule comes by every quarter of an hour.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub due: Option<Timestamp>,
    /// When a search last had a result.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub looked_at: Option<Timestamp>,
    /// What has drifted.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub finding: Option<Finding>,
    /// Why nothing can be looked at, where that is so.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub note: Option<String>,
}

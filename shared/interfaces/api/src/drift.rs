//! Drift of a workspace.

use plangate_base::ids::RunId;
use plangate_base::time::Timestamp;
use plangate_records::run::drift::Finding;
use plangate_records::run::lifecycle::Status;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The drift checks of a workspace, and the latest result.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.DriftChecks")]
pub struct DriftView {
    /// The number of hours between drift checks. Absent if checks are no longer scheduled.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(range(min = 1, max = 720))]
    pub hours: Option<u16>,
    /// The latest drift check, which may still be running.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub run: Option<RunId>,
    /// The status of that run.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub status: Option<Status>,
    /// Why that run failed, as a stable code.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(with = "Option<plangate_records::failure::FailureReason>")]
    pub failure: Option<String>,
    /// When the next check is due. The scheduler runs every 15 minutes.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub due: Option<Timestamp>,
    /// When a check last had a result.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub looked_at: Option<Timestamp>,
    /// What has drifted.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub finding: Option<Finding>,
    /// The changes of the last check, if they are no drift: the workspace is behind its files or their inputs.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub behind: Option<Finding>,
    /// Why drift cannot be checked, if that is the case.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub note: Option<String>,
}

//! Whether an apply was confirmed.

use plangate_base::ids::RunId;
use plangate_base::types::Counts;
use plangate_records::run::confirmation::ConfirmationResult;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Whether a plan-only run has confirmed an apply.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ConfirmationView {
    /// The result of the confirming plan.
    pub result: ConfirmationResult,
    /// The run that checks the apply, or has checked it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub run: Option<RunId>,
    /// The number of changes that this run still finds.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub counts: Option<Counts>,
    /// The earlier run that first found the same changes, if there is one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub known_since: Option<RunId>,
}

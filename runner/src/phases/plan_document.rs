//! Reads parts of the plan document that the engine has printed.

use plangate_records::failure::FailureReason;
use serde::Deserialize;

use crate::error::{Result, RunnerError};

/// The resource changes of a plan document.
#[derive(Deserialize)]
pub(crate) struct ResourceChanges {
    #[serde(default)]
    pub(crate) resource_changes: Vec<ResourceChange>,
}

#[derive(Deserialize)]
pub(crate) struct ResourceChange {
    pub(crate) address: String,
    change: Change,
}

#[derive(Deserialize)]
struct Change {
    actions: Vec<String>,
}

impl ResourceChange {
    /// Whether the apply does `action` to the resource.
    pub(crate) fn plans(&self, action: &str) -> bool {
        self.change.actions.iter().any(|planned| planned == action)
    }
}

/// Reads the fields of `T`.
///
/// # Errors
/// `plan-unparseable`.
pub(crate) fn read<'d, T: Deserialize<'d>>(document: &'d [u8]) -> Result<T> {
    serde_json::from_slice(document)
        .map_err(|_| RunnerError::failed(FailureReason::PlanUnparseable, "the plan JSON cannot be read"))
}

//! Reads parts of the plan document that the engine has printed.

use plangate_records::failure::FailureReason;
use serde::Deserialize;
use serde_json::value::RawValue;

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

#[derive(Deserialize)]
struct WithPriorState<'d> {
    #[serde(default, borrow)]
    prior_state: PriorState<'d>,
}

#[derive(Default, Deserialize)]
struct PriorState<'d> {
    #[serde(default, borrow)]
    values: Values<'d>,
}

#[derive(Default, Deserialize)]
struct Values<'d> {
    #[serde(default, borrow)]
    root_module: Module<'d>,
}

#[derive(Default, Deserialize)]
struct Module<'d> {
    #[serde(default, borrow)]
    resources: Vec<RefreshedObject<'d>>,
    #[serde(default, borrow)]
    child_modules: Vec<Module<'d>>,
}

/// A resource or a data source, as the plan has read it.
#[derive(Deserialize)]
pub(crate) struct RefreshedObject<'d> {
    #[serde(default)]
    pub(crate) address: String,
    pub(crate) mode: String,
    #[serde(rename = "type")]
    pub(crate) kind: String,
    #[serde(borrow)]
    values: Option<&'d RawValue>,
}

impl RefreshedObject<'_> {
    pub(crate) fn values(&self) -> serde_json::Value {
        self.values.and_then(|values| serde_json::from_str(values.get()).ok()).unwrap_or_default()
    }
}

/// The objects of all modules in the state after the refresh.
///
/// # Errors
/// `plan-unparseable`.
pub(crate) fn refreshed_objects(document: &[u8]) -> Result<Vec<RefreshedObject<'_>>> {
    let document: WithPriorState<'_> = read(document)?;
    let mut objects = Vec::new();
    let mut modules = vec![document.prior_state.values.root_module];
    while let Some(module) = modules.pop() {
        modules.extend(module.child_modules);
        objects.extend(module.resources);
    }
    Ok(objects)
}

/// Reads the fields of `T`.
///
/// # Errors
/// `plan-unparseable`.
pub(crate) fn read<'d, T: Deserialize<'d>>(document: &'d [u8]) -> Result<T> {
    serde_json::from_slice(document)
        .map_err(|_| RunnerError::failed(FailureReason::PlanUnparseable, "the plan JSON cannot be read"))
}

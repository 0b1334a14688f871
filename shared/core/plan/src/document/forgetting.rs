//! Tells whether a plan does nothing but forget.

use crate::actions::Actions;
use crate::address::block_of_address;
use crate::document::{PlanDocument, Row};

/// Why a plan is not one that only forgets.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum BesidesForgetting {
    /// It changes this block or output. The name has no instance keys, which can be secrets.
    Change(String),
    /// It has actions of providers, or deferred changes.
    Action,
    /// It forgets nothing.
    NothingForgotten,
}

impl PlanDocument<'_> {
    /// `None` if the plan forgets resources, and at most removes outputs with them.
    pub fn besides_forgetting(&self) -> Option<BesidesForgetting> {
        let (rows, outputs) = (&self.planned.rows, &self.planned.outputs);
        // A data source that is left to the apply would be read with its role.
        let is_allowed = |row: &&Row<'_>| {
            row.actions == Actions::Forget || row.is_unchanged() || row.actions == Actions::of(&["open"])
        };
        if let Some(row) = rows.iter().find(|row| !is_allowed(row)) {
            return Some(BesidesForgetting::Change(block_of_address(&row.address)));
        }
        if let Some(output) = outputs.iter().find(|one| !one.actions.is_no_op() && one.actions != Actions::Delete) {
            return Some(BesidesForgetting::Change(format!("output.{}", output.name)));
        }
        if !self.additions.invocations.is_empty() || !self.additions.deferred.is_empty() {
            return Some(BesidesForgetting::Action);
        }
        rows.iter().all(|row| row.actions != Actions::Forget).then_some(BesidesForgetting::NothingForgotten)
    }
}

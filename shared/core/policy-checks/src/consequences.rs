//! What an apply does to existing resources: lost data, outages, and drift that is reverted or stays.
//!
//! These are sentences, not findings: they are computed from the redacted plan and decide nothing.

mod consequence;
mod deletions;
mod not_found;
mod reverted_drift;
pub(crate) mod staying_drift;

use crate::access::{Budgeted, StepBudget};
use crate::index::WorkspaceIndex;

pub use consequence::{Consequence, ConsequenceKind};

/// Describes the consequences of a plan. `account` is the one in which it acts, if that is known.
pub fn consequences<'v>(index: &WorkspaceIndex<'v, '_>, account: Option<&str>) -> Budgeted<Vec<Consequence<'v>>> {
    StepBudget::run(|budget| {
        let mut all = deletions::describe(index, budget);
        all.extend(reverted_drift::describe(index));
        all.extend(staying_drift::describe(index, account, budget));
        all
    })
}

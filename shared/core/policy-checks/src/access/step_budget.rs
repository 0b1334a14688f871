//! Limits the time of the comparisons. A proposer could write a policy that takes hours to compare.
//!
//! Only [`StepBudget::run`] hands out a limited budget, and its result says whether that has run out. So a check cannot end early
//! without making the review incomplete, whatever it answers by itself.

use std::cell::Cell;
use std::rc::Rc;

use plangate_findings::{Detail, Finding, FindingCode};

/// The steps of one check for one plan. Policies that AWS accepts need far fewer.
const MAX_STEPS: u64 = 50_000_000;

/// The result of checks that have a budget.
#[derive(Debug)]
#[must_use]
pub struct Budgeted<T> {
    pub found: T,
    /// Whether a check has ended early, so that findings can be missing and severities too low.
    pub is_over_budget: bool,
}

/// Returns the finding that makes such a review incomplete.
pub fn over_budget() -> Finding {
    Finding::plan(FindingCode::GuardrailError).with(Detail::OverBudget)
}

/// The remaining steps of one check.
pub(crate) struct StepBudget {
    left: Cell<u64>,
    /// All budgets of one [`Self::run`] share this.
    has_given_up: Rc<Cell<bool>>,
}

impl StepBudget {
    /// Runs `checks` with a budget, from which they can get [others](Self::another).
    pub(crate) fn run<T>(checks: impl FnOnce(&Self) -> T) -> Budgeted<T> {
        let budget = Self { left: Cell::new(MAX_STEPS), has_given_up: Rc::default() };
        Budgeted { found: checks(&budget), is_over_budget: budget.has_given_up() }
    }

    /// For a comparison with a fixed text, whose steps grow no faster than the policy.
    pub(crate) fn unlimited() -> Self {
        Self { left: Cell::new(u64::MAX), has_given_up: Rc::default() }
    }

    #[cfg(test)]
    pub(crate) fn new() -> Self {
        Self::of(MAX_STEPS)
    }

    /// A budget of `steps`.
    #[cfg(test)]
    pub(crate) fn of(steps: u64) -> Self {
        Self { left: Cell::new(steps), has_given_up: Rc::default() }
    }

    /// Returns a full budget, so that one check cannot use up the steps of the next.
    pub(crate) fn another(&self) -> Self {
        Self { left: Cell::new(MAX_STEPS), has_given_up: Rc::clone(&self.has_given_up) }
    }

    pub(crate) const fn is_spent(&self) -> bool {
        self.left.get() == 0
    }

    /// Notes that something is too large to compare. The remaining steps stay for the rest of the plan.
    pub(crate) fn give_up(&self) {
        self.has_given_up.set(true);
    }

    /// Whether any check of this run has ended early so far.
    pub(crate) fn has_given_up(&self) -> bool {
        self.has_given_up.get()
    }

    /// Spends one step. Returns false if none is left.
    pub(crate) fn spend(&self) -> bool {
        self.spend_many(1)
    }

    /// Spends `steps`. If fewer are left, the budget is empty afterwards and the result is false.
    pub(crate) fn spend_many(&self, steps: usize) -> bool {
        let left = u64::try_from(steps).ok().and_then(|steps| self.left.get().checked_sub(steps));
        self.left.set(left.unwrap_or_default());
        if self.is_spent() {
            self.give_up();
        }
        left.is_some()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_budget_that_runs_out_shows_in_the_result() {
        let all = usize::try_from(MAX_STEPS).unwrap();
        for (steps, is_over_budget) in [(all - 1, false), (all, true), (all + 1, true)] {
            let result = StepBudget::run(|budget| {
                budget.another().another().spend_many(steps);
                budget.spend()
            });
            assert_eq!((result.found, result.is_over_budget), (true, is_over_budget), "{steps}");
        }
    }
}

//! Limits the time of the access comparisons. A proposer could write a policy that takes hours to compare. When the
//! budget is spent, the comparison ends and access counts as widened.

use std::cell::Cell;

/// The steps for all comparisons of one plan. Policies that AWS accepts need far fewer.
const MAX_STEPS: u64 = 50_000_000;

/// The remaining steps.
pub(crate) struct StepBudget(Cell<u64>);

impl StepBudget {
    /// The budget for one plan.
    pub(crate) const fn new() -> Self {
        Self(Cell::new(MAX_STEPS))
    }

    /// A budget of `steps`.
    #[cfg(test)]
    pub(crate) const fn of(steps: u64) -> Self {
        Self(Cell::new(steps))
    }

    pub(crate) const fn is_spent(&self) -> bool {
        self.0.get() == 0
    }

    /// Spends one step. Returns false if none is left; the caller must then assume the worst result.
    pub(crate) fn spend(&self) -> bool {
        self.spend_many(1)
    }

    /// Spends `steps`. If fewer are left, the budget is empty afterwards and the result is false.
    pub(crate) fn spend_many(&self, steps: usize) -> bool {
        let left = u64::try_from(steps).ok().and_then(|steps| self.0.get().checked_sub(steps));
        self.0.set(left.unwrap_or_default());
        left.is_some()
    }
}

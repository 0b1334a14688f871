//! Bounds the work of an evaluation.

use std::cell::Cell;

use super::value::ExactValue;

/// Counts the expressions that a reference leads to as well.
const MAX_NESTING_LEVELS: usize = 128;
/// Values share their parts, so each local could double the last one.
const MAX_VALUE_PARTS: usize = 100_000;
const MAX_VALUE_LEVELS: usize = 32;

/// Why a value was given up.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Limit {
    Steps,
    Nesting,
    Size,
}

/// The work that is left. Beyond it, every value is unknown.
#[derive(Default)]
pub struct Budget {
    pub steps: Cell<usize>,
    /// The first limit that was reached.
    pub reached: Cell<Option<Limit>>,
    depth: Cell<usize>,
}

impl Budget {
    /// Returns `None` if too few steps are left.
    pub fn spend(&self, steps: usize) -> Option<()> {
        let left = self.steps.get().checked_sub(steps);
        self.steps.set(left.unwrap_or(0));
        self.require(left.is_some(), Limit::Steps)
    }

    /// Runs `work` one level deeper, unless that is too deep. Its result must not be too large.
    pub fn descend(&self, work: impl FnOnce() -> Option<ExactValue>) -> Option<ExactValue> {
        let depth = self.depth.get();
        self.spend(1)?;
        self.require(depth < MAX_NESTING_LEVELS, Limit::Nesting)?;

        self.depth.set(depth + 1);
        let value = work();
        self.depth.set(depth);

        let value = value?;
        self.require(value.size() <= MAX_VALUE_PARTS, Limit::Size)?;
        self.require(value.extent().levels <= MAX_VALUE_LEVELS, Limit::Nesting)?;
        Some(value)
    }

    /// Returns `None`, and records the `limit`, unless the evaluation is within it.
    pub fn require(&self, is_within: bool, limit: Limit) -> Option<()> {
        if !is_within {
            self.reached.set(self.reached.get().or(Some(limit)));
        }
        is_within.then_some(())
    }
}

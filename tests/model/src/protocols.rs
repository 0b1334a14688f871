//! The parameters of one search.

use std::cell::RefCell;
use std::collections::BTreeSet;

use plangate_base::types::Kind;
use plangate_records::run::lifecycle::Status;

use crate::mistake::Mistake;
use crate::state::{Bounds, State};

/// The protocols of the runs of one workspace, within bounds, with a mistake or none.
#[derive(Debug)]
pub struct Protocols {
    /// How much there is of everything.
    pub bounds: Bounds,
    /// What is done wrongly.
    pub mistake: Option<Mistake>,
    /// Every transition that a run has taken.
    pub taken: RefCell<BTreeSet<(Status, Status, bool)>>,
}

impl Protocols {
    /// The protocols as they are.
    pub fn new(bounds: Bounds) -> Self {
        Self { bounds, mistake: None, taken: RefCell::default() }
    }

    /// The protocols with a mistake.
    pub fn with(bounds: Bounds, mistake: Mistake) -> Self {
        Self { mistake: Some(mistake), ..Self::new(bounds) }
    }

    /// `apply_hours::must_wait`: the hours do not hold for a plan-only run or an urgent one.
    pub(crate) fn must_wait(&self, state: &State, run: usize) -> bool {
        if self.bounds.kinds[run] == Kind::Applicable { state.held_back(&state.runs[run]) } else { state.frozen() }
    }
}

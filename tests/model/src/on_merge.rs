//! A model of a pull request whose merge applies its plan (`pull_requests.apply: on-merge`), in one workspace.
//!
//! Its job, the reviews, the approvals and the merge come in every order. Each [`Event`] that the bounds allow can come at every step.

mod check;
mod execution;
mod mistake;
mod properties;
mod reconciler;
mod search;
mod state;
mod steps;
mod table;
mod world;

pub use self::execution::{CATCHES, StepError};
pub use self::mistake::MergeMistake;
pub use self::properties::*;
pub use self::search::{EVENTS, Event, MergeBounds, OnMerge};
pub use self::state::{At, MergeState};
use self::steps::Steps;
use crate::checker::{Action, Model, Possibility};

impl Model for OnMerge {
    type State = MergeState;

    fn start(&self) -> MergeState {
        MergeState::new(self.bounds.after_staging)
    }

    fn steps(&self, state: &MergeState, out: &mut Vec<(Action, MergeState)>) {
        let mut steps = Steps { model: self, state, out };
        for run in 0..state.runs().len() {
            steps.execution(run);
            steps.check(run);
            steps.decisions(run);
        }
        steps.reconciler();
        steps.workspace();
        steps.cloud_and_clock();
        // A reconciliation reads the forge, the reports and the list of runs first, so it does not notice what changes there later.
        if state.pass.is_none() {
            steps.pull_request();
            steps.jobs();
        }
    }

    fn broken_by(&self, from: &MergeState, to: &MergeState) -> Option<&'static str> {
        broken(&self.bounds, from, to)
    }

    fn possibilities(&self) -> Vec<Possibility<MergeState>> {
        possibilities()
    }

    fn show(&self, state: &MergeState) -> String {
        let MergeState { forge, record, pass, workspace, .. } = state;
        let runs = Vec::from_iter(state.runs().iter().map(|run| (run.status, run.at)));
        let record = pass.as_ref().map_or(record, |pass| &pass.record);
        format!("{runs:?}, {:?} at commit {}, lock {:?}, {record:?}", forge.stage, forge.head, workspace.lock)
    }
}

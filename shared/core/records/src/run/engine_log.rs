//! What the log of a failed phase contains for people who may read logs: the engine's errors, and what an apply has done before them.
//! Everybody else reads the detail of the run's failure, which names the file, the line and the resource without the engine's text (`R54`).

mod apply_progress;
mod errors;

pub use apply_progress::{ApplyProgress, Outcome, ResourceProgress};
pub use errors::EngineErrors;

use plangate_base::types::Phase;

use crate::failure::{FailureCause, FailureReason};
use crate::protocol::receipt::PhaseFailure;
use crate::run::{ApplyRecord, Run};

/// The phase whose log explains the failure of a run. `None` if the failure has nothing to do with the engine.
pub fn failed_phase(run: &Run) -> Option<Phase> {
    match run.failure.as_ref()?.reason {
        FailureReason::InitFailed | FailureReason::PlanErrored | FailureReason::LockFileInvalid => Some(Phase::Plan),
        FailureReason::ApplyErrored => Some(Phase::Apply),
        FailureReason::ApplyOutcomeUnknown if run.may_have_left_work_running() => Some(Phase::Apply),
        _ => None,
    }
}

impl Run {
    /// Whether the run's apply was cut off, so that AWS may still be working on its changes.
    #[must_use]
    pub fn may_have_left_work_running(&self) -> bool {
        let cause = self.failure.as_ref().and_then(PhaseFailure::known_cause);
        self.apply.is_some() && cause.is_some_and(FailureCause::leaves_work_running)
    }

    /// Whether the run's apply has ended without any effect. The state does not show what AWS is still working on.
    pub fn has_changed_nothing(&self) -> bool {
        let is_same = |apply: &ApplyRecord| apply.state_before.is_some() && apply.state_before == apply.state_after;
        self.apply.as_ref().is_some_and(is_same) && !self.may_have_left_work_running()
    }
}

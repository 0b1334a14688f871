//! What a run knows about others who use its state: the locks that they take, and what they wrote during its apply.

use plangate_base::display::{capital, inert};
use plangate_base::types::Phase;
use plangate_plan::setup::BackendLocks;

use crate::protocol::receipt::OutsideWrite;
use crate::run::Run;
use crate::run::state_tracker::{ExternalChange, ObservedState};
use crate::settings::backend::KeptBackend;

impl Run {
    /// The locks that the team's runs take, by this run's configuration. That of a rollback says nothing about today's.
    pub fn team_locks(&self) -> Option<&BackendLocks> {
        if self.is_proposed_as_rollback() { None } else { self.configuration_notes.backend_locks.as_ref() }
    }

    /// Whether the plan can be applied in a workspace that has this `backend` now.
    pub fn fits_backend(&self, backend: Option<&KeptBackend>) -> bool {
        match (self.kept_backend(), backend) {
            (Some(planned), Some(present)) => planned.fits(present, self.configuration_notes.backend_locks.as_ref()),
            (planned, present) => planned == present,
        }
    }

    /// The write from outside that the run's apply has found, once the run has ended.
    pub fn change_during_apply(&self) -> Option<ExternalChange> {
        let (apply, ended_at) = (self.apply.as_ref()?, self.ended_at?);
        let written = match apply.outside_write.as_deref()? {
            OutsideWrite::Found { version } => version,
            OutsideWrite::Unidentified {} => apply.state_after.as_ref()?,
            OutsideWrite::Unchecked {} => return None,
        };

        let observed = |state| ObservedState {
            state,
            run: self.id.clone(),
            phase: Phase::Apply,
            from: apply.ordered_at,
            to: ended_at,
        };
        Some(ExternalChange { before: observed(apply.state_before.clone()?), after: observed(written.clone()) })
    }

    /// What the apply has found out about other writers, as sentences without the last period.
    pub fn outside_write_notice(&self) -> Option<String> {
        Some(capital(&inert(&self.apply.as_ref()?.outside_write.as_ref()?.to_string())))
    }
}

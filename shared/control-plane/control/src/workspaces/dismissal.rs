//! Which stops and causes of a pause one dismissal ends, and who may ask for it.

use plangate_base::ids::RunId;

use super::pauses::{PauseCause, WorkspacePause};
use super::stops::{Stop, Stops, permit_dismissal};
use crate::access::Caller;
use crate::error::Refusal;

/// Names what is dismissed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Dismissed {
    /// What this run has caused. It can be a run of an upstream workspace.
    Run(RunId),
    /// The cancellation of the merged pull request with this number, which needs no run.
    Merge(u64),
    /// Only the failure of this run's plan. A stop or a pause that the run has caused stays.
    FailedPlan(RunId),
}

impl Dismissed {
    /// The run that it names.
    pub const fn run(&self) -> Option<&RunId> {
        match self {
            Self::Run(run) | Self::FailedPlan(run) => Some(run),
            Self::Merge(_) => None,
        }
    }

    /// The number of the pull request that it names.
    pub const fn merge(&self) -> Option<u64> {
        match self {
            Self::Merge(number) => Some(*number),
            Self::Run(_) | Self::FailedPlan(_) => None,
        }
    }

    pub(crate) fn names_stop(&self, stop: &Stop) -> bool {
        match self {
            Self::Run(run) => stop.run == *run,
            Self::Merge(number) => stop.cancels(*number),
            Self::FailedPlan(_) => false,
        }
    }

    pub(crate) fn names_cause(&self, cause: &PauseCause) -> bool {
        match self {
            Self::Run(run) => cause.run.as_ref() == Some(run),
            Self::Merge(number) => cause.cancels(*number),
            Self::FailedPlan(_) => false,
        }
    }

    /// Requires that `caller` may dismiss everything that has this name.
    pub(crate) fn permit(&self, caller: &Caller, stops: &Stops, pause: &WorkspacePause) -> Result<(), Refusal> {
        let of_stops = stops.open().iter().filter(|stop| self.names_stop(stop)).map(|stop| &stop.proposers);
        let of_causes = pause.causes().iter().filter(|cause| self.names_cause(cause)).map(|cause| &cause.proposers);
        of_stops.chain(of_causes).try_for_each(|proposers| permit_dismissal(proposers, caller, &pause.workspace))
    }
}

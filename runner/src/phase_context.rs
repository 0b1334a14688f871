//! The context that all steps of a phase share: settings, services, order, log, and observations for the receipt.

use std::time::{Duration, Instant};

use plangate_base::display::exact_duration;
use plangate_base::time::Timestamp;
use plangate_base::types::{LockFile, Phase};
use plangate_records::failure::{FailureCause, FailureReason};
use plangate_records::protocol::order::WorkOrder;
use plangate_records::protocol::progress::ProgressCounts;
use plangate_records::protocol::receipt::OrphanedLock;
use plangate_records::state::StateIdentity;

use crate::cloud::Cloud;
use crate::config::{Config, EngineUser};
use crate::environment::Invocation;
use crate::error::{Result, RunnerError};
use crate::folder::Folder;
use crate::log::Log;
use crate::stop::Stop;

/// The context of a phase.
pub(crate) struct PhaseContext<'p> {
    pub(crate) config: &'p Config,
    pub(crate) cloud: &'p dyn Cloud,
    pub(crate) invocation: &'p Invocation,
    pub(crate) order: &'p WorkOrder,
    pub(crate) clock: &'p dyn Fn() -> Timestamp,
    pub(crate) stop: &'p Stop,
    /// The phase fails if it has not ended by then.
    pub(crate) deadline: Instant,
    /// The user of the engine, if it is not that of the runner.
    pub(crate) user: Option<EngineUser>,
    /// Whether all child processes belong to the engine and are ended with it.
    pub(crate) end_leftovers: bool,
    /// The first pause between attempts to record a result, and the pause between two looks for an interruption.
    pub(crate) retry_pause: Duration,
    /// Where providers were unpacked while the task waited for its order.
    pub(crate) early: Option<&'p Folder>,
    pub(crate) log: &'p mut Log,
    pub(crate) evidence: &'p mut Evidence,
}

/// Observations that the receipt contains besides the result.
#[derive(Debug, Default)]
pub(crate) struct Evidence {
    /// Whether the engine was started with the bundle.
    pub(crate) engine_ran: bool,
    /// A lock that the engine left on the state.
    pub(crate) orphan: Option<OrphanedLock>,
    /// The engine's identity in the target account, if that is another account.
    pub(crate) estate_caller: Option<String>,
    /// The dependency lock file of the bundle, once the bundle is unpacked.
    pub(crate) lock_file: Option<LockFile>,
    /// The value of the parameter with the keys that sign receipts, once it was read. A workspace can have none.
    pub(crate) receipt_keys: Option<Option<String>>,
    /// The state, if `init` has failed in a plan.
    pub(crate) state: Option<StateIdentity>,
    /// How far a failed apply has come.
    pub(crate) progress: Option<ProgressCounts>,
}

/// How long the phase of `order` may take. The workspace's setting wins over the image's.
pub(crate) fn time_limit(config: &Config, order: &WorkOrder) -> Duration {
    let of_image = match order.phase {
        Phase::Plan => config.limits.plan_seconds,
        Phase::Apply => config.limits.apply_seconds,
    };
    Duration::from_secs(order.phase_seconds.map_or(of_image, u64::from))
}

impl PhaseContext<'_> {
    /// The time limit with the name of its setting, for messages.
    pub(crate) fn describe_time_limit(&self) -> String {
        let seconds = u32::try_from(time_limit(self.config, self.order).as_secs()).unwrap_or(u32::MAX);
        format!("{} (`{}_minutes`)", exact_duration(seconds), self.order.phase)
    }

    /// Returns the region of AWS providers that set none.
    pub(crate) fn default_region(&self) -> Option<&str> {
        if self.order.default_region.is_some() { self.order.named_region() } else { Some(&self.config.region) }
    }

    /// Checks that the phase may continue.
    ///
    /// # Errors
    /// The task received a signal to stop, or the deadline has passed.
    pub(crate) fn check_stop(&self) -> Result<()> {
        if self.stop.requested() {
            Err(self.stopped())
        } else if Instant::now() >= self.deadline {
            Err(self.timed_out())
        } else {
            Ok(())
        }
    }

    /// The failure after a signal to stop.
    pub(crate) fn stopped(&self) -> RunnerError {
        RunnerError::failed(self.ended_early(FailureReason::PlanErrored), "the task was stopped")
            .caused_by(Some(FailureCause::TaskStopped))
    }

    /// The failure after the deadline.
    pub(crate) fn timed_out(&self) -> RunnerError {
        let detail = format!("the phase exceeded its time limit of {}", self.describe_time_limit());
        RunnerError::failed(self.ended_early(FailureReason::PlanTimedOut), detail)
    }

    /// An apply that ends before its claim has changed nothing.
    fn ended_early(&self, plan: FailureReason) -> FailureReason {
        match self.order.phase {
            Phase::Plan => plan,
            Phase::Apply => FailureReason::ApplyNotStarted,
        }
    }
}

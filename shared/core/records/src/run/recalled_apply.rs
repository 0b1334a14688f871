//! Where a run stands between the recalls of its apply.

use plangate_base::time::Timestamp;

use crate::protocol::receipt::{FIRST_CLAIM, OrphanedLock};
use crate::run::Run;
use crate::run::lifecycle::{Status, TransitionError};
use crate::run::recall::{MAX_STATE_LOCK_WAIT_SECONDS, Recalls, StateLockWait};

impl Run {
    /// The number of the claim that a runner needs for the present or the next start of the apply.
    pub fn claim_number(&self) -> u32 {
        self.recalls.as_ref().map_or(0, |recalls| recalls.count).saturating_add(FIRST_CLAIM)
    }

    /// The time in the work order of the apply, once there is one.
    pub fn first_ordered_at(&self) -> Option<Timestamp> {
        let present = self.apply.as_ref().map(|apply| apply.ordered_at);
        self.recalls.as_ref().map(|recalls| recalls.ordered_at).or(present)
    }

    /// How long the run has been `applying` at `now`. A freeze or a check in between does not count.
    pub fn applying_seconds(&self, now: Timestamp) -> u32 {
        let earlier = self.recalls.as_ref().map_or(0, |recalls| recalls.waited_seconds);
        earlier.saturating_add(self.apply.as_ref().map_or(0, |apply| apply.ordered_at.seconds_until(now)))
    }

    /// The state lock that has kept the apply from starting, until the run ends.
    pub fn state_lock_wait(&self) -> Option<&StateLockWait> {
        if self.status.is_terminal() { None } else { self.recalls.as_ref()?.state_lock.as_ref() }
    }

    /// Ends the wait for a state lock, because no task looks at it for now. A later task begins a new wait.
    pub fn end_state_lock_wait(&mut self) {
        if let Some(recalls) = &mut self.recalls {
            recalls.state_lock = None;
        }
    }

    /// The end of the wait for `lock`, which a task has found at `now`.
    pub fn waits_for_lock_until(&self, lock: &OrphanedLock, now: Timestamp) -> Timestamp {
        let known = self.state_lock_wait().filter(|wait| wait.lock == *lock);
        known.map_or(now.plus_seconds(MAX_STATE_LOCK_WAIT_SECONDS), |wait| wait.until)
    }

    /// Makes an `applying` run approved again. The caller must know that no runner has the claim, and that none can get it.
    /// `found_lock` is the state lock because of which the task has ended.
    ///
    /// # Errors
    /// The run has another status, and is unchanged.
    pub fn recall(&mut self, found_lock: Option<OrphanedLock>, now: Timestamp) -> Result<(), TransitionError> {
        if self.status != Status::Applying {
            return Err(TransitionError { kind: self.kind, from: self.status, to: Status::Approved });
        }

        let state_lock = found_lock.map(|lock| StateLockWait { until: self.waits_for_lock_until(&lock, now), lock });
        let recalls = Recalls {
            count: self.claim_number(),
            ordered_at: self.first_ordered_at().unwrap_or(now),
            waited_seconds: self.applying_seconds(now),
            state_lock,
        };

        self.step(Status::Approved, now)?;
        self.apply = None;
        self.recheck = None;
        self.recalls = Some(Box::new(recalls));
        Ok(())
    }
}

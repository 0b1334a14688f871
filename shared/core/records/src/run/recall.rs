//! An apply that is ordered can be recalled until a runner has its claim. The run is then approved again.
//!
//! ```text
//! approved ─ all conditions hold ─ applying ─ a runner writes the claim ─ the point of no return
//!     └─────────── recalled ──────────┘ the claim is written for nobody, and the next one has the next number
//! ```

use plangate_base::time::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::protocol::receipt::{FIRST_CLAIM, OrphanedLock};
use crate::run::Run;
use crate::run::lifecycle::{Status, TransitionError};

/// How long an apply waits for a state lock that another process holds.
pub const MAX_STATE_LOCK_WAIT_SECONDS: u32 = 15 * 60;

/// What a run keeps of the times that its apply was recalled.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "run.v1.recalls")]
pub struct Recalls {
    /// How often the apply was recalled.
    pub count: u32,
    /// The time at which the work order was written. Every task of the apply gets that one.
    pub ordered_at: Timestamp,
    /// How long the run was `applying` in all, without a runner that had the claim.
    pub waited_seconds: u32,
    /// Present if the last task has found the state locked.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub state_lock: Option<StateLockWait>,
}

/// The wait of an apply for a state lock that another process holds.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "run.v1.state_lock_wait")]
pub struct StateLockWait {
    /// The lock.
    pub lock: OrphanedLock,
    /// The run fails if the state still has this lock at this time.
    pub until: Timestamp,
}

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
        self.recalls.as_ref().filter(|_| !self.status.is_terminal())?.state_lock.as_ref()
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

//! An apply that is ordered can be recalled until a runner has its claim. The run is then approved again.
//!
//! ```text
//! approved ─ all conditions hold ─ applying ─ a runner writes the claim ─ the point of no return
//!     └─────────── recalled ──────────┘ the claim is written for nobody, and the next one has the next number
//! ```

use plangate_base::time::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::protocol::receipt::OrphanedLock;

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

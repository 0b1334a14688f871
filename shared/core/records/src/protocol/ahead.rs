//! The task of an apply that is started ahead, while people decide (`apply_ahead_minutes`).
//!
//! Exactly one task may answer an apply order. So the waiting task and the control plane both try to create one object, the handover.
//! If two tasks answered, the loser would write a receipt, and `conclude` would stop the winner in the middle of its
//! apply.

use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::types::Phase;

/// What such a task has in the place of its phase.
pub const AHEAD: &str = "ahead";

/// The handover if the waiting task has taken the order.
pub const TAKEN: &[u8] = b"taken";
/// The handover if no waiting task can take the order any more.
pub const CLOSED: &[u8] = b"closed";

/// The phase of a task with this value of `PLANGATE_PHASE`.
pub fn phase_of_task(variable: &str) -> Option<Phase> {
    if variable == AHEAD { Some(Phase::Apply) } else { variable.parse().ok() }
}

/// The key of the handover, in the exchange bucket.
pub fn handover_key(workspace: &WorkspaceId, run: &RunId) -> String {
    format!("waiting/{workspace}/{run}/handover")
}

/// The key of a heartbeat. They count from 0, and contain the ARN of the task's definition. Each one makes the sweeper decide whether the
/// task waits on.
pub fn heartbeat_key(workspace: &WorkspaceId, run: &RunId, number: u32) -> String {
    format!("waiting/{workspace}/{run}/heartbeat-{number}")
}

/// The workspace and the run of the heartbeat with this key, if it is the key of one.
pub fn heartbeat_of_key(key: &str) -> Option<(WorkspaceId, RunId)> {
    let (workspace, rest) = key.strip_prefix("waiting/")?.split_once('/')?;
    let (run, _) = rest.split_once("/heartbeat-")?;
    Some((workspace.parse().ok()?, run.parse().ok()?))
}

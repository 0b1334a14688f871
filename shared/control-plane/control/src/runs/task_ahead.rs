//! The task of an apply that was started ahead: the handover of the order, and the end of the wait.
//!
//! A waiting task is never stopped, because it may just have taken the order. It ends by itself when it finds the handover closed.
//!
//! Each heartbeat of the task invokes the sweeper, which closes the handover if the wait should end. So rejections,
//! freezes and upgrades need no code for waiting tasks.

use std::time::Duration;

use plangate_base::ids::RunId;
use plangate_base::time::Timestamp;
use plangate_base::types::Phase;
use plangate_records::protocol::ahead::{CLOSED, handover_key, heartbeat_key, heartbeat_of_key};
use plangate_records::protocol::receipt::RECEIPT_LIMIT;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use serde::Serialize;

use crate::context::StepContext;
use crate::error::Error;
use crate::ports::objects::{Objects, put_same};
use crate::runs::orders::TaskParameters;
use crate::table::rows::RunRow;
#[cfg(test)]
use crate::tests::schedule::sleep;
use crate::waiting::apply_hours::run_must_wait;
use crate::waiting::capacity::has_shortage;
#[cfg(not(test))]
use tokio::time::sleep;

/// How often `authorize` looks whether the order was taken, and the pause in between: five seconds, which are lost only if the task has died.
const LOOKS: u32 = 25;
const PAUSE: Duration = Duration::from_millis(200);

/// What the state machine needs to start the task.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct TaskAhead {
    /// As for any apply.
    #[serde(flatten)]
    pub task: TaskParameters,
    /// How long it waits for the order.
    pub wait_seconds: u32,
}

impl TaskAhead {
    /// The task of a run for which a person is asked at `now`, if its workspace wants one. A preview has none (`R7`).
    pub(crate) fn of(run: &Run, now: Timestamp) -> Option<Self> {
        if run.is_preview() {
            return None;
        }
        let spec = &run.pinned.as_ref()?.spec;
        let wait_seconds =
            (u32::from(spec.apply_ahead_minutes?) * 60).min(now.seconds_until(run.plan.as_ref()?.expires_at));
        Some(Self { task: TaskParameters::of(run, spec, Phase::Apply), wait_seconds })
    }
}

/// Such a task has the number of the first claim.
fn may_have_one(run: &Run) -> bool {
    run.recalls.is_none() && run.pinned.as_ref().is_some_and(|pinned| pinned.spec.apply_ahead_minutes.is_some())
}

/// Keeps every waiting task from taking the order of `run`. Returns false if one has taken it already.
pub(crate) async fn close(objects: &dyn Objects, run: &Run) -> Result<bool, Error> {
    Ok(!may_have_one(run) || put_same(objects, &handover_key(&run.workspace, &run.id), CLOSED).await?)
}

/// Gives a waiting task a moment to take the order, which is signed. After `Ok`, only a new task can answer it.
///
/// # Errors
/// `TakenAhead`, or the bucket does not answer.
pub(crate) async fn hand_over(objects: &dyn Objects, run: &Run) -> Result<(), Error> {
    if may_have_one(run) && objects.head(&heartbeat_key(&run.workspace, &run.id, 0)).await?.is_some() {
        for _ in 0..LOOKS {
            if objects.head(&handover_key(&run.workspace, &run.id)).await?.is_some() {
                break;
            }
            sleep(PAUSE).await;
        }
    }
    if close(objects, run).await? { Ok(()) } else { Err(Error::TakenAhead) }
}

/// Lets the task that has written the heartbeat `key` end, if it should not wait any more. `definition` is the ARN of the current task definition.
/// Returns the reason.
pub async fn after_heartbeat(
    context: &StepContext<'_>,
    key: &str,
    definition: &str,
) -> Result<Option<&'static str>, Error> {
    let StepContext { store, objects, now, .. } = *context;
    let Some((workspace, run)) = heartbeat_of_key(key) else { return Ok(None) };
    // The role of one workspace has no influence on the runs of another one.
    let Some(RunRow { run, .. }) = RunRow::find(store, &run).await?.filter(|row| row.run.workspace == workspace) else {
        return Ok(None);
    };
    let reason = if run.status == Status::Applying {
        return Ok(None);
    } else if run.status.is_terminal() || run.cancel.is_some() || run.plan_expired(now) {
        "the run has finished"
    } else if run_must_wait(store, &run, now).await? {
        "the run must wait for a freeze or for the hours in which applies are allowed"
    } else if has_shortage(store, now).await? {
        "Fargate has no capacity"
    } else if objects.get(key, None, RECEIPT_LIMIT as u64).await?.is_none_or(|beat| beat.bytes != definition.as_bytes())
    {
        "plangate was updated"
    } else {
        return Ok(None);
    };
    Ok(close(objects, &run).await?.then_some(reason))
}

/// The token with which the execution of a run waits for the task that has taken its order.
pub async fn awaiting_token(context: &StepContext<'_>, run: &RunId) -> Result<Option<String>, Error> {
    Ok(RunRow::find(context.store, run).await?.and_then(|row| row.token_of_apply()))
}

//! Runs whose task ECS has refused, or could not start, wait and try again. Applies go first, and drift checks last. Tasks that were started ahead give way.

use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_base::time::Timestamp;
use plangate_records::failure::FailureReason;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Run, failure};
use serde::{Deserialize, Serialize};

use crate::context::StepContext;
use crate::error::Error;
use crate::ports::store::{Item, Store, Write};
use crate::ports::tasks::AwaitedTask;
use crate::ports::workflow::Workflow;
use crate::table::keys::{capacity_key, shortage_key};
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{RunRow, read, write};
use crate::waiting::apply_hours::run_must_wait;

/// How long a phase waits at most, in seconds. A plan order is valid for two hours.
const LONGEST_WAIT: u32 = 110 * 60;
/// How long others stand back after an apply was refused: longer than its pause.
const PRECEDENCE: u32 = 30;
/// How long plans of people stand back for one apply, which may be too large for the quota.
const LONGEST_PRECEDENCE: u32 = 15 * 60;
/// How often a task is started again that ECS accepted and then could not start. An image that is missing stays so.
const RESTARTS: usize = 2;
/// The code of EC2 for a subnet without a free address. Addresses come back as other tasks end, like capacity.
const NO_ADDRESS: &str = "InsufficientFreeAddressesInSubnet";
/// The error with which the state of such a task ends. The state machine takes it for a refusal.
const FAILED_TO_START: &str = "TaskFailedToStart";

/// Why ECS has not started a task, as Step Functions reports it.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TaskRefusal {
    /// The name of the error.
    pub error: String,
    /// The message of ECS.
    pub cause: String,
}

impl TaskRefusal {
    fn is_temporary(&self) -> bool {
        match self.error.as_str() {
            "AmazonECS.Unknown" | "ECS.ServerException" | "ECS.ThrottlingException" | FAILED_TO_START => true,
            // Step Functions has this name for errors of all kinds.
            "ECS.AmazonECSException" => {
                !["not authorized", "unable to assume"].iter().any(|text| self.cause.contains(text))
            }
            _ => self.cause.contains("limit on the number"),
        }
    }

    /// One line, as short as the detail of a failure, which it may become.
    fn text(&self) -> String {
        let message = self.cause.split(" (Service: ").next().filter(|message| !message.is_empty());
        // The failures in an answer of `RunTask` come as JSON.
        let failures: Option<serde_json::Value> = message.and_then(|message| serde_json::from_str(message).ok());
        let reason = failures.as_ref().and_then(|failures| failures.pointer("/0/Reason")?.as_str());
        failure(FailureReason::PlanTaskFailed, reason.or(message).unwrap_or(&self.error)).detail
    }
}

/// Resumes the execution that waits with `token` for a task that has stopped. If the task never started, the execution starts another.
pub async fn resume_after_task(workflow: &dyn Workflow, token: &str, task: &AwaitedTask) -> Result<(), Error> {
    match &task.start_failure {
        Some(reason) if task.earlier_failures < RESTARTS || reason.contains(NO_ADDRESS) => {
            workflow.fail(token, FAILED_TO_START, reason).await?
        }
        _ => workflow.wake(token).await?,
    }
    Ok(())
}

/// The apply that was refused last.
#[derive(Serialize, Deserialize)]
struct WaitingApply {
    ordered_at: Timestamp,
    refused_at: Timestamp,
}

/// Since when an apply has waited for capacity, if one waits now.
pub(crate) async fn apply_waits_since(store: &dyn Store, now: Timestamp) -> Result<Option<Timestamp>, Error> {
    let apply: Option<WaitingApply> = store.get(&capacity_key()).await?.as_ref().map(read).transpose()?;
    Ok(apply.filter(|apply| apply.refused_at.seconds_until(now) < PRECEDENCE).map(|apply| apply.ordered_at))
}

/// Whether Fargate has refused a task a moment ago.
pub(crate) async fn has_shortage(store: &dyn Store, now: Timestamp) -> Result<bool, Error> {
    was_refused_within(store.get(&shortage_key()).await?.as_ref(), PRECEDENCE, now)
}

/// The write that records a refusal for [`has_shortage`]. Of many runs that are refused together, only the first one writes.
async fn note_shortage(store: &dyn Store, now: Timestamp) -> Result<Option<Write>, Error> {
    let stored = store.get(&shortage_key()).await?;
    if was_refused_within(stored.as_ref(), PRECEDENCE / 2, now)? {
        return Ok(None);
    }
    let version = stored.map_or(0, |stored| stored.version);
    Ok(Some(Write::Put(Item { version, ..Item::new(shortage_key(), write("a refusal", &now)?) })))
}

fn was_refused_within(shortage: Option<&Item>, seconds: u32, now: Timestamp) -> Result<bool, Error> {
    let Some(shortage) = shortage else { return Ok(false) };
    let refused_at: Timestamp = read(shortage)?;
    Ok(refused_at.seconds_until(now) < seconds)
}

/// The write that gives a waiting apply precedence over plans.
async fn note_waiting_apply(store: &dyn Store, apply: &WaitingApply) -> Result<Write, Error> {
    let mut item = Item::new(capacity_key(), write("a waiting apply", apply)?);
    item.version = store.get(&capacity_key()).await?.map_or(0, |stored| stored.version);
    Ok(Write::Put(item))
}

/// What a run does about its task.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum NextStep {
    Start,
    Wait { seconds: u32 },
    GiveUp,
}

/// The answer for the state machine: the seconds until a run asks again, or 0 if it can start its task. `refusal` is missing
/// after a pause.
///
/// # Errors
/// `NotReady` if waiting is of no use: `conclude` then ends the run with the recorded refusal. Or AWS does not answer.
pub async fn pause(context: &StepContext<'_>, run: &RunId, refusal: Option<&TaskRefusal>) -> Result<u32, Error> {
    let StepContext { store, now, .. } = *context;
    let (status, next) = commit(store, run.as_str(), async || {
        let mut row = RunRow::load(store, run).await?;
        let status = row.run.status;
        let ordered_at = waits_since(&row.run, now).ok_or_else(|| Error::not_ready(status))?;
        let next = next_step(store, &row.run, ordered_at, refusal, now).await?;
        // The record gets a refusal, and loses it when the task starts.
        let changes_record = refusal.is_some() || next == NextStep::Start;
        if !changes_record {
            return Ok(Attempt::Done((status, next)));
        }
        row.run.waits_for_capacity = refusal.map(TaskRefusal::text);
        let mut writes = vec![row.put()?];
        if let NextStep::Wait { .. } = next {
            writes.extend(note_shortage(store, now).await?);
            if status == Status::Applying {
                writes.push(note_waiting_apply(store, &WaitingApply { ordered_at, refused_at: now }).await?);
            }
        }
        Ok(Attempt::Write(writes, (status, next)))
    })
    .await?;
    match next {
        NextStep::Start => Ok(0),
        NextStep::Wait { seconds } => Ok(seconds),
        NextStep::GiveUp => Err(Error::NotReady { status }),
    }
}

/// Since when the run has needed a task, as if without interruption. `None` if it needs none.
fn waits_since(run: &Run, now: Timestamp) -> Option<Timestamp> {
    match run.status {
        Status::Planning if run.cancel.is_none() => run.plan_ordered_at,
        Status::Applying => Some(now.minus_seconds(run.applying_seconds(now))),
        _ => None,
    }
}

async fn next_step(
    store: &dyn Store,
    run: &Run,
    ordered_at: Timestamp,
    refusal: Option<&TaskRefusal>,
    now: Timestamp,
) -> Result<NextStep, Error> {
    let has_waited_too_long = ordered_at.seconds_until(now) >= LONGEST_WAIT;
    let is_refused_for_good = refusal.is_some_and(|refusal| !refusal.is_temporary());
    if has_waited_too_long || is_refused_for_good {
        return Ok(NextStep::GiveUp);
    }
    if refusal.is_some() || stands_back(store, run, now).await? {
        return Ok(NextStep::Wait { seconds: jittered(run, now) });
    }
    Ok(NextStep::Start)
}

/// Whether a plan must not start its task now. A freeze and the hours of applies hold for a task that starts late, too. An apply
/// goes on to `authorize`, which has all its conditions.
async fn stands_back(store: &dyn Store, run: &Run, now: Timestamp) -> Result<bool, Error> {
    if run.status == Status::Applying {
        return Ok(false);
    }
    if let Some(since) = apply_waits_since(store, now).await?
        && (run.looks_for_drift() || since.seconds_until(now) < LONGEST_PRECEDENCE)
    {
        return Ok(true);
    }
    run_must_wait(store, run, now).await
}

/// A pause that differs between runs that were refused together. Shorter ones would fill the 25,000 events of an execution.
fn jittered(run: &Run, now: Timestamp) -> u32 {
    let least = match run.status {
        Status::Applying => 10,
        _ if run.looks_for_drift() => 60,
        _ => 15,
    };
    let [random, ..] = *Digest::of(format!("{}{now}", run.id).as_bytes()).raw();
    least + u32::from(random) % least
}

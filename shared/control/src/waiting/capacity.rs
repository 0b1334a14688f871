//! Runs whose task ECS has refused wait and try again. Applies go first, and drift checks last. Tasks that were started ahead give way.

use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_base::record_format::Feature;
use plangate_base::time::Timestamp;
use plangate_records::failure::FailureReason;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Run, failure};
use serde::{Deserialize, Serialize};

use crate::context::StepContext;
use crate::error::Error;
use crate::ports::store::{Item, Store, Write};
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
            "AmazonECS.Unknown" | "ECS.ThrottlingException" => true,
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
pub(crate) async fn is_short(store: &dyn Store, now: Timestamp) -> Result<bool, Error> {
    let refused_at: Option<Timestamp> = store.get(&shortage_key()).await?.as_ref().map(read).transpose()?;
    Ok(refused_at.is_some_and(|at| at.seconds_until(now) < PRECEDENCE))
}

/// The write that records a refusal for [`is_short`]. Of many runs that are refused together, only the first one writes.
async fn note_shortage(store: &dyn Store, now: Timestamp) -> Result<Option<Write>, Error> {
    let stored = store.get(&shortage_key()).await?;
    let refused_at: Option<Timestamp> = stored.as_ref().map(read).transpose()?;
    if refused_at.is_some_and(|at| at.seconds_until(now) < PRECEDENCE / 2) {
        return Ok(None);
    }
    let version = stored.map_or(0, |stored| stored.version);
    Ok(Some(Write::Put(Item { version, ..Item::new(shortage_key(), write("a refusal", &now)?) })))
}

/// The seconds until a run asks again, or 0 if it can start its task. `refusal` is missing after a pause.
///
/// # Errors
/// `NotReady` if waiting is of no use: `conclude` then ends the run with the recorded refusal. Or AWS does not answer.
pub async fn pause(context: &StepContext<'_>, run: &RunId, refusal: Option<&TaskRefusal>) -> Result<u32, Error> {
    let StepContext { store, now, .. } = *context;
    let (status, seconds) = commit(store, run.as_str(), async || {
        let mut row = RunRow::load(store, run).await?;
        let status = row.run.status;
        let ordered_at = match status {
            Status::Planning if row.run.cancel.is_none() => row.run.plan_ordered_at,
            Status::Applying => row.run.apply.as_ref().map(|apply| apply.ordered_at),
            _ => None,
        };
        let ordered_at = ordered_at.ok_or_else(|| Error::not_ready(status))?;
        let is_late =
            ordered_at.seconds_until(now) >= LONGEST_WAIT || (status == Status::Applying && row.run.plan_expired(now));
        let seconds = (!is_late && refusal.is_none_or(TaskRefusal::is_temporary)).then(|| jittered(&row.run, now));
        if refusal.is_none() && (is_late || stands_back(store, &row.run, now).await?) {
            return Ok(Attempt::Done((status, seconds)));
        }
        let seconds = if refusal.is_some() { seconds } else { Some(0) };
        if !context.format.allows(Feature::CapacityWait) {
            return Ok(Attempt::Done((status, seconds)));
        }
        row.run.waits_for_capacity = refusal.map(TaskRefusal::text);
        let mut writes = vec![row.put()?];
        if refusal.is_some() && seconds.is_some() {
            writes.extend(note_shortage(store, now).await?);
        }
        if status == Status::Applying && refusal.is_some() && seconds.is_some() {
            let apply = WaitingApply { ordered_at, refused_at: now };
            let mut item = Item::new(capacity_key(), write("a waiting apply", &apply)?);
            item.version = store.get(&capacity_key()).await?.map_or(0, |stored| stored.version);
            writes.push(Write::Put(item));
        }
        Ok(Attempt::Write(writes, (status, seconds)))
    })
    .await?;
    seconds.ok_or(Error::NotReady { status })
}

/// Whether a run must not start its task now. A freeze and the hours of applies hold for a task that starts late, too.
async fn stands_back(store: &dyn Store, run: &Run, now: Timestamp) -> Result<bool, Error> {
    if run.status == Status::Planning
        && let Some(since) = apply_waits_since(store, now).await?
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

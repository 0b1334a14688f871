//! Step `admit`: an applicable run takes its workspace's lock or a place in its queue, a preview needs neither (`R3`).
//! While a freeze is active no run is admitted: applicable runs are queued, previews stay `proposed`. Outside of the hours
//! of applies, applicable runs are queued too, unless they are urgent. A run that comes after others stays `proposed` until they have succeeded.
//! An applicable run fails if another tool has the workspace's live state.

use plangate_base::ids::RunId;
use plangate_base::time::Timestamp;
use plangate_records::audit::EventKind;
use plangate_records::failure::FailureReason;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::lock::LockState;
use plangate_records::run::{Actor, Run, failure};
use plangate_records::settings::DocumentKind;

use crate::actions::cancel::make_way;
use crate::context::StepContext;
use crate::error::Error;
use crate::ports::objects::Objects;
use crate::ports::store::Write;
use crate::runs::terminate::{Termination, terminate};
use crate::table::keys::{config_key, lock_key, migration_key};
use crate::table::prefetch::PrefetchedStore;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{LockRow, RunRow};
use crate::waiting::apply_hours::{Admits, queue_admits, run_must_wait};
use crate::waiting::earlier_runs::{self, Earlier};
use crate::waiting::freeze_state::active_freeze;
use crate::waiting::queue::QueueEntry;
use crate::workspaces::migration::MigrationRow;

/// The result of an admission.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Admission {
    /// The run may continue, and its execution was resumed.
    Admitted,
    /// The run waits for the lock, an earlier run or the end of a freeze. Its execution is resumed then.
    Parked,
}

/// Admits a run whose execution waits with `token`. Called again, it reads the run again: if the run was granted the lock
/// meanwhile, it continues; otherwise its token is replaced.
///
/// # Errors
/// AWS does not answer, or other processes changed the same items too often.
pub async fn admit(context: &StepContext<'_>, run: &RunId, token: &str) -> Result<Admission, Error> {
    let StepContext { store, objects, workflow, now, .. } = *context;
    let mut urgent = None;
    let admission = commit(store, run.as_str(), async || {
        let (store, mut row) = PrefetchedStore::load_run(store, run).await?;
        urgent = (row.run.cancels_waiting() || row.run.unlocks()).then(|| row.run.clone());
        match row.run.status {
            Status::Proposed if !row.run.unlocks() && !bundle_is_intact(objects, &row.run).await? => {
                let detail = format!("the configuration bundle `{}` is missing or incomplete", row.run.bundle.digest);
                let failure = failure(FailureReason::BundleInvalid, detail);
                let ended = terminate(&store, row, Termination::failed(failure, Actor::gate("admit")), context).await?;
                // An ended run waits for nothing: the next step reads its status.
                Ok(ended.map(|_| Admission::Admitted))
            }
            Status::Proposed => match earlier_runs::follow(&store, &mut row.run.after).await? {
                Earlier::Succeeded => admit_proposed(context, &store, row, token).await,
                Earlier::Open(open) => {
                    let notes = earlier_runs::notes(&store, &open, run).await?;
                    Ok(park_and_repeat(waiting(row, token, now)?.into_iter().chain(notes)))
                }
                Earlier::Failed(failure) => {
                    let ended =
                        terminate(&store, row, Termination::failed(failure, Actor::gate("admit")), context).await?;
                    Ok(ended.map(|_| Admission::Admitted))
                }
            },
            Status::Queued => park(row, token, now),
            // The run was admitted, and a freeze began or the hours ended before its plan was ordered or evaluated again.
            Status::Planning if !row.run.has_plan_task() && run_must_wait(&store, &row.run, now).await? => {
                park(row, token, now)
            }
            // The run holds the lock or has ended. The next step reads its status.
            _ => Ok(Attempt::Done(Admission::Admitted)),
        }
    })
    .await?;
    if admission == Admission::Admitted {
        workflow.wake(token).await?;
    } else if let Some(urgent) = urgent {
        make_way(context, &urgent).await?;
    }
    Ok(admission)
}

/// Admits or queues a run that was just proposed.
async fn admit_proposed(
    context: &StepContext<'_>,
    store: &PrefetchedStore<'_>,
    mut row: RunRow,
    token: &str,
) -> Result<Attempt<Admission>, Error> {
    let now = context.now;
    let workspace = row.run.workspace.clone();
    // The hours of applies follow from the workspace.
    let document = config_key(DocumentKind::Workspace, workspace.as_str());
    store.prefetch(&[lock_key(&workspace), migration_key(&workspace), document]).await?;
    let migration = MigrationRow::load(store, &workspace).await?;
    if let Some(failure) = migration.failure_of(store, &row.run).await? {
        let ended =
            Box::pin(terminate(store, row, Termination::failed(failure, Actor::gate("admit")), context)).await?;
        return Ok(ended.map(|_| Admission::Admitted));
    }
    let mut lock = LockRow::load(store, &workspace).await?;
    let mut writes = Vec::new();
    if row.run.is_preview() {
        if active_freeze(store, &lock).await?.is_some() {
            return Ok(park_and_repeat(waiting(row, token, now)?));
        }
        // The run does not take the lock. The unchanged lock proves that no freeze began meanwhile.
        writes.push(lock.check());
    } else {
        // Without a last position, no run was ever queued.
        let is_urgent = row.run.urgent().is_some();
        let is_behind = |first: &QueueEntry| is_urgent && !first.is_urgent();
        let is_next = lock.lock.tail == 0 || QueueEntry::first(store, &workspace, 1).await?.iter().all(is_behind);
        let is_admitted = |admits| admits == Admits::All || admits == Admits::Urgent && is_urgent;
        if lock.lock.lock != LockState::Free || !is_next || !is_admitted(queue_admits(store, &lock, now).await?) {
            lock.lock.tail += 1;
            let position = lock.lock.tail;
            row.run.queued_as = Some(position);
            row.run.step(Status::Queued, now)?;
            row.wait_with(token, now);
            writes.push(QueueEntry::append(&row.run, position)?);
            writes.push(lock.put()?);
            let queued = EventKind::RunQueued { place: position };
            writes.extend(row.put_with_event(store, now, &Actor::gate("admit"), queued).await?);
            return Ok(Attempt::Write(writes, Admission::Parked));
        }
        row.run.fence = lock.lock.grant(&row.run.id);
        writes.push(lock.put()?);
    }
    row.run.step(Status::Planning, now)?;
    let admitted = EventKind::RunAdmitted { fence: row.run.fence };
    writes.extend(row.put_with_event(store, now, &Actor::gate("admit"), admitted).await?);
    Ok(Attempt::Write(writes, Admission::Admitted))
}

/// Stores the token of a run that waits.
fn park(row: RunRow, token: &str, now: Timestamp) -> Result<Attempt<Admission>, Error> {
    Ok(match waiting(row, token, now)? {
        Some(write) => Attempt::Write(vec![write], Admission::Parked),
        None => Attempt::Done(Admission::Parked),
    })
}

/// What the run waits for may have ended before its token was stored, so the step reads everything again.
fn park_and_repeat(writes: impl IntoIterator<Item = Write>) -> Attempt<Admission> {
    let writes = Vec::from_iter(writes);
    if writes.is_empty() { Attempt::Done(Admission::Parked) } else { Attempt::WriteAndRepeat(writes) }
}

/// The write that stores the token, unless it is stored already or a later call has stored its own.
fn waiting(mut row: RunRow, token: &str, now: Timestamp) -> Result<Option<Write>, Error> {
    if row.wait_with(token, now) { row.put().map(Some) } else { Ok(None) }
}

/// Whether the proposed bundle is in the bucket, by the checksum that S3 itself computed (`R4`).
async fn bundle_is_intact(objects: &dyn Objects, run: &Run) -> Result<bool, Error> {
    let bundle = &run.bundle;
    let stored = objects.head(&bundle.key).await?;
    Ok(matches!(stored, Some((bytes, Some(digest))) if bytes == bundle.bytes && digest == bundle.digest))
}

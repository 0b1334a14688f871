//! The queue of a workspace: runs that wait for its lock, in the order of their admission, and urgent ones first.

use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_records::audit::EventKind;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::lock::{Lock, LockState};
use plangate_records::run::{Actor, Run};

use crate::error::Error;
use crate::ports::store::{Item, Key, Store, StoreError, Write};
use crate::ports::workflow::Workflow;
use crate::table::keys::{QUEUE, URGENT, queue_key_of, workspace_partition};
use crate::table::rows::{LockRow, RunRow, read, write};
use crate::waiting::apply_hours::{Admits, queue_admits};

/// An entry of a workspace's queue in the table.
#[derive(Debug, Clone)]
pub struct QueueEntry {
    /// Its key.
    pub key: Key,
    /// The run that waits.
    pub run: RunId,
    /// The version that was read.
    pub version: u64,
}

impl QueueEntry {
    /// Reads the first `limit` entries of a workspace's queue.
    pub async fn first(store: &dyn Store, workspace: &WorkspaceId, limit: usize) -> Result<Vec<Self>, Error> {
        let items = store.partition(&workspace_partition(workspace), QUEUE, limit).await?;
        let entry = |item: &Item| Ok(Self { key: item.key.clone(), run: read(item)?, version: item.version });
        items.iter().map(entry).collect()
    }

    /// The write that adds `run` to the queue.
    pub(crate) fn append(run: &Run, position: u64) -> Result<Write, Error> {
        Ok(Write::Put(Item::new(queue_key_of(run, position), write("a queue entry", &run.id)?)))
    }

    /// Reads the entry of a run that is queued at `position`.
    pub(crate) async fn of(store: &dyn Store, run: &Run, position: u64) -> Result<Option<Self>, Error> {
        let item = store.get(&queue_key_of(run, position)).await?;
        Ok(item.map(|item| Self { key: item.key, run: run.id.clone(), version: item.version }))
    }

    /// The write that gives the entry to another run.
    pub(crate) fn pass_to(&self, run: &RunId) -> Result<Write, Error> {
        Ok(Write::Put(Item { version: self.version, ..Item::new(self.key.clone(), write("a queue entry", run)?) }))
    }

    pub(crate) fn is_urgent(&self) -> bool {
        self.key.sk.starts_with(URGENT)
    }

    /// Whether its run may get the lock.
    pub(crate) fn is_admitted(&self, admits: Admits) -> bool {
        admits == Admits::All || admits == Admits::Urgent && self.is_urgent()
    }

    pub(crate) fn delete(&self) -> Write {
        Write::Delete(self.key.clone(), self.version)
    }
}

/// How many entries of a queue are counted one by one.
const COUNTED: usize = 250;

/// The length of a workspace's queue, and the position of `run` in it. Beyond the first 250 entries, the numbers also count runs that
/// have left the queue, because they follow from the numbers that entries got in their order.
pub async fn count(store: &dyn Store, lock: &Lock, run: Option<&Run>) -> Result<(u64, Option<u64>), Error> {
    if lock.tail == 0 {
        // No run of this workspace was ever queued.
        return Ok((0, None));
    }
    let entries = QueueEntry::first(store, &lock.workspace, COUNTED).await?;
    let counted = entries.len() as u64;
    let position =
        run.and_then(|run| entries.iter().position(|entry| entry.run == run.id)).map(|index| index as u64 + 1);
    let last = if entries.len() == COUNTED { entries.last() } else { None };
    let Some(last) = last.and_then(|entry| entry.key.sk.strip_prefix(QUEUE)?.parse::<u64>().ok()) else {
        return Ok((counted, position));
    };
    let beyond = |number: u64| number.checked_sub(last).filter(|beyond| *beyond > 0).map(|beyond| counted + beyond);
    let queued_as = run.filter(|run| run.status == Status::Queued).and_then(|run| run.queued_as);
    Ok((beyond(lock.tail).unwrap_or(counted), position.or_else(|| queued_as.and_then(beyond))))
}

/// How many entries without a queued run are removed at once, because a transaction has a limit.
const REMOVED: usize = 20;

/// Grants the lock to the first queued run, or frees it: during a freeze no run is admitted, and outside of the hours of applies only an urgent one.
/// The queue continues when the freeze is lifted, or when the sweeper finds that the hours have begun. The caller has read
/// `lock` and writes it in the same transaction.
///
/// Entries without a queued run are removed. plangate leaves none, but one that was made by hand must not block the queue.
pub(crate) async fn grant_to_next(
    store: &dyn Store,
    lock: &mut LockRow,
    actor: &Actor,
    now: Timestamp,
) -> Result<Vec<Write>, Error> {
    if lock.lock.tail == 0 {
        // No run of this workspace was ever queued.
        lock.lock.lock = LockState::Free;
        return Ok(Vec::new());
    }
    let workspace = lock.lock.workspace.clone();
    let mut queue = QueueEntry::first(store, &workspace, REMOVED).await?;
    let admits = if queue.is_empty() { Admits::Nothing } else { queue_admits(store, lock, now).await? };
    queue.retain(|entry| entry.is_admitted(admits));
    if queue.is_empty() {
        lock.lock.lock = LockState::Free;
        return Ok(Vec::new());
    }
    let mut next = first_queued(store, &queue).await?;
    if next.is_none() && queue.len() == REMOVED {
        queue = QueueEntry::first(store, &workspace, usize::MAX).await?;
        queue.retain(|entry| entry.is_admitted(admits));
        next = first_queued(store, &queue).await?;
    }
    let skipped = next.as_ref().map_or(queue.len(), |(position, _)| *position);
    let mut writes: Vec<Write> = queue.iter().take(skipped).take(REMOVED).map(QueueEntry::delete).collect();
    let Some((position, mut next)) = next else {
        lock.lock.lock = LockState::Free;
        return Ok(writes);
    };
    writes.extend(queue.get(position).map(QueueEntry::delete));
    next.run.fence = lock.lock.grant(&next.run.id);
    next.run.queued_as = None;
    next.run.step(Status::Planning, now)?;
    let admitted = EventKind::RunAdmitted { fence: next.run.fence };
    writes.extend(next.put_with_event(store, now, actor, admitted).await?);
    Ok(writes)
}

/// The first entry whose run is queued, with its position.
async fn first_queued(store: &dyn Store, queue: &[QueueEntry]) -> Result<Option<(usize, RunRow)>, Error> {
    for (position, entry) in queue.iter().enumerate() {
        match RunRow::load(store, &entry.run).await {
            Ok(next) if next.run.status == Status::Queued => return Ok(Some((position, next))),
            Ok(_) | Err(Error::NoSuchRun | Error::Store(StoreError::Corrupt(_))) => {
                tracing::error!(run = %entry.run, "queue entry without a queued run skipped");
            }
            Err(error) => return Err(error),
        }
    }
    Ok(None)
}

/// Resumes the execution of the run that holds the workspace's lock, if it still waits. The grant is in the table already:
/// if this call is lost, the sweeper repeats it.
pub(crate) async fn wake_holder(
    store: &dyn Store,
    workflow: &dyn Workflow,
    workspace: &WorkspaceId,
) -> Result<(), Error> {
    let LockState::Held { run } = LockRow::load(store, workspace).await?.lock.lock else { return Ok(()) };
    let row = RunRow::load(store, &run).await?;
    if let (Status::Planning, Some(token)) = (row.run.status, &row.token) {
        wake(workflow, &run, token).await;
    }
    Ok(())
}

/// Resumes the approved run that has lent the workspace's lock to a run that has ended.
pub(crate) async fn wake_lender(
    store: &dyn Store,
    workflow: &dyn Workflow,
    workspace: &WorkspaceId,
) -> Result<(), Error> {
    let LockState::Held { run } = LockRow::load(store, workspace).await?.lock.lock else { return Ok(()) };
    let row = RunRow::load(store, &run).await?;
    if let (Status::Approved, Some(token)) = (row.run.status, &row.token) {
        wake(workflow, &run, token).await;
    }
    Ok(())
}

/// Resumes the execution that waits with `token`. Failures are logged only, because the sweeper repeats the call.
pub(crate) async fn wake(workflow: &dyn Workflow, run: &RunId, token: &str) {
    if let Err(error) = workflow.wake(token).await {
        tracing::warn!(%run, %error, "the run was not resumed; the sweeper will resume it");
    }
}

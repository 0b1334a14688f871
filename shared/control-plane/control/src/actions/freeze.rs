//! Freezing one workspace or all of them: until the freeze is lifted, no run is admitted, approved or applied. Plans that
//! are running finish, and so do applies that a runner has claimed.
//!
//! A global freeze has three steps. (1) Write its item; every step that starts later reads it and waits. (2) Rewrite each
//! workspace's lock unchanged, which raises its version, so a step that read the lock before fails its transaction and reads
//! again, and hold back an apply that is ordered already. (3) Return success. No transaction checks the item itself, because the transactions of all workspaces would contend
//! for it.
//!
//! The list of workspaces has its own partition, because step 2 needs a consistent read and an index can lag. Approvals
//! stay valid, or a short freeze would force people to plan and approve again.

use futures_util::stream::{self, StreamExt as _, TryStreamExt as _};
use plangate_api::{ErrorCode, FreezeRequest};
use plangate_base::ids::WorkspaceId;
use plangate_base::time::Timestamp;
use plangate_records::audit::{Chain, EventKind};
use plangate_records::run::Actor;
use plangate_records::run::freeze::{FreezeCause, Frozen};
use plangate_records::run::lifecycle::Status;
use plangate_records::run::lock::LockState;
use plangate_records::settings::grant::Action;

use crate::access::Caller;
use crate::context::StepContext;
use crate::documents::{self, workspaces};
use crate::error::{Error, Refusal};
use crate::ports::store::{Store, Write};
use crate::runs::claims::hold_back;
use crate::table::keys::runs_list;
use crate::table::requests::IdempotentRequest;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{ChainRow, LockRow, RunRow};
use crate::waiting::apply_hours::{Admits, queue_admits};
use crate::waiting::freeze_state::{GlobalFreezeRow, already_frozen};
use crate::waiting::queue::{QueueEntry, grant_to_next, wake, wake_holder};
use crate::workspaces::migration::{MigrationRow, has_leave_freeze};
use crate::workspaces::state_tracker::StateTrackerRow;
use crate::written_text::to_words;

/// How many of a workspace's newest runs are resumed when a freeze is lifted. The sweeper resumes the others.
const RESUMED: usize = 100;

/// How many workspaces are processed at the same time, because thousands one by one would take longer than a request may.
const PARALLEL: usize = 16;

/// Returns the reason to record, if the caller may freeze `scope`.
fn check(caller: &Caller, scope: Option<&WorkspaceId>, request: &FreezeRequest) -> Result<String, Refusal> {
    caller.require(Action::Administer, scope)?;
    to_words("reason", &request.reason)
}

/// Freezes a workspace, or all of them if `scope` is `None`, on behalf of `caller`. After this call, no run there is admitted,
/// approved, ordered or claimed until the freeze is lifted.
///
/// # Errors
/// A refusal (after `already-frozen` the freeze is active too), or AWS does not answer. The same request can be repeated.
pub async fn freeze(
    context: &StepContext<'_>,
    caller: &Caller,
    scope: Option<&WorkspaceId>,
    request: &FreezeRequest,
) -> Result<(), Error> {
    let StepContext { store, now, .. } = *context;
    let reason = check(caller, scope, request)?;
    let actor = caller.actor();
    let frozen = Frozen { by: actor.clone(), at: now, reason: reason.clone(), cause: Some(FreezeCause::Requested) };
    let idempotent = IdempotentRequest::new(caller.person(), &request.request_id, &("freeze", scope, request), now)?;
    let refusal = commit(store, caller.identity(), async || {
        if idempotent.first_answer(store).await?.is_some() {
            return Ok(Attempt::Done(None));
        }
        let (active, write, chain) = match scope {
            Some(workspace) => {
                documents::known_workspace(store, workspace).await?;
                let mut lock = LockRow::load(store, workspace).await?;
                let active = lock.lock.frozen.replace(frozen.clone());
                (active, lock.put()?, Chain::Workspace(workspace.clone()))
            }
            None => {
                let mut global = GlobalFreezeRow::load(store).await?;
                let active = global.freeze.frozen.replace(frozen.clone());
                (active, global.put()?, Chain::Gate)
            }
        };
        if let Some(active) = active {
            return Ok(Attempt::Done(Some(already_frozen(&active))));
        }
        let mut chain = ChainRow::load(store, chain).await?;
        chain.append(now, actor, EventKind::Frozen { reason: reason.clone() })?;
        let mut writes = vec![write, idempotent.write("frozen")?];
        writes.extend(chain.writes()?);
        Ok(Attempt::Write(writes, None))
    })
    .await?;

    // A second or repeated request does this too, because the process of the first one may have crashed.
    if let Some(workspace) = scope {
        hold_back_holder(context, &LockRow::load(store, workspace).await?.lock.lock).await?;
    } else {
        let version = GlobalFreezeRow::load(store).await?.version;
        for_each_workspace(store, |workspace| async move {
            let lock = match rewrite_lock(store, &workspace, None, Some(version), now).await? {
                Some(lock) => lock,
                None => LockRow::load(store, &workspace).await?.lock.lock,
            };
            hold_back_holder(context, &lock).await
        })
        .await?;
    }
    refusal.map_or(Ok(()), |refusal| Err(refusal.into()))
}

/// Keeps the apply of the run that holds or has borrowed `lock` from beginning, if it is ordered.
async fn hold_back_holder(context: &StepContext<'_>, lock: &LockState) -> Result<(), Error> {
    let LockState::Held { run } = lock else { return Ok(()) };
    match RunRow::load(context.store, run).await {
        Ok(row) => {
            if let Some(borrower) = LockRow::load(context.store, &row.run.workspace).await?.lock.lent_to {
                hold_back(context, &RunRow::load(context.store, &borrower).await?.run).await?;
            }
            hold_back(context, &row.run).await.map(drop)
        }
        // One damaged record must not keep the other workspaces from being frozen.
        Err(error) if error.is_unreadable() || matches!(error, Error::NoSuchRun) => {
            tracing::error!(%run, %error, "the holder of a lock cannot be read");
            Ok(())
        }
        Err(error) => Err(error),
    }
}

/// Lifts the freeze of a workspace, or the global one if `scope` is `None`, on behalf of `caller`. Waiting runs continue in the
/// order of their queue.
///
/// # Errors
/// A refusal (`not-frozen`), or AWS does not answer. The same request can be repeated, and the sweeper completes it too.
pub async fn lift(
    context: &StepContext<'_>,
    caller: &Caller,
    scope: Option<&WorkspaceId>,
    request: &FreezeRequest,
) -> Result<(), Error> {
    let StepContext { store, now, .. } = *context;
    let reason = check(caller, scope, request)?;
    let actor = caller.actor();
    let idempotent = IdempotentRequest::new(caller.person(), &request.request_id, &("lift", scope, request), now)?;
    commit(store, caller.identity(), async || {
        if idempotent.first_answer(store).await?.is_some() {
            return Ok(Attempt::Done(()));
        }
        let (active, mut writes, chain) = match scope {
            Some(workspace) => {
                let mut lock = LockRow::load(store, workspace).await?;
                let mut writes = Vec::new();
                // After the `repo leave` of release 0.5, the freeze is the only record that the workspace has left.
                if has_leave_freeze(&lock.lock) {
                    let tracker = StateTrackerRow::load(store, workspace).await?.tracker;
                    writes.push(MigrationRow::load_or_derive(store, &lock.lock, &tracker).await?.put()?);
                }
                let active = lock.lock.frozen.take();
                writes.extend(grant_if_free(store, &mut lock, actor, now).await?);
                writes.push(lock.put()?);
                (active, writes, Chain::Workspace(workspace.clone()))
            }
            None => {
                let mut global = GlobalFreezeRow::load(store).await?;
                let active = global.freeze.frozen.take();
                (active, vec![global.put()?], Chain::Gate)
            }
        };
        if active.is_none() {
            return Err(Refusal::new(ErrorCode::NotFrozen, "no freeze is active").into());
        }
        let mut chain = ChainRow::load(store, chain).await?;
        chain.append(now, actor, EventKind::FreezeLifted { reason: reason.clone() })?;
        writes.push(idempotent.write("lifted")?);
        writes.extend(chain.writes()?);
        Ok(Attempt::Write(writes, ()))
    })
    .await?;
    if let Some(workspace) = scope {
        let lock = LockRow::load(store, workspace).await?.lock.lock;
        return wake_waiting(context, workspace, &lock).await;
    }
    let version = GlobalFreezeRow::load(store).await?.version;
    for_each_workspace(store, |workspace| async move {
        // Locks without waiting runs are rewritten too: a step that read the active freeze must read again.
        match rewrite_lock(store, &workspace, Some(actor), Some(version), now).await? {
            Some(lock) => wake_waiting(context, &workspace, &lock).await,
            None => Ok(()),
        }
    })
    .await
}

async fn for_each_workspace<F: Future<Output = Result<(), Error>>>(
    store: &dyn Store,
    process: impl Fn(WorkspaceId) -> F,
) -> Result<(), Error> {
    let all = stream::iter(workspaces(store).await?).map(process);
    all.buffer_unordered(PARALLEL).try_for_each(|()| std::future::ready(Ok(()))).await
}

/// Grants a free lock to the next queued run if it may be planned: the process that lifted a freeze may have crashed before, or
/// the hours of applies have begun.
/// Returns whether a run got the lock. `function` is the name of the calling function.
///
/// # Errors
/// AWS does not answer, or other processes changed the lock too often.
pub(crate) async fn resume(context: &StepContext<'_>, workspace: &WorkspaceId, function: &str) -> Result<bool, Error> {
    let StepContext { store, workflow, now, .. } = *context;
    let lock = LockRow::load(store, workspace).await?;
    if lock.lock.lock != LockState::Free {
        return Ok(false);
    }
    let may_begin = match queue_admits(store, &lock, now).await? {
        Admits::Urgent => QueueEntry::first(store, workspace, 1).await?.iter().any(QueueEntry::is_urgent),
        admits => admits == Admits::All,
    };
    if !may_begin {
        return Ok(false);
    }
    let lock = rewrite_lock(store, workspace, Some(&Actor::gate(function)), None, now).await?;
    wake_holder(store, workflow, workspace).await?;
    Ok(matches!(lock, Some(LockState::Held { .. })))
}

/// Writes a lock unchanged, as its next version, or grants it on behalf of `granted_by` if it is free. Returns the lock's
/// state, or `None` if the lock was rewritten before for this `version` of the global freeze, or a later one.
async fn rewrite_lock(
    store: &dyn Store,
    workspace: &WorkspaceId,
    granted_by: Option<&Actor>,
    version: Option<u64>,
    now: Timestamp,
) -> Result<Option<LockState>, Error> {
    commit(store, workspace.as_str(), async || {
        let mut lock = LockRow::load(store, workspace).await?;
        if let Some(version) = version {
            if lock.lock.gate_freeze >= version {
                return Ok(Attempt::Done(None));
            }
            lock.lock.gate_freeze = version;
        }
        let mut writes = match granted_by {
            Some(actor) => grant_if_free(store, &mut lock, actor, now).await?,
            None => Vec::new(),
        };
        writes.push(lock.put()?);
        Ok(Attempt::Write(writes, Some(lock.lock.lock)))
    })
    .await
}

/// The writes that grant a free lock to the next queued run, if it may be planned.
async fn grant_if_free(
    store: &dyn Store,
    lock: &mut LockRow,
    actor: &Actor,
    now: Timestamp,
) -> Result<Vec<Write>, Error> {
    if lock.lock.lock == LockState::Free { grant_to_next(store, lock, actor, now).await } else { Ok(Vec::new()) }
}

/// Resumes the executions that waited for the end of a freeze. The sweeper resumes those that are missed here.
async fn wake_waiting(context: &StepContext<'_>, workspace: &WorkspaceId, lock: &LockState) -> Result<(), Error> {
    let StepContext { store, workflow, .. } = *context;
    let mut waiting = Vec::new();
    if let LockState::Held { run } = lock {
        waiting.push(RunRow::load(store, run).await?);
    }
    for item in store.list(&runs_list(workspace), None, true, RESUMED).await? {
        let row = RunRow::from_item(&item)?;
        if waiting.iter().all(|other| other.run.id != row.run.id) {
            waiting.push(row);
        }
    }
    for row in waiting {
        if let (Status::Proposed | Status::Planning | Status::Approved, Some(token)) = (row.run.status, &row.token) {
            wake(workflow, &row.run.id, token).await;
        }
    }
    Ok(())
}

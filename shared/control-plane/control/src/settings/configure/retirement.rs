//! Deleting a workspace. Its name is free, nobody can propose or approve runs, its open runs are canceled, and it has no drift checks. Its
//! document and all records stay, and the same id can come back.

use plangate_base::ids::WorkspaceId;
use plangate_base::time::Timestamp;
use plangate_records::run::Actor;
use plangate_records::run::freeze::{FreezeCause, Frozen};
use plangate_records::run::lifecycle::Status;
use plangate_records::run::lock::LockState;
use plangate_records::settings::workspace::WorkspaceSpec;

use crate::actions::cancel::cancel_if_open;
use crate::context::StepContext;
use crate::documents::live_workspaces::mark_state;
use crate::documents::{unlist_workspace, was_deleted};
use crate::error::Error;
use crate::ports::store::{Store, Write};
use crate::runs::open_runs;
use crate::settings::configure::in_use::{self, User};
use crate::table::keys::run_key;
use crate::table::rows::{LockRow, RunRow};
use crate::waiting::former_freezes;

/// The reason of the freeze, and of the cancellations.
pub(crate) const DELETED: &str = "the workspace was deleted";
/// How many runs the request cancels. The sweeper cancels the others.
const CANCELED: usize = 50;

/// The writes that retire a workspace, beside those of its document and its reservations.
pub(super) async fn retire(
    store: &dyn Store,
    workspace: &WorkspaceId,
    spec: &WorkspaceSpec,
    actor: &Actor,
    now: Timestamp,
) -> Result<Vec<Write>, Error> {
    in_use::check_readers(store, workspace, spec).await?;
    let mut lock = LockRow::load(store, workspace).await?;
    let mut writes = Vec::from_iter(require_no_apply(store, &lock, spec).await?);
    writes.extend(mark_state(store, &lock, &spec.applied_state()).await?);
    writes.extend(unlist_workspace(store, workspace.as_str()).await?);
    let cause = Some(FreezeCause::Deleted);
    lock.lock.frozen.get_or_insert_with(|| Frozen { by: actor.clone(), at: now, reason: DELETED.to_owned(), cause });
    writes.push(lock.put()?);
    Ok(writes)
}

/// Refuses while the workspace applies. Returns the condition that the holder of its lock gets no apply ordered meanwhile.
async fn require_no_apply(store: &dyn Store, lock: &LockRow, spec: &WorkspaceSpec) -> Result<Option<Write>, Error> {
    let LockState::Held { run } = &lock.lock.lock else { return Ok(None) };
    let Some(row) = RunRow::find(store, run).await? else { return Ok(None) };
    if row.run.status == Status::Applying {
        in_use::check(&format!("the workspace `{}`", spec.name), &[User::run(run)])?;
    }
    Ok(Some(Write::Check(run_key(run), row.version)))
}

/// The write that lifts the freeze of a deleted workspace that comes back. A freeze that began before the deletion stays.
pub(super) async fn bring_back(
    store: &dyn Store,
    workspace: &WorkspaceId,
    new: &WorkspaceSpec,
) -> Result<Option<Write>, Error> {
    let mut lock = LockRow::load(store, workspace).await?;
    let Some(frozen) = &mut lock.lock.frozen else { return Ok(None) };
    // No list has the deleted workspaces, so the upgrade has not converted their freezes.
    frozen.cause.get_or_insert(former_freezes::cause_of(&frozen.reason, true));
    lock.lock.frozen.take_if(|frozen| frozen.cause == Some(FreezeCause::Deleted) || is_back_in_place(frozen, new));
    lock.put().map(Some)
}

/// The writes for a workspace that gets another state or backend. The lock is written again, so a run that is being prepared reads
/// the new document.
pub(super) async fn leave_state(
    store: &dyn Store,
    workspace: &WorkspaceId,
    old: &WorkspaceSpec,
    new: &WorkspaceSpec,
) -> Result<Vec<Write>, Error> {
    let mut lock = LockRow::load(store, workspace).await?;
    let mut writes = Vec::new();
    if old.backend != new.backend {
        // The roles follow the setting, so a running apply could no longer save its state.
        writes.extend(require_no_apply(store, &lock, old).await?);
        lock.lock.frozen.take_if(|frozen| is_back_in_place(frozen, new));
    }
    writes.push(lock.put()?);
    writes.extend(mark_state(store, &lock, &old.applied_state()).await?);
    Ok(writes)
}

/// Whether the freeze is that of `repo leave`. In the team's own backend, there is no second state that it would have to keep unused.
fn is_back_in_place(frozen: &Frozen, spec: &WorkspaceSpec) -> bool {
    frozen.cause == Some(FreezeCause::Left) && spec.backend.is_some()
}

/// Cancels the open runs of a deleted workspace, unless it has come back since.
pub(super) async fn cancel_runs(
    context: &StepContext<'_>,
    workspace: &WorkspaceId,
    actor: &Actor,
) -> Result<(), Error> {
    if !was_deleted(context.store, workspace).await? {
        return Ok(());
    }
    for row in open_runs::of_workspace(context.store, workspace).await?.iter().take(CANCELED) {
        cancel_if_open(context, actor, &row.run.id, DELETED).await?;
    }
    Ok(())
}

//! What a run waits for: freezes, the hours of applies, the run that holds the lock, a quarantine, its position in the queue.

use std::collections::BTreeMap;

use plangate_api::{LockHolder, QuarantineView, QueueView, RunView};
use plangate_base::ids::DocumentId;
use plangate_control::Error;
use plangate_control::credentials::{Service, find_refused};
use plangate_control::table::prefetch::{self, PrefetchedStore};
use plangate_control::table::rows::{LockRow, RunRow};
use plangate_control::waiting::{apply_hours, freeze_state, queue};
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::lock::{Lock, LockState};

use crate::api::context::RequestContext;

/// Adds what the run waits for, and the number of runs that wait for its decision. An apply in progress waits for nothing. `policy` is that of
/// the workspace, if the caller knows it.
pub(crate) async fn add_to(
    context: &RequestContext<'_>,
    view: &mut RunView,
    policy: Option<&DocumentId>,
) -> Result<(), Error> {
    if view.run.status.is_terminal() || view.run.status == Status::Applying {
        return Ok(());
    }
    if view.run.status >= Status::AwaitingApproval
        && let Some(source) = view.run.pull_request()
    {
        view.refused_credential = find_refused(context.store, Service::Repository(&source.id.repository)).await?;
    }
    let mut keys = prefetch::lock_keys(&view.run.workspace);
    if !view.run.is_preview() {
        let planned_with = view.run.pinned.as_ref().map(|pinned| &pinned.spec.policy);
        keys.extend(apply_hours::keys(&view.run.workspace, policy.or(planned_with)));
    }
    let store = PrefetchedStore::of(context.store, &keys).await?;
    let lock = LockRow::load(&store, &view.run.workspace).await?;
    view.frozen = freeze_state::views(&store, &lock).await?;
    if view.run.keeps_hours() {
        view.apply_hours = apply_hours::view(&store, &view.run.workspace, context.now).await?;
    }
    // Without a freeze and within the hours, nobody waits for a free lock.
    let waits = !view.frozen.is_empty() || view.apply_hours.is_some_and(|hours| hours.plans_from.is_some());
    let gets_lock = view.run.status == Status::Proposed && lock.lock.lock == LockState::Free && !waits;
    if !view.run.is_preview() && !gets_lock && view.run.awaited().is_empty() {
        view.queue = queue_of(context, &view.run, lock.lock).await?;
    }
    Ok(())
}

/// Adds the hours of applies to the queued runs of a list.
pub(crate) async fn add_hours(context: &RequestContext<'_>, runs: &mut [RunView]) -> Result<(), Error> {
    let mut known = BTreeMap::new();
    for view in runs.iter_mut().filter(|view| view.run.status == Status::Queued && view.run.keeps_hours()) {
        let workspace = &view.run.workspace;
        if !known.contains_key(workspace) {
            known.insert(workspace.clone(), apply_hours::view(context.store, workspace, context.now).await?);
        }
        view.apply_hours = known.get(workspace).copied().flatten();
    }
    Ok(())
}

async fn queue_of(context: &RequestContext<'_>, run: &Run, lock: Lock) -> Result<Option<QueueView>, Error> {
    if !matches!(run.status, Status::Proposed | Status::Queued | Status::AwaitingApproval) {
        return Ok(None);
    }
    let (length, position) = queue::count(context.store, &lock, Some(run)).await?;
    let mut view = QueueView { position, length, ..QueueView::default() };
    match lock.lock {
        LockState::Held { run: holder } if holder != run.id => {
            view.holder = RunRow::find(context.store, &holder).await?.map(|row| holder_view(row.run));
        }
        LockState::Quarantined { run: closed, since } => {
            let command = format!("plangate workspace get {}", run.workspace);
            view.quarantine = Some(QuarantineView { run: closed, since, command });
        }
        LockState::Free | LockState::Held { .. } => {}
    }
    Ok((view != QueueView::default()).then_some(view))
}

fn holder_view(run: Run) -> LockHolder {
    let (proposer, on_behalf_of) = (run.proposer.person, run.proposer.on_behalf_of);
    LockHolder { run: run.id, proposer, on_behalf_of, status: run.status, since: run.updated_at }
}

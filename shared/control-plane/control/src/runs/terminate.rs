//! The end of a run: one transaction with its terminal status, its last event, the entry in the workspace's ledger, and the
//! lock granted to the next run.

use plangate_base::time::Timestamp;
use plangate_records::audit::{Chain, EventKind, PolicyChecksStatus};
use plangate_records::failure::FailureReason;
use plangate_records::protocol::receipt::PhaseFailure;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::lock::LockState;
use plangate_records::run::on_merge::Outdated;
use plangate_records::run::state_tracker::ExternalChange;
use plangate_records::run::{Actor, CancelRecord, Run};

use crate::conditions::shown::ShownReasons;
use crate::context::StepContext;
use crate::error::Error;
use crate::limits;
use crate::ports::store::{Item, Store, Write};
use crate::runs::confirmations::ConfirmationRow;
use crate::runs::open::{fresh_run, open};
use crate::runs::{revoked_approvals, unmerged};
use crate::table::keys::{
    UNCHECKED_READERS, apply_history_key, chain_head_key, lock_key, migration_key, outside_changes_key, readers_key,
    shown_reasons_key, state_tracker_key, stops_key,
};
use crate::table::prefetch::PrefetchedStore;
use crate::table::retry::Attempt;
use crate::table::rows::{ChainRow, LockRow, RunRow};
use crate::waiting::queue::{QueueEntry, grant_to_next};
use crate::workspaces::drift_results;
use crate::workspaces::older_files;
use crate::workspaces::outside_changes;
use crate::workspaces::pauses::{self, WorkspacePause};
use crate::workspaces::state_tracker;
use crate::workspaces::stops;
use crate::workspaces::unread_outputs;

/// How a run ends.
#[derive(Debug, Clone)]
pub(crate) struct Termination {
    /// The terminal status.
    pub(crate) status: Status,
    /// Why the run failed, if it did.
    pub(crate) failure: Option<PhaseFailure>,
    /// The reason that a person gave for canceling the run.
    pub(crate) note: Option<String>,
    /// Events that precede the last one.
    pub(crate) events: Vec<EventKind>,
    /// An event for the workspace's ledger that precedes the end.
    pub(crate) ledger_event: Option<Box<EventKind>>,
    /// Further writes of the same transaction.
    pub(crate) writes: Vec<Write>,
    /// The upstream workspace whose rollback ends the run.
    pub(crate) rolled_back_in: Option<String>,
    /// Why the plan is not applied.
    pub(crate) outdated: Option<Outdated>,
    /// The person or function that ends the run.
    pub(crate) actor: Actor,
}

impl Termination {
    pub(crate) const fn new(status: Status, actor: Actor) -> Self {
        Self {
            status,
            failure: None,
            note: None,
            events: Vec::new(),
            ledger_event: None,
            writes: Vec::new(),
            rolled_back_in: None,
            outdated: None,
            actor,
        }
    }

    pub(crate) fn failed(failure: PhaseFailure, actor: Actor) -> Self {
        Self { failure: Some(failure), ..Self::new(Status::Failed, actor) }
    }

    pub(crate) fn canceled(cancel: &CancelRecord) -> Self {
        Self { note: cancel.reason.clone(), ..Self::new(Status::Canceled, cancel.by.clone()) }
    }

    /// Before the merge, such a run becomes a plan like any other, so its end fails nothing.
    pub(crate) fn outdated(run: &Run, cause: Outdated, actor: Actor) -> Self {
        let status = if run.awaits_merge() { Status::Planned } else { Status::Canceled };
        Self { outdated: Some(cause), note: Some(cause.clause().to_owned()), ..Self::new(status, actor) }
    }

    /// The end of a run that nobody has decided in time.
    pub(crate) fn expired(run: &Run, actor: Actor) -> Self {
        if run.awaits_merge() {
            Self::outdated(run, Outdated::Expired, actor)
        } else {
            Self::new(Status::Expired, actor)
        }
    }
}

/// A run that has ended.
#[derive(Debug)]
pub(crate) struct TerminatedRun {
    /// The run.
    pub(crate) run: Run,
    /// Whether the workspace's lock was granted to another run, whose execution may still wait.
    pub(crate) lock_granted: bool,
}

/// The transaction that ends the run `row`, on condition that the run and the lock have not changed since they were read.
///
/// If the run holds the lock, the same transaction grants it to the next run (`R3`), or quarantines it if the result of an
/// apply is unknown. The last recorded state follows an apply, and the drift results follow a drift check (`R55`, `R56`). If a plan has to
/// confirm the apply, or other workspaces read its outputs, the transaction asks for these checks. It also records the stop and the pause that the run makes,
/// and proposes the fresh run that follows an outdated plan.
pub(crate) async fn terminate(
    store: &dyn Store,
    mut row: RunRow,
    termination: Termination,
    context: &StepContext<'_>,
) -> Result<Attempt<TerminatedRun>, Error> {
    let now = context.now;
    let Termination { status, failure, note, events, ledger_event, writes: further, rolled_back_in, outdated, actor } =
        termination;
    let before = row.run.status;
    row.run.step(status, now)?;
    row.run.failure = failure.clone();
    row.token = None;
    let is_overtaken = outdated.is_some() && Box::pin(is_overtaken(store, &row.run)).await?;
    // An overtaken run records its cause too. It only gets no fresh run.
    let mut fresh = note_outdated(&mut row.run, outdated, note.as_deref(), &actor, now);
    if is_overtaken {
        fresh = None;
    }
    row.run.renewed_as = fresh.as_ref().map(|fresh| fresh.id.clone());
    // An upgrade ends all runs of a workspace. If each went to the end of the queue, an older change could follow a newer one.
    let keeps_place = outdated == Some(Outdated::Upgraded);
    let id = row.run.id.clone();
    let workspace = row.run.workspace.clone();

    let (run_chain, ledger) = (Chain::Run(id.clone()), Chain::Workspace(workspace.clone()));
    let mut keys = vec![chain_head_key(&run_chain), chain_head_key(&ledger), lock_key(&workspace)];
    if before == Status::Applying {
        keys.extend([state_tracker_key(&workspace), apply_history_key(&workspace), migration_key(&workspace)]);
        keys.push(outside_changes_key(&workspace));
    }
    keys.extend((!row.run.is_preview()).then(|| stops_key(&workspace)));
    let was_shown = matches!(before, Status::AwaitingApproval | Status::Approved | Status::Applying);
    keys.extend(was_shown.then(|| shown_reasons_key(&id)));
    let store: &dyn Store = &PrefetchedStore::of(store, &keys).await?;
    let mut chain = ChainRow::load(store, run_chain).await?;
    for event in events {
        chain.append(now, &actor, event)?;
    }
    if let Some((by, event)) = revoked_approvals::event(&row.run, &actor) {
        chain.append(now, by, event)?;
    }
    let guardrails = match &row.run.guardrails {
        Some(outcome) if outcome.eligible => PolicyChecksStatus::Eligible,
        Some(_) => PolicyChecksStatus::Ineligible,
        None => PolicyChecksStatus::NotEvaluated,
    };
    let unknown = failure.as_ref().is_some_and(|failure| failure.reason == FailureReason::ApplyOutcomeUnknown);
    let failed_plan = row.run.failed_plan.clone();
    chain.append(now, &actor, EventKind::RunEnded { status, failure, guardrails, note, failed_plan })?;

    let mut ledger = ChainRow::load(store, ledger).await?;
    if let Some(event) = ledger_event {
        ledger.append(now, &actor, *event)?;
    }
    let shown = if was_shown { ShownReasons::load(store, &id).await? } else { ShownReasons::default() };
    let step = &StepContext { store, ..*context };
    let pause_writes = Box::pin(pause_or_resume(step, &mut ledger, &row.run, &shown, &actor)).await?;
    if let (Status::Applied, Some(lock)) = (status, &row.run.options.unlock) {
        ledger.append(now, &actor, EventKind::StateUnlocked { run: id.clone(), lock: lock.clone() })?;
    }
    if let Some(ExternalChange { before, after }) = row.run.change_during_apply() {
        ledger.append(now, &actor, EventKind::ChangedOutsideGate { run: id.clone(), before, after })?;
    }
    if let Some(head) = chain.head() {
        ledger.append(now, &actor, EventKind::RunClosed { run: id.clone(), status, chain: head.clone() })?;
    }
    limits::count_end(&mut ledger, &row.run.proposer);

    let state = if before == Status::Applying {
        state_tracker::record_apply(store, &row.run, unknown, now).await?
    } else {
        Vec::new()
    };
    let check = (status == Status::Applied && row.run.needs_confirmation()).then(|| ConfirmationRow::fresh(id.clone()));
    let drift = drift_results::record_result(store, &mut row.run, now).await?;
    if let Some(event) = drift.event {
        ledger.append(now, &actor, event)?;
    }
    let mut writes = vec![row.put()?];
    writes.extend(state.into_iter().chain(drift.writes));
    writes.extend(outside_changes::forget_applied(store, &row.run).await?);
    let rolled_back_in = rolled_back_in.as_deref().or(shown.rolled_back_in());
    writes.extend(stops::record_end(step, &row.run, &actor, &shown.compared(), rolled_back_in).await?);
    writes.extend(pause_writes);
    writes.extend(unread_outputs::record_match(store, &row.run).await?);
    writes.extend(check.map(|check| check.put()).transpose()?);
    if before == Status::Applying && !row.run.unlocks() {
        let lists = Some((UNCHECKED_READERS.to_owned(), id.to_string()));
        writes.push(Write::Put(Item { lists, ..Item::new(readers_key(&id), "{}".to_owned()) }));
    }
    if let (Status::Queued, Some(position)) = (before, row.run.queued_as)
        && let Some(entry) = QueueEntry::of(store, &row.run, position).await?
    {
        if keeps_place && let Some(fresh) = &mut fresh {
            fresh.queued_as = Some(position);
            fresh.step(Status::Queued, now)?;
            writes.push(entry.pass_to(&fresh.id)?);
        } else {
            writes.push(entry.delete());
        }
    }
    let mut lock_granted = false;
    // Every run that was ever granted the lock has a fence, whatever its record says about its kind now.
    if row.run.fence > 0 && before.holds_lock() {
        let mut lock = LockRow::load(store, &workspace).await?;
        if lock.lock.held_by(&id, row.run.fence) {
            if unknown {
                lock.lock.lock = LockState::Quarantined { run: id.clone(), since: now };
                lock.lock.lent_to = None;
                let reason = FailureReason::ApplyOutcomeUnknown;
                ledger.append(now, &actor, EventKind::LockQuarantined { run: id.clone(), reason })?;
            } else if lock.lock.lent_to.as_ref() == Some(&id) {
                lock.lock.lent_to = None;
            } else if keeps_place && let Some(fresh) = &mut fresh {
                fresh.fence = lock.lock.grant(&fresh.id);
                fresh.step(Status::Planning, now)?;
            } else if let Some(borrower) = lock.lock.lent_to.take() {
                lock.lock.lock = LockState::Held { run: borrower };
            } else {
                writes.extend(grant_to_next(store, &mut lock, &actor, now).await?);
            }
            lock_granted = matches!(lock.lock.lock, LockState::Held { .. });
            writes.push(lock.put()?);
        }
    }
    if let Some(fresh) = &fresh {
        writes.extend(open(context, &mut ledger, fresh, &actor)?);
        writes.extend(unmerged::replace(store, &id, fresh, now).await?);
    }
    chain.list(&row.run);
    writes.extend(chain.writes()?);
    writes.extend(ledger.writes()?);
    writes.extend(further);
    Ok(Attempt::Write(writes, TerminatedRun { run: row.run, lock_granted }))
}

/// Records why a plan was not applied. Returns the fresh run, if one follows. That begins in the same transaction, so
/// the runs that wait for this one always find one of the two.
fn note_outdated(
    run: &mut Run,
    known: Option<Outdated>,
    note: Option<&str>,
    actor: &Actor,
    now: Timestamp,
) -> Option<Run> {
    // A preview is outdated because nobody needs it any more, unless an upgrade ends it. A check ends with the run that it checks.
    let is_upgrade = known == Some(Outdated::Upgraded);
    let is_still_wanted =
        (!run.is_preview() || (is_upgrade && run.checked_run().is_none())) && run.interruption().is_none();
    let refusal = if is_still_wanted && run.has_merged_plan() { run.failure.as_ref() } else { None };
    let cause = known.or(refusal.and_then(|refusal| Outdated::of_failure(refusal.reason)))?;
    if let Some(on_merge) = &mut run.on_merge {
        on_merge.outdated = Some(cause);
    }
    if run.status == Status::Canceled {
        run.cancel = Some(CancelRecord::new(actor.clone(), note.map(str::to_owned), now));
    }
    if !is_still_wanted {
        return None;
    }

    Some(fresh_run(run, cause, actor, now))
}

/// Whether a fresh run would have older files than the branch. A pull request replaces its runs itself, and keeps their order.
async fn is_overtaken(store: &dyn Store, run: &Run) -> Result<bool, Error> {
    let is_own_to_end = !run.is_from_forge() && (!run.is_preview() || run.looks_for_drift());
    Ok(is_own_to_end && older_files::replacing(store, run).await?.is_some())
}

/// The writes with which the end of `run` pauses or resumes its workspace.
async fn pause_or_resume(
    context: &StepContext<'_>,
    ledger: &mut ChainRow,
    run: &Run,
    shown: &ShownReasons,
    by: &Actor,
) -> Result<Vec<Write>, Error> {
    if run.is_preview() || run.unlocks() {
        return Ok(Vec::new());
    }
    match pauses::event_of_ended_run(context, run, by).await? {
        Some(event) => {
            pauses::begin(context, WorkspacePause::load(context.store, &run.workspace).await?, ledger, &event).await
        }
        None => Ok(Vec::from_iter(pauses::resume_by_ended_run(context, ledger, run, shown.pause, by).await?)),
    }
}

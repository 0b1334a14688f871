//! Canceling a run before a runner has claimed its apply.
//!
//! A run that is planning keeps the workspace lock until its task has stopped. Otherwise the next run would start while
//! that task is still working.

use plangate_api::{CancelRequest, ErrorCode};
use plangate_base::ids::RunId;
use plangate_records::audit::EventKind;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::lock::LockState;
use plangate_records::run::{Actor, CancelRecord, Run};
use plangate_records::settings::grant::Action;
use plangate_records::settings::{WORDS_LIMIT, plain};

use crate::access::{Caller, hide_missing_run, not_permitted};
use crate::actions::unlock::borrow_lock;
use crate::context::StepContext;
use crate::error::{Error, Refusal};
use crate::ports::store::Store;
use crate::runs::claims::terminate_unless_begun;
use crate::runs::terminate::{TerminatedRun, Termination};
use crate::table::keys::lock_key;
use crate::table::prefetch::PrefetchedStore;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{LockRow, RunRow};
use crate::waiting::apply_hours::{Admits, queue_admits};
use crate::waiting::earlier_runs::wake_later;
use crate::waiting::queue::{wake, wake_holder};
use crate::written_text::redact_words;

/// Whether `caller` has the permissions to cancel `run`.
#[must_use]
pub fn may_cancel(caller: &Caller, run: &Run) -> bool {
    let has_renewed = run.renewal().is_some_and(|renewal| renewal.by == *caller.person());
    let is_own = run.proposer.person == *caller.person() || has_renewed;
    let could_propose = match run.is_preview() {
        true => caller.may_plan(&run.workspace),
        false => caller.may(Action::Propose, Some(&run.workspace)),
    };
    is_own && could_propose || may_interrupt(caller, run)
}

/// Whether `caller` has the permissions to stop `run` also during its apply.
#[must_use]
pub fn may_interrupt(caller: &Caller, run: &Run) -> bool {
    [Action::Approve, Action::Administer].into_iter().any(|action| caller.may(action, Some(&run.workspace)))
}

/// Cancels a run on behalf of `caller`, who proposed it or may approve or administer. A run that is being planned is marked,
/// and ends once its task has stopped, because the lock must not be granted before.
///
/// # Errors
/// A refusal (`already-applying` once a runner has the claim), or AWS does not answer.
pub async fn cancel(
    context: &StepContext<'_>,
    caller: &Caller,
    run: &RunId,
    request: &CancelRequest,
) -> Result<Run, Error> {
    let permit = |run: &Run| if may_cancel(caller, run) { require_effect(caller, run) } else { Err(not_permitted()) };
    cancel_as(context, caller.actor(), run, request, permit).await.map_err(hide_missing_run)
}

/// A repeated cancel succeeds. But where plangate or a job has ended a run to replace it, the change is still on its way.
fn require_effect(caller: &Caller, run: &Run) -> Result<(), Refusal> {
    let Some(cancel) = &run.cancel else { return Ok(()) };
    let message = match (run.fresh_run(), &run.on_merge) {
        (Some(fresh), _) => format!("plangate has ended this run, and {fresh} plans its change again: cancel that one"),
        (None, _)
            if let Some(source) = run.pull_request()
                && run.was_replaced() =>
        {
            format!(
                "newer files have replaced this run. To withdraw its change, comment `/plangate cancel` in {}",
                source.id
            )
        }
        (None, Some(on_merge))
            if cancel.by.person().is_none_or(|person| person != caller.person() && *person == on_merge.uploaded_by) =>
        {
            let id = &on_merge.pull_request;
            format!("the run has ended, and its change is not withdrawn: comment `/plangate cancel` in {id}")
        }
        _ => return Ok(()),
    };
    Err(Refusal::new(ErrorCode::RunEnded, message))
}

/// Cancels a run on behalf of `actor`, whatever its rights. A run whose apply has begun, or that has ended, stays as it is.
pub async fn cancel_if_open(context: &StepContext<'_>, actor: &Actor, run: &RunId, why: &str) -> Result<(), Error> {
    let request = CancelRequest { reason: Some(why.to_owned()) };
    let mut next = Some(run.clone());
    while let Some(run) = next {
        let ended = match cancel_as(context, actor, &run, &request, |_| Ok(())).await {
            Err(Error::Refused(refusal)) if refusal.reason == ErrorCode::AlreadyApplying => break,
            Err(Error::Refused(refusal)) if refusal.reason == ErrorCode::RunEnded => {
                RunRow::load(context.store, &run).await?.run
            }
            ended => ended?,
        };
        // The caller may have read the run just before a fresh one took its place.
        next = ended.fresh_run().cloned();
    }
    Ok(())
}

/// As [`cancel`], on behalf of `actor`. `permit` gets the current record of the run in each attempt.
///
/// # Errors
/// As [`cancel`], or the run does not exist.
pub(crate) async fn cancel_as(
    context: &StepContext<'_>,
    actor: &Actor,
    run: &RunId,
    request: &CancelRequest,
    permit: impl Fn(&Run) -> Result<(), Refusal>,
) -> Result<Run, Error> {
    let StepContext { store, workflow, now, .. } = *context;
    if !request.reason.as_deref().is_none_or(|text| text.is_empty() || plain(text, WORDS_LIMIT)) {
        let message = "`reason` must have at most 1000 characters, without control characters";
        return Err(Refusal::new(ErrorCode::InvalidRequest, message).into());
    }
    let cancel = CancelRecord::new(actor.clone(), request.reason.as_deref().map(redact_words), now);
    let (kind, token) = commit(store, actor.name(), async || {
        let mut row = RunRow::load(store, run).await?;
        permit(&row.run)?;
        let execution = (row.run.kind, row.token.clone());
        match row.run.status {
            // A repeated request stops the execution again, because the first call may have failed after its transaction.
            Status::Canceled => Ok(Attempt::Done(execution)),
            Status::Planning if row.run.cancel.is_some() => Ok(Attempt::Done(execution)),
            status if status.is_terminal() => Err(Refusal::new(
                ErrorCode::RunEnded,
                format!("the run has already finished with the status `{status}`"),
            )
            .into()),
            Status::Planning => {
                row.run.updated_at = now;
                row.run.cancel = Some(cancel.clone());
                let event = EventKind::CancelRequested { note: cancel.reason.clone() };
                let writes = row.put_with_event(store, now, actor, event).await?;
                Ok(Attempt::Write(writes, execution))
            }
            _ => match cancel_unless_begun(context, row, cancel.clone()).await? {
                Some(ended) => Ok(ended.map(|_| execution)),
                None => Err(Refusal::new(ErrorCode::AlreadyApplying, "the apply has begun").into()),
            },
        }
    })
    .await?;
    let row = RunRow::load(store, run).await?;
    // The cancellation is recorded. If one of the following calls is lost, the sweeper repeats it.
    if let Err(error) = workflow.stop(kind, run).await {
        tracing::warn!(%run, %error, "the canceled run's execution was not stopped");
        if let Some(token) = token {
            wake(workflow, run, &token).await;
        }
    }
    wake_holder(store, workflow, &row.run.workspace).await?;
    wake_later(store, workflow, &row.run).await?;
    Ok(row.run)
}

/// The transaction that cancels a run which is not being planned. `None` if its apply has begun.
pub(crate) async fn cancel_unless_begun(
    context: &StepContext<'_>,
    mut row: RunRow,
    cancel: CancelRecord,
) -> Result<Option<Attempt<TerminatedRun>>, Error> {
    let termination = Termination::canceled(&cancel);
    row.run.cancel = Some(cancel);
    terminate_unless_begun(context.store, row, termination, context).await
}

/// Cancels the holder of the lock for the queued run `urgent`, if that asks for it. The holder must only wait for a decision or for its
/// turn to apply, and not be urgent itself. The lock goes to the first urgent run, so this comes after `urgent` has joined the queue.
/// A run that removes a state lock only borrows the lock from a holder that waits for this.
pub(crate) async fn make_way(context: &StepContext<'_>, urgent: &Run) -> Result<bool, Error> {
    let StepContext { store, workflow, now, .. } = *context;
    if urgent.unlocks() && Box::pin(borrow_lock(context, urgent)).await? {
        return Ok(true);
    }
    if !urgent.cancels_waiting() {
        return Ok(false);
    }
    let canceled = commit(store, urgent.id.as_str(), async || {
        // The end of the holder is on condition of the same version of the lock, so no freeze begins in between.
        let store: &dyn Store = &PrefetchedStore::of(store, &[lock_key(&urgent.workspace)]).await?;
        let lock = LockRow::load(store, &urgent.workspace).await?;
        let LockState::Held { run: holder } = lock.lock.lock.clone() else { return Ok(Attempt::Done(None)) };
        let row = RunRow::load(store, &holder).await?;
        let is_queued = RunRow::load(store, &urgent.id).await?.run.status == Status::Queued;
        let would_begin = is_queued
            && match queue_admits(store, &lock, now).await? {
                Admits::All => true,
                Admits::Urgent => urgent.urgent().is_some(),
                Admits::Nothing => false,
            };
        let only_waits = matches!(row.run.status, Status::AwaitingApproval | Status::Approved | Status::Applying);
        if !only_waits || !would_begin {
            return Ok(Attempt::Done(None));
        }
        let Some(reason) = reason_to_make_way(&row.run, urgent) else { return Ok(Attempt::Done(None)) };
        let token = row.token.clone();
        let cancel = CancelRecord::new(Actor::queue(), Some(reason), now);
        let ended = cancel_unless_begun(&StepContext { store, ..*context }, row, cancel).await?;
        Ok(ended.map_or(Attempt::Done(None), |ended| ended.map(|_| Some((holder, token)))))
    })
    .await?;
    let Some((holder, token)) = canceled else { return Ok(false) };
    // Its execution reads the status and ends, as after a rejection.
    if let Some(token) = token {
        wake(workflow, &holder, &token).await;
    }
    wake_holder(store, workflow, &urgent.workspace).await?;
    wake_later(store, workflow, &RunRow::load(store, &holder).await?.run).await?;
    Ok(true)
}

/// Why the `holder` of the workspace's lock yields to `next`, if it does.
fn reason_to_make_way(holder: &Run, next: &Run) -> Option<String> {
    (next.cancels_waiting() && holder.urgent().is_none())
        .then(|| format!("the urgent run {} by {} has replaced this run", next.id, next.proposer.person))
}

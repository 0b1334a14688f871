//! Step `authorize`: checks that the run is approved, unexpired and holds the lock, then signs the apply order (`R3`, `R7`,
//! `R9`, `R13`).

mod conditions;
mod work_order;

use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_records::audit::EventKind;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Actor, ApplyRecord, Run};

use self::conditions::{Checked, Passed, policy_of};
use self::work_order::{ApplyFiles, Signing, apply_order, approved_digests, put_signed};
use crate::approvals::signed_approvals;
use crate::context::StepContext;
use crate::error::Error;
use crate::ports::signer::Signer;
use crate::ports::store::Write;
use crate::ports::trials::Trials;
use crate::runs::orders::TaskParameters;
use crate::runs::{claims, task_ahead};
use crate::table::prefetch::PrefetchedStore;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{ChainRow, RunRow};
use crate::workspaces::pauses;
use crate::workspaces::pauses::WorkspacePause;

/// What one call has done with the run.
enum Authorized {
    /// The apply is ordered now.
    Ordered(Box<Run>, ApplyFiles),
    /// An earlier call has ordered the apply, and may have signed the order.
    OrderedBefore(Box<Run>, ApplyFiles),
    /// The run is approved, and has to wait.
    Waits,
    /// The run has ended.
    Ended(Status),
}

/// Orders the apply of an approved run. Called again, as after a wait for a task, it checks all conditions again, and writes the same
/// order or recalls it.
///
/// # Errors
/// `Ended` if the run has expired or must not be applied, `NotApproved` if there is no decision and the plan has not expired,
/// `Frozen` if an approved run must wait for the end of a freeze, the hours of applies, its forge or a check, `TakenAhead` if the task that was
/// started ahead answers the order, `NotAdmitted` if a merge has just proposed the run. Otherwise AWS does not answer.
pub async fn authorize(
    context: &StepContext<'_>,
    signer: &dyn Signer,
    trials: &dyn Trials,
    run: &RunId,
) -> Result<TaskParameters, Error> {
    let StepContext { store, objects, now, .. } = *context;
    let authorized = commit(store, run.as_str(), async || {
        let (mut store, row) = PrefetchedStore::load_run(store, run).await?;
        match row.run.status {
            Status::AwaitingApproval if !row.run.plan_expired(now) => return Err(Error::NotApproved),
            Status::AwaitingApproval | Status::Approved | Status::Applying => {}
            Status::Proposed | Status::Queued | Status::Planning if row.run.has_merged_plan() => {
                return Err(Error::NotAdmitted);
            }
            status => return Err(Error::not_ready(status)),
        }

        conditions::prefetch(&mut store, &row.run).await?;
        let checked = conditions::check(context, &store, trials, &row.run).await?;
        Box::pin(follow(&StepContext { store: &store, ..*context }, row, checked)).await
    })
    .await?;

    // Only after the commit, so that no runner gets an order that the table does not have.
    match authorized {
        Authorized::Ordered(run, files) => put_signed(objects, signer, &run, &files, Signing::First).await,
        Authorized::OrderedBefore(run, files) => put_signed(objects, signer, &run, &files, Signing::Repeated).await,
        Authorized::Waits => Err(Error::Frozen),
        Authorized::Ended(status) => Err(Error::Ended { status }),
    }
}

/// Does what the conditions ask for. Once a runner has the claim, they no longer count.
async fn follow(context: &StepContext<'_>, row: RunRow, checked: Checked) -> Result<Attempt<Authorized>, Error> {
    let StepContext { store, objects, now, .. } = *context;
    let is_ordered = row.run.status == Status::Applying;
    match checked {
        Checked::Passed(passed) if !is_ordered => return order_apply(context, row, *passed).await,
        Checked::Passed(_) => {}
        Checked::Waits if !is_ordered => return Ok(Attempt::Done(Authorized::Waits)),
        Checked::Waits => {
            // A task that has taken the order must end first, or its receipt could take the place of the next one's.
            if claims::hold_back(context, &row.run).await? && task_ahead::close(objects, &row.run).await? {
                let writes = claims::recall_writes(store, row, None, &Actor::gate("authorize"), now).await?;
                return Ok(Attempt::Write(writes, Authorized::Waits));
            }
        }
        Checked::Ends(termination) => {
            let status = termination.status;
            if let Some(ended) = claims::terminate_unless_begun(store, row.clone(), *termination, context).await? {
                return Ok(ended.map(|_| Authorized::Ended(status)));
            }
        }
    }
    repeat_order(context, row.run).await.map(Attempt::Done)
}

/// The transaction that makes the run `applying`.
async fn order_apply(context: &StepContext<'_>, mut row: RunRow, passed: Passed) -> Result<Attempt<Authorized>, Error> {
    let StepContext { store, objects, now, .. } = *context;
    let Passed { policy, approvals, pause, unchanged } = passed;

    row.run.step(Status::Applying, now)?;
    let bytes = apply_order(objects, &policy, &row.run, row.run.first_ordered_at().unwrap_or(now)).await?;
    let order = Digest::of(&bytes);
    row.run.apply = Some(ApplyRecord {
        order,
        ordered_at: now,
        caller: None,
        estate_caller: None,
        exit_code: None,
        state_before: None,
        state_after: None,
        errored_state: None,
        outside_write: None,
        state_lock: None,
        log: None,
        interruption: None,
    });
    row.token = None;

    let (artifact, projection) = approved_digests(&row.run)?;
    let is_resumed = row.run.recalls.is_some();
    let event = if is_resumed {
        EventKind::ApplyResumed { claim: row.run.claim_number() }
    } else {
        EventKind::ApplyOrdered { order, artifact, projection }
    };
    let mut writes = row.put_with_event(store, now, &Actor::gate("authorize"), event).await?;
    writes.extend(unchanged);
    writes.extend(Box::pin(begin_or_check_pause(context, &row.run, pause)).await?);

    let (run, files) = (Box::new(row.run), ApplyFiles { order: bytes, approvals });
    let authorized = if is_resumed { Authorized::OrderedBefore(run, files) } else { Authorized::Ordered(run, files) };
    Ok(Attempt::Write(writes, authorized))
}

/// Makes the same order again.
async fn repeat_order(context: &StepContext<'_>, run: Run) -> Result<Authorized, Error> {
    let StepContext { store, objects, now, .. } = *context;
    let policy = policy_of(store, &run).await?;
    let order = apply_order(objects, &policy, &run, run.first_ordered_at().unwrap_or(now)).await?;
    let approvals = signed_approvals::load(store, &run).await?;
    Ok(Authorized::OrderedBefore(Box::new(run), ApplyFiles { order, approvals }))
}

/// The writes with which a rollback or an urgent run pauses. Any apply is ordered on condition that the pause has not changed.
async fn begin_or_check_pause(
    context: &StepContext<'_>,
    run: &Run,
    pause: WorkspacePause,
) -> Result<Vec<Write>, Error> {
    let Some(event) = pauses::event_of_ordered_apply(context, run, &Actor::gate("authorize")).await? else {
        return Ok(vec![pause.check()]);
    };
    let mut ledger = ChainRow::of_workspace(context.store, &run.workspace).await?;
    let mut writes = pauses::begin(context, pause, &mut ledger, &event).await?;
    writes.extend(ledger.writes()?);
    Ok(writes)
}

//! Step `request-approval`: the run waits until a person decides (`R45`).

use plangate_base::ids::RunId;
use plangate_base::time::Timestamp;
use plangate_records::audit::EventKind;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Actor, Run};

use crate::actions::apply_check;
use crate::approvals::candidates::can_be_approved;
use crate::context::StepContext;
use crate::error::Error;
use crate::ports::store::Store;
use crate::table::prefetch::PrefetchedStore;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::LockRow;
use crate::waiting::apply_check::awaits_check;
use crate::waiting::apply_hours::run_must_wait;
use crate::waiting::approved_run::apply_must_wait;

/// Lets the run wait for a decision with `token`. Called again, it only replaces the token. An approved run that a freeze,
/// the hours, its forge or a check keep from being applied waits here too, until its plan expires. This also advances that check.
///
/// # Errors
/// `NoApprover` if nobody can approve the run, so that `conclude` ends it. Otherwise the run has another status, or AWS does not answer.
pub async fn request_approval(context: &StepContext<'_>, run: &RunId, token: &str) -> Result<(), Error> {
    let StepContext { store, workflow, now, .. } = *context;
    let mut is_approved = false;
    let waits = commit(store, run.as_str(), async || {
        let (store, mut row) = PrefetchedStore::load_run(store, run).await?;
        is_approved = row.run.status == Status::Approved;
        let event = match row.run.status {
            Status::Evaluating | Status::Reviewing => {
                let (Some(projection), Some(plan)) = (&row.run.projection, &row.run.plan) else {
                    return Err(Error::NotReady { status: row.run.status });
                };
                let (projection, expires_at) = (projection.object.digest, plan.expires_at);
                // Until the merge it is not known who is behind the run, and the comment warns of too few approvers.
                let is_checked = !row.run.awaits_merge();
                if is_checked && !can_be_approved(&store, &row.run, now).await? {
                    return Err(Error::NoApprover);
                }
                row.run.step(Status::AwaitingApproval, now)?;
                Some(EventKind::ApprovalRequested { projection, expires_at })
            }
            Status::AwaitingApproval => None,
            Status::Approved if still_waits(&store, &row.run, now).await? => {
                forget_former_waits(&store, &mut row.run, now).await?;
                None
            }
            // The run is decided or has ended, so it waits for nothing. The next step reads its status.
            status if status == Status::Approved || status.is_terminal() => return Ok(Attempt::Done(false)),
            // A call of `authorize` that was given up has ordered the apply. The next one recalls it, if it must wait.
            Status::Applying => return Ok(Attempt::Done(false)),
            // The merge has come in between, so the run needs the lock first.
            Status::Proposed | Status::Queued | Status::Planning if row.run.has_merged_plan() => {
                return Ok(Attempt::Done(false));
            }
            status => return Err(Error::not_ready(status)),
        };
        if !row.wait_with(token, now) {
            // The token is stored already, or a later call has stored its own.
            return Ok(Attempt::Done(true));
        }
        let writes = match event {
            Some(event) => row.put_with_event(&store, now, &Actor::gate("request-approval"), event).await?,
            None => vec![row.put()?],
        };
        Ok(Attempt::Write(writes, true))
    })
    .await?;
    if !waits {
        workflow.wake(token).await?;
        return Ok(());
    }

    // After the token is stored, so either this sees the end of the check, or that end finds the token. An error would fail the run.
    if is_approved && let Err(error) = Box::pin(apply_check::follow(context, run, "request-approval")).await {
        tracing::warn!(%run, %error, "the check before an apply was left to the sweeper");
    }
    Ok(())
}

async fn still_waits(store: &dyn Store, approved: &Run, now: Timestamp) -> Result<bool, Error> {
    let lock = LockRow::load(store, &approved.workspace).await?;
    Ok(!approved.plan_expired(now) && apply_must_wait(store, &lock, approved, now).await?)
}

/// Leaves only what the run waits for now in its record. A freeze must not use up the time that a state lock may take.
async fn forget_former_waits(store: &dyn Store, approved: &mut Run, now: Timestamp) -> Result<(), Error> {
    if approved.recheck.is_some() && !awaits_check(store, approved, now).await? {
        approved.recheck = None;
    }
    if approved.state_lock_wait().is_some() && run_must_wait(store, approved, now).await? {
        approved.end_state_lock_wait();
    }
    Ok(())
}

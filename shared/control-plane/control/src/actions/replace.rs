//! Ends the run of a merge for newer files of its branch. That is no stop, pause or failure, and no approval moves to another run.

use plangate_api::{CancelRequest, ErrorCode};
use plangate_base::ids::RunId;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Actor, Run};

use crate::actions::cancel::cancel_as;
use crate::context::StepContext;
use crate::error::{Error, Refusal};
use crate::table::retry::{Attempt, commit};
use crate::table::rows::RunRow;
use crate::waiting::earlier_runs::{self, Earlier};
use crate::waiting::queue::wake;

/// Cancels a run for the newer files of `successor`, such as `#42`. An approved or urgent run goes on. Returns the run as it is then.
pub async fn replace_unapproved(context: &StepContext<'_>, run: &RunId, successor: &str) -> Result<Run, Error> {
    // The cancel is written on condition of the record that this has seen, so either an approval or the cancel comes too late.
    let permit = |run: &Run| match is_replaceable(run) {
        true => Ok(()),
        false => Err(Refusal::new(ErrorCode::AlreadyDecided, "the run is approved, urgent or finished")),
    };
    let request = CancelRequest { reason: Some(format!("{successor} has newer files for this workspace")) };
    match cancel_as(context, &Actor::branch(), run, &request, permit).await {
        Err(Error::Refused(_)) => Ok(RunRow::load(context.store, run).await?.run),
        replaced => replaced,
    }
}

fn is_replaceable(run: &Run) -> bool {
    // Approvals from before the merge become the decision only under the lock.
    let has_collected_enough =
        run.has_merged_plan() && run.status < Status::AwaitingApproval && run.has_enough_approvals();
    run.status <= Status::AwaitingApproval
        && run.decision.is_none()
        && run.cancel.is_none()
        && !run.unlocks()
        && run.fixes_urgently().is_none()
        && !has_collected_enough
}

/// Lets `run` wait for `successor` in place of the `replaced` run of an upstream workspace.
pub async fn follow_instead(
    context: &StepContext<'_>,
    run: &RunId,
    replaced: &RunId,
    successor: &RunId,
) -> Result<(), Error> {
    let StepContext { store, workflow, now, .. } = *context;
    let token = commit(store, run.as_str(), async || {
        let mut row = RunRow::load(store, run).await?;
        if row.run.status != Status::Proposed {
            return Ok(Attempt::Done(None));
        }
        // This makes each entry name its last fresh run.
        if let Earlier::Failed(_) = earlier_runs::follow(store, &mut row.run.after).await? {
            return Ok(Attempt::Done(row.token));
        }

        for earlier in row.run.after.iter_mut().filter(|earlier| earlier.run == *replaced) {
            earlier.run = successor.clone();
        }
        row.run.updated_at = now;
        Ok(Attempt::Write(vec![row.put()?], row.token))
    })
    .await?;

    // If this call is lost, the sweeper repeats it.
    if let Some(token) = token {
        wake(workflow, run, &token).await;
    }
    Ok(())
}

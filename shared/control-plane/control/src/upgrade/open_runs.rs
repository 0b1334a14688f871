//! Ends the runs that the previous release has begun. Their executions, work orders and plans belong to that release.

use plangate_base::time::Timestamp;
use plangate_records::run::Actor;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::on_merge::Outdated;

use crate::context::StepContext;
use crate::error::Error;
use crate::ports::store::Key;
use crate::ports::workflow::Execution;
use crate::runs::terminate::{Termination, terminate};
use crate::table::retry::{Attempt, commit};
use crate::table::rows::RunRow;

/// Ends up to `limit` runs, and returns how many. The migration `began_at`.
pub(super) async fn end_all(context: &StepContext<'_>, began_at: Timestamp, limit: usize) -> Result<usize, Error> {
    let mut ended = 0;
    let mut page = None;
    loop {
        let (keys, next) = context.store.open(page).await?;
        for key in keys {
            ended += usize::from(end(context, &key, began_at).await?);
            if ended == limit {
                return Ok(ended);
            }
        }
        page = next;
        if page.is_none() {
            return Ok(ended);
        }
    }
}

/// Returns whether the run had to end.
async fn end(context: &StepContext<'_>, key: &Key, began_at: Timestamp) -> Result<bool, Error> {
    let StepContext { store, workflow, now, .. } = *context;
    let Some(item) = store.get(key).await? else { return Ok(false) };
    let Ok(row) = RunRow::from_item(&item) else {
        // No step can continue it either, and the sweeper raises the alarm.
        tracing::error!(item = key.pk, "an open run cannot be read");
        return Ok(false);
    };
    let run = &row.run;
    // The installer has waited for applies. The sweeper records the result of one that has lost its execution.
    if run.status.is_terminal() || run.status == Status::Applying {
        return Ok(false);
    }

    // A run without an execution has nothing of the previous release. The fresh runs of this migration are such runs.
    let is_fresh = run.proposed_at > began_at;
    if row.may_lack_execution() && (is_fresh || workflow.execution(run.kind, &run.id).await? == Execution::Absent) {
        return Ok(false);
    }

    // First, because nothing would stop the execution of an ended run after an interruption.
    workflow.stop(run.kind, &run.id).await?;
    commit(store, run.id.as_str(), async || {
        let row = RunRow::load(store, &run.id).await?;
        let is_decidable = matches!(row.run.status, Status::AwaitingApproval | Status::Approved);
        let termination = match &row.run.cancel {
            _ if row.run.status.is_terminal() => return Ok(Attempt::Done(true)),
            Some(cancel) => Termination::canceled(cancel),
            None if is_decidable && row.run.plan_expired(now) => Termination::expired(&row.run, Actor::upgrade()),
            None => Termination {
                status: Status::Canceled,
                ..Termination::outdated(&row.run, Outdated::Upgraded, Actor::upgrade())
            },
        };
        Ok(Box::pin(terminate(store, row, termination, context)).await?.map(|_| true))
    })
    .await
}

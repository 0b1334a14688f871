//! Interrupting an apply. The request is an object that the runner looks for, so the API needs no right on tasks or states (`R17`).
//! Stopping the task would also be unsafe: ECS kills the engine two minutes later, even if it is still waiting for a
//! resource.

use plangate_api::{CancelRequest, ErrorCode};
use plangate_base::ids::RunId;
use plangate_records::audit::EventKind;
use plangate_records::protocol::keys::interruption_key;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Actor, CancelRecord, Run};

use crate::access::{Caller, hide_missing_run, not_permitted};
use crate::actions::cancel::{cancel_as, may_interrupt};
use crate::context::StepContext;
use crate::error::{Error, Refusal};
use crate::table::retry::{Attempt, commit};
use crate::table::rows::RunRow;
use crate::written_text::to_words;

/// Stops a run for a `caller` with the action `approve` or `administer`. The run is canceled if no runner has claimed its apply yet. Otherwise the
/// runner is asked to interrupt it, and the run keeps its status and its lock until the runner has reported the result.
pub async fn interrupt(context: &StepContext<'_>, caller: &Caller, run: &RunId, reason: &str) -> Result<Run, Error> {
    let reason = &to_words("reason", reason)?;
    let permit = |run: &Run| if may_interrupt(caller, run) { Ok(()) } else { Err(not_permitted()) };
    let request = CancelRequest { reason: Some(reason.to_owned()) };
    match cancel_as(context, caller.actor(), run, &request, permit).await {
        Err(Error::Refused(refusal)) if refusal.reason == ErrorCode::AlreadyApplying => {}
        canceled => return canceled.map_err(hide_missing_run),
    }
    // The record comes first, so no apply is interrupted without an event. A repeated request writes the object that the first one may
    // have lost.
    let recorded = record(context, caller.actor(), run, reason).await?;
    context.objects.put_new(&interruption_key(&recorded.workspace, run), b"{}".to_vec()).await?;
    Ok(recorded)
}

/// Records the first request for a run that is `applying`.
async fn record(context: &StepContext<'_>, actor: &Actor, run: &RunId, reason: &str) -> Result<Run, Error> {
    let StepContext { store, now, .. } = *context;
    commit(store, actor.name(), async || {
        let mut row = RunRow::load(store, run).await?;
        let status = row.run.status;
        if status != Status::Applying {
            return Err(Refusal::new(
                ErrorCode::RunEnded,
                format!("the run has already finished with the status `{status}`"),
            )
            .into());
        }

        let apply = row.run.apply.as_mut().ok_or(Error::NotReady { status })?;
        if apply.interruption.is_some() {
            return Ok(Attempt::Done(row.run));
        }
        let note = Some(reason.to_owned());
        apply.interruption = Some(CancelRecord::new(actor.clone(), note.clone(), now));
        let writes = row.put_with_event(store, now, actor, EventKind::CancelRequested { note }).await?;
        Ok(Attempt::Write(writes, row.run))
    })
    .await
}

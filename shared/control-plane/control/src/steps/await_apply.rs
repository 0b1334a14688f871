//! Step `await-apply`: the execution waits for the task that was started ahead and has taken the order.

use plangate_base::ids::RunId;
use plangate_base::types::Phase;
use plangate_records::run::lifecycle::Status;

use crate::context::StepContext;
use crate::error::Error;
use crate::ports::tasks::Tasks;
use crate::steps::conclude::apply_receipt;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::RunRow;

/// Stores `token` for the sweeper, which hears of the receipt and of the end of the task. Both may have come already.
///
/// # Errors
/// The run is not applying, or AWS does not answer.
pub async fn await_apply(context: &StepContext<'_>, tasks: &dyn Tasks, run: &RunId, token: &str) -> Result<(), Error> {
    let StepContext { store, objects, workflow, now, .. } = *context;
    let run = commit(store, run.as_str(), async || {
        let mut row = RunRow::load(store, run).await?;
        if row.run.status != Status::Applying {
            return Err(Error::not_ready(row.run.status));
        }
        Ok(if row.wait_with(token, now) { Attempt::Write(vec![row.put()?], row.run) } else { Attempt::Done(row.run) })
    })
    .await?;
    if apply_receipt(objects, &run).await?.is_some_and(|receipt| receipt.resumes_run())
        || tasks.awaited(&run.id, Phase::Apply).await?.is_some_and(|task| task.running.is_empty())
    {
        workflow.wake(token).await?;
    }
    Ok(())
}

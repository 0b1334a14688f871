//! The function `drift`: proposes plan-only runs for the workspaces that are due for a drift check (`R55`) or read changed outputs, and to confirm applies. It also indexes
//! the objects that an apply has published. It runs on a schedule, and when the execution of an applicable run has ended.

use plangate_base::time::Timestamp;
use plangate_control::background::confirm::{Confirmations, confirm, confirm_all};
use plangate_control::background::drift::{DriftSchedule, propose_drift_checks};
use plangate_control::background::readers;
use serde::{Deserialize, Serialize};

use crate::runtime::{Clients, FunctionError, random, run_on_events};

/// The event of an execution, which names its run, or that of the schedule.
#[derive(Deserialize)]
struct Event {
    #[serde(default)]
    run: Option<String>,
}

/// What a call has done.
#[derive(Default, Serialize)]
struct Done {
    #[serde(flatten)]
    schedule: DriftSchedule,
    confirmations: Confirmations,
    /// Runs that were proposed because outputs have changed.
    readers: u64,
}

#[tokio::main(flavor = "current_thread")]
pub async fn main() -> Result<(), lambda_runtime::Error> {
    run_on_events(&["PLANGATE_MACHINE_PLAN_ONLY"], handle).await
}

async fn handle(clients: &'static Clients, event: Event, now: Timestamp) -> Result<Done, FunctionError> {
    let random = || random().and_then(|bytes| bytes.first_chunk().copied());
    let (context, bucket) = (clients.context(now), clients.objects.bucket());
    if let Some(run) = event.run {
        // Somebody can start an execution with another name.
        let mut done = Done::default();
        if let Ok(run) = run.parse() {
            done.confirmations.proposed = confirm(&context, bucket, &run, random).await?.is_some().into();
            done.readers = readers::check(&context, bucket, &run, random).await?;
        }
        return Ok(done);
    }
    // Before the drift checks, because a run that confirms an apply is one. If this fails, drift checks are still proposed.
    let confirmations = confirm_all(&context, bucket, random).await;
    let readers = readers::check_all(&context, bucket, random).await;
    let schedule = propose_drift_checks(&context, bucket, random).await?;
    let (confirmations, readers) = (confirmations?, readers?);
    let DriftSchedule { seen, proposed, waiting, failed } = schedule;
    tracing::info!(seen, proposed, waiting, failed, confirming = confirmations.proposed, "looked for drift");
    Ok(Done { schedule, confirmations, readers })
}

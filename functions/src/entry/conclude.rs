//! The function `conclude`: ends a run, grants its lock to the next one, and archives its logs.

use plangate_base::time::Timestamp;
use plangate_base::types::Phase;
use plangate_control::Error;
use plangate_control::runs::phase_logs::archive_log;
use plangate_control::steps::await_apply::await_apply;
use plangate_control::steps::conclude::{conclude, conclude_apply};
use plangate_records::run::lifecycle::Status;
use serde::Serialize;

use crate::runtime::{Clients, ConcludeInput, FunctionError, run_step};

/// The result, for people who read the execution's history.
#[derive(Serialize)]
struct Answer {
    status: Status,
}

#[tokio::main(flavor = "current_thread")]
pub async fn main() -> Result<(), lambda_runtime::Error> {
    run_step(&["PLANGATE_CLUSTER", "PLANGATE_LOG_GROUP"], handle).await
}

async fn handle(clients: &'static Clients, input: ConcludeInput, now: Timestamp) -> Result<Answer, FunctionError> {
    let Clients { objects, tasks, logs, .. } = clients;
    if let Some(token) = &input.token {
        await_apply(&clients.context(now), tasks, &input.run, token).await?;
        return Ok(Answer { status: Status::Applying });
    }
    let run = match input.claim {
        Some(number) => conclude_apply(&clients.context(now), tasks, &input.run, number).await?,
        None => conclude(&clients.context(now), tasks, &input.run, input.error.as_deref(), "conclude").await?,
    };
    for phase in [Phase::Plan, Phase::Apply] {
        match archive_log(objects, tasks, logs, &run, phase).await {
            // The state machine calls again.
            Err(stopping @ Error::StillRunning) => return Err(stopping.into()),
            // The run has ended, with or without its log.
            Err(error) => tracing::warn!(run = %run.id, %phase, %error, "the log was not archived"),
            Ok(()) => {}
        }
    }
    Ok(Answer { status: run.status })
}

//! The function `request-approval`: the run waits until a person decides.

use plangate_base::time::Timestamp;
use plangate_control::steps::request_approval::request_approval;

use crate::runtime::{Clients, Done, FunctionError, WaitingInput, run_step};

#[tokio::main(flavor = "current_thread")]
pub async fn main() -> Result<(), lambda_runtime::Error> {
    run_step(&["PLANGATE_MACHINE_PLAN_ONLY", "PLANGATE_MACHINE_APPLICABLE"], handle).await
}

async fn handle(clients: &'static Clients, input: WaitingInput, now: Timestamp) -> Result<Done, FunctionError> {
    request_approval(&clients.context(now), &input.run, &input.token).await?;
    Ok(Done {})
}

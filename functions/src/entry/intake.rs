//! The function `intake`: verifies the plan's receipt and records the plan.

use plangate_base::time::Timestamp;
use plangate_control::steps::intake::intake;

use crate::runtime::{Clients, Done, FunctionError, StepInput, run_step};

#[tokio::main(flavor = "current_thread")]
pub async fn main() -> Result<(), lambda_runtime::Error> {
    run_step(&["PLANGATE_LONGEST_PLAN_EXPIRY"], handle).await
}

async fn handle(clients: &'static Clients, input: StepInput, now: Timestamp) -> Result<Done, FunctionError> {
    intake(&clients.context(now), &input.run, clients.longest_plan_expiry).await?;
    Ok(Done {})
}

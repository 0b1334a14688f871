//! The function `authorize`: signs the apply order of an approved run.

use plangate_base::time::Timestamp;
use plangate_control::runs::orders::TaskParameters;
use plangate_control::steps::authorize::authorize;

use crate::runtime::{Clients, FunctionError, StepInput, run_step};

#[tokio::main(flavor = "current_thread")]
pub async fn main() -> Result<(), lambda_runtime::Error> {
    run_step(&["PLANGATE_ORDER_KEY"], handle).await
}

async fn handle(clients: &'static Clients, input: StepInput, now: Timestamp) -> Result<TaskParameters, FunctionError> {
    Ok(authorize(&clients.context(now), &clients.signer, &clients.guard_function(), &input.run).await?)
}

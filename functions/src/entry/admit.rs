//! The function `admit`: the run takes its workspace's lock, or waits in the queue.

use plangate_base::time::Timestamp;
use plangate_control::steps::admit::admit;

use crate::runtime::{Clients, Done, FunctionError, WaitingInput, run_step};

#[tokio::main(flavor = "current_thread")]
pub async fn main() -> Result<(), lambda_runtime::Error> {
    run_step(&[], handle).await
}

async fn handle(clients: &'static Clients, input: WaitingInput, now: Timestamp) -> Result<Done, FunctionError> {
    admit(&clients.context(now), &input.run, &input.token).await?;
    Ok(Done {})
}

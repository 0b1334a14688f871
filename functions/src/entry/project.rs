//! The function `project`: renders the plan document as a projection.

use plangate_base::time::Timestamp;
use plangate_control::steps::project::{Projected, project};
use serde::Serialize;

use crate::runtime::{Clients, FunctionError, StepInput, run_step};

#[derive(Serialize)]
struct Answer {
    changes: bool,
}

#[tokio::main(flavor = "current_thread")]
pub async fn main() -> Result<(), lambda_runtime::Error> {
    run_step(&[], handle).await
}

async fn handle(clients: &'static Clients, input: StepInput, now: Timestamp) -> Result<Answer, FunctionError> {
    let projected = project(&clients.context(now), &input.run).await?;
    Ok(Answer { changes: projected == Projected::Changes })
}

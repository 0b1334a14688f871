//! The function `review`: an automatic reviewer checks an eligible run.

use std::process::ExitCode;

use plangate_base::time::Timestamp;
use plangate_control::steps::ask_reviewer::review;
use plangate_control::steps::guard::Guarded;
use plangate_rego::Sandbox;

use crate::runtime::{Clients, FunctionError, StepInput, run_step, run_with_rules};

pub fn main() -> Result<ExitCode, lambda_runtime::Error> {
    run_with_rules(start)
}

#[tokio::main(flavor = "current_thread")]
async fn start() -> Result<(), lambda_runtime::Error> {
    run_step(&["PLANGATE_AUTOMATIC_APPROVALS"], handle).await
}

async fn handle(clients: &'static Clients, input: StepInput, now: Timestamp) -> Result<Guarded, FunctionError> {
    let reviewers = clients.reviewers(Box::new(Sandbox::of_this_program()));
    Ok(review(&clients.context(now), &reviewers, &input.run, clients.automatic_approvals_per_day).await?)
}

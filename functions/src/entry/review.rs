//! The function `review`: an automatic reviewer checks an eligible run, or a model is asked what will fail in it.

use std::process::ExitCode;

use plangate_automated_reviewer::Question;
use plangate_base::ids::RunId;
use plangate_base::time::Timestamp;
use plangate_control::steps::ask_reviewer::review;
use plangate_control::steps::ask_reviewer::warning::ask_for_warning;
use plangate_control::steps::guard::Guarded;
use plangate_rego::Sandbox;
use serde::Deserialize;

use crate::runtime::{Clients, FunctionError, run_step, run_with_rules};

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Input {
    run: RunId,
    #[serde(default)]
    question: Question,
}

pub fn main() -> Result<ExitCode, lambda_runtime::Error> {
    run_with_rules(start)
}

#[tokio::main(flavor = "current_thread")]
async fn start() -> Result<(), lambda_runtime::Error> {
    run_step(&["PLANGATE_AUTOMATIC_APPROVALS"], handle).await
}

async fn handle(clients: &'static Clients, input: Input, now: Timestamp) -> Result<Option<Guarded>, FunctionError> {
    let (context, reviewers) = (clients.context(now), clients.reviewers(Box::new(Sandbox::of_this_program())));
    match input.question {
        Question::Verdict => {
            Ok(Some(review(&context, &reviewers, &input.run, clients.automatic_approvals_per_day).await?))
        }
        Question::Warning => {
            ask_for_warning(&context, &reviewers, &input.run).await?;
            Ok(None)
        }
    }
}

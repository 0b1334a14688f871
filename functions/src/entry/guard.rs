//! The function `guard`: evaluates the guardrails on a plan. The state machine calls it for each run, and `api` and `authorize` to try another
//! policy on a run, which changes nothing.

use std::process::ExitCode;

use plangate_api::TrialAnswer;
use plangate_base::ids::RunId;
use plangate_base::time::Timestamp;
use plangate_control::background::trial::try_policy;
use plangate_control::steps::guard::{Guarded, guard};
use plangate_policy::Policy;
use plangate_policy_checks::Installation;
use plangate_rego::Sandbox;
use serde::de::IgnoredAny;
use serde::{Deserialize, Serialize};

use crate::runtime::{Clients, FunctionError, installation_name, optional_env, run_step, run_with_rules};

pub fn main() -> Result<ExitCode, lambda_runtime::Error> {
    run_with_rules(start)
}

#[tokio::main(flavor = "current_thread")]
async fn start() -> Result<(), lambda_runtime::Error> {
    run_step(&["PLANGATE_RESOURCES"], handle).await
}

/// The input: a step, or a trial if there is a policy.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Input {
    run: RunId,
    /// Ignored, as in `StepInput`.
    #[serde(default, rename = "hints")]
    _hints: IgnoredAny,
    #[serde(default)]
    policy: Option<Box<Policy>>,
}

#[derive(Serialize)]
#[serde(untagged)]
enum Answer {
    Step(Guarded),
    Trial(Box<TrialAnswer>),
}

async fn handle(clients: &'static Clients, input: Input, now: Timestamp) -> Result<Answer, FunctionError> {
    let resources = optional_env("PLANGATE_RESOURCES");
    let installation = Installation::new(&installation_name(), &resources.split(',').collect::<Vec<_>>());
    let (context, engine) = (clients.context(now), Sandbox::of_this_program());
    Ok(match input.policy {
        None => Answer::Step(guard(&context, &engine, &installation, &input.run).await?),
        Some(policy) => {
            Answer::Trial(Box::new(try_policy(&context, &engine, &installation, &input.run, &policy).await?))
        }
    })
}

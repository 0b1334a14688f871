//! The function `api`: each request is parsed, authorized, executed and answered. Every refusal suggests a next step.

use plangate_base::time::Timestamp;
use plangate_records::run::Surface;

use crate::events::api_gateway::{HttpAnswer, HttpRequest};
use crate::runtime::{Clients, FunctionError, add_request_to_log, run_on_requests};

mod apply_folder;
mod baselines;
mod client_release;
pub(crate) mod context;
mod decode;
pub(crate) mod document_list;
mod freezes;
mod next_steps;
pub(crate) mod outputs;
mod owners;
mod pending_changes;
mod policy_tests;
mod pull_requests;
pub(crate) mod reading;
pub(crate) mod refusals;
pub(crate) mod resource;
pub(crate) mod routes;
mod rule_check;
pub(crate) mod run_list;
mod runs;
pub(crate) mod settings;
mod sign_in;
#[cfg(test)]
pub(crate) mod tests;
mod trail;
mod trials;
mod waiting;
mod whoami;
mod workspace_status;

use context::Installation;

const REQUIRED_ENV: &[&str] = &[
    "PLANGATE_MACHINE_PLAN_ONLY",
    "PLANGATE_MACHINE_APPLICABLE",
    "PLANGATE_CLUSTER",
    "PLANGATE_LOG_GROUP",
    "PLANGATE_ADMINISTRATOR",
    "PLANGATE_LONGEST_PLAN_EXPIRY",
];

/// Runs the function.
pub async fn serve() -> Result<(), lambda_runtime::Error> {
    run_on_requests(REQUIRED_ENV, handle).await
}

async fn handle(clients: &'static Clients, request: HttpRequest, now: Timestamp) -> Result<HttpAnswer, FunctionError> {
    add_request_to_log(request.request_id());
    let installation = Installation::of(clients);
    Ok(routes::answer(&installation.context(Surface::Api, now), &request).await)
}

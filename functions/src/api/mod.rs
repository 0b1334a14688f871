//! The function `api`: each request is parsed, authorized, executed and answered. Every refusal suggests a next step.

use std::sync::LazyLock;

use plangate_base::time::Timestamp;
use plangate_control::refused_callers::RefusedCallers;
use plangate_control::runs::page_links::PageLinks;
use plangate_wire::Release;

use crate::events::api_gateway::{HttpAnswer, HttpRequest};
use crate::runtime::{Clients, FunctionError, add_request_to_log, optional_env, run_on_events};

mod apply_folder;
mod configuration;
mod context;
mod decode;
mod document_list;
mod freezes;
mod held_changes;
mod next_steps;
mod old_clients;
mod outputs;
mod owners;
mod policy_tests;
mod pull_requests;
mod reading;
pub(crate) mod refusals;
pub(crate) mod routes;
mod rule_check;
mod run_list;
mod runs;
#[cfg(test)]
mod tests;
mod trail;
mod trials;
mod waiting;
mod whoami;
mod workspace_status;

use context::RequestContext;

static REFUSED_CALLERS: LazyLock<RefusedCallers> = LazyLock::new(RefusedCallers::new);

const REQUIRED_ENV: &[&str] = &[
    "PLANGATE_MACHINE_PLAN_ONLY",
    "PLANGATE_MACHINE_APPLICABLE",
    "PLANGATE_CLUSTER",
    "PLANGATE_LOG_GROUP",
    "PLANGATE_ADMINISTRATOR",
    "PLANGATE_LONGEST_PLAN_EXPIRY",
];

/// Runs the function.
///
/// # Errors
/// An environment variable is missing, or the Lambda runtime does not answer.
pub async fn serve() -> Result<(), lambda_runtime::Error> {
    run_on_events(REQUIRED_ENV, handle).await
}

async fn handle(clients: &'static Clients, request: HttpRequest, now: Timestamp) -> Result<HttpAnswer, FunctionError> {
    add_request_to_log(request.request_id());
    let Clients { store, objects, workflow, logs, administrator, longest_plan_expiry, .. } = clients;
    let (engines, platform) = (optional_env("PLANGATE_ENGINES"), optional_env("PLANGATE_PLATFORM"));
    let (key, pages) = (clients.page_key(optional_env("PLANGATE_LINK_KEY")), optional_env("PLANGATE_PAGES"));
    let forges = optional_env("PLANGATE_FORGES");
    let trials = clients.guard_function();
    let context = RequestContext {
        store,
        objects,
        presigner: objects,
        workflow,
        logs,
        trials: &trials,
        refused_callers: &REFUSED_CALLERS,
        bucket: objects.bucket(),
        administrator,
        engines: &engines,
        platform: &platform,
        forges: &forges,
        longest_plan_expiry: *longest_plan_expiry,
        rules: clients.configuration_rules(),
        format: clients.format,
        oldest_client: Release::parse(&optional_env("PLANGATE_OLDEST_CLIENT")).unwrap_or(Release::V0_1),
        pages: (!pages.is_empty()).then_some(PageLinks { key: &key, api: &pages }),
        now,
    };
    Ok(routes::answer(&context, &request).await)
}

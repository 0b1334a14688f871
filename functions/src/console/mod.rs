//! The function `console`: pages for people who have signed in, and their decisions.
//!
//! Its routes have no authentication by IAM. Each page gets the [`Caller`](plangate_control::access::Caller) of its session, and reads
//! with the code of the API, so both make the same checks (`R48`).
//!
//! It has its own HTTP API, so no other function receives its cookies. Forms also need the console's `Origin`: the API
//! Gateway URLs of all AWS accounts share a parent domain, so `SameSite` is not enough. Pages are rendered on the
//! server, so the browser holds no AWS credentials.

mod act;
mod action_form;
mod action_token;
mod answers;
mod decide;
mod pages;
mod press;
mod provider;
mod recovery;
mod request;
mod review;
mod routes;
mod sign_in;
#[cfg(test)]
mod tests;
mod token;
mod visit;
mod words;

use plangate_base::time::Timestamp;
use plangate_records::run::Surface;

use self::provider::{OpenIdProvider, Provider};
use self::visit::{Console, Enabled};
use crate::api::context::Installation;
use crate::browser::BrowserAnswer;
use crate::events::api_gateway::HttpRequest;
use crate::runtime::{Clients, FunctionError, add_request_to_log, optional_env, run_on_requests};

const REQUIRED_ENV: &[&str] = &["PLANGATE_CONSOLE", "PLANGATE_ADMINISTRATOR", "PLANGATE_CLUSTER", "PLANGATE_LOG_GROUP"];

/// Runs the function.
pub async fn serve() -> Result<(), lambda_runtime::Error> {
    crate::runtime::trust_authorities().await?;
    run_on_requests(REQUIRED_ENV, handle).await
}

async fn handle(
    clients: &'static Clients,
    request: HttpRequest,
    now: Timestamp,
) -> Result<BrowserAnswer, FunctionError> {
    add_request_to_log(request.request_id());
    let installation = Installation::of(clients);
    let provider = OpenIdProvider::of_environment(clients);
    let is_enabled = |name| optional_env(name) == "ENABLED";
    let console = Console {
        api: installation.context(Surface::Console, now),
        enabled: Enabled {
            decisions: is_enabled("PLANGATE_CONSOLE_DECISIONS"),
            actions: is_enabled("PLANGATE_CONSOLE_ACTIONS"),
            errors: is_enabled("PLANGATE_CONSOLE_ERRORS"),
            logs: is_enabled("PLANGATE_CONSOLE_LOGS"),
        },
        provider: provider.as_ref().map(|provider| provider as &dyn Provider),
    };
    Ok(routes::answer(&console, &request).await)
}

//! The function `slack`: approving and rejecting runs and changes of the configuration in Slack. A request counts only with a valid signature, and once. The decision
//! is made by the same function as in the API.

use std::sync::LazyLock;
use std::time::Duration;

use plangate_base::time::Timestamp;
use plangate_control::Error;
use plangate_control::console_urls::ConsoleUrls;
use plangate_control::refused_callers::RefusedCallers;
use plangate_control::table::metered::emit;
use plangate_records::audit::measure::{Doubt, Measurement};
use tokio::time::Instant;

use crate::events::api_gateway::{HttpAnswer, HttpRequest};
use crate::runtime::{Clients, FunctionError, add_request_to_log, optional_env, run_on_requests};

mod batches;
mod changes;
mod decode;
mod dialog;
mod interactions;
mod replies;
mod review;
mod signing;
#[cfg(test)]
pub(crate) mod tests;
mod web_api;

use batches::SecondInvocation;
use changes::Changes;
use interactions::{Deferral, Interactions};
use signing::{SigningSecrets, VerificationError};
use web_api::CachedClient;

const REQUIRED_ENV: &[&str] = &[
    "PLANGATE_SLACK_SIGNING_SECRET",
    "PLANGATE_SLACK_BOT_TOKEN",
    "PLANGATE_SLACK_API",
    "PLANGATE_CONFIGURATION_REVIEW",
];

/// How long an answer may take. Slack waits for three seconds, which include a cold start and the network.
const TIMEOUT: Duration = Duration::from_millis(2_300);

/// When a call of Slack is given up, so that an answer is still possible.
const CALL_TIMEOUT: Duration = Duration::from_millis(1_800);

/// The same for a request that Slack does not wait for.
const PATIENT_CALL_TIMEOUT: Duration = Duration::from_secs(60);

static SIGNING_SECRETS: SigningSecrets = SigningSecrets::new();
static CLIENT: CachedClient = CachedClient::new();
static REFUSED_CALLERS: LazyLock<RefusedCallers> = LazyLock::new(RefusedCallers::new);

/// Runs the function.
pub async fn serve() -> Result<(), lambda_runtime::Error> {
    crate::runtime::trust_authorities().await?;
    run_on_requests(REQUIRED_ENV, handle).await
}

async fn handle(clients: &'static Clients, request: HttpRequest, now: Timestamp) -> Result<HttpAnswer, FunctionError> {
    add_request_to_log(request.request_id());
    let call_until = Instant::now() + if request.deferred { PATIENT_CALL_TIMEOUT } else { CALL_TIMEOUT };
    if request.deferred {
        let answer = Box::pin(answer(clients, &request, now, call_until)).await;
        // After an error, Lambda tries again. Each run is still decided only once.
        return if answer.status_code == 503 { Err(Error::Contended.into()) } else { Ok(answer) };
    }

    let answered = tokio::time::timeout(TIMEOUT, Box::pin(answer(clients, &request, now, call_until))).await;
    Ok(answered.unwrap_or_else(|_| {
        // A decision that was made is effective, and the run's message will show it.
        tracing::error!("the request took too long");
        HttpAnswer::status(503)
    }))
}

async fn answer(clients: &'static Clients, request: &HttpRequest, now: Timestamp, call_until: Instant) -> HttpAnswer {
    let parameters = &clients.parameters();
    let Some(body) = request.body() else { return HttpAnswer::status(400) };
    let names = (optional_env("PLANGATE_SLACK_SIGNING_SECRET"), optional_env("PLANGATE_SLACK_PREVIOUS_SECRET"));
    let verified = match SIGNING_SECRETS.verify(parameters, (&names.0, &names.1), request.signed(&body), now).await {
        Ok(verified) => verified,
        Err(VerificationError::Signature(error)) => {
            tracing::warn!(%error, "the signature check failed");
            emit(&Measurement::doubt(Doubt::Signature));
            return HttpAnswer::status(401);
        }
        Err(VerificationError::Unavailable(error)) => {
            tracing::error!(%error, "the signing secret cannot be read");
            return HttpAnswer::status(503);
        }
    };
    let second = SecondInvocation {
        function: clients.slack_function(),
        request: request.signed(&body),
        request_id: request.request_id(),
    };
    let deferral = (!request.deferred).then_some(&second as &dyn Deferral);
    let console = optional_env("PLANGATE_CONSOLE");
    let has_review_links = optional_env("PLANGATE_SLACK_REVIEW_LINKS") == "ENABLED";
    let interactions = Interactions {
        deferral,
        has_failure_links: optional_env("PLANGATE_SLACK_FAILURE_LINKS") == "ENABLED",
        context: clients.context(now),
        refused_callers: &REFUSED_CALLERS,
        web_api: &CLIENT.with(parameters, call_until),
        review_console: if has_review_links { ConsoleUrls::new(&console) } else { None },
        changes: Changes { rules: clients.configuration_rules(), worker: &clients.configure_function(), call_until },
    };
    interactions.answer(&verified, request.request_id()).await
}

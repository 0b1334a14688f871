//! The routes for changes of the configuration that wait for a second person.

use std::time::Duration;

use plangate_api::{ChangeAnswer, ChangeDecisionRequest, ChangesAnswer};
use plangate_base::ids::ChangeId;
use plangate_control::Error;
use plangate_control::access::{Caller, not_permitted};
use plangate_control::settings::pending_changes;

use crate::api::context::RequestContext;
use crate::events::api_gateway::{HttpAnswer, HttpRequest};

/// How long the answer to a decision waits until the change is carried out. The function `configure` continues later.
const PATIENCE: Duration = Duration::from_secs(20);

/// `GET /v1/configuration/changes`.
pub(crate) async fn list(
    context: &RequestContext<'_>,
    event: &HttpRequest,
    caller: &Caller,
) -> Result<HttpAnswer, Error> {
    event.query()?;
    let changes = pending_changes::list(&context.step(), caller).await?;
    Ok(HttpAnswer::of(200, &ChangesAnswer { changes })?)
}

/// `GET /v1/configuration/changes/{change}`.
pub(crate) async fn get(context: &RequestContext<'_>, caller: &Caller, change: &str) -> Result<HttpAnswer, Error> {
    let change = pending_changes::read(&context.step(), caller, &id(change)?).await?;
    Ok(HttpAnswer::of(200, &ChangeAnswer { change })?)
}

/// `POST /v1/configuration/changes/{change}/decision`.
pub(crate) async fn decide(
    context: &RequestContext<'_>,
    event: &HttpRequest,
    caller: &Caller,
    change: &str,
) -> Result<HttpAnswer, Error> {
    let request: ChangeDecisionRequest = event.json()?;
    let (id, rules, step) = (id(change)?, &context.rules, context.step());
    let decided = pending_changes::decide(&step, rules, caller, &id, &request).await?;
    let change = match tokio::time::timeout(PATIENCE, pending_changes::carry_out(&step, rules, &id)).await {
        Ok(Ok(change)) => change,
        // The decision is recorded, so the answer must not fail.
        Ok(Err(error)) => {
            tracing::warn!(%error, "the change will be carried out later");
            decided
        }
        Err(_) => decided,
    };
    Ok(HttpAnswer::of(200, &ChangeAnswer { change })?)
}

fn id(change: &str) -> Result<ChangeId, Error> {
    change.parse().map_err(|_| not_permitted().into())
}

//! The function `test-reviewer`: asks the reviewer of a workspace once about a made-up plan, for an administrator.
//!
//! It has a role of its own, so that `api` needs no right to call models and `review` gets no requests from outside.

use std::sync::LazyLock;

use plangate_api::{ErrorCode, Route, RouteMatch};
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_control::access::{identify, not_permitted};
use plangate_control::background::reviewer_test::test_reviewer;
use plangate_control::ports::reviewers::Reviewers;
use plangate_control::ports::store::Store;
use plangate_control::refused_callers::RefusedCallers;
use plangate_control::{Error, Refusal};
use plangate_rego::Sandbox;

use crate::api::refusals::refuse;
use crate::api::routes::no_such_route;
use crate::events::api_gateway::{HttpAnswer, HttpRequest};
use crate::runtime::{Clients, FunctionError, add_request_to_log, random, run_on_requests};

static REFUSED_CALLERS: LazyLock<RefusedCallers> = LazyLock::new(RefusedCallers::new);

/// Runs the function.
pub async fn serve() -> Result<(), lambda_runtime::Error> {
    run_on_requests(&["PLANGATE_ADMINISTRATOR"], handle).await
}

async fn handle(clients: &'static Clients, request: HttpRequest, now: Timestamp) -> Result<HttpAnswer, FunctionError> {
    add_request_to_log(request.request_id());
    let Clients { store, administrator, .. } = clients;
    let reviewers = clients.reviewers(Box::new(Sandbox::of_this_program()));
    Ok(match answer(store, &reviewers, administrator, &request, now).await {
        Ok(answer) => answer,
        Err(error) => refuse(store, &REFUSED_CALLERS, "test-reviewer", &request, error, now).await,
    })
}

/// `POST /v1/workspaces/{id}/test-reviewer`.
async fn answer(
    store: &dyn Store,
    reviewers: &dyn Reviewers,
    administrator: &str,
    event: &HttpRequest,
    now: Timestamp,
) -> Result<HttpAnswer, Error> {
    event.require_supported_client()?;
    let identity = event.caller().ok_or_else(not_permitted)?;
    let caller = identify(store, &identity, administrator, now).await?;
    let Some(RouteMatch { route: Route::TestReviewer, values: [id, _], .. }) = event.route() else {
        return no_such_route();
    };
    let workspace: WorkspaceId = id.parse().map_err(|_| not_permitted())?;
    let largest = match event.query()?.get("size").map(String::as_str) {
        None | Some("small") => false,
        Some("largest") => true,
        Some(_) => return Err(Refusal::new(ErrorCode::InvalidRequest, "`size` must be `small` or `largest`").into()),
    };
    let [random @ .., _, _, _, _, _, _] = random().unwrap_or_default();
    let run = RunId::new(now, random);
    Ok(HttpAnswer::of(200, &test_reviewer(store, reviewers, &caller, &workspace, &run, largest, now).await?)?)
}

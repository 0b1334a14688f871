//! The function `purge`: deletes configuration bundles. An administrator asks for one that contains a secret, and for what its runs
//! have shown; on a schedule, those that were never planned expire.
//!
//! Only its role may delete. API Gateway calls it with the identity that IAM has authenticated, so no other function can have a bundle
//! deleted.
//! A stolen role of `api` could otherwise remove the evidence of what was proposed. The administrator's role is a
//! setting of this function, because `api` can write the principals and grants in the table.

use std::sync::LazyLock;

use plangate_api::{PurgeRequest, Route, RouteMatch, RunAnswer, RunView};
use plangate_base::time::Timestamp;
use plangate_control::Error;
use plangate_control::access::{identify, not_permitted};
use plangate_control::actions::purge::purge;
use plangate_control::background::expire_bundles::{ExpiredBundles, expire_bundles};
use plangate_control::ports::objects::ObjectVersions;
use plangate_control::ports::store::Store;
use plangate_control::refused_callers::RefusedCallers;
use serde::{Deserialize, Serialize};

use crate::api::refusals::refuse;
use crate::api::routes::no_such_route;
use crate::events::api_gateway::{HttpAnswer, HttpRequest};
use crate::runtime::{Clients, FunctionError, add_request_to_log, run_on_requests};

static REFUSED_CALLERS: LazyLock<RefusedCallers> = LazyLock::new(RefusedCallers::new);

#[derive(Deserialize)]
#[serde(untagged)]
enum Event {
    Request(Box<HttpRequest>),
    Schedule(Schedule),
}

/// The event of the schedule is empty.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Schedule {}

#[derive(Serialize)]
#[serde(untagged)]
enum Answer {
    Request(HttpAnswer),
    Schedule(ExpiredBundles),
}

/// Runs the function.
pub async fn serve() -> Result<(), lambda_runtime::Error> {
    run_on_requests(&["PLANGATE_ADMINISTRATOR"], handle).await
}

async fn handle(clients: &'static Clients, event: Event, now: Timestamp) -> Result<Answer, FunctionError> {
    let Clients { store, objects, administrator, .. } = clients;
    match event {
        Event::Request(request) => {
            add_request_to_log(request.request_id());
            let answer = match answer(store, objects, administrator, &request, now).await {
                Ok(answer) => answer,
                Err(error) => refuse(store, &REFUSED_CALLERS, "purge", &request, error, now).await,
            };
            Ok(Answer::Request(answer))
        }
        Event::Schedule(Schedule {}) => Ok(Answer::Schedule(expire_bundles(store, objects, now).await?)),
    }
}

/// `POST /v1/runs/{id}/purge-bundle`.
async fn answer(
    store: &dyn Store,
    versions: &dyn ObjectVersions,
    administrator: &str,
    event: &HttpRequest,
    now: Timestamp,
) -> Result<HttpAnswer, Error> {
    event.require_supported_client()?;
    let identity = event.caller().ok_or_else(not_permitted)?;
    let caller = identify(store, &identity, administrator, now).await?;
    let Some(RouteMatch { route: Route::PurgeBundle, values: [run, _], .. }) = event.route() else {
        return no_such_route();
    };
    let run = run.parse().map_err(|_| not_permitted())?;
    let request: PurgeRequest = event.json()?;
    let (run, purged) = purge(store, versions, &caller, &run, &request, now).await?;
    let run = RunView { bundle_purged: Some(purged), ..run.into() };
    Ok(HttpAnswer::of(200, &RunAnswer { run })?)
}

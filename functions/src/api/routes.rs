//! The handler of each route in the table of `plangate_api`.

use plangate_api::{BundleRequest, ErrorCode, Route, RouteMatch};
use plangate_control::access::{Caller, identify, not_permitted};
use plangate_control::ports::store::{Key, Store, StoreError};
use plangate_control::table::keys::{config_key, run_key};
use plangate_control::table::prefetch::{self, PrefetchedStore};
use plangate_control::{Error, Refusal};
use plangate_records::settings::DocumentKind;

use crate::api::apply_folder;
use crate::api::context::RequestContext;
use crate::api::document_list;
use crate::api::freezes::Change;
use crate::api::refusals::refuse;
use crate::api::settings;
use crate::api::{
    baselines, freezes, outputs, pending_changes, pull_requests, reading, resource, run_list, runs, sign_in, trials,
    whoami,
};
use crate::events::api_gateway::{HttpAnswer, HttpRequest};

/// Answers a request.
pub(crate) async fn answer(context: &RequestContext<'_>, event: &HttpRequest) -> HttpAnswer {
    match authenticated(context, event).await {
        Ok(answer) => answer,
        Err(error) => refuse(context.store, context.refused_callers, "api", event, error, context.now).await,
    }
}

/// Identifies the caller, and answers the request.
async fn authenticated(context: &RequestContext<'_>, event: &HttpRequest) -> Result<HttpAnswer, Error> {
    event.require_supported_client()?;
    if event.route().is_some_and(|found| found.route == Route::Whoami) {
        return whoami::whoami(context, event).await;
    }
    // Callers without an identity and callers without a principal get the same refusal.
    let identity = event.caller().ok_or_else(not_permitted)?;
    let keys = identity.keys();
    let store: &dyn Store = &match PrefetchedStore::of(context.store, &[&keys[..], &known_keys(event)].concat()).await {
        // An unauthorized caller must not learn that an item is corrupt, so the caller is identified without it.
        Err(StoreError::Corrupt(_)) => PrefetchedStore::of(context.store, &keys).await?,
        read => read?,
    };
    let caller = identify(store, &identity, context.administrator, context.now).await?;
    route(&RequestContext { store, ..*context }, event, &caller).await
}

/// The keys that a request reads, by its path or its workspace. They are prefetched together with the caller's identity.
fn known_keys(event: &HttpRequest) -> Vec<Key> {
    match (event.method(), event.path().as_slice()) {
        ("GET", ["v1", "runs", run, ..]) => run.parse().map(|run| vec![run_key(&run)]).unwrap_or_default(),
        ("POST", ["v1", "runs", run, ..]) => run.parse().map(|run| prefetch::run_keys(&run)).unwrap_or_default(),
        ("POST", ["v1", "bundles"]) => {
            let request: Result<BundleRequest, _> = event.json();
            request
                .map(|request| vec![config_key(DocumentKind::Workspace, request.workspace.as_str())])
                .unwrap_or_default()
        }
        ("GET", ["v1", "workspaces", id]) => id.parse().map(|id| prefetch::workspace_keys(&id)).unwrap_or_default(),
        _ => Vec::new(),
    }
}

async fn route(context: &RequestContext<'_>, event: &HttpRequest, caller: &Caller) -> Result<HttpAnswer, Error> {
    let Some(RouteMatch { route, kind, values: [id, part] }) = event.route() else { return no_such_route() };
    match route {
        Route::PlaceBundle => runs::bundle(context, event, caller).await,
        Route::ProposeRun => runs::propose(context, event, caller).await,
        Route::ListRuns => run_list::runs(context, event, caller).await,
        Route::GetRun => reading::run(context, caller, id).await,
        Route::GetProjection => reading::projection(context, event, caller, id).await,
        Route::ReadLog => reading::log(context, event, caller, id, part).await,
        Route::ReadAudit => reading::audit(context, event, caller, id).await,
        Route::ListApprovers => reading::approvers(context, caller, id).await,
        Route::Decide => runs::decide(context, event, caller, id).await,
        Route::CancelRun => runs::cancel(context, event, caller, id).await,
        Route::InterruptRun => runs::interrupt(context, event, caller, id).await,
        Route::RenewRun => runs::renew(context, caller, id).await,
        Route::CheckDrift => runs::check_drift(context, caller, id).await,
        Route::DismissCause => runs::dismiss_cause(context, event, caller, id).await,
        Route::DismissStop => runs::dismiss(context, event, caller, id).await,
        Route::AnnotateRun => runs::annotate(context, event, caller, id).await,
        Route::TryPolicy => trials::try_policy(context, event, caller, id).await,
        Route::ListChanges => pending_changes::list(context, event, caller).await,
        Route::GetChange => pending_changes::get(context, caller, id).await,
        Route::DecideChange => pending_changes::decide(context, event, caller, id).await,
        Route::ReportPullRequest => pull_requests::report(context, event, caller).await,
        Route::Acknowledge => settings::acknowledge(context, event, caller, id).await,
        Route::ConfirmBaselines => baselines::confirm(context, event, caller).await,
        Route::Adopt => settings::adopt(context, event, caller, id).await,
        Route::GetMigration => settings::migration(context, caller, id).await,
        Route::RecordMigration => settings::record_migration(context, event, caller, id).await,
        Route::GetOutputs => outputs::get(context, caller, id).await,
        Route::GetResource => resource::get(context, event, caller, id).await,
        Route::FreezeWorkspace => freezes::change(context, event, caller, Some(id), Change::Freeze).await,
        Route::UnfreezeWorkspace => freezes::change(context, event, caller, Some(id), Change::Lift).await,
        Route::FreezeGate => freezes::change(context, event, caller, None, Change::Freeze).await,
        Route::UnfreezeGate => freezes::change(context, event, caller, None, Change::Lift).await,
        Route::MakeSignInLink => sign_in::link(context, event, caller).await,
        Route::RedeemSignInCode => sign_in::redeem_code(context, event, caller).await,
        Route::GetGate => freezes::gate(context, caller).await,
        Route::ApplyConfiguration => apply_folder::apply(context, event, caller).await,
        Route::ListDocuments => document_list::list(context, event, caller, kind).await,
        Route::GetDocument => settings::get(context, caller, kind, id).await,
        Route::PutDocument => settings::put(context, event, caller, kind, id).await,
        Route::DeleteDocument => settings::delete(context, event, caller, kind, id).await,
        Route::TransferDocument => settings::transfer(context, event, caller, kind, id).await,
        // `Whoami` is answered before the caller is identified. The others have functions of their own.
        Route::Whoami
        | Route::PurgeBundle
        | Route::TestReviewer
        | Route::ReadPage
        | Route::Interact
        | Route::ReceiveGitHubEvent
        | Route::ReceiveGitLabEvent => no_such_route(),
    }
}

pub(crate) fn no_such_route() -> Result<HttpAnswer, Error> {
    Err(Refusal::new(ErrorCode::NoSuchRoute, "there is no such route").into())
}

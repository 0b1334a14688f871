//! The routes that change runs: bundles, proposals, decisions, renewals, cancellations, interruptions, dismissals and notes.

use plangate_api::{
    AnnotateRequest, AnnotationAnswer, BUNDLE_LIMIT, BundleAnswer, BundleRequest, CancelRequest, DecisionAnswer,
    DecisionRequest, DismissAnswer, DismissCauseAnswer, DismissCauseRequest, DismissRequest, ErrorCode,
    InterruptRequest, ProposeRequest, RenewAnswer, RunAnswer,
};
use plangate_base::ids::RunId;
use plangate_base::types::Kind;
use plangate_control::Error;
use plangate_control::Refusal;
use plangate_control::StepContext;
use plangate_control::access::{Caller, not_permitted};
use plangate_control::actions::annotate;
use plangate_control::actions::cancel;
use plangate_control::actions::check_drift;
use plangate_control::actions::decide;
use plangate_control::actions::dismiss;
use plangate_control::actions::interrupt;
use plangate_control::actions::propose;
use plangate_control::documents::known_workspace;
use plangate_control::ports::objects::bundle_key;
use plangate_control::principals::person_named;
use plangate_control::renewals::{self, Renewed};
use plangate_control::workspaces::dismissal::Dismissed;
use plangate_control::workspaces::last_applied::{last_applied, offered_paths};
use plangate_records::run::{Origin, Proposer, Surface};

use crate::api::context::RequestContext;
use crate::api::{next_steps, waiting};
use crate::events::api_gateway::{HttpAnswer, HttpRequest};

/// `POST /v1/bundles`: the address for the upload of a bundle (`R4`).
pub(crate) async fn bundle(
    context: &RequestContext<'_>,
    event: &HttpRequest,
    caller: &Caller,
) -> Result<HttpAnswer, Error> {
    let request: BundleRequest = event.json()?;
    if !caller.may_plan(&request.workspace) {
        return Err(not_permitted().into());
    }
    let spec = known_workspace(context.store, &request.workspace).await?;
    if request.bytes == 0 {
        return Err(Refusal::new(ErrorCode::InvalidRequest, "the configuration bundle is empty").into());
    }
    if request.bytes > BUNDLE_LIMIT {
        let message =
            format!("the configuration bundle has {} bytes; at most {BUNDLE_LIMIT} are allowed", request.bytes);
        return Err(Refusal::new(ErrorCode::BundleTooLarge, message).into());
    }
    let paths = offered_paths(&spec, last_applied(context.store, &request.workspace).await?.as_ref());
    let key = bundle_key(&request.workspace, &request.digest);
    let there = context.objects.head(&key).await?;
    if matches!(there, Some((bytes, Some(digest))) if bytes == request.bytes && digest == request.digest) {
        return Ok(HttpAnswer::of(200, &BundleAnswer { paths, present: true, url: None, headers: Vec::new() })?);
    }
    let presigned = context.presigner.put(&key, &request.digest, request.bytes).await?;
    let answer = BundleAnswer { paths, present: false, url: Some(presigned.url), headers: presigned.headers };
    Ok(HttpAnswer::of(200, &answer)?)
}

/// `POST /v1/runs`.
pub(crate) async fn propose(
    context: &RequestContext<'_>,
    event: &HttpRequest,
    caller: &Caller,
) -> Result<HttpAnswer, Error> {
    let mut request: ProposeRequest = event.json()?;
    propose::restore_keys(context.store, &mut request).await?;
    propose::permit_request(caller, &request)?;
    let mut proposer = Proposer { on_behalf_of: request.on_behalf_of.clone(), ..caller.to_proposer() };
    let store = propose::prefetch(context.store, &request, &proposer, context.now).await?;
    let spec = known_workspace(&store, &request.workspace).await?;
    propose::require_engine(&spec, &request.options)?;
    if request.options.unlock.is_some() {
        propose::require_own_state(&spec)?;
        // No pull request can remove a lock, so `pull_requests.only` does not hold for it.
        propose::require_person(&spec, &proposer, caller.is_bot())?;
    } else if let Some(commit) = &request.on_merge {
        propose::require_on_merge(&spec, &commit.pull_request)?;
    } else if request.kind == Kind::Applicable {
        propose::require_allowed(&request.workspace, &spec, &proposer, caller.is_bot())?;
    }
    if request.on_behalf_of.is_some() && !caller.is_bot() {
        let message = "only a bot can set `on_behalf_of`";
        return Err(Refusal::new(ErrorCode::InvalidRequest, message).into());
    }
    if let Some(name) = &request.on_behalf_of {
        match person_named(context.store, name).await? {
            Some(person) => proposer.on_behalf_of = Some(person),
            None if spec.known_proposer => {
                let message = format!(
                    "`{name}` in `on_behalf_of` is not registered as a principal, which this workspace requires: \
                     correct the name, or add the principal"
                );
                return Err(Refusal::new(ErrorCode::InvalidRequest, message).into());
            }
            None => proposer.unknown_person = true,
        }
    }
    propose::permit_urgent(caller, &request, &proposer)?;
    if request.origin == Origin::Drift {
        let message = "a proposal cannot be a drift check; use `plangate drift check`, or propose a plan-only run";
        return Err(Refusal::new(ErrorCode::InvalidRequest, message).into());
    }
    let run = context.new_run_id()?;
    let step = StepContext { store: &store, ..context.step() };
    let after = propose::earlier(&step, caller, &request).await?;
    let mut run = context.view(propose::propose(&step, context.bucket, &request, &proposer, &after, &run).await?);
    // The run exists, so the answer must not fail.
    if let Err(error) = waiting::add_to(context, &mut run, Some(&spec.policy)).await {
        tracing::warn!(%error, "the answer does not say what the run waits for");
    }
    next_steps::add_with(context, caller, &mut run, &spec).await;
    Ok(HttpAnswer::of(201, &RunAnswer { run })?)
}

/// `POST /v1/workspaces/{id}/drift-check`.
pub(crate) async fn check_drift(
    context: &RequestContext<'_>,
    caller: &Caller,
    workspace: &str,
) -> Result<HttpAnswer, Error> {
    let workspace = workspace.parse().map_err(|_| not_permitted())?;
    let run = Box::pin(check_drift::check_drift(&context.step(), caller, &workspace, &context.new_run_id()?)).await?;

    let mut run = context.view(run);
    next_steps::add_to(context, caller, &mut run).await;
    Ok(HttpAnswer::of(201, &RunAnswer { run })?)
}

/// `POST /v1/runs/{id}/renew`.
pub(crate) async fn renew(context: &RequestContext<'_>, caller: &Caller, run: &str) -> Result<HttpAnswer, Error> {
    let Renewed { run, later } = Box::pin(renewals::renew(&context.step(), caller, &id(run)?)).await?;
    let later = later.into_iter().map(|run| run.id).collect();
    Ok(HttpAnswer::of(201, &RenewAnswer { run: context.view(run), later })?)
}

/// `POST /v1/runs/{id}/decision`.
pub(crate) async fn decide(
    context: &RequestContext<'_>,
    event: &HttpRequest,
    caller: &Caller,
    run: &str,
) -> Result<HttpAnswer, Error> {
    let request: DecisionRequest = event.json()?;
    let run = id(run)?;
    let (run, decision) = decide::decide(&context.step(), caller, &run, &request, Surface::Api).await?;
    Ok(HttpAnswer::of(200, &DecisionAnswer { run: context.view(run), decision })?)
}

/// `POST /v1/runs/{id}/cancel`.
pub(crate) async fn cancel(
    context: &RequestContext<'_>,
    event: &HttpRequest,
    caller: &Caller,
    run: &str,
) -> Result<HttpAnswer, Error> {
    let request: CancelRequest = event.json()?;
    let run = cancel::cancel(&context.step(), caller, &id(run)?, &request).await?;
    Ok(HttpAnswer::of(200, &RunAnswer { run: context.view(run) })?)
}

/// `POST /v1/runs/{id}/interrupt`.
pub(crate) async fn interrupt(
    context: &RequestContext<'_>,
    event: &HttpRequest,
    caller: &Caller,
    run: &str,
) -> Result<HttpAnswer, Error> {
    let request: InterruptRequest = event.json()?;
    let run = Box::pin(interrupt::interrupt(&context.step(), caller, &id(run)?, &request.reason)).await?;
    Ok(HttpAnswer::of(200, &RunAnswer { run: context.view(run) })?)
}

/// `POST /v1/runs/{id}/dismiss-stop`.
pub(crate) async fn dismiss(
    context: &RequestContext<'_>,
    event: &HttpRequest,
    caller: &Caller,
    run: &str,
) -> Result<HttpAnswer, Error> {
    let (request, run): (DismissRequest, _) = (event.json()?, id(run)?);
    let dismissed = dismiss::dismiss(&context.step(), caller, &run, &request.reason).await?;
    Ok(HttpAnswer::of(200, &DismissAnswer { run, dismissed })?)
}

/// `POST /v1/workspaces/{id}/dismiss`.
pub(crate) async fn dismiss_cause(
    context: &RequestContext<'_>,
    event: &HttpRequest,
    caller: &Caller,
    workspace: &str,
) -> Result<HttpAnswer, Error> {
    let DismissCauseRequest { run, pull_request, reason } = event.json()?;
    let workspace = workspace.parse().map_err(|_| not_permitted())?;
    let name = run.map(Dismissed::Run).xor(pull_request.map(Dismissed::Merge));
    let name = name.ok_or_else(|| Refusal::new(ErrorCode::InvalidRequest, "set either `run` or `pull_request`"))?;

    let dismissed = dismiss::dismiss_in(&context.step(), caller, &workspace, &name, &reason).await?;
    Ok(HttpAnswer::of(200, &DismissCauseAnswer { dismissed })?)
}

/// `POST /v1/runs/{id}/annotations`.
pub(crate) async fn annotate(
    context: &RequestContext<'_>,
    event: &HttpRequest,
    caller: &Caller,
    run: &str,
) -> Result<HttpAnswer, Error> {
    let request: AnnotateRequest = event.json()?;
    let run = id(run)?;
    let annotation = annotate::annotate(&context.step(), caller, &run, &request).await?;
    Ok(HttpAnswer::of(201, &AnnotationAnswer { run, annotation })?)
}

/// A run's id from a path. An invalid id gets the answer of a missing run.
pub(crate) fn id(text: &str) -> Result<RunId, Refusal> {
    text.parse().map_err(|_| not_permitted())
}

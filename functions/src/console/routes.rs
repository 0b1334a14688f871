//! The routes of the console. All but those for signing in, for review links and for help need a session.

use std::sync::OnceLock;

use plangate_api::ErrorCode;
use plangate_control::access::{Caller, not_permitted};
use plangate_control::sessions::SignedInAs;
use plangate_control::slack_links::{LinkKind, reviews};
use plangate_control::table::metered::emit;
use plangate_control::{Error, Refusal};
use plangate_records::audit::measure::Measurement;

use super::answers::{Answer, Page};
use super::pages::{
    decisions, home, log, people, policies, pull_request, resource, retry, run, runs, search, waiting, workspace,
    workspaces,
};
use super::visit::{Console, Entry, Visit};
use super::{act, decide, review, sign_in};
use crate::api::refusals::refusal;
use crate::browser::BrowserAnswer;
use crate::events::api_gateway::HttpRequest;

/// Answers a request.
pub(super) async fn answer(console: &Console<'_>, request: &HttpRequest) -> BrowserAnswer {
    let mut caller = None;
    let mut answer = match Box::pin(route(console, request, &mut caller)).await {
        Ok(answer) => answer,
        Err(error) => refuse(console, request, caller.as_ref(), error).await.into(),
    };
    let shown = if let Answer::Page(page) = &mut answer { page.shown.take() } else { None };
    let answer = answer.for_browser(caller.as_ref()).compressed_for(request);
    if !answer.fits() {
        let text = "the CLI has no size limit: use `plangate show`, `plangate output` or `plangate audit report`";
        return Answer::from(Page::notice(413, "This is too large for a page", text)).for_browser(caller.as_ref());
    }
    if let Some(shown) = shown
        && let Err(error) = reviews::record_shown(console.api.store, &shown.link, &shown.plans, console.api.now).await
    {
        return Answer::from(refuse(console, request, None, error).await).for_browser(None);
    }
    answer
}

/// `identified` gets the caller as soon as there is one, because the page of a refusal needs it too.
async fn route(console: &Console<'_>, request: &HttpRequest, identified: &mut Option<Caller>) -> Result<Answer, Error> {
    let (method, path) = (request.method(), request.path());
    // Other sites can send forms with the person's cookies, and APIs of other accounts have the same domain.
    if method != "GET" && request.header("origin") != Some(console.api.console) {
        return Ok(Page::notice(
            403,
            "This form did not come from the console",
            "the form was sent by another site, so nothing was done",
        )
        .into());
    }
    match (method, path.as_slice()) {
        ("GET", ["sign-in"]) => return sign_in::with_link(console, request).await,
        ("GET", ["sign-in", "provider"]) => return sign_in::go_to_provider(console, request).await,
        ("GET", ["sign-in", "callback"]) => return sign_in::return_from_provider(console, request).await,
        (_, ["review", rest @ ..]) => return Box::pin(review::route(console, request, LinkKind::Review, rest)).await,
        (_, ["failure", rest @ ..]) => return Box::pin(review::route(console, request, LinkKind::Failure, rest)).await,
        ("GET", ["waiting"]) => return waiting::page(),
        ("POST", ["sign-out"]) => return sign_in::sign_out(console, request).await,
        _ => {}
    }
    let Some(sign_in::SignedIn { secret, session, caller }) = sign_in::signed_in(console, request).await? else {
        return sign_in::ask(console, request);
    };
    let visit = Visit {
        api: &console.api,
        enabled: console.enabled,
        entry: Entry::SignedIn(&session),
        caller: identified.insert(caller),
        session: &secret,
        query: request.query_fields(),
        has_cli: OnceLock::new(),
    };
    // Some checks look up grants by the person's name, and a guest must not get to them.
    if let SignedInAs::Guest { user, .. } = &session.identity
        && method != "GET"
    {
        return match path.as_slice() {
            ["sign-in", "code"] => Ok(sign_in::code_page(console, user, "/").await?.into()),
            _ => Err(not_permitted().into()),
        };
    }
    match (method, path.as_slice()) {
        ("GET", [""]) => home::page(&visit).await,
        ("GET", ["workspaces"]) => workspaces::list(&visit).await,
        ("GET", ["dependencies"]) => workspaces::order(&visit).await,
        ("GET", ["workspaces", rest @ ..]) => match workspace::find(&visit, rest).await? {
            Some((id, tab)) => workspace::page(&visit, &id, tab).await,
            None => Err(not_permitted().into()),
        },
        ("GET", ["runs"]) => runs::page(&visit).await,
        ("GET", ["runs", id, "retries", request]) => retry::page(&visit, id, request).await,
        ("GET", ["runs", id, "log", phase]) => log::page(&visit, id, phase).await,
        ("GET", ["resource"]) => resource::page(&visit).await,
        ("GET", ["search"]) => search::page(&visit).await,
        ("GET", ["policies"]) => policies::list(&visit).await,
        ("GET", ["policies", id]) => policies::page(&visit, id).await,
        ("GET", ["people"]) => people::page(&visit).await,
        ("GET", ["runs", id]) => run::page(&visit, id).await,
        ("GET", ["pull-request"]) => pull_request::page(&visit).await,
        ("GET", ["decisions"]) => decisions::page(&visit).await,
        ("GET", ["decisions.csv"]) => decisions::file(&visit).await,
        ("POST", ["act"]) => act::act(&visit, request).await,
        ("POST", ["decide"]) => decide::decide(console, &visit, request).await,
        _ => Err(Refusal::new(ErrorCode::NoSuchRoute, "the console has no such page").into()),
    }
}

async fn refuse(console: &Console<'_>, request: &HttpRequest, caller: Option<&Caller>, error: Error) -> Page {
    let Refusal { reason, message, .. } = refusal(error, request.request_id());
    tracing::info!(%reason, "refused");
    emit(&Measurement::refusal(reason.code()));
    if reason == ErrorCode::NotPermitted
        && let Some(caller) = caller
    {
        console.record_refusal(caller.identity(), request).await;
    }
    let (heading, text) = match reason {
        ErrorCode::NotPermitted => ("Not available to you", not_permitted().message),
        ErrorCode::NotFound | ErrorCode::NoSuchRoute => ("Not found", message),
        ErrorCode::Internal => (
            "Something went wrong",
            format!(
                "{message}. To find the error in plangate's log, search for the request id {}",
                request.request_id()
            ),
        ),
        ErrorCode::Unavailable => ("Try again", message),
        _ => ("This is not possible", message),
    };
    // Whoever has only a review link has no inbox to go back to.
    Page::notice_with_link(
        reason.status(),
        heading,
        &text,
        !matches!(request.path().first(), Some(&"review" | &"failure")),
    )
}

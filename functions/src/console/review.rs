//! The routes behind a link from Slack's buttons Review and See why. They are all that such a link reaches, and they only show.
//!
//! A `GET` does not use a link up, because Slack, browsers and security tools fetch links that nobody has opened. The person presses a button,
//! which binds the link to a cookie of the browser. From then on the URL is worthless without that cookie. So the link can stay in the
//! URL, and one browser can have several reviews open.

use std::sync::OnceLock;

use askama::Template;
use plangate_base::ids::RunId;
use plangate_control::Error;
use plangate_control::access::not_permitted;
use plangate_control::console_urls::ConsoleUrls;
use plangate_control::sessions::SESSION_SECONDS;
use plangate_control::slack_links::{self, LinkKind, LinkState, OPEN_MINUTES, ReviewSession};

use super::answers::{Answer, Area, Page};
use super::pages::{failure_link, pull_request, run};
use super::sign_in::cookie;
use super::visit::{Console, Enabled, Entry, Visit};
use crate::events::api_gateway::HttpRequest;
use crate::secret::Secret;

pub(super) const BROWSER_COOKIE: &str = "__Host-plangate-review";

#[derive(Template)]
#[template(path = "review_link.html")]
struct LinkPage {
    notice: LinkNotice,
    kind: LinkKind,
}

impl LinkPage {
    const fn button(&self) -> &'static str {
        match self.kind {
            LinkKind::Review => "Review",
            LinkKind::Failure => "See why",
        }
    }
}

/// Why a link shows no plan.
#[derive(Clone, Copy, PartialEq, Eq)]
enum LinkNotice {
    Unopened,
    Taken,
    Ended,
    Invalid,
    NoCookie,
}

impl LinkNotice {
    fn answer(self, kind: LinkKind, browser: &Secret) -> Result<Answer, Error> {
        let content = LinkPage { notice: self, kind };
        let mut page = Page::of(content.button(), Area::None, &content)?;
        page.status = if self == Self::Unopened { 200 } else { 403 };
        // The cookie is there before the link is opened, so a double click on the button comes twice from the same browser.
        page.cookies.push(cookie(BROWSER_COOKIE, &browser.reveal(), SESSION_SECONDS));
        Ok(page.into())
    }
}

/// `path` is what follows `/review` or `/failure`.
pub(super) async fn route(
    console: &Console<'_>,
    request: &HttpRequest,
    kind: LinkKind,
    path: &[&str],
) -> Result<Answer, Error> {
    let api = &console.api;
    let known_browser = request.cookie(BROWSER_COOKIE).and_then(Secret::parse);
    let has_cookie = known_browser.is_some();
    let browser = known_browser.map_or_else(Secret::random, Ok)?;
    let is_enabled =
        api.decisions.slack_review_links && (kind == LinkKind::Review || api.decisions.slack_failure_links);
    let link = if is_enabled { Secret::parse(request.query_fields().get("link")) } else { None };
    let Some(link) = link else { return LinkNotice::Invalid.answer(kind, &browser) };

    let session = browser.combined_with(&link);
    let state = slack_links::state(api.store, kind, &link.digest(), &session.digest(), api.now).await?;
    let notice = match (request.method(), path, state) {
        (_, _, LinkState::Invalid) => LinkNotice::Invalid,
        ("POST", [], _) if !has_cookie => LinkNotice::NoCookie,
        ("POST", [], _) => {
            if slack_links::open(api.store, kind, &link.digest(), &session.digest(), api.now).await? {
                let address = format!("{}{}", api.console, ConsoleUrls::RELATIVE.link(kind, &link.reveal()));
                return Ok(Answer::Redirect { address, cookies: Vec::new() });
            }
            LinkNotice::Ended
        }
        (_, _, LinkState::Open(open)) => return visit(console, request, kind, path, &link, &session, &open).await,
        ("GET", [], LinkState::Unopened) => LinkNotice::Unopened,
        ("GET", [], LinkState::Taken) => LinkNotice::Taken,
        (_, _, LinkState::Unopened | LinkState::Taken) => LinkNotice::Invalid,
    };
    notice.answer(kind, &browser)
}

/// Answers the browser that has opened the link.
async fn visit(
    console: &Console<'_>,
    request: &HttpRequest,
    kind: LinkKind,
    path: &[&str],
    link: &Secret,
    session: &Secret,
    ReviewSession { caller, runs }: &ReviewSession,
) -> Result<Answer, Error> {
    let (enabled, entry) = match kind {
        LinkKind::Review => {
            (Enabled { decisions: false, actions: false, errors: false, logs: false }, Entry::ReviewLink { link, runs })
        }
        LinkKind::Failure => {
            (Enabled { decisions: false, actions: false, ..console.enabled }, Entry::FailureLink { link })
        }
    };
    let visit = Visit {
        api: &console.api,
        enabled,
        caller,
        session,
        entry,
        query: request.query_fields(),
        has_cli: OnceLock::new(),
    };
    let asked = visit.query.get("run");
    let covered = asked.parse().ok().filter(|asked: &RunId| runs.contains(asked));
    let shown = if covered.is_none() && asked.is_empty() { runs.first() } else { covered.as_ref() };

    let answer = match (request.method(), path, runs.as_slice()) {
        (method, path, _) if kind == LinkKind::Failure => match shown {
            Some(run) if method == "GET" && path.is_empty() => Box::pin(failure_link::page(&visit, run, runs)).await,
            _ => Err(not_permitted().into()),
        },
        ("GET", [], _) if covered.is_some() => run::page(&visit, asked).await,
        ("GET", [], [only]) if asked.is_empty() => run::page(&visit, only.as_str()).await,
        ("GET", [], _) if asked.is_empty() => pull_request::review(&visit, runs).await,
        _ => Err(not_permitted().into()),
    };
    if matches!(&answer, Err(Error::Refused(refusal)) if *refusal == not_permitted()) {
        console.record_refusal(caller.identity(), request).await;
    }
    answer
}

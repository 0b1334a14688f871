//! The routes behind a link from Slack's Review button. They are all that such a link reaches.
//!
//! A `GET` changes nothing, because Slack, browsers and security tools fetch links that nobody has opened. The person presses a button,
//! which binds the link to a cookie of the browser. From then on the URL is worthless without that cookie. So the link can stay in the
//! URL, and one browser can have several reviews open.

use std::sync::OnceLock;

use askama::Template;
use plangate_base::ids::RunId;
use plangate_control::Error;
use plangate_control::access::not_permitted;
use plangate_control::console_urls::ConsoleUrls;
use plangate_control::review_links::{self, LinkState, OPEN_MINUTES, ReviewSession};
use plangate_control::sessions::SESSION_SECONDS;

use super::answers::{Answer, Area, Page};
use super::decide;
use super::pages::{pull_request, run};
use super::sign_in::cookie;
use super::visit::{Console, Enabled, Entry, Visit};
use crate::events::api_gateway::HttpRequest;
use crate::secret::Secret;

pub(super) const BROWSER_COOKIE: &str = "__Host-plangate-review";

#[derive(Template)]
#[template(path = "review_link.html")]
struct LinkPage {
    notice: LinkNotice,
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
    fn answer(self, browser: &Secret) -> Result<Answer, Error> {
        let mut page = Page::of("Review", Area::None, &LinkPage { notice: self })?;
        page.status = if self == Self::Unopened { 200 } else { 403 };
        // The cookie is there before the link is opened, so a double click on the button comes twice from the same browser.
        page.cookies.push(cookie(BROWSER_COOKIE, &browser.reveal(), SESSION_SECONDS));
        Ok(page.into())
    }
}

/// `path` is what follows `/review`.
pub(super) async fn route(console: &Console<'_>, request: &HttpRequest, path: &[&str]) -> Result<Answer, Error> {
    let api = &console.api;
    let known_browser = request.cookie(BROWSER_COOKIE).and_then(Secret::parse);
    let has_cookie = known_browser.is_some();
    let browser = known_browser.map_or_else(Secret::random, Ok)?;
    let link = Secret::parse(request.query_fields().get("link")).filter(|_| api.decisions.slack_review_links);
    let Some(link) = link else { return LinkNotice::Invalid.answer(&browser) };

    let session = browser.combined_with(&link);
    let state = review_links::state(api.store, &link.digest(), &session.digest(), api.now).await?;
    let notice = match (request.method(), path, state) {
        (_, _, LinkState::Invalid) => LinkNotice::Invalid,
        ("POST", [], _) if !has_cookie => LinkNotice::NoCookie,
        ("POST", [], _) => {
            if review_links::open(api.store, &link.digest(), &session.digest(), api.now).await? {
                let address = format!("{}{}", api.console, ConsoleUrls::RELATIVE.review(&link.reveal()));
                return Ok(Answer::Redirect { address, cookies: Vec::new() });
            }
            LinkNotice::Ended
        }
        (_, _, LinkState::Open(open)) => return visit(console, request, path, &link, &session, &open).await,
        ("GET", [], LinkState::Unopened) => LinkNotice::Unopened,
        ("GET", [], LinkState::Taken) => LinkNotice::Taken,
        (_, _, LinkState::Unopened | LinkState::Taken) => LinkNotice::Invalid,
    };
    notice.answer(&browser)
}

/// Answers the browser that has opened the link.
async fn visit(
    console: &Console<'_>,
    request: &HttpRequest,
    path: &[&str],
    link: &Secret,
    session: &Secret,
    ReviewSession { caller, runs }: &ReviewSession,
) -> Result<Answer, Error> {
    let visit = Visit {
        api: &console.api,
        enabled: Enabled { decisions: true, actions: false, errors: false, logs: false },
        caller,
        session,
        entry: Entry::ReviewLink { link, runs },
        query: request.query_fields(),
        has_cli: OnceLock::new(),
    };
    let asked = visit.query.get("run");
    let is_covered = asked.parse().is_ok_and(|asked: RunId| runs.contains(&asked));

    let answer = match (request.method(), path, runs.as_slice()) {
        ("GET", [], _) if is_covered => run::page(&visit, asked).await,
        ("GET", [], [only]) if asked.is_empty() => run::page(&visit, only.as_str()).await,
        ("GET", [], _) if asked.is_empty() => pull_request::review(&visit, runs).await,
        ("POST", ["decide"], _) => decide::decide(console, &visit, request).await,
        _ => Err(not_permitted().into()),
    };
    if matches!(&answer, Err(Error::Refused(refusal)) if *refusal == not_permitted()) {
        console.record_refusal(caller.identity(), request).await;
    }
    answer
}

//! The function `page`: shows the change of a run to people who have its link. It only reads.
//!
//! The route has no authentication by IAM, because browsers open it. So the signature of the link is verified before anything is
//! read, and all invalid links have the same answer.

use std::sync::LazyLock;

use plangate_base::time::Timestamp;
use plangate_control::Error;
use plangate_control::actions::purge::find_shown_purge;
use plangate_control::console_urls::ConsoleUrls;
use plangate_control::documents::judged_limits;
use plangate_control::ports::objects::Objects;
use plangate_control::ports::page_key::PageKey;
use plangate_control::ports::store::Store;
use plangate_control::runs::judgements;
use plangate_control::runs::page_links::{has_page, open};
use plangate_control::runs::projections;
use plangate_control::table::rows::RunRow;
use plangate_control::waiting::decision::waiting;
use plangate_overview::{RunContext, RunSummary};
use plangate_page::{Page, RunPart, content_security_policy, notice};
use plangate_records::run::Run;
use plangate_redacted_plan::RedactedPlanView;

use crate::browser::{BrowserAnswer, PROJECTION_LIMIT};
use crate::events::api_gateway::HttpRequest;
use crate::runtime::{Clients, FunctionError, add_request_to_log, optional_env, run_on_requests};

#[cfg(test)]
mod tests;

const REQUIRED_ENV: &[&str] = &["PLANGATE_PAGE_KEY"];

/// The policy of the page itself, and that no other page may embed it.
static POLICY: LazyLock<String> = LazyLock::new(|| format!("{}; frame-ancestors 'none'", content_security_policy()));

/// What the function reads.
pub(crate) struct Sources<'a> {
    pub(crate) store: &'a dyn Store,
    pub(crate) objects: &'a dyn Objects,
    pub(crate) key: &'a dyn PageKey,
    pub(crate) console: Option<ConsoleUrls<'a>>,
    pub(crate) now: Timestamp,
}

/// Runs the function.
pub async fn serve() -> Result<(), lambda_runtime::Error> {
    run_on_requests(REQUIRED_ENV, handle).await
}

async fn handle(
    clients: &'static Clients,
    request: HttpRequest,
    now: Timestamp,
) -> Result<BrowserAnswer, FunctionError> {
    add_request_to_log(request.request_id());
    let Clients { store, objects, .. } = clients;
    let key = clients.page_key(optional_env("PLANGATE_PAGE_KEY"));
    let console = optional_env("PLANGATE_CONSOLE");
    Ok(answer(&Sources { store, objects, key: &key, console: ConsoleUrls::new(&console), now }, &request).await?)
}

/// Answers a request for a page.
pub(crate) async fn answer(sources: &Sources<'_>, request: &HttpRequest) -> Result<BrowserAnswer, Error> {
    let signature = request.query_string_parameters.get("signature").map(String::as_str).unwrap_or_default();
    let run = match request.path().as_slice() {
        ["page", run] => open(sources.key, run, signature).await?,
        _ => None,
    };
    let row = match &run {
        Some(run) => RunRow::find(sources.store, run).await?,
        None => None,
    };
    let console = sources.console.zip(run.as_ref()).map(|(urls, run)| urls.run(run));
    let console = console.as_deref();
    let (status, html) = match row {
        None => (404, notice("This link is not valid", "Check that you copied the whole link.", None)),
        Some(RunRow { run, .. }) if !has_page(&run, sources.now) => {
            let next =
                format!("This link no longer shows the plan. The CLI still shows it: `plangate show {}`.", run.id);
            (410, notice("This link has expired", &next, console))
        }
        Some(RunRow { run, .. }) if find_shown_purge(sources.store, &run).await?.is_some() => (
            410,
            notice("This plan was purged", "An administrator has deleted it, because it showed a secret.", console),
        ),
        Some(RunRow { run, .. }) => match page(sources, &run, console).await? {
            Some(html) => (200, html),
            None => too_large(run.id.as_str(), console),
        },
    };
    let answer = BrowserAnswer::html(status, html, &POLICY).compressed_for(request);
    if answer.fits() {
        return Ok(answer);
    }
    let run = run.map_or(String::new(), |run| run.to_string());
    let (status, html) = too_large(&run, console);
    Ok(BrowserAnswer::html(status, html, &POLICY).compressed_for(request))
}

fn too_large(run: &str, console: Option<&str>) -> (u16, String) {
    let next = format!("The CLI can write the change to a file: `plangate show {run} --html FILE`.");
    (413, notice("This change is too large for a link", &next, console))
}

/// The page of a run. `None` if its projection is too large.
async fn page(sources: &Sources<'_>, run: &Run, console: Option<&str>) -> Result<Option<String>, Error> {
    let Some(stored) = run.projection.as_ref().map(|projection| &projection.object) else { return Ok(None) };
    if stored.bytes > PROJECTION_LIMIT {
        return Ok(None);
    }
    let bytes = projections::read(sources.objects, stored, PROJECTION_LIMIT).await?;
    let change = RedactedPlanView::parse(&bytes).map_err(projections::invalid)?.for_public();
    let limits = judged_limits(sources.store, run).await;
    let judgement = judgements::find(sources.objects, run).await;
    let waiting = waiting(sources.store, run, sources.now).await?;

    // A link is for one run, so the page has no comparison with others.
    let summary = &RunSummary::new(
        run,
        Some(&change),
        RunContext { judgement: judgement.as_deref(), limits, waiting, ..RunContext::default() },
    );
    let part = RunPart { summary, console, at: sources.now };
    let page =
        |overview| Page { heading: run.workspace_name(), run: Some(part), overview, projection: stored.digest }.html();
    Ok(summary.overview.as_ref().map(page))
}

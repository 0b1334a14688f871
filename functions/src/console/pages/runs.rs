//! All runs that the person is allowed to read, newest first, with filters.

use askama::Template;
use plangate_api::{Document, RunsAnswer};
use plangate_base::display::{capital, inert};
use plangate_base::ids::RunId;
use plangate_control::Error;
use plangate_overview::Severity;
use plangate_records::run::lifecycle::Status;

use super::run_lines::{RunLines, described};
use super::search::words;
use crate::api::document_list;
use crate::api::run_list::{self, Filter};
use crate::console::answers::{Answer, Area, Page};
use crate::console::request::Fields;
use crate::console::visit::Visit;

const PAGE_RUNS: usize = 50;
const DRIFT_FOUND: &str = "drift-found";

#[derive(Template)]
#[template(path = "runs.html")]
struct RunsPage<'a> {
    query: &'a Fields,
    workspaces: &'a [Document],
    /// What is wrong with the filter.
    problem: Option<&'static str>,
    runs: RunLines,
    /// The query of the next page.
    older: Option<String>,
}

pub(in crate::console) async fn page(visit: &Visit<'_>) -> Result<Answer, Error> {
    let Visit { api, caller, query, .. } = visit;
    let workspaces = document_list::workspaces(api, caller).await?;
    let filter = parse_filter(visit, &workspaces);
    let before: Option<RunId> = query.get("before").parse().ok();
    let page = match &filter {
        Ok(filter) => run_list::page(api, caller, filter, before.as_ref(), PAGE_RUNS).await?,
        Err(_) => RunsAnswer { runs: Vec::new(), cursor: None },
    };

    let runs = described(visit, page.runs).await;
    let content = RunsPage {
        query,
        workspaces: &workspaces,
        problem: filter.err(),
        runs: RunLines::new(runs, &workspaces, api.now),
        older: page.cursor.map(|cursor| query.query_with("before", &cursor)),
    };
    Ok(Page::of("Runs", Area::Runs, &content)?.into())
}

fn parse_filter(visit: &Visit<'_>, workspaces: &[Document]) -> Result<Filter, &'static str> {
    let given = |name| Some(visit.query.get(name)).filter(|value| !value.is_empty());
    let contributor = given("mine").map(|_| visit.caller.person().clone());
    let mut filter = Filter { contributor, words: words(visit.query.get("message")), ..Filter::default() };

    if let Some(text) = given("workspace") {
        let exact = workspaces.iter().find(|one| one.id == text || one.name() == text);
        let found = exact.or_else(|| workspaces.iter().find(|one| one.name().eq_ignore_ascii_case(text)));
        filter.workspace =
            Some(found.and_then(|one| one.id.parse().ok()).ok_or("No workspace that you can read has this name.")?);
    }
    if let Some(text) = given("status") {
        // A check that has found drift has the status of any plan-only run, but not its label.
        let is_drift = text == DRIFT_FOUND;
        let text = if is_drift { Status::Planned.as_str() } else { text };
        filter.has_found_drift = (text == Status::Planned.as_str()).then_some(is_drift);
        let is_meant = |status: &Status| status.as_str() == text || text == "open" && !status.is_terminal();
        filter.statuses = Status::ALL.iter().copied().filter(is_meant).collect();
        filter.statuses.first().ok_or("Choose a status from the list.")?;
    }
    if let Some(text) = given("severity") {
        filter.severity =
            Some(*Severity::ALL.iter().find(|one| one.code() == text).ok_or("Choose a severity from the list.")?);
    }
    Ok(filter)
}

/// Two statuses are usually shown like their neighbors, but a filter has to tell them apart.
fn status_label(status: Status) -> String {
    capital(if matches!(status, Status::Proposed | Status::Reviewing) { status.as_str() } else { status.in_words() })
}

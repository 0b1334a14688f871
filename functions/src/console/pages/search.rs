//! The search box: resources by address, id or ARN, and runs by message or headline. It reads only what the person may read.

use std::collections::BTreeMap;

use askama::Template;
use plangate_api::{Document, MOST_RUNS_OF_A_PAGE, RunsAnswer};
use plangate_base::display::inert;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_control::Error;
use plangate_control::workspaces::search_index::{self, Entry, Found};
use plangate_http::address::encoded;

use super::run_lines::{RunLines, described};
use crate::api::document_list;
use crate::api::resource::may_read_resources;
use crate::api::run_list::{self, Filter};
use crate::console::answers::{Answer, Area, Page};
use crate::console::visit::Visit;
use crate::console::words::Link;

const LISTED_RUNS: usize = 10;
const LISTED_WORKSPACES: usize = 10;
/// An ARN has at most this length.
const LONGEST_TEXT: usize = 2048;
const MOST_WORDS: usize = 10;

#[derive(Template)]
#[template(path = "search.html")]
struct SearchPage {
    text: String,
    /// `Err` has the reason why nothing was searched.
    results: Result<Results, &'static str>,
}

struct Results {
    workspaces: Vec<Link>,
    more_workspaces: usize,
    /// The list of all workspaces with these words.
    all_workspaces: String,
    resources: Vec<FoundResource>,
    total: usize,
    /// How many workspaces the person may read, but not their resources.
    closed: usize,
    /// The query that searches the remaining workspaces.
    further: Option<String>,
    runs: RunLines,
    /// How many of the runs that were found are not listed.
    more_runs: usize,
    /// Whether the search has ended before the oldest run.
    has_older_runs: bool,
    /// The list of all runs with these words.
    all_runs: String,
}

struct FoundResource {
    link: Link,
    workspace: Link,
    names: Vec<String>,
}

pub(in crate::console) async fn page(visit: &Visit<'_>) -> Result<Answer, Error> {
    let text = visit.query.get("q");
    let results = match text.split_whitespace().count() {
        0 => Err("Enter a part of a resource's address, id or ARN, or words from the message or a finding of a run."),
        words if words > MOST_WORDS || text.len() > LONGEST_TEXT => {
            Err("A search can have at most 10 words and 2,048 characters.")
        }
        _ => Ok(search(visit, text).await?),
    };
    Ok(Page::of("Search", Area::None, &SearchPage { text: inert(text), results })?.into())
}

async fn search(visit: &Visit<'_>, text: &str) -> Result<Results, Error> {
    let Visit { api, caller, query, .. } = visit;
    let workspaces = document_list::workspaces(api, caller).await?;
    let by_id: BTreeMap<WorkspaceId, &Document> =
        workspaces.iter().filter_map(|one| Some((one.id.parse().ok()?, one))).collect();
    let (open, closed): (Vec<_>, Vec<_>) = by_id.iter().partition(|(id, _)| may_read_resources(caller, id));

    // Another tool applies a workspace in side-by-side mode, so it publishes nothing.
    let after = query.get("after");
    let searched = open.into_iter().filter(|(id, one)| id.as_str() > after && one.spec.get("beside").is_none());
    let searched = Vec::from_iter(searched.map(|(id, _)| id.clone()));
    let Found { resources, total, stopped_at } = search_index::search(api.store, api.objects, &searched, text).await?;
    let resource = |(id, Entry { address, id: own_id, arn }): (WorkspaceId, Entry)| FoundResource {
        link: Link::resource(id.as_str(), &address),
        workspace: Link::workspace(id.as_str(), by_id.get(&id).map_or("", |one| one.name())),
        names: own_id.iter().filter(|own| Some(*own) != arn.as_ref()).chain(&arn).map(|name| inert(name)).collect(),
    };

    let filter = Filter { words: words(text), ..Filter::default() };
    let RunsAnswer { mut runs, cursor } = match text.parse::<RunId>() {
        Ok(id) => RunsAnswer { runs: run_list::with_ids(api, caller, [id].into()).await?, cursor: None },
        Err(_) => run_list::page(api, caller, &filter, None, MOST_RUNS_OF_A_PAGE).await?,
    };
    let more_runs = runs.len().saturating_sub(LISTED_RUNS);
    runs.truncate(LISTED_RUNS);

    let is_named = |one: &&Document| filter.words.iter().all(|word| one.name().to_lowercase().contains(word));
    let named = Vec::from_iter(workspaces.iter().filter(is_named));
    Ok(Results {
        workspaces: named.iter().take(LISTED_WORKSPACES).map(|one| Link::workspace(&one.id, one.name())).collect(),
        more_workspaces: named.len().saturating_sub(LISTED_WORKSPACES),
        all_workspaces: format!("/workspaces?search={}", encoded(text)),
        more_runs,
        has_older_runs: cursor.is_some(),
        resources: resources.into_iter().map(resource).collect(),
        total,
        closed: closed.len(),
        further: stopped_at.map(|last| query.query_with("after", last.as_str())),
        runs: RunLines::new(described(visit, runs).await, &workspaces, api.now),
        all_runs: format!("/runs?message={}", encoded(text)),
    })
}

/// The first words of a search, as [`Filter`] takes them.
pub(super) fn words(text: &str) -> Vec<String> {
    text.split_whitespace().take(MOST_WORDS).map(str::to_lowercase).collect()
}

//! All workspaces that the person may read, with search and filters: as a table, and in their order.

use std::collections::{BTreeMap, BTreeSet};

use askama::Template;
use askama::filters::HtmlSafe;
use plangate_api::{Document, LockStatus, WorkspaceStatus};
use plangate_base::display::inert;
use plangate_base::ids::RunId;
use plangate_base::time::Timestamp;
use plangate_control::Error;
use plangate_page::Time;
use plangate_records::run::Run;

use super::condition::ConditionBadge;
use super::drawing::Drawing;
use crate::api::{document_list, run_list};
use crate::console::answers::{Answer, Area, Page};
use crate::console::visit::Visit;
use crate::console::words::Link;

/// The rows of a page.
const ROWS: usize = 100;

type Condition = fn(&WorkspaceStatus) -> bool;

/// The filters: the value in the query, the label, and the condition.
const FILTERS: [(&str, &str, Condition); 6] = [
    ("failed", "Last apply failed", |status| status.failed_apply.is_some()),
    ("unapplied", "Never applied by plangate", |status| status.last_apply.is_none()),
    ("drifted", "Drifted", |status| status.drift.is_some()),
    ("locked", "Locked", |status| status.lock != LockStatus::Free),
    ("frozen", "Frozen", |status| !status.frozen.is_empty()),
    ("stops", "With stopped changes", |status| !status.stops.is_empty()),
];

/// The search, and the choice between the two views.
#[derive(Template)]
#[template(path = "workspace_search.html")]
struct Search {
    is_order: bool,
    text: String,
    only: String,
    /// The value and the label of each filter.
    filters: Vec<(&'static str, String)>,
    /// The search as a query.
    query: String,
    found: usize,
    total: usize,
}

impl HtmlSafe for Search {}

#[derive(Template)]
#[template(path = "workspaces.html")]
struct Table {
    search: Search,
    rows: Vec<Row>,
    /// The query of the next page.
    next: Option<String>,
}

#[derive(Template)]
#[template(path = "order.html")]
struct Order {
    search: Search,
    drawing: Drawing,
}

struct Row {
    link: Link,
    owner: String,
    condition: ConditionBadge,
    last_apply: Option<(RunId, Time)>,
    has_drifted: bool,
    drift_checked: Option<Time>,
}

/// The workspaces by name, with their status.
async fn all(visit: &Visit<'_>) -> Result<Vec<Document>, Error> {
    let mut workspaces = document_list::workspaces(visit.api, visit.caller).await?;
    document_list::add_status(visit.api, visit.caller, &mut workspaces).await?;
    workspaces.sort_by_cached_key(|one| one.name().to_lowercase());
    Ok(workspaces)
}

fn search<'a>(visit: &Visit<'_>, all: &'a [Document], is_order: bool) -> (Search, Vec<&'a Document>) {
    let (text, only) = (visit.query.get("search"), visit.query.get("only"));
    let words = text.to_lowercase();
    let has_words = |one: &&Document| {
        let names = format!("{} {} {} {}", one.name(), one.id, one.namespace, one.owner).to_lowercase();
        words.split_whitespace().all(|word| names.contains(word))
    };
    let mut found: Vec<&Document> = all.iter().filter(has_words).collect();
    let label = |(value, label, condition): &(&'static str, &str, Condition)| {
        (*value, format!("{label} ({})", found.iter().filter(|one| one.status.as_ref().is_some_and(condition)).count()))
    };
    let filters = FILTERS.iter().map(label).collect();
    if let Some((_, _, condition)) = FILTERS.iter().find(|(value, ..)| *value == only) {
        found.retain(|one| one.status.as_ref().is_some_and(condition));
    }
    let query = visit.query.query_with("skip", "");
    (
        Search {
            is_order,
            text: inert(text),
            only: only.to_owned(),
            filters,
            query,
            found: found.len(),
            total: all.len(),
        },
        found,
    )
}

pub(in crate::console) async fn list(visit: &Visit<'_>) -> Result<Answer, Error> {
    let all = all(visit).await?;
    let (search, found) = search(visit, &all, false);
    let skipped = visit.query.get("skip").parse().unwrap_or(0).min(found.len());
    let next = (skipped + ROWS < found.len()).then(|| visit.query.query_with("skip", &(skipped + ROWS).to_string()));
    let shown: Vec<&Document> = found.into_iter().skip(skipped).take(ROWS).collect();
    let ids: BTreeSet<RunId> = shown.iter().filter_map(|one| one.status.as_ref()?.last_apply.clone()).collect();
    let applies = run_list::with_ids(visit.api, visit.caller, ids).await?;
    let applies: BTreeMap<&str, &Run> = applies.iter().map(|view| (view.run.workspace.as_str(), &view.run)).collect();
    let rows = shown.iter().map(|one| row(one, applies.get(one.id.as_str()).copied(), visit.api.now)).collect();
    Ok(Page::of("Workspaces", Area::Workspaces, &Table { search, rows, next })?.into())
}

pub(in crate::console) async fn order(visit: &Visit<'_>) -> Result<Answer, Error> {
    let all = all(visit).await?;
    let (search, found) = search(visit, &all, true);
    Ok(Page::of(
        "Dependency order of workspaces",
        Area::Workspaces,
        &Order { search, drawing: Drawing::of(&all, &found) },
    )?
    .into())
}

fn row(workspace: &Document, last_apply: Option<&Run>, now: Timestamp) -> Row {
    let status = workspace.status.as_ref();
    Row {
        link: Link::workspace(&workspace.id, workspace.name()),
        owner: inert(&workspace.owner),
        last_apply: last_apply.map(|run| (run.id.clone(), Time::from_now(run.updated_at, now))),
        condition: ConditionBadge::new(workspace),
        has_drifted: status.is_some_and(|status| status.drift.is_some()),
        drift_checked: status.and_then(|status| status.drift_checked_at).map(|at| Time::from_now(at, now)),
    }
}

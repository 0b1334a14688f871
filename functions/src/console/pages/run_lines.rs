//! Runs in a list.

use std::collections::{BTreeMap, BTreeSet};

use askama::Template;
use askama::filters::HtmlSafe;
use futures_util::future::join_all;
use plangate_api::{Document, MOST_RUNS_OF_A_PAGE, RunView};
use plangate_base::display::inert;
use plangate_base::ids::RunId;
use plangate_base::time::Timestamp;
use plangate_control::Error;
use plangate_control::console_urls::ConsoleUrls;
use plangate_control::documents::find_workspace;
use plangate_control::runs::judgements;
use plangate_overview::{TopFinding, VerdictLine};
use plangate_page::{Badge, FindingLine, Time, VerdictBar};
use plangate_records::run::change_counts::ChangeCounts;
use plangate_records::run::lifecycle::Status;

use super::checklist::ChecklistBar;
use super::run_facts::{has_seen_outside_write, telling_verdict};
use crate::api::run_list::{self, Filter};
use crate::console::visit::Visit;
use crate::console::words::{Link, title};

/// The most judgements that are read for one list, and the most projections of older runs.
const MOST_JUDGEMENTS: usize = 100;
const MOST_READ: usize = 25;

/// The newest runs with one of these statuses, from at most `pages` pages of the API, and whether there are more.
pub(super) async fn newest(
    visit: &Visit<'_>,
    statuses: Vec<Status>,
    pages: usize,
) -> Result<(Vec<RunView>, bool), Error> {
    let filter = Filter { statuses, ..Filter::default() };
    let (mut runs, mut before) = (Vec::new(), None::<RunId>);
    for _ in 0..pages {
        let page = run_list::page(visit.api, visit.caller, &filter, before.as_ref(), MOST_RUNS_OF_A_PAGE).await?;
        runs.extend(page.runs);
        before = page.cursor.and_then(|cursor| cursor.parse().ok());
        if before.is_none() {
            break;
        }
    }
    Ok((runs, before.is_some()))
}

/// A run with its gravest finding.
pub(super) struct Ranked {
    pub(super) view: RunView,
    gravest: Option<TopFinding>,
    verdict: Option<VerdictLine>,
}

impl From<RunView> for Ranked {
    /// The finding has the words of the record.
    fn from(view: RunView) -> Self {
        Self { gravest: view.top_finding(None), verdict: None, view }
    }
}

/// The runs by their gravest finding, with an urgent one before its equals.
pub(super) async fn by_gravity(visit: &Visit<'_>, runs: Vec<RunView>) -> Vec<Ranked> {
    let rank = |one: &Ranked| (TopFinding::rank(one.gravest.as_ref()), one.view.run.urgent().is_none());
    let mut ranked: Vec<Ranked> = runs.into_iter().map(Ranked::from).collect();
    ranked.sort_by_key(rank);
    describe_first(visit, &mut ranked).await;
    ranked.sort_by_key(rank);
    ranked
}

/// The runs in their order, the first with their judgements.
pub(super) async fn described(visit: &Visit<'_>, runs: Vec<RunView>) -> Vec<Ranked> {
    let mut runs = Vec::from_iter(runs.into_iter().map(Ranked::from));
    describe_first(visit, &mut runs).await;
    runs
}

/// Any other run keeps the words of its record: a list decides nothing.
async fn describe_first(visit: &Visit<'_>, runs: &mut [Ranked]) {
    add_workspace_names(visit, runs).await;

    let objects = visit.api.objects;
    judgements::add_briefs(objects, runs.iter_mut().take(MOST_JUDGEMENTS).map(|one| &mut one.view).collect()).await;

    let (stored, older): (Vec<_>, Vec<_>) = runs.iter_mut().partition(|one| one.view.judgement.is_some());
    let older = older.into_iter().filter(|one| one.view.is_worth_describing(one.gravest.as_ref())).take(MOST_READ);
    let described = Vec::from_iter(stored.into_iter().chain(older));
    let all = join_all(Vec::from_iter(described.iter().map(|one| judgements::for_list(objects, &one.view)))).await;
    for (one, judgement) in described.into_iter().zip(all) {
        (one.gravest, one.verdict) = (TopFinding::new(&judgement), Some(judgement.verdict));
    }
}

/// A run that has ended before its plan has no name of its workspace, which may be deleted by now.
async fn add_workspace_names(visit: &Visit<'_>, runs: &mut [Ranked]) {
    let lacks_name = |view: &RunView| view.run.pinned.is_none() && view.run.status == Status::Canceled;
    let ids = runs.iter().filter(|one| lacks_name(&one.view)).map(|one| one.view.run.workspace.clone());
    for id in BTreeSet::from_iter(ids) {
        let name = find_workspace(visit.api.store, &id).await.ok().flatten().map(|spec| spec.name);
        for one in runs.iter_mut().filter(|one| one.view.run.workspace == id) {
            one.view.workspace_name.clone_from(&name);
        }
    }
}

#[derive(Template)]
#[template(path = "run_lines.html")]
pub(super) struct RunLines {
    lines: Vec<RunLine>,
}

impl HtmlSafe for RunLines {}

struct RunLine {
    id: RunId,
    path: String,
    title: String,
    is_urgent: bool,
    is_frozen: bool,
    status: Badge,
    workspace: Option<Link>,
    /// The name of a workspace that has no page any more.
    deleted_workspace: Option<String>,
    has_seen_outside_write: bool,
    pull_request: Option<Link>,
    proposer: String,
    proposed: Time,
    counts: Option<ChangeCounts>,
    finding: Option<FindingLine>,
    verdict: Option<VerdictBar>,
    missing_approvals: Option<String>,
    expires: Option<Time>,
}

impl RunLines {
    /// `workspaces` are all that the person may read.
    pub(super) fn new(runs: impl IntoIterator<Item = Ranked>, workspaces: &[Document], now: Timestamp) -> Self {
        let names: BTreeMap<&str, &str> = workspaces.iter().map(|one| (one.id.as_str(), one.name())).collect();
        let line = |Ranked { view, gravest, verdict }: Ranked| {
            let run = &view.run;
            let waits = run.status == Status::AwaitingApproval;
            let workspace = names.get_key_value(run.workspace.as_str()).map(|(id, name)| Link::workspace(id, name));
            let last_name = || inert(view.workspace_name.as_deref().unwrap_or(run.workspace_name()));
            RunLine {
                id: run.id.clone(),
                path: ConsoleUrls::RELATIVE.run(&run.id),
                title: title(run),
                is_urgent: run.urgent().is_some(),
                is_frozen: !view.frozen.is_empty(),
                status: ChecklistBar::of_run(&view).badge,
                deleted_workspace: workspace.is_none().then(last_name),
                workspace,
                has_seen_outside_write: has_seen_outside_write(run),
                pull_request: Link::pull_request_of(run),
                proposer: run.listed_author(),
                proposed: Time::from_now(run.proposed_at, now),
                counts: run.change_counts(),
                finding: gravest.as_ref().map(FindingLine::new),
                verdict: verdict.and_then(|verdict| telling_verdict(run, verdict)).map(VerdictBar::small),
                missing_approvals: (!view.missing_approvals.is_empty())
                    .then(|| view.run.missing_in_words(&view.missing_approvals).replace('`', "")),
                expires: if waits { run.plan.as_ref().map(|plan| Time::from_now(plan.expires_at, now)) } else { None },
            }
        };
        Self { lines: runs.into_iter().map(line).collect() }
    }

    /// For the page of one workspace, which the lines need not name.
    pub(super) fn of_workspace(runs: Vec<Ranked>, now: Timestamp) -> Self {
        let lines = Self::new(runs, &[], now).lines.into_iter();
        Self { lines: lines.map(|line| RunLine { deleted_workspace: None, ..line }).collect() }
    }

    /// Makes all links lead to pages that the visit reaches.
    pub(super) fn within(mut self, visit: &Visit<'_>) -> Self {
        if !visit.is_review() {
            return self;
        }
        for line in &mut self.lines {
            line.path = visit.run_path(&line.id);
            line.workspace = line.workspace.take().map(|link| Link { path: line.path.clone(), ..link });
            line.pull_request = None;
        }
        self
    }

    pub(super) const fn len(&self) -> usize {
        self.lines.len()
    }

    pub(super) const fn is_empty(&self) -> bool {
        self.lines.is_empty()
    }
}

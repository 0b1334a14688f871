//! The runs of one pull request or review link, with equal changes shown once. A person who has signed in gets one form for all of them.

use std::collections::BTreeMap;

use askama::Template;
use futures_util::future::try_join_all;
use plangate_api::{Heading, RunView, UnfinishedApply};
use plangate_base::digest::Digest;
use plangate_base::display::{capital, inert, list_some};
use plangate_base::ids::RunId;
use plangate_base::purpose::PullRequestId;
use plangate_control::Error;
use plangate_control::access::not_permitted;
use plangate_control::pull_requests::checklists::Checklists;
use plangate_overview::{GroupSummary, RunSummary};
use plangate_page::{Badge, ContextFacts, Findings, GroupedDiff, ResourceLinks, VerdictBar};
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_redacted_plan::RedactedPlanView;

use super::change::{self, RedactedPlan};
use super::checklist::ChecklistBar;
use super::offer::Offer;
use super::pull_request_runs;
use super::run_facts::is_approved_by;
use super::run_lines::{Ranked, RunLines, by_gravity};
use crate::api::reading::run_view;
use crate::api::{document_list, run_list};
use crate::console::answers::{Answer, Area, Page};
use crate::console::decide::{MAX_CONCURRENT_RUNS, MOST_RUNS};
use crate::console::visit::Visit;
use crate::console::words::title;

/// The most bytes of all projections on the page.
const PROJECTIONS_LIMIT: u64 = 4_000_000;
const MAX_NAMED_WORKSPACES: usize = 3;

#[derive(Template)]
#[template(path = "pull_request.html")]
struct PullRequestPage<'a> {
    visit: &'a Visit<'a>,
    /// The runs that verify migrated states have none.
    id: Option<PullRequestId>,
    heading: String,
    checklist: Option<ChecklistBar>,
    /// The workspaces whose runs are in progress with the reader's approval.
    approved: String,
    /// Sentences about what has taken the change back, and about what failed applies have done.
    notices: Vec<String>,
    /// How many runs are queued, planning or applying.
    in_progress: usize,
    group: &'a GroupSummary,
    findings: Findings<'a>,
    diffs: Vec<GroupedDiff<'a>>,
    context: ContextFacts<'a>,
    shown: Vec<Shown<'a>>,
    failed: RunLines,
    /// The other runs whose change is not on the page.
    others: RunLines,
}

/// A run whose change is on the page.
struct Shown<'a> {
    summary: RunSummary<'a>,
    projection: Option<Digest>,
    offer: Offer,
    badge: Badge,
}

impl PullRequestPage<'_> {
    fn decidable(&self) -> usize {
        self.shown.iter().filter(|one| matches!(one.offer, Offer::Decide { .. })).count()
    }

    fn can_approve(&self) -> bool {
        self.shown.iter().any(|one| one.offer.can_approve())
    }

    /// Whether no approval on this page starts an apply.
    fn awaits_merge(&self) -> bool {
        let mut decidable = self.shown.iter().filter(|one| matches!(one.offer, Offer::Decide { .. }));
        decidable.all(|one| one.summary.run.awaits_merge())
    }

    fn can_renew(&self) -> bool {
        self.shown.iter().any(|one| matches!(one.offer, Offer::Renew { .. }))
    }

    /// The workspaces in which an approval has to accept critical findings.
    fn critical_workspaces(&self) -> String {
        let critical = self.shown.iter().filter(|one| matches!(one.offer, Offer::Decide { critical: 1.., .. }));
        list_some(critical.map(|one| &one.summary.workspace), MAX_NAMED_WORKSPACES)
    }
}

pub(in crate::console) async fn page(visit: &Visit<'_>) -> Result<Answer, Error> {
    let (repository, number) = (visit.query.get("repository").parse(), visit.query.get("number").parse());
    let (Ok(repository), Ok(number)) = (repository, number) else { return Err(not_permitted().into()) };
    let id = PullRequestId { repository, number };
    let stored = Checklists::load(visit.api.store, &id).await?;
    let runs = pull_request_runs::find(visit, &id, &stored, visit.query.get("run").parse().ok()).await?;
    of_runs(visit, Some(id), &stored, runs).await
}

/// The page of a review link that covers several `runs`.
pub(in crate::console) async fn review(visit: &Visit<'_>, runs: &[RunId]) -> Result<Answer, Error> {
    let mut runs = run_list::with_ids(visit.api, visit.caller, runs.iter().cloned().collect()).await?;
    runs.sort_by(|one, other| one.run.workspace_name().cmp(other.run.workspace_name()));
    let first = runs.first().map(|view| &view.run).filter(|run| run.pull_request().is_some() || run.awaits_merge());
    let id = first.and_then(Run::pull_request_id);
    let stored = match &id {
        Some(id) => Checklists::load(visit.api.store, id).await?,
        None => Checklists::default(),
    };
    of_runs(visit, id, &stored, runs).await
}

async fn of_runs(
    visit: &Visit<'_>,
    id: Option<PullRequestId>,
    stored: &Checklists,
    runs: Vec<RunView>,
) -> Result<Answer, Error> {
    let title = title(&runs.first().ok_or_else(not_permitted)?.run);
    let in_progress = runs
        .iter()
        .filter(|view| !view.run.status.is_terminal() && view.run.status != Status::AwaitingApproval)
        .count();

    let checklist = id.as_ref().map(|_| checklist_bar(stored, &runs));
    let earlier_applies = runs.iter().filter_map(|RunView { run, .. }| {
        let clause = UnfinishedApply::describe(stored.unfinished(run), Some(&run.id))?;
        Some(format!("{} in {}.", capital(&clause), inert(run.workspace_name())))
    });
    let notices = endings(stored, &runs).into_iter().chain(earlier_applies).collect();

    let (ids, others) = choose(visit, stored, by_gravity(visit, runs).await);
    let mut loaded = Vec::new();
    for ids in ids.chunks(MAX_CONCURRENT_RUNS) {
        loaded.extend(try_join_all(ids.iter().map(|id| load(visit, id))).await?);
    }
    let plans = loaded.iter().map(|run| run.projection.as_ref().map(RedactedPlan::view).transpose());
    let plans = plans.collect::<Result<Vec<_>, _>>()?;
    let mut shown = Vec::new();
    for some in Vec::from_iter(loaded.iter().zip(&plans)).chunks(MAX_CONCURRENT_RUNS) {
        shown.extend(try_join_all(some.iter().map(|(run, plan)| show(visit, run, plan.as_ref()))).await?);
    }

    let mut group = GroupSummary::new(&Vec::from_iter(shown.iter().map(|one| &one.summary)));
    group.facts.retain(|fact| fact.needs_attention() || fact.text != title);
    let all = loaded.iter().map(|one| &one.view.run).chain(others.iter().map(|one| &one.view.run));
    let approved = all.filter(|run| is_approved_by(run, visit.caller.person())).map(|run| inert(run.workspace_name()));
    let approved = list_some(approved, MAX_NAMED_WORKSPACES);
    let workspaces = document_list::workspaces(visit.api, visit.caller).await?;
    let (failed, others): (Vec<_>, Vec<_>) = others.into_iter().partition(|one| one.view.run.status == Status::Failed);
    // An address can be in several sections, and has its finding only in those of some runs.
    let mut links = ResourceLinks::default();
    let links_of_sections = Vec::from_iter(group.sections.iter().enumerate().map(|(position, section)| {
        let runs = section.runs.iter().filter_map(|run| shown.get(*run));
        links
            .add_diff(
                &Vec::from_iter(runs.clone().flat_map(|run| run.summary.facts.clone())),
                &section.overview,
                position,
            )
            .with_verdicts(runs.map(|run| &run.summary.judgement))
    }));
    let diffs =
        group.sections.iter().zip(&links_of_sections).map(|(section, links)| GroupedDiff::new(section).linked(links));
    let mut content = PullRequestPage {
        visit,
        heading: id.as_ref().map_or_else(|| title.clone(), |id| format!("#{}: {title}", id.number)),
        id,
        checklist,
        approved,
        notices,
        in_progress,
        group: &group,
        findings: Findings::new(&group.facts).linked(&links),
        diffs: diffs.collect(),
        context: ContextFacts::new(&group.facts),
        shown,
        failed: RunLines::new(failed, &workspaces, visit.api.now).within(visit),
        others: RunLines::new(others, &workspaces, visit.api.now).within(visit),
    };
    if content.can_approve()
        && let Some(checklist) = &mut content.checklist
    {
        checklist.lead_to_form(visit.caller.person());
    }

    let mut page = Page::of(&content.heading, Area::Runs, &content)?;
    // A page never changes while a person decides on it, and one with plans is too costly to read every few seconds.
    page.is_live = in_progress > 0 && content.shown.is_empty();
    visit.note_shown(&mut page, content.shown.iter().map(|one| (&one.summary, one.projection)));
    Ok(page.into())
}

fn checklist_bar(stored: &Checklists, runs: &[RunView]) -> ChecklistBar {
    let of_workspace = |view: &RunView| stored.of_workspace(&view.run).cloned().unwrap_or_else(|| view.to_checklist());
    let each: Vec<_> = runs.iter().map(|view| (view.run.workspace_name(), of_workspace(view))).collect();
    let (heading, checklist) = Heading::with_checklist(&each);
    ChecklistBar::with_heading(&checklist, &heading.beside(stored.unshown(runs.iter().map(|view| &view.run))))
}

/// Says where the change was taken back, in the words of the comment.
fn endings(stored: &Checklists, runs: &[RunView]) -> Vec<String> {
    let mut by_clause = BTreeMap::<&str, Vec<_>>::new();
    for RunView { run, .. } in runs {
        if let Some(clause) = stored.ending(run) {
            by_clause.entry(clause).or_default().push(inert(run.workspace_name()));
        }
    }
    let sentences = by_clause.into_iter().map(|(clause, names)| {
        format!("{} in {}.", capital(&inert(clause)), list_some(names.iter(), MAX_NAMED_WORKSPACES))
    });
    sentences.collect()
}

/// Separates the runs whose change is shown. Those that wait for this person get the room first.
fn choose(visit: &Visit<'_>, stored: &Checklists, mut runs: Vec<Ranked>) -> (Vec<RunId>, Vec<Ranked>) {
    let is_done = runs.iter().all(|one| one.view.run.has_succeeded());
    let is_wanted = |run: &Run| match run.status {
        // Its diff would read as what the pull request has done, or is going to do.
        _ if stored.ending(run).is_some() => false,
        // It is the plan of the pull request, also for those who have approved it.
        _ if run.collects_approvals() => true,
        Status::AwaitingApproval => !run.agreed().any(|name| name == visit.caller.person().as_str()),
        Status::Expired => run.renewed_as.is_none(),
        Status::Planned => true,
        Status::Applied => is_done,
        _ => false,
    };
    runs.sort_by_key(|one| one.view.run.status != Status::AwaitingApproval);

    let mut shown = Vec::new();
    let mut room = PROJECTIONS_LIMIT;
    runs.retain(|Ranked { view, .. }| {
        let bytes = view.projection_bytes().unwrap_or(0);
        let is_shown = is_wanted(&view.run) && shown.len() < MOST_RUNS && bytes <= room;
        if is_shown {
            room -= bytes;
            shown.push(view.run.id.clone());
        }
        !is_shown
    });
    (shown, runs)
}

/// What is read for a shown run.
struct LoadedRun {
    view: RunView,
    projection: Option<RedactedPlan>,
}

async fn load(visit: &Visit<'_>, id: &RunId) -> Result<LoadedRun, Error> {
    let view = run_view(visit.api, visit.caller, id.as_str()).await?;
    Ok(LoadedRun { projection: RedactedPlan::read(visit, &view).await?, view })
}

async fn show<'a>(
    visit: &Visit<'_>,
    run: &'a LoadedRun,
    plan: Option<&'a RedactedPlanView<'a>>,
) -> Result<Shown<'a>, Error> {
    let summary = change::summarize(&run.view, plan);
    let projection = run.projection.as_ref().map(|projection| projection.digest);
    let offer = Offer::of(visit, &run.view, &summary, projection).await?;
    Ok(Shown { summary, projection, offer, badge: ChecklistBar::of_run(&run.view).badge })
}

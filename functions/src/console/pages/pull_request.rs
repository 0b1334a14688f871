//! The runs of one pull request, with one form for all that are shown.

use std::collections::{BTreeMap, BTreeSet};

use askama::Template;
use futures_util::future::try_join_all;
use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_base::purpose::PullRequestId;
use plangate_base::types::Kind;
use plangate_control::Error;
use plangate_control::access::not_permitted;
use plangate_control::pull_requests::records;
use plangate_overview::GroupSummary;
use plangate_page::parts::{self, Markup};
use plangate_records::run::lifecycle::Status;
use plangate_wire::RunView;

use super::change::{self, Projection};
use super::offer::Offer;
use super::run_lines::{Ranked, RunLines, by_gravity, newest};
use super::words::{Badge, title};
use crate::api::reading::run_view;
use crate::api::{document_list, run_list};
use crate::console::answers::{Answer, Area, Page};
use crate::console::decide::{MAX_CONCURRENT_RUNS, MOST_RUNS};
use crate::console::visit::Visit;

/// The most bytes of all projections on the page.
const PROJECTIONS_LIMIT: u64 = 4_000_000;

#[derive(Template)]
#[template(path = "pull_request.html")]
struct PullRequestPage {
    id: PullRequestId,
    title: String,
    /// The first screen of all shown runs.
    facts: Markup,
    diffs: Vec<Markup>,
    shown: Vec<Shown>,
    /// The runs that need no decision, or for whose change the page has no room.
    others: RunLines,
}

/// A run that waits for a decision, or can be renewed.
struct Shown {
    id: RunId,
    workspace: String,
    badge: Badge,
    tally: String,
    projection: Option<Digest>,
    offer: Offer,
}

impl PullRequestPage {
    fn can_decide(&self) -> bool {
        self.shown.iter().any(|one| matches!(one.offer, Offer::Decide { .. }))
    }

    fn can_renew(&self) -> bool {
        self.shown.iter().any(|one| matches!(one.offer, Offer::Renew { .. }))
    }
}

pub(in crate::console) async fn page(visit: &Visit<'_>) -> Result<Answer, Error> {
    let (repository, number) = (visit.query.get("repository").parse(), visit.query.get("number").parse());
    let (Ok(repository), Ok(number)) = (repository, number) else { return Err(not_permitted().into()) };
    let id = PullRequestId { repository, number };
    let runs = by_gravity(visit, runs_of(visit, &id).await?).await;
    let title = title(&runs.first().ok_or_else(not_permitted)?.view.run);

    let (mut shown, mut others, mut room) = (Vec::new(), Vec::<Ranked>::new(), PROJECTIONS_LIMIT);
    for ranked in runs {
        let run = &ranked.view.run;
        let has_room = shown.len() < MOST_RUNS && ranked.view.projection_bytes().unwrap_or(0) <= room;
        let has_approved = run.agreed().any(|name| name == visit.caller.person().as_str());
        let waits = run.status == Status::AwaitingApproval && !has_approved;
        if has_room && (waits || run.status == Status::Expired && run.renewed_as.is_none()) {
            room -= ranked.view.projection_bytes().unwrap_or(0);
            shown.push(run.id.clone());
        } else {
            others.push(ranked);
        }
    }

    let mut loaded = Vec::new();
    for ids in shown.chunks(MAX_CONCURRENT_RUNS) {
        loaded.extend(try_join_all(ids.iter().map(|id| load(visit, id))).await?);
    }
    let (group, shown) = summarize(loaded)?;
    let facts = parts::facts(&group.facts);
    let diffs = group.sections.iter().map(parts::diff_section).collect();

    let workspaces = document_list::workspaces(visit.api, visit.caller).await?;
    let content =
        PullRequestPage { id, title, facts, diffs, shown, others: RunLines::new(others, &workspaces, visit.api.now) };
    Ok(Page::of(&format!("#{number}: {}", content.title), Area::Waiting, &content)?.into())
}

/// In each workspace, the open runs of the pull request or else its newest one. The record of the pull request lacks those of `repo propose`.
async fn runs_of(visit: &Visit<'_>, id: &PullRequestId) -> Result<Vec<RunView>, Error> {
    let recorded: BTreeSet<RunId> = records::find(visit.api.store, id).await?.runs.into_values().collect();
    let mut all = run_list::with_ids(visit.api, visit.caller, recorded).await?;
    all.extend(newest(visit, vec![Status::AwaitingApproval], 10).await?.0);
    all.extend(newest(visit, Vec::new(), 2).await?.0);
    all.retain(|view| {
        view.run.kind == Kind::Applicable && view.run.pull_request_id().is_some_and(|own| own.is_same(id))
    });
    let by_id: BTreeMap<RunId, RunView> = all.into_iter().map(|view| (view.run.id.clone(), view)).collect();
    let mut seen = BTreeSet::new();
    let newest_first = by_id.into_values().rev();
    Ok(newest_first.filter(|view| seen.insert(view.run.workspace.clone()) || !view.run.status.is_terminal()).collect())
}

/// What is read for a shown run.
struct LoadedRun {
    view: RunView,
    projection: Option<Projection>,
    offer: Offer,
}

async fn load(visit: &Visit<'_>, id: &RunId) -> Result<LoadedRun, Error> {
    let view = run_view(visit.api, visit.caller, id.as_str()).await?;
    let projection = Projection::read(visit, &view).await?;
    let offer = Offer::of(visit, &view, projection.as_ref().map(|projection| projection.digest)).await?;
    Ok(LoadedRun { view, projection, offer })
}

fn summarize(runs: Vec<LoadedRun>) -> Result<(GroupSummary, Vec<Shown>), Error> {
    let plans = runs.iter().map(|run| run.projection.as_ref().map(Projection::view).transpose());
    let plans = plans.collect::<Result<Vec<_>, _>>()?;
    let summaries =
        Vec::from_iter(runs.iter().zip(&plans).map(|(run, plan)| change::summarize(&run.view, plan.as_ref())));
    let group = GroupSummary::new(&Vec::from_iter(&summaries));
    let labels = Vec::from_iter(summaries.into_iter().map(|summary| (summary.tally(), summary.workspace)));
    drop(plans);

    let shown = runs.into_iter().zip(labels).map(|(LoadedRun { view, projection, offer }, (tally, workspace))| Shown {
        badge: Badge::of(&view.run),
        id: view.run.id,
        workspace,
        tally,
        projection: projection.map(|projection| projection.digest),
        offer,
    });
    Ok((group, shown.collect()))
}

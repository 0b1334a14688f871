//! A run: why it failed, its findings, its diff, and what the person can do.

use askama::Template;
use plangate_base::digest::Digest;
use plangate_base::display::inert;
use plangate_base::ids::RunId;
use plangate_control::Error;
use plangate_control::console_urls::ConsoleUrls;
use plangate_overview::{FactKind, RunSummary};
use plangate_page::{Badge, ContextFacts, Diff, Findings, PolicySettings, Prose, ResourceLinks, Time};
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_wire::RunView;

use super::change::{self, Projection};
use super::failure::Failure;
use super::next_steps::NextSteps;
use super::offer::Offer;
use super::phase_log::PhaseLog;
use super::progress::Progress;
use super::timeline::{self, Moment};
use super::words::{Link, title};
use crate::api::reading::run_view;
use crate::console::answers::{Answer, Area, Page};
use crate::console::visit::Visit;

#[derive(Template)]
#[template(path = "run.html")]
struct RunPage<'a> {
    run: &'a Run,
    summary: &'a RunSummary<'a>,
    title: String,
    proposed: Time,
    expires: Option<Time>,
    workspace: Link,
    pull_request: Option<Link>,
    related: Vec<Link>,
    failure: Option<Failure>,
    progress: Option<Progress>,
    findings: Findings<'a>,
    diff: Option<Diff<'a>>,
    /// The redacted plan that the diff comes from.
    digest: Option<Digest>,
    offer: Offer,
    steps: NextSteps,
    comparisons: Vec<Prose>,
    context: ContextFacts<'a>,
    timeline: Vec<Moment>,
}

pub(in crate::console) async fn page(visit: &Visit<'_>, id: &str) -> Result<Answer, Error> {
    let view = run_view(visit.api, visit.caller, id).await?;
    let run = &view.run;
    let projection = Projection::read(visit, &view).await?;
    let digest = projection.as_ref().map(|projection| projection.digest);
    let plan = projection.as_ref().map(Projection::view).transpose()?;
    let log = PhaseLog::read(visit, run).await?;

    let mut summary = change::summarize(&view, plan.as_ref());
    let title = title(run);
    let comparisons = summary.facts.extract_if(.., |fact| fact.kind == FactKind::Comparison);
    let comparisons = comparisons.flat_map(|fact| [fact.text, fact.detail]).map(|text| Prose::new(&text)).collect();
    // The heading and the diff have these.
    summary.facts.retain(|fact| {
        fact.needs_attention() || fact.text != title && !matches!(fact.kind, FactKind::Highlight | FactKind::Proposer)
    });
    let links =
        summary.overview.as_ref().map(|overview| ResourceLinks::new(&summary.facts, overview)).unwrap_or_default();

    let name = view.workspace_name.as_deref().unwrap_or(run.workspace_name());
    let content = RunPage {
        run,
        summary: &summary,
        title,
        proposed: Time::from_now(run.proposed_at, visit.api.now),
        expires: run.plan.as_ref().map(|plan| Time::from_now(plan.expires_at, visit.api.now)),
        workspace: Link::workspace(run.workspace.as_str(), name),
        pull_request: Link::pull_request_of(run),
        related: related(&view),
        failure: Failure::new(visit, run, log.as_ref()),
        progress: plan.as_ref().and_then(|plan| Progress::of(run, plan, log.as_ref())),
        findings: Findings::new(&summary.facts).linked(&links),
        diff: summary.overview.as_ref().map(|overview| Diff::new(overview).linked(&links)),
        digest,
        offer: Offer::of(visit, &view, &summary, digest).await?,
        steps: NextSteps::for_run(visit, &view)?,
        comparisons,
        context: ContextFacts::new(&summary.facts),
        timeline: timeline::of(visit, run).await?,
    };

    let mut page = Page::of(&format!("{name}: {}", content.title), Area::Runs, &content)?;
    // A page never changes while a person decides on it.
    page.is_live = !run.status.is_terminal() && run.status != Status::AwaitingApproval;
    Ok(page.into())
}

/// The runs that this one waits for, and its renewal.
fn related(view: &RunView) -> Vec<Link> {
    let link = |run: &RunId, text: &str| Link { path: ConsoleUrls::RELATIVE.run(run), text: inert(text) };
    let holder = view.queue.as_ref().and_then(|queue| queue.holder.as_ref());

    let mut related =
        Vec::from_iter(view.run.renewed_as.as_ref().map(|renewal| link(renewal, "The run that renews this one")));
    related.extend(holder.map(|holder| link(&holder.run, "The run that holds the lock")));
    related
        .extend(view.run.awaited().iter().map(|earlier| link(&earlier.run, &format!("The run of {}", earlier.name))));
    related
}

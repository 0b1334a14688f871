//! A run: why it failed, its findings, its diff, and what the person can do.

use askama::Template;
use plangate_api::{RunView, Step};
use plangate_base::digest::Digest;
use plangate_base::display::{capital, inert};
use plangate_base::ids::RunId;
use plangate_base::types::Phase;
use plangate_control::Error;
use plangate_control::console_urls::ConsoleUrls;
use plangate_overview::{FactKind, RunSummary};
use plangate_page::{ContextFacts, Diff, Findings, PolicySettings, Prose, ResourceLinks, Time, VerdictBar};
use plangate_records::run::Run;
use plangate_records::run::engine_log::failed_phase;
use plangate_records::run::lifecycle::Status;
use plangate_records::settings::grant::Action;
use plangate_redacted_plan::RedactedPlanView;

use super::change::{self, RedactedPlan};
use super::checklist::ChecklistBar;
use super::failure::Failure;
use super::log::is_growing;
use super::log_access::LogAccess;
use super::next_steps::NextSteps;
use super::offer::Offer;
use super::phase_log::PhaseLog;
use super::progress::Progress;
use super::run_facts::{is_approved_by, telling_verdict};
use super::timeline::{self, Moment};
use crate::api::reading::run_view;
use crate::console::answers::{Answer, Area, Page};
use crate::console::visit::Visit;
use crate::console::words::{Link, name, title};

#[derive(Template)]
#[template(path = "run.html")]
struct RunPage<'a> {
    visit: &'a Visit<'a>,
    run: &'a Run,
    summary: &'a RunSummary<'a>,
    title: String,
    checklist: ChecklistBar,
    /// Whether the reader's approval has not reached the checklist of the pull request yet.
    awaits_checklist: bool,
    is_approved_by_reader: bool,
    proposed: Time,
    expires: Option<Time>,
    workspace: Link,
    verdict: Option<VerdictBar>,
    findings: Findings<'a>,
    diff: Option<Diff<'a>>,
    is_purged: bool,
    /// The redacted plan that the diff comes from.
    digest: Option<Digest>,
    offer: Offer,
    comparisons: Vec<Prose>,
    context: ContextFacts<'a>,
    record: Record,
}

/// All but the plan and its decision. A review link gets none of it.
#[derive(Default)]
struct Record {
    pull_request: Option<Link>,
    related: Vec<Link>,
    failure: Option<Failure>,
    rejection: Option<Rejection>,
    progress: Option<Progress>,
    /// The end of the log that grows, or why it is not shown.
    tail: Option<(Phase, Result<String, Prose>)>,
    logs: Vec<Phase>,
    steps: NextSteps,
    timeline: Vec<Moment>,
}

impl Record {
    async fn read(
        visit: &Visit<'_>,
        view: &RunView,
        plan: Option<&RedactedPlanView<'_>>,
        checklist: &mut ChecklistBar,
    ) -> Result<Self, Error> {
        let run = &view.run;
        let log = match shown_phase(visit, run) {
            Some(phase) => Some(PhaseLog::read(visit, run, phase, None).await?),
            None => None,
        };
        let shows_errors =
            log.as_ref().is_some_and(|log| failed_phase(run) == Some(log.phase) && !log.errors().0.is_empty());
        let leads_to_errors = shows_errors && checklist.lead_to_errors();

        Ok(Self {
            pull_request: Link::pull_request_of(run),
            related: related(view),
            failure: Failure::new(view, log.as_ref(), view.checklist.is_some() && !leads_to_errors),
            rejection: rejection(view),
            tail: log
                .as_ref()
                .filter(|log| visit.enabled.logs && is_growing(run, log.phase))
                .and_then(|log| tail(run, log)),
            logs: linked_logs(visit, run),
            progress: plan.and_then(|plan| Progress::of(visit, run, plan, log.as_ref())),
            steps: NextSteps::for_run(visit, view).await,
            timeline: timeline::of(visit, run).await?,
        })
    }
}

struct Rejection {
    by: String,
    reason: Option<String>,
    /// The next step, unless the checklist of its pull request is shown.
    remedy: Option<String>,
}

pub(in crate::console) async fn page(visit: &Visit<'_>, id: &str) -> Result<Answer, Error> {
    let view = run_view(visit.api, visit.caller, id).await?;
    let run = &view.run;
    let projection = RedactedPlan::read(visit, &view).await?;
    let digest = projection.as_ref().map(|projection| projection.digest);
    let plan = projection.as_ref().map(RedactedPlan::view).transpose()?;

    let mut summary = change::summarize(&view, plan.as_ref());
    let title = title(run);
    let comparisons = summary.facts.extract_if(.., |fact| fact.kind == FactKind::Comparison);
    let comparisons = comparisons.flat_map(|fact| [fact.text, fact.detail]).map(|text| Prose::new(&text)).collect();
    // The heading has these.
    summary.facts.retain(|fact| fact.needs_attention() || fact.text != title && fact.kind != FactKind::Proposer);
    let links = summary
        .overview
        .as_ref()
        .map(|overview| ResourceLinks::new(&summary.facts, overview).with_verdicts([&summary.judgement]))
        .unwrap_or_default();

    let name = view.workspace_name.as_deref().unwrap_or(run.workspace_name());
    let is_approved_by_reader = is_approved_by(run, visit.caller.person());
    let mut content = RunPage {
        visit,
        run,
        summary: &summary,
        title,
        checklist: ChecklistBar::of_run(&view),
        awaits_checklist: is_approved_by_reader && run.collects_approvals() && view.checklist.is_none(),
        is_approved_by_reader,
        verdict: summary.verdict().and_then(|verdict| telling_verdict(run, verdict)).map(VerdictBar::new),
        proposed: Time::from_now(run.proposed_at, visit.api.now),
        expires: run.plan.as_ref().map(|plan| Time::from_now(plan.expires_at, visit.api.now)),
        workspace: Link::workspace(run.workspace.as_str(), name),
        findings: Findings::new(&summary.facts).linked(&links),
        is_purged: view.is_shown_purged(),
        diff: summary.overview.as_ref().map(|overview| Diff::new(overview).linked(&links)),
        digest,
        offer: Offer::of(visit, &view, &summary, digest).await?,
        comparisons,
        context: ContextFacts::new(&summary.facts),
        record: Record::default(),
    };
    if content.offer.can_approve() {
        content.checklist.lead_to_form(visit.caller.person());
    }
    if !visit.is_review() {
        content.record = Box::pin(Record::read(visit, &view, plan.as_ref(), &mut content.checklist)).await?;
    }

    let mut page = Page::of(&format!("{name}: {}", content.title), Area::Runs, &content)?;
    // A page never changes while a person decides on it.
    page.is_live = content.awaits_checklist || (!run.status.is_terminal() && run.status != Status::AwaitingApproval);
    visit.note_shown(&mut page, [(&summary, digest)]);
    Ok(page.into())
}

/// The phase whose log has something for the page.
fn shown_phase(visit: &Visit<'_>, run: &Run) -> Option<Phase> {
    let is_planning = run.status == Status::Planning && !run.has_merged_plan();
    let planning = (visit.enabled.logs && is_planning).then_some(Phase::Plan);
    run.apply.as_ref().map(|_| Phase::Apply).or(failed_phase(run)).or(planning)
}

fn tail(run: &Run, log: &PhaseLog) -> Option<(Phase, Result<String, Prose>)> {
    let text = log.obstacle(run).map_or_else(|| Ok(log.tail_text()), |why| Err(Prose::new(&why)));
    (log.access != LogAccess::NotPermitted).then_some((log.phase, text))
}

fn linked_logs(visit: &Visit<'_>, run: &Run) -> Vec<Phase> {
    let phases = [(Phase::Plan, run.plan_order.is_some()), (Phase::Apply, run.apply.is_some())];
    let may_read = visit.enabled.logs && visit.caller.may(Action::ReadLogs, Some(&run.workspace));
    phases.into_iter().filter(|(_, has_begun)| *has_begun && may_read).map(|(phase, _)| phase).collect()
}

fn rejection(view: &RunView) -> Option<Rejection> {
    let (by, reason) = view.run.rejection()?;
    let remedy = if view.checklist.is_none() { view.to_checklist().first_open().map(Step::to_item) } else { None };
    Some(Rejection { by: name(by).to_owned(), reason: reason.map(inert), remedy })
}

/// The runs that this one waits for, its renewal, and the outdated plan that it replaces.
fn related(view: &RunView) -> Vec<Link> {
    let link = |run: &RunId, text: &str| Link { path: ConsoleUrls::RELATIVE.run(run), text: inert(text) };
    let holder = view.queue.as_ref().and_then(|queue| queue.holder.as_ref());

    let run = &view.run;
    let later =
        if run.fresh_run().is_some() { "The run that plans this change again" } else { "The run that renews this one" };
    let outdated = run.pull_request().filter(|source| source.outdated.is_some()).and_then(|one| one.reviewed.as_ref());
    let recheck = run.recheck.as_ref().or_else(|| run.on_merge.as_ref()?.recheck.as_ref());

    let mut related = Vec::from_iter(run.renewed_as.as_ref().map(|renewal| link(renewal, later)));
    related.extend(outdated.map(|earlier| link(earlier, "The outdated plan of the pull request")));
    related.extend(recheck.map(|check| link(check, "The run that checks whether this plan is still current")));
    related.extend(holder.map(|holder| link(&holder.run, "The run that holds the lock")));
    related
        .extend(view.run.awaited().iter().map(|earlier| link(&earlier.run, &format!("The run of {}", earlier.name))));
    related
}

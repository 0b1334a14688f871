//! The page behind Slack's See why: the errors of a failed run, what its apply has done, and its log. It has no form.

use askama::Template;
use plangate_base::display::capital;
use plangate_base::ids::RunId;
use plangate_base::types::Phase;
use plangate_control::Error;
use plangate_records::run::Run;
use plangate_records::run::engine_log::failed_phase;

use super::change::RedactedPlan;
use super::checklist::ChecklistBar;
use super::failure::Failure;
use super::phase_log::PhaseLog;
use super::progress::Progress;
use crate::api::reading::run_view;
use crate::api::run_list;
use crate::console::answers::{Answer, Area, Page};
use crate::console::visit::Visit;
use crate::console::words::{Link, title};

#[derive(Template)]
#[template(path = "failure_link.html")]
struct FailurePage<'a> {
    visit: &'a Visit<'a>,
    run: &'a Run,
    workspace: &'a str,
    title: String,
    /// The other failed runs of the link.
    others: Vec<Link>,
    checklist: ChecklistBar,
    failure: Option<Failure>,
    progress: Option<Progress>,
    log: Option<LogText>,
}

/// One page of a log.
struct LogText {
    phase: Phase,
    text: String,
    page: usize,
    pages: usize,
}

/// `all` are the runs of the link, and `id` is one of them.
pub(in crate::console) async fn page(visit: &Visit<'_>, id: &RunId, all: &[RunId]) -> Result<Answer, Error> {
    let view = run_view(visit.api, visit.caller, id.as_str()).await?;
    let run = &view.run;
    let phase = failed_phase(run).unwrap_or(if run.apply.is_some() { Phase::Apply } else { Phase::Plan });
    let log = PhaseLog::read(visit, run, phase, visit.query.get("page").parse().ok().filter(|page| *page > 0)).await?;
    let projection = if run.apply.is_some() { RedactedPlan::read(visit, &view).await? } else { None };
    let plan = projection.as_ref().map(RedactedPlan::view).transpose()?;

    let others =
        run_list::with_ids(visit.api, visit.caller, all.iter().filter(|other| *other != id).cloned().collect()).await?;
    let others = others
        .iter()
        .map(|other| Link { path: visit.run_path(&other.run.id), text: other.run.workspace_name().to_owned() });
    let (page, pages) = log.position();
    let mut checklist = ChecklistBar::new(&view.to_checklist());
    let leads_to_errors = checklist.lead_to_errors();
    let content = FailurePage {
        visit,
        run,
        workspace: view.workspace_name.as_deref().unwrap_or(run.workspace_name()),
        title: title(run),
        others: others.collect(),
        checklist,
        failure: Failure::new(&view, Some(&log), !leads_to_errors),
        progress: plan.as_ref().and_then(|plan| Progress::of(visit, run, plan, Some(&log))),
        log: (pages > 0).then(|| LogText { phase, text: log.page_text(), page, pages }),
    };
    Ok(Page::of(&format!("{}: {}", content.workspace, content.title), Area::None, &content)?.into())
}

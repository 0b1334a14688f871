//! The redacted log of a plan or an apply, page by page. The last page follows a log that still grows.

use askama::Template;
use plangate_api::ErrorCode;
use plangate_base::display::capital;
use plangate_base::types::Phase;
use plangate_control::{Error, Refusal};
use plangate_page::{Badge, Prose};
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_records::settings::grant::Action;

use super::phase_log::PhaseLog;
use crate::api::reading::readable;
use crate::console::answers::{Answer, Area, Page};
use crate::console::visit::Visit;
use crate::console::words::{Link, title};

#[derive(Template)]
#[template(path = "log.html")]
struct LogPage<'a> {
    run: &'a Run,
    workspace: Link,
    title: String,
    phase: Phase,
    obstacle: Option<Prose>,
    text: String,
    page: usize,
    pages: usize,
    is_cut: bool,
    is_growing: bool,
}

pub(in crate::console) async fn page(visit: &Visit<'_>, id: &str, phase: &str) -> Result<Answer, Error> {
    let phase: Phase =
        phase.parse().map_err(|_| Refusal::new(ErrorCode::NoSuchRoute, "the console has no such page"))?;
    let run = readable(visit.api, visit.caller, id, Action::Read).await?;
    visit.caller.require(Action::ReadLogs, Some(&run.workspace))?;

    let wanted = visit.query.get("page").parse().ok().filter(|page| *page > 0);
    let log = PhaseLog::read(visit, &run, phase, wanted).await?;
    let (page, pages) = log.position();
    let content = LogPage {
        run: &run,
        workspace: Link::workspace(run.workspace.as_str(), run.workspace_name()),
        title: title(&run),
        phase,
        obstacle: log.obstacle(&run).map(|why| Prose::new(&why)),
        text: log.page_text(),
        page,
        pages,
        is_cut: pages > 0 && !log.is_whole,
        is_growing: is_growing(&run, phase) && wanted.is_none(),
    };

    let mut page = Page::of(&format!("{} log: {}", capital(&phase.to_string()), content.title), Area::Runs, &content)?;
    page.is_live = content.is_growing;
    Ok(page.into())
}

/// Whether the task of a phase is running, or about to.
pub(super) const fn is_growing(run: &Run, phase: Phase) -> bool {
    match phase {
        Phase::Plan => matches!(run.status, Status::Proposed | Status::Queued | Status::Planning),
        Phase::Apply => matches!(run.status, Status::Approved | Status::Applying),
    }
}

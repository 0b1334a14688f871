//! The progress of an apply. The log only selects among the addresses of the projection, and gives numbers: none of its text is shown (`R29`).

use askama::Template;
use askama::filters::HtmlSafe;
use plangate_base::display::inert;
use plangate_base::types::Phase;
use plangate_control::Error;
use plangate_control::ports::objects::log_part_key;
use plangate_control::runs::phase_logs::PART_LIMIT;
use plangate_plan::actions::Actions;
use plangate_projection::ProjectionView;
use plangate_records::config::grant::Action;
use plangate_records::protocol::log_parts::names_next_part;
use plangate_records::run::Run;
use plangate_records::run::engine_log::{ApplyProgress, Outcome, ResourceProgress};
use plangate_records::run::wording::State;

use super::words::Badge;
use crate::console::visit::Visit;

/// The most pages of a live log that are read. Each has up to a megabyte.
const LIVE_PAGES: usize = 20;
/// The most resources that are listed.
const LISTED: usize = 500;

#[derive(Template)]
#[template(path = "progress.html")]
pub(super) struct Progress {
    /// Why the list is missing or may be wrong.
    remark: Option<&'static str>,
    rows: Vec<Row>,
    done: usize,
    total: usize,
}

impl HtmlSafe for Progress {}

struct Row {
    address: String,
    action: String,
    state: Option<Badge>,
    seconds: Option<u32>,
}

impl Progress {
    /// `None` if the run has no apply that changes resources.
    pub(super) async fn of(visit: &Visit<'_>, run: &Run, planned: &ProjectionView<'_>) -> Result<Option<Self>, Error> {
        let has_ended = run.status.is_terminal();
        if run.apply.is_none() || ApplyProgress::default().resources(planned, has_ended).is_empty() {
            return Ok(None);
        }
        let without_list = |remark| Self { remark: Some(remark), rows: Vec::new(), done: 0, total: 0 };
        if !visit.caller.may(Action::ReadLogs, Some(&run.workspace)) {
            return Ok(Some(without_list("The progress of each resource needs the action read-logs.")));
        }
        let Some(log) = read_log(visit, run).await? else {
            return Ok(Some(without_list("The log is too long for this page. The command plangate log has it.")));
        };
        let mut resources = log.resources(planned, has_ended);
        if has_ended && resources.iter().all(|one| one.outcome == Outcome::NotBegun) {
            return Ok(Some(without_list("The log names no resource.")));
        }
        // What is wrong comes first, then what is happening.
        resources.sort_by_key(|one| match one.outcome {
            Outcome::Failed | Outcome::OnlyDestroyed | Outcome::OnlyCreated | Outcome::Unclear => 0,
            Outcome::InProgress => 1,
            Outcome::NotBegun => 2,
            Outcome::Done => 3,
        });
        Ok(Some(Self {
            remark: None,
            rows: resources.iter().take(LISTED).map(row).collect(),
            done: resources.iter().filter(|one| one.outcome == Outcome::Done).count(),
            total: resources.len(),
        }))
    }
}

/// Reads the archived log, or else the live one. `None` if it is too long.
async fn read_log(visit: &Visit<'_>, run: &Run) -> Result<Option<ApplyProgress>, Error> {
    let mut progress = ApplyProgress::default();
    let key = log_part_key(&run.workspace, &run.id, Phase::Apply, 1);
    if let Some(object) = visit.api.objects.get(&key, None, PART_LIMIT).await? {
        let text = String::from_utf8_lossy(&object.bytes).into_owned();
        let is_whole = !text.lines().next_back().is_some_and(names_next_part);
        progress.read(&[text]);
        return Ok(is_whole.then_some(progress));
    }
    let mut from = None;
    for _ in 0..LIVE_PAGES {
        let page = visit.api.logs.page(&run.id, Phase::Apply, from.as_deref()).await?;
        progress.read(&page.lines);
        if page.next.is_none() || page.next == from {
            return Ok(Some(progress));
        }
        from = page.next;
    }
    Ok(None)
}

fn row(resource: &ResourceProgress<'_>) -> Row {
    let state = match resource.outcome {
        Outcome::NotBegun => None,
        Outcome::InProgress => Some((State::Running, "in progress")),
        Outcome::Done => Some((State::Passed, "done")),
        Outcome::Failed => Some((State::Failed, "failed")),
        Outcome::OnlyDestroyed => Some((State::Failed, "destroyed, not created")),
        Outcome::OnlyCreated => Some((State::Failed, "created, the old one remains")),
        Outcome::Unclear => Some((State::Waiting, "unclear")),
    };
    let action = match resource.actions {
        Actions::Delete => "destroy".to_owned(),
        Actions::Update => "change".to_owned(),
        Actions::DeleteThenCreate | Actions::CreateThenDelete => "replace".to_owned(),
        other => inert(&other.names().join(", ")),
    };
    Row {
        address: inert(resource.address),
        action,
        state: state.map(|(state, text)| Badge::new(state, text)),
        seconds: resource.seconds,
    }
}

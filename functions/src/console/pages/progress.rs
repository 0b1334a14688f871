//! The progress of an apply. The log only selects among the addresses of the projection, and gives numbers: none of its text is shown (`R29`).

use askama::Template;
use askama::filters::HtmlSafe;
use plangate_base::display::inert;
use plangate_base::ids::WorkspaceId;
use plangate_page::Badge;
use plangate_plan::actions::Actions;
use plangate_plan::address::is_managed;
use plangate_records::run::Run;
use plangate_records::run::engine_log::{ApplyProgress, Outcome, ResourceProgress};
use plangate_records::run::wording::State;
use plangate_redacted_plan::RedactedPlanView;

use super::log_access::LogAccess;
use super::phase_log::PhaseLog;
use crate::api::resource::may_read_resources;
use crate::console::visit::{Entry, Visit};
use crate::console::words::Link;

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
    /// The page of the resource, for a person who may read it.
    path: Option<String>,
    action: String,
    state: Option<Badge>,
    seconds: Option<u32>,
}

impl Progress {
    /// `None` if the run has no apply that changes resources.
    pub(super) fn of(
        visit: &Visit<'_>,
        run: &Run,
        planned: &RedactedPlanView<'_>,
        log: Option<&PhaseLog>,
    ) -> Option<Self> {
        let has_ended = run.status.is_terminal();
        if run.apply.is_none() || ApplyProgress::default().resources(planned, has_ended).is_empty() {
            return None;
        }
        let without_list = |remark| Self { remark: Some(remark), rows: Vec::new(), done: 0, total: 0 };
        let Some(log) = log.filter(|log| log.access != LogAccess::NotPermitted) else {
            return Some(without_list("To see the progress of each resource, you need the read-logs permission."));
        };
        if !log.is_whole {
            return Some(without_list("The log is too long for this page. Read it with the command plangate log."));
        }
        let mut resources = log.progress.resources(planned, has_ended);
        if has_ended && resources.iter().all(|one| one.outcome == Outcome::NotBegun) {
            return Some(without_list("The log does not mention any resource."));
        }
        // What is wrong comes first, then what is happening.
        resources.sort_by_key(|one| match one.outcome {
            Outcome::Failed | Outcome::OnlyDestroyed | Outcome::OnlyCreated | Outcome::Unclear => 0,
            Outcome::InProgress => 1,
            Outcome::NotBegun => 2,
            Outcome::Done => 3,
        });
        let can_browse = has_ended && matches!(visit.entry, Entry::SignedIn(_));
        let linked = Some(&run.workspace).filter(|workspace| can_browse && may_read_resources(visit.caller, workspace));
        Some(Self {
            remark: None,
            rows: resources.iter().take(LISTED).map(|resource| row(resource, linked)).collect(),
            done: resources.iter().filter(|one| one.outcome == Outcome::Done).count(),
            total: resources.len(),
        })
    }
}

fn row(resource: &ResourceProgress<'_>, linked: Option<&WorkspaceId>) -> Row {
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
    let path = match linked {
        Some(workspace) if is_managed(resource.address) => {
            Some(Link::resource(workspace.as_str(), resource.address).path)
        }
        _ => None,
    };
    Row {
        address: inert(resource.address),
        path,
        action,
        state: state.map(|(state, text)| Badge::new(state, text)),
        seconds: resource.seconds,
    }
}

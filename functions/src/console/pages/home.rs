//! Inbox: the runs that this person can approve, what needs attention, and what is in progress.

use std::collections::BTreeMap;

use askama::Template;
use plangate_api::{Document, RunView};
use plangate_base::ids::DocumentId;
use plangate_control::Error;
use plangate_control::access::Caller;
use plangate_control::documents::groups_of;
use plangate_control::sessions::{Session, SignedInAs};
use plangate_records::run::Run;
use plangate_records::run::approval_rights::{ApprovalRights, Approver};
use plangate_records::run::lifecycle::Status;
use plangate_records::settings::grant::Action;
use plangate_records::settings::workspace::WorkspaceSpec;
use serde::Deserialize as _;

use super::pending_changes::{self, PendingChange};
use super::problems::Problems;
use super::run_lines::{RunLines, by_gravity, described, newest};
use crate::api::document_list;
use crate::console::answers::{Answer, Area, Page};
use crate::console::visit::{Entry, Visit};
use crate::console::words::Link;

/// The most pages of waiting runs. A workspace has at most one such run, besides those of open pull requests.
const WAITING_PAGES: usize = 20;
/// The most runs in progress that are listed.
const IN_PROGRESS: usize = 50;

#[derive(Template)]
#[template(path = "home.html")]
struct Home {
    is_guest: bool,
    workspaces: usize,
    waiting: RunLines,
    /// The pull requests with several of these runs, each with their number.
    pull_requests: Vec<(Link, usize)>,
    changes: Vec<PendingChange>,
    /// The changes of the configuration that the person has asked for.
    own_changes: Vec<PendingChange>,
    problems: Problems,
    open: RunLines,
    /// How many further open runs were read.
    unlisted: usize,
    /// Whether there are open runs that were not even read.
    has_unread: bool,
}

pub(in crate::console) async fn page(visit: &Visit<'_>) -> Result<Answer, Error> {
    let (api, caller) = (visit.api, visit.caller);
    let mut workspaces = document_list::workspaces(api, caller).await?;
    document_list::add_status(api, caller, &mut workspaces).await?;
    let (undecided, has_more_waiting) = newest(visit, vec![Status::AwaitingApproval], WAITING_PAGES).await?;
    let is_moving = |status: &Status| *status != Status::AwaitingApproval && !status.is_terminal();
    let (moving, has_more_moving) = newest(visit, Status::ALL.iter().copied().filter(is_moving).collect(), 1).await?;
    let problems = Problems::for_inbox(visit, &workspaces, &[undecided.as_slice(), &moving].concat()).await;

    let groups = groups_of(api.store, caller.person()).await?;
    let by_id: BTreeMap<&str, &Document> = workspaces.iter().map(|one| (one.id.as_str(), one)).collect();
    let is_mine = |view: &RunView| {
        by_id
            .get(view.run.workspace.as_str())
            .is_some_and(|workspace| can_approve(caller, &groups, workspace, &view.run))
    };
    let (mine, mut open): (Vec<_>, Vec<_>) = undecided.into_iter().partition(is_mine);
    open.extend(moving);
    // Open pull requests can be many, and must not push an apply off the page.
    open.sort_by_key(|view| view.run.awaits_merge());
    let (own_changes, changes) =
        pending_changes::waiting(visit, &workspaces).await?.into_iter().partition(|change| change.is_own);
    let home = Home {
        is_guest: matches!(visit.entry, Entry::SignedIn(Session { identity: SignedInAs::Guest { .. }, .. })),
        workspaces: workspaces.len(),
        pull_requests: pull_requests(&mine),
        waiting: RunLines::new(by_gravity(visit, mine).await, &workspaces, api.now),
        changes,
        own_changes,
        problems,
        unlisted: open.len().saturating_sub(IN_PROGRESS),
        has_unread: has_more_waiting || has_more_moving,
        open: RunLines::new(described(visit, open.into_iter().take(IN_PROGRESS).collect()).await, &workspaces, api.now),
    };
    Ok(Page::of("Inbox", Area::Waiting, &home)?.into())
}

/// Whether the caller's approval would bring a waiting run further.
fn can_approve(caller: &Caller, groups: &[DocumentId], workspace: &Document, run: &Run) -> bool {
    let is_frozen = workspace.status.as_ref().is_some_and(|status| !status.frozen.is_empty());
    let settings = WorkspaceSpec::deserialize(&workspace.spec).ok();
    let is_awaited = ApprovalRights::of(run, settings.as_ref()).awaits(Approver::human(caller.person()), groups);
    caller.may(Action::Approve, Some(&run.workspace)) && is_awaited && !is_frozen
}

fn pull_requests(runs: &[RunView]) -> Vec<(Link, usize)> {
    let mut found: BTreeMap<String, (Link, usize)> = BTreeMap::new();
    for id in runs.iter().filter_map(|view| view.run.listed_pull_request()) {
        found.entry(id.to_string().to_ascii_lowercase()).or_insert_with(|| (Link::pull_request(&id), 0)).1 += 1;
    }
    found.into_values().filter(|(_, runs)| *runs > 1).collect()
}

//! Finds the runs of a pull request.

use std::collections::{BTreeMap, BTreeSet};

use plangate_api::RunView;
use plangate_base::ids::RunId;
use plangate_base::purpose::PullRequestId;
use plangate_control::Error;
use plangate_control::pull_requests::checklists::Checklists;
use plangate_control::pull_requests::records;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;

use super::run_lines::newest;
use crate::api::run_list;
use crate::console::visit::Visit;

const MAX_WAITING_PAGES: usize = 10;
const MAX_RECENT_PAGES: usize = 2;

/// Returns the newest run of each readable workspace, and applicable runs that are still open.
pub(super) async fn find(
    visit: &Visit<'_>,
    id: &PullRequestId,
    checklists: &Checklists,
    linked_from: Option<RunId>,
) -> Result<Vec<RunView>, Error> {
    let record = records::find(visit.api.store, id).await?;
    let rejected: BTreeSet<&RunId> = checklists.rejected_runs().map(|(run, _)| run).collect();
    let recorded: BTreeSet<RunId> =
        record.shown_runs().map(|(_, run)| run).chain(rejected.iter().copied()).cloned().collect();
    let mut all =
        run_list::with_ids(visit.api, visit.caller, recorded.iter().cloned().chain(linked_from).collect()).await?;
    // The record lacks the runs of `repo propose`, and there is none without a connection to the forge.
    all.extend(newest(visit, vec![Status::AwaitingApproval], MAX_WAITING_PAGES).await?.0);
    all.extend(newest(visit, Vec::new(), MAX_RECENT_PAGES).await?.0);

    let belongs =
        |run: &Run| recorded.contains(&run.id) || run.listed_pull_request().is_some_and(|own| own.is_same(id));
    let by_id: BTreeMap<RunId, RunView> =
        all.into_iter().filter(|view| belongs(&view.run)).map(|view| (view.run.id.clone(), view)).collect();

    // The plan of an older commit shows what the pull request may no longer change.
    let commit = by_id.values().next_back().and_then(|view| view.run.commit().cloned());
    let is_current = |run: &Run| {
        !run.is_preview() || recorded.contains(&run.id) || recorded.is_empty() && run.commit() == commit.as_ref()
    };

    let mut seen = BTreeSet::new();
    let mut runs = Vec::from_iter(by_id.into_values().rev().filter(|view| is_current(&view.run)));
    // A rejected run says more than a later plan of the same change.
    let with_rejection: BTreeSet<_> = checklists.rejected_runs().map(|(_, workspace)| workspace).collect();
    runs.retain(|RunView { run, .. }| {
        !run.is_preview() || rejected.contains(&run.id) || !with_rejection.contains(&run.workspace)
    });
    runs.retain(|RunView { run, .. }| {
        seen.insert(run.workspace.clone()) || !run.is_preview() && !run.status.is_terminal()
    });
    runs.sort_by(|one, other| one.run.workspace_name().cmp(other.run.workspace_name()));
    Ok(runs)
}

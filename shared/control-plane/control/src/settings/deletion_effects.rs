//! What the deletion of a workspace ends, and what it leaves.

use plangate_api::{CanceledRun, WorkspaceDeletion};
use plangate_base::ids::WorkspaceId;
use plangate_plan::address::is_data_source;
use plangate_records::run::Run;
use plangate_records::settings::grant::Action;

use crate::access::Caller;
use crate::context::StepContext;
use crate::documents::find_workspace;
use crate::error::Error;
use crate::runs::open_runs;
use crate::table::rows::RunRow;
use crate::workspaces::inventory;
use crate::workspaces::state_tracker::StateTrackerRow;

/// Reads the effects, before the deletion. `None` if there is no such workspace.
pub async fn of_workspace(
    context: &StepContext<'_>,
    caller: &Caller,
    workspace: &WorkspaceId,
) -> Result<Option<WorkspaceDeletion>, Error> {
    let StepContext { store, objects, .. } = *context;
    let Some(spec) = find_workspace(store, workspace).await? else { return Ok(None) };
    let may_read = caller.may(Action::Read, Some(workspace));
    let canceled = |run: Run| CanceledRun {
        title: if may_read { run.title().map(str::to_owned) } else { None },
        destroys: run.options.destroy && !run.is_preview(),
        status: run.status,
        run: run.id,
    };
    let open = open_runs::of_workspace(store, workspace).await?.into_iter().map(|row| row.run);
    let canceled_runs = open.filter(|run| !run.status.is_terminal()).map(canceled).collect();

    let tracker = StateTrackerRow::load(store, workspace).await?.tracker;
    // Only an apply publishes an inventory, so a plan has to count a state that plangate has not written.
    let last_seen = match &tracker.seen {
        Some(seen) if tracker.unsettled.is_none() => RunRow::find(store, &seen.run).await?,
        _ => None,
    };
    let plan = last_seen.and_then(|row| row.run.plan).filter(|plan| tracker.has_seen(&plan.state));
    if let Some(remaining) = plan.and_then(|plan| plan.state_resources) {
        return Ok(Some(WorkspaceDeletion {
            canceled_runs,
            remaining_resources: Some(remaining),
            is_count_outdated: false,
        }));
    }

    let Some(published) = inventory::read(objects, workspace).await? else {
        // A state that is not in plangate's bucket can exist although no plan has read it.
        let is_elsewhere = spec.backend.is_some() || spec.beside.is_some() || spec.old_state.is_some();
        let has_no_state =
            tracker.seen_digest().is_none() && tracker.unsettled.is_none() && (tracker.starts_empty || !is_elsewhere);
        let remaining_resources = has_no_state.then_some(0);
        return Ok(Some(WorkspaceDeletion { canceled_runs, remaining_resources, is_count_outdated: false }));
    };

    let publisher = RunRow::find(store, &published.run).await?.map(|row| row.run);
    let counted = publisher.as_ref().and_then(|run| run.applied_state().or(run.plan.as_ref().map(|plan| &plan.state)));
    let is_current = counted.is_some_and(|state| tracker.has_seen(state)) && tracker.unsettled.is_none();
    let remaining = published.resources.iter().filter(|resource| !is_data_source(&resource.address)).count();
    Ok(Some(WorkspaceDeletion {
        canceled_runs,
        remaining_resources: Some(remaining as u64),
        is_count_outdated: !is_current,
    }))
}

//! Reads what an [`Adviser`] has to know about a run or a workspace.

use std::collections::BTreeMap;

use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_records::advice::{Adviser, NextStep, Possible};
use plangate_records::config::workspace::WorkspaceSpec;
use plangate_records::failure::FailureReason;
use plangate_records::pull_request::Unapplied;
use plangate_records::run::Run;
use plangate_records::run::drift::DriftStatus;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::lock::LockState;
use plangate_wire::{UnappliedMerge, WorkspaceStatus};

use crate::access::Caller;
use crate::error::Error;
use crate::ports::store::Store;
use crate::pull_requests::records::followed;
use crate::renewals;
use crate::table::rows::{ChainRow, LockRow, RunRow};
use crate::workspaces::apply_history::ApplyHistory;
use crate::workspaces::last_applied::last_applied;
use crate::workspaces::workspace_overview::{self, can_roll_back, last_applicable};

/// The adviser for `caller` in a workspace.
#[must_use]
pub fn adviser<'a>(caller: &'a Caller, workspace: &'a WorkspaceId, spec: &'a WorkspaceSpec) -> Adviser<'a> {
    Adviser::of(workspace, spec).for_reader(Some(caller.person()), |action| caller.may(action, Some(workspace)))
}

/// The next steps of a run that has ended badly, has found drift, or is urgent and waits for the lock. Other runs cause no request.
///
/// # Errors
/// The table does not answer.
pub async fn next_steps(
    store: &dyn Store,
    adviser: &Adviser<'_>,
    run: &Run,
    now: Timestamp,
) -> Result<Vec<NextStep>, Error> {
    if matches!(run.status, Status::Proposed | Status::Queued) && run.urgent().is_some() && run.awaited().is_empty() {
        let LockState::Held { run: holder } = LockRow::load(store, &run.workspace).await?.lock.lock else {
            return Ok(Vec::new());
        };
        let holder = RunRow::load(store, &holder).await?.run;
        let is_in_the_way = holder.id != run.id && holder.urgent().is_none() && !run.cancels_waiting();
        let steps = adviser.urgent_behind(&holder.id, holder.status, &holder.proposer.person);
        return Ok(if is_in_the_way { steps } else { Vec::new() });
    }
    if matches!(run.drift, Some(DriftStatus::Found { .. } | DriftStatus::Standing { .. })) {
        let current = last_applied(store, &run.workspace).await?;
        let checked = current.filter(|current| run.derived_from.as_ref() == Some(&current.id));
        return Ok(checked.map(|current| adviser.drift_found(run, &current)).unwrap_or_default());
    }
    let mut possible = Possible { renewal: renewals::is_possible(store, run, now).await?, rollback: false };
    if run.failure.as_ref().is_some_and(|failure| failure.reason == FailureReason::ApplyErrored) {
        let is_latest = ApplyHistory::load(store, &run.workspace).await?.latest() == Some(&run.id);
        possible.rollback = is_latest && can_roll_back(run, last_applied(store, &run.workspace).await?.as_ref());
    }
    Ok(adviser.after(run, possible))
}

/// The status of each workspace. One whose lock cannot be read is left out.
///
/// # Errors
/// The table does not answer.
pub async fn statuses(
    store: &dyn Store,
    caller: &Caller,
    workspaces: &[WorkspaceId],
) -> Result<BTreeMap<WorkspaceId, WorkspaceStatus>, Error> {
    let mut statuses = workspace_overview::statuses(store, caller, workspaces).await?;
    let mut records = followed(store).await?;
    records.sort_by_key(|(record, _)| record.newest.as_ref().map(|newest| newest.since));
    for (record, _) in records {
        for (workspace, why) in record.unapplied.iter().filter(|(_, why)| **why != Unapplied::InProgress {}) {
            if let (Some(status), Some(run)) = (statuses.get_mut(workspace), record.runs.get(workspace)) {
                let merge = UnappliedMerge { pull_request: record.id.clone(), run: run.clone(), why: why.clone() };
                status.unapplied.push(merge);
            }
        }
    }
    for (workspace, status) in &mut statuses {
        if let Some(failed) = &status.failed_apply
            && is_made_good(store, workspace, failed).await?
        {
            status.failed_apply = None;
        }
        let expired = status.last_run.iter().filter(|last| last.status == Status::Expired).map(|last| &last.id);
        for id in expired.chain(status.unapplied.iter().map(|merge| &merge.run)) {
            if let Some(row) = RunRow::find(store, id).await?
                && renewals::is_possible(store, &row.run, caller.identified_at()).await?
            {
                status.renewable = Some(row.run.id);
                break;
            }
        }
    }
    Ok(statuses)
}

/// Whether a run after the `failed` apply has found that the infrastructure matches its configuration.
async fn is_made_good(store: &dyn Store, workspace: &WorkspaceId, failed: &RunId) -> Result<bool, Error> {
    let last = last_applicable(&mut ChainRow::of_workspace(store, workspace).await?);
    let Some(last) = last.filter(|last| last > failed) else { return Ok(false) };
    let run = RunRow::load(store, &last).await?.run;
    Ok(run.status == Status::NoChanges && run.options.is_default())
}

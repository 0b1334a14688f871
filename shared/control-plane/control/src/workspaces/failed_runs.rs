//! Whether the failure of a workspace's last run is a problem, and whether an approver can clear it.
//!
//! A clean drift check clears nothing: it plans the applied configuration, and says nothing about the one that has failed.

use plangate_base::ids::{RunId, WorkspaceId};
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;

use super::dismissal_history::DismissalHistory;
use super::workspace_overview::{last_applicable, last_run};
use crate::error::Error;
use crate::ports::store::Store;
use crate::pull_requests::records;
use crate::table::rows::{ChainRow, RunRow};

/// Whether the last run is a plan that its pull request shows, or that pull request has nothing left to do in the workspace.
pub(crate) async fn is_obsolete(store: &dyn Store, run: &Run) -> Result<bool, Error> {
    let workspace = &run.workspace;
    if run.is_preview() {
        return Ok(run.pull_request_id().is_some() && !run.looks_for_drift());
    }
    let Some(source) = run.pull_request() else { return Ok(false) };
    Ok(last_applicable(&mut ChainRow::of_workspace(store, workspace).await?).as_ref() == Some(&run.id)
        && !records::find(store, &source.id).await?.unapplied.contains_key(workspace))
}

/// Whether the run is listed as the last run of `workspace` that has failed, and has never got to an apply.
pub(crate) async fn can_clear(store: &dyn Store, workspace: &WorkspaceId, id: &RunId) -> Result<bool, Error> {
    if last_run(&mut ChainRow::of_workspace(store, workspace).await?).as_ref() != Some(id) {
        return Ok(false);
    }
    let run = RunRow::load(store, id).await?.run;
    if run.status != Status::Failed || run.apply.is_some() {
        return Ok(false);
    }

    // A merge stays listed until it is applied or reverted.
    if let Some(source) = run.pull_request() {
        let record = records::find(store, &source.id).await?;
        if record.merged && record.unapplied.contains_key(workspace) {
            return Ok(false);
        }
    }
    Ok(!is_obsolete(store, &run).await? && !DismissalHistory::load(store, workspace).await?.has_cleared(id))
}

//! What a workspace keeps from its last applied run.

use plangate_base::ids::WorkspaceId;
use plangate_plan::setup::CheckoutPaths;
use plangate_records::run::Run;
use plangate_records::settings::workspace::WorkspaceSpec;

use crate::error::Error;
use crate::ports::store::Store;
use crate::table::rows::RunRow;
use crate::workspaces::state_tracker::StateTrackerRow;

/// The last applied run of a workspace.
pub async fn last_applied(store: &dyn Store, workspace: &WorkspaceId) -> Result<Option<Run>, Error> {
    let Some(applied) = StateTrackerRow::load(store, workspace).await?.tracker.applied else { return Ok(None) };
    Ok(RunRow::find(store, &applied).await?.map(|row| row.run))
}

/// The paths for the next bundle. Only an administrator changes them, because a new name can replace a resource.
pub fn offered_paths(spec: &WorkspaceSpec, applied: Option<&Run>) -> Option<CheckoutPaths> {
    match applied {
        Some(run) if spec.top_folder.is_none() => run.paths.clone(),
        _ => Some(CheckoutPaths { top_folder: spec.top_folder.clone() }),
    }
}

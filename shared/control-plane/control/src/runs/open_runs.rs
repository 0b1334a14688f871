//! The open runs of one workspace.

use plangate_base::ids::WorkspaceId;

use crate::error::Error;
use crate::ports::store::Store;
use crate::table::keys::OPEN_RUNS;
use crate::table::rows::RunRow;

/// The open runs of a workspace. This reads the open runs of all workspaces, from an index that may lag.
pub(crate) async fn of_workspace(store: &dyn Store, workspace: &WorkspaceId) -> Result<Vec<RunRow>, Error> {
    let items = store.list(OPEN_RUNS, None, false, usize::MAX).await?;
    let is_of = |name: &String| name == workspace.as_str();
    items.iter().filter(|item| item.attributes.get("workspace").is_some_and(is_of)).map(RunRow::from_item).collect()
}

//! The open runs of one workspace.

use std::collections::BTreeSet;

use plangate_base::ids::WorkspaceId;
use plangate_records::run::Run;

use crate::error::Error;
use crate::ports::store::Store;
use crate::table::keys::OPEN_RUNS;
use crate::table::rows::{ChainRow, RunRow};
use crate::workspaces::workspace_overview::{last_applicable, last_run};

/// The open runs of a workspace. This reads the open runs of all workspaces, from an index that may lag.
pub(crate) async fn of_workspace(store: &dyn Store, workspace: &WorkspaceId) -> Result<Vec<RunRow>, Error> {
    let items = store.list(OPEN_RUNS, None, false, usize::MAX).await?;
    let is_of = |name: &String| name == workspace.as_str();
    items.iter().filter(|item| item.attributes.get("workspace").is_some_and(is_of)).map(RunRow::from_item).collect()
}

/// An open run that repeats the same configuration as `new`, with the same aim.
pub(crate) async fn duplicate_of(store: &dyn Store, new: &Run) -> Result<Option<Run>, Error> {
    let listed = of_workspace(store, &new.workspace).await?;
    let mut ids: BTreeSet<_> =
        listed.into_iter().filter(|row| is_duplicate(&row.run, new)).map(|row| row.run.id).collect();
    // The index may lack the newest runs, and have some that have ended.
    let mut ledger = ChainRow::of_workspace(store, &new.workspace).await?;
    ids.extend(last_run(&mut ledger));
    ids.extend(last_applicable(&mut ledger));

    for id in ids {
        if let Some(row) = RunRow::find(store, &id).await?.filter(|row| is_duplicate(&row.run, new)) {
            return Ok(Some(row.run));
        }
    }
    Ok(None)
}

fn is_duplicate(run: &Run, new: &Run) -> bool {
    let aim = |one: &Run| (one.kind, one.is_proposed_as_rollback(), one.undoes_drift(), one.pull_request_id());
    let continues = !run.status.is_terminal() && run.cancel.is_none() && run.interruption().is_none();
    continues
        && run.repeats().is_some()
        && run.bundle.digest == new.bundle.digest
        && run.options == new.options
        && run.after == new.after
        && aim(run) == aim(new)
}

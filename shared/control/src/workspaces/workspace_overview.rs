//! What a list of workspaces shows besides their documents: lock, freezes and last run. The number of reads grows with the workspaces, a
//! hundred at a time, and not with their runs.

use std::collections::BTreeMap;

use plangate_core::audit::Chain;
use plangate_core::ids::{RunId, WorkspaceId};
use plangate_core::run::Run;
use plangate_core::run::lifecycle::Status;
use plangate_core::run::lock::{Lock, LockState};
use plangate_core::run::state_tracker::StateTracker;
use plangate_wire::{FreezeScope, LastRun, WorkspaceStatus};
use serde::de::DeserializeOwned;

use crate::error::Error;
use crate::ports::store::{Item, Key, MOST_KEYS, Store};
use crate::table::keys::{chain_head_key, lock_key, state_tracker_key};
use crate::table::rows::{self, ChainRow};
use crate::waiting::freeze_state::GlobalFreezeRow;

/// The attribute of a ledger's head that has the last run. The transaction of a proposal writes the head anyway.
const LAST_RUN: &str = "last_run";

/// Notes a new run in the ledger of its workspace. Drift checks do not count.
pub(crate) fn note_run(ledger: &mut ChainRow, run: &Run) {
    if !run.looks_for_drift() {
        ledger.attributes().insert(LAST_RUN.to_owned(), run.id.to_string());
    }
}

/// The status of each workspace. One whose lock cannot be read is left out.
///
/// # Errors
/// The table does not answer.
pub async fn statuses(
    store: &dyn Store,
    workspaces: &[WorkspaceId],
) -> Result<BTreeMap<WorkspaceId, WorkspaceStatus>, Error> {
    let gate_is_frozen = GlobalFreezeRow::load(store).await?.freeze.frozen.is_some();
    let locks = read(store, workspaces, lock_key).await?;
    let last_runs = last_runs(store, workspaces).await?;
    let mut found = BTreeMap::new();
    for workspace in workspaces {
        let lock = match locks.get(workspace).map(rows::read::<Lock>) {
            Some(Ok(lock)) => lock,
            None => Lock::fresh(workspace.clone()),
            Some(Err(error)) => {
                tracing::error!(%workspace, %error, "the lock of a workspace cannot be read");
                continue;
            }
        };
        let own = lock.frozen.is_some().then_some(FreezeScope::Workspace);
        let (state, run) = match lock.lock {
            LockState::Free => ("free", None),
            LockState::Held { run } => ("held", Some(run)),
            LockState::Quarantined { run, .. } => ("quarantined", Some(run)),
        };
        let status = WorkspaceStatus {
            lock: state.to_owned(),
            run,
            frozen: own.into_iter().chain(gate_is_frozen.then_some(FreezeScope::Gate)).collect(),
            last_run: last_runs.get(workspace).cloned(),
        };
        found.insert(workspace.clone(), status);
    }
    Ok(found)
}

/// The last run of each workspace that has one.
pub(crate) async fn last_runs(
    store: &dyn Store,
    workspaces: &[WorkspaceId],
) -> Result<BTreeMap<WorkspaceId, LastRun>, Error> {
    let ledgers = read(store, workspaces, |workspace| chain_head_key(&Chain::Workspace(workspace.clone()))).await?;
    let noted = |workspace: &WorkspaceId| ledgers.get(workspace)?.attributes.get(LAST_RUN)?.parse::<RunId>().ok();
    let mut runs: BTreeMap<WorkspaceId, RunId> =
        workspaces.iter().filter_map(|workspace| Some((workspace.clone(), noted(workspace)?))).collect();
    // Ledgers of release 0.1 do not name the last run. The last applied one is known.
    let others: Vec<WorkspaceId> = workspaces.iter().filter(|id| !runs.contains_key(*id)).cloned().collect();
    for (workspace, item) in read(store, &others, state_tracker_key).await? {
        runs.extend(parsed::<StateTracker>(&item).and_then(|tracker| Some((workspace, tracker.applied?))));
    }
    let with_run: Vec<(WorkspaceId, RunId)> = runs.into_iter().collect();
    // The head of a run's chain has its status, and is much smaller than the record.
    let heads = read(store, &with_run, |(_, run)| chain_head_key(&Chain::Run(run.clone()))).await?;
    let last = heads.into_iter().filter_map(|((workspace, id), head)| {
        let status = head.attributes.get("status")?;
        let status = *Status::ALL.iter().find(|known| known.as_str() == status)?;
        Some((workspace, LastRun { status, proposed_at: id.proposed_at()?, id }))
    });
    Ok(last.collect())
}

fn parsed<T: DeserializeOwned>(item: &Item) -> Option<T> {
    rows::read(item).inspect_err(|error| tracing::error!(%error, "an item cannot be read")).ok()
}

/// Reads one item for each subject, a hundred at a time. Items that do not exist are left out.
async fn read<T: Clone + Ord>(
    store: &dyn Store,
    subjects: &[T],
    key: impl Fn(&T) -> Key,
) -> Result<BTreeMap<T, Item>, Error> {
    let mut found = BTreeMap::new();
    for subjects in subjects.chunks(MOST_KEYS) {
        let keys: Vec<Key> = subjects.iter().map(&key).collect();
        let items = store.get_all(&keys).await?;
        found.extend(subjects.iter().cloned().zip(items).filter_map(|(subject, item)| Some((subject, item?))));
    }
    Ok(found)
}

//! The changes that upstream workspaces must still have before a run of a commit is auto-approved. The reconciler lists them by the
//! dependency order, so it does not matter which runs the run happened to wait for.

use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::purpose::CommitId;
use plangate_base::time::Timestamp;
use plangate_records::run::Run;
use serde::{Deserialize, Serialize};

use crate::error::Error;
use crate::ports::store::{Item, Store, Write};
use crate::table::keys::upstream_changes_key;
use crate::table::retry::{Attempt, commit};
use crate::table::rows;

const RETENTION_SECONDS: i64 = 90 * 24 * 3600;
/// They share one item.
const MAX_CHANGES: usize = 1500;

/// One merge in one upstream workspace.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct UpstreamChange {
    /// The name of the workspace.
    pub name: String,
    /// The merge's newest run there. `None` if the workspace cannot have the change.
    pub run: Option<RunId>,
    /// Whether the commit that the workspace has applied contains the merge.
    pub is_in_applied_commit: bool,
}

/// Reads the changes for a run that a pull request has proposed.
pub(crate) async fn find(store: &dyn Store, run: &Run) -> Result<Vec<UpstreamChange>, Error> {
    if !run.is_from_forge() {
        return Ok(Vec::new());
    }
    let Some(commit) = run.commit() else { return Ok(Vec::new()) };
    let item = store.get(&upstream_changes_key(&run.workspace, commit)).await?;
    Ok(item.as_ref().map(rows::read).transpose()?.unwrap_or_default())
}

/// Stores the changes for the runs of the commit `at`.
pub async fn record(
    store: &dyn Store,
    workspace: &WorkspaceId,
    at: &CommitId,
    mut changes: Vec<UpstreamChange>,
    now: Timestamp,
) -> Result<(), Error> {
    // What has no room cannot be confirmed.
    if let Some(first_omitted) = changes.get_mut(MAX_CHANGES) {
        first_omitted.run = None;
        changes.truncate(MAX_CHANGES + 1);
    }
    let key = upstream_changes_key(workspace, at);
    let body = rows::write("the changes of upstream workspaces", &changes)?;

    commit(store, workspace.as_str(), async || {
        let item = store.get(&key).await?;
        if item.as_ref().map_or(changes.is_empty(), |item| item.body == body) {
            return Ok(Attempt::Done(()));
        }
        let version = item.map_or(0, |item| item.version);
        let ttl = Some(now.unix_seconds() + RETENTION_SECONDS);
        Ok(Attempt::Write(vec![Write::Put(Item { version, ttl, ..Item::new(key.clone(), body.clone()) })], ()))
    })
    .await
}

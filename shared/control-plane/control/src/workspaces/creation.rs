//! Which workspaces were created with release 0.5 or later. Older ones keep the defaults of their time.

use std::collections::BTreeSet;

use plangate_base::ids::WorkspaceId;

use crate::error::Error;
use crate::ports::store::{Item, MOST_KEYS, Store, Write};
use crate::table::keys::creation_key;
use crate::table::rows;

/// The write for the transaction that creates a workspace. Before the format is raised, its document cannot have the new settings.
pub(crate) async fn record(store: &dyn Store, workspace: &WorkspaceId) -> Result<Option<Write>, Error> {
    let key = creation_key(workspace);
    if store.get(&key).await?.is_some() {
        return Ok(None);
    }
    Ok(Some(Write::Put(Item::new(key, rows::write("a release", &plangate_api::Release::CURRENT.to_string())?))))
}

/// Returns those of `workspaces` that were created before release 0.5.
pub async fn created_before_0_5(
    store: &dyn Store,
    workspaces: &[&WorkspaceId],
) -> Result<BTreeSet<WorkspaceId>, Error> {
    let mut older = BTreeSet::new();
    for ids in workspaces.chunks(MOST_KEYS) {
        let items = store.get_all(&Vec::from_iter(ids.iter().map(|id| creation_key(id)))).await?;
        older.extend(ids.iter().zip(items).filter(|(_, item)| item.is_none()).map(|(id, _)| (*id).clone()));
    }
    Ok(older)
}

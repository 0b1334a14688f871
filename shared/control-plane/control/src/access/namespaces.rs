//! The workspaces of each namespace, for grants that name a namespace. A list changes together with the document of the workspace, and is
//! read consistently.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::ids::WorkspaceId;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::grant::GrantSpec;
use serde::{Deserialize, Serialize};

use crate::documents::{self, StoredDocument};
use crate::error::Error;
use crate::ports::store::{Item, Key, MOST_KEYS, Store, Write};
use crate::table::keys::{config_key, namespace_partition};
use crate::table::rows;

/// The sort key of the mark that a grant has named the namespace.
const NAMED: &str = "NAMED";
/// What the sort keys of the entries begin with, because they are ids of workspaces.
const WORKSPACES: &str = "ws-";
/// The most entries that one transaction corrects. Each takes two writes.
const CORRECTIONS: usize = 45;

/// The entry of a workspace.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Entry {
    retired: bool,
}

/// The workspaces of a namespace, also the retired ones, because their record can still be read.
pub(crate) async fn workspaces(store: &dyn Store, namespace: &str) -> Result<BTreeSet<WorkspaceId>, Error> {
    let items = store.partition(&namespace_partition(namespace), WORKSPACES, usize::MAX).await?;
    Ok(items.iter().filter_map(|item| item.key.sk.parse().ok()).collect())
}

/// The number of workspaces in a namespace that are not retired.
pub(crate) async fn size(store: &dyn Store, namespace: &str) -> Result<usize, Error> {
    let items = store.partition(&namespace_partition(namespace), WORKSPACES, usize::MAX).await?;
    let entries = items.iter().map(rows::read::<Entry>).collect::<Result<Vec<_>, _>>()?;
    Ok(entries.iter().filter(|entry| !entry.retired).count())
}

/// Whether a grant has ever named this namespace. If not, it gives nobody any right.
pub(crate) async fn gives_rights(store: &dyn Store, namespace: &str) -> Result<bool, Error> {
    Ok(store.get(&Key::new(namespace_partition(namespace), NAMED)).await?.is_some())
}

/// The writes that keep the lists of the namespaces up to date when `before` becomes `after`.
pub(crate) async fn writes(
    store: &dyn Store,
    before: Option<&StoredDocument>,
    after: Option<&StoredDocument>,
) -> Result<Vec<Write>, Error> {
    let mut writes = Vec::new();
    for namespace in named(after) {
        let key = Key::new(namespace_partition(&namespace), NAMED);
        if store.get(&key).await?.is_none() {
            writes.push(Write::Put(Item::new(key, "{}".to_owned())));
        }
    }
    let entry = |document: &StoredDocument| {
        (document.kind == DocumentKind::Workspace)
            .then(|| Key::new(namespace_partition(&document.namespace), document.id.as_str()))
    };
    let key = after.and_then(entry);
    if let (Some(key), Some(after)) = (&key, after) {
        let current = store.get(key).await?;
        let mut item = Item::new(key.clone(), rows::write("an entry", &Entry { retired: after.retired })?);
        item.version = current.as_ref().map_or(0, |item| item.version);
        if current.is_none_or(|current| current.body != item.body) {
            writes.push(Write::Put(item));
        }
    }
    if let Some(old) = before.and_then(entry).filter(|old| Some(old) != key.as_ref())
        && let Some(item) = store.get(&old).await?
    {
        writes.push(Write::Delete(old, item.version));
    }
    Ok(writes)
}

/// The writes that correct the lists of the namespaces that a grant names anew. Release 0.1 does not keep these lists. There can be more
/// of them than fit in one transaction: call this again until there are none, and write the grant only then.
pub(crate) async fn corrections(
    store: &dyn Store,
    before: Option<&StoredDocument>,
    after: Option<&StoredDocument>,
) -> Result<Vec<Write>, Error> {
    let mut lists: BTreeMap<String, BTreeMap<String, u64>> = BTreeMap::new();
    for namespace in named(after).difference(&named(before)) {
        let items = store.partition(&namespace_partition(namespace), WORKSPACES, usize::MAX).await?;
        lists.insert(namespace.clone(), items.into_iter().map(|item| (item.key.sk, item.version)).collect());
    }
    let mut corrections = Vec::new();
    if lists.is_empty() {
        return Ok(corrections);
    }
    for ids in documents::workspaces(store).await?.chunks(MOST_KEYS) {
        let keys: Vec<Key> = ids.iter().map(|id| config_key(DocumentKind::Workspace, id.as_str())).collect();
        for item in store.get_all(&keys).await?.into_iter().flatten() {
            let document: StoredDocument = rows::read(&item)?;
            let before = corrections.len();
            for (namespace, entries) in &lists {
                let key = Key::new(namespace_partition(namespace), document.id.as_str());
                let correction = match (document.namespace == *namespace, entries.get(&document.id)) {
                    (true, None) => {
                        let entry = Entry { retired: document.retired };
                        Write::Put(Item::new(key, rows::write("an entry", &entry)?))
                    }
                    (false, Some(version)) => Write::Delete(key, *version),
                    _ => continue,
                };
                corrections.push(correction);
            }
            if corrections.len() > before {
                corrections.push(Write::Check(item.key, item.version));
            }
            if corrections.len() >= 2 * CORRECTIONS {
                return Ok(corrections);
            }
        }
    }
    Ok(corrections)
}

/// The namespaces that a grant names.
fn named(document: Option<&StoredDocument>) -> BTreeSet<String> {
    let grant = document.filter(|document| document.kind == DocumentKind::Grant);
    let spec: Option<GrantSpec> = grant.and_then(|grant| serde_json::from_value(grant.spec.clone()).ok());
    spec.map(|spec| spec.namespaces.into_iter().collect()).unwrap_or_default()
}

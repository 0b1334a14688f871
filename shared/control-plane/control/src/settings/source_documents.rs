//! The documents of each folder that is applied. Their list changes together with them and is read consistently, so a folder that is applied
//! again at once finds what it has written.

use std::collections::BTreeSet;

use plangate_records::settings::folder_plan::DocumentName;
use plangate_records::settings::source::{Channel, Source};

use crate::documents::StoredDocument;
use crate::error::Error;
use crate::ports::store::{Item, Key, Store, Write};
use crate::table::keys::{config_key, source_partition};
use crate::table::rows;

/// The documents of a source.
pub(crate) async fn of(store: &dyn Store, source: &Source) -> Result<BTreeSet<DocumentName>, Error> {
    let items = store.partition(&source_partition(source), "", usize::MAX).await?;
    items.iter().map(|item| Ok(rows::read(item)?)).collect()
}

/// The writes that keep the lists up to date when `before` becomes `after`.
pub(crate) async fn writes(
    store: &dyn Store,
    before: Option<&StoredDocument>,
    after: Option<&StoredDocument>,
) -> Result<Vec<Write>, Error> {
    let (old, new) = (before.and_then(entry_key), after.and_then(entry_key));
    let mut writes = Vec::new();
    if old == new {
        return Ok(writes);
    }
    if let (Some(key), Some(after)) = (new, after) {
        let name: DocumentName = (after.kind, after.id.clone());
        writes.push(Write::Put(Item::new(key, rows::write("an entry", &name)?)));
    }
    if let Some(key) = old
        && let Some(item) = store.get(&key).await?
    {
        writes.push(Write::Delete(key, item.version));
    }
    Ok(writes)
}

/// The key of a document's entry, if a folder manages the document.
fn entry_key(document: &StoredDocument) -> Option<Key> {
    let StoredDocument { kind, id, source, .. } = document;
    (source.channel == Channel::Folder).then(|| Key::new(source_partition(source), config_key(*kind, id).pk))
}

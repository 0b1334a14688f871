//! The documents of a change as they are now.

use plangate_api::ErrorCode;
use plangate_records::settings::effect::Effect;

use crate::documents::{StoredDocument, etag};
use crate::error::{Error, Refusal};
use crate::ports::store::{Key, MOST_KEYS, Store};
use crate::settings::document_write::DocumentWrite;
use crate::settings::pending_changes::record::PendingDocument;
use crate::table::keys::config_key;
use crate::table::rows;

/// The documents of a change as they are now, each with its etag, in the order of `writes`.
async fn present<'a>(
    store: &dyn Store,
    writes: impl Iterator<Item = &'a DocumentWrite>,
) -> Result<Vec<Option<(String, StoredDocument)>>, Error> {
    let keys: Vec<Key> = writes.map(|write| config_key(write.kind, &write.id)).collect();
    let mut found = Vec::new();
    for keys in keys.chunks(MOST_KEYS) {
        for item in store.get_all(keys).await? {
            let document = item.map(|item| Ok::<_, Error>((etag(&item), rows::read::<StoredDocument>(&item)?)));
            found.push(document.transpose()?.filter(|(_, document)| !document.retired));
        }
    }
    Ok(found)
}

/// The first document that is not any more what the author of the change has read.
pub(super) async fn moved(store: &dyn Store, documents: &[PendingDocument]) -> Result<Option<String>, Error> {
    let present = present(store, documents.iter().map(|document| &document.write)).await?;
    let moved = documents
        .iter()
        .zip(present)
        .find(|(document, present)| document.write.etag.as_deref() != present.as_ref().map(|(etag, _)| etag.as_str()));
    Ok(moved.map(|(document, _)| format!("the {} `{}` has changed", document.write.kind.as_str(), document.write.id)))
}

/// Adds to each write the content that it replaces.
pub(super) async fn with_present_content(
    store: &dyn Store,
    writes: &[(DocumentWrite, Vec<Effect>)],
) -> Result<Vec<PendingDocument>, Error> {
    let present = present(store, writes.iter().map(|(write, _)| write)).await?;
    let mut documents = Vec::new();
    for ((write, effects), present) in writes.iter().zip(present) {
        let (etag, before) = present.unzip();
        if etag != write.etag {
            let message = format!("the {} `{}` was changed since it was read", write.kind.as_str(), write.id);
            return Err(Refusal::new(ErrorCode::EtagMismatch, message)
                .with(serde_json::json!({ "etag": etag }))
                .into());
        }
        let before = before.map(|before| before.content());
        documents.push(PendingDocument { write: write.clone(), before, effects: effects.clone() });
    }
    Ok(documents)
}

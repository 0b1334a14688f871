//! The revision of the configuration: an item that every write of a document raises. If two writes at the same time rely on documents that the
//! other one changes, only one of them succeeds. All pages of a listing have the same one.

use std::collections::BTreeMap;

use plangate_records::settings::DocumentKind;
use serde::{Deserialize, Serialize};

use crate::error::{Error, Refusal};
use crate::limits;
use crate::ports::store::{Item, Store, Write};
use crate::table::keys::{config_list, revision_key};
use crate::table::rows;

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Revision {
    /// The number of documents of each kind.
    documents: BTreeMap<String, u64>,
}

/// The revision in the table. Read it before everything that a write of a document depends on.
#[derive(Debug)]
pub(crate) struct RevisionRow {
    revision: Revision,
    version: u64,
}

impl RevisionRow {
    /// Reads the revision. Before the first write there is none, so the documents are counted.
    pub(crate) async fn load(store: &dyn Store) -> Result<Self, Error> {
        if let Some(row) = Self::find(store).await? {
            return Ok(row);
        }
        let mut revision = Revision::default();
        for kind in DocumentKind::ALL {
            let documents = store.list(&config_list(kind), None, false, usize::MAX).await?.len();
            revision.documents.insert(kind.as_str().to_owned(), documents as u64);
        }
        Ok(Self { revision, version: 0 })
    }

    /// Reads the revision, if a document was written since there is one.
    pub(crate) async fn find(store: &dyn Store) -> Result<Option<Self>, Error> {
        let item = store.get(&revision_key()).await?;
        item.map(|item| Ok(Self { revision: rows::read(&item)?, version: item.version })).transpose()
    }

    /// The number of the revision. It only grows.
    pub(crate) const fn number(&self) -> u64 {
        self.version
    }

    /// The number of documents of a kind.
    pub(crate) fn documents(&self, kind: DocumentKind) -> u64 {
        self.revision.documents.get(kind.as_str()).copied().unwrap_or_default()
    }

    /// Counts a document of a kind that existed before the change, exists afterwards, or both.
    ///
    /// # Errors
    /// There are too many.
    pub(crate) fn count(&mut self, kind: DocumentKind, before: bool, after: bool) -> Result<(), Refusal> {
        let documents = self.revision.documents.entry(kind.as_str().to_owned()).or_default();
        if after && !before {
            limits::check_documents(kind, *documents)?;
            *documents += 1;
        } else if before && !after {
            *documents = documents.saturating_sub(1);
        }
        Ok(())
    }

    /// The write that raises the revision.
    pub(crate) fn raise(&self) -> Result<Write, Error> {
        let mut item = Item::new(revision_key(), rows::write("the revision of the configuration", &self.revision)?);
        item.version = self.version;
        Ok(Write::Put(item))
    }
}

//! Pages of configuration documents. All pages of a listing show the same moment: each has the revision of the configuration, and a reader
//! starts again if it has changed.

use std::collections::BTreeSet;
use std::time::Duration;

use plangate_api::{Document, ErrorCode};
use plangate_base::ids::WorkspaceId;
use plangate_records::settings::DocumentKind;
use tokio::time::sleep;

use crate::documents::{current, workspaces};
use crate::error::{Error, Refusal};
use crate::ports::store::{Key, MOST_KEYS, Store};
use crate::settings::revision::RevisionRow;
use crate::table::keys::{config_key, config_list};

/// How often a page is read again because a document was written meanwhile.
const REPEATED: u32 = 4;
/// How long to wait before that.
const PAUSE: Duration = Duration::from_millis(50);

/// The documents that a listing has.
#[derive(Debug, Clone, Copy)]
pub enum Listed<'a> {
    /// All documents of a kind.
    All(DocumentKind),
    /// These workspaces.
    Workspaces(&'a BTreeSet<WorkspaceId>),
}

/// A page of documents.
#[derive(Debug)]
pub struct DocumentPage {
    /// The documents, in the order of their ids.
    pub documents: Vec<Document>,
    /// Whether there are documents after these.
    pub has_next: bool,
    /// The revision of the configuration that the documents show.
    pub revision: u64,
}

/// How much a page has.
#[derive(Debug, Clone, Copy)]
pub struct PageSize {
    /// The maximum number of documents.
    pub documents: usize,
    /// The size in bytes after which no further documents are read.
    pub bytes: usize,
}

/// Reads the documents after the id `after`.
///
/// # Errors
/// Documents are written all the time (`unavailable`), the table does not answer, or a document is corrupt.
pub async fn page(
    store: &dyn Store,
    listed: Listed<'_>,
    after: Option<&str>,
    size: PageSize,
) -> Result<DocumentPage, Error> {
    let mut before = RevisionRow::find(store).await?;
    let mut repeated = 0;
    loop {
        let (documents, has_next) = read(store, listed, after, size).await?;
        let now = RevisionRow::find(store).await?;
        let number = |row: &Option<RevisionRow>| row.as_ref().map_or(0, RevisionRow::number);
        let is_one_moment = number(&before) == number(&now);
        // The index of documents lags, so a new one can be missing.
        let expected = match listed {
            Listed::All(kind) if after.is_none() && !has_next => now.as_ref().map_or(0, |row| row.documents(kind)),
            _ => 0,
        };
        if is_one_moment && (repeated == REPEATED || documents.len() as u64 >= expected) {
            return Ok(DocumentPage { documents, has_next, revision: number(&now) });
        }
        if repeated == REPEATED {
            let message = "configuration documents are being written right now, so plangate cannot return a consistent list; try again";
            return Err(Refusal::new(ErrorCode::Unavailable, message).into());
        }
        before = now;
        repeated += 1;
        sleep(PAUSE).await;
    }
}

/// Reads the documents of a page, which may show different moments, and whether there are documents after these.
async fn read(
    store: &dyn Store,
    listed: Listed<'_>,
    after: Option<&str>,
    size: PageSize,
) -> Result<(Vec<Document>, bool), Error> {
    let mut keys = keys(store, listed, after, size.documents + 1).await?;
    let mut has_next = keys.len() > size.documents;
    keys.truncate(size.documents);
    let (mut documents, mut bytes) = (Vec::with_capacity(keys.len()), 0);
    for keys in keys.chunks(MOST_KEYS) {
        if bytes >= size.bytes {
            has_next = true;
            break;
        }
        // The index of documents lags, so each one is read by its key.
        for item in store.get_all(keys).await?.iter().flatten() {
            if let Some(document) = current(item)? {
                bytes += item.body.len();
                documents.push(document);
            }
        }
    }
    Ok((documents, has_next))
}

/// The keys of the first `limit` documents after the id `after`.
async fn keys(store: &dyn Store, listed: Listed<'_>, after: Option<&str>, limit: usize) -> Result<Vec<Key>, Error> {
    let of_workspaces = |ids: &mut dyn Iterator<Item = &WorkspaceId>| {
        let ids = ids.map(WorkspaceId::as_str).filter(|id| after.is_none_or(|after| *id > after));
        ids.take(limit).map(|id| config_key(DocumentKind::Workspace, id)).collect()
    };
    Ok(match listed {
        Listed::Workspaces(ids) => of_workspaces(&mut ids.iter()),
        // This list does not lag.
        Listed::All(DocumentKind::Workspace) => of_workspaces(&mut workspaces(store).await?.iter()),
        Listed::All(kind) => {
            let items = store.list(&config_list(kind), after, false, limit).await?;
            items.into_iter().map(|item| item.key).collect()
        }
    })
}

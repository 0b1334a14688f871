//! The workspaces whose documents name a repository.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use plangate_base::ids::WorkspaceId;
use plangate_base::purpose::RepositoryName;
use plangate_control::Error;
use plangate_control::documents::{each_of_workspaces, of_workspaces, workspace_spec, workspaces};
use plangate_control::ports::store::Store;
use plangate_records::settings::workspace::WorkspaceSpec;
use serde_json::Value;

use plangate_control::Cached;

/// How long the list is cached.
const CACHED: Duration = Duration::from_secs(120);

/// If the list does not name a repository, it is read again if it is at least this old, because a workspace may be new. The limit prevents
/// that events of other repositories cause a reading each.
const MINIMUM_AGE: Duration = Duration::from_secs(5);

/// The workspaces that name a repository, with its name.
type Named = Arc<Vec<(WorkspaceId, RepositoryName)>>;

/// Which workspaces name a repository. Reading all documents for each pull request would be slow.
#[derive(Default)]
pub struct RepositoryWorkspaces(Cached<Named>);

impl RepositoryWorkspaces {
    /// Creates an empty cache.
    pub const fn new() -> Self {
        Self(Cached::new())
    }

    /// Reads the documents again with the next question.
    pub(crate) fn forget(&self) {
        self.0.forget();
    }

    /// The workspaces of a repository, as their documents are now.
    pub(crate) async fn load(
        &self,
        store: &dyn Store,
        repository: &RepositoryName,
    ) -> Result<BTreeMap<WorkspaceId, WorkspaceSpec>, Error> {
        let names = |known: &Named| known.iter().any(|(_, named)| named.is_same(repository));
        let known = match self.0.get(CACHED).filter(names) {
            Some(known) => known,
            None => self.0.get_or_read(MINIMUM_AGE, async || list(store).await).await?,
        };
        let ids = known.iter().filter(|(_, named)| named.is_same(repository)).map(|(id, _)| id.clone());
        let mut found = read(store, &ids.collect::<Vec<_>>()).await?;
        found.retain(|_, spec| spec.pull_requests.as_ref().is_some_and(|rules| rules.repository.is_same(repository)));
        Ok(found)
    }
}

/// Reads only the names of the repositories, so that a corrupt document stops no reconciliation of another repository.
async fn list(store: &dyn Store) -> Result<Named, Error> {
    let mut named = Vec::new();
    for document in each_of_workspaces(store, &workspaces(store).await?).await? {
        match document {
            Ok(document) => {
                let repository = document.spec.pointer("/pull_requests/repository").and_then(Value::as_str);
                let repository = repository.and_then(|name| name.parse().ok());
                named.extend(document.id.parse().ok().zip(repository));
            }
            Err(error) => tracing::error!(%error, "a workspace was left out, because its document is corrupt"),
        }
    }
    Ok(Arc::new(named))
}

async fn read(store: &dyn Store, ids: &[WorkspaceId]) -> Result<BTreeMap<WorkspaceId, WorkspaceSpec>, Error> {
    let mut found = BTreeMap::new();
    for document in of_workspaces(store, ids).await? {
        let id = document
            .id
            .parse()
            .map_err(|_| Error::RecordInvalid { what: "a workspace", error: document.id.clone() })?;
        found.insert(id, workspace_spec(document.spec)?);
    }
    Ok(found)
}

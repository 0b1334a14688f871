//! The workspaces whose documents name a repository.

use std::collections::{BTreeMap, BTreeSet};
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

#[derive(Default)]
struct Listed {
    all: Vec<WorkspaceId>,
    /// Those that name a repository, with its name.
    named: Vec<(WorkspaceId, RepositoryName)>,
}

/// Which workspaces name a repository. Reading all documents for each pull request would be slow.
#[derive(Default)]
pub struct RepositoryWorkspaces(Cached<Arc<Listed>>);

impl RepositoryWorkspaces {
    /// Creates an empty cache.
    pub const fn new() -> Self {
        Self(Cached::new())
    }

    /// Reads the documents again with the next question.
    pub(crate) fn forget(&self) {
        self.0.forget();
    }

    /// The same if one of `repositories` is not in the list. Its first workspace may be new, and its events must not be dropped.
    pub(crate) fn forget_unless_listed<'a>(&self, mut repositories: impl Iterator<Item = &'a RepositoryName>) {
        let known = self.0.get(CACHED).unwrap_or_default();
        if !repositories.all(|repository| known.named.iter().any(|(_, named)| named.is_same(repository))) {
            self.forget();
        }
    }

    /// The same if a workspace is new. A review counts only in the workspaces that are known when its commit is first seen.
    pub(crate) async fn forget_unless_complete(&self, store: &dyn Store) -> Result<(), Error> {
        if let Some(known) = self.0.get(CACHED)
            && known.all != workspaces(store).await?
        {
            self.forget();
        }
        Ok(())
    }

    /// The repositories that have workspaces, in lowercase.
    pub(crate) async fn repositories(&self, store: &dyn Store) -> Result<BTreeSet<RepositoryName>, Error> {
        let known = self.0.get_or_read(CACHED, async || list(store).await).await?;
        Ok(known.named.iter().filter_map(|(_, named)| named.as_str().to_ascii_lowercase().parse().ok()).collect())
    }

    /// The workspaces of a repository, as their documents are now.
    pub(crate) async fn load(
        &self,
        store: &dyn Store,
        repository: &RepositoryName,
    ) -> Result<BTreeMap<WorkspaceId, WorkspaceSpec>, Error> {
        let known = self.0.get_or_read(CACHED, async || list(store).await).await?;
        let ids = known.named.iter().filter(|(_, named)| named.is_same(repository)).map(|(id, _)| id.clone());
        let mut found = read(store, &ids.collect::<Vec<_>>()).await?;
        found.retain(|_, spec| spec.pull_requests.as_ref().is_some_and(|rules| rules.repository.is_same(repository)));
        Ok(found)
    }
}

/// Reads only the names of the repositories, so that a corrupt document stops no reconciliation of another repository.
async fn list(store: &dyn Store) -> Result<Arc<Listed>, Error> {
    let (all, mut named) = (workspaces(store).await?, Vec::new());
    for document in each_of_workspaces(store, &all).await? {
        match document {
            Ok(document) => {
                let repository = document.spec.pointer("/pull_requests/repository").and_then(Value::as_str);
                let repository = repository.and_then(|name| name.parse().ok());
                named.extend(document.id.parse().ok().zip(repository));
            }
            Err(error) => tracing::error!(%error, "a workspace was left out, because its document is corrupt"),
        }
    }
    Ok(Arc::new(Listed { all, named }))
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

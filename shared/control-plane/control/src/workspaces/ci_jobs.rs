//! The workspaces for which a CI job has reported. Until one has, nobody knows that jobs can sign in. No decision depends on it.

use std::collections::BTreeSet;

use plangate_api::PullRequestReport;
use plangate_base::ids::WorkspaceId;

use crate::error::Error;
use crate::ports::store::{Item, Store, Write};
use crate::table::keys::ci_jobs_key;
use crate::table::retry::{Attempt, commit};
use crate::table::rows;

/// More would not fit into one item.
const MAX_WORKSPACES: usize = 10_000;

/// The workspaces. A damaged item has none, and the next report replaces it.
pub(crate) async fn load(store: &dyn Store) -> Result<BTreeSet<WorkspaceId>, Error> {
    Ok(parse(store.get(&ci_jobs_key()).await?.as_ref()))
}

/// Adds the workspaces of a job's report.
pub(crate) async fn note(store: &dyn Store, report: &PullRequestReport) -> Result<(), Error> {
    let key = ci_jobs_key();
    commit(store, &key.pk, async || {
        let stored = store.get(&key).await?;
        let mut known = parse(stored.as_ref());
        let before = known.len();
        known.extend(report.workspaces.iter().map(|one| one.workspace.clone()));
        if known.len() == before || known.len() > MAX_WORKSPACES {
            return Ok(Attempt::Done(()));
        }
        let item = Item::new(key.clone(), rows::write("the workspaces of CI jobs", &known)?);
        Ok(Attempt::Write(vec![Write::Put(Item { version: stored.map_or(0, |item| item.version), ..item })], ()))
    })
    .await
}

fn parse(item: Option<&Item>) -> BTreeSet<WorkspaceId> {
    item.and_then(|item| rows::read(item).ok()).unwrap_or_default()
}

//! The `after` entries of a repository, as the job of its last push has reported them. A rollback has no report of its own.

use plangate_api::PullRequestReport;
use plangate_base::ids::WorkspaceId;
use plangate_base::ordering::Graph;
use plangate_base::purpose::RepositoryName;

use crate::error::Error;
use crate::ports::store::{Item, Store, Write};
use crate::table::keys::dependency_order_key;
use crate::table::retry::{Attempt, commit};
use crate::table::rows;

/// Returns `None` until a push is reported.
pub async fn find(store: &dyn Store, repository: &RepositoryName) -> Result<Option<Graph<WorkspaceId>>, Error> {
    Ok(store.get(&dependency_order_key(repository)).await?.as_ref().map(rows::read).transpose()?)
}

/// Stores the order in the report of a push. Only a bot can remove entries, because a person could report anything.
pub(crate) async fn update(store: &dyn Store, report: &PullRequestReport, is_from_bot: bool) -> Result<(), Error> {
    let Some(push) = &report.push else { return Ok(()) };
    let key = dependency_order_key(&push.repository);

    commit(store, &key.pk, async || {
        let item = store.get(&key).await?;
        let known: Option<Graph<WorkspaceId>> = item.as_ref().and_then(|item| rows::read(item).ok());
        let mut order = known.clone().unwrap_or_default();
        for reported in &report.workspaces {
            let earlier = order.entry(reported.workspace.clone()).or_default();
            if is_from_bot {
                earlier.clear();
            }
            earlier.extend(reported.after.iter().cloned());
        }
        order.retain(|_, earlier| !earlier.is_empty());
        if known.as_ref() == Some(&order) {
            return Ok(Attempt::Done(()));
        }

        let new = Item::new(key.clone(), rows::write("a dependency order", &order)?);
        Ok(Attempt::Write(vec![Write::Put(Item { version: item.map_or(0, |item| item.version), ..new })], ()))
    })
    .await
}

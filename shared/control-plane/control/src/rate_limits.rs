//! Which repositories have reached a rate limit of GitHub or GitLab.

use std::collections::{BTreeMap, BTreeSet};

use plangate_api::RateLimited;
use plangate_base::ids::WorkspaceId;
use plangate_records::audit::measure::{Measurement, Metric};
use plangate_records::pull_request::PullRequestId;
use serde::{Deserialize, Serialize};

use crate::error::Error;
use crate::ports::store::{Item, Store, Write};
use crate::table::keys::rate_limits_key;
use crate::table::metered::emit;
use crate::table::retry::{Attempt, commit};
use crate::table::rows;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct StoredLimit {
    limit: RateLimited,
    /// The pull request that was delayed last. Another one may succeed just because it has nothing to write.
    number: u64,
    workspaces: BTreeSet<WorkspaceId>,
}

/// The limits of all repositories.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct RateLimits(BTreeMap<String, StoredLimit>);

impl RateLimits {
    /// The limits, with the version of their item. A damaged one counts as empty.
    pub(crate) async fn load(store: &dyn Store) -> Result<(Self, u64), Error> {
        let item = store.get(&rate_limits_key()).await?;
        Ok(item.map(|item| (rows::read(&item).unwrap_or_default(), item.version)).unwrap_or_default())
    }

    pub(crate) fn for_workspace(&self, workspace: &WorkspaceId) -> Option<RateLimited> {
        self.0.values().find(|one| one.workspaces.contains(workspace)).map(|one| one.limit.clone())
    }
}

async fn update(store: &dyn Store, change: impl Fn(&mut BTreeMap<String, StoredLimit>)) -> Result<(), Error> {
    commit(store, "rate limits", async || {
        let (before, version) = RateLimits::load(store).await?;
        let mut after = before.clone();
        change(&mut after.0);
        if after == before {
            return Ok(Attempt::Done(()));
        }
        let item = Item::new(rate_limits_key(), rows::write("rate limits", &after)?);
        Ok(Attempt::Write(vec![Write::Put(Item { version, ..item })], ()))
    })
    .await
}

/// Records that a limit has delayed a pull request. The readers of `workspaces` are told.
pub async fn record_delayed(
    store: &dyn Store,
    id: &PullRequestId,
    limit: RateLimited,
    workspaces: BTreeSet<WorkspaceId>,
) -> Result<(), Error> {
    emit(&Measurement::of(Metric::RateLimited, 1.0));
    let stored = StoredLimit { limit, number: id.number, workspaces };
    update(store, |all| drop(all.insert(id.repository.as_str().to_ascii_lowercase(), stored.clone()))).await
}

/// Records that no limit has delayed a pull request.
pub async fn record_served(store: &dyn Store, id: &PullRequestId) -> Result<(), Error> {
    let is_own =
        |name: &str, one: &StoredLimit| one.number == id.number && name.eq_ignore_ascii_case(id.repository.as_str());
    update(store, |all| all.retain(|name, one| !is_own(name, one))).await
}

//! What was read from a repository, so that it is not read again. A lost or damaged memo only costs requests.

use plangate_base::purpose::RepositoryName;
use plangate_base::time::Timestamp;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::error::Error;
use crate::ports::store::{Item, Key, Store, Write};
use crate::table::keys::memo_key;
use crate::table::retry::{Attempt, commit};
use crate::table::rows;

/// How long a memo is kept after its last change, in seconds.
const KEPT_SECONDS: i64 = 30 * 24 * 3600;

/// The place of a memo.
#[derive(Debug, Clone)]
pub struct Memo(Key);

impl Memo {
    /// The commits of a branch.
    pub fn history(repository: &RepositoryName, branch: &str) -> Self {
        Self(memo_key(repository, &format!("HISTORY#{branch}")))
    }

    /// When the changed pull requests were last listed.
    pub fn listing(repository: &RepositoryName) -> Self {
        Self(memo_key(repository, "LISTED"))
    }

    /// Reads the memo, if there is an intact one.
    pub async fn read<T: DeserializeOwned>(&self, store: &dyn Store) -> Result<Option<T>, Error> {
        Ok(store.get(&self.0).await?.and_then(|item| rows::read(&item).ok()))
    }

    /// Replaces the memo. Each writer's value is true by itself, so the last one wins.
    pub async fn write(&self, store: &dyn Store, value: &impl Serialize, now: Timestamp) -> Result<(), Error> {
        let item = Item::new(self.0.clone(), rows::write("a memo", value)?);
        commit(store, &self.0.pk, async || {
            let version = store.get(&self.0).await?.map_or(0, |stored| stored.version);
            let item = Item { version, ttl: Some(now.unix_seconds() + KEPT_SECONDS), ..item.clone() };
            Ok(Attempt::Write(vec![Write::Put(item)], ()))
        })
        .await
    }
}

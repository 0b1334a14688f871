//! Prefetching: one call of the table for items that a step or a request is going to read anyway.
//!
//! Prefetch an item only if a stale read is harmless: the transaction checks its version, the item is immutable, or the
//! caller does not write. The global freeze is none of these for a step that writes: read it after the lock
//! (`waiting/freeze_state.rs`).

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, MutexGuard, PoisonError};

use async_trait::async_trait;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_records::audit::Chain;
use plangate_records::settings::DocumentKind;

use crate::error::Error;
use crate::ports::store::{Item, Key, OpenPage, Store, StoreError, StoredEvent, Write};
use crate::table::keys::{
    chain_head_key, config_key, drift_check_key, drift_key, global_freeze_key, lock_key, migration_key, run_key,
    state_tracker_key,
};
use crate::table::rows::RunRow;

/// The keys that every change of a run reads: the run, and the head of its chain.
pub fn run_keys(run: &RunId) -> Vec<Key> {
    vec![run_key(run), chain_head_key(&Chain::Run(run.clone()))]
}

/// The keys that the status of a workspace is made of, for callers that do not write.
pub fn workspace_keys(workspace: &WorkspaceId) -> Vec<Key> {
    vec![
        config_key(DocumentKind::Workspace, workspace.as_str()),
        lock_key(workspace),
        state_tracker_key(workspace),
        migration_key(workspace),
        global_freeze_key(),
        drift_check_key(workspace),
        drift_key(workspace),
    ]
}

/// The keys that tell whether a run has to wait, for callers that do not write.
pub fn lock_keys(workspace: &WorkspaceId) -> Vec<Key> {
    vec![lock_key(workspace), global_freeze_key()]
}

/// A store with some items read in advance. It returns each of them once; the next read of the same key goes to the table.
pub struct PrefetchedStore<'a> {
    store: &'a dyn Store,
    items: Mutex<BTreeMap<Key, Option<Item>>>,
    reused: BTreeSet<Key>,
}

impl<'a> PrefetchedStore<'a> {
    /// Reads the items of these keys, which must all differ.
    pub async fn of(store: &'a dyn Store, keys: &[Key]) -> Result<Self, StoreError> {
        let prefetched = Self { store, items: Mutex::default(), reused: BTreeSet::new() };
        prefetched.prefetch(keys).await?;
        Ok(prefetched)
    }

    /// Reads a run, and prefetches the head of its chain. Most steps begin with this.
    pub(crate) async fn load_run(store: &'a dyn Store, run: &RunId) -> Result<(Self, RunRow), Error> {
        let prefetched = Self::of(store, &run_keys(run)).await?;
        let row = RunRow::load(&prefetched, run).await?;
        Ok((prefetched, row))
    }

    /// Prefetches more items.
    pub(crate) async fn prefetch(&self, keys: &[Key]) -> Result<(), StoreError> {
        let missing: Vec<Key> = keys.iter().filter(|key| !self.items().contains_key(key)).cloned().collect();
        if !missing.is_empty() {
            match self.store.get_all(&missing).await {
                // Only the read of the corrupt item itself must fail.
                Err(StoreError::Corrupt(_)) => {}
                items => self.items().extend(missing.into_iter().zip(items?)),
            }
        }
        Ok(())
    }

    /// Returns these items for every read until the next transaction, if they are prefetched.
    pub(crate) fn reuse(&mut self, keys: impl IntoIterator<Item = Key>) {
        self.reused.extend(keys);
    }

    #[expect(clippy::option_option, reason = "an item that does not exist is prefetched too")]
    fn take(&self, key: &Key) -> Option<Option<Item>> {
        if self.reused.contains(key) { self.items().get(key).cloned() } else { self.items().remove(key) }
    }

    fn items(&self) -> MutexGuard<'_, BTreeMap<Key, Option<Item>>> {
        self.items.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[async_trait]
impl Store for PrefetchedStore<'_> {
    async fn get(&self, key: &Key) -> Result<Option<Item>, StoreError> {
        match self.take(key) {
            Some(item) => Ok(item),
            None => self.store.get(key).await,
        }
    }

    async fn get_all(&self, keys: &[Key]) -> Result<Vec<Option<Item>>, StoreError> {
        let prefetched: Vec<_> = keys.iter().map(|key| self.take(key)).collect();
        let missing: Vec<Key> =
            keys.iter().zip(&prefetched).filter(|(_, item)| item.is_none()).map(|(key, _)| key.clone()).collect();
        let read = if missing.is_empty() { Vec::new() } else { self.store.get_all(&missing).await? };
        let mut read = read.into_iter();
        Ok(prefetched.into_iter().map(|item| item.or_else(|| read.next()).flatten()).collect())
    }

    async fn partition(&self, pk: &str, prefix: &str, limit: usize) -> Result<Vec<Item>, StoreError> {
        self.store.partition(pk, prefix, limit).await
    }

    async fn list(
        &self,
        list: &str,
        before: Option<&str>,
        newest_first: bool,
        limit: usize,
    ) -> Result<Vec<Item>, StoreError> {
        self.store.list(list, before, newest_first, limit).await
    }

    async fn open(&self, page: Option<OpenPage>) -> Result<(Vec<Key>, Option<OpenPage>), StoreError> {
        self.store.open(page).await
    }

    async fn transact(&self, writes: Vec<Write>) -> Result<(), StoreError> {
        // Any transaction may have changed what was prefetched before it.
        self.items().clear();
        self.store.transact(writes).await
    }

    async fn events(&self, chain: &Chain, from: u64, limit: usize) -> Result<Vec<StoredEvent>, StoreError> {
        self.store.events(chain, from, limit).await
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::memory::MemoryStore;

    const KEY: fn() -> Key = || Key::new("RUN#run-0123456789abcdefghjkmnpqrs", "RUN");

    const OTHER: fn() -> Key = || Key::new("OTHER", "RUN");

    #[tokio::test]
    async fn a_prefetched_item_is_returned_once_and_never_after_a_write() {
        let keys = run_keys(&"run-0123456789abcdefghjkmnpqrs".parse().unwrap());
        let store = MemoryStore::default();
        let prefetched = PrefetchedStore::of(&store, &keys).await.unwrap();
        store.transact(vec![Write::Put(Item::new(KEY(), "1".to_owned()))]).await.unwrap();
        assert_eq!(prefetched.get(&KEY()).await.unwrap(), None, "as it was prefetched");
        assert!(prefetched.get(&KEY()).await.unwrap().is_some(), "read from the table");

        let prefetched = PrefetchedStore::of(&store, &keys).await.unwrap();
        store.transact(vec![Write::Put(Item::new(OTHER(), "1".to_owned()))]).await.unwrap();
        let all = prefetched.get_all(&[OTHER(), KEY()]).await.unwrap();
        assert!(all.iter().all(Option::is_some), "one was prefetched, the other was not");

        let prefetched = PrefetchedStore::of(&store, &keys).await.unwrap();
        let mut item = store.get(&KEY()).await.unwrap().unwrap();
        item.body = "2".to_owned();
        prefetched.transact(vec![Write::Put(item)]).await.unwrap();
        assert_eq!(prefetched.get(&KEY()).await.unwrap().unwrap().body, "2");
    }
}

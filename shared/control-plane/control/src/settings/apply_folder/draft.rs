//! A draft of the table. Writes change the draft alone, so a change can be tried as a whole, with all checks, before a part of it is written.
//! What is written in the end are the draft's own transactions, under the condition that nothing was changed since it was read.
//!
//! The draft reads each item once. Several readers at the same time share their requests.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, MutexGuard, PoisonError};

use async_trait::async_trait;
use plangate_records::audit::Chain;

use super::batch::Batch;
use crate::ports::store::{Item, Key, MOST_KEYS, OpenPage, Store, StoreError, StoredEvent, Write};

pub(super) struct Draft<'a> {
    store: &'a dyn Store,
    content: Mutex<Content>,
    /// Held during a request, so that other readers wait for its answer and not for one of their own.
    reading: tokio::sync::Mutex<()>,
}

#[derive(Default)]
struct Content {
    /// The items that were read or written. An item that is corrupt fails each time it is read.
    items: BTreeMap<Key, Result<Option<Item>, StoreError>>,
    written: BTreeSet<Key>,
    /// The keys that readers wait for.
    wanted: BTreeSet<Key>,
    /// The partitions that were read, by their keys and the beginning of the sort keys.
    partitions: BTreeSet<(String, String)>,
    /// The lists that were read. Their items can be older than those in the table.
    lists: BTreeMap<String, Vec<Item>>,
    batches: Vec<Batch>,
}

impl Content {
    fn has_all(&self, keys: &[Key]) -> bool {
        keys.iter().all(|key| self.items.contains_key(key))
    }

    fn item(&self, key: &Key) -> Result<Option<Item>, StoreError> {
        self.items.get(key).cloned().unwrap_or(Ok(None))
    }

    /// Adds an item that was read. If the draft has it already, it stays as it is, and a later version in the table refuses the writes.
    fn read(&mut self, key: Key, item: Result<Option<Item>, StoreError>) {
        self.wanted.remove(&key);
        self.items.entry(key).or_insert(item);
    }

    /// Whether the condition of a write holds, as far as the draft knows the item.
    fn allows(&self, write: &Write) -> bool {
        let (key, expected) = match write {
            Write::Put(item) => (&item.key, item.version),
            Write::Delete(key, version) | Write::Check(key, version) => (key, *version),
            Write::Event(_) => return true,
        };
        match self.items.get(key) {
            Some(Ok(item)) => item.as_ref().map_or(0, |item| item.version) == expected,
            Some(Err(_)) | None => true,
        }
    }

    fn write(&mut self, write: Write) {
        let written = match &write {
            Write::Put(item) => Some((item.key.clone(), Some(item.clone()))),
            Write::Delete(key, _) => Some((key.clone(), None)),
            Write::Check(..) | Write::Event(_) => None,
        };
        let Some(batch) = self.batches.last_mut() else { return };
        let version = batch.add(write);
        if let Some((key, item)) = written {
            self.written.insert(key.clone());
            self.items.insert(key, Ok(item.map(|item| Item { version, ..item })));
        }
    }
}

impl<'a> Draft<'a> {
    /// A draft of the table, or of another draft.
    pub(super) fn of(store: &'a dyn Store) -> Self {
        Self { store, content: Mutex::default(), reading: tokio::sync::Mutex::default() }
    }

    fn content(&self) -> MutexGuard<'_, Content> {
        self.content.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The number of batches until now.
    pub(super) fn batches(&self) -> usize {
        self.content().batches.len()
    }

    /// The transactions that make the table what the draft is, in their order.
    pub(super) fn into_batches(self) -> Vec<Batch> {
        self.content.into_inner().unwrap_or_else(PoisonError::into_inner).batches
    }

    /// Reads the items that the draft does not have, together with those that others wait for.
    async fn read(&self, keys: &[Key]) -> Result<(), StoreError> {
        if self.content().has_all(keys) {
            return Ok(());
        }
        let missing = |key: &&Key| !self.content().items.contains_key(*key);
        let missing: Vec<Key> = keys.iter().filter(missing).cloned().collect();
        self.content().wanted.extend(missing);
        // Others that are polled with this reader add their keys now.
        tokio::task::yield_now().await;
        let _reading = self.reading.lock().await;
        while !self.content().has_all(keys) {
            let batch: Vec<Key> = self.content().wanted.iter().take(MOST_KEYS).cloned().collect();
            match self.store.get_all(&batch).await {
                // Only the read of the corrupt item itself must fail.
                Err(StoreError::Corrupt(_)) => {
                    for key in batch {
                        let item = match self.store.get(&key).await {
                            Err(error @ StoreError::Unavailable(_)) => return Err(error),
                            item => item,
                        };
                        self.content().read(key, item);
                    }
                }
                items => {
                    let items = items?;
                    let mut content = self.content();
                    batch.into_iter().zip(items).for_each(|(key, item)| content.read(key, Ok(item)));
                }
            }
        }
        Ok(())
    }
}

#[async_trait]
impl Store for Draft<'_> {
    async fn get(&self, key: &Key) -> Result<Option<Item>, StoreError> {
        self.read(std::slice::from_ref(key)).await?;
        self.content().item(key)
    }

    async fn get_all(&self, keys: &[Key]) -> Result<Vec<Option<Item>>, StoreError> {
        self.read(keys).await?;
        let content = self.content();
        keys.iter().map(|key| content.item(key)).collect()
    }

    async fn partition(&self, pk: &str, prefix: &str, limit: usize) -> Result<Vec<Item>, StoreError> {
        let name = (pk.to_owned(), prefix.to_owned());
        if !self.content().partitions.contains(&name) {
            let _reading = self.reading.lock().await;
            if !self.content().partitions.contains(&name) {
                let items = self.store.partition(pk, prefix, usize::MAX).await?;
                let mut content = self.content();
                items.into_iter().for_each(|item| content.read(item.key.clone(), Ok(Some(item))));
                content.partitions.insert(name);
            }
        }
        let content = self.content();
        let found = content.items.range(Key::new(pk, prefix)..);
        let found = found.take_while(|(key, _)| key.pk == pk && key.sk.starts_with(prefix));
        found.filter_map(|(_, item)| item.clone().transpose()).take(limit).collect()
    }

    async fn list(
        &self,
        list: &str,
        before: Option<&str>,
        newest_first: bool,
        limit: usize,
    ) -> Result<Vec<Item>, StoreError> {
        if !self.content().lists.contains_key(list) {
            let _reading = self.reading.lock().await;
            if !self.content().lists.contains_key(list) {
                let items = self.store.list(list, None, false, usize::MAX).await?;
                self.content().lists.insert(list.to_owned(), items);
            }
        }
        let content = self.content();
        let place = |item: &Item| {
            let mut places = item.lists.iter().chain(&item.open);
            places.find(|(name, _)| name == list).map(|(_, place)| place.clone())
        };
        let listed = content.lists.get(list).into_iter().flatten().filter(|item| !content.written.contains(&item.key));
        let written = content.written.iter().filter_map(|key| content.items.get(key)?.as_ref().ok()?.as_ref());
        let mut found: Vec<(String, &Item)> =
            listed.chain(written).filter_map(|item| Some((place(item)?, item))).collect();
        found.sort_by(|(one, _), (other, _)| if newest_first { other.cmp(one) } else { one.cmp(other) });
        let is_beyond =
            |place: &str| before.is_none_or(|before| if newest_first { place < before } else { place > before });
        Ok(found.into_iter().filter(|(place, _)| is_beyond(place)).take(limit).map(|(_, item)| item.clone()).collect())
    }

    async fn open(&self, page: Option<OpenPage>) -> Result<(Vec<Key>, Option<OpenPage>), StoreError> {
        self.store.open(page).await
    }

    async fn transact(&self, writes: Vec<Write>) -> Result<(), StoreError> {
        let mut content = self.content();
        if !writes.iter().all(|write| content.allows(write)) {
            return Err(StoreError::Conflict);
        }
        if !content.batches.last().is_some_and(|batch| batch.has_room(&writes)) {
            content.batches.push(Batch::default());
        }
        writes.into_iter().for_each(|write| content.write(write));
        Ok(())
    }

    async fn events(&self, chain: &Chain, from: u64, limit: usize) -> Result<Vec<StoredEvent>, StoreError> {
        self.store.events(chain, from, limit).await
    }
}

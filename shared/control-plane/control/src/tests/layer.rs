//! A store that overrides some calls of another one.

use async_trait::async_trait;
use plangate_records::audit::Chain;

use crate::ports::store::{Item, Key, OpenPage, Store, StoreError, StoredEvent, Write};

#[async_trait]
pub(crate) trait StoreLayer: Send + Sync {
    fn inner(&self) -> &dyn Store;

    async fn on_get(&self, key: &Key) -> Result<Option<Item>, StoreError> {
        self.inner().get(key).await
    }

    async fn on_get_all(&self, keys: &[Key]) -> Result<Vec<Option<Item>>, StoreError> {
        self.inner().get_all(keys).await
    }

    async fn on_transact(&self, writes: Vec<Write>) -> Result<(), StoreError> {
        self.inner().transact(writes).await
    }
}

#[async_trait]
impl<L: StoreLayer> Store for L {
    async fn get(&self, key: &Key) -> Result<Option<Item>, StoreError> {
        self.on_get(key).await
    }

    async fn get_all(&self, keys: &[Key]) -> Result<Vec<Option<Item>>, StoreError> {
        self.on_get_all(keys).await
    }

    async fn partition(&self, pk: &str, prefix: &str, limit: usize) -> Result<Vec<Item>, StoreError> {
        self.inner().partition(pk, prefix, limit).await
    }

    async fn list(
        &self,
        list: &str,
        before: Option<&str>,
        newest_first: bool,
        limit: usize,
    ) -> Result<Vec<Item>, StoreError> {
        self.inner().list(list, before, newest_first, limit).await
    }

    async fn open(&self, page: Option<OpenPage>) -> Result<(Vec<Key>, Option<OpenPage>), StoreError> {
        self.inner().open(page).await
    }

    async fn transact(&self, writes: Vec<Write>) -> Result<(), StoreError> {
        self.on_transact(writes).await
    }

    async fn events(&self, chain: &Chain, from: u64, limit: usize) -> Result<Vec<StoredEvent>, StoreError> {
        self.inner().events(chain, from, limit).await
    }
}

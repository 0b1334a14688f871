//! The table: items with versions, conditional writes in transactions, and append-only audit events.

use std::collections::BTreeMap;

use async_trait::async_trait;
use plangate_base::digest::Digest;
use plangate_records::audit::{Chain, SealedEvent};

/// The key of an item.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Key {
    /// The partition key.
    pub pk: String,
    /// The sort key.
    pub sk: String,
}

impl Key {
    /// A key from its two parts.
    pub fn new(pk: impl Into<String>, sk: impl Into<String>) -> Self {
        Self { pk: pk.into(), sk: sk.into() }
    }
}

/// An item. Its body is strict JSON; the other fields are indexes, or serve people who read the table.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Item {
    /// The key.
    pub key: Key,
    /// How often the item was written.
    pub version: u64,
    /// The body.
    pub body: String,
    /// Further text attributes: for people, the task token, and some fields of records.
    pub attributes: BTreeMap<String, String>,
    /// The keys in the listing index.
    pub lists: Option<(String, String)>,
    /// The keys in the index `open`: of an open run, and of the head of a run's chain.
    pub open: Option<(String, String)>,
    /// When DynamoDB may delete the item, in seconds since 1970.
    pub ttl: Option<i64>,
}

impl Item {
    /// A new item with a key and a body.
    pub fn new(key: Key, body: String) -> Self {
        Self { key, version: 0, body, attributes: BTreeMap::new(), lists: None, open: None, ttl: None }
    }
}

/// One write of a transaction. A transaction is applied completely or not at all, and contains no item twice.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Write {
    /// Stores an item as its next version, if the stored version is `item.version` (0: there is none).
    Put(Item),
    /// Deletes an item that has this version.
    Delete(Key, u64),
    /// Requires that an item has this version (0: there is none).
    Check(Key, u64),
    /// Appends an event, if its chain has none with this number.
    Event(SealedEvent),
}

/// Why a call of the table failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum StoreError {
    /// A condition of the transaction does not hold any more. Nothing was written: read again.
    #[error("an item was changed at the same time")]
    Conflict,
    /// AWS did not answer, or its answer was lost. The transaction may have been applied: read again.
    #[error("the table is unavailable: {0}")]
    Unavailable(String),
    /// plangate did not write this item.
    #[error("the item `{0}` is invalid")]
    Corrupt(String),
}

/// The last entry of a page of the index of open runs.
pub type OpenPage = (String, Key);

/// An event in the table.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoredEvent {
    /// The number in its chain.
    pub seq: u64,
    /// The exact bytes.
    pub bytes: String,
    /// The digest that is stored with them.
    pub digest: Digest,
}

/// The most items that [`Store::get_all`] reads at once.
pub const MOST_KEYS: usize = 100;

/// The table of plangate and its audit table.
#[async_trait]
pub trait Store: Send + Sync {
    /// Reads one item, consistently.
    async fn get(&self, key: &Key) -> Result<Option<Item>, StoreError>;

    /// Reads at most [`MOST_KEYS`] items with different keys, in the order of `keys`. Each read is consistent, but they happen at
    /// different moments and in any order.
    async fn get_all(&self, keys: &[Key]) -> Result<Vec<Option<Item>>, StoreError>;

    /// Reads the first `limit` items of a partition whose sort keys begin with `prefix`, consistently.
    async fn partition(&self, pk: &str, prefix: &str, limit: usize) -> Result<Vec<Item>, StoreError>;

    /// Reads at most `limit` items of a list in the index that has it (`keys::index_of`): descending from below `before` if `newest_first`, else
    /// ascending from above it. The index may lag.
    async fn list(
        &self,
        list: &str,
        before: Option<&str>,
        newest_first: bool,
        limit: usize,
    ) -> Result<Vec<Item>, StoreError>;

    /// Reads the page after `page` of the index of open runs, oldest change first, and returns where the next page begins. Only
    /// the last page has no next one. The index may lag.
    async fn open(&self, page: Option<OpenPage>) -> Result<(Vec<Key>, Option<OpenPage>), StoreError>;

    /// Applies all of `writes`, or none.
    async fn transact(&self, writes: Vec<Write>) -> Result<(), StoreError>;

    /// Reads at most `limit` events of a chain from the number `from` on, consistently.
    async fn events(&self, chain: &Chain, from: u64, limit: usize) -> Result<Vec<StoredEvent>, StoreError>;
}

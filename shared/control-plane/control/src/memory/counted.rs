//! The interfaces to AWS with a count of the requests and of the bytes that AWS reads or writes for them.
//!
//! DynamoDB ends a page at a megabyte, and bills what a query reads, not what it returns. Both indexes of the table contain whole items.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicU64, Ordering};

use async_trait::async_trait;
use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_base::types::Kind;
use plangate_records::audit::Chain;
use plangate_records::run::Run;

use crate::ports::objects::{Object, ObjectError, Objects, PutOutcome};
use crate::ports::store::{Item, Key, MOST_KEYS, OpenPage, Store, StoreError, StoredEvent, Write};
use crate::ports::workflow::{Execution, Workflow, WorkflowError};

/// Where DynamoDB ends a page, in bytes.
const PAGE: u64 = 1 << 20;

/// How many executions a page of `ListExecutions` has at most.
const EXECUTIONS: u64 = 1_000;

/// Requests and bytes.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Usage {
    /// The requests.
    pub requests: u64,
    /// The bytes that they read or write.
    pub bytes: u64,
}

/// What was used since the last reading.
#[derive(Debug, Default)]
pub struct Meter {
    requests: AtomicU64,
    bytes: AtomicU64,
    /// The bytes of the current page of the index of open runs.
    page: AtomicU64,
}

impl Meter {
    /// What was used since the last call.
    pub fn take(&self) -> Usage {
        Usage { requests: self.requests.swap(0, Ordering::Relaxed), bytes: self.bytes.swap(0, Ordering::Relaxed) }
    }

    fn add(&self, requests: u64, bytes: u64) {
        self.requests.fetch_add(requests, Ordering::Relaxed);
        self.bytes.fetch_add(bytes, Ordering::Relaxed);
    }

    /// Adds a query that reads items of these sizes.
    fn query(&self, sizes: impl Iterator<Item = u64>) {
        let bytes = sizes.sum::<u64>();
        self.add(1 + bytes / PAGE, bytes);
    }
}

/// An interface to AWS whose use is counted.
#[derive(Debug, Clone, Copy)]
pub struct Counted<'a, T> {
    inner: &'a T,
    meter: &'a Meter,
}

impl<'a, T> Counted<'a, T> {
    /// The same interface, counted by `meter`.
    pub const fn new(inner: &'a T, meter: &'a Meter) -> Self {
        Self { inner, meter }
    }
}

fn length(texts: &[&str]) -> u64 {
    texts.iter().map(|text| text.len() as u64).sum()
}

/// The size of an item: the names and the values of its attributes.
fn size(item: &Item) -> u64 {
    let places = item.lists.iter().chain(&item.open).map(|(pk, sk)| length(&["lists_pk", pk, "lists_sk", sk]));
    let attributes = item.attributes.iter().map(|(name, value)| length(&[name, value]));
    let own = length(&["pk", &item.key.pk, "sk", &item.key.sk, "version", "12", "body", &item.body]);
    own + places.chain(attributes).sum::<u64>()
}

fn event_size(chain: &str, event: &str) -> u64 {
    length(&["pk", chain, "sk", "0000000001", "event", event, "digest", "sha256:"]) + 64
}

#[async_trait]
impl<S: Store> Store for Counted<'_, S> {
    async fn get(&self, key: &Key) -> Result<Option<Item>, StoreError> {
        let found = self.inner.get(key).await?;
        self.meter.add(1, found.as_ref().map_or(0, size));
        Ok(found)
    }

    async fn get_all(&self, keys: &[Key]) -> Result<Vec<Option<Item>>, StoreError> {
        assert!((1..=MOST_KEYS).contains(&keys.len()), "DynamoDB refuses a batch of {} items", keys.len());
        let found = self.inner.get_all(keys).await?;
        self.meter.add(1, found.iter().flatten().map(size).sum());
        Ok(found)
    }

    async fn partition(&self, pk: &str, prefix: &str, limit: usize) -> Result<Vec<Item>, StoreError> {
        let found = self.inner.partition(pk, prefix, limit).await?;
        self.meter.query(found.iter().map(size));
        Ok(found)
    }

    async fn list(
        &self,
        list: &str,
        before: Option<&str>,
        newest_first: bool,
        limit: usize,
    ) -> Result<Vec<Item>, StoreError> {
        let found = self.inner.list(list, before, newest_first, limit).await?;
        self.meter.query(found.iter().map(size));
        Ok(found)
    }

    async fn open(&self, page: Option<OpenPage>) -> Result<(Vec<Key>, Option<OpenPage>), StoreError> {
        if page.is_none() {
            self.meter.page.store(0, Ordering::Relaxed);
            self.meter.add(1, 0);
        }
        let (keys, next) = self.inner.open(page).await?;
        // The pages in memory are small. They count as one request until they have a megabyte.
        let items = if keys.is_empty() { Vec::new() } else { self.inner.get_all(&keys).await? };
        let bytes = items.iter().flatten().map(size).sum::<u64>();
        let before = self.meter.page.fetch_add(bytes, Ordering::Relaxed);
        self.meter.add((before + bytes) / PAGE - before / PAGE, bytes);
        Ok((keys, next))
    }

    async fn transact(&self, writes: Vec<Write>) -> Result<(), StoreError> {
        let written = |write: &Write| match write {
            Write::Put(item) => size(item),
            Write::Event(event) => event_size(&event.chain.to_string(), &event.bytes),
            Write::Delete(..) | Write::Check(..) => 0,
        };
        self.meter.add(1, writes.iter().map(written).sum());
        self.inner.transact(writes).await
    }

    async fn events(&self, chain: &Chain, from: u64, limit: usize) -> Result<Vec<StoredEvent>, StoreError> {
        let found = self.inner.events(chain, from, limit).await?;
        self.meter.query(found.iter().map(|event| event_size(&chain.to_string(), &event.bytes)));
        Ok(found)
    }
}

#[async_trait]
impl<O: Objects> Objects for Counted<'_, O> {
    async fn head(&self, key: &str) -> Result<Option<(u64, Option<Digest>)>, ObjectError> {
        self.meter.add(1, 0);
        self.inner.head(key).await
    }

    async fn get(&self, key: &str, version: Option<&str>, limit: u64) -> Result<Option<Object>, ObjectError> {
        let found = self.inner.get(key, version, limit).await?;
        self.meter.add(1, found.as_ref().map_or(0, |object| object.bytes.len() as u64));
        Ok(found)
    }

    async fn put_new(&self, key: &str, bytes: Vec<u8>) -> Result<PutOutcome, ObjectError> {
        self.meter.add(1, bytes.len() as u64);
        self.inner.put_new(key, bytes).await
    }
}

#[async_trait]
impl<W: Workflow> Workflow for Counted<'_, W> {
    async fn start(&self, run: &Run) -> Result<(), WorkflowError> {
        self.meter.add(1, 0);
        self.inner.start(run).await
    }

    async fn execution(&self, kind: Kind, run: &RunId) -> Result<Execution, WorkflowError> {
        self.meter.add(1, 0);
        self.inner.execution(kind, run).await
    }

    async fn running(&self, kind: Kind) -> Result<BTreeSet<RunId>, WorkflowError> {
        let found = self.inner.running(kind).await?;
        self.meter.add(1 + found.len() as u64 / EXECUTIONS, 0);
        Ok(found)
    }

    async fn stop(&self, kind: Kind, run: &RunId) -> Result<(), WorkflowError> {
        self.meter.add(1, 0);
        self.inner.stop(kind, run).await
    }

    async fn wake(&self, token: &str) -> Result<(), WorkflowError> {
        self.meter.add(1, 0);
        self.inner.wake(token).await
    }

    async fn fail(&self, token: &str, error: &str, cause: &str) -> Result<(), WorkflowError> {
        self.meter.add(1, 0);
        self.inner.fail(token, error, cause).await
    }
}

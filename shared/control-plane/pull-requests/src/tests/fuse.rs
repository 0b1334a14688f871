//! A process that dies at one of its calls: before the call has an effect, or after it. Nothing that it calls later has an effect.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use async_trait::async_trait;
use plangate_control::memory::MemoryStore;
use plangate_control::ports::store::{Item, Key, OpenPage, Store, StoreError, StoredEvent, Write};
use plangate_records::audit::Chain;

/// Counts the calls of a process, and ends it.
#[derive(Debug, Clone, Default)]
pub(super) struct Fuse(Arc<Counts>);

#[derive(Debug, Default)]
struct Counts {
    calls: AtomicUsize,
    /// The call at which the process dies. 0 is none.
    last: AtomicUsize,
    /// 1 if the last call still has its effect.
    happens: AtomicUsize,
}

/// What becomes of a call.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Fate {
    Works,
    /// It has its effect, and nobody gets the answer.
    Unanswered,
    Lost,
}

impl Fuse {
    /// Lets the process die at the call with this number.
    pub(super) fn arm(&self, call: usize, happens: bool) {
        self.0.calls.store(0, Ordering::SeqCst);
        self.0.last.store(call, Ordering::SeqCst);
        self.0.happens.store(happens.into(), Ordering::SeqCst);
    }

    /// Starts another process. Returns whether the last one has died.
    pub(super) fn renew(&self) -> bool {
        let last = self.0.last.swap(0, Ordering::SeqCst);
        last != 0 && self.0.calls.load(Ordering::SeqCst) >= last
    }

    pub(super) fn call(&self) -> Fate {
        let call = self.0.calls.fetch_add(1, Ordering::SeqCst) + 1;
        let last = self.0.last.load(Ordering::SeqCst);
        if last == 0 || call < last {
            Fate::Works
        } else if call == last && self.0.happens.load(Ordering::SeqCst) == 1 {
            Fate::Unanswered
        } else {
            Fate::Lost
        }
    }
}

/// The table, as a process with a fuse sees it.
#[derive(Debug, Default)]
pub(super) struct FusedStore {
    pub(super) table: MemoryStore,
    pub(super) fuse: Fuse,
}

impl FusedStore {
    async fn call<T>(&self, call: impl Future<Output = Result<T, StoreError>> + Send) -> Result<T, StoreError> {
        // An error that is not tried again, because a dead process tries nothing.
        let dead = || StoreError::Corrupt("the process is dead".to_owned());
        match self.fuse.call() {
            Fate::Works => call.await,
            Fate::Unanswered => call.await.and_then(|_| Err(dead())),
            Fate::Lost => Err(dead()),
        }
    }
}

#[async_trait]
impl Store for FusedStore {
    async fn get(&self, key: &Key) -> Result<Option<Item>, StoreError> {
        self.call(self.table.get(key)).await
    }

    async fn get_all(&self, keys: &[Key]) -> Result<Vec<Option<Item>>, StoreError> {
        assert!((1..=100).contains(&keys.len()), "DynamoDB refuses a batch of {} items", keys.len());
        self.call(self.table.get_all(keys)).await
    }

    async fn partition(&self, pk: &str, prefix: &str, limit: usize) -> Result<Vec<Item>, StoreError> {
        self.call(self.table.partition(pk, prefix, limit)).await
    }

    async fn list(
        &self,
        list: &str,
        before: Option<&str>,
        newest_first: bool,
        limit: usize,
    ) -> Result<Vec<Item>, StoreError> {
        self.call(self.table.list(list, before, newest_first, limit)).await
    }

    async fn open(&self, page: Option<OpenPage>) -> Result<(Vec<Key>, Option<OpenPage>), StoreError> {
        self.call(self.table.open(page)).await
    }

    async fn transact(&self, writes: Vec<Write>) -> Result<(), StoreError> {
        self.call(self.table.transact(writes)).await
    }

    async fn events(&self, chain: &Chain, from: u64, limit: usize) -> Result<Vec<StoredEvent>, StoreError> {
        self.call(self.table.events(chain, from, limit)).await
    }
}

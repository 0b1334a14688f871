//! The interfaces to AWS in memory, with the same conditions, for tests.

pub mod counted;
pub mod fixture;
pub mod large_gate;
pub mod trials;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound;
use std::sync::{Mutex, MutexGuard, PoisonError};

use async_trait::async_trait;
use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_base::types::{Kind, Phase};
use plangate_records::audit::{Chain, SealedEvent};
use plangate_records::run::Run;

use crate::ports::objects::{Object, ObjectError, Objects, PutOutcome};
use crate::ports::store::{Item, Key, MOST_KEYS, OpenPage, Store, StoreError, StoredEvent, Write};
use crate::ports::tasks::{AwaitedTask, TaskState, Tasks};
use crate::ports::workflow::{Execution, Workflow, WorkflowError};
use crate::table::keys::OPEN_RUNS;

const MAX_ITEM_BYTES: usize = 400 * 1024;

fn locked<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// The items of the table, and their places in its indexes: partition, position, item.
#[derive(Debug, Default)]
struct Items {
    by_key: BTreeMap<Key, Item>,
    places: BTreeSet<(String, String, Key)>,
}

fn places(item: &Item) -> impl Iterator<Item = (String, String, Key)> {
    item.lists.iter().chain(&item.open).map(|(pk, sk)| (pk.clone(), sk.clone(), item.key.clone()))
}

impl Items {
    fn version(&self, key: &Key) -> u64 {
        self.by_key.get(key).map_or(0, |item| item.version)
    }

    fn put(&mut self, item: Item) {
        self.delete(&item.key);
        self.places.extend(places(&item));
        self.by_key.insert(item.key.clone(), item);
    }

    fn delete(&mut self, key: &Key) {
        if let Some(item) = self.by_key.remove(key) {
            for place in places(&item) {
                self.places.remove(&place);
            }
        }
    }

    /// The entries of a partition of an index between two positions.
    fn between(
        &self,
        list: &str,
        from: Bound<&str>,
        to: Bound<&str>,
    ) -> impl DoubleEndedIterator<Item = &(String, String, Key)> {
        // The first possible place at a position, or after all places there.
        let first = |sk: &str| (list.to_owned(), sk.to_owned(), Key::new("", ""));
        let after = |sk: &str| (list.to_owned(), format!("{sk}\0"), Key::new("", ""));
        let from = match from {
            Bound::Included(sk) => first(sk),
            Bound::Excluded(sk) => after(sk),
            Bound::Unbounded => first(""),
        };
        let to = match to {
            Bound::Included(sk) => after(sk),
            Bound::Excluded(sk) => first(sk),
            Bound::Unbounded => (format!("{list}\0"), String::new(), Key::new("", "")),
        };
        self.places.range(from..to)
    }
}

/// DynamoDB counts the names and the values of all attributes. A number takes at most 21 bytes.
fn item_bytes(item: &Item) -> usize {
    let place = |prefix: &str, (pk, sk): &(String, String)| 2 * (prefix.len() + "pk".len()) + pk.len() + sk.len();
    let attributes: usize = item.attributes.iter().map(|(name, value)| name.len() + value.len()).sum();
    let key = place("", &(item.key.pk.clone(), item.key.sk.clone()));
    let lists = item.lists.as_ref().map_or(0, |lists| place("lists_", lists));
    let open = item.open.as_ref().map_or(0, |open| place("open_", open));
    let numbers = "version".len() + 21 + item.ttl.map_or(0, |_| "ttl".len() + 21);
    key + "body".len() + item.body.len() + attributes + lists + open + numbers
}

/// Checks that DynamoDB accepts the keys of a `BatchGetItem`.
fn check_batch(keys: &[Key]) -> Result<(), StoreError> {
    let distinct = BTreeSet::from_iter(keys).len();
    if distinct == keys.len() && (1..=MOST_KEYS).contains(&distinct) {
        return Ok(());
    }
    // Callers answer `Corrupt` by reading each item alone, which would hide the mistake.
    Err(StoreError::Unavailable(format!("batch refused by DynamoDB: it has {} keys, {distinct} distinct", keys.len())))
}

/// Checks that DynamoDB accepts a transaction, whatever is in the table.
fn check_transaction(writes: &[Write]) -> Result<(), StoreError> {
    let refuse = |problem: String| Err(StoreError::Corrupt(format!("transaction refused by DynamoDB: {problem}")));
    let (mut keys, mut bytes) = (BTreeSet::new(), 0);
    for write in writes {
        let (key, size) = match write {
            Write::Put(item) => (item.key.clone(), item_bytes(item)),
            Write::Delete(key, _) | Write::Check(key, _) => (key.clone(), 0),
            Write::Event(event) => {
                (Key::new(format!("event of {}", event.chain), event.seq.to_string()), event.bytes.len())
            }
        };
        if size > MAX_ITEM_BYTES {
            return refuse(format!("{key:?} has {size} bytes"));
        }
        bytes += size;
        if let Some(twice) = keys.replace(key) {
            return refuse(format!("it has {twice:?} twice"));
        }
    }
    if keys.len() > 100 || bytes > 4 * 1024 * 1024 {
        return refuse(format!("it has {} items with {bytes} bytes", keys.len()));
    }
    Ok(())
}

/// The table in memory.
#[derive(Debug, Default)]
pub struct MemoryStore {
    items: Mutex<Items>,
    events: Mutex<BTreeMap<(String, u64), SealedEvent>>,
    corrupt: Mutex<BTreeSet<Key>>,
}

impl MemoryStore {
    /// All items.
    pub fn items(&self) -> Vec<Item> {
        locked(&self.items).by_key.values().cloned().collect()
    }

    /// Makes every read of an item fail as corrupt.
    pub fn corrupt(&self, key: Key) {
        locked(&self.corrupt).insert(key);
    }

    /// All events.
    pub fn all_events(&self) -> Vec<SealedEvent> {
        locked(&self.events).values().cloned().collect()
    }

    /// Replaces an event without any condition, as an attacker would; `None` removes it.
    pub fn replace_event(&self, chain: &Chain, seq: u64, event: Option<SealedEvent>) {
        let mut events = locked(&self.events);
        match event {
            Some(event) => events.insert((chain.to_string(), seq), event),
            None => events.remove(&(chain.to_string(), seq)),
        };
    }
}

#[async_trait]
impl Store for MemoryStore {
    async fn get(&self, key: &Key) -> Result<Option<Item>, StoreError> {
        if locked(&self.corrupt).contains(key) {
            return Err(StoreError::Corrupt(key.pk.clone()));
        }
        Ok(locked(&self.items).by_key.get(key).cloned())
    }

    async fn get_all(&self, keys: &[Key]) -> Result<Vec<Option<Item>>, StoreError> {
        check_batch(keys)?;
        let mut found = Vec::with_capacity(keys.len());
        for key in keys {
            found.push(self.get(key).await?);
        }
        Ok(found)
    }

    async fn partition(&self, pk: &str, prefix: &str, limit: usize) -> Result<Vec<Item>, StoreError> {
        let found = |key: &Key| key.pk == pk && key.sk.starts_with(prefix);
        let items = locked(&self.items);
        let from = items.by_key.range(Key::new(pk, prefix)..).take_while(|(key, _)| found(key));
        Ok(from.take(limit).map(|(_, item)| item.clone()).collect())
    }

    async fn list(
        &self,
        list: &str,
        before: Option<&str>,
        newest_first: bool,
        limit: usize,
    ) -> Result<Vec<Item>, StoreError> {
        let items = locked(&self.items);
        let item = |(_, _, key): &(String, String, Key)| items.by_key.get(key).cloned();
        let beyond = before.map_or(Bound::Unbounded, Bound::Excluded);
        Ok(if newest_first {
            items.between(list, Bound::Unbounded, beyond).rev().filter_map(item).take(limit).collect()
        } else {
            items.between(list, beyond, Bound::Unbounded).filter_map(item).take(limit).collect()
        })
    }

    async fn open(&self, page: Option<OpenPage>) -> Result<(Vec<Key>, Option<OpenPage>), StoreError> {
        /// Small, so that tests see more than one page.
        const PAGE: usize = 3;
        let items = locked(&self.items);
        let from = page.as_ref().map_or(Bound::Unbounded, |(sk, _)| Bound::Included(sk.as_str()));
        let entries = items.between(OPEN_RUNS, from, Bound::Unbounded).map(|(_, sk, key)| (sk.clone(), key.clone()));
        let mut found: Vec<OpenPage> =
            entries.filter(|place| page.as_ref().is_none_or(|page| place > page)).take(PAGE + 1).collect();
        let more = found.len() > PAGE;
        found.truncate(PAGE);
        let next = if more { found.last().cloned() } else { None };
        Ok((found.into_iter().map(|(_, key)| key).collect(), next))
    }

    async fn transact(&self, writes: Vec<Write>) -> Result<(), StoreError> {
        check_transaction(&writes)?;
        let mut items = locked(&self.items);
        let mut events = locked(&self.events);
        for write in &writes {
            let holds = match write {
                Write::Put(item) => items.version(&item.key) == item.version,
                Write::Delete(key, expected) | Write::Check(key, expected) => items.version(key) == *expected,
                Write::Event(event) => !events.contains_key(&(event.chain.to_string(), event.seq)),
            };
            if !holds {
                return Err(StoreError::Conflict);
            }
        }
        for write in writes {
            match write {
                Write::Put(mut item) => {
                    item.version += 1;
                    items.put(item);
                }
                Write::Delete(key, _) => items.delete(&key),
                Write::Check(..) => {}
                Write::Event(event) => {
                    events.insert((event.chain.to_string(), event.seq), event);
                }
            }
        }
        Ok(())
    }

    async fn events(&self, chain: &Chain, from: u64, limit: usize) -> Result<Vec<StoredEvent>, StoreError> {
        let chain = chain.to_string();
        Ok(locked(&self.events)
            .range((chain.clone(), from)..)
            .take_while(|((name, _), _)| *name == chain)
            .take(limit)
            .map(|((_, seq), event)| StoredEvent { seq: *seq, bytes: event.bytes.clone(), digest: event.digest })
            .collect())
    }
}

/// The bucket in memory.
#[derive(Debug, Default)]
pub struct MemoryObjects {
    objects: Mutex<BTreeMap<String, Vec<Vec<u8>>>>,
}

impl MemoryObjects {
    /// Writes a new version of an object without any condition, as an attacker would.
    pub fn replace(&self, key: &str, bytes: &[u8]) {
        locked(&self.objects).entry(key.to_owned()).or_default().push(bytes.to_vec());
    }

    /// All keys.
    pub fn keys(&self) -> Vec<String> {
        locked(&self.objects).keys().cloned().collect()
    }
}

#[async_trait]
impl Objects for MemoryObjects {
    async fn head(&self, key: &str) -> Result<Option<(u64, Option<Digest>)>, ObjectError> {
        let found = locked(&self.objects).get(key).and_then(|versions| versions.last()).cloned();
        Ok(found.map(|bytes| (bytes.len() as u64, Some(Digest::of(&bytes)))))
    }

    async fn get(&self, key: &str, version: Option<&str>, limit: u64) -> Result<Option<Object>, ObjectError> {
        let objects = locked(&self.objects);
        let Some(versions) = objects.get(key) else { return Ok(None) };
        let place = version.and_then(|text| text.parse().ok()).unwrap_or(versions.len().saturating_sub(1));
        let Some(bytes) = versions.get(place).cloned() else { return Ok(None) };
        if bytes.len() as u64 > limit {
            return Err(ObjectError::TooLarge { key: key.to_owned(), limit });
        }
        Ok(Some(Object { bytes, version_id: Some(place.to_string()) }))
    }

    async fn put_new(&self, key: &str, bytes: Vec<u8>) -> Result<PutOutcome, ObjectError> {
        let mut objects = locked(&self.objects);
        if objects.contains_key(key) {
            return Ok(PutOutcome::Exists);
        }
        objects.insert(key.to_owned(), vec![bytes]);
        Ok(PutOutcome::Written { version_id: Some("0".to_owned()) })
    }
}

/// The executions in memory.
#[derive(Debug, Default)]
pub struct MemoryWorkflow {
    /// The executions, by run.
    pub executions: Mutex<BTreeMap<RunId, Execution>>,
    /// The tokens of `wake` calls, in their order.
    pub woken: Mutex<Vec<String>>,
    /// Token, error and cause of `fail` calls, in their order.
    pub failed: Mutex<Vec<[String; 3]>>,
}

#[async_trait]
impl Workflow for MemoryWorkflow {
    async fn start(&self, run: &Run) -> Result<(), WorkflowError> {
        locked(&self.executions).entry(run.id.clone()).or_insert(Execution::Running);
        Ok(())
    }

    async fn execution(&self, _kind: Kind, run: &RunId) -> Result<Execution, WorkflowError> {
        Ok(locked(&self.executions).get(run).copied().unwrap_or(Execution::Absent))
    }

    async fn running(&self, _kind: Kind) -> Result<BTreeSet<RunId>, WorkflowError> {
        let executions = locked(&self.executions);
        let running = executions.iter().filter(|(_, execution)| **execution == Execution::Running);
        Ok(running.map(|(run, _)| run.clone()).collect())
    }

    async fn stop(&self, _kind: Kind, run: &RunId) -> Result<(), WorkflowError> {
        locked(&self.executions).insert(run.clone(), Execution::Ended);
        Ok(())
    }

    async fn wake(&self, token: &str) -> Result<(), WorkflowError> {
        locked(&self.woken).push(token.to_owned());
        Ok(())
    }

    async fn fail(&self, token: &str, error: &str, cause: &str) -> Result<(), WorkflowError> {
        locked(&self.failed).push([token, error, cause].map(str::to_owned));
        Ok(())
    }
}

/// The tasks in memory.
#[derive(Debug, Default)]
pub struct MemoryTasks {
    /// The task of each phase of each run.
    pub tasks: Mutex<BTreeMap<(RunId, &'static str), TaskState>>,
    /// Those for which an execution waits.
    pub awaited: Mutex<BTreeMap<(RunId, &'static str), AwaitedTask>>,
}

#[async_trait]
impl Tasks for MemoryTasks {
    async fn stop(&self, run: &RunId, phase: Phase) -> Result<TaskState, WorkflowError> {
        let mut tasks = locked(&self.tasks);
        let state = tasks.entry((run.clone(), phase.as_str())).or_insert(TaskState::Stopped);
        // Stopping takes a moment: at the next call the task has stopped.
        Ok(std::mem::replace(state, TaskState::Stopped))
    }

    async fn awaited(&self, run: &RunId, phase: Phase) -> Result<Option<AwaitedTask>, WorkflowError> {
        Ok(locked(&self.awaited).get(&(run.clone(), phase.as_str())).cloned())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn an_item_is_refused_once_its_body_and_attributes_exceed_400_kb() {
        let store = MemoryStore::default();
        let fitting = Item::new(Key::new("a", "b"), "x".repeat(MAX_ITEM_BYTES - 100));
        let attributes = BTreeMap::from([("note".to_owned(), "x".repeat(100))]);

        assert!(store.transact(vec![Write::Put(Item { attributes, ..fitting.clone() })]).await.is_err());
        assert_eq!(store.items(), []);
        assert_eq!(store.transact(vec![Write::Put(fitting)]).await, Ok(()));
    }

    #[tokio::test]
    async fn a_batch_needs_1_to_100_distinct_keys() {
        let store = MemoryStore::default();
        let keys = Vec::from_iter((0..=MOST_KEYS).map(|number| Key::new("a", number.to_string())));

        for refused in [&[][..], &[keys[0].clone(), keys[0].clone()], &keys] {
            assert!(store.get_all(refused).await.is_err(), "{refused:?}");
        }
        assert_eq!(store.get_all(&keys[1..]).await, Ok(vec![None; MOST_KEYS]));
    }
}

//! The writes of several documents as one transaction.

use std::collections::BTreeMap;

use plangate_records::audit::SealedEvent;

use crate::ports::store::{Item, Key, Write};

/// The most writes of a batch. A transaction of DynamoDB can have 100, and one of them counts the documents.
const MOST_WRITES: usize = 99;
/// The most bytes of a batch. A transaction of DynamoDB can have 4 MB.
const MOST_BYTES: usize = 3_000_000;

/// Writes that are applied together. It has one write for each item, as a transaction requires.
#[derive(Debug, Default)]
pub(super) struct Batch {
    /// The condition of each write is the version in the table.
    items: BTreeMap<Key, Write>,
    events: Vec<SealedEvent>,
    bytes: usize,
}

impl Batch {
    /// Whether the batch has room for `writes`. An empty batch always has.
    pub(super) fn has_room(&self, writes: &[Write]) -> bool {
        let added = writes.iter().filter(|write| key(write).is_none_or(|key| !self.items.contains_key(key))).count();
        let bytes: usize = writes.iter().map(size).sum();
        let is_empty = self.items.is_empty() && self.events.is_empty();
        is_empty || self.items.len() + self.events.len() + added <= MOST_WRITES && self.bytes + bytes <= MOST_BYTES
    }

    /// Adds a write that follows those of the batch. Returns the version that the item gets in the table.
    pub(super) fn add(&mut self, write: Write) -> u64 {
        self.bytes += size(&write);
        let (key, expected) = match &write {
            Write::Put(item) => (item.key.clone(), item.version),
            Write::Delete(key, version) | Write::Check(key, version) => (key.clone(), *version),
            Write::Event(event) => {
                self.events.push(event.clone());
                return 0;
            }
        };
        let stored = self.items.get(&key).map_or(expected, version);
        let merged = match write {
            Write::Put(item) => Write::Put(Item { version: stored, ..item }),
            // The item was created in this batch.
            Write::Delete(key, _) if stored == 0 => Write::Check(key, 0),
            Write::Delete(key, _) => Write::Delete(key, stored),
            other => self.items.remove(&key).unwrap_or(other),
        };
        self.items.insert(key, merged);
        stored + 1
    }

    /// The transaction.
    pub(super) fn into_writes(self) -> Vec<Write> {
        self.items.into_values().chain(self.events.into_iter().map(Write::Event)).collect()
    }
}

fn key(write: &Write) -> Option<&Key> {
    match write {
        Write::Put(item) => Some(&item.key),
        Write::Delete(key, _) | Write::Check(key, _) => Some(key),
        Write::Event(_) => None,
    }
}

/// The version that the write expects in the table.
fn version(write: &Write) -> u64 {
    match write {
        Write::Put(item) => item.version,
        Write::Delete(_, version) | Write::Check(_, version) => *version,
        Write::Event(_) => 0,
    }
}

fn size(write: &Write) -> usize {
    match write {
        Write::Put(item) => item.body.len(),
        Write::Event(event) => event.bytes.len(),
        Write::Delete(..) | Write::Check(..) => 0,
    }
}

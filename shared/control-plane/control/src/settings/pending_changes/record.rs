//! A change in the table: its record, and its documents in items of their own, because they can be larger than an item.

use std::collections::BTreeSet;

use plangate_api::{ChangeChoice, ChangeStatus, ErrorCode};
use plangate_base::digest::{Digest, Hasher};
use plangate_base::ids::{ChangeId, Person};
use plangate_base::time::Timestamp;
use plangate_records::audit::EventKind;
use plangate_records::run::Actor;
use plangate_records::settings::effect::Effect;
use serde::{Deserialize, Serialize};

use crate::error::{Error, Refusal};
use crate::ports::store::{Item, Key, Store, Write};
use crate::settings::document_write::{Content, DocumentWrite};
use crate::table::keys::{CHANGES, change_decision_key, change_key, change_part_key};
use crate::table::rows;

/// The size from which on a further item has the next documents, in bytes. DynamoDB takes 400 KB in an item.
const PART: usize = 250_000;
/// The most bytes of an item's body.
const ITEM: usize = 390_000;
/// The most parts of a change. DynamoDB takes 4 MB in a transaction.
const PARTS: usize = 10;
/// How long a change is kept, in seconds: its life and another month.
const KEPT_SECONDS: i64 = 37 * 24 * 3600;

/// A document of a change.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct PendingDocument {
    /// What is written.
    pub(super) write: DocumentWrite,
    /// The content before, with all fields.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub(super) before: Option<Content>,
    /// What it makes possible.
    pub(super) effects: Vec<Effect>,
}

/// A change, without its documents.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Change {
    pub(super) id: ChangeId,
    pub(super) status: ChangeStatus,
    /// The author.
    pub(super) by: Actor,
    /// Whether the author is a bot.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub(super) bot: bool,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub(super) on_behalf_of: Option<Person>,
    pub(super) at: Timestamp,
    pub(super) until: Timestamp,
    /// When one person alone is enough, because there is no other.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub(super) alone_at: Option<Timestamp>,
    /// The digest of the documents.
    pub(super) digest: Digest,
    /// What distinguishes the change from an earlier one with the same id.
    pub(super) round: String,
    /// The number of items that have the documents.
    pub(super) parts: usize,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub(super) decided_by: Option<Actor>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub(super) reason: Option<String>,
}

impl Change {
    /// Whether `person` has asked for the change, or a pipeline has done so for this person.
    pub(super) fn includes(&self, person: &Person) -> bool {
        self.by.person() == Some(person) || self.on_behalf_of.as_ref() == Some(person)
    }

    /// Whether the change has not ended.
    pub(super) const fn is_open(&self) -> bool {
        matches!(self.status, ChangeStatus::Waiting | ChangeStatus::Accepted)
    }

    /// The event that the change ends without effect.
    pub(super) fn dropped(&self, reason: &str) -> EventKind {
        EventKind::ChangeDropped { change: self.id.clone(), reason: reason.to_owned() }
    }
}

/// A person's decision about a change.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct ChangeDecision {
    pub(super) decision: ChangeChoice,
    pub(super) by: Actor,
    /// The digest of the change that was seen.
    pub(super) digest: Digest,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub(super) reason: Option<String>,
    pub(super) at: Timestamp,
}

/// A change in the table.
#[derive(Debug, Clone)]
pub(super) struct ChangeRow {
    pub(super) change: Change,
    version: u64,
}

impl ChangeRow {
    /// A new change in place of `former`, which has ended, and the writes that store its documents.
    pub(super) fn new(
        mut change: Change,
        former: Option<&Self>,
        documents: &[PendingDocument],
    ) -> Result<(Self, Vec<Write>), Error> {
        let version = former.map_or(0, |row| row.version);
        let parts = packed(documents)?;
        change.round = format!("{}#{version}", change.at);
        change.parts = parts.len();
        change.digest = digest(&change.round, &parts);
        let mut writes = Vec::new();
        for (number, part) in parts.into_iter().enumerate() {
            let mut item = Item::new(change_part_key(&change.id, &change.round, number), part);
            item.ttl = Some(change.at.unix_seconds() + KEPT_SECONDS);
            writes.push(Write::Put(item));
        }
        Ok((Self { change, version }, writes))
    }

    /// Reads a change, if it exists.
    pub(super) async fn find(store: &dyn Store, id: &ChangeId) -> Result<Option<Self>, Error> {
        store.get(&change_key(id)).await?.as_ref().map(Self::from_item).transpose()
    }

    /// Reads all changes, consistently.
    pub(super) async fn all(store: &dyn Store) -> Result<Vec<Self>, Error> {
        Self::each(store).await?.into_iter().collect()
    }

    /// As [`Self::all`], for a caller that can go on without those that are corrupt.
    pub(super) async fn each(store: &dyn Store) -> Result<Vec<Result<Self, Error>>, Error> {
        Ok(store.partition(CHANGES, "", usize::MAX).await?.iter().map(Self::from_item).collect())
    }

    fn from_item(item: &Item) -> Result<Self, Error> {
        Ok(Self { change: rows::read(item)?, version: item.version })
    }

    /// Reads the documents, and verifies their digest.
    pub(super) async fn documents(&self, store: &dyn Store) -> Result<Vec<PendingDocument>, Error> {
        let Change { id, round, parts, .. } = &self.change;
        let keys: Vec<Key> = (0..*parts).map(|part| change_part_key(id, round, part)).collect();
        let items: Vec<Item> = store.get_all(&keys).await?.into_iter().flatten().collect();
        let bodies: Vec<&str> = items.iter().map(|item| item.body.as_str()).collect();
        if bodies.len() != *parts || digest(round, &bodies) != self.change.digest {
            let error = "a part is missing or has another digest".to_owned();
            return Err(Error::RecordInvalid { what: "a change of the configuration", error });
        }
        let mut documents: Vec<PendingDocument> = Vec::new();
        for item in &items {
            documents.extend(rows::read::<Vec<PendingDocument>>(item)?);
        }
        Ok(documents)
    }

    /// Whether a new change by `author` replaces this one: it waits, has the same author, and one of the same `documents`.
    pub(super) async fn is_replaced_by(
        &self,
        store: &dyn Store,
        author: &Person,
        documents: &[PendingDocument],
    ) -> Result<bool, Error> {
        if self.change.status != ChangeStatus::Waiting || self.change.by.person() != Some(author) {
            return Ok(false);
        }
        let name =
            |PendingDocument { write, .. }: &PendingDocument| (write.kind, write.id.clone(), write.baseline.is_some());
        let names: BTreeSet<_> = documents.iter().map(name).collect();
        Ok(self.documents(store).await?.iter().any(|document| names.contains(&name(document))))
    }

    /// The decision about the change, if there is one, and the version of its item. The item can have one about an earlier change with
    /// the same id.
    pub(super) async fn decision(&self, store: &dyn Store) -> Result<(Option<ChangeDecision>, u64), Error> {
        let Some(item) = store.get(&change_decision_key(&self.change.id)).await? else { return Ok((None, 0)) };
        let decision: ChangeDecision = rows::read(&item)?;
        Ok((Some(decision).filter(|decision| decision.digest == self.change.digest), item.version))
    }

    /// The write that stores the change.
    pub(super) fn put(&self) -> Result<Write, Error> {
        let mut item = Item::new(change_key(&self.change.id), rows::write("a change", &self.change)?);
        item.version = self.version;
        item.ttl = Some(self.change.at.unix_seconds() + KEPT_SECONDS);
        Ok(Write::Put(item))
    }
}

/// The bodies of the items that have the documents: lists of them.
fn packed(documents: &[PendingDocument]) -> Result<Vec<String>, Error> {
    let mut parts: Vec<String> = Vec::new();
    let mut part = String::new();
    for document in documents {
        let text = rows::write("a document", document)?;
        if !part.is_empty() && part.len() + text.len() > PART {
            parts.push(format!("[{part}]"));
            part.clear();
        }
        if !part.is_empty() {
            part.push(',');
        }
        part.push_str(&text);
    }
    parts.push(format!("[{part}]"));
    if parts.len() > PARTS || parts.iter().any(|part| part.len() > ITEM) {
        let message =
            "a change that requires a second administrator can be at most 2 MB; split it into several changes";
        return Err(Refusal::new(ErrorCode::LimitReached, message).into());
    }
    Ok(parts)
}

/// The digest of the documents. It is another one if the same change is asked for again after its end.
fn digest<T: AsRef<str>>(round: &str, parts: &[T]) -> Digest {
    let mut hasher = Hasher::new();
    hasher.update(round.as_bytes());
    for part in parts {
        hasher.update(part.as_ref().as_bytes());
    }
    hasher.finish()
}

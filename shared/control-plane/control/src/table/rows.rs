//! The items of the table as types: runs, locks and audit chains. Each remembers the version that was read, which is the
//! condition of its write.

use std::collections::BTreeMap;

use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_records::audit::{Chain, ChainHead, EventKind, SealedEvent};
use plangate_records::run::lifecycle::Status;
use plangate_records::run::lock::Lock;
use plangate_records::run::{Actor, Proposer, Run};
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::error::Error;
use crate::ports::store::{Item, Store, StoreError, StoredEvent, Write};
use crate::table::keys::{OPEN_RUNS, chain_head_key, changed_chains_list, lock_key, run_key, runs_list, status_list};

/// Parses the body of an item. If it does not follow its schema, plangate did not write it.
pub(crate) fn read<T: DeserializeOwned>(item: &Item) -> Result<T, StoreError> {
    serde_json::from_str(&item.body).map_err(|_| StoreError::Corrupt(format!("{}/{}", item.key.pk, item.key.sk)))
}

/// Serializes the body of an item.
pub(crate) fn write<T: Serialize>(what: &'static str, value: &T) -> Result<String, Error> {
    serde_json::to_string(value).map_err(|error| Error::RecordInvalid { what, error: error.to_string() })
}

/// Reads what [`write_attribute`] has stored.
pub(crate) fn read_attribute<T: DeserializeOwned + Default>(item: &Item, name: &'static str) -> Result<T, Error> {
    let Some(text) = item.attributes.get(name) else { return Ok(T::default()) };
    serde_json::from_str(text).map_err(|error| Error::RecordInvalid { what: name, error: error.to_string() })
}

/// Stores `value` beside the body. Stored items have some fields there.
pub(crate) fn write_attribute<T: Serialize + Default + PartialEq>(
    item: &mut Item,
    name: &'static str,
    value: &T,
) -> Result<(), Error> {
    if *value != T::default() {
        item.attributes.insert(name.to_owned(), write(name, value)?);
    }
    Ok(())
}

/// Holds [`Run::late_findings`].
const LATE_FINDINGS: &str = "late_findings";

/// A run in the table.
#[derive(Debug, Clone)]
pub struct RunRow {
    /// The run.
    pub run: Run,
    /// The version that was read; 0 if the run is not stored yet.
    pub version: u64,
    /// The task token with which its execution waits, if it waits.
    pub token: Option<String>,
    /// When the function was called that stored the token.
    pub token_at: Option<Timestamp>,
}

impl RunRow {
    /// Reads a run.
    ///
    /// # Errors
    /// The table does not answer, the run does not exist, or its item is corrupt.
    pub async fn load(store: &dyn Store, run: &RunId) -> Result<Self, Error> {
        Self::find(store, run).await?.ok_or(Error::NoSuchRun)
    }

    /// Reads a run, if it exists.
    pub async fn find(store: &dyn Store, run: &RunId) -> Result<Option<Self>, Error> {
        store.get(&run_key(run)).await?.as_ref().map(Self::from_item).transpose()
    }

    /// Reads a run from its item.
    pub fn from_item(item: &Item) -> Result<Self, Error> {
        let mut run: Run = read(item)?;
        run.late_findings = item.attributes.get(LATE_FINDINGS).and_then(|number| number.parse().ok());
        let token_at = item.attributes.get("token_at").and_then(|at| at.parse().ok());
        Ok(Self { run, version: item.version, token: item.attributes.get("token").cloned(), token_at })
    }

    /// Stores the task token of a function that was called at `now`, and returns whether that changes the row. The token of
    /// a later call stays: Step Functions has given up the earlier call, but its function may still run.
    pub(crate) fn wait_with(&mut self, token: &str, now: Timestamp) -> bool {
        let later = self.token.is_some() && self.token_at.is_some_and(|at| at > now);
        if later || self.token.as_deref() == Some(token) {
            return false;
        }
        self.token = Some(token.to_owned());
        self.token_at = Some(now);
        true
    }

    /// Whether the run is wanted, and no step has left a trace in it. One that takes the place of another run can be queued or
    /// hold the lock by then.
    pub(crate) const fn may_lack_execution(&self) -> bool {
        let run = &self.run;
        let has_trace = self.token.is_some() || run.plan_order.is_some() || run.plan.is_some();
        matches!(run.status, Status::Proposed | Status::Queued | Status::Planning) && !has_trace && run.cancel.is_none()
    }

    /// The token, if the execution waits with it for an apply. Only the task that was started ahead has no token of its own.
    pub(crate) fn token_of_apply(&self) -> Option<String> {
        if self.run.status == Status::Applying { self.token.clone() } else { None }
    }

    /// The write that stores the run.
    pub(crate) fn put(&self) -> Result<Write, Error> {
        let run = &self.run;
        let without_late = run.late_findings.map(|_| Run { late_findings: None, ..run.clone() });
        let mut item = Item::new(run_key(&run.id), write("a run", without_late.as_ref().unwrap_or(run))?);
        item.attributes.extend(run.late_findings.map(|number| (LATE_FINDINGS.to_owned(), number.to_string())));
        item.version = self.version;
        item.lists = Some((runs_list(&run.workspace), run.id.to_string()));
        let shown = [
            ("status", run.status.to_string()),
            ("workspace", run.workspace.to_string()),
            ("kind", run.kind.to_string()),
        ];
        item.attributes.extend(shown.map(|(name, value)| (name.to_owned(), value)));
        if !run.status.is_terminal() {
            item.open = Some((OPEN_RUNS.to_owned(), run.updated_at.to_string()));
            if let Some(token) = &self.token {
                item.attributes.insert("token".to_owned(), token.clone());
                item.attributes.extend(self.token_at.iter().map(|at| ("token_at".to_owned(), at.to_string())));
            }
        }
        Ok(Write::Put(item))
    }

    /// The writes that store the run and append `event` to its chain: a change and its event are one transaction.
    pub(crate) async fn put_with_event(
        &self,
        store: &dyn Store,
        at: Timestamp,
        actor: &Actor,
        event: EventKind,
    ) -> Result<Vec<Write>, Error> {
        self.put_with_events(store, at, actor, vec![event]).await
    }

    /// The same with several events.
    pub(crate) async fn put_with_events(
        &self,
        store: &dyn Store,
        at: Timestamp,
        actor: &Actor,
        events: Vec<EventKind>,
    ) -> Result<Vec<Write>, Error> {
        let mut chain = ChainRow::of_run(store, &self.run.id).await?;
        for event in events {
            chain.append(at, actor, event)?;
        }
        chain.list(&self.run);
        let mut writes = vec![self.put()?];
        writes.extend(chain.writes()?);
        Ok(writes)
    }
}

/// A workspace's lock in the table.
#[derive(Debug, Clone)]
pub struct LockRow {
    /// The lock.
    pub lock: Lock,
    /// The version that was read; 0 if the lock is not stored yet.
    pub version: u64,
}

impl LockRow {
    /// Reads a workspace's lock, or creates one if the workspace never had a run.
    pub async fn load(store: &dyn Store, workspace: &WorkspaceId) -> Result<Self, Error> {
        match store.get(&lock_key(workspace)).await? {
            Some(item) => Ok(Self { lock: read(&item)?, version: item.version }),
            None => Ok(Self { lock: Lock::fresh(workspace.clone()), version: 0 }),
        }
    }

    /// The condition that the lock has not changed since it was read.
    pub(crate) fn check(&self) -> Write {
        Write::Check(lock_key(&self.lock.workspace), self.version)
    }

    /// The write that stores the lock.
    pub(crate) fn put(&self) -> Result<Write, Error> {
        let mut item = Item::new(lock_key(&self.lock.workspace), write("a lock", &self.lock)?);
        item.version = self.version;
        Ok(Write::Put(item))
    }
}

/// How many events of a chain are read at a time.
const PAGE: usize = 100;

/// Reads the events of a chain from the first to the one at `end`.
pub(crate) async fn events_until(store: &dyn Store, chain: &Chain, end: u64) -> Result<Vec<StoredEvent>, StoreError> {
    let mut found: Vec<StoredEvent> = Vec::new();
    loop {
        let from = found.last().map_or(1, |last| last.seq + 1);
        let left = usize::try_from((end + 1).saturating_sub(from)).unwrap_or(PAGE).min(PAGE);
        let page = if left == 0 { Vec::new() } else { store.events(chain, from, left).await? };
        if page.is_empty() {
            return Ok(found);
        }
        found.extend(page.into_iter().filter(|event| event.seq <= end));
    }
}

/// An audit chain to which events are appended: its last event as it was read, and the new ones.
#[derive(Debug)]
pub(crate) struct ChainRow {
    chain: Chain,
    head: Option<ChainHead>,
    version: u64,
    changed_at: Option<Timestamp>,
    events: Vec<SealedEvent>,
    /// The place of a run's chain in the list of its status.
    listed: Option<(String, String)>,
    attributes: BTreeMap<String, String>,
}

impl ChainRow {
    /// Reads the last event of a chain.
    pub(crate) async fn load(store: &dyn Store, chain: Chain) -> Result<Self, Error> {
        let item = store.get(&chain_head_key(&chain)).await?;
        let mut row = Self::fresh(chain);
        if let Some(item) = item {
            row.head = Some(read(&item)?);
            (row.version, row.listed, row.attributes) = (item.version, item.open, item.attributes);
        }
        Ok(row)
    }

    /// Reads the last event of a run's chain.
    pub(crate) async fn of_run(store: &dyn Store, run: &RunId) -> Result<Self, Error> {
        Self::load(store, Chain::Run(run.clone())).await
    }

    /// Reads the last event of a workspace's ledger.
    pub(crate) async fn of_workspace(store: &dyn Store, workspace: &WorkspaceId) -> Result<Self, Error> {
        Self::load(store, Chain::Workspace(workspace.clone())).await
    }

    /// A new chain.
    pub(crate) const fn fresh(chain: Chain) -> Self {
        Self {
            chain,
            head: None,
            version: 0,
            changed_at: None,
            events: Vec::new(),
            listed: None,
            attributes: BTreeMap::new(),
        }
    }

    /// Appends an event.
    pub(crate) fn append(&mut self, at: Timestamp, actor: &Actor, event: EventKind) -> Result<(), Error> {
        let event = SealedEvent::next(self.chain.clone(), self.head.as_ref(), at, actor.clone(), event)?;
        self.head = Some(event.head());
        self.changed_at = Some(at);
        self.events.push(event);
        Ok(())
    }

    /// Makes the head of a run's chain the run's entry in the list of its status (`run_lists.rs`).
    pub(crate) fn list(&mut self, run: &Run) {
        self.listed = Some((status_list(run.status), run.id.to_string()));
        let Proposer { person, on_behalf_of, .. } = &run.proposer;
        let (status, workspace) = (run.status.to_string(), run.workspace.to_string());
        let facts = [("status", status), ("workspace", workspace), ("proposer", person.to_string())];
        let behind = on_behalf_of.iter().map(|person| ("on_behalf_of", person.to_string()));
        self.attributes = facts.into_iter().chain(behind).map(|(name, value)| (name.to_owned(), value)).collect();
    }

    /// The text attributes of the head.
    pub(crate) const fn attributes(&mut self) -> &mut BTreeMap<String, String> {
        &mut self.attributes
    }

    /// The last event, appended ones included.
    pub(crate) const fn head(&self) -> Option<&ChainHead> {
        self.head.as_ref()
    }

    /// The writes that store the appended events and the new head.
    pub(crate) fn writes(self) -> Result<Vec<Write>, Error> {
        let mut writes: Vec<Write> = self.events.into_iter().map(Write::Event).collect();
        if let (Some(head), false) = (&self.head, writes.is_empty()) {
            let mut item = Item::new(chain_head_key(&self.chain), write("the head of a chain", head)?);
            item.version = self.version;
            item.lists = self.changed_at.map(|at| (changed_chains_list(at), format!("{at}#{}", self.chain)));
            (item.open, item.attributes) = (self.listed, self.attributes);
            writes.push(Write::Put(item));
        }
        Ok(writes)
    }
}

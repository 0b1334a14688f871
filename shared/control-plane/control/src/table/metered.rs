//! A store that emits measurements and adds the run and the workspace to the log lines of a call, from what the steps read and
//! write. The steps do not know about it.
//!
//! A measurement is emitted by the process whose transaction the table has accepted. So the end of a run is counted once, however
//! many processes tried to end it. If that process crashes or loses the answer, it is not counted: the record has authority, and
//! the metrics serve monitoring.
//!
//! The workspace and the run are properties, not dimensions, because CloudWatch charges for each combination of
//! dimensions. A span keeps the first run that it gets, so a loop over runs must open a span for each.

use std::collections::BTreeMap;

use async_trait::async_trait;
use plangate_base::ids::RunId;
use plangate_records::audit::measure::{Measurement, measured};
use plangate_records::audit::{AuditEvent, Chain};
use plangate_records::run::Run;
use tracing::Span;

use crate::ports::store::{Item, Key, OpenPage, Store, StoreError, StoredEvent, Write};
use crate::table::keys::run_key;
use crate::table::rows::read;

/// The target of log events that carry a measurement, as JSON in the field `measurement`. The subscriber of a process turns them
/// into metrics.
pub const MEASURED: &str = "plangate::measured";

/// Emits a measurement.
pub fn emit(measurement: &Measurement) {
    if let Ok(text) = serde_json::to_string(measurement) {
        tracing::info!(target: MEASURED, measurement = text);
    }
}

/// A store whose transactions emit measurements.
#[derive(Debug, Clone)]
pub struct MeteredStore<S, T = fn(&Measurement)> {
    store: S,
    emit: T,
}

impl<S> MeteredStore<S> {
    /// A store that passes measurements to [`emit`].
    pub const fn new(store: S) -> Self {
        Self { store, emit }
    }
}

impl<S, T> MeteredStore<S, T> {
    /// A store that passes measurements to `emit`.
    pub const fn with(store: S, emit: T) -> Self {
        Self { store, emit }
    }
}

/// Adds the run and the workspace of an item to the current span. The subscriber keeps the first values.
fn add_to_span(item: &Item) {
    let (span, key) = (Span::current(), &item.key);
    if let (Some(run), "RUN") = (key.pk.strip_prefix("RUN#"), key.sk.as_str()) {
        span.record("run", run);
        if let Some(workspace) = item.attributes.get("workspace") {
            span.record("workspace", workspace);
        }
    } else if let (Some(workspace), "LOCK") = (key.pk.strip_prefix("WS#"), key.sk.as_str()) {
        span.record("workspace", workspace);
    }
}

/// The measurements of a transaction.
pub(crate) fn measurements_of(writes: &[Write]) -> Vec<Measurement> {
    let mut runs: BTreeMap<RunId, Run> = BTreeMap::new();
    let mut events: Vec<AuditEvent> = Vec::new();
    for write in writes {
        match write {
            Write::Put(item) if item.key.sk == "RUN" => {
                let run = read::<Run>(item).ok().filter(|run| run_key(&run.id) == item.key);
                runs.extend(run.map(|run| (run.id.clone(), run)));
            }
            Write::Event(event) => events.extend(serde_json::from_str::<AuditEvent>(&event.bytes).ok()),
            Write::Put(_) | Write::Delete(..) | Write::Check(..) => {}
        }
    }
    let run_of = |event: &AuditEvent| match &event.chain {
        Chain::Run(id) => runs.get(id),
        Chain::Workspace(_) | Chain::Gate | Chain::RefusedCallers => None,
    };
    events.iter().flat_map(|event| measured(event, run_of(event))).collect()
}

#[async_trait]
impl<S: Store, T: Fn(&Measurement) + Send + Sync> Store for MeteredStore<S, T> {
    async fn get(&self, key: &Key) -> Result<Option<Item>, StoreError> {
        let item = self.store.get(key).await?;
        item.iter().for_each(add_to_span);
        Ok(item)
    }

    async fn get_all(&self, keys: &[Key]) -> Result<Vec<Option<Item>>, StoreError> {
        let items = self.store.get_all(keys).await?;
        items.iter().flatten().for_each(add_to_span);
        Ok(items)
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
        let written = writes.iter().filter_map(|write| if let Write::Put(item) = write { Some(item) } else { None });
        written.for_each(add_to_span);
        let measurements = measurements_of(&writes);
        self.store.transact(writes).await?;
        measurements.iter().for_each(&self.emit);
        Ok(())
    }

    async fn events(&self, chain: &Chain, from: u64, limit: usize) -> Result<Vec<StoredEvent>, StoreError> {
        self.store.events(chain, from, limit).await
    }
}

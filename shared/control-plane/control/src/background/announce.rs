//! Announcing every status change of a run on an event bus, from the stream of the audit table (`R54`).
//!
//! Each status change has an event in the run's chain, so none is missed. Each is announced at least once: if the bus does not
//! accept an announcement, it is repeated here, and then by the caller.
//!
//! A process caches the chains that it has read. The stream then has nearly everything that an announcement needs: the record of
//! a run is read for its first event, and once more after the guardrails were evaluated.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_base::untrusted;
use plangate_records::audit::announce::{Announcement, Announcer};
use plangate_records::audit::archive::parse_place;
use plangate_records::audit::{AuditEvent, Chain, EVENT_LIMIT, EventKind};
use plangate_records::run::Run;

use crate::error::Error;
use crate::ports::event_bus::EventBus;
use crate::ports::store::{Store, StoreError};
use crate::ports::stream::TableChange;
use crate::table::rows::{RunRow, events_until};
#[cfg(test)]
use crate::tests::schedule::sleep;
#[cfg(not(test))]
use tokio::time::sleep;

/// How many announcements the bus accepts in one call.
const BATCH: usize = 10;
/// How often an announcement is offered to the bus before the caller has to repeat it.
const TRIES: u32 = 4;
/// How many runs a process caches.
const CACHED: usize = 500;

/// The open runs whose chains this process has read.
#[derive(Debug, Default)]
pub struct ChainCache {
    runs: Mutex<BTreeMap<RunId, CachedRun>>,
}

/// The record of a run, and its chain from the first event on. Announcements use only fields of the record that never change.
#[derive(Debug)]
struct CachedRun {
    run: Run,
    chain: Vec<Link>,
}

/// An event of a run's chain; `event` is empty if it cannot be read.
#[derive(Debug)]
struct Link {
    seq: u64,
    digest: Digest,
    event: Option<AuditEvent>,
}

impl Link {
    fn of(run: &RunId, seq: u64, bytes: &str) -> Self {
        let event = untrusted::parse("audit event", bytes.as_bytes(), EVENT_LIMIT);
        if let Err(error) = &event {
            tracing::error!(%run, seq, %error, "an unreadable event was skipped");
        }
        Self { seq, digest: Digest::of(bytes.as_bytes()), event: event.ok() }
    }

    /// Whether the event is the successor of `last`.
    fn follows(&self, last: Option<&Self>) -> bool {
        let previous = self.event.as_ref().map(|event| event.previous);
        self.seq == last.map_or(1, |last| last.seq + 1) && previous == Some(last.map(|last| last.digest))
    }

    /// Whether the event records the guardrails' outcome. From then on, the run's record has it too.
    fn is_outcome(&self) -> bool {
        self.event.as_ref().is_some_and(|event| matches!(event.what, EventKind::GuardrailsEvaluated { .. }))
    }
}

impl ChainCache {
    /// An empty cache.
    pub const fn new() -> Self {
        Self { runs: Mutex::new(BTreeMap::new()) }
    }

    fn take(&self, run: &RunId) -> Option<CachedRun> {
        self.runs.lock().unwrap_or_else(PoisonError::into_inner).remove(run)
    }

    /// Adds a run, and drops the oldest ones beyond the limit.
    fn put(&self, cached: CachedRun) {
        let mut runs = self.runs.lock().unwrap_or_else(PoisonError::into_inner);
        runs.insert(cached.run.id.clone(), cached);
        while runs.len() > CACHED {
            runs.pop_first();
        }
    }
}

/// The result of [`announce`].
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Announced {
    /// How many announcements the bus has accepted.
    pub accepted: u64,
    /// The position of the first change that the caller has to deliver again, with all after it.
    pub again_from: Option<usize>,
}

/// Announces the status changes in `changes`, in their order. Changes of other chains than runs' are ignored.
pub async fn announce(store: &dyn Store, bus: &dyn EventBus, cache: &ChainCache, changes: &[TableChange]) -> Announced {
    let mut announced = Announced::default();
    let mut announcements: Vec<(usize, Announcement)> = Vec::new();
    let mut chains: BTreeMap<RunId, BTreeMap<u64, Announcement>> = BTreeMap::new();
    for (position, change) in changes.iter().enumerate() {
        let Some((run, seq)) = run_event(change) else { continue };
        if !chains.contains_key(&run) {
            let delivered: Vec<_> = changes
                .iter()
                .filter_map(|change| Some((run_event(change)?, event_in(change))))
                .filter_map(|((other, seq), event)| (other == run).then_some((seq, event)))
                .collect();
            match status_changes(store, cache, &run, &delivered).await {
                Ok(found) => drop(chains.insert(run.clone(), found)),
                Err(error) => {
                    tracing::warn!(%run, %error, "the status changes of a run were not read");
                    announced.again_from = Some(position);
                    break;
                }
            }
        }
        let announcement = chains.get_mut(&run).and_then(|found| found.remove(&seq));
        announcements.extend(announcement.map(|announcement| (position, announcement)));
    }
    for batch in announcements.chunks(BATCH) {
        let (accepted, rejected) = put(bus, batch).await;
        announced.accepted += accepted;
        if let Some(first) = rejected {
            announced.again_from = Some(first);
            break;
        }
    }
    announced
}

/// The run and the number of an event in a run's chain.
fn run_event(change: &TableChange) -> Option<(RunId, u64)> {
    match change.pk.parse() {
        Ok(Chain::Run(run)) => Some((run, parse_place(&change.sk)?)),
        _ => None,
    }
}

/// The bytes of the event, if the stream delivered them.
fn event_in(change: &TableChange) -> Option<&str> {
    change.after.as_ref()?.event.as_deref()
}

/// The status changes of a run by the numbers of their events, up to the last of the `delivered` ones.
async fn status_changes(
    store: &dyn Store,
    cache: &ChainCache,
    run: &RunId,
    delivered: &[(u64, Option<&str>)],
) -> Result<BTreeMap<u64, Announcement>, Error> {
    let (record, chain) = match cache.take(run) {
        Some(cached) => (Some(cached.run), cached.chain),
        None => (None, Vec::new()),
    };
    let known = chain.len();
    let chain = match extended(run, chain, delivered) {
        Some(chain) => chain,
        None => {
            let until = delivered.iter().map(|(seq, _)| *seq).max().unwrap_or_default();
            let stored = events_until(store, &Chain::Run(run.clone()), until).await?;
            stored.iter().map(|event| Link::of(run, event.seq, &event.bytes)).collect()
        }
    };
    let record = match record {
        Some(run) if !chain.iter().skip(known).any(Link::is_outcome) => Ok(run),
        _ => RunRow::load(store, run).await.map(|row| row.run),
    };
    let cached = match record {
        Ok(run) => CachedRun { run, chain },
        // plangate did not write this record. The sweeper and the archive report it.
        Err(error @ (Error::NoSuchRun | Error::Store(StoreError::Corrupt(_)))) => {
            tracing::error!(%run, %error, "the run has no readable record: its changes are not announced");
            return Ok(BTreeMap::new());
        }
        Err(error) => return Err(error),
    };
    let mut announcer = Announcer::new(&cached.run);
    let mut found = BTreeMap::new();
    for link in &cached.chain {
        let change = link.event.as_ref().and_then(|event| announcer.next(event, link.digest));
        found.extend(change.map(|change| (link.seq, change)));
    }
    if !found.last_key_value().is_some_and(|(_, change)| change.after.is_terminal()) {
        cache.put(cached);
    }
    Ok(found)
}

/// The chain with the delivered events, or `None` if there is a gap between them.
fn extended(run: &RunId, mut chain: Vec<Link>, delivered: &[(u64, Option<&str>)]) -> Option<Vec<Link>> {
    for (seq, bytes) in delivered {
        if chain.last().is_none_or(|last| last.seq < *seq) {
            let link = Link::of(run, *seq, (*bytes)?);
            link.follows(chain.last()).then(|| chain.push(link))?;
        }
    }
    Some(chain)
}

/// Puts announcements on the bus, and repeats those that it rejects. Returns how many were accepted, and the position of the
/// first that was not.
async fn put(bus: &dyn EventBus, announcements: &[(usize, Announcement)]) -> (u64, Option<usize>) {
    let mut left: Vec<&(usize, Announcement)> = announcements.iter().collect();
    let mut accepted = 0;
    for tried in 1..=TRIES {
        let outcome = bus.put(&left.iter().map(|(_, change)| change).collect::<Vec<_>>()).await;
        let answers = match outcome {
            Ok(answers) => answers,
            // The AWS client has retried already. Accepted announcements of this call may be announced twice.
            Err(error) => {
                tracing::warn!(%error, "the event bus did not respond");
                break;
            }
        };
        let before = left.len();
        let mut answers = answers.into_iter();
        left.retain(|(_, change)| match answers.next() {
            Some(Ok(())) => false,
            Some(Err(code)) => {
                tracing::warn!(run = %change.run, seq = change.event.seq, code, "the event bus rejected an announcement");
                true
            }
            None => true,
        });
        accepted += (before - left.len()) as u64;
        if left.is_empty() {
            return (accepted, None);
        }
        if tried < TRIES {
            sleep(Duration::from_millis(100 << tried)).await;
        }
    }
    (accepted, left.first().map(|(position, _)| *position))
}

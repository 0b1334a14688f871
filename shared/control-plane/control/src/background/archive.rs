//! The archive of audit events in the locked bucket: each event of the table's stream is written once, and every mismatch is
//! recorded as tampering (`R52`). A stream keeps its records for one day, so missing events are filled in from the table.

use futures_util::stream::{self, StreamExt as _, TryStreamExt as _};
use plangate_base::digest::Digest;
use plangate_base::time::Timestamp;
use plangate_base::untrusted;
use plangate_records::audit::archive::{Tampering, TamperingKind, TamperingSchema, event_key, parse_place, place_key};
use plangate_records::audit::measure::{Measurement, Metric};
use plangate_records::audit::{AuditEvent, Chain, EVENT_LIMIT};
use serde::Serialize;

use crate::error::Error;
use crate::ports::objects::{ObjectError, Objects, PutOutcome};
use crate::ports::store::{Store, StoredEvent};
use crate::ports::stream::{Image, TableChange};
use crate::table::chain_index::changed_since;
use crate::table::metered::emit;

/// How many events were archived.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
pub struct Archived {
    /// Written now.
    pub written: u64,
    /// Archived before, with the same content.
    pub present: u64,
    /// Recorded as tampering.
    pub tampering: u64,
}

/// The result of archiving one event.
enum Put {
    Written,
    Present,
    /// The archive has a different event, with this digest if S3 has one.
    Different(Option<Digest>),
}

/// Archives changes of the audit table in their order. A repeated delivery changes nothing.
///
/// # Errors
/// The bucket does not answer. What was archived before stays.
pub async fn archive(objects: &dyn Objects, changes: &[TableChange], now: Timestamp) -> Result<Archived, Error> {
    let mut archived = Archived::default();
    let mut oldest: Option<Timestamp> = None;
    for change in changes {
        let before = archived.written;
        archive_change(objects, change, &mut archived).await?;
        let written = (archived.written > before).then(|| change.after.as_ref()?.event.as_deref().and_then(time_of));
        oldest = oldest.into_iter().chain(written.flatten()).min();
    }
    if let Some(oldest) = oldest {
        emit(&Measurement::of(Metric::ArchiveLag, f64::from(oldest.seconds_until(now))));
    }
    Ok(archived)
}

async fn archive_change(objects: &dyn Objects, change: &TableChange, archived: &mut Archived) -> Result<(), Error> {
    let position = position(&change.pk, &change.sk);
    let digest = |image: &Option<Image>| image.as_ref().and_then(|image| image.event.as_deref()).map(digest_of);
    let found = change.after.as_ref().and_then(|image| image.event.clone());
    let tampering = |kind, before, after| Tampering {
        schema: TamperingSchema::V1,
        kind,
        pk: change.pk.clone(),
        sk: change.sk.clone(),
        before,
        after,
        found: found.clone(),
        stream_record: Some(change.id.clone()),
    };
    let (before, after) = (digest(&change.before), digest(&change.after));
    // An event is archived once, so the original comes first if the archive does not have it yet.
    let image = change.before.as_ref().or(change.after.as_ref());
    let valid = match (&position, image.and_then(valid_event)) {
        (Some((chain, seq)), Some(bytes)) => {
            match put(objects, chain, *seq, bytes).await? {
                Put::Written => archived.written += 1,
                Put::Present => archived.present += 1,
                Put::Different(archived_digest) => {
                    let record = tampering(TamperingKind::Different, archived_digest, after);
                    record_tampering(objects, &record, archived).await?;
                }
            }
            true
        }
        _ => false,
    };
    let kind = match (&change.before, &change.after) {
        (Some(_), Some(_)) => Some(TamperingKind::Modified),
        (Some(_), None) => Some(TamperingKind::Removed),
        (None, _) if !valid => Some(TamperingKind::Invalid),
        (None, _) => None,
    };
    if let Some(kind) = kind {
        record_tampering(objects, &tampering(kind, before, after), archived).await?;
    }
    Ok(())
}

/// The chain and the number of an event, if an item has the keys of one.
fn position(pk: &str, sk: &str) -> Option<(Chain, u64)> {
    let chain: Chain = pk.parse().ok()?;
    Some((chain, parse_place(sk)?))
}

/// The bytes of an event, if they match the digest that is stored with them.
fn valid_event(image: &Image) -> Option<&str> {
    let bytes = image.event.as_deref().filter(|bytes| bytes.len() <= EVENT_LIMIT)?;
    (image.digest.as_deref() == Some(digest_of(bytes).to_string().as_str())).then_some(bytes)
}

fn digest_of(bytes: &str) -> Digest {
    Digest::of(bytes.as_bytes())
}

async fn put(objects: &dyn Objects, chain: &Chain, seq: u64, bytes: &str) -> Result<Put, Error> {
    let key = event_key(chain, seq);
    match objects.put_new(&key, bytes.as_bytes().to_vec()).await? {
        PutOutcome::Written { .. } => Ok(Put::Written),
        PutOutcome::Exists => match objects.head(&key).await? {
            Some((_, Some(archived))) if archived == digest_of(bytes) => Ok(Put::Present),
            Some((_, archived)) => Ok(Put::Different(archived)),
            // The write found an object, and the read did not: a delete marker, or a write that was aborted.
            None => {
                Err(ObjectError::Unavailable { key, error: "it exists for writes but not for reads".to_owned() }.into())
            }
        },
    }
}

/// Stores a record of tampering, once, and emits the measurement that raises the alarm.
async fn record_tampering(objects: &dyn Objects, record: &Tampering, archived: &mut Archived) -> Result<(), Error> {
    let (key, bytes) = record.seal()?;
    objects.put_new(&key, bytes.into_bytes()).await?;
    archived.tampering += 1;
    emit(&Measurement::of(Metric::AuditTampering, 1.0));
    let run = record.pk.strip_prefix("run/");
    tracing::error!(run, chain = record.pk, place = record.sk, kind = ?record.kind, "tampering with the audit was noticed");
    Ok(())
}

/// A younger event can still be in the stream, so it is no gap. The alarm `audit-behind` has the same threshold.
const STREAM_DELAY_SECONDS: u32 = 15 * 60;
/// How many events are read at a time.
const PAGE: u64 = 100;
/// How many of them are compared at the same time.
const PARALLEL: usize = 16;

/// Compares the table with the archive, for all events since `since`, and archives the missing ones.
pub async fn backfill(
    store: &dyn Store,
    objects: &dyn Objects,
    since: Timestamp,
    now: Timestamp,
) -> Result<Archived, Error> {
    let mut archived = Archived::default();
    let mut gaps = 0_u32;
    for (chain, head) in changed_since(store, since, now).await? {
        let mut until = head.seq;
        // Backwards from the last event, page by page, until the events are older than `since`.
        while until > 0 {
            let from = until.saturating_sub(PAGE - 1).max(1);
            let limit = usize::try_from(until + 1 - from).unwrap_or(usize::MAX);
            let events = store.events(&chain, from, limit).await?;
            let chain = &chain;
            // A forged time must not hide an event, so the newest of the older ones is compared too.
            let older = events.iter().take_while(|event| time_of(&event.bytes).is_some_and(|at| at < since)).count();
            let recent = Vec::from_iter(events.iter().skip(older.saturating_sub(1)).cloned());
            let compared = stream::iter(recent).map(|event| async move {
                let outcome = compare_event(objects, chain, &event).await?;
                Ok::<_, Error>((event, outcome))
            });
            // Each event needs a request of its own.
            let compared: Vec<(StoredEvent, Put)> = compared.buffered(PARALLEL).try_collect().await?;
            for (event, outcome) in &compared {
                let is_overdue = time_of(&event.bytes).is_none_or(|at| at.seconds_until(now) >= STREAM_DELAY_SECONDS);
                gaps += u32::from(is_overdue && matches!(outcome, Put::Written));
                record_comparison(objects, chain, event, outcome, &mut archived).await?;
            }
            for seq in (from..=until).filter(|seq| events.iter().all(|event| event.seq != *seq)) {
                record_missing(objects, chain, seq, &mut archived).await?;
            }
            if events.first().and_then(|event| time_of(&event.bytes)).is_some_and(|at| at < since) {
                break;
            }
            until = from - 1;
        }
    }
    emit(&Measurement::of(Metric::AuditGaps, f64::from(gaps)));
    if gaps > 0 {
        tracing::error!(events = gaps, "the archive lacked events: the stream did not deliver them");
    }
    Ok(archived)
}

/// The time of an event, if its bytes can be read.
fn time_of(bytes: &str) -> Option<Timestamp> {
    untrusted::parse::<AuditEvent>("audit event", bytes.as_bytes(), EVENT_LIMIT).ok().map(|event| event.at)
}

/// Compares an event with the archive, which gets the event if it has none.
async fn compare_event(objects: &dyn Objects, chain: &Chain, event: &StoredEvent) -> Result<Put, Error> {
    let digest = digest_of(&event.bytes);
    Ok(match objects.head(&event_key(chain, event.seq)).await? {
        Some((_, Some(archived))) if archived == digest => Put::Present,
        Some((_, archived)) => Put::Different(archived),
        None if digest == event.digest => put(objects, chain, event.seq, &event.bytes).await?,
        None => Put::Different(None),
    })
}

async fn record_comparison(
    objects: &dyn Objects,
    chain: &Chain,
    event: &StoredEvent,
    outcome: &Put,
    archived: &mut Archived,
) -> Result<(), Error> {
    match outcome {
        Put::Written => archived.written += 1,
        Put::Present => archived.present += 1,
        Put::Different(before) => {
            let (before, digest) = (*before, digest_of(&event.bytes));
            let kind = if digest == event.digest { TamperingKind::Different } else { TamperingKind::Invalid };
            let found = Some(event.bytes.clone());
            let record = Tampering { before, after: Some(digest), found, ..tampering_at(chain, event.seq, kind) };
            record_tampering(objects, &record, archived).await?;
        }
    }
    Ok(())
}

/// Records that the table has lost an event.
async fn record_missing(objects: &dyn Objects, chain: &Chain, seq: u64, archived: &mut Archived) -> Result<(), Error> {
    let before = objects.head(&event_key(chain, seq)).await?.and_then(|(_, digest)| digest);
    let record = Tampering { before, ..tampering_at(chain, seq, TamperingKind::Missing) };
    record_tampering(objects, &record, archived).await
}

fn tampering_at(chain: &Chain, seq: u64, kind: TamperingKind) -> Tampering {
    let (schema, pk, sk) = (TamperingSchema::V1, chain.to_string(), place_key(seq));
    Tampering { schema, kind, pk, sk, before: None, after: None, found: None, stream_record: None }
}

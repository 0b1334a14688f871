//! Events in the form in which they are stored: canonical bytes, linked by digests.

use plangate_base::digest::Digest;
use plangate_base::time::Timestamp;
use plangate_base::untrusted::{self, UntrustedError};
use serde::{Deserialize, Serialize};

use crate::audit::chain::{Chain, ChainHead};
use crate::audit::event::{AuditEvent, EVENT_LIMIT, EventKind, EventSchema};
use crate::run::Actor;

/// An event as it is stored: the canonical bytes and their digest.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SealedEvent {
    /// The chain.
    pub chain: Chain,
    /// The number in the chain.
    pub seq: u64,
    /// The canonical bytes.
    pub bytes: String,
    /// The digest of the bytes.
    pub digest: Digest,
}

impl SealedEvent {
    /// Creates the next event of `chain`. `head` is the last event so far, if there is one.
    ///
    /// # Errors
    /// The event cannot be written as JSON, or is larger than [`EVENT_LIMIT`].
    pub fn next(
        chain: Chain,
        head: Option<&ChainHead>,
        at: Timestamp,
        actor: Actor,
        what: EventKind,
    ) -> Result<Self, UntrustedError> {
        let seq = head.map_or(1, |head| head.seq + 1);
        let previous = head.map(|head| head.digest);
        let event = AuditEvent { schema: EventSchema::V1, chain, seq, previous, at, actor, what };
        let bytes = canonical(&event)?;
        let digest = Digest::of(bytes.as_bytes());
        Ok(Self { chain: event.chain, seq, bytes, digest })
    }

    /// This event as the last one of its chain.
    pub fn head(&self) -> ChainHead {
        ChainHead { seq: self.seq, digest: self.digest }
    }
}

/// The canonical bytes of an event: compact JSON with sorted keys.
pub(super) fn canonical<T: Serialize>(value: &T) -> Result<String, UntrustedError> {
    canonical_of("audit event", value, EVENT_LIMIT)
}

/// The canonical bytes of `value`, at most `limit`. `what` names it in errors.
pub(super) fn canonical_of<T: Serialize>(
    what: &'static str,
    value: &T,
    limit: usize,
) -> Result<String, UntrustedError> {
    // The keys of a `serde_json::Value` are sorted.
    let text = serde_json::to_value(value)
        .and_then(|value| serde_json::to_string(&value))
        .map_err(|_| UntrustedError::Malformed { what, detail: "cannot be written as JSON".to_owned() })?;
    if text.len() > limit {
        return Err(UntrustedError::TooLarge { what, bytes: text.len(), limit });
    }
    Ok(text)
}

/// The first error in a chain of events.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ChainError {
    /// The bytes are not an event.
    #[error("audit event {seq} cannot be read: {error}")]
    Unreadable {
        /// The number of the event.
        seq: u64,
        /// The error.
        error: UntrustedError,
    },
    /// The bytes do not match the digest, or are not canonical.
    #[error("audit event {seq} was changed")]
    Changed {
        /// The number of the event.
        seq: u64,
    },
    /// The event does not follow the previous one.
    #[error("audit event {seq} is missing, or was replaced by another event")]
    Broken {
        /// The expected number.
        seq: u64,
    },
}

/// Verifies that `events` (bytes and stored digest, in order) are a complete chain, and returns the last one.
///
/// # Errors
/// The first error.
pub fn verify<'a>(
    chain: &Chain,
    events: impl IntoIterator<Item = (&'a str, Digest)>,
) -> Result<Option<ChainHead>, ChainError> {
    let mut head: Option<ChainHead> = None;
    for (bytes, recorded) in events {
        let seq = head.as_ref().map_or(1, |head| head.seq + 1);
        // Only the links are interpreted, so that the events of later releases verify too.
        let unreadable = |error| ChainError::Unreadable { seq, error };
        let event: serde_json::Value =
            untrusted::parse("audit event", bytes.as_bytes(), EVENT_LIMIT).map_err(unreadable)?;
        let links: Links = untrusted::parse("audit event", bytes.as_bytes(), EVENT_LIMIT).map_err(unreadable)?;
        if links.seq != seq || links.chain != *chain || links.previous != head.map(|head| head.digest) {
            return Err(ChainError::Broken { seq });
        }
        let digest = Digest::of(bytes.as_bytes());
        if digest != recorded || canonical(&event).as_deref() != Ok(bytes) {
            return Err(ChainError::Changed { seq });
        }
        head = Some(ChainHead { seq, digest });
    }
    Ok(head)
}

/// The place of an event in its chain.
#[derive(Deserialize)]
struct Links {
    chain: Chain,
    seq: u64,
    previous: Option<Digest>,
}

#[cfg(test)]
mod tests {
    use plangate_base::ids::RunId;

    use super::*;

    fn chain_of(length: u64) -> (Chain, Vec<SealedEvent>) {
        let now: Timestamp = "2026-11-30T05:00:00Z".parse().unwrap();
        let chain = Chain::Run(RunId::new(now, [1; 10]));
        let mut events: Vec<SealedEvent> = Vec::new();
        for place in 1..=length {
            let head = events.last().map(SealedEvent::head);
            let what = EventKind::RunQueued { place };
            events.push(SealedEvent::next(chain.clone(), head.as_ref(), now, Actor::gate("admit"), what).unwrap());
        }
        (chain, events)
    }

    fn check(chain: &Chain, events: &[SealedEvent]) -> Result<Option<ChainHead>, ChainError> {
        verify(chain, events.iter().map(|event| (event.bytes.as_str(), event.digest)))
    }

    #[test]
    fn a_complete_chain_is_valid_and_ends_with_its_last_event() {
        let (chain, events) = chain_of(5);
        assert_eq!(check(&chain, &events).unwrap(), Some(events[4].head()));
        assert_eq!(check(&chain, &[]).unwrap(), None);
    }

    #[test]
    fn each_tampering_is_found_at_its_event() {
        let (chain, good) = chain_of(5);
        let tampered = |change: fn(&mut Vec<SealedEvent>)| {
            let mut events = good.clone();
            change(&mut events);
            check(&chain, &events).unwrap_err()
        };
        assert_eq!(tampered(|e| e.swap(1, 2)), ChainError::Broken { seq: 2 });
        assert_eq!(tampered(|e| drop(e.remove(0))), ChainError::Broken { seq: 1 });
        assert_eq!(tampered(|e| e.insert(3, e[2].clone())), ChainError::Broken { seq: 4 });
        assert_eq!(
            tampered(|e| e[2].bytes = e[2].bytes.replace("\"place\":3", "\"place\":9")),
            ChainError::Changed { seq: 3 }
        );
        // The digest was changed too, so the next event no longer links to it.
        assert_eq!(
            tampered(|e| {
                e[2].bytes = e[2].bytes.replace("\"place\":3", "\"place\":9");
                e[2].digest = Digest::of(e[2].bytes.as_bytes());
            }),
            ChainError::Broken { seq: 4 }
        );
        assert_eq!(check(&Chain::Gate, &good), Err(ChainError::Broken { seq: 1 }));
    }
}

//! Reads events for verification: their links, and the runs that a ledger names. The rest is not interpreted, so that
//! events of later versions can be verified too.

use plangate_base::digest::Digest;
use plangate_base::time::Timestamp;
use serde::Deserialize;
use serde_json::Value;

use super::finding::Fault;
use crate::audit::{Chain, ChainHead, EVENT_LIMIT, EventSchema};

/// The fields of every event.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Envelope {
    #[serde(rename = "schema")]
    _schema: EventSchema,
    chain: Chain,
    seq: u64,
    previous: Option<Digest>,
    pub(super) at: Timestamp,
    #[serde(rename = "actor")]
    _actor: Value,
    what: Value,
}

/// An event of a ledger about a run.
pub(super) enum Anchor {
    /// The run was proposed.
    Opened(String),
    /// The run ended, and this was the last event of its chain.
    Closed(String, ChainHead),
}

/// Why bytes are not the expected event.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Misfit {
    /// They are not an event, or not canonical.
    Unreadable(String),
    /// They are an event of another chain or with another number.
    Elsewhere(String),
    /// They are an event with the expected number, but do not link to the previous event.
    Unlinked,
}

impl Misfit {
    /// The fault if the other store has the expected event. Then this one was changed.
    pub(super) fn changed(self) -> Fault {
        match self {
            Self::Elsewhere(by) => Fault::Replaced { by },
            Self::Unreadable(_) | Self::Unlinked => Fault::Changed,
        }
    }
}

impl From<Misfit> for Fault {
    fn from(misfit: Misfit) -> Self {
        match misfit {
            Misfit::Unreadable(why) => Self::Unreadable { why },
            Misfit::Elsewhere(by) => Self::Replaced { by },
            Misfit::Unlinked => Self::Unlinked,
        }
    }
}

/// Reads the event with the number `seq` of `chain`. `previous` is the digest of the event before it.
pub(super) fn read(bytes: &str, chain: &Chain, seq: u64, previous: Option<Digest>) -> Result<Envelope, Misfit> {
    let unreadable = |why: &str| Misfit::Unreadable(why.to_owned());
    if bytes.len() > EVENT_LIMIT {
        return Err(unreadable("it exceeds the size limit for audit events"));
    }
    let value: Value = serde_json::from_str(bytes).map_err(|_| unreadable("it is not JSON"))?;
    // A `Value` is always written in canonical form: sorted, without white space, and with each key once.
    if serde_json::to_string(&value).ok().as_deref() != Some(bytes) {
        return Err(unreadable("it is not in canonical form"));
    }
    let event: Envelope = serde_json::from_value(value).map_err(|_| unreadable("it does not follow its schema"))?;
    if event.chain != *chain || event.seq != seq {
        return Err(Misfit::Elsewhere(format!("{} {}", event.chain, event.seq)));
    }
    if event.previous != previous {
        return Err(Misfit::Unlinked);
    }
    Ok(event)
}

impl Envelope {
    /// The run that this event of a ledger is about.
    pub(super) fn anchor(&self) -> Option<Anchor> {
        let text = |name: &str| self.what.get(name).and_then(Value::as_str);
        let run = text("run")?.to_owned();
        match text("type")? {
            "run-opened" => Some(Anchor::Opened(run)),
            "run-closed" => {
                let head = serde_json::from_value(self.what.get("chain")?.clone()).ok()?;
                Some(Anchor::Closed(run, head))
            }
            _ => None,
        }
    }
}

//! Verification of the whole audit trail: compares the table, the archive and the witnesses (`R52`).
//!
//! No store is trusted alone. The chains are verified one after the other, event by event. Meanwhile, the verifier
//! keeps only what witnesses and ledgers contain about the ends of chains, which is some hundred bytes for each. If the
//! table and the archive have different valid events, the archive is right, because its objects are locked.

mod event;
mod finding;
#[cfg(test)]
mod tests;
mod witness_copies;

use std::collections::{BTreeMap, BTreeSet};
use std::iter::Peekable;

use event::{Anchor, Envelope, Misfit};
pub use finding::{Evidence, Fault, Finding, Source};
use plangate_base::digest::Digest;
use plangate_base::time::Timestamp;
use plangate_base::untrusted;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use witness_copies::Original;

use crate::audit::archive::Tampering;
use crate::audit::witness::{Witness, WitnessedHead};
use crate::audit::{Chain, ChainHead, EVENT_LIMIT};

/// An event from the table. In an export, a line of `table/CHAIN.jsonl`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "audit-export.v1.table")]
pub struct TableEvent {
    /// The number in the chain.
    pub seq: u64,
    /// The digest that is stored with the event.
    pub digest: String,
    /// The exact bytes of the event.
    pub event: String,
}

/// An event from the archive: the oldest version of its object, which the lock protects. In an export, a line of
/// `archive/CHAIN.jsonl`, `witnesses.jsonl` or `witness-copies.jsonl`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "audit-export.v1.archive")]
pub struct ArchivedEvent {
    /// The number in the chain.
    pub seq: u64,
    /// The number of later versions and delete markers. It is 0 unless the bucket's policy was bypassed.
    pub later_versions: u64,
    /// The exact bytes of the event.
    pub event: String,
}

/// The result of a verification.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Report {
    /// The number of chains.
    pub chains: u64,
    /// The number of valid events.
    pub events: u64,
    /// The number of audit checkpoints.
    pub witnesses: u64,
    /// The time of the last audit checkpoint. Only the archive confirms later events.
    pub witnessed_at: Option<Timestamp>,
    /// The number of copies of audit checkpoints in another account, if they were compared.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub witness_copies: Option<u64>,
    /// The number of events that are not in the archive yet, but too recent to count as missing.
    pub pending: u64,
    /// The first error of each chain, in the order of verification.
    pub findings: Vec<Finding>,
}

/// Evidence from another source: the event with this number had this digest.
#[derive(Debug, Clone)]
struct Point {
    seq: u64,
    digest: Digest,
    teller: Evidence,
}

/// The name of the witnesses in findings.
const WITNESSES: &str = "witnesses";

/// Compares the stores. The caller passes the witnesses first, in their order, then their copies if there are any, and then the
/// chains. `gate`, `strangers` and the ledgers must come before the runs, because ledgers contain which runs exist and how their
/// chains ended.
#[derive(Debug)]
pub struct Verifier {
    began: Timestamp,
    lag_seconds: u32,
    report: Report,
    last_witness: Option<ChainHead>,
    witnesses_broken: bool,
    witnesses: BTreeMap<u64, Original>,
    points: BTreeMap<String, Vec<Point>>,
    opened: BTreeMap<String, (String, u64, Timestamp)>,
    runs: BTreeMap<String, Timestamp>,
    ledger_broken: bool,
    named: BTreeSet<String>,
}

impl Verifier {
    /// A verifier of stores that were read from the time `began` on. Events that were less than `lag_seconds` old at
    /// that time may not have reached the archive yet.
    pub const fn new(began: Timestamp, lag_seconds: u32) -> Self {
        let (events, chains, witnesses, pending) = (0, 0, 0, 0);
        Self {
            began,
            lag_seconds,
            report: Report {
                chains,
                events,
                witnesses,
                witnessed_at: None,
                witness_copies: None,
                pending,
                findings: Vec::new(),
            },
            last_witness: None,
            witnesses_broken: false,
            witnesses: BTreeMap::new(),
            points: BTreeMap::new(),
            opened: BTreeMap::new(),
            runs: BTreeMap::new(),
            ledger_broken: false,
            named: BTreeSet::new(),
        }
    }

    fn find(&mut self, chain: &str, seq: u64, source: Source, fault: Fault) {
        self.named.insert(chain.to_owned());
        self.report.findings.push(Finding { chain: chain.to_owned(), seq, source, fault });
    }

    fn young(&self, at: Timestamp) -> bool {
        at.seconds_until(self.began) < self.lag_seconds
    }

    /// Verifies the next witness. `later_versions` is the number of later versions of its object.
    pub fn witness(&mut self, seq: u64, later_versions: u64, bytes: &str) {
        self.report.witnesses += 1;
        let expected = self.last_witness.as_ref().map_or(1, |last| last.seq + 1);
        let previous = self.last_witness.as_ref().map(|last| last.digest);
        let read = Witness::parse(bytes.as_bytes());
        let digest = Digest::of(bytes.as_bytes());
        self.last_witness = Some(ChainHead { seq, digest });
        self.witnesses.insert(seq, Original { digest, at: read.as_ref().ok().map(|witness| witness.at) });
        let fault = match &read {
            _ if seq != expected && seq < expected => Some(Fault::Inserted),
            _ if seq != expected => Some(Fault::Missing),
            Err(error) => Some(Fault::Unreadable { why: error.to_string() }),
            Ok(witness) if witness.seq != seq => Some(Fault::Replaced { by: format!("{WITNESSES} {}", witness.seq) }),
            Ok(witness) if witness.previous != previous => Some(Fault::Unlinked),
            Ok(_) if later_versions > 0 => Some(Fault::Covered { later_versions }),
            Ok(_) => None,
        };
        if let (Some(fault), false) = (fault, self.witnesses_broken) {
            self.witnesses_broken = true;
            let at = if fault == Fault::Missing { expected } else { seq };
            self.find(WITNESSES, at, Source::Witnesses, fault);
        }
        // An invalid witness is still evaluated, because it can only add errors.
        let Ok(witness) = read else { return };
        self.report.witnessed_at = Some(witness.at);
        self.add_evidence(witness.heads, &Evidence::Witness(seq));
    }

    fn add_evidence(&mut self, heads: Vec<WitnessedHead>, teller: &Evidence) {
        for head in heads {
            let point = Point { seq: head.seq, digest: head.digest, teller: teller.clone() };
            self.points.entry(head.chain.to_string()).or_default().push(point);
        }
    }

    /// Records an object that belongs to no chain.
    pub fn stray(&mut self, source: Source, key: &str) {
        self.find(key, 0, source, Fault::Stray);
    }

    /// Adds a record of tampering that the control plane itself detected. The caller passes these after the chains, so
    /// that errors in the chains themselves come first.
    pub fn noticed(&mut self, bytes: &str) {
        match untrusted::parse::<Tampering>("record of tampering", bytes.as_bytes(), 4 * EVENT_LIMIT) {
            Ok(told) => {
                let seq = told.sk.parse().unwrap_or_default();
                self.find(&told.pk, seq, Source::Archive, Fault::Noticed { kind: told.kind });
            }
            Err(error) => self.find("tampering", 0, Source::Archive, Fault::Unreadable { why: error.to_string() }),
        }
    }

    /// Verifies a chain. `table` and `archive` are its events in their order, and `head` is the item with its last
    /// event. The first error becomes a finding, and the rest of the chain is not verified.
    ///
    /// # Errors
    /// An error of `table` or `archive`.
    pub fn chain<E>(
        &mut self,
        chain: &Chain,
        table: impl Iterator<Item = Result<TableEvent, E>>,
        archive: impl Iterator<Item = Result<ArchivedEvent, E>>,
        head: Option<&str>,
    ) -> Result<(), E> {
        self.report.chains += 1;
        let name = chain.to_string();
        let mut points = self.points.remove(&name).unwrap_or_default();
        points.sort_by_key(|point| point.seq);
        let mut walk = Walk { chain, name: &name, points: points.into_iter().peekable(), end: None, began_at: None };
        let found = walk.events(self, table.peekable(), archive.peekable())?;
        let found = found.or_else(|| walk.last(head));
        if let (Chain::Run(_), Some(at)) = (chain, walk.began_at) {
            self.runs.insert(name.clone(), at);
        }
        if let Some(Wrong { seq, source, fault }) = found {
            self.ledger_broken |= matches!(chain, Chain::Workspace(_));
            self.runs.entry(name.clone()).or_insert(self.began);
            self.find(&name, seq, source, fault);
        }
        Ok(())
    }

    /// The report. The caller must have passed everything before.
    pub fn finish(mut self) -> Report {
        for (name, points) in std::mem::take(&mut self.points) {
            // Another source names this chain, but it is neither in the table nor in the archive.
            self.ledger_broken |= name.starts_with("ws/");
            if let (Some(point), false) = (points.first(), self.named.contains(&name)) {
                self.find(&name, 1, Source::Both, Fault::CutOff { teller: point.teller.clone() });
            }
        }
        for (run, (ledger, seq, at)) in std::mem::take(&mut self.opened) {
            if self.runs.remove(&run).is_none() && !self.named.contains(&run) && !self.young(at) {
                let teller = Evidence::Event { chain: ledger, seq };
                self.find(&run, 1, Source::Both, Fault::CutOff { teller });
            }
        }
        // If a ledger is damaged, it may have lost the event that opened the run.
        if !self.ledger_broken {
            for (run, at) in std::mem::take(&mut self.runs) {
                if !self.named.contains(&run) && !self.young(at) {
                    self.find(&run, 1, Source::Both, Fault::NeverOpened);
                }
            }
        }
        self.report
    }

    fn anchor(&mut self, ledger: &str, seq: u64, at: Timestamp, anchor: Anchor) {
        let teller = Evidence::Event { chain: ledger.to_owned(), seq };
        match anchor {
            Anchor::Opened(run) => {
                self.opened.insert(format!("run/{run}"), (ledger.to_owned(), seq, at));
            }
            Anchor::Closed(run, head) => {
                let point = Point { seq: head.seq, digest: head.digest, teller };
                self.points.entry(format!("run/{run}")).or_default().push(point);
            }
        }
    }
}

/// The first error of a chain.
struct Wrong {
    /// The number of the event.
    seq: u64,
    source: Source,
    fault: Fault,
}

/// The verification of one chain.
struct Walk<'a> {
    chain: &'a Chain,
    name: &'a str,
    points: Peekable<std::vec::IntoIter<Point>>,
    end: Option<ChainHead>,
    began_at: Option<Timestamp>,
}

impl Walk<'_> {
    /// Verifies the events until the first error.
    fn events<E>(
        &mut self,
        verifier: &mut Verifier,
        mut table: Peekable<impl Iterator<Item = Result<TableEvent, E>>>,
        mut archive: Peekable<impl Iterator<Item = Result<ArchivedEvent, E>>>,
    ) -> Result<Option<Wrong>, E> {
        for seq in 1.. {
            let at_table = table.peek().and_then(|event| event.as_ref().ok()).map(|event| event.seq);
            let at_archive = archive.peek().and_then(|event| event.as_ref().ok()).map(|event| event.seq);
            for (place, source) in [(at_table, Source::Table), (at_archive, Source::Archive)] {
                if let Some(place) = place.filter(|place| *place < seq) {
                    return Ok(Some(Wrong { seq: place, source, fault: Fault::Inserted }));
                }
            }
            let ours = |event: &Result<TableEvent, E>| event.as_ref().map_or(true, |event| event.seq == seq);
            let stored = table.next_if(ours).transpose()?;
            let ours = |event: &Result<ArchivedEvent, E>| event.as_ref().map_or(true, |event| event.seq == seq);
            let archived = archive.next_if(ours).transpose()?;
            let wrong = match (stored, archived) {
                (Some(stored), Some(archived)) => self.both(verifier, seq, &stored, &archived),
                (Some(stored), None) => self.stored_alone(verifier, seq, &stored, at_archive.is_some()),
                (None, None) if at_table.is_none() && at_archive.is_none() => None,
                (None, None) => Some(Wrong { seq, source: Source::Both, fault: Fault::Missing }),
                (None, Some(_)) if at_table.is_some() => {
                    Some(Wrong { seq, source: Source::Table, fault: Fault::Missing })
                }
                (None, Some(_)) => {
                    Some(Wrong { seq, source: Source::Table, fault: Fault::CutOff { teller: Evidence::Archive } })
                }
            };
            if wrong.is_some() || (at_table.is_none() && at_archive.is_none()) {
                return Ok(wrong);
            }
        }
        Ok(None)
    }

    fn both(
        &mut self,
        verifier: &mut Verifier,
        seq: u64,
        stored: &TableEvent,
        archived: &ArchivedEvent,
    ) -> Option<Wrong> {
        let theirs = self.read(seq, &archived.event);
        if stored.event == archived.event {
            let envelope = match theirs {
                Err(misfit) => return Some(Wrong { seq, source: Source::Both, fault: misfit.into() }),
                Ok(envelope) => envelope,
            };
            let digest = Digest::of(stored.event.as_bytes());
            if stored.digest != digest.to_string() {
                return Some(Wrong { seq, source: Source::Table, fault: Fault::Changed });
            }
            if archived.later_versions > 0 {
                let later_versions = archived.later_versions;
                return Some(Wrong { seq, source: Source::Archive, fault: Fault::Covered { later_versions } });
            }
            return self.take(verifier, seq, digest, envelope, Source::Both);
        }
        Some(match (self.read(seq, &stored.event), theirs) {
            (Ok(_), Ok(_)) if stored.digest != Digest::of(stored.event.as_bytes()).to_string() => {
                Wrong { seq, source: Source::Table, fault: Fault::Changed }
            }
            (Ok(_), Ok(_)) => {
                Wrong { seq, source: Source::Table, fault: Fault::Rewritten { teller: Evidence::Archive } }
            }
            (Ok(_), Err(misfit)) => Wrong { seq, source: Source::Archive, fault: misfit.changed() },
            (Err(misfit), _) => Wrong { seq, source: Source::Table, fault: misfit.changed() },
        })
    }

    /// Verifies an event that only the table has. `goes_on` is whether the archive has later events.
    fn stored_alone(&mut self, verifier: &mut Verifier, seq: u64, stored: &TableEvent, goes_on: bool) -> Option<Wrong> {
        let envelope = match self.read(seq, &stored.event) {
            Err(misfit) => return Some(Wrong { seq, source: Source::Table, fault: misfit.into() }),
            Ok(envelope) => envelope,
        };
        let digest = Digest::of(stored.event.as_bytes());
        if stored.digest != digest.to_string() {
            return Some(Wrong { seq, source: Source::Table, fault: Fault::Changed });
        }
        // The table's stream keeps the order of a chain. So a late event cannot be missing alone.
        if goes_on {
            return Some(Wrong { seq, source: Source::Archive, fault: Fault::Missing });
        }
        if !verifier.young(envelope.at) {
            return Some(Wrong { seq, source: Source::Archive, fault: Fault::NotArchived });
        }
        verifier.report.pending += 1;
        self.take(verifier, seq, digest, envelope, Source::Table)
    }

    fn read(&self, seq: u64, bytes: &str) -> Result<Envelope, Misfit> {
        event::read(bytes, self.chain, seq, self.end.as_ref().map(|end| end.digest))
    }

    /// Accepts a valid event, and compares it with evidence from other sources.
    fn take(
        &mut self,
        verifier: &mut Verifier,
        seq: u64,
        digest: Digest,
        envelope: Envelope,
        source: Source,
    ) -> Option<Wrong> {
        while let Some(point) = self.points.next_if(|point| point.seq <= seq) {
            if point.seq < seq || point.digest != digest {
                return Some(Wrong { seq: point.seq, source, fault: Fault::Rewritten { teller: point.teller } });
            }
        }
        self.end = Some(ChainHead { seq, digest });
        self.began_at.get_or_insert(envelope.at);
        verifier.report.events += 1;
        if let (Chain::Workspace(_), Some(anchor)) = (self.chain, envelope.anchor()) {
            verifier.anchor(self.name, seq, envelope.at, anchor);
        }
        None
    }

    /// Compares the last event with the chain's end in the table, and with evidence for later events.
    fn last(&mut self, head: Option<&str>) -> Option<Wrong> {
        let seq = self.end.as_ref().map_or(0, |end| end.seq);
        if let Some(point) = self.points.next() {
            return Some(Wrong { seq: seq + 1, source: Source::Both, fault: Fault::CutOff { teller: point.teller } });
        }
        let told = match head.map(serde_json::from_str::<ChainHead>) {
            None if seq == 0 => return None,
            None => return Some(Wrong { seq, source: Source::End, fault: Fault::Missing }),
            Some(Err(_)) => {
                return Some(Wrong {
                    seq,
                    source: Source::End,
                    fault: Fault::Unreadable { why: "it is not a valid record of a chain's last event".to_owned() },
                });
            }
            Some(Ok(told)) => told,
        };
        match told.seq.cmp(&seq) {
            std::cmp::Ordering::Greater => {
                Some(Wrong { seq: seq + 1, source: Source::Both, fault: Fault::CutOff { teller: Evidence::End } })
            }
            std::cmp::Ordering::Less => {
                Some(Wrong { seq: told.seq + 1, source: Source::End, fault: Fault::BeyondTheEnd })
            }
            std::cmp::Ordering::Equal if self.end.as_ref() == Some(&told) => None,
            std::cmp::Ordering::Equal => Some(Wrong { seq, source: Source::End, fault: Fault::Changed }),
        }
    }
}

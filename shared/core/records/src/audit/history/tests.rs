//! The audit trail of three runs, unchanged and after each possible kind of tampering.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::time::Instant;

use plangate_base::ids::{RunId, WorkspaceId};

use super::*;
use crate::audit::archive::{TamperingKind, TamperingSchema};
use crate::audit::witness::WitnessedHead;
use crate::audit::{EventKind, SealedEvent};
use crate::run::Actor;
use crate::run::lifecycle::Status;

mod tampering;
mod witness_copies;

const LAG: u32 = 900;

fn at(minute: u32) -> Timestamp {
    let start: Timestamp = "2026-11-30T05:00:00Z".parse().unwrap();
    start.plus_seconds(60 * minute)
}

/// The content of the stores.
#[derive(Debug, Clone, Default)]
struct Stores {
    table: BTreeMap<String, Vec<TableEvent>>,
    archive: BTreeMap<String, Vec<ArchivedEvent>>,
    heads: BTreeMap<String, ChainHead>,
    witnesses: Vec<String>,
    witness_copies: Option<Vec<String>>,
    noticed: Vec<String>,
}

fn in_table(event: &SealedEvent) -> TableEvent {
    TableEvent { seq: event.seq, digest: event.digest.to_string(), event: event.bytes.clone() }
}

fn archived(event: &SealedEvent) -> ArchivedEvent {
    ArchivedEvent { seq: event.seq, later_versions: 0, event: event.bytes.clone() }
}

fn run(number: u8) -> RunId {
    RunId::new(at(0), [number; 10])
}

fn ledger() -> Chain {
    Chain::Workspace(WorkspaceId::new([1; 10]))
}

impl Stores {
    fn append(&mut self, chain: &Chain, minute: u32, what: EventKind) {
        let name = chain.to_string();
        let head = self.heads.get(&name);
        let event = SealedEvent::next(chain.clone(), head, at(minute), Actor::gate("admit"), what).unwrap();
        self.heads.insert(name.clone(), event.head());
        self.table.entry(name.clone()).or_default().push(in_table(&event));
        self.archive.entry(name).or_default().push(archived(&event));
    }

    fn witness(&mut self, minute: u32) {
        let heads = self.heads.iter().map(|(chain, head)| WitnessedHead {
            chain: chain.parse().unwrap(),
            seq: head.seq,
            digest: head.digest,
        });
        let last = self.witnesses.last();
        let before =
            last.map(|bytes| ChainHead { seq: self.witnesses.len() as u64, digest: Digest::of(bytes.as_bytes()) });
        let witness = Witness::next(before.as_ref(), at(minute), heads.collect());
        self.witnesses.push(witness.to_bytes().unwrap());
    }

    /// Three runs of one workspace, one after the other, with these numbers of events; and two witnesses.
    fn of(lengths: [u64; 3]) -> Self {
        let mut stores = Self::default();
        for place in 1..=4 {
            stores.append(&Chain::Gate, 0, EventKind::RunQueued { place });
        }
        stores.append(&Chain::RefusedCallers, 0, EventKind::StrangersLeftOut { since: at(0), at_least: 7 });
        for (number, length) in (1..).zip(lengths) {
            let chain = Chain::Run(run(number));
            stores.append(&ledger(), 1, EventKind::RunOpened { run: run(number), partial: false });
            for place in 1..=length {
                stores.append(&chain, 1, EventKind::RunQueued { place });
            }
            if number < 3 {
                let head = stores.heads[&chain.to_string()].clone();
                stores.append(
                    &ledger(),
                    2,
                    EventKind::RunClosed { run: run(number), status: Status::Planned, chain: head },
                );
            }
            if number > 1 {
                stores.witness(3);
            }
        }
        stores
    }

    fn verify(&self) -> Report {
        let mut verifier = Verifier::new(at(60), LAG);
        for (seq, bytes) in (1..).zip(&self.witnesses) {
            verifier.witness(seq, 0, bytes);
        }
        if let Some(copies) = &self.witness_copies {
            let copy = |(seq, bytes): (u64, &String)| ArchivedEvent { seq, later_versions: 0, event: bytes.clone() };
            verifier.witness_copies((1..).zip(copies).map(copy).map(Ok::<_, Infallible>)).unwrap();
        }
        let mut chains: Vec<&String> = self.table.keys().chain(self.archive.keys()).collect();
        chains.sort_by_key(|name| (name.starts_with("run/"), name.as_str()));
        chains.dedup();
        for name in chains {
            let table = self.table.get(name).cloned().unwrap_or_default().into_iter().map(Ok::<_, Infallible>);
            let archive = self.archive.get(name).cloned().unwrap_or_default().into_iter().map(Ok);
            let head = self.heads.get(name).map(|head| serde_json::to_string(head).unwrap());
            verifier.chain(&name.parse().unwrap(), table, archive, head.as_deref()).unwrap();
        }
        for bytes in &self.noticed {
            verifier.noticed(bytes);
        }
        verifier.finish()
    }

    /// The first finding.
    fn first(&self) -> Finding {
        let report = self.verify();
        report.findings.first().cloned().unwrap_or_else(|| panic!("nothing was found"))
    }

    fn table(&mut self, chain: &Chain) -> &mut Vec<TableEvent> {
        self.table.get_mut(&chain.to_string()).unwrap()
    }

    fn archive(&mut self, chain: &Chain) -> &mut Vec<ArchivedEvent> {
        self.archive.get_mut(&chain.to_string()).unwrap()
    }

    /// Replaces all events from `seq` on and the chain's end in the table, with matching digests.
    fn rewrite(&mut self, chain: &Chain, seq: u64) {
        let index = (seq - 1) as usize;
        let name = chain.to_string();
        let length = self.table[&name].len();
        let before = index.checked_sub(1).map(|before| &self.table[&name][before]);
        let mut head = before.map(|event| ChainHead { seq: event.seq, digest: event.digest.parse().unwrap() });
        for place in index..length {
            let what = EventKind::RunQueued { place: 1000 + place as u64 };
            let event = SealedEvent::next(chain.clone(), head.as_ref(), at(1), Actor::gate("x"), what).unwrap();
            head = Some(event.head());
            self.table(chain)[place] = in_table(&event);
        }
        self.heads.insert(name, head.unwrap());
    }
}

fn found(finding: &Finding) -> (&str, u64, Source) {
    (&finding.chain, finding.seq, finding.source)
}

#[test]
fn an_unchanged_audit_trail_is_valid() {
    let stores = Stores::of([5, 3, 4]);
    let report = stores.verify();
    assert_eq!(report.findings, []);
    assert_eq!((report.chains, report.events, report.witnesses, report.pending), (6, 22, 2, 0));
    assert_eq!(report.witnessed_at, Some(at(3)));
    assert_eq!(Stores::default().verify().findings, []);
}

#[test]
fn only_a_recent_event_may_be_missing_in_the_archive() {
    let mut stores = Stores::of([5, 3, 4]);
    stores.append(&Chain::Gate, 55, EventKind::RunQueued { place: 5 });
    stores.archive(&Chain::Gate).pop();
    let report = stores.verify();
    assert_eq!((report.findings.len(), report.pending), (0, 1));
    stores.append(&Chain::Gate, 56, EventKind::RunQueued { place: 6 });
    assert_eq!((found(&stores.first()), stores.first().fault), (("gate", 5, Source::Archive), Fault::Missing));

    let mut stores = Stores::of([5, 3, 4]);
    stores.append(&Chain::Gate, 30, EventKind::RunQueued { place: 5 });
    stores.archive(&Chain::Gate).pop();
    assert_eq!(found(&stores.first()), ("gate", 5, Source::Archive));
    assert_eq!(stores.first().fault, Fault::NotArchived);
}

#[test]
fn a_note_after_the_end_of_a_run_is_verified_like_every_event() {
    let (mut stores, chain) = (Stores::of([5, 3, 4]), Chain::Run(run(1)));
    let name = chain.to_string();
    let anchored = stores.heads[&name].clone();
    stores.append(&chain, 50, EventKind::RunAnnotated { note: "the ticket was 17".to_owned(), corrects: Some(2) });
    assert_eq!(stores.verify().findings, []);
    // The event is missing in the table, and the end was set back. The archive still has the event.
    let mut cut = stores.clone();
    cut.table(&chain).pop();
    cut.heads.insert(name.clone(), anchored);
    assert_eq!(
        (found(&cut.first()), cut.first().fault),
        ((name.as_str(), 6, Source::Table), Fault::CutOff { teller: Evidence::Archive })
    );
    // The event is missing in both stores. Only the next witness contains it.
    stores.witness(51);
    cut.witnesses = stores.witnesses.clone();
    cut.archive(&chain).pop();
    assert_eq!(
        (found(&cut.first()), cut.first().fault),
        ((name.as_str(), 6, Source::Both), Fault::CutOff { teller: Evidence::Witness(3) })
    );
    // Another event replaced it.
    stores.rewrite(&chain, 6);
    assert_eq!(
        (found(&stores.first()), stores.first().fault),
        ((name.as_str(), 6, Source::Table), Fault::Rewritten { teller: Evidence::Archive })
    );
}

#[test]
fn tampering_that_the_control_plane_detected_is_reported() {
    let mut stores = Stores::of([5, 3, 4]);
    let noticed = Tampering {
        schema: TamperingSchema::V1,
        kind: TamperingKind::Modified,
        pk: "gate".to_owned(),
        sk: "0000000002".to_owned(),
        before: None,
        after: None,
        found: None,
        stream_record: None,
    };
    stores.noticed.push(noticed.seal().unwrap().1);
    let first = stores.first();
    assert_eq!(
        first.to_string(),
        "event 2 of `gate` in the archive was detected by plangate to be overwritten in the table"
    );
}

#[test]
fn witness_and_ledger_prove_a_chain_that_both_stores_lack() {
    let mut stores = Stores::of([5, 3, 4]);
    let name = Chain::Run(run(1)).to_string();
    stores.table.remove(&name);
    stores.archive.remove(&name);
    stores.heads.remove(&name);
    assert_eq!(found(&stores.first()), (name.as_str(), 1, Source::Both));
    stores.witnesses.clear();
    assert!(matches!(stores.first().fault, Fault::CutOff { teller: Evidence::Event { .. } }));
}

#[test]
fn a_run_without_a_start_in_a_ledger_was_inserted() {
    let mut stores = Stores::of([5, 3, 4]);
    stores.append(&Chain::Run(run(9)), 1, EventKind::RunQueued { place: 1 });
    let name = Chain::Run(run(9)).to_string();
    assert_eq!((found(&stores.first()), stores.first().fault), ((name.as_str(), 1, Source::Both), Fault::NeverOpened));
}

#[test]
fn witnesses_are_verified_as_a_chain() {
    let good = Stores::of([5, 3, 4]);
    let broken = |change: fn(&mut Vec<String>)| {
        let mut stores = good.clone();
        stores.witness(4);
        change(&mut stores.witnesses);
        let first = stores.first();
        (first.chain, first.seq, first.fault)
    };
    let named = |seq: u64, fault: Fault| ("witnesses".to_owned(), seq, fault);
    assert_eq!(broken(|all| drop(all.remove(0))), named(1, Fault::Replaced { by: "witnesses 2".to_owned() }));
    assert_eq!(broken(|all| all.swap(1, 2)), named(2, Fault::Replaced { by: "witnesses 3".to_owned() }));
    assert_eq!(broken(|all| all[1] = all[1].replace("05:03", "05:02")), named(3, Fault::Unlinked));
    assert!(matches!(broken(|all| all[1].push(' ')), (_, 2, Fault::Unreadable { .. })));
}

#[test]
fn a_thousand_events_are_verified_within_ten_seconds() {
    let stores = Stores::of([320, 330, 340]);
    let began = Instant::now();
    let report = stores.verify();
    let seconds = began.elapsed().as_secs_f64();
    assert_eq!((report.findings.len(), report.events >= 1000), (0, true));
    println!("{} events verified in {seconds:.3} s, {:.0} a second", report.events, report.events as f64 / seconds);
    assert!(seconds < 10.0, "{seconds}");
}

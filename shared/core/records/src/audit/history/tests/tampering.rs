//! Random audit trails with one tampered event.

use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::*;

/// Kinds of tampering.
#[derive(Debug, Clone, Copy)]
enum Tampering {
    Change,
    ChangeWithDigest,
    Remove,
    Swap,
    Duplicate,
    Append,
    CutOff,
    CutOffWithEnd,
    PutOlder,
    PutOfAnotherChain,
    Rewrite,
    RewriteEverywhere,
    SetEndBack,
    ChangeEnd,
    DropEnd,
    ChangeArchived,
    RemoveArchived,
    CutOffArchive,
    CutOffEverywhere,
    Cover,
    AppendArchived,
}

const KINDS: &[Tampering] = &[
    Tampering::Change,
    Tampering::ChangeWithDigest,
    Tampering::Remove,
    Tampering::Swap,
    Tampering::Duplicate,
    Tampering::Append,
    Tampering::CutOff,
    Tampering::CutOffWithEnd,
    Tampering::PutOlder,
    Tampering::PutOfAnotherChain,
    Tampering::Rewrite,
    Tampering::RewriteEverywhere,
    Tampering::SetEndBack,
    Tampering::ChangeEnd,
    Tampering::DropEnd,
    Tampering::ChangeArchived,
    Tampering::RemoveArchived,
    Tampering::CutOffArchive,
    Tampering::CutOffEverywhere,
    Tampering::Cover,
    Tampering::AppendArchived,
];

impl Tampering {
    /// Tampers with the event `seq` (from 2 on) of a chain with `length` events. Returns the number that the finding
    /// must have, and a part of its text.
    fn apply(self, stores: &mut Stores, chain: &Chain, seq: u64, length: u64) -> (u64, &'static str) {
        let index = (seq - 1) as usize;
        let name = chain.to_string();
        let change = |event: &mut String| {
            let whole = event.clone();
            *event = whole.replace("\"function\":\"admit\"", "\"function\":\"adroit\"");
            assert_ne!(*event, whole);
        };
        match self {
            Self::Change => {
                change(&mut stores.table(chain)[index].event);
                (seq, "changed")
            }
            Self::ChangeWithDigest => {
                let event = &mut stores.table(chain)[index];
                change(&mut event.event);
                event.digest = Digest::of(event.event.as_bytes()).to_string();
                // The changed event still links to the previous one, so it counts as the beginning of another history.
                (seq, "rewritten")
            }
            Self::Remove if seq == length => {
                stores.table(chain).pop();
                (seq, "removed with all later events")
            }
            Self::Remove => {
                stores.table(chain).remove(index);
                (seq, "missing")
            }
            Self::Swap => {
                let events = stores.table(chain);
                let (one, other) = (events[index - 1].clone(), events[index].clone());
                (events[index - 1].event, events[index].event) = (other.event, one.event);
                (seq - 1, "replaced by")
            }
            Self::Duplicate => {
                let again = stores.table(chain)[index].clone();
                stores.table(chain).insert(index, again);
                (seq, "inserted")
            }
            Self::Append => {
                let head = stores.heads[&name].clone();
                let what = EventKind::RunQueued { place: 99 };
                let event = SealedEvent::next(chain.clone(), Some(&head), at(1), Actor::gate("x"), what).unwrap();
                stores.table(chain).push(in_table(&event));
                (length + 1, "never archived")
            }
            Self::AppendArchived => {
                let head = stores.heads[&name].clone();
                let what = EventKind::RunQueued { place: 99 };
                let event = SealedEvent::next(chain.clone(), Some(&head), at(1), Actor::gate("x"), what).unwrap();
                stores.table(chain).push(in_table(&event));
                stores.archive(chain).push(archived(&event));
                (length + 1, "after the recorded last event")
            }
            Self::CutOff => {
                stores.table(chain).truncate(index);
                (seq, "removed with all later events")
            }
            Self::CutOffWithEnd => {
                stores.table(chain).truncate(index);
                let last = &stores.table[&name][index - 1];
                let end = ChainHead { seq: last.seq, digest: last.digest.parse().unwrap() };
                stores.heads.insert(name, end);
                (seq, "removed with all later events")
            }
            Self::PutOlder => {
                let older = stores.table(chain)[index - 1].clone();
                let event = &mut stores.table(chain)[index];
                (event.event, event.digest) = (older.event, older.digest);
                (seq, "replaced by")
            }
            Self::PutOfAnotherChain => {
                let other = stores.table(&Chain::Gate)[3].clone();
                let event = &mut stores.table(chain)[index];
                (event.event, event.digest) = (other.event, other.digest);
                (seq, "replaced by")
            }
            Self::Rewrite => {
                stores.rewrite(chain, seq);
                (seq, "rewritten")
            }
            Self::RewriteEverywhere => {
                stores.rewrite(chain, seq);
                let copies = stores.table[&name].iter().map(|event| ArchivedEvent {
                    seq: event.seq,
                    later_versions: 0,
                    event: event.event.clone(),
                });
                let copies = copies.collect();
                stores.archive.insert(name, copies);
                // The witness and the ledger contain only the digest of the last event.
                (length, "rewritten")
            }
            Self::SetEndBack => {
                let older = &stores.table[&name][index - 1];
                let end = ChainHead { seq: older.seq, digest: older.digest.parse().unwrap() };
                stores.heads.insert(name, end);
                (seq, "after the recorded last event")
            }
            Self::ChangeEnd => {
                stores.heads.get_mut(&name).unwrap().digest = Digest::of(b"other");
                (length, "changed")
            }
            Self::DropEnd => {
                stores.heads.remove(&name);
                (length, "missing")
            }
            Self::ChangeArchived => {
                change(&mut stores.archive(chain)[index].event);
                // Both events link to the previous one. The archive is right unless a witness proves otherwise.
                (seq, "rewritten")
            }
            Self::RemoveArchived if seq == length => {
                stores.archive(chain).pop();
                (seq, "never archived")
            }
            Self::RemoveArchived => {
                stores.archive(chain).remove(index);
                (seq, "missing")
            }
            Self::CutOffArchive => {
                stores.archive(chain).truncate(index);
                (seq, "never archived")
            }
            Self::CutOffEverywhere => {
                stores.table(chain).truncate(index);
                stores.archive(chain).truncate(index);
                let last = &stores.table[&name][index - 1];
                let end = ChainHead { seq: last.seq, digest: last.digest.parse().unwrap() };
                stores.heads.insert(name, end);
                (seq, "removed with all later events")
            }
            Self::Cover => {
                stores.archive(chain)[index].later_versions = 1;
                (seq, "overwritten or deleted")
            }
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: if std::env::var_os("PLANGATE_DEEP").is_some() { 2000 } else { 300 },
        rng_seed: RngSeed::Fixed(0x706c_616e), failure_persistence: None, ..ProptestConfig::default()
    })]

    #[test]
    fn tampering_is_found_at_the_right_event(
        lengths in [2_u64..12, 2_u64..12, 2_u64..12],
        which in 0_usize..3,
        place in 0_u64..100,
        kind in proptest::sample::select(KINDS),
    ) {
        let mut stores = Stores::of(lengths);
        prop_assert_eq!(stores.verify().findings, Vec::new());
        let (chain, length) = (Chain::Run(run(which as u8 + 1)), lengths[which]);
        let seq = 2 + place % (length - 1);
        let (expected, word) = kind.apply(&mut stores, &chain, seq, length);
        let report = stores.verify();
        prop_assert_eq!(report.findings.len(), 1, "{:?}", report.findings);
        let first = &report.findings[0];
        prop_assert_eq!((&first.chain, first.seq), (&chain.to_string(), expected), "{}", first);
        prop_assert!(first.to_string().contains(word), "{} of {:?}", first, kind);
    }

    /// If any byte of any event in either store changes, the finding names its chain.
    #[test]
    fn a_changed_byte_is_found(
        in_archive: bool,
        chain in 0_usize..6,
        place in 0_usize..100,
        byte in 0_usize..1000,
        with in 0_u8..128,
    ) {
        let mut stores = Stores::of([3, 4, 5]);
        let name = stores.table.keys().nth(chain).cloned().unwrap();
        let events = stores.table[&name].len();
        let event = if in_archive {
            &mut stores.archive.get_mut(&name).unwrap()[place % events].event
        } else {
            &mut stores.table.get_mut(&name).unwrap()[place % events].event
        };
        let mut bytes = event.clone().into_bytes();
        let byte = byte % bytes.len();
        prop_assume!(bytes[byte] != with);
        bytes[byte] = with;
        *event = String::from_utf8(bytes).unwrap();
        let first = stores.first();
        prop_assert_eq!((first.chain, first.seq), (name, (place % events) as u64 + 1));
    }
}

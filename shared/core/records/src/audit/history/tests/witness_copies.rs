//! Histories that only the copies of the witnesses in another account disprove.

use super::*;

/// An unchanged audit trail with copies of both witnesses.
fn copied() -> Stores {
    let mut stores = Stores::of([5, 3, 4]);
    stores.witness_copies = Some(stores.witnesses.clone());
    stores
}

/// The witnesses of the stores as they are now, with matching digests.
fn forge_witnesses(stores: &mut Stores) {
    let number = stores.witnesses.len();
    stores.witnesses.clear();
    for _ in 0..number {
        stores.witness(3);
    }
}

fn texts(stores: &Stores) -> Vec<String> {
    stores.verify().findings.iter().map(ToString::to_string).collect()
}

#[test]
fn equal_copies_are_counted_and_a_recent_witness_may_lack_one() {
    let mut stores = copied();
    assert_eq!((stores.verify().findings.len(), stores.verify().witness_copies), (0, Some(2)));
    stores.witness(50);
    assert_eq!(texts(&stores), [""; 0]);
    stores.witness_copies = None;
    assert_eq!(stores.verify().witness_copies, None);
}

#[test]
fn a_history_that_was_rewritten_with_its_witnesses_is_found() {
    let (mut stores, chain) = (copied(), Chain::Run(run(3)));
    stores.rewrite(&chain, 2);
    let forged = stores.table(&chain).clone();
    *stores.archive(&chain) = forged
        .into_iter()
        .map(|TableEvent { seq, event, .. }| ArchivedEvent { seq, later_versions: 0, event })
        .collect();
    forge_witnesses(&mut stores);
    assert_eq!(
        texts(&stores),
        [
            "audit checkpoint 1 was rewritten: the copy of audit checkpoint 1 has a different version".to_owned(),
            format!(
                "event 4 of `{chain}` in the table and the archive was rewritten: the copy of audit checkpoint 2 has a different version"
            ),
        ]
    );
    stores.witness_copies = None;
    assert_eq!(texts(&stores), [""; 0], "nothing else shows it");
}

#[test]
fn a_chain_that_was_removed_with_the_witnesses_is_found() {
    let (mut stores, chain) = (copied(), Chain::RefusedCallers.to_string());
    stores.table.remove(&chain);
    stores.archive.remove(&chain);
    stores.heads.remove(&chain);
    stores.witnesses.clear();
    assert_eq!(
        texts(&stores),
        [
            "audit checkpoint 1 was removed with all later events: the copy of audit checkpoint 1 shows that it existed",
            "event 1 of `strangers` in the table and the archive was removed with all later events: the copy of audit checkpoint 1 shows that it existed",
        ]
    );
    stores.witness_copies = None;
    assert_eq!(texts(&stores), [""; 0], "nothing else shows it");
}

#[test]
fn a_missing_or_invalid_copy_is_found() {
    let broken = |change: fn(&mut Vec<String>)| {
        let mut stores = copied();
        change(stores.witness_copies.as_mut().unwrap());
        texts(&stores)
    };
    assert_eq!(broken(|copies| drop(copies.pop())), ["the copy of audit checkpoint 2 is missing"]);
    assert_eq!(broken(|copies| copies.swap(0, 1))[0], "the copy of audit checkpoint 1 was replaced by `witnesses 2`");
    assert!(broken(|copies| copies[1].push(' '))[0].starts_with("the copy of audit checkpoint 2 cannot be read"));
}

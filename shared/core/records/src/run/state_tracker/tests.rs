use super::*;

fn state(serial: u64) -> StateIdentity {
    let digest = Digest::of(&serial.to_be_bytes());
    StateIdentity::Present { lineage: "l".into(), serial, version_id: serial.to_string(), digest }
}

/// The state with this serial, as a run has read it `second` seconds after the start.
fn observed(run: u8, serial: u64, second: u32) -> ObservedState {
    let at = "2026-11-30T05:00:00Z".parse::<Timestamp>().unwrap().plus_seconds(second);
    ObservedState {
        state: state(serial),
        run: RunId::new(at, [run; 10]),
        phase: Phase::Plan,
        from: at,
        to: at.plus_seconds(9),
    }
}

impl StateTracker {
    /// The comparison of a plan that nothing refuses.
    fn reads(&mut self, observed: ObservedState, revision: u64, is_applying: bool) -> StateComparison {
        self.check_plan(PlanReading { observed, revision, recorded: None, is_applying, unsaved: None }).comparison
    }
}

fn new() -> StateTracker {
    StateTracker::new(WorkspaceId::new([5; 10]))
}

#[test]
fn an_external_change_is_reported_once_with_both_states() {
    let mut tracker = new();
    assert_eq!(tracker.reads(observed(1, 1, 0), 0, false), StateComparison::First);
    assert_eq!(tracker.reads(observed(2, 1, 20), 1, false), StateComparison::AsKnown);
    let StateComparison::ChangedOutside { change } = tracker.reads(observed(3, 7, 40), 1, false) else {
        panic!("{tracker:?}")
    };
    // `before` is the last observation of the old state, because the change happened after it.
    assert_eq!((change.before.clone(), change.after.clone()), (observed(2, 1, 20), observed(3, 7, 40)));
    assert_eq!(tracker.external_change.as_ref(), Some(&*change));
    assert_eq!(tracker.reads(observed(4, 7, 60), 2, false), StateComparison::AsKnown);
    assert_eq!(tracker.external_change.as_ref(), Some(&*change), "the record keeps it");
}

#[test]
fn an_adopted_state_is_no_external_change_and_another_in_its_place_is_one() {
    let adopted = |serial: u64| AdoptedState { digest: Digest::of(&serial.to_be_bytes()), at: observed(1, 1, 5).from };
    for seen in [false, true] {
        let mut tracker = new();
        if seen {
            tracker.reads(ObservedState { state: StateIdentity::None, ..observed(1, 0, 0) }, 0, false);
        }
        let revision = tracker.revision;
        tracker.adopt(adopted(7));
        assert_eq!(tracker.reads(observed(2, 7, 10), revision, false), StateComparison::Unclear, "ordered before");
        let early = ObservedState { state: StateIdentity::None, ..observed(3, 0, 20) };
        tracker.reads(early, tracker.revision, false);
        assert!(tracker.adopted.is_some(), "the state is not there yet");
        let mut other = tracker.clone();
        assert_eq!(tracker.reads(observed(4, 7, 30), tracker.revision, false), StateComparison::First);
        assert_eq!((tracker.adopted, tracker.external_change), (None, None));
        let StateComparison::ChangedOutside { change } = other.reads(observed(4, 8, 30), other.revision, false) else {
            panic!("{other:?}")
        };
        assert_eq!((change.before.state, change.after), (StateIdentity::None, observed(4, 8, 30)));
    }
}

#[test]
fn an_older_observation_does_not_replace_a_newer_one() {
    let mut tracker = new();
    tracker.reads(observed(1, 1, 50), 0, false);
    assert_eq!(tracker.reads(observed(2, 1, 40), 1, false), StateComparison::AsKnown);
    assert_eq!(tracker.seen, Some(observed(1, 1, 50)));
    tracker.reads(observed(3, 2, 60), 1, false);
    // This plan was ordered at revision 1 and read the state before it changed.
    let before = tracker.clone();
    assert_eq!(tracker.reads(observed(4, 1, 55), 1, false), StateComparison::Unclear);
    assert_eq!(tracker, before);
}

#[test]
fn an_apply_of_plangate_is_no_external_change() {
    let mut tracker = new();
    tracker.reads(observed(1, 1, 0), 0, false);
    let before = tracker.clone();
    let during = tracker.reads(observed(2, 2, 10), 1, true);
    assert_eq!(during, StateComparison::Unclear, "the engine saves the state while it applies");
    assert_eq!(tracker, before);
    tracker.record_apply(observed(1, 3, 20));
    for serial in [1, 2, 3] {
        let ordered_before = tracker.reads(observed(3, serial, 15), 1, false);
        assert_eq!(ordered_before, StateComparison::Unclear, "ordered before the apply ended");
    }
    assert_eq!(tracker.reads(observed(4, 3, 30), tracker.revision, false), StateComparison::AsKnown);
    assert!(tracker.external_change.is_none());
}

#[test]
fn after_an_unknown_result_no_change_is_reported_until_a_person_acknowledges_it() {
    let mut tracker = new();
    tracker.reads(observed(1, 1, 0), 0, false);
    tracker.mark_unknown(observed(1, 1, 0).run);
    let ordered_before = tracker.reads(observed(2, 1, 5), 1, false);
    assert_eq!(ordered_before, StateComparison::Unclear, "ordered before the apply ended");
    assert_eq!(tracker.reads(observed(3, 4, 10), 2, false), StateComparison::Unsettled);
    assert_eq!(tracker.reads(observed(4, 5, 20), 3, false), StateComparison::Unsettled);
    // The person has checked the first of the two states. So the second is a change since then.
    tracker.acknowledge(observed(3, 4, 10));
    assert_eq!((tracker.unsettled.clone(), tracker.revision), (None, 5));
    assert!(matches!(tracker.reads(observed(5, 5, 30), 5, false), StateComparison::ChangedOutside { .. }));
    let acknowledged = tracker.clone();
    tracker.acknowledge(observed(3, 4, 10));
    assert_eq!(tracker, acknowledged, "there is nothing to acknowledge");
}

#[test]
fn a_state_is_the_same_a_successor_older_of_another_lineage_or_missing() {
    let with = |lineage: &str, serial, version: &str, content: &[u8]| StateIdentity::Present {
        lineage: lineage.into(),
        serial,
        version_id: version.into(),
        digest: Digest::of(content),
    };
    let recorded = with("l", 5, "v", b"a");
    for (found, relation) in [
        (recorded.clone(), StateRelation::Same),
        (with("l", 6, "w", b"b"), StateRelation::Successor),
        (with("l", 5, "v", b"b"), StateRelation::Successor),
        (with("l", 5, "w", b"a"), StateRelation::Successor),
        (with("l", 4, "w", b"b"), StateRelation::Older),
        (with("m", 4, "w", b"b"), StateRelation::OtherLineage),
        (with("m", 9, "w", b"b"), StateRelation::OtherLineage),
        (StateIdentity::None, StateRelation::Missing),
    ] {
        assert_eq!(found.relation_to(&recorded), relation, "{found}");
    }
    assert_eq!(recorded.relation_to(&StateIdentity::None), StateRelation::Successor);
    assert_eq!(StateIdentity::None.relation_to(&StateIdentity::None), StateRelation::Same);
}

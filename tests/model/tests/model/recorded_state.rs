//! No plan of a restored or replaced state is applied, and each mistake breaks its property.

use plangate_model::check;
use plangate_model::recorded_state::{
    BEHIND_FAILS, NOT_BEHIND, ORDINARY_PASSES, OWN_WRITE, RecordedState, StateMistake,
};

const LIMIT: usize = 10_000_000;

fn holds(plans: u8, writes: u8) {
    let report = check(&RecordedState { plans, writes, mistake: None }, LIMIT);
    println!("{} states, {} steps, {} deep", report.states, report.steps, report.depth);
    if let Some(broken) = report.broken {
        panic!("{broken}");
    }
}

#[test]
fn the_comparison_holds_with_a_write_at_every_step() {
    holds(3, 2);
}

#[test]
#[ignore = "takes a minute and gigabytes: `make test-deep` runs it"]
fn the_comparison_holds_with_three_events() {
    holds(4, 3);
}

#[test]
fn each_mistake_breaks_its_property() {
    use StateMistake::*;
    for (mistake, property) in [
        (RefusalIsIgnored, BEHIND_FAILS),
        (RefusedStateIsRecorded, BEHIND_FAILS),
        (OrderIsForgotten, ORDINARY_PASSES),
        (OverlapIsCompared, OWN_WRITE),
        (AuthorizeTrustsIntake, NOT_BEHIND),
        (RunnerTrustsTheState, NOT_BEHIND),
        (AnyDigestIsAccepted, BEHIND_FAILS),
        (AcceptanceIsLost, ORDINARY_PASSES),
    ] {
        let report = check(&RecordedState { plans: 3, writes: 2, mistake: Some(mistake) }, LIMIT);
        let broken = report.broken.unwrap_or_else(|| panic!("{mistake:?} breaks nothing in {} states", report.states));
        println!("{mistake:?}, after {} states: {broken}", report.states);
        assert_eq!(broken.property, property, "{mistake:?}: {broken}");
    }
}

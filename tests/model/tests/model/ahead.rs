//! A task that is started ahead of the approval changes nothing but the time, and each mistake breaks its property.

use plangate_model::ahead::{self, Ahead, AheadMistake};
use plangate_model::check;

const LIMIT: usize = 1_000_000;

#[test]
fn a_waiting_task_keeps_all_properties() {
    let report = check(&Ahead(None), LIMIT);
    println!("{} states, {} steps, {} deep", report.states, report.steps, report.depth);
    if let Some(broken) = report.broken {
        panic!("{broken}");
    }
}

#[test]
fn each_mistake_breaks_its_property() {
    use AheadMistake::*;
    for (mistake, property) in [
        (KindIsIgnored, ahead::ONLY_APPLICABLE),
        (SignatureIsNotAwaited, ahead::ORDER_FIRST),
        (UnpackedIsBelieved, ahead::ORDER_FIRST),
        (TakenIsNotWritten, ahead::ONE_TASK),
        (AnyTakenCounts, ahead::ONE_TASK),
        (HandoverIsTheClaim, ahead::APPLIES_ONCE),
        (LoserWritesReceipt, ahead::HARMLESS),
        (LoserExitsQuietly, ahead::ENDS_AT_ONCE),
        (NoTimeLimit, ahead::TASKS_END),
        (AuthorizeDoesNotClose, ahead::ONE_TASK),
        (ClosedCountsAsTaken, ahead::HARMLESS),
        (LapseLeavesTheClaim, ahead::APPLIES_ONCE),
        (HandoverOutlivesTheRecall, ahead::HARMLESS),
        (TokenIsOnlyStored, ahead::ENDS_AT_ONCE),
        (NoSchedule, ahead::RUN_ENDS),
        (SweeperStopsTheTask, ahead::NOT_STOPPED),
        (AnyEndWakes, ahead::NOT_STOPPED),
        (TasksAreListedFirst, ahead::NOT_STOPPED),
        (ConcludeOverlooksTheTask, ahead::APPLIES_ONCE),
    ] {
        let report = check(&Ahead(Some(mistake)), LIMIT);
        let broken = report.broken.unwrap_or_else(|| panic!("{mistake:?} breaks nothing in {} states", report.states));
        println!("{mistake:?}, after {} states: {broken}", report.states);
        assert_eq!(broken.property, property, "{mistake:?}: {broken}");
    }
}

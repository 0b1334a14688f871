//! A lent lock lets one run at a time be applied, and each mistake breaks that.

use plangate_model::check;
use plangate_model::lending::{Lending, LendingMistake, ONE_ENGINE};

const LIMIT: usize = 10_000;

#[test]
fn a_lent_lock_keeps_all_properties() {
    if let Some(broken) = check(&Lending(None), LIMIT).broken {
        panic!("{broken}");
    }
}

#[test]
fn each_mistake_lets_two_runs_be_applied_at_once() {
    use LendingMistake::{ClaimStaysOpen, EndIgnoresTheLoan, HolderIsNotChecked, LenderDoesNotWait};
    for mistake in [ClaimStaysOpen, HolderIsNotChecked, LenderDoesNotWait, EndIgnoresTheLoan] {
        let broken = check(&Lending(Some(mistake)), LIMIT).broken;
        assert_eq!(broken.map(|broken| broken.property), Some(ONE_ENGINE), "{mistake:?}");
    }
}

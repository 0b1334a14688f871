//! Every property can fail: each is broken by a mistake that somebody could make.

use plangate_model::bounds::{
    CANCELING, CANCELING_FROZEN, CANCELING_LINE, CANCELING_URGENT, FROZEN, FROZEN_BESIDE, FROZEN_LINE, FROZEN_STRAY,
    FROZEN_ZOMBIE, FUNCTIONS, HOURS_LINE, INTERRUPTED, NO_ROOM, ONE, PEOPLE, REDRIVEN, RENEWED_BESIDE, RENEWED_PEOPLE,
    RENEWED_TWICE, RENEWED_URGENT, SURFACES, TASKS, TEAM, THREE_IN_LINE, TWO, TWO_IN_LINE, URGENT, URGENT_FROZEN,
    URGENT_LINE, URGENT_NIGHT, WAITING, WAITING_CALM, WAITING_STRAY, WAITING_TEAM, WAITING_ZOMBIE,
};
use plangate_model::{Bounds, Mistake, PROPERTIES, Protocols, check};

const LIMIT: usize = 3_000_000;

fn breaks(bounds: Bounds, mistake: Mistake, property: &str) {
    let report = check(&Protocols::with(bounds, mistake), LIMIT);
    let broken = report.broken.unwrap_or_else(|| panic!("{mistake:?} breaks nothing in {} states", report.states));
    println!("{mistake:?}, after {} states: {broken}", report.states);
    assert_eq!(broken.property, property, "{mistake:?}: {broken}");
}

macro_rules! mistakes {
    ($($name:ident: $mistake:ident in $bounds:ident breaks $property:literal;)*) => {
        $(#[test] fn $name() { breaks($bounds, Mistake::$mistake, $property); })*

        /// What the mistakes above break, and which they are.
        const BROKEN: &[(Mistake, &str)] = &[$((Mistake::$mistake, $property)),*];
    };
}

#[test]
fn each_property_is_broken_by_some_mistake_and_each_mistake_breaks_one() {
    for property in PROPERTIES {
        assert!(BROKEN.iter().any(|(_, broken)| broken == property), "no mistake breaks: {property}");
    }
    for (mistake, property) in BROKEN {
        assert!(PROPERTIES.contains(property), "{mistake:?} breaks what is no property: {property}");
    }
}

mistakes! {
    two_are_admitted: AdmitIgnoresLockVersion in TWO_IN_LINE
        breaks "at most one applicable run of a workspace is between admission and end";
    a_quarantined_lock_is_taken: AdmitTakesQuarantined in TWO breaks "a quarantined lock is opened by a person alone";
    the_last_goes_first: PassOnTakesTheLast in THREE_IN_LINE breaks "the line is first-in first-out";
    the_line_is_forgotten: PassOnForgetsTheLine in TWO_IN_LINE breaks "the line loses nobody";
    somebody_elses_lock_is_released: ReleaseIgnoresFence in TWO_IN_LINE
        breaks "an applicable run holds the lock from its admission to its end";
    a_place_outlives_its_run: CancelLeavesThePlace in TWO_IN_LINE breaks "the line loses nobody";
    a_second_decision_counts: DecideIgnoresVersion in SURFACES breaks "a run is decided once";
    one_person_is_two: DecideCountsApprovals in PEOPLE
        breaks "a run is approved by as many different people as its policy asks for";
    another_digest_is_approved: DecideIgnoresDigest in SURFACES
        breaks "an engine applies only after an approval of its digest, in time";
    an_ineligible_run_is_approved: ReviewIgnoresGuardrails in SURFACES
        breaks "a run is approved without a person only where the guardrails found it eligible";
    an_expired_plan_is_applied: NobodyLooksAtTheClock in ONE
        breaks "an engine applies only after an approval of its digest, in time";
    a_token_is_an_approval: TokenIsAuthority in SURFACES
        breaks "an engine applies only after an approval of its digest, in time";
    two_tasks_apply: NoClaim in TASKS breaks "an engine applies at most once per run";
    a_claim_is_overwritten: ClaimIsOverwritten in TASKS breaks "an engine applies at most once per run";
    there_is_no_tombstone: NoTombstone in TASKS breaks "no lock is freed while an engine may apply";
    a_refusal_is_believed: RefusalIsBelieved in TASKS breaks "no lock is freed while an engine may apply";
    an_end_is_overwritten: ConcludeIgnoresVersion in FUNCTIONS
        breaks "a terminal status is never left, and its record stays";
    a_lost_result_is_no_apply: ClaimCountsForNothing in ONE
        breaks "a run that says that nothing was applied has applied nothing";
    a_claim_is_an_apply: ClaimCountsForApplied in ONE breaks "a run is applied if and only if its engine applied";
    nobody_waits_for_the_task: ConcludeDoesNotWait in ONE breaks "no lock is freed while a plan's task may run";
    nobody_knows_and_nobody_looks: UnknownPassesOn in TWO breaks "an unknown outcome closes the lock";
    a_withdrawal_frees_the_lock: CancelDoesNotWait in FUNCTIONS
        breaks "no lock is freed while a plan's task may run";
    a_withdrawal_is_lost: IntakeIgnoresCancel in FUNCTIONS breaks "a run that was withdrawn is never applied";
    an_apply_is_withdrawn: CancelWhileApplying in WAITING breaks "no lock is freed while an engine may apply";
    an_interruption_frees_the_lock: InterruptEndsTheRun in INTERRUPTED
        breaks "no lock is freed while an engine may apply";
    an_interruption_has_no_event: InterruptIsNotRecorded in INTERRUPTED
        breaks "the runner is asked to interrupt only after the request is recorded";
    an_early_interruption_cancels_nothing: InterruptSkipsTheClaim in INTERRUPTED
        breaks "an interruption is recorded only if a runner has the claim";
    an_engine_is_interrupted_twice: RunnerSignalsAgain in INTERRUPTED breaks "an engine gets at most one signal";
    nobody_is_woken: SweeperWakesNobody in ONE
        breaks "an approval whose execution waits for it is never slept through";
    nobody_concludes: SweeperConcludesNothing in REDRIVEN
        breaks "every open run can end, or waits for a person who is told";
    nobody_starts: SweeperStartsNothing in ONE breaks "every open run can end, or waits for a person who is told";
    the_sweeper_guesses: SweeperGuesses in ONE breaks "no lock is freed while a plan's task may run";
    a_freeze_is_answered_too_early: FreezeLeavesTheLocks in FROZEN_BESIDE
        breaks "once a freeze was answered, nothing is admitted, approved or ordered until it is lifted";
    an_order_overtakes_a_freeze: AuthorizeIgnoresLockVersion in FROZEN
        breaks "once a freeze was answered, nothing is admitted, approved or ordered until it is lifted";
    who_ends_lets_somebody_in_under_a_freeze: PassOnIgnoresFreeze in FROZEN_LINE
        breaks "once a freeze was answered, nothing is admitted, approved or ordered until it is lifted";
    somebody_approves_under_a_freeze: DecideIgnoresFreeze in FROZEN
        breaks "once a freeze was answered, nothing is admitted, approved or ordered until it is lifted";
    a_line_is_left_behind_by_a_lift: SweeperLeavesTheLine in FROZEN_LINE
        breaks "every open run can end, or waits for a person who is told";
    a_line_is_left_behind_when_the_hours_begin: SweeperLeavesTheLine in HOURS_LINE
        breaks "every open run can end, or waits for a person who is told";
    a_redriven_plan_revives_its_run: IntakeRevives in REDRIVEN
        breaks "a terminal status is never left, and its record stays";
    a_redriven_apply_applies_again: ClaimOfTheSameRun in REDRIVEN breaks "an engine applies at most once per run";
    a_withdrawn_review_is_applied: NobodyAsksTheForge in TEAM
        breaks "the apply of a pull request is ordered only if its forge has confirmed it after the approval";
    an_old_token_wins: OldTokenWins in WAITING_ZOMBIE
        breaks "an approval whose execution waits for it is never slept through";
    an_urgent_run_goes_last: UrgentQueuesLast in URGENT_NIGHT
        breaks "no routine run gets the lock while an urgent one is queued";
    an_urgent_run_overtakes_another: UrgentOvertakesUrgent in URGENT_FROZEN breaks "the line is first-in first-out";
    an_urgent_run_overtakes_the_holder: UrgentTakesTheLock in URGENT_LINE
        breaks "at most one applicable run of a workspace is between admission and end";
    an_urgent_run_passes_a_freeze: UrgentPassesFreeze in URGENT
        breaks "once a freeze was answered, nothing is admitted, approved or ordered until it is lifted";
    a_routine_run_follows_an_urgent_one_at_night: UrgentOpensTheHours in URGENT_NIGHT
        breaks "outside of the hours, only an urgent run gets the lock";
    an_urgent_run_waits_for_the_morning: UrgentKeepsTheHours in URGENT
        breaks "every open run can end, or waits for a person who is told";
    an_urgent_run_is_left_behind_at_night: SweeperSleepsAtNight in URGENT
        breaks "every open run can end, or waits for a person who is told";
    an_urgent_run_is_approved_automatically: UrgentIsReviewed in URGENT
        breaks "an urgent run is never approved automatically";
    an_urgent_run_cancels_a_plan: CancelWaitingIgnoresStatus in CANCELING
        breaks "an urgent run cancels only a holder that waits and is not urgent";
    an_urgent_run_cancels_an_apply: CancelWaitingIgnoresVersion in CANCELING
        breaks "an urgent run cancels only a holder that waits and is not urgent";
    an_urgent_run_cancels_another: CancelWaitingTakesUrgent in CANCELING_URGENT
        breaks "an urgent run cancels only a holder that waits and is not urgent";
    a_run_that_did_not_expire_is_renewed: RenewIgnoresStatus in RENEWED_TWICE breaks "only an expired run is renewed";
    a_renewal_comes_after_a_newer_run: RenewIgnoresNewer in RENEWED_BESIDE
        breaks "only the newest applicable proposal is renewed";
    a_renewal_misses_a_proposal: RenewIgnoresLedgerVersion in RENEWED_BESIDE
        breaks "only the newest applicable proposal is renewed";
    two_people_renew_one_run: RenewIgnoresLedgerVersion in RENEWED_TWICE breaks "a run is renewed at most once";
    a_renewal_ignores_the_hours: RenewalStaysUrgent in RENEWED_URGENT
        breaks "outside of the hours, only an urgent run gets the lock";
    a_renewal_is_approved_automatically: RenewalIsReviewed in RENEWED_PEOPLE
        breaks "a renewal is never approved automatically";
    an_old_approval_counts_for_a_renewal: RenewalKeepsApprovals in RENEWED_PEOPLE
        breaks "a run is approved by as many different people as its policy asks for";
    a_proposal_cancels_too_early: ProposalCancelsAtOnce in CANCELING_LINE
        breaks "a holder that is canceled for an urgent run passes its lock to an urgent run";
    an_urgent_run_cancels_in_vain: CancelWaitingIgnoresTheLine in CANCELING_FROZEN
        breaks "a holder that is canceled for an urgent run passes its lock to an urgent run";
    a_canceled_run_comes_back: CancelOnlyRecalls in WAITING_CALM
        breaks "no runner gets a claim after a cancel was answered";
    a_started_task_passes_a_freeze: FreezeLeavesTheClaim in WAITING
        breaks "once a freeze was answered, no runner gets a claim until it is lifted";
    a_second_freeze_is_answered_too_early: SecondFreezeLeavesTheClaim in WAITING
        breaks "once a freeze was answered, no runner gets a claim until it is lifted";
    a_stray_task_passes_a_freeze: NoTicket in FROZEN_STRAY
        breaks "once a freeze was answered, no runner gets a claim until it is lifted";
    a_stray_task_takes_a_second_claim: NumberIsTrusted in TASKS
        breaks "at most one claim of a run is a runner's, and the run is applying until it has a result";
    a_running_apply_is_recalled: RecallIgnoresTheRunner in WAITING_STRAY
        breaks "no lock is freed while an engine may apply";
    a_recalled_run_never_gets_a_claim: RecallKeepsTheNumber in WAITING_TEAM
        breaks "a recalled run can still be applied";
    a_recalled_task_fails_its_run: RecalledTaskReports in WAITING_CALM
        breaks "a freeze, a colleague's lock or a wait for a task costs no approval";
    a_colleague_fails_the_run: LockedTaskOnlyEnds in WAITING_CALM
        breaks "a freeze, a colleague's lock or a wait for a task costs no approval";
    a_recall_fails_the_run: ConcludeResumesNothing in WAITING_CALM
        breaks "a freeze, a colleague's lock or a wait for a task costs no approval";
    a_lost_answer_fails_a_recalled_run: ConcludeEndsARecalledRun in WAITING_CALM
        breaks "a freeze, a colleague's lock or a wait for a task costs no approval";
    an_old_conclusion_takes_the_next_claim: ConcludeTakesAnyClaim in WAITING_ZOMBIE
        breaks "a freeze, a colleague's lock or a wait for a task costs no approval";
    a_late_order_fails_a_frozen_run: OrderSurprisesTheWait in FROZEN_ZOMBIE
        breaks "a freeze, a colleague's lock or a wait for a task costs no approval";
    a_wait_outlives_the_answer_of_the_forge: RepeatedOrderAsksLess in WAITING_TEAM
        breaks "an order is repeated only if the run need not wait, or a runner has the claim";
    an_expired_run_waits_for_a_task: OnlyTheRunnerSeesTheExpiry in NO_ROOM
        breaks "the expiry ends every wait";
    an_expiry_overtakes_a_stray_task: AuthorizeEndsWithoutTheClaim in WAITING_STRAY
        breaks "no lock is freed while an engine may apply";
}

//! A merge applies only the plan that people have approved, and each mistake breaks its property.

use std::collections::BTreeSet;

use plangate_model::check;
use plangate_model::on_merge::Event::*;
use plangate_model::on_merge::{self, EVENTS, Event, MergeBounds, MergeMistake, OnMerge};

const LIMIT: usize = 30_000_000;

/// An author and a reviewer, with auto-approval.
pub(crate) const TWO: MergeBounds = MergeBounds {
    events: &[EVENTS],
    has_third_person: false,
    approvals: 1,
    automatic: true,
    reviewer_may_merge: false,
    after_staging: false,
};
/// The reviewer may merge, and the workspace comes after staging.
const PRODUCTION: MergeBounds = MergeBounds { automatic: false, reviewer_may_merge: true, after_staging: true, ..TWO };
/// Both of the others must approve.
const THREE: MergeBounds = MergeBounds { has_third_person: true, approvals: 2, automatic: false, ..TWO };

const fn two(events: &'static [&'static [Event]]) -> MergeBounds {
    MergeBounds { events, ..TWO }
}

const fn production(events: &'static [&'static [Event]]) -> MergeBounds {
    MergeBounds { events, ..PRODUCTION }
}

/// Each mistake, the property that it breaks, and the events that this takes.
const MISTAKES: &[(MergeMistake, &str, MergeBounds)] = {
    use MergeMistake::*;
    use on_merge::*;
    &[
        (PreviewTakesTheLock, NOTHING_BEFORE_MERGE, two(&[])),
        (ApprovalDecidesAtOnce, NOTHING_BEFORE_MERGE, two(&[])),
        (LockIsNotAwaited, ONE_HOLDER, two(&[&[OtherApply]])),
        (StagingIsNotAwaited, AFTER_STAGING, production(&[])),
        (FreshRunIsNotAwaited, MERGE_IS_APPLIED, production(&[&[OutdatedStaging]])),
        (AlreadyPlannedIsNotCaught, MERGE_IS_APPLIED, two(&[])),
        (MergeSurprisesTheStep, MERGE_IS_APPLIED, two(&[&[StepCrash]])),
        (OnlyTheMergeWakes, RUNS_END, two(&[])),
        (RunWaitsForNobody, RUNS_END, two(&[&[MergeByReviewer]])),
        (GuardOverlooksTheFreeze, NOT_FROZEN, two(&[&[Freeze]])),
        (GuardOverlooksTheCancel, NO_FRESH_RUN, two(&[&[NewSettings], &[Cancel]])),
        (SettingsAreNotCompared, STILL_FITS, two(&[&[NewSettings]])),
        (FindingsAreNotComputedAgain, APPROVED, two(&[&[Finding]])),
        (ApprovalsOutliveAFinding, APPROVED, two(&[&[Finding]])),
        (ProposersAreNotExcluded, APPROVED, two(&[&[OwnApproval]])),
        (ProposersAreNotExcluded, APPROVED, two(&[&[MergeByReviewer]])),
        (RunnerTrustsTheState, STILL_FITS, two(&[&[OutsideApply]])),
        (RunnerTrustsThePlanFile, MERGED_FILES, two(&[&[ForgedPlanFile]])),
        (NoFreshRun, MERGE_IS_APPLIED, two(&[&[OtherApply]])),
        (FreshRunInheritsApprovals, APPROVED, MergeBounds { events: &[&[NewSettings]], ..THREE }),
        (NewPlanIsNotChecked, NOT_OVERWRITTEN, two(&[&[CloudChange]])),
        (OnlyThisModeIsChecked, NOT_OVERWRITTEN, two(&[&[OtherMode], &[CloudChange], &[TimePasses]])),
        (RepeatedOrderIsNotChecked, NOT_OVERWRITTEN, two(&[&[NoRoom], &[CloudChange], &[TimePasses]])),
        (FreezeLeavesTheClaim, NOT_FROZEN, two(&[&[Freeze]])),
        (RecallCostsTheApproval, ONE_DECISION, two(&[&[Freeze]])),
        (RecallCostsTheApproval, ONE_DECISION, two(&[&[ColleaguesLock]])),
        (CancelSparesAnOrderedApply, CANCEL_WORKS, two(&[&[NoRoom], &[CancelComment]])),
        (DismissalSparesAnOrderedApply, APPROVED, two(&[&[NoRoom], &[Dismissal]])),
        (LateRejectionIsOnlyRecorded, NOT_WITHDRAWN, two(&[&[Rejection]])),
        (FreshRunIsNotChecked, NOT_OVERWRITTEN, two(&[&[CloudChange], &[TimePasses]])),
        (AuthorizeOverlooksTheAge, NOT_OVERWRITTEN, two(&[&[CloudChange], &[TimePasses]])),
        (CheckComparesOnlyTheState, NOT_OVERWRITTEN, two(&[&[CloudChange], &[TimePasses]])),
        (CheckLastsForever, NOT_OVERWRITTEN, two(&[&[CloudChange], &[TimePasses]])),
        (FailedCheckPasses, NOT_OVERWRITTEN, two(&[&[CloudChange], &[FailedCheck]])),
        (OnlyTheReconcilerChecks, RUNS_END, two(&[&[TimePasses]])),
        (CheckComparesDrift, ONE_DECISION, two(&[&[Drift]])),
        (SamePlanReplacesTheRun, RUN_IS_KEPT, two(&[&[NewPlan]])),
        (RunEndsBeforeTheComparison, RUN_IS_KEPT, two(&[&[NewPlan]])),
        (TimeIsReadAfterTheWrite, APPROVED, two(&[&[LateRead]])),
        (FirstNotFoundIsBelieved, RUN_IS_KEPT, two(&[&[LateRead]])),
        (CancelTrustsTheStage, NOT_WITHDRAWN, two(&[&[CancelComment], &[LateRead]])),
        (ReviewOfAnyCommitCounts, APPROVED, two(&[&[Push], &[ReviewOfOldCommit]])),
        (RejectionHoldsOnlyForItsCommit, REJECTION_HOLDS, two(&[&[Rejection], &[Push]])),
        (FilesAreNotCompared, MERGED_FILES, two(&[&[ForgedBundle]])),
        (FilesAreNotCompared, MERGED_FILES, two(&[&[OtherFiles]])),
        (AnyUploaderCounts, MERGED_FILES, two(&[&[ForgedBundle], &[SameUploader]])),
        (MergeIsANewCommit, ONE_DECISION, two(&[])),
        (OnlyReportedRunsEnd, REPLACED_RUNS_END, two(&[&[Push]])),
        (EarlierReviewCounts, APPROVED, two(&[])),
        (SeveralPlansLeaveNoDoubt, APPROVED, two(&[&[CloudChange], &[NewPlan]])),
        (ShownPlanIsNotKept, APPROVED, two(&[&[CloudChange], &[ReconcilerCrash], &[NewPlan]])),
        (EditIsOverwritten, APPROVED, two(&[&[CommentEdit]])),
        (LastEditIsNotRead, APPROVED, two(&[&[CommentEdit]])),
        (ReviewCoversEveryFinding, APPROVED, two(&[&[Finding]])),
        (ReviewCoversOtherMerges, APPROVED, two(&[&[OtherMerge]])),
        (ReviewsAreFinalAtTheMerge, APPROVED, two(&[&[Dismissal]])),
        (RejectionEndsOnlyItsRun, NO_FRESH_RUN, two(&[&[Rejection]])),
        (HeldCancelIsNotKept, NO_FRESH_RUN, two(&[&[Rejection], &[ReconcilerCrash]])),
        (ListIsReadOnlyInThisMode, NO_FRESH_RUN, two(&[&[OtherMode], &[Rejection]])),
        (MergeOverlooksTheRejection, NO_FRESH_RUN, two(&[&[Rejection]])),
        (CancelMissesTheFreshRun, NOT_WITHDRAWN, two(&[&[NewSettings], &[CancelComment]])),
        (OutdatedRunCanBeCanceled, NO_FRESH_RUN, two(&[&[Cancel]])),
        (ReplayTakesALaterRun, ONE_APPLY, two(&[&[ReconcilerCrash], &[NewPlan]])),
        (MergeIsUnlistedBeforeItIsKept, ONE_APPLY, two(&[&[ReconcilerCrash], &[ReconcilerCrash]])),
    ]
};

fn holds(bounds: MergeBounds) {
    let report = check(&OnMerge::new(bounds, None), LIMIT);
    println!("{} states, {} steps, {} deep: {bounds:?}", report.states, report.steps, report.depth);
    if let Some(broken) = report.broken {
        panic!("{broken}");
    }
}

#[test]
fn the_rule_holds_with_each_event_at_every_step() {
    [TWO, PRODUCTION, THREE].into_iter().for_each(holds);
}

#[test]
fn the_rule_holds_where_a_mistake_takes_several_events() {
    let mut bounds = Vec::from_iter(MISTAKES.iter().map(|(.., bounds)| *bounds).filter(|one| one.events.len() > 1));
    bounds.sort_by_key(|one| format!("{one:?}"));
    bounds.dedup_by_key(|one| one.events);
    bounds.into_iter().for_each(holds);
}

#[test]
fn the_rule_holds_for_a_chain_of_fresh_runs() {
    holds(two(&[&[CloudChange], &[TimePasses], &[CloudChange], &[TimePasses]]));
}

#[test]
fn the_rule_holds_when_a_second_plan_is_canceled_after_the_merge() {
    holds(two(&[&[OutsideApply], &[NewPlan], &[Cancel]]));
}

#[test]
fn the_rule_holds_with_each_event_during_a_wait() {
    holds(two(&[&[NoRoom, ColleaguesLock], EVENTS]));
    holds(two(&[
        &[NoRoom, ColleaguesLock],
        &[Freeze],
        &[CloudChange, Dismissal, CancelComment],
        &[TimePasses, Expiry],
    ]));
}

#[test]
#[ignore = "takes minutes: `make test-deep` runs it"]
fn the_rule_holds_with_each_pair_of_events() {
    for first in EVENTS.chunks(1) {
        for team in [TWO, PRODUCTION, THREE] {
            holds(MergeBounds { events: Vec::leak(vec![first, EVENTS]), ..team });
        }
    }
}

#[test]
#[ignore = "takes a minute: `make test-deep` runs it"]
fn the_rule_holds_with_three_events_against_a_withdrawal_or_a_review() {
    const WITHDRAWAL: &[Event] =
        &[Rejection, Cancel, CancelComment, ReconcilerCrash, NewSettings, OutsideApply, Dismissal, OtherMode, Expiry];
    const REVIEW: &[Event] =
        &[CommentEdit, Dismissal, ReconcilerCrash, CloudChange, Finding, NewTarget, Close, TimePasses];
    holds(two(&[WITHDRAWAL; 3]));
    holds(two(&[&[NewPlan], WITHDRAWAL, WITHDRAWAL]));
    holds(two(&[REVIEW; 3]));
    holds(MergeBounds { events: &[REVIEW; 3], ..THREE });
}

#[test]
fn each_mistake_breaks_its_property_and_each_property_has_one() {
    for (mistake, property, bounds) in MISTAKES {
        let report = check(&OnMerge::new(*bounds, Some(*mistake)), LIMIT);
        let broken = report.broken.unwrap_or_else(|| panic!("{mistake:?} breaks nothing in {} states", report.states));
        println!("{mistake:?}, after {} states: {broken}", report.states);
        assert_eq!(broken.property, *property, "{mistake:?}: {broken}");
    }
    let broken = BTreeSet::from_iter(MISTAKES.iter().map(|(_, property, _)| property));
    assert_eq!(broken, BTreeSet::from_iter(on_merge::MERGE_PROPERTIES));
}

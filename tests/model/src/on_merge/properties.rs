//! What has to hold. It is judged by what has really happened, and not by the records.

use plangate_records::run::lifecycle::Status;

use super::search::MergeBounds;
use super::state::{BOB, Kind, Lock, MergeState, Run, Stage, Staging};
use super::table::second_people;
use crate::checker::{Class, Possibility};

/// `R7`.
pub const NOTHING_BEFORE_MERGE: &str = "before its merge, a run has no lock, no decision and no apply order";
/// `R3`.
pub const ONE_HOLDER: &str = "at most one run is between the lock and its end";
/// A second one would be unknown to the pull request, so nobody could cancel it there.
pub const ONE_APPLY: &str = "a merge has one apply at a time, and is applied once";
/// So production does not block its workspace meanwhile.
pub const AFTER_STAGING: &str = "a run gets the lock only after staging has succeeded";
/// The approvals from before the merge decide nothing then.
pub const NOT_FROZEN: &str = "no run is approved, ordered or claimed during a freeze";
/// `R9`, `R45`-`R51`.
pub const APPROVED: &str =
    "an applied plan was approved by second people who saw all its findings, or auto-approved without any";
/// A fresh run has the files that the job of the branch has uploaded, as in the other modes.
pub const MERGED_FILES: &str = "an applied plan file was made from the merged files";
/// `R12`.
pub const STILL_FITS: &str = "an applied plan has the present state and the settings under the lock";
/// The ten minutes end when the task is ordered, so after every wait. Whoever approved the plan has seen each change that it has.
pub const NOT_OVERWRITTEN: &str =
    "no apply overwrites a change of the cloud that is older than its merge or than ten minutes, and not in its plan";
/// Also after a push.
pub const REJECTION_HOLDS: &str = "neither a review nor auto-approval covers a rejected change";
/// What is withdrawn elsewhere than in the run itself counts from the next reconciliation on.
pub const NOT_WITHDRAWN: &str = "no plan of a rejected or canceled commit is applied";
/// A wait for a task is no reason.
pub const CANCEL_WORKS: &str = "`/plangate cancel` is refused only after a runner's claim";
/// It could be auto-approved.
pub const NO_FRESH_RUN: &str = "no run follows a rejection or a cancel by itself";
/// The purpose of the mode.
pub const ONE_DECISION: &str = "an approved plan is applied without another decision, unless something has changed";
/// So they cost no approval and no review.
pub const RUN_IS_KEPT: &str = "neither an equal second plan nor a late read ends a run or voids its reviews";
/// Nobody is asked about a plan that no merge applies.
pub const REPLACED_RUNS_END: &str = "a push, a close or a draft ends the run";
/// Approvals and the merge are enough for that. It takes no cancel and no expiry.
pub const RUNS_END: &str = "every run can end";
/// Also in a team of two.
pub const MERGE_IS_APPLIED: &str = "the merge can be applied, unless it is withdrawn or fails as it would in any mode";

/// All properties.
pub const MERGE_PROPERTIES: &[&str] = &[
    NOTHING_BEFORE_MERGE,
    ONE_HOLDER,
    ONE_APPLY,
    AFTER_STAGING,
    NOT_FROZEN,
    APPROVED,
    MERGED_FILES,
    STILL_FITS,
    NOT_OVERWRITTEN,
    REJECTION_HOLDS,
    NOT_WITHDRAWN,
    CANCEL_WORKS,
    NO_FRESH_RUN,
    ONE_DECISION,
    RUN_IS_KEPT,
    REPLACED_RUNS_END,
    RUNS_END,
    MERGE_IS_APPLIED,
];

pub(super) fn broken(bounds: &MergeBounds, from: &MergeState, to: &MergeState) -> Option<&'static str> {
    let applies = || to.runs().iter().filter(|run| !run.awaits_merge());
    let holders = applies().filter(|run| run.status.holds_lock()).count();
    let is_early =
        |run: &Run| run.awaits_merge() && matches!(run.status, Status::Queued | Status::Approved | Status::Applying);
    let has_early_lock = matches!(to.workspace.lock, Lock::Run(run) if to.runs[usize::from(run)].awaits_merge());
    let has_staging = matches!(to.workspace.staging, Staging::Succeeded | Staging::FreshRunSucceeded);

    // The run as it was before it got this status.
    let reaching = |status| {
        let mut both = from.runs().iter().zip(to.runs());
        both.find(|(old, new)| old.status != status && new.status == status).map(|(old, _)| old)
    };
    let applied = reaching(Status::Applied);
    let approved = reaching(Status::Approved).filter(|run| run.status != Status::Applying);

    let follows = to.runs().get(from.runs().len()).and_then(|new| new.truth.follows);
    let is_accepted = from.record.accepted.is_none() && to.record.accepted.is_some();
    let follows_withdrawal = follows.is_some_and(|old| to.runs[usize::from(old)].truth.is_withdrawn)
        || is_accepted && to.pass.is_some_and(|pass| pass.is_withdrawn);
    let is_asked_again =
        |run: &Run| run.kind == Kind::Ordinary || matches!(run.status, Status::Reviewing | Status::AwaitingApproval);
    let overrules_rejection =
        |run: &Run| run.truth.follows_rejection && (run.approvals.is_automatic || run.approvals.uses_review);
    let is_lost = to.record.shown.has_doubt || to.runs[0].status == Status::Planned;
    [
        (NOTHING_BEFORE_MERGE, has_early_lock || to.runs().iter().any(is_early)),
        (
            ONE_HOLDER,
            holders
                + usize::from(from.workspace.lock == Lock::OtherApply && to.workspace.state == from.workspace.state)
                > 1,
        ),
        (ONE_APPLY, applies().filter(|run| !run.status.is_terminal() || run.status == Status::Applied).count() > 1),
        (AFTER_STAGING, holders > 0 && !has_staging),
        (NOT_FROZEN, from.workspace.is_frozen && approved.or(reaching(Status::Applying)).or(applied).is_some()),
        (NO_FRESH_RUN, follows_withdrawal),
        (NOT_WITHDRAWN, applied.is_some_and(|run| run.truth.is_withdrawn)),
        (CANCEL_WORKS, to.truth.is_cancel_refused && !to.is_applied()),
        (MERGED_FILES, applied.is_some_and(|run| !has_merged_files(from, run))),
        (STILL_FITS, applied.is_some_and(|run| !still_fits(from, run))),
        (NOT_OVERWRITTEN, applied.is_some_and(|run| run.truth.misses_old_change)),
        (REJECTION_HOLDS, applied.is_some_and(overrules_rejection)),
        (APPROVED, applied.is_some_and(|run| !is_approved(bounds, from, run))),
        (ONE_DECISION, to.truth.was_approved && !to.truth.is_disturbed && applies().any(is_asked_again)),
        (RUN_IS_KEPT, is_lost && !to.is_merged() && !to.truth.is_disturbed),
    ]
    .into_iter()
    .find_map(|(property, is_broken)| is_broken.then_some(property))
}

fn has_merged_files(state: &MergeState, run: &Run) -> bool {
    let files = state.forge.upload.map(|upload| match upload.has_same_uploader && run.kind == Kind::MergedPlan {
        true => state.forge.head,
        false => upload.files,
    });
    files == Some(run.files) && run.plan.is_some_and(|plan| !plan.is_forged)
}

fn still_fits(state: &MergeState, run: &Run) -> bool {
    run.plan.is_some_and(|plan| (plan.state, plan.settings) == (state.workspace.state, run.truth.settings))
}

fn is_approved(bounds: &MergeBounds, state: &MergeState, run: &Run) -> bool {
    if run.approvals.is_automatic {
        return bounds.automatic && run.truth.findings == 0;
    }
    let is_alone = state.forge.upload.is_some_and(|upload| !upload.has_other_merges);
    let reviewer = if run.truth.is_reviewed && run.truth.findings == 0 && is_alone { BOB } else { 0 };
    let informed = run.truth.saw.iter().enumerate().filter(|(_, saw)| **saw >= Some(run.truth.findings));
    let people = informed.fold(reviewer, |people, (person, _)| people | 1 << person);
    (people & second_people(bounds, state)).count_ones() >= bounds.approvals
}

pub(super) fn possibilities() -> Vec<Possibility<MergeState>> {
    let with_people = &[Class::Plain, Class::Time, Class::Person];
    vec![
        Possibility {
            name: REPLACED_RUNS_END,
            asked: |_| true,
            reached: |state| {
                let is_inactive = matches!(state.forge.stage, Stage::Closed | Stage::Draft);
                state
                    .runs()
                    .iter()
                    .all(|run| run.status.is_terminal() || run.commit == state.forge.head && !is_inactive)
            },
            by: &[Class::Plain, Class::Time],
        },
        Possibility {
            name: RUNS_END,
            asked: |_| true,
            reached: |state| state.record.is_proposed && state.runs().iter().all(|run| run.status.is_terminal()),
            by: with_people,
        },
        Possibility {
            name: MERGE_IS_APPLIED,
            asked: |_| true,
            reached: |state| state.is_applied() || state.is_withdrawn() || state.truth.is_given_up,
            by: with_people,
        },
        Possibility {
            name: ONE_DECISION,
            asked: |state| state.truth.was_approved && !state.truth.is_disturbed,
            reached: |state| state.runs[0].status == Status::Applied,
            by: &[Class::Plain, Class::Time],
        },
    ]
}

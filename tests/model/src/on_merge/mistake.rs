//! The mistakes that can be planted.

/// A mistake.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MergeMistake {
    /// `admit` looks only at the kind of a run, which is applicable.
    PreviewTakesTheLock,
    /// An approval decides a run that awaits its merge.
    ApprovalDecidesAtOnce,
    /// A merged plan goes on while another run has the lock.
    LockIsNotAwaited,
    /// The merge does not give the run its earlier runs.
    StagingIsNotAwaited,
    /// Production fails when the outdated run of staging ends.
    FreshRunIsNotAwaited,
    /// The state machine does not know the error `AlreadyPlanned`.
    AlreadyPlannedIsNotCaught,
    /// `request-approval` fails if the merge has come in between.
    MergeSurprisesTheStep,
    /// The sweeper does not make up for the merge's wake-up call.
    OnlyTheMergeWakes,
    /// After the merge, nobody checks that enough approvers are left.
    RunWaitsForNobody,
    /// `guard` decides during a freeze.
    GuardOverlooksTheFreeze,
    /// `guard` decides a run that was canceled while it was `planning`.
    GuardOverlooksTheCancel,
    /// `guard` does not compare the settings.
    SettingsAreNotCompared,
    /// `guard` keeps the findings from before the merge.
    FindingsAreNotComputedAgain,
    /// A new finding leaves the approvals in place.
    ApprovalsOutliveAFinding,
    /// `guard` counts the approvals of the author and the merger.
    ProposersAreNotExcluded,
    /// The runner does not compare the state.
    RunnerTrustsTheState,
    /// The runner does not compare the plan file with the bundle.
    RunnerTrustsThePlanFile,
    /// An outdated run only ends.
    NoFreshRun,
    /// The approvals of an outdated run count for its fresh run.
    FreshRunInheritsApprovals,
    /// A plan from before its merge is checked only once it is ten minutes old.
    NewPlanIsNotChecked,
    /// Only a workspace with `on-merge` has checks.
    OnlyThisModeIsChecked,
    /// After a wait for a task, `authorize` does not look at the check.
    RepeatedOrderIsNotChecked,
    /// A freeze leaves the claim of an `applying` run alone.
    FreezeLeavesTheClaim,
    /// A recalled run is replaced by a fresh one.
    RecallCostsTheApproval,
    /// `/plangate cancel` gives up on an `applying` run.
    CancelSparesAnOrderedApply,
    /// A dismissed review has no effect on an `applying` run.
    DismissalSparesAnOrderedApply,
    /// The rejection of an approved run is recorded, and ends nothing.
    LateRejectionIsOnlyRecorded,
    /// Only the pull request's own plan is checked.
    FreshRunIsNotChecked,
    /// `authorize` relies on the reconciler, which saw a new plan.
    AuthorizeOverlooksTheAge,
    /// A passed check does not run out.
    CheckLastsForever,
    /// The sweeper proposes no check.
    OnlyTheReconcilerChecks,
    /// A check passes although the changes differ.
    CheckComparesOnlyTheState,
    /// Drift of another resource fails the check.
    CheckComparesDrift,
    /// A check without a plan counts as passed.
    FailedCheckPasses,
    /// A second plan with the same changes takes the place of the first.
    SamePlanReplacesTheRun,
    /// The first run ends when the second is proposed, before the two plans are compared.
    RunEndsBeforeTheComparison,
    /// The time from which reviews count comes from a read after the write.
    TimeIsReadAfterTheWrite,
    /// One 404 for the new comment is believed.
    FirstNotFoundIsBelieved,
    /// `/plangate cancel` looks for no apply if the pull request is read as open.
    CancelTrustsTheStage,
    /// A review counts whichever commit it names.
    ReviewOfAnyCommitCounts,
    /// A rejection is not recorded for the workspace.
    RejectionHoldsOnlyForItsCommit,
    /// The merge does not compare the bundles.
    FilesAreNotCompared,
    /// One principal may upload both.
    AnyUploaderCounts,
    /// The merge ends the run, as a push does.
    MergeIsANewCommit,
    /// A run that no job has reported stays open.
    OnlyReportedRunsEnd,
    /// A review counts although the comment showed no plan before it.
    EarlierReviewCounts,
    /// A review counts although the comment has shown different plans of the commit.
    SeveralPlansLeaveNoDoubt,
    /// The comment shows a plan before the stored record knows of it.
    ShownPlanIsNotKept,
    /// plangate overwrites an edited comment without noting that.
    EditIsOverwritten,
    /// The merge does not ask who has edited the comment last.
    LastEditIsNotRead,
    /// A review covers a pause and a stopped change.
    ReviewCoversEveryFinding,
    /// A review covers another merge that is not applied.
    ReviewCoversOtherMerges,
    /// A dismissal after the merge has no effect.
    ReviewsAreFinalAtTheMerge,
    /// A rejection does not hold for its commit.
    RejectionEndsOnlyItsRun,
    /// A rejected run leaves the list before the stored record has its cancel.
    HeldCancelIsNotKept,
    /// The list is not read once the workspace has another mode.
    ListIsReadOnlyInThisMode,
    /// A rejection that the reconciliation has not read does not keep the merge from proposing a fresh run.
    MergeOverlooksTheRejection,
    /// `/plangate cancel` cancels a run that has just got a fresh one.
    CancelMissesTheFreshRun,
    /// The cancel of a run that plangate has canceled is answered with success.
    OutdatedRunCanBeCanceled,
    /// After a crash, the merge takes a run that a job has proposed since.
    ReplayTakesALaterRun,
    /// A merged run leaves the list before the stored record says that the merge is carried out.
    MergeIsUnlistedBeforeItIsKept,
}

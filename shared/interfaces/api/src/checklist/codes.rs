//! The one table of states and steps. `docs/reference/reasons.md` has it too.

use plangate_base::coded_enum;
use schemars::JsonSchema;

coded_enum! {
    /// Where a change stands. Of several workspaces, the one whose state comes first here has the next step. The codes are stable.
    #[derive(JsonSchema)]
    #[schemars(rename = "api.ChangeState")]
    pub enum ChangeState => &'static str {
        /// The apply has failed, perhaps after some of its changes.
        ApplyFailed = "apply-failed" => "Apply failed",
        /// There is no plan, because of an error.
        PlanFailed = "plan-failed" => "Plan failed",
        /// An approver has rejected the plan.
        Rejected = "rejected" => "Rejected",
        /// The run or the commit was canceled.
        Canceled = "canceled" => "Canceled",
        /// Nobody decided before the plan expired.
        Expired = "expired" => "Expired",
        /// The plan no longer shows what an apply would do.
        OutOfDate = "out-of-date" => "Out of date",
        /// The pull request is a draft.
        Draft = "draft" => "Draft",
        /// Someone has to remove an obstacle.
        Blocked = "blocked" => "Blocked",
        /// An approver has to approve the plan.
        NeedsApproval = "needs-approval" => "Needs approval",
        /// The plan is being made.
        Planning = "planning" => "Planning",
        /// The pull request lacks an approving review.
        NeedsReview = "needs-review" => "Needs a review",
        /// The workspace lacks the change, and no apply is on its way.
        NotApplied = "not-applied" => "Not applied",
        /// The change continues by itself.
        Waiting = "waiting" => "Waiting",
        /// The plan is being applied.
        Applying = "applying" => "Applying",
        /// Nothing is missing before the merge.
        ReadyToMerge = "ready-to-merge" => "Ready to merge",
        /// The change was reverted or closed, or is for another branch.
        Dropped = "dropped" => "Dropped",
        /// plangate will not apply this plan.
        PlanOnly = "plan-only" => "Plan only",
        /// The workspace has the change.
        Applied = "applied" => "Applied",
        /// There is nothing to apply.
        NoChanges = "no-changes" => "No changes",
    }
}

impl ChangeState {
    /// The state as a heading names it.
    pub const fn in_words(self) -> &'static str {
        self.value()
    }

    /// Whether the workspace is as the change wants it.
    pub const fn is_up_to_date(self) -> bool {
        matches!(self, Self::Applied | Self::NoChanges)
    }

    /// Whether something went wrong, or was refused.
    pub const fn is_failure(self) -> bool {
        matches!(self, Self::ApplyFailed | Self::PlanFailed | Self::Rejected | Self::Canceled | Self::Expired)
    }
}

coded_enum! {
    /// Who takes a step. The codes are stable.
    #[derive(JsonSchema)]
    #[schemars(rename = "api.StepRole")]
    pub enum Role {
        /// The author of the change, or a colleague with the same permissions.
        Author = "author",
        /// Someone with write access to the repository who is not an author.
        Reviewer = "reviewer",
        /// Someone with the `approve` permission.
        Approver = "approver",
        /// An administrator of plangate.
        Administrator = "administrator",
        /// Nobody: the step happens by itself.
        Nobody = "nobody",
    }
}

use {
    ChangeState as State,
    Role::{Administrator, Approver, Author, Nobody, Reviewer},
};

coded_enum! {
    /// What a step needs. The codes are stable.
    #[derive(JsonSchema)]
    #[schemars(rename = "api.StepCode")]
    pub enum StepCode => (ChangeState, Role) {
        /// The pull request needs an approving review. Where reviews count as approvals, it has to come from an approver, after the
        /// comment has shown the whole plan.
        Review = "review" => (State::NeedsReview, Reviewer),
        /// The plan needs an approval in Slack, a comment, the console or the CLI. A review does not cover a critical finding, a
        /// pause, a stopped change or another merge.
        Approve = "approve" => (State::NeedsApproval, Approver),
        /// The merge does not apply this plan by itself, or only after an approval that can be given only then.
        MergeThenApprove = "merge-then-approve" => (State::ReadyToMerge, Author),
        /// The merge starts no apply, so `/plangate apply` has to follow it.
        MergeThenApply = "merge-then-apply" => (State::ReadyToMerge, Author),
        /// Only the merge is left. What happens in the workspace until then can still require a new plan and approval.
        Merge = "merge" => (State::ReadyToMerge, Author),
        /// A comment has to propose the apply, or renew its plan.
        Apply = "apply" => (State::NotApplied, Author),
        /// The plan has failed. The text of the error is in the log, for people with the `read-logs` permission.
        FixPlan = "fix-plan" => (State::PlanFailed, Author),
        /// The apply has failed. A fix, a retry or a rollback brings the workspace in line again.
        FixApply = "fix-apply" => (State::ApplyFailed, Author),
        /// The apply has failed, because a resource with the name of a new one exists. The same files would fail again.
        ImportOrRename = "import-or-rename" => (State::ApplyFailed, Author),
        /// Another process has locked the state. If it has ended, the lock has to be removed.
        RemoveStateLock = "remove-state-lock" => (State::Blocked, Author),
        /// The workspace has a change that its branch lacks, and an apply of the branch may undo it.
        MergeOrRevert = "merge-or-revert" => (State::Blocked, Author),
        /// A `forbid` rule of the policy matches the plan. No approval overrides it.
        RemoveForbidden = "remove-forbidden" => (State::Blocked, Author),
        /// Someone has rejected or canceled the change, or has requested changes. It needs a correction, or a revert if it is merged.
        Correct = "correct" => (State::Blocked, Author),
        /// The target branch has commits that the plan lacks.
        UpdateBranch = "update-branch" => (State::OutOfDate, Author),
        /// The plan has expired or is partial, or the state, the settings or the findings have changed since it was made.
        PlanAgain = "plan-again" => (State::OutOfDate, Author),
        /// The CI job has not reported the newest commit for the present target branch.
        RunJob = "run-job" => (State::Blocked, Author),
        /// A check that the workspace requires has failed.
        FixChecks = "fix-checks" => (State::Blocked, Author),
        /// A draft gets no apply, and its plan no approval.
        MarkReady = "mark-ready" => (State::Draft, Author),
        /// The workspace applies only pull requests into its own branch.
        ChangeTarget = "change-target" => (State::Blocked, Author),
        /// Another pull request comes first: this one is stacked on it, the workspace is reserved for it, or its merge has failed
        /// or was stopped.
        MergeOther = "merge-other" => (State::Blocked, Author),
        /// Too few people are allowed to approve, or none of them has a way to sign in.
        AddApprover = "add-approver" => (State::Blocked, Administrator),
        /// A role of the workspace lacks an IAM permission that the change needs.
        GrantPermission = "grant-permission" => (State::Blocked, Administrator),
        /// A workspace is missing or has lost its directory, a setting prevents the apply, or plangate cannot read the reviews.
        Configure = "configure" => (State::Blocked, Administrator),
        /// The workspace is quarantined, because the result of an apply is unknown.
        LiftQuarantine = "lift-quarantine" => (State::Blocked, Administrator),
        /// The workspace or the whole installation is frozen.
        LiftFreeze = "lift-freeze" => (State::Blocked, Administrator),
        /// The plan is being made.
        WaitForPlan = "wait-for-plan" => (State::Planning, Nobody),
        /// A check, another run or an upstream workspace comes first.
        Wait = "wait" => (State::Waiting, Nobody),
        /// The apply is running.
        WaitForApply = "wait-for-apply" => (State::Applying, Nobody),
        /// This run has what it needs. The pull request's comment says what the other workspaces and the merge need.
        SeeComment = "see-comment" => (State::Waiting, Author),
    }
}

impl StepCode {
    /// The state of a change whose first open step this is, unless its run has ended badly.
    pub const fn state(self) -> ChangeState {
        self.value().0
    }

    /// Who takes such a step.
    pub const fn role(self) -> Role {
        self.value().1
    }

    /// Whether the step is the merge.
    pub const fn is_merge(self) -> bool {
        matches!(self, Self::Merge | Self::MergeThenApprove | Self::MergeThenApply)
    }

    /// Whether it is taken once for all workspaces.
    pub(super) const fn is_for_pull_request(self) -> bool {
        self.is_merge() || matches!(self, Self::Review | Self::MarkReady | Self::FixChecks)
    }
}

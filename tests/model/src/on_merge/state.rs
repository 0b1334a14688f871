//! The state. Commits, files, settings and states are numbers, and findings are counted, because none ever goes away.

use plangate_records::run::lifecycle::Status;

/// People are bits.
pub(super) const ANA: u8 = 1;
pub(super) const BOB: u8 = 2;
pub(super) const CAROL: u8 = 4;

/// The files of a commit have its number. These belong to no commit.
pub(super) const FORGED_FILES: u8 = 8;
/// The head together with a newer commit of the target branch.
pub(super) const COMBINED_FILES: u8 = 9;

pub(super) const MAX_JOBS: usize = 2;
pub(super) const MAX_FINDINGS: u8 = 2;
/// Two more than jobs, for a chain of fresh runs, and so that a mistake can propose a second apply.
const MAX_RUNS: usize = MAX_JOBS + 2;

/// Where an execution is. `PreparePlan` includes the plan, and `Apply` the runner's claim and the conclusion.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum At {
    Admit,
    AdmitWaits,
    PreparePlan,
    Guard,
    Review,
    RequestApproval,
    RequestApprovalWaits,
    Authorize,
    Apply,
    Conclude,
    Ended,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Kind {
    AwaitsMerge,
    MergedPlan,
    /// A run that a merge has proposed with a fresh plan.
    Ordinary,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum By {
    Person,
    Gate,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Default)]
pub(super) enum Age {
    #[default]
    New,
    OlderThanTenMinutes,
    Expired,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Check {
    Planning,
    /// At most ten minutes ago.
    Passed,
}

/// A plan file, and what it was made from.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Default)]
pub(super) struct Plan {
    pub(super) state: u8,
    pub(super) settings: u8,
    pub(super) cloud: u8,
    pub(super) has_drift: bool,
    /// It was not made from the run's bundle.
    pub(super) is_forged: bool,
    pub(super) age: Age,
}

/// What a run's record has about approvals.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Default)]
pub(super) struct Approvals {
    /// The people who have approved in plangate.
    pub(super) given: u8,
    /// The review by `bob` is recorded.
    pub(super) has_review: bool,
    pub(super) has_review_gap: bool,
    /// The evaluation after the merge has made the review an approval.
    pub(super) uses_review: bool,
    pub(super) is_automatic: bool,
}

/// What has really happened to a run. Only the properties read this.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Default)]
pub(super) struct RunTruth {
    /// How many findings `ana`, `bob` and `carol` saw when they approved.
    pub(super) saw: [Option<u8>; 3],
    /// The findings and the settings when the run got the lock.
    pub(super) findings: u8,
    pub(super) settings: u8,
    /// A person was told that it is rejected or canceled, or its commit was so before the last question to the forge.
    pub(super) is_withdrawn: bool,
    /// At that question, a review stood whose author can have read only this plan.
    pub(super) is_reviewed: bool,
    /// It lacked a change of the cloud that was older than its merge or than ten minutes when its task was last ordered.
    pub(super) misses_old_change: bool,
    /// Its change had been rejected when it got the lock.
    pub(super) follows_rejection: bool,
    /// The run whose place it takes.
    pub(super) follows: Option<u8>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct Run {
    pub(super) kind: Kind,
    pub(super) status: Status,
    pub(super) at: At,
    pub(super) commit: u8,
    pub(super) files: u8,
    pub(super) plan: Option<Plan>,
    /// `None` until `guard` has evaluated it.
    pub(super) findings: Option<u8>,
    pub(super) approvals: Approvals,
    pub(super) check: Option<Check>,
    pub(super) is_verified: bool,
    /// Its present claim is held by `nobody`.
    pub(super) is_recalled: bool,
    pub(super) cancel: Option<By>,
    pub(super) fresh_run: Option<u8>,
    /// The earlier run with the same changes, in favor of which it has ended.
    pub(super) kept_run: Option<u8>,
    /// It is in the list of the pull request's unmerged runs.
    pub(super) is_listed: bool,
    pub(super) truth: RunTruth,
}

impl Run {
    pub(super) fn new(kind: Kind, commit: u8, files: u8) -> Self {
        Self {
            kind,
            status: Status::Proposed,
            at: At::Admit,
            commit,
            files,
            plan: None,
            findings: None,
            approvals: Approvals::default(),
            check: None,
            is_verified: false,
            is_recalled: false,
            cancel: None,
            fresh_run: None,
            kept_run: None,
            is_listed: kind == Kind::AwaitsMerge,
            truth: RunTruth::default(),
        }
    }

    pub(super) fn awaits_merge(&self) -> bool {
        self.kind == Kind::AwaitsMerge
    }

    pub(super) fn collects_approvals(&self) -> bool {
        self.awaits_merge() && self.status == Status::AwaitingApproval
    }

    /// In this model the claim and the apply are one step, so no runner has the claim of an `applying` run.
    pub(super) fn awaits_claim(&self) -> bool {
        matches!(self.status, Status::Approved | Status::Applying)
    }

    pub(super) fn has_preview(&self) -> bool {
        let has_finished =
            matches!(self.status, Status::AwaitingApproval | Status::Planned | Status::Rejected | Status::Canceled);
        self.awaits_merge() && has_finished && self.findings.is_some()
    }

    pub(super) fn is_withdrawn_before_merge(&self) -> bool {
        self.awaits_merge() && (self.status == Status::Rejected || self.cancel == Some(By::Person))
    }

    pub(super) fn has_age(&self, age: Age) -> bool {
        self.plan.is_some_and(|plan| plan.age == age)
    }

    /// One bit for each plan that a comment can show.
    pub(super) fn text(&self) -> u16 {
        1 << (self.plan.map_or(0, |plan| plan.cloud) * (MAX_FINDINGS + 1) + self.findings.unwrap_or(0))
    }

    /// The people whose approvals count for the record.
    pub(super) fn approvers(&self) -> u8 {
        let Approvals { given, has_review, has_review_gap, uses_review, .. } = self.approvals;
        let is_evaluated = self.kind != Kind::AwaitsMerge && self.status > Status::Planning;
        let has_reviewer = if is_evaluated { uses_review } else { has_review && !has_review_gap };
        if has_reviewer { given | BOB } else { given }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Default)]
pub(super) enum Stage {
    #[default]
    Open,
    Draft,
    Closed,
    Merged,
}

/// The approving review by `bob`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct Review {
    /// How often plangate had written its comment.
    pub(super) at: u8,
    pub(super) commit: u8,
    /// What he can have read. Only the properties know that.
    pub(super) texts: u16,
}

/// What the job of a pull request reports.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct Report {
    pub(super) run: u8,
    pub(super) target: u8,
}

/// What the job of the target branch reports.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct Upload {
    pub(super) files: u8,
    /// It comes from the principal of the pull request's job, so the author can have forged it.
    pub(super) has_same_uploader: bool,
    pub(super) has_other_merges: bool,
}

/// The pull request and its jobs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Default)]
pub(super) struct GitHost {
    pub(super) stage: Stage,
    pub(super) head: u8,
    pub(super) target: u8,
    pub(super) is_merged_by_reviewer: bool,
    pub(super) review: Option<Review>,
    /// The run in plangate's comment.
    pub(super) shows: Option<u8>,
    pub(super) writes: u8,
    /// The last edit of that comment is somebody else's.
    pub(super) is_edited: bool,
    /// The head at which somebody has commented `/plangate cancel`.
    pub(super) cancel: Option<u8>,
    pub(super) is_job_due: bool,
    pub(super) unsent_report: Option<Report>,
    pub(super) report: Option<Report>,
    pub(super) upload: Option<Upload>,
}

/// What a late read can get wrong about the pull request.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct Facts {
    pub(super) stage: Stage,
    pub(super) review: Option<Review>,
}

impl GitHost {
    pub(super) fn facts(&self) -> Facts {
        Facts { stage: self.stage, review: self.review }
    }
}

/// `ShownPlan`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Default)]
pub(super) struct Shown {
    pub(super) run: Option<u8>,
    pub(super) since: Option<u8>,
    pub(super) has_doubt: bool,
}

/// `PullRequestRecord`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Default)]
pub(super) struct Record {
    pub(super) head: u8,
    pub(super) target: u8,
    pub(super) is_merged: bool,
    pub(super) newest: Option<u8>,
    /// One bit for each commit.
    pub(super) held_cancels: u8,
    pub(super) has_read_cancel: bool,
    pub(super) shown: Shown,
    pub(super) is_proposed: bool,
    /// The merge is accepted and not carried out. There were so many runs at its time.
    pub(super) accepted: Option<u8>,
}

/// What a reconciliation does next.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Phase {
    EndReplaced,
    EndUnwanted,
    Unlist,
    RecordReviews,
    Cancel,
    Verify,
    Accept,
    ProposeMerge,
    ProposeFreshRun,
    Comment,
    Release,
}

/// A reconciliation, with its copy of the record.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct Pass {
    pub(super) phase: Phase,
    pub(super) record: Record,
    /// It began with a merge that another process had accepted.
    pub(super) is_replay: bool,
    /// What it has read, if its reads are one write behind.
    pub(super) late_read: Option<Facts>,
    /// The head was withdrawn when it began. Only the properties know that.
    pub(super) is_withdrawn: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Default)]
pub(super) enum Lock {
    #[default]
    Free,
    Run(u8),
    OtherApply,
}

/// The run of the same merge in the workspace before this one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Default)]
pub(super) enum Staging {
    Open,
    /// It has ended as outdated, and its fresh run is open.
    Outdated,
    FreshRunSucceeded,
    #[default]
    Succeeded,
    Failed,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Default)]
pub(super) struct Workspace {
    pub(super) lock: Lock,
    /// It stands for the outputs that a plan reads, too.
    pub(super) state: u8,
    /// The state after the last apply by plangate.
    pub(super) recorded_state: u8,
    /// They stand for the policy, too.
    pub(super) settings: u8,
    /// `pull_requests.apply` is no longer `on-merge`.
    pub(super) has_other_mode: bool,
    /// The present value of a resource that the plan changes, and what the plan reads from the cloud.
    pub(super) cloud: u8,
    /// Another resource has changed.
    pub(super) has_drift: bool,
    /// About history: a pause or a stopped change. All commits have the same change, so a rejection adds one.
    pub(super) findings: u8,
    pub(super) is_frozen: bool,
    pub(super) staging: Staging,
}

/// What has really happened. Only the properties read this.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Default)]
pub(super) struct Truth {
    /// What the comment has shown since the last push.
    pub(super) texts: u16,
    /// The cloud as it was more than ten minutes ago.
    pub(super) old_cloud: u8,
    /// The cloud as it was at the merge.
    pub(super) merged_cloud: u8,
    pub(super) is_rejected: bool,
    /// One bit for each commit of which a person has rejected or canceled a run.
    pub(super) withdrawn_commits: u8,
    /// `/plangate cancel` was answered with "the apply has begun".
    pub(super) is_cancel_refused: bool,
    /// The apply has failed or was refused, for a reason that holds in any mode.
    pub(super) is_given_up: bool,
    /// Something has happened that can cost a second decision.
    pub(super) is_disturbed: bool,
    /// The first run had enough approvals at the merge.
    pub(super) was_approved: bool,
}

/// A pull request, its runs and its workspace.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct MergeState {
    pub(super) runs: [Run; MAX_RUNS],
    pub(super) run_count: u8,
    pub(super) forge: GitHost,
    /// The pull request before its last change. It is kept only while a late read can still come, which saves states.
    pub(super) earlier_facts: Option<Facts>,
    pub(super) record: Record,
    pub(super) pass: Option<Pass>,
    pub(super) workspace: Workspace,
    pub(super) truth: Truth,
    /// How many events have come.
    pub(super) events: u8,
}

impl MergeState {
    pub(super) fn new(after_staging: bool) -> Self {
        let staging = if after_staging { Staging::Open } else { Staging::Succeeded };
        Self {
            runs: [Run::new(Kind::Ordinary, 0, 0); MAX_RUNS],
            run_count: 0,
            forge: GitHost { is_job_due: true, ..GitHost::default() },
            earlier_facts: None,
            record: Record::default(),
            pass: None,
            workspace: Workspace { staging, ..Workspace::default() },
            truth: Truth::default(),
            events: 0,
        }
    }

    pub(super) fn runs(&self) -> &[Run] {
        &self.runs[..usize::from(self.run_count)]
    }

    pub(super) fn is_merged(&self) -> bool {
        self.forge.stage == Stage::Merged
    }

    pub(super) fn is_applied(&self) -> bool {
        self.runs().iter().any(|run| run.status == Status::Applied)
    }

    /// Whether a person has withdrawn the head, and was not told that it is too late.
    pub(super) fn is_withdrawn(&self) -> bool {
        let is_commented = self.forge.cancel == Some(self.forge.head) && !self.truth.is_cancel_refused;
        is_commented || self.truth.withdrawn_commits & 1 << self.forge.head != 0
    }
}

//! A run that plans an open pull request, and that only its merge can apply (`pull_requests.apply: on-merge`).
//!
//! ```text
//! job ─ plan without the lock ─ awaiting_approval ─ merge ─ proposed ─ lock ─ one decision ─ check ─ apply of the same plan file
//!                                      │ approvals are collected          │ outdated
//!                                      └ push, close, expiry: planned     └ canceled, and a fresh run follows
//! ```

use plangate_base::coded_enum;
use plangate_base::ids::{Person, RunId};
use plangate_base::purpose::{CommitId, PullRequestId};
use plangate_base::time::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::failure::FailureReason;
use crate::run::decision::Agreement;
use crate::run::merges::IncludedMerge;

/// How long a run waits with the lock in such a workspace, in seconds. Its plans live for days so that pull requests can stay open.
pub const MAX_LOCKED_SECONDS: u32 = 24 * 3600;
/// For how long a plan that was made under the lock, or a check, is taken to show the cloud as it is, in seconds.
pub const MAX_UNCHECKED_AGE_SECONDS: u32 = 10 * 60;

/// What a run of an open pull request records for its merge.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "run.v1.on_merge")]
pub struct OnMerge {
    /// The pull request, as the job claims it.
    pub pull_request: PullRequestId,
    /// The pull request's newest commit at the time, as the job claims it.
    pub commit: CommitId,
    /// The bot that uploaded the bundle. Another principal has to upload the same one from the target branch.
    pub uploaded_by: Person,
    /// Whether plangate has found that the pull request is open, is no draft, and shows this plan for its newest commit. Slack
    /// offers the run only then.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub confirmed: bool,
    /// The approving reviews of the pull request that were given after its comment showed this plan.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub reviews: Vec<Agreement>,
    /// Why no review counts as an approval of this run.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub review_gap: Option<ReviewGap>,
    /// When the run was evaluated again, after the merge and under the workspace lock.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub evaluated_at: Option<Timestamp>,
    /// The plan-only run that has to show the same changes after the merge. Since release 0.9, the run's own `recheck` has it too.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub recheck: Option<RunId>,
    /// The run that planned the same commit before. Absent before record format 8.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub earlier: Option<EarlierPlan>,
    /// What the merge is expected to apply besides the pull request. Absent before record format 8.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub expected_merges: Option<ExpectedMerges>,
    /// Why the plan was not applied, if plangate ended the run.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub outdated: Option<Outdated>,
}

impl OnMerge {
    /// The record of a new run.
    pub const fn new(pull_request: PullRequestId, commit: CommitId, uploaded_by: Person) -> Self {
        Self {
            pull_request,
            commit,
            uploaded_by,
            confirmed: false,
            reviews: Vec::new(),
            review_gap: None,
            evaluated_at: None,
            recheck: None,
            earlier: None,
            expected_merges: None,
            outdated: None,
        }
    }
}

/// The merges and pushes that are on the target branch and not applied, such as one whose apply has failed. They tell whom to ask before
/// the merge. That determines them anew, so no decision rests on them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "run.v1.expected_merges")]
pub struct ExpectedMerges {
    /// Their names: `#42`, or `commit 1a2b3c4d`.
    pub names: Vec<String>,
    /// Those of them, and the pull request itself, whose approvals are counted separately.
    pub counted: Vec<IncludedMerge>,
    /// The authors of the pull request itself.
    pub authors: Vec<Person>,
}

/// An earlier plan of the same commit.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "run.v1.earlier_plan")]
pub struct EarlierPlan {
    /// Its run.
    pub run: RunId,
    /// How the later plan compares with it, by the real values. Absent until both are evaluated.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub comparison: Option<PlanComparison>,
}

coded_enum! {
    /// How a plan compares with an earlier one of the same commit. The codes are stable.
    #[derive(JsonSchema)]
    #[schemars(rename = "run.v1.plan_comparison")]
    pub enum PlanComparison {
        /// It has the same changes and no new finding. So it ends, and the earlier run keeps its approvals.
        Same = "same",
        /// It adds no change and no finding, but takes the place of the earlier run.
        AddsNothing = "adds-nothing",
        /// It has a change or a finding that the earlier plan lacks.
        AddsSomething = "adds-something",
    }
}

coded_enum! {
    /// Why plangate ends a run without applying its plan. The codes are stable.
    #[derive(JsonSchema)]
    #[schemars(rename = "run.v1.outdated")]
    pub enum Outdated => &'static str {
        /// A push, a new plan, a new target or the end of the pull request replaced it.
        Replaced = "replaced" => "the pull request has moved on from that plan",
        /// The pull request was a draft.
        Draft = "draft" => "the pull request was a draft",
        /// The plan had expired.
        Expired = "expired" => "that plan had expired",
        /// The plan had not finished at the merge.
        Unfinished = "unfinished" => "that plan had not finished at the merge",
        /// The bundle from the target branch has another digest.
        OtherFiles = "other-files" => "the merged files or variable values differ from the planned ones",
        /// One principal uploaded both bundles, so nothing proves that the planned files are the merged ones.
        SameUploader = "same-uploader" => "the jobs of the pull request and of the branch use the same principal",
        /// The workspace settings have changed.
        OtherSettings = "other-settings" => "the workspace settings have changed",
        /// The policy has changed.
        OtherPolicy = "other-policy" => "the policy has changed",
        /// The outputs of another workspace have changed.
        OtherOutputs = "other-outputs" => "the outputs of another workspace have changed",
        /// The state has changed.
        OtherState = "other-state" => "the state has changed",
        /// The check before the apply failed, showed other changes, or had a new severe finding.
        OtherChanges = "other-changes" => "the check before the apply did not confirm the approved plan",
        /// The plan file was not made from the merged files and the current secrets.
        OtherPlanFile = "other-plan-file" => "the plan file does not match the merged files and the current secrets",
        /// A review that had approved the run stopped counting before the apply.
        ReviewLapsed = "review-lapsed" => "the review that approved it no longer counts",
        /// plangate was upgraded. A plan is applied only by the release that made it.
        Upgraded = "upgraded" => "the installation was upgraded",
    }
}

impl Outdated {
    /// The cause as a clause that can follow "because".
    pub const fn clause(self) -> &'static str {
        self.value()
    }

    /// What the runner has found out, if it refused an apply for `reason`. It finds these before it starts the engine.
    pub const fn of_failure(reason: FailureReason) -> Option<Self> {
        match reason {
            FailureReason::StateIdentityMismatch => Some(Self::OtherState),
            FailureReason::OutputsChanged => Some(Self::OtherOutputs),
            FailureReason::PlanFileMismatch => Some(Self::OtherPlanFile),
            _ => None,
        }
    }
}

coded_enum! {
    /// Why the review of a pull request cannot approve its plan. The codes are stable.
    #[derive(JsonSchema)]
    #[schemars(rename = "run.v1.review_gap")]
    pub enum ReviewGap => &'static str {
        /// The workspace requires signed approvals.
        Signed = "signed" => "approvals are signed in this workspace",
        /// The workspace has `manages_gate`.
        ManagesGate = "manages-gate" => "this workspace manages plangate",
        /// The plan has a critical finding.
        Critical = "critical" => "the plan has a critical finding",
        /// The redacted plan cannot be read. In runs from before release 0.8: a changed value is redacted.
        Redacted = "redacted" => "a changed value is redacted",
        /// The workspace is paused.
        Paused = "paused" => "the workspace is paused after a failed, canceled or rolled-back change",
        /// A finding is about history, a failed check or plangate itself.
        OtherFinding = "other-finding" => "the plan has a finding that only an approval covers",
        /// The run also applies another merge or push.
        OtherMerge = "other-merge" => "the plan also applies another merge or push",
        /// A finding arose after the comment showed the plan.
        LateFinding = "late-finding" => "a finding arose after the review",
    }
}

impl ReviewGap {
    /// The cause as a clause that can follow "because".
    pub const fn clause(self) -> &'static str {
        self.value()
    }
}

//! What a workspace allows in pull requests. It stands in the workspace document, where the author of a pull request cannot change it.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use plangate_base::purpose::{Label, RepositoryName};
use plangate_base::schema;

/// The entry of `merge_checks` that stands for every check of the merged commit.
pub const ALL_CHECKS: &str = "*";

/// How a workspace works with pull requests.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PullRequestRules {
    /// The repository whose pull requests can plan and apply in this workspace, such as
    /// `github.com/acme/infrastructure`.
    pub repository: RepositoryName,
    /// When a pull request is applied. `on-merge`: the merge applies the plan that the pull request showed, with the
    /// approvals that it collected. `after-merge`: a new plan is made and approved after the merge. `before-merge`:
    /// `/plangate apply` also works while the pull request is open.
    #[serde(default)]
    pub apply: ApplyTime,
    /// What a pull request needs before it can be applied. `approved-review`: someone other than its authors has
    /// approved the latest commit. `up-to-date`: it contains the latest commit of the target branch. `checks-passed`:
    /// all other checks have passed.
    #[serde(default = "everything")]
    pub require: Vec<Requirement>,
    /// The names of the pull request's checks that `checks-passed` counts. Each must appear and pass. If omitted, all
    /// checks count. See docs/guides/required-checks.md#choose-which-ci-checks-must-pass.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub checks: Option<Vec<Label>>,
    /// The names of checks that must also pass on the merged commit when `checks-passed` is required. `*` stands for
    /// all checks, and `[]` for none. If omitted, none must, but a workspace that has `["*"]` keeps it. See
    /// docs/guides/required-checks.md#choose-which-ci-checks-must-pass.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub merge_checks: Option<Vec<Label>>,
    /// Allows approving and rejecting runs in pull request comments. With `apply: on-merge`, an approver's review also
    /// counts as an approval. Anyone who controls your GitHub or GitLab instance can then approve in an approver's name.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schemars(!skip_serializing_if)]
    pub decide: bool,
    /// Refuses `/plangate approve` without a reason if the plan has a critical finding. Otherwise that only causes a
    /// warning. If omitted, plangate stores `true`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schemars(transform = schema::without("default"))]
    pub critical_needs_reason: bool,
    /// Only pull requests into this branch can be applied. If omitted, the repository's default branch is used.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub branch: Option<Label>,
    /// Refuses every apply in this workspace that does not come from a pull request.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schemars(!skip_serializing_if)]
    pub only: bool,
    /// Proposes the apply as soon as a pull request is merged, without a `/plangate apply` comment. The run still needs
    /// approval. `apply: on-merge` always does this.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schemars(!skip_serializing_if)]
    pub propose_on_merge: bool,
    /// Lets a person who only merged someone else's reviewed commits approve the run. See
    /// docs/guides/review-as-approval.md#decide-who-merges-and-who-approves.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schemars(!skip_serializing_if)]
    pub reviewer_may_merge: bool,
    /// Extends `reviewer_may_merge` to the pull requests of a registered bot, if GitHub or GitLab shows that only this
    /// bot pushed. One person can then review, merge and approve its update. See
    /// docs/guides/bots.md#let-the-reviewer-merge.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schemars(!skip_serializing_if)]
    pub reviewer_may_merge_bots: bool,
    /// Reserves the workspace for a pull request that was applied before its merge, so that other applies are refused
    /// until it is merged or unlocked. On if omitted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reserve: Option<bool>,
    /// Posts this workspace's commit status even on commits that do not affect the workspace, so that branch protection
    /// can require the status. If omitted, it is off in a new workspace, and an existing one keeps its value.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub always_status: Option<bool>,
}

impl PullRequestRules {
    /// Whether a merge proposes its apply without a command.
    pub fn proposes_on_merge(&self) -> bool {
        self.propose_on_merge || self.apply == ApplyTime::OnMerge
    }

    /// Whether a pull request that was applied before its merge keeps other applies out.
    pub fn reserves(&self) -> bool {
        self.reserve.unwrap_or(true)
    }
}

/// When a pull request is applied.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ApplyTime {
    /// While the pull request is open.
    BeforeMerge,
    /// After it was merged.
    #[default]
    AfterMerge,
    /// By its merge, with the plan that it showed.
    OnMerge,
}

/// A condition for applying a pull request.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Requirement {
    /// Another person has approved the newest commit, and nobody has requested changes.
    ApprovedReview,
    /// The pull request contains the newest commit of its target branch.
    UpToDate,
    /// The checks of the pull request have passed (all, or those in `checks`), and those in `merge_checks`.
    ChecksPassed,
}

fn everything() -> Vec<Requirement> {
    vec![Requirement::ApprovedReview, Requirement::UpToDate, Requirement::ChecksPassed]
}

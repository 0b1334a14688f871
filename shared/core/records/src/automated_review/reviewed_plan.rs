//! The reviews of a pull request that stand for the approval of its run, and why they may not.

use plangate_base::coded_enum;
use plangate_base::display::list_some;
use plangate_base::ids::{Person, RunId};
use plangate_base::purpose::CommitId;
use plangate_base::time::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A plan that people have read and approved in a pull request.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "run.v1.reviewed_plan")]
pub struct ReviewedPlan {
    /// The plan-only run that plangate's comment showed.
    pub run: RunId,
    /// The reviewed commit.
    pub commit: CommitId,
    /// The approving reviews that were given after the comment showed the plan.
    pub reviews: Vec<PullRequestReview>,
}

impl ReviewedPlan {
    /// The reviewers, for people.
    pub fn reviewers(&self) -> String {
        list_some(self.reviews.iter().map(|review| review.person.as_str()), 5)
    }
}

/// An approving review of a pull request.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "run.v1.pull_request_review")]
pub struct PullRequestReview {
    /// The name in the reviewer's principal.
    pub person: Person,
    /// The numeric id of the reviewer's account on GitHub or GitLab.
    pub user: u64,
    /// The time, according to GitHub or GitLab.
    pub at: Timestamp,
}

coded_enum! {
    /// Why the review of a pull request does not stand for the approval of its run. The codes are stable.
    #[derive(JsonSchema)]
    #[schemars(rename = "run.v1.doubt")]
    pub enum Doubt {
        /// The plans of the commit were not recorded from the start.
        NotRecorded = "not-recorded",
        /// The commit has had a plan that was not the pipeline's full plan, such as one of `/plangate plan`.
        NotThePipelinesPlan = "not-the-pipelines-plan",
        /// The commit has had different plans.
        SeveralPlans = "several-plans",
        /// The comment has not shown the whole plan.
        NotShown = "not-shown",
        /// Someone else has edited, hidden or deleted plangate's comment.
        CommentEdited = "comment-edited",
        /// The pull request lacks a review, or changes are requested.
        NotReviewed = "not-reviewed",
        /// The reviews were given before the comment showed the plan.
        ReviewedEarlier = "reviewed-earlier",
        /// The reviewers are not allowed to approve the run.
        NotAnApprover = "not-an-approver",
        /// The run contains another merge or push.
        OtherMerge = "other-merge",
        /// A changed value is redacted, so it cannot be compared.
        Redacted = "redacted",
        /// The files or variable values differ from the reviewed ones, for example through another merge.
        OtherBundle = "other-bundle",
        /// The workspace settings or the policy have changed since the reviewed plan.
        OtherSettings = "other-settings",
        /// The engine or the providers differ from those of the reviewed plan.
        OtherVersions = "other-versions",
        /// The accounts, roles or regions differ from those of the reviewed plan.
        OtherAccounts = "other-accounts",
        /// The outputs of other workspaces have changed since the reviewed plan.
        OtherOutputs = "other-outputs",
        /// The state has changed since the reviewed plan.
        OtherState = "other-state",
        /// The changes or the drift differ from the reviewed ones.
        OtherChanges = "other-changes",
    }
}

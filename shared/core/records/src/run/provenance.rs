//! What plangate itself knows about where a run comes from. The purpose, in contrast, is the proposer's claim.

use plangate_base::ids::{Person, RunId};
use plangate_base::purpose::{CommitId, Message, PullRequestId};
use plangate_base::time::Timestamp;
use plangate_redacted_plan::PlanDifference;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::run::lifecycle::Status;
use crate::run::merges::IncludedMerge;
use crate::run::on_merge::Outdated;

/// Where a run comes from.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Provenance {
    /// The pull request whose command or merge has proposed the run.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub pull_request: Option<PullRequestSource>,
    /// An earlier run with the same bundle.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub repeats: Option<RepeatedRun>,
    /// Whether the run only records its configuration as the workspace's current one, and publishes the outputs. Its
    /// plan must have no changes.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub makes_current: bool,
    /// Whether the proposal, or a run that it repeats, is known to be older than the current configuration.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub rollback: bool,
    /// The branch that the workspace follows, if the run repeats older files than the newest ones there.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub differs_from: Option<String>,
    /// Whether the run applies the current configuration again, to undo drift.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub undoes_drift: bool,
    /// The reason, if the run was proposed as urgent. An urgent run goes to the front of the queue, and ignores the
    /// policy's `apply_hours`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub urgent: Option<Message>,
    /// Whether the urgent run cancels a run that holds the workspace lock but is only waiting.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub cancels_waiting: bool,
    /// The expired run that this one plans again.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub renewal: Option<Renewal>,
}

/// How a run renews an expired one.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Renewal {
    /// The run that has expired, or that came after an expired one.
    pub of: RunId,
    /// Who renewed the run. Renewing does not make that person a proposer.
    pub by: Person,
    /// The reason, if the original run was urgent. The renewal has no urgent privileges, but once it is applied, a
    /// later run that may undo it gets the `stopped-change` finding.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub was_urgent: Option<Message>,
    /// The time until which the run can be renewed again.
    pub until: Timestamp,
    /// How the plan of this run differs from the expired one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub difference: Option<PlanDifference>,
}

/// The pull request of a run, as its forge describes it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PullRequestSource {
    /// The pull request.
    pub id: PullRequestId,
    /// The commit of the bundle.
    pub commit: CommitId,
    /// The target branch.
    pub branch: String,
    /// Whether the pull request was merged before the apply started.
    pub merged: bool,
    /// The workspace's last applied run and its applies in progress, if this commit contains their commits.
    pub includes: Vec<RunId>,
    /// The merges that the run contains, if different people are behind them. Each merge needs the required approvals
    /// from people other than its own authors.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub merges: Vec<IncludedMerge>,
    /// The pull request's runs in upstream workspaces that succeeded before this run was proposed. They are used only
    /// for comparison.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub finished_upstream: Vec<EarlierRun>,
    /// The plan that the pull request showed to its reviewers.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub reviewed: Option<RunId>,
    /// How this run's plan differs from the plan in `reviewed`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub difference: Option<PlanDifference>,
    /// Why the merge could not apply the plan in `reviewed` itself.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub outdated: Option<Outdated>,
    /// When GitHub or GitLab last confirmed, after the approval, that the pull request can be applied.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub verified_at: Option<Timestamp>,
    /// The later merge or commit that takes a part of the change back, such as `#43`. Not recorded since release 0.9.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub partly_reverted_by: Option<String>,
    /// Whether the run has none of the pull request's files: it has the newest ones of its workspace's own branch, which can be in
    /// another repository. `commit` and `branch` are then those of the files, and `merged` is true.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub is_side_run: bool,
}

/// A run that another one repeats.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RepeatedRun {
    /// The run.
    pub run: RunId,
    /// The status of that run when it was repeated.
    pub status: Status,
    /// Who rejected that run, or an earlier run that it repeats.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub rejected_by: Option<Person>,
    /// Whether that run had no changes, and was the last plan of a pull request that was reviewed and merged. Only a
    /// rollback records this.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub reviewed: bool,
    /// Why plangate did not apply the earlier plan, if it has proposed the repetition itself.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub outdated: Option<Outdated>,
    /// When the original run was proposed.
    pub since: Timestamp,
}

/// A run in another workspace that must be applied first.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct EarlierRun {
    /// The run.
    pub run: RunId,
    /// The name of that run's workspace.
    pub name: String,
}

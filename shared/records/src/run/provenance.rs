//! What plangate itself knows about where a run comes from. The purpose, in contrast, is the proposer's claim.

use plangate_base::ids::{Person, RunId};
use plangate_base::purpose::{CommitId, Message, PullRequestId};
use plangate_base::time::Timestamp;
use plangate_projection::PlanDifference;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::run::lifecycle::Status;
use crate::run::merges::IncludedMerge;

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
    /// Whether the run only makes its bundle the current configuration, and publishes the outputs. Its plan must be empty.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub makes_current: bool,
    /// Whether the proposal, or a run that it repeats, is known to be older than the current configuration.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub rollback: bool,
    /// Whether the run applies the current configuration again, to undo drift.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub undoes_drift: bool,
    /// The reason, if the run was proposed as urgent. It then comes first in the queue, and ignores the hours of applies.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub urgent: Option<Message>,
    /// Whether the urgent run cancels a holder of the lock that only waits.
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
    /// Who has renewed it. That person is no proposer because of this.
    pub by: Person,
    /// The reason, if the first run was urgent. The renewal has none of its privileges, and its apply is a stop all the same.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub was_urgent: Option<Message>,
    /// The end of the time in which the run can be renewed again.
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
    /// Whether it was merged before the apply began.
    pub merged: bool,
    /// The last apply of the workspace and those in progress, as far as the commit contains theirs.
    pub includes: Vec<RunId>,
    /// The merges in the run, if different people are behind them. Each needs the required approvals from other people than its own.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub merges: Vec<IncludedMerge>,
    /// Its runs in upstream workspaces that had succeeded before this one was proposed. They are only compared with it.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub finished_upstream: Vec<EarlierRun>,
    /// The plan that the pull request showed to its reviewers.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub reviewed: Option<RunId>,
    /// How the plan of this run differs from that one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub difference: Option<PlanDifference>,
    /// When the forge last confirmed, after the approval, that the pull request may be applied.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub verified_at: Option<Timestamp>,
    /// The later merge or commit that takes a part of the change back, such as `#43`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub partly_reverted_by: Option<String>,
}

/// A run that another one repeats.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RepeatedRun {
    /// The run.
    pub run: RunId,
    /// Its status when it was repeated.
    pub status: Status,
    /// Who has rejected it, or a run that it repeats.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub rejected_by: Option<Person>,
    /// When the first of these runs was proposed.
    pub since: Timestamp,
}

/// A run of another workspace that comes first.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct EarlierRun {
    /// The run.
    pub run: RunId,
    /// The name of its workspace.
    pub name: String,
}

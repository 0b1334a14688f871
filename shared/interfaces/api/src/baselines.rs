//! The baseline of a workspace: the state and the commit with which it has moved in.

use plangate_base::coded_enum;
use plangate_base::ids::{ChangeId, RunId, WorkspaceId};
use plangate_base::purpose::CommitId;
use plangate_records::state::StateIdentity;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The most runs of one [`BaselineRequest`].
pub const MAX_BASELINE_RUNS: usize = 50;

/// `POST /v1/baselines`: confirms plans without changes as the baselines of their workspaces. The same request again has no further
/// effect.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "api.BaselineRequest")]
pub struct BaselineRequest {
    /// The plan-only runs, one for each workspace.
    #[schemars(length(min = 1, max = MAX_BASELINE_RUNS))]
    pub runs: Vec<RunId>,
    /// Only checks the runs, and confirms nothing.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub validate_only: bool,
}

/// What became of the runs, in the order of the request.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.BaselineAnswer")]
pub struct BaselineAnswer {
    /// One entry for each run.
    pub baselines: Vec<BaselineResult>,
}

/// What became of one run.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.BaselineResult")]
pub struct BaselineResult {
    /// The run.
    pub run: RunId,
    /// The result.
    pub result: BaselineProgress,
    /// The run's workspace, if the caller administers it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub workspace: Option<WorkspaceId>,
    /// The name of that workspace.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub name: Option<String>,
    /// The URL of the state, unless the run is refused.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub location: Option<String>,
    /// The state that the run has read, unless it is refused.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub state: Option<StateIdentity>,
    /// The commit that the run has planned, unless it is refused.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub commit: Option<CommitId>,
    /// The change that waits for a second administrator.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub change: Option<ChangeId>,
    /// Why the run is refused, as a stable code.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub code: Option<BaselineRefusal>,
    /// The same in one line.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub message: Option<String>,
}

coded_enum! {
    /// How far a run has become a baseline. The codes are stable.
    #[derive(JsonSchema)]
    pub enum BaselineProgress {
        /// It can be confirmed. Only a request with `validate_only` gets this.
        Ready = "ready",
        /// It is the baseline.
        Confirmed = "confirmed",
        /// A second administrator has to accept `change`.
        Waiting = "waiting",
        /// It cannot be a baseline.
        Refused = "refused",
    }
}

coded_enum! {
    /// Why a run cannot be a baseline. The codes are stable.
    #[derive(JsonSchema)]
    pub enum BaselineRefusal => &'static str {
        /// The run does not exist, or the caller does not administer its workspace.
        NotPermitted = "not-permitted" => "the run does not exist, or you do not administer its workspace",
        /// The workspace has no `backend`.
        NoKeptBackend = "no-kept-backend" =>
            "only a workspace that applies to your own backend has a baseline, and not one in side-by-side mode or with a sealed state",
        /// The workspace has had a baseline.
        HasBaseline = "has-baseline" => "the workspace has had its baseline",
        /// plangate has begun an apply in the workspace.
        HasApply = "has-apply" => "plangate has applied in this workspace, so it needs no baseline",
        /// The request has an earlier run of the same workspace.
        Duplicate = "duplicate" => "an earlier run in the list is of the same workspace",
        /// The run is not a finished plan-only run of the whole configuration, or a pull request has asked for it.
        NotAFullPlan = "not-a-full-plan" =>
            "the run must be a successful plan-only run without options, which no pull request has started",
        /// The plan has changes.
        HasChanges = "has-changes" => "the plan has changes, so the first apply needs an approval",
        /// The run's proposer does not administer the workspace.
        NotByAdministrator = "not-by-administrator" => "an administrator of the workspace must have proposed the plan",
        /// The workspace requires signed approvals.
        SignedApprovals = "signed-approvals" => "approvals are signed in this workspace, so every apply needs one",
        /// The plan has found no state.
        NoState = "no-state" => "the workspace has no state to confirm",
        /// The state or its location has changed since the plan.
        StateChanged = "state-changed" => "the state has changed since this plan: plan again",
        /// The run names no commit, or has uncommitted files.
        NoCommit = "no-commit" => "the planned files are not those of a commit: plan a clean checkout of the workspace's branch",
    }
}

impl BaselineRefusal {
    /// The cause in one line.
    pub const fn message(self) -> &'static str {
        self.value()
    }
}

/// Whether a workspace has a baseline.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "status", rename_all = "kebab-case")]
#[schemars(rename = "api.Baseline")]
pub enum BaselineView {
    /// It has none, and can get one.
    Missing,
    /// An administrator has confirmed one.
    Confirmed {
        /// The plan-only run.
        run: RunId,
        /// The commit that it has planned.
        commit: CommitId,
        /// The state that it has read.
        state: StateIdentity,
    },
}

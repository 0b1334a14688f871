//! What a list of workspaces shows besides their documents.

use plangate_base::ids::{Person, RunId};
use plangate_base::purpose::PullRequestId;
use plangate_base::time::Timestamp;
use plangate_records::migration::MigrationStatus;
use plangate_records::pull_request::Unapplied;
use plangate_records::run::lifecycle::Status;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{
    FreezeScope, LockStatus, OpenPauseCause, OpenStop, RateLimited, RefusedCredential, Standing, UnfinishedApply,
};

/// Whether a workspace can start runs, and what needs attention in it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.WorkspaceStatus")]
pub struct WorkspaceStatus {
    /// The lock: `free`, `held` or `quarantined`.
    #[schemars(with = "String", extend("enum" = ["free", "held", "quarantined"]))]
    pub lock: LockStatus,
    /// The run that holds the lock, or that caused the quarantine.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub run: Option<RunId>,
    /// If the lock is held: whether the run that holds it has finished. That only happens if the DynamoDB table was
    /// edited.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub holder_has_ended: Option<bool>,
    /// If the lock is held: the status of the run that holds it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub holder_status: Option<Status>,
    /// The freezes that apply to the workspace.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub frozen: Vec<FreezeScope>,
    /// Whether the workspace is up to date with its branch, behind it or ahead of it. Absent if it follows no branch, or
    /// nothing is known of that yet.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub standing: Option<Standing>,
    /// The last run that someone has proposed. Drift checks do not count.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub last_run: Option<LastRun>,
    /// The last run whose apply may have changed something.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub last_apply: Option<RunId>,
    /// The last apply, if it has failed.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub failed_apply: Option<RunId>,
    /// With `failed_apply`: what the failed applies have done since the last successful one, oldest first.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub unfinished_applies: Vec<UnfinishedApply>,
    /// With `failed_apply`: the newest run after it, if that has finished without applying anything.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub failed_retry: Option<RunId>,
    /// The steps of `failed_retry`, or else of `failed_apply`. Without either, those of a workspace that is behind or ahead, if they do not follow from `standing` alone.
    #[serde(skip_serializing_if = "Option::is_none", default, deserialize_with = "crate::Checklist::if_known")]
    #[schemars(with = "Option<crate::Checklist>")]
    pub checklist: Option<crate::Checklist>,
    /// The last apply, if it has succeeded with a partial plan.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub partial_apply: Option<RunId>,
    /// The drift check that found drift, unless a run was applied since the last check.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub drift: Option<RunId>,
    /// The drift check whose changes are no drift, but come from changed outputs, variables or data sources, unless a run was applied
    /// since the last check.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub changed_inputs: Option<RunId>,
    /// When drift was last checked.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub drift_checked_at: Option<Timestamp>,
    /// The first failed drift check, if checks are currently failing.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub failed_check: Option<RunId>,
    /// The stopped (rejected, canceled or rolled-back) changes that are still tracked, oldest first.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub stops: Vec<OpenStop>,
    /// Why auto-approval is paused, oldest cause first. Absent if it is not paused, or not turned on.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub paused: Vec<OpenPauseCause>,
    /// Whether the record of stopped changes or of the pause is damaged. No run can be applied until it is restored.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub stops_unreadable: bool,
    /// The credentials that Slack, GitHub or GitLab is refusing.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub refused_credentials: Vec<RefusedCredential>,
    /// The rate limit that delays the pull requests of the workspace's repository.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub rate_limited: Option<RateLimited>,
    /// The last run, if it has expired and can be renewed.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub renewable: Option<RunId>,
    /// The pull request that was applied, and is neither merged nor unlocked.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub reserved_for: Option<PullRequestId>,
    /// The merges that are not applied and have no run in progress, the oldest first.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub unapplied: Vec<UnappliedMerge>,
    /// With `drift`: the pull request that has applied the current configuration.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub current_pull_request: Option<PullRequestId>,
    /// With `drift`: the only person who could approve the current configuration again, if there is just one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub last_approver: Option<Person>,
    /// With `failed_apply`: whether `plangate rollback` has nothing to go back to.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub cannot_roll_back: bool,
    /// The stage of the workspace's migration from another tool.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub migration: Option<MigrationStatus>,
    /// Whether the last apply has destroyed everything.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub destroyed: bool,
    /// Whether a CI job has signed in and reported on the workspace. Releases before 0.8 have not noted that.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub has_ci_job: bool,
}

/// A merged pull request that is not applied in a workspace.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct UnappliedMerge {
    /// The pull request.
    pub pull_request: PullRequestId,
    /// The pull request's latest run in the workspace.
    pub run: RunId,
    /// Why the pull request is not applied.
    pub why: Unapplied,
    /// Whether no job has planned the merged commit. `run` is then the plan before the merge.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub is_unplanned: bool,
    /// Whether the pull request was applied and then rolled back.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub was_rolled_back: bool,
    /// Whether a person has rejected `run`.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub was_rejected: bool,
    /// The state of the pull request in this workspace, and the steps that it needs.
    #[serde(skip_serializing_if = "Option::is_none", default, deserialize_with = "crate::Checklist::if_known")]
    #[schemars(with = "Option<crate::Checklist>")]
    pub checklist: Option<crate::Checklist>,
}

/// The last run of a workspace.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct LastRun {
    /// The id.
    pub id: RunId,
    /// The status.
    pub status: Status,
    /// When it was proposed.
    pub proposed_at: Timestamp,
    /// Whether the run's failure no longer matters, because an approver has cleared it, it is only the plan of a pull
    /// request, or its pull request was closed, reverted, or included in the apply of another one.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub is_obsolete: bool,
}

//! What a workspace allows in pull requests. It stands in the workspace document, where the author of a pull request cannot change it.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use plangate_base::purpose::{Label, RepositoryName};

/// The pull requests of a workspace.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PullRequestRules {
    /// The repository whose pull requests may plan and apply in this workspace.
    pub repository: RepositoryName,
    /// When `/plangate apply` is possible.
    #[serde(default)]
    pub apply: ApplyTime,
    /// What `/plangate apply` requires: that another person has approved the newest commit, that it contains the newest
    /// commit of the target branch, and that all other checks have passed.
    #[serde(default = "everything")]
    pub require: Vec<Requirement>,
    /// The checks on the merged commit that `checks-passed` requires besides those of the pull request. Default: none, but all in
    /// workspaces created before release 0.5 (docs/guides/merges.md#checks).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub merge_checks: Option<Vec<Label>>,
    /// Whether people may also approve and reject runs in a comment. Whoever controls the forge can then approve in their names.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schemars(!skip_serializing_if)]
    pub decide: bool,
    /// The target branch of the pull requests that can be applied. Default: the default branch of the repository.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub branch: Option<Label>,
    /// Whether the workspace refuses applies that come from no pull request.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schemars(!skip_serializing_if)]
    pub only: bool,
    /// Whether a merge proposes the apply, without `/plangate apply`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schemars(!skip_serializing_if)]
    pub propose_on_merge: bool,
    /// Whether other applies are refused between the apply of a pull request and its merge. Default: yes, except in some upgraded
    /// workspaces (docs/operate/upgrade.md#teams-and-pull-requests).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reserve: Option<bool>,
    /// Whether commits that do not affect the workspace get its status too, so that a branch protection can require it. Default: no,
    /// except in some upgraded workspaces (docs/operate/upgrade.md#teams-and-pull-requests).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub always_status: Option<bool>,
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
}

/// A condition for applying a pull request.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Requirement {
    /// Another person has approved the newest commit, and nobody has requested changes.
    ApprovedReview,
    /// The pull request contains the newest commit of its target branch.
    UpToDate,
    /// All other checks of the pull request have passed, and those in `merge_checks`.
    ChecksPassed,
}

fn everything() -> Vec<Requirement> {
    vec![Requirement::ApprovedReview, Requirement::UpToDate, Requirement::ChecksPassed]
}

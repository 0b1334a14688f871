//! How a workspace relates to the branch that it follows.

use std::fmt;

use plangate_base::ids::RunId;
use plangate_base::purpose::PullRequestId;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// How a workspace relates to the newest files of its branch. If it is both behind and ahead, it is `ahead`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "state", rename_all = "kebab-case")]
#[schemars(rename = "api.BranchStanding")]
pub enum Standing {
    /// The newest files are applied, or their plan had no changes.
    UpToDate,
    /// The workspace lacks something. One run of the newest files brings it.
    Behind {
        /// The branch.
        branch: String,
        /// Why the workspace is behind.
        cause: BehindCause,
        /// The merge that brought the newest files, or that changed the outputs. Absent for a direct push, and for a
        /// merge in another repository.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        pull_request: Option<PullRequestId>,
        /// The apply that failed, or that changed the outputs.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        run: Option<RunId>,
    },
    /// The workspace has something that the branch lacks. A run of the newest files could undo it.
    Ahead {
        /// The branch.
        branch: String,
        /// Why the workspace is ahead.
        cause: AheadCause,
        /// The pull request that was applied before its merge. After a rollback, the merge that brought the newest files.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        pull_request: Option<PullRequestId>,
        /// The apply, or the run that noticed the outside write.
        run: RunId,
    },
}

/// Why a workspace is behind its branch.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum BehindCause {
    /// The last apply has failed.
    FailedApply,
    /// A merge or a push is not applied yet.
    WaitingMerge,
    /// The branch's CI job has not uploaded the newest files, so nothing can run yet.
    MissingFiles,
    /// Outputs that the workspace reads have changed.
    ChangedOutputs,
}

/// Why a workspace is ahead of its branch.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum AheadCause {
    /// A change was applied before its merge, from a pull request or the CLI.
    Unmerged,
    /// The workspace was rolled back.
    Rollback,
    /// An urgent run has applied other files.
    Urgent,
    /// The state was written outside plangate.
    OutsideWrite,
}

impl Standing {
    /// Whether a run of the newest files could undo something. No such run starts by itself.
    pub const fn is_ahead(&self) -> bool {
        matches!(self, Self::Ahead { .. })
    }
}

/// `behind main: #42 is not applied`. It is not escaped.
impl fmt::Display for Standing {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = |id: &Option<PullRequestId>, other: &str| {
            id.as_ref().map_or_else(|| other.to_owned(), |id| format!("#{}", id.number))
        };
        match self {
            Self::UpToDate => f.write_str("up to date"),
            Self::Behind { branch, cause, pull_request, .. } => {
                let merge = name(pull_request, "the last push");
                write!(f, "behind {branch}: ")?;
                match cause {
                    BehindCause::FailedApply => f.write_str("the last apply has failed"),
                    BehindCause::WaitingMerge => write!(f, "{merge} is not applied"),
                    BehindCause::MissingFiles => write!(f, "the CI job has not uploaded the files of {merge}"),
                    BehindCause::ChangedOutputs => f.write_str("outputs that it reads have changed"),
                }
            }
            Self::Ahead { branch, cause, pull_request, .. } => {
                write!(f, "ahead of {branch}: ")?;
                match cause {
                    AheadCause::Unmerged => write!(f, "{} is applied but not merged", name(pull_request, "a change")),
                    AheadCause::Rollback => write!(f, "it was rolled back, and {branch} still has the change"),
                    AheadCause::Urgent => f.write_str("an urgent change is applied but not merged"),
                    AheadCause::OutsideWrite => f.write_str("its state was written outside plangate"),
                }
            }
        }
    }
}

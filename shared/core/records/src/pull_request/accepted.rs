//! Commands that were accepted, and what has to be done for them.

use std::collections::BTreeMap;
use std::fmt;

use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::purpose::CommitId;
use plangate_base::time::Timestamp;
use serde::{Deserialize, Serialize};

/// A command that was accepted. It is stored before its first action, so that a crash neither loses nor repeats it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct AcceptedCommand {
    /// Where it was given. The ids of its requests are made of this.
    pub source: Source,
    /// The number of its author's account, or 0 in the console.
    pub user: u64,
    /// The login of the author, for people.
    pub by: String,
    /// The command as it was written.
    pub command: String,
    /// When it was given.
    pub at: Timestamp,
    /// What has to be done in each workspace.
    pub actions: BTreeMap<WorkspaceId, Action>,
    /// Why nothing is done in others: each reason with the names of its workspaces.
    #[serde(skip_serializing_if = "BTreeMap::is_empty", default)]
    pub refused: BTreeMap<String, Vec<String>>,
}

/// Where a command was given.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "kebab-case", deny_unknown_fields)]
pub enum Source {
    /// In a comment.
    Comment {
        /// The number of the comment.
        id: u64,
    },
    /// By the merge.
    Merge {},
    /// By an apply that has changed outputs, for one of their readers.
    Outputs {
        /// The apply.
        apply: RunId,
        /// The run that the pull request has shown for the reader so far.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        replaced: Option<RunId>,
    },
    /// With a button of a status.
    Button {
        /// The id of the message about it.
        delivery: String,
    },
    /// With the console's Retry button.
    Console {
        /// The stored request, which has the identity of the author.
        request: String,
    },
}

/// `comment 42`
impl fmt::Display for Source {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Comment { id } => write!(f, "comment {id}"),
            Self::Console { request } => write!(f, "console {request}"),
            Self::Merge {} => f.write_str("merge"),
            Self::Outputs { apply, replaced: None } => write!(f, "outputs of {apply}"),
            Self::Outputs { apply, replaced: Some(run) } => write!(f, "outputs of {apply} after {run}"),
            Self::Button { delivery } => write!(f, "button {delivery}"),
        }
    }
}

/// What a command does in a workspace.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "kebab-case", deny_unknown_fields)]
pub enum Action {
    /// Proposes another plan-only run.
    Plan {
        /// The run whose bundle is planned.
        bundle_of: RunId,
    },
    /// Proposes an applicable run.
    Apply {
        /// The run whose bundle is applied.
        bundle_of: RunId,
    },
    /// Proposes an applicable run for a merge that has no plan-only run.
    ApplyUpload {
        /// The digest of the bundle that the pipeline has uploaded.
        bundle: Digest,
    },
    /// Proposes a plan-only run of files that came to the branch after the merge.
    PlanBranch {
        /// The files.
        files: BranchBundle,
    },
    /// Proposes an applicable run of such files.
    ApplyBranch {
        /// The files.
        files: BranchBundle,
    },
    /// Proposes a plan-only run in a workspace that the pull request does not change.
    PlanSide {
        /// The newest files of the workspace's own branch.
        files: BranchBundle,
    },
    /// Proposes an applicable run there.
    ApplySide {
        /// The newest files of the workspace's own branch.
        files: BranchBundle,
    },
    /// Renews an expired run.
    Renew {
        /// The run.
        run: RunId,
    },
    /// Ends the reservation for this pull request.
    Unlock {},
    /// Proposes the run that removes a state lock.
    RemoveStateLock {
        /// The ID of the lock.
        lock: String,
    },
    /// Cancels a run.
    Cancel {
        /// The run.
        run: RunId,
    },
    /// Approves a run.
    Approve {
        /// The run.
        run: RunId,
        /// The digest of the projection that was read.
        projection: Digest,
    },
    /// Rejects a run.
    Reject {
        /// The run.
        run: RunId,
        /// The digest of its projection.
        projection: Digest,
        /// Why.
        reason: String,
    },
}

impl Action {
    /// Whether it proposes a run that has none of the pull request's files.
    pub const fn is_side(&self) -> bool {
        matches!(self, Self::PlanSide { .. } | Self::ApplySide { .. })
    }

    /// Whether it proposes an applicable run of the pull request's change that is no renewal.
    pub const fn is_apply(&self) -> bool {
        matches!(self, Self::Apply { .. } | Self::ApplyUpload { .. } | Self::ApplyBranch { .. })
    }
}

/// What the job of a branch has uploaded to a workspace.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct BranchBundle {
    /// The commit of the files.
    pub commit: CommitId,
    /// The digest of their bundle.
    pub bundle: Digest,
    /// The job's plan of them, if it has made one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub plan: Option<RunId>,
}

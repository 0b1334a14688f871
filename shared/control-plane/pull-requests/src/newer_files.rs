//! Files that came to the branch after a merge.

use std::collections::BTreeSet;

use plangate_base::ids::WorkspaceId;
use plangate_base::purpose::CommitId;
use plangate_records::pull_request::accepted::BranchBundle;
use plangate_records::run::merges::IncludedMerge;

/// The newest merge or push that is known to affect a workspace, if it came after the pull request.
#[derive(Debug, Clone)]
pub(crate) struct NewerFiles {
    /// `#42`, or `commit 1a2b3c4d`.
    pub(crate) name: String,
    pub(crate) commit: CommitId,
    pub(crate) upload: Upload,
    /// Whether its own pull request leads to their run.
    pub(crate) has_own_run: bool,
    /// Whether a person has rejected or canceled it in this workspace.
    pub(crate) is_withdrawn: bool,
    /// A merge in them that too few people can approve. Each merge then keeps a run of its own, which may need nobody.
    pub(crate) unapprovable: Option<IncludedMerge>,
    /// The workspaces that come first, and lack a merge in them.
    pub(crate) lacking_upstream: BTreeSet<WorkspaceId>,
    /// One of those whose last apply has ended without success, and the pull request of that apply, such as `#42`.
    pub(crate) stalled_upstream: Option<(WorkspaceId, String)>,
}

impl NewerFiles {
    /// Before anything is known of the merges in them.
    pub(crate) const fn new(name: String, commit: CommitId, upload: Upload, has_own_run: bool) -> Self {
        Self {
            name,
            commit,
            upload,
            has_own_run,
            is_withdrawn: false,
            unapprovable: None,
            lacking_upstream: BTreeSet::new(),
            stalled_upstream: None,
        }
    }
}

/// How far the branch's job is with the files of a commit.
#[derive(Debug, Clone)]
pub(crate) enum Upload {
    Done(BranchBundle),
    Awaited,
    Failed,
}

impl Upload {
    pub(crate) const fn bundle(&self) -> Option<&BranchBundle> {
        match self {
            Self::Done(files) => Some(files),
            Self::Awaited | Self::Failed => None,
        }
    }
}

//! Asking GitHub or GitLab about a branch.

use async_trait::async_trait;
use plangate_base::purpose::{CommitId, Label, RepositoryName};

use crate::ports::workflow::WorkflowError;

/// The function `pull-requests`, as far as other functions call it. Only it can sign in to a git host.
#[async_trait]
pub trait Branches: Send + Sync {
    /// Whether `commit` is in the history of `branch`, or of the default branch. `None` if the git host does not tell.
    async fn has_commit(
        &self,
        repository: &RepositoryName,
        branch: Option<&Label>,
        commit: &CommitId,
    ) -> Result<Option<bool>, WorkflowError>;
}

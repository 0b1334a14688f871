//! The automatic reviewers, and the API keys of their models.

use async_trait::async_trait;
use plangate_automated_reviewer::{Key, Reviewer};
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_records::automated_review::Cause;
use plangate_records::settings::reviewer::ReviewerBinding;

/// The reviewer that a workspace's configuration names (`R43`).
pub trait Reviewers: Send + Sync {
    /// The reviewer of this binding, for this run.
    fn of<'a>(&'a self, workspace: &WorkspaceId, run: &RunId, binding: &ReviewerBinding) -> Box<dyn Reviewer + 'a>;
}

/// The API keys of models.
#[async_trait]
pub trait ModelKeys: Send + Sync {
    /// Reads the key in this parameter.
    ///
    /// # Errors
    /// The parameter cannot be read, or has no valid key.
    async fn key(&self, parameter: &str) -> Result<Key, Cause>;
}

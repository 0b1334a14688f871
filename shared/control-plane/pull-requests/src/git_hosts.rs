//! How the reconciler reaches GitHub and GitLab.

use std::sync::Arc;

use async_trait::async_trait;
use plangate_base::purpose::RepositoryName;
use plangate_control::Pause;
use plangate_git_hosts::{CallError, GitHost};

/// The clients of an installation.
#[async_trait]
pub trait GitHosts: Send + Sync {
    /// Returns the client of a repository, or `None` if the installation is not connected to its host.
    async fn client(&self, repository: &RepositoryName) -> Result<Option<Arc<dyn GitHost>>, CallError>;

    /// Returns the backoff that the host of a repository has asked for.
    fn pause(&self, repository: &RepositoryName) -> &Pause;
}

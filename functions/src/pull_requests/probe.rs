//! The installer's question whether GitHub works, and the API's whether a branch has a commit.
//! Only this function can sign as the App, and only it has the network of later work.

use plangate_base::purpose::{CommitId, RepositoryName};
use plangate_git_hosts::{CallError, RepositoryIdentity};
use plangate_pull_requests::GitHosts;
use serde::{Deserialize, Serialize};

use super::git_hosts::ConfiguredGitHosts;

/// Whoever may invoke the function can ask.
#[derive(Debug, Deserialize)]
#[serde(tag = "ask", rename_all = "kebab-case")]
pub(super) enum Probe {
    Repository { repository: RepositoryName },
    Webhook { repository: RepositoryName, repeats: bool },
    Branch { repository: RepositoryName, branch: Option<String>, commit: CommitId },
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum ProbeAnswer {
    Identity(RepositoryIdentity),
    Status(Option<u16>),
    /// `None` if the git host does not tell.
    HasCommit(Option<bool>),
    /// The code of the failure.
    Error(String),
}

impl Probe {
    pub(super) async fn answer(&self, forges: &ConfiguredGitHosts) -> ProbeAnswer {
        self.ask(forges).await.unwrap_or_else(|error| ProbeAnswer::Error(error.code().to_owned()))
    }

    async fn ask(&self, forges: &ConfiguredGitHosts) -> Result<ProbeAnswer, CallError> {
        Ok(match self {
            Self::Repository { repository } => ProbeAnswer::Identity(forges.new_github(repository)?.identity().await?),
            Self::Webhook { repository, repeats } => {
                ProbeAnswer::Status(forges.new_github(repository)?.newest_webhook(*repeats).await?)
            }
            Self::Branch { repository, branch, commit } => {
                match has_commit(forges, repository, branch.clone(), commit).await {
                    // For example, the App is not installed on the repository yet.
                    Err(CallError::Never { .. }) => ProbeAnswer::HasCommit(None),
                    answer => ProbeAnswer::HasCommit(answer?),
                }
            }
        })
    }
}

async fn has_commit(
    forges: &ConfiguredGitHosts,
    repository: &RepositoryName,
    branch: Option<String>,
    commit: &CommitId,
) -> Result<Option<bool>, CallError> {
    let Some(forge) = forges.client(repository).await? else { return Ok(None) };
    let branch = match branch {
        Some(branch) => branch,
        None => forge.default_branch().await?,
    };
    Ok(Some(match forge.branch_head(&branch).await? {
        Some(head) => head == *commit || forge.contains(&head, commit).await?,
        None => false,
    }))
}

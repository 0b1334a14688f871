//! The installer's question whether GitHub works. Only this function can sign as the App, and only it has the network of later work.

use plangate_base::purpose::RepositoryName;
use plangate_git_hosts::{CallError, RepositoryIdentity};
use serde::{Deserialize, Serialize};

use super::git_hosts::ConfiguredGitHosts;

/// Whoever may invoke the function can ask.
#[derive(Debug, Deserialize)]
#[serde(tag = "ask", rename_all = "kebab-case")]
pub(super) enum Probe {
    Repository { repository: RepositoryName },
    Webhook { repository: RepositoryName, repeats: bool },
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum ProbeAnswer {
    Identity(RepositoryIdentity),
    Status(Option<u16>),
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
        })
    }
}

//! The clients of GitHub and GitLab, as far as this installation is connected to them.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use async_trait::async_trait;
use plangate_base::purpose::RepositoryName;
use plangate_control::ports::parameters::Parameters as _;
use plangate_git_hosts::{AppSigner, CallError, ClientError, GitHost, GitHub, GitHubApp, GitLab, GitLabServer, Token};
use plangate_pull_requests::GitHosts;

use crate::aws::KmsAppKey;
use crate::runtime::{Cached, Clients, Pause, optional_env};

/// How long one call may take.
const TIMEOUT: Duration = Duration::from_secs(15);

/// How long GitLab's token is cached.
const CACHED: Duration = Duration::from_secs(300);

/// The private key of the GitHub App, which never leaves KMS.
struct AppKey(KmsAppKey);

#[async_trait]
impl AppSigner for AppKey {
    async fn sign(&self, message: &[u8]) -> Result<Vec<u8>, String> {
        self.0.sign(message).await.map_err(|error| error.to_string())
    }
}

/// The forges of the function's settings.
pub(crate) struct ConfiguredGitHosts {
    clients: &'static Clients,
    github_host: String,
    github: Option<GitHubApp>,
    /// The clients keep the tokens of their repositories.
    repositories: Mutex<HashMap<RepositoryName, Arc<GitHub>>>,
    github_pause: Pause,
    gitlab: Option<GitLabServer>,
    /// The name of the parameter with the token.
    gitlab_parameter: String,
    gitlab_token: Cached<Token>,
    gitlab_pause: Pause,
}

impl ConfiguredGitHosts {
    pub(crate) fn from_environment(clients: &'static Clients) -> Result<Self, ClientError> {
        let app: Option<u64> = optional_env("PLANGATE_GITHUB_APP").parse().ok();
        let github = app.map(|app| {
            let key = AppKey(clients.app_key(optional_env("PLANGATE_GITHUB_KEY")));
            GitHubApp::new(app, &optional_env("PLANGATE_GITHUB_API"), Arc::new(key), TIMEOUT)
        });
        let gitlab_parameter = optional_env("PLANGATE_GITLAB_TOKEN");
        let gitlab = (!gitlab_parameter.is_empty())
            .then(|| GitLabServer::new(&optional_env("PLANGATE_GITLAB_URL"), TIMEOUT))
            .transpose()?;
        Ok(Self {
            clients,
            github_host: optional_env("PLANGATE_GITHUB_HOST"),
            github: github.transpose()?,
            repositories: Mutex::default(),
            github_pause: Pause::new(),
            gitlab,
            gitlab_parameter,
            gitlab_token: Cached::new(),
            gitlab_pause: Pause::new(),
        })
    }

    fn is_on_github(&self, repository: &RepositoryName) -> bool {
        repository.host().eq_ignore_ascii_case(&self.github_host)
    }

    /// A client without a token of earlier calls.
    pub(super) fn new_github(&self, repository: &RepositoryName) -> Result<GitHub, CallError> {
        match &self.github {
            Some(app) if self.is_on_github(repository) => GitHub::new(app, repository).map_err(unusable),
            _ => Err(CallError::never("not_connected")),
        }
    }

    fn on_github(&self, app: &GitHubApp, repository: &RepositoryName) -> Result<Arc<dyn GitHost>, CallError> {
        let mut repositories = self.repositories.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(known) = repositories.get(repository) {
            return Ok(known.clone());
        }
        let client = Arc::new(GitHub::new(app, repository).map_err(unusable)?);
        repositories.insert(repository.clone(), client.clone());
        Ok(client)
    }

    async fn on_gitlab(
        &self,
        server: &GitLabServer,
        repository: &RepositoryName,
    ) -> Result<Arc<dyn GitHost>, CallError> {
        let token = self.gitlab_token.get_or_read(CACHED, async || {
            let token = self.clients.parameters().secret(&self.gitlab_parameter).await.map_err(|error| {
                tracing::error!(%error, "GitLab's token cannot be read");
                CallError::later("token_unreadable")
            })?;
            token.as_deref().and_then(Token::new).ok_or_else(|| CallError::later("no_token"))
        });
        Ok(Arc::new(GitLab::new(server, &token.await?, repository).map_err(unusable)?))
    }
}

fn unusable(error: ClientError) -> CallError {
    CallError::Never { code: error.to_string() }
}

#[async_trait]
impl GitHosts for ConfiguredGitHosts {
    async fn client(&self, repository: &RepositoryName) -> Result<Option<Arc<dyn GitHost>>, CallError> {
        if let Some(app) = &self.github
            && self.is_on_github(repository)
        {
            return self.on_github(app, repository).map(Some);
        }
        if let Some(server) = &self.gitlab
            && repository.host().eq_ignore_ascii_case(server.host())
        {
            return self.on_gitlab(server, repository).await.map(Some);
        }
        Ok(None)
    }

    fn pause(&self, repository: &RepositoryName) -> &Pause {
        if self.is_on_github(repository) { &self.github_pause } else { &self.gitlab_pause }
    }
}

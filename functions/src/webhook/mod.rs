//! The function `webhook`: messages of GitHub and GitLab about pull requests. A verified message only wakes the function `pull-requests`,
//! or stores a pressed button for it. This function reads no record and decides nothing.

use std::time::Duration;

use plangate_base::digest::Digest;
use plangate_base::time::Timestamp;
use plangate_control::Error;
use plangate_control::ports::parameters::Parameters;
use plangate_control::ports::store::Store;
use plangate_control::pull_requests::events::{Press, put_press, wake, wake_for_check};
use plangate_control::table::metered::emit;
use plangate_git_hosts::webhook::{Event, GitHubMessage, GitLabMessage, WebhookError};
use plangate_records::audit::measure::{Doubt, Measurement};

use crate::events::api_gateway::{HttpAnswer, HttpRequest};
use crate::runtime::{Clients, FunctionError, add_request_to_log, optional_env, run_with_any_format};

mod secrets;
#[cfg(test)]
mod tests;

use secrets::{Unread, WebhookSecret};

/// How long an answer may take. GitHub and GitLab wait for ten seconds, which include a cold start and the network.
const TIMEOUT: Duration = Duration::from_secs(7);

static SECRETS: Secrets = Secrets { github: WebhookSecret::new(), gitlab: WebhookSecret::new() };

struct Secrets {
    github: WebhookSecret,
    gitlab: WebhookSecret,
}

/// The settings of the forges. A forge whose secret has no name is not connected.
struct Settings {
    github_host: String,
    github_secret: String,
    gitlab_url: String,
    gitlab_secret: String,
}

/// Runs the function.
pub async fn serve() -> Result<(), lambda_runtime::Error> {
    run_with_any_format(&[], handle).await
}

async fn handle(clients: &'static Clients, request: HttpRequest, now: Timestamp) -> Result<HttpAnswer, FunctionError> {
    add_request_to_log(request.request_id());
    let settings = Settings {
        github_host: optional_env("PLANGATE_GITHUB_HOST"),
        github_secret: optional_env("PLANGATE_GITHUB_SECRET"),
        gitlab_url: optional_env("PLANGATE_GITLAB_URL"),
        gitlab_secret: optional_env("PLANGATE_GITLAB_SECRET"),
    };
    let parameters = clients.parameters();
    let hook = Webhook { store: &clients.store, parameters: &parameters, secrets: &SECRETS, settings: &settings, now };
    let answered = tokio::time::timeout(TIMEOUT, hook.answer(&request)).await;
    Ok(answered.unwrap_or_else(|_| {
        // The schedule of `pull-requests` notices what has changed.
        tracing::error!("the message took too long");
        HttpAnswer::status(503)
    }))
}

/// What messages are answered with.
struct Webhook<'a> {
    store: &'a dyn Store,
    parameters: &'a dyn Parameters,
    secrets: &'a Secrets,
    settings: &'a Settings,
    now: Timestamp,
}

impl Webhook<'_> {
    async fn answer(&self, request: &HttpRequest) -> HttpAnswer {
        let Some(body) = request.body() else { return HttpAnswer::status(400) };
        let event = match self.read(request, &body).await {
            Some(Ok(event)) => event,
            Some(Err(Unread::Refused(error))) => {
                tracing::warn!(%error, "a message was refused");
                let is_doubtful = error == WebhookError::NotVerified;
                emit(&Measurement::doubt(if is_doubtful { Doubt::Signature } else { Doubt::Malformed }));
                return refused(error);
            }
            Some(Err(Unread::Unavailable(error))) => {
                tracing::error!(%error, "the secret of the webhook cannot be read");
                return HttpAnswer::status(503);
            }
            None => return HttpAnswer::status(404),
        };
        match self.store(event, &body).await {
            Ok(()) => HttpAnswer::status(200),
            Err(error) => {
                tracing::error!(%error, "an event was not stored");
                HttpAnswer::status(503)
            }
        }
    }

    /// Verifies and reads a message. `None` if its forge is not connected.
    async fn read(&self, request: &HttpRequest, body: &[u8]) -> Option<Result<Event, Unread>> {
        let Settings { github_host, github_secret, gitlab_url, gitlab_secret } = self.settings;
        let header = |name| request.header(name);
        match request.path().as_slice() {
            ["github", "events"] if !github_secret.is_empty() => {
                let message = GitHubMessage {
                    event: header("x-github-event"),
                    delivery: header("x-github-delivery"),
                    app: header("x-github-hook-installation-target-id"),
                    signature: header("x-hub-signature-256"),
                    body,
                };
                let read = self
                    .secrets
                    .github
                    .read(self.parameters, github_secret, |secret| message.read(secret, github_host));
                Some(read.await)
            }
            ["gitlab", "events"] if !gitlab_secret.is_empty() => {
                let message = GitLabMessage { token: header("x-gitlab-token"), body };
                let read =
                    self.secrets.gitlab.read(self.parameters, gitlab_secret, |secret| message.read(secret, gitlab_url));
                Some(read.await)
            }
            _ => None,
        }
    }

    async fn store(&self, event: Event, body: &[u8]) -> Result<(), Error> {
        match event {
            Event::Changed(pull_requests) => {
                for id in &pull_requests {
                    tracing::info!(pull_request = %id, "woken");
                    wake(self.store, id, self.now).await?;
                }
            }
            Event::CheckEnded(commit) => wake_for_check(self.store, &commit, self.now).await?,
            Event::Pressed { pull_request, press } => {
                tracing::info!(%pull_request, account = press.sender.id, command = press.command, "a button was pressed");
                let press = Press {
                    // GitHub does not sign the id of a delivery. Whoever repeats a message can only repeat its body.
                    delivery: Digest::of(body).hex(),
                    user: press.sender.id,
                    login: press.sender.login,
                    status: press.status,
                    command: press.command,
                    commit: press.commit,
                    at: self.now,
                };
                put_press(self.store, &pull_request, &press).await?;
            }
        }
        Ok(())
    }
}

/// The refusal of a message. GitHub and GitLab show it to the people who set up the webhook.
fn refused(error: WebhookError) -> HttpAnswer {
    let status = match error {
        WebhookError::TooLarge => 413,
        WebhookError::NotVerified => 401,
        WebhookError::Form | WebhookError::Invalid => 400,
    };
    HttpAnswer { body: error.to_string(), ..HttpAnswer::status(status) }
}

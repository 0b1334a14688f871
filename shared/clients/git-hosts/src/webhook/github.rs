//! Messages of GitHub: <https://docs.github.com/en/webhooks/webhook-events-and-payloads>.

use plangate_base::purpose::{CommitId, RepositoryName};
use plangate_records::pull_request::PullRequestId;
use serde::Deserialize;

use super::event::{BODY_LIMIT, Event, Press, WebhookError};
use super::secret::Secret;
use crate::facts::Account;
use crate::github::is_button;

/// A message as it arrives. Nothing of it is trusted yet.
#[derive(Debug, Clone, Copy)]
pub struct GitHubMessage<'a> {
    /// The header `X-GitHub-Event`.
    pub event: Option<&'a str>,
    /// The header `X-GitHub-Delivery`.
    pub delivery: Option<&'a str>,
    /// The header `X-GitHub-Hook-Installation-Target-ID`: the number of the App that gets the message.
    pub app: Option<&'a str>,
    /// The header `X-Hub-Signature-256`.
    pub signature: Option<&'a str>,
    /// The raw bytes of the body.
    pub body: &'a [u8],
}

#[derive(Deserialize)]
struct Payload {
    action: String,
    repository: Repository,
    sender: Sender,
    pull_request: Option<PullRequest>,
    issue: Option<Issue>,
    check_run: Option<CheckRun>,
    check_suite: Option<CheckSuite>,
    merge_group: Option<MergeGroup>,
    requested_action: Option<RequestedAction>,
}

#[derive(Deserialize)]
struct Repository {
    id: u64,
    full_name: String,
}

#[derive(Deserialize)]
struct Sender {
    id: u64,
    login: String,
    r#type: String,
}

#[derive(Deserialize)]
struct PullRequest {
    number: u64,
}

/// An issue. Each pull request is also one.
#[derive(Deserialize)]
struct Issue {
    number: u64,
    pull_request: Option<serde::de::IgnoredAny>,
}

#[derive(Deserialize)]
struct CheckRun {
    name: String,
    head_sha: CommitId,
    external_id: Option<String>,
    app: Option<App>,
}

#[derive(Deserialize)]
struct CommitStatus {
    sha: CommitId,
    state: String,
}

#[derive(Deserialize)]
struct CheckSuite {
    app: Option<App>,
    pull_requests: Vec<Matching>,
}

#[derive(Deserialize)]
struct MergeGroup {
    /// `refs/heads/gh-readonly-queue/BRANCH/pr-NUMBER-COMMIT`.
    head_ref: String,
}

#[derive(Deserialize)]
struct App {
    id: u64,
}

/// A pull request with the commit of a check. It can be one of the repository from which this one was forked.
#[derive(Deserialize)]
struct Matching {
    number: u64,
    base: Side,
}

#[derive(Deserialize)]
struct Side {
    repo: Id,
}

#[derive(Deserialize)]
struct Id {
    id: u64,
}

#[derive(Deserialize)]
struct RequestedAction {
    identifier: String,
}

impl GitHubMessage<'_> {
    /// Verifies the message, and reads what it is about. `host` is the one of the repositories, such as `github.com`.
    ///
    /// # Errors
    /// The message is refused.
    pub fn read(self, secret: &Secret, host: &str) -> Result<Event, WebhookError> {
        if self.body.len() > BODY_LIMIT {
            return Err(WebhookError::TooLarge);
        }
        // https://docs.github.com/en/webhooks/using-webhooks/validating-webhook-deliveries
        let code = self.signature.and_then(|signature| hex::decode(signature.strip_prefix("sha256=")?).ok());
        if !code.is_some_and(|code| secret.has_signed(self.body, &code)) {
            return Err(WebhookError::NotVerified);
        }
        if self.body.starts_with(b"payload=") {
            return Err(WebhookError::Form);
        }
        match self.event {
            Some(
                "pull_request" | "pull_request_review" | "issue_comment" | "check_run" | "check_suite" | "merge_group",
            ) => {
                let payload = serde_json::from_slice(self.body).map_err(|_| WebhookError::Invalid)?;
                self.event_of(payload, host).ok_or(WebhookError::Invalid)
            }
            Some("status") => {
                let status: CommitStatus = serde_json::from_slice(self.body).map_err(|_| WebhookError::Invalid)?;
                Ok(if status.state == "pending" { Event::nothing() } else { Event::CheckEnded(status.sha) })
            }
            _ => Ok(Event::nothing()),
        }
    }

    fn is_own(self, app: Option<App>) -> bool {
        app.is_some_and(|app| self.app == Some(app.id.to_string().as_str()))
    }

    /// `None` if a field is missing that this event has.
    fn event_of(self, payload: Payload, host: &str) -> Option<Event> {
        let repository: RepositoryName = format!("{host}/{}", payload.repository.full_name).parse().ok()?;
        let id = |number| PullRequestId { repository: repository.clone(), number };
        let changed = |number| Event::Changed(vec![id(number)]);
        Some(match (self.event?, payload.action.as_str()) {
            // Others are about labels, people and the like.
            ("pull_request", "opened" | "reopened" | "synchronize" | "edited" | "closed")
            | ("pull_request", "ready_for_review" | "converted_to_draft" | "enqueued")
            | ("pull_request_review", _) => changed(payload.pull_request?.number),
            // The comments of plangate itself cause messages, too.
            ("issue_comment", _) if payload.sender.r#type != "Bot" => {
                let issue = payload.issue?;
                if issue.pull_request.is_some() { changed(issue.number) } else { Event::nothing() }
            }
            // GitHub sends both only to the App that has made the check run.
            ("check_run", action @ ("requested_action" | "rerequested")) => {
                let run = payload.check_run?;
                let command = match action {
                    "rerequested" => "plan".to_owned(),
                    _ => payload.requested_action?.identifier,
                };
                let sender = Account { id: payload.sender.id, login: payload.sender.login };
                let delivery = self.delivery?.to_owned();
                let press = Press { delivery, sender, status: run.name, command, commit: run.head_sha };
                let pull_request = id(run.external_id?.parse().ok()?);
                is_button(&press.command).then_some(Event::Pressed { pull_request, press })?
            }
            ("check_run", "completed") => {
                let run = payload.check_run?;
                if self.is_own(run.app) { Event::nothing() } else { Event::CheckEnded(run.head_sha) }
            }
            ("merge_group", "checks_requested") => {
                changed(payload.merge_group?.head_ref.rsplit_once("/pr-")?.1.split('-').next()?.parse().ok()?)
            }
            ("check_suite", "completed") => {
                let suite = payload.check_suite?;
                let here = suite.pull_requests.into_iter().filter(|each| each.base.repo.id == payload.repository.id);
                if self.is_own(suite.app) {
                    Event::nothing()
                } else {
                    Event::Changed(here.map(|each| id(each.number)).collect())
                }
            }
            _ => Event::nothing(),
        })
    }
}

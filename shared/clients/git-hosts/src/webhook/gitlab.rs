//! Messages of GitLab: <https://docs.gitlab.com/user/project/integrations/webhook_events>. They are not signed, but contain a fixed token.

use plangate_base::purpose::CommitId;
use plangate_records::pull_request::PullRequestId;
use serde::Deserialize;

use super::event::{BODY_LIMIT, Event, WebhookError};
use super::secret::Secret;
use crate::gitlab::is_bot;

/// A message as it arrives. Nothing of it is trusted yet.
#[derive(Debug, Clone, Copy)]
pub struct GitLabMessage<'a> {
    /// The header `X-Gitlab-Token`.
    pub token: Option<&'a str>,
    /// The raw bytes of the body.
    pub body: &'a [u8],
}

#[derive(Deserialize)]
struct Kind {
    object_kind: String,
}

#[derive(Deserialize)]
struct Payload {
    project: Project,
    user: User,
    object_attributes: Attributes,
    merge_request: Option<MergeRequest>,
}

#[derive(Deserialize)]
struct Project {
    path_with_namespace: String,
}

#[derive(Deserialize)]
struct User {
    username: String,
}

#[derive(Deserialize)]
struct Attributes {
    /// Of a merge request.
    iid: Option<u64>,
    /// Of a pipeline.
    status: Option<String>,
    sha: Option<CommitId>,
}

#[derive(Deserialize)]
struct MergeRequest {
    iid: u64,
}

impl GitLabMessage<'_> {
    /// Verifies the message, and reads what it is about. `url` is the address of GitLab, such as `https://gitlab.com`.
    ///
    /// # Errors
    /// The message is refused.
    pub fn read(self, secret: &Secret, url: &str) -> Result<Event, WebhookError> {
        if self.body.len() > BODY_LIMIT {
            return Err(WebhookError::TooLarge);
        }
        if !self.token.is_some_and(|token| secret.is(token)) {
            return Err(WebhookError::NotVerified);
        }
        let Kind { object_kind } = serde_json::from_slice(self.body).map_err(|_| WebhookError::Invalid)?;
        if !matches!(object_kind.as_str(), "merge_request" | "note" | "pipeline") {
            return Ok(Event::nothing());
        }
        let payload: Payload = serde_json::from_slice(self.body).map_err(|_| WebhookError::Invalid)?;
        let number = match object_kind.as_str() {
            "merge_request" => Some(payload.object_attributes.iid.ok_or(WebhookError::Invalid)?),
            // The comments of plangate itself cause messages, too.
            "note" if is_bot(&payload.user.username) => None,
            // While a pipeline runs, it sends a message for each of its stages.
            "pipeline"
                if !matches!(payload.object_attributes.status.as_deref(), Some("success" | "failed" | "canceled")) =>
            {
                None
            }
            "pipeline" if payload.merge_request.is_none() => {
                return Ok(payload.object_attributes.sha.map_or_else(Event::nothing, Event::CheckEnded));
            }
            // Comments can also belong to something else.
            _ => payload.merge_request.map(|merge_request| merge_request.iid),
        };
        let Some(number) = number else { return Ok(Event::nothing()) };
        let project = format!("{}/{}", url.trim().trim_end_matches('/'), payload.project.path_with_namespace);
        let repository = project.parse().map_err(|_| WebhookError::Invalid)?;
        Ok(Event::Changed(vec![PullRequestId { repository, number }]))
    }
}

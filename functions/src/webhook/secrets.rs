//! The secret of a forge's webhook.

use std::time::Duration;

use plangate_control::ports::parameters::Parameters;
use plangate_control::ports::workflow::WorkflowError;
use plangate_git_hosts::webhook::{Event, Secret, WebhookError};

use crate::runtime::Cached;

/// How long the secret is cached.
const CACHED: Duration = Duration::from_secs(300);

/// After a message that does not match, the secret is read again if it is at least this old, because it may have been replaced. The limit
/// prevents that random messages cause a call of Parameter Store each.
const MINIMUM_AGE: Duration = Duration::from_secs(10);

/// Why a message was not read.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Unread {
    /// It is refused.
    Refused(WebhookError),
    /// The secret cannot be read.
    Unavailable(WorkflowError),
}

/// The cached secret of one webhook.
#[derive(Debug)]
pub(crate) struct WebhookSecret(Cached<Secret>);

impl WebhookSecret {
    pub(crate) const fn new() -> Self {
        Self(Cached::new())
    }

    /// Reads a message with the secret in the parameter `name`.
    pub(crate) async fn read(
        &self,
        parameters: &dyn Parameters,
        name: &str,
        message: impl Fn(&Secret) -> Result<Event, WebhookError>,
    ) -> Result<Event, Unread> {
        let known = self.0.get(CACHED);
        let is_fresh = known.is_none();
        let secret = match known {
            Some(secret) => secret,
            None => self.renew(parameters, name).await?,
        };
        let read = match message(&secret) {
            Err(WebhookError::NotVerified) if !is_fresh && self.0.get(MINIMUM_AGE).is_none() => {
                message(&self.renew(parameters, name).await?)
            }
            read => read,
        };
        read.map_err(Unread::Refused)
    }

    async fn renew(&self, parameters: &dyn Parameters, name: &str) -> Result<Secret, Unread> {
        let missing =
            || WorkflowError { call: "GetParameter", error: "the secret of the webhook is missing".to_owned() };
        let value = parameters.secret(name).await.map_err(Unread::Unavailable)?;
        let secret = value.as_deref().and_then(Secret::new).ok_or_else(missing).map_err(Unread::Unavailable)?;
        self.0.put(secret.clone());
        Ok(secret)
    }
}

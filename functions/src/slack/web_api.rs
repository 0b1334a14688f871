//! The calls of Slack that cannot be left to `notify`: a modal must open within three seconds after the press of a button, and a review
//! link must not be stored.

use std::time::Duration;

use async_trait::async_trait;
use plangate_control::ports::parameters::Parameters;
use plangate_slack::{CallError, Client, Message, bot_token, is_token_refused};
use serde_json::Value;
use tokio::time::Instant;

use crate::runtime::{Cached, optional_env};

/// How long the client with its token is cached.
const CACHED: Duration = Duration::from_secs(300);

/// How long a call may take, unless the request has less time left.
const TIMEOUT: Duration = Duration::from_secs(8);

/// Slack, as far as this function calls it.
#[async_trait]
pub(crate) trait WebApi: Send + Sync {
    /// Opens a modal for the person whose press of a button has the id `trigger`.
    async fn open(&self, trigger: &str, view: Value) -> Result<(), CallError>;
    /// Replaces the content of a modal that was opened with the same `external_id`.
    async fn fill(&self, view: Value) -> Result<(), CallError>;
    /// Shows a message in a channel to one user alone.
    async fn post_privately(&self, channel: &str, user: &str, message: &Message) -> Result<(), CallError>;
}

/// The cached client of Slack.
#[derive(Debug)]
pub(crate) struct CachedClient(Cached<Client>);

/// The cached client, and the parameters with its token.
pub(crate) struct RequestClient<'a> {
    cached: &'a Cached<Client>,
    parameters: &'a dyn Parameters,
    until: Instant,
}

impl CachedClient {
    pub(crate) const fn new() -> Self {
        Self(Cached::new())
    }

    /// The client for one request. Its calls end at `until`.
    pub(crate) const fn with<'a>(&'a self, parameters: &'a dyn Parameters, until: Instant) -> RequestClient<'a> {
        RequestClient { cached: &self.0, parameters, until }
    }
}

impl RequestClient<'_> {
    async fn client(&self) -> Result<Client, CallError> {
        let client = self.cached.get_or_read(CACHED, async || {
            let name = optional_env("PLANGATE_SLACK_BOT_TOKEN");
            let token = self.parameters.secret(&name).await.map_err(|error| error.to_string())?;
            let token = token.as_deref().and_then(bot_token).ok_or("the bot token is missing")?;
            Client::new(&optional_env("PLANGATE_SLACK_API"), token, TIMEOUT).map_err(|error| error.to_string())
        });
        client.await.map_err(|error: String| {
            tracing::error!(error, "the Slack client cannot be created");
            CallError::never("no_client")
        })
    }

    async fn in_time(&self, call: impl Future<Output = Result<(), CallError>>) -> Result<(), CallError> {
        let called = tokio::time::timeout_at(self.until, call).await;
        let called = called.unwrap_or_else(|_| Err(CallError::later("timeout")));
        if called.as_ref().is_err_and(is_token_refused) {
            self.cached.forget();
        }
        called
    }
}

#[async_trait]
impl WebApi for RequestClient<'_> {
    async fn open(&self, trigger: &str, view: Value) -> Result<(), CallError> {
        self.in_time(self.client().await?.open(trigger, &view)).await
    }

    async fn fill(&self, view: Value) -> Result<(), CallError> {
        self.in_time(self.client().await?.fill(&view)).await
    }

    async fn post_privately(&self, channel: &str, user: &str, message: &Message) -> Result<(), CallError> {
        self.in_time(self.client().await?.post_privately(channel, user, message)).await
    }
}

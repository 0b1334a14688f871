//! Posting messages in Slack, and repeating calls that fail.

use std::time::Duration;

use async_trait::async_trait;
use plangate_control::ports::parameters::Parameters;
use plangate_slack::{CallError, Client, Message, bot_token, is_message_refused, is_token_refused};

use crate::notify::rate_limit::RateLimit;
use crate::runtime::Cached;

/// Slack, as far as messages are concerned.
#[async_trait]
pub(crate) trait Messenger: Send + Sync {
    /// Posts a message, and returns its id.
    async fn post(&self, channel: &str, message: &Message) -> Result<String, CallError>;
    /// Posts a reply to a message, which the channel sees too.
    async fn broadcast(&self, channel: &str, thread: &str, message: &Message) -> Result<(), CallError>;
    /// Replaces a posted message.
    async fn update(&self, channel: &str, posted: &str, message: &Message) -> Result<(), CallError>;
    /// Posts a text that only one user sees.
    async fn reply(&self, channel: &str, user: &str, text: &str) -> Result<(), CallError>;
}

/// How long the client with its token is cached.
const CACHED: Duration = Duration::from_secs(300);

/// How long one call may take.
const TIMEOUT: Duration = Duration::from_secs(8);

static CLIENT: Cached<Client> = Cached::new();

/// Slack limits each method on its own.
static POSTS: RateLimit = RateLimit::new();
static UPDATES: RateLimit = RateLimit::new();
static REPLIES: RateLimit = RateLimit::new();

/// The client of Slack.
pub(crate) struct SlackMessenger(Client);

impl SlackMessenger {
    /// Creates the client for the address `api`, with the token in the parameter `token`.
    ///
    /// # Errors
    /// The token or the address is missing or invalid.
    pub(crate) async fn connect(parameters: &dyn Parameters, token: &str, api: &str) -> Result<Self, CallError> {
        let client = CLIENT.get_or_read(CACHED, async || {
            let read = parameters.secret(token).await.map_err(|error| {
                tracing::error!(%error, "the bot token cannot be read");
                CallError::later("token_unreadable")
            })?;
            let token = read.as_deref().and_then(bot_token).ok_or_else(|| CallError::later("no_token"))?;
            Client::new(api, token, TIMEOUT).map_err(|error| {
                tracing::error!(%error, "the Slack client cannot be created");
                CallError::later("no_client")
            })
        });
        client.await.map(Self)
    }
}

/// Removes the cached client if Slack rejected its token, because the token may have been replaced.
fn checked<T>(called: Result<T, CallError>) -> Result<T, CallError> {
    if called.as_ref().is_err_and(is_token_refused) {
        CLIENT.forget();
    }
    called
}

#[async_trait]
impl Messenger for SlackMessenger {
    async fn post(&self, channel: &str, message: &Message) -> Result<String, CallError> {
        checked(POSTS.call(self.0.post(channel, message)).await)
    }

    async fn update(&self, channel: &str, posted: &str, message: &Message) -> Result<(), CallError> {
        checked(UPDATES.call(self.0.update(channel, posted, message)).await)
    }

    async fn broadcast(&self, channel: &str, thread: &str, message: &Message) -> Result<(), CallError> {
        checked(POSTS.call(self.0.post_to(channel, Some(thread), message)).await).map(drop)
    }

    async fn reply(&self, channel: &str, user: &str, text: &str) -> Result<(), CallError> {
        checked(REPLIES.call(self.0.tell(channel, user, text)).await)
    }
}

/// How often and how long a call is repeated.
#[derive(Debug, Clone)]
pub(crate) struct Backoff {
    /// The pauses between the calls of one invocation.
    pauses: Vec<Duration>,
    /// The longest pause in one invocation. If Slack asks for a longer one, the call is left to a later invocation.
    pub(crate) longest: Duration,
    /// After how many seconds of failures a message is given up.
    pub(crate) give_up_after: u32,
}

impl Backoff {
    /// Three calls, which together take less time than the function has.
    pub(crate) fn of_lambda(give_up_after: u32) -> Self {
        let pauses = vec![Duration::from_secs(1), Duration::from_secs(3)];
        Self { pauses, longest: Duration::from_secs(10), give_up_after }
    }

    /// Three calls without pauses.
    #[cfg(test)]
    pub(crate) fn none(give_up_after: u32) -> Self {
        Self { pauses: vec![Duration::ZERO; 2], longest: Duration::ZERO, give_up_after }
    }

    /// Repeats a call while it fails temporarily.
    pub(crate) async fn retry<T>(&self, mut call: impl AsyncFnMut() -> Result<T, CallError>) -> Result<T, CallError> {
        for pause in &self.pauses {
            match call().await {
                Err(CallError::Later { after, code }) => {
                    let asked = after.map_or(*pause, |seconds| Duration::from_secs(u64::from(seconds)));
                    tracing::warn!(code, "a call of Slack failed temporarily; retrying");
                    tokio::time::sleep(asked.min(self.longest)).await;
                    if asked > self.longest {
                        return Err(CallError::Later { code, after });
                    }
                }
                result => return result,
            }
        }
        call().await
    }

    /// Posts a message, or replaces the one that was posted. If Slack refuses its size or form, `short` is shown instead. Returns the
    /// id of the message.
    pub(crate) async fn show<M: Messenger>(
        &self,
        messenger: &M,
        channel: &str,
        posted: Option<&str>,
        message: &Message,
        short: Option<&Message>,
    ) -> Result<String, CallError> {
        let shown = self.send(messenger, channel, posted, message).await;
        if let (Err(error), Some(short)) = (&shown, short)
            && is_message_refused(error)
        {
            tracing::warn!(code = error.code(), "Slack refused a message; its short form follows");
            return self.send(messenger, channel, posted, short).await;
        }
        shown
    }

    async fn send<M: Messenger>(
        &self,
        messenger: &M,
        channel: &str,
        posted: Option<&str>,
        message: &Message,
    ) -> Result<String, CallError> {
        let call = async || match posted {
            Some(posted) => messenger.update(channel, posted, message).await.map(|()| posted.to_owned()),
            None => messenger.post(channel, message).await,
        };
        self.retry(call).await
    }
}

//! Calls of Slack's Web API: bounded in time and size, and each failure of one of two kinds.

use std::time::Duration;

use plangate_http::{CallError, Token, address};
use serde::Deserialize;
use serde_json::{Value, json};

use crate::message::Message;
use crate::text::{TEXT_LIMIT, escaped, length, section};

/// The most bytes of an answer.
const ANSWER_LIMIT: u64 = 1024 * 1024;

/// A bot's token from the value of a parameter. `None` if that cannot be one.
pub fn bot_token(value: &str) -> Option<Token> {
    if value.trim().len() <= 1024 { Token::new(value) } else { None }
}

/// Why there is no client.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("`{0}` is not a valid Slack API URL: expected `https://HOST/PATH`")]
pub struct ClientError(String);

/// Whether Slack does not take the token: it may have been replaced.
pub fn is_token_refused(error: &CallError) -> bool {
    matches!(
        error.code(),
        "invalid_auth"
            | "not_authed"
            | "token_revoked"
            | "token_expired"
            | "account_inactive"
            | CallError::UNTRUSTED_CERTIFICATE
    )
}

/// Whether Slack does not take the message because of its size or form: a shorter one may pass.
pub fn is_message_refused(error: &CallError) -> bool {
    matches!(error.code(), "msg_blocks_too_long" | "msg_too_long" | "invalid_blocks" | "invalid_blocks_format")
}

/// Whether the user has not joined the channel. People can press buttons in a public one that they only preview.
pub fn is_outside_channel(error: &CallError) -> bool {
    error.code() == "user_not_in_channel"
}

/// Calls Slack with a bot's token.
#[derive(Debug, Clone)]
pub struct Client {
    http: plangate_http::Client,
    api: String,
    token: Token,
}

#[derive(Deserialize)]
struct Answer {
    ok: bool,
    #[serde(default)]
    error: Option<String>,
    #[serde(default)]
    ts: Option<String>,
}

impl Client {
    /// A client of the API at `api`, such as `https://slack.com/api`; each call takes at most `within`.
    ///
    /// # Errors
    /// The address is none, or the token would go to another machine unprotected.
    pub fn new(api: &str, token: Token, within: Duration) -> Result<Self, ClientError> {
        address::service(api).ok_or_else(|| ClientError(api.to_owned()))?;
        Ok(Self { http: plangate_http::Client::new(within), api: api.trim_end_matches('/').to_owned(), token })
    }

    /// Posts a message into a channel; gives what names it there.
    ///
    /// # Errors
    /// Slack did not, or nobody knows whether it did.
    pub async fn post(&self, channel: &str, message: &Message) -> Result<String, CallError> {
        self.post_to(channel, None, message).await
    }

    /// Like [`Self::post`]. With a `thread`, the message is a reply to that message, which the channel sees too.
    ///
    /// # Errors
    /// Slack did not post it, or did not respond.
    pub async fn post_to(&self, channel: &str, thread: Option<&str>, message: &Message) -> Result<String, CallError> {
        let mut body = json!({
            "channel": channel, "text": message.text, "blocks": message.blocks, "parse": "none", "link_names": false,
            "unfurl_links": false, "unfurl_media": false
        });
        if let (Some(thread), Some(fields)) = (thread, body.as_object_mut()) {
            fields.extend([("thread_ts".to_owned(), json!(thread)), ("reply_broadcast".to_owned(), json!(true))]);
        }
        let answer = self.call("chat.postMessage", &body).await?;
        let named = |ts: &String| (1..=64).contains(&ts.len()) && ts.bytes().all(|b| b.is_ascii_digit() || b == b'.');
        answer.ts.filter(named).ok_or_else(|| CallError::later("no_timestamp"))
    }

    /// Makes a message that was posted be another.
    ///
    /// # Errors
    /// Slack did not, or nobody knows whether it did.
    pub async fn update(&self, channel: &str, posted: &str, message: &Message) -> Result<(), CallError> {
        let body = json!({
            "channel": channel, "ts": posted, "text": message.text, "blocks": message.blocks, "parse": "none",
            "link_names": false
        });
        self.call("chat.update", &body).await.map(drop)
    }

    /// Tells one user something, which nobody else sees: in the channel, or in a direct message if they have not joined it.
    ///
    /// # Errors
    /// Slack did not, or nobody knows whether it did.
    pub async fn tell(&self, channel: &str, user: &str, text: &str) -> Result<(), CallError> {
        let shown: String = if length(text) > TEXT_LIMIT { text.chars().take(1000).collect() } else { text.to_owned() };
        let message = Message { text: escaped(&shown), blocks: vec![section(&shown)] };
        match self.post_privately(channel, user, &message).await {
            Err(error) if is_outside_channel(&error) => self.post(user, &message).await.map(drop),
            result => result,
        }
    }

    /// Shows a message in a channel to one user alone.
    ///
    /// # Errors
    /// Slack did not, or nobody knows whether it did.
    pub async fn post_privately(&self, channel: &str, user: &str, message: &Message) -> Result<(), CallError> {
        let body = json!({
            "channel": channel, "user": user, "text": message.text, "blocks": message.blocks, "parse": "none",
            "link_names": false
        });
        self.call("chat.postEphemeral", &body).await.map(drop)
    }

    /// Opens a modal for whoever caused `trigger`, within three seconds of it.
    ///
    /// # Errors
    /// Slack did not, or nobody knows whether it did.
    pub async fn open(&self, trigger: &str, view: &Value) -> Result<(), CallError> {
        self.call("views.open", &json!({ "trigger_id": trigger, "view": view })).await.map(drop)
    }

    /// Replaces the content of the open modal that has the same `external_id` as `view`.
    ///
    /// # Errors
    /// Slack did not, or nobody knows whether it did.
    pub async fn fill(&self, view: &Value) -> Result<(), CallError> {
        self.call("views.update", &json!({ "external_id": view.get("external_id"), "view": view })).await.map(drop)
    }

    /// Makes a call, on a thread of its own: the client blocks.
    async fn call(&self, method: &str, body: &Value) -> Result<Answer, CallError> {
        let bytes = serde_json::to_vec(body).map_err(|_| CallError::never("unwritable"))?;
        let (client, address) = (self.clone(), format!("{}/{method}", self.api));
        let called = tokio::task::spawn_blocking(move || client.send(&address, &bytes)).await;
        called.unwrap_or_else(|_| Err(CallError::later("no_answer")))
    }

    fn send(&self, address: &str, bytes: &[u8]) -> Result<Answer, CallError> {
        let head = http::Request::post(address)
            .header("authorization", self.token.bearer())
            .header("content-type", "application/json; charset=utf-8");
        let response = self.http.send("slack", head, bytes)?;
        let status = response.status();
        if status == 429 {
            let after = response.header("retry-after").and_then(|value| value.parse().ok());
            return Err(CallError::Later { code: "ratelimited".to_owned(), after });
        }
        if status != 200 {
            return Err(CallError::later(format!("http_{status}")));
        }
        let answer = response.read(ANSWER_LIMIT)?;
        let answer: Answer = serde_json::from_slice(&answer).map_err(|_| CallError::later("no_answer"))?;
        if answer.ok { Ok(answer) } else { Err(refused(answer.error.as_deref().unwrap_or_default())) }
    }
}

/// What an error of Slack's is. Those of the platform itself pass, and so may those of a token that is being replaced; all
/// others are about what was asked.
fn refused(code: &str) -> CallError {
    const PASSING: &[&str] = &[
        "ratelimited",
        "rate_limited",
        "internal_error",
        "fatal_error",
        "service_unavailable",
        "request_timeout",
        // The workspace is being migrated.
        "team_added_to_org",
        "org_login_required",
    ];
    let part = |b: u8| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'_';
    let word = (1..=64).contains(&code.len()) && code.bytes().all(part);
    let code = if word { code.to_owned() } else { "unknown".to_owned() };
    let error = CallError::Never { code };
    let passing = PASSING.contains(&error.code()) || is_token_refused(&error);
    if passing { CallError::later(error.code()) } else { error }
}

#[cfg(test)]
#[path = "client_tests.rs"]
mod tests;

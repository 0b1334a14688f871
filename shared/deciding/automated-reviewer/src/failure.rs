//! Why a model did not answer, and what its provider said about it.

use std::time::Duration;

use plangate_base::display::inert;
use plangate_records::automated_review::{Cause, LONGEST_PROVIDER_MESSAGE};
use serde_json::Value;

/// A request without an answer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Failure {
    /// The cause.
    pub cause: Cause,
    /// What the provider said, escaped and limited in length.
    pub message: Option<String>,
    /// How long the provider asks to wait before the next request.
    pub retry_after: Option<Duration>,
}

impl Failure {
    /// Adds the provider's message. `secret` is the request's API key: some providers repeat a part of it.
    #[must_use]
    pub fn saying(mut self, message: &str, secret: Option<&str>) -> Self {
        let message = secret.map_or_else(|| message.to_owned(), |secret| without(message, secret));
        let line = message.split_whitespace().collect::<Vec<_>>().join(" ");
        let line: String = inert(&line).chars().take(LONGEST_PROVIDER_MESSAGE).collect();
        self.message = (!line.is_empty()).then_some(line);
        self
    }
}

impl From<Cause> for Failure {
    fn from(cause: Cause) -> Self {
        Self { cause, message: None, retry_after: None }
    }
}

/// The message in the body of an error: in the field where the providers have it, otherwise the whole text.
pub(crate) fn message(body: &[u8]) -> String {
    let value: Value = serde_json::from_slice(body).unwrap_or_default();
    let places = ["/error/message", "/message", "/error", "/detail"];
    let told = places.iter().find_map(|place| value.pointer(place)?.as_str());
    told.map_or_else(|| String::from_utf8_lossy(body).into_owned(), str::to_owned)
}

/// `text` without the words that contain the beginning or the end of `secret`.
fn without(text: &str, secret: &str) -> String {
    let ends = [secret.get(..4).unwrap_or(secret), secret.get(secret.len().saturating_sub(4)..).unwrap_or(secret)];
    let hidden = |word: &str| ends.iter().any(|end| word.contains(end));
    let words = text.split_whitespace().map(|word| if hidden(word) { "[hidden]" } else { word });
    words.collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn said(body: &str) -> Option<String> {
        Failure::from(Cause::RequestRefused).saying(&message(body.as_bytes()), Some("sk-ab-0123456789-wxyz")).message
    }

    #[test]
    fn the_message_of_each_provider_is_found() {
        for body in [
            r#"{"type":"error","error":{"type":"invalid_request_error","message":"No such model."}}"#,
            r#"{"error":{"message":"No such model.","type":"invalid_request_error","param":"model","code":null}}"#,
            r#"{"error":"No such model."}"#,
            r#"{"object":"error","message":"No such model.","code":404}"#,
            r#"{"detail":"No such model."}"#,
            "No such\r\n model.\n",
        ] {
            assert_eq!(said(body).as_deref(), Some("No such model."), "{body}");
        }
        assert_eq!(said(""), None);
        assert_eq!(said(r#"{"detail":[{"loc":["body"]}]}"#).as_deref(), Some(r#"{"detail":[{"loc":["body"]}]}"#));
    }

    #[test]
    fn a_message_is_short_plain_text_without_the_key() {
        let text = "Incorrect API key provided: sk-ab-01********wxyz. See\u{1b}[2J \u{202e}more.";
        let said = said(&serde_json::json!({ "error": { "message": text } }).to_string()).unwrap();
        assert_eq!(said, "Incorrect API key provided: [hidden] See\\u{1b}[2J \\u{202e}more.");
        let long = Failure::from(Cause::RequestRefused).saying(&"\u{7}x".repeat(5000), None).message.unwrap();
        assert_eq!(long.chars().count(), LONGEST_PROVIDER_MESSAGE);
    }
}

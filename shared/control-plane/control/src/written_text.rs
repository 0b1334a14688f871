//! What people write is searched for credentials before it is stored or posted. The audit archive cannot be changed afterwards.

use plangate_api::ErrorCode;
use plangate_base::display::truncate;
use plangate_base::purpose::{Message, Purpose};
use plangate_records::settings::{WORDS_LIMIT, plain};
pub use plangate_secrets::redact_credentials;

use crate::error::Refusal;

/// Checks the reason or the note that a person gives as `field`, and returns it without credentials.
pub(crate) fn to_words(field: &str, text: &str) -> Result<String, Refusal> {
    if text.trim().is_empty() || !plain(text, WORDS_LIMIT) {
        let message = format!("`{field}` must have 1 to {WORDS_LIMIT} characters, without control characters");
        return Err(Refusal::new(ErrorCode::InvalidRequest, message));
    }
    Ok(redact_words(text))
}

/// A placeholder can be longer than its credential.
pub(crate) fn redact_words(text: &str) -> String {
    truncate(&redact_credentials(text), WORDS_LIMIT)
}

pub(crate) fn redact_message(message: &Message) -> Option<Message> {
    Message::shortened(&redact_credentials(message.as_str()))
}

pub(crate) fn redact_purpose(purpose: &Purpose) -> Purpose {
    Purpose { message: purpose.message.as_ref().and_then(redact_message), ..purpose.clone() }
}

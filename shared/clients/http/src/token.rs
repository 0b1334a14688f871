//! Credentials that are sent in a header.

use http::HeaderValue;

/// A token or an API key. `Debug` does not show it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Token {
    bare: HeaderValue,
    bearer: HeaderValue,
}

impl Token {
    /// `None` unless the trimmed text has 1 to 4,096 visible ASCII characters.
    pub fn new(text: &str) -> Option<Self> {
        let text = text.trim();
        if !(1..=4096).contains(&text.len()) || !text.bytes().all(|b| b.is_ascii_graphic()) {
            return None;
        }
        Some(Self { bare: sensitive(text)?, bearer: sensitive(&format!("Bearer {text}"))? })
    }

    /// The value of a header such as `x-api-key`.
    pub fn bare(&self) -> HeaderValue {
        self.bare.clone()
    }

    /// The value of `Authorization`.
    pub fn bearer(&self) -> HeaderValue {
        self.bearer.clone()
    }
}

fn sensitive(text: &str) -> Option<HeaderValue> {
    let mut value = HeaderValue::from_str(text).ok()?;
    value.set_sensitive(true);
    Some(value)
}

//! Decodes the scripts that machines run when they start, so that people can read them.

use crate::search::{SecretSearch, layers};

/// Whether the value at `path` is user data: `user_data_base64`, `metadata["user-data"]`, `os_profile[0].custom_data`.
pub(crate) fn is_user_data(path: &str) -> bool {
    let name = path.rsplit(['.', '[']).next().unwrap_or_default().trim_matches(['"', ']']);
    let name = name.strip_suffix("_base64").unwrap_or(name);
    ["user_data", "user-data", "userdata", "custom_data"].iter().any(|known| name.eq_ignore_ascii_case(known))
}

/// Decodes the script in `text`, if the value at `path` is user data in base64, with or without gzip.
pub fn decode_user_data(path: &str, text: &str) -> Option<String> {
    is_user_data(path).then(|| layers::decode_whole(text)).flatten()
}

impl SecretSearch {
    /// Decodes user data, unless the encoded text itself is a secret: nothing would redact the lines of its script.
    pub(crate) fn decode_user_data(&self, path: &str, text: &str) -> Option<String> {
        let decoded = decode_user_data(path, text)?;
        if self.is_literally_in(text) { None } else { Some(decoded) }
    }
}

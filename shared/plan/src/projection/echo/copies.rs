//! Searches a text for given strings, also behind escapes, line breaks and base64. Rules 2 and 3 depend on every detail.

use std::collections::BTreeSet;

use crate::projection::echo::encodings::{from_base64, is_marked, joined, password_of_address, unescaped, unwrapped};
use crate::projection::echo::search::{LongStrings, ShortStrings, Strings};
use crate::projection::rules::Rules;

/// Only this many bytes of a longer secret are compared. Every text with the same beginning is hidden too.
pub(super) const MAX_COMPARED_BYTES: usize = 4096;
/// Only this many bytes of a longer secret are searched for in base64 and hex.
pub(super) const MAX_ENCODED_BYTES: usize = 768;
/// Base64 can contain base64, this many times.
const MAX_DEPTH: usize = 2;

/// The first characters of `text`, at most `max_bytes` long.
pub(super) fn prefix(text: &str, max_bytes: usize) -> &str {
    text.get(..text.floor_char_boundary(max_bytes)).unwrap_or(text)
}

/// Finds copies of masked strings.
pub(super) struct Copies {
    /// These count only where a password belongs: in `scheme://user:password@host`, and in the base64 of `user:password`.
    words: BTreeSet<String>,
    /// These count where no letter and no digit touches them.
    delimited: ShortStrings,
    /// These and the long ones count anywhere.
    pub(super) short: ShortStrings,
    pub(super) long: LongStrings,
    rules: Rules,
}

impl Copies {
    pub(super) fn new(
        rules: Rules,
        words: BTreeSet<String>,
        delimited: Vec<String>,
        short: Vec<String>,
        long: Strings,
    ) -> Self {
        Self {
            words,
            delimited: ShortStrings::of(delimited),
            short: ShortStrings::of(short),
            long: LongStrings::of(long),
            rules,
        }
    }

    /// Whether there is nothing to find.
    pub(super) fn is_empty(&self) -> bool {
        self.words.is_empty() && self.delimited.is_empty() && self.short.is_empty() && self.long.is_empty()
    }

    /// Whether `text` is or contains a copy.
    pub(super) fn in_text(&self, text: &str) -> bool {
        self.is_in(text, 0)
    }

    fn is_in(&self, text: &str, depth: usize) -> bool {
        if self.is_plain_in(text) {
            return true;
        }
        if !is_marked(text) {
            return self.is_in_base64(text, depth);
        }
        let plain = unescaped(text);
        if plain.as_deref().is_some_and(|plain| self.is_plain_in(plain)) {
            return true;
        }
        let plain = plain.as_deref().unwrap_or(text);
        let joined = joined(plain);
        if joined.as_deref().is_some_and(|joined| self.long.is_in(joined)) {
            return true;
        }
        // Without white space, the word before base64 becomes a part of it, and it cannot be decoded.
        if self.rules >= Rules::V3
            && joined.is_some()
            && (self.is_in_base64(plain, depth) || self.is_in_base64(&unwrapped(plain), depth))
        {
            return true;
        }
        let holds_password =
            || password_of_address(text).is_some_and(|password| self.words.contains(password.as_ref()));
        (depth < MAX_DEPTH && holds_password()) || self.is_in_base64(joined.as_deref().unwrap_or(plain), depth)
    }

    pub(super) fn is_in_base64(&self, text: &str, depth: usize) -> bool {
        depth < MAX_DEPTH
            && from_base64(text).any(|decoded| {
                decoded.split_once(':').is_some_and(|(_, password)| self.words.contains(password))
                    || self.is_in(&decoded, depth + 1)
            })
    }

    pub(super) fn is_plain_in(&self, text: &str) -> bool {
        self.long.is_in(text) || self.delimited.is_in(text, true) || self.short.is_in(text, false)
    }
}

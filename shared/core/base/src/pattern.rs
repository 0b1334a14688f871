//! Patterns in policies, for types, addresses and paths. `*` matches any text, even an empty one. Every other character
//! matches itself.

use std::fmt;

use schemars::json_schema;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::schema;

/// The maximum length of a pattern, in bytes.
const MAX_LENGTH: usize = 512;

/// A pattern for a whole text, such as `aws_iam_*` or `module.db["a"].*`.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Pattern(String);

impl Pattern {
    /// Creates a pattern.
    ///
    /// # Errors
    /// The text is empty, longer than 512 bytes, or has a control character.
    pub fn new(text: impl Into<String>) -> Result<Self, PatternError> {
        let text = text.into();
        if text.is_empty() || text.len() > MAX_LENGTH || text.chars().any(char::is_control) {
            return Err(PatternError);
        }
        Ok(Self(text))
    }

    /// The text of the pattern.
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// Whether the pattern matches the whole `text`.
    pub fn matches(&self, text: &str) -> bool {
        // The catalog has thousands of patterns, and most differ from a name at one of its ends.
        let differs = |own: Option<u8>, other: Option<u8>| own != Some(b'*') && own != other;
        if differs(self.0.bytes().next(), text.bytes().next())
            || differs(self.0.bytes().next_back(), text.bytes().next_back())
        {
            return false;
        }
        let Some(star) = self.0.bytes().position(|byte| byte == b'*') else { return self.0 == text };
        let (first, others) = self.0.split_at(star);
        let Some(mut rest) = text.strip_prefix(first) else { return false };
        let last_star = others.bytes().rposition(|byte| byte == b'*').unwrap_or_default();
        let (middle, last) = others.split_at(last_star + 1);
        if !rest.ends_with(last) {
            return false;
        }
        let pieces = middle.split('*').filter(|piece| !piece.is_empty());
        for piece in pieces {
            // The first match leaves the most text for the following pieces.
            let Some(at) = rest.find(piece) else { return false };
            rest = rest.split_at(at + piece.len()).1;
        }
        rest.ends_with(last)
    }

    /// Whether this pattern matches every text that `other` matches. `*` is no other character here, so only a `*` can match one.
    pub fn includes(&self, other: &Self) -> bool {
        self.matches(&other.0)
    }

    /// Whether there is a text that both patterns match.
    pub fn overlaps(&self, other: &Self) -> bool {
        let theirs = other.0.as_bytes();
        // Whether the rests of both patterns have a common text: first without this pattern, then with its last character, and so on.
        let mut below: Vec<bool> = Vec::new();
        for own in self.0.bytes().map(Some).chain([None]).rev() {
            let mut row = vec![false; theirs.len() + 1];
            let mut after = false;
            for at in (0..=theirs.len()).rev() {
                let shorter = |place: usize| below.get(place).copied().unwrap_or(false);
                after = match (own, theirs.get(at).copied()) {
                    (None, None) => true,
                    (Some(b'*'), _) | (_, Some(b'*')) => shorter(at) || after,
                    (Some(own), Some(byte)) => own == byte && shorter(at + 1),
                    _ => false,
                };
                if let Some(cell) = row.get_mut(at) {
                    *cell = after;
                }
            }
            below = row;
        }
        below.first().copied().unwrap_or(false)
    }
}

/// The error for an invalid pattern.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("a pattern must have 1 to 512 bytes and no control characters")]
pub struct PatternError;

impl fmt::Debug for Pattern {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&self.0, f)
    }
}

impl Serialize for Pattern {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&self.0)
    }
}

impl<'de> Deserialize<'de> for Pattern {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Self::new(String::deserialize(deserializer)?).map_err(serde::de::Error::custom)
    }
}

schema_type!(impl Pattern = "common.v1.pattern", |_| json_schema!({
    "description": "A pattern that must match the whole string. `*` matches any characters, and every other character \
         matches itself.",
    "type": "string",
    "minLength": 1,
    "maxLength": MAX_LENGTH,
    "pattern": schema::LINE,
}));

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn patterns_overlap_if_a_text_matches_both() {
        let letters =
            ["", "a", "b", "*", "a*", "*a", "b*", "*b", "ab", "*a*", "a*b", "b*a", "**", "a**b", "ab*ba", "*ab"];
        let mut texts = vec![String::new()];
        for length in 0..6 {
            let longer: Vec<String> = texts
                .iter()
                .filter(|text| text.len() == length)
                .flat_map(|text| [format!("{text}a"), format!("{text}b")])
                .collect();
            texts.extend(longer);
        }
        let patterns: Vec<Pattern> = letters.iter().filter_map(|text| Pattern::new(*text).ok()).collect();
        for one in &patterns {
            for other in &patterns {
                let expected = texts.iter().any(|text| one.matches(text) && other.matches(text));
                assert_eq!(one.overlaps(other), expected, "{one:?} {other:?}");
            }
        }
    }

    #[test]
    fn only_a_star_is_special() {
        for (pattern, text, expected) in [
            ("aws_iam_*", "aws_iam_role", true),
            ("aws_iam_*", "aws_iam_", true),
            ("aws_iam_*", "xaws_iam_role", false),
            ("*", "", true),
            ("a", "a", true),
            ("a", "ab", false),
            ("a", "ba", false),
            ("*b*b", "ab", false),
            ("*b*b", "bb", true),
            ("a*a", "a", false),
            ("a**a", "aa", true),
            ("m[\"a\"].*", "m[\"a\"].x", true),
            ("a.c", "abc", false),
            ("a?c", "abc", false),
            ("*ab*abc", "xabyabcabc", true),
            ("é*é", "éé", true),
        ] {
            assert_eq!(Pattern::new(pattern).unwrap().matches(text), expected, "`{pattern}` on `{text}`");
        }
    }
}

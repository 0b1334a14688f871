//! Finds copies of secrets in a text: plain, escaped, wrapped over lines, or encoded.
//!
//! There are too many ways to escape and indent a secret to search for each. So the search removes escapes and line
//! breaks from the text instead.

pub(crate) mod automata;
pub(crate) mod encodings;
pub(crate) mod layers;
pub(crate) mod memo;
pub(crate) mod patterns;
pub(crate) mod pieces;
pub(crate) mod user_data;
mod yaml;

use std::collections::BTreeSet;
use std::sync::Arc;

use plangate_plan::value::Value;

use crate::cause::SecretCause;
use encodings::{
    MIN_BASE64_CHARS, SPECIAL, base64_patterns, classify, decode_base64_runs, hex_patterns, is_simple, spellings,
    strip_whitespace, truncate, unescape, unwrap_lines, url_password,
};
use layers::Layer;
use memo::Memo;
use patterns::{BLOCK_BYTES, PatternList, PatternSet};

/// Shorter patterns have their own set, because they would slow the search for all others.
pub(crate) const MIN_LONG_BYTES: usize = 6;
/// Only this much of a secret is compared. Every text with the same beginning is redacted too.
pub(crate) const MAX_COMPARED_BYTES: usize = 4096;
/// Only this much of a secret is searched for in base64 and hex.
pub(crate) const MAX_ENCODED_BYTES: usize = 768;
/// The depth of base64 inside base64 that the plain search decodes. [`layers`] goes deeper.
const MAX_BASE64_DEPTH: usize = 2;
/// These stay readable where a plan has them as numbers.
const DATABASE_PORTS: [&str; 5] = ["1433", "1521", "3306", "5432", "6379"];

/// A string that must not be shown. It has no `Debug` output.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct SensitiveText {
    pub text: String,
    /// Whether it is so short that it only counts as a whole word.
    pub is_word: bool,
}

impl SensitiveText {
    /// Creates a text that counts wherever it occurs.
    pub fn new(text: impl Into<String>) -> Self {
        Self { text: text.into(), is_word: false }
    }
}

/// A secret with its cause and its location. The order of the fields makes the plainest cause sort first.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct SecretOrigin {
    pub(crate) cause: SecretCause,
    pub(crate) location: String,
    pub(crate) secret: SensitiveText,
}

/// The compiled patterns of a search.
#[derive(Default)]
pub(crate) struct SearchIndex {
    pub(crate) long: PatternSet,
    pub(crate) short: PatternSet,
    /// These count only as whole words.
    pub(crate) words: PatternSet,
    /// These count only as the password of a URL or of HTTP basic authentication.
    pub(crate) common: BTreeSet<String>,
    /// The untruncated secrets without whitespace, sorted. They tell where a copy ends.
    pub(crate) full_texts: Vec<String>,
    /// These secrets stay readable as the runtime of a Lambda function or layer.
    pub(crate) runtimes: BTreeSet<String>,
}

impl SearchIndex {
    pub(crate) fn new(texts: &[SensitiveText]) -> Self {
        let mut words = PatternList::default();
        let mut anywhere = PatternList::default();
        let mut full_texts = Vec::new();

        for SensitiveText { text, is_word } in texts {
            let patterns = if *is_word { &mut words } else { &mut anywhere };
            let mut add = |spelling: &str| {
                add_plain_patterns(truncate(spelling, MAX_COMPARED_BYTES), patterns);
                full_texts.push(strip_whitespace(spelling));
            };
            if is_simple(text) {
                add(text);
            } else {
                spellings(text).iter().for_each(|spelling| add(spelling));
            }
            // Database clients take the password directly after this option.
            if *is_word {
                add(&format!("-p{text}"));
            }

            let start = truncate(text, MAX_ENCODED_BYTES);
            hex_patterns(start, &mut anywhere);
            base64_patterns(start.as_bytes(), &mut anywhere);
            // Decoding finds UTF-16 only if the text is ASCII.
            if !start.is_ascii() {
                for order in [u16::to_le_bytes, u16::to_be_bytes] {
                    base64_patterns(&Vec::from_iter(start.encode_utf16().flat_map(order)), &mut anywhere);
                }
            }
        }

        full_texts.sort_unstable();
        Self {
            short: PatternSet::new(
                anywhere.iter().filter(|pattern| pattern.len() < MIN_LONG_BYTES).collect(),
                BLOCK_BYTES,
            ),
            long: PatternSet::new(anywhere, MIN_LONG_BYTES),
            words: PatternSet::new(words, BLOCK_BYTES),
            full_texts,
            ..Self::default()
        }
    }

    fn is_empty(&self) -> bool {
        self.long.is_empty() && self.short.is_empty() && self.words.is_empty() && self.common.is_empty()
    }

    fn is_in(&self, text: &str) -> bool {
        self.long.is_in(text) || self.words.is_word_in(text) || self.short.is_in(text)
    }
}

/// Adds `text` as it is, as it reads when its lines are joined, and as a query string writes it.
pub(crate) fn add_plain_patterns(text: &str, patterns: &mut PatternList) {
    if text.contains(char::is_whitespace) {
        patterns.push(&strip_whitespace(text));
        patterns.push(&text.replace(' ', "+"));
    }
    patterns.push(text);
}

/// The search for copies of a set of secrets. A clone shares the patterns.
#[derive(Clone)]
pub struct SecretSearch {
    pub(crate) index: Arc<SearchIndex>,
    /// The search for other secrets, whose matches count too.
    pub(crate) other: Option<Box<Self>>,
    /// Only explanations need these.
    pub(crate) origins: Arc<[SecretOrigin]>,
    memo: Memo,
}

impl Default for SecretSearch {
    fn default() -> Self {
        Self::from_texts(&[])
    }
}

impl SecretSearch {
    pub(crate) fn new(index: SearchIndex) -> Self {
        Self { index: Arc::new(index), other: None, origins: Arc::default(), memo: Memo::default() }
    }

    /// Builds the search for exactly these texts.
    pub fn from_texts(texts: &[SensitiveText]) -> Self {
        Self::new(SearchIndex::new(texts))
    }

    /// Builds the search for other texts, with the exceptions of this one.
    pub(crate) fn for_texts(&self, texts: &[SensitiveText]) -> Self {
        let SearchIndex { common, runtimes, .. } = &*self.index;
        Self::new(SearchIndex { common: common.clone(), runtimes: runtimes.clone(), ..SearchIndex::new(texts) })
    }

    /// Also finds what `other` finds.
    #[must_use]
    pub fn with_other(self, other: Self) -> Self {
        Self { other: Some(Box::new(other)), ..self }
    }

    /// Whether there is nothing to find.
    pub fn is_empty(&self) -> bool {
        self.index.is_empty() && self.other.as_ref().is_none_or(|other| other.is_empty())
    }

    /// Whether a secret is in `text`.
    pub fn is_in(&self, text: &str) -> bool {
        self.has_own_secret(text) || self.other.as_ref().is_some_and(|other| other.is_in(text))
    }

    /// Like [`Self::is_in`], without the secrets of [`Self::with_other`].
    pub(crate) fn has_own_secret(&self, text: &str) -> bool {
        if text.len() < BLOCK_BYTES || self.index.is_empty() {
            return false;
        }
        if text.len() < MIN_BASE64_CHARS && classify(text) & SPECIAL == 0 {
            return self.index.is_in(text);
        }
        self.memo.search(text, || self.is_in_text(text, 0) || self.is_in_layers(text) || self.is_in_quoted_yaml(text))
    }

    /// Whether a secret is in `value`, at any depth.
    pub fn is_in_value(&self, value: &Value<'_>) -> bool {
        !self.is_empty() && (self.is_in_node(value) || value.children().any(|(_, child)| self.is_in_value(child)))
    }

    /// Whether a secret is in the attribute `name` of a resource, apart from readable runtimes.
    pub fn is_in_attribute(&self, name: &str, value: &Value<'_>) -> bool {
        value.as_list().iter().any(|item| self.is_in_value(item) && !self.is_readable_runtime(name, item))
    }

    /// Whether a secret is in a string, in a number, or in the keys of an object.
    pub(crate) fn is_in_node(&self, value: &Value<'_>) -> bool {
        match value {
            Value::String(text) => self.is_in(text),
            Value::Number(digits) => self.is_in_number(digits),
            _ => value.fields().iter().any(|(key, _)| self.is_in(key)),
        }
    }

    pub(crate) fn is_readable_runtime(&self, path: &str, value: &Value<'_>) -> bool {
        value.text().is_some_and(|text| self.index.runtimes.contains(text))
            && matches!(
                path.trim_end_matches(|c| matches!(c, '0'..='9' | '[' | ']')),
                "runtime" | "compatible_runtimes"
            )
    }

    fn is_in_number(&self, digits: &str) -> bool {
        // Among numbers as short as a port, only withheld ones are in this set.
        let is_found =
            if DATABASE_PORTS.contains(&digits) { self.index.short.is_in(digits) } else { self.has_own_secret(digits) };
        is_found || self.other.as_ref().is_some_and(|other| other.is_in_number(digits))
    }

    /// Whether an encoding in `text` has a secret, or is too large to tell.
    fn is_in_layers(&self, text: &str) -> bool {
        let mut is_found = false;
        let result = layers::decode_all(text, &mut |layer| {
            is_found = is_found || matches!(layer, Layer::Text(decoded) if self.is_in_text(decoded, 0));
        });
        is_found || result.is_err()
    }

    /// Searches `text` as it is, unescaped, with its lines joined, and behind base64.
    fn is_in_text(&self, text: &str, depth: usize) -> bool {
        if self.index.is_in(text) {
            return true;
        }
        if classify(text) & SPECIAL == 0 {
            return self.is_in_base64(text, depth);
        }

        let unescaped = unescape(text);
        let plain = unescaped.as_deref().unwrap_or(text);
        let has_password = url_password(text).is_some_and(|password| self.index.common.contains(password.as_ref()));
        if (unescaped.is_some() && self.index.is_in(plain)) || (has_password && depth < MAX_BASE64_DEPTH) {
            return true;
        }
        if memchr::memchr2(b'\n', b'\r', plain.as_bytes()).is_none() {
            return self.is_in_base64(plain, depth);
        }

        // Joining also attaches the word before base64 to it, so the other layouts are decoded too.
        let joined = strip_whitespace(plain);
        self.index.long.is_in(&joined)
            || self.is_in_base64(&joined, depth)
            || self.is_in_base64(plain, depth)
            || self.is_in_base64(&unwrap_lines(plain), depth)
    }

    fn is_in_base64(&self, text: &str, depth: usize) -> bool {
        depth < MAX_BASE64_DEPTH
            && decode_base64_runs(text).any(|decoded| {
                decoded.split_once(':').is_some_and(|(_, password)| self.index.common.contains(password))
                    || self.is_in_text(&decoded, depth + 1)
            })
    }
}

//! Redacts secrets in the text of a log (`R21`, `R22`).
//!
//! A plain, quoted or base64 copy is replaced exactly. A line with a copy in any other known encoding, or with a credential, is
//! replaced as a whole. A script can still print a secret in its own cipher, so secrets are only for those who may change the
//! configuration.

use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::Arc;

use base64::Engine as _;
use base64::engine::general_purpose::{STANDARD, URL_SAFE};

use crate::search::encodings::base64_patterns;
use crate::search::patterns::{BLOCK_BYTES, PatternList, PatternSet};
use crate::search::{MAX_COMPARED_BYTES, SecretSearch, SensitiveText};
use crate::sources::credentials::find_credentials;

/// The placeholder for a secret.
pub const MASK: &str = "(secret)";

/// Shorter lines of a secret, such as `null`, are not searched for alone.
const MIN_LINE_BYTES: usize = 8;
/// At most this much of a text is held back as the possible beginning of a secret.
const MAX_UNFINISHED_BYTES: usize = 64 * 1024;
/// Base64 of a shorter sensitive text is too common.
const MIN_ENCODED_BYTES: usize = 5;
/// Base64 takes several times the memory of a text, so only this many bytes are encoded at once, the shortest texts first.
const MAX_ENCODED_BYTES: usize = 8 * 1024 * 1024;

/// Replaces secrets in every spelling in which an engine repeats them.
#[derive(Clone, Default)]
pub struct Masker {
    anywhere: Arc<PatternSet>,
    /// These patterns count only as whole words.
    words: Arc<PatternSet>,
    /// The length of the longest pattern.
    pub(super) longest: usize,
    texts: Vec<SensitiveText>,
    workspace_secrets: Vec<SensitiveText>,
    search: SecretSearch,
}

impl Masker {
    /// Adds secrets of the workspace or of its roles.
    pub fn with_workspace_secrets<'s>(&self, secrets: impl IntoIterator<Item = &'s str>) -> Self {
        let mut anywhere = self.anywhere.patterns.clone();
        let mut texts = Vec::new();

        for secret in secrets {
            for text in long_lines(secret).chain([secret, secret.trim()]).filter(|text| text.len() >= BLOCK_BYTES) {
                written_forms(text).iter().for_each(|form| anywhere.push(form));
                add_base64(text, &mut anywhere);
            }
            texts.extend((secret.trim().len() >= BLOCK_BYTES).then(|| SensitiveText::new(secret.trim())));
        }

        let workspace_secrets = [self.workspace_secrets.as_slice(), &texts].concat();
        Self { workspace_secrets, ..self.rebuild(texts, anywhere, self.words.patterns.clone()) }
    }

    /// Adds secrets of a plan or a state.
    pub fn with_sensitive(&self, mut texts: Vec<SensitiveText>) -> Self {
        texts.retain(|text| self.texts.binary_search(text).is_err());
        texts.sort_unstable_by_key(|sensitive| sensitive.text.len());
        if texts.is_empty() {
            return self.clone();
        }

        let mut anywhere = self.anywhere.patterns.clone();
        let mut words = self.words.patterns.clone();
        let mut total_bytes = 0;
        for SensitiveText { text, is_word } in &texts {
            // A log gets the lines of a text one by one.
            let patterns = if *is_word { &mut words } else { &mut anywhere };
            written_forms(text).iter().map(String::as_str).chain(long_lines(text)).for_each(|form| patterns.push(form));

            total_bytes += text.len();
            if total_bytes <= MAX_ENCODED_BYTES && text.len() >= MIN_ENCODED_BYTES {
                add_base64(text, &mut anywhere);
            }
        }
        self.rebuild(texts, anywhere, words)
    }

    /// Adds the texts that a redacted plan leaves out. They are no secrets, so [`Self::texts`] does not pass them on.
    pub fn with_omitted(&self, omitted: &BTreeSet<String>) -> Self {
        if omitted.is_empty() {
            return self.clone();
        }
        let mut anywhere = self.anywhere.patterns.clone();
        for text in omitted.iter().filter(|text| (MIN_LINE_BYTES..=MAX_COMPARED_BYTES).contains(&text.len())) {
            written_forms(text).iter().for_each(|form| anywhere.push(form));
            add_base64(text, &mut anywhere);
        }
        self.rebuild(Vec::new(), anywhere, self.words.patterns.clone())
    }

    fn rebuild(&self, mut texts: Vec<SensitiveText>, anywhere: PatternList, words: PatternList) -> Self {
        texts.extend_from_slice(&self.texts);
        texts.sort_unstable();
        texts.dedup();

        Self {
            longest: anywhere.iter().chain(words.iter()).map(str::len).max().unwrap_or(0),
            anywhere: Arc::new(PatternSet::new(anywhere, BLOCK_BYTES)),
            words: Arc::new(PatternSet::new(words, BLOCK_BYTES)),
            search: SecretSearch::from_texts(&texts),
            texts,
            workspace_secrets: self.workspace_secrets.clone(),
        }
    }

    /// Returns all secrets, sorted.
    pub fn texts(&self) -> &[SensitiveText] {
        &self.texts
    }

    /// Returns the secrets of the workspace and of its roles.
    pub fn workspace_secrets(&self) -> &[SensitiveText] {
        &self.workspace_secrets
    }

    /// Replaces every secret in `text` by [`MASK`].
    pub fn mask(&self, text: &str) -> String {
        let redacted = redact_ranges(text, &self.find_ranges(text.as_bytes(), 0, false), 0..text.len());
        let redacted = Vec::from_iter(redacted.split(MASK).map(|rest| self.search.redact_lines(rest, MASK))).join(MASK);

        // A script can print a credential that neither the plan nor the state has.
        let credentials = find_credentials(&redacted).into_iter().filter(|credential| credential.len() >= BLOCK_BYTES);
        SecretSearch::from_texts(&Vec::from_iter(credentials.map(SensitiveText::new))).redact_lines(&redacted, MASK)
    }

    /// Locates the secrets in `text`, in order, and merges those that overlap. The first `covered` bytes are known to belong to one,
    /// and `follows_word` tells whether a letter or a digit came before the text.
    pub(super) fn find_ranges(&self, text: &[u8], covered: usize, follows_word: bool) -> Vec<Range<usize>> {
        let is_in_word = |at: usize| text.get(at).is_some_and(u8::is_ascii_alphanumeric);
        let splits_word = |at: usize| is_in_word(at) && at.checked_sub(1).map_or(follows_word, is_in_word);

        let mut ranges = Vec::from_iter((covered > 0).then_some(0..covered));
        ranges.extend(self.anywhere.find_iter(text).filter_map(|mut matches| matches.next()));
        ranges.extend(
            self.words.find_iter(text).flatten().filter(|word| !splits_word(word.start) && !splits_word(word.end)),
        );

        ranges.sort_by_key(|range| range.start);
        ranges.dedup_by(|next, last| {
            let overlaps = next.start < last.end;
            if overlaps {
                last.end = last.end.max(next.end);
            }
            overlaps
        });
        ranges
    }

    /// Returns where the longest suffix of `text` starts that can be the beginning of a secret, or else the length of the text.
    pub(super) fn find_unfinished(&self, text: &[u8]) -> usize {
        let continues = |suffix| self.anywhere.continues(suffix) || self.words.continues(suffix);
        let first = text.len().saturating_sub(self.longest.min(MAX_UNFINISHED_BYTES));
        (first..text.len()).find(|start| text.get(*start..).is_some_and(continues)).unwrap_or(text.len())
    }
}

/// Returns a `part` of `text`, with [`MASK`] in place of the `secrets`.
pub(super) fn redact_ranges(text: &str, secrets: &[Range<usize>], part: Range<usize>) -> String {
    let mut redacted = String::new();
    let mut copied = part.start;

    for secret in secrets.iter().filter(|secret| secret.start < part.end && secret.end > part.start) {
        redacted.extend([text.get(copied..secret.start).unwrap_or_default(), MASK]);
        copied = secret.end;
    }
    redacted + text.get(copied..part.end).unwrap_or_default()
}

/// Returns `secret` if `content` has all of it, as text or in base64, and otherwise those of its lines and JSON strings that
/// `content` has. The result reveals nothing that `content` lacks.
pub fn find_copied_parts(secret: &str, content: &str) -> Vec<String> {
    let is_copied = |text: &str| {
        let mut patterns = PatternList::from_iter(written_forms(text));
        if text.len() >= MIN_LINE_BYTES {
            base64_patterns(text.as_bytes(), &mut patterns);
        }
        patterns.iter().any(|pattern| content.contains(pattern))
    };
    if secret.trim().len() >= BLOCK_BYTES && is_copied(secret.trim()) {
        return vec![secret.trim().to_owned()];
    }

    let fields: serde_json::Map<_, _> = serde_json::from_str(secret).unwrap_or_default();
    let lines =
        fields.values().filter_map(serde_json::Value::as_str).chain([secret]).flat_map(str::lines).map(str::trim);
    lines.filter(|line| line.len() >= MIN_LINE_BYTES && is_copied(line)).map(str::to_owned).collect()
}

fn long_lines(text: &str) -> impl Iterator<Item = &str> {
    text.lines().map(str::trim).filter(|line| (MIN_LINE_BYTES..text.len()).contains(&line.len()))
}

/// Adds the base64 of `secret` at any offset, and also with the last digit and the padding that it has at the end of a text.
fn add_base64(secret: &str, patterns: &mut PatternList) {
    base64_patterns(secret.as_bytes(), patterns);
    for (before, first_digit) in [("", 0), ("-", 2), ("--", 3)] {
        let encoded = BTreeSet::from([STANDARD, URL_SAFE].map(|engine| engine.encode([before, secret].concat())));
        encoded.iter().filter_map(|digits| digits.get(first_digit..)).for_each(|pattern| patterns.push(pattern));
    }
}

/// A text as it stands, as JSON strings write it, and as the engine's own syntax quotes it.
fn written_forms(text: &str) -> BTreeSet<String> {
    let json = serde_json::to_string(text).unwrap_or_default();
    let json = json.get(1..json.len().saturating_sub(1)).unwrap_or_default().to_owned();
    let go = json
        .replace('<', "\\u003c")
        .replace('>', "\\u003e")
        .replace('&', "\\u0026")
        .replace('\u{2028}', "\\u2028")
        .replace('\u{2029}', "\\u2029")
        .replace("\\b", "\\u0008")
        .replace("\\f", "\\u000c");
    let quoted = json.replace("${", "$${").replace("%{", "%%{");
    let ascii: String = json.chars().map(escape_non_ascii).collect();
    [text.to_owned(), json, go, quoted, ascii].into()
}

fn escape_non_ascii(c: char) -> String {
    if c.is_ascii() {
        return c.to_string();
    }
    let mut units = [0; 2];
    c.encode_utf16(&mut units).iter().map(|unit| format!("\\u{unit:04x}")).collect()
}

#[cfg(test)]
mod tests;

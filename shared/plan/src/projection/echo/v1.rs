//! Rules 1, of release 0.1. They never change: they only confirm the digests of its runners and functions.

use std::borrow::Cow;
use std::collections::BTreeSet;

use aho_corasick::{AhoCorasick, AhoCorasickKind, MatchKind};

use crate::canonical::write_string;
use crate::value::Value;

/// A masked string with at least this many characters is also hidden inside longer strings.
const MIN_SUBSTRING_CHARS: usize = 8;
/// A masked string with at least this many characters is hidden where it is a whole value. Shorter strings are too
/// common.
const MIN_WHOLE_CHARS: usize = 4;
/// The search starts with this many bytes of a masked string. The memory of the automaton grows with the length of its
/// patterns, and a masked string may be a whole file.
const SEARCH_PREFIX_BYTES: usize = 8;
/// Only this many bytes of a longer masked string are compared. Every string with the same beginning is hidden too.
const MAX_COMPARED_BYTES: usize = 4096;

/// The masked strings of a document.
#[derive(Default)]
pub(crate) struct MaskedStrings<'d> {
    strings: BTreeSet<Cow<'d, str>>,
}

impl<'d> MaskedStrings<'d> {
    /// Adds all strings of `value`, at any depth. Keys are not added, because they are the structure of a value.
    pub(crate) fn add(&mut self, value: &Value<'d>) {
        match value {
            Value::String(text) => {
                self.strings.insert(text.clone());
            }
            Value::Array(items) => items.iter().for_each(|item| self.add(item)),
            Value::Object(fields) => fields.iter().for_each(|(_, field)| self.add(field)),
            Value::Null | Value::Bool(_) | Value::Number(_) => {}
        }
    }

    /// Builds the search for these strings.
    pub(crate) fn into_echoes(self) -> Echoes {
        let mut whole = BTreeSet::new();
        let mut substrings = BTreeSet::new();
        // A secret that was read from a file ends in a newline, and a copy of it often does not.
        for text in self.strings.iter().flat_map(|text| [text.as_ref(), text.trim()]) {
            match text.chars().take(MIN_SUBSTRING_CHARS).count() {
                MIN_SUBSTRING_CHARS.. => {
                    let forms = json_escaped(text).into_iter().chain([text.to_owned()]);
                    substrings.extend(forms.map(|form| prefix(&form, MAX_COMPARED_BYTES).to_owned()));
                }
                MIN_WHOLE_CHARS.. => {
                    whole.insert(text.to_owned());
                }
                _ => {}
            }
        }
        // A text that contains a string also contains each of its prefixes. So a string that starts with another one
        // is not needed. In byte order the shorter one comes first.
        let mut prefix_free: Vec<String> = Vec::new();
        for text in substrings {
            if !prefix_free.last().is_some_and(|last| text.starts_with(last.as_str())) {
                prefix_free.push(text);
            }
        }
        Echoes { whole, substrings: SubstringSearch::of(prefix_free) }
    }
}

/// The first characters of `text`, at most `max_bytes` long.
fn prefix(text: &str, max_bytes: usize) -> &str {
    text.get(..text.floor_char_boundary(max_bytes)).unwrap_or(text)
}

/// The forms of `text` inside a string that itself contains JSON, for example from `jsonencode`. Forms that equal
/// `text` are left out.
fn json_escaped(text: &str) -> Vec<String> {
    if !text.bytes().any(|byte| byte < 0x20 || b"\"\\<>&".contains(&byte)) {
        return Vec::new();
    }
    let mut quoted = Vec::new();
    write_string(&mut quoted, text);
    let quoted = String::from_utf8_lossy(&quoted);
    let plain = quoted.strip_prefix('"').and_then(|q| q.strip_suffix('"')).unwrap_or(&quoted).to_owned();
    // The encoder of the engine also escapes the special characters of HTML.
    let html = plain.replace('<', "\\u003c").replace('>', "\\u003e").replace('&', "\\u0026");
    [plain, html].into_iter().filter(|form| form != text).collect()
}

/// Finds copies of masked strings.
pub(crate) struct Echoes {
    /// Short masked strings, which are hidden only where they are a whole value.
    whole: BTreeSet<String>,
    /// Long masked strings, which are hidden inside other strings too.
    substrings: SubstringSearch,
}

/// Finds strings inside other strings.
enum SubstringSearch {
    /// There is nothing to find.
    Nothing,
    /// The automaton could not be built, because there are too many strings. Every string then counts as an echo.
    Everything,
    /// The automaton finds the prefixes. The full string is then looked up in `strings`, which are sorted. No string
    /// starts with another one, so the only candidate is the last string that is not greater than the text at the match.
    Prefixes { prefixes: AhoCorasick, strings: Vec<String> },
}

impl SubstringSearch {
    fn of(strings: Vec<String>) -> Self {
        if strings.is_empty() {
            return Self::Nothing;
        }
        let mut prefixes: Vec<&str> = strings.iter().map(|text| prefix(text, SEARCH_PREFIX_BYTES)).collect();
        prefixes.dedup();
        let built = AhoCorasick::builder()
            .match_kind(MatchKind::Standard)
            .kind(Some(AhoCorasickKind::ContiguousNFA))
            .build(prefixes);
        match built {
            Ok(prefixes) => Self::Prefixes { prefixes, strings },
            Err(_) => Self::Everything,
        }
    }

    fn is_in(&self, text: &str) -> bool {
        match self {
            Self::Nothing => false,
            Self::Everything => true,
            Self::Prefixes { prefixes, strings } => prefixes.find_overlapping_iter(text).any(|found| {
                let here = text.get(found.start()..).unwrap_or(text);
                let after = strings.partition_point(|one| one.as_str() <= here);
                let candidate = after.checked_sub(1).and_then(|last| strings.get(last));
                candidate.is_some_and(|one| here.starts_with(one.as_str()))
            }),
        }
    }
}

impl Echoes {
    /// Whether no string is masked.
    pub(crate) fn is_empty(&self) -> bool {
        self.whole.is_empty() && matches!(self.substrings, SubstringSearch::Nothing)
    }

    /// Whether `text` is or contains a masked string.
    pub(crate) fn in_text(&self, text: &str) -> bool {
        self.whole.contains(text) || self.whole.contains(text.trim()) || self.substrings.is_in(text)
    }

    /// Whether a masked string occurs as a number. Short numbers are too common to hide.
    pub(crate) fn in_number(&self, digits: &str) -> bool {
        digits.len() >= MIN_SUBSTRING_CHARS && self.substrings.is_in(digits)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn echoes(strings: &[&'static str]) -> Echoes {
        MaskedStrings { strings: strings.iter().copied().map(Cow::Borrowed).collect() }.into_echoes()
    }

    #[test]
    fn long_strings_are_found_inside_others_and_short_ones_alone() {
        let echoes = echoes(&["hunter2-secret", "four", "abc", "längerü8"]);
        assert!(echoes.in_text("postgres://u:hunter2-secret@db"));
        assert!(echoes.in_text("four"));
        assert!(!echoes.in_text("fourteen"));
        assert!(!echoes.in_text("abc"), "three characters are too common");
        assert!(echoes.in_text("xlängerü8x"), "characters are counted, not bytes");
        assert!(!echoes.in_text("hunter2"));
    }

    #[test]
    fn white_space_around_a_secret_is_ignored() {
        let echoes = echoes(&["hunter2-secret\n", " four\n", "    abc    "]);
        assert!(echoes.in_text("postgres://u:hunter2-secret@db"));
        assert!(echoes.in_text("four") && echoes.in_text("\tfour "));
        assert!(
            !echoes.in_text("abc") && echoes.in_text("x    abc    "),
            "the string with its white space is still found"
        );
    }

    #[test]
    fn a_string_inside_encoded_json_is_found_too() {
        let echoes = echoes(&["line one\nline \"two\" <b>"]);
        assert!(echoes.in_text(r#"{"key":"line one\nline \"two\" <b>"}"#));
        assert!(echoes.in_text(r#"{"key":"line one\nline \"two\" \u003cb\u003e"}"#));
    }

    #[test]
    fn strings_with_a_common_prefix_are_distinguished() {
        let key = "-----BEGIN PRIVATE KEY-----\nMIIEvQIBADANBgkqhkiG9w0BAQEFAASC-one\n-----END PRIVATE KEY-----";
        let other = "-----BEGIN PRIVATE KEY-----\nMIIEvQIBADANBgkqhkiG9w0BAQEFAASC-two\n-----END PRIVATE KEY-----";
        let public = "-----BEGIN PRIVATE KEY-----\nMIIEvQIBADANBgkqhkiG9w0BAQEFAASC-pub\n-----END PRIVATE KEY-----";
        let echoes = echoes(&[key, other, "begins-with-this", "begins-with-this-and-goes-on"]);
        assert!(echoes.in_text(&format!("x{key}y")) && echoes.in_text(&format!("{other}{public}")));
        assert!(!echoes.in_text(public));
        assert!(!echoes.in_text("-----BEGIN PRIVATE KEY-----\nMIIEvQIBADANBgkqhkiG9w0BAQEFAASC"));
        assert!(echoes.in_text("it begins-with-this-and-ends"));
    }

    #[test]
    fn overlapping_beginnings_hide_no_string_from_the_search() {
        let echoes = echoes(&["abababab-x", "babababa-y"]);
        assert!(echoes.in_text("abababababa-y"));
        assert!(echoes.in_text("babababababab-x"));
        assert!(!echoes.in_text("abababababab"));
    }

    #[test]
    fn a_masked_file_is_found_by_its_first_bytes() {
        let file: &'static str = Box::leak("0123456789é".repeat(10_000).into_boxed_str());
        let echoes = echoes(&[file]);
        assert!(echoes.in_text(file));
        assert!(echoes.in_text(&file[..5000]), "what begins like a long masked string is hidden too");
        assert!(!echoes.in_text(&file[..2000]));
    }

    #[test]
    fn nothing_masked_hides_nothing() {
        assert!(echoes(&["", "abc"]).is_empty());
        assert!(!echoes(&[]).in_text("anything"));
    }
}

//! Rules 3: every marked value is a secret, whatever it looks like, unless it is a listed exception.

use std::borrow::Cow;
use std::collections::{BTreeSet, HashMap};
use std::ops::Range;

use crate::projection::echo::copies::{Copies, MAX_COMPARED_BYTES, MAX_ENCODED_BYTES, prefix};
use crate::projection::echo::encodings::{in_base64, in_hex, password_of_address, unescaped, without_white_space};
use crate::projection::echo::exceptions::{PORTS, is_exempt, is_too_short};
use crate::projection::echo::search::{MIN_LONG, Strings};
use crate::projection::rules::Rules;
use crate::value::Value;

/// A line or a JSON string of a secret is searched for alone if it has this many bytes.
const MIN_PART: usize = 8;
/// The same for a line with white space, because short settings and commands are in many files.
const MIN_PHRASE: usize = 16;
/// Shorter strings count too if the name of their field ends so.
const CREDENTIALS: [&str; 6] = ["password", "pass", "pin", "secret", "token", "key"];
/// These fields name what a credential is for, and so do the ids and policies that approvers have to read.
const NAMES: [&str; 5] = ["name", "username", "dbname", "dbinstanceidentifier", "dbclusteridentifier"];

/// A sensitive string that must not be repeated, in a log for instance.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct SensitiveText {
    /// The string.
    pub text: String,
    /// Whether it is so short that only copies count which no letter and no digit touches.
    pub is_word: bool,
}

/// Shows no text: debug output ends in logs.
impl std::fmt::Debug for SensitiveText {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("SensitiveText").field("is_word", &self.is_word).finish_non_exhaustive()
    }
}

/// The masked strings and numbers of a document.
#[derive(Default)]
pub(crate) struct MaskedStrings<'d> {
    /// Each with whether it is withheld: then no exception but the length covers it.
    strings: HashMap<Cow<'d, str>, bool>,
    pub(super) in_plain_parameter: bool,
}

impl<'d> MaskedStrings<'d> {
    pub(crate) fn is_empty(&self) -> bool {
        self.strings.is_empty()
    }

    pub(crate) fn contains(&self, text: &str) -> bool {
        self.strings.contains_key(text)
    }

    pub(super) fn add_marked(&mut self, path: &str, value: &Value<'d>) {
        // Any other mark on the same value still makes it a secret.
        if !(self.in_plain_parameter && path == "value") {
            self.add(value, false);
        }
    }

    pub(super) fn add_withheld(&mut self, value: &Value<'d>) {
        self.add(value, true);
    }

    fn add(&mut self, value: &Value<'d>, is_withheld: bool) {
        match value {
            Value::String(text) => *self.strings.entry(text.clone()).or_default() |= is_withheld,
            Value::Number(digits) => *self.strings.entry(Cow::Borrowed(digits)).or_default() |= is_withheld,
            Value::Array(items) => items.iter().for_each(|item| self.add(item, is_withheld)),
            Value::Object(fields) => fields.iter().for_each(|(_, field)| self.add(field, is_withheld)),
            Value::Null | Value::Bool(_) => {}
        }
    }

    /// The secrets with their parts, and the exceptions.
    fn divide(&self, public: &[String]) -> (Vec<SensitiveText>, BTreeSet<String>) {
        let public: BTreeSet<&str> = public.iter().map(|text| text.trim()).collect();
        let (mut secrets, mut exempt) = (Vec::new(), BTreeSet::new());
        let mut sorted: Vec<(&str, bool)> =
            self.strings.iter().map(|(text, is_withheld)| (&**text, *is_withheld)).collect();
        sorted.sort_unstable();
        for (text, is_withheld) in sorted {
            let mut add = |text: &str| {
                let is_secret =
                    if is_withheld { !is_too_short(text) } else { !is_exempt(text) && !public.contains(text) };
                if is_secret {
                    secrets.push(SensitiveText { text: text.to_owned(), is_word: !is_withheld && is_word(text) });
                } else if !text.is_empty() {
                    exempt.insert(text.to_owned());
                }
                is_secret
            };
            // A secret that was read from a file ends in a newline, and a copy of it often does not.
            if add(text.trim()) && !is_simple(text) {
                for part in parts(text.trim()) {
                    add(&part);
                }
            }
        }
        (secrets, exempt)
    }

    pub(super) fn into_texts(self) -> Vec<SensitiveText> {
        self.divide(&[]).0
    }

    pub(crate) fn secrets(&self, public: &[String]) -> Secrets {
        let (secrets, exempt) = self.divide(public);
        Secrets::new(&secrets, exempt)
    }
}

/// Whether a text is likely to be a part of other words or numbers by chance.
fn is_word(text: &str) -> bool {
    text.len() < MIN_LONG
        && (text.bytes().all(|byte| byte.is_ascii_lowercase()) || text.bytes().all(|byte| byte.is_ascii_digit()))
}

/// Whether a secret has no other [`spellings`] and no [`parts`], as most passwords and tokens.
fn is_simple(text: &str) -> bool {
    text.bytes().all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'_' | b'.' | b'+' | b'/'))
}

/// The name and the value of a line such as `export KEY="value"` or `- key: value`.
fn setting(line: &str) -> Option<(&str, &str)> {
    let at = line.find('=').into_iter().chain(line.find(": ")).min()?;
    let name = line.get(..at)?.split_whitespace().next_back()?.trim_matches(['"', '\'']);
    let value = line.get(at + 1..)?.trim();
    let quoted = ['"', '\''].into_iter().find_map(|quote| value.strip_prefix(quote)?.rsplit_once(quote));
    Some((name, quoted.or_else(|| value.split_once(" #")).map_or(value, |(value, _)| value)))
}

/// The ways to write a secret that removing escapes from a copy does not undo.
fn spellings(text: &str) -> BTreeSet<String> {
    // In a copy, the last character can form an escape with what follows, and vanish with it.
    let stem = text.trim_end_matches(['\\', '%', '&']);
    // A space in a query, and quotes in YAML, SQL, CSV and shells.
    let replacements = [(' ', "+"), ('\'', "''"), ('"', "\"\""), ('\'', r"'\''")];
    let replaced =
        replacements.into_iter().filter(|(from, _)| stem.contains(*from)).map(|(from, to)| stem.replace(from, to));
    let written = replaced.chain([text.to_owned(), stem.to_owned()]);
    written.flat_map(|form| [unescaped(&form), Some(form)]).flatten().collect()
}

/// The parts of a secret that are often copied alone.
fn parts(text: &str) -> Vec<String> {
    let mut parts: Vec<String> = password_of_address(text).map(Cow::into_owned).into_iter().collect();
    if let Some(document) = Value::of_document(text) {
        strings("", &document, &mut parts);
    } else {
        let is_part = |line: &&str| {
            let least = if line.contains(char::is_whitespace) { MIN_PHRASE } else { MIN_PART };
            (least..text.len()).contains(&line.len())
                && !line.ends_with(':')
                && !line.starts_with("#!/")
                && !line.starts_with("-----")
        };
        parts.extend(text.lines().map(str::trim).filter(is_part).map(str::to_owned));
        for (name, value) in text.lines().filter_map(setting) {
            strings(&name.to_ascii_lowercase(), &Value::String(value.into()), &mut parts);
            parts.extend(password_of_address(value).map(Cow::into_owned));
        }
    }
    parts
}

/// The strings of a JSON document that count alone. `name` is that of the field, in lower case.
fn strings(name: &str, value: &Value<'_>, found: &mut Vec<String>) {
    let is_part = |text: &&str| {
        (text.len() >= MIN_PART && !NAMES.contains(&name)) || CREDENTIALS.iter().any(|ending| name.ends_with(ending))
    };
    found.extend(value.text().map(str::trim).filter(is_part).map(str::to_owned));
    value.elements().iter().for_each(|item| strings(name, item, found));
    // The actions and principals of one marked IAM policy would hide those of all others.
    let is_policy = value.field("Statement").is_some() || name == "statement";
    for (name, field) in
        value.fields().iter().filter(|(name, _)| !is_policy || matches!(name.as_ref(), "Statement" | "Condition"))
    {
        strings(&name.to_ascii_lowercase(), field, found);
    }
}

/// Finds copies of secrets in all known encodings.
pub struct Secrets {
    copies: Copies,
    /// The secrets in their full length without white space, sorted. They tell where a copy ends.
    whole: Vec<String>,
}

impl Default for Secrets {
    fn default() -> Self {
        Self::of_texts(&[])
    }
}

impl std::fmt::Debug for Secrets {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Secrets").finish_non_exhaustive()
    }
}

impl Secrets {
    /// The search for these texts.
    #[must_use]
    pub fn of_texts(texts: &[SensitiveText]) -> Self {
        Self::new(texts, BTreeSet::new())
    }

    fn new(texts: &[SensitiveText], exempt: BTreeSet<String>) -> Self {
        let (mut delimited, mut anywhere, mut whole) = (Strings::default(), Strings::default(), Vec::new());
        for SensitiveText { text, is_word } in texts {
            let mut add = |form: &str| {
                let forms = if *is_word { &mut delimited } else { &mut anywhere };
                let start = prefix(form, MAX_COMPARED_BYTES);
                if start.contains(char::is_whitespace) {
                    forms.add(&without_white_space(start));
                    forms.add(&start.replace(' ', "+"));
                }
                forms.add(start);
                whole.push(without_white_space(form));
            };
            if is_simple(text) {
                add(text);
            } else {
                spellings(text).iter().for_each(|form| add(form));
            }
            // Database clients take the password directly behind this option.
            if *is_word {
                add(&format!("-p{text}"));
            }
            let start = prefix(text, MAX_ENCODED_BYTES);
            in_hex(start).iter().chain(&in_base64(start)).for_each(|form| anywhere.add(form));
            // Decoding finds UTF-16 only of ASCII.
            if !start.is_ascii() {
                for order in [u16::to_le_bytes, u16::to_be_bytes] {
                    let units: Vec<u8> = start.encode_utf16().flat_map(order).collect();
                    in_base64(units).iter().for_each(|form| anywhere.add(form));
                }
            }
        }
        whole.sort_unstable();
        let delimited = delimited.iter().map(str::to_owned).collect();
        let short = anywhere.iter().filter(|form| form.len() < MIN_LONG).map(str::to_owned).collect();
        Self { copies: Copies::new(Rules::V3, exempt, delimited, short, anywhere), whole }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.copies.is_empty()
    }

    /// Whether `text` is or contains a copy.
    #[must_use]
    pub fn is_in(&self, text: &str) -> bool {
        !self.is_empty() && self.copies.in_text(text)
    }

    /// Whether a string or number of `value` is a part of a secret, also encoded or in another case. Exceptions are not.
    pub(crate) fn contain_part_of(&self, value: &Value<'_>) -> bool {
        let mut own = MaskedStrings::default();
        own.add(value, false);
        let texts = own.into_texts().into_iter().map(|one| one.text);
        let cases = texts.flat_map(|text| [text.to_lowercase(), text.to_uppercase(), text]);
        let search = Self::of_texts(&cases.map(|text| SensitiveText { text, is_word: false }).collect::<Vec<_>>());
        self.whole.iter().any(|secret| search.is_in(secret))
    }

    pub(crate) fn is_in_number(&self, digits: &str) -> bool {
        // Of the short secrets, only the withheld ones are searched for anywhere.
        if PORTS.contains(&digits) { self.copies.short.is_in(digits, false) } else { self.is_in(digits) }
    }

    /// Whether `text` contains a copy in base64 or hex.
    pub(super) fn is_encoded_in(&self, text: &str) -> bool {
        self.copies.is_in_base64(text, 0)
            || self.spans(&without_white_space(text)).is_none_or(|spans| spans.iter().any(|span| span.is_encoded))
    }

    /// Where long copies stand in a text without white space. `None` if they overlap so often that measuring them would take
    /// more than linear time.
    pub(super) fn spans(&self, text: &str) -> Option<Vec<Span>> {
        let (mut spans, mut budget) = (Vec::new(), 16 * text.len());
        for found in self.copies.long.find_in(text) {
            let here = text.as_bytes().get(found.start..)?;
            // Of all sorted strings, a neighbour has the longest beginning in common with the text.
            let at = self.whole.partition_point(|form| form.as_bytes() <= here);
            let neighbours = self.whole.iter().skip(at.saturating_sub(1)).take(2);
            let common = |form: &String| form.bytes().zip(here).take_while(|(one, other)| one == *other).count();
            let plain = neighbours.map(common).max().unwrap_or(0);
            let length = plain.max(found.len());
            budget = budget.checked_sub(length)?;
            spans.push(Span { range: found.start..found.start + length, is_encoded: plain < found.len() });
        }
        Some(spans)
    }
}

/// The place of a copy.
pub(super) struct Span {
    pub(super) range: Range<usize>,
    /// Of an encoded copy, the range can be only the beginning.
    pub(super) is_encoded: bool,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_simple_secret_has_one_spelling_and_no_parts() {
        let mut rng = fastrand::Rng::with_seed(1);
        for _ in 0..20_000 {
            let words = ["", "key", "n", "41", "long-Enough_1.0+/"];
            let [one, other] = [(); 2].map(|()| words[rng.usize(..words.len())]);
            let text = format!("{one}{}{other}", rng.char('\0'..'\u{a1}'));
            if is_simple(&text) {
                assert_eq!((spellings(&text), parts(&text)), ([text.clone()].into(), Vec::new()));
            }
        }
    }
}

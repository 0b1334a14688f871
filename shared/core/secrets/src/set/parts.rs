//! Splits a secret into the parts that are often copied alone.

use std::borrow::Cow;

use plangate_plan::value::Value;

use crate::search::MIN_LONG_BYTES;
use crate::search::encodings::url_password;

/// A line or a JSON string of a secret is searched for alone if it has this many bytes.
pub(crate) const MIN_PART_BYTES: usize = 8;
/// A line with whitespace needs more bytes, because short settings and commands are in many files.
const MIN_PHRASE_BYTES: usize = 16;
/// Shorter strings count too if their field's name has one of these suffixes.
pub(super) const CREDENTIAL_SUFFIXES: [&str; 6] = ["password", "pass", "pin", "secret", "token", "key"];
/// These fields name what a credential is for, and so do the ids and policies that approvers have to read.
pub(crate) const NAME_FIELDS: [&str; 5] = ["name", "username", "dbname", "dbinstanceidentifier", "dbclusteridentifier"];

/// Whether a text is likely to be a part of other words or numbers by chance.
pub(crate) fn is_word(text: &str) -> bool {
    text.len() < MIN_LONG_BYTES
        && (text.bytes().all(|byte| byte.is_ascii_lowercase()) || text.bytes().all(|byte| byte.is_ascii_digit()))
}

/// The name and the value of a line such as `export KEY="value"` or `- key: value`.
fn parse_setting(line: &str) -> Option<(&str, &str)> {
    let at = line.find('=').into_iter().chain(line.find(": ")).min()?;
    let name = line.get(..at)?.split_whitespace().next_back()?.trim_matches(['"', '\'']);
    let value = line.get(at + 1..)?.trim();
    let quoted = ['"', '\''].into_iter().find_map(|quote| value.strip_prefix(quote)?.rsplit_once(quote));
    Some((name, quoted.or_else(|| value.split_once(" #")).map_or(value, |(value, _)| value)))
}

/// The parts of a secret that are often copied alone.
pub(crate) fn split_parts(text: &str) -> Vec<String> {
    let mut parts: Vec<String> = url_password(text).map(Cow::into_owned).into_iter().collect();
    if let Some(document) = Value::of_document(text) {
        collect_strings("", &document, &mut parts);
    } else {
        let is_part = |line: &&str| {
            let min_bytes = if line.contains(char::is_whitespace) { MIN_PHRASE_BYTES } else { MIN_PART_BYTES };
            (min_bytes..text.len()).contains(&line.len())
                && !line.ends_with(':')
                && !line.starts_with("#!/")
                && !line.starts_with("-----")
        };
        parts.extend(text.lines().map(str::trim).filter(is_part).map(str::to_owned));
        for (name, value) in text.lines().filter_map(parse_setting) {
            collect_strings(&name.to_ascii_lowercase(), &Value::String(value.into()), &mut parts);
            parts.extend(url_password(value).map(Cow::into_owned));
        }
    }
    parts
}

/// The strings of a JSON document that count alone. `name` is that of the field, in lower case.
fn collect_strings(name: &str, value: &Value<'_>, found: &mut Vec<String>) {
    let is_part = |text: &&str| {
        (text.len() >= MIN_PART_BYTES && !NAME_FIELDS.contains(&name))
            || CREDENTIAL_SUFFIXES.iter().any(|ending| name.ends_with(ending))
    };
    found.extend(value.text().map(str::trim).filter(is_part).map(str::to_owned));
    value.elements().iter().for_each(|item| collect_strings(name, item, found));
    // The actions and principals of one marked IAM policy would redact those of all others.
    let is_policy = value.field("Statement").is_some() || name == "statement";
    for (name, field) in
        value.fields().iter().filter(|(name, _)| !is_policy || matches!(name.as_ref(), "Statement" | "Condition"))
    {
        collect_strings(&name.to_ascii_lowercase(), field, found);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::search::encodings::{is_simple, spellings};

    #[test]
    fn a_simple_secret_has_one_spelling_and_no_parts() {
        let mut rng = fastrand::Rng::with_seed(1);
        for _ in 0..20_000 {
            let words = ["", "key", "n", "41", "long-Enough_1.0+/"];
            let [one, other] = [(); 2].map(|()| words[rng.usize(..words.len())]);
            let text = format!("{one}{}{other}", rng.char('\0'..'\u{a1}'));
            if is_simple(&text) {
                assert_eq!((spellings(&text), split_parts(&text)), ([text.clone()].into(), Vec::new()));
            }
        }
    }
}

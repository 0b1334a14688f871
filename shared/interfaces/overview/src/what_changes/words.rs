//! Says how a long text changes, such as a script or a pattern: "gains `overview`".

use std::collections::BTreeSet;

use plangate_base::display::list_some;
use plangate_base::hashing::distinct;
use plangate_findings::code;
use plangate_secrets::decode_user_data;
use plangate_secrets::free_text::has_omission;
use plangate_secrets::harmless::is_harmless;

const MAX_WORDS: usize = 2;
const MAX_WORD_CHARS: usize = 48;

/// Names the words that only one side has. `None` if there are none, or none that is harmless.
pub(super) fn difference(key: &str, before: &str, after: &str) -> Option<String> {
    // Single words of prose say nothing.
    if key.ends_with("description") || key == "comment" {
        return None;
    }
    let [old, new] = [before, after].map(|text| decode_user_data(key, text).unwrap_or_else(|| text.to_owned()));
    // The words of a placeholder are not the text's own.
    if has_omission(&old) != has_omission(&new) {
        return None;
    }
    let [old, new] = [words(&old), words(&new)];

    let only_in = |own: &[&str], other: &[&str]| {
        let other: BTreeSet<_> = other.iter().collect();
        let found = distinct(own.iter().filter(|word| !other.contains(word)));
        // A summary reaches more places than the diff.
        let (shown, hidden): (Vec<&&str>, Vec<&&str>) =
            found.into_iter().partition(|word| word.len() <= MAX_WORD_CHARS && is_harmless(word));
        let count = shown.len().min(MAX_WORDS);
        (count > 0).then(|| list_some(shown.into_iter().chain(hidden).map(|word| code(word)), count))
    };
    match (only_in(&new, &old), only_in(&old, &new)) {
        (Some(gained), Some(lost)) => Some(format!("gains {gained}, and loses {lost}")),
        (Some(gained), None) => Some(format!("changes, and gains {gained}")),
        (None, Some(lost)) => Some(format!("changes, and loses {lost}")),
        (None, None) => None,
    }
}

fn words(text: &str) -> Vec<&str> {
    let all = text.split(|c: char| c.is_whitespace() || "\"'`,;=()[]{}|!".contains(c));
    let has_placeholders = has_omission(text);
    let is_number = |word: &str| word.bytes().all(|byte| byte.is_ascii_digit());
    all.filter(|word| word.contains(char::is_alphanumeric) && !(has_placeholders && is_number(word))).collect()
}

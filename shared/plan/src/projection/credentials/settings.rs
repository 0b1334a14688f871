//! Names with values in scripts and files: `API_KEY=…`, `password: …`, `--token …`.

use std::sync::LazyLock;

use aho_corasick::AhoCorasick;

use crate::projection::credentials::Found;
use crate::projection::credentials::forms::{first_bytes, leading};
use crate::projection::credentials::names::sign_of;

const QUOTES: [char; 2] = ['"', '\''];
const SPACES: [char; 2] = [' ', '\t'];
/// Of a longer value, only this many bytes are read. That hides its line all the same.
const MAX_VALUE: usize = 1024;

/// Finds the credentials among them.
pub(super) fn find(text: &str, found: Found<'_>) {
    static WORDS: LazyLock<Option<AhoCorasick>> = LazyLock::new(|| {
        AhoCorasick::builder().ascii_case_insensitive(true).build(["pass", "pwd", "secret", "token", "key"]).ok()
    });
    if !text.contains(['=', ':', ' ']) {
        return;
    }
    let is_in_name = |c: char| c.is_ascii_alphanumeric() || "_-.".contains(c);
    let mut end = 0;
    for hit in WORDS.iter().flat_map(|words| words.find_iter(text)) {
        if hit.start() < end {
            continue;
        }
        let (before, here) = text.split_at(hit.start());
        let before = before.trim_end_matches(is_in_name);
        end = hit.start() + leading(here, is_in_name).len();
        let (Some(name), Some(rest)) = (text.get(before.len()..end), text.get(end..)) else { continue };
        let rest = first_bytes(rest, MAX_VALUE);
        if let Some(value) = value_of(before, name, rest)
            && let Some(sign) = sign_of(name, value)
        {
            found(value, sign);
        }
    }
}

/// The value of the setting `name`, which stands between `before` and `rest`.
fn value_of<'t>(before: &str, name: &str, rest: &'t str) -> Option<&'t str> {
    let is_quoted = rest.starts_with(QUOTES);
    let rest = rest.trim_start_matches(QUOTES);
    // `name: DB_PASSWORD`, and its `value: …` in the next line.
    let paired = rest.trim_start_matches(|c: char| c.is_whitespace() || ",\"".contains(c)).strip_prefix("value");
    let rest = paired.map_or(rest, |rest| rest.trim_start_matches(QUOTES));
    let spaced = rest.trim_start_matches(SPACES);
    if let Some(assigned) = spaced.strip_prefix('=').filter(|assigned| !assigned.starts_with(['=', '~'])) {
        if spaced.len() < rest.len() {
            let assigned = assigned.trim_start_matches(['>', ' ', '\t']);
            return quoted(assigned).or(Some(word(assigned)).filter(|word| !is_code(word)));
        }
        // In a query or a connection string, the next setting follows without a space.
        let separator =
            before.chars().next_back().map(|c| if c == '?' { '&' } else { c }).filter(|c| "&;".contains(*c));
        return quoted(assigned).or(Some(leading(word(assigned), |c| Some(c) != separator)));
    }
    if let Some(value) = spaced.strip_prefix(':').filter(|value| is_quoted || value.starts_with(SPACES)) {
        // A sentence can end in `the token: expired`.
        let indented = before.trim_end_matches([' ', '\t', '-']);
        let is_key = is_quoted || paired.is_some() || indented.is_empty() || indented.ends_with(['\n', '{', ',', ':']);
        let value = Some(value.trim_start_matches(SPACES)).filter(|_| is_key)?;
        let line = leading(value, |c| c != '\n');
        let plain = line.split_once(" #").map_or(line, |(plain, _)| plain).trim();
        return quoted(value).or(Some(plain).filter(|plain| !plain.contains(SPACES) && !plain.ends_with(',')));
    }
    let is_switch = ["--no-", "--with-", "--ask-", "--use-"].iter().any(|start| name.starts_with(start));
    let is_argument = name.starts_with("--") && !is_switch && spaced.len() < rest.len() && !spaced.starts_with('-');
    is_argument.then(|| quoted(spaced).unwrap_or(word(spaced)))
}

/// What stands between the quotes at the beginning of `text`.
fn quoted(text: &str) -> Option<&str> {
    let quote = text.chars().next().filter(|c| QUOTES.contains(c))?;
    Some(leading(text.get(1..)?, |c| c != quote && c != '\n'))
}

fn word(text: &str) -> &str {
    leading(text, |c| !c.is_whitespace() && !QUOTES.contains(&c)).trim_end_matches([';', ',', '\\'])
}

/// Whether the word behind ` = ` is a variable or a call in a program, and no value in an INI file.
fn is_code(word: &str) -> bool {
    word.contains(['(', '[', '{']) || word.bytes().all(|byte| byte.is_ascii_alphabetic() || b"._".contains(&byte))
}

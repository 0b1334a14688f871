//! Names with values in scripts and files: `API_KEY=…`, `password: …`, `--token …`.

use std::sync::LazyLock;

use aho_corasick::AhoCorasick;

use crate::search::encodings::truncate;
use crate::sources::credentials::forms::leading;
use crate::sources::credentials::names::classify;
use crate::sources::credentials::{OnCredential, Sign};

const QUOTES: [char; 2] = ['"', '\''];
const SPACES: [char; 2] = [' ', '\t'];
/// Only this many bytes of a value are read. Its whole line is still redacted.
const MAX_VALUE_BYTES: usize = 1024;

/// Finds the credentials among the settings in `text`.
pub(super) fn find(text: &str, found: OnCredential<'_>) {
    static WORDS: LazyLock<Option<AhoCorasick>> = LazyLock::new(|| {
        AhoCorasick::builder().ascii_case_insensitive(true).build(["pass", "pwd", "secret", "token", "key"]).ok()
    });
    if !text.contains(['=', ':', ' ', '>', ',']) {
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
        if let Some((sign, block)) = parse_block_scalar(before, name, rest) {
            found(block.trim(), sign);
            end += block.len();
            continue;
        }
        let rest = truncate(rest, MAX_VALUE_BYTES);
        if let Some(value) = parse_value(before, name, rest)
            && let Some(sign) = classify(name, value)
        {
            found(value, sign);
        }
    }
}

/// The lines below `name: |` in YAML that are indented more than the name, if they are a credential.
fn parse_block_scalar<'t>(before: &str, name: &str, rest: &'t str) -> Option<(Sign, &'t str)> {
    let header = rest.strip_prefix(": |").or_else(|| rest.strip_prefix(": >"))?;
    let lines = header.trim_start_matches(['-', '+', '\r']).strip_prefix('\n')?;
    let indent = before.len() - before.trim_end_matches([' ', '-']).len();
    let sign = classify(name, indented(truncate(lines, MAX_VALUE_BYTES), indent).trim())?;
    Some((sign, indented(lines, indent)))
}

/// The first of `lines` that are empty or begin with more than `indent` spaces.
fn indented(lines: &str, indent: usize) -> &str {
    let is_inside = |line: &&str| line.trim().is_empty() || line.len() - line.trim_start_matches(' ').len() > indent;
    let length = lines.split_inclusive('\n').take_while(is_inside).map(str::len).sum();
    lines.get(..length).unwrap_or_default()
}

/// The value in the syntaxes that have neither `=` nor `: ` behind the name.
fn parse_positional_value<'t>(before: &str, name: &str, rest: &'t str) -> Option<&'t str> {
    if before.ends_with('<') {
        return Some(leading(rest.strip_prefix('>')?, |c| c != '<').trim()); // <password>…</password>
    }
    if before.ends_with("${") {
        let default = rest.strip_prefix(":-").or_else(|| rest.strip_prefix(":="))?;
        return Some(leading(default, |c| c != '}').trim_matches(QUOTES)); // ${PASSWORD:-…}
    }

    if before.ends_with("('") || before.ends_with("(\"") {
        let argument = rest.strip_prefix(QUOTES)?.strip_prefix(',')?;
        return quoted(argument.trim_start_matches(SPACES)); // define('PASSWORD', '…')
    }

    let argument = rest.strip_prefix(' ')?;
    if before.ends_with("ENV ") {
        return Some(quoted(argument).unwrap_or(word(argument))); // ENV PASSWORD …
    }
    if name.eq_ignore_ascii_case("password") && argument.starts_with('\'') {
        return quoted(argument); // WITH PASSWORD '…'
    }
    None
}

/// The value of the setting `name`, which stands between `before` and `rest`.
fn parse_value<'t>(before: &str, name: &str, rest: &'t str) -> Option<&'t str> {
    if let Some(value) = parse_positional_value(before, name, rest) {
        return Some(value);
    }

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
        let value = is_key.then(|| value.trim_start_matches(SPACES))?;
        let line = leading(value, |c| c != '\n');
        let plain = line.split_once(" #").map_or(line, |(plain, _)| plain).trim();
        // The engine writes `random_password.db: Creating...`.
        let is_value = !plain.contains(SPACES) && !plain.ends_with(',') && !plain.ends_with("...");
        return quoted(value).or(is_value.then_some(plain));
    }

    let spaced = spaced.strip_prefix("\\\n").map_or(spaced, |next_line| next_line.trim_start_matches(SPACES));
    let is_switch = ["--no-", "--with-", "--ask-", "--use-"].iter().any(|start| name.starts_with(start));
    let is_argument = name.starts_with("--") && !is_switch && spaced.len() < rest.len() && !spaced.starts_with('-');
    is_argument.then(|| quoted(spaced).unwrap_or(word(spaced)))
}

/// Returns the content of the quoted string at the start of `text`.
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

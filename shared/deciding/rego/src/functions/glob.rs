//! OPA's globs. The engine matches them as file paths, so it misses `arn:**` and ignores the delimiter `:`, and a denial would not fire.

use std::cell::RefCell;
use std::collections::BTreeMap;

use regex::{Regex, escape};

const MAX_CACHED: usize = 64;

thread_local! {
    /// A rule tries the same few patterns on each resource.
    static COMPILED: RefCell<BTreeMap<String, Option<Regex>>> = const { RefCell::new(BTreeMap::new()) };
}

/// `None` if the pattern is invalid.
pub(super) fn is_match(pattern: &str, delimiters: &str, text: &str) -> Option<bool> {
    let source = to_regex(pattern, delimiters)?;
    COMPILED.with_borrow_mut(|compiled| {
        if compiled.len() > MAX_CACHED {
            compiled.clear();
        }
        Some(compiled.entry(source).or_insert_with_key(|source| Regex::new(source).ok()).as_ref()?.is_match(text))
    })
}

fn to_regex(pattern: &str, delimiters: &str) -> Option<String> {
    let literal = |character: char| escape(&character.to_string());
    let no_delimiter = if delimiters.is_empty() { ".".to_owned() } else { format!("[^{}]", escape(delimiters)) };

    let mut regex = String::new();
    let mut open_braces = 0_usize;
    let mut is_in_class = false;
    let mut characters = pattern.chars().peekable();
    while let Some(character) = characters.next() {
        match character {
            '\\' => regex += &literal(characters.next()?),
            ']' if is_in_class => {
                is_in_class = false;
                regex.push(']');
            }
            '-' if is_in_class => regex.push('-'),
            _ if is_in_class => regex += &literal(character),
            '[' => {
                is_in_class = true;
                regex += if characters.next_if_eq(&'!').is_some() { "[^" } else { "[" };
            }
            '*' if characters.next_if_eq(&'*').is_some() => regex += ".*",
            '*' => regex.extend([&no_delimiter, "*"]),
            '?' => regex += &no_delimiter,
            '{' => {
                open_braces += 1;
                regex += "(?:";
            }
            ',' if open_braces > 0 => regex.push('|'),
            '}' if open_braces > 0 => {
                open_braces -= 1;
                regex.push(')');
            }
            _ => regex += &literal(character),
        }
    }
    Some(format!("(?s)^{regex}$"))
}

//! Text for people: untrusted text made safe to display.

use std::fmt::Write as _;

use crate::time::Timestamp;

/// Escapes each character of `text` that is not plain and visible as `\u{...}`: control characters, escape sequences,
/// bidirectional overrides, invisible and tag characters, line separators.
pub fn inert(text: &str) -> String {
    // Without an early exit, the compiler tests many bytes at once.
    if text.bytes().fold(true, |is_plain, byte| is_plain & matches!(byte, b' '..=b'~')) {
        return text.to_owned();
    }
    let mut out = String::with_capacity(text.len());
    for c in text.chars() {
        if is_active(c) {
            let _ = write!(out, "\\u{{{:x}}}", u32::from(c));
        } else {
            out.push(c);
        }
    }
    out
}

/// Like [`inert`], for a line of a log: tabs are kept.
pub fn inert_line(line: &str) -> String {
    line.split('\t').map(inert).collect::<Vec<_>>().join("\t")
}

/// Whether a character can control a terminal or change how the text around it looks.
pub fn is_active(c: char) -> bool {
    c.is_control()
        || matches!(c,
            '\u{ad}' | '\u{34f}' | '\u{61c}' | '\u{115f}' | '\u{1160}' | '\u{17b4}' | '\u{17b5}' | '\u{180b}'..='\u{180f}'
            | '\u{200b}'..='\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2060}'..='\u{206f}' | '\u{3164}' | '\u{feff}'
            | '\u{fe00}'..='\u{fe0f}' | '\u{ffa0}' | '\u{fff0}'..='\u{fffb}' | '\u{e0000}'..='\u{e0fff}')
}

/// A date and time in UTC, for readers in several time zones: `2026-11-30 05:00:00 UTC`.
pub fn moment_utc(at: Timestamp) -> String {
    at.to_string().replace('T', " ").replace('Z', " UTC")
}

/// Joins the first `max` items with commas and counts the rest: `a, b and 3 more`.
pub fn list_some(items: impl IntoIterator<Item = impl AsRef<str>>, max: usize) -> String {
    let mut items = items.into_iter();
    let listed = Vec::from_iter(items.by_ref().take(max).map(|item| item.as_ref().to_owned())).join(", ");

    and_more(&listed, items.count())
}

/// Appends the number of omitted items to the shown part of a list. The count is a `usize`, or the `u64` of a record.
pub fn and_more<N: std::fmt::Display + PartialEq + From<u8>>(shown: &str, omitted: N) -> String {
    if omitted == N::from(0) { shown.to_owned() } else { format!("{shown} and {omitted} more") }
}

/// Cuts a text after `max_chars` characters, and marks the cut with an ellipsis.
pub fn truncate(text: &str, max_chars: usize) -> String {
    match text.char_indices().nth(max_chars) {
        Some((end, _)) => format!("{}…", text.get(..end).unwrap_or_default()),
        None => text.to_owned(),
    }
}

/// The text with its first letter in upper case.
pub fn capital(text: &str) -> String {
    let mut letters = text.chars();
    let mut capital = String::with_capacity(text.len());
    capital.extend(letters.next().into_iter().flat_map(char::to_uppercase));
    capital + letters.as_str()
}

/// A text as one word of a POSIX shell.
pub fn quoted_for_shell(text: &str) -> String {
    format!("'{}'", text.replace('\'', r"'\''"))
}

/// A text as one word of a POSIX shell, with quotes only if it needs some.
pub fn shell_word(text: &str) -> String {
    let is_plain = text.chars().all(|c| c.is_ascii_alphanumeric() || "/._-".contains(c));
    if is_plain && !text.is_empty() && !text.starts_with('-') { text.to_owned() } else { quoted_for_shell(text) }
}

/// A duration in its largest unit: `8 s`, `4 min`, `3 h`, `2 d`.
pub fn age(seconds: u32) -> String {
    match seconds {
        0..60 => format!("{seconds} s"),
        60..3600 => format!("{} min", seconds / 60),
        3600..86_400 => format!("{} h", seconds / 3600),
        _ => format!("{} d", seconds / 86_400),
    }
}

/// A duration in the largest unit that does not round it: `2 h`, `90 min`, `45 s`.
pub fn exact_duration(seconds: u32) -> String {
    match (seconds % 3600, seconds % 60) {
        (0, _) => format!("{} h", seconds / 3600),
        (_, 0) => format!("{} min", seconds / 60),
        _ => format!("{seconds} s"),
    }
}

/// A number and its noun: `1 file`, `2 files`.
pub fn count(number: u64, noun: &str) -> String {
    if number == 1 { format!("1 {noun}") } else { format!("{number} {noun}s") }
}

/// Like [`inert`], for JSON on a terminal: JSON's own escapes are used, so that the value stays the same.
pub fn inert_json(json: &str) -> String {
    let mut shown = String::with_capacity(json.len());
    for c in json.chars() {
        // JSON strings contain no line feed, so each one is layout.
        if !c.is_ascii_graphic() && c != '\n' && is_escaped(c) {
            let mut units = [0; 2];
            shown.extend(c.encode_utf16(&mut units).iter().map(|unit| format!("\\u{unit:04x}")));
        } else {
            shown.push(c);
        }
    }
    shown
}

/// Whether [`inert`] escapes this character.
pub fn is_escaped(c: char) -> bool {
    let mut units = [0; 4];
    let text: &str = c.encode_utf8(&mut units);
    inert(text) != text
}

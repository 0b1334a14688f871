//! Names in the sentences of findings.

use plangate_base::display::inert;

const MAX_NAME_CHARS: usize = 120;
const MAX_TEXT_CHARS: usize = 500;

/// A name from a plan, set off from the sentence around it.
pub fn code(name: &str) -> String {
    format!("`{}`", escape_name(name))
}

/// A text that a user has written, on one line and set off like a name.
pub fn quote(text: &str) -> String {
    format!("`{}`", escape(&Vec::from_iter(text.split_whitespace()).join(" "), MAX_TEXT_CHARS))
}

pub(crate) fn escape_name(name: &str) -> String {
    escape(name, MAX_NAME_CHARS)
}

fn escape(text: &str, max_chars: usize) -> String {
    let short = text.char_indices().nth(max_chars).map_or(text, |(at, _)| text.split_at(at).0);
    inert(short).replace('`', "'") + if short.len() < text.len() { "…" } else { "" }
}

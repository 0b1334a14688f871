//! Names in the sentences of findings.

use plangate_base::display::inert;

const MAX_NAME_CHARS: usize = 120;

/// A name from a plan, set off from the sentence around it.
#[must_use]
pub fn code(name: &str) -> String {
    let short: String = name.chars().take(MAX_NAME_CHARS).collect();
    format!("`{}{}`", inert(&short).replace('`', "'"), if short.len() < name.len() { "…" } else { "" })
}

//! `plangate docs`

use crate::error::CliError;
use crate::exit::Exit;
use crate::format::inert;
use crate::manual::markdown;
use crate::manual::pages::{self, INDEX};
use crate::output::console::Console;

/// Prints the page or the section that `words` name, or else the index.
///
/// # Errors
/// There is no such page, or the output cannot be written.
pub(crate) fn docs(console: &Console, words: &[String]) -> Result<Exit, CliError> {
    let place = if words.is_empty() { INDEX.to_owned() } else { words.join(" ") };
    // A path that is copied from a message often has the punctuation around it.
    let place = place.trim_start_matches(['(', '`']).trim_end_matches([')', '`', '.', ',', ';', ':']);
    let (name, anchor) = place.split_once('#').unwrap_or((place, ""));
    let page = pages::named(name).or_else(|| pages::titled(name)).ok_or_else(|| {
        CliError::Usage(format!("the manual has no page `{}`; `plangate docs` lists the pages", inert(name)))
    })?;

    let text = if anchor.is_empty() {
        &page.text
    } else {
        // A control plane of another release can name a section that these pages lack.
        markdown::section(&page.text, anchor).unwrap_or_else(|| {
            console.note(&format!("note: the page has no section `{}`, so the whole page is shown", inert(anchor)));
            &page.text
        })
    };
    let text = markdown::without_aliases(text);
    if console.json {
        console.out_json(&serde_json::json!({"page": page.path, "text": text}))?;
    } else {
        console.page(&text)?;
    }
    Ok(Exit::Success)
}

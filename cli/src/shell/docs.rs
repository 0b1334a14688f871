//! `plangate docs`

use crate::error::CliError;
use crate::exit::Exit;
use crate::format::inert;
use crate::manual::markdown;
use crate::manual::pages::{self, INDEX, Page};
use crate::output::console::Console;

/// Prints the page or the section that `place` names, or else the index.
///
/// # Errors
/// There is no such page, or the output cannot be written.
pub(crate) fn docs(console: &Console, place: Option<&str>) -> Result<Exit, CliError> {
    // A path that is copied from a message often has the punctuation around it.
    let place = place.unwrap_or(INDEX).trim_start_matches(['(', '`']).trim_end_matches([')', '`', '.', ',', ';', ':']);
    let (mut page, mut anchor) = find(place)?;
    if let Some(links) = markdown::forwarding(&page.text, &anchor)
        && let Some(target) = markdown::first_link(links)
    {
        console.note(&format!("note: this has moved to {links}"));
        (page, anchor) = find(target)?;
    }
    let text = if anchor.is_empty() {
        &page.text
    } else {
        // A control plane of another release can name a section that these pages lack.
        markdown::section(&page.text, &anchor).unwrap_or_else(|| {
            console.note(&format!("note: the page has no section `{}`, so the whole page is shown", inert(&anchor)));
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

/// The page and the anchor of `PATH#ANCHOR`.
fn find(place: &str) -> Result<(Page, String), CliError> {
    let (name, anchor) = place.split_once('#').unwrap_or((place, ""));
    let page = pages::named(name).or_else(|| pages::titled(name)).ok_or_else(|| {
        CliError::Usage(format!("the manual has no page `{}`; `plangate docs` lists the pages", inert(name)))
    })?;
    Ok((page, anchor.to_owned()))
}

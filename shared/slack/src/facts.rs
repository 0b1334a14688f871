//! The facts of a decision as lines below each other, which a phone can show. Slack reads no markup in rich text.

use plangate_base::display::capital;
use plangate_overview::{Fact, FactKind, Weight};
use serde_json::{Value, json};

use crate::text::{cut, date, length};

/// The most characters of a fact: the first number with which all facts together fit into [`ROOM`].
const LENGTHS: [usize; 3] = [600, 200, 60];
/// The characters of a message that the facts may take.
const ROOM: usize = 7_000;
/// The facts that begin a paragraph: who and why, and what a decision means.
const PARAGRAPHS: [FactKind; 2] = [FactKind::Proposer, FactKind::Lock];

/// The blocks with `facts`, and behind the last one a link to the `page` of the change. As a button, each click on it would be
/// sent to plangate.
pub(crate) fn blocks(facts: &[Fact], page: Option<&str>) -> Vec<Value> {
    let mut blocks = Vec::new();
    for most in LENGTHS {
        let paragraphs = facts.chunk_by(|_, next| !PARAGRAPHS.contains(&next.kind));
        let mut paragraphs: Vec<Vec<Value>> = paragraphs.map(|facts| paragraph(facts, most)).collect();
        if let (Some(last), Some(page)) = (paragraphs.last_mut(), page) {
            last.extend([text("\n"), link(page, "Read the whole change in a browser")]);
        }
        let block =
            |parts| json!({ "type": "rich_text", "elements": [{ "type": "rich_text_section", "elements": parts }] });
        blocks = paragraphs.into_iter().map(block).collect();
        if length(&json!(blocks).to_string()) <= ROOM {
            break;
        }
    }
    blocks
}

fn paragraph(facts: &[Fact], most: usize) -> Vec<Value> {
    let mut parts = Vec::new();
    let mut last = "";
    for fact in facts {
        let start = if parts.is_empty() { "" } else { "\n" };
        let (label, value) = (capital(fact.label), cut(&fact.text, most));
        let sign = fact.sign();
        if fact.weight == Weight::Danger {
            parts.push(bold(&format!("{start}{sign}{label}: {value}")));
        } else if fact.label == last {
            let bullet = if sign.is_empty() { "• " } else { sign };
            parts.push(text(&format!("{start}{bullet}{value}")));
        } else {
            parts.push(bold(&format!("{start}{sign}{label}: ")));
            match value.split_once("://").filter(|_| fact.is_link) {
                // The proposer names this address, so the text shows where it leads.
                Some((_, shown)) => parts.push(link(&fact.text, shown)),
                None if value.is_empty() => {}
                None => parts.push(text(&if fact.at.is_some() { format!("{value} ") } else { value })),
            }
        }
        parts.extend(fact.at.map(date));
        last = fact.label;
    }
    parts
}

fn text(text: &str) -> Value {
    json!({ "type": "text", "text": text })
}

fn bold(text: &str) -> Value {
    json!({ "type": "text", "text": text, "style": { "bold": true } })
}

pub(crate) fn link(address: &str, text: &str) -> Value {
    json!({ "type": "link", "url": address, "text": text })
}

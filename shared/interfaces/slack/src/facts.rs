//! The facts of a decision as lines below each other, which a phone can show. Slack reads no markup in rich text.

use plangate_base::display::{capital, truncate};
use plangate_overview::{Fact, FactKind, Weight};
use serde_json::{Value, json};

use crate::text::{TEXT_LIMIT, date, length};

/// The most characters of each part of a fact: the first number with which all facts fit into [`ROOM`].
const LENGTHS: [usize; 3] = [800, 200, 60];
/// The characters of a message that the facts may take.
const ROOM: usize = 7_000;

/// The blocks with `facts`, each part of which is cut after `max_chars`. Those that need attention come first.
pub(crate) fn blocks(facts: &[Fact], max_chars: usize) -> Vec<Value> {
    let (mut alerts, context) =
        facts.iter().cloned().partition::<Vec<_>, _>(|fact| fact.needs_attention() || fact.kind == FactKind::Summary);
    // The list of changes must not push a severe headline off a phone's screen.
    alerts.sort_by_key(|fact| fact.weight != Weight::Danger);
    let paragraphs = [alerts, context].into_iter().filter(|facts| !facts.is_empty());
    paragraphs.map(|facts| rich_text(&paragraph(&facts, max_chars))).collect()
}

/// The blocks with all of `facts`, if they fit.
pub(crate) fn complete_blocks(facts: &[Fact]) -> Option<Vec<Value>> {
    LENGTHS.into_iter().map(|max| blocks(facts, max)).find(|blocks| fit(blocks))
}

/// Whether the blocks of facts leave room for the rest of a message.
pub(crate) fn fit(blocks: &[Value]) -> bool {
    length(&json!(blocks).to_string()) <= ROOM
}

/// A line of links. As buttons, each click on them would be sent to plangate.
pub(crate) fn links(links: &[(Option<&str>, &str)]) -> Option<Value> {
    let links = links.iter().filter_map(|(url, label)| Some(link((*url)?, label)));
    let parts = Vec::from_iter(links.flat_map(|link| [text(" · "), link]).skip(1));
    (!parts.is_empty()).then(|| rich_text(&parts))
}

pub(crate) fn rich_text(parts: &[Value]) -> Value {
    json!({ "type": "rich_text", "elements": [{ "type": "rich_text_section", "elements": parts }] })
}

fn paragraph(facts: &[Fact], max_chars: usize) -> Vec<Value> {
    let mut parts = Vec::new();
    let mut last = "";
    for fact in facts {
        let start = if parts.is_empty() { "" } else { "\n" };
        let label = format!("{start}{}{}: ", fact.sign(), capital(&fact.label.to_lowercase()));
        match fact.kind {
            FactKind::Summary => parts.extend((!start.is_empty()).then(|| text(start))),
            FactKind::Finding(_) if fact.is_named_by_sign() => {
                parts.push(text(&format!("{start}{}", fact.sign())));
            }
            _ if fact.label == last && !fact.is_finding() => parts.push(text("\n• ")),
            _ => parts.push(bold(&label)),
        }
        last = fact.label;

        // A summary ends with the count of what it leaves out.
        let value = truncate(&fact.text, if fact.kind == FactKind::Summary { 2 * max_chars } else { max_chars });
        match value.split_once("://") {
            // The proposer names this URL, so the text shows where it leads.
            Some((_, shown)) if fact.is_link => parts.push(link(&fact.text, shown)),
            _ if value.is_empty() => {}
            _ if fact.is_prose() => parts.extend(prose(&value)),
            _ => parts.push(text(&if fact.at.is_some() { format!("{value} ") } else { value })),
        }
        parts.extend(fact.at.map(date));

        match truncate(&fact.location(), max_chars) {
            location if location.is_empty() => {}
            location if fact.is_finding() => {
                let pieces = fact.with_links(&location).into_iter();
                parts.push(text("\n"));
                parts.extend(pieces.map(|(words, url)| url.map_or_else(|| text(words), |url| link(url, words))));
            }
            location => parts.push(text(&format!(" ({location})"))),
        }
        if !fact.detail.is_empty() {
            parts.push(text(&format!("\n{}", truncate(&fact.detail.replace('`', ""), max_chars))));
        }
    }
    join_plain_texts(parts)
}

/// Sets the names between backticks as code.
pub(crate) fn prose(sentence: &str) -> Vec<Value> {
    let pieces = sentence.split('`').enumerate().filter(|(_, piece)| !piece.is_empty());
    let parts = pieces.map(|(index, piece)| {
        if index % 2 == 0 { text(piece) } else { json!({ "type": "text", "text": piece, "style": { "code": true } }) }
    });
    parts.collect()
}

/// Slack's limit counts the JSON around each part, too.
fn join_plain_texts(parts: Vec<Value>) -> Vec<Value> {
    let plain =
        |part: &Value| part.get("text").and_then(Value::as_str).filter(|words| *part == text(words)).map(str::to_owned);
    let mut joined: Vec<Value> = Vec::new();
    for part in parts {
        match joined.last().and_then(plain).zip(plain(&part)).map(|(first, second)| first + &second) {
            Some(both) if length(&both) <= TEXT_LIMIT => {
                joined.pop();
                joined.push(text(&both));
            }
            _ => joined.push(part),
        }
    }
    joined
}

pub(crate) fn text(text: &str) -> Value {
    json!({ "type": "text", "text": text })
}

pub(crate) fn bold(text: &str) -> Value {
    json!({ "type": "text", "text": text, "style": { "bold": true } })
}

pub(crate) fn link(address: &str, text: &str) -> Value {
    json!({ "type": "link", "url": address, "text": text })
}

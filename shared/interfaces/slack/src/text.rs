//! Text for Slack. What a plan says goes into elements that Slack shows as they are; this makes it safe to look at, too.

use plangate_base::display::inert;
pub(crate) use plangate_base::display::truncate as cut;
use plangate_base::time::Timestamp;
use serde_json::{Value, json};

/// The most characters that one text of a block may have.
pub(crate) const TEXT_LIMIT: usize = 3000;

/// The most characters of a field of a section.
const FIELD_LIMIT: usize = 2000;

/// The most characters of a header.
const HEADER_LIMIT: usize = 150;

/// How long Slack takes a text to be: no fewer characters than any of the ways to count them gives.
pub(crate) fn length(text: &str) -> usize {
    text.encode_utf16().count()
}

/// A text that Slack shows as it is: no markup, no mentions, no emoji codes.
pub(crate) fn plain(text: &str) -> Value {
    json!({ "type": "plain_text", "text": text, "emoji": false })
}

/// A label and somebody else's value, for a field of a section. It is cut where Slack would refuse the whole message.
pub(crate) fn field(label: &str, value: &str) -> Value {
    plain(&fitted(&format!("{label}\n{}", inert(value)), FIELD_LIMIT))
}

/// A text whose [`length`] is at most `limit`, with a sign if it was longer.
pub(crate) fn fitted(text: &str, limit: usize) -> String {
    if length(text) <= limit {
        return text.to_owned();
    }
    let mut used = 0;
    let fits = |letter: &char| {
        used += letter.len_utf16();
        used < limit
    };
    text.chars().take_while(fits).chain(['…']).collect()
}

/// Text as it is, in a fixed pitch. Slack reads no markup in it.
pub(crate) fn preformatted(text: &str) -> Value {
    let text = json!({ "type": "text", "text": text });
    json!({ "type": "rich_text", "elements": [{ "type": "rich_text_preformatted", "elements": [text] }] })
}

/// The first line of a message. A longer one than Slack accepts is cut.
pub(crate) fn header(text: &str) -> Value {
    json!({ "type": "header", "text": plain(&fitted(&inert(text), HEADER_LIMIT)) })
}

/// A text with a time, which Slack shows in the reader's time zone.
pub(crate) fn timed(text: &str, at: Timestamp) -> Value {
    let parts = [json!({ "type": "text", "text": format!("{text} ") }), date(at)];
    json!({ "type": "rich_text", "elements": [{ "type": "rich_text_section", "elements": parts }] })
}

/// A time as a part of a rich text.
pub(crate) fn date(at: Timestamp) -> Value {
    json!({ "type": "date", "timestamp": at.unix_seconds(), "format": "{date_pretty} at {time}", "fallback": at.to_string() })
}

/// A section with one text. Slack shows all of it, where it would fold a long one otherwise.
pub(crate) fn section(text: &str) -> Value {
    json!({ "type": "section", "text": plain(text), "expand": true })
}

/// Text for where Slack reads markup and nothing else will do: its three control characters are written out.
pub(crate) fn escaped(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;")
}

/// The lines of `text` in as few pieces as can be, none longer than a text may be. None if a line alone is.
pub(crate) fn pieces(text: &str) -> Option<Vec<String>> {
    let mut pieces: Vec<String> = Vec::new();
    let mut room = 0;
    for line in text.lines() {
        let needed = length(line) + 1;
        if needed > TEXT_LIMIT {
            return None;
        }
        if needed <= room
            && let Some(piece) = pieces.last_mut()
        {
            piece.push('\n');
            piece.push_str(line);
            room -= needed;
        } else {
            pieces.push(line.to_owned());
            room = TEXT_LIMIT - length(line);
        }
    }
    // Slack refuses an element without text.
    pieces.retain(|piece| !piece.trim().is_empty());
    Some(pieces)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pieces_hold_all_lines_and_none_is_too_long() {
        let text: String = (0..400).map(|n| format!("line {n} ✓ {}\n", "x".repeat(n % 50))).collect();
        let pieces = pieces(&text).unwrap();
        assert!(pieces.iter().all(|piece| length(piece) <= TEXT_LIMIT), "{:?}", pieces.iter().map(|p| length(p)));
        assert_eq!(pieces.join("\n").lines().collect::<Vec<_>>(), text.lines().collect::<Vec<_>>());
        assert_eq!(super::pieces(&"x".repeat(TEXT_LIMIT)), None);
        assert_eq!(super::pieces("\n\n").unwrap(), Vec::<String>::new());
    }

    #[test]
    fn a_field_and_a_header_are_cut_to_what_slack_takes() {
        let shown = |value: &str| field("Why", value)["text"].as_str().unwrap().to_owned();
        assert_eq!(shown(&"x".repeat(1996)), format!("Why\n{}", "x".repeat(1996)));
        assert_eq!(shown(&"x".repeat(1997)), format!("Why\n{}…", "x".repeat(1995)));
        assert_eq!(shown(&"🚀".repeat(1000)), format!("Why\n{}…", "🚀".repeat(997)));
        assert!(length(&shown(&"\u{202e}".repeat(1000))) <= 2000, "what is written out counts");
        assert_eq!(header(&"🚀".repeat(100))["text"]["text"], format!("{}…", "🚀".repeat(74)));
    }

    #[test]
    fn characters_count_as_the_most_that_anybody_would_count() {
        assert_eq!(length("a🚀"), 3);
    }
}

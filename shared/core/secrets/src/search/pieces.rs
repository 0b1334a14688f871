//! Finds the pieces of a text that copies touch: the strings and numbers of a JSON document, or else lines.

use std::borrow::Cow;
use std::ops::Range;

use plangate_plan::json::{JsonKind, ReadResult, Reader};
use plangate_plan::value::Value;

use crate::search::encodings::{is_wrapped, strip_whitespace, unescape, unwrap_lines};
use crate::search::patterns::common_prefix;
use crate::search::{SecretSearch, layers};

/// A piece of a text. All pieces together are the text.
#[derive(Clone)]
pub(crate) struct Piece<'t> {
    pub(crate) text: &'t str,
    /// The key of the value: in JSON, or at the start of a line. `None` for the keys and the punctuation of JSON.
    pub(crate) label: Option<&'t str>,
    pub(crate) is_redacted: bool,
}

struct CopySpan {
    range: Range<usize>,
    /// The range of an encoded copy may cover only its beginning.
    is_encoded: bool,
}

impl SecretSearch {
    /// Splits `text`, and returns whether it is JSON. Returns `None` if in doubt: then all of it must be redacted.
    pub(crate) fn pieces<'t>(&self, text: &'t str) -> Option<(Vec<Piece<'t>>, bool)> {
        let is_json = Value::of_document(text).is_some();
        let mut pieces = if is_json { split_json(text)? } else { split_lines(text) };
        self.mark(&mut pieces, is_json)?;
        Some((pieces, is_json))
    }

    /// Replaces each line that a copy touches by `mask`.
    pub fn redact_lines(&self, text: &str, mask: &str) -> String {
        if !self.has_own_secret(text) {
            return text.to_owned();
        }
        let mut pieces = split_lines(text);
        let in_doubt = self.mark(&mut pieces, false).is_none();
        let shown = pieces.iter().flat_map(|piece| match piece.is_redacted || in_doubt {
            true => [mask, if piece.text.ends_with('\n') { "\n" } else { "" }],
            false => [piece.text, ""],
        });
        shown.collect()
    }

    fn mark(&self, pieces: &mut [Piece<'_>], is_json: bool) -> Option<()> {
        // A copy can stand in one piece of a wrapped encoding and continue in the others.
        let mut blocks: Vec<Range<usize>> = Vec::with_capacity(pieces.len());
        for block in pieces.chunk_by_mut(|line, next| !is_json && is_wrapped(line.text, next.text)) {
            let is_encoded = block.len() > 1
                && self.is_encoded_in(&unwrap_lines(&block.iter().map(|piece| piece.text).collect::<String>()));
            block.iter_mut().for_each(|piece| piece.is_redacted = is_encoded || self.has_own_secret(piece.text));
            blocks.extend(std::iter::repeat_n(blocks.len()..blocks.len() + block.len(), block.len()));
        }

        if !is_json {
            self.mark_wrapped(pieces);
        }
        for without_escapes in [false, true] {
            let mut joined = String::new();
            let mut ends = Vec::new();
            for piece in &*pieces {
                let plain = without_escapes.then(|| unescape(piece.text)).flatten();
                joined.extend(plain.as_deref().unwrap_or(piece.text).split_ascii_whitespace());
                ends.push(joined.len());
            }
            for CopySpan { range, is_encoded } in self.find_spans(&joined)? {
                let first = ends.partition_point(|end| *end <= range.start);
                let last = ends.partition_point(|end| *end < range.end);
                if is_encoded && !blocks.get(first)?.contains(&last) {
                    return None;
                }
                pieces.get_mut(first..=last)?.iter_mut().for_each(|piece| piece.is_redacted = true);
            }
        }
        let rest: String = pieces.iter().map(|piece| if piece.is_redacted { "\0" } else { piece.text }).collect();
        let redacts_structure = pieces.iter().any(|piece| piece.is_redacted && piece.label.is_none());
        // YAML cannot be read past a zero byte, or without a redacted key.
        let is_in_rest = self.has_own_secret(&rest) || self.is_in_quoted_yaml(&as_yaml(pieces));
        (!redacts_structure && !is_in_rest).then_some(())
    }

    /// Whether the characters of an encoding are a secret themselves. Then its content is one too.
    pub(crate) fn is_literally_in(&self, text: &str) -> bool {
        self.find_spans(&strip_whitespace(text)).is_none_or(|spans| spans.iter().any(|span| !span.is_encoded))
    }

    fn is_encoded_in(&self, text: &str) -> bool {
        self.is_in_base64(text, 0)
            || self.is_in_layers(text)
            || self.find_spans(&strip_whitespace(text)).is_none_or(|spans| spans.iter().any(|span| span.is_encoded))
    }

    /// Locates long copies in a text without whitespace. Returns `None` if they overlap too often to do that in linear time.
    fn find_spans(&self, text: &str) -> Option<Vec<CopySpan>> {
        let mut spans = Vec::new();
        let mut budget = 16 * text.len();

        for found in self.index.long.find_iter(text.as_bytes()).filter_map(Iterator::last) {
            // Among sorted strings, a neighbor has the longest prefix in common with the text.
            let here = text.as_bytes().get(found.start..)?;
            let position = self.index.full_texts.partition_point(|secret| secret.as_bytes() <= here);
            let neighbors = self.index.full_texts.iter().skip(position.saturating_sub(1)).take(2);
            let plain = neighbors.map(|secret| common_prefix(secret.as_bytes(), here)).max().unwrap_or(0);

            let length = plain.max(found.len());
            budget = budget.checked_sub(length)?;
            spans.push(CopySpan { range: found.start..found.start + length, is_encoded: plain < found.len() });
        }
        Some(spans)
    }

    /// Redacts all lines of a wrapped encoding with a copy. Of a compressed one, any line can have a part of the secret.
    fn mark_wrapped(&self, lines: &mut [Piece<'_>]) {
        let mut text = String::new();
        let mut ends = Vec::with_capacity(lines.len());
        for line in &*lines {
            text.push_str(line.text);
            ends.push(text.len());
        }
        for run in layers::find_runs(&text) {
            let first = ends.partition_point(|end| *end <= run.start);
            let last = ends.partition_point(|end| *end < run.end);
            if first < last && self.is_in_layers(text.get(run).unwrap_or_default()) {
                lines.iter_mut().take(last + 1).skip(first).for_each(|line| line.is_redacted = true);
            }
        }
    }
}

/// Joins the pieces, with `x` for the letters and digits of the redacted ones. That keeps the syntax.
fn as_yaml(pieces: &[Piece<'_>]) -> String {
    let blank = |piece: &Piece<'_>| piece.text.replace(|c: char| piece.is_redacted && c.is_alphanumeric(), "x");
    pieces.iter().map(blank).collect()
}

fn split_lines(text: &str) -> Vec<Piece<'_>> {
    let pieces = text.split_inclusive('\n').map(|line| {
        let label = line.split_once([':', '=']).map_or("", |(label, _)| label.trim());
        Piece { text: line, label: Some(label), is_redacted: false }
    });
    pieces.collect()
}

/// The pieces of a valid JSON document.
fn split_json(text: &str) -> Option<Vec<Piece<'_>>> {
    fn find<'t>(reader: &mut Reader<'t>, key: &'t str, found: &mut Vec<(Range<usize>, &'t str)>) -> ReadResult<()> {
        match reader.kind()? {
            JsonKind::Object => reader.object(|r, key| match key {
                Cow::Borrowed(key) => find(r, key, found),
                Cow::Owned(_) => find(r, "", found),
            }),
            JsonKind::Array => reader.array(|r, _| find(r, key, found)),
            _ => {
                let length = reader.source_of(Reader::skip)?.len();
                found.push((reader.offset() - length..reader.offset(), key));
                Ok(())
            }
        }
    }
    let mut found = Vec::new();
    find(&mut Reader::of(text), "", &mut found).ok()?;
    let piece = |range: Range<usize>, label| Some(Piece { text: text.get(range)?, label, is_redacted: false });
    let mut pieces = Vec::new();
    let mut end = 0;
    for (range, key) in found {
        pieces.push(piece(end..range.start, None)?);
        end = range.end;
        pieces.push(piece(range, Some(key))?);
    }
    pieces.push(piece(end..text.len(), None)?);
    Some(pieces)
}

//! Changed values.

use plangate_overview::{Content, Group, Line, Mark, Row};

use crate::markup::Html;

/// A longer value is folded, in characters.
const LONG: usize = 600;
/// What is shown of a folded value, in characters.
const BEGINNING: usize = 100;
/// The most lines of a text that are not folded.
const ROWS: usize = 24;

/// Writes lines as a list of paths and values.
///
/// In a resource that is created or destroyed, all values are added or removed. They have no marks of their own then, so
/// `plain` is the mark that goes without saying.
pub(crate) fn write<'l>(html: &mut Html, lines: impl Iterator<Item = &'l Line>, plain: Mark) {
    write_toned(html, lines, plain, |_| false);
}

/// The same for the lines of a group. Those that only follow from a replacement have no colours.
pub(crate) fn write_group(html: &mut Html, group: &Group) {
    write_toned(html, group.lines.iter(), group.effect.usual_mark(), |line| group.is_minor(line));
}

fn write_toned<'l>(
    html: &mut Html,
    lines: impl Iterator<Item = &'l Line>,
    plain: Mark,
    is_minor: impl Fn(&Line) -> bool,
) {
    let mut lines = lines.peekable();
    if lines.peek().is_none() {
        return;
    }
    html.raw("<dl>");
    for line in lines {
        html.raw("<dt>").text(&line.path).raw(if is_minor(line) { "<dd class=minor>" } else { "<dd>" });
        write_value(html, line, plain);
    }
    html.raw("</dl>");
}

/// Writes the value of a line, or its change, with its remark.
pub(crate) fn write_value(html: &mut Html, line: &Line, plain: Mark) {
    let mark = if line.mark == plain { Mark::None } else { line.mark };
    match &line.content {
        Content::Value(value) => marked(html, mark, |html| one(html, value)),
        Content::Change(before, after) => {
            html.raw("<del>");
            one(html, before);
            html.raw("</del> → <ins>");
            one(html, after);
            html.raw("</ins>");
        }
        Content::Rows(rows) => write_rows(html, rows, plain),
    }
    if let Some(remark) = &line.remark {
        html.raw(" <em>").text(remark).raw("</em>");
    }
}

/// A value with the sign of its mark.
fn marked(html: &mut Html, mark: Mark, value: impl FnOnce(&mut Html)) {
    match mark {
        Mark::Add => {
            html.raw("<ins>+ ");
            value(html);
            html.raw("</ins>");
        }
        Mark::Remove => {
            html.raw("<del>- ");
            value(html);
            html.raw("</del>");
        }
        Mark::None | Mark::Change => value(html),
    }
}

/// A value on one line. A long one begins folded.
fn one(html: &mut Html, value: &str) {
    // Bytes are counted first, because almost all values are short.
    let length = if value.len() > LONG { value.chars().count() } else { 0 };
    if length <= LONG {
        html.text(value);
        return;
    }
    let end = value.char_indices().nth(BEGINNING).map_or(value.len(), |(at, _)| at);
    html.raw("<details><summary>").text(value.get(..end).unwrap_or_default()).raw("… (");
    html.text(&length.to_string()).raw(" characters)</summary>").text(value).raw("</details>");
}

/// A text of many lines. Behind the first ones, it is folded.
fn write_rows(html: &mut Html, rows: &[Row], plain: Mark) {
    let (first, rest) = rows.split_at_checked(ROWS).filter(|(_, rest)| rest.len() > 1).unwrap_or((rows, &[]));
    html.raw("<pre>");
    first.iter().for_each(|row| write_row(html, row, plain));
    html.raw("</pre>");
    if !rest.is_empty() {
        html.raw("<details><summary>").text(&rest.len().to_string()).raw(" more lines</summary><pre>");
        rest.iter().for_each(|row| write_row(html, row, plain));
        html.raw("</pre></details>");
    }
}

fn write_row(html: &mut Html, row: &Row, plain: Mark) {
    match row {
        Row::Text(mark, text) if *mark == plain && plain != Mark::None => html.text(text).raw("\n"),
        Row::Text(Mark::Add, text) => html.raw("<ins>+ ").text(text).raw("\n</ins>"),
        Row::Text(Mark::Remove, text) => html.raw("<del>- ").text(text).raw("\n</del>"),
        Row::Text(_, text) => html.raw("  ").text(text).raw("\n"),
        Row::Equal(1) => html.raw("<i>  … 1 equal line\n</i>"),
        Row::Equal(count) => html.raw("<i>  … ").text(&count.to_string()).raw(" equal lines\n</i>"),
    };
}

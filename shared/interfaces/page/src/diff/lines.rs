//! Changed values.

use askama::Template;
use askama::filters::HtmlSafe;
use plangate_overview::{Content, Group, Line, Mark, Row};

const MAX_UNFOLDED_CHARS: usize = 600;
/// What is shown of a folded value.
const BEGINNING_CHARS: usize = 100;
const MAX_UNFOLDED_ROWS: usize = 24;

/// A list of paths and values.
#[derive(Template)]
#[template(path = "lines.html")]
pub(super) struct Lines<'a> {
    lines: Vec<LineValue<'a>>,
}

impl HtmlSafe for Lines<'_> {}

impl<'a> Lines<'a> {
    pub(super) fn new(lines: impl Iterator<Item = &'a Line>, implied: Mark) -> Self {
        Self { lines: lines.map(|line| LineValue::new(line, implied)).collect() }
    }

    pub(super) fn from_group(group: &'a Group) -> Self {
        Self::new(group.lines.iter(), group.effect.usual_mark())
    }
}

/// The value of a line, or its change, with its remark.
#[derive(Template)]
#[template(path = "line_value.html")]
pub(super) struct LineValue<'a> {
    line: &'a Line,
    /// The mark that is left out: all values of a new resource are added.
    implied: Mark,
}

impl HtmlSafe for LineValue<'_> {}

impl<'a> LineValue<'a> {
    pub(super) const fn new(line: &'a Line, implied: Mark) -> Self {
        Self { line, implied }
    }

    fn is_implied(&self, mark: Mark) -> bool {
        mark == self.implied && mark != Mark::None
    }
}

/// Returns the beginning and the length of a long value.
fn fold(value: &str) -> Option<(&str, usize)> {
    // Bytes are counted first, because almost all values are short.
    let length = (value.len() > MAX_UNFOLDED_CHARS).then(|| value.chars().count())?;
    if length <= MAX_UNFOLDED_CHARS {
        return None;
    }
    let (end, _) = value.char_indices().nth(BEGINNING_CHARS)?;
    Some((value.get(..end)?, length))
}

fn split_rows(rows: &[Row]) -> (&[Row], &[Row]) {
    rows.split_at_checked(MAX_UNFOLDED_ROWS).filter(|(_, rest)| rest.len() > 1).unwrap_or((rows, &[]))
}

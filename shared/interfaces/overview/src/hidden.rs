//! The lines of a hidden attribute that has an outline.

use plangate_plan::value::Value;
use plangate_redacted_plan::{Outline, Shown};

use crate::compare::{self, Filler};
use crate::model::{Line, Mark};

/// What stands above the readable parts of a value.
pub(super) const PARTLY: &str = "(partly sensitive)";

/// Adds the lines. An attribute that is unset or unchanged has none.
pub(super) fn attribute(path: &str, outline: &Outline, lines: &mut Vec<Line>) {
    let [before, after] =
        [&outline.before, &outline.after].map(|side| side.as_ref().filter(|side| **side != Value::Null));
    let (mark, text) = match (before, after) {
        _ if before == after => return,
        (None, _) => (Mark::Add, "(sensitive value)"),
        (_, None) => (Mark::Remove, "(sensitive value)"),
        _ => (Mark::Change, outline.change_of_mark().unwrap_or("(sensitive value, changes)")),
    };
    if outline.is_partly_readable() {
        // No value of a plan can print this line, because texts have quotes. Only below it is a mask real.
        lines.push(Line::value(mark, path, PARTLY));
        compare::attribute(path, before.map(Shown::Known), after.map(Shown::Known), Filler::Shown, lines);
    } else {
        lines.push(Line::value(mark, path, text));
    }
}

//! The lines of a replacement: its cause first, and last what only follows from making a new object.

use plangate_base::display::inert;
use plangate_plan::path::top;

use crate::compare::{MAY_CHANGE, ONLY_MOVES, is_below};
use crate::model::{Content, Line, Mark};

fn is_cause(line: &Line, causes: &[String]) -> bool {
    let may_differ = line.mark != Mark::None || matches!(&line.content, Content::Value(text) if text == MAY_CHANGE);
    let is_inside = |inner: &str, outer: &str| inner.strip_prefix(outer).is_some_and(is_below);
    may_differ && causes.iter().any(|cause| is_inside(&line.path, &inert(cause)))
}

/// Adds a remark to the lines that cause the replacement.
pub(super) fn mark_causes(lines: &mut [Line], causes: &[String]) {
    for line in lines.iter_mut().filter(|line| is_cause(line, causes)) {
        let remark = match line.remark.as_deref() {
            Some(ONLY_MOVES) => "only its position changes, which causes the replacement",
            _ => "causes the replacement",
        };
        line.remark = Some(remark.to_owned());
    }
}

/// The place of an attribute among the lines.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Place {
    Cause,
    Change,
    SideEffect,
}

/// Sorts by attribute, so that the line which names an element stays above the changes of the element.
pub(super) fn cause_first(lines: &[Line], causes: &[String]) -> Vec<Line> {
    let place = |line: &Line| {
        if causes.iter().any(|cause| inert(top(cause)) == top(&line.path)) {
            Place::Cause
        } else if line.mark == Mark::None || line.is_side_effect() {
            Place::SideEffect
        } else {
            Place::Change
        }
    };
    let mut attributes: Vec<&[Line]> = lines.chunk_by(|one, next| top(&one.path) == top(&next.path)).collect();
    attributes.sort_by_cached_key(|lines| lines.iter().map(place).min());
    attributes.concat()
}

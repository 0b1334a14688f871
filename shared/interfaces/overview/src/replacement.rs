//! The lines of a replacement: its cause first, and last what only follows from making a new object.

use plangate_base::display::inert;
use plangate_plan::path::top;
use plangate_plan::value::Value;
use plangate_redacted_plan::{Attribute, Shown};

use crate::compare::{MAY_CHANGE, ONLY_MOVES, is_below};
use crate::model::{Content, Line, Mark};

/// The attributes without the differences between null and `""`. A provider stores `""` for a text that is not set, and plans null for
/// it in the new object. In a cause of the replacement, that difference can be all there is to see.
pub(super) fn without_unset_texts<'d>(
    attributes: &[Attribute<Value<'d>>],
    causes: &[String],
) -> Vec<Attribute<Value<'d>>> {
    let mut attributes = attributes.to_vec();
    for attribute in &mut attributes {
        if causes.iter().any(|cause| top(cause) == top(&attribute.path)) {
            continue;
        }
        if let (Some(Shown::Known(before)), Some(Shown::Known(after))) = (&mut attribute.before, &mut attribute.after) {
            equate_unset_texts(before, after);
        }
    }
    attributes
}

fn equate_unset_texts<'d>(before: &mut Value<'d>, after: &mut Value<'d>) {
    let is_unset = |value: &Value<'_>| *value == Value::Null || value.text() == Some("");
    if is_unset(before) && is_unset(after) {
        *before = Value::Null;
        *after = Value::Null;
        return;
    }
    match (before, after) {
        // Blocks have the same fields on both sides. A key that a map gains or loses is a change.
        (Value::Object(old), Value::Object(new)) => {
            for ((old_key, old), (new_key, new)) in old.iter_mut().zip(new.iter_mut()) {
                if old_key == new_key {
                    equate_unset_texts(old, new);
                }
            }
        }
        // In longer lists, the elements at one position need not be the same block.
        (Value::Array(old), Value::Array(new)) => {
            if let ([old], [new]) = (&mut **old, &mut **new) {
                equate_unset_texts(old, new);
            }
        }
        _ => {}
    }
}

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

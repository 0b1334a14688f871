//! Puts a value together again that the projection has split, because a part of it is unknown or sensitive.
//!
//! The projection compares such parts by position. If an element leaves a set, all later ones would seem to change.

use plangate_plan::path;
use plangate_plan::value::Value;
use plangate_redacted_plan::{Attribute, Shown};

/// An object with these attributes, before and after the change. `None` if their paths do not fit together.
pub(crate) fn joined<'d>(attributes: &[Attribute<Value<'d>>]) -> Option<(Value<'d>, Value<'d>)> {
    let before = attributes.iter().filter_map(|one| Some((one.path.as_str(), value(one.before.as_ref()?))));
    let after = attributes.iter().filter_map(|one| Some((one.path.as_str(), value(one.after.as_ref()?))));
    path::join(before).zip(path::join(after))
}

fn value<'d>(part: &Shown<Value<'d>>) -> Value<'d> {
    match part {
        Shown::Known(value) => value.clone(),
        Shown::Unknown => Value::Unknown,
        Shown::Sensitive => Value::Redacted(Box::default()),
    }
}

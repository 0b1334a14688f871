//! Puts a value together again that the projection has split, because a part of it is unknown or sensitive.
//!
//! The projection compares such parts by position. If an element leaves a set, all later ones would seem to change.

use plangate_plan::path;
use plangate_plan::value::Value;
use plangate_redacted_plan::{Attribute, Shown};

/// How a value is shown that the engine does not know yet.
pub(crate) const UNKNOWN: &str = "(known after apply)";
/// How a secret is shown.
pub(crate) const SENSITIVE: &str = "(sensitive value)";

/// Whether a value stands for a part that is not shown. It is a number, because those are written without quotes, and no
/// number of a plan has such digits.
pub(super) fn is_hidden(value: &Value<'_>) -> bool {
    matches!(value, Value::Number(UNKNOWN | SENSITIVE))
}

/// Whether a part of a value is not shown, so that it can differ from a value that looks the same.
pub(crate) fn has_hidden(value: &Value<'_>) -> bool {
    is_hidden(value) || value.elements().iter().any(has_hidden) || value.fields().iter().any(|(_, one)| has_hidden(one))
}

/// An object with these attributes, before and after the change. `None` if their paths do not fit together.
pub(crate) fn joined<'d>(attributes: &[Attribute<Value<'d>>]) -> Option<(Value<'d>, Value<'d>)> {
    let before = attributes.iter().filter_map(|one| Some((one.path.as_str(), value(one.before.as_ref()?))));
    let after = attributes.iter().filter_map(|one| Some((one.path.as_str(), value(one.after.as_ref()?))));
    path::join(before).zip(path::join(after))
}

fn value<'d>(part: &Shown<Value<'d>>) -> Value<'d> {
    match part {
        Shown::Known(value) => value.clone(),
        Shown::Unknown => Value::Number(UNKNOWN),
        Shown::Sensitive => Value::Number(SENSITIVE),
    }
}

//! The fields that a plan has only because their schema has them.

use std::borrow::Cow;

use plangate_plan::value::Value;

/// Whether the diff has fields without content. In a JSON or YAML text it does, because somebody has written each of them.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Filler {
    Omitted,
    Shown,
}

/// Whether the field at the end of `path` is not set. An empty object can be a block that is present, as in `everyone = {}`.
pub(crate) fn is_filler(path: &str, value: &Value<'_>) -> bool {
    let is_map = || matches!(path.rsplit('.').next(), Some("tags" | "tags_all"));
    value.is_empty() && (!matches!(value, Value::Object(_)) || is_map())
}

/// Whether a value is an element of a list, or the value of a field.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Nesting {
    Element,
    Field,
}

impl Filler {
    /// Returns what is shown of a value that comes or goes.
    pub(super) fn shown<'v, 'd>(self, value: &'v Value<'d>, nesting: Nesting) -> Cow<'v, Value<'d>> {
        match value {
            Value::Array(_) | Value::Object(_) if self == Self::Omitted => Cow::Owned(pruned(value, nesting)),
            _ => Cow::Borrowed(value),
        }
    }
}

/// An object in a list is a block. Any other can be a map, in which a key with an empty text says something.
fn pruned<'d>(value: &Value<'d>, nesting: Nesting) -> Value<'d> {
    let is_element = nesting == Nesting::Element;
    match value {
        Value::Array(elements) => {
            Value::Array(elements.iter().map(|element| pruned(element, Nesting::Element)).collect())
        }
        Value::Object(fields) => {
            let kept =
                fields.iter().filter(|(key, field)| *field != Value::Null && !(is_element && is_filler(key, field)));
            Value::Object(kept.map(|(key, field)| (key.clone(), pruned(field, Nesting::Field))).collect())
        }
        _ => value.clone(),
    }
}

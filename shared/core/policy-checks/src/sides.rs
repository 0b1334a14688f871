//! Both sides of a change as whole values, in which parts can be unknown or redacted.

use std::collections::BTreeMap;

use plangate_base::pattern::Pattern;
use plangate_plan::actions::Actions;
use plangate_plan::document::RowChange;
use plangate_plan::mask::{CLEAR, Mask};
use plangate_plan::path::{self, PathStep};
use plangate_plan::restrictions::matches_path;
use plangate_plan::value::Value;
use plangate_redacted_plan::{Attribute, ResourceChange, Shown};

/// A value without its unknown and redacted parts, as if they were unset.
pub(super) fn without_unseen<'v>(value: &Value<'v>) -> Value<'v> {
    match value {
        Value::Array(items) => {
            Value::Array(items.iter().filter(|item| !item.is_unseen()).map(without_unseen).collect())
        }
        Value::Object(fields) => {
            Value::Object(fields.iter().map(|(name, field)| (name.clone(), without_unseen(field))).collect())
        }
        _ if value.is_unseen() => Value::Null,
        _ => value.clone(),
    }
}

/// A resource before and after its change, as a projection shows it. A side that does not exist is empty.
pub(super) fn of_projection<'a>(resource: &ResourceChange<'_, Value<'a>>) -> [Value<'a>; 2] {
    of_projection_with(resource, |_| None)
}

/// The same, where `resolve` can give an unknown attribute a value.
pub(super) fn of_projection_with<'a>(
    resource: &ResourceChange<'_, Value<'a>>,
    mut resolve: impl FnMut(&Attribute<Value<'a>>) -> Option<Value<'a>>,
) -> [Value<'a>; 2] {
    [false, true].map(|is_after| side(resource, is_after, &mut resolve))
}

/// Only the side before the change.
pub(super) fn before<'a>(resource: &ResourceChange<'_, Value<'a>>) -> Value<'a> {
    side(resource, false, |_| None)
}

fn side<'a>(
    resource: &ResourceChange<'_, Value<'a>>,
    is_after: bool,
    mut resolve: impl FnMut(&Attribute<Value<'a>>) -> Option<Value<'a>>,
) -> Value<'a> {
    let mut value = |one: &Attribute<Value<'a>>| {
        Some(match if is_after { one.after.as_ref()? } else { one.before.as_ref()? } {
            Shown::Known(value) => value.clone(),
            Shown::Unknown => resolve(one).unwrap_or(Value::Unknown),
            Shown::Sensitive => Value::Redacted(if is_after && !one.stays() { "new" } else { "old" }.into()),
        })
    };
    let parts = resource.attributes.iter().filter_map(|one| Some((one.path.as_str(), value(one)?)));
    path::join(parts).unwrap_or(Value::Unknown)
}

/// A resource before and after its change, as a plan document has it. `withheld` are the paths that the policy hides.
pub(super) fn of_row<'d>(change: &RowChange<'_, 'd>, withheld: &[&Pattern]) -> [Value<'d>; 2] {
    let before = Masks { sensitive: change.before_sensitive, unknown: &CLEAR, withheld };
    let after = Masks { sensitive: change.after_sensitive, unknown: change.after_unknown, withheld };
    [(before, &change.before), (after, &change.after)]
        .map(|(masks, side)| masks.applied(side.as_ref().unwrap_or(&Value::Null), ""))
}

/// The masks of one side of a plan document's value, and the paths that the policy withholds.
#[derive(Clone, Copy)]
pub(super) struct Masks<'m, 'd> {
    pub(super) sensitive: &'m Mask<'d>,
    pub(super) unknown: &'m Mask<'d>,
    pub(super) withheld: &'m [&'m Pattern],
}

impl<'d> Masks<'_, 'd> {
    /// `value` with its unknown and redacted parts. Hidden blocks keep their shape, so that rules can tell which setting changes.
    pub(super) fn applied(self, value: &Value<'d>, path: &str) -> Value<'d> {
        if self.unknown.makes_unknown(Some(value)) {
            return Value::Unknown;
        }
        let is_hidden = self.sensitive.hides(Some(value)) || self.withheld.iter().any(|one| matches_path(one, path));
        if !is_hidden && self.sensitive.is_clear() && self.unknown.is_clear() && self.withheld.is_empty() {
            return value.clone();
        }
        let part = |step: PathStep<'_>, value: &Value<'d>| {
            let [sensitive, unknown] = [self.sensitive, self.unknown].map(|mask| match step {
                PathStep::Key(key) => mask.field(key),
                PathStep::Position(at) => mask.element(at),
            });
            let mut path = path.to_owned();
            path::push(&mut path, step);
            Self { sensitive: if is_hidden { &Mask::Whole } else { sensitive }, unknown, ..self }.applied(value, &path)
        };
        match value {
            Value::Array(items) => {
                Value::Array(items.iter().enumerate().map(|(at, item)| part(PathStep::Position(at), item)).collect())
            }
            Value::Object(fields) => {
                let unknown = self.unknown.keys().iter().map(|(key, _)| (key, &Value::Null));
                let all: BTreeMap<_, _> = unknown.chain(fields.iter().map(|(key, field)| (key, field))).collect();
                Value::Object(all.into_iter().map(|(key, one)| (key.clone(), part(PathStep::Key(key), one))).collect())
            }
            _ if is_hidden && !value.is_empty() => Value::Redacted(value.to_json().into()),
            _ => value.clone(),
        }
    }
}

/// The change of one resource.
#[derive(Clone, Copy)]
pub(super) struct Change<'v> {
    pub(super) kind: &'v str,
    pub(super) actions: &'v Actions,
    pub(super) before: &'v Value<'v>,
    pub(super) after: &'v Value<'v>,
}

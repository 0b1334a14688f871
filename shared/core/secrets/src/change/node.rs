//! Walks both sides of a change together.

use std::borrow::Cow;

use plangate_plan::document::RowChange;
use plangate_plan::json::key_order;
use plangate_plan::mask::{CLEAR, Mask};
use plangate_plan::path::{self, PathStep};
use plangate_plan::value::Value;

/// One path of a change: the values on both sides, with their masks.
#[derive(Clone, Copy)]
pub struct DiffNode<'m, 'd> {
    pub before: Option<&'m Value<'d>>,
    pub after: Option<&'m Value<'d>>,
    pub before_sensitive: &'m Mask<'d>,
    pub after_sensitive: &'m Mask<'d>,
    pub unknown: &'m Mask<'d>,
}

impl<'m, 'd> DiffNode<'m, 'd> {
    pub const fn from_change(change: &'m RowChange<'m, 'd>) -> Self {
        Self {
            before: change.before.as_ref(),
            after: change.after.as_ref(),
            before_sensitive: change.before_sensitive,
            after_sensitive: change.after_sensitive,
            unknown: change.after_unknown,
        }
    }

    /// Whether a sensitivity mask redacts the whole node. A mark on one side redacts both sides, because the previous value
    /// of a newly marked attribute must not be shown.
    pub fn is_sensitive(&self) -> bool {
        self.before_sensitive.hides(self.before)
            || self.after_sensitive.hides(self.after)
            || self.before_sensitive.hides_across(self.after, self.after_sensitive)
            || self.after_sensitive.hides_across(self.before, self.before_sensitive)
    }

    /// Whether no mask marks any part of this node.
    pub const fn is_unmasked(&self) -> bool {
        !self.has_marks() && self.unknown.is_clear()
    }

    /// Whether the path exists after the change.
    pub const fn has_after(&self) -> bool {
        self.after.is_some() || !self.unknown.is_clear()
    }

    /// The node without its value after the change. The masks of that value still apply to the value before.
    pub fn before_only(&self) -> Self {
        Self { after: None, unknown: &CLEAR, ..*self }
    }

    /// The fields and elements of this node, from both sides. Fields come first.
    pub fn children(&self) -> Vec<(PathStep<'m>, Self)> {
        if self.unknown.is_clear() && self.before.is_none_or(is_leaf) && self.after.is_none_or(is_leaf) {
            return Vec::new();
        }

        // The fields are sorted on both sides and in the mask, so each step takes the lowest key that is left.
        let [mut before, mut after] = [self.before, self.after].map(|side| side.map_or(&[][..], Value::fields));
        let mut unknown = self.unknown.keys();
        let mut children = Vec::with_capacity(before.len().max(after.len()) + unknown.len());
        while let Some(key) = min_key(min_key(first_key(before), first_key(after)), first_key(unknown)) {
            let node = Self {
                before: take_field(&mut before, key),
                after: take_field(&mut after, key),
                before_sensitive: self.before_sensitive.field(key),
                after_sensitive: self.after_sensitive.field(key),
                unknown: take_field(&mut unknown, key).unwrap_or(&CLEAR),
            };
            children.push((PathStep::Key(key), node));
        }

        let sides = [self.before, self.after].into_iter().flatten();
        let longest = sides.map(|value| value.elements().len()).max().unwrap_or_default();
        children.extend((0..longest).map(PathStep::Position).map(|step| (step, self.child(step))));
        children
    }

    pub(crate) fn child(&self, step: PathStep<'_>) -> Self {
        Self {
            before: self.before.and_then(|value| value.child(step)),
            after: self.after.and_then(|value| value.child(step)),
            before_sensitive: self.before_sensitive.child(step),
            after_sensitive: self.after_sensitive.child(step),
            unknown: self.unknown.child(step),
        }
    }

    /// Returns the node at `path` below this one.
    pub fn descendant(&self, path: &str) -> Option<Self> {
        if path::is_name(path) {
            return Some(self.child(PathStep::Key(path)));
        }
        Some(path::parse(path)?.iter().fold(*self, |node, step| node.child(step.as_step())))
    }

    /// Whether any part of either side is marked as sensitive.
    pub(crate) const fn has_marks(&self) -> bool {
        !(self.before_sensitive.is_clear() && self.after_sensitive.is_clear())
    }

    /// The values on both sides. Equal ones come once.
    pub fn values(&self) -> impl Iterator<Item = &'m Value<'d>> {
        let after = if self.after == self.before { None } else { self.after };
        self.before.into_iter().chain(after)
    }
}

type SortedFields<'m, 'd, T> = &'m [(Cow<'d, str>, T)];

fn first_key<'m, T>(fields: SortedFields<'m, '_, T>) -> Option<&'m str> {
    fields.first().map(|(key, _)| key.as_ref())
}

fn min_key<'m>(one: Option<&'m str>, other: Option<&'m str>) -> Option<&'m str> {
    match (one, other) {
        (Some(one), Some(other)) => Some(std::cmp::min_by(one, other, |one, other| key_order(one, other))),
        (one, other) => one.or(other),
    }
}

/// Takes the first field if its key is `key`.
fn take_field<'m, T>(fields: &mut SortedFields<'m, '_, T>, key: &str) -> Option<&'m T> {
    let ((name, field), rest) = fields.split_first()?;
    if name != key {
        return None;
    }
    *fields = rest;
    Some(field)
}

/// Whether a value has no fields and no elements.
pub fn is_leaf(value: &Value<'_>) -> bool {
    value.elements().is_empty() && value.fields().is_empty()
}

//! Lists whose secrets do not keep their positions. A mark redacts its position on both sides, and with it the public value
//! that is there on the other side. So such a list gets one outline, in which each side has its own masks.

use std::collections::{BTreeMap, BTreeSet};

use plangate_plan::canonical::write_value;
use plangate_plan::mask::CLEAR;
use plangate_plan::path::PathStep;
use plangate_plan::value::Value;

use crate::change::node::{DiffNode, is_leaf};
use crate::change::outline::{CHANGED, Outline, is_mask, is_unset, numbered};

/// A list in which a secret moves, or which gets its first mark together with another length.
pub(crate) struct ShiftedList<'m, 'd, F> {
    list: DiffNode<'m, 'd>,
    /// Whether a value is a secret without a mark.
    is_copy: F,
    /// The secrets that both sides have equally often, at other positions. Only they free a place: what replaces any other
    /// can be a new secret that has lost its mark.
    moved: BTreeSet<Vec<u8>>,
    /// If the marks are new: the plain values after the change. Any other can be the former value of a secret.
    kept: Option<BTreeSet<Vec<u8>>>,
}

impl<'m, 'd, F: Fn(&Value<'_>) -> bool> ShiftedList<'m, 'd, F> {
    /// Returns `None` if `list` is compared by position, or redacted as a whole.
    pub(crate) fn new(list: DiffNode<'m, 'd>, is_copy: F) -> Option<Self> {
        let (Value::Array(old), after @ Value::Array(new)) = (list.before?, list.after?) else { return None };
        if old == new || !list.unknown.is_clear() || list.after_sensitive.hides(list.after) {
            return None;
        }

        let mut shift = Self { list, is_copy, moved: BTreeSet::new(), kept: None };
        if list.is_sensitive() {
            add_leaves(after, shift.kept.insert(BTreeSet::new()));
            return list.before_sensitive.is_clear().then_some(shift);
        }

        let mut positions: BTreeMap<Vec<u8>, [Vec<usize>; 2]> = BTreeMap::new();
        let mut facing_public = BTreeSet::new();
        for position in 0..old.len().max(new.len()) {
            for (is_after, side) in [(false, reversed(list)), (true, list)] {
                shift.find_secrets(side.child(PathStep::Position(position)), &mut |secret, faces_public| {
                    let [before, after] = positions.entry(to_bytes(secret)).or_default();
                    if is_after { after } else { before }.push(position);
                    facing_public.extend(faces_public.then(|| to_bytes(secret)));
                });
            }
        }
        positions.retain(|_, [before, after]| before.len() == after.len() && before != after);
        shift.moved = positions.into_keys().collect();
        (!shift.moved.is_disjoint(&facing_public)).then_some(shift)
    }

    /// Whether the value after the change is a secret, whatever the other side has.
    fn is_secret(&self, node: DiffNode<'_, '_>) -> bool {
        node.after_sensitive.hides(node.after) || node.after.is_some_and(&self.is_copy)
    }

    fn find_secrets(&self, node: DiffNode<'_, '_>, found: &mut impl FnMut(&Value<'_>, bool)) {
        let Some(value) = node.after.filter(|value| !is_unset(value)) else { return };
        if self.is_secret(node) {
            found(value, node.before.is_some() && !self.is_secret(reversed(node)));
        } else {
            node.children().into_iter().for_each(|(_, child)| self.find_secrets(child, found));
        }
    }

    /// Returns both sides with each secret replaced by `mask`, which is also told whether the side is the one after the change.
    pub(crate) fn redact_sides(&self, mut mask: impl FnMut(&Value<'d>, bool) -> Value<'d>) -> [Value<'d>; 2] {
        [(reversed(self.list), false), (self.list, true)]
            .map(|(list, is_after)| self.redact_children(list, &mut |value| mask(value, is_after)))
    }

    /// The sides are JSON texts, because an outline has no numbers.
    pub(crate) fn outline(&self) -> Outline {
        let mut numbers = BTreeMap::new();
        let sides = self.redact_sides(|secret, is_after| {
            if is_unset(secret) {
                return Value::Null;
            }
            let next = numbers.len();
            let number = if is_after {
                numbers.get(&to_bytes(secret))
            } else {
                Some(&*numbers.entry(to_bytes(secret)).or_insert(next))
            };
            Value::String(number.map_or(CHANGED.into(), |number| numbered(*number).into()))
        });
        let [before, after] =
            sides.map(|side| Some(Value::String(String::from_utf8_lossy(&to_bytes(&side)).into_owned().into())));
        Outline { before, after }
    }

    fn redact(&self, mut node: DiffNode<'_, 'd>, mask: &mut impl FnMut(&Value<'d>) -> Value<'d>) -> Option<Value<'d>> {
        let value = node.after?;
        if node.before_sensitive.hides(node.before)
            && node.before.is_some_and(|one| self.moved.contains(&to_bytes(one)))
        {
            node = DiffNode { before: None, before_sensitive: &CLEAR, ..node };
        }

        let is_gone = is_leaf(value) && self.kept.as_ref().is_some_and(|kept| !kept.contains(&to_bytes(value)));
        Some(if is_gone || node.is_sensitive() || (self.is_copy)(value) || value.text().is_some_and(is_mask) {
            mask(value)
        } else if is_leaf(value) {
            value.clone()
        } else {
            self.redact_children(node, mask)
        })
    }

    fn redact_children(&self, node: DiffNode<'_, 'd>, mask: &mut impl FnMut(&Value<'d>) -> Value<'d>) -> Value<'d> {
        let mut fields = Vec::new();
        let mut items = Vec::new();
        for (step, child) in node.children() {
            let part = self.redact(child, mask);
            match step {
                PathStep::Key(key) => fields.extend(part.map(|field| (key.to_owned().into(), field))),
                PathStep::Position(_) => items.extend(part),
            }
        }
        if fields.is_empty() { Value::Array(items.into()) } else { Value::Object(fields.into()) }
    }
}

/// The opposite change, so that one function serves both sides.
const fn reversed<'m, 'd>(node: DiffNode<'m, 'd>) -> DiffNode<'m, 'd> {
    let DiffNode { before, after, before_sensitive, after_sensitive, unknown } = node;
    DiffNode {
        before: after,
        after: before,
        before_sensitive: after_sensitive,
        after_sensitive: before_sensitive,
        unknown,
    }
}

fn add_leaves(value: &Value<'_>, leaves: &mut BTreeSet<Vec<u8>>) {
    leaves.extend(is_leaf(value).then(|| to_bytes(value)));
    value.elements().iter().for_each(|item| add_leaves(item, leaves));
    value.fields().iter().for_each(|(_, field)| add_leaves(field, leaves));
}

fn to_bytes(value: &Value<'_>) -> Vec<u8> {
    let mut out = Vec::new();
    write_value(&mut out, value);
    out
}

//! The change of a resource, attribute by attribute.

use plangate_plan::actions::Actions;
use plangate_plan::document::RowChange;
use plangate_plan::mask::Mask;
use plangate_plan::value::Value;

/// The change of one resource. If a change replaces the subject of a rule, each half is a diff of its own.
#[derive(Clone, Copy)]
pub(super) struct ResourceDiff<'c, 'd> {
    pub(super) before: Option<&'c Value<'d>>,
    pub(super) after: Option<&'c Value<'d>>,
    /// Whether the resource does not exist afterwards.
    pub(super) removed: bool,
    change: &'c RowChange<'c, 'd>,
}

/// The change of one attribute.
pub(super) struct AttributeDiff<'c, 'd> {
    pub(super) before: Option<&'c Value<'d>>,
    pub(super) after: Option<&'c Value<'d>>,
    /// The parts that are unknown until the apply.
    pub(super) unknown: &'c Mask<'d>,
    /// Whether any part is unknown, or sensitive and changed. The values then cannot be compared.
    pub(super) unseen: bool,
}

impl<'c, 'd> ResourceDiff<'c, 'd> {
    /// The diff of a planned change. A new resource has no value before, even if an old one continues to exist. A
    /// deleted resource has no value after.
    pub(super) fn of(change: &'c RowChange<'c, 'd>) -> Self {
        let new = matches!(change.actions, Actions::Create | Actions::ForgetThenCreate | Actions::CreateThenForget);
        let removed = *change.actions == Actions::Delete;
        Self {
            before: if new { None } else { change.before.as_ref() },
            after: if removed { None } else { change.after.as_ref() },
            removed,
            change,
        }
    }

    /// The removal of the old resource.
    pub(super) const fn removal(self) -> Self {
        Self { after: None, removed: true, ..self }
    }

    /// The creation of the new resource.
    pub(super) const fn creation(self) -> Self {
        Self { before: None, ..self }
    }

    /// Whether the attributes can be read: each existing side is an object, and the value after is not unknown as a
    /// whole.
    pub(super) fn is_readable(&self) -> bool {
        let object = |side: Option<&Value<'_>>| side.is_none_or(|value| matches!(value, Value::Object(_)));
        let known = self.removed || !self.change.after_unknown.makes_unknown(self.after);
        object(self.before) && object(self.after) && known
    }

    /// The names of all attributes on both sides, including unknown ones.
    pub(super) fn names(&self) -> Vec<&'c str> {
        let fields = [self.before, self.after].into_iter().flatten().flat_map(Value::fields);
        let unknown = self.change.after_unknown.keys().iter().map(|(key, _)| key.as_ref());
        let mut names: Vec<&str> = fields.map(|(key, _)| key.as_ref()).chain(unknown).collect();
        names.sort_unstable();
        names.dedup();
        names
    }

    /// The change of the attribute `name`.
    pub(super) fn attribute(&self, name: &str) -> AttributeDiff<'c, 'd> {
        let change = self.change;
        let sensitive = [(change.before_sensitive, self.before), (change.after_sensitive, self.after)]
            .into_iter()
            .any(|(mask, value)| mask.hides(value) || !mask.field(name).is_clear());
        let unknown = change.after_unknown.field(name);
        let [before, after] = [self.before, self.after].map(|side| side?.field(name));
        let stays = before == after || is_unset(before) && is_unset(after);
        AttributeDiff {
            before,
            after,
            unknown,
            unseen: sensitive && !stays || (self.after.is_some() && !unknown.is_clear()),
        }
    }
}

impl AttributeDiff<'_, '_> {
    /// Whether the attribute is known not to change. Unset values are equal, see [`is_unset`].
    pub(super) fn is_unchanged(&self) -> bool {
        !self.unseen && (self.before == self.after || is_unset(self.before) && is_unset(self.after))
    }

    /// Whether the attribute has the range of all addresses after the change, and did not have it before.
    pub(super) fn opens_to_all(&self) -> bool {
        !self.before.is_some_and(has_open_range) && self.after.is_some_and(has_open_range)
    }
}

/// Whether a value contains the range of all addresses of a family, that is, a range with a prefix length of zero.
fn has_open_range(value: &Value<'_>) -> bool {
    let is_open = |text: &str| {
        text.split(',').any(|range| {
            range.trim().split_once('/').is_some_and(|(address, bits)| {
                !bits.is_empty() && bits.bytes().all(|b| b == b'0') && address.parse::<std::net::IpAddr>().is_ok()
            })
        })
    };
    value.text().is_some_and(is_open)
        || value.elements().iter().any(has_open_range)
        || value.fields().iter().any(|(_, field)| has_open_range(field))
}

/// Whether a value is missing or empty.
pub(super) fn is_unset(value: Option<&Value<'_>>) -> bool {
    value.is_none_or(Value::is_empty)
}

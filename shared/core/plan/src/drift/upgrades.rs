//! Attributes that a newer provider has added. The first reading gives them a value, and that is no drift.
//!
//! A stored state has every attribute that its provider knew, also the unset ones. The engine adds the others as null before it
//! plans, so only the stored state tells a new attribute from an unset one.

use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};

use crate::address::block_of_address;
use crate::document::{NewAttributes, PlanDocument, Row};
use crate::drift::notation::normalized;
use crate::path::{self, PathStep};
use crate::state::State;
use crate::value::Value;

/// The paths of all attributes in a stored state, by resource type. There is no debug output, because the key of a map may be a secret.
#[derive(Default)]
pub struct StoredAttributes(BTreeMap<String, BTreeSet<String>>);

impl StoredAttributes {
    /// Collects the attributes of the managed resources. If the state cannot be read, no attribute counts as new.
    pub fn from_state(state: &State<'_>) -> Self {
        let mut stored = Self::default();
        for object in
            state.objects.iter().filter(|object| state.is_complete() && object.is_managed && object.json != "null")
        {
            let paths = stored.0.entry(object.kind.to_string()).or_default();
            visit(&object.stored_attributes(), "", &mut |path, _| {
                paths.insert(path.to_owned());
            });
        }
        stored
    }

    /// The attributes in the drift of a plan that no stored object of their type has.
    pub fn new_in(&self, document: &PlanDocument<'_>) -> NewAttributes {
        let mut new = NewAttributes::default();
        for row in &document.additions().drift {
            let (Some(stored), Some(before)) = (self.0.get(row.kind.as_ref()), row.change().before) else { continue };
            visit(&before, "", &mut |path, value| {
                if value.is_zero() && !stored.contains(path) {
                    new.0.entry(row.kind.to_string()).or_default().insert(path.to_owned());
                }
            });
        }
        new
    }
}

/// Visits the fields at any depth, with their paths without positions.
fn visit(value: &Value<'_>, path: &str, found: &mut impl FnMut(&str, &Value<'_>)) {
    for item in value.elements() {
        visit(item, path, found);
    }
    for (name, field) in value.fields() {
        let path = below(path, name);
        found(&path, field);
        visit(field, &path, found);
    }
}

fn below(path: &str, name: &str) -> String {
    let mut path = path.to_owned();
    path::push(&mut path, PathStep::Key(name));
    path
}

/// Explains differences by new attributes.
pub(super) struct Upgrades<'m, 'd> {
    document: &'m PlanDocument<'d>,
    planned: OnceCell<BTreeMap<&'m str, &'m Row<'d>>>,
    arguments: OnceCell<BTreeMap<String, &'d str>>,
}

impl<'m, 'd> Upgrades<'m, 'd> {
    pub(super) const fn of(document: &'m PlanDocument<'d>) -> Self {
        Self { document, planned: OnceCell::new(), arguments: OnceCell::new() }
    }

    /// Whether the attribute `name` of a drifted object differs only because it is new, or a part of it is.
    pub(super) fn explain(&self, row: &Row<'_>, name: &str, before: &Value<'_>, after: &Value<'_>) -> bool {
        let Some(new) = self.document.new_attributes() else {
            return self.document.is_bare() && self.looks_new(row, name, before, after);
        };
        let Some(new) = new.0.get(row.kind.as_ref()) else { return false };
        let path = below("", name);
        if new.contains(&path) {
            return before.get(name).is_zero();
        }
        let mut had_value = false;
        visit(before.get(name), &path, &mut |path, value| had_value |= new.contains(path) && !value.is_zero());
        let [old, read] = [before, after].map(|side| normalized(&without(side.get(name), &path, new)));
        !had_value && old == read
    }

    /// A plan without a run has no stored state, and decides about no apply. There an attribute counts as new if it was null, reads
    /// like a default now, and neither the configuration nor the plan sets it. A plan undoes what was set by hand.
    fn looks_new(&self, row: &Row<'_>, name: &str, before: &Value<'_>, after: &Value<'_>) -> bool {
        let value = after.get(name);
        let is_word = |text: &str| text.bytes().all(|byte| byte.is_ascii_alphabetic() || byte == b'_');
        let is_default = value.is_zero() || value.text().is_some_and(|text| is_word(text) || name.ends_with("region"));
        if before.field(name) != Some(&Value::Null) || !is_default {
            return false;
        }
        let planned = self.planned.get_or_init(|| {
            self.document
                .planned()
                .rows
                .iter()
                .filter(|row| !row.is_deposed())
                .map(|row| (row.address.as_ref(), row))
                .collect()
        });
        let planned = planned.get(row.address.as_ref()).and_then(|row| row.change().after);
        let arguments = self.arguments.get_or_init(|| self.document.sources().arguments());
        let arguments = arguments.get(&block_of_address(&row.address)).and_then(|source| Value::of_document(source));
        planned.is_some_and(|planned| planned.get(name) == value)
            && arguments.is_some_and(|arguments| arguments.field(name).is_none())
    }
}

/// `value`, which is at `path`, without the fields at the paths `new`.
fn without<'d>(value: &Value<'d>, path: &str, new: &BTreeSet<String>) -> Value<'d> {
    match value {
        Value::Array(items) => Value::Array(items.iter().map(|item| without(item, path, new)).collect()),
        Value::Object(fields) => {
            let fields = fields.iter().map(|(name, field)| (name, field, below(path, name)));
            let kept = fields.filter(|(_, _, path)| !new.contains(path));
            Value::Object(kept.map(|(name, field, path)| (name.clone(), without(field, &path, new))).collect())
        }
        _ => value.clone(),
    }
}

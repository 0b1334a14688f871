//! Partially known objects, and how they merge.

use std::collections::{BTreeMap, BTreeSet};

use super::{AbstractValue, MAX_KEY_ALTERNATIVES, ValueShape};
use crate::eval::origin::{OriginSet, ValueOrigin};
use crate::eval::string::{Gap, PartialString, normalize_nfc};

/// An object with certain, optional and unnamed fields. With unknown variables,
/// `merge({ a = 1 }, var.b ? { b = 2 } : {}, { "c${var.c}" = 3 })` has one of each.
#[derive(Clone, Default)]
pub struct PartialObject {
    /// The fields that always exist. Each includes the values that may have overwritten it.
    certain: BTreeMap<String, AbstractValue>,
    optional: BTreeMap<String, AbstractValue>,
    /// Any number of fields whose names have gaps.
    unnamed: BTreeMap<PartialString, AbstractValue>,
}

impl FromIterator<(String, AbstractValue)> for PartialObject {
    fn from_iter<I: IntoIterator<Item = (String, AbstractValue)>>(fields: I) -> Self {
        let certain = fields.into_iter().map(|(name, field)| (normalize_nfc(name), field)).collect();
        Self { certain, ..Self::default() }
    }
}

fn add_alternative<K: Ord>(fields: &mut BTreeMap<K, AbstractValue>, key: K, value: AbstractValue) {
    let earlier = fields.remove(&key);
    fields.insert(key, earlier.into_iter().chain([value]).collect());
}

impl PartialObject {
    /// Whether the set of field names is exactly known.
    pub fn is_closed(&self) -> bool {
        self.optional.is_empty() && self.unnamed.is_empty()
    }

    pub fn is_certain_to_have(&self, name: &str) -> bool {
        self.certain.contains_key(name)
    }

    /// Returns the value that a field has if it is present.
    pub fn field(&self, name: &str) -> AbstractValue {
        match self.certain.get(name) {
            Some(field) => field.clone(),
            None => self.optional.get(name).into_iter().chain(self.unnamed.values()).cloned().collect(),
        }
    }

    fn names(&self) -> impl Iterator<Item = &String> {
        self.certain.keys().chain(self.optional.keys())
    }

    pub(super) fn values(&self) -> impl Iterator<Item = &AbstractValue> {
        self.unnamed.values().chain(self.certain.values()).chain(self.optional.values())
    }

    pub fn entries(&self) -> impl Iterator<Item = (PartialString, &AbstractValue)> {
        let names = self.names().map(|name| PartialString::from(name.as_str()));
        self.unnamed.keys().cloned().chain(names).zip(self.values())
    }

    pub fn map_values(&self, mut change: impl FnMut(&AbstractValue) -> AbstractValue) -> Self {
        let mut changed = self.clone();
        let named = changed.certain.values_mut().chain(changed.optional.values_mut());
        for value in named.chain(changed.unnamed.values_mut()) {
            *value = change(value);
        }
        changed
    }

    pub fn insert(&mut self, name: String, value: AbstractValue) {
        self.optional.remove(&name);
        self.certain.insert(name, value);
    }

    /// Adds a field that can be absent, under each name that `key` can be.
    pub fn insert_optional(&mut self, key: &AbstractValue, value: &AbstractValue) {
        let mut keys = BTreeSet::from_iter(key.possible_strings());
        // A loop gives all its keys the same value. Tracking many keys separately would take quadratic time.
        if keys.len() > MAX_KEY_ALTERNATIVES {
            keys = keys.iter().map(|key| key.to_gap().into()).collect();
        }

        for key in keys {
            self.add(key, value.clone());
        }
    }

    fn add(&mut self, key: PartialString, value: AbstractValue) {
        match key.as_exact() {
            Some(name) if self.is_certain_to_have(name) => add_alternative(&mut self.certain, name.to_owned(), value),
            Some(name) => add_alternative(&mut self.optional, name.to_owned(), value),
            None => {
                for field in self.certain.values_mut() {
                    *field = field.clone().or(value.clone());
                }
                add_alternative(&mut self.unnamed, key, value);
            }
        }
    }
}

impl AbstractValue {
    /// Collapses all alternatives into one object, whose fields inherit the value's origins. Null has no fields.
    pub fn to_object(&self) -> PartialObject {
        let mut all = PartialObject::default();
        let mut named: BTreeMap<&String, Vec<Self>> = BTreeMap::new();
        let mut counts: BTreeMap<&String, usize> = BTreeMap::new();
        for shape in self.shapes() {
            match shape {
                ValueShape::Null => {}
                ValueShape::Object(object) => {
                    for (name, field) in object.certain.iter().chain(&object.optional) {
                        named.entry(name).or_default().push(field.clone());
                        *counts.entry(name).or_default() += usize::from(object.is_certain_to_have(name));
                    }
                    for (key, field) in &object.unnamed {
                        all.add(key.clone(), field.clone());
                    }
                }
                other => {
                    let gap = other.to_partial_string().map_or(Gap::Anything, |text| text.to_gap());
                    all.add(gap.into(), Self::from_gap(gap).with_origins(self.all_origins()));
                }
            }
        }

        for (name, alternatives) in named {
            let is_certain = counts.get(name) == Some(&self.shapes().len());
            let fields = if is_certain { &mut all.certain } else { &mut all.optional };
            fields.insert(name.clone(), alternatives.into_iter().collect());
        }

        all.map_values(|field| field.clone().with_origins(self.origins.clone()))
    }

    /// Whether each alternative is an object with this field.
    pub fn is_certain_to_have(&self, name: &str) -> bool {
        let has_field =
            |shape: &ValueShape| matches!(shape, ValueShape::Object(object) if object.is_certain_to_have(name));
        !self.is_failure() && self.shapes().iter().all(has_field)
    }

    /// Returns an optional field. A field that exists in only some alternatives is unknown.
    pub fn get(&self, name: &str) -> Self {
        let field = self.map_shapes(|shape| match shape {
            ValueShape::Object(object) => object.field(name),
            ValueShape::Unknown(gap) => Self::from_gap(*gap),
            ValueShape::Block(_) => Self::unknown(),
            _ => Self::failure(),
        });

        if field.is_failure() || self.is_certain_to_have(name) { field } else { field.or(Self::unknown()) }
    }

    /// Returns every possible field with a known name, as [`Self::get`] does.
    pub fn fields(&self) -> BTreeMap<String, Self> {
        self.to_object().names().map(|name| (name.clone(), self.get(name))).collect()
    }

    /// Whether the value can be present with field names that are not exactly known.
    pub fn has_unknown_fields(&self) -> bool {
        self.can_be_present() && !matches!(self.single_shape(), Some(ValueShape::Object(object)) if object.is_closed())
    }

    /// Adds any number of unknown fields with these origins.
    pub fn with_other_fields(&self, origins: OriginSet) -> Self {
        let mut object = self.to_object();
        add_alternative(&mut object.unnamed, Gap::Anything.into(), Self::unknown().with_origins(origins));
        self.wrap_object(object)
    }

    /// Wraps `object` as a literal object if this value is one, and otherwise as an object or map.
    fn wrap_object(&self, object: PartialObject) -> Self {
        if self.is_object() && self.is_literal() { Self::literal_object(object) } else { Self::map(object) }
    }

    /// Merges two objects. `resolve_conflict` gets the name, earlier value and later value of each field that both
    /// have.
    pub fn merge_with(&self, later: &Self, resolve_conflict: &dyn Fn(&str, &Self, &Self) -> Self) -> Self {
        let combine = |name: &str, field: &Self| {
            let earlier = self.get(name);
            if earlier.can_be_present() { resolve_conflict(name, &earlier, field) } else { field.clone() }
        };

        let mut merged = self.to_object();
        let added = later.to_object();
        for (key, field) in &added.unnamed {
            merged.add(key.clone(), field.clone());
        }
        for (name, field) in &added.optional {
            merged.add(name.as_str().into(), combine(name, field));
        }
        for (name, field) in &added.certain {
            merged.insert(name.clone(), combine(name, field));
        }

        if later.is_object() && later.is_literal() { later.wrap_object(merged) } else { self.wrap_object(merged) }
    }

    /// Merges two objects like HCL's `merge`: the later field wins.
    pub fn merge(&self, later: &Self) -> Self {
        self.merge_with(later, &|_, _, later| later.clone())
    }

    /// Adds the origins of a branch that the engine is not expected to take, so that a wrong prediction cannot leak a
    /// secret. Two objects are tainted field by field.
    pub fn with_secrets_of(self, other: &Self) -> Self {
        let secrets = |value: &Self| -> OriginSet {
            value.all_origins().into_iter().filter(ValueOrigin::can_be_secret).collect()
        };
        if secrets(other).is_empty() || !self.is_object() || !other.is_object() {
            return self.with_origins(secrets(other));
        }

        let mut object = self.to_object();
        for (name, field) in object.certain.iter_mut().chain(&mut object.optional) {
            *field = field.clone().with_secrets_of(&other.get(name));
        }

        let is_own = |name: &str| object.certain.contains_key(name) || object.optional.contains_key(name);
        let mut extra_origins = OriginSet::new();
        for (key, field) in other.to_object().entries() {
            if !key.as_exact().is_some_and(is_own) {
                extra_origins.extend(secrets(field));
            }
        }

        let mut result = self.wrap_object(object);
        if !extra_origins.is_empty() {
            result = result.with_other_fields(extra_origins);
        }
        result.with_origins(self.origins)
    }
}

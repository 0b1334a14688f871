//! Implicit type conversions, and the equality that depends on them.

use std::collections::BTreeMap;

use crate::eval::number::Decimal;
use crate::eval::string::Gap;
pub(super) use crate::eval::value::Conversion;
use crate::eval::value::{AbstractValue, MAX_KEY_ALTERNATIVES, Symbol, ValueShape};

/// The types of larger values are not compared.
const MAX_COMPARED_NODES: usize = 1000;

/// Widens a value: adds every possible result of the conversion as an alternative.
pub fn widen(value: &AbstractValue, conversion: Conversion) -> AbstractValue {
    Widening { conversion, cache: BTreeMap::new() }.widen_value(value)
}

struct Widening {
    conversion: Conversion,
    /// Memoized results, keyed by the address of the shared value.
    cache: BTreeMap<usize, AbstractValue>,
}

impl Widening {
    fn widen_value(&mut self, value: &AbstractValue) -> AbstractValue {
        if let Some(symbol) = value.symbol() {
            return AbstractValue::from_symbol(Symbol { is_intact: false, ..symbol })
                .with_origins(value.origins().clone());
        }
        // Otherwise each conditional in a chain would copy all parts of those before it.
        if value.covers(self.conversion) {
            return value.clone();
        }
        if let Some(cached) = self.cache.get(&value.address()) {
            return cached.clone().with_origins(value.origins().clone());
        }

        let result: AbstractValue = value.shapes().iter().map(|shape| self.widen_shape(shape)).collect();
        result.mark_as_covering(self.conversion);
        self.cache.insert(value.address(), result.clone());
        result.with_origins(value.origins().clone())
    }

    fn widen_shape(&mut self, shape: &ValueShape) -> AbstractValue {
        let same = || AbstractValue::from(shape.clone());
        let list = match shape {
            ValueShape::Bool(_) | ValueShape::Number(_) => return same().or(to_string(&same())),
            ValueShape::String(text) if self.conversion == Conversion::AnyType => {
                let number = text.as_exact().and_then(Decimal::parse).map(ValueShape::Number);
                let flag = text.as_exact().and_then(parse_bool).map(ValueShape::Bool);
                return [shape.clone()].into_iter().chain(number).chain(flag).map(AbstractValue::from).collect();
            }
            ValueShape::Unknown(_) | ValueShape::Null | ValueShape::String(_) | ValueShape::Block(_) => return same(),
            ValueShape::Object(object) => {
                return AbstractValue::map(object.map_values(|field| self.widen_value(field)));
            }
            ValueShape::Set { item, is_single } => {
                ValueShape::Set { item: self.widen_value(item), is_single: *is_single }
            }
            ValueShape::Tuple(items) => ValueShape::Tuple(items.iter().map(|item| self.widen_value(item)).collect()),
            ValueShape::List(item) => ValueShape::List(self.widen_value(item)),
        };

        let is_set = matches!(list, ValueShape::Set { .. });
        let is_empty = matches!(&list, ValueShape::Tuple(items) if items.is_empty());
        let list = AbstractValue::from(list);
        if self.conversion == Conversion::ScalarToString || is_empty {
            list
        } else if is_set {
            AbstractValue::list(list.any_item()).or(list)
        } else {
            list.clone().or(to_set(&list))
        }
    }
}

/// Whether a conditional with these two branches converts neither of them.
pub(super) fn have_same_type(one: &AbstractValue, other: &AbstractValue) -> bool {
    if !one.has_evident_type() || !other.has_evident_type() {
        return false;
    }
    if one.node_count().saturating_mul(other.node_count()) > MAX_COMPARED_NODES.pow(2) {
        return false;
    }

    let is_same = |one: &ValueShape, other: &ValueShape| match (one, other) {
        (ValueShape::Bool(_), ValueShape::Bool(_))
        | (ValueShape::Number(_), ValueShape::Number(_))
        | (ValueShape::String(_), ValueShape::String(_)) => true,
        (ValueShape::Tuple(one), ValueShape::Tuple(other)) => {
            one.len() == other.len() && one.iter().zip(other.iter()).all(|(one, other)| have_same_type(one, other))
        }
        (ValueShape::Object(one), ValueShape::Object(other)) => {
            let mut pairs = one.entries().zip(other.entries());
            one.entries().count() == other.entries().count()
                && pairs.all(|(one, other)| one.0 == other.0 && have_same_type(one.1, other.1))
        }
        _ => false,
    };
    one.shapes().iter().all(|one| other.shapes().iter().all(|other| is_same(one, other)))
}

/// Converts the chosen branch of a conditional to a type that also fits `other`: `true ? 1 : "a"` is `"1"`.
pub(super) fn unify_branch(chosen: &AbstractValue, other: &AbstractValue) -> AbstractValue {
    if chosen.has_evident_type() && other.has_evident_type() {
        return widen(chosen, Conversion::ScalarToString);
    }

    let is_tuple = !other.is_failure() && other.shapes().iter().all(|shape| matches!(shape, ValueShape::Tuple(_)));
    match chosen.items() {
        // Only its items can become sets.
        Some(items) if is_tuple => {
            let items = items.iter().map(|item| widen(item, Conversion::ListToSet));
            AbstractValue::from(ValueShape::Tuple(items.collect())).with_origins(chosen.origins().clone())
        }
        _ => widen(chosen, Conversion::ListToSet),
    }
}

fn parse_bool(text: &str) -> Option<bool> {
    match text {
        "true" | "1" => Some(true),
        "false" | "0" => Some(false),
        _ => None,
    }
}

pub(super) fn to_string(value: &AbstractValue) -> AbstractValue {
    value.map_shapes(|shape| match shape {
        ValueShape::Null | ValueShape::Unknown(_) => shape.clone().into(),
        other => other.to_partial_string().map_or_else(AbstractValue::failure, AbstractValue::from_string),
    })
}

pub(super) fn to_number(value: &AbstractValue) -> AbstractValue {
    value.map_shapes(|shape| match shape {
        ValueShape::Null | ValueShape::Unknown(_) | ValueShape::Number(_) => shape.clone().into(),
        ValueShape::String(text) => {
            text.as_exact().map_or_else(|| AbstractValue::from_gap(Gap::NoParent), AbstractValue::from_digits)
        }
        _ => AbstractValue::failure(),
    })
}

pub(super) fn to_bool(value: &AbstractValue) -> AbstractValue {
    value.map_shapes(|shape| match shape {
        ValueShape::Null | ValueShape::Unknown(_) | ValueShape::Bool(_) => shape.clone().into(),
        ValueShape::String(text) => {
            text.as_exact().and_then(parse_bool).map_or(ValueShape::Unknown(Gap::NoParent), ValueShape::Bool).into()
        }
        _ => AbstractValue::failure(),
    })
}

/// Converts a list, whose items already have one type, to a set.
pub(super) fn to_set(list: &AbstractValue) -> AbstractValue {
    let is_single = match list.single_shape() {
        Some(ValueShape::Tuple(items)) => items.len() == 1,
        Some(ValueShape::Set { is_single, .. }) => *is_single,
        _ => false,
    };
    ValueShape::Set { item: list.any_item(), is_single }.into()
}

/// Evaluates `==`, if all alternatives agree on the result. `1 == "1"` is false.
pub(super) fn are_equal(one: &AbstractValue, other: &AbstractValue) -> Option<bool> {
    if one.shapes().len().min(other.shapes().len()) > MAX_KEY_ALTERNATIVES {
        return None;
    }

    let mut results = one.shapes().iter().flat_map(|one| other.shapes().iter().map(move |other| is_equal(one, other)));
    let first = results.next()??;
    if results.all(|result| result == Some(first)) { Some(first) } else { None }
}

fn is_equal(one: &ValueShape, other: &ValueShape) -> Option<bool> {
    let is_scalar = |shape: &ValueShape| {
        matches!(shape, ValueShape::Null | ValueShape::Bool(_) | ValueShape::Number(_) | ValueShape::String(_))
    };
    match (one, other) {
        (ValueShape::Unknown(_) | ValueShape::Block(_), _) | (_, ValueShape::Unknown(_) | ValueShape::Block(_)) => None,
        (ValueShape::Null, ValueShape::Null) => Some(true),
        (ValueShape::Bool(one), ValueShape::Bool(other)) => Some(one == other),
        (ValueShape::Number(one), ValueShape::Number(other)) => Some(one == other),
        (ValueShape::String(one), ValueShape::String(other)) => Some(one.as_exact()? == other.as_exact()?),
        _ if is_scalar(one) || is_scalar(other) => Some(false),
        // A list differs from a tuple with the same items.
        _ => None,
    }
}

//! The conversions between types that the engines make on their own, and equality, which depends on them.

use std::collections::BTreeMap;

use crate::evaluator::number::Number;
use crate::evaluator::text::Gap;
pub(crate) use crate::evaluator::value::Conversion;
use crate::evaluator::value::{MOST_KEYS, Shape, Value};

/// The types of larger values are not compared.
const MOST_COMPARED_PARTS: usize = 1000;

/// Adds all that a conversion can make of a value as alternatives.
pub(crate) fn widened(value: &Value, conversion: Conversion) -> Value {
    Widening { conversion, done: BTreeMap::new() }.value(value)
}

struct Widening {
    conversion: Conversion,
    /// The new alternatives, by the addresses of shared values.
    done: BTreeMap<usize, Value>,
}

impl Widening {
    fn value(&mut self, value: &Value) -> Value {
        // Otherwise each conditional in a chain would copy all parts of those before it.
        if value.covers(self.conversion) {
            return value.clone();
        }
        if let Some(done) = self.done.get(&value.address()) {
            return done.clone().with(value.origins().clone());
        }
        let result: Value = value.shapes().iter().map(|shape| self.shape(shape)).collect();
        result.mark_as_covering(self.conversion);
        self.done.insert(value.address(), result.clone());
        result.with(value.origins().clone())
    }

    fn shape(&mut self, shape: &Shape) -> Value {
        let same = || Value::from(shape.clone());
        let list = match shape {
            Shape::Bool(_) | Shape::Number(_) => return same().or(to_string(&same())),
            Shape::Text(text) if self.conversion == Conversion::AnyType => {
                let number = text.exact().and_then(Number::parse).map(Shape::Number);
                let flag = text.exact().and_then(parse_bool).map(Shape::Bool);
                return [shape.clone()].into_iter().chain(number).chain(flag).map(Value::from).collect();
            }
            Shape::Unknown(_) | Shape::Null | Shape::Text(_) | Shape::Block(_) => return same(),
            Shape::Object(object) => return Value::map(object.map_values(|field| self.value(field))),
            Shape::Set { item, is_single } => Shape::Set { item: self.value(item), is_single: *is_single },
            Shape::Tuple(items) => Shape::Tuple(items.iter().map(|item| self.value(item)).collect()),
            Shape::List(item) => Shape::List(self.value(item)),
        };
        let is_set = matches!(list, Shape::Set { .. });
        let is_empty = matches!(&list, Shape::Tuple(items) if items.is_empty());
        let list = Value::from(list);
        if self.conversion == Conversion::ScalarIntoText || is_empty {
            list
        } else if is_set {
            Value::list_of(list.any_item()).or(list)
        } else {
            list.clone().or(to_set(&list))
        }
    }
}

/// Whether a conditional with these results converts neither of them.
pub(super) fn have_same_type(one: &Value, other: &Value) -> bool {
    if !one.has_evident_type() || !other.has_evident_type() {
        return false;
    }
    if one.size().saturating_mul(other.size()) > MOST_COMPARED_PARTS.pow(2) {
        return false;
    }
    let is_same = |one: &Shape, other: &Shape| match (one, other) {
        (Shape::Bool(_), Shape::Bool(_)) | (Shape::Number(_), Shape::Number(_)) | (Shape::Text(_), Shape::Text(_)) => {
            true
        }
        (Shape::Tuple(one), Shape::Tuple(other)) => {
            one.len() == other.len() && one.iter().zip(other.iter()).all(|(one, other)| have_same_type(one, other))
        }
        (Shape::Object(one), Shape::Object(other)) => {
            let mut pairs = one.entries().zip(other.entries());
            one.entries().count() == other.entries().count()
                && pairs.all(|(one, other)| one.0 == other.0 && have_same_type(one.1, other.1))
        }
        _ => false,
    };
    one.shapes().iter().all(|one| other.shapes().iter().all(|other| is_same(one, other)))
}

/// A result of a conditional, after its conversion to a type that also fits `other`: `true ? 1 : "a"` is `"1"`.
pub(super) fn unified(chosen: &Value, other: &Value) -> Value {
    if chosen.has_evident_type() && other.has_evident_type() {
        return widened(chosen, Conversion::ScalarIntoText);
    }
    let is_tuple = !other.is_failure() && other.shapes().iter().all(|shape| matches!(shape, Shape::Tuple(_)));
    match chosen.items() {
        // Only its items can become sets.
        Some(items) if is_tuple => {
            let items = items.iter().map(|item| widened(item, Conversion::ListIntoSet));
            Value::from(Shape::Tuple(items.collect())).with(chosen.origins().clone())
        }
        _ => widened(chosen, Conversion::ListIntoSet),
    }
}

fn parse_bool(text: &str) -> Option<bool> {
    match text {
        "true" | "1" => Some(true),
        "false" | "0" => Some(false),
        _ => None,
    }
}

pub(super) fn to_string(value: &Value) -> Value {
    value.map_shapes(|shape| match shape {
        Shape::Null | Shape::Unknown(_) => shape.clone().into(),
        other => other.as_text().map_or_else(Value::failure, Value::text),
    })
}

pub(super) fn to_number(value: &Value) -> Value {
    value.map_shapes(|shape| match shape {
        Shape::Null | Shape::Unknown(_) | Shape::Number(_) => shape.clone().into(),
        Shape::Text(text) => text.exact().map_or_else(|| Value::unknown_of(Gap::NoParent), Value::number),
        _ => Value::failure(),
    })
}

pub(super) fn to_bool(value: &Value) -> Value {
    value.map_shapes(|shape| match shape {
        Shape::Null | Shape::Unknown(_) | Shape::Bool(_) => shape.clone().into(),
        Shape::Text(text) => {
            text.exact().and_then(parse_bool).map_or(Shape::Unknown(Gap::NoParent), Shape::Bool).into()
        }
        _ => Value::failure(),
    })
}

/// The set of the items of a list, which already have one type.
pub(super) fn to_set(list: &Value) -> Value {
    let is_single = match list.only() {
        Some(Shape::Tuple(items)) => items.len() == 1,
        Some(Shape::Set { is_single, .. }) => *is_single,
        _ => false,
    };
    Shape::Set { item: list.any_item(), is_single }.into()
}

/// The result of `==`, if it is the same for all alternatives. `1 == "1"` is false.
pub(super) fn are_equal(one: &Value, other: &Value) -> Option<bool> {
    if one.shapes().len().min(other.shapes().len()) > MOST_KEYS {
        return None;
    }
    let mut results = one.shapes().iter().flat_map(|one| other.shapes().iter().map(move |other| is_equal(one, other)));
    let first = results.next()??;
    if results.all(|result| result == Some(first)) { Some(first) } else { None }
}

fn is_equal(one: &Shape, other: &Shape) -> Option<bool> {
    let is_scalar = |shape: &Shape| matches!(shape, Shape::Null | Shape::Bool(_) | Shape::Number(_) | Shape::Text(_));
    match (one, other) {
        (Shape::Unknown(_) | Shape::Block(_), _) | (_, Shape::Unknown(_) | Shape::Block(_)) => None,
        (Shape::Null, Shape::Null) => Some(true),
        (Shape::Bool(one), Shape::Bool(other)) => Some(one == other),
        (Shape::Number(one), Shape::Number(other)) => Some(one == other),
        (Shape::Text(one), Shape::Text(other)) => Some(one.exact()? == other.exact()?),
        _ if is_scalar(one) || is_scalar(other) => Some(false),
        // A list differs from a tuple with the same items.
        _ => None,
    }
}

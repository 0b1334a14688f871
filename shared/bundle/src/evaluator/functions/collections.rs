//! Functions of collections. Most results have the items that can occur, but not their number or order.

use crate::evaluator::conversion::{Conversion, to_set, to_string, widened};
use crate::evaluator::value::{Object, Shape, Value};

/// `flatten` follows this many lists inside each other.
const MOST_FLATTENED_LEVELS: usize = 8;

pub(super) fn call(name: &str, arguments: &[Value]) -> Option<Value> {
    let any_argument = || arguments.iter().cloned().collect::<Value>();
    // The items of a list or a set get one type.
    let any_unified_item = || unified(&any_argument().any_item());
    Some(match (name, arguments) {
        ("tostring", [value]) => to_string(value),
        ("coalesce", _) => coalesced(arguments),
        ("coalescelist", _) => any_argument(),
        ("tomap", [map]) => unified(map),
        ("toset", [list]) => or_null(to_set(&unified(list)), list),
        ("tolist", [list]) => or_null(Value::list_of(any_unified_item()), list),
        ("setunion" | "setintersection", _) => Value::set_of(any_unified_item()),
        ("setsubtract", [set, other]) => {
            let conversion = if other.has_evident_type() { conversion_of(set) } else { Conversion::ListIntoSet };
            Value::set_of(widened(&set.any_item(), conversion))
        }
        ("concat" | "distinct", _) => Value::list_of(any_unified_item()),
        ("sort" | "compact", [list]) => Value::list_of(to_string(&list.any_item())),
        ("slice" | "reverse" | "values", [list, ..]) => Value::list_of(list.any_item()),
        ("element", [list, _]) => list.any_item(),
        ("one", [list]) => list.any_item().or(Value::null()),
        ("flatten", [list]) => Value::list_of(flattened(list, MOST_FLATTENED_LEVELS)),
        ("keys", [map]) => Value::list_of(map.any_key()),
        ("zipmap", [keys, values]) => {
            let mut object = Object::default();
            object.insert_optional(&keys.any_item(), &values.any_item());
            Value::map(object)
        }
        _ => return None,
    })
}

fn conversion_of(value: &Value) -> Conversion {
    if value.has_evident_type() { Conversion::ScalarIntoText } else { Conversion::ListIntoSet }
}

/// After a conversion that gives its parts one type.
fn unified(value: &Value) -> Value {
    widened(value, conversion_of(value))
}

/// A conversion keeps null.
fn or_null(converted: Value, original: &Value) -> Value {
    if original.can_be_null() { converted.or(Value::null()) } else { converted }
}

/// The first argument that is neither null nor an empty text.
fn coalesced(arguments: &[Value]) -> Value {
    let is_skipped = |shape: &Shape| match shape {
        Shape::Null => true,
        Shape::Text(text) => text.exact() == Some(""),
        _ => false,
    };
    let mut candidates = Vec::new();
    for argument in arguments {
        let candidate =
            argument.map_shapes(|shape| if is_skipped(shape) { Value::failure() } else { shape.clone().into() });
        candidates.push(widened(&candidate, Conversion::ListIntoSet));
        if argument.exact().is_some_and(|text| !text.is_empty()) {
            break;
        }
    }
    candidates.into_iter().collect()
}

fn flattened(value: &Value, levels: usize) -> Value {
    let is_list = |shape: &&Shape| matches!(shape, Shape::List(_) | Shape::Tuple(_) | Shape::Set { .. });
    let (lists, others): (Vec<&Shape>, Vec<&Shape>) = value.shapes().iter().partition(is_list);
    if lists.is_empty() {
        return value.clone();
    }
    if levels == 0 {
        return Value::unknown();
    }
    let any_of = |shapes: Vec<&Shape>| shapes.into_iter().cloned().map(Value::from).collect::<Value>();
    any_of(others).or(flattened(&any_of(lists).any_item(), levels - 1))
}

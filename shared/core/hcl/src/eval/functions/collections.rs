//! Collection functions. Most results keep the possible items, but not their count or order.

use crate::eval::conversion::{Conversion, are_equal, to_set, to_string, widen};
use crate::eval::value::{AbstractValue, PartialObject, ValueShape};

/// The nesting depth beyond which the result of `flatten` is unknown.
const MAX_FLATTENED_LEVELS: usize = 8;

pub(super) fn call(name: &str, arguments: &[AbstractValue]) -> Option<AbstractValue> {
    let any_argument = || arguments.iter().cloned().collect::<AbstractValue>();
    // The items of a list or a set get one type.
    let any_unified_item = || unify_items(&any_argument().any_item());

    Some(match (name, arguments) {
        ("tostring", [value]) => to_string(value),
        ("length", [collection]) => ValueShape::Number(length(collection)?.into()).into(),
        ("contains", [list, wanted]) => {
            let results: Vec<bool> = list.items()?.iter().map(|item| are_equal(item, wanted)).collect::<Option<_>>()?;
            AbstractValue::from_bool(results.contains(&true))
        }
        ("coalesce", _) => coalesce(arguments),
        ("coalescelist", _) => any_argument(),
        ("tomap", [map]) => unify_items(map),
        ("toset", [list]) => preserve_null(to_set(&unify_items(list)), list),
        ("tolist", [list]) => preserve_null(AbstractValue::list(any_unified_item()), list),
        ("setunion" | "setintersection", _) => AbstractValue::set(any_unified_item()),
        ("setsubtract", [set, other]) => {
            let conversion = if other.has_evident_type() { implicit_conversion(set) } else { Conversion::ListToSet };
            AbstractValue::set(widen(&set.any_item(), conversion))
        }
        ("concat" | "distinct", _) => AbstractValue::list(any_unified_item()),
        ("sort" | "compact", [list]) => AbstractValue::list(to_string(&list.any_item())),
        ("slice" | "reverse" | "values", [list, ..]) => AbstractValue::list(list.any_item()),
        ("element", [list, _]) => list.any_item(),
        ("one", [list]) => list.any_item().or(AbstractValue::null()),
        ("flatten", [list]) => AbstractValue::list(flatten(list, MAX_FLATTENED_LEVELS)),
        ("keys", [map]) => AbstractValue::list(map.any_key()),
        ("zipmap", [keys, values]) => {
            let mut object = PartialObject::default();
            object.insert_optional(&keys.any_item(), &values.any_item());
            AbstractValue::map(object)
        }
        _ => return None,
    })
}

fn length(collection: &AbstractValue) -> Option<usize> {
    match collection.single_shape()? {
        ValueShape::Tuple(items) => Some(items.len()),
        ValueShape::Object(object) if object.is_closed() => Some(object.entries().count()),
        _ => None,
    }
}

fn implicit_conversion(value: &AbstractValue) -> Conversion {
    if value.has_evident_type() { Conversion::ScalarToString } else { Conversion::ListToSet }
}

/// Applies the implicit conversion that gives all items of a collection one type.
fn unify_items(value: &AbstractValue) -> AbstractValue {
    widen(value, implicit_conversion(value))
}

/// Adds null as an alternative if `original` can be null, because a conversion passes null through.
fn preserve_null(converted: AbstractValue, original: &AbstractValue) -> AbstractValue {
    if original.can_be_null() { converted.or(AbstractValue::null()) } else { converted }
}

/// Returns the first argument that is neither null nor an empty string.
fn coalesce(arguments: &[AbstractValue]) -> AbstractValue {
    let is_skipped = |shape: &ValueShape| match shape {
        ValueShape::Null => true,
        ValueShape::String(text) => text.as_exact() == Some(""),
        _ => false,
    };

    let mut candidates = Vec::new();
    for argument in arguments {
        let candidate = argument
            .map_shapes(|shape| if is_skipped(shape) { AbstractValue::failure() } else { shape.clone().into() });
        candidates.push(widen(&candidate, Conversion::ListToSet));
        if argument.to_exact_string().is_some_and(|text| !text.is_empty()) {
            break;
        }
    }

    candidates.into_iter().collect()
}

fn flatten(value: &AbstractValue, levels: usize) -> AbstractValue {
    let is_list =
        |shape: &&ValueShape| matches!(shape, ValueShape::List(_) | ValueShape::Tuple(_) | ValueShape::Set { .. });
    let (lists, others): (Vec<&ValueShape>, Vec<&ValueShape>) = value.shapes().iter().partition(is_list);
    if lists.is_empty() {
        return value.clone();
    }
    if levels == 0 {
        return AbstractValue::unknown();
    }

    let any_of =
        |shapes: Vec<&ValueShape>| shapes.into_iter().cloned().map(AbstractValue::from).collect::<AbstractValue>();
    any_of(others).or(flatten(&any_of(lists).any_item(), levels - 1))
}

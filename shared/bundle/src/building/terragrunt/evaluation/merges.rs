//! How Terragrunt merges configurations.

use crate::evaluator::value::{Shape, Value};

/// Two configurations, of which the later one wins.
pub(super) fn merged_configuration(earlier: &Value, later: &Value, is_deep: bool) -> Value {
    earlier.merged(later, &|name, earlier, later| match name {
        "inputs" | "exclude" if is_deep => deeply_merged(earlier, later),
        "inputs" | "generate" => earlier.overridden(later),
        "dependencies" => deeply_merged(earlier, later),
        "terraform" => earlier.merged(later, &|name, earlier, later| {
            let has_names = name.ends_with("_hook") || name == "extra_arguments";
            if has_names { earlier.overridden(later) } else { later.clone() }
        }),
        _ => later.clone(),
    })
}

/// A deep merge joins lists, and may keep what an empty value would replace.
pub(super) fn deeply_merged(earlier: &Value, later: &Value) -> Value {
    let is_scalar =
        |value: &Value| matches!(value.only(), Some(Shape::Null | Shape::Bool(_) | Shape::Number(_) | Shape::Text(_)));
    if earlier.is_object() || later.is_object() {
        return earlier.merged(later, &|_, earlier, later| deeply_merged(earlier, later));
    }
    if is_scalar(earlier) && is_scalar(later) {
        return later.clone().with(earlier.all_origins());
    }
    match (earlier.items(), later.items()) {
        (Some(earlier), Some(later)) => Value::tuple([earlier, later].concat()),
        _ => Value::unknown().with(earlier.all_origins()).with(later.all_origins()),
    }
}

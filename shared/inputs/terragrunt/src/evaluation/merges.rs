//! Terragrunt's merge strategies.

use plangate_hcl::eval::{AbstractValue, ValueShape};

/// Merges two configurations. The later one takes precedence.
pub(super) fn merge_configurations(earlier: &AbstractValue, later: &AbstractValue, is_deep: bool) -> AbstractValue {
    earlier.merge_with(later, &|name, earlier, later| match name {
        "inputs" | "exclude" if is_deep => deep_merge(earlier, later),
        "inputs" | "generate" => earlier.merge(later),
        "dependencies" => deep_merge(earlier, later),
        "terraform" => earlier.merge_with(later, &|name, earlier, later| {
            let has_names = name.ends_with("_hook") || name == "extra_arguments";
            if has_names { earlier.merge(later) } else { later.clone() }
        }),
        _ => later.clone(),
    })
}

/// Merges recursively. Lists are concatenated, and an earlier value may survive a later empty one.
pub(super) fn deep_merge(earlier: &AbstractValue, later: &AbstractValue) -> AbstractValue {
    let is_scalar = |value: &AbstractValue| {
        matches!(
            value.single_shape(),
            Some(ValueShape::Null | ValueShape::Bool(_) | ValueShape::Number(_) | ValueShape::String(_))
        )
    };

    if earlier.is_object() || later.is_object() {
        return earlier.merge_with(later, &|_, earlier, later| deep_merge(earlier, later));
    }
    if is_scalar(earlier) && is_scalar(later) {
        return later.clone().with_origins(earlier.all_origins());
    }

    match (earlier.items(), later.items()) {
        (Some(earlier), Some(later)) => AbstractValue::tuple([earlier, later].concat()),
        _ => AbstractValue::unknown().with_origins(earlier.all_origins()).with_origins(later.all_origins()),
    }
}

//! Evaluates the conditions of the catalog.

use plangate_catalog::conditions::{Conditions, Expected};
use plangate_plan::value::Value;

/// Whether all conditions hold for one side of a resource, in each element of a block. `None` if that depends on an unknown or
/// redacted value.
pub(super) fn hold(conditions: &Conditions, resource: &Value<'_>) -> Option<bool> {
    let mut is_seen = true;
    for condition in &conditions.0 {
        for value in values_at(resource, &condition.path) {
            if value.is_unseen() {
                is_seen = false;
            } else if !accepts(&condition.expected, value) {
                return Some(false);
            }
        }
    }
    if is_seen { Some(true) } else { None }
}

/// Whether a resource with these stored values only leaves the state when it is destroyed. `None` if its flag is redacted.
pub(crate) fn is_deletion_skipped(kind: &str, before: &Value<'_>) -> Option<bool> {
    let flag = plangate_catalog::find(kind).and_then(|entry| entry.deletion.skipped_by.as_deref());
    let Some(value) = flag.and_then(|flag| values_at(before, flag).pop()) else { return Some(false) };
    (!value.is_unseen()).then(|| *value == Value::Bool(true))
}

fn accepts(expected: &Expected, value: &Value<'_>) -> bool {
    match expected {
        Expected::Unset => value.is_zero(),
        Expected::Set => !value.is_zero(),
        Expected::OneOf(words) => words.iter().any(|word| value.word() == Some(word)),
    }
}

/// The values at a path, one for each element of its blocks. A missing block gives null, and an unseen one its placeholder.
pub(super) fn values_at<'v, 'd>(resource: &'v Value<'d>, path: &str) -> Vec<&'v Value<'d>> {
    let mut values = vec![resource];
    for name in path.split('.') {
        let blocks = values
            .iter()
            .flat_map(|value| if value.is_empty() { std::slice::from_ref(*value) } else { value.as_list() });
        values = blocks.map(|block| block.get_or_unseen(name)).collect();
    }
    values
}

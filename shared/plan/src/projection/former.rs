//! Finds the former values of rotated secrets. A plan lacks the former value of a variable, so nothing marks its copies.

use std::collections::{BTreeMap, BTreeSet};

use crate::projection::echo::Secrets;
use crate::projection::outline::predecessors;
use crate::value::Value;

/// The texts before and after a change, by their keys. Positions do not count, because elements move.
type Places<'v> = BTreeMap<Vec<&'v str>, [BTreeSet<&'v str>; 2]>;

/// What a new secret in `after` may have replaced in `before`.
pub(super) fn replaced(before: &Value<'_>, after: &Value<'_>, secrets: &Secrets) -> Vec<String> {
    let mut places = Places::new();
    add(before, false, &mut Vec::new(), &mut places);
    add(after, true, &mut Vec::new(), &mut places);
    let rotated = places.values().filter(|[old, new]| new.difference(old).any(|text| secrets.is_in(text)));
    rotated.flat_map(|[old, new]| predecessors(old, new, secrets)).collect()
}

fn add<'v>(value: &'v Value<'_>, is_after: bool, keys: &mut Vec<&'v str>, places: &mut Places<'v>) {
    let length = keys.len();
    if let Some(text) = if let Value::Number(digits) = value { Some(*digits) } else { value.text() } {
        let [old, new] = places.entry(keys.clone()).or_default();
        if is_after { new } else { old }.insert(text);
    }
    for item in value.elements() {
        // In a list of settings, the name is the key.
        keys.extend(item.field("value").and(item.field("name")).and_then(Value::text));
        add(item, is_after, keys, places);
        keys.truncate(length);
    }
    for (key, field) in value.fields() {
        keys.push(key);
        add(field, is_after, keys, places);
        keys.truncate(length);
    }
}

//! Compares where something sends its traffic: the values of a DNS record, the origins of a distribution, the targets of a listener.

use std::collections::BTreeMap;

use plangate_findings::{Text, text};
use plangate_plan::value::Value;

use crate::description::codes;
/// Whether a target is visible, and what tells it from the others.
type Key = (bool, String);

/// The change in words, if a target gets no traffic any more. The targets are the strings below one of `keys`, or all without keys.
/// They can move between blocks, as from `target_group_arn` to `forward`.
pub(super) fn lost(keys: &[String], before: &Value<'_>, after: &Value<'_>) -> Option<Text> {
    let [mut old, new] = [before, after].map(|side| {
        let mut targets = BTreeMap::new();
        collect(keys, side, keys.is_empty(), &mut targets);
        targets
    });
    // Whoever was admitted by a wildcard was not named.
    let any = (true, "*".to_owned());
    old.remove(&any);
    let only_in = |own: &BTreeMap<Key, &Value<'_>>, other: &BTreeMap<Key, &Value<'_>>| {
        let targets =
            Vec::from_iter(own.iter().filter(|(key, _)| !other.contains_key(*key)).map(|(_, target)| *target));
        let visible = codes(targets.iter().filter_map(|one| one.scalar()));
        match targets.as_slice() {
            [] => None,
            _ if !visible.is_empty() => Some(visible),
            _ if targets.contains(&&Value::Unknown) => Some("a value that is unknown until apply".into()),
            _ => Some("a redacted value".into()),
        }
    };

    if new.contains_key(&any) {
        return None;
    }
    let lost = only_in(&old, &new)?;
    Some(only_in(&new, &old).map_or_else(|| text!("{lost} removed", lost), |new| text!("{lost} → {new}", lost, new)))
}

fn collect<'v>(keys: &[String], value: &'v Value<'v>, is_target: bool, targets: &mut BTreeMap<Key, &'v Value<'v>>) {
    // Beside others, a target with this weight gets nothing.
    let gets_traffic =
        |element: &&Value<'_>| value.elements().len() == 1 || element.get("weight").number() != Some(0.0);
    value.elements().iter().filter(gets_traffic).for_each(|element| collect(keys, element, is_target, targets));
    for (key, field) in value.fields() {
        collect(keys, field, is_target || keys.iter().any(|listed| listed == key), targets);
    }

    if *value == Value::Unknown || (is_target && value.is_redacted()) {
        targets.insert((false, value.to_json().to_ascii_lowercase()), value);
    } else if is_target && let Some(text) = value.scalar().filter(|text| !text.is_empty()) {
        targets.insert((true, text.trim_start_matches("dualstack.").trim_end_matches('.').to_ascii_lowercase()), value);
    }
}

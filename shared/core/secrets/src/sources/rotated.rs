//! Finds the former values of rotated secrets. A plan lacks the former value of a variable, so nothing marks its copies.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::parallel;
use plangate_plan::actions::Actions;
use plangate_plan::document::{PlanDocument, Row};
use plangate_plan::value::Value;

use crate::change::outline::find_predecessors;
use crate::search::SecretSearch;

/// The texts before and after a change, by their keys. Positions do not count, because elements move.
type TextsByKeys<'v> = BTreeMap<Vec<&'v str>, [BTreeSet<&'v str>; 2]>;

/// Finds the texts in a plan that a secret may have replaced.
pub(crate) fn find_replaced(plan: &PlanDocument<'_>, search: &SecretSearch) -> Vec<String> {
    if search.is_empty() {
        return Vec::new();
    }

    let compare = |name: &str, before: Option<&Value<'_>>, after: &Value<'_>| match before {
        Some(before) if before != after && search.is_in_attribute(name, after) => {
            find_in_attribute(name, before, after, search)
        }
        _ => Vec::new(),
    };

    let rows = plan.planned().rows.iter().chain(&plan.additions().drift);
    let rows =
        Vec::from_iter(rows.filter(|row| !matches!(row.actions, Actions::NoOp | Actions::Create | Actions::Delete)));
    let in_rows = parallel::map(&rows, |row| {
        let change = row.difference();
        let before = change.before.unwrap_or(Value::Null);
        let attributes = change.after.iter().flat_map(Value::fields);
        attributes.flat_map(|(name, after)| compare(name, before.field(name), after)).collect()
    });

    let outputs = plan.planned().outputs.iter();
    let in_outputs = outputs.filter_map(|output| Some(compare("", output.before.as_ref(), output.after.as_ref()?)));
    in_outputs.chain(in_rows).flatten().collect()
}

/// Finds the old texts in whose place the plan puts one that `is_new` accepts.
pub(super) fn find_overwritten(plan: &PlanDocument<'_>, is_new: impl Fn(&str) -> bool) -> Vec<String> {
    let mut found = Vec::new();
    let mut compare = |before: &Option<Value<'_>>, after: &Option<Value<'_>>| {
        let mut places = TextsByKeys::new();
        before.iter().for_each(|value| collect_texts(value, false, &mut Vec::new(), &mut places));
        after.iter().for_each(|value| collect_texts(value, true, &mut Vec::new(), &mut places));
        for [old, new] in places.values().filter(|[old, new]| new.difference(old).any(|text| is_new(text))) {
            found.extend(old.difference(new).map(|text| text.trim().to_owned()));
        }
    };

    for change in plan.planned().rows.iter().filter(|row| !row.actions.is_no_op()).map(Row::difference) {
        compare(&change.before, &change.after);
    }
    plan.planned().outputs.iter().for_each(|output| compare(&output.before, &output.after));
    found
}

/// Finds the texts in `before` that a new secret in `after` may have replaced. Both are the attribute `name`.
fn find_in_attribute(name: &str, before: &Value<'_>, after: &Value<'_>, search: &SecretSearch) -> Vec<String> {
    let mut places = TextsByKeys::new();
    collect_texts(before, false, &mut Vec::new(), &mut places);
    collect_texts(after, true, &mut Vec::new(), &mut places);
    places.retain(|_, [old, new]| new.difference(old).any(|text| search.is_in(text)));
    let mut found = Vec::new();
    for (keys, sides) in &places {
        let name = keys.last().copied().unwrap_or(name);
        let [old, new] = sides.each_ref().map(|texts| decode_texts(search, name, texts));
        let [old, new] = [&old, &new].map(|texts| texts.iter().map(String::as_str).collect());
        found.extend(find_predecessors(&old, &new, search));
    }
    found
}

/// Decodes the texts if `name` is user data, and otherwise copies them.
fn decode_texts(search: &SecretSearch, name: &str, texts: &BTreeSet<&str>) -> Vec<String> {
    texts.iter().map(|text| search.decode_user_data(name, text).unwrap_or_else(|| (*text).to_owned())).collect()
}

fn collect_texts<'v>(value: &'v Value<'_>, is_after: bool, keys: &mut Vec<&'v str>, places: &mut TextsByKeys<'v>) {
    let length = keys.len();
    if let Some(text) = value.scalar() {
        let [old, new] = places.entry(keys.clone()).or_default();
        if is_after { new } else { old }.insert(text);
    }

    for item in value.elements() {
        // In a list of settings, the name is the key.
        keys.extend(item.field("value").and(item.field("name")).and_then(Value::text));
        collect_texts(item, is_after, keys, places);
        keys.truncate(length);
    }

    for (key, field) in value.fields() {
        keys.push(key);
        collect_texts(field, is_after, keys, places);
        keys.truncate(length);
    }
}

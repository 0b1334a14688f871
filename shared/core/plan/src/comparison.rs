//! Whether another plan makes the same changes, by the real values. Two redacted plans can be equal where their changes are not.

use std::cell::LazyCell;
use std::collections::BTreeMap;

use crate::document::{OutputRow, PlanDocument, Row};
use crate::drift::notation::normalized;
use crate::drift::siblings::Siblings;
use crate::drift::{is_reading, vanished};
use crate::value::Value;

/// Whether `other` has each change of `plan`. It can have more.
pub fn has_changes_of(other: &PlanDocument<'_>, plan: &PlanDocument<'_>) -> bool {
    unmatched_changes(plan, other, None).is_empty()
}

/// The addresses, before redaction, of the changes in `plan` that `other` does not make in the same way, noise aside.
///
/// A planned value is ignored if it already differs between `earlier` and `plan`, because it may differ in every plan. A present
/// value never is.
pub fn unmatched_changes(
    plan: &PlanDocument<'_>,
    other: &PlanDocument<'_>,
    earlier: Option<&PlanDocument<'_>>,
) -> Vec<String> {
    let other_rows = changed_rows(other);
    let earlier_rows = earlier.map(changed_rows).unwrap_or_default();
    let siblings = LazyCell::new(|| Siblings::of(&other.planned().rows));
    let mut unmatched = Vec::new();

    for (object, row) in changed_rows(plan) {
        let earlier = earlier_rows.get(&object).copied();
        let is_mirrored = |name: &str, old: &Value<'_>, new: &Value<'_>| siblings.explain(&row.kind, name, old, new);
        if !other_rows.get(&object).is_some_and(|other| is_same_change(row, other, earlier, is_mirrored)) {
            unmatched.push(row.address.to_string());
        }
    }

    for output in plan.planned().outputs.iter().filter(|output| !output.actions.is_no_op()) {
        let earlier = earlier.and_then(|earlier| find_output(earlier, &output.name));
        if !find_output(other, &output.name).is_some_and(|other| is_same_output(output, other, earlier)) {
            unmatched.push(format!("output.{}", output.name));
        }
    }

    let other_actions = &other.additions().invocations;
    for action in &plan.additions().invocations {
        let mut earlier_actions = earlier.iter().flat_map(|earlier| &earlier.additions().invocations);
        let earlier = earlier_actions.find(|earlier| earlier.address == action.address);
        let is_matched = other_actions.iter().any(|other| {
            (&other.address, &other.resource, &other.event) == (&action.address, &action.resource, &action.event)
                && is_same_planned(side(&action.config), side(&other.config), earlier.map(|one| side(&one.config)))
        });
        if !is_matched {
            unmatched.push(action.address.as_deref().unwrap_or("an action").to_owned());
        }
    }
    unmatched.dedup();
    unmatched
}

/// The objects whose entries in the state the apply changes, by address and deposed key.
fn changed_rows<'p, 'd>(plan: &'p PlanDocument<'d>) -> BTreeMap<(&'p str, Option<&'p str>), &'p Row<'d>> {
    let only_refreshes = plan.options().is_some_and(|options| options.refresh_only);
    let refreshed = if only_refreshes { plan.additions().drift.iter().collect() } else { vanished(plan) };
    let rows = plan.planned().rows.iter().chain(refreshed);
    rows.filter(|row| !row.is_unchanged() && !row.actions.only_reads()).map(|row| (row.object(), row)).collect()
}

fn find_output<'p, 'd>(plan: &'p PlanDocument<'d>, name: &str) -> Option<&'p OutputRow<'d>> {
    let outputs = &plan.planned().outputs;
    outputs.get(outputs.binary_search_by(|output| output.name.as_ref().cmp(name)).ok()?)
}

fn side<'v, 'd>(value: &'v Option<Value<'d>>) -> &'v Value<'d> {
    value.as_ref().unwrap_or(&Value::Null)
}

/// `is_mirrored` tells whether an attribute differs between two readings only because it repeats what another resource manages.
fn is_same_change(
    row: &Row<'_>,
    other: &Row<'_>,
    earlier: Option<&Row<'_>>,
    is_mirrored: impl Fn(&str, &Value<'_>, &Value<'_>) -> bool,
) -> bool {
    if row.actions != other.actions || row.unknown() != other.unknown() || relocation(row) != relocation(other) {
        return false;
    }
    if row.sides() == other.sides() {
        return true;
    }

    let (one, other) = (row.change(), other.change());
    let [before, after, other_before, other_after] = [&one.before, &one.after, &other.before, &other.after].map(side);
    let earlier_after = earlier.map(|earlier| earlier.change().after);
    let is_noise = |name: &str| {
        // What the apply writes is never noise, whoever else manages it.
        let is_left_alone = before.get(name) == after.get(name) && other_before.get(name) == other_after.get(name);
        is_reading(&row.kind, name) || (is_left_alone && is_mirrored(name, before, other_before))
    };
    let has_same_present = |name: &str| normalized(before.get(name)) == normalized(other_before.get(name));
    let has_same_planned = |name: &str| {
        is_same_planned(after.get(name), other_after.get(name), earlier_after.as_ref().map(|one| side(one).get(name)))
    };

    before.differing(other_before).into_iter().all(|name| has_same_present(name) || is_noise(name))
        && after.differing(other_after).into_iter().all(|name| has_same_planned(name) || is_noise(name))
}

/// Where a moved or imported object comes from.
fn relocation(row: &Row<'_>) -> Option<(Option<String>, Option<[String; 2]>)> {
    let details = row.details.as_ref().filter(|_| row.is_relocated())?;
    let import = details.import.as_ref().map(|import| [&import.id, &import.identity].map(|id| side(id).to_json()));
    Some((details.previous.as_deref().map(str::to_owned), import))
}

fn is_same_output(output: &OutputRow<'_>, other: &OutputRow<'_>, earlier: Option<&OutputRow<'_>>) -> bool {
    output.actions == other.actions
        && output.after_unknown == other.after_unknown
        && normalized(side(&output.before)) == normalized(side(&other.before))
        && is_same_planned(side(&output.after), side(&other.after), earlier.map(|earlier| side(&earlier.after)))
}

/// Ignores only the smallest parts that differ between `earlier` and `value`, also inside JSON texts. So a build time in a container
/// definition does not hide another image.
fn is_same_planned(value: &Value<'_>, other: &Value<'_>, earlier: Option<&Value<'_>>) -> bool {
    let text = normalized(value);
    if text == normalized(other) {
        return true;
    }
    let Some(earlier) = earlier.filter(|earlier| normalized(earlier) != text) else { return false };

    match (value, earlier) {
        (Value::Object(_), Value::Object(_)) => {
            let is_same = |key| is_same_planned(value.get(key), other.get(key), Some(earlier.get(key)));
            value.differing(other).into_iter().all(is_same)
        }
        (Value::Array(items), Value::Array(earlier_items)) if items.len() == earlier_items.len() => {
            let mut triples = items.iter().zip(other.elements()).zip(earlier_items);
            items.len() == other.elements().len()
                && triples.all(|((item, other), earlier)| is_same_planned(item, other, Some(earlier)))
        }
        _ => match [value, other, earlier].map(|one| one.text().and_then(Value::of_document)) {
            [Some(value), other, Some(earlier)] => is_same_planned(&value, side(&other), Some(&earlier)),
            _ => true,
        },
    }
}

#[cfg(test)]
mod tests;

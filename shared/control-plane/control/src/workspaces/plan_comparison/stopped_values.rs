//! Whether a plan sets the values of a stopped change again.

use std::collections::{BTreeMap, BTreeSet};

use plangate_plan::actions::Actions;
use plangate_plan::value::Value;
use plangate_policy_checks::revisions::is_revision;
use plangate_records::run::Run;
use plangate_redacted_plan::{RedactedPlanView, ResourceChange, Shown};
use serde::{Deserialize, Serialize};

use super::reverts::{attribute, compare};
use super::touched::{HIDDEN_KEY, Touched, addresses};
use crate::ports::objects::Objects;

/// Which values of a plan people have stopped.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum StoppedSide {
    /// Those that a rollback or an urgent fix has replaced.
    Before,
    /// Those that a rejected or canceled run wanted.
    After,
}

type Resource<'a> = ResourceChange<'a, Value<'a>>;
type Side<'v, 'a> = Option<&'v Shown<Value<'a>>>;
/// The scalars of a value, each with its path. Positions in lists are no part of a path.
type Leaves = BTreeSet<(String, String)>;

/// Returns `false` only if `run` is known to set none of the stopped values.
pub(crate) async fn may_return(objects: &dyn Objects, stopped: &Run, side: StoppedSide, run: &Run) -> bool {
    let test: for<'a> fn(&RedactedPlanView<'a>, &RedactedPlanView<'a>) -> bool = match side {
        StoppedSide::Before => |stopped, plan| in_plan(stopped, StoppedSide::Before, plan),
        StoppedSide::After => |stopped, plan| in_plan(stopped, StoppedSide::After, plan),
    };
    compare(objects, stopped, run, test).await.unwrap_or(true)
}

/// The resources and outputs to which `run` may give the values of the `rejected` plan. `None` if the plans cannot be compared.
pub(crate) async fn rejected_values_in(objects: &dyn Objects, rejected: &Run, run: &Run) -> Option<Touched> {
    compare(objects, rejected, run, returning_addresses).await.map(Touched::These)
}

fn returning_addresses<'a>(rejected: &RedactedPlanView<'a>, plan: &RedactedPlanView<'a>) -> BTreeSet<String> {
    let mut by_address: BTreeMap<&str, Vec<&Resource<'a>>> = BTreeMap::new();
    for resource in &rejected.resources {
        by_address.entry(&resource.address).or_default().push(resource);
    }
    let is_other_change = |new: &Resource<'a>| match by_address.get(&*new.address).map(Vec::as_slice) {
        Some([old]) if !cannot_be_paired(old) && !cannot_be_paired(new) => match old.actions {
            Actions::Delete if new.actions == Actions::Update => true,
            Actions::Update if new.actions.replaces() => !in_attributes(old, StoppedSide::After, new),
            _ => !in_resource(old, StoppedSide::After, new),
        },
        _ => false,
    };

    // Whatever is not known to be another change stays in.
    let mut addresses = addresses(plan);
    for resource in plan.resources.iter().filter(|resource| is_other_change(resource)) {
        addresses.remove(&*resource.address);
    }
    addresses.extend(plan.resources.iter().filter(|one| cannot_be_paired(one)).map(|one| one.address.to_string()));
    for new in &plan.outputs {
        let old = rejected.outputs.iter().find(|old| old.name == new.name);
        // An unknown output follows from the resources.
        let returns = old.is_some_and(|old| {
            old.after != Shown::Unknown
                && in_value([old.before.as_ref(), Some(&old.after)], StoppedSide::After, Some(&new.after))
        });
        let is_only_change = rejected.resources.is_empty() && old.is_some_and(|old| old.after == Shown::Unknown);
        if !returns && !is_only_change {
            addresses.remove(&format!("output.{}", new.name));
        }
    }
    addresses
}

fn cannot_be_paired(resource: &Resource<'_>) -> bool {
    resource.address.contains(HIDDEN_KEY)
        || resource.details.previous_address.is_some()
        || resource.details.deposed.is_some()
}

fn in_plan<'a>(stopped: &RedactedPlanView<'a>, side: StoppedSide, plan: &RedactedPlanView<'a>) -> bool {
    if stopped.resources.iter().chain(&plan.resources).any(cannot_be_paired) || !plan.plan.invocations.is_empty() {
        return true;
    }

    let resources: BTreeMap<_, _> = plan.resources.iter().map(|resource| (&resource.address, resource)).collect();
    let changed = stopped.resources.iter().filter(|resource| !resource.actions.only_reads());
    let mut results =
        Vec::from_iter(changed.filter_map(|old| Some(in_resource(old, side, resources.get(&old.address)?))));

    let outputs: BTreeMap<_, _> = plan.outputs.iter().map(|output| (&output.name, output)).collect();
    for old in stopped.outputs.iter().filter(|output| !output.actions.is_no_op() && output.after != Shown::Unknown) {
        let new = outputs.get(&old.name);
        results.extend(new.map(|new| in_value([old.before.as_ref(), Some(&old.after)], side, Some(&new.after))));
    }
    results.is_empty() || results.contains(&true)
}

fn in_resource<'a>(stopped: &Resource<'a>, side: StoppedSide, new: &Resource<'a>) -> bool {
    // What was stopped can be the creation or the deletion itself.
    let is_edit = |resource: &Resource<'_>| resource.actions == Actions::Update || is_revision(resource);
    if !is_edit(new) || !(is_edit(stopped) || stopped.actions.replaces()) || new.details.import.is_some() {
        return true;
    }
    in_attributes(stopped, side, new)
}

fn in_attributes<'a>(stopped: &Resource<'a>, side: StoppedSide, new: &Resource<'a>) -> bool {
    // A value that the provider computes follows from the others.
    let changed = stopped
        .attributes
        .iter()
        .filter(|one| !one.stays() && (one.after != Some(Shown::Unknown) || one.origin.is_some()));
    let results = changed.map(|old| {
        attribute(new, &old.path)
            .is_none_or(|new| in_value([old.before.as_ref(), old.after.as_ref()], side, new.after.as_ref()))
    });
    results.reduce(|one, other| one || other).unwrap_or(true)
}

fn in_value([before, after]: [Side<'_, '_>; 2], side: StoppedSide, new: Side<'_, '_>) -> bool {
    let (accepted, stopped) = if side == StoppedSide::After { (before, after) } else { (after, before) };
    let [Some(accepted), Some(stopped), Some(new)] = [accepted, stopped, new].map(leaves) else { return true };
    // Only the order or the grouping has changed, which leaves do not show.
    if accepted == stopped {
        return !accepted.is_empty();
    }

    let added = &stopped - &accepted;
    let changed_paths: BTreeSet<&String> = added.iter().map(|(path, _)| path).collect();
    let mut removed = accepted.difference(&stopped).filter(|(path, _)| !changed_paths.contains(path));
    !added.is_disjoint(&new) || removed.any(|leaf| !new.contains(leaf))
}

/// Returns `None` for an unknown or redacted value.
fn leaves(side: Side<'_, '_>) -> Option<Leaves> {
    let mut leaves = Leaves::new();
    match side {
        Some(Shown::Known(value)) => collect(value, "", &mut leaves),
        Some(Shown::Unknown | Shown::Sensitive) => return None,
        None => {}
    }
    Some(leaves)
}

fn collect(value: &Value<'_>, path: &str, leaves: &mut Leaves) {
    match value {
        Value::Null => {}
        Value::Array(elements) => elements.iter().for_each(|element| collect(element, path, leaves)),
        Value::Object(fields) => {
            fields.iter().for_each(|(key, field)| collect(field, &format!("{path}.{key}"), leaves))
        }
        Value::String(text) => match Value::of_document(text) {
            Some(document) => collect(&document, path, leaves),
            None => leaves.extend(text.lines().map(|line| (path.to_owned(), line.trim().to_owned()))),
        },
        scalar => drop(leaves.insert((path.to_owned(), scalar.to_json()))),
    }
}

#[cfg(test)]
mod tests {
    use plangate_plan::document::PlanDocument;
    use plangate_redacted_plan::RedactedPlan;
    use serde_json::{Value as Json, json};

    use super::*;

    fn returns(stopped: Json, side: StoppedSide, new: Json) -> bool {
        let [stopped, new] = [stopped, new].map(|change| {
            let plan = json!({"format_version": "1.2", "resource_changes": [{"address": "a.b", "type": "a", "change": change}]});
            RedactedPlan::from_plan(&PlanDocument::parse_untrusted(plan.to_string().as_bytes()).unwrap(), &Default::default())
        });
        in_plan(&stopped.view().unwrap(), side, &new.view().unwrap())
    }

    fn update(before: &Json, after: &Json) -> Json {
        json!({"actions": ["update"], "before": {"v": before, "arn": "a"}, "after": {"v": after}, "after_unknown": {"arn": true}})
    }

    #[test]
    fn only_other_values_are_a_correction() {
        let policy = |sid, action| json!(json!({"Statement": [{"Sid": sid, "Action": action}]}).to_string());
        for (accepted, stopped, new, expected) in [
            (json!(2), json!(30), json!(3), false),
            (json!(2), json!(30), json!(30), true),
            (json!({"n": 2, "m": 1}), json!({"n": 30, "m": 1}), json!({"n": 2, "m": 5}), false),
            (json!({"n": 2, "m": 1}), json!({"n": 30, "m": 1}), json!({"n": 30, "m": 5}), true),
            (json!(["a"]), json!(["a", "bad"]), json!(["bad", "c", "a"]), true),
            (json!(["a", "b"]), json!(["a"]), json!(["a", "c"]), true),
            (json!(["a", "b"]), json!(["b", "a"]), json!(["b", "a", "c"]), true),
            (policy("a", "s3:Get"), policy("a", "*"), policy("renamed", "*"), true),
            (policy("a", "s3:Get"), policy("a", "*"), policy("a", "s3:Put"), false),
            (json!("a\n"), json!("a\nrm\n"), json!("b\n  rm\n"), true),
        ] {
            let new = || update(&accepted, &new);
            assert_eq!(returns(update(&accepted, &stopped), StoppedSide::After, new()), expected, "rejected {stopped}");
            assert_eq!(
                returns(update(&stopped, &accepted), StoppedSide::Before, new()),
                expected,
                "rolled back {stopped}"
            );
        }
    }

    #[test]
    fn what_cannot_be_compared_may_return() {
        for (field, value) in [
            ("after_sensitive", json!({"v": true})),
            ("after_unknown", json!({"v": true})),
            ("actions", json!(["delete", "create"])),
        ] {
            let mut new = update(&json!(2), &json!(3));
            new[field] = value;
            assert!(returns(update(&json!(2), &json!(30)), StoppedSide::After, new), "{field}");
        }
    }
}

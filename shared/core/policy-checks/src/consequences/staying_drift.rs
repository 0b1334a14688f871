//! Describes a change that was made outside the configuration, and that the apply leaves in place, as if it were planned.

use std::collections::{BTreeMap, BTreeSet};

use plangate_findings::Severity;
use plangate_plan::actions::Actions;
use plangate_plan::value::Value;
use plangate_secrets::free_text::has_omission;

use super::consequence::{Consequence, ConsequenceKind};
use crate::access::StepBudget;
use crate::access::losses::Losses;
use crate::description::Description;
use crate::index::WorkspaceIndex;
use crate::object_name::name_target;
use crate::sentence::say;
use crate::sides::{self, Change};
use crate::subject::{Resource, subject_key};
use crate::{access, harm};

pub(super) fn describe<'v>(
    index: &WorkspaceIndex<'v, '_>,
    account: Option<&str>,
    budget: &StepBudget,
) -> Vec<Consequence<'v>> {
    let mut tables = harm::Tables::default();
    let consequences =
        index.plan.plan.drift.iter().filter(|drift| drift.actions == Actions::Update).filter_map(|drift| {
            let planned = index.resource(subject_key(drift)).filter(|one| !one.actions.is_no_op());
            let description =
                describe_one(&drift.with_placeholders(), planned, account, budget, tables.of(&drift.kind))?;
            let object = name_target(planned.unwrap_or(drift));
            let description = description.name_object(&object);
            Some(Consequence {
                address: &drift.address,
                deposed: subject_key(drift).1,
                kind: ConsequenceKind::StayingDrift,
                object,
                description,
                owner: None,
            })
        });
    consequences.collect()
}

/// Returns `None` if what stays of the drift does no harm.
pub(crate) fn describe_one<'a>(
    drift: &Resource<'a>,
    planned: Option<&Resource<'a>>,
    account: Option<&str>,
    budget: &StepBudget,
    entries: &harm::Entries,
) -> Option<Description> {
    let [before, after] = &sides_that_stay(drift, planned)?;
    let change = Change { kind: &drift.kind, actions: &Actions::Update, before, after };

    let mut all = access::widenings(change, account, budget);
    all.extend(Losses::from_change(&drift.address, change, budget).descriptions().cloned());
    all.extend(harm::describe_all(change, entries, budget));
    // A sentence about placeholders can be wrong. `HiddenValues` has the severity by their texts.
    all.retain(|one| !one.is_vague && one.is_certain && !has_omission(&one.text.claim));

    // Grades are for `approvals` and `forbid`, to which this stays drift.
    let joined = Description::joined(all)?;
    let severity = joined.severity().unwrap_or(Severity::Medium).at_least(Severity::Medium);
    let mut description = Description { grades: BTreeSet::new(), ..joined.with_severity(severity) };
    description
        .details
        .insert(0, say!("drift-stays", "This was changed outside the configuration, and the apply leaves it that way"));
    Some(description)
}

/// The resource without the drift, and with the part of it that stays. Only a planned change has the other attributes.
fn sides_that_stay<'a>(drift: &Resource<'a>, planned: Option<&Resource<'a>>) -> Option<[Value<'a>; 2]> {
    let [former, current] = sides::of_projection(drift);
    let next = match planned {
        Some(planned) if planned.actions == Actions::Update => {
            let [unomitted, next] = sides::of_projection(planned);
            let mut placeholders = BTreeMap::new();
            pair_texts(&unomitted, &current, &mut placeholders);
            next.map_leaves(&|leaf| {
                leaf.text().and_then(|text| placeholders.get(text).copied()).unwrap_or(leaf).clone()
            })
        }
        Some(planned) if planned.actions != Actions::Forget => return None,
        _ => current.clone(),
    };

    let drifted = BTreeSet::from_iter(former.differing(&current));
    let names =
        BTreeSet::from_iter([&former, &current, &next].into_iter().flat_map(Value::fields).map(|(name, _)| name));
    let fields = names.into_iter().filter_map(|name| {
        let [old, now, new] = [&former, &current, &next].map(|side| side.get(name));
        let (old, new) = if drifted.contains(name.as_ref()) {
            (old.clone(), staying(old, now, new))
        } else {
            (new.clone(), new.clone())
        };
        (!old.has_unseen() && !new.has_unseen()).then(|| ((name.clone(), old), (name.clone(), new)))
    });
    let (before, after): (Vec<_>, Vec<_>) = fields.unzip();
    Some([before, after].map(|fields| Value::Object(fields.into())))
}

/// Finds the placeholder that `drift` has for each text of `planned`. A planned change has its unchanged attributes whole.
fn pair_texts<'v, 'a>(planned: &'v Value<'a>, drift: &'v Value<'a>, pairs: &mut BTreeMap<&'v str, &'v Value<'a>>) {
    if let Some(text) = planned.text()
        && drift.text().is_some_and(has_omission)
    {
        pairs.insert(text, drift);
    }
    for (step, part) in drift.children() {
        if let Some(planned) = planned.child(step) {
            pair_texts(planned, part, pairs);
        }
    }
}

/// Applies to `former` what both `current` and `next` have changed in it.
fn staying<'a>(former: &Value<'a>, current: &Value<'a>, next: &Value<'a>) -> Value<'a> {
    match (former.elements(), current.elements(), next.elements()) {
        _ if current == next => current.clone(),
        ([old], [now], [new]) if !now.fields().is_empty() => Value::Array([staying(old, now, new)].into()),
        (old, now, new) if matches!((current, next), (Value::Array(_), Value::Array(_))) => {
            let [was, is, stays] = [old, now, new].map(|all| BTreeSet::from_iter(all.iter().map(Value::to_json)));
            let kept = old.iter().filter(|one| is.contains(&one.to_json()) || stays.contains(&one.to_json()));
            let added = now.iter().filter(|one| !was.contains(&one.to_json()) && stays.contains(&one.to_json()));
            Value::Array(kept.chain(added).cloned().collect())
        }
        _ if current.fields().is_empty() => former.clone(),
        _ => {
            let fields =
                current.fields().iter().map(|(key, now)| (key.clone(), staying(former.get(key), now, next.get(key))));
            Value::Object(fields.collect())
        }
    }
}

//! Asks the built-in rule sets which changes are routine. That is for display: an auto-approval evaluates the whole plan.

use plangate_base::hashing::{HashMap, HashSet};
use plangate_plan::actions::Actions;
use plangate_plan::value::Value;
use plangate_records::rule_sets::{NamedSet, ReviewRules};
use plangate_redacted_plan::{Details, RedactedPlanView, ResourceChange, Shown};

use crate::rules::{Acceptance, AcceptanceEngine, Circumstances, evaluate};

/// No set reads these in an update that leaves them alone.
const IDENTITY: [&str; 3] = ["arn", "id", "name"];

/// Returns what the `sets` accept: nothing, if they fail. Rego is slow, so they see only the first of equal updates,
/// and no creation or deletion of a type that they never name.
pub fn accepted(
    engine: &dyn AcceptanceEngine,
    sets: &[NamedSet],
    plan: &RedactedPlanView<'_>,
    account: &str,
) -> Vec<Acceptance> {
    // The sets follow references, and an acceptance does not tell a deposed object from the one in use.
    let origins = plan.resources.iter().flat_map(|one| &one.attributes).filter_map(|one| one.origin.as_deref());
    let mut needed: HashSet<&str> =
        origins.flat_map(|origin| origin.referred.all()).map(|one| one.address.as_str()).collect();
    needed.extend(plan.resources.iter().filter(|one| one.details.deposed.is_some()).map(|one| one.address.as_ref()));

    let (mut firsts, mut twins, mut kept) = (HashMap::default(), HashMap::<&str, Vec<&str>>::default(), Vec::new());
    let rules = ReviewRules::for_routine(sets);
    let mut named_types = HashMap::default();
    for resource in &plan.resources {
        let address = resource.address.as_ref();
        let kind = plangate_catalog::canonical(&resource.kind);
        if matches!(resource.actions, Actions::Create | Actions::Delete)
            && !*named_types.entry(kind).or_insert_with(|| rules.sets_name(kind))
        {
            continue;
        }
        let key = if needed.contains(address) { None } else { without_identity(resource) };
        match key.map(|key| *firsts.entry(key).or_insert(address)) {
            Some(first) if first != address => twins.entry(first).or_default().push(address),
            _ => kept.push(resource),
        }
    }

    let fewer = (kept.len() < plan.resources.len()).then(|| RedactedPlanView {
        resources: kept.into_iter().cloned().collect(),
        outputs: plan.outputs.clone(),
        plan: plan.plan.clone(),
        ..*plan
    });
    let circumstances = Circumstances { policy: "", account };
    let found = evaluate(engine, &rules, fewer.as_ref().unwrap_or(plan), circumstances).unwrap_or_default();

    let mut all = Vec::new();
    for acceptance in found {
        let of_twins = |address: &Option<String>| twins.get(address.as_deref()?);
        let copy = |field: &Option<String>, twin: &str| field.is_some().then(|| twin.to_owned());
        for twin in of_twins(&acceptance.address).or(of_twins(&acceptance.revision)).into_iter().flatten() {
            all.push(Acceptance {
                address: copy(&acceptance.address, twin),
                revision: copy(&acceptance.revision, twin),
                ..acceptance.clone()
            });
        }
        all.push(acceptance);
    }
    all
}

/// All that the sets can read of a plain update. `None` for any other change, and if a value is unknown or redacted.
fn without_identity(resource: &ResourceChange<'_, Value<'_>>) -> Option<String> {
    let mut sides = resource.attributes.iter().flat_map(|one| [&one.before, &one.after]);
    if resource.actions != Actions::Update
        || resource.details != Details::default()
        || !sides.all(|side| matches!(side, Some(Shown::Known(_))))
    {
        return None;
    }
    let mut key = resource.kind.to_string();
    for attribute in resource.attributes.iter().filter(|one| !(IDENTITY.contains(&one.path.as_str()) && one.stays())) {
        let (Some(Shown::Known(before)), Some(Shown::Known(after))) = (&attribute.before, &attribute.after) else {
            return None;
        };
        key.extend(["\n", &attribute.path, "\n", &before.to_json(), "\n", &after.to_json()]);
    }
    Some(key)
}

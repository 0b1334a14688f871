//! Whether a later plan takes the change of an earlier one back.

use std::collections::{BTreeMap, BTreeSet};

use plangate_plan::actions::Actions;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_redacted_plan::{Attribute, RedactedPlanView, ResourceChange, Shown};

use super::parsed::PlanBytes;
use super::touched::Touched;
use crate::ports::objects::Objects;

/// Whether the plan of a `later` commit changes nothing of what `plan` changes. They have to start from the same state and the same
/// outputs of other workspaces, because otherwise the later one may lack the change for another reason.
pub async fn reverts(objects: &dyn Objects, plan: &Run, later: &Run) -> bool {
    let has_ended = matches!(later.status, Status::Planned | Status::NoChanges);
    let has_same_state =
        plan.plan.as_ref().zip(later.plan.as_ref()).is_some_and(|(one, other)| one.state == other.state);
    if !has_ended || !is_full(later) || plan.options.is_partial() || !has_same_state || !has_same_inputs(plan, later) {
        return false;
    }
    let (wanted, left) = (Touched::by_run(objects, plan).await, Touched::by_run(objects, later).await);
    left.is_part_of(&wanted) && !left.may_overlap(&wanted)
}

/// Whether a run brings the whole configuration.
pub(crate) fn is_full(run: &Run) -> bool {
    !run.options.refresh_only && !run.options.destroy && !run.options.is_partial() && !run.has_skipped_refresh()
}

fn has_same_inputs(one: &Run, other: &Run) -> bool {
    let inputs =
        |run: &Run| Vec::from_iter(run.reads().iter().map(|read| (read.workspace.clone(), read.outputs.digest)));
    inputs(one) == inputs(other)
}

/// Whether the plan of a `later` commit also changes every attribute that `plan` changes, and none of them back to its old value.
/// Neither is applied. `None` if the two cannot be compared.
pub async fn keeps(objects: &dyn Objects, plan: &Run, later: &Run) -> Option<bool> {
    if !is_full(later) || !has_same_inputs(plan, later) {
        return None;
    }
    compare(objects, plan, later, |plan, later| {
        let resources = by_address(&later.resources);
        let outputs: BTreeSet<&str> =
            later.outputs.iter().filter(|one| !one.actions.is_no_op()).map(|one| one.name.as_ref()).collect();
        let mut changed = plan.resources.iter().filter(|one| !one.actions.only_reads());
        changed.all(|one| resources.get(one.address.as_ref()).is_some_and(|later| keeps_resource(one, later)))
            && plan.outputs.iter().all(|one| one.actions.is_no_op() || outputs.contains(one.name.as_ref()))
    })
    .await
}

/// Whether `later`, which was applied after `earlier`, sets something back to what it was before. If a plan is unreadable, it may.
pub(crate) async fn undoes(objects: &dyn Objects, earlier: &Run, later: &Run) -> bool {
    if earlier.projection.is_none() {
        return false;
    }
    let compared = compare(objects, earlier, later, |earlier, later| {
        let resources = by_address(&later.resources);
        earlier
            .resources
            .iter()
            .any(|one| resources.get(one.address.as_ref()).is_some_and(|later| undoes_resource(one, later)))
    });
    compared.await.unwrap_or(true)
}

/// Whether `applies` have together changed each resource and attribute that `plan` changes. If a plan is unreadable, they have not.
pub(crate) async fn is_carried_out(objects: &dyn Objects, plan: &Run, applies: &[Run]) -> bool {
    let Some(mut left) = changed_paths(objects, plan).await else { return false };
    for apply in applies {
        left = &left - &changed_paths(objects, apply).await.unwrap_or_default();
    }
    left.is_empty()
}

/// The addresses that a plan changes, and the paths that it updates in them. Computed values follow from the others.
async fn changed_paths(objects: &dyn Objects, run: &Run) -> Option<BTreeSet<(String, String)>> {
    let bytes = PlanBytes::read(objects, run).await;
    let mut found = BTreeSet::new();
    for resource in bytes.view()?.resources.iter().filter(|one| !one.actions.only_reads()) {
        let attributes = resource.attributes.iter().filter(|one| !one.stays() && one.after != Some(Shown::Unknown));
        let paths = attributes.map(|one| one.path.as_str()).chain([""]);
        found.extend(paths.map(|path| (resource.address.to_string(), path.to_owned())));
    }
    Some(found)
}

async fn compare<T>(
    objects: &dyn Objects,
    one: &Run,
    other: &Run,
    test: impl for<'a> FnOnce(&RedactedPlanView<'a>, &RedactedPlanView<'a>) -> T,
) -> Option<T> {
    let one = PlanBytes::read(objects, one).await;
    let other = PlanBytes::read(objects, other).await;
    Some(test(&one.view()?, &other.view()?))
}

fn by_address<'r, 'a, V>(resources: &'r [ResourceChange<'a, V>]) -> BTreeMap<&'r str, &'r ResourceChange<'a, V>> {
    resources.iter().map(|one| (one.address.as_ref(), one)).collect()
}

pub(super) fn attribute<'r, V>(resource: &'r ResourceChange<'_, V>, path: &str) -> Option<&'r Attribute<V>> {
    resource.attributes.get(resource.attributes.binary_search_by(|one| one.path.as_str().cmp(path)).ok()?)
}

fn keeps_resource<V: PartialEq>(wanted: &ResourceChange<'_, V>, later: &ResourceChange<'_, V>) -> bool {
    if matches!(wanted.actions, Actions::Create | Actions::Delete) {
        return later.actions == wanted.actions;
    }
    wanted.attributes.iter().all(|one| match (&one.after, attribute(later, &one.path)) {
        // A computed value follows from the others.
        (Some(Shown::Unknown), _) => true,
        (Some(Shown::Sensitive), later) => later.is_some(),
        (after, later) => *after == one.before || later.is_some_and(|later| later.after != one.before),
    })
}

fn undoes_resource<V: PartialEq>(earlier: &ResourceChange<'_, V>, later: &ResourceChange<'_, V>) -> bool {
    match earlier.actions {
        Actions::Create => later.actions == Actions::Delete,
        Actions::Delete => later.actions == Actions::Create,
        _ => earlier.attributes.iter().filter(|one| one.before != one.after).any(|one| {
            attribute(later, &one.path).is_some_and(|later| later.before != later.after && later.after == one.before)
        }),
    }
}

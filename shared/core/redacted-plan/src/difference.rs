//! How one plan differs from another, as far as their projections show it.

use std::collections::BTreeMap;

use plangate_plan::actions::Actions;
use plangate_plan::value::Value;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::changes::{Details, ResourceChange, Shown};
use crate::view::RedactedPlanView;

const MAX_NAMED_DIFFERENCES: usize = 10;
const MAX_DESCRIPTION_CHARS: usize = 300;

/// The differences between two plans. Redacted values are not compared.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PlanDifference {
    /// The number of resources and outputs that differ.
    pub total: u64,
    /// Descriptions of the first ten differences, starting with additional deletions.
    pub named: Vec<String>,
}

impl PlanDifference {
    /// Compares `new` with `old`, which is absent if it had no changes. What the `applied` plans, oldest first, have done of `old`
    /// in between is no difference.
    pub fn between<'a>(
        old: Option<&RedactedPlanView<'a>>,
        applied: &[RedactedPlanView<'a>],
        new: &RedactedPlanView<'a>,
    ) -> Self {
        // An address has several entries if objects are left over from a replacement.
        let mut resources: BTreeMap<&str, (Vec<_>, Vec<_>)> = BTreeMap::new();
        for one in old.iter().flat_map(|old| &old.resources) {
            resources.entry(&one.address).or_default().0.push(one);
        }
        for one in &new.resources {
            resources.entry(&one.address).or_default().1.push(one);
        }
        let mut done: BTreeMap<&str, Vec<_>> = BTreeMap::new();
        for one in applied.iter().flat_map(|plan| &plan.resources) {
            done.entry(&one.address).or_default().push(one);
        }
        resources
            .retain(|address, (before, after)| !done.get(address).is_some_and(|done| is_rest(before, done, after)));

        let mut found: Vec<(u8, String)> = Vec::new();
        for (address, (before, after)) in resources.iter().filter(|(_, (before, after))| !are_alike(before, after)) {
            let destroys =
                after.iter().any(|one| one.actions.destroys()) && !before.iter().any(|one| one.actions.destroys());
            found.push(match (before.is_empty(), after.is_empty()) {
                _ if destroys => (0, format!("also destroys {address}")),
                (true, _) => (1, format!("also changes {address}")),
                (_, true) => (3, format!("no longer changes {address}")),
                _ => (2, other_change(address)),
            });
        }

        if !have_same_outputs(old, applied, new) {
            found.push((4, "changes outputs in another way".to_owned()));
        }
        if old.map_or(&[][..], |old| &old.plan.invocations) != new.plan.invocations.as_slice() {
            found.push((1, "invokes other actions".to_owned()));
        }

        found.sort();
        let named = found
            .iter()
            .take(MAX_NAMED_DIFFERENCES)
            .map(|(_, text)| text.chars().take(MAX_DESCRIPTION_CHARS).collect())
            .collect();
        Self { total: found.len() as u64, named }
    }

    /// Adds what a comparison of the real values has found: the first of `total` addresses, and the `causes` of some, in brackets.
    pub fn with_check(mut self, addresses: &[String], total: u64, causes: &BTreeMap<String, String>) -> Self {
        let is_only_redacted = self.total == 0;
        for address in addresses {
            let cause = causes.get(address).map(|cause| format!(" ({cause})")).unwrap_or_default();
            let visible = other_change(address);
            let is_complete = self.named.len() as u64 == self.total && self.named.len() < MAX_NAMED_DIFFERENCES;
            let is_named = self.named.iter().any(|text| text.contains(address.as_str()));
            if let Some(text) = self.named.iter_mut().find(|text| **text == visible) {
                text.push_str(&cause);
            } else if is_only_redacted || (is_complete && !is_named && !cause.is_empty()) {
                self.named.push(format!("may change {address} in another way{cause}"));
                self.total += 1;
            }
        }
        if is_only_redacted {
            self.total = total;
        }
        self
    }
}

fn other_change(address: &str) -> String {
    format!("changes {address} in another way")
}

type Resource<'a> = ResourceChange<'a, Value<'a>>;

/// Whether the changes are the same. Their users are no part of them.
fn are_alike<'a>(some: &[&Resource<'a>], others: &[&Resource<'a>]) -> bool {
    let details = |resource: &Resource<'a>| Details { users: None, ..resource.details.clone() };
    let is_alike = |(one, other): (&&Resource<'a>, &&Resource<'a>)| {
        one.kind == other.kind
            && one.actions == other.actions
            && one.attributes == other.attributes
            && details(one) == details(other)
    };
    some.len() == others.len() && some.iter().zip(others).all(is_alike)
}

/// Whether `new` is what is left of `old` after the changes that were `done` to the same resource.
fn is_rest<'a>(old: &[&Resource<'a>], done: &[&Resource<'a>], new: &[&Resource<'a>]) -> bool {
    let (&[old], [] | [_]) = (old, new) else { return false };
    let steps = || done.iter().chain(new);
    let is_plain = |one: &&Resource<'a>| {
        (one.actions == old.actions || one.actions == Actions::Update)
            && one.details.import.is_none()
            && one.details.previous_address.is_none()
            && one.details.deposed.is_none()
    };
    if !new.iter().all(is_plain) || steps().all(|step| step.actions != old.actions) {
        return false;
    }

    let wanted: BTreeMap<&str, _> = old.attributes.iter().map(|one| (one.path.as_str(), &one.after)).collect();
    let reached: BTreeMap<&str, _> =
        steps().flat_map(|step| &step.attributes).map(|one| (one.path.as_str(), &one.after)).collect();
    let is_reached = old.attributes.iter().all(|one| match reached.get(one.path.as_str()) {
        _ if one.after == Some(Shown::Unknown) => true,
        Some(after) => **after == one.after,
        None => one.stays(),
    });
    let mut left = new.iter().flat_map(|new| &new.attributes);
    is_reached && left.all(|one| one.stays() || wanted.get(one.path.as_str()) == Some(&&one.after))
}

fn have_same_outputs<'a>(
    old: Option<&RedactedPlanView<'a>>,
    applied: &[RedactedPlanView<'a>],
    new: &RedactedPlanView<'a>,
) -> bool {
    let old = old.map_or(&[][..], |old| &old.outputs);
    let done: BTreeMap<_, _> = applied.iter().flat_map(|plan| &plan.outputs).map(|one| (&one.name, one)).collect();
    let wanted: BTreeMap<_, _> = old.iter().map(|one| (&one.name, one)).collect();
    let left: BTreeMap<_, _> = new.outputs.iter().map(|one| (&one.name, one)).collect();

    left.keys().all(|name| wanted.contains_key(name))
        && wanted.iter().all(|(name, old)| match (done.get(name), left.get(name)) {
            (None, new) => new == Some(old),
            (Some(_), Some(new)) => new.after == old.after,
            (Some(done), None) => done.after == old.after,
        })
}

//! How one plan differs from another, as far as their projections show it.

use std::collections::BTreeMap;

use plangate_plan::value::Value;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::changes::{Details, ResourceChange};
use crate::view::ProjectionView;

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
    /// Compares `new` with `old`, which is absent if it had no changes.
    #[must_use]
    pub fn between(old: Option<&ProjectionView<'_>>, new: &ProjectionView<'_>) -> Self {
        // An address has several entries if objects are left over from a replacement.
        let mut resources: BTreeMap<&str, (Vec<_>, Vec<_>)> = BTreeMap::new();
        for one in old.iter().flat_map(|old| &old.resources) {
            resources.entry(&one.address).or_default().0.push(one);
        }
        for one in &new.resources {
            resources.entry(&one.address).or_default().1.push(one);
        }
        let mut found: Vec<(u8, String)> = Vec::new();
        for (address, (before, after)) in resources.iter().filter(|(_, (before, after))| !are_alike(before, after)) {
            let destroys =
                after.iter().any(|one| one.actions.destroys()) && !before.iter().any(|one| one.actions.destroys());
            found.push(match (before.is_empty(), after.is_empty()) {
                _ if destroys => (0, format!("also destroys {address}")),
                (true, _) => (1, format!("also changes {address}")),
                (_, true) => (3, format!("no longer changes {address}")),
                _ => (2, format!("changes {address} in another way")),
            });
        }

        if old.map_or(&[][..], |old| &old.outputs) != new.outputs.as_slice() {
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

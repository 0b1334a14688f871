//! Recognizes security group rules that only move to another address, as they do when a rule is put first in a list.

use std::collections::BTreeSet;

use plangate_findings::Severity;
use plangate_plan::value::Value;

use crate::access::table;
use crate::access::table::RowShape;
use crate::description::Description;
use crate::policy_documents::Resource;
use crate::sides;
use crate::sides::{Change, UNKNOWN, has_unseen};

/// The rules that the changed resources of a plan have before the apply.
pub(crate) struct ExistingRules(BTreeSet<Vec<String>>);

impl ExistingRules {
    pub(crate) fn new<'r, 'a: 'r>(resources: impl Iterator<Item = &'r Resource<'a>>) -> Self {
        let rules = resources.filter(|resource| rule_shape(&resource.kind).is_some()).filter_map(|resource| {
            let [before, _] = sides::of_projection(resource);
            rule_key(&resource.kind, &before)
        });
        Self(rules.collect())
    }

    /// Replaces the claim that a port opens if it is open already. The grades stay, because they decide who must approve.
    pub(crate) fn correct(&self, change: Change<'_>, description: Description) -> Description {
        if !rule_key(change.kind, change.after).is_some_and(|key| self.0.contains(&key)) {
            return description;
        }

        let text = "An existing security group rule moves to another address, and opens nothing new".to_owned();
        Description { text, details: Vec::new(), is_vague: false, ..description }.with_severity(Severity::Low)
    }
}

fn rule_shape(kind: &str) -> Option<RowShape> {
    Some(table::find(kind)?.shape).filter(|shape| matches!(shape, RowShape::GroupRule | RowShape::SingleRule))
}

/// Identifies what a rule allows, and in which group. `None` if a part of that is unknown or redacted.
fn rule_key(kind: &str, rule: &Value<'_>) -> Option<Vec<String>> {
    let shape = rule_shape(kind).filter(|_| !rule.get("security_group_id").is_empty())?;
    let has_other_peer = ["cidr_blocks", "ipv6_cidr_blocks", "self"].iter().any(|name| !rule.get(name).is_zero());

    let values = shape.attributes().iter().chain(&["security_group_id", "type"]).map(|name| match rule.get(name) {
        // The provider computes the source group of a rule that names another peer.
        value if *name == "source_security_group_id" && has_other_peer && *value == UNKNOWN => Some(String::new()),
        value if has_unseen(value) => None,
        value if value.is_empty() => Some(String::new()),
        value => Some(value.to_json()),
    });
    values.chain([Some(kind.to_owned())]).collect()
}

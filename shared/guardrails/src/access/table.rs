//! The access table: which resource types and attributes affect access, and how their changes are evaluated.

mod classes;
mod entry;
mod identity;
mod network;
mod resource;
mod sharing;

use std::collections::HashMap;
use std::sync::LazyLock;

pub(super) use classes::has_provider_of;
pub(super) use entry::{AccessType, AttributeRule, Presence, RowShape, WithoutPolicy};

/// Attributes that neither grant nor limit access, in every type. If a type lists one of them as a target, the type takes
/// precedence.
const HARMLESS: [&str; 18] = [
    "arn",
    "comment",
    "create_date",
    "creation_timestamp",
    "description",
    "effective_labels",
    "etag",
    "fingerprint",
    "id",
    "labels",
    "owner_id",
    "policy_id",
    "self_link",
    "tags",
    "tags_all",
    "terraform_labels",
    "timeouts",
    "unique_id",
];

/// Attributes that identify every resource.
const TARGETS: [&str; 1] = ["region"];

/// Attributes that have the same meaning in every type, except in types that have no other purpose than access.
pub(super) const COMMON_RULES: [(&str, AttributeRule); 19] = [
    ("acl", AttributeRule::Closed(&["", "private"])),
    ("allow_blob_public_access", AttributeRule::Opens),
    ("allow_nested_items_to_be_public", AttributeRule::Opens),
    ("assign_public_ip", AttributeRule::Opens),
    ("associate_public_ip_address", AttributeRule::Opens),
    ("block_public_acls", AttributeRule::Closes),
    ("block_public_policy", AttributeRule::Closes),
    ("container_access_type", AttributeRule::Closed(&["", "private"])),
    ("endpoint_public_access", AttributeRule::Opens),
    ("iam_instance_profile", AttributeRule::Grant),
    ("ignore_public_acls", AttributeRule::Closes),
    ("map_public_ip_on_launch", AttributeRule::Opens),
    ("permissions_boundary", AttributeRule::Limit),
    ("public_network_access_enabled", AttributeRule::Opens),
    ("publicly_accessible", AttributeRule::Opens),
    ("restrict_public_buckets", AttributeRule::Closes),
    ("security_groups", AttributeRule::Groups),
    ("shared_accounts", AttributeRule::Members),
    ("vpc_security_group_ids", AttributeRule::Groups),
];

/// All types of the table.
pub(super) fn types() -> impl Iterator<Item = &'static AccessType> {
    identity::TYPES.iter().chain(resource::TYPES).chain(network::TYPES).chain(sharing::TYPES)
}

/// How the resource type `name` is evaluated: by its own entry, or by its class. `None` if it has neither.
pub(super) fn find(name: &str) -> Option<&'static AccessType> {
    static TYPES: LazyLock<HashMap<&str, &AccessType>> =
        LazyLock::new(|| classes::types().chain(types().map(|entry| (entry.name, entry))).collect());
    TYPES.get(name).copied()
}

/// Whether the attribute neither grants nor limits access in any type.
pub(super) fn is_harmless(attribute: &str) -> bool {
    HARMLESS.contains(&attribute)
}

impl AccessType {
    /// The rule for an attribute.
    pub(super) fn rule(&self, attribute: &str) -> Option<AttributeRule> {
        let own = self.rules.iter().find(|(name, _)| *name == attribute).map(|(_, rule)| *rule);
        own.or_else(|| if self.access_only { None } else { common_rule(attribute) })
    }

    /// Whether the attribute identifies the resource or the object that it belongs to.
    pub(super) fn is_target(&self, attribute: &str) -> bool {
        self.targets.contains(&attribute) || TARGETS.contains(&attribute)
    }

    /// Whether the attribute alone neither grants nor limits access.
    pub(super) fn is_harmless(&self, attribute: &str) -> bool {
        self.shape.attributes().contains(&attribute) || self.harmless.contains(&attribute) || is_harmless(attribute)
    }
}

/// The rule for an attribute in types that are not in the table.
pub(super) fn common_rule(attribute: &str) -> Option<AttributeRule> {
    COMMON_RULES.iter().find(|(name, _)| *name == attribute).map(|(_, rule)| *rule)
}

/// The table as lines of text, for the digest of the rule set. The labels in the first line are fixed text, so that a
/// renamed type or field does not change the digest.
pub(super) fn digest_lines() -> Vec<String> {
    let line = |entry: &AccessType| {
        let AccessType { name, presence, shape, targets, rules, harmless, access_only } = entry;
        format!(
            "Kind {{ name: {name:?}, presence: {presence:?}, shape: {shape:?}, targets: {targets:?}, \
             judged: {rules:?}, harmless: {harmless:?}, closed: {access_only:?} }} {:?}",
            shape.attributes()
        )
    };
    let mut lines: Vec<String> = types().map(line).collect();
    lines.push(format!("{HARMLESS:?} {TARGETS:?} {COMMON_RULES:?}"));
    lines.extend(classes::digest_lines());
    lines
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::access::name_heuristics;

    #[test]
    fn each_type_has_one_entry_and_each_attribute_one_rule() {
        let mut names: Vec<&str> = types().map(|entry| entry.name).collect();
        names.sort_unstable();
        let all = names.len();
        names.dedup();
        assert_eq!(names.len(), all);
        for entry in types() {
            let name = entry.name;
            let with_rule = entry.rules.iter().map(|(name, _)| *name);
            let mut attributes: Vec<&str> =
                with_rule.chain(entry.targets.iter().copied()).chain(entry.harmless.iter().copied()).collect();
            let all = attributes.len();
            attributes.sort_unstable();
            attributes.dedup();
            assert_eq!(attributes.len(), all, "{name}");
            let access_type = name_heuristics::is_access_type(name);
            let misnamed = !entry.harmless.is_empty();
            assert!(entry.access_only || !access_type || misnamed, "{name}: unknown attributes would not be reported");
            assert!(entry.harmless.iter().all(|name| !HARMLESS.contains(name)), "{name}");
        }
    }
}

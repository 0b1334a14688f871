//! Detects access by the names of types and attributes that are not in the access table.

use std::borrow::Cow;
use std::sync::LazyLock;

use plangate_base::hashing::{HashSet, NameCache};
use plangate_base::words::has_part;
use plangate_plan::json::key_order;
use plangate_plan::mask::Mask;
use plangate_plan::value::Value;

use crate::access::diff::is_unset;

/// Words in the names of types that grant, limit or open access. Underscores separate words. Tables of words are sorted.
const TYPE_WORDS: [&str; 50] = [
    "accepter",
    "access",
    "account",
    "acl",
    "acls",
    "alb",
    "association",
    "auth",
    "authorization",
    "authorizer",
    "binding",
    "bindings",
    "boundary",
    "collaborator",
    "credential",
    "credentials",
    "elb",
    "exposure",
    "federation",
    "firewall",
    "grant",
    "grants",
    "iam",
    "identity",
    "lb",
    "login",
    "member",
    "members",
    "membership",
    "oidc",
    "organizations",
    "peering",
    "permission",
    "permissions",
    "policies",
    "policy",
    "principal",
    "public",
    "ram",
    "role",
    "roles",
    "saml",
    "share",
    "sso",
    "token",
    "trust",
    "url",
    "user",
    "users",
    "vpn",
];

/// Longer parts of such type names.
const TYPE_PARTS: [&str; 7] = [
    "security_group",
    "security_list",
    "group_rule",
    "access_key",
    "access_block",
    "resource_control",
    "verifiedaccess",
];

/// Words in the names of attributes that grant, limit or open access.
const ATTRIBUTE_WORDS: [&str; 51] = [
    "access",
    "acl",
    "acls",
    "administrators",
    "admins",
    "allow",
    "allowed",
    "allowlist",
    "anonymous",
    "assume",
    "auth",
    "authentication",
    "authorization",
    "authorized",
    "boundary",
    "capabilities",
    "cidrs",
    "cors",
    "deny",
    "egress",
    "exposed",
    "external",
    "firewall",
    "grant",
    "grants",
    "iam",
    "ingress",
    "insecure",
    "internal",
    "peering",
    "permission",
    "permissions",
    "policies",
    "policy",
    "principal",
    "principals",
    "privileged",
    "public",
    "publicly",
    "restriction",
    "restrictions",
    "role",
    "roles",
    "share",
    "shared",
    "sharing",
    "trust",
    "trusted",
    "unauthenticated",
    "visibility",
    "whitelist",
];

/// Longer parts of such attribute names.
const ATTRIBUTE_PARTS: [&str; 29] = [
    "security_group",
    "cidr_blocks",
    "cidr_ipv",
    "source_ranges",
    "source_address",
    "group_add",
    "user_id_group",
    "service_account",
    "identity_ids",
    "ip_rule",
    "network_tags",
    "host_network",
    "host_pid",
    "host_ipc",
    "nfs_export",
    "network_rule",
    "ip_range_filter",
    "ipv4_enabled",
    "private_cluster",
    "enable_private_endpoint",
    "enable_private_nodes",
    "admin_enabled",
    "admin_group",
    "admin_users",
    "host_path",
    "execute_command",
    "enable_http_endpoint",
    "oauth_scopes",
    "signed_urls",
];

/// Words in the names of flags that close access while they are false.
const CLOSED_WHEN_FALSE: [&str; 17] = [
    "admin",
    "allow",
    "allowed",
    "anonymous",
    "bypass",
    "execute",
    "exposed",
    "host",
    "http",
    "insecure",
    "ipv4",
    "privileged",
    "public",
    "publicly",
    "share",
    "shared",
    "sharing",
];

/// Names of attributes that suggest access and have another meaning, such as `autoscaling_policy`, one on each line. They are
/// model-labelled.
const HARMLESS_ATTRIBUTES: &str = include_str!("name_heuristics/harmless_attributes.txt");

/// All tables, for the digest of the rule set.
pub(super) fn digest_lines() -> impl Iterator<Item = &'static str> {
    let tables: [&[&str]; 5] = [&TYPE_WORDS, &TYPE_PARTS, &ATTRIBUTE_WORDS, &ATTRIBUTE_PARTS, &CLOSED_WHEN_FALSE];
    tables.into_iter().flatten().copied().chain(HARMLESS_ATTRIBUTES.lines())
}

/// Whether the name of a resource type suggests that it grants, limits or opens access.
pub(super) fn is_access_type(kind: &str) -> bool {
    thread_local!(static KNOWN: NameCache<bool> = NameCache::new(|kind| matches(kind, &TYPE_WORDS, &TYPE_PARTS)));
    KNOWN.with(|known| known.get(kind))
}

/// Whether the name of an attribute suggests that it grants, limits or opens access.
pub(super) fn is_access_attribute(name: &str) -> bool {
    static HARMLESS: LazyLock<HashSet<&str>> = LazyLock::new(|| HARMLESS_ATTRIBUTES.lines().collect());
    thread_local!(static KNOWN: NameCache<bool> = NameCache::new(|name| {
        matches(name, &ATTRIBUTE_WORDS, &ATTRIBUTE_PARTS) && !HARMLESS.contains(name)
    }));
    KNOWN.with(|known| known.get(name))
}

/// Whether `name` contains one of `words` as a whole word, or one of `parts`.
fn matches(name: &str, words: &[&str], parts: &[&str]) -> bool {
    let name =
        if name.bytes().any(|b| b.is_ascii_uppercase() || !b.is_ascii()) { snake_case(name) } else { name.into() };
    let is_listed = |word: &str| words.binary_search_by(|listed| key_order(listed, word)).is_ok();
    name.split(|c: char| !c.is_alphanumeric()).any(is_listed) || has_part(&name, parts)
}

/// Converts camel case: `assumeRole` becomes `assume_role`.
fn snake_case(name: &str) -> Cow<'_, str> {
    let mut snake = String::with_capacity(name.len() + 4);
    for c in name.chars() {
        if c.is_uppercase() {
            snake.push('_');
        }
        snake.extend(c.to_lowercase());
    }
    snake.into()
}

/// Whether the name of the field `key`, or of a field inside it, suggests access, and its value changes.
pub(super) fn access_changes(
    key: &str,
    before: Option<&Value<'_>>,
    after: Option<&Value<'_>>,
    unknown: &Mask<'_>,
) -> bool {
    if unknown.is_clear() && (before == after || is_unset(before) && is_unset(after)) {
        return false;
    }
    if is_access_attribute(key) {
        let closed_when_false = matches(key, &CLOSED_WHEN_FALSE, &["iam_database_authentication"]);
        let no_access = |value: Option<&Value<'_>>| {
            is_unset(value)
                || key == "project_visibility" && value.and_then(Value::text) == Some("PRIVATE")
                || closed_when_false && value == Some(&Value::Bool(false))
        };
        return !(unknown.is_clear() && no_access(before) && no_access(after));
    }
    let fields = before.into_iter().chain(after).flat_map(Value::fields).map(|(key, _)| key.as_ref());
    let mut keys: Vec<&str> = fields.chain(unknown.keys().iter().map(|(key, _)| key.as_ref())).collect();
    keys.sort();
    keys.dedup();
    let longest = before.into_iter().chain(after).map(|value| value.elements().len()).max().unwrap_or_default();
    keys.into_iter().any(|key| {
        access_changes(
            key,
            before.and_then(|value| value.field(key)),
            after.and_then(|value| value.field(key)),
            unknown.field(key),
        )
    }) || (0..longest).any(|position| {
        let before = before.and_then(|value| value.element(position));
        access_changes("", before, after.and_then(|value| value.element(position)), unknown.element(position))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tables_of_words_are_sorted() {
        for table in [&TYPE_WORDS[..], &ATTRIBUTE_WORDS, &CLOSED_WHEN_FALSE] {
            assert!(table.is_sorted_by(|one, next| one < next));
        }
    }

    #[test]
    fn harmless_attributes_are_those_whose_names_suggest_access() {
        assert!(HARMLESS_ATTRIBUTES.lines().is_sorted_by(|one, next| one < next));
        for name in HARMLESS_ATTRIBUTES.lines() {
            assert!(matches(name, &ATTRIBUTE_WORDS, &ATTRIBUTE_PARTS), "{name} needs no entry");
            assert!(!is_access_attribute(name));
        }
    }

    #[test]
    fn access_words_match_only_as_whole_words() {
        for kind in
            ["aws_iam_role", "aws_lb", "vault_policy", "kubernetes_role_binding_v1", "aws_default_security_group"]
        {
            assert!(is_access_type(kind), "{kind}");
        }
        for kind in ["random_pet", "terraform_data", "aws_sqs_queue", "oracle_enrolled", "aws_instance"] {
            assert!(!is_access_type(kind), "{kind}");
        }
        assert!(matches("assumeRolePolicy", &ATTRIBUTE_WORDS, &ATTRIBUTE_PARTS));
        assert!(matches("SecurityGroupIds", &ATTRIBUTE_WORDS, &ATTRIBUTE_PARTS));
        assert!(!matches("cidr_block", &ATTRIBUTE_WORDS, &ATTRIBUTE_PARTS));
    }
}

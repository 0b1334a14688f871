//! Recognizes the attributes that hold a policy, a network rule or a container definition.

use plangate_base::words::{has_part, has_word};
use plangate_plan::path;

use crate::access::sentences::ADDRESS_LISTS;
use crate::access::table::{self, AccessType, AttributeRule, RowShape, WithoutPolicy};
use crate::access::{containers, pods, unset};

/// Last words of attributes that identify or label something.
const IDENTIFIER_WORDS: &str = "arn arns description groups id ids name";
/// Last words of attributes that hold the text of a document, as in `policy_body`.
const DOCUMENT_WORDS: &str = "body content data definition details document json statement template text";
/// The words before `policy` that make it an access policy, unlike `ssl_policy`.
const POLICY_QUALIFIERS: &str = "access bucket destination iam inline key repository resource role session trust";
/// Parts of the names of resource types and blocks that filter traffic.
const FIREWALL_NAMES: [&str; 12] = [
    "authorization_rule",
    "firewall",
    "ip_set",
    "ipset",
    "network_acl",
    "network_policy",
    "network_rules",
    "prefix_list",
    "public_ports",
    "security_group",
    "security_rule",
    "web_acl",
];
/// Words in the names of their attributes that decide which traffic passes.
const TRAFFIC_WORDS: &str = "access action address addresses allow cidr cidrs deny egress ingress port ports protocol \
    ranges rule rules";
/// The parts of a pod that decide what runs, and with which privileges.
const POD_FIELDS: &str = "args command container image init_container privileged security_context spec";

/// What an attribute defines.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum DefinitionKind {
    /// An identity, resource or trust policy.
    Policy,
    /// A rule of a security group, network ACL or firewall, or an address allowlist.
    NetworkRule,
    /// The containers of a task, job or pod.
    ContainerDefinition,
}

/// An attribute that holds all or part of a definition.
pub(crate) struct Definition {
    pub(crate) kind: DefinitionKind,
    /// Whether the provider may compute the value if the configuration leaves it unset.
    pub(crate) may_be_computed: bool,
}

impl Definition {
    /// Classifies the attribute at `path`: by the access table where it has a rule, otherwise by name.
    pub(crate) fn from_path(resource_type: &str, path: &str) -> Option<Self> {
        let attribute = path::top(path);
        let leaf = path.rsplit('.').next()?.split('[').next()?;
        if table::is_harmless(attribute) || has_word(IDENTIFIER_WORDS, leaf.rsplit('_').next()?) {
            return None;
        }

        let entry = table::find(resource_type);
        if let Some(entry) = entry {
            if let Some(kind) = kind_by_table(entry, attribute) {
                let has_default = !entry.access_only
                    || unset::is_listed(resource_type, attribute)
                    || entry.rule(attribute) == Some(AttributeRule::Document(WithoutPolicy::Everything));
                return Some(Self { kind, may_be_computed: has_default && path == attribute });
            }
            if entry.is_harmless(attribute) {
                return None;
            }
        }

        if leaf == "container_definitions" {
            return Some(Self { kind: DefinitionKind::ContainerDefinition, may_be_computed: false });
        }

        let is_target = entry.is_some_and(|entry| entry.is_target(attribute));
        let is_policy_type = resource_type.contains("_policy") && entry.is_none_or(|entry| entry.access_only);
        let kind = if is_policy_name(leaf) && !is_target || is_policy_type && has_word(DOCUMENT_WORDS, leaf) {
            DefinitionKind::Policy
        } else if is_network_rule(resource_type, path) {
            DefinitionKind::NetworkRule
        } else if containers::has_type(resource_type) && attribute.ends_with("_properties")
            || pods::has_type(resource_type) && has_word(POD_FIELDS, leaf)
        {
            DefinitionKind::ContainerDefinition
        } else {
            return None;
        };
        Some(Self { kind, may_be_computed: true })
    }
}

/// An empty `attribute` stands for the whole resource.
fn kind_by_table(entry: AccessType, attribute: &str) -> Option<DefinitionKind> {
    let is_covered = |name: &str| attribute.is_empty() || attribute == name;
    if entry.shape.attributes().iter().copied().any(is_covered) {
        let is_statement = entry.shape == RowShape::LambdaPermission;
        return Some(if is_statement { DefinitionKind::Policy } else { DefinitionKind::NetworkRule });
    }

    entry.rules().filter(|(name, _)| is_covered(name)).find_map(|(_, rule)| match rule {
        AttributeRule::Document(_) | AttributeRule::Documents => Some(DefinitionKind::Policy),
        AttributeRule::GroupRules | AttributeRule::AclRules | AttributeRule::Ranges => {
            Some(DefinitionKind::NetworkRule)
        }
        _ => None,
    })
}

fn is_policy_name(name: &str) -> bool {
    let mut words = name.rsplit('_');
    match (words.next(), words.next()) {
        (Some("policy"), None) => true,
        (Some("policy" | "policies"), Some(qualifier)) => has_word(POLICY_QUALIFIERS, qualifier),
        (Some(last), Some("policy")) => last != "details" && has_word(DOCUMENT_WORDS, last),
        _ => false,
    }
}

fn is_network_rule(resource_type: &str, path: &str) -> bool {
    let is_firewall =
        has_part(resource_type, &FIREWALL_NAMES) || FIREWALL_NAMES.iter().any(|name| path.starts_with(name));
    is_firewall && path.split(['.', '[', '_']).any(|word| has_word(TRAFFIC_WORDS, word))
        || has_part(path, &ADDRESS_LISTS)
}

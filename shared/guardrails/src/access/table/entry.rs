//! The types of the access table, and the functions that its parts are written with.
//!
//! The digest of the rule set covers the names of all enum variants in this file. So a renamed variant is a new rule
//! set, see [`Guardrails::rule_set`](crate::Guardrails::rule_set).

/// What AWS permits if a policy is missing.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::access) enum WithoutPolicy {
    /// Nothing more is permitted or denied.
    Nothing,
    /// Everything is permitted: the policy is only a limit.
    Everything,
    /// The default policy of the service, which is not known here. It permits something, but not everything.
    Default,
}

/// How an attribute affects access, and so when its change widens access.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::access) enum AttributeRule {
    /// An IAM policy as JSON, and what is permitted without it.
    Document(WithoutPolicy),
    /// Blocks that each contain an IAM policy (`policy`). The policies apply together.
    Documents,
    /// A limit. Setting it for the first time is harmless; every other change widens access.
    Limit,
    /// A grant. Removing it is harmless; every other change widens access.
    Grant,
    /// Every change widens access.
    Exact,
    /// A list of authorized principals. A new element widens access.
    Members,
    /// A list of groups whose rules apply. A new element widens access, and so does an empty list, because AWS then uses
    /// the default group.
    Groups,
    /// A flag that opens access while it is true.
    Opens,
    /// A flag that closes access while it is true.
    Closes,
    /// A word. These words close access, and any other word widens it. The empty word represents an attribute that is
    /// not set.
    Closed(&'static [&'static str]),
    /// Blocks of address ranges (`cidr`), as a set.
    Ranges,
    /// Blocks of security group rules.
    GroupRules,
    /// Blocks of network ACL rules.
    AclRules,
}

/// The grant or rule that a resource represents as a whole, in addition to its single attributes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::access) enum RowShape {
    /// None.
    Attributes,
    /// A statement in the policy of a Lambda function.
    LambdaPermission,
    /// A security group rule of the older form (`aws_security_group_rule`).
    GroupRule,
    /// A security group rule of the newer form, with one peer.
    SingleRule,
    /// A rule of a network ACL.
    AclRule,
}

impl RowShape {
    /// The attributes that the grant or rule consists of.
    pub(in crate::access) const fn attributes(self) -> &'static [&'static str] {
        match self {
            Self::Attributes => &[],
            Self::LambdaPermission => &[
                "action",
                "event_source_token",
                "function_url_auth_type",
                "invoked_via_function_url",
                "principal",
                "principal_org_id",
                "source_account",
                "source_arn",
            ],
            Self::GroupRule => &[
                "cidr_blocks",
                "from_port",
                "ipv6_cidr_blocks",
                "prefix_list_ids",
                "protocol",
                "self",
                "source_security_group_id",
                "to_port",
            ],
            Self::SingleRule => &[
                "cidr_ipv4",
                "cidr_ipv6",
                "from_port",
                "ip_protocol",
                "prefix_list_id",
                "referenced_security_group_id",
                "to_port",
            ],
            Self::AclRule => &[
                "cidr_block",
                "from_port",
                "icmp_code",
                "icmp_type",
                "ipv6_cidr_block",
                "protocol",
                "rule_action",
                "to_port",
            ],
        }
    }
}

/// How the creation or removal of a resource affects access.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::access) enum Presence {
    /// An independent object. Its removal also removes all access to it and from it.
    Object,
    /// A part of another object, which remains. Its attributes are compared with unset ones when it is created or
    /// removed.
    Part,
    /// A grant: its creation widens access.
    Grant,
    /// A limit: its removal widens access.
    Limit,
    /// A grant or a limit, depending on data that the plan does not contain. Creation and removal both widen access.
    Either,
}

/// How resources of one type are evaluated.
#[derive(Clone, Copy)]
pub(in crate::access) struct AccessType {
    pub(in crate::access) name: &'static str,
    pub(in crate::access) presence: Presence,
    pub(in crate::access) shape: RowShape,
    /// Attributes that identify the resource or the object that it belongs to. A change of one of them removes the old
    /// grant and creates another.
    pub(in crate::access) targets: &'static [&'static str],
    pub(in crate::access) rules: &'static [(&'static str, AttributeRule)],
    /// Attributes that neither grant nor limit access.
    pub(in crate::access) harmless: &'static [&'static str],
    /// Whether the type has no other purpose than access. An attribute without an entry is then not understood.
    pub(in crate::access) access_only: bool,
}

/// A type that has no other purpose than access.
pub(super) const fn access_only(
    name: &'static str,
    presence: Presence,
    targets: &'static [&'static str],
    rules: &'static [(&'static str, AttributeRule)],
    harmless: &'static [&'static str],
) -> AccessType {
    AccessType { name, presence, shape: RowShape::Attributes, targets, rules, harmless, access_only: true }
}

/// A type with another main purpose, of which some attributes affect access.
pub(super) const fn general(name: &'static str, rules: &'static [(&'static str, AttributeRule)]) -> AccessType {
    let (presence, shape) = (Presence::Object, RowShape::Attributes);
    AccessType { name, presence, shape, targets: &[], rules, harmless: &[], access_only: false }
}

/// A type with another main purpose. Names of attributes in `harmless` suggest access, and have another meaning here.
pub(super) const fn ordinary(name: &'static str, harmless: &'static [&'static str]) -> AccessType {
    AccessType { harmless, ..general(name, &[]) }
}

/// A policy that is attached to `targets`. Without it nothing more is permitted or denied.
pub(super) const fn policy(
    name: &'static str,
    targets: &'static [&'static str],
    rules: &'static [(&'static str, AttributeRule)],
    harmless: &'static [&'static str],
) -> AccessType {
    access_only(name, Presence::Part, targets, rules, harmless)
}

/// The rules of a type whose only policy is in the attribute `policy`.
pub(super) const POLICY: &[(&str, AttributeRule)] = &[("policy", AttributeRule::Document(WithoutPolicy::Nothing))];

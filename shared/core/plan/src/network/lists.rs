//! The resource types that have rules: lists with inline blocks, and separate rules that name their list.

use crate::value::Value;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum ListKind {
    Group,
    Acl,
    Routes,
}

impl ListKind {
    pub const ALL: [Self; 3] = [Self::Group, Self::Acl, Self::Routes];
    /// The attributes of a list that have inline blocks.
    pub const BLOCKS: [&str; 3] = ["egress", "ingress", "route"];

    /// The kind of list that a resource type is.
    pub fn of_list(kind: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|list| list.list_types().contains(&kind))
    }

    /// The kind of list that a resource type is a separate rule of.
    pub fn of_rule(kind: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|list| list.rule_types().contains(&kind))
    }

    /// The kind for a type of either form.
    pub fn of(kind: &str) -> Option<Self> {
        Self::of_list(kind).or_else(|| Self::of_rule(kind))
    }

    pub const fn list_types(self) -> [&'static str; 2] {
        match self {
            Self::Group => ["aws_security_group", "aws_default_security_group"],
            Self::Acl => ["aws_network_acl", "aws_default_network_acl"],
            Self::Routes => ["aws_route_table", "aws_default_route_table"],
        }
    }

    pub const fn rule_types(self) -> &'static [&'static str] {
        match self {
            Self::Group => &[
                "aws_security_group_rule",
                "aws_vpc_security_group_egress_rule",
                "aws_vpc_security_group_ingress_rule",
            ],
            Self::Acl => &["aws_network_acl_rule"],
            Self::Routes => &["aws_route"],
        }
    }

    /// The attribute in which a separate rule has the id of its list.
    pub const fn link(self) -> &'static str {
        match self {
            Self::Group => "security_group_id",
            Self::Acl => "network_acl_id",
            Self::Routes => "route_table_id",
        }
    }
}

/// The direction of a separate rule of this resource type. `None` if it is unknown or redacted.
pub fn is_outgoing(kind: &str, rule: &Value<'_>) -> Option<bool> {
    let (word, flag) = (rule.get("type"), rule.get("egress"));
    if word.is_unseen() || flag.is_unseen() {
        return None;
    }
    Some(kind.ends_with("_egress_rule") || word.text() == Some("egress") || *flag == Value::Bool(true))
}

/// The attribute of its list to which a separate rule adds.
pub fn attribute_of_rule(kind: &str, rule: &Value<'_>) -> Option<&'static str> {
    if ListKind::of_rule(kind)? == ListKind::Routes {
        return Some("route");
    }
    Some(if is_outgoing(kind, rule)? { "egress" } else { "ingress" })
}

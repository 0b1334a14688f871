//! The rules of security groups and network ACLs, and the routes of tables, from inline blocks and separate resources.

use std::collections::HashMap;

use plangate_plan::network::{self, Rule};
use plangate_plan::value::Value;

use plangate_plan::clauses::values::values_at;
use super::workspace::{Named, Object, Side, Workspace};

pub(super) const GROUPS: ListKind = ListKind {
    lists: ["aws_security_group", "aws_default_security_group"],
    rules: &["aws_security_group_rule", "aws_vpc_security_group_egress_rule", "aws_vpc_security_group_ingress_rule"],
    link: "security_group_id",
};
pub(super) const ALL_KINDS: [ListKind; 3] = [
    GROUPS,
    ListKind {
        lists: ["aws_network_acl", "aws_default_network_acl"],
        rules: &["aws_network_acl_rule"],
        link: "network_acl_id",
    },
    ListKind { lists: ["aws_route_table", "aws_default_route_table"], rules: &["aws_route"], link: "route_table_id" },
];

/// The attributes in which a separate rule has its direction.
const DIRECTIONS: [&str; 2] = ["type", "egress"];

#[derive(Clone, Copy)]
pub(super) struct ListKind {
    pub(super) lists: [&'static str; 2],
    /// The types of separate rules.
    pub(super) rules: &'static [&'static str],
    /// Their attribute with the id of the list.
    pub(super) link: &'static str,
}

/// The separate rules of one side.
pub(super) struct SeparateRules<'w, 'm, 'd> {
    /// By the address of their list, and its attribute for such rules.
    by_list: HashMap<(&'m str, &'static str), Vec<&'w Object<'m, 'd>>>,
    /// Whether one may belong to any list.
    pub(super) has_unclear: bool,
}

impl ListKind {
    pub(super) fn find<'w, 'm, 'd>(
        self,
        workspace: &'w Workspace<'m, 'd>,
        id: &Value<'_>,
        side: Side,
    ) -> Named<'w, 'm, 'd> {
        let mut found = self.lists.into_iter().map(|kind| workspace.find(kind, id, side));
        found.find(|named| !matches!(named, Named::Outside)).unwrap_or(Named::Outside)
    }

    pub(super) fn separate_rules<'w, 'm, 'd>(
        self,
        workspace: &'w Workspace<'m, 'd>,
        side: Side,
    ) -> SeparateRules<'w, 'm, 'd> {
        let mut all = SeparateRules { by_list: HashMap::new(), has_unclear: false };
        for rule in self.rules.iter().flat_map(|kind| workspace.existing(kind, side)) {
            let [before, after] = &workspace.read(rule, |name| name == self.link || DIRECTIONS.contains(&name));
            let values = if side == Side::Before { before } else { after };
            let list = self.find(workspace, values.field(self.link).unwrap_or(values), side);
            match (list, attribute_for(rule.kind, values)) {
                (Named::Managed(list), Some(attribute)) => {
                    all.by_list.entry((list.address(), attribute)).or_default().push(rule)
                }
                (Named::Outside, _) => {}
                _ => all.has_unclear = true,
            }
        }
        all
    }
}

impl<'w, 'm, 'd> SeparateRules<'w, 'm, 'd> {
    pub(super) fn of(&self, list: &Object<'m, 'd>, attribute: &'static str) -> &[&'w Object<'m, 'd>] {
        self.by_list.get(&(list.address(), attribute)).map_or(&[], Vec::as_slice)
    }
}

fn attribute_for(kind: &str, rule: &Value<'_>) -> Option<&'static str> {
    let [direction, flag] = DIRECTIONS.map(|name| rule.get(name));
    match kind {
        "aws_route" => Some("route"),
        _ if direction.is_unseen() || flag.is_unseen() => None,
        _ if kind.contains("egress") || direction.text() == Some("egress") || *flag == Value::Bool(true) => {
            Some("egress")
        }
        _ => Some("ingress"),
    }
}

/// The rules that `values` have, which are those of a separate rule or of one block. `None` if they cannot be read.
pub(super) fn parse(kind: &str, list: &Value<'_>, values: &Value<'_>) -> Option<Vec<Rule>> {
    network::ListKind::of(kind)?.parse_in(list.get("id").text_with_holes().unwrap_or_default(), values)
}

/// The rules in an attribute of a list that no separate resource has made. The provider repeats those there.
pub(super) fn own_rules<'m, 'd>(
    workspace: &Workspace<'m, 'd>,
    list: &Object<'m, 'd>,
    attribute: &'static str,
    side: Side,
    former: &SeparateRules<'_, 'm, 'd>,
) -> Option<Vec<Rule>> {
    let values = workspace.values(list, side);
    let blocks = values_at(values, &[attribute.to_owned()]);
    let mut rules = blocks.iter().map(|block| parse(list.kind, values, block)).collect::<Option<Vec<_>>>()?.concat();
    for separate in former.of(list, attribute) {
        let repeated = parse(separate.kind, values, workspace.values(separate, Side::Before))?;
        rules.retain(|rule| !repeated.contains(rule));
    }
    Some(rules)
}

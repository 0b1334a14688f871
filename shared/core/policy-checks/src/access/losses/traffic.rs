//! Gathers the rules of each security group and network ACL, and the routes of each table.

use std::collections::BTreeSet;

use plangate_findings::{Severity, code};
use plangate_plan::value::Value;

use crate::access::losses::ledger::{Account, Comparison, Ledger};
use crate::access::losses::row::Row;
use crate::access::network::{self, AddressRange, Coverage, Peer, Protocol, Rule, RuleList, list_name};
use crate::access::step_budget::StepBudget;
use crate::description::Description;
use crate::index::Lifetimes;
use crate::sentence::say;

const DESTINATIONS: [&str; 5] = [
    "cidr_block",
    "destination_cidr_block",
    "destination_ipv6_cidr_block",
    "destination_prefix_list_id",
    "ipv6_cidr_block",
];
/// An instance is reached through its interface, so the provider fills in both.
const TARGETS: [&str; 11] = [
    "carrier_gateway_id",
    "core_network_arn",
    "egress_only_gateway_id",
    "gateway_id",
    "local_gateway_id",
    "nat_gateway_id",
    "transit_gateway_id",
    "vpc_endpoint_id",
    "vpc_peering_connection_id",
    "network_interface_id",
    "instance_id",
];

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum ListKind {
    Group,
    Acl,
    Routes,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Holder {
    kind: ListKind,
    id: String,
    is_outgoing: bool,
}

/// Returns what a type has rules for, and the attribute with its id: `id`, unless the resource is a single rule.
fn source(kind: &str) -> Option<(ListKind, &'static str)> {
    Some(match kind.strip_prefix("aws_")?.trim_start_matches("default_") {
        "security_group" => (ListKind::Group, "id"),
        "security_group_rule" | "vpc_security_group_egress_rule" | "vpc_security_group_ingress_rule" => {
            (ListKind::Group, "security_group_id")
        }
        "network_acl" => (ListKind::Acl, "id"),
        "network_acl_rule" => (ListKind::Acl, "network_acl_id"),
        "route_table" => (ListKind::Routes, "id"),
        "route" => (ListKind::Routes, "route_table_id"),
        _ => return None,
    })
}

/// Parses a rule or route of a type, or one of its blocks. `id` is that of the list.
pub(crate) fn parse_rules(kind: &str, id: &str, block: &Value<'_>) -> Option<Vec<Rule>> {
    Holder { kind: source(kind)?.0, id: id.to_owned(), is_outgoing: false }.parse(block)
}

pub(super) fn reads(kind: &str) -> bool {
    source(kind).is_some()
}

pub(super) fn is_group_type(kind: &str) -> bool {
    matches!(source(kind), Some((ListKind::Group, _)))
}

pub(super) fn is_list_of_rules(attribute: &str) -> bool {
    matches!(attribute, "egress" | "ingress" | "route")
}

pub(super) fn compare<'r>(
    rows: &[Row<'r>],
    objects: &Lifetimes,
    budget: &StepBudget,
    report: &mut dyn FnMut(Comparison<'r>),
) {
    let mut ledger = Ledger::new();
    let mut revoked = BTreeSet::new();
    let (lists, single_rules): (Vec<_>, Vec<_>) =
        rows.iter().filter_map(|row| Some((row, source(row.kind)?))).partition(|(_, (_, id))| *id == "id");

    for (row, (kind, _)) in lists {
        for attribute in ["egress", "ingress", "route"].into_iter().filter(|name| row.updates(name)) {
            let id = row.before.get("id").text().unwrap_or(row.address).to_owned();
            let holder = Holder { kind, id, is_outgoing: attribute == "egress" };
            let rules = |side: &Value<'_>| {
                let all: Option<Vec<_>> = side.get(attribute).as_list().iter().map(|one| holder.parse(one)).collect();
                all.map(|all| all.concat())
            };
            ledger.add(row, row.place(Some(attribute)), |_| Some(vec![holder.clone()]), |side, _| rules(side));

            let [old, new] = [&row.before, &row.after].map(|side| BTreeSet::from_iter(rules(side).unwrap_or_default()));
            revoked.extend(old.difference(&new).map(|rule| (holder.clone(), rule.clone())));
        }
    }

    for (row, (kind, id)) in single_rules {
        let holder = |side: &Value<'_>| {
            let is_outgoing = row.kind.contains("egress")
                || side.get("type").text() == Some("egress")
                || *side.get("egress") == Value::Bool(true);
            [id, "egress", "type"].iter().all(|name| !side.get(name).is_unseen()).then(|| Holder {
                kind,
                id: side.get(id).text().unwrap_or_default().to_owned(),
                is_outgoing,
            })
        };
        ledger.add(
            row,
            row.place(None),
            |side| Some(vec![holder(side)?]),
            |side, is_after| {
                let holder = holder(side)?;
                let mut rules = holder.parse(side)?;
                // A list in the group is the whole truth: its update also removes what an unchanged resource manages.
                rules.retain(|rule| {
                    !(is_after && row.actions.is_no_op() && revoked.contains(&(holder.clone(), rule.clone())))
                });
                Some(rules)
            },
        );
    }

    let is_destroyed = |id: &str| {
        let kinds = ["aws_security_group", "aws_network_acl", "aws_route_table", "aws_ec2_managed_prefix_list"];
        kinds.iter().any(|kind| objects.is_destroyed(kind, id))
    };
    ledger.compare(budget, report, |holder, account| {
        (!is_destroyed(&holder.id)).then(|| holder.compare(account, &is_destroyed, budget))
    });
}

impl Holder {
    fn parse(&self, block: &Value<'_>) -> Option<Vec<Rule>> {
        let mut rules = match self.kind {
            _ if block.is_unseen() || block.get("protocol").has_unseen() || block.get("ip_protocol").has_unseen() => {
                None
            }
            ListKind::Group if block.field("ip_protocol").is_some() => network::single_rule(block),
            ListKind::Group => network::group_rules(block),
            ListKind::Acl => network::acl_rules(block),
            ListKind::Routes => route(block).map(|route| vec![route]),
        }?;

        // The provider computes the source group of a rule that names another peer.
        if rules.len() > 1 && *block.get("source_security_group_id") == Value::Unknown {
            rules.retain(|rule| rule.peer != Peer::Unknown);
        }
        for rule in rules.iter_mut().filter(|rule| matches!(&rule.peer, Peer::Named(name) if *name == self.id)) {
            rule.peer = Peer::Named("self".to_owned());
        }
        Some(rules)
    }

    fn compare<'r>(
        &self,
        account: &Account<'r, Rule>,
        is_destroyed: &dyn Fn(&str) -> bool,
        budget: &StepBudget,
    ) -> Vec<Comparison<'r>> {
        let Account { before, after, changes, .. } = account;
        let [had, has] = [before, after].map(|all| Vec::from_iter(all.iter().filter(|rule| rule.allows).cloned()));
        let [had, has] = [&had, &has].map(|rules| Coverage::of(rules));
        let is_lost = |rule: &&Rule| {
            rule.allows && !has.covers(rule, budget) && !matches!(&rule.peer, Peer::Named(id) if is_destroyed(id))
        };

        let comparisons = changes.iter().map(|(place, [old, new])| {
            let noun = match self.kind {
                ListKind::Group => "security group",
                ListKind::Acl => "network ACL",
                ListKind::Routes => "route table",
            };
            let name = list_name(noun, &self.id, place.attribute.is_some());
            let list = RuleList {
                before,
                after,
                name: &name,
                is_outgoing: self.is_outgoing,
                is_acl: self.kind == ListKind::Acl,
            };

            let mut lost = Vec::from_iter(old.iter().filter(is_lost).filter_map(|rule| match self.kind {
                ListKind::Routes => budget.spend_many(after.len()).then(|| lost_route(rule, after, &name)),
                _ => list.closing(rule, budget),
            }));
            lost.extend(new.iter().filter(|rule| !rule.allows).filter_map(|rule| list.denial(rule, budget)));

            let is_named = |rule: &Rule| !matches!(rule.peer, Peer::Unknown | Peer::Redacted(_));
            let is_repeated = !self.id.is_empty() && new.iter().all(|rule| is_named(rule) && had.covers(rule, budget));
            Comparison::new(*place, lost, old.iter().all(|rule| rule.allows), is_repeated)
        });
        comparisons.collect()
    }
}

/// Reads a route as a rule whose protocol is its target. Routes to the same target then cover each other as rules do.
fn route(block: &Value<'_>) -> Option<Rule> {
    let set = |names: &[&'static str]| names.iter().find_map(|name| Some((*name, block.get(name).as_list().first()?)));
    let destination = set(&DESTINATIONS)?.1.text_with_holes()?;
    let (kind, target) = set(&TARGETS)?;

    let peer = AddressRange::parse(destination).map_or_else(|| Peer::Named(destination.to_owned()), Peer::Addresses);
    Some(Rule { order: 0, allows: true, protocol: Protocol::Route(kind, Peer::from_id(target)?), ports: (0, 0), peer })
}

fn lost_route(route: &Rule, remaining: &[Rule], table: &str) -> Description {
    let target = |route: &Rule| match &route.protocol {
        Protocol::Route(kind, Peer::Named(id)) => (*kind, code(id)),
        Protocol::Route(kind, _) => (*kind, "a target that is unknown or redacted".to_owned()),
        Protocol::All | Protocol::One(_) => Default::default(),
    };
    let (destination, (kind, old)) = (network::in_words(&route.peer), target(route));

    let Some((new_kind, new)) = remaining.iter().find(|other| other.peer == route.peer).map(target) else {
        return Description::loss(say!(
            "route-lost",
            "{table} loses its route to {destination}, through {old}",
            table,
            destination,
            old
        ));
    };
    let description = Description::loss(say!(
        "rerouted",
        "{table} reroutes {destination}: {old} → {new}",
        table,
        destination,
        new,
        old
    ));
    // One NAT gateway is as good as another, once the open connections have been made again.
    if new_kind == kind && kind == "nat_gateway_id" { description.with_severity(Severity::Medium) } else { description }
}

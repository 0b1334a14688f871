//! Gathers the rules of each security group and network ACL, and the routes of each table.

use std::collections::{BTreeMap, BTreeSet};

use plangate_findings::{Severity, Text};
use plangate_plan::network::{ListKind, Peer, Protocol, Rule, is_outgoing};
use plangate_plan::value::Value;

use crate::access::losses::ledger::{Account, Comparison, Ledger};
use crate::access::losses::moved_ports;
use crate::access::losses::row::Row;
use crate::access::network::{self, Coverage, RuleList, list_name};
use crate::access::step_budget::StepBudget;
use crate::description::Description;
use crate::index::Lifetimes;
use crate::sentence::say;

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Holder {
    kind: ListKind,
    id: String,
    is_outgoing: bool,
}

pub(super) fn compare<'r>(
    rows: &[Row<'r>],
    objects: &Lifetimes,
    budget: &StepBudget,
    report: &mut dyn FnMut(Comparison<'r>),
) {
    let mut ledger = Ledger::new();
    let mut revoked = BTreeSet::new();

    for row in rows {
        let Some(kind) = ListKind::of_list(row.kind) else { continue };
        for attribute in ListKind::BLOCKS.into_iter().filter(|name| row.updates(name)) {
            let id = row.before.get("id").text().unwrap_or(row.address).to_owned();
            let holder = Holder { kind, id, is_outgoing: attribute == "egress" };
            let rules = |side: &Value<'_>| kind.parse_blocks(&holder.id, side.get(attribute));
            ledger.add(row, row.place(Some(attribute)), |_| Some(vec![holder.clone()]), |side, _| rules(side));

            let [old, new] = [&row.before, &row.after].map(|side| BTreeSet::from_iter(rules(side).unwrap_or_default()));
            revoked.extend(old.difference(&new).map(|rule| (holder.clone(), rule.clone())));
        }
    }

    for row in rows {
        let Some(kind) = ListKind::of_rule(row.kind) else { continue };
        let holder = |side: &Value<'_>| {
            let id = side.get(kind.link());
            if id.is_unseen() {
                return None;
            }
            Some(Holder {
                kind,
                id: id.text().unwrap_or_default().to_owned(),
                is_outgoing: is_outgoing(row.kind, side)?,
            })
        };
        ledger.add(
            row,
            row.place(None),
            |side| Some(vec![holder(side)?]),
            |side, is_after| {
                let holder = holder(side)?;
                let mut rules = kind.parse_in(&holder.id, side)?;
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

        let whole = RuleList {
            before,
            after,
            name: &Text::default(),
            is_outgoing: self.is_outgoing,
            is_acl: self.kind == ListKind::Acl,
        };
        let moves = match self.kind {
            // Better words must not use up the steps on which findings depend.
            ListKind::Group if !self.id.is_empty() => moved_ports::headlines(&whole, &self.id, &budget.another()),
            _ => BTreeMap::new(),
        };

        let comparisons = changes.iter().map(|(place, [old, new])| {
            let noun = match self.kind {
                ListKind::Group => "security group",
                ListKind::Acl => "network ACL",
                ListKind::Routes => "route table",
            };
            let name = list_name(noun, &self.id, place.attribute.is_some());
            let list = RuleList { name: &name, ..whole };

            let mut lost = Vec::from_iter(old.iter().filter(is_lost).filter_map(|rule| match self.kind {
                ListKind::Routes => budget.spend_many(after.len()).then(|| lost_route(rule, after, &name)),
                _ => {
                    let mut closing = list.closing(rule, budget)?;
                    moves.get(rule).into_iter().for_each(|words| closing.text.reword(words.clone()));
                    Some(closing)
                }
            }));
            lost.extend(new.iter().filter(|rule| !rule.allows).filter_map(|rule| list.denial(rule, budget)));

            let is_named = |rule: &Rule| !matches!(rule.peer, Peer::Unseen { .. });
            // A rule with an unlisted kind of peer is read as none.
            let is_repeated = !self.id.is_empty()
                && !new.is_empty()
                && new.iter().all(|rule| is_named(rule) && had.covers(rule, budget));
            let mut gained = new.iter().filter(|rule| !moves.is_empty() && !old.contains(rule));
            let moved = match (gained.next(), gained.next()) {
                (Some(only), None) => moves.get(only).cloned(),
                _ => None,
            };
            Comparison { moved, ..Comparison::new(*place, lost, old.iter().all(|rule| rule.allows), is_repeated) }
        });
        comparisons.collect()
    }
}

fn lost_route(route: &Rule, remaining: &[Rule], table: &Text) -> Description {
    let target = |route: &Rule| match &route.traffic.protocol {
        Protocol::Via(kind, Peer::Named(id)) => (*kind, Text::name(id)),
        Protocol::Via(kind, _) => (*kind, "a target that is unknown or redacted".into()),
        _ => Default::default(),
    };
    let (destination, (kind, old)) = (network::in_words(&route.peer), target(route));

    let Some((new_kind, new)) = remaining.iter().find(|other| other.peer == route.peer).map(target) else {
        return Description::loss(say!(
            "route-lost",
            "{table} loses its route to {destination}~, through {old}",
            table,
            destination,
            old
        ));
    };
    let description = Description::loss(say!(
        "rerouted",
        "{table} reroutes {destination}~: {old} → {new}",
        table,
        destination,
        new,
        old
    ));
    // One NAT gateway is as good as another, once the open connections have been made again.
    if new_kind == kind && kind == "nat_gateway_id" { description.with_severity(Severity::Medium) } else { description }
}

//! Judges whether the security groups let a load balancer reach a target. A prefix list may contain either of them, and so may an address range
//! unless the subnets are known.

use std::cell::OnceCell;

use plangate_base::hashing::HashMap;
use plangate_catalog::need::Need;
use plangate_findings::Parties;
use plangate_plan::clauses::values::{values_at, with_holes};
use plangate_plan::clauses::{Subject as _, any};
use plangate_plan::network::{self, AddressRange, ListKind, Peer, Protocol, Rule};
use plangate_plan::value::Value;

use super::Demand;
use crate::breakage::clauses::Scope;
use crate::workspace::{Named, Object, RuleLists, Side, Workspace};

const BALANCER: &str = "aws_lb";
const LISTENER: &str = "aws_lb_listener";
const LISTENER_RULE: &str = "aws_lb_listener_rule";
const TARGET_GROUP: &str = "aws_lb_target_group";

pub(super) struct Traffic<'w, 'm, 'd> {
    workspace: &'w Workspace<'m, 'd>,
    side: Side,
    /// By the address of a target group: each load balancer that forwards to it, and the listener or rule that does.
    balancers: OnceCell<HashMap<&'m str, Vec<[&'w Object<'m, 'd>; 2]>>>,
    groups: RuleLists<'w, 'm, 'd>,
}

/// The security groups of one end.
struct End<'w, 'm, 'd> {
    ids: Vec<Value<'m>>,
    groups: Vec<Named<'w, 'm, 'd>>,
    /// Those of all its subnets. Empty if one is not known.
    ranges: Vec<AddressRange>,
}

pub(super) fn matters(kind: &str) -> bool {
    [BALANCER, LISTENER, LISTENER_RULE, TARGET_GROUP].contains(&kind)
}

impl<'w, 'm, 'd> End<'w, 'm, 'd> {
    fn only(&self) -> Option<&'w Object<'m, 'd>> {
        if self.groups.len() == 1 { self.groups.first()?.managed() } else { None }
    }

    fn is_managed(&self) -> bool {
        !self.groups.is_empty() && self.groups.iter().all(|group| group.managed().is_some())
    }

    fn in_words(&self) -> String {
        let name = |(id, group): (&Value<'_>, &Named<'_, '_, '_>)| {
            group.managed().map_or(id.to_json(), |own| own.address().to_owned())
        };
        Vec::from_iter(self.ids.iter().zip(&self.groups).map(name)).join(" ")
    }
}

impl<'w, 'm, 'd> Traffic<'w, 'm, 'd> {
    pub(super) const fn new(workspace: &'w Workspace<'m, 'd>, side: Side) -> Self {
        Self { workspace, side, balancers: OnceCell::new(), groups: RuleLists::new(workspace, ListKind::Group) }
    }

    pub(super) fn demands(
        &self,
        scope: Scope<'_, 'w, 'm, 'd>,
        need: &Need,
        target_group: &Value<'m>,
    ) -> Vec<Demand<'w, 'm, 'd>> {
        let Self { workspace, side, .. } = *self;
        let mut ports = need.ports.iter().flat_map(|path| scope.values(path));
        let Some(port) = ports.find(|port| port.word() != Some("0")).and_then(|port| port.word()?.parse().ok()) else {
            return Vec::new();
        };
        let target = self.end(need.groups.iter().flat_map(|path| scope.values(path)).collect());
        let group = workspace.find(TARGET_GROUP, target_group, side).managed();
        let protocol = group.and_then(|group| workspace.values(group, side).field("protocol"));
        // Other protocols belong to other kinds of load balancers.
        let is_other = |protocol: &Value<'_>| match protocol.text() {
            Some(name) => !name.starts_with("HTTP") && !["TCP", "TLS"].contains(&name),
            None => protocol.has_gap(),
        };
        if protocol.is_some_and(is_other) {
            return Vec::new();
        }

        let demand = |own: &End<'w, 'm, 'd>,
                      peer: Option<&End<'w, 'm, 'd>>,
                      is_outgoing: bool,
                      route: &[&'w Object<'m, 'd>]| {
            let mut involved = Vec::new();
            let is_met = self.admits(own, if is_outgoing { "egress" } else { "ingress" }, port, peer, &mut involved);
            involved.extend(route.iter().chain(&group));
            let parties = Parties {
                what: route.first().map(|balancer| workspace.displayed(balancer)),
                by: own.only().map(|group| workspace.displayed(group)),
                port: Some(port),
                action: usize::from(is_outgoing),
                is_open: !peer.is_some_and(End::is_managed),
                ..Parties::default()
            };
            let key = [own.in_words(), format!("{is_outgoing} {port}"), peer.map(End::in_words).unwrap_or_default()];
            Demand { key, is_met, parties, involved }
        };

        let routes = group.and_then(|group| self.balancers().get(group.address())).map_or(&[][..], Vec::as_slice);
        let mut demands = Vec::from_iter(routes.is_empty().then(|| demand(&target, None, false, &[])));
        for route @ [balancer, _] in routes {
            let balancer = self.end_of_balancer(balancer);
            let peer = Some(&balancer).filter(|end| !end.ids.is_empty());
            demands.push(demand(&target, peer, false, route));
            demands.extend(peer.map(|own| demand(own, Some(&target), true, route)));
        }
        demands
    }

    fn end(&self, ids: Vec<Value<'m>>) -> End<'w, 'm, 'd> {
        End { groups: ids.iter().map(|id| self.groups.find(id, self.side)).collect(), ids, ranges: Vec::new() }
    }

    fn end_of_balancer(&self, balancer: &Object<'m, 'd>) -> End<'w, 'm, 'd> {
        let Self { workspace, side, .. } = *self;
        let listed = |attribute: &str| values_at(workspace.values(balancer, side), &[attribute.to_owned()]);
        let range = |id: &Value<'m>| {
            let subnet = workspace.find("aws_subnet", id, side).managed()?;
            AddressRange::parse(workspace.values(subnet, side).get("cidr_block").text()?)
        };
        let ranges: Option<_> = listed("subnets").iter().map(range).collect();
        End { ranges: ranges.unwrap_or_default(), ..self.end(listed("security_groups")) }
    }

    /// Whether a group of `own` has a rule for the port and the `peer`, which can be anybody.
    fn admits(
        &self,
        own: &End<'w, 'm, 'd>,
        attribute: &'static str,
        port: u16,
        peer: Option<&End<'w, 'm, 'd>>,
        granted_by: &mut Vec<&'w Object<'m, 'd>>,
    ) -> Option<bool> {
        let mut answers = Vec::new();
        if own.groups.is_empty() || self.groups.has_unclear_rule(self.side) {
            answers.push(None);
        }

        for group in own.groups.iter().map(|group| group.managed()) {
            let Some(group) = group else {
                answers.push(None);
                continue;
            };
            for (source, rules) in self.groups.rules_of(group, attribute, self.side) {
                let answer = rules.and_then(|rules| any(rules.iter().map(|rule| self.fits(rule, group, port, peer))));
                granted_by.extend((answer == Some(true)).then_some(source));
                answers.push(answer);
            }
        }
        any(answers.into_iter())
    }

    fn fits(&self, rule: &Rule, group: &'w Object<'m, 'd>, port: u16, peer: Option<&End<'w, 'm, 'd>>) -> Option<bool> {
        if !rule.traffic.overlaps(&network::Traffic { protocol: Protocol::Tcp, ports: (port.into(), port.into()) }) {
            return Some(false);
        }
        let Some(peer) = peer else { return Some(true) };
        let (name, named) = match &rule.peer {
            Peer::Addresses(range) => {
                return Some(peer.ranges.is_empty() || peer.ranges.iter().any(|own| own.may_meet(range)));
            }
            Peer::Named(name) if name.starts_with("pl-") || name.contains("prefix_list") => return Some(true),
            Peer::Named(name) => (name.as_str(), self.groups.find(&with_holes(name), self.side)),
            Peer::Itself => ("self", Named::Managed(group)),
            Peer::Unseen { .. } => ("", Named::Unclear),
        };
        any(peer.ids.iter().zip(&peer.groups).map(|(other_id, other)| match (named, other) {
            (Named::Managed(one), Named::Managed(other)) => Some(one.address() == other.address()),
            (Named::Unclear, _) | (_, Named::Unclear) => None,
            _ => (!other_id.is_unseen()).then(|| name.rsplit('/').next() == other_id.text_with_holes()),
        }))
    }

    fn balancers(&self) -> &HashMap<&'m str, Vec<[&'w Object<'m, 'd>; 2]>> {
        let Self { workspace, side, .. } = *self;
        let at = |object, path: &str| {
            values_at(workspace.values(object, side), &Vec::from_iter(path.split('.').map(str::to_owned)))
        };
        let follow = |object, path: &str, kind: &str| workspace.find(kind, at(object, path).first()?, side).managed();

        self.balancers.get_or_init(|| {
            let mut all = HashMap::<_, Vec<[&Object<'_, '_>; 2]>>::default();
            for (kind, action) in [(LISTENER, "default_action"), (LISTENER_RULE, "action")] {
                for forwarder in workspace.existing(kind, side) {
                    let listener =
                        if kind == LISTENER { Some(forwarder) } else { follow(forwarder, "listener_arn", LISTENER) };
                    let Some(balancer) = listener.and_then(|one| follow(one, "load_balancer_arn", BALANCER)) else {
                        continue;
                    };
                    let arns = ["target_group_arn", "forward.target_group.arn"]
                        .map(|path| at(forwarder, &format!("{action}.{path}")));
                    for group in
                        arns.concat().iter().filter_map(|arn| workspace.find(TARGET_GROUP, arn, side).managed())
                    {
                        let routes = all.entry(group.address()).or_default();
                        if routes.iter().all(|[known, _]| known.address() != balancer.address()) {
                            routes.push([balancer, forwarder]);
                        }
                    }
                }
            }
            all
        })
    }
}

//! The rules of a security group in few words: "adds ingress from `lb` on port 3000".

use std::collections::{HashMap, HashSet};

use plangate_plan::value::Value;

use super::changes::{Changed, Changes};
use super::edit::{Edit, Edits, Priority};
use super::values::{elements, short, sides, visible};
use crate::nouns;

pub(super) const VERBS: [&str; 2] = ["adds ", "removes "];
const LISTS: [&str; 2] = ["ingress", "egress"];
const PEERS: [&str; 10] = [
    "cidr_blocks",
    "cidr_ipv4",
    "cidr_ipv6",
    "ipv6_cidr_blocks",
    "prefix_list_id",
    "prefix_list_ids",
    "security_groups",
    "self",
    "referenced_security_group_id",
    "source_security_group_id",
];

/// Whom one rule is for.
#[derive(PartialEq, Eq, Hash)]
struct Route {
    is_outgoing: bool,
    peer: String,
    /// What stands before the ports, or instead of them.
    protocol: &'static str,
}

/// The first and the last.
type Ports = (u16, u16);
type Flow = (Route, Option<Ports>);

/// Whether an attribute is one that [`edits`] reports.
pub(super) fn covers(attribute: &str) -> bool {
    LISTS
        .into_iter()
        .chain(PEERS)
        .chain(["from_port", "to_port", "protocol", "ip_protocol"])
        .any(|one| one == attribute)
}

/// Compares the rules of a group, or a separate rule. `None` for other types, if a rule cannot be read, and if no traffic changes.
pub(super) fn edits(changed: Changed<'_>, changes: &Changes<'_>, [adds, removes]: [&str; 2]) -> Option<Vec<Edit>> {
    if !changed.entry.kind.starts_with("aws_") || !changed.entry.kind.contains("security_group") {
        return None;
    }
    let [old, new] = sides(&changed.shown.attributes).map(|side| flows(&side.unwrap_or(Value::Null), changed, changes));
    let (old, new) = (old?, new?);

    let mut edits = Vec::new();
    for (verb, side, other) in [(adds, &new, &old), (removes, &old, &new)] {
        let mut kept = HashMap::<&Route, Vec<Ports>>::new();
        other.iter().for_each(|(route, ports)| kept.entry(route).or_default().extend(ports));
        kept.values_mut().for_each(|all| all.sort_unstable());

        for (route @ Route { is_outgoing, peer, protocol }, ports) in side {
            let items = match (ports, kept.get(route)) {
                (None, Some(_)) => Vec::new(),
                (None, None) => vec![(*protocol).to_owned()],
                (Some(ports), kept) => without(*ports, kept.map_or(&[], Vec::as_slice))
                    .into_iter()
                    .map(|ports| in_words(protocol, ports))
                    .collect(),
            };
            let start = format!("{verb}{} {peer} on", if *is_outgoing { "egress to" } else { "ingress from" });
            edits.extend(items.into_iter().map(|item| Edit::Item { start: start.clone(), item, end: String::new() }));
        }
    }
    Some(edits).filter(|edits| !edits.is_empty())
}

/// Drops the traffic that one rule of a group loses and another gains, as all do after an entry in the middle of a list.
pub(super) fn fold_moves(edits: &mut Edits) {
    let traffic = |edit: &Edit, verb: &str| {
        let Edit::Item { start, item, .. } = edit else { return None };
        let route = start.strip_prefix(verb).filter(|route| LISTS.iter().any(|list| route.starts_with(list)))?;
        Some((route.to_owned(), item.clone()))
    };
    let [added, removed] =
        VERBS.map(|verb| edits.iter().filter_map(|(_, edit)| traffic(edit, verb)).collect::<HashSet<_>>());
    if added.is_disjoint(&removed) {
        return;
    }
    let is_moved = |one: &(String, String)| added.contains(one) && removed.contains(one);
    edits.retain(|(_, edit)| !VERBS.iter().any(|verb| traffic(edit, verb).as_ref().is_some_and(is_moved)));
    edits.push((Priority::Normal, Edit::Other("moves existing rules between resources".to_owned())));
}

fn flows(resource: &Value<'_>, changed: Changed<'_>, changes: &Changes<'_>) -> Option<Vec<Flow>> {
    let mut rules = Vec::new();
    if changed.entry.kind.ends_with("_rule") && !resource.is_empty() {
        let is_outgoing = match resource.field("type") {
            Some(direction) => visible(direction)? == "egress",
            None => changed.entry.kind.contains("egress"),
        };
        rules.push((is_outgoing, resource));
    }
    // The provider computes the lists that a new group leaves out.
    for list in LISTS.into_iter().filter(|list| !changed.entry.is_created || *resource.get(list) != Value::Unknown) {
        rules.extend(elements(resource.get(list)).iter().map(|rule| (list == "egress", rule)));
    }

    let mut flows = Vec::new();
    for (is_outgoing, rule) in rules {
        let (protocol, ports) = ports(rule)?;
        flows.extend(
            peers(rule, changed, changes)?.into_iter().map(|peer| (Route { is_outgoing, peer, protocol }, ports)),
        );
    }
    Some(flows)
}

fn peers(rule: &Value<'_>, changed: Changed<'_>, changes: &Changes<'_>) -> Option<Vec<String>> {
    let mut peers = Vec::new();
    for (name, peer) in PEERS.into_iter().flat_map(|name| elements(rule.get(name)).iter().map(move |peer| (name, peer)))
    {
        match visible(peer) {
            Some("false") => {}
            Some("true") => peers.push("itself".to_owned()),
            Some("0.0.0.0/0") => peers.push("the internet".to_owned()),
            Some(_) => peers.push(short(peer, changes.directory)?),
            // The provider computes the group of a rule that names another peer.
            None if name == "source_security_group_id" && !peers.is_empty() => {}
            None => {
                let attribute =
                    changed.planned.attributes.iter().find(|one| one.path == name && name.ends_with("_id"))?;
                let [group] = changes.sources(changed.entry, attribute)[..] else { return None };
                peers.push(nouns::name(group, changes.directory));
            }
        }
    }
    Some(peers).filter(|peers| !peers.is_empty())
}

fn ports(rule: &Value<'_>) -> Option<(&'static str, Option<Ports>)> {
    let protocol =
        match visible(rule.field("ip_protocol").unwrap_or_else(|| rule.get("protocol")))?.to_ascii_lowercase().as_str()
        {
            "-1" | "all" => return Some(("all ports", None)),
            "icmp" | "1" => return Some(("ICMP", None)),
            "icmpv6" | "58" => return Some(("ICMPv6", None)),
            "tcp" | "6" => "",
            "udp" | "17" => "UDP ",
            _ => return None,
        };
    let [first, last] = ["from_port", "to_port"].map(|name| visible(rule.get(name))?.parse::<u16>().ok());
    Some((protocol, Some((first?, last?))))
}

/// What the sorted `others` leave of some ports. A narrower range is then only a removal.
fn without((mut first, last): Ports, others: &[Ports]) -> Vec<Ports> {
    let mut left = Vec::new();
    for &(start, end) in others.iter().take_while(|(start, _)| *start <= last) {
        left.extend((start > first).then(|| (first, start - 1)));
        if end >= last {
            return left;
        }
        first = first.max(end + 1);
    }
    left.push((first, last));
    left
}

fn in_words(protocol: &str, (first, last): Ports) -> String {
    if first == last { format!("{protocol}port {first}") } else { format!("{protocol}ports {first}-{last}") }
}

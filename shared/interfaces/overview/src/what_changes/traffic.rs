//! The rules of a security group in few words: "adds ingress from `lb` on port 3000".

use plangate_base::hashing::{HashMap, HashSet};
use plangate_findings::code;
use plangate_plan::network::{ListKind, Peer, Protocol, Traffic, is_outgoing, is_rule_attribute};
use plangate_plan::value::Value;

use super::changes::{Changed, Changes};
use super::edit::{Edit, Edits, Flow, Priority};
use super::values::{elements, short, sides};
use crate::nouns;

pub(super) const VERBS: [&str; 2] = ["adds ", "removes "];
const LISTS: [&str; 2] = ["ingress", "egress"];

/// The first and the last.
type Ports = (u32, u32);

/// Whether an attribute is one that [`edits`] reports.
pub(super) fn covers(attribute: &str) -> bool {
    LISTS.contains(&attribute) || is_rule_attribute(attribute)
}

/// Compares the rules of a group, or a separate rule. `None` for other types, if a rule cannot be read, and if no traffic changes.
pub(super) fn edits(changed: Changed<'_>, changes: &Changes<'_>, [adds, removes]: [&str; 2]) -> Option<Vec<Edit>> {
    if ListKind::of(&changed.entry.kind) != Some(ListKind::Group) {
        return None;
    }
    let [old, new] = sides(&changed.shown.attributes).map(|side| flows(&side.unwrap_or(Value::Null), changed, changes));
    let (old, new) = (old?, new?);

    let mut edits = Vec::new();
    for (verb, is_added, side, other) in [(adds, true, &new, &old), (removes, false, &old, &new)] {
        let mut kept = HashMap::<_, Vec<Ports>>::default();
        for Flow { is_outgoing, peer, traffic } in other {
            kept.entry((is_outgoing, peer, &traffic.protocol)).or_default().push(traffic.ports);
        }
        kept.values_mut().for_each(|all| all.sort_unstable());

        for flow @ Flow { is_outgoing, peer, traffic } in side {
            let start = format!("{verb}{} {peer} on", if *is_outgoing { "egress to" } else { "ingress from" });
            let meets_all_protocols = kept.contains_key(&(is_outgoing, peer, &Protocol::All));
            let left = match kept.get(&(is_outgoing, peer, &traffic.protocol)) {
                // The words do not tell types of messages apart, and the changed attributes do.
                Some(_) if traffic.protocol.is_icmp() => Vec::new(),
                Some(kept) => without(traffic.ports, kept),
                None => vec![traffic.ports],
            };
            for ports in left {
                let traffic = Traffic { protocol: traffic.protocol.clone(), ports };
                // Otherwise the rule for all protocols would read the same.
                let is_ambiguous = meets_all_protocols && traffic == Traffic::all_of(Protocol::Tcp);
                let item = if is_ambiguous { "all TCP ports".to_owned() } else { traffic.to_string() };
                edits.push(Edit::Traffic {
                    start: start.clone(),
                    item,
                    is_added,
                    flow: Flow { traffic, ..flow.clone() },
                });
            }
        }
    }
    Some(edits).filter(|edits| !edits.is_empty())
}

/// Drops the traffic that one rule of a group loses and another gains, as all do after an entry in the middle of a list.
pub(super) fn fold_moves(edits: &mut Edits) {
    let (mut added, mut removed) = (HashSet::default(), HashSet::default());
    for (_, edit) in &*edits {
        if let Edit::Traffic { is_added, flow, .. } = edit {
            if *is_added { &mut added } else { &mut removed }.insert(flow.clone());
        }
    }
    if added.is_disjoint(&removed) {
        return;
    }
    edits.retain(
        |(_, edit)| !matches!(edit, Edit::Traffic { flow, .. } if added.contains(flow) && removed.contains(flow)),
    );
    edits.push((Priority::Normal, Edit::Other("moves existing rules between resources".to_owned())));
}

fn flows(resource: &Value<'_>, changed: Changed<'_>, changes: &Changes<'_>) -> Option<Vec<Flow>> {
    let kind = &changed.entry.kind;
    let mut blocks = Vec::new();
    if ListKind::of_rule(kind).is_some() && !resource.is_empty() {
        blocks.push((is_outgoing(kind, resource)?, resource));
    }
    // The provider computes the lists that a new group leaves out.
    for list in LISTS.into_iter().filter(|list| !changed.entry.is_created || *resource.get(list) != Value::Unknown) {
        blocks.extend(elements(resource.get(list)).iter().map(|block| (list == "egress", block)));
    }

    let mut flows = Vec::new();
    for (is_outgoing, block) in blocks {
        let start = flows.len();
        for rule in ListKind::Group.parse(block)? {
            // The provider also computes the group of a rule for a prefix list.
            let may_be_computed = matches!(rule.peer, Peer::Unseen { attribute: "source_security_group_id", .. });
            match peer_in_words(&rule.peer, changed, changes) {
                Some(peer) => flows.push(Flow { is_outgoing, peer, traffic: rule.traffic }),
                None if may_be_computed => {}
                None => return None,
            }
        }
        if flows.len() == start {
            return None;
        }
    }
    Some(flows)
}

fn peer_in_words(peer: &Peer, changed: Changed<'_>, changes: &Changes<'_>) -> Option<String> {
    match peer {
        Peer::Addresses(range) if range.is_everything() && !range.v6 => Some("the internet".to_owned()),
        Peer::Addresses(range) => Some(code(&range.to_string())),
        Peer::Named(id) => short(&Value::String(id.into()), changes.directory),
        Peer::Itself => Some("itself".to_owned()),
        Peer::Unseen { attribute, .. } => {
            let attribute = changed.planned.attributes.iter().find(|one| one.path == *attribute)?;
            let [group] = changes.sources(changed.entry, attribute)[..] else { return None };
            Some(nouns::name(group, changes.directory))
        }
    }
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

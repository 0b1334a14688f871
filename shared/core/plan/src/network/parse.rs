//! Parses an inline block or a separate rule. What is unknown, redacted or invalid is never guessed.

use crate::network::lists::ListKind;
use crate::network::range::AddressRange;
use crate::network::rule::{Peer, Protocol, Rule, Traffic};
use crate::value::Value;

/// Filled in by the provider if a rule names another peer.
const SOURCE_GROUP: &str = "source_security_group_id";

#[derive(Clone, Copy)]
enum PeerForm {
    Ipv4,
    Ipv6,
    Id,
    Flag,
}

/// The attributes with peers, in all forms of a rule. The names of lists are in the plural.
const PEERS: [(&str, PeerForm); 12] = [
    ("cidr_block", PeerForm::Ipv4),
    ("cidr_blocks", PeerForm::Ipv4),
    ("cidr_ipv4", PeerForm::Ipv4),
    ("cidr_ipv6", PeerForm::Ipv6),
    ("ipv6_cidr_block", PeerForm::Ipv6),
    ("ipv6_cidr_blocks", PeerForm::Ipv6),
    ("prefix_list_id", PeerForm::Id),
    ("prefix_list_ids", PeerForm::Id),
    ("referenced_security_group_id", PeerForm::Id),
    ("security_groups", PeerForm::Id),
    (SOURCE_GROUP, PeerForm::Id),
    ("self", PeerForm::Flag),
];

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

/// The peers of a block, as far as they can be read.
pub struct Peers {
    pub found: Vec<Peer>,
    /// False if there may be others.
    pub is_complete: bool,
}

impl Peers {
    pub fn parse(block: &Value<'_>) -> Self {
        let mut peers = Self { found: Vec::new(), is_complete: true };
        for (attribute, form) in PEERS {
            let value = block.get(attribute);
            let is_computed = attribute == SOURCE_GROUP && value.is_unseen() && excludes_source_group(block);
            if value.is_empty() || *value == Value::Bool(false) || is_computed {
                continue;
            }
            if attribute.ends_with('s') != matches!(value, Value::Array(_)) {
                peers.is_complete = false;
                continue;
            }
            for item in value.as_list() {
                match peer(attribute, form, item) {
                    Some(peer) => peers.found.push(peer),
                    None => peers.is_complete = false,
                }
            }
        }
        peers
    }
}

impl ListKind {
    /// Parses a block into one rule for each peer. `None` unless all of it can be read.
    pub fn parse(self, block: &Value<'_>) -> Option<Vec<Rule>> {
        let (order, allows) = match self {
            Self::Group => (0, true),
            Self::Acl => order_and_action(block)?,
            Self::Routes => return Some(vec![route(block)?]),
        };
        let traffic = self.parse_traffic(block)?;
        let peers = Peers::parse(block);
        if !peers.is_complete {
            return None;
        }
        Some(peers.found.into_iter().map(|peer| Rule { order, allows, traffic: traffic.clone(), peer }).collect())
    }

    /// The same for a block of the list `id`, which a rule can also name by that id.
    pub fn parse_in(self, id: &str, block: &Value<'_>) -> Option<Vec<Rule>> {
        let mut rules = self.parse(block)?;
        for rule in rules.iter_mut().filter(|rule| matches!(&rule.peer, Peer::Named(name) if name == id)) {
            rule.peer = Peer::Itself;
        }
        Some(rules)
    }

    /// The same for all blocks in an attribute of that list.
    pub fn parse_blocks(self, id: &str, blocks: &Value<'_>) -> Option<Vec<Rule>> {
        let mut rules = Vec::new();
        for block in blocks.as_list() {
            rules.extend(self.parse_in(id, block)?);
        }
        Some(rules)
    }

    /// Parses only the protocol and the ports of a block.
    pub fn parse_traffic(self, block: &Value<'_>) -> Option<Traffic> {
        let protocol = Protocol::parse(either(block, "ip_protocol", "protocol").scalar()?)?;
        if !protocol.has_ports() && !protocol.is_icmp() {
            return Some(Traffic::all_of(protocol));
        }

        let is_acl = self == Self::Acl;
        let number = |name| match block.get(name) {
            Value::Number(digits) => digits.parse().ok(),
            // What the provider sends for a number that is not set.
            unset if unset.is_empty() => Some(if is_acl { 0 } else { -1 }),
            _ => None,
        };
        let (from, to) =
            if is_acl && protocol.is_icmp() { ("icmp_type", "icmp_code") } else { ("from_port", "to_port") };
        Traffic::new(protocol, number(from)?, number(to)?)
    }
}

/// Whether an attribute of a separate rule has its protocol, its ports or a peer.
pub fn is_rule_attribute(name: &str) -> bool {
    matches!(name, "from_port" | "ip_protocol" | "protocol" | "to_port") || PEERS.iter().any(|(peer, _)| *peer == name)
}

/// Whether an `aws_security_group_rule` has a peer beside which the provider refuses a source group.
pub fn excludes_source_group(rule: &Value<'_>) -> bool {
    ["cidr_blocks", "ipv6_cidr_blocks", "self"].iter().any(|name| !rule.get(name).is_zero())
}

/// The value of an attribute that has two names.
fn either<'v, 'd>(block: &'v Value<'d>, one: &str, other: &str) -> &'v Value<'d> {
    if block.get(one).is_empty() { block.get(other) } else { block.get(one) }
}

fn peer(attribute: &'static str, form: PeerForm, value: &Value<'_>) -> Option<Peer> {
    match (form, value) {
        (PeerForm::Flag, Value::Bool(true)) => Some(Peer::Itself),
        (PeerForm::Flag, _) => None,
        (PeerForm::Id, Value::Unknown) => Some(Peer::Unseen { attribute, identity: None }),
        (PeerForm::Id, Value::Redacted(identity)) => Some(Peer::Unseen { attribute, identity: Some(identity.clone()) }),
        (PeerForm::Id, _) => Some(Peer::Named(value.text_with_holes()?.to_owned())),
        (PeerForm::Ipv4, _) => AddressRange::parse(value.text()?).filter(|range| !range.v6).map(Peer::Addresses),
        (PeerForm::Ipv6, _) => AddressRange::parse(value.text()?).filter(|range| range.v6).map(Peer::Addresses),
    }
}

fn order_and_action(block: &Value<'_>) -> Option<(u64, bool)> {
    let order = either(block, "rule_no", "rule_number").scalar()?.parse().ok()?;
    match either(block, "action", "rule_action").text()?.to_ascii_lowercase().as_str() {
        "allow" => Some((order, true)),
        "deny" => Some((order, false)),
        _ => None,
    }
}

fn route(block: &Value<'_>) -> Option<Rule> {
    let first_set = |names: &[&'static str]| names.iter().copied().find(|name| !block.get(name).is_empty());
    let destination = block.get(first_set(&DESTINATIONS)?).text_with_holes()?;
    let attribute = first_set(&TARGETS)?;

    let target = peer(attribute, PeerForm::Id, block.get(attribute))?;
    let peer = AddressRange::parse(destination).map_or_else(|| Peer::Named(destination.to_owned()), Peer::Addresses);
    Some(Rule::allowing(Traffic::all_of(Protocol::Via(attribute, target)), peer))
}

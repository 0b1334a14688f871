//! Parses network rules from the attributes of the AWS provider. Each function returns `None` if it does not understand
//! an attribute.

use plangate_plan::value::Value;

use crate::access::diff::is_unset;
use crate::access::network::range::AddressRange;
use crate::access::network::rules::{Peer, Protocol, Rule};

/// A whole number.
fn number(block: &Value<'_>, name: &str) -> Option<i64> {
    match block.field(name) {
        Some(Value::Number(digits)) => digits.parse().ok(),
        _ => None,
    }
}

/// A whole number, or `default` if the attribute is not set.
fn number_or(block: &Value<'_>, name: &str, default: i64) -> Option<i64> {
    if is_unset(block.field(name)) { Some(default) } else { number(block, name) }
}

/// The elements of a list. Empty if the attribute is not set.
fn list<'v, 'd>(block: &'v Value<'d>, name: &str) -> Option<&'v [Value<'d>]> {
    match block.get(name) {
        Value::Null => Some(&[]),
        Value::Array(items) => Some(items),
        _ => None,
    }
}

/// A string. The inner value is `None` if the attribute is not set.
fn text<'v>(block: &'v Value<'_>, name: &str) -> Option<Option<&'v str>> {
    match block.field(name) {
        None | Some(Value::Null) => Some(None),
        Some(Value::String(text)) => Some(Some(text.as_ref()).filter(|text| !text.is_empty())),
        Some(_) => None,
    }
}

/// An address range, which must be of IPv6 if `v6` is set and of IPv4 otherwise.
fn range(text: &str, v6: bool) -> Option<Peer> {
    AddressRange::parse(text).filter(|range| range.is_v6() == v6).map(Peer::Addresses)
}

fn allow((protocol, ports): (Protocol, (u32, u32)), peers: Vec<Peer>) -> Vec<Rule> {
    let rule = |peer| Rule { order: 0, allows: true, protocol: protocol.clone(), ports, peer };
    peers.into_iter().map(rule).collect()
}

/// Parses a block `ingress` or `egress` of a security group, or an `aws_security_group_rule`. The latter names its group
/// in another attribute.
pub(in crate::access) fn group_rules(block: &Value<'_>) -> Option<Vec<Rule>> {
    let mut peers = Vec::new();
    for cidr in list(block, "cidr_blocks")? {
        peers.push(range(cidr.text()?, false)?);
    }
    for cidr in list(block, "ipv6_cidr_blocks")? {
        peers.push(range(cidr.text()?, true)?);
    }
    let listed = list(block, "prefix_list_ids")?.iter().chain(list(block, "security_groups")?);
    for id in listed.chain(block.get("source_security_group_id").as_list()) {
        peers.push(Peer::from_id(id)?);
    }
    match block.field("self") {
        Some(Value::Bool(true)) => peers.push(Peer::Named("self".to_owned())),
        None | Some(Value::Null | Value::Bool(false)) => {}
        Some(_) => return None,
    }
    let protocol = Protocol::parse(text(block, "protocol")??, number(block, "from_port")?, number(block, "to_port")?)?;
    Some(allow(protocol, peers))
}

/// Parses an `aws_vpc_security_group_ingress_rule` or an `aws_vpc_security_group_egress_rule`, which has one peer.
pub(in crate::access) fn single_rule(block: &Value<'_>) -> Option<Vec<Rule>> {
    let mut peers = Vec::new();
    if let Some(cidr) = text(block, "cidr_ipv4")? {
        peers.push(range(cidr, false)?);
    }
    if let Some(cidr) = text(block, "cidr_ipv6")? {
        peers.push(range(cidr, true)?);
    }
    for id in ["prefix_list_id", "referenced_security_group_id"].iter().flat_map(|name| block.get(name).as_list()) {
        peers.push(Peer::from_id(id)?);
    }
    // A rule for all protocols has no ports.
    let (from, to) = (number_or(block, "from_port", -1)?, number_or(block, "to_port", -1)?);
    Some(allow(Protocol::parse(text(block, "ip_protocol")??, from, to)?, peers))
}

/// Parses a block `ingress` or `egress` of a network ACL, or an `aws_network_acl_rule`. Two attributes have different
/// names there.
pub(in crate::access) fn acl_rules(block: &Value<'_>) -> Option<Vec<Rule>> {
    let either = |one, other| if is_unset(block.field(one)) { other } else { one };
    let order = u64::try_from(number(block, either("rule_no", "rule_number"))?).ok()?;
    let allows = match text(block, either("action", "rule_action"))??.to_ascii_lowercase().as_str() {
        "allow" => true,
        "deny" => false,
        _ => return None,
    };
    let name = text(block, "protocol")??;
    let icmp = matches!(name.to_ascii_lowercase().as_str(), "icmp" | "1" | "icmpv6" | "58");
    let (from, to) = if icmp { ("icmp_type", "icmp_code") } else { ("from_port", "to_port") };
    // The provider uses zero for a port, type or code that is not set.
    let (protocol, ports) = Protocol::parse(name, number_or(block, from, 0)?, number_or(block, to, 0)?)?;
    let mut peers = Vec::new();
    if let Some(cidr) = text(block, "cidr_block")? {
        peers.push(range(cidr, false)?);
    }
    if let Some(cidr) = text(block, "ipv6_cidr_block")? {
        peers.push(range(cidr, true)?);
    }
    let rule = |peer| Rule { order, allows, protocol: protocol.clone(), ports, peer };
    Some(peers.into_iter().map(rule).collect())
}

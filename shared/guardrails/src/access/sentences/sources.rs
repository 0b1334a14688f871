//! Says from where a network rule or a list of addresses admits traffic.

use plangate_findings::{Grade, code};
use plangate_plan::value::Value;

use crate::access::network::AddressRange;
use crate::access::sentences::wording::{named, visible};
use crate::description::Description;

/// Parts of the names of attributes that list admitted addresses, in any provider.
pub(in crate::access) const ADDRESS_LISTS: [&str; 10] = [
    "allow_list",
    "allowed_ip",
    "allowlist",
    "authorized_ip",
    "authorized_networks",
    "ip_range_filter",
    "ip_rule",
    "public_access_cidrs",
    "source_ranges",
    "whitelist",
];
/// The most pairs of port and source that get a sentence each.
const MAX_PAIRS: usize = 1000;

/// "Opens `what` to …". A source is a range, or a name such as a tag of Google or a service tag of Azure.
pub(super) fn opened(what: &str, source: &Value<'_>) -> Description {
    let to = |whom: &str, grade| Description::graded(format!("Opens {what} to {whom}"), [grade]);
    let text = visible(source).unwrap_or_default();
    match AddressRange::parse(text) {
        Some(range) if range.is_everything() => to("the internet", Grade::Public),
        Some(range) if range.is_private() => to(&range.to_string(), Grade::FurtherActions),
        Some(range) if range.is_vast() => to(&range.to_string(), Grade::Public),
        Some(range) => to(&range.to_string(), Grade::OtherAccount),
        None if ["*", "any", "internet"].contains(&&*text.to_lowercase()) => to("the internet", Grade::Public),
        None => Description::ungraded(format!("Opens {what} to {}", named(source, "source"))),
    }
}

/// One description for each port and source. There is none if they are too many.
pub(super) fn all_opened(ports: &[String], sources: &[&Value<'_>]) -> Option<Vec<Description>> {
    if ports.len().saturating_mul(sources.len()) > MAX_PAIRS {
        return None;
    }
    Some(ports.iter().flat_map(|port| sources.iter().map(move |source| opened(port, source))).collect())
}

/// "port 22", "UDP ports 1000-2000" or "all ports". No port means all.
pub(super) fn ports(protocol: &Value<'_>, port: &Value<'_>) -> String {
    let protocol = match visible(protocol).map(str::to_lowercase).as_deref() {
        None | Some("*" | "all" | "tcp" | "6") => "",
        Some("udp" | "17") => "UDP ",
        Some(other) => return format!("protocol {}", code(other)),
    };
    match visible(port) {
        _ if port.is_empty() => format!("all {protocol}ports"),
        Some("*" | "0-65535") => format!("all {protocol}ports"),
        Some(port) if port.bytes().all(|byte| byte.is_ascii_digit()) => format!("{protocol}port {port}"),
        _ => format!("{protocol}ports {}", named(port, "range")),
    }
}

/// The ranges that a list such as `authorized_networks` admits, at any depth of an attribute.
pub(super) fn admitted(name: &str, value: &Value<'_>) -> Vec<Description> {
    if ADDRESS_LISTS.iter().any(|part| name.contains(part)) {
        let ranges = value.leaves().into_iter().filter(|leaf| leaf.text().and_then(AddressRange::parse).is_some());
        return ranges.map(|range| opened("it", range).possibly(Grade::ALL)).collect();
    }
    let fields = value.as_list().iter().flat_map(Value::fields);
    fields.flat_map(|(name, field)| admitted(name, field)).collect()
}

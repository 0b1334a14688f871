//! Says from where a network rule or a list of addresses admits traffic.

use std::fmt;

use plangate_base::words::has_part;
use plangate_findings::{Grade, Text, ToText, text};
use plangate_plan::network::AddressRange;
use plangate_plan::value::Value;

use crate::access::network::is_web_port;
use crate::access::sentences::wording::{named, visible};
use crate::access::step_budget::StepBudget;
use crate::description::{Description, OBJECT};
use crate::sentence::Sentence;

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

/// The ports of a rule.
pub(super) struct Ports {
    /// "port 22", "UDP ports 1000-2000" or "all ports".
    words: Text,
    is_plural: bool,
    /// The number, if it is one TCP port.
    only: Option<u16>,
}

impl Ports {
    pub(super) fn of(&self, owner: &str) -> Self {
        Self { words: text!("{ports} of {owner}", ports = self.words, owner), ..*self }
    }
}

impl fmt::Display for Ports {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.words.fmt(f)
    }
}

impl ToText for Ports {
    fn append_to(&self, text: &mut Text) {
        text.append(&self.words);
    }
}

///  A source is a range, or a name such as a tag of Google or a service tag of Azure.
fn opened(ports: &Ports, source: &Value<'_>) -> Description {
    let Ports { words: what, is_plural, only: port } = ports;
    let verb = if *is_plural { "open" } else { "opens" };
    let opens = |whom: Text| {
        let words = if *is_plural {
            text!("{what} open to {whom}", what, whom)
        } else {
            text!("{what} opens|open to {whom}", what, whom)
        };
        Sentence::new("opens", &[what, &verb, &whom], words)
    };
    let to = |whom: &str, grade| {
        let opening = Description::graded(opens(whom.to_owned().into()), [grade]);
        if port.is_some_and(is_web_port) && grade != Grade::FurtherActions { opening.into_website() } else { opening }
    };
    let text = visible(source).unwrap_or_default();
    match AddressRange::parse(text) {
        Some(range) if range.is_everything() => to("the internet", Grade::Public),
        Some(range) if range.is_private() => to(&range.to_string(), Grade::FurtherActions),
        Some(range) if range.is_vast() => to(&range.to_string(), Grade::Public),
        Some(range) => to(&range.to_string(), Grade::OtherAccount),
        None if ["*", "any", "internet"].contains(&&*text.to_lowercase()) => to("the internet", Grade::Public),
        None => Description::ungraded(opens(named(source, "source"))),
    }
}

/// One description for each port and source. There is none if they are too many.
pub(super) fn all_opened(ports: &[Ports], sources: &[&Value<'_>], budget: &StepBudget) -> Option<Vec<Description>> {
    if ports.len().saturating_mul(sources.len()) > MAX_PAIRS {
        budget.give_up();
        return None;
    }
    Some(ports.iter().flat_map(|port| sources.iter().map(move |source| opened(port, source))).collect())
}

/// No port means all.
pub(super) fn ports(protocol: &Value<'_>, port: &Value<'_>) -> Ports {
    let is_tcp = visible(protocol).is_none_or(|name| ["tcp", "6", "*"].contains(&&*name.to_lowercase()));
    let (words, is_plural) = ports_in_words(protocol, port);
    let only = if is_tcp { visible(port).and_then(|port| port.parse().ok()) } else { None };
    Ports { words, is_plural, only }
}

/// Also returns whether they are several.
fn ports_in_words(protocol: &Value<'_>, port: &Value<'_>) -> (Text, bool) {
    let protocol = match visible(protocol).map(str::to_lowercase).as_deref() {
        None | Some("*" | "all" | "tcp" | "6") => "",
        Some("udp" | "17") => "UDP ",
        Some(other) => return (text!("protocol {name}", name = Text::name(other)), false),
    };
    match visible(port) {
        _ if port.is_empty() => (text!("all {protocol}ports", protocol), true),
        Some("*" | "0-65535") => (text!("all {protocol}ports", protocol), true),
        Some(port) if port.bytes().all(|byte| byte.is_ascii_digit()) => {
            (text!("{protocol}port {port}", protocol, port), false)
        }
        _ => (text!("{protocol}ports {range}", protocol, range = named(port, "range")), true),
    }
}

/// The ranges that a list such as `authorized_networks` admits, at any depth of an attribute.
pub(super) fn admitted(name: &str, value: &Value<'_>) -> Vec<Description> {
    if has_part(name, &ADDRESS_LISTS) {
        let ranges = value.leaves().into_iter().filter(|leaf| leaf.text().and_then(AddressRange::parse).is_some());
        let whole = Ports { words: OBJECT.into(), is_plural: false, only: None };
        return ranges.map(|range| opened(&whole, range).possibly(Grade::ALL)).collect();
    }

    let of_block = |block: &Value<'_>| {
        // A cluster keeps its list while its public endpoint is off.
        let is_unused = *block.get("endpoint_public_access") == Value::Bool(false);
        let all = block.fields().iter().flat_map(|(name, field)| admitted(name, field));
        Vec::from_iter(all.map(|one| if is_unused { one.into_vague() } else { one }))
    };
    value.as_list().iter().flat_map(of_block).collect()
}

/// Whether an attribute has lists of addresses, and all that they admit was admitted before.
pub(super) fn only_narrows(name: &str, before: &Value<'_>, after: &Value<'_>) -> bool {
    let [old, new] = [before, after].map(|side| listed_ranges(name, side));
    let is_small = old.len().saturating_mul(new.len()) <= MAX_PAIRS;
    is_small && old != new && !new.is_empty() && new.iter().all(|range| old.iter().any(|former| former.covers(range)))
}

fn listed_ranges(name: &str, value: &Value<'_>) -> Vec<AddressRange> {
    if has_part(name, &ADDRESS_LISTS) {
        return value.texts().filter_map(AddressRange::parse).collect();
    }

    let mut ranges = Vec::new();
    for block in value.as_list() {
        if block.get("default_action").text().is_some_and(|action| action.eq_ignore_ascii_case("allow")) {
            ranges.extend(["0.0.0.0/0", "::/0"].into_iter().filter_map(AddressRange::parse));
        }
        ranges.extend(block.fields().iter().flat_map(|(name, field)| listed_ranges(name, field)));
    }
    ranges
}

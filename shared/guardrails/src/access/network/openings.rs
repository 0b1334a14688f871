//! Says which traffic the rules of a security group newly allow.

use plangate_findings::{Grade, code};
use plangate_plan::value::Value;

use crate::access::network::coverage::Coverage;
use crate::access::network::rules::{LAST_PORT, Peer, Protocol, Rule};
use crate::access::step_budget::StepBudget;
use crate::description::Description;
use crate::sides::is_unseen;

/// One description for each rule of `after` that allows more than `before`.
pub(in crate::access) fn openings(
    before: &[Rule],
    after: &[Rule],
    is_outgoing: bool,
    budget: &StepBudget,
) -> Vec<Description> {
    let allowed = Coverage::of(before);
    let opening = |rule: &Rule| {
        let (peer, grade, possible): (_, _, &[Grade]) = match &rule.peer {
            Peer::Addresses(range) if range.is_everything() => ("the internet".to_owned(), Grade::Public, &[]),
            Peer::Addresses(range) if range.is_private() => (range.to_string(), Grade::FurtherActions, &[]),
            Peer::Addresses(range) if range.is_vast() => (range.to_string(), Grade::Public, &[]),
            Peer::Addresses(range) => (range.to_string(), Grade::OtherAccount, &[]),
            Peer::Named(name) if is_unseen(&Value::String(name.into())) => return Description::unseen("widen access"),
            Peer::Named(name) if name == "self" => ("its own group".to_owned(), Grade::FurtherActions, &[]),
            Peer::Named(name) if name.contains('/') => (code(name), Grade::OtherAccount, &[]),
            // A prefix list can have any address.
            Peer::Named(name) if name.starts_with("pl-") => (code(name), Grade::FurtherActions, &[Grade::Public]),
            Peer::Named(name) => (code(name), Grade::FurtherActions, &[]),
        };
        if is_outgoing {
            return Description::graded(
                format!("Outgoing traffic is allowed on {} to {peer}", ports(rule)),
                [Grade::FurtherActions],
            );
        }
        let ports = ports(rule);
        let verb = if ports.contains("ports") { "open" } else { "opens" };
        Description { possible, ..Description::graded(format!("{ports} {verb} to {peer}"), [grade]) }
    };
    after.iter().filter(|rule| !allowed.covers(rule, budget)).map(opening).collect()
}

fn ports(rule: &Rule) -> String {
    let Protocol::One(protocol) = &rule.protocol else { return "all ports".to_owned() };
    let udp = if protocol == "17" { "UDP " } else { "" };
    match (protocol.as_str(), rule.ports) {
        ("6" | "17", (0, LAST_PORT)) => format!("all {udp}ports"),
        ("6" | "17", (first, last)) if first == last => format!("{udp}port {first}"),
        ("6" | "17", (first, last)) => format!("{udp}ports {first}-{last}"),
        ("1" | "58", _) => "ICMP".to_owned(),
        _ => format!("protocol {}", code(protocol)),
    }
}

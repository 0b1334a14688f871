//! Says which traffic the rules of a security group newly allow.

use plangate_findings::{Grade, Severity, Text};
use plangate_plan::network::{Peer, Protocol, Rule};

use crate::access::network::coverage::Coverage;
use crate::access::step_budget::StepBudget;
use crate::description::Description;
use crate::sentence::say;

/// One description for each rule of `after` that allows more than `before`.
pub(in crate::access) fn openings(
    before: &[Rule],
    after: &[Rule],
    is_outgoing: bool,
    budget: &StepBudget,
) -> Vec<Description> {
    let allowed = Coverage::of(before);
    let was_website =
        before.iter().any(|rule| is_web(rule) && matches!(&rule.peer, Peer::Addresses(range) if range.is_vast()));
    after
        .iter()
        .filter(|rule| !allowed.covers(rule, budget))
        .map(|rule| opening(rule, is_outgoing, was_website))
        .collect()
}

fn opening(rule: &Rule, is_outgoing: bool, was_website: bool) -> Description {
    let (peer, grade, possible): (Text, _, &[Grade]) = match &rule.peer {
        Peer::Addresses(range) if range.is_everything() => ("the internet".into(), Grade::Public, &[]),
        Peer::Addresses(range) if range.is_private() => (range.to_string().into(), Grade::FurtherActions, &[]),
        Peer::Addresses(range) if range.is_vast() => (range.to_string().into(), Grade::Public, &[]),
        Peer::Addresses(range) => (range.to_string().into(), Grade::OtherAccount, &[]),
        Peer::Unseen { .. } => return Description::unseen("widen access"),
        Peer::Itself => ("its own members".into(), Grade::FurtherActions, &[]),
        Peer::Named(name) if name.contains('/') => (Text::name(name), Grade::OtherAccount, &[]),
        // A prefix list can have any address.
        Peer::Named(name) if name.starts_with("pl-") => (Text::name(name), Grade::FurtherActions, &[Grade::Public]),
        Peer::Named(name) => (Text::name(name), Grade::FurtherActions, &[]),
    };
    let ports = &rule.traffic;
    if is_outgoing {
        return Description::graded(
            say!("egress", "<the security group> can|can reach {peer} on {ports}", peer, ports = ports.to_string()),
            [Grade::FurtherActions],
        );
    }
    let is_one = ports.protocol != Protocol::All && (!ports.protocol.has_ports() || ports.ports.0 == ports.ports.1);
    let verb = if is_one { "opens" } else { "open" };
    // Only with both groups can a reader see that a rule is the wrong way round.
    let text = match &rule.peer {
        Peer::Addresses(_) => say!("opens", "{ports} {verb} to {peer}", ports = ports.to_string(), verb, peer),
        _ => say!("admits", "<the security group> admits|admit {peer} on {ports}", peer, ports = ports.to_string()),
    };
    let opening = Description { possible, ..Description::graded(text, [grade]) };
    match is_web(rule) && grade != Grade::FurtherActions {
        true if !was_website => opening.into_website(),
        is_web if is_web || ports.protocol.is_icmp() => opening.with_severity(Severity::Medium),
        _ => opening,
    }
}

/// Whether a port is that of HTTP or HTTPS.
pub(in crate::access) const fn is_web_port(port: u16) -> bool {
    matches!(port, 80 | 443)
}

/// HTTP/3 uses UDP.
fn is_web(rule: &Rule) -> bool {
    let (first, last) = rule.traffic.ports;
    rule.traffic.protocol.has_ports() && first == last && u16::try_from(first).is_ok_and(is_web_port)
}

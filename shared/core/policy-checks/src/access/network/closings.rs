//! Says which traffic the rules of a security group or a network ACL no longer allow. A source that keeps one of a rule's ports
//! loses nothing here, and neither does the public.

use plangate_findings::{ObjectName, Severity, Text, text};
use plangate_plan::network::{Peer, Rule, Traffic};

use crate::access::network::coverage::Coverage;
use crate::access::step_budget::StepBudget;
use crate::description::{Description, OBJECT};
use crate::sentence::say;

/// SSH and RDP. People use them, and no workload.
const ADMINISTRATIVE_PORTS: [u32; 2] = [22, 3389];

/// The rules of one group or ACL, in one direction.
pub(in crate::access) struct RuleList<'l> {
    pub(in crate::access) before: &'l [Rule],
    pub(in crate::access) after: &'l [Rule],
    /// The group or the ACL, in words.
    pub(in crate::access) name: &'l Text,
    pub(in crate::access) is_outgoing: bool,
    /// An ACL has no state, so its rules for all addresses also admit the responses to a subnet's own requests.
    pub(in crate::access) is_acl: bool,
}

impl RuleList<'_> {
    /// Describes what is lost with a rule that the remaining ones do not cover.
    pub(in crate::access) fn closing(&self, rule: &Rule, budget: &StepBudget) -> Option<Description> {
        budget.spend_many(self.before.len() + self.after.len()).then_some(())?;
        let same_ports = || self.after.iter().filter(|other| other.allows && rule.traffic.overlaps(&other.traffic));
        let peers = Vec::from_iter(same_ports().map(|other| any_traffic(&other.peer)));
        let is_private = !matches!(&rule.peer, Peer::Addresses(range) if !range.is_private());

        let is_kept = match &rule.peer {
            _ if Coverage::of(&peers).covers(&any_traffic(&rule.peer), budget) => true,
            Peer::Addresses(_) if is_private => false,
            Peer::Addresses(range) if self.is_outgoing && range.is_vast() => !peers.is_empty(),
            Peer::Addresses(range) if self.is_acl && range.is_everything() => {
                !peers.is_empty() || is_administrative(rule)
            }
            Peer::Addresses(_) => !self.is_outgoing,
            _ => peers.iter().any(is_for_everything),
        };
        if is_kept {
            return None;
        }

        let keeps_part = peers.iter().any(|other| share_addresses(&rule.peer, &other.peer));
        let peer =
            text!("{share}{peer}", share = if keeps_part { "a part of " } else { "" }, peer = in_words(&rule.peer));
        let mut description = Description::loss(match self.is_outgoing {
            true => say!(
                "egress-lost",
                "{list} can|can no longer reach {peer} on {ports}",
                list = self.name,
                peer,
                ports = rule.traffic.to_string()
            ),
            false => say!(
                "ingress-lost",
                "{peer} loses access to {ports} of {list}",
                peer,
                ports = rule.traffic.to_string(),
                list = self.name
            ),
        });

        // A plan does not show which addresses are in a group.
        let is_named = |peer: &Peer| !matches!(peer, Peer::Addresses(_));
        let successor =
            same_ports().find(|new| is_named(&new.peer) != is_named(&rule.peer) && !self.before.contains(new));
        if let Some(successor) = successor {
            description.details.push(say!(
                "successor",
                "A new rule admits {peer} instead",
                peer = in_words(&successor.peer)
            ));
        }
        let is_minor = successor.is_some() || is_administrative(rule) && !self.is_outgoing;
        Some(if is_minor { description.with_severity(Severity::Medium) } else { description })
    }

    /// Describes a denial of an ACL that the former ones do not cover, unless it only blocks a part of the public.
    pub(in crate::access) fn denial(&self, rule: &Rule, budget: &StepBudget) -> Option<Description> {
        budget.spend_many(self.after.len()).then_some(())?;
        let mut earlier =
            self.after.iter().filter(|other| other.allows && other.order < rule.order).cloned().collect::<Vec<_>>();
        earlier.extend(self.before.iter().filter(|other| !other.allows && other.order <= rule.order).cloned());
        let is_last = self.after.iter().any(|other| other.allows)
            && self.after.iter().all(|other| !other.allows || other.order < rule.order);
        if is_last || Coverage::of(&earlier).covers(rule, budget) {
            return None;
        }

        let direction = if self.is_outgoing { "to" } else { "from" };
        let text = say!(
            "acl-denies",
            "{list} now denies|deny {ports} {direction} {peer}",
            list = self.name,
            ports = rule.traffic.to_string(),
            direction,
            peer = in_words(&rule.peer)
        );
        let is_stranger =
            matches!(&rule.peer, Peer::Addresses(range) if !range.is_private() && !range.has_private_part());
        let description = Description::loss(text);
        Some(if is_stranger || is_administrative(rule) {
            description.with_severity(Severity::Medium)
        } else {
            description
        })
    }
}

/// Names a group or an ACL in a sentence.
pub(in crate::access) fn list_name(noun: &str, id: &str, is_own_resource: bool) -> Text {
    if is_own_resource || id.is_empty() { OBJECT.into() } else { ObjectName::new(noun, id).into() }
}

fn any_traffic(peer: &Peer) -> Rule {
    Rule::allowing(Traffic::ALL, peer.clone())
}

fn is_for_everything(rule: &Rule) -> bool {
    matches!(&rule.peer, Peer::Addresses(range) if range.is_everything())
}

fn is_administrative(rule: &Rule) -> bool {
    let (first, last) = rule.traffic.ports;
    first == last && ADMINISTRATIVE_PORTS.contains(&first)
}

fn share_addresses(one: &Peer, other: &Peer) -> bool {
    matches!((one, other), (Peer::Addresses(one), Peer::Addresses(other)) if one.covers(other))
}

pub(in crate::access) fn in_words(peer: &Peer) -> Text {
    match peer {
        Peer::Addresses(range) if range.is_everything() => format!("any address ({range})").into(),
        Peer::Addresses(range) => range.to_string().into(),
        Peer::Itself => "the group itself".into(),
        Peer::Unseen { .. } => "a group that is unknown or redacted".into(),
        Peer::Named(name) => Text::name(name),
    }
}

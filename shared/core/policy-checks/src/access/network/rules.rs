//! Compares sets of network rules: whether the new rules allow traffic that the old rules did not.

use std::collections::BTreeSet;

use plangate_plan::value::Value;

use crate::access::network::range::AddressRange;
use crate::access::step_budget::StepBudget;

/// The other end of a connection.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Peer {
    /// An address range.
    Addresses(AddressRange),
    /// A security group or a prefix list whose id is known only after the apply.
    Unknown,
    /// One whose id is redacted, with what tells it from other such ids.
    Redacted(Box<str>),
    /// A security group or a prefix list by id, or `self` for the security group of the rule.
    Named(String),
}

impl Peer {
    /// The object that an id names. `None` if the value is no id.
    pub(in crate::access) fn from_id(id: &Value<'_>) -> Option<Self> {
        match id {
            Value::Unknown => Some(Self::Unknown),
            Value::Redacted(identity) => Some(Self::Redacted(identity.clone())),
            _ => id.text_with_holes().map(|id| Self::Named(id.to_owned())),
        }
    }
}

/// The protocol of a rule.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Protocol {
    /// All protocols.
    All,
    /// One protocol: the number of TCP, UDP, ICMP or ICMPv6, and the text of the rule for any other.
    One(String),
    /// A route: the attribute that has its target, and that target.
    Route(&'static str, Peer),
}

/// One rule, which allows or denies traffic.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Rule {
    /// The position of the rule. The first rule that matches a packet decides.
    pub(crate) order: u64,
    /// Whether the rule allows the traffic.
    pub(crate) allows: bool,
    pub(crate) protocol: Protocol,
    /// The first and the last port. An ICMP message has the number `type * 256 + code`.
    pub(crate) ports: (u32, u32),
    pub(crate) peer: Peer,
}

pub(super) const LAST_PORT: u32 = 0xffff;

impl Rule {
    /// A rule that allows all traffic from a range.
    pub(in crate::access) const fn any_traffic(range: AddressRange) -> Self {
        let (protocol, ports) = (Protocol::All, (0, LAST_PORT));
        Self { order: 0, allows: true, protocol, ports, peer: Peer::Addresses(range) }
    }
}

impl Protocol {
    /// Parses a protocol with its two numbers as the provider writes them: first and last port, or ICMP type and code.
    pub(in crate::access) fn parse(protocol: &str, from: i64, to: i64) -> Option<(Self, (u32, u32))> {
        let name = protocol.to_ascii_lowercase();
        let all_ports = (0, LAST_PORT);
        match name.as_str() {
            "-1" | "all" => Some((Self::All, all_ports)),
            "tcp" | "6" => port_range(from, to).map(|ports| (Self::One("6".to_owned()), ports)),
            "udp" | "17" => port_range(from, to).map(|ports| (Self::One("17".to_owned()), ports)),
            "icmp" | "1" => icmp_range(from, to).map(|ports| (Self::One("1".to_owned()), ports)),
            "icmpv6" | "58" => icmp_range(from, to).map(|ports| (Self::One("58".to_owned()), ports)),
            // AWS ignores the numbers for other protocols and matches all their traffic.
            other if !other.is_empty() => Some((Self::One(other.to_owned()), all_ports)),
            _ => None,
        }
    }

    fn includes(&self, protocol: &Self) -> bool {
        *self == Self::All || self == protocol
    }
}

fn port_range(from: i64, to: i64) -> Option<(u32, u32)> {
    let port = |number: i64| u32::try_from(number).ok().filter(|port| *port <= LAST_PORT);
    let (from, to) = (port(from)?, port(to)?);
    (from <= to).then_some((from, to))
}

/// The numbers of the ICMP messages with this type and code. `-1` means all.
fn icmp_range(kind: i64, code: i64) -> Option<(u32, u32)> {
    match (u8::try_from(kind), u8::try_from(code)) {
        (Ok(kind), Ok(code)) => {
            Some((u32::from(kind) * 256 + u32::from(code), u32::from(kind) * 256 + u32::from(code)))
        }
        (Ok(kind), Err(_)) if code == -1 => Some((u32::from(kind) * 256, u32::from(kind) * 256 + 255)),
        (Err(_), _) if kind == -1 && code == -1 => Some((0, LAST_PORT)),
        _ => None,
    }
}

/// Whether `after` allows any traffic that `before` does not, if the first matching rule decides. A network ACL has
/// only a few dozen rules.
///
/// The boundaries of all rules split ports and addresses into segments. Each rule treats a whole segment alike, so one
/// packet of each segment is enough to compare. The result is true if the budget is spent.
pub(super) fn allows_more_in_order(before: &[Rule], after: &[Rule], budget: &StepBudget) -> bool {
    let mut before = before.to_vec();
    let mut after = after.to_vec();
    before.sort();
    after.sort();
    before.dedup();
    after.dedup();
    if before == after {
        return false;
    }
    let named: BTreeSet<&Protocol> = before.iter().chain(&after).map(|rule| &rule.protocol).collect();
    let unnamed = Protocol::One(String::new());
    for rule in after.iter().filter(|rule| rule.allows) {
        // Compare each protocol that a rule names, and one that no rule names.
        let protocols = named.iter().copied().filter(|one| **one != Protocol::All).chain([&unnamed]);
        for protocol in protocols.filter(|one| rule.protocol.includes(one)) {
            if allows_more_of(&before, &after, rule, protocol, budget) {
                return true;
            }
        }
    }
    false
}

/// Whether `after` allows any traffic of `rule` with this protocol that `before` does not.
fn allows_more_of(before: &[Rule], after: &[Rule], rule: &Rule, protocol: &Protocol, budget: &StepBudget) -> bool {
    if !budget.spend_many(before.len() + after.len()) {
        return true;
    }
    let same_protocol = |other: &&Rule| other.protocol.includes(protocol);
    let before: Vec<&Rule> = before.iter().filter(same_protocol).collect();
    let after: Vec<&Rule> = after.iter().filter(same_protocol).collect();
    let (first, last) = rule.ports;
    let mut ports = BTreeSet::from([first]);
    for other in before.iter().chain(&after) {
        ports.extend([other.ports.0, other.ports.1.saturating_add(1)]);
    }
    for port in ports.range(first..=last) {
        if !budget.spend_many(before.len() + after.len()) {
            return true;
        }
        for peer in segments(&rule.peer, before.iter().chain(&after).map(|other| &other.peer)) {
            let is_allowed = |rules: &[&Rule]| {
                let matches = |rule: &&&Rule| {
                    budget.spend() && rule.ports.0 <= *port && *port <= rule.ports.1 && includes(&rule.peer, &peer)
                };
                rules.iter().find(matches).is_some_and(|rule| rule.allows)
            };
            if !is_allowed(&before) && (is_allowed(&after) || !budget.spend()) {
                return true;
            }
        }
    }
    false
}

/// One peer of each segment into which the boundaries of `others` split `peer`.
fn segments<'r>(peer: &Peer, others: impl Iterator<Item = &'r Peer>) -> Vec<Peer> {
    let Peer::Addresses(range) = peer else { return vec![peer.clone()] };
    let mut starts = BTreeSet::from([range.first]);
    for other in others {
        if let Peer::Addresses(other) = other
            && other.v6 == range.v6
        {
            starts.insert(other.first);
            starts.extend(other.last.checked_add(1));
        }
    }
    let single = |at: &u128| Peer::Addresses(AddressRange { v6: range.v6, first: *at, last: *at });
    starts.range(range.first..=range.last).map(single).collect()
}

fn includes(wide: &Peer, narrow: &Peer) -> bool {
    match (wide, narrow) {
        (Peer::Addresses(wide), Peer::Addresses(narrow)) => wide.covers(narrow),
        (wide, narrow) => wide == narrow,
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::access::network::allows_more;

    fn rule(order: u64, allows: bool, protocol: &str, ports: (i64, i64), peer: &str) -> Rule {
        let (protocol, ports) = Protocol::parse(protocol, ports.0, ports.1).unwrap();
        let peer = AddressRange::parse(peer).map_or_else(|| Peer::Named(peer.to_owned()), Peer::Addresses);
        Rule { order, allows, protocol, ports, peer }
    }

    fn more(before: &[Rule], after: &[Rule]) -> bool {
        allows_more(before, after, &StepBudget::new())
    }

    #[test]
    fn rules_are_compared_as_sets_of_ports_and_addresses() {
        let one = |protocol, ports, peer| rule(0, true, protocol, ports, peer);
        let whole = [one("tcp", (80, 443), "10.0.0.0/8")];
        let cut = [
            one("6", (80, 100), "10.0.0.0/9"),
            one("tcp", (101, 443), "10.0.0.0/9"),
            one("tcp", (80, 443), "10.128.0.0/9"),
        ];
        assert!(!more(&whole, &cut) && !more(&cut, &whole), "the same, cut");
        assert!(more(&cut[1..], &whole), "a part is missing");
        assert!(!more(&[one("-1", (0, 0), "10.0.0.0/8")], &whole), "all protocols");
        assert!(more(&whole, &[one("-1", (0, 0), "10.0.0.0/32")]));
        assert!(more(&whole, &[one("udp", (80, 80), "10.0.0.0/32")]));
        assert!(more(&whole, &[one("tcp", (80, 444), "10.0.0.0/32")]));
        assert!(more(&whole, &[one("tcp", (80, 80), "::/128")]));
        let halves = [one("tcp", (1, 1), "0.0.0.0/1"), one("tcp", (1, 1), "128.0.0.0/1")];
        assert!(!more(&halves, &[one("tcp", (1, 1), "0.0.0.0/0")]));
        assert!(more(&[], &whole) && !more(&whole, &[]));
        let group = [one("tcp", (1, 9), "sg-1")];
        assert!(!more(&group, &[one("tcp", (2, 3), "sg-1")]));
        assert!(more(&group, &[one("tcp", (2, 3), "sg-2")]));
        assert!(!more(&[one("icmp", (-1, -1), "::/0")], &[one("1", (8, 0), "::/0")]));
        assert!(more(&[one("icmp", (8, 0), "::/0")], &[one("icmp", (8, -1), "::/0")]));
    }

    #[test]
    fn the_first_matching_rule_decides() {
        let deny = rule(1, false, "tcp", (22, 22), "0.0.0.0/0");
        let allow = rule(2, true, "-1", (0, 0), "0.0.0.0/0");
        let both = [deny.clone(), allow.clone()];
        assert!(more(&both, std::slice::from_ref(&allow)), "a removed denial");
        assert!(!more(std::slice::from_ref(&allow), &both), "an added denial");
        assert!(more(&both, &[Rule { order: 3, ..deny.clone() }, allow.clone()]), "a denial after the allowing rule");
        assert!(!more(&both, &[Rule { order: 0, ..deny }, allow]));
    }

    #[test]
    fn ten_times_the_changed_rules_take_at_most_fifteen_times_the_steps() {
        let shapes: [fn(i64, i64) -> Rule; 3] = [
            |n, less| rule(0, true, "tcp", (443, 443), &format!("10.{}.{}.0/{}", n / 256, n % 256, 24 + less)),
            |n, less| rule(0, true, "tcp", (n * 9, n * 9 + 5 - less), "10.0.0.0/8"),
            |n, less| rule(0, true, "tcp", (n, n + 5000 - less), &format!("10.{}.0.0/{}", n % 256, 8 + n % 9)),
        ];
        for shape in shapes {
            let is_enough = |count, steps| {
                let [before, after] = [0, 1].map(|less| Vec::from_iter((0..count).map(|n| shape(n, less))));
                !allows_more(&before, &after, &StepBudget::of(steps))
            };
            let steps = (1..100).map(|n| n * 50).find(|steps| is_enough(100, *steps)).unwrap();
            assert!(is_enough(1000, 15 * steps));
        }
    }

    /// Rules over a world of two protocols, eight ports, eight addresses and a group.
    fn rules(denials: bool) -> impl Strategy<Value = Vec<Rule>> {
        let peer = prop_oneof![
            4 => (0..8_u8, 29..=32_u8).prop_map(|(host, bits)| format!("10.0.0.{host}/{bits}")),
            1 => Just("sg-1".to_owned()),
        ];
        let protocol = prop::sample::select(vec!["6", "17", "-1"]);
        let one = (0..4_u64, any::<bool>(), protocol, 0..8_i64, 0..8_i64, peer).prop_map(
            move |(order, allows, protocol, one, other, peer)| {
                rule(order, allows || !denials, protocol, (one.min(other), one.max(other)), &peer)
            },
        );
        prop::collection::vec(one, 0..5).prop_map(|mut rules| {
            // Two rules of an ACL cannot have the same number.
            rules.sort_by_key(|rule| rule.order);
            rules.dedup_by_key(|rule| rule.order);
            rules
        })
    }

    fn is_allowed(rules: &[Rule], protocol: &str, port: u32, peer: &Peer) -> bool {
        let speaks = |rule: &&Rule| {
            let within = match (&rule.peer, peer) {
                (Peer::Addresses(range), Peer::Addresses(one)) => range.first <= one.first && one.first <= range.last,
                (Peer::Named(name), Peer::Named(one)) => name == one,
                _ => false,
            };
            let named = rule.protocol == Protocol::All || rule.protocol == Protocol::One(protocol.to_owned());
            named && (rule.ports.0..=rule.ports.1).contains(&port) && within
        };
        rules.iter().find(speaks).is_some_and(|rule| rule.allows)
    }

    proptest! {
        #![proptest_config(ProptestConfig { cases: 2000, failure_persistence: None, rng_seed: proptest::test_runner::RngSeed::Fixed(9), ..ProptestConfig::default() })]

        #[test]
        fn allows_more_agrees_with_trying_every_packet(
            (before, after) in any::<bool>().prop_flat_map(|denials| (rules(denials), rules(denials))),
        ) {
            let mut peers: Vec<Peer> =
                (0..8).map(|host| Peer::Addresses(AddressRange::parse(&format!("10.0.0.{host}")).unwrap())).collect();
            peers.push(Peer::Named("sg-1".to_owned()));
            let tried = ["6", "17", "50"].iter().any(|protocol| {
                (0..9).any(|port| {
                    peers.iter().any(|peer| {
                        !is_allowed(&before, protocol, port, peer) && is_allowed(&after, protocol, port, peer)
                    })
                })
            });
            prop_assert_eq!(more(&before, &after), tried, "{:?} {:?}", before, after);
        }
    }
}

//! Compares sets of network rules: whether the new rules allow traffic that the old rules did not.

use std::collections::BTreeSet;

use plangate_plan::network::{AddressRange, Peer, Protocol, Rule};

use crate::access::step_budget::StepBudget;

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
    let named: BTreeSet<&Protocol> = before.iter().chain(&after).map(|rule| &rule.traffic.protocol).collect();
    let unnamed = Protocol::Other(String::new());
    for rule in after.iter().filter(|rule| rule.allows) {
        // Compare each protocol that a rule names, and one that no rule names.
        let protocols = named.iter().copied().filter(|one| **one != Protocol::All).chain([&unnamed]);
        for protocol in protocols.filter(|one| rule.traffic.protocol.includes(one)) {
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
    let same_protocol = |other: &&Rule| other.traffic.protocol.includes(protocol);
    let before: Vec<&Rule> = before.iter().filter(same_protocol).collect();
    let after: Vec<&Rule> = after.iter().filter(same_protocol).collect();
    let (first, last) = rule.traffic.ports;
    let mut ports = BTreeSet::from([first]);
    for other in before.iter().chain(&after) {
        ports.extend([other.traffic.ports.0, other.traffic.ports.1.saturating_add(1)]);
    }
    for port in ports.range(first..=last) {
        if !budget.spend_many(before.len() + after.len()) {
            return true;
        }
        for peer in segments(&rule.peer, before.iter().chain(&after).map(|other| &other.peer)) {
            let is_allowed = |rules: &[&Rule]| {
                let matches = |rule: &&&Rule| {
                    budget.spend()
                        && rule.traffic.ports.0 <= *port
                        && *port <= rule.traffic.ports.1
                        && includes(&rule.peer, &peer)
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
    use plangate_plan::network::Traffic;
    use proptest::prelude::*;

    use super::*;
    use crate::access::network::allows_more;

    fn rule(order: u64, allows: bool, protocol: &str, ports: (i64, i64), peer: &str) -> Rule {
        let traffic = Traffic::new(Protocol::parse(protocol).unwrap(), ports.0, ports.1).unwrap();
        let peer = AddressRange::parse(peer).map_or_else(|| Peer::Named(peer.to_owned()), Peer::Addresses);
        Rule { order, allows, traffic, peer }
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
            let named =
                rule.traffic.protocol == Protocol::All || rule.traffic.protocol == Protocol::parse(protocol).unwrap();
            named && (rule.traffic.ports.0..=rule.traffic.ports.1).contains(&port) && within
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

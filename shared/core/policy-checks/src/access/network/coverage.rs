//! Compares rules that only allow, as those of security groups do, in a time that grows with their number.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound::{Excluded, Unbounded};

use plangate_plan::network::{AddressRange, Peer, Protocol, Rule};

use crate::access::step_budget::StepBudget;

/// Sorted ranges of ports that do not touch each other.
type Ports = Vec<(u32, u32)>;

/// The traffic that some rules allow. Two address ranges are apart or one contains the other, so they form a tree.
pub(in crate::access) struct Coverage<'r> {
    ports: BTreeMap<&'r Peer, BTreeMap<&'r Protocol, Ports>>,
    /// The sizes of the address ranges, each less one.
    sizes: BTreeSet<u128>,
}

impl<'r> Coverage<'r> {
    pub(in crate::access) fn of(rules: &'r [Rule]) -> Self {
        let mut coverage = Self { ports: BTreeMap::new(), sizes: BTreeSet::new() };
        let mut rules: Vec<&Rule> = rules.iter().collect();
        rules.sort_unstable_by_key(|rule| rule.traffic.ports);
        for rule in rules {
            let ports = coverage.ports.entry(&rule.peer).or_default().entry(&rule.traffic.protocol).or_default();
            match ports.last_mut().filter(|(_, last)| rule.traffic.ports.0 <= *last + 1) {
                Some((_, last)) => *last = rule.traffic.ports.1.max(*last),
                None => ports.push(rule.traffic.ports),
            }
            if let Peer::Addresses(range) = &rule.peer {
                coverage.sizes.insert(range.last - range.first);
            }
        }
        coverage
    }

    /// Whether all traffic of `rule` is allowed. False if the budget is spent.
    pub(in crate::access) fn covers(&self, rule: &Rule, budget: &StepBudget) -> bool {
        let mut open = vec![rule.traffic.ports];
        if let Peer::Addresses(range) = &rule.peer {
            for size in self.sizes.range((Excluded(range.last - range.first), Unbounded)) {
                let wider = AddressRange { first: range.first & !size, last: range.first | size, ..*range };
                open = self.not_allowed(&Peer::Addresses(wider), &rule.traffic.protocol, open, budget);
            }
        }
        self.covers_within(&rule.peer, &rule.traffic.protocol, open, budget)
    }

    /// Whether the rules for `peer` and for its parts allow these ports.
    fn covers_within(&self, peer: &Peer, protocol: &Protocol, open: Ports, budget: &StepBudget) -> bool {
        let open = self.not_allowed(peer, protocol, open, budget);
        match peer {
            _ if !budget.spend() => false,
            _ if open.is_empty() => true,
            Peer::Addresses(range) if self.sizes.first().is_some_and(|size| *size < range.last - range.first) => {
                let middle = range.first + (range.last - range.first) / 2;
                let halves = [AddressRange { last: middle, ..*range }, AddressRange { first: middle + 1, ..*range }];
                halves
                    .into_iter()
                    .all(|half| self.covers_within(&Peer::Addresses(half), protocol, open.clone(), budget))
            }
            _ => false,
        }
    }

    /// The ports of `open` that the rules for exactly this peer do not allow.
    fn not_allowed(&self, peer: &Peer, protocol: &Protocol, open: Ports, budget: &StepBudget) -> Ports {
        let Some(protocols) = self.ports.get(peer) else { return open };
        if !budget.spend_many(open.len()) {
            return open;
        }
        // A rule for all protocols has all ports.
        let Some(allowed) = protocols.get(&Protocol::All).or(protocols.get(protocol)) else { return open };
        let mut rest = Vec::new();
        for (mut from, to) in open {
            let start = allowed.partition_point(|(_, last)| *last < from);
            for (first, last) in allowed.iter().skip(start).take_while(|(first, _)| *first <= to && budget.spend()) {
                rest.extend((from < *first).then(|| (from, first - 1)));
                from = last + 1;
            }
            rest.extend((from <= to).then_some((from, to)));
        }
        rest
    }
}

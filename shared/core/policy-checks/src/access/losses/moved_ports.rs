//! Finds the connections that move to another port, so that what each end loses and gains gets one headline.

use std::collections::{BTreeMap, BTreeSet};

use plangate_findings::{Text, text};
use plangate_plan::network::{Peer, Rule};

use crate::access::network::{RuleList, in_words};
use crate::access::step_budget::StepBudget;

/// Returns that headline for the old and for the new rule of each connection of the security group `id`.
pub(super) fn headlines<'l>(list: &RuleList<'l>, id: &str, budget: &StepBudget) -> BTreeMap<&'l Rule, Text> {
    let [before, after] = [list.before, list.after].map(BTreeSet::from_iter);
    let mut by_peer = BTreeMap::<_, [Vec<&Rule>; 2]>::new();
    for rule in before.symmetric_difference(&after).copied() {
        let [old, new] = by_peer.entry((&rule.peer, &rule.traffic.protocol)).or_default();
        if before.contains(rule) { old } else { new }.push(rule);
    }

    let is_one_port = |rule: &Rule| rule.traffic.ports.0 == rule.traffic.ports.1 && !rule.traffic.protocol.is_icmp();
    let mut found = BTreeMap::new();
    for [old, new] in by_peer.into_values() {
        let ([old], [new]) = (old.as_slice(), new.as_slice()) else { continue };
        let peer = match &old.peer {
            Peer::Itself => Text::name(id),
            Peer::Unseen { .. } => continue,
            peer => in_words(peer),
        };
        if is_one_port(old) && is_one_port(new) && list.closing(old, budget).is_some() {
            let (from, to) = if list.is_outgoing { (Text::name(id), peer) } else { (peer, Text::name(id)) };
            let words = text!(
                "{from} reaches {to} on {port} instead of {former}",
                from,
                to,
                port = new.traffic.to_string(),
                former = old.traffic.ports.0
            );
            found.extend([(*old, words.clone()), (*new, words)]);
        }
    }
    found
}

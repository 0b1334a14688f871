//! Links findings to their resources in the diff.

use std::collections::{BTreeMap, BTreeSet};

use plangate_overview::{Fact, Judgement, Overview, Verdict};

use crate::inline::Pill;

/// The resources of a diff that have a finding, and the verdicts on all.
#[derive(Debug, Default)]
pub struct ResourceLinks {
    targets: BTreeMap<String, LinkTarget>,
    verdicts: BTreeMap<String, Verdict>,
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct LinkTarget {
    /// The element has the id `resource-NUMBER`.
    pub(crate) number: usize,
    /// Its most severe finding.
    pub(crate) pill: Pill,
}

/// Keeps the numbers of two diffs apart.
const TARGETS_OF_A_DIFF: usize = 100_000;

pub(crate) static NO_LINKS: ResourceLinks = ResourceLinks { targets: BTreeMap::new(), verdicts: BTreeMap::new() };

impl ResourceLinks {
    pub fn new(facts: &[Fact], overview: &Overview) -> Self {
        let members = overview.groups.iter().flat_map(|group| &group.members);
        let shown: BTreeSet<&String> = members.map(|member| &member.address).collect();

        let mut targets = BTreeMap::new();
        for fact in facts {
            for address in fact.addresses.iter().filter(|address| shown.contains(address)) {
                let new = LinkTarget { number: targets.len(), pill: Pill::from_fact(fact) };
                let target = targets.entry(address.clone()).or_insert(new);
                target.pill = target.pill.graver(new.pill);
            }
        }
        Self { targets, verdicts: BTreeMap::new() }
    }

    /// Marks each resource with its worst verdict in these judgements.
    #[must_use]
    pub fn with_verdicts<'j>(mut self, judgements: impl IntoIterator<Item = &'j Judgement>) -> Self {
        for (address, verdict) in judgements.into_iter().flat_map(|judgement| &judgement.resources) {
            let known = self.verdicts.entry(address.clone()).or_insert(*verdict);
            *known = (*verdict).min(*known);
        }
        self
    }

    pub(crate) fn verdict(&self, address: &str) -> Option<Verdict> {
        self.verdicts.get(address).copied()
    }

    /// The links for one more diff of a page with several. `self` keeps the first target of each address, for the page's findings.
    pub fn add_diff(&mut self, facts: &[Fact], overview: &Overview, position: usize) -> Self {
        let mut own = Self::new(facts, overview);
        for (address, target) in &mut own.targets {
            target.number += position * TARGETS_OF_A_DIFF;
            self.targets.entry(address.clone()).or_insert(*target);
        }
        own
    }

    pub(crate) fn get(&self, address: &str) -> Option<LinkTarget> {
        self.targets.get(address).copied()
    }
}

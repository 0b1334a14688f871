//! The first screen of a change. [`Findings`] and [`ContextFacts`] together show each fact once.

use askama::Template;
use askama::filters::HtmlSafe;
use plangate_overview::{Fact, FactKind, Finding, Severity, Weight};

use crate::inline::{Pill, Prose, Time};
use crate::resource_links::{NO_LINKS, ResourceLinks};

/// Three lines on a phone.
const MAX_OPEN_LOCATION_CHARS: usize = 120;

/// The findings, what changes, and whatever else needs attention. A page shows the [`critical`](Self::critical) part right below
/// its heading, and the [`others`](Self::others) wherever they fit.
#[derive(Debug, Template)]
#[template(path = "findings.html")]
pub struct Findings<'a> {
    summary: Vec<&'a Fact>,
    facts: Vec<&'a Fact>,
    links: &'a ResourceLinks,
}

impl HtmlSafe for Findings<'_> {}

impl<'a> Findings<'a> {
    pub fn new(facts: &'a [Fact]) -> Self {
        Self {
            summary: facts.iter().filter(|fact| fact.kind == FactKind::Summary).collect(),
            facts: facts.iter().filter(|fact| fact.needs_attention()).collect(),
            links: &NO_LINKS,
        }
    }

    /// Links to a diff that has the same `links`.
    #[must_use]
    pub fn linked(self, links: &'a ResourceLinks) -> Self {
        Self { links, ..self }
    }

    /// The critical findings, and then what the policy forbids.
    #[must_use]
    pub fn critical(&self) -> Self {
        let mut facts = Vec::from_iter(self.facts.iter().copied().filter(|fact| is_critical(fact)));
        facts.sort_by_key(|fact| !fact.is_finding());
        Self { summary: Vec::new(), facts, links: self.links }
    }

    #[must_use]
    pub fn others(&self) -> Self {
        let facts = self.facts.iter().copied().filter(|fact| !is_critical(fact)).collect();
        Self { summary: self.summary.clone(), facts, links: self.links }
    }

    pub const fn is_empty(&self) -> bool {
        self.facts.is_empty() && self.summary.is_empty()
    }

    /// The resources of a fact, each with the number of its place in the diff.
    fn resources(&self, fact: &'a Fact) -> Vec<(&'a str, Option<usize>)> {
        let targets =
            || fact.addresses.iter().filter_map(|one| Some((one.as_str(), Some(self.links.get(one)?.number))));
        if fact.resources.is_empty() {
            // The headline names them.
            return targets().take(1).collect();
        }

        // A text can have an attribute after its address, or stand for several instances.
        let link = |text: &'a str| {
            let exact =
                targets().filter(|(address, _)| text.starts_with(address)).max_by_key(|(address, _)| address.len());
            let instance = || {
                text.split_inclusive('[')
                    .next()
                    .and_then(|block| targets().find(|(address, _)| address.starts_with(block)))
            };
            (text, exact.or_else(instance).and_then(|(_, number)| number))
        };
        fact.resources.split(", ").map(link).collect()
    }
}

const fn is_critical(fact: &Fact) -> bool {
    matches!(
        (fact.kind, fact.weight),
        (FactKind::Finding(Severity::Critical), _) | (FactKind::Forbidden, Weight::Danger)
    )
}

/// A long list of resources or workspaces would push the next critical finding off the first screen.
fn folds_location(fact: &Fact) -> bool {
    is_critical(fact) && fact.location().chars().count() > MAX_OPEN_LOCATION_CHARS
}

/// The facts that say only what a run is about.
#[derive(Debug, Template)]
#[template(path = "context_facts.html")]
pub struct ContextFacts<'a> {
    facts: Vec<&'a Fact>,
}

impl HtmlSafe for ContextFacts<'_> {}

impl<'a> ContextFacts<'a> {
    pub fn new(facts: &'a [Fact]) -> Self {
        Self { facts: facts.iter().filter(|fact| !fact.needs_attention() && fact.kind != FactKind::Summary).collect() }
    }

    pub const fn is_empty(&self) -> bool {
        self.facts.is_empty()
    }

    /// Each fact, and whether it begins a new label.
    fn rows(&self) -> impl Iterator<Item = (bool, &Fact)> {
        let mut last = None;
        self.facts.iter().map(move |fact| (last.replace(fact.label) != Some(fact.label), *fact))
    }
}

#[derive(Template)]
#[template(path = "fact_text.html")]
struct FactText<'a> {
    fact: &'a Fact,
}

impl HtmlSafe for FactText<'_> {}

impl<'a> FactText<'a> {
    const fn new(fact: &'a Fact) -> Self {
        Self { fact }
    }

    fn link_text(&self) -> Option<&str> {
        if !self.fact.is_link {
            return None;
        }
        self.fact.text.split_once("://").map(|(_, shown)| shown)
    }

    fn time(&self) -> Option<Time> {
        self.fact.at.map(Time::local)
    }
}

/// The findings with the settings behind them, for people who work on the policy.
#[derive(Debug, Template)]
#[template(path = "policy_settings.html")]
pub struct PolicySettings<'a> {
    findings: &'a [Finding],
}

impl HtmlSafe for PolicySettings<'_> {}

impl<'a> PolicySettings<'a> {
    pub const fn new(findings: &'a [Finding]) -> Self {
        Self { findings }
    }
}

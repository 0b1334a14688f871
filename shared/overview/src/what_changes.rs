//! What a plan changes, in at most three lines: destructions, updates and creations. It is made from redacted values only.
//!
//! ```text
//! resources ── parts join their owners ──┬── destroyed, replaced, created ── lists ──┬── lines
//!                                        └── edits of existing objects ─── updates ──┘
//! ```

mod edits;
mod lists;
mod sorter;
mod updates;
mod verb;

use std::collections::HashMap;

use plangate_base::display::count;
use plangate_findings::{FindingRecord, Reason};
use plangate_guardrails::index::WorkspaceIndex;
use plangate_projection::ProjectionView;
use serde::{Deserialize, Serialize};

use self::sorter::Sorter;
use self::updates::Updates;
use self::verb::Verb;
use crate::fact::{Fact, FactKind, Weight};

/// The lines, each empty or with whole sentences. They are safe to print, and have names in backticks.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct WhatChanges(pub [String; 3]);

impl WhatChanges {
    /// `planned` is the redacted plan of `index`, and `completed` the same with its predictions.
    pub(crate) fn new(
        planned: &ProjectionView<'_>,
        completed: &ProjectionView<'_>,
        index: &WorkspaceIndex<'_>,
        records: &[FindingRecord],
    ) -> Self {
        let all = planned.resources.iter().zip(&completed.resources).zip(index.changed());
        let all: Vec<_> = all.filter_map(|((one, shown), entry)| Some((one, shown, entry, Verb::of(one)?))).collect();
        let in_use = all.iter().filter(|(_, _, entry, _)| !entry.is_deposed);
        let verbs = in_use.map(|(_, _, entry, verb)| (entry.address.as_str(), *verb)).collect();

        let mut sorter = Sorter { index, verbs, lists: HashMap::new(), updates: Updates::default(), is_all_new: true };
        for (resource, shown, entry, verb) in &all {
            sorter.add(resource, shown, entry, *verb);
        }

        let Sorter { mut lists, updates, is_all_new, .. } = sorter;
        let mut sentence =
            |verb, words: &str| lists.remove(&verb).map(|list| format!("{words} {}.", list.into_words(verb)));
        let endings =
            [(Verb::Destroy, "Destroys"), (Verb::Replace, "Replaces"), (Verb::Forget, "Keeps, but no longer manages,")];
        let endings: Vec<String> = endings.into_iter().filter_map(|(verb, words)| sentence(verb, words)).collect();

        let others = other_effects(planned);
        let only_adds = is_all_new
            && !records.iter().any(may_affect_existing_objects)
            && !all.is_empty()
            && others.is_empty()
            && planned.plan.drift.is_empty();
        let last = sentence(Verb::Create, "Adds").into_iter().chain(others);
        let last: Vec<String> = last.chain(only_adds.then(|| "Nothing existing changes.".to_owned())).collect();
        let mut lines = [endings, updates.into_sentences(), last].map(|sentences| sentences.join(" "));
        if let Some(first) = lines.iter_mut().find(|line| !line.is_empty() && planned.plan.options.is_partial()) {
            first.insert_str(0, "Partial plan. ");
        }
        Self(lines)
    }

    /// Iterates over the lines that are not empty.
    pub fn lines(&self) -> impl Iterator<Item = &String> {
        self.0.iter().filter(|line| !line.is_empty())
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.lines().next().is_none()
    }

    pub(crate) fn to_facts(&self) -> Vec<Fact> {
        self.lines().map(|line| to_fact(line)).collect()
    }
}

pub(crate) fn to_fact(line: &str) -> Fact {
    Fact::new("summary", line, Weight::Plain).with_kind(FactKind::Summary)
}

fn other_effects(plan: &ProjectionView<'_>) -> Vec<String> {
    let details = || plan.resources.iter().map(|one| &one.details);
    let effects = [
        ("Imports", details().filter(|one| one.import.is_some()).count(), "resource"),
        ("Moves", details().filter(|one| one.previous_address.is_some()).count(), "resource"),
        ("Runs", plan.plan.invocations.len(), "provider action"),
        ("Defers", plan.plan.deferred.len(), "change"),
    ];
    let effects = effects.into_iter().filter(|(_, number, _)| *number > 0);
    effects.map(|(verb, number, noun)| format!("{verb} {}.", count(number as u64, noun))).collect()
}

/// A creation can run a program, take over an object, or deny access to one.
fn may_affect_existing_objects(record: &FindingRecord) -> bool {
    let reason = record.to_real_finding().map(|finding| finding.reason);
    reason.is_none_or(|reason| reason.is_harm() || matches!(reason, Reason::SameObject | Reason::ProgramExecution))
}

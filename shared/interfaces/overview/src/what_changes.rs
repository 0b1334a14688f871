//! What a plan changes, with a line for each object that matters: destructions, updates and creations. It is made from redacted values only.
//!
//! ```text
//! resources ── parts join their owners ──┬── destroyed, replaced, created ── lists ──┬── lines
//!                                        └── edits of existing objects ─── updates ──┘
//! ```

mod changes;
mod comparison;
mod edit;
mod lists;
mod omitted;
mod outputs;
mod proof;
mod resources;
mod sorter;
mod statements;
mod traffic;
mod updates;
mod values;
mod words;

use std::collections::BTreeSet;

use plangate_base::display::count;
use plangate_findings::FindingRecord;
use plangate_policy_checks::index::{Owner, WorkspaceIndex};
use plangate_redacted_plan::RedactedPlanView;
use serde::{Deserialize, Serialize};

use self::changes::{Changes, Resource, Verb};
use self::lists::{Item, List};
use self::sorter::Sorter;
use crate::fact::{Fact, FactKind, Weight};
use crate::findings::Finding;

/// One more line counts the other updates.
pub(crate) const MAX_LINES: usize = 6;
/// A plan that only creates gets one sentence if it has more resources.
const MAX_LISTED_CREATIONS: usize = 20;

/// The lines about destructions, about updates and about additions. They are safe to print, and have names in backticks.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "[Stored; 3]")]
pub struct WhatChanges(pub [Vec<String>; 3]);

#[derive(Deserialize)]
#[serde(untagged)]
enum Stored {
    Lines(Vec<String>),
    /// As release 0.8 has stored it.
    Paragraph(String),
}

impl From<[Stored; 3]> for WhatChanges {
    fn from(parts: [Stored; 3]) -> Self {
        Self(parts.map(|part| match part {
            Stored::Lines(lines) => lines,
            Stored::Paragraph(text) if text.is_empty() => Vec::new(),
            Stored::Paragraph(text) => vec![text],
        }))
    }
}

impl WhatChanges {
    /// `planned` is the plan of `index` without its predictions.
    pub(crate) fn new(
        planned: &RedactedPlanView<'_>,
        index: &WorkspaceIndex<'_, '_>,
        records: &[FindingRecord],
        findings: &[Finding],
    ) -> Self {
        let changes = &Changes::new(planned, index, findings);
        let Sorter { mut lists, updates, mut followers, .. } = Sorter::new(changes);
        let outputs = outputs::to_line(&planned.outputs, changes.all.is_empty());
        let others = other_effects(planned, changes);
        let is_only_new = others.is_empty() && proof::changes_nothing_existing(planned, changes, records);

        // Each kind of change has one line, and the gravest get the others.
        let has_additions = lists.contains_key(&Verb::Create);
        let further = [!updates.is_empty(), outputs.is_some(), !others.is_empty() && !has_additions];
        let mut spare = MAX_LINES.saturating_sub(lists.len() + further.into_iter().filter(|has| *has).count());
        let mut lines_of = |verb, spare: &mut usize| {
            let lines = lists.remove(&verb).map(|list| to_lines(list, verb, 1 + *spare, changes)).unwrap_or_default();
            *spare -= lines.len().saturating_sub(1);
            lines
        };
        let mut following = |cause| {
            followers.remove(&cause).into_iter().flatten().map(|(verb, list)| {
                match (verb, list.into_words(Verb::Update, changes)) {
                    (Some(verb), objects) => format!("{verb} {objects}."),
                    (None, objects) => format!("Updates {objects} to match."),
                }
            })
        };

        let mut endings = [Verb::Destroy, Verb::Replace].map(|verb| lines_of(verb, &mut spare)).concat();
        let replaced = changes.all.iter().filter(|one| one.verb == Verb::Replace);
        let effects: BTreeSet<_> = replaced.filter_map(|one| one.by_value(&one.rule()?.if_replaced)).collect();
        append(&mut endings, effects.into_iter().map(|effect| format!("{effect}.")));
        append(&mut endings, following(Verb::Replace));
        endings.extend(lines_of(Verb::Forget, &mut spare));

        let mut updates = updates.into_lines(1 + spare, changes);
        spare = spare.saturating_sub(updates.len().saturating_sub(1));
        append(&mut updates, following(Verb::Update));
        updates.extend(outputs);

        let mut additions = lines_of(Verb::Create, &mut spare);
        append(&mut additions, others);
        append(&mut additions, is_only_new.then(|| "Nothing existing changes.".to_owned()));

        let mut parts = [endings, updates, additions];
        let lines = parts.iter().flatten().count();
        if let Some(last) = parts.iter_mut().rfind(|lines| !lines.is_empty()) {
            // After one line of several, it would seem to be about that object.
            if (2..=MAX_LINES).contains(&lines) {
                last.extend(omitted::to_sentence(planned));
            } else {
                append(last, omitted::to_sentence(planned));
            }
        }
        if planned.plan.options.is_partial()
            && let Some(first) = parts.iter_mut().flatten().next()
        {
            first.insert_str(0, "Partial plan. ");
        }
        Self(parts)
    }

    /// Iterates over the lines.
    pub fn lines(&self) -> impl Iterator<Item = &String> {
        self.0.iter().flatten()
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

/// Returns at most `max` lines. The last has all objects that are left.
fn to_lines(list: List<'_>, verb: Verb, max: usize, changes: &Changes<'_>) -> Vec<String> {
    let mut groups = list.into_groups(verb, max, changes);
    let is_many = groups.len() > max || changes.all.len() > MAX_LISTED_CREATIONS;
    if is_many && changes.all.iter().all(|one| one.verb == Verb::Create) {
        groups = vec![List::joined(groups)];
    } else if groups.len() > max {
        let rest = groups.split_off(max - 1);
        groups.push(List::joined(rest));
    }
    let words = match verb {
        Verb::Destroy => "Destroys",
        Verb::Replace => "Replaces",
        Verb::Forget => "Stops managing",
        Verb::Update => "Changes",
        Verb::Create => "Adds",
    };
    groups.into_iter().map(|group| format!("{words} {}.", group.into_words(verb, changes))).collect()
}

/// Adds sentences to the last line.
fn append(lines: &mut Vec<String>, sentences: impl IntoIterator<Item = String>) {
    for sentence in sentences {
        match lines.last_mut() {
            Some(last) => last.extend([" ", &sentence]),
            None => lines.push(sentence),
        }
    }
}

fn other_effects(plan: &RedactedPlanView<'_>, changes: &Changes<'_>) -> Vec<String> {
    let named = |is_wanted: fn(&Resource<'_>) -> bool| {
        let wanted = plan.resources.iter().zip(changes.directory.entries()).filter(|(one, _)| is_wanted(one));
        let items: Vec<_> = wanted.map(|(_, entry)| Item::of_owner(Owner::Known(entry))).collect();
        (!items.is_empty()).then(|| List::from_iter(items).into_words(Verb::Update, changes))
    };
    let counted = |number: usize, noun| (number > 0).then(|| count(number as u64, noun));
    let effects = [
        ("Imports", named(|one| one.details.import.is_some())),
        ("Changes the address of", named(|one| one.details.previous_address.is_some())),
        ("Runs", counted(plan.plan.invocations.len(), "provider action")),
        ("Defers", counted(plan.plan.deferred.len(), "change")),
    ];
    effects.into_iter().filter_map(|(verb, objects)| Some(format!("{verb} {}.", objects?))).collect()
}

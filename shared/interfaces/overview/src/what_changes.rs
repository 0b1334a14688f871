//! What a plan changes, in at most three lines: destructions, updates and creations. It is made from redacted values only.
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
mod resources;
mod sorter;
mod statements;
mod traffic;
mod updates;
mod values;

use std::collections::BTreeSet;

use plangate_base::display::count;
use plangate_findings::{Detail, FindingCode, FindingRecord};
use plangate_policy_checks::index::{Owner, WorkspaceIndex};
use plangate_redacted_plan::RedactedPlanView;
use serde::{Deserialize, Serialize};

use self::changes::{Changed, Changes, Resource, Verb};
use self::lists::{Item, List};
use self::sorter::Sorter;
use crate::fact::{Fact, FactKind, Weight};
use crate::findings::Finding;

/// The lines, each empty or with whole sentences. They are safe to print, and have names in backticks.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct WhatChanges(pub [String; 3]);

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
        let mut sentence =
            |verb, words: &str| lists.remove(&verb).map(|list| format!("{words} {}.", list.into_words(verb, changes)));
        let mut following = |cause| {
            followers.remove(&cause).into_iter().flatten().map(|(verb, list)| {
                match (verb, list.into_words(Verb::Update, changes)) {
                    (Some(verb), objects) => format!("{verb} {objects}."),
                    (None, objects) => format!("Updates {objects} to match."),
                }
            })
        };

        let mut endings: Vec<String> = sentence(Verb::Destroy, "Destroys").into_iter().collect();
        endings.extend(sentence(Verb::Replace, "Replaces"));
        let replaced = changes.all.iter().filter(|one| one.verb == Verb::Replace);
        let effects: BTreeSet<_> = replaced.filter_map(|one| one.by_value(&one.rule()?.if_replaced)).collect();
        endings.extend(effects.into_iter().map(|effect| format!("{effect}.")));
        endings.extend(following(Verb::Replace));
        endings.extend(sentence(Verb::Forget, "Stops managing"));

        let mut updates = updates.into_sentences(changes);
        updates.extend(following(Verb::Update));

        let others = other_effects(planned, changes);
        let outputs = planned.outputs.iter().filter(|output| !output.actions.is_no_op()).count();
        if changes.all.is_empty() && outputs > 0 {
            updates.push(format!("Changes {}.", count(outputs as u64, "output")));
        }
        let only_adds = others.is_empty() && planned.plan.drift.is_empty() && only_creates_objects(changes, records);
        let mut additions: Vec<String> = sentence(Verb::Create, "Adds").into_iter().chain(others).collect();
        additions.extend(only_adds.then(|| "Nothing existing changes.".to_owned()));

        let mut lines = [endings, updates, additions];
        if let Some(last) = lines.iter_mut().rfind(|sentences| !sentences.is_empty()) {
            last.extend(omitted::to_sentence(planned));
        }
        let mut lines = lines.map(|sentences| sentences.join(" "));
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

/// A creation can also run a program, take over an object, or configure one.
fn only_creates_objects(changes: &Changes<'_>, records: &[FindingRecord]) -> bool {
    let directory = changes.directory;
    let is_new_object = |Changed { entry, verb, .. }: &Changed<'_>| {
        let has_new_owner =
            matches!(directory.owner(entry), Some(Owner::Known(one) | Owner::Likely(one)) if one.is_created);
        // A type that the catalog does not know can be a setting of the account.
        *verb == Verb::Create && entry.rule.is_some() && (!entry.is_part() || (has_new_owner && !entry.hides_owner()))
    };
    let is_first_plan = directory.is_all_new();
    let reaches_further = |record: &FindingRecord| {
        let Some(finding) = record.to_real_finding() else { return true };
        let is_part =
            record.address.as_deref().and_then(|address| directory.at(address)).is_some_and(|one| one.is_part());
        match (finding.reason, finding.detail) {
            // The unknown name is the id of its new owner.
            (_, Some(Detail::UnknownName)) => !(is_part && is_first_plan),
            (FindingCode::SameObject | FindingCode::ProgramExecution, _) | (_, Some(Detail::WritesMetricOf(_))) => true,
            (reason, _) => reason.is_harm() && !is_part,
        }
    };
    !changes.all.is_empty()
        && changes.all.iter().all(|one| is_new_object(one) && !one.reaches_existing())
        && !directory.runs_provisioner()
        && !records.iter().any(reaches_further)
}

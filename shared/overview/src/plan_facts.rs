//! The rows of a first screen that follow from the plan alone.

use std::collections::HashSet;

use crate::compare::top;
use crate::counts::Tense;
use crate::fact::{Fact, FactKind, Weight};
use crate::findings::Explanation;
use crate::model::{Effect, Overview};
use crate::places::{attribute_place, list_places};

/// The access changes that are redacted or unknown until apply.
pub(crate) fn unreviewable(overview: &Overview, can_plan_again: bool) -> Vec<Fact> {
    let redacted = overview.unreadable_access().map(|text| Fact::new("redacted", text, Weight::Danger));
    let mut facts = Vec::from_iter(redacted.map(|fact| fact.with_kind(FactKind::Unreviewable)));

    if let Some(warning) = overview.unreviewable_warning() {
        let [headline, remedy] = warning.to_facts();
        facts.push(headline);
        facts.extend(can_plan_again.then_some(remedy));
    }
    facts
}

/// The addresses and paths that [`unreviewable`] names.
pub(crate) fn unreviewable_definitions(overview: &Overview) -> impl Iterator<Item = (&str, &str)> {
    let redacted = overview.unreadable.iter().filter(|one| one.is_access);
    let unknown = overview.unknown.unreviewable.iter().map(|one| (&*one.location.address, &*one.location.path));
    redacted.filter_map(|one| Some((one.address.as_deref()?, &*one.path))).chain(unknown)
}

/// Those of the findings that depend on such a value.
pub(crate) fn unreviewable_subjects(explanation: &Explanation) -> impl Iterator<Item = (&str, &str)> {
    let subjects = explanation.recorded().flat_map(|finding| &finding.subjects).filter(|one| one.is_unreviewable);
    subjects.map(|subject| (&*subject.address, subject.path.as_deref().unwrap_or_default()))
}

/// The access changes that cannot be reviewed, and that are no policy, network rule or container definition.
pub(crate) fn other_unreviewable(overview: &Overview, explanation: &Explanation) -> Option<Fact> {
    let mut named = HashSet::new();
    named.extend(unreviewable_definitions(overview).flat_map(|(address, path)| [(address, top(path)), (address, "")]));
    let others = unreviewable_subjects(explanation).filter(|place| named.insert(*place));

    let places = list_places(others.map(|(address, path)| attribute_place(address, path)));
    let text = format!("an access setting cannot be reviewed, because it is unknown until apply or redacted: {places}");
    (!places.is_empty()).then(|| Fact::new("unknown", text, Weight::Notice).with_kind(FactKind::Unreviewable))
}

pub(crate) fn instance_refresh(overview: &Overview) -> Option<Fact> {
    Some(Fact::new("instances", overview.instance_refresh()?, Weight::Notice).with_kind(FactKind::InstanceRefresh))
}

/// The most common changes, and the redacted ones.
pub(crate) fn changes(overview: &Overview, tense: Tense) -> Vec<Fact> {
    let has_other_redactions = overview.unreadable.iter().any(|change| !change.is_access);
    let redacted = overview.unreadable_changes().filter(|_| has_other_redactions);

    let mut facts = highlights(overview, tense);
    facts.extend(redacted.map(|text| Fact::new("redacted", text, Weight::Notice)));
    facts
}

fn highlights(overview: &Overview, tense: Tense) -> Vec<Fact> {
    let mut rows = Vec::new();
    for (effect, label) in [(Effect::Revise, "new revision"), (Effect::Update, "changes")] {
        rows.extend(overview.common_changes(effect).into_iter().map(|text| (label, text)));
    }
    rows.extend(overview.common_creations().map(|text| ("creates", text)));
    rows.push(("also", overview.other_counts(tense)));

    let rows = rows.into_iter().filter(|(_, text)| !text.is_empty());
    rows.map(|(label, text)| Fact::new(label, text, Weight::Plain).with_kind(FactKind::Highlight)).collect()
}

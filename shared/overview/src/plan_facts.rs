//! The rows of a first screen that follow from the plan alone.

use crate::counts::Tense;
use crate::fact::{Fact, FactKind, Weight};
use crate::model::{Effect, Overview};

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

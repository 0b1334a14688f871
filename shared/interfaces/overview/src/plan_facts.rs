//! The rows of a first screen that follow from the plan alone.

use serde::{Deserialize, Serialize};

use plangate_base::display::list_some;
use plangate_base::hashing::{HashSet, distinct};
use plangate_findings::code;
use plangate_plan::path::top;

use crate::fact::{Fact, FactKind, Weight};
use crate::findings::{Explanation, Finding};
use crate::model::Overview;
use crate::places::{attribute_place, list_places};
use crate::unreviewable::UnreviewableWarning;
use crate::warning::Warning;

const MAX_NAMED_SETTINGS: usize = 2;

/// What a reader has to know of a plan, even without its diff.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct PlanWarnings {
    redacted_access: Option<Warning>,
    unknown_definitions: Option<UnreviewableWarning>,
    unknown_settings: Option<Warning>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    prediction_limits: Vec<Warning>,
    instance_refresh: Option<String>,
}

impl PlanWarnings {
    pub(crate) fn new(overview: &Overview, explanation: &Explanation) -> Self {
        Self {
            redacted_access: overview.unreadable_access(),
            unknown_definitions: overview.unreviewable_warning(),
            unknown_settings: other_unreviewable(overview, explanation),
            prediction_limits: overview.prediction_limits.clone(),
            instance_refresh: overview.instance_refresh(),
        }
    }

    /// The access changes that are redacted or unknown until apply.
    pub(crate) fn unreviewable(&self, can_plan_again: bool) -> Vec<Fact> {
        let mut facts = Vec::from_iter(self.redacted_access.iter().map(|one| one.to_fact("redacted", Weight::Danger)));
        if let Some(warning) = &self.unknown_definitions {
            let [headline, remedy] = warning.to_facts();
            facts.push(headline);
            facts.extend(can_plan_again.then_some(remedy));
        }
        facts.extend(self.unknown_settings.iter().map(|one| one.to_fact("unknown", Weight::Notice)));
        facts.extend(self.prediction_limits.iter().map(|one| one.to_fact("limit", Weight::Notice)));
        facts
    }

    pub(crate) fn instance_refresh(&self) -> Option<Fact> {
        Some(
            Fact::new("instances", self.instance_refresh.as_ref()?, Weight::Notice)
                .with_kind(FactKind::InstanceRefresh),
        )
    }

    pub(crate) fn texts_mut(&mut self) -> impl Iterator<Item = &mut String> {
        let Self { redacted_access, unknown_definitions, unknown_settings, prediction_limits, instance_refresh } = self;
        let definitions =
            unknown_definitions.iter_mut().flat_map(|one| [one.headline.long_part_mut(), &mut one.remedy]);
        let others = redacted_access.iter_mut().chain(unknown_settings).chain(prediction_limits);
        others.map(Warning::long_part_mut).chain(definitions).chain(instance_refresh)
    }
}

/// The addresses and paths of the policies, network rules and container definitions that cannot be reviewed.
pub(crate) fn unreviewable_definitions(overview: &Overview) -> impl Iterator<Item = (&str, &str)> {
    let redacted = overview.unreadable.iter().filter(|one| one.is_access);
    let unknown = overview.unknown.unreviewable.iter().map(|one| (&*one.location.address, &*one.location.path));
    redacted.filter_map(|one| Some((one.address.as_deref()?, &*one.path))).chain(unknown)
}

/// Those of the findings that depend on such a value.
pub(crate) fn unreviewable_subjects<'f>(
    findings: impl Iterator<Item = &'f Finding>,
) -> impl Iterator<Item = (&'f str, &'f str)> {
    let subjects = findings.flat_map(|finding| &finding.subjects).filter(|one| one.is_unreviewable);
    subjects.map(|subject| (&*subject.address, subject.path.as_deref().unwrap_or_default()))
}

/// The access changes that cannot be reviewed, and that are no policy, network rule or container definition.
fn other_unreviewable(overview: &Overview, explanation: &Explanation) -> Option<Warning> {
    let mut named = HashSet::default();
    named.extend(unreviewable_definitions(overview).flat_map(|(address, path)| [(address, top(path)), (address, "")]));
    let others = unreviewable_subjects(explanation.recorded()).filter(|place| named.insert(*place));

    let others: Vec<_> = others.collect();
    let names = distinct(others.iter().map(|(address, path)| code(if path.is_empty() { address } else { top(path) })));
    let names = list_some(names, MAX_NAMED_SETTINGS);
    let text = match others.len() {
        0 => return None,
        1 => format!("an access setting ({names}) cannot be reviewed, because it is unknown until apply or redacted"),
        count => format!(
            "{count} access settings ({names}) cannot be reviewed, because they are unknown until apply or redacted"
        ),
    };
    Some(Warning::new(text, list_places(others.iter().map(|(address, path)| attribute_place(address, path)))))
}

/// The redacted changes, unless all of them are about access.
pub(crate) fn redactions(overview: &Overview) -> Option<Fact> {
    let has_other_redactions = overview.unreadable.iter().any(|change| !change.is_access);
    if !has_other_redactions {
        return None;
    }
    let text = overview.unreadable_changes()?;
    Some(Fact::new("redacted", text, Weight::Notice).with_kind(FactKind::Background))
}

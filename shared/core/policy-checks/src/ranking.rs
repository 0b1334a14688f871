//! Ranks findings by the severity that people see, so that a record drops the least severe ones.

use std::collections::BTreeMap;

use plangate_findings::{Detail, FindingCode, Severity};

use crate::consequences::{Consequence, ConsequenceKind};
use crate::describe::Described;
use crate::hidden_values::HiddenValues;

/// Returns a key for each finding that sorts the most severe first.
pub(crate) fn ranks(
    described: &[Described<'_>],
    consequences: &[Consequence<'_>],
    hidden: &HiddenValues,
) -> Vec<(u8, u8)> {
    let mut effects = BTreeMap::new();
    for consequence in consequences {
        let severity = consequence.description.severity().unwrap_or(Severity::Medium);
        let is_drift = consequence.kind != ConsequenceKind::Removal;
        let known = effects.entry((consequence.subject(), is_drift)).or_insert(severity);
        *known = severity.at_least(*known);
    }

    let ranks = described.iter().map(|one| {
        let (severity, position) = one.rank();
        let severity = if hidden.is_guessed_credential(one.finding) { Severity::Medium.sort_key() } else { severity };
        let own = (severity, position);
        let Some(subject) = one.finding.object() else { return own };

        let is_drift = matches!(
            FindingCode::of_code(&one.finding.reason),
            Some(FindingCode::DriftPresent | FindingCode::ResourceNotFound)
        );
        // One finding is enough to show a consequence.
        let effect = effects.remove(&(subject, is_drift)).filter(|_| one.finding.detail() != Some(Detail::AccessStays));
        let of_hidden = hidden.severity_of_drift(subject.0).filter(|_| is_drift);
        effect.into_iter().chain(of_hidden).map(|severity| (severity.sort_key(), 0)).fold(own, Ord::min)
    });
    ranks.collect()
}

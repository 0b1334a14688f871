//! Ranks findings by the severity that people see, so that a record drops the least severe ones.

use plangate_findings::{Detail, FindingCode, FindingRecord, Severity};

use crate::hidden_values::HiddenValues;
use crate::rating::{RatedConsequences, Rating};

/// Returns a key for each finding that sorts the most severe first.
pub(crate) fn ranks<'r>(
    findings: &'r [FindingRecord],
    ratings: &[Rating],
    mut consequences: RatedConsequences<'r>,
    hidden: &HiddenValues,
) -> Vec<(u8, u8)> {
    let ranks = findings.iter().zip(ratings).map(|(finding, rating)| {
        let (severity, position) = rating.rank;
        let severity = if hidden.is_guessed_credential(finding) { Severity::Medium.sort_key() } else { severity };
        let own = (severity, position);
        let Some(subject) = finding.object() else { return own };

        let is_drift = matches!(
            FindingCode::of_code(&finding.reason),
            Some(FindingCode::DriftPresent | FindingCode::ResourceNotFound)
        );
        // One finding is enough to show a consequence.
        let effect = match consequences.remove(&(subject, is_drift)) {
            Some(severity) if finding.detail() != Some(Detail::AccessStays) => Some(severity),
            _ => None,
        };
        let of_hidden = if is_drift { hidden.severity_of_drift(subject.0) } else { None };
        effect.into_iter().chain(of_hidden).map(|severity| (severity.sort_key(), 0)).fold(own, Ord::min)
    });
    ranks.collect()
}

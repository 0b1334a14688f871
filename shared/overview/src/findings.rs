//! Turns the recorded findings of a run into what people read.
//!
//! A record has only a reason code, an address and a path. [`causes`] gets the sentences from the redacted plan and joins those about
//! one cause. This module then merges equal findings of different resources.

mod causes;
mod headlines;
mod model;

use std::collections::BTreeMap;

use plangate_base::display::inert;
use plangate_findings::FindingRecord;
use plangate_findings::SeverityCounts;

use crate::group::split;
pub use model::{Finding, Judged, KnownSeverity, SourceLine, Subject};

/// Further findings with the same reason and severity share one entry on a first screen.
const MAX_SIMILAR_FINDINGS: usize = 6;

/// Writes a record on one line: reason, address, path.
#[must_use]
pub fn finding(finding: &FindingRecord) -> String {
    let parts = [Some(&finding.reason), finding.address.as_ref(), finding.path.as_ref()];
    parts.into_iter().flatten().map(|part| inert(part)).collect::<Vec<_>>().join("  ")
}

/// Explains every record, the most severe first.
#[must_use]
pub fn explain(records: &[FindingRecord], judged: &Judged<'_>) -> Vec<Finding> {
    let mut findings = with_consequences(records, judged);
    findings.retain(Finding::is_recorded);
    findings
}

/// Like [`explain`], and also describes the deletions and reverts that the policy has no finding for.
pub(crate) fn with_consequences(records: &[FindingRecord], judged: &Judged<'_>) -> Vec<Finding> {
    merge(causes::describe(records, judged))
}

/// Like [`with_consequences`], but no finding is less severe than what is `known` about one of its subjects.
pub(crate) fn with_known_severities(
    records: &[FindingRecord],
    judged: &Judged<'_>,
    known: &[KnownSeverity],
) -> Vec<Finding> {
    let mut by_subject = BTreeMap::<_, Vec<_>>::new();
    known.iter().for_each(|one| by_subject.entry((&one.address, &one.path)).or_default().push(one));

    let mut findings = causes::describe(records, judged);
    for finding in &mut findings {
        let own = finding.subjects.iter().filter_map(|subject| by_subject.get(&(&subject.address, &subject.path)));
        let own = Vec::from_iter(own.flatten());
        finding.is_over_budget |= own.iter().any(|one| one.is_over_budget);
        if let Some(severity) = own.iter().map(|one| one.severity).min().filter(|severity| *severity < finding.severity)
        {
            finding.severity = severity;
            finding.details.push("plangate checked the redacted value, which decides this severity".to_owned());
        }
    }
    findings.sort_by_key(|finding| finding.severity);
    merge(findings)
}

fn merge(findings: Vec<Finding>) -> Vec<Finding> {
    split(findings, Finding::merge_key).into_iter().filter_map(Finding::merge).collect()
}

/// Shortens a long list. What is cut keeps its severity and its resources.
pub(crate) fn abridge(findings: &[Finding]) -> Vec<Finding> {
    let kind = |finding: &Finding| (finding.severity, finding.reasons.first().cloned());
    let mut seen = BTreeMap::<_, usize>::new();
    let (mut kept, cut): (Vec<_>, Vec<_>) = findings.iter().cloned().partition(|finding| {
        let count = seen.entry(kind(finding)).or_default();
        *count += 1;
        *count <= MAX_SIMILAR_FINDINGS
    });

    kept.extend(split(cut, kind).into_iter().filter_map(Finding::summarize));
    kept.sort_by_key(|finding| finding.severity);
    kept
}

/// Counts findings by severity.
#[must_use]
pub fn severities(findings: &[Finding]) -> SeverityCounts {
    findings.iter().map(|finding| finding.severity).collect()
}

/// Lists the policy settings behind findings: `protect, max_changes.total`.
#[must_use]
pub fn settings(findings: &[Finding]) -> Option<String> {
    let names = model::distinct(findings.iter().flat_map(|finding| &finding.settings).copied());
    (!names.is_empty()).then(|| names.join(", "))
}

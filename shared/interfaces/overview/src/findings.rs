//! Turns the recorded findings of a run into what people read.
//!
//! A record has only a reason code, an address and a path. [`causes`] gets the sentences from the redacted plan and joins those about
//! one cause. This module then merges findings with the same claims. Only after that do they get their [`names`] and short
//! headlines, because ids and counts depend on what is merged.

mod causes;
mod draft;
mod grades;
mod headlines;
mod merging;
mod model;
mod names;
mod shortening;
mod subjects;

use std::collections::BTreeMap;

use plangate_base::display::inert;
use plangate_base::hashing::distinct;
use plangate_findings::{FindingCode, FindingRecord, Severity, SeverityCounts};
use plangate_policy_checks::index::{Directory, WorkspaceIndex};

use self::draft::Draft;
use crate::fact::Fact;
use crate::group::split;
pub(crate) use causes::names_users;
pub(crate) use headlines::follows_first_apply;
pub use model::{Finding, FindingId, Judged, KnownSeverity, SourceLine, Subject};

/// Further medium or low findings with the same reason share one entry on a first screen.
const MAX_SIMILAR_FINDINGS: usize = 6;

/// Writes a record on one line: reason, address, path.
pub fn finding(finding: &FindingRecord) -> String {
    let parts = [Some(&finding.reason), finding.address.as_ref(), finding.path.as_ref()];
    parts.into_iter().flatten().map(|part| inert(part)).collect::<Vec<_>>().join("  ")
}

/// What the records of a plan mean.
#[derive(Debug, Clone, Default)]
pub(crate) struct Explanation {
    /// The findings, and the deletions and reverts that the policy has no finding for. The most severe comes first.
    pub(crate) effects: Vec<Finding>,
    /// The records about which nothing specific can be said.
    pub(crate) vague: Vec<Finding>,
}

/// Returns the findings that people see, the most severe first.
pub fn explain(records: &[FindingRecord], judged: &Judged<'_>) -> Vec<Finding> {
    Explanation::completed(records, judged).effects.into_iter().filter(Finding::is_recorded).collect()
}

/// Like [`explain`], followed by the records that people only see as "not checked".
pub fn explain_all(records: &[FindingRecord], judged: &Judged<'_>) -> Vec<Finding> {
    let Explanation { effects, vague } = Explanation::completed(records, judged);
    effects.into_iter().filter(Finding::is_recorded).chain(vague).collect()
}

impl Explanation {
    fn completed(records: &[FindingRecord], judged: &Judged<'_>) -> Self {
        let Some(planned) = judged.change else { return Self::new(records, judged, &[], None) };
        let (plan, records) = judged.complete(planned, records);
        let index = WorkspaceIndex::with_predictions(&plan, planned, Some(&judged.assessment.supplement));
        Self::new(&records, &Judged { change: Some(&plan), ..*judged }, &[], Some(&index))
    }

    /// No finding is less severe than what is `known` about one of its subjects.
    pub(crate) fn new(
        records: &[FindingRecord],
        judged: &Judged<'_>,
        known: &[KnownSeverity],
        index: Option<&WorkspaceIndex<'_, '_>>,
    ) -> Self {
        let mut by_subject = BTreeMap::<_, Vec<_>>::new();
        known.iter().for_each(|one| by_subject.entry((&one.address, &one.path)).or_default().push(one));

        let mut findings = causes::describe(records, judged, index);
        for Draft { finding, details, .. } in &mut findings {
            let own = finding.subjects.iter().filter_map(|subject| by_subject.get(&(&subject.address, &subject.path)));
            let own = Vec::from_iter(own.flatten().filter(|one| one.is_breakage == finding.is_breakage()));
            finding.is_over_budget |= own.iter().any(|one| one.is_over_budget);
            let is_drift = finding.reasons.iter().any(|code| code == FindingCode::DriftPresent.code());
            let drifted = if is_drift { finding.subjects.as_slice() } else { &[] };
            let of_drift = drifted.iter().filter_map(|one| judged.assessment.hidden.severity_of_drift(&one.address));
            let severity = Severity::highest(own.iter().filter_map(|one| one.severity).chain(of_drift));
            if let Some(severity) = severity.filter(|severity| finding.is_vague || severity.is_above(finding.severity))
            {
                (finding.severity, finding.is_vague) = (severity, false);
                details.push(grades::decided_by_hidden_value());
            }
        }
        findings.sort_by_key(|one| one.finding.severity.sort_key());

        let empty = Directory::default();
        let (vague, effects) = split(findings, Draft::merge_key)
            .into_iter()
            .filter_map(|same| Draft::finish(same, index.map_or(&empty, WorkspaceIndex::directory)))
            .partition(|finding| finding.is_vague);
        Self { effects, vague }
    }

    /// Iterates over the recorded findings, the vague ones last.
    pub(crate) fn recorded(&self) -> impl Iterator<Item = &Finding> {
        self.effects.iter().filter(|effect| effect.is_recorded()).chain(&self.vague)
    }
}

/// Converts findings, each with the names of its workspaces, to the rows of a first screen. Equal headlines share a row. So do many similar ones,
/// unless they are critical or high. Such a row keeps their severity, number and resources.
pub(crate) fn to_facts(mut findings: Vec<(Finding, String)>) -> Vec<Fact> {
    merging::fold_old_addresses(&mut findings);
    let equal = split(findings, |(finding, workspaces)| (finding.headline_key(), workspaces.clone()));
    let findings = equal.into_iter().filter_map(|same| {
        let (mut findings, mut workspaces): (Vec<Finding>, Vec<_>) = same.into_iter().unzip();
        findings.sort_by_key(|finding| finding.severity.sort_key());
        let highest = findings.first()?.severity;
        let number = severities(findings.iter().filter(|one| one.is_recorded() && one.severity == highest)).total();
        Some((Finding::merge_headlines(findings)?, (workspaces.pop()?, number)))
    });

    let kind = |(finding, (workspaces, _)): &(Finding, (String, u64))| {
        (finding.severity.sort_key(), finding.reasons.first().cloned(), workspaces.clone(), finding.acceptance.clone())
    };
    let mut seen = BTreeMap::<_, usize>::new();
    let (kept, folded): (Vec<_>, Vec<_>) = findings.partition(|one| {
        let count = seen.entry(kind(one)).or_default();
        *count += 1;
        one.0.severity.is_at_least(Severity::High) || one.0.is_unverified || *count <= MAX_SIMILAR_FINDINGS
    });

    let rows = kept.into_iter().map(|one| vec![one]).chain(split(folded, kind)).filter_map(|similar| {
        let (findings, mut places): (Vec<_>, Vec<_>) = similar.into_iter().unzip();
        let finding_count = places.iter().map(|(_, number)| number).sum();
        let finding = Finding::summarize(findings)?;
        Some((finding.severity, Fact { workspaces: places.pop()?.0, finding_count, ..finding.to_fact() }))
    });
    let mut rows = Vec::from_iter(rows);
    rows.sort_by_key(|(severity, _)| severity.sort_key());
    rows.into_iter().map(|(_, fact)| fact).collect()
}

/// Counts the findings whose severity is known.
pub fn severities<'f>(findings: impl IntoIterator<Item = &'f Finding>) -> SeverityCounts {
    findings.into_iter().filter(|finding| !finding.is_unrated).map(|finding| finding.severity).collect()
}

/// Lists the policy settings behind findings: `protect, max_changes.total`.
pub fn settings(findings: &[Finding]) -> Option<String> {
    let names = distinct(findings.iter().flat_map(|finding| &finding.settings).cloned());
    (!names.is_empty()).then(|| names.join(", "))
}

//! What a reader sees of a plan that belongs to no run.

use plangate_base::display::inert;
use plangate_findings::{FindingRecord, SeverityCounts};
use plangate_projection::ProjectionView;
use plangate_secrets::RedactionNote;

use crate::counts::Tense;
use crate::fact::{Fact, FactKind};
use crate::findings::{Finding, Judged, KnownSeverity, SourceLine};
use crate::model::Overview;
use crate::{findings, plan_facts};

/// The summary of a plan. Its text is safe to print.
#[derive(Debug, Clone)]
pub struct PlanSummary<'a> {
    /// What to call the plan.
    pub name: String,
    /// The diff.
    pub overview: Overview,
    /// The rows of the first screen, other than the findings.
    pub facts: Vec<Fact>,
    /// The findings, and the deletions that the policy allows.
    pub(crate) effects: Vec<Finding>,
    pub(crate) records: &'a [FindingRecord],
    pub(crate) plan: &'a ProjectionView<'a>,
}

impl<'a> PlanSummary<'a> {
    /// Summarizes a redacted plan and the `records` of its findings.
    #[must_use]
    pub fn new(
        name: &str,
        plan: &'a ProjectionView<'a>,
        records: &'a [FindingRecord],
        redactions: &[RedactionNote],
        judged: Judged<'_>,
        known: &[KnownSeverity],
    ) -> Self {
        let overview = Overview::with_findings(plan, records).with_redaction_notes(redactions);
        let effects = findings::with_known_severities(records, &Judged { change: Some(plan), ..judged }, known);

        let mut facts = plan_facts::unreviewable(&overview, true);
        facts.extend(plan_facts::instance_refresh(&overview));
        facts.extend(plan_facts::changes(&overview, Tense::Planned));
        Self { name: inert(name), overview, facts, effects, records, plan }
    }

    /// Gives the findings their files and lines. `locate` takes an address and a path.
    pub fn locate(&mut self, locate: impl Fn(&str, Option<&str>) -> Option<SourceLine>) {
        for subject in self.effects.iter_mut().flat_map(|finding| &mut finding.subjects) {
            subject.source = locate(&subject.address, subject.path.as_deref());
        }
    }

    /// Iterates over the findings, the most severe first.
    pub fn findings(&self) -> impl Iterator<Item = &Finding> {
        self.effects.iter().filter(|effect| effect.is_recorded())
    }

    /// Counts the findings by severity.
    #[must_use]
    pub fn severities(&self) -> SeverityCounts {
        self.findings().map(|finding| finding.severity).collect()
    }

    /// Whether an access change is redacted or unknown until apply.
    #[must_use]
    pub fn has_unreviewable_access(&self) -> bool {
        self.facts.iter().any(|fact| fact.kind == FactKind::Unreviewable)
            || self.findings().any(|one| one.is_unreviewable)
    }

    /// Counts the changes as the engine does: `2 to add, 1 to destroy`.
    #[must_use]
    pub fn tally(&self) -> String {
        Some(self.overview.tally(Tense::Planned))
            .filter(|text| !text.is_empty())
            .unwrap_or_else(|| "no resource changes".to_owned())
    }
}

//! What a list of runs shows of the findings of each.

use std::cmp::Reverse;

use plangate_findings::{Severity, SeverityCounts};
use plangate_projection::ProjectionView;
use plangate_records::run::Run;

use crate::fact::Fact;
use crate::findings::{Finding, severities};
use crate::run_summary::{RunContext, explain_run};

/// The most severe finding of a run, and how many there are.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TopFinding {
    /// The finding. Without the plan, another one can be the most severe.
    pub finding: Finding,
    /// The counts of all findings.
    pub counts: SeverityCounts,
}

impl TopFinding {
    /// Returns `None` for a run without findings. Without the `plan`, the counts are those that the run has stored.
    #[must_use]
    pub fn new(run: &Run, plan: Option<&ProjectionView<'_>>, context: RunContext<'_>) -> Option<Self> {
        let findings = explain_run(run, plan, context);
        let counts = run.severities.filter(|_| plan.is_none()).unwrap_or_else(|| severities(&findings));
        Some(Self { finding: findings.into_iter().next().filter(|_| counts.total() > 0)?, counts })
    }

    /// Returns the highest severity of the run.
    #[must_use]
    pub fn severity(&self) -> Severity {
        self.counts.highest().map_or(self.finding.severity, |(severity, _)| severity)
    }

    /// Returns a key that sorts the most severe run first, and runs without findings last.
    #[must_use]
    pub fn rank(top: Option<&Self>) -> Reverse<SeverityCounts> {
        Reverse(top.map(|top| top.counts).unwrap_or_default())
    }

    /// Converts it to one row.
    #[must_use]
    pub fn to_fact(&self) -> Fact {
        let text = match self.counts.total() {
            0 | 1 => self.finding.to_brief(),
            _ if self.finding.severity == self.severity() => format!("{} ({})", self.finding.to_brief(), self.counts),
            total => format!("{total} findings ({})", self.counts),
        };

        let mut finding = Finding::new(self.severity(), text);
        finding.reasons.clone_from(&self.finding.reasons);
        finding.to_fact()
    }
}

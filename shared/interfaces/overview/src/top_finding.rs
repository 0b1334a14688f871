//! What a list of runs shows of the findings of each.

use std::cmp::Reverse;

use plangate_findings::{Severity, SeverityCounts};

use crate::fact::Fact;
use crate::findings::Finding;
use crate::judgement::Judgement;
use crate::verdict_line::VerdictLine;

/// The most severe finding of a run, and how many there are.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TopFinding {
    /// The finding. If its severity is unknown, another one can be the most severe.
    pub finding: Finding,
    /// The counts.
    pub verdict: VerdictLine,
}

impl TopFinding {
    /// Returns `None` for a run without findings.
    pub fn new(judgement: &Judgement) -> Option<Self> {
        judgement.verdict.worst()?;
        Some(Self { finding: judgement.findings().next()?.clone(), verdict: judgement.verdict })
    }

    /// Returns the highest severity of the run, unless it is unknown.
    pub fn severity(&self) -> Option<Severity> {
        if self.verdict.unrated == 0 || self.verdict.severities.critical > 0 { self.verdict.worst() } else { None }
    }

    /// Returns a key that sorts the most severe run first, and runs without findings last.
    pub fn rank(top: Option<&Self>) -> Reverse<SeverityCounts> {
        top.map(|top| top.verdict).unwrap_or_default().rank()
    }

    /// Converts it to one row.
    pub fn to_fact(&self) -> Fact {
        let counts = self.verdict.severities_in_words();
        let text = match self.verdict.severities.total() + self.verdict.unrated {
            0 | 1 => self.finding.to_brief(),
            total if self.finding.is_unrated => format!("{total} findings ({counts})"),
            _ => format!("{} ({counts})", self.finding.to_brief()),
        };

        let mut finding = Finding::new(self.severity().unwrap_or(Severity::Critical), text);
        finding.is_unrated = self.severity().is_none();
        finding.reasons.clone_from(&self.finding.reasons);
        finding.to_fact()
    }
}

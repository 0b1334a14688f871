//! The verdict on a whole plan: one sentence, which is the same in every interface.

use std::cmp::Reverse;
use std::fmt;
use std::ops::Add;

use plangate_base::display::{capital, count};
use plangate_findings::{Severity, SeverityCounts};
use serde::{Deserialize, Serialize};

use crate::verdicts::Verdict;

/// How many resources, or other things, have each verdict as their worst.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct VerdictCounts {
    pub with_findings: u64,
    pub unchecked: u64,
    pub routine: u64,
}

/// The counts of a plan, taken before any list is cut.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct VerdictLine {
    pub severities: SeverityCounts,
    /// The findings whose severity is unknown. A decision treats them as critical.
    pub unrated: u64,
    /// `None` for an older run without its plan.
    pub resources: Option<VerdictCounts>,
    pub outputs: VerdictCounts,
    /// What the engine's line does not count: reads of data sources, actions and deferred changes.
    pub others: VerdictCounts,
}

impl VerdictCounts {
    pub const fn total(&self) -> u64 {
        self.with_findings.saturating_add(self.unchecked).saturating_add(self.routine)
    }
}

impl FromIterator<Verdict> for VerdictCounts {
    fn from_iter<I: IntoIterator<Item = Verdict>>(verdicts: I) -> Self {
        let mut counts = Self::default();
        for verdict in verdicts {
            *match verdict {
                Verdict::Finding => &mut counts.with_findings,
                Verdict::NotChecked => &mut counts.unchecked,
                Verdict::Routine => &mut counts.routine,
            } += 1;
        }
        counts
    }
}

impl Add for VerdictCounts {
    type Output = Self;

    fn add(self, other: Self) -> Self {
        Self {
            with_findings: self.with_findings + other.with_findings,
            unchecked: self.unchecked + other.unchecked,
            routine: self.routine + other.routine,
        }
    }
}

impl VerdictLine {
    /// Adds up several plans. They share findings, so the caller counts those.
    pub(crate) fn sum<'l>(lines: impl Iterator<Item = &'l Self>, severities: SeverityCounts) -> Self {
        let start = Self { severities, resources: Some(VerdictCounts::default()), ..Self::default() };
        lines.fold(start, |sum, line| Self {
            severities,
            unrated: sum.unrated + line.unrated,
            resources: sum.resources.zip(line.resources).map(|(sum, own)| sum + own),
            outputs: sum.outputs + line.outputs,
            others: sum.others + line.others,
        })
    }

    /// The number of findings that an approver has to accept as critical.
    pub const fn critical(&self) -> u64 {
        self.severities.critical + self.unrated
    }

    /// The highest severity, for a decision, an order or a color.
    pub fn worst(&self) -> Option<Severity> {
        (self.unrated > 0).then_some(Severity::Critical).or(self.severities.highest().map(|(severity, _)| severity))
    }

    /// Returns a key that sorts the most severe plan first.
    pub const fn rank(&self) -> Reverse<SeverityCounts> {
        Reverse(SeverityCounts { critical: self.critical(), ..self.severities })
    }

    /// Whether the plan changes something, and all of that is routine.
    pub fn is_routine(&self) -> bool {
        let all = self.resources.map(|resources| resources + self.outputs + self.others);
        self.worst().is_none() && all.is_some_and(|all| all.routine > 0 && all.routine == all.total())
    }

    /// Writes `1 critical, 2 of unknown severity`.
    pub fn severities_in_words(&self) -> String {
        let unrated = (self.unrated > 0).then(|| format!("{} of unknown severity", self.unrated));
        let rated = (self.severities.total() > 0).then(|| self.severities.to_string());
        Vec::from_iter(rated.into_iter().chain(unrated)).join(", ")
    }

    /// Writes it for a cell of a table: `1 high, 2 not checked`, or `routine`.
    pub fn to_brief(&self) -> String {
        if self.is_routine() {
            return "routine".to_owned();
        }
        let resources =
            self.resources.filter(|all| all.unchecked > 0).map(|all| format!("{} not checked", all.unchecked));
        let others = self.unchecked_beside().map(|(number, noun)| format!("{} not checked", count(number, noun)));
        let findings = self.worst().map(|_| self.severities_in_words());
        Vec::from_iter(findings.into_iter().chain(resources).chain(others)).join(", ")
    }

    /// The same with the routine changes beside others: `2 critical, 1 not checked, 1 routine`.
    pub fn to_counts(&self) -> String {
        let routine = self.resources.map(|all| all.routine).filter(|number| *number > 0 && !self.is_routine());
        let parts = [self.to_brief()].into_iter().chain(routine.map(|number| format!("{number} routine")));
        Vec::from_iter(parts.filter(|part| !part.is_empty())).join(", ")
    }

    /// How many changes of any kind were not checked.
    pub fn unchecked(&self) -> u64 {
        self.all().unchecked
    }

    /// How many changes of any kind have a finding or are routine.
    pub fn judged(&self) -> u64 {
        self.all().with_findings + self.all().routine
    }

    fn all(&self) -> VerdictCounts {
        self.resources.unwrap_or_default() + self.outputs + self.others
    }

    /// Writes the sentences without the first capital and the last period. `scope` follows the findings: ` in 3 plans`.
    pub fn to_clause(&self, scope: &str) -> String {
        let findings = match (self.severities.total(), self.severities.highest(), self.unrated) {
            (0, _, 0) => "no findings".to_owned(),
            (0, _, unrated) => format!("{} of unknown severity", count(unrated, "finding")),
            (total, Some((severity, number)), 0) if number == total => count(total, &format!("{severity} finding")),
            (total, _, unrated) => format!("{} findings ({})", total + unrated, self.severities_in_words()),
        };

        let mut sentences = Vec::from_iter(self.resources_in_words());
        sentences.extend(
            self.unchecked_beside()
                .map(|(number, noun)| format!("{} {} not checked", count(number, noun), verb(number, "was", "were"))),
        );
        match sentences.is_empty() && self.worst().is_none() {
            true => format!("{findings}{scope}, and no changes"),
            false => sentences.iter().fold(findings + scope, |all, next| all + ". " + next),
        }
    }

    fn unchecked_beside(&self) -> impl Iterator<Item = (u64, &'static str)> {
        [(self.outputs.unchecked, "output"), (self.others.unchecked, "other change")]
            .into_iter()
            .filter(|(number, _)| *number > 0)
    }

    fn resources_in_words(&self) -> Option<String> {
        let Some(resources) = self.resources else {
            return Some("Without the plan, plangate cannot count what was not checked".to_owned());
        };
        if self.is_routine() {
            return Some(match resources.routine {
                0 => "No resource changes, and the rest is routine".to_owned(),
                1 => "The only change is routine".to_owned(),
                all => format!("All {all} changes are routine"),
            });
        }

        let parts = [
            (resources.with_findings, "has findings", "have findings"),
            (resources.unchecked, "was not checked", "were not checked"),
            (resources.routine, "is routine", "are routine"),
        ];
        let parts = parts.into_iter().filter(|(number, ..)| *number > 0);
        let mut parts =
            Vec::from_iter(parts.map(|(number, one, several)| format!("{number} {}", verb(number, one, several))));
        let last = parts.pop()?;
        let others = if parts.is_empty() { String::new() } else { parts.join(", ") + " and " };
        Some(format!("Of {}, {others}{last}", count(resources.total(), "resource")))
    }
}

const fn verb<'v>(number: u64, one: &'v str, several: &'v str) -> &'v str {
    if number == 1 { one } else { several }
}

/// For example `1 high finding. Of 4 resources, 1 has findings, 2 were not checked and 1 is routine.`
impl fmt::Display for VerdictLine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.", capital(&self.to_clause("")))
    }
}

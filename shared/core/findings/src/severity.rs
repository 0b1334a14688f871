//! Severity orders and colors findings. It never decides whether a run can be auto-approved.

use std::fmt;

use plangate_base::coded_enum;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

coded_enum! {
    /// How much a finding matters. The most severe sorts first.
    pub unordered enum Severity {
        /// Irreversible, or exposes the account.
        Critical = "critical",
        /// A likely outage, or access that matters.
        High = "high",
        /// Needs a look.
        Medium = "medium",
        /// Housekeeping.
        Low = "low",
    }
}

// Without `Ord`, because "the larger one" could mean the more severe or the later.
impl Severity {
    /// A key that sorts the most severe first.
    pub const fn sort_key(self) -> u8 {
        self as u8
    }

    pub const fn is_at_least(self, other: Self) -> bool {
        self.sort_key() <= other.sort_key()
    }

    pub const fn is_above(self, other: Self) -> bool {
        !other.is_at_least(self)
    }

    pub const fn is_at_most(self, other: Self) -> bool {
        other.is_at_least(self)
    }

    pub const fn is_below(self, other: Self) -> bool {
        !self.is_at_least(other)
    }

    /// Raises it to `floor`.
    #[must_use]
    pub const fn at_least(self, floor: Self) -> Self {
        if self.is_at_least(floor) { self } else { floor }
    }

    pub fn highest(severities: impl IntoIterator<Item = Self>) -> Option<Self> {
        severities.into_iter().reduce(Self::at_least)
    }
}

/// The number of findings of each severity. Findings with the same cause count once.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "run.v1.severities")]
pub struct SeverityCounts {
    /// The number of critical findings: changes that are irreversible, or expose the account.
    pub critical: u64,
    /// The number of high-severity findings, such as a likely outage or significant new access.
    pub high: u64,
    /// The number of medium-severity findings: other changes that need a look.
    pub medium: u64,
    /// The number of low-severity findings: housekeeping, such as an unpinned provider.
    pub low: u64,
}

impl SeverityCounts {
    /// Counts one more finding.
    pub const fn add(&mut self, severity: Severity) {
        match severity {
            Severity::Critical => self.critical += 1,
            Severity::High => self.high += 1,
            Severity::Medium => self.medium += 1,
            Severity::Low => self.low += 1,
        }
    }

    /// Returns the highest severity that occurs, and how often.
    pub fn highest(&self) -> Option<(Severity, u64)> {
        self.nonzero().next()
    }

    /// Returns the number of all findings.
    pub fn total(&self) -> u64 {
        self.nonzero().map(|(_, count)| count).sum()
    }

    /// Adds the findings of `other`.
    #[must_use]
    pub fn plus(self, other: Self) -> Self {
        self.combine(other, u64::saturating_add)
    }

    /// Returns how many findings of each severity it has more than `other`.
    #[must_use]
    pub fn beyond(self, other: Self) -> Self {
        self.combine(other, u64::saturating_sub)
    }

    fn combine(self, other: Self, with: fn(u64, u64) -> u64) -> Self {
        Self {
            critical: with(self.critical, other.critical),
            high: with(self.high, other.high),
            medium: with(self.medium, other.medium),
            low: with(self.low, other.low),
        }
    }

    /// Iterates over the severities that occur, with their counts.
    pub fn nonzero(self) -> impl Iterator<Item = (Severity, u64)> {
        let counts = [self.critical, self.high, self.medium, self.low];
        Severity::ALL.iter().copied().zip(counts).filter(|(_, count)| *count > 0)
    }
}

impl FromIterator<Severity> for SeverityCounts {
    fn from_iter<I: IntoIterator<Item = Severity>>(severities: I) -> Self {
        let mut counts = Self::default();
        severities.into_iter().for_each(|severity| counts.add(severity));
        counts
    }
}

/// For example `1 critical, 2 medium`.
impl fmt::Display for SeverityCounts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&Vec::from_iter(self.nonzero().map(|(severity, count)| format!("{count} {severity}"))).join(", "))
    }
}

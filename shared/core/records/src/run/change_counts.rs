//! Resource counts as OpenTofu and Terraform print them: a replacement is one to add and one to destroy.

use std::fmt;

use plangate_base::types::Counts;

use crate::run::Run;

/// The three numbers of the engine's `Plan:` line.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct ChangeCounts {
    /// Created or replaced.
    pub add: u64,
    /// Updated in place.
    pub change: u64,
    /// Destroyed or replaced.
    pub destroy: u64,
}

impl ChangeCounts {
    /// Converts the counts of a projection. They leave out the `kept_replacements`, whose old object is not destroyed.
    pub const fn new(counts: Counts, kept_replacements: u64) -> Self {
        let Counts { create, update, delete, replace } = counts;
        Self { add: create + replace + kept_replacements, change: update, destroy: delete + replace }
    }

    /// Writes the counts that are not zero: `+2 -1`.
    pub fn to_symbols(self) -> String {
        Vec::from_iter(self.nonzero(["+", "~", "-"]).map(|(count, sign)| format!("{sign}{count}"))).join(" ")
    }

    /// Writes the counts that are not zero with these words: `2 added, 1 destroyed`.
    pub fn to_words(self, words: [&str; 3]) -> String {
        Vec::from_iter(self.nonzero(words).map(|(count, word)| format!("{count} {word}"))).join(", ")
    }

    fn nonzero(self, labels: [&str; 3]) -> impl Iterator<Item = (u64, &str)> {
        [self.add, self.change, self.destroy].into_iter().zip(labels).filter(|(count, _)| *count > 0)
    }
}

/// For example `2 to add, 0 to change, 1 to destroy`.
impl fmt::Display for ChangeCounts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} to add, {} to change, {} to destroy", self.add, self.change, self.destroy)
    }
}

impl Run {
    /// Returns the counts of the plan, if the run has one.
    pub fn change_counts(&self) -> Option<ChangeCounts> {
        Some(ChangeCounts::new(self.projection.as_ref()?.counts, self.kept_replacements.unwrap_or(0)))
    }
}

//! The checks of a commit that other programs have set.

use std::collections::BTreeSet;

use crate::facts::Checks;

/// The names of the job that plans. It fails with any workspace, and each of these has a status of its own.
const PLANNING_JOBS: [&str; 2] = ["plangate", "plangate-plan"];

/// The result of one check.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CheckState {
    /// It succeeded, or was skipped.
    Passed,
    /// It has not ended.
    Pending,
    /// It ended otherwise.
    Failed,
}

/// A job or a status of another program.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Check {
    /// The name.
    pub name: String,
    /// The result.
    pub state: CheckState,
}

impl Check {
    /// Whether it is the job that runs `plangate repo plan`.
    #[must_use]
    pub fn is_planning_job(&self) -> bool {
        PLANNING_JOBS.contains(&self.name.as_str())
    }
}

/// Sums up checks. A failed one counts more than one that is not done.
pub(crate) fn sum_up(checks: Vec<Check>) -> Checks {
    let (mut pending, mut failed) = (BTreeSet::new(), BTreeSet::new());
    for Check { name, state } in checks.into_iter().filter(|check| !check.is_planning_job()) {
        match state {
            CheckState::Passed => false,
            CheckState::Pending => pending.insert(name),
            CheckState::Failed => failed.insert(name),
        };
    }
    match (failed.is_empty(), pending.is_empty()) {
        (false, _) => Checks::Failed(failed.into_iter().collect()),
        (true, false) => Checks::Pending(pending.into_iter().collect()),
        (true, true) => Checks::Passed,
    }
}

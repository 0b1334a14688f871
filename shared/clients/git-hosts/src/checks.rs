//! The checks of a commit that other programs have set.

use std::collections::BTreeSet;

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
    pub fn is_planning_job(&self) -> bool {
        PLANNING_JOBS.contains(&self.name.as_str())
    }
}

/// The checks of a commit, without those of plangate.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Checks {
    /// All have passed, or there are none.
    Passed,
    /// Some are not done yet. Their names.
    Pending(Vec<String>),
    /// Some have failed. Their names.
    Failed(Vec<String>),
}

impl Checks {
    /// Sums up the checks with one of these `names`, or else all. A failed one counts more than one that is not done.
    pub fn sum_up(checks: &[Check], names: Option<&[&str]>) -> Self {
        let counts =
            |check: &&Check| !check.is_planning_job() && names.is_none_or(|names| names.contains(&&*check.name));
        let with = |state| {
            let found = checks.iter().filter(counts).filter(|check| check.state == state);
            Vec::from_iter(BTreeSet::from_iter(found.map(|check| check.name.clone())))
        };
        match (with(CheckState::Failed), with(CheckState::Pending)) {
            (failed, _) if !failed.is_empty() => Self::Failed(failed),
            (_, pending) if !pending.is_empty() => Self::Pending(pending),
            _ => Self::Passed,
        }
    }
}

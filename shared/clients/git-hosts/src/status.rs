//! Statuses of commits, which a branch protection can require.

use std::collections::BTreeMap;

pub use plangate_records::run::wording::State;

/// The longest summary, in characters. Statuses of commits on GitHub have no more.
const LONGEST: usize = 140;

/// A status.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Status {
    /// The name, such as `plangate/production`.
    pub name: String,
    /// The state.
    pub state: State,
    /// One line for people. What exceeds 140 characters is cut off.
    pub summary: String,
    /// The page to which the status leads.
    pub page: Option<String>,
    /// Whether it has buttons for the commands, where the forge supports them.
    pub has_actions: bool,
}

impl Status {
    /// The summary as the forge gets it.
    pub(crate) fn line(&self) -> String {
        if self.summary.chars().count() <= LONGEST {
            return self.summary.clone();
        }
        self.summary.chars().take(LONGEST - 1).chain(['…']).collect()
    }
}

/// A status as the forge shows it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ShownStatus {
    /// The forge's id.
    pub id: u64,
    /// The name.
    pub name: String,
    /// The state.
    pub state: State,
    /// The line for people.
    pub summary: String,
}

impl ShownStatus {
    /// Whether the forge need not be called to show this status.
    pub fn shows(&self, status: &Status) -> bool {
        self.name == status.name && self.state == status.state && self.summary == status.line()
    }
}

/// The newest status of each name. Both forges keep older ones.
pub(crate) fn newest(statuses: impl IntoIterator<Item = ShownStatus>) -> Vec<ShownStatus> {
    let mut newest = BTreeMap::<String, ShownStatus>::new();
    for status in statuses {
        if newest.get(&status.name).is_none_or(|known| known.id < status.id) {
            newest.insert(status.name.clone(), status);
        }
    }
    newest.into_values().collect()
}

//! Names a subset of the workspaces in few words.

use plangate_base::display::list_some;

/// A subset of this size is always listed.
const MAX_SHORT_LIST: usize = 3;

/// The names of all workspaces. A subset is a sorted list of positions.
pub(super) struct WorkspaceNames<'a>(Vec<&'a str>);

impl<'a> WorkspaceNames<'a> {
    pub(super) const fn new(names: Vec<&'a str>) -> Self {
        Self(names)
    }

    pub(super) const fn len(&self) -> usize {
        self.0.len()
    }

    pub(super) fn get(&self, index: usize) -> &'a str {
        self.0.get(index).copied().unwrap_or_default()
    }

    /// Names at most `max` workspaces: those of the subset, or the others if they are far fewer.
    pub(super) fn list(&self, subset: &[usize], max: usize) -> String {
        let others = self.0.len().saturating_sub(subset.len());
        if subset.len() <= MAX_SHORT_LIST || others * 2 > subset.len() || others > max {
            return list_some(subset.iter().map(|index| self.get(*index)), max);
        }
        if others == 0 {
            return format!("all {} workspaces", subset.len());
        }

        let excepted = (0..self.0.len()).filter(|index| subset.binary_search(index).is_err());
        format!("{} workspaces (not {})", subset.len(), list_some(excepted.map(|index| self.get(index)), max))
    }
}

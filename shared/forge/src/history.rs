//! The history of a branch.

use plangate_base::purpose::CommitId;
use plangate_base::time::Timestamp;

use crate::facts::Account;

/// The most commits that [`Forge::commits_between`](crate::Forge::commits_between) lists.
pub const MAX_COMMITS: usize = 2_000;

/// A commit with its parents.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CommitNode {
    /// The commit.
    pub id: CommitId,
    /// The first parent comes first.
    pub parents: Vec<CommitId>,
}

/// An update of a branch, by a push or a merge.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BranchUpdate {
    /// The head before, unless the update created the branch.
    pub before: Option<CommitId>,
    /// The head afterwards.
    pub after: CommitId,
    /// Who pushed or merged.
    pub by: Account,
    /// Whether it is known to be a `git push`. GitLab does not distinguish those from merges.
    pub is_push: bool,
    /// When it happened, if the forge tells that.
    pub at: Option<Timestamp>,
}

/// The account that has made every update of a branch, from its creation up to `head`. `updates` begin with the newest.
///
/// Each update must start where the one before it ended: the list can be cut, and GitLab leaves out a push of many branches.
pub(crate) fn sole_pusher(updates: &[BranchUpdate], head: &CommitId) -> Option<Account> {
    let mut older = updates.iter().skip_while(|update| update.after != *head);
    let mut update = older.next().filter(|update| update.by.id != Account::unknown().id)?;
    while let Some(before) = &update.before {
        update = older.next().filter(|earlier| earlier.after == *before && earlier.by.id == update.by.id)?;
    }
    Some(update.by.clone())
}

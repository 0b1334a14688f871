//! The history of a branch.

use plangate_base::purpose::CommitId;
use plangate_base::time::Timestamp;

use crate::facts::Account;

/// The most commits that [`GitHost::commits_between`](crate::Forge::commits_between) lists.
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

/// Who has written or pushed commits of a pull request.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Contributors {
    /// The commits whose author has an account.
    pub authors: Vec<(CommitId, Account)>,
    /// One for each push. [`Account::unknown`] is among them if there are too many pushes or commits to read.
    pub pushers: Vec<Account>,
}

impl Contributors {
    /// The authors and the pushers.
    pub fn accounts(&self) -> impl Iterator<Item = &Account> {
        self.authors.iter().map(|(_, author)| author).chain(&self.pushers)
    }
}

/// Every update of a branch, from `head` back to its creation. `updates` begin with the newest.
///
/// Each update must start where the one before it ended: the list can be cut, and GitLab leaves out a push of many branches.
pub(crate) fn unbroken_chain(updates: Vec<BranchUpdate>, head: &CommitId) -> Option<Vec<BranchUpdate>> {
    let mut older = updates.into_iter().skip_while(|update| update.after != *head);
    let mut chain = vec![older.next()?];
    while let Some(before) = &chain.last()?.before {
        let earlier = older.next().filter(|earlier| earlier.after == *before)?;
        chain.push(earlier);
    }
    Some(chain)
}

/// The known account that has made all of the updates.
pub(crate) fn sole_pusher(updates: &[BranchUpdate]) -> Option<Account> {
    let pusher = &updates.last()?.by;
    (pusher.id != Account::unknown().id && updates.iter().all(|update| update.by.id == pusher.id))
        .then(|| pusher.clone())
}

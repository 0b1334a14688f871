//! A range of commits in topological order, and the update of the branch that brought each.

use std::collections::BTreeMap;

use plangate_base::purpose::CommitId;
use plangate_git_hosts::{BranchUpdate, CommitNode};

/// Sorts commits so that each comes before its parents (Kahn's algorithm). APIs sort by date, which a committer can choose.
pub(crate) fn children_first(commits: Vec<CommitNode>) -> Vec<CommitNode> {
    let mut by_id: BTreeMap<CommitId, CommitNode> =
        commits.into_iter().map(|commit| (commit.id.clone(), commit)).collect();
    let mut children: BTreeMap<CommitId, usize> = BTreeMap::new();
    for parent in by_id.values().flat_map(|commit| &commit.parents) {
        *children.entry(parent.clone()).or_default() += 1;
    }

    let mut worklist: Vec<CommitId> = by_id.keys().filter(|id| !children.contains_key(id)).cloned().collect();
    let mut sorted = Vec::new();
    while let Some(id) = worklist.pop() {
        let Some(commit) = by_id.remove(&id) else { continue };
        for parent in &commit.parents {
            let left = children.entry(parent.clone()).or_insert(1);
            *left -= 1;
            worklist.extend((*left == 0).then(|| parent.clone()));
        }
        sorted.push(commit);
    }
    sorted
}

/// Finds the oldest of `updates` that has each of the `sorted` commits. `updates` begins with the newest, and can have gaps.
pub(crate) fn updates_by_commit<'a>(
    sorted: &'a [CommitNode],
    updates: &'a [BranchUpdate],
) -> BTreeMap<&'a CommitId, &'a BranchUpdate> {
    const UNLISTED: usize = usize::MAX;
    let mut heads: BTreeMap<&CommitId, usize> =
        updates.iter().filter_map(|update| Some((update.before.as_ref()?, UNLISTED))).collect();
    heads.extend(updates.iter().enumerate().map(|(index, update)| (&update.after, index)));

    let mut inherited: BTreeMap<&CommitId, usize> = BTreeMap::new();
    let mut found = BTreeMap::new();
    for commit in sorted {
        let index = heads.get(&commit.id).or(inherited.get(&commit.id)).copied().unwrap_or(UNLISTED);
        for parent in &commit.parents {
            let oldest = inherited.entry(parent).or_insert(index);
            *oldest = index.max(*oldest);
        }
        found.extend(updates.get(index).map(|update| (&commit.id, update)));
    }
    found
}

//! A part of a repository's history without gaps, which answers what a forge would answer. Commits never change, so it never gets outdated.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::purpose::CommitId;
use plangate_git_hosts::CommitNode;
use serde::{Deserialize, Serialize};

/// So many commits with SHA-256 ids fit into an item of the table.
const CAPACITY: usize = 4_000;

/// Commits above a floor. None of them is in the floor's history, and each parent that is not among them is.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(into = "Stored", try_from = "Stored")]
pub(crate) struct KnownCommits {
    pub(crate) floor: CommitId,
    /// A commit that has the floor in its history. Newer commits are read from here.
    pub(crate) tip: CommitId,
    parents: BTreeMap<CommitId, Vec<CommitId>>,
}

impl KnownCommits {
    pub(crate) fn starting_at(commit: &CommitId) -> Self {
        Self { floor: commit.clone(), tip: commit.clone(), parents: BTreeMap::new() }
    }

    pub(crate) fn has(&self, commit: &CommitId) -> bool {
        *commit == self.floor || self.parents.contains_key(commit)
    }

    /// The commit and its history, down to the first commits that are not above the floor.
    fn history<'a>(&'a self, commit: &'a CommitId) -> BTreeSet<&'a CommitId> {
        let (mut found, mut worklist) = (BTreeSet::new(), vec![commit]);
        while let Some(id) = worklist.pop() {
            if found.insert(id) {
                worklist.extend(self.parents.get(id).into_iter().flatten());
            }
        }
        found
    }

    /// Whether the floor is in the history of a commit. Only then can questions about the commit be answered.
    pub(crate) fn stands_on_floor(&self, commit: &CommitId) -> bool {
        self.history(commit).contains(&self.floor)
    }

    /// The commit to which the floor has to sink, so that `commit` stands on it.
    pub(crate) fn lower_floor_for(&self, commit: &CommitId) -> Option<CommitId> {
        self.history(commit).into_iter().find(|id| !self.parents.contains_key(id)).cloned()
    }

    /// Adds the commits that `head` has and the tip lacks. Returns false if there is no room.
    pub(crate) fn add_newer(&mut self, head: &CommitId, commits: Vec<CommitNode>) -> bool {
        let is_added = self.add(commits);
        if is_added && self.history(head).contains(&self.tip) {
            self.tip = head.clone();
        }
        is_added
    }

    /// Adds the commits that the floor has and `floor` lacks. Returns false if there is no room, or they do not lead there.
    pub(crate) fn add_older(&mut self, floor: &CommitId, commits: Vec<CommitNode>) -> bool {
        let is_added = commits.iter().any(|commit| commit.parents.contains(floor)) && self.add(commits);
        if is_added {
            self.floor = floor.clone();
        }
        is_added
    }

    fn add(&mut self, mut commits: Vec<CommitNode>) -> bool {
        commits.retain(|commit| !self.parents.contains_key(&commit.id));
        let has_room = self.parents.len() + commits.len() <= CAPACITY;
        if has_room {
            self.parents.extend(commits.into_iter().map(|commit| (commit.id, commit.parents)));
        }
        has_room
    }

    /// The commits that `head` has and `base` lacks. Both stand on the floor.
    pub(crate) fn between(&self, base: &CommitId, head: &CommitId) -> Vec<CommitNode> {
        let node = |id: &&CommitId| Some(CommitNode { id: (*id).clone(), parents: self.parents.get(*id)?.clone() });
        self.history(head).difference(&self.history(base)).filter_map(node).collect()
    }

    /// Whether `ancestor` is in the history of a commit that stands on the floor. `None` if the answer is that for the floor.
    pub(crate) fn contains(&self, commit: &CommitId, ancestor: &CommitId) -> Option<bool> {
        let is_found = self.history(commit).contains(ancestor);
        (is_found || self.parents.contains_key(ancestor)).then_some(is_found)
    }
}

/// Each id is stored once. `parents` has their positions, for as many commits as are above the floor.
#[derive(Serialize, Deserialize)]
struct Stored {
    floor: CommitId,
    tip: CommitId,
    ids: Vec<CommitId>,
    parents: Vec<Vec<usize>>,
}

impl From<KnownCommits> for Stored {
    fn from(KnownCommits { floor, tip, parents }: KnownCommits) -> Self {
        let below: BTreeSet<&CommitId> = parents.values().flatten().filter(|id| !parents.contains_key(id)).collect();
        let ids: Vec<CommitId> = parents.keys().chain(below).cloned().collect();
        let positions: BTreeMap<&CommitId, usize> = ids.iter().zip(0..).collect();
        let positions_of = |ids: &Vec<CommitId>| ids.iter().filter_map(|id| positions.get(id).copied()).collect();
        let parents = parents.values().map(positions_of).collect();
        Self { floor, tip, ids, parents }
    }
}

impl TryFrom<Stored> for KnownCommits {
    type Error = &'static str;

    fn try_from(Stored { floor, tip, ids, parents }: Stored) -> Result<Self, Self::Error> {
        let at = |positions: Vec<usize>| positions.into_iter().map(|at| ids.get(at).cloned()).collect::<Option<_>>();
        let parents = ids.iter().zip(parents).map(|(id, positions)| Some((id.clone(), at(positions)?)));
        Ok(Self { floor, tip, parents: parents.collect::<Option<_>>().ok_or("a parent is missing")? })
    }
}

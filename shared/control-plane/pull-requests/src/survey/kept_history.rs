//! Reads the history of a branch once for all workspaces and pull requests, and keeps it in the table.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::purpose::CommitId;
use plangate_base::time::Timestamp;
use plangate_control::ports::store::Store;
use plangate_control::pull_requests::memos::Memo;
use plangate_git_hosts::{CallError, CommitNode, GitHost, MAX_COMMITS};
use serde::{Deserialize, Serialize};

use super::cache::unless_refused;
use crate::known_commits::KnownCommits;

/// The most entries beside the commits, so that the item stays within the table's limit.
const MAX_MERGES: usize = 600;
const MAX_TOO_OLD: usize = 300;

/// After so many new answers, they are stored at once. The function may be about to time out.
const MAX_UNSAVED: usize = 25;

#[derive(Default, Serialize, Deserialize)]
struct Kept {
    commits: Option<KnownCommits>,
    /// The commits to which the floor cannot sink.
    too_old: BTreeSet<CommitId>,
    /// The merged pull requests that are related to a commit.
    merges: BTreeMap<CommitId, Vec<u64>>,
}

/// What became of the attempt to let a commit stand on the floor.
#[derive(PartialEq, Eq)]
enum Placement {
    Placed,
    /// The forge does not know it or the tip, or it is too far ahead.
    Unconnected,
    TooOld,
}

pub(crate) struct KeptHistory<'a> {
    store: &'a dyn Store,
    forge: &'a dyn GitHost,
    memo: Memo,
    now: Timestamp,
    /// `None` until it is needed.
    kept: Option<Kept>,
    unconnected: BTreeSet<CommitId>,
    unsaved: usize,
}

impl<'a> KeptHistory<'a> {
    pub(crate) const fn new(store: &'a dyn Store, forge: &'a dyn GitHost, memo: Memo, now: Timestamp) -> Self {
        Self { store, forge, memo, now, kept: None, unconnected: BTreeSet::new(), unsaved: 0 }
    }

    /// The commits that `head` has and `base` lacks, in any order. `None` if one is unknown, or there are too many.
    pub(crate) async fn between(
        &mut self,
        base: &CommitId,
        head: &CommitId,
    ) -> Result<Option<Vec<CommitNode>>, CallError> {
        if self.begin_at(head).await?
            && let Some(known) = self.with(base).await?
        {
            return Ok(Some(known.between(base, head)).filter(|commits| commits.len() <= MAX_COMMITS));
        }
        Ok(unless_refused(self.forge.commits_between(base, head).await)?.flatten())
    }

    /// Adds a commit of the branch. If it does not fit to what is known, the history begins anew. Returns whether it is known now.
    pub(super) async fn begin_at(&mut self, head: &CommitId) -> Result<bool, CallError> {
        if self.place(head).await? == Placement::Unconnected {
            self.kept = Some(Kept { commits: Some(KnownCommits::starting_at(head)), ..Kept::default() });
            self.unconnected.clear();
        }
        Ok(self.place(head).await? == Placement::Placed)
    }

    /// The known commits, if `commit` can be made to stand on their floor.
    pub(crate) async fn with(&mut self, commit: &CommitId) -> Result<Option<&KnownCommits>, CallError> {
        if self.place(commit).await? != Placement::Placed {
            return Ok(None);
        }
        Ok(self.kept().await.commits.as_ref())
    }

    async fn place(&mut self, commit: &CommitId) -> Result<Placement, CallError> {
        let (forge, is_unconnected) = (self.forge, self.unconnected.contains(commit));
        let Kept { commits, too_old, .. } = self.kept().await;
        let Some(known) = commits else { return Ok(Placement::Unconnected) };
        if is_unconnected {
            return Ok(Placement::Unconnected);
        }
        if known.stands_on_floor(commit) {
            return Ok(Placement::Placed);
        }
        if too_old.contains(commit) {
            return Ok(Placement::TooOld);
        }

        if !known.has(commit) {
            let newer = unless_refused(forge.commits_between(&known.tip, commit).await)?.flatten();
            if !newer.is_some_and(|newer| known.add_newer(commit, newer)) {
                self.unconnected.insert(commit.clone());
                return Ok(Placement::Unconnected);
            }
        }
        if let Some(floor) = known.lower_floor_for(commit)
            && !known.stands_on_floor(commit)
        {
            let older = unless_refused(forge.commits_between(&floor, &known.floor).await)?.flatten();
            if let Some(older) = older {
                known.add_older(&floor, older);
            }
        }
        let placement = if known.stands_on_floor(commit) { Placement::Placed } else { Placement::TooOld };
        if placement == Placement::TooOld && too_old.len() < MAX_TOO_OLD {
            too_old.insert(commit.clone());
        }
        self.unsaved += 1;
        self.save().await;
        Ok(placement)
    }

    pub(super) async fn merges_with(&mut self, commit: &CommitId) -> Option<Vec<u64>> {
        self.kept().await.merges.get(commit).cloned()
    }

    /// Keeps an answer that will not change.
    pub(super) async fn keep_merges(&mut self, commit: &CommitId, numbers: Vec<u64>) {
        let merges = &mut self.kept().await.merges;
        if merges.contains_key(commit) {
            return;
        }
        if merges.len() >= MAX_MERGES {
            merges.clear();
        }
        merges.insert(commit.clone(), numbers);
        self.unsaved += 1;
        if self.unsaved >= MAX_UNSAVED {
            self.save().await;
        }
    }

    /// Without the table, the forge is asked again.
    pub(super) async fn save(&mut self) {
        if self.unsaved > 0
            && let Some(kept) = &self.kept
            && let Err(error) = self.memo.write(self.store, kept, self.now).await
        {
            tracing::warn!(%error, "the history of the branch was not stored");
        }
        self.unsaved = 0;
    }

    async fn kept(&mut self) -> &mut Kept {
        if self.kept.is_none() {
            let read = self.memo.read(self.store).await;
            self.kept = read.inspect_err(|error| tracing::warn!(%error, "the history was not read")).ok().flatten();
        }
        self.kept.get_or_insert_default()
    }
}

//! The stored pause of a workspace.

use plangate_base::ids::WorkspaceId;
use plangate_base::purpose::CommitId;
use plangate_base::time::Timestamp;
use serde::{Deserialize, Serialize};

use super::cause::PauseCause;
use crate::error::Error;
use crate::ports::store::{Item, MOST_KEYS, Store, Write};
use crate::table::keys::pause_key;
use crate::table::rows;

const MAX_CAUSES: usize = 20;
const MAX_OLDER_COMMITS: usize = 500;

/// What has ended the last pause.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Resumption {
    pub(super) commit: Option<CommitId>,
    /// When its run was proposed.
    pub(super) proposed_at: Timestamp,
    /// The short ids of commits before it, newest first. Nobody can ask GitHub or GitLab about the commit of a run from the CLI.
    pub(super) older_commits: Vec<String>,
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Stored {
    /// The oldest first.
    causes: Vec<PauseCause>,
    /// The highest number that a cause has had.
    count: u64,
    resumption: Option<Resumption>,
}

/// Whether a workspace is paused, and why.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WorkspacePause {
    /// The workspace.
    pub workspace: WorkspaceId,
    stored: Stored,
    version: u64,
}

impl WorkspacePause {
    pub(crate) fn from_item(workspace: &WorkspaceId, item: Option<&Item>) -> Result<Self, Error> {
        let stored = item.map(rows::read).transpose()?.unwrap_or_default();
        Ok(Self { workspace: workspace.clone(), stored, version: item.map_or(0, |item| item.version) })
    }

    /// Reads the pause of a workspace.
    pub async fn load(store: &dyn Store, workspace: &WorkspaceId) -> Result<Self, Error> {
        Self::from_item(workspace, store.get(&pause_key(workspace)).await?.as_ref())
    }

    /// Reads the pauses of those `workspaces` that are paused. A corrupt item is left out: it fails the runs of its own workspace.
    pub async fn load_paused(store: &dyn Store, workspaces: &[&WorkspaceId]) -> Result<Vec<Self>, Error> {
        let mut found = Vec::new();
        for ids in workspaces.chunks(MOST_KEYS) {
            let items = store.get_all(&Vec::from_iter(ids.iter().map(|id| pause_key(id)))).await?;
            let pauses = ids.iter().zip(&items).filter_map(|(id, item)| Self::from_item(id, item.as_ref()).ok());
            found.extend(pauses.filter(|pause| pause.latest().is_some()));
        }
        Ok(found)
    }

    /// The open causes, oldest first. Without any, the workspace is following.
    pub fn causes(&self) -> &[PauseCause] {
        &self.stored.causes
    }

    /// The newest open cause.
    pub fn latest(&self) -> Option<&PauseCause> {
        self.stored.causes.last()
    }

    /// The open cause that says that the merge with this number was rejected or canceled in this very workspace.
    pub fn withdrawal_of(&self, number: u64) -> Option<&PauseCause> {
        let is_own = |cause: &&PauseCause| cause.pull_request.as_ref().is_some_and(|id| id.number == number);
        self.causes().iter().filter(is_own).find(|cause| cause.kind.is_withdrawal() && cause.upstream.is_none())
    }

    pub(super) const fn count(&self) -> u64 {
        self.stored.count
    }

    pub(super) const fn resumption(&self) -> Option<&Resumption> {
        self.stored.resumption.as_ref()
    }

    /// Makes `cause` the latest one. Returns whether its event is new here.
    pub(super) fn add(&mut self, mut cause: PauseCause) -> bool {
        let causes = &mut self.stored.causes;
        let known = causes.iter().position(|known| known.is_same_event(&cause)).map(|index| causes.remove(index));
        if let Some(known) = &known {
            let proposers = &known.proposers | &cause.proposers;
            let told = if known.upstream.is_none() && cause.upstream.is_some() { known } else { &cause };
            cause = PauseCause { at: cause.at, proposers, has_older: known.has_older, ..told.clone() };
        }
        self.stored.count += 1;
        causes.push(PauseCause { number: self.stored.count, ..cause });

        if causes.len() > MAX_CAUSES {
            let oldest = causes.remove(0);
            if let Some(next) = causes.first_mut() {
                next.proposers.extend(oldest.proposers);
                next.has_older = true;
            }
        }
        known.is_none()
    }

    /// Ends the causes for which `is_dismissed` holds, and returns them.
    pub(crate) fn dismiss(&mut self, is_dismissed: impl Fn(&PauseCause) -> bool) -> Vec<PauseCause> {
        self.stored.causes.extract_if(.., |cause| is_dismissed(cause)).collect()
    }

    /// Ends all causes.
    pub(super) fn resume(&mut self, mut resumption: Resumption) {
        let older = &mut resumption.older_commits;
        if let Some(former) = self.stored.resumption.take() {
            let commits = former.commit.iter().map(|commit| commit.short().to_owned()).chain(former.older_commits);
            older.extend(Vec::from_iter(commits.filter(|commit| !older.contains(commit))));
        }
        older.truncate(MAX_OLDER_COMMITS);

        self.stored.causes.clear();
        self.stored.resumption = Some(resumption);
    }

    /// The condition that it has not changed since it was read.
    pub(crate) fn check(&self) -> Write {
        Write::Check(pause_key(&self.workspace), self.version)
    }

    pub(crate) fn put(&self) -> Result<Write, Error> {
        let item = Item::new(pause_key(&self.workspace), rows::write("a pause", &self.stored)?);
        Ok(Write::Put(Item { version: self.version, ..item }))
    }
}

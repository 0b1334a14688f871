//! What GitHub or GitLab said about the target branch around the commit of a run. The reconciler records it before it proposes the run
//! and until the apply, so that the steps of the run make no network call (`R30`).

use std::collections::BTreeSet;
use std::fmt;

use plangate_base::ids::WorkspaceId;
use plangate_base::purpose::{CommitId, PullRequestId};
use plangate_base::time::Timestamp;
use plangate_records::run::Run;
use plangate_records::run::provenance::PullRequestSource;
use serde::{Deserialize, Serialize};

use crate::error::Error;
use crate::ports::store::{Item, Store, Write};
use crate::table::keys::branch_facts_key;
use crate::table::retry::{Attempt, commit};
use crate::table::rows;

const RETENTION_SECONDS: i64 = 90 * 24 * 3600;

/// How long an apply waits for a running check, or for the job of a later merge or push. After that, a person decides.
const MAX_PENDING_SECONDS: u32 = 30 * 60;

/// [`BranchFacts::oldest_review`] is an attribute of the item.
const REVIEW_ATTRIBUTE: &str = "oldest_review";

/// How a change came to the branch.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Arrival {
    /// Through a pull request that meets the workspace's requirements.
    Reviewed,
    /// The same, but a bot opened it and no person merged it.
    ByBot,
    /// Through a pull request that only waits for checks.
    ChecksRunning,
    /// Through a pull request that lacks a review, or has a failed check.
    RequirementMissed,
    /// Through a pull request whose reviews were given for another target branch.
    ReviewedForOtherTarget,
    /// Through a pull request whose last commit somebody has canceled.
    Canceled,
    /// Without a pull request.
    Pushed,
}

/// A merge or a direct push that is not known to leave the workspace untouched.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct BranchChange {
    /// Its newest commit on the branch.
    pub commit: CommitId,
    /// The number of its pull request.
    pub pull_request: Option<u64>,
    /// How it came to the branch.
    pub arrival: Arrival,
}

/// `#42`, or `commit 1a2b3c4d`.
impl fmt::Display for BranchChange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.pull_request {
            Some(number) => write!(f, "#{number}"),
            None => write!(f, "commit {}", self.commit.short()),
        }
    }
}

/// How the workspace's newest configuration on the branch relates to that of the run.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum BranchHead {
    /// The run's pull request is not merged.
    Unmerged,
    /// It is the same.
    Same,
    /// It has further changes, and reverts nothing of the run.
    Ahead,
    /// It reverts at least a part of the run.
    Reverts,
    /// The pipeline has not planned it yet, or has not reported whether a later push affects the workspace.
    Planning,
    /// The two cannot be compared.
    #[default]
    Unknown,
}

/// The branch around one commit, for one workspace. The default knows nothing.
///
/// Unknown fields are allowed, because items from before release 0.9 can have `reviewed`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct BranchFacts {
    /// The changes from the workspace's last full apply up to the commit, newest first.
    pub included: Vec<BranchChange>,
    /// Whether `included` has all of them.
    pub is_complete: bool,
    /// The changes after the commit, newest first.
    pub later: Vec<BranchChange>,
    /// What these do to the run's change.
    pub head: BranchHead,
    /// Which pull requests of the workspace's stops and of its last apply are merged or closed.
    pub ended_pull_requests: BTreeSet<PullRequestId>,
    /// Since when a check or a plan has been awaited. [`Self::record`] sets it.
    pub pending_since: Option<Timestamp>,
    /// When the oldest review was given on which an auto-approval would rest.
    #[serde(skip)]
    pub oldest_review: Option<Timestamp>,
}

impl BranchFacts {
    fn from_item(item: &Item) -> Result<Self, Error> {
        Ok(Self { oldest_review: rows::read_attribute(item, REVIEW_ATTRIBUTE)?, ..rows::read(item)? })
    }

    /// Reads the facts for a run that a pull request has proposed.
    pub async fn find(store: &dyn Store, run: &Run) -> Result<Option<Self>, Error> {
        if !run.is_from_forge() {
            return Ok(None);
        }
        let Some(commit) = run.commit() else { return Ok(None) };
        store.get(&branch_facts_key(&run.workspace, commit)).await?.as_ref().map(Self::from_item).transpose()
    }

    /// Stores the facts for the runs of the commit `at`, and returns them as stored.
    pub async fn record(
        self,
        store: &dyn Store,
        workspace: &WorkspaceId,
        at: &CommitId,
        now: Timestamp,
    ) -> Result<Self, Error> {
        let key = branch_facts_key(workspace, at);
        commit(store, workspace.as_str(), async || {
            let item = store.get(&key).await?;
            let known: Option<Self> = item.as_ref().and_then(|item| Self::from_item(item).ok());
            let same_wait = known.as_ref().filter(|known| known.pending() == self.pending());
            let since = same_wait.and_then(|known| known.pending_since).unwrap_or(now);
            let facts = Self { pending_since: self.pending().map(|_| since), ..self.clone() };
            if known.as_ref() == Some(&facts) {
                return Ok(Attempt::Done(facts));
            }

            let mut new = Item::new(key.clone(), rows::write("the facts about a branch", &facts)?);
            rows::write_attribute(&mut new, REVIEW_ATTRIBUTE, &facts.oldest_review)?;
            new.version = item.map_or(0, |item| item.version);
            new.ttl = Some(now.unix_seconds() + RETENTION_SECONDS);
            Ok(Attempt::Write(vec![Write::Put(new)], facts))
        })
        .await
    }

    fn pending(&self) -> Option<&BranchChange> {
        let running = self.included.iter().find(|change| change.arrival == Arrival::ChecksRunning);
        if self.head == BranchHead::Planning { running.or(self.later.first()) } else { running }
    }

    /// The change for whose checks or plan the apply of `run` waits. An urgent run waits for none.
    pub fn awaited(&self, run: &Run, now: Timestamp) -> Option<&BranchChange> {
        let is_in_time = self.pending_since.is_some_and(|since| since.seconds_until(now) < MAX_PENDING_SECONDS);
        if is_in_time && run.urgent().is_none() { self.pending() } else { None }
    }
}

/// Whether the run of a pull request would apply the pull request `id`, as its own or as an earlier merge.
pub(crate) async fn contains_pull_request(store: &dyn Store, run: &Run, id: &PullRequestId) -> Result<bool, Error> {
    // A side run has the merges of its workspace's branch, whichever repository it is shown in.
    let is_of_branch = |source: &&PullRequestSource| source.is_side_run || source.id.repository.is_same(&id.repository);
    let Some(source) = run.pull_request().filter(is_of_branch) else { return Ok(false) };
    if source.id.is_same(id) {
        return Ok(true);
    }
    let included = BranchFacts::find(store, run).await?.unwrap_or_default().included;
    Ok(included.iter().any(|change| change.pull_request == Some(id.number)))
}

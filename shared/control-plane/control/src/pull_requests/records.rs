//! The record of each pull request, and the lease that lets one process at a time work on it. Only `pull-requests` writes these items.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::purpose::CommitId;
use plangate_base::time::Timestamp;
use plangate_records::pull_request::accepted::AcceptedCommand;
use plangate_records::pull_request::{CommandAnswer, PullRequestId, SeenCommit, Unapplied};
use plangate_records::run::lock::{Lock, LockState};
use serde::{Deserialize, Serialize};

use crate::error::Error;
use crate::ports::store::{Item, MOST_KEYS, Store, Write};
use crate::pull_requests::KEPT_SECONDS;
use crate::pull_requests::cancels::HeldCancels;
use crate::pull_requests::shown_plans::ShownPlans;
use crate::pull_requests::side_runs::SideEntry;
use crate::table::keys::{DUE_PULL_REQUESTS, lock_key, pull_request_key, pull_request_of_key, run_key};
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{self, RunRow};

const CANCELS_ATTRIBUTE: &str = "cancels";

/// What plangate remembers of a pull request.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PullRequestRecord {
    /// The pull request.
    pub id: PullRequestId,
    /// The newest commit.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub newest: Option<SeenCommit>,
    /// The number of plangate's comment there.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub comment: Option<u64>,
    /// The digest of what plangate shows in the pull request.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub shown: Option<Digest>,
    /// When a wide pull request was last written to, and the digest of what could not wait then.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub written: Option<(Timestamp, Digest)>,
    /// The newest run of each workspace.
    #[serde(default)]
    pub runs: BTreeMap<WorkspaceId, RunId>,
    /// The readers of outputs that it has changed, and the workspaces in which a command has run their own branch's files.
    #[serde(skip_serializing_if = "BTreeMap::is_empty", default)]
    pub side_runs: BTreeMap<WorkspaceId, SideEntry>,
    /// Its applies whose readers are among those.
    #[serde(skip_serializing_if = "BTreeSet::is_empty", default)]
    pub passed_on: BTreeSet<RunId>,
    /// The workspaces in which the merge has asked for an apply.
    #[serde(skip_serializing_if = "BTreeSet::is_empty", default)]
    pub proposed: BTreeSet<WorkspaceId>,
    /// The workspaces in which it was decided whether the merge needs a plan-only run.
    #[serde(skip_serializing_if = "BTreeSet::is_empty", default)]
    pub decided_uploads: BTreeSet<WorkspaceId>,
    /// The digest of what the newest files of its workspaces were last updated from.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub recorded_files: Option<Digest>,
    /// Whether it is merged.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub merged: bool,
    /// The workspaces that lack its change, and in which it is time to apply it.
    #[serde(skip_serializing_if = "BTreeMap::is_empty", default)]
    pub unapplied: BTreeMap<WorkspaceId, Unapplied>,
    /// The workspaces in which a later merge or commit, such as `#43`, has taken the change back.
    #[serde(skip_serializing_if = "BTreeMap::is_empty", default)]
    pub reverted: BTreeMap<WorkspaceId, String>,
    /// The workspaces in which the merge was rejected. Its stop ends, and the history of applies forgets.
    #[serde(skip_serializing_if = "BTreeMap::is_empty", default)]
    pub rejections: BTreeMap<WorkspaceId, MergeRejection>,
    /// The workspaces that no job has planned since the merge, with the plan before it.
    #[serde(skip_serializing_if = "BTreeMap::is_empty", default)]
    pub unplanned: BTreeMap<WorkspaceId, RunId>,
    /// The commits whose checks it waits for.
    #[serde(skip_serializing_if = "BTreeSet::is_empty", default)]
    pub awaited_checks: BTreeSet<CommitId>,
    /// The commits of the target branch whose reports and plans can change what its comment says.
    #[serde(skip_serializing_if = "BTreeSet::is_empty", default)]
    pub awaited_reports: BTreeSet<CommitId>,
    /// What the comment has shown to reviewers.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub shown_plans: Option<ShownPlans>,
    /// The accounts whose reviews have met the requirement after the merge, while they had access.
    #[serde(skip_serializing_if = "BTreeSet::is_empty", default)]
    pub reviewers: BTreeSet<u64>,
    /// Present if the newest commit was planned as a draft where merges apply their plans.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub draft: Option<Draft>,
    /// The cancels that are still to be carried out. They are stored beside the body.
    #[serde(skip)]
    pub cancels: HeldCancels,
    /// The number of the last comment that was read for commands.
    #[serde(default)]
    pub seen_comment: u64,
    /// The deliveries of the pressed buttons, and the ids of the retries, that were handled.
    #[serde(default)]
    pub seen_presses: Vec<String>,
    /// The command that is being carried out.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub accepted: Option<AcceptedCommand>,
    /// What became of commands, oldest first.
    #[serde(default)]
    pub answers: Vec<CommandAnswer>,
    /// When to look again without an event.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub next: Option<Timestamp>,
    /// Whether the pull request has ended, and nothing more can happen to it.
    #[serde(default)]
    pub ended: bool,
}

impl PullRequestRecord {
    /// The newest run of each workspace, and the side runs.
    pub fn shown_runs(&self) -> impl Iterator<Item = (&WorkspaceId, &RunId)> {
        let sides = self.side_runs.iter().filter_map(|(workspace, entry)| Some((workspace, entry.run.as_ref()?)));
        self.runs.iter().chain(sides)
    }
}

/// The rejection of a merge in one workspace.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct MergeRejection {
    /// The rejected run.
    pub run: RunId,
    /// Whether its whole change is shown to have been applied after all.
    pub is_applied: bool,
}

/// A commit of a draft.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Draft {
    /// The commit.
    pub commit: CommitId,
    /// Whether the pull request has left draft since.
    pub has_ended: bool,
}

/// What the table has of a pull request.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct StoredPullRequest {
    record: PullRequestRecord,
    /// How often the record was leased. A process whose lease is not the last one must not write.
    leases: u64,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    lease: Option<StoredLease>,
    /// Whether another process has wanted the record since the last lease began.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    wanted: bool,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct StoredLease {
    by: String,
    until: Timestamp,
}

impl StoredPullRequest {
    fn from_item(item: &Item) -> Result<Self, Error> {
        let mut stored: Self = rows::read(item)?;
        stored.record.cancels = rows::read_attribute(item, CANCELS_ATTRIBUTE)?;
        Ok(stored)
    }

    /// What the table has, with its version, or an empty record.
    async fn load(store: &dyn Store, id: &PullRequestId) -> Result<(Self, u64), Error> {
        if let Some(item) = store.get(&pull_request_key(id)).await? {
            return Ok((Self::from_item(&item)?, item.version));
        }
        let record = PullRequestRecord {
            id: id.clone(),
            comment: None,
            shown: None,
            written: None,
            newest: None,
            runs: BTreeMap::new(),
            side_runs: BTreeMap::new(),
            passed_on: BTreeSet::new(),
            proposed: BTreeSet::new(),
            decided_uploads: BTreeSet::new(),
            recorded_files: None,
            merged: false,
            unapplied: BTreeMap::new(),
            reverted: BTreeMap::new(),
            rejections: BTreeMap::new(),
            unplanned: BTreeMap::new(),
            awaited_checks: BTreeSet::new(),
            awaited_reports: BTreeSet::new(),
            shown_plans: None,
            reviewers: BTreeSet::new(),
            draft: None,
            cancels: HeldCancels::default(),
            seen_comment: 0,
            seen_presses: Vec::new(),
            accepted: None,
            answers: Vec::new(),
            next: None,
            ended: false,
        };
        Ok((Self { record, leases: 0, lease: None, wanted: false }, 0))
    }

    /// From when on somebody has to look at the pull request, if no event comes before.
    fn due(&self, now: Timestamp) -> Option<Timestamp> {
        match &self.lease {
            // At the end of the lease, its process has crashed.
            Some(lease) => Some(lease.until),
            None if self.wanted => Some(now),
            None if self.record.ended => None,
            None => self.record.next,
        }
    }

    /// The write that stores it as the version after `version`.
    fn put(&self, version: u64, now: Timestamp) -> Result<Write, Error> {
        let place = self.due(now).map(|at| (DUE_PULL_REQUESTS.to_owned(), at.to_string()));
        let mut item = Item::new(pull_request_key(&self.record.id), rows::write("a pull request", self)?);
        rows::write_attribute(&mut item, CANCELS_ATTRIBUTE, &self.record.cancels)?;
        // The permanent URL of a pull request finds its runs here.
        let ttl = self.record.shown_runs().next().is_none().then_some(now.unix_seconds() + KEPT_SECONDS);
        (item.version, item.lists, item.ttl) = (version, place, ttl);
        Ok(Write::Put(item))
    }
}

/// A record on which only this process works. Only [`lease`] creates it.
#[derive(Debug)]
pub struct LeasedPullRequest {
    /// The record. A pull request without a record begins with an empty one.
    pub record: PullRequestRecord,
    /// The number of the lease.
    number: u64,
    by: String,
    seconds: u32,
}

impl LeasedPullRequest {
    /// How often the record has been leased, including this time.
    pub const fn number(&self) -> u64 {
        self.number
    }
}

/// Leases the record of a pull request for `seconds`. `by` is different for each process. `None` if another process has it; that process
/// looks again at its end.
pub async fn lease(
    store: &dyn Store,
    id: &PullRequestId,
    by: &str,
    now: Timestamp,
    seconds: u32,
) -> Result<Option<LeasedPullRequest>, Error> {
    commit(store, by, async || {
        let (mut stored, version) = StoredPullRequest::load(store, id).await?;
        // A lease with the same name belongs to this call: an earlier attempt was committed, and its answer was lost.
        if stored.lease.as_ref().is_some_and(|lease| lease.by != by && lease.until > now) {
            if stored.wanted {
                return Ok(Attempt::Done(None));
            }
            stored.wanted = true;
            return Ok(Attempt::Write(vec![stored.put(version, now)?], None));
        }
        stored.leases += 1;
        stored.lease = Some(StoredLease { by: by.to_owned(), until: now.plus_seconds(seconds) });
        stored.wanted = false;
        let (record, number) = (stored.record.clone(), stored.leases);
        let leased = LeasedPullRequest { record, number, by: by.to_owned(), seconds };
        Ok(Attempt::Write(vec![stored.put(version, now)?], Some(leased)))
    })
    .await
}

/// Makes a pull request [`due`], unless it has ended or has no record. Returns whether it is due.
pub async fn want(store: &dyn Store, id: &PullRequestId, now: Timestamp) -> Result<bool, Error> {
    commit(store, id.repository.as_str(), async || {
        let (mut stored, version) = StoredPullRequest::load(store, id).await?;
        if stored.wanted || stored.due(now).is_none() {
            return Ok(Attempt::Done(stored.wanted));
        }
        stored.wanted = true;
        Ok(Attempt::Write(vec![stored.put(version, now)?], true))
    })
    .await
}

/// Makes a pull request [`due`], also one that has ended or has no record.
pub async fn make_due(store: &dyn Store, id: &PullRequestId, now: Timestamp) -> Result<(), Error> {
    commit(store, id.repository.as_str(), async || {
        let (mut stored, version) = StoredPullRequest::load(store, id).await?;
        if std::mem::replace(&mut stored.wanted, true) {
            return Ok(Attempt::Done(()));
        }
        Ok(Attempt::Write(vec![stored.put(version, now)?], ()))
    })
    .await
}

/// Saves the record and keeps the lease, for as long again: before a call that must not happen twice.
///
/// # Errors
/// Another process has leased the record since, or the table does not answer.
pub async fn keep(store: &dyn Store, leased: &mut LeasedPullRequest, now: Timestamp) -> Result<(), Error> {
    let lease = StoredLease { by: leased.by.clone(), until: now.plus_seconds(leased.seconds) };
    save(store, leased, Some(lease), now).await.map(drop)
}

/// Saves the record and ends the lease. Returns whether another process wanted it meanwhile, so that somebody has to look again. If nobody
/// does, the pull request is [`due`].
///
/// # Errors
/// Another process has leased the record since, or the table does not answer.
pub async fn release(store: &dyn Store, leased: LeasedPullRequest, now: Timestamp) -> Result<bool, Error> {
    save(store, &leased, None, now).await
}

/// Saves the record together with the lease that it has from now on. Returns whether another process wants it.
async fn save(
    store: &dyn Store,
    leased: &LeasedPullRequest,
    lease: Option<StoredLease>,
    now: Timestamp,
) -> Result<bool, Error> {
    commit(store, &leased.by, async || {
        let (mut stored, version) = StoredPullRequest::load(store, &leased.record.id).await?;
        if stored.leases != leased.number {
            return Err(Error::Contended);
        }
        // Between two attempts, other processes can only have noted that they want the record.
        (stored.record, stored.lease) = (leased.record.clone(), lease.clone());
        Ok(Attempt::Write(vec![stored.put(version, now)?], stored.wanted))
    })
    .await
}

/// At most `limit` pull requests at which somebody has to look: their time has come, or the process that had leased them has crashed. The
/// most urgent ones come first.
pub async fn due(store: &dyn Store, now: Timestamp, limit: usize) -> Result<Vec<PullRequestId>, Error> {
    let items = store.list(DUE_PULL_REQUESTS, None, false, limit).await?;
    let now = now.to_string();
    let is_due = |item: &&Item| item.lists.as_ref().is_some_and(|(_, at)| *at <= now);
    Ok(items.iter().take_while(is_due).filter_map(|item| pull_request_of_key(&item.key)).collect())
}

/// The record of a pull request, to read it.
pub async fn find(store: &dyn Store, id: &PullRequestId) -> Result<PullRequestRecord, Error> {
    Ok(StoredPullRequest::load(store, id).await?.0.record)
}

/// Whether an approved run waits for this pull request, or in a workspace to which it has merged a change. A comment there can still
/// withdraw what that run would apply.
pub async fn concerns_approved_run(
    store: &dyn Store,
    record: &PullRequestRecord,
    now: Timestamp,
) -> Result<bool, Error> {
    let locks = Vec::from_iter(BTreeSet::from_iter(record.shown_runs().map(|(workspace, _)| lock_key(workspace))));
    for locks in locks.chunks(MOST_KEYS) {
        let mut holders = Vec::new();
        for item in store.get_all(locks).await?.iter().flatten() {
            if let Ok(Lock { lock: LockState::Held { run }, workspace, .. }) = rows::read(item)
                && ((record.merged && record.runs.contains_key(&workspace))
                    || record.shown_runs().any(|(_, own)| *own == run))
            {
                holders.push(run_key(&run));
            }
        }
        let is_approved = |item: &Item| RunRow::from_item(item).is_ok_and(|row| row.run.awaits_forge(now));
        if !holders.is_empty() && store.get_all(&holders).await?.iter().flatten().any(is_approved) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// The readable records of all pull requests that have not ended, each with whether a process is changing it.
pub async fn followed(store: &dyn Store) -> Result<Vec<(PullRequestRecord, bool)>, Error> {
    let items = store.list(DUE_PULL_REQUESTS, None, false, usize::MAX).await?;
    let stored = items.iter().filter_map(|item| StoredPullRequest::from_item(item).ok());
    Ok(stored.map(|stored| (stored.record, stored.lease.is_some())).collect())
}

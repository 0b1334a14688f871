//! How each commit came to a branch: by the merge of a pull request, or without one. Only `pull-requests` writes these items, from what
//! GitHub or GitLab says, and the API passes that on to the job of the push.

use plangate_api::{PullRequestReport, PushOrigin};
use plangate_base::purpose::{CommitId, RepositoryName};
use plangate_base::time::Timestamp;
use serde::{Deserialize, Serialize};

use crate::error::Error;
use crate::ports::store::{Item, Key, Store, Write};
use crate::pull_requests::KEPT_SECONDS;
use crate::table::keys::{UNFINISHED_PUSHES, push_record_key, push_report_key};
use crate::table::retry::{Attempt, commit};
use crate::table::rows;

/// A commit on a branch.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PushedCommit {
    /// The repository.
    pub repository: RepositoryName,
    /// The branch.
    pub branch: String,
    /// The commit.
    pub commit: CommitId,
}

impl PushedCommit {
    /// The commits of a push report, newest first. The report of a pull request has none.
    pub fn all_in(report: &PullRequestReport) -> impl Iterator<Item = Self> {
        report.push.iter().flat_map(|push| {
            std::iter::once(&report.commit).chain(&push.earlier).map(|commit| Self {
                repository: push.repository.clone(),
                branch: push.branch.as_str().to_owned(),
                commit: commit.clone(),
            })
        })
    }

    /// The commit on each branch for which a job has reported it.
    pub async fn reported(
        store: &dyn Store,
        repository: &RepositoryName,
        commit: &CommitId,
    ) -> Result<Vec<Self>, Error> {
        let reports = store.partition(&push_report_key(repository, "", commit).pk, "", usize::MAX).await?;
        let on_branch =
            |item: Item| Self { repository: repository.clone(), branch: item.key.sk, commit: commit.clone() };
        Ok(reports.into_iter().map(on_branch).collect())
    }

    /// The report of the push, if this is its newest commit. The item of an earlier commit only names that one.
    pub async fn own_report(&self, store: &dyn Store) -> Result<Option<PullRequestReport>, Error> {
        let item = store.get(&push_report_key(&self.repository, &self.branch, &self.commit)).await?;
        let report = item.filter(|item| serde_json::from_str::<CommitId>(&item.body).is_err());
        Ok(report.as_ref().map(rows::read).transpose()?)
    }

    fn key(&self) -> Key {
        push_record_key(&self.repository, &self.branch, &self.commit)
    }
}

/// What plangate knows about a commit on a branch.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PushRecord {
    /// The commit.
    pub pushed: PushedCommit,
    /// How it came to the branch.
    pub origin: PushOrigin,
    /// When plangate first heard of it.
    pub since: Timestamp,
    /// When the work on its report last failed, if the schedule still has to finish that.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub failed_at: Option<Timestamp>,
}

impl PushRecord {
    /// Reads the record, or begins one.
    pub async fn load(store: &dyn Store, pushed: &PushedCommit, now: Timestamp) -> Result<Self, Error> {
        Ok(Self::with_version(store, pushed, now).await?.0)
    }

    async fn with_version(store: &dyn Store, pushed: &PushedCommit, now: Timestamp) -> Result<(Self, u64), Error> {
        Ok(match store.get(&pushed.key()).await? {
            Some(item) => (rows::read(&item)?, item.version),
            None => (Self { pushed: pushed.clone(), origin: PushOrigin::Pending {}, since: now, failed_at: None }, 0),
        })
    }

    async fn update(
        store: &dyn Store,
        pushed: &PushedCommit,
        now: Timestamp,
        change: impl Fn(&mut Self),
    ) -> Result<(), Error> {
        commit(store, pushed.commit.as_str(), async || {
            let (stored, version) = Self::with_version(store, pushed, now).await?;
            let mut record = stored.clone();
            change(&mut record);
            if record == stored {
                return Ok(Attempt::Done(()));
            }

            let mut item = Item::new(pushed.key(), rows::write("a push", &record)?);
            item.version = version;
            item.lists = record.failed_at.map(|at| (UNFINISHED_PUSHES.to_owned(), at.to_string()));
            item.ttl = Some(now.unix_seconds() + KEPT_SECONDS);
            Ok(Attempt::Write(vec![Write::Put(item)], ()))
        })
        .await
    }

    /// Leaves the work on its report to the schedule.
    pub async fn postpone(&self, store: &dyn Store, now: Timestamp) -> Result<(), Error> {
        Self::update(store, &self.pushed, now, |stored| stored.failed_at = Some(now)).await
    }

    /// Takes it off the schedule, unless the work on a newer report has failed since it was read.
    pub async fn finish(&self, store: &dyn Store, now: Timestamp) -> Result<(), Error> {
        let Some(seen) = self.failed_at else { return Ok(()) };
        Self::update(store, &self.pushed, now, |stored| stored.failed_at = stored.failed_at.filter(|at| *at != seen))
            .await
    }
}

/// Stores how a commit came to its branch. A merge replaces a direct push and never the reverse, because a git host can tell a merge late.
pub async fn record_origin(
    store: &dyn Store,
    pushed: &PushedCommit,
    origin: PushOrigin,
    now: Timestamp,
) -> Result<(), Error> {
    PushRecord::update(store, pushed, now, |stored| {
        if stored.origin.merged().is_none() {
            stored.origin = origin;
        }
    })
    .await
}

/// How a commit came to its branch, as far as that is known.
pub async fn origin(store: &dyn Store, pushed: &PushedCommit) -> Result<PushOrigin, Error> {
    let record: Option<PushRecord> = store.get(&pushed.key()).await?.as_ref().map(rows::read).transpose()?;
    Ok(record.map_or(PushOrigin::Pending {}, |record| record.origin))
}

/// The same for the newest commit of a report. `None` unless it is about a push.
pub async fn origin_of_report(store: &dyn Store, report: &PullRequestReport) -> Result<Option<PushOrigin>, Error> {
    let Some(pushed) = PushedCommit::all_in(report).next() else { return Ok(None) };
    origin(store, &pushed).await.map(Some)
}

/// At most `limit` commits that were left to the schedule. Those that have waited longest for another attempt come first.
pub async fn unfinished(store: &dyn Store, limit: usize) -> Result<Vec<PushedCommit>, Error> {
    let items = store.list(UNFINISHED_PUSHES, None, false, limit).await?;
    Ok(items.iter().filter_map(|item| rows::read::<PushRecord>(item).ok()).map(|record| record.pushed).collect())
}

//! Finds the pull request that a reported commit has merged, so that no merge depends on its webhook. A direct push has none, so its files
//! are recorded here.

use std::time::Duration;

use plangate_api::PushOrigin;
use plangate_base::time::Timestamp;
use plangate_control::Error;
use plangate_control::pull_requests::pushes::{PushRecord, PushedCommit, record_origin};
use plangate_control::pull_requests::records::{PullRequestRecord, make_due};
use plangate_git_hosts::{CallError, GitHost, PullRequestFacts, RateLimit};
use plangate_records::pull_request::PullRequestId;

use crate::branch_files::BranchFilesKeeper;
use crate::reconciler::Worker;
use crate::survey::{ReconcileError, unless_refused};

/// For how many seconds a git host may call a commit a merge without naming the pull request. No job waits longer.
const MAX_LAG_SECONDS: u32 = 120;

impl Worker<'_> {
    /// Answers the report about a commit, and returns the pull request that it has merged. If the git host fails, the schedule tries again.
    pub(crate) async fn follow_push(
        &self,
        pushed: &PushedCommit,
        now: Timestamp,
    ) -> Result<Option<PullRequestId>, Error> {
        let record = PushRecord::load(self.store, pushed, now).await?;
        let mut pauses = self.pauses.iter();
        loop {
            match Box::pin(self.answer_push(&record, now)).await {
                Ok(merged) => return record.finish(self.store, now).await.map(|()| merged),
                Err(ReconcileError::Control(error)) => return Err(error),
                // A job is waiting, so a failure for a moment is not left to the schedule.
                Err(ReconcileError::Forge(CallError::Later { after: None, .. }))
                    if record.failed_at.is_none()
                        && let Some(pause) = pauses.next() =>
                {
                    tokio::time::sleep(*pause).await;
                }
                Err(ReconcileError::Forge(error)) => {
                    tracing::warn!(commit = %pushed.commit, code = error.code(), "a push is left to the schedule");
                    self.pause_if_asked(&pushed.repository, &error);
                    return record.postpone(self.store, now).await.map(|()| None);
                }
            }
        }
    }

    async fn answer_push(&self, record: &PushRecord, now: Timestamp) -> Result<Option<PullRequestId>, ReconcileError> {
        let PushedCommit { repository, branch, .. } = &record.pushed;
        let id = |number| PullRequestId { repository: repository.clone(), number };
        if let Some(number) = record.origin.merged() {
            return Ok(Some(id(number)));
        }
        let report = record.pushed.own_report(self.store).await?;
        let is_pending = record.origin == PushOrigin::Pending {};
        if !is_pending && report.is_none() {
            return Ok(None);
        }

        self.require_no_pause(repository)?;
        let Some(forge) = self.forges.client(repository).await? else {
            record_origin(self.store, &record.pushed, PushOrigin::Direct {}, now).await?;
            return Ok(None);
        };
        if is_pending {
            let merged = match (&report, forge.reserved_for()) {
                (Some(_), _) => {
                    let pause = self.pauses.first().copied().unwrap_or_default();
                    await_merge(forge.as_ref(), record, pause, now).await?
                }
                // A push can have a hundred earlier commits.
                (None, Some(after)) => return Err(RateLimit::Reserve.error(after).into()),
                (None, None) => merged_by(forge.as_ref(), &record.pushed).await?,
            };
            if let Some(number) = merged {
                // First, so that a crash cannot leave a known merge that nobody looks at.
                make_due(self.store, &id(number), now).await?;
                record_origin(self.store, &record.pushed, PushOrigin::Merge { number }, now).await?;
                return Ok(Some(id(number)));
            }
            record_origin(self.store, &record.pushed, PushOrigin::Direct {}, now).await?;
        }

        // The reconciliation of a pull request does this for its merge.
        if let Some(report) = &report {
            let workspaces = &self.workspaces.load(self.store, repository).await?;
            let files =
                BranchFilesKeeper { store: self.store, forge: forge.as_ref(), repository, branch, workspaces, now };
            Box::pin(files.record_push(report)).await?;
        }
        Ok(None)
    }

    /// Records a merge that a reconciliation has just found, so that the report of its job needs no request.
    pub(crate) async fn note_merge(
        &self,
        record: &PullRequestRecord,
        facts: &PullRequestFacts,
        now: Timestamp,
    ) -> Result<(), Error> {
        if record.merged || facts.is_merge_unknown {
            return Ok(());
        }
        let Some(commit) = facts.merged_as.clone() else { return Ok(()) };
        let pushed =
            PushedCommit { repository: record.id.repository.clone(), branch: facts.target_branch.clone(), commit };
        record_origin(self.store, &pushed, PushOrigin::Merge { number: facts.number }, now).await
    }
}

/// The pull request that this very commit has merged into this branch. A git host also relates a commit to those that only contain it.
async fn merged_by(forge: &dyn GitHost, pushed: &PushedCommit) -> Result<Option<u64>, CallError> {
    let is_merge = |facts: PullRequestFacts| {
        facts.merged_as.as_ref() == Some(&pushed.commit)
            && !facts.is_merge_unknown
            && facts.target_branch == pushed.branch
    };
    for number in unless_refused(forge.merges_with(&pushed.commit).await)?.unwrap_or_default() {
        if forge.pull_request(number).await?.is_some_and(is_merge) {
            return Ok(Some(number));
        }
    }
    Ok(None)
}

/// The same for the newest commit of a push, whose job can be faster than the git host. A merge that is told even later is found by its
/// webhook, or among the changed pull requests.
async fn await_merge(
    forge: &dyn GitHost,
    record: &PushRecord,
    pause: Duration,
    now: Timestamp,
) -> Result<Option<u64>, CallError> {
    let pushed = &record.pushed;
    if let Some(number) = merged_by(forge, pushed).await? {
        return Ok(Some(number));
    }
    if record.since.seconds_until(now) >= MAX_LAG_SECONDS {
        return Ok(None);
    }

    let mut updates = Vec::new();
    if forge.tells_merges_from_pushes() {
        updates = unless_refused(forge.branch_updates(&pushed.branch).await)?.unwrap_or_default();
    }
    match updates.iter().find(|update| update.after == pushed.commit) {
        Some(update) if update.is_push || update.before.is_none() => Ok(None),
        Some(_) => Err(CallError::later("merge_not_told_yet")),
        None => {
            if !pause.is_zero() {
                tokio::time::sleep(pause).await;
            }
            merged_by(forge, pushed).await
        }
    }
}

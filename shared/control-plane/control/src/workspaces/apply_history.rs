//! What a workspace runs, what it ran before, and for which pull request it is reserved.

use plangate_api::UnfinishedApply;
use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::purpose::{CommitId, PullRequestId};
use plangate_findings::{Detail, Finding, FindingCode, FindingRecord};
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::state_tracker::{Baseline, StateTracker};
use plangate_records::settings::workspace::WorkspaceSpec;
use serde::{Deserialize, Serialize};

use crate::error::Error;
use crate::ports::store::{Item, MOST_KEYS, Store, Write};
use crate::table::keys::{apply_history_key, state_tracker_key};
use crate::table::rows;
use crate::table::rows::RunRow;

/// How many applies are remembered.
const REMEMBERED: usize = 20;

/// Unknown fields are allowed, because items from before release 0.9 have `inherited`.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
struct Stored {
    /// The applies that may have changed something, oldest first.
    applies: Vec<Apply>,
    reserved_for: Option<PullRequestId>,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Apply {
    run: RunId,
    /// See [`Run::configuration_digest`].
    bundle: Digest,
    commit: Option<CommitId>,
}

/// The applies of a workspace.
#[derive(Debug, Clone, Default)]
pub struct ApplyHistory {
    /// The run whose bundle, values and commit are the current configuration.
    pub current: Option<RunId>,
    /// What came before the first apply, if an administrator has confirmed that.
    pub baseline: Option<Baseline>,
    stored: Stored,
    version: u64,
}

impl ApplyHistory {
    pub(crate) fn of(item: Option<&Item>, tracker: Option<&StateTracker>) -> Result<Self, Error> {
        let stored = item.map(rows::read).transpose()?.unwrap_or_default();
        let current = tracker.and_then(|tracker| tracker.applied.clone());
        let baseline = tracker.and_then(StateTracker::valid_baseline).cloned();
        Ok(Self { current, baseline, stored, version: item.map_or(0, |item| item.version) })
    }

    /// Reads the history of a workspace.
    pub async fn load(store: &dyn Store, workspace: &WorkspaceId) -> Result<Self, Error> {
        Ok(Self::load_all(store, &[workspace]).await?.pop().unwrap_or_default())
    }

    /// The histories of workspaces, in their order.
    pub async fn load_all(store: &dyn Store, workspaces: &[&WorkspaceId]) -> Result<Vec<Self>, Error> {
        let mut found = Vec::with_capacity(workspaces.len());
        for ids in workspaces.chunks(MOST_KEYS / 2) {
            let keys: Vec<_> = ids.iter().flat_map(|id| [apply_history_key(id), state_tracker_key(id)]).collect();
            let mut items = store.get_all(&keys).await?.into_iter();
            while let (Some(history), Some(tracker)) = (items.next(), items.next()) {
                let tracker: Option<StateTracker> = tracker.as_ref().map(rows::read).transpose()?;
                found.push(Self::of(history.as_ref(), tracker.as_ref())?);
            }
        }
        Ok(found)
    }

    /// The last run that may have changed something. Unlike the current one, it can have failed, destroyed everything, or been partial.
    pub fn latest(&self) -> Option<&RunId> {
        let applies = &self.stored.applies;
        let unlisted = self.current.as_ref().filter(|current| applies.iter().all(|one| one.run != **current));
        applies.last().map(|last| &last.run).max(unlisted)
    }

    /// The baseline, while no apply has made another configuration the current one.
    pub fn current_baseline(&self) -> Option<&Baseline> {
        if self.current.is_none() { self.baseline.as_ref() } else { None }
    }

    /// Whether the plan of that run was partial.
    pub(crate) async fn is_latest_partial(&self, store: &dyn Store) -> Result<bool, Error> {
        let Some(latest) = self.latest().filter(|latest| self.current.as_ref() != Some(latest)) else {
            return Ok(false);
        };
        Ok(RunRow::find(store, latest).await?.is_some_and(|row| row.run.options.is_partial()))
    }

    /// The remembered applies, newest first.
    pub fn newest_first(&self) -> impl Iterator<Item = &RunId> {
        self.stored.applies.iter().rev().map(|one| &one.run)
    }

    /// The failed applies since the last one that has succeeded with its whole plan, oldest first.
    pub async fn failed_since_success(&self, store: &dyn Store) -> Result<Vec<Run>, Error> {
        let current = self.current.as_ref();
        // A migration or a plan without changes can make a run the current one. The list does not have it.
        let unlisted = current.filter(|current| self.newest_first().all(|id| id != *current));

        let mut failed = Vec::new();
        for id in self.newest_first().take_while(|id| Some(*id) != current && Some(*id) > unlisted) {
            match RunRow::find(store, id).await?.map(|row| row.run) {
                Some(run) if run.was_fully_applied() => break,
                run => failed.extend(run.filter(|run| run.status == Status::Failed)),
            }
        }
        failed.reverse();
        Ok(failed)
    }

    /// What those had done before `run`. It reads nothing unless the run has ended without success.
    pub async fn unfinished_before(store: &dyn Store, run: &Run) -> Result<Vec<UnfinishedApply>, Error> {
        if !matches!(run.status, Status::Failed | Status::Rejected | Status::Canceled | Status::Expired) {
            return Ok(Vec::new());
        }
        let failed = Self::load(store, &run.workspace).await?.failed_since_success(store).await?;
        let earlier = failed.iter().take_while(|one| one.id != run.id && one.ended_at <= run.ended_at);
        Ok(earlier.filter_map(UnfinishedApply::from_run).collect())
    }

    /// The newest remembered apply that a pull request has proposed.
    pub(crate) async fn last_of_pull_request(&self, store: &dyn Store) -> Result<Option<Run>, Error> {
        for id in self.newest_first() {
            if let Some(row) = RunRow::find(store, id).await?.filter(|row| row.run.pull_request().is_some()) {
                return Ok(Some(row.run));
            }
        }
        Ok(None)
    }

    /// Whether older applies may have been forgotten.
    pub const fn is_truncated(&self) -> bool {
        self.stored.applies.len() >= REMEMBERED
    }

    /// The applies that are known to have come after that of `run`, the oldest first.
    pub fn applied_after(&self, run: &RunId) -> Vec<&RunId> {
        self.stored.applies.iter().map(|one| &one.run).skip_while(|one| *one != run).skip(1).collect()
    }

    /// The pull request that was applied and is neither merged nor unlocked.
    pub fn reserved_for(&self, spec: &WorkspaceSpec) -> Option<&PullRequestId> {
        // Nobody could unlock it in a repository that the workspace has left.
        let rules = spec.pull_requests.as_ref()?;
        self.stored.reserved_for.as_ref().filter(|id| id.repository.is_same(&rules.repository))
    }

    /// The pull request of the reservation, in whichever repository.
    pub(crate) const fn holder(&self) -> Option<&PullRequestId> {
        self.stored.reserved_for.as_ref()
    }

    /// Ends the reservation. Returns whether this pull request had it.
    pub fn release(&mut self, id: &PullRequestId) -> bool {
        self.stored.reserved_for.take_if(|holder| holder.is_same(id)).is_some()
    }

    /// Adds a run whose engine has applied, with or without success.
    pub(crate) fn add(&mut self, run: &Run) {
        let applies = &mut self.stored.applies;
        applies.push(Apply { run: run.id.clone(), bundle: run.configuration_digest(), commit: run.commit().cloned() });
        applies.drain(..applies.len().saturating_sub(REMEMBERED));
        self.stored.reserved_for = run.pull_request().filter(|source| !source.merged).map(|source| source.id.clone());
    }

    pub(crate) fn put(&self, workspace: &WorkspaceId) -> Result<Write, Error> {
        let item = Item::new(apply_history_key(workspace), rows::write("the last applies", &self.stored)?);
        Ok(Write::Put(Item { version: self.version, ..item }))
    }

    /// What the history says against approving `run` without a person.
    pub(crate) async fn findings(&self, store: &dyn Store, run: &Run) -> Result<Vec<Finding>, Error> {
        if run.unlocks() {
            return Ok(Vec::new());
        }
        let mut findings = Vec::from_iter(run.makes_current().then(|| Finding::plan(FindingCode::MadeCurrent)));
        let applies_bundle = !run.is_preview() && !run.options.refresh_only && !run.options.destroy;
        if !applies_bundle {
            return Ok(findings);
        }
        // A pull request or a rollback can follow an apply that has failed, and still lack what the workspace runs.
        let may_lack_it = run.pull_request().is_some() || run.is_proposed_as_rollback();
        let current = self.current.as_ref().filter(|current| may_lack_it && self.latest() != Some(current));
        for applied in self.latest().into_iter().chain(current) {
            if let Some(RunRow { run: applied, .. }) = RunRow::find(store, applied).await?
                && self.is_older(run, &applied)
            {
                // The changes of a migration or a hotfix can be in the branch although their commit is not.
                let is_open = run.pull_request().is_some()
                    && !run.is_proposed_as_rollback()
                    && applied.pull_request_id().is_none();
                let undoes = if is_open { Detail::MayUndo } else { Detail::Undoes };
                findings.push(Finding::plan(FindingCode::Rollback).with(undoes(applied.short_name())));
                break;
            }
        }
        Ok(findings)
    }

    fn is_older(&self, run: &Run, latest: &Run) -> bool {
        if run.has_configuration_of(latest) {
            return false;
        }
        if let Some(source) = run.pull_request() {
            return !source.includes.contains(&latest.id);
        }
        let commit = run.commit().filter(|commit| Some(*commit) != latest.commit());
        let is_same = |one: &Apply| {
            [run.bundle.digest, run.configuration_digest()].contains(&one.bundle)
                || commit.is_some() && one.commit.as_ref() == commit
        };
        run.is_rollback()
            // The urgent run has overtaken this one, which would undo the fix.
            || latest.urgent().is_some() && run.urgent().is_none() && run.first_proposed_at() <= latest.proposed_at
            || self.stored.reserved_for.is_some() && run.commit() != latest.commit()
            || run.repeats().is_some_and(|first| first.since <= latest.first_proposed_at())
            || self.stored.applies.iter().any(is_same)
    }
}

/// The findings of a run that come from the history, the stops and the readers of its workspace.
pub(crate) fn recorded_findings(run: &Run) -> Vec<Finding> {
    let is_ours = |Finding { reason, detail, .. }: &Finding| {
        matches!(
            reason,
            FindingCode::Rollback | FindingCode::MadeCurrent | FindingCode::StoppedChange | FindingCode::OutputRemoved
        ) || matches!(reason, FindingCode::EngineChanged | FindingCode::StateMayExist | FindingCode::RefreshSkipped)
            || *reason == FindingCode::LocksChanged
            || matches!(detail, Some(Detail::StandsFor(FindingCode::StateMayExist, _)))
            || reason.is_broken_condition()
            || matches!(detail, Some(Detail::InOtherWorkspace | Detail::UsedElsewhere(_)))
    };
    run.findings().iter().filter_map(FindingRecord::to_finding).filter(is_ours).collect()
}

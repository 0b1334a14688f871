//! Whether a workspace is up to date with its branch, behind it, or ahead of it.

use std::collections::{BTreeMap, BTreeSet};

use futures_util::future::try_join_all;
use plangate_api::{AheadCause, BehindCause, Standing};
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_records::run::lifecycle::Status;
use plangate_records::run::state_tracker::StateTracker;
use plangate_records::run::{Origin, Run};

use crate::error::Error;
use crate::ports::store::Store;
use crate::pull_requests::records;
use crate::table::keys::{apply_history_key, branch_files_key, last_match_key, run_key, state_tracker_key};
use crate::table::rows::{self, RunRow};
use crate::workspaces::apply_history::ApplyHistory;
use crate::workspaces::branch_files::{BranchFiles, BranchFilesRow};
use crate::workspaces::state_origin::has_ended_after;
use crate::workspaces::unread_outputs;
use crate::workspaces::workspace_overview::read;

/// How many workspaces are looked at at once, where a batch cannot read what they need.
const TOGETHER: usize = 25;

/// The standing of a workspace. `None` if it follows no branch, or nothing is known of that yet.
pub async fn find(store: &dyn Store, workspace: &WorkspaceId) -> Result<Option<Standing>, Error> {
    let Some(files) = BranchFilesRow::load(store, workspace).await?.newest(store).await? else { return Ok(None) };
    let facts = Box::pin(Facts::load_all(store, BTreeMap::from([(workspace.clone(), files)]))).await?;
    match facts.into_iter().next() {
        Some(facts) => Ok(Some(Box::pin(facts?.standing(store)).await?)),
        None => Ok(None),
    }
}

/// Whether a run of the newest files could undo something in a workspace. Nothing may start such a run by itself.
pub async fn is_ahead(store: &dyn Store, workspace: &WorkspaceId) -> Result<bool, Error> {
    Ok(find(store, workspace).await?.is_some_and(|standing| standing.is_ahead()))
}

/// The standings for a list. A workspace with a damaged item is left out. Without recorded files a workspace costs several
/// reads, so that is tried only where it `has_job`.
pub async fn find_all(
    store: &dyn Store,
    workspaces: &[WorkspaceId],
    has_job: impl Fn(&WorkspaceId) -> bool,
) -> Result<BTreeMap<WorkspaceId, Standing>, Error> {
    let items = read(store, workspaces, branch_files_key).await?;
    let candidates: Vec<&WorkspaceId> = workspaces.iter().filter(|id| items.contains_key(id) || has_job(id)).collect();
    let mut newest = BTreeMap::new();
    for ids in candidates.chunks(TOGETHER) {
        let mut reads = Vec::new();
        for id in ids {
            let row = BranchFilesRow::from_item(id, items.get(id));
            reads.push(newest_files(store, row));
        }
        for (id, files) in ids.iter().zip(try_join_all(reads).await?) {
            newest.extend(files.map(|files| ((*id).clone(), files)));
        }
    }

    let all: Vec<Facts> = Facts::load_all(store, newest).await?.into_iter().flatten().collect();
    let mut found = BTreeMap::new();
    for some in all.chunks(TOGETHER) {
        let mut reads = Vec::new();
        for facts in some {
            reads.push(facts.standing(store));
        }
        found.extend(some.iter().map(|facts| facts.tracker.workspace.clone()).zip(try_join_all(reads).await?));
    }
    Ok(found)
}

async fn newest_files(store: &dyn Store, row: Result<BranchFilesRow, Error>) -> Result<Option<BranchFiles>, Error> {
    let newest = match row {
        Ok(row) => row.newest(store).await,
        Err(error) => Err(error),
    };
    match newest {
        Err(error) if error.is_unreadable() => Ok(None),
        newest => newest,
    }
}

/// What the standing of one workspace follows from.
struct Facts {
    files: BranchFiles,
    tracker: StateTracker,
    history: ApplyHistory,
    /// The last run without changes that was no preview.
    last_match: Option<RunId>,
    runs: BTreeMap<RunId, Run>,
}

impl Facts {
    /// Reads the facts a hundred items at a time. An inner error is a damaged item.
    async fn load_all(
        store: &dyn Store,
        newest: BTreeMap<WorkspaceId, BranchFiles>,
    ) -> Result<Vec<Result<Self, Error>>, Error> {
        let ids: Vec<WorkspaceId> = newest.keys().cloned().collect();
        let trackers = read(store, &ids, state_tracker_key).await?;
        let histories = read(store, &ids, apply_history_key).await?;
        let matches = read(store, &ids, last_match_key).await?;
        let parse = |(workspace, files): (WorkspaceId, BranchFiles)| -> Result<Self, Error> {
            let tracker: Option<StateTracker> = trackers.get(&workspace).map(rows::read).transpose()?;
            let history = ApplyHistory::of(histories.get(&workspace), tracker.as_ref())?;
            let last_match = matches.get(&workspace).map(rows::read).transpose()?;
            let tracker = tracker.unwrap_or_else(|| StateTracker::new(workspace));
            Ok(Self { files, tracker, history, last_match, runs: BTreeMap::new() })
        };
        let all: Vec<Result<Self, Error>> = newest.into_iter().map(parse).collect();

        let wanted: BTreeSet<RunId> = all.iter().flatten().flat_map(Self::run_ids).collect();
        let runs = read(store, &Vec::from_iter(wanted), run_key).await?;
        let with_runs = |mut facts: Self| -> Result<Self, Error> {
            for item in facts.run_ids().iter().filter_map(|id| runs.get(id)) {
                let run = RunRow::from_item(item)?.run;
                facts.runs.insert(run.id.clone(), run);
            }
            Ok(facts)
        };
        Ok(all.into_iter().map(|facts| facts.and_then(with_runs)).collect())
    }

    /// The last applies, and the runs that may have found no changes with the newest files.
    fn run_ids(&self) -> Vec<RunId> {
        let ids = [self.history.latest(), self.history.current.as_ref(), self.last_match.as_ref(), self.plan_of_job()];
        ids.into_iter().flatten().cloned().collect()
    }

    fn plan_of_job(&self) -> Option<&RunId> {
        self.files.upload.as_ref()?.run.as_ref()
    }

    fn latest(&self) -> Option<&Run> {
        self.runs.get(self.history.latest()?)
    }

    fn current(&self) -> Option<&Run> {
        self.runs.get(self.history.current.as_ref()?)
    }

    async fn standing(&self, store: &dyn Store) -> Result<Standing, Error> {
        let Some(matched) = self.matching_run() else {
            // Only the record of a pull request knows of a merge after its apply.
            let is_merged = match self.latest().and_then(Run::pull_request).filter(|source| !source.merged) {
                Some(source) => records::find(store, &source.id).await?.merged,
                None => false,
            };
            return Ok(self.difference(is_merged));
        };

        let Some(apply) = unread_outputs::since(store, matched).await?.pop() else { return Ok(Standing::UpToDate) };
        let source = apply.pull_request().map(|source| source.id.clone());
        Ok(Standing::Behind {
            branch: self.files.branch.clone(),
            cause: BehindCause::ChangedOutputs,
            pull_request: source.filter(|id| id.repository.is_same(&self.files.repository)),
            run: Some(apply.id),
        })
    }

    /// The standing if no run shows that the workspace matches the newest files.
    fn difference(&self, is_merged: bool) -> Standing {
        let branch = self.files.branch.clone();
        // Before anything that it lacks, because the run that brings that would undo this.
        if let Some(run) = self.outside_write() {
            return Standing::Ahead { branch, cause: AheadCause::OutsideWrite, pull_request: None, run: run.clone() };
        }
        if let Some(apply) = self.latest()
            && let Some(cause) = self.departure(apply, is_merged)
        {
            let pull_request = match cause {
                AheadCause::Rollback => self.files.pull_request_id(),
                _ => apply.pull_request().map(|source| source.id.clone()),
            };
            return Standing::Ahead { branch, cause, pull_request, run: apply.id.clone() };
        }

        let failed = self.latest().filter(|apply| apply.status == Status::Failed);
        let cause = match (&self.files.upload, failed) {
            (None, _) => BehindCause::MissingFiles,
            (Some(_), Some(_)) => BehindCause::FailedApply,
            (Some(_), None) => BehindCause::WaitingMerge,
        };
        let run = failed.map(|apply| apply.id.clone());
        Standing::Behind { branch, cause, pull_request: self.files.pull_request_id(), run }
    }

    fn has_newest_files(&self, run: &Run) -> bool {
        self.files.are_those_of(run, self.plan_of_job().and_then(|id| self.runs.get(id)))
    }

    /// The last run that has applied the newest files or found no changes with them, unless something else was written since.
    fn matching_run(&self) -> Option<&Run> {
        let matches = |run: &&Run| run.has_delivered() && self.has_newest_files(run) && self.still_holds(run);
        self.runs
            .values()
            .filter(matches)
            .max_by_key(|run| (run.plan_ordered_at, self.last_match.as_ref() == Some(&run.id)))
    }

    fn still_holds(&self, matched: &Run) -> bool {
        // Timestamps have whole seconds, so the state breaks a tie.
        let has_last_state = matched.plan.as_ref().is_some_and(|plan| self.tracker.has_seen(&plan.state));
        let follows_applies = self.latest().is_none_or(|apply| {
            let keeps_files = apply.status == Status::Applied && !apply.options.destroy && self.has_newest_files(apply);
            let is_later = matched.plan_ordered_at > apply.ended_at
                || (has_last_state && matched.ended_at >= apply.ended_at && matched.status == Status::NoChanges);
            keeps_files || is_later
        });
        let follows_write = self.tracker.external_change.as_ref().is_none_or(|change| {
            let has_read_it = matched.plan.as_ref().is_some_and(|plan| plan.state == change.after.state);
            has_read_it || matched.plan_ordered_at >= Some(change.after.to) && matched.id != change.before.run
        });
        follows_applies && follows_write
    }

    /// The run that has noticed an outside write, unless people have approved a full plan of that state since.
    fn outside_write(&self) -> Option<&RunId> {
        let change = self.tracker.external_change.as_ref()?;
        let mut applies = self.latest().into_iter().chain(self.current());
        let is_answered = applies.any(|apply| !apply.options.is_partial() && has_ended_after(apply, change));
        if is_answered { None } else { Some(&change.after.run) }
    }

    /// Why `apply` has brought something that the branch lacks. `is_merged` is whether its pull request was merged after it.
    fn departure(&self, apply: &Run, is_merged: bool) -> Option<AheadCause> {
        if apply.options.destroy {
            return Some(AheadCause::Unmerged);
        }
        if self.has_newest_files(apply) {
            return None;
        }
        if apply.is_proposed_as_rollback() {
            return Some(AheadCause::Rollback);
        }
        if let Some(source) = apply.pull_request() {
            return if source.merged || is_merged { None } else { Some(AheadCause::Unmerged) };
        }
        if apply.fixes_urgently().is_some() {
            return Some(AheadCause::Urgent);
        }
        if apply.is_known_rollback() {
            return Some(AheadCause::Rollback);
        }

        // The branch can also be applied without a pull request. A later merge then leaves the workspace behind.
        let is_clean_checkout = apply.purpose.as_ref().is_some_and(|purpose| {
            !purpose.uncommitted && purpose.branch.as_ref().is_some_and(|name| name.as_str() == self.files.branch)
        });
        let was_of_branch = is_clean_checkout || apply.origin == Origin::Ci || apply.undoes_drift();
        if was_of_branch && apply.first_proposed_at() <= self.files.since { None } else { Some(AheadCause::Unmerged) }
    }
}

//! The runs that await the merge of a pull request, for each workspace.
//!
//! A job can report a run late or never, and a second job can replace its report before anybody has read it. So the proposal itself
//! lists the run, and it stays listed until the reconciler has dealt with its end. No rejection is missed, and no run is left behind.

use std::collections::BTreeMap;

use plangate_api::ErrorCode;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::purpose::PullRequestId;
use plangate_base::time::Timestamp;
use plangate_records::run::Run;
use plangate_records::run::on_merge::EarlierPlan;

use crate::error::{Error, Refusal};
use crate::ports::store::{Item, MOST_KEYS, Store, Write};
use crate::table::keys::{run_key, unmerged_runs_key};
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{self, RunRow};

/// None can be dropped for a newer one, because it may have been rejected.
const MAX_RUNS: usize = 100;
/// As long as the reports of a pull request, in seconds.
const RETENTION_SECONDS: i64 = 400 * 24 * 3600;

/// The listed runs of a pull request in each workspace, oldest first.
pub type UnmergedRuns = BTreeMap<WorkspaceId, Vec<Run>>;

async fn load(store: &dyn Store, workspace: &WorkspaceId, id: &PullRequestId) -> Result<(Vec<RunId>, u64), Error> {
    match store.get(&unmerged_runs_key(workspace, id)).await? {
        Some(item) => Ok((rows::read(&item)?, item.version)),
        None => Ok((Vec::new(), 0)),
    }
}

fn put(
    workspace: &WorkspaceId,
    id: &PullRequestId,
    runs: &[RunId],
    version: u64,
    now: Timestamp,
) -> Result<Write, Error> {
    let item = Item::new(unmerged_runs_key(workspace, id), rows::write("the runs of a pull request", &runs)?);
    Ok(Write::Put(Item { version, ttl: Some(now.unix_seconds() + RETENTION_SECONDS), ..item }))
}

/// The last listed run of the commit that the new `run` plans for its merge.
pub(crate) async fn earlier_plan(store: &dyn Store, run: &Run) -> Result<Option<EarlierPlan>, Error> {
    let Some(own) = &run.on_merge else { return Ok(None) };
    let (runs, _) = load(store, &run.workspace, &own.pull_request).await?;
    let Some(last) = runs.last() else { return Ok(None) };
    let last = RunRow::load(store, last).await?.run;
    let has_same_commit = last.on_merge.is_some_and(|on_merge| on_merge.commit == own.commit);
    Ok(has_same_commit.then_some(EarlierPlan { run: last.id, comparison: None }))
}

/// The write that lists a new run, if it awaits a merge.
pub(crate) async fn add(store: &dyn Store, run: &Run, now: Timestamp) -> Result<Option<Write>, Error> {
    let Some(id) = run.on_merge.as_ref().map(|on_merge| &on_merge.pull_request) else { return Ok(None) };
    let (mut runs, version) = load(store, &run.workspace, id).await?;
    if runs.len() >= MAX_RUNS {
        let message = format!("{id} has {MAX_RUNS} plans in this workspace that plangate has not processed yet");
        return Err(Refusal::new(ErrorCode::LimitReached, message).into());
    }
    runs.push(run.id.clone());
    put(&run.workspace, id, &runs, version, now).map(Some)
}

/// The write that lists `fresh` in place of the run that it plans again, if it awaits a merge.
pub(crate) async fn replace(
    store: &dyn Store,
    old: &RunId,
    fresh: &Run,
    now: Timestamp,
) -> Result<Option<Write>, Error> {
    let Some(id) = fresh.on_merge.as_ref().map(|on_merge| &on_merge.pull_request) else { return Ok(None) };
    let (mut runs, version) = load(store, &fresh.workspace, id).await?;
    match runs.iter_mut().find(|run| *run == old) {
        Some(run) => run.clone_from(&fresh.id),
        None => runs.push(fresh.id.clone()),
    }
    put(&fresh.workspace, id, &runs, version, now).map(Some)
}

/// Reads the listed runs of a pull request in these workspaces.
pub async fn find(store: &dyn Store, id: &PullRequestId, workspaces: &[&WorkspaceId]) -> Result<UnmergedRuns, Error> {
    let mut keys = Vec::new();
    for some in workspaces.chunks(MOST_KEYS) {
        let lists = Vec::from_iter(some.iter().map(|workspace| unmerged_runs_key(workspace, id)));
        for item in store.get_all(&lists).await?.iter().flatten() {
            keys.extend(rows::read::<Vec<RunId>>(item)?.iter().map(run_key));
        }
    }

    let mut found = UnmergedRuns::new();
    for some in keys.chunks(MOST_KEYS) {
        for item in store.get_all(some).await?.iter().flatten() {
            let run = RunRow::from_item(item)?.run;
            found.entry(run.workspace.clone()).or_default().push(run);
        }
    }
    Ok(found)
}

/// Takes runs off the list.
pub async fn remove(
    store: &dyn Store,
    workspace: &WorkspaceId,
    id: &PullRequestId,
    settled: &[RunId],
    now: Timestamp,
) -> Result<(), Error> {
    commit(store, workspace.as_str(), async || {
        let (mut runs, version) = load(store, workspace, id).await?;
        let before = runs.len();
        runs.retain(|run| !settled.contains(run));
        if runs.len() == before {
            return Ok(Attempt::Done(()));
        }
        Ok(Attempt::Write(vec![put(workspace, id, &runs, version, now)?], ()))
    })
    .await
}

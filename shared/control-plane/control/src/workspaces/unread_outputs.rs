//! Which applies have changed outputs that a workspace has not planned with yet.
//!
//! The records of runs tell, so a function that may not read outputs can ask.

use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::outputs::{OutputsRead, ReaderEffect};
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_records::settings::workspace::WorkspaceSpec;

use crate::error::Error;
use crate::ports::store::{Item, Store, Write};
use crate::table::keys::last_match_key;
use crate::table::rows::{self, RunRow};
use crate::workspaces::apply_history::ApplyHistory;
use crate::workspaces::older_files;

/// The write for the end of a run that has found no changes with its files and the outputs that it has read. No apply records that.
pub(crate) async fn record_match(store: &dyn Store, run: &Run) -> Result<Option<Write>, Error> {
    // The files of any other plan-only run may never be merged.
    let counts = !run.is_preview() || run.looks_for_drift();
    if run.status != Status::NoChanges || !counts || !run.options.is_default() {
        return Ok(None);
    }
    // It would take the place of the run which shows that the workspace matches its branch.
    if !run.is_from_forge() && Box::pin(older_files::other_than(store, run)).await?.is_some() {
        return Ok(None);
    }
    let key = last_match_key(&run.workspace);
    let version = store.get(&key).await?.map_or(0, |item| item.version);
    Ok(Some(Write::Put(Item { version, ..Item::new(key, rows::write("the last run without changes", &run.id)?) })))
}

/// The newest run whose outputs the workspace is known to agree with: its current apply, a run without changes, or its baseline.
pub async fn last_reading(store: &dyn Store, reader: &WorkspaceId) -> Result<Option<Run>, Error> {
    let history = ApplyHistory::load(store, reader).await?;
    let matched: Option<RunId> = store.get(&last_match_key(reader)).await?.as_ref().map(rows::read).transpose()?;
    let baseline = history.current_baseline().map(|baseline| &baseline.run);

    let mut runs = Vec::new();
    for id in baseline.into_iter().chain(&history.current).chain(&matched) {
        runs.extend(RunRow::find(store, id).await?.map(|row| row.run));
    }
    Ok(runs.into_iter().max_by_key(|run| run.plan_ordered_at))
}

/// The applies that have changed what `reader` reads since its [`last_reading`], oldest first.
pub async fn find(store: &dyn Store, reader: &WorkspaceId) -> Result<Vec<Run>, Error> {
    let Some(reading) = last_reading(store, reader).await? else { return Ok(Vec::new()) };
    since(store, &reading).await
}

/// The same, and the applies that have published nothing, if the plans of `reader` read the state itself.
pub async fn in_next_plan(store: &dyn Store, reader: &WorkspaceId, spec: &WorkspaceSpec) -> Result<Vec<Run>, Error> {
    // Most workspaces need no request.
    if spec.reads.is_empty() {
        return Ok(Vec::new());
    }
    let Some(reading) = last_reading(store, reader).await? else { return Ok(Vec::new()) };
    applies_since(store, &reading, spec.shared_state().is_some()).await
}

/// The applies whose outputs the plan of `run` is the first to bring into its workspace.
pub async fn in_plan(store: &dyn Store, run: &Run) -> Result<Vec<Run>, Error> {
    let Some(pinned) = &run.pinned else { return Ok(Vec::new()) };
    let mut unread = in_next_plan(store, &run.workspace, &pinned.spec).await?;
    let planned_at = run.plan.as_ref().map(|plan| plan.received_at);
    unread.retain(|apply| apply.ended_at <= planned_at);
    Ok(unread)
}

/// The applies that have changed what the run `reading` has read, oldest first.
pub(super) async fn since(store: &dyn Store, reading: &Run) -> Result<Vec<Run>, Error> {
    applies_since(store, reading, false).await
}

async fn applies_since(store: &dyn Store, reading: &Run, reads_states: bool) -> Result<Vec<Run>, Error> {
    let mut unread = Vec::new();
    for read in reading.reads() {
        unread.extend(of_source(store, reading, read, reads_states).await?);
    }
    unread.sort_by(|one, other| (one.ended_at, &one.id).cmp(&(other.ended_at, &other.id)));
    Ok(unread)
}

async fn of_source(
    store: &dyn Store,
    reading: &Run,
    read: &OutputsRead,
    reads_states: bool,
) -> Result<Vec<Run>, Error> {
    let history = ApplyHistory::load(store, &read.workspace).await?;
    let (mut unread, mut is_published) = (Vec::new(), false);
    for id in history.newest_first().take_while(|id| **id != read.outputs.run) {
        let Some(RunRow { run, .. }) = RunRow::find(store, id).await? else { break };
        if run.ended_at < reading.plan_ordered_at {
            break;
        }
        // What a failed or partial apply has changed reaches readers with the next full one.
        is_published |= run.was_fully_applied();
        // Who has read the state itself gets nothing new from its publication.
        let is_news = run.readers.as_ref().is_some_and(|one| one.effect != ReaderEffect::Published || !read.live);
        if (is_published || reads_states) && is_news {
            unread.push(run);
        }
    }
    Ok(unread)
}

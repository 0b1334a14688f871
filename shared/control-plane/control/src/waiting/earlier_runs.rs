//! Runs that wait for runs of other workspaces. They stay `proposed`, so they hold no lock and no place in a queue.
//!
//! A run notes itself beside the runs that it waits for, and then reads them again. The end of a run is written before
//! its notes are read. So one of the two sees the other, and the sweeper makes up for a lost call.
//!
//! A run waits for runs, not for workspaces, and only for runs that exist when it is proposed. So there can be no
//! cycle, and the dependency order needs no second workflow.

use std::collections::BTreeSet;

use plangate_api::{ErrorCode, MOST_WORKSPACES, ProposeRequest};
use plangate_base::ids::RunId;
use plangate_records::failure::FailureReason;
use plangate_records::protocol::receipt::PhaseFailure;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{EarlierRun, Run, failure};
use plangate_records::settings::grant::Action;

use crate::access::Caller;
use crate::documents::find_workspace;
use crate::error::{Error, Refusal};
use crate::ports::store::{Item, MOST_KEYS, Store, Write};
use crate::ports::workflow::Workflow;
use crate::table::keys::{later_runs_key, run_key};
use crate::table::rows::{RunRow, read, write};
use crate::waiting::apply_check::wake_checked;
use crate::waiting::queue::{wake, wake_lender};

/// The most runs beside which a run is noted at a time. The sweeper sees the failure of a further one.
const MOST_NOTES: usize = 10;

/// How the earlier runs of a run are.
#[derive(Debug)]
pub(crate) enum Earlier {
    /// All have succeeded, or there are none.
    Succeeded,
    /// These have not ended.
    Open(Vec<RunId>),
    /// One has ended otherwise.
    Failed(PhaseFailure),
}

async fn rows<'a>(store: &dyn Store, runs: impl Iterator<Item = &'a RunId>) -> Result<Vec<Option<RunRow>>, Error> {
    let mut rows = Vec::new();
    for keys in runs.map(run_key).collect::<Vec<_>>().chunks(MOST_KEYS) {
        for item in store.get_all(keys).await? {
            rows.push(item.as_ref().map(RunRow::from_item).transpose()?);
        }
    }
    Ok(rows)
}

/// The runs that a proposal comes after. They exist before it, so there is no cycle.
pub(crate) async fn named(
    store: &dyn Store,
    caller: &Caller,
    request: &ProposeRequest,
) -> Result<Vec<EarlierRun>, Error> {
    let invalid = |message: String| Error::from(Refusal::new(ErrorCode::InvalidRequest, message));
    let ids: BTreeSet<&RunId> = request.after.iter().collect();
    if ids.len() > MOST_WORKSPACES {
        return Err(invalid(format!("`after` must have at most {MOST_WORKSPACES} entries")));
    }
    let mut named = Vec::new();
    for (id, row) in ids.iter().zip(rows(store, ids.iter().copied()).await?) {
        let is_known =
            |run: &Run| [Action::Read, Action::Propose].iter().any(|one| caller.may(*one, Some(&run.workspace)));
        let Some(run) = row.map(|row| row.run).filter(|run| !run.is_preview() && !run.unlocks() && is_known(run))
        else {
            return Err(invalid(format!(
                "`{id}` in `after` must be a run that can be applied and that you are allowed to read"
            )));
        };
        if run.options.is_partial() {
            return Err(invalid(format!(
                "`{id}` in `after` is a partial plan, and a dependent workspace needs the whole change"
            )));
        }
        let name = find_workspace(store, &run.workspace).await?.map_or(run.workspace.to_string(), |spec| spec.name);
        named.push(EarlierRun { run: run.id, name });
    }
    Ok(named)
}

/// How the runs are that `run` waits for.
pub(crate) async fn of(store: &dyn Store, run: &Run) -> Result<Earlier, Error> {
    follow(store, &mut run.awaited().to_vec()).await
}

/// The same for the `awaited` runs. It replaces one whose plan was outdated by its fresh run.
pub(crate) async fn follow(store: &dyn Store, awaited: &mut [EarlierRun]) -> Result<Earlier, Error> {
    let mut open = Vec::new();
    let ids = Vec::from_iter(awaited.iter().map(|earlier| earlier.run.clone()));
    for (earlier, row) in awaited.iter_mut().zip(rows(store, ids.iter()).await?) {
        let mut found = row.ok_or(Error::NoSuchRun)?.run;
        while let Some(fresh) = found.fresh_run().cloned() {
            found = RunRow::load(store, &fresh).await?.run;
            earlier.run = fresh;
        }
        // The pull request names the successor of a replaced run, once there is one.
        if !found.status.is_terminal() || found.was_replaced() {
            open.push(found.id);
        } else if !found.has_succeeded() {
            let EarlierRun { run, name } = earlier;
            let detail = format!(
                "the run was not planned, because it depends on `{name}`, where {run} finished with the status `{}`",
                found.status
            );
            return Ok(Earlier::Failed(failure(FailureReason::EarlierRunFailed, detail)));
        }
    }
    Ok(if open.is_empty() { Earlier::Succeeded } else { Earlier::Open(open) })
}

/// The runs that are noted beside `earlier`, and the version of the note.
pub(crate) async fn later_runs(store: &dyn Store, earlier: &RunId) -> Result<(BTreeSet<RunId>, u64), Error> {
    match store.get(&later_runs_key(earlier)).await? {
        Some(item) => Ok((read(&item)?, item.version)),
        None => Ok((BTreeSet::new(), 0)),
    }
}

/// The writes that note `later` beside the `open` runs, where it is not noted yet.
pub(crate) async fn notes(store: &dyn Store, open: &[RunId], later: &RunId) -> Result<Vec<Write>, Error> {
    let mut writes = Vec::new();
    for earlier in open.iter().take(MOST_NOTES) {
        let (mut runs, version) = later_runs(store, earlier).await?;
        // The sweeper resumes those for which the item has no room.
        if runs.len() < MOST_WORKSPACES && runs.insert(later.clone()) {
            let item = Item::new(later_runs_key(earlier), write("the later runs", &runs)?);
            writes.push(Write::Put(Item { version, ..item }));
        }
    }
    Ok(writes)
}

/// Resumes the runs that wait for `ended`. Each finds out for itself whether it may begin.
pub(crate) async fn wake_later(store: &dyn Store, workflow: &dyn Workflow, ended: &Run) -> Result<(), Error> {
    if !ended.status.is_terminal() {
        return Ok(());
    }
    if ended.is_preview() {
        return wake_checked(store, workflow, ended).await;
    }
    if ended.unlocks() {
        return wake_lender(store, workflow, &ended.workspace).await;
    }
    let (later, _) = later_runs(store, &ended.id).await?;
    for row in rows(store, later.iter()).await?.into_iter().flatten() {
        if let (Status::Proposed, Some(token)) = (row.run.status, &row.token) {
            wake(workflow, &row.run.id, token).await;
        }
    }
    Ok(())
}

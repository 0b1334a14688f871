//! Passes on what an apply has published. It indexes the objects of the workspace, and proposes a drift check in each workspace whose last
//! apply has read other outputs. Where a pull request has changed them, that gives its readers their runs instead.
//!
//! The end of an execution starts this for its run, and the schedule for all applies whose mark is still open.

use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::types::Kind;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;

use crate::background::drift::{Turn, propose_drift_check};
use crate::context::StepContext;
use crate::documents::existing_workspace;
use crate::error::Error;
use crate::ports::store::{Item, Store, StoreError, Write};
use crate::pull_requests::records;
use crate::table::keys::{UNCHECKED_READERS, readers_key};
use crate::table::retry::{Attempt, commit};
use crate::table::rows::RunRow;
use crate::workspaces::drift_results::DriftCheckRow;
use crate::workspaces::last_applied::last_applied;
use crate::workspaces::owned_objects::Relation;
use crate::workspaces::{branch_files, outputs, owned_objects, search_index, unread_outputs, workspace_overview};

/// Checks the readers of all applies whose mark is open. Returns the number of proposed runs.
pub async fn check_all(
    context: &StepContext<'_>,
    bucket: &str,
    mut random: impl FnMut() -> Option<[u8; 10]>,
) -> Result<u64, Error> {
    let mut proposed = 0;
    for item in context.store.list(UNCHECKED_READERS, None, false, usize::MAX).await? {
        let Some(applied) = item.lists.and_then(|(_, run)| run.parse::<RunId>().ok()) else { continue };
        match check(context, bucket, &applied, &mut random).await {
            Ok(runs) => proposed += runs,
            Err(error) => tracing::warn!(run = %applied, %error, "the readers of a workspace were not checked"),
        }
    }
    Ok(proposed)
}

/// Checks the readers of one apply. Its mark stays open while one of them is frozen or busy, or its pull request has not seen it.
/// Returns the number of proposed runs.
///
/// # Errors
/// There is no randomness, or AWS does not answer.
pub async fn check(
    context: &StepContext<'_>,
    bucket: &str,
    applied: &RunId,
    mut random: impl FnMut() -> Option<[u8; 10]>,
) -> Result<u64, Error> {
    let StepContext { store, objects, now, .. } = *context;
    let mark = async || Ok::<_, Error>(store.get(&readers_key(applied)).await?.filter(|item| item.lists.is_some()));
    if mark().await?.is_none() {
        return Ok(0);
    }
    let source = RunRow::load(store, applied).await?.run;
    let indexed = match source.kind {
        Kind::PlanOnly => owned_objects::adopt_uses(store, objects, &source.workspace, applied).await,
        Kind::Applicable => index_publication(context, &source.workspace).await,
    };
    if let Err(error) = &indexed {
        tracing::warn!(workspace = %source.workspace, %error, "the objects of a workspace were not indexed");
    }
    let readers =
        existing_workspace(store, &source.workspace).await?.map(|spec| spec.output_readers).unwrap_or_default();
    let mut proposed = 0;
    let mut is_done = indexed.is_ok();
    // The mark of a later apply takes over.
    if let Some(head) = outputs::head(objects, &source.workspace).await?.filter(|head| head.current.run == *applied) {
        for reader in &readers {
            let none = || StoreError::Unavailable("the random number generator of the system failed".to_owned());
            let run = RunId::new(now, random().ok_or_else(none)?);
            let is_due = async || last_check_if_due(store, reader, &source, head.current.digest).await;
            let turn = match is_due().await {
                Ok(Some(_)) if let Some(turn) = Box::pin(left_to_pull_request(store, reader, &source)).await? => {
                    Ok(turn)
                }
                Ok(Some(_)) if is_busy(store, reader).await? => Ok(Turn::Waits),
                Ok(Some(_)) => propose_drift_check(context, bucket, reader, &run, is_due).await,
                other => other.map(|_| Turn::NotDue),
            };
            is_done &= !matches!(turn, Ok(Turn::Waits) | Err(_));
            match turn {
                Ok(turn) => proposed += u64::from(matches!(turn, Turn::Proposed(_))),
                Err(error) => tracing::warn!(workspace = %reader, %error, "a reader was not checked"),
            }
        }
    }
    if is_done {
        commit(store, applied.as_str(), async || {
            let closed = mark().await?.map(|item| Write::Put(Item { lists: None, ..item }));
            Ok(closed.map_or(Attempt::Done(()), |write| Attempt::Write(vec![write], ())))
        })
        .await?;
    }
    Ok(proposed)
}

/// Opens the mark of the `plan` of a reviewed merge in side-by-side mode, so that the next check adopts the list of what it uses.
pub async fn request_adoption(store: &dyn Store, plan: &RunId) -> Result<(), Error> {
    commit(store, plan.as_str(), async || {
        if store.get(&readers_key(plan)).await?.is_some() {
            return Ok(Attempt::Done(()));
        }
        let lists = Some((UNCHECKED_READERS.to_owned(), plan.to_string()));
        Ok(Attempt::Write(vec![Write::Put(Item { lists, ..Item::new(readers_key(plan), "{}".to_owned()) })], ()))
    })
    .await
}

/// Indexes what the last apply of a workspace has published: its objects, what it uses, and its resources.
pub async fn index_publication(context: &StepContext<'_>, workspace: &WorkspaceId) -> Result<(), Error> {
    let StepContext { store, objects, .. } = *context;
    owned_objects::index(store, objects, Relation::Owns, workspace).await?;
    owned_objects::index(store, objects, Relation::Uses, workspace).await?;
    search_index::update(store, objects, workspace).await?;
    Ok(())
}

/// The last drift check of `reader`, if neither that nor its last apply knows the outputs with this digest.
async fn last_check_if_due(
    store: &dyn Store,
    reader: &WorkspaceId,
    source: &Run,
    digest: Digest,
) -> Result<Option<DriftCheckRow>, Error> {
    let is_behind = last_applied(store, reader).await?.is_some_and(|run| run.has_read_other(&source.workspace, digest));
    let row = DriftCheckRow::load(store, reader).await?;
    let last = match &row.last {
        Some(last) => Some(RunRow::load(store, &last.run).await?.run),
        None => None,
    };
    let offered = |run: &Run| {
        let offer = run.sources.iter().find(|offer| offer.workspace == source.workspace)?;
        Some(offer.outputs.get().ok()?.digest)
    };
    // A check that is not ordered yet will get the current outputs.
    let knows = |run: &Run| run.pinned.is_none() && !run.status.is_terminal() || offered(run) == Some(digest);
    // Outputs can also change back to those of the last apply. Then a check ends the drift that an earlier one has found.
    let saw_others = |run: &Run| {
        run.status == Status::Planned
            && run.reads().iter().any(|read| read.changed && read.workspace == source.workspace)
    };
    let is_due = (is_behind || last.as_ref().is_some_and(saw_others)) && !last.as_ref().is_some_and(knows);
    Ok((is_due && existing_workspace(store, reader).await?.is_some()).then_some(row))
}

/// What becomes of the check of `reader` because a pull request looks after it. `None` if none does, or it could not propose a run.
async fn left_to_pull_request(store: &dyn Store, reader: &WorkspaceId, source: &Run) -> Result<Option<Turn>, Error> {
    if Box::pin(branch_files::find(store, reader)).await?.is_none() {
        return Ok(None);
    }
    let Some(change) = unread_outputs::find(store, reader).await?.pop() else { return Ok(Some(Turn::NotDue)) };
    let Some(pull_request) = change.pull_request() else { return Ok(None) };

    let record = records::find(store, &pull_request.id).await?;
    if !record.passed_on.contains(&change.id) {
        return Ok((change.id == source.id).then_some(Turn::Waits));
    }
    let has_refusal = record.side_runs.get(reader).is_some_and(|entry| entry.refusal.is_some());
    Ok((!has_refusal).then_some(Turn::NotDue))
}

/// Whether the newest run of a workspace may still be applied, as a later run of the same change is.
async fn is_busy(store: &dyn Store, workspace: &WorkspaceId) -> Result<bool, Error> {
    let last = workspace_overview::last_runs(store, std::slice::from_ref(workspace)).await?.remove(workspace);
    match last.filter(|run| !run.status.is_terminal()) {
        Some(open) => Ok(!RunRow::load(store, &open.id).await?.run.is_preview()),
        None => Ok(false),
    }
}

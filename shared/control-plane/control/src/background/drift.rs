//! The drift schedule: proposes an ordinary plan-only run for each workspace that is due (`R55`). It plans the newest files of
//! the workspace's branch, or without a branch the last applied configuration.
//!
//! The time of the last check is written in the same transaction as the new run. Neither a crash nor two schedulers at once can
//! create a second run.
//!
//! A quarantined workspace is checked too, because lifting the quarantine requires a new plan-only run.

use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_base::types::PlanOptions;
use plangate_records::run::drift::{Drift, LastLook};
use plangate_records::run::{Actor, Proposer, Run};
use plangate_records::settings::DocumentKind;
use serde::Serialize;

use crate::actions::propose;
use crate::actions::purge::purged_bundle;
use crate::context::StepContext;
use crate::documents::{self, find_workspace, workspaces};
use crate::error::Error;
use crate::ports::store::{MOST_KEYS, Store, StoreError};
use crate::runs::open::Proposal;
use crate::table::keys::{config_key, drift_check_key, drift_key};
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{self, RunRow};
use crate::waiting::capacity::apply_waits_since;
use crate::waiting::freeze_state::active_freeze_of;
use crate::workspaces::branch_files;
use crate::workspaces::drift_results::{DriftCheckRow, is_conclusive};
use crate::workspaces::state_tracker::{StateTrackerRow, is_applying};

/// How many runs one call proposes at most. The workspaces that have waited longest come first.
const MOST: u64 = 50;
/// How many items show whether a workspace may be due.
const KEYS: usize = 3;

/// What a call of the schedule did.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct DriftSchedule {
    /// All workspaces.
    pub seen: u64,
    /// Proposed runs.
    pub proposed: u64,
    /// Workspaces that are due and wait, because they are frozen, an apply is in progress, their bundle was purged or is not
    /// uploaded yet, or others have waited longer.
    pub waiting: u64,
    /// Workspaces that could not be checked. The next call tries again.
    pub failed: u64,
}

/// Proposes a run for each workspace that is due. `bucket` is the exchange bucket, `random` the source of run ids.
///
/// # Errors
/// The list of workspaces cannot be read, or there is no randomness.
pub async fn propose_drift_checks(
    context: &StepContext<'_>,
    bucket: &str,
    mut random: impl FnMut() -> Option<[u8; 10]>,
) -> Result<DriftSchedule, Error> {
    let mut schedule = DriftSchedule::default();
    let mut due = Vec::new();
    let all = workspaces(context.store).await?;
    schedule.seen = all.len() as u64;
    for workspaces in all.chunks(MOST_KEYS / KEYS) {
        // A corrupt item fails the whole call, so each workspace is then checked by itself.
        let candidates = possibly_due(context.store, workspaces, context.now).await;
        for workspace in candidates.unwrap_or_else(|_| workspaces.to_vec()) {
            match due_since(context.store, &workspace, context.now).await {
                Ok(since) => due.extend(since.map(|(since, _)| (since, workspace))),
                Err(error) => schedule.fails(&workspace, &error),
            }
        }
    }
    due.sort();
    let apply_waits = !due.is_empty() && apply_waits_since(context.store, context.now).await?.is_some();
    for (position, (_, workspace)) in due.iter().enumerate() {
        // Workspaces that have to wait do not count.
        if apply_waits || schedule.proposed >= MOST {
            schedule.waiting += due.len().saturating_sub(position) as u64;
            break;
        }
        let none = || StoreError::Unavailable("the random number generator of the system failed".to_owned());
        let run = RunId::new(context.now, random().ok_or_else(none)?);
        let is_due = async || Ok(due_since(context.store, workspace, context.now).await?.map(|(_, row)| row));
        match propose_drift_check(context, bucket, workspace, &run, is_due).await {
            Ok(Turn::Proposed(_)) => schedule.proposed += 1,
            Ok(Turn::Waits | Turn::Purged) => schedule.waiting += 1,
            Ok(Turn::NotDue) => {}
            Err(error) => schedule.fails(workspace, &error),
        }
    }
    Ok(schedule)
}

impl DriftSchedule {
    fn fails(&mut self, workspace: &WorkspaceId, error: &Error) {
        self.failed += 1;
        tracing::warn!(%workspace, %error, "a workspace could not be checked for drift");
    }
}

/// The workspaces without those that are certainly not due, because they have no drift checks, or because their last one had a result
/// a short time ago. The others need more reads.
async fn possibly_due(
    store: &dyn Store,
    workspaces: &[WorkspaceId],
    now: Timestamp,
) -> Result<Vec<WorkspaceId>, Error> {
    let keys = |id: &WorkspaceId| -> [_; KEYS] {
        [config_key(DocumentKind::Workspace, id.as_str()), drift_check_key(id), drift_key(id)]
    };
    let items = store.get_all(&workspaces.iter().flat_map(keys).collect::<Vec<_>>()).await?;
    let mut found = Vec::new();
    for (workspace, items) in workspaces.iter().zip(items.chunks(KEYS)) {
        let [document, check, result] = items else { continue };
        let Some(document) = document else { continue };
        let Some(hours) = documents::workspace_of(document)?.drift_hours else { continue };
        let check: Option<LastLook> = check.as_ref().map(rows::read).transpose()?;
        let result: Option<Drift> = result.as_ref().map(rows::read).transpose()?;
        // The check has ended with a result if one was recorded after its proposal.
        let is_recent = check.zip(result.and_then(|drift| drift.looked_at));
        if !is_recent.is_some_and(|(check, looked_at)| looked_at >= check.at && check.next(hours, true) > now) {
            found.push(workspace.clone());
        }
    }
    Ok(found)
}

/// Since when a workspace is due, with its last check; `None` if it is not due.
async fn due_since(
    store: &dyn Store,
    workspace: &WorkspaceId,
    now: Timestamp,
) -> Result<Option<(Timestamp, DriftCheckRow)>, Error> {
    let spec = find_workspace(store, workspace).await?;
    let Some(hours) = spec.and_then(|spec| spec.drift_hours) else { return Ok(None) };
    let row = DriftCheckRow::load(store, workspace).await?;
    let since = match &row.last {
        None => now,
        Some(last) => {
            let run = RunRow::load(store, &last.run).await?.run;
            if !run.status.is_terminal() {
                return Ok(None);
            }
            last.next(hours, is_conclusive(&run))
        }
    };
    Ok((since <= now).then_some((since, row)))
}

/// What the schedule did with one workspace.
pub(super) enum Turn {
    Proposed(Box<Run>),
    Waits,
    Purged,
    NotDue,
}

/// Proposes the run of one workspace, if `is_due` gives its last check.
pub(super) async fn propose_drift_check(
    context: &StepContext<'_>,
    bucket: &str,
    workspace: &WorkspaceId,
    run: &RunId,
    is_due: impl AsyncFn() -> Result<Option<DriftCheckRow>, Error>,
) -> Result<Turn, Error> {
    let StepContext { store, workflow, now, .. } = *context;
    let (proposer, actor) = (Proposer::drift(), Actor::gate("drift"));
    let turn = commit(store, run.as_str(), async || {
        if let Some(row) = RunRow::find(store, run).await? {
            // An earlier attempt was committed, and its answer was lost.
            return Ok(Attempt::Done(Turn::Proposed(Box::new(row.run))));
        }
        let Some(row) = is_due().await? else { return Ok(Attempt::Done(Turn::NotDue)) };
        let Some(applied) = StateTrackerRow::load(store, workspace).await?.tracker.applied else {
            return Ok(Attempt::Done(Turn::NotDue));
        };
        if active_freeze_of(store, workspace).await?.is_some() || is_applying(store, workspace).await? {
            return Ok(Attempt::Done(Turn::Waits));
        }
        let applied = RunRow::load(store, &applied).await?.run;
        let newest = Box::pin(branch_files::find(store, workspace)).await?;
        let Some(bundle) = newest.map_or(Some(applied.bundle.digest), |files| files.bundle()) else {
            return Ok(Attempt::Done(Turn::Waits));
        };
        let options = PlanOptions::default();
        let proposal = Proposal::drift_check(&applied, bundle, &options, &proposer, &actor);
        let check = row.put(workspace, &LastLook { run: run.clone(), at: now })?;
        let proposed = propose::record(context, bucket, &proposal, run, vec![check]).await;
        if matches!(proposed, Err(Error::Refused(_)))
            && purged_bundle(store, workspace, &proposal.bundle).await?.is_some()
        {
            // The next merge or apply brings another bundle.
            return Ok(Attempt::Done(Turn::Purged));
        }
        Ok(proposed?.map(|run| Turn::Proposed(Box::new(run))))
    })
    .await?;
    if let Turn::Proposed(run) = &turn {
        propose::start(workflow, run).await;
    }
    Ok(turn)
}

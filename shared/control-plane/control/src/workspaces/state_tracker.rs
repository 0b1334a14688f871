//! The last recorded state of each workspace, in an item beside the lock. It is compared with the state that each plan read,
//! and updated by each apply, in the transaction that records the plan or the end of the run (`R56`).

use plangate_base::ids::WorkspaceId;
use plangate_base::time::Timestamp;
use plangate_base::types::Phase;
use plangate_records::audit::EventKind;
use plangate_records::failure::FailureReason;
use plangate_records::protocol::receipt::PhaseFailure;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::lock::LockState;
use plangate_records::run::state_tracker::{ObservedState, StateComparison, StateTracker, UnsavedState};
use plangate_records::run::{Run, failure};

use crate::documents::live_workspaces::mark_destroyed;
use crate::error::Error;
use crate::ports::store::{Item, Store, Write};
use crate::table::keys::{apply_history_key, state_tracker_key};
use crate::table::rows::{LockRow, RunRow, read, write};
use crate::workspaces::apply_history::ApplyHistory;
use crate::workspaces::migration;

/// A workspace's last recorded state in the table.
#[derive(Debug, Clone)]
pub struct StateTrackerRow {
    /// The last recorded state.
    pub tracker: StateTracker,
    version: u64,
}

impl StateTrackerRow {
    /// Reads the last recorded state. It is empty before the first plan.
    pub async fn load(store: &dyn Store, workspace: &WorkspaceId) -> Result<Self, Error> {
        match store.get(&state_tracker_key(workspace)).await? {
            Some(item) => Ok(Self { tracker: read(&item)?, version: item.version }),
            None => Ok(Self { tracker: StateTracker::new(workspace.clone()), version: 0 }),
        }
    }

    /// The condition that it has not changed since it was read.
    pub(crate) fn check(&self) -> Write {
        Write::Check(state_tracker_key(&self.tracker.workspace), self.version)
    }

    /// The write that stores it.
    pub(crate) fn put(&self) -> Result<Write, Error> {
        let key = state_tracker_key(&self.tracker.workspace);
        let mut item = Item::new(key, write("the last recorded state", &self.tracker)?);
        item.version = self.version;
        Ok(Write::Put(item))
    }
}

/// Compares the state that the plan of `run` read with the last recorded one, and stores the result in `run`. Returns the
/// write for the same transaction, and an event for the workspace's ledger if the state was changed outside plangate.
///
/// The caller has read the receipt before, so an apply that starts later cannot affect the result.
pub(crate) async fn compare_state(
    store: &dyn Store,
    run: &mut Run,
    now: Timestamp,
) -> Result<(Option<Write>, Option<EventKind>), Error> {
    let (Some(observed), Some(revision)) = (run.observed_state(now), run.state_revision) else {
        return Ok((None, None));
    };
    // Any other run holds the lock itself, so no other run applies.
    let applying = run.is_preview() && is_applying(store, &run.workspace).await?;
    let mut row = StateTrackerRow::load(store, &run.workspace).await?;
    if run.is_beside() {
        // The other tool is expected to write this state, so there is nothing to compare.
        let is_first = !std::mem::replace(&mut row.tracker.was_beside, true);
        return Ok((is_first.then(|| row.put()).transpose()?, None));
    }
    let before = row.tracker.clone();
    let comparison = row.tracker.record_plan(observed, revision, applying);
    let event = match &comparison {
        StateComparison::ChangedOutside { change } => {
            let (before, after) = (change.before.clone(), change.after.clone());
            Some(EventKind::ChangedOutsideGate { run: run.id.clone(), before, after })
        }
        _ => None,
    };
    run.compared = Some(comparison);
    let write = if row.tracker == before { None } else { Some(row.put()?) };
    Ok((write, event))
}

/// The failure of a plan that has found no state in the team's own backend, unless none is expected there.
pub(crate) async fn missing_state(store: &dyn Store, run: &Run) -> Result<Option<PhaseFailure>, Error> {
    let Some(backend) = run.kept_backend() else { return Ok(None) };
    let has_state = run.plan.as_ref().is_some_and(|plan| plan.state.digest().is_some());
    if has_state || run.unlocks() || StateTrackerRow::load(store, &run.workspace).await?.tracker.starts_empty {
        return Ok(None);
    }
    let detail =
        format!("there is no state at `{}`, so this plan would create everything again", backend.location().url());
    Ok(Some(failure(FailureReason::StateMissing, detail)))
}

/// Whether the run that holds the workspace's lock is applying.
pub(crate) async fn is_applying(store: &dyn Store, workspace: &WorkspaceId) -> Result<bool, Error> {
    let LockState::Held { run } = LockRow::load(store, workspace).await?.lock.lock else { return Ok(false) };
    let row = RunRow::find(store, &run).await?;
    Ok(row.is_some_and(|row| row.run.status == Status::Applying))
}

/// The writes that record the state after the apply of `run`, which ends now. `unknown` is whether the result of the apply is
/// unknown. There are none if the engine was never started.
pub(crate) async fn record_apply(
    store: &dyn Store,
    run: &Run,
    unknown: bool,
    now: Timestamp,
) -> Result<Vec<Write>, Error> {
    if run.unlocks() {
        return Ok(Vec::new());
    }
    let mut writes = Vec::new();
    let Some(apply) = &run.apply else { return Ok(writes) };
    if run.applied_state().is_none() && !unknown {
        return Ok(writes);
    }
    let mut row = StateTrackerRow::load(store, &run.workspace).await?;
    match &apply.state_after {
        Some(state) if !unknown => {
            let (state, run, phase) = (state.clone(), run.id.clone(), Phase::Apply);
            row.tracker.record_apply(ObservedState { state, run, phase, from: apply.ordered_at, to: now });
        }
        _ => row.tracker.mark_unknown(run.id.clone()),
    }
    if unknown && run.kept_backend().is_some() {
        let is_whole = apply.errored_state.is_some() && !apply.errored_state_is_partial();
        let outdated = apply.state_after.clone().filter(|_| is_whole);
        row.tracker.unsaved = Some(UnsavedState { run: run.id.clone(), outdated });
    }
    if !run.options.refresh_only {
        let item = store.get(&apply_history_key(&run.workspace)).await?;
        let mut history = ApplyHistory::of(item.as_ref(), row.tracker.applied.clone())?;
        history.add(run);
        writes.push(history.put(&run.workspace)?);
    }
    if run.was_fully_applied() && !run.options.refresh_only {
        // A drift check plans the configuration of this run. After everything was destroyed, there is nothing to compare.
        row.tracker.applied = (!run.options.destroy).then(|| run.id.clone());
        if run.options.destroy {
            writes.extend(mark_destroyed(store, run).await?);
        }
    }
    writes.push(row.put()?);
    writes.extend(migration::record_apply(store, run, unknown).await?);
    Ok(writes)
}

/// The write that records the state that `run` read as the known one, after a person has checked an apply with an unknown
/// result. There is no write if no such apply is open.
pub(crate) async fn acknowledge(store: &dyn Store, run: &Run, now: Timestamp) -> Result<Option<Write>, Error> {
    let mut row = StateTrackerRow::load(store, &run.workspace).await?;
    let at = run.plan.as_ref().map_or(now, |plan| plan.received_at);
    match run.observed_state(at) {
        Some(observed) if row.tracker.unsettled.is_some() => {
            row.tracker.acknowledge(observed);
            row.put().map(Some)
        }
        _ => Ok(None),
    }
}

//! The last recorded state of each workspace, in an item beside the lock. It is compared with the state that each plan read,
//! and updated by each apply, in the transaction that records the plan or the end of the run (`R56`).

use plangate_base::ids::WorkspaceId;
use plangate_base::time::Timestamp;
use plangate_base::types::Phase;
use plangate_records::audit::EventKind;
use plangate_records::failure::FailureCause;
use plangate_records::protocol::receipt::{PhaseFailure, UnsavedStateCheck};
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::lock::LockState;
use plangate_records::run::state_tracker::{ObservedState, PlanReading, StateComparison, StateTracker, StateVerdict};
use plangate_records::state::{StateIdentity, UnsavedState};

use crate::documents::live_workspaces::mark_destroyed;
use crate::error::Error;
use crate::ports::store::{Item, Store, Write};
use crate::table::keys::{apply_history_key, state_tracker_key};
use crate::table::rows::{LockRow, RunRow, read, write};
use crate::workspaces::apply_history::ApplyHistory;
use crate::workspaces::{migration, state_refusal};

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
        let Some(item) = store.get(&state_tracker_key(workspace)).await? else {
            return Ok(Self { tracker: StateTracker::new(workspace.clone()), version: 0 });
        };
        let mut tracker: StateTracker = read(&item)?;

        // Releases before 0.9 have recorded the copy only in its run. Since then, the end of an apply sets `compared_from`.
        if tracker.compared_from == 0
            && let Some(unsaved) = tracker.unsaved_to_check().filter(|unsaved| unsaved.digest.is_none())
            && let Some(row) = Box::pin(RunRow::find(store, &unsaved.run)).await?
        {
            note_reported_copy(&mut tracker, &row.run);
        }
        Ok(Self { tracker, version: item.version })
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

/// The consequences of the state that a plan has read, for the transaction that takes in its receipt.
#[derive(Debug, Default)]
pub(crate) struct ComparedState {
    /// The write of the last recorded state.
    pub(crate) write: Option<Write>,
    /// The event for the workspace's ledger, if the state was changed outside plangate.
    pub(crate) event: Option<EventKind>,
    /// The failure of the run, if no plan may start from this state.
    pub(crate) failure: Option<PhaseFailure>,
}

/// How the runner's plan has ended.
#[derive(Debug)]
pub(crate) enum PlanEnd {
    /// With a plan, and the comparison with an unsaved state.
    Planned(Option<UnsavedStateCheck>),
    /// With a failure of `init`, and its cause.
    Failed(Option<FailureCause>),
}

/// Compares the `state` that the plan of `run` read with the recorded one, and stores the result in `run`.
///
/// The caller has read the receipt before, so an apply that starts later cannot affect the result.
pub(crate) async fn compare_state(
    store: &dyn Store,
    run: &mut Run,
    state: StateIdentity,
    end: PlanEnd,
    now: Timestamp,
) -> Result<ComparedState, Error> {
    let (Some(from), Some(revision)) = (run.plan_ordered_at, run.state_revision) else {
        return Ok(ComparedState::default());
    };
    // Any other run holds the lock itself, so no other run applies.
    let is_applying = run.is_preview() && is_applying(store, &run.workspace).await?;
    let mut row = StateTrackerRow::load(store, &run.workspace).await?;
    if run.is_beside() {
        // The other tool is expected to write this state, so there is nothing to compare.
        let is_first = matches!(end, PlanEnd::Planned(_)) && !std::mem::replace(&mut row.tracker.was_beside, true);
        return Ok(ComparedState { write: is_first.then(|| row.put()).transpose()?, ..ComparedState::default() });
    }

    let before = row.tracker.clone();
    let observed = ObservedState { state: state.clone(), run: run.id.clone(), phase: Phase::Plan, from, to: now };
    let recorded = run.recorded_state.as_deref().cloned();
    let reading = PlanReading { observed, revision, recorded, is_applying, unsaved: None };
    let (verdict, cause) = match end {
        PlanEnd::Planned(unsaved) => (Some(row.tracker.check_plan(PlanReading { unsaved, ..reading })), None),
        PlanEnd::Failed(cause) => (row.tracker.check_failed_plan(reading), cause),
    };
    let Some(StateVerdict { comparison, refusal }) = verdict else { return Ok(ComparedState::default()) };

    // Nobody can restore a state while it is locked, and removing the lock changes nothing else.
    let failure =
        if run.unlocks() { None } else { state_refusal::failure_of(run, &row.tracker, &state, refusal, cause) };
    let event = match &comparison {
        StateComparison::ChangedOutside { change } => {
            let (before, after) = (change.before.clone(), change.after.clone());
            Some(EventKind::ChangedOutsideGate { run: run.id.clone(), before, after })
        }
        _ => None,
    };
    run.compared = Some(comparison);
    let write = if row.tracker == before { None } else { Some(row.put()?) };
    Ok(ComparedState { write, event, failure })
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
    if unknown {
        if let Some(state) = apply.state_after.clone() {
            let (run, phase) = (run.id.clone(), Phase::Apply);
            row.tracker.record_unsettled(ObservedState { state, run, phase, from: apply.ordered_at, to: now });
        }
        if run.kept_backend().is_some() {
            row.tracker.suspect_copy(&run.id);
        }
        note_reported_copy(&mut row.tracker, run);
    }
    if let Some(change) = run.change_during_apply() {
        row.tracker.external_change = Some(change);
    }
    if !run.options.refresh_only {
        let item = store.get(&apply_history_key(&run.workspace)).await?;
        let mut history = ApplyHistory::of(item.as_ref(), Some(&row.tracker))?;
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

/// Records the copy that the apply of `run` has reported. After a crash, that is only a part of the state, which nobody must push.
fn note_reported_copy(tracker: &mut StateTracker, run: &Run) {
    if let Some(apply) = run.apply.as_ref().filter(|apply| !apply.errored_state_is_partial())
        && let Some(copy) = &apply.errored_state
    {
        tracker.note_copy(&run.id, apply.state_after.clone(), copy.digest);
    }
}

/// The unsaved state that the next plan looks for. The partial copy after a crash is none.
pub(crate) async fn unsaved_to_check(store: &dyn Store, tracker: &StateTracker) -> Result<Option<UnsavedState>, Error> {
    let Some(unsaved) = tracker.unsaved_to_check() else { return Ok(None) };
    let has_crashed = unsaved.digest.is_none()
        && RunRow::find(store, &unsaved.run)
            .await?
            .is_some_and(|row| row.run.apply.is_some_and(|apply| apply.errored_state_is_partial()));
    Ok((!has_crashed).then_some(unsaved))
}

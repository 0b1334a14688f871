//! What drift checks have found in each workspace, and when each workspace was last checked (`R55`).
//! `background/drift.rs` proposes the runs.

use plangate_api::{BehindCause, Standing};
use plangate_base::ids::WorkspaceId;
use plangate_base::time::Timestamp;
use plangate_records::audit::EventKind;
use plangate_records::failure::FailureReason;
use plangate_records::run::Run;
use plangate_records::run::drift::{Drift, DriftCause, DriftStatus, LastLook};
use plangate_records::run::lifecycle::Status;
use plangate_records::run::state_tracker::StateComparison;

use crate::error::Error;
use crate::ports::store::{Item, Store, Write};
use crate::table::keys::{drift_check_key, drift_key};
use crate::table::rows::{RunRow, read, write};
use crate::workspaces::standing;
use crate::workspaces::state_origin::is_written_outside;
use crate::workspaces::state_tracker::StateTrackerRow;

/// The last drift check of a workspace in the table.
pub(crate) struct DriftCheckRow {
    pub(crate) last: Option<LastLook>,
    version: u64,
}

impl DriftCheckRow {
    pub(crate) async fn load(store: &dyn Store, workspace: &WorkspaceId) -> Result<Self, Error> {
        Ok(match store.get(&drift_check_key(workspace)).await? {
            Some(item) => Self { last: Some(read(&item)?), version: item.version },
            None => Self { last: None, version: 0 },
        })
    }

    pub(crate) fn put(&self, workspace: &WorkspaceId, check: &LastLook) -> Result<Write, Error> {
        let mut item = Item::new(drift_check_key(workspace), write("a drift check", check)?);
        item.version = self.version;
        Ok(Write::Put(item))
    }
}

/// When a workspace was last checked for drift, and by which run.
pub async fn last_check(store: &dyn Store, workspace: &WorkspaceId) -> Result<Option<LastLook>, Error> {
    Ok(DriftCheckRow::load(store, workspace).await?.last)
}

/// The drift of a workspace as it was last found; none before the first conclusive check.
pub async fn last_result(store: &dyn Store, workspace: &WorkspaceId) -> Result<Option<Drift>, Error> {
    Ok(store.get(&drift_key(workspace)).await?.as_ref().map(read).transpose()?)
}

/// Whether a drift check has a result. It has none if the state changed during the check, and is repeated soon.
pub fn is_conclusive(run: &Run) -> bool {
    run.drift != Some(DriftStatus::Unclear)
}

/// What the end of a drift check adds to the transaction that records it.
#[derive(Debug, Default)]
pub(crate) struct DriftResult {
    pub(crate) writes: Vec<Write>,
    /// An event for the workspace's ledger, if the result is new.
    pub(crate) event: Option<EventKind>,
}

/// Records what `run`, which ends now, has found of drift, and stores in `run` what is new about it. The result is empty for a
/// run that is no drift check or ended too early, and for the check of an apply that has destroyed everything, changed only the state,
/// or was partial.
pub(crate) async fn record_result(store: &dyn Store, run: &mut Run, now: Timestamp) -> Result<DriftResult, Error> {
    let looks = run.looks_for_drift() && run.options.is_default() && !run.has_skipped_refresh();
    if !looks || !matches!(run.status, Status::Planned | Status::NoChanges | Status::Failed) {
        return Ok(DriftResult::default());
    }
    // What a partial apply has left is no drift, because its configuration is not the current one.
    let applied = match &run.derived_from {
        Some(applied) => RunRow::find(store, applied).await?.map(|row| row.run),
        None => None,
    };
    if applied.as_ref().is_some_and(|applied| applied.options.is_partial()) {
        return Ok(DriftResult::default());
    }
    let item = store.get(&drift_key(&run.workspace)).await?;
    let before: Option<Drift> = item.as_ref().map(read).transpose()?;
    let put = |after: &Drift| {
        let mut put = Item::new(drift_key(&run.workspace), write("the drift of a workspace", after)?);
        put.version = item.as_ref().map_or(0, |item| item.version);
        Ok::<_, Error>(Write::Put(put))
    };
    if let Some(reason) = run.failure.as_ref().map(|failure| failure.reason) {
        if reason == FailureReason::StateMovedDuringPlan {
            run.drift = Some(DriftStatus::Unclear);
            return Ok(DriftResult::default());
        }
        let (after, status) = Drift::after_failure(before.as_ref(), &run.workspace, &run.id, reason, now);
        let event = (status == DriftStatus::Failing).then(|| EventKind::DriftNotSeen { run: run.id.clone(), reason });
        let writes = vec![put(&after)?];
        run.drift = Some(status);
        return Ok(DriftResult { writes, event });
    }
    let state = StateTrackerRow::load(store, &run.workspace).await?;
    let state_changed = matches!(run.compared, None | Some(StateComparison::Unclear));
    // If another configuration was applied since, the changes that this plan shows are no drift.
    let outdated = state.tracker.applied.is_none() || state.tracker.applied != run.derived_from;
    if state_changed || outdated {
        run.drift = Some(DriftStatus::Unclear);
        return Ok(DriftResult::default());
    }
    let has_changes = run.status == Status::Planned && !run.configuration_notes.only_recurring_changes;
    // A merge without changes has no apply, so the last one keeps its older files.
    let has_other_files = applied.is_some_and(|applied| applied.bundle.digest != run.bundle.digest)
        && !Box::pin(has_newest_files(store, &run.workspace)).await?;
    let cause = if let Some(edits) = run.outside_edits.as_mut().filter(|edits| edits.undone) {
        edits.other_files = has_other_files;
        Some(DriftCause::Refresh)
    } else if has_changes && Box::pin(is_written_outside(store, &run.workspace)).await? {
        // This plan has a waiting merge too, so it cannot tell what is left of the drift.
        if has_other_files && let Some(known) = before.as_ref().and_then(|drift| drift.finding.as_ref()) {
            run.drift = Some(DriftStatus::Standing { first: known.run.clone() });
            return Ok(DriftResult::default());
        }
        (!has_other_files).then_some(DriftCause::StateWrite)
    } else {
        None
    };
    // That the branch has other files, the standing of the workspace tells.
    let changes = if has_changes && (cause.is_some() || !has_other_files) { run.projection.as_ref() } else { None };
    let (after, status) = match (changes, cause) {
        (Some(changes), None) => Drift::after_behind(before.as_ref(), &run.workspace, &run.id, changes, now),
        _ => Drift::after(before.as_ref(), &run.workspace, &run.id, changes, now),
    };
    let event = match (&status, &after.finding) {
        (DriftStatus::Found { previous }, Some(finding)) => {
            let (projection, counts) = (finding.projection, finding.counts);
            Some(EventKind::DriftFound { run: run.id.clone(), projection, counts, previous: *previous, cause })
        }
        (DriftStatus::Gone { previous } | DriftStatus::Behind { previous: Some(previous), .. }, _) => {
            Some(EventKind::DriftGone { run: run.id.clone(), previous: *previous })
        }
        _ => None,
    };
    let writes = vec![state.check(), put(&after)?];
    run.drift = Some(status);
    Ok(DriftResult { writes, event })
}

/// Whether a run has shown that the workspace matches the newest files of its branch.
async fn has_newest_files(store: &dyn Store, workspace: &WorkspaceId) -> Result<bool, Error> {
    let standing = standing::find(store, workspace).await?;
    Ok(matches!(standing, Some(Standing::UpToDate | Standing::Behind { cause: BehindCause::ChangedOutputs, .. })))
}

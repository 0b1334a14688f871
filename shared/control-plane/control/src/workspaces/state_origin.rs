//! Whether plangate wrote the present state of a workspace.

use plangate_base::ids::{RunId, WorkspaceId};
use plangate_records::failure::FailureReason;
use plangate_records::run::Run;
use plangate_records::run::state_tracker::{ExternalChange, StateTracker};
use plangate_records::settings::backend::KeptBackend;
use plangate_records::state::StateIdentity;

use crate::error::Error;
use crate::ports::store::Store;
use crate::table::rows::RunRow;
use crate::workspaces::apply_history::ApplyHistory;
use crate::workspaces::state_tracker::StateTrackerRow;

/// Who wrote a state.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum StateOrigin {
    /// plangate did, it is the confirmed baseline, or there has never been one.
    Plangate,
    /// Somebody else changed or deleted it. This run noticed that, and no full apply has followed.
    Outside(RunId),
    /// It was migrated, or written during or after an apply with an unknown result. No full apply has followed.
    Unknown,
}

/// Determines who wrote the state that `run` was planned against. Any full apply after an outside write was approved by people.
pub(crate) async fn state_origin(
    store: &dyn Store,
    run: &Run,
    tracker: &StateTracker,
    history: &ApplyHistory,
) -> Result<StateOrigin, Error> {
    let Some(planned) = run.plan.as_ref().map(|plan| &plan.state) else { return Ok(StateOrigin::Unknown) };
    let has_state = *planned != StateIdentity::None;

    let (incomplete, last_full) = latest_applies(store, history).await?;
    if let Some(change) = unanswered_change(tracker, last_full.as_ref()) {
        return Ok(StateOrigin::Outside(change.after.run.clone()));
    }
    let started_from =
        |apply: &Run, state: &StateIdentity| apply.plan.as_ref().is_some_and(|plan| plan.state == *state);
    let is_unsettled = incomplete.iter().any(|apply| {
        apply.failure.as_ref().is_some_and(|failure| failure.reason == FailureReason::ApplyOutcomeUnknown)
            && !started_from(apply, planned)
    });
    let is_migrated = last_full.is_none()
        && has_state
        && !incomplete.last().is_some_and(|first| started_from(first, &StateIdentity::None));
    // The first apply in a team's backend needs a person, also if it creates the state.
    let location = |run: &Run| run.kept_backend().map(KeptBackend::location);
    let is_first_in_place = location(run).is_some() && last_full.as_ref().and_then(location) != location(run);
    // Applies that have failed since the baseline have left a state that plangate wrote.
    let is_from_baseline = last_full.is_none()
        && tracker
            .valid_baseline()
            .is_some_and(|baseline| started_from(incomplete.last().unwrap_or(run), &baseline.state));
    let is_first = (is_migrated || is_first_in_place) && !is_from_baseline;
    Ok(if is_unsettled || is_first { StateOrigin::Unknown } else { StateOrigin::Plangate })
}

/// Whether a run has noticed a write of the workspace's state from outside, and no full apply has followed.
pub(crate) async fn is_written_outside(store: &dyn Store, workspace: &WorkspaceId) -> Result<bool, Error> {
    let tracker = StateTrackerRow::load(store, workspace).await?.tracker;
    if tracker.external_change.is_none() {
        return Ok(false);
    }
    let (_, last_full) = latest_applies(store, &ApplyHistory::load(store, workspace).await?).await?;
    Ok(unanswered_change(&tracker, last_full.as_ref()).is_some())
}

/// The applies since the last full one, newest first, and that one.
pub(super) async fn latest_applies(
    store: &dyn Store,
    history: &ApplyHistory,
) -> Result<(Vec<Run>, Option<Run>), Error> {
    let mut incomplete = Vec::new();
    for id in history.newest_first().chain(&history.current) {
        let Some(RunRow { run: apply, .. }) = RunRow::find(store, id).await? else { continue };
        if apply.was_fully_applied() && !apply.has_skipped_refresh() {
            return Ok((incomplete, Some(apply)));
        }
        incomplete.push(apply);
    }
    Ok((incomplete, None))
}

fn unanswered_change<'t>(tracker: &'t StateTracker, last_full: Option<&Run>) -> Option<&'t ExternalChange> {
    tracker.external_change.as_ref().filter(|change| !last_full.is_some_and(|apply| has_ended_after(apply, change)))
}

/// Whether `run` ended after an outside write was noticed. Timestamps have whole seconds, so the states break a tie.
pub(super) fn has_ended_after(run: &Run, change: &ExternalChange) -> bool {
    let noticed = Some(change.after.to);
    let has_read_it =
        run.plan.as_ref().is_some_and(|plan| plan.state == change.after.state) && run.id != change.before.run;
    run.ended_at > noticed || run.ended_at == noticed && has_read_it
}

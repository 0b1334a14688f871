//! Whether plangate wrote the present state of a workspace.

use plangate_base::ids::RunId;
use plangate_records::failure::FailureReason;
use plangate_records::run::Run;
use plangate_records::run::state_tracker::{ExternalChange, StateTracker};
use plangate_records::state::StateIdentity;

use crate::error::Error;
use crate::ports::store::Store;
use crate::table::rows::RunRow;
use crate::workspaces::apply_history::ApplyHistory;

/// Who wrote a state.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum StateOrigin {
    /// plangate did, or there has never been one.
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

    // The applies since the last full one, newest first, and that one.
    let mut incomplete = Vec::new();
    let mut last_full = None;
    for id in history.newest_first().chain(&history.current) {
        let Some(RunRow { run: apply, .. }) = RunRow::find(store, id).await? else { continue };
        if apply.was_fully_applied() {
            last_full = Some(apply);
            break;
        }
        incomplete.push(apply);
    }

    if let Some(change) = &tracker.external_change
        && !last_full.as_ref().is_some_and(|apply| has_ended_after(apply, change))
    {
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
    Ok(if is_unsettled || is_migrated { StateOrigin::Unknown } else { StateOrigin::Plangate })
}

/// Whether `run` ended after an outside write was noticed. Timestamps have whole seconds, so the states break a tie.
pub(super) fn has_ended_after(run: &Run, change: &ExternalChange) -> bool {
    let noticed = Some(change.after.to);
    let has_read_it =
        run.plan.as_ref().is_some_and(|plan| plan.state == change.after.state) && run.id != change.before.run;
    run.ended_at > noticed || run.ended_at == noticed && has_read_it
}

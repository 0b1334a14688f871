//! How stops begin and end.

use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::purpose::PullRequestId;
use plangate_base::record_format::Feature;
use plangate_base::types::Kind;
use plangate_guardrails::record::FindingRecord;
use plangate_records::audit::EventKind;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Actor, Run};

use super::Stops;
use super::findings::finding_of_whole;
use super::stop::{Cause, Stop, StoppedMerge, is_full, permit_approver};
use super::touched::Touched;
use crate::access::{Caller, hide_missing_run};
use crate::context::StepContext;
use crate::error::{Error, Refusal};
use crate::ports::store::Write;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{ChainRow, RunRow};
use crate::workspaces::apply_history::ApplyHistory;

/// The write for the transaction in which `by` ends `run`. The run can end stops that it has shown, and can make one.
pub(crate) async fn record_end(context: &StepContext<'_>, run: &Run, by: &Actor) -> Result<Option<Write>, Error> {
    let StepContext { store, format, now, .. } = *context;
    if run.kind != Kind::Applicable || run.unlocks() || !format.allows(Feature::Stops) {
        return Ok(None);
    }
    let mut stops = Stops::load(store, &run.workspace).await?;
    let is_approved_by_people = run.decision.as_ref().is_some_and(|decision| decision.by.person().is_some());
    let overrules = run.status == Status::Applied && is_approved_by_people && is_full(run);
    let has_shown = |stop: &Stop| run.findings().contains(&FindingRecord::from(&finding_of_whole(stop)));
    let ended = stops.end(|stop| overrules && has_shown(stop) || run.has_succeeded() && stop.is_renewed_by(run));
    let Some(cause) = Cause::of(run, by) else {
        return if ended.is_empty() { Ok(None) } else { stops.put(&run.workspace).map(Some) };
    };
    let mut undone = None;
    if cause == Cause::RolledBack
        && let Some(latest) = ApplyHistory::load(store, &run.workspace).await?.latest()
    {
        undone = RunRow::find(store, latest).await?.map(|row| row.run);
    }
    stops.add(Stop::of_run(run, cause, by, undone.as_ref(), now));
    stops.put(&run.workspace).map(Some)
}

/// Notes that the merge `id` is held back in a workspace by `cause`, or with `None` that it no longer is.
///
/// # Errors
/// The table does not answer.
pub async fn note_merge(
    context: &StepContext<'_>,
    workspace: &WorkspaceId,
    id: &PullRequestId,
    cause: Cause,
    merge: Option<&StoppedMerge>,
) -> Result<(), Error> {
    let StepContext { store, format, now, .. } = *context;
    if !format.allows(Feature::Stops) {
        return Ok(());
    }
    commit(store, workspace.as_str(), async || {
        let mut stops = Stops::load(store, workspace).await?;
        let has_changed = match merge {
            Some(merge) => stops.add_merge(Stop::of_merge(id, cause, merge, now)),
            None => stops.withdraw_merge(id, cause),
        };
        Ok(if has_changed { Attempt::Write(vec![stops.put(workspace)?], ()) } else { Attempt::Done(()) })
    })
    .await
}

/// Ends those of `candidates` whose change `plan` does not have. The caller knows that it has planned the newest commit of the target branch.
///
/// # Errors
/// The table does not answer.
pub async fn end_absent(context: &StepContext<'_>, plan: &Run, candidates: &[&Stop]) -> Result<(), Error> {
    let StepContext { store, objects, .. } = *context;
    let touched = Touched::by_run(objects, plan).await;
    let mut absent = Vec::new();
    for stop in candidates.iter().copied().filter(|stop| stop.can_end_by(plan)) {
        if !touched.may_overlap(&Touched::by_stop(store, objects, stop).await?) {
            absent.push(stop.clone());
        }
    }
    if absent.is_empty() {
        return Ok(());
    }
    let note = format!("{}, the plan of the target branch, does not have the stopped change", plan.id);
    end(context, &plan.workspace, &Actor::gate("pull-requests"), &note, |_| Ok(absent.clone())).await.map(drop)
}

/// Ends the stops that `run` names on behalf of `caller`. Returns whether one was open.
///
/// # Errors
/// A refusal, or the table does not answer.
pub async fn dismiss(context: &StepContext<'_>, caller: &Caller, run: &RunId, reason: &str) -> Result<bool, Error> {
    let workspace = RunRow::load(context.store, run).await.map_err(hide_missing_run)?.run.workspace;
    permit_approver(caller, &workspace)?;
    Refusal::validate_reason("reason", reason)?;
    let named = |stops: &Stops| {
        let named: Vec<Stop> = stops.open().iter().filter(|stop| stop.run == *run).cloned().collect();
        named.iter().try_for_each(|stop| stop.permit_dismissal(caller, &workspace))?;
        Ok(named)
    };
    end(context, &workspace, caller.actor(), reason, named).await
}

/// Ends the chosen stops with an event in the ledger. Returns whether one was open.
async fn end(
    context: &StepContext<'_>,
    workspace: &WorkspaceId,
    by: &Actor,
    note: &str,
    choose: impl Fn(&Stops) -> Result<Vec<Stop>, Refusal>,
) -> Result<bool, Error> {
    let StepContext { store, now, .. } = *context;
    commit(store, workspace.as_str(), async || {
        let mut stops = Stops::load(store, workspace).await?;
        let chosen = choose(&stops)?;
        let ended = stops.end(|stop| chosen.contains(stop));
        if ended.is_empty() {
            return Ok(Attempt::Done(false));
        }
        let mut ledger = ChainRow::of_workspace(store, workspace).await?;
        for stop in &ended {
            ledger.append(now, by, EventKind::StopEnded { run: stop.run.clone(), note: note.to_owned() })?;
        }
        let mut writes = ledger.writes()?;
        writes.push(stops.put(workspace)?);
        Ok(Attempt::Write(writes, true))
    })
    .await
}

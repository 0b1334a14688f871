//! Dismissing a stopped change, together with the pause that it causes in one workspace, or a failed plan.

use std::collections::BTreeSet;

use plangate_base::ids::{RunId, WorkspaceId};
use plangate_records::audit::{DismissalEffect, EventKind};

use crate::access::{Caller, hide_missing_run};
use crate::context::StepContext;
use crate::error::Error;
use crate::ports::store::{Store, Write};
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{ChainRow, RunRow};
use crate::workspaces::dismissal::Dismissed;
use crate::workspaces::dismissal_history::{DismissalHistory, DismissalRecord};
use crate::workspaces::failed_runs;
use crate::workspaces::pauses::WorkspacePause;
use crate::workspaces::stops::{Stops, permit_approver};
use crate::written_text::to_words;

/// A dismissal that is made in memory, and not stored yet.
#[derive(Default)]
struct Draft {
    /// The stops and the pause, as far as they change.
    writes: Vec<Write>,
    /// The runs of the stops that it ends.
    stopped: Vec<RunId>,
    ended: DismissalEffect,
}

impl Draft {
    async fn new(store: &dyn Store, caller: &Caller, workspace: &WorkspaceId, name: &Dismissed) -> Result<Self, Error> {
        let mut draft = Self::default();
        if let Some(run) = name.run() {
            draft.ended.failed_plan = failed_runs::can_clear(store, workspace, run).await?;
        }
        if matches!(name, Dismissed::FailedPlan(_)) {
            return Ok(draft);
        }

        let mut stops = Stops::load(store, workspace).await?;
        let mut pause = WorkspacePause::load(store, workspace).await?;
        name.permit(caller, &stops, &pause)?;

        if !pause.dismiss(|cause| name.names_cause(cause)).is_empty() {
            draft.writes.push(pause.put()?);
            draft.ended.pause_causes_left = Some(pause.causes().len() as u64);
        }
        draft.stopped = stops.dismiss(|stop| name.names_stop(stop)).into_iter().map(|stop| stop.run).collect();
        if !draft.stopped.is_empty() {
            draft.writes.push(stops.put(workspace)?);
            draft.ended.stopped_change = true;
        }
        Ok(draft)
    }
}

/// What [`dismiss_in`] would end now.
pub async fn preview(
    store: &dyn Store,
    caller: &Caller,
    workspace: &WorkspaceId,
    name: &Dismissed,
) -> Result<DismissalEffect, Error> {
    permit_approver(caller, workspace)?;
    Ok(Draft::new(store, caller, workspace, name).await?.ended)
}

/// Dismisses what `run` has caused in its own workspace. Returns whether there was something.
pub async fn dismiss(context: &StepContext<'_>, caller: &Caller, run: &RunId, reason: &str) -> Result<bool, Error> {
    let workspace = RunRow::load(context.store, run).await.map_err(hide_missing_run)?.run.workspace;
    dismiss_in(context, caller, &workspace, &Dismissed::Run(run.clone()), reason).await
}

/// Dismisses the stops, the cause of a pause and the failed plan that `name` has in `workspace`. Returns whether there was one.
pub async fn dismiss_in(
    context: &StepContext<'_>,
    caller: &Caller,
    workspace: &WorkspaceId,
    name: &Dismissed,
    reason: &str,
) -> Result<bool, Error> {
    let StepContext { store, now, .. } = *context;
    permit_approver(caller, workspace)?;
    let reason = &to_words("reason", reason)?;

    commit(store, workspace.as_str(), async || {
        // Read first, so that a concurrent dismissal makes this transaction fail.
        let history = DismissalHistory::load(store, workspace).await?;
        let Draft { mut writes, stopped, ended } = Draft::new(store, caller, workspace, name).await?;
        if ended.is_empty() {
            return Ok(Attempt::Done(false));
        }

        let record = DismissalRecord {
            run: name.run().cloned(),
            pull_request: name.merge(),
            by: caller.person().clone(),
            at: now,
            reason: reason.clone(),
            ended,
        };
        writes.extend(history.append(workspace, &record)?);

        let mut ledger = ChainRow::of_workspace(store, workspace).await?;
        if let Some(remaining) = ended.pause_causes_left {
            ledger.append(now, caller.actor(), EventKind::PauseCauseEnded { note: reason.clone(), remaining })?;
        }
        for run in &stopped {
            ledger.append(now, caller.actor(), EventKind::StopEnded { run: run.clone(), note: reason.clone() })?;
        }
        writes.extend(ledger.writes()?);

        for run in stopped.iter().chain(name.run()).collect::<BTreeSet<_>>() {
            // An upstream run has other readers, and this dismissal ends nothing in its workspace.
            if RunRow::find(store, run).await?.is_some_and(|row| row.run.workspace == *workspace) {
                let mut chain = ChainRow::of_run(store, run).await?;
                chain.append(now, caller.actor(), EventKind::RunDismissed { note: reason.clone(), ended })?;
                writes.extend(chain.writes()?);
            }
        }
        Ok(Attempt::Write(writes, true))
    })
    .await
}

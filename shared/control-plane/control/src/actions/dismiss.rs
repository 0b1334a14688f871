//! Dismissing a stopped change, together with the pause that it causes in one workspace.

use plangate_base::ids::{RunId, WorkspaceId};
use plangate_records::audit::EventKind;

use crate::access::{Caller, hide_missing_run};
use crate::context::StepContext;
use crate::error::Error;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{ChainRow, RunRow};
use crate::workspaces::dismissal::Dismissed;
use crate::workspaces::pauses::WorkspacePause;
use crate::workspaces::stops::{Stops, permit_approver};
use crate::written_text::to_words;

/// Dismisses what `run` has caused in its own workspace. Returns whether there was something.
pub async fn dismiss(context: &StepContext<'_>, caller: &Caller, run: &RunId, reason: &str) -> Result<bool, Error> {
    let workspace = RunRow::load(context.store, run).await.map_err(hide_missing_run)?.run.workspace;
    dismiss_in(context, caller, &workspace, &Dismissed::Run(run.clone()), reason).await
}

/// Dismisses the stops and the cause of a pause that `name` has in `workspace`. Returns whether there was one.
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
        let mut stops = Stops::load(store, workspace).await?;
        let mut pause = WorkspacePause::load(store, workspace).await?;
        name.permit(caller, &stops, &pause)?;

        let mut ledger = ChainRow::of_workspace(store, workspace).await?;
        let mut writes = Vec::new();
        if !pause.dismiss(|cause| name.names_cause(cause)).is_empty() {
            writes.push(pause.put()?);
            let remaining = pause.causes().len() as u64;
            ledger.append(now, caller.actor(), EventKind::PauseCauseEnded { note: reason.to_owned(), remaining })?;
        }

        let ended = stops.dismiss(|stop| name.names_stop(stop));
        writes.extend((!ended.is_empty()).then(|| stops.put(workspace)).transpose()?);
        for stop in ended {
            ledger.append(now, caller.actor(), EventKind::StopEnded { run: stop.run, note: reason.to_owned() })?;
        }

        writes.extend(ledger.writes()?);
        Ok(if writes.is_empty() { Attempt::Done(false) } else { Attempt::Write(writes, true) })
    })
    .await
}

//! Dismissing a stopped change, together with the pause that it causes in one workspace.

use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::record_format::Feature;
use plangate_records::audit::EventKind;

use crate::access::{Caller, hide_missing_run};
use crate::context::StepContext;
use crate::error::{Error, Refusal};
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{ChainRow, RunRow};
use crate::workspaces::pauses::{PauseCause, WorkspacePause};
use crate::workspaces::stops::{Stop, Stops, permit_approver, permit_dismissal};

/// Names what is dismissed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Dismissed {
    /// What this run has caused. It can be a run of an upstream workspace.
    Run(RunId),
    /// The cancellation of the merged pull request with this number, which needs no run.
    Merge(u64),
}

impl Dismissed {
    pub(crate) fn names_stop(&self, stop: &Stop) -> bool {
        match self {
            Self::Run(run) => stop.run == *run,
            Self::Merge(number) => stop.cancels(*number),
        }
    }

    pub(crate) fn names_cause(&self, cause: &PauseCause) -> bool {
        match self {
            Self::Run(run) => cause.run.as_ref() == Some(run),
            Self::Merge(number) => cause.cancels(*number),
        }
    }

    /// Requires that `caller` may dismiss everything that has this name.
    pub(crate) fn permit(&self, caller: &Caller, stops: &Stops, pause: &WorkspacePause) -> Result<(), Refusal> {
        let of_stops = stops.open().iter().filter(|stop| self.names_stop(stop)).map(|stop| &stop.proposers);
        let of_causes = pause.causes().iter().filter(|cause| self.names_cause(cause)).map(|cause| &cause.proposers);
        of_stops.chain(of_causes).try_for_each(|proposers| permit_dismissal(proposers, caller, &pause.workspace))
    }
}

/// Dismisses what `run` has caused in its own workspace. Returns whether there was something.
///
/// # Errors
/// A refusal, or the table does not respond.
pub async fn dismiss(context: &StepContext<'_>, caller: &Caller, run: &RunId, reason: &str) -> Result<bool, Error> {
    let workspace = RunRow::load(context.store, run).await.map_err(hide_missing_run)?.run.workspace;
    dismiss_in(context, caller, &workspace, &Dismissed::Run(run.clone()), reason).await
}

/// Dismisses the stops and the cause of a pause that `name` has in `workspace`. Returns whether there was one.
///
/// # Errors
/// A refusal, or the table does not respond.
pub async fn dismiss_in(
    context: &StepContext<'_>,
    caller: &Caller,
    workspace: &WorkspaceId,
    name: &Dismissed,
    reason: &str,
) -> Result<bool, Error> {
    let StepContext { store, format, now, .. } = *context;
    permit_approver(caller, workspace)?;
    Refusal::validate_reason("reason", reason)?;

    commit(store, workspace.as_str(), async || {
        let mut stops = Stops::load(store, workspace).await?;
        let mut pause = WorkspacePause::load(store, workspace).await?;
        name.permit(caller, &stops, &pause)?;

        let mut ledger = ChainRow::of_workspace(store, workspace).await?;
        let mut writes = Vec::new();
        if !pause.dismiss(|cause| name.names_cause(cause)).is_empty() {
            writes.push(pause.put()?);
            if format.allows(Feature::Pauses) {
                let remaining = pause.causes().len() as u64;
                ledger.append(
                    now,
                    caller.actor(),
                    EventKind::PauseCauseEnded { note: reason.to_owned(), remaining },
                )?;
            }
        }

        let ended = stops.end(|stop| name.names_stop(stop));
        writes.extend((!ended.is_empty()).then(|| stops.put(workspace)).transpose()?);
        for stop in ended {
            ledger.append(now, caller.actor(), EventKind::StopEnded { run: stop.run, note: reason.to_owned() })?;
        }

        writes.extend(ledger.writes()?);
        Ok(if writes.is_empty() { Attempt::Done(false) } else { Attempt::Write(writes, true) })
    })
    .await
}

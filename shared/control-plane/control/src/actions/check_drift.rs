//! A drift check on request. It is the run that the schedule would propose, and its events name who asked for it.

use plangate_api::ErrorCode;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_records::run::drift::LastLook;
use plangate_records::run::{Proposer, Run};
use plangate_records::settings::grant::Action;

use crate::access::Caller;
use crate::actions::propose;
use crate::context::StepContext;
use crate::documents::known_workspace;
use crate::error::{Error, Refusal};
use crate::ports::store::Store;
use crate::runs::open::Proposal;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::RunRow;
use crate::waiting::freeze_state::active_freeze_of;
use crate::workspaces::drift_results::DriftCheckRow;
use crate::workspaces::state_tracker::{StateTrackerRow, is_applying};
use crate::workspaces::{branch_files, older_files};

/// Proposes a drift check with the id `new`, or returns the one in progress.
pub async fn check_drift(
    context: &StepContext<'_>,
    caller: &Caller,
    workspace: &WorkspaceId,
    new: &RunId,
) -> Result<Run, Error> {
    let StepContext { store, workflow, now, .. } = *context;
    permit(caller, workspace)?;
    let proposer = Proposer::drift();

    let run = commit(store, new.as_str(), async || {
        let row = DriftCheckRow::load(store, workspace).await?;
        if let Some(last) = &row.last {
            let last = RunRow::load(store, &last.run).await?.run;
            if last.id == *new || !last.status.is_terminal() {
                return Ok(Attempt::Done(last));
            }
        }

        let (applied, planned) = find_runs(store, workspace).await?;
        let options = Default::default();
        let proposal = Proposal::drift_check(&applied, planned.bundle.digest, &options, &proposer, caller.actor());
        let check = row.put(workspace, &LastLook { run: new.clone(), at: now })?;
        propose::record_again(context, &proposal, &planned, new, vec![check]).await
    })
    .await?;

    propose::start(workflow, &run).await;
    Ok(run)
}

/// Requires that `caller` can start a drift check now.
pub async fn require_possible(store: &dyn Store, caller: &Caller, workspace: &WorkspaceId) -> Result<(), Error> {
    permit(caller, workspace)?;
    let (_, planned) = find_runs(store, workspace).await?;
    propose::require_bundle(store, &planned).await
}

fn permit(caller: &Caller, workspace: &WorkspaceId) -> Result<(), Refusal> {
    caller.require(Action::Read, Some(workspace))?;
    caller.require(Action::Propose, Some(workspace))
}

/// The applied run, and the run whose files a check plans.
async fn find_runs(store: &dyn Store, workspace: &WorkspaceId) -> Result<(Run, Run), Error> {
    let name = known_workspace(store, workspace).await?.name;
    let refusal =
        |why: &str| Refusal::new(ErrorCode::InvalidRequest, format!("cannot check `{name}` for drift: {why}"));
    if active_freeze_of(store, workspace).await?.is_some() {
        return Err(refusal("the workspace is frozen").into());
    }
    if is_applying(store, workspace).await? {
        return Err(refusal("an apply is in progress").into());
    }
    let applied = StateTrackerRow::load(store, workspace).await?.tracker.applied;
    let applied = applied.ok_or_else(|| refusal("the workspace has no applied configuration to compare with"))?;
    let applied = RunRow::load(store, &applied).await?.run;

    let planned = match Box::pin(branch_files::find(store, workspace)).await? {
        Some(files) => Box::pin(older_files::run_with(store, workspace, &files)).await?.ok_or_else(|| {
            refusal(&format!("the CI job of `{}` has not planned {} yet", files.branch, files.name()))
        })?,
        None => applied.clone(),
    };
    Ok((applied, planned))
}

//! The buttons that propose a rollback, or to undo drift. They choose the configuration as the commands do.

use plangate_api::ErrorCode;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_control::actions::purge::purged_bundle;
use plangate_control::pull_requests::merge_status::MergeStatus;
use plangate_control::retry_run::{Recovery, recover};
use plangate_control::workspaces::last_applied::last_applied;
use plangate_control::{Error, Refusal};
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::rollback::{Applies, MAX_PAGES_WITHOUT_CHANGES, PAGE};
use plangate_records::settings::grant::Action;

use super::visit::Visit;
use crate::api::reading::readable;
use crate::api::run_list::{self, Filter};

fn impossible(message: &str) -> Error {
    Refusal::new(ErrorCode::InvalidRequest, message).into()
}

/// Returns the new run.
pub(super) async fn undo_drift(visit: &Visit<'_>, workspace: &WorkspaceId) -> Result<RunId, Error> {
    visit.caller.require(Action::Propose, Some(workspace))?;
    let current = last_applied(visit.api.store, workspace).await?;
    let current = current.ok_or_else(|| impossible("the workspace has no applied configuration to restore"))?;
    propose(visit, Recovery::UndoDrift, &current).await
}

/// Returns the new run. `shown` is the last apply when the page was made.
pub(super) async fn roll_back(visit: &Visit<'_>, shown: &RunId) -> Result<RunId, Error> {
    let shown = readable(visit.api, visit.caller, shown.as_str(), Action::Propose).await?;
    let (runs, _) = list(visit, &shown.workspace, &[Status::Applied, Status::Failed], None).await?;
    let applies = Applies::among(&runs).ok_or_else(|| impossible("no recent run was applied in this workspace"))?;
    if applies.last.fence > shown.fence {
        return Err(impossible("another run has been applied since this page was opened. Open the page again"));
    }
    if applies.last.is_proposed_as_rollback() {
        return Err(impossible(
            "the last apply was a rollback itself. Only the CLI can choose a run: `plangate rollback --to`",
        ));
    }

    let store = visit.api.store;
    let without_changes = without_changes(visit, &applies).await?;
    for candidate in applies.candidates(&without_changes) {
        let merged = MergeStatus::find(store, candidate).await?.map(|status| status != MergeStatus::Unmerged);
        let purged = purged_bundle(store, &candidate.workspace, &candidate.bundle.digest).await?;
        if candidate.can_be_default_of_rollback(merged, purged.is_some()) {
            return propose(visit, Recovery::Rollback, candidate).await;
        }
    }
    Err(impossible(
        "there is no recent configuration to roll back to. Only the CLI can choose a run: `plangate rollback --to`",
    ))
}

async fn without_changes(visit: &Visit<'_>, applies: &Applies<'_>) -> Result<Vec<Run>, Error> {
    let (mut runs, mut before) = (Vec::new(), Some(applies.undone.id.clone()));
    for _ in 0..MAX_PAGES_WITHOUT_CHANGES {
        let (page, cursor) = list(visit, &applies.last.workspace, &[Status::NoChanges], before.as_ref()).await?;
        runs.extend(page);
        before = cursor;
        if applies.is_reached_by(runs.last()) || before.is_none() {
            break;
        }
    }
    Ok(runs)
}

async fn list(
    visit: &Visit<'_>,
    workspace: &WorkspaceId,
    statuses: &[Status],
    before: Option<&RunId>,
) -> Result<(Vec<Run>, Option<RunId>), Error> {
    let filter = Filter { workspace: Some(workspace.clone()), statuses: statuses.to_vec(), ..Filter::default() };
    run_list::records(visit.api, visit.caller, &filter, before, PAGE).await
}

async fn propose(visit: &Visit<'_>, recovery: Recovery, target: &Run) -> Result<RunId, Error> {
    Ok(recover(&visit.api.step(), visit.caller, recovery, target, &visit.api.new_run_id()?).await?.id)
}

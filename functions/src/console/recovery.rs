//! The configuration that a rollback or an undo of drift proposes. It is chosen as the commands do, for the button and for its press.

use plangate_api::ErrorCode;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_control::actions::purge::purged_bundle;
use plangate_control::pull_requests::merge_status::MergeStatus;
use plangate_control::retry_run::Recovery;
use plangate_control::workspaces::last_applied::last_applied;
use plangate_control::{Error, Refusal};
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::rollback::{Applies, MAX_PAGES_WITHOUT_CHANGES, PAGE};
use plangate_records::settings::grant::Action;

use super::visit::Visit;
use crate::api::run_list::{self, Filter};

fn impossible(message: &str) -> Error {
    Refusal::new(ErrorCode::InvalidRequest, message).into()
}

pub(super) struct RecoveryTarget {
    /// The run with the configuration.
    pub(super) run: Run,
    /// The last apply, if that is rolled back.
    pub(super) undone: Option<Run>,
}

impl RecoveryTarget {
    pub(super) async fn find(visit: &Visit<'_>, recovery: Recovery, workspace: &WorkspaceId) -> Result<Self, Error> {
        visit.caller.require(Action::Propose, Some(workspace))?;
        if recovery == Recovery::Rollback {
            return before_last_apply(visit, workspace).await;
        }
        let current = last_applied(visit.api.store, workspace).await?;
        let run = current.ok_or_else(|| impossible("the workspace has no applied configuration to restore"))?;
        Ok(Self { run, undone: None })
    }

    /// Names both runs, so that a press can tell whether they are still those of its confirmation.
    pub(super) fn key(&self) -> String {
        format!("{}/{}", self.run.id, self.undone.as_ref().map_or("", |run| run.id.as_str()))
    }
}

async fn before_last_apply(visit: &Visit<'_>, workspace: &WorkspaceId) -> Result<RecoveryTarget, Error> {
    let (runs, _) = list(visit, workspace, &[Status::Applied, Status::Failed], None).await?;
    let applies = Applies::among(&runs).ok_or_else(|| impossible("no recent run was applied in this workspace"))?;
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
            return Ok(RecoveryTarget { run: candidate.clone(), undone: Some(applies.last.clone()) });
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

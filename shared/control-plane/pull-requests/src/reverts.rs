//! Notices that the target branch has reverted or dropped a merge before it was applied.

use plangate_base::ids::{RunId, WorkspaceId};
use plangate_control::StepContext;
use plangate_control::pull_requests::records::PullRequestRecord;
use plangate_control::workspaces::apply_history::ApplyHistory;
use plangate_control::workspaces::plan_comparison::reverts;
use plangate_control::workspaces::stops::{WithdrawnChange, remember_withdrawn};
use plangate_records::pull_request::requirements::Stage;
use plangate_records::run::lifecycle::Status;

use crate::settled_rejections;
use crate::situation::Situation;
use crate::survey::{ReconcileError, Surveyor, applied_commit};

/// Compares what a merge has left to do with the newest plan of the branch. The record keeps a revert, because later plans start
/// from another state.
pub(crate) async fn notice_reverts(
    context: &StepContext<'_>,
    surveyor: &mut Surveyor<'_>,
    record: &mut PullRequestRecord,
    situation: &mut Situation,
) -> Result<(), ReconcileError> {
    situation.survey.reverted.clone_from(&record.reverted);
    if situation.stage() != Stage::Merged {
        return Ok(());
    }

    let is_left = |id: &&WorkspaceId| {
        situation.is_unapplied(id) || situation.pending_apply(id).is_some() || record.unplanned.contains_key(id)
    };
    for workspace in Vec::from_iter(situation.workspaces.keys().filter(is_left).cloned()) {
        match (find_revert(context, surveyor, situation, &workspace).await?, situation.pending_apply(&workspace)) {
            (Some((plan, by)), _) => {
                let change = WithdrawnChange::reverted(record.id.number, &plan, &by, context.now);
                remember_withdrawn(context, &workspace, &change).await?;
                record.reverted.insert(workspace, by);
            }
            (None, None) if Box::pin(is_dropped(surveyor, situation, &workspace)).await? => {
                situation.survey.dropped.insert(workspace);
            }
            _ => {}
        }
    }
    situation.survey.reverted.clone_from(&record.reverted);

    Ok(Box::pin(settled_rejections::update(context, surveyor, record, situation)).await?)
}

/// Whether a force push has removed the merge. A forge can report an old head, so this also takes a later apply of the branch.
async fn is_dropped(
    surveyor: &mut Surveyor<'_>,
    situation: &Situation,
    workspace: &WorkspaceId,
) -> Result<bool, ReconcileError> {
    let commit = situation.commit();
    // Downstream workspaces take a plan without changes for done, once the record no longer lists it.
    if situation.newest_run(workspace).is_none_or(|run| run.status == Status::NoChanges)
        || surveyor.later_landings(situation, workspace, commit).await?.is_complete
    {
        return Ok(false);
    }

    let latest = surveyor.run(situation.survey.histories.get(workspace).and_then(ApplyHistory::latest)).await?;
    let applied = latest.as_ref().filter(|run| run.was_fully_applied()).and_then(applied_commit);
    let (Some(applied), Some(head)) = (applied, surveyor.branch_head(situation).await?) else { return Ok(false) };
    Ok(!surveyor.contains(commit, applied).await?
        && surveyor.contains(&head, applied).await?
        && !surveyor.contains(&head, commit).await?)
}

/// Returns the plan that is reverted, and the name of the merge or commit that shows it.
async fn find_revert(
    context: &StepContext<'_>,
    surveyor: &mut Surveyor<'_>,
    situation: &Situation,
    workspace: &WorkspaceId,
) -> Result<Option<(RunId, String)>, ReconcileError> {
    let commit = situation.commit();
    let landings = surveyor.later_landings(situation, workspace, commit).await?.list;
    let Some(newest) = landings.iter().find(|landing| landing.result.is_some()) else { return Ok(None) };
    let Some(later) = surveyor.plan_of_landing(newest, workspace).await? else { return Ok(None) };

    // A run in the queue has no plan yet.
    let of_pipeline = surveyor.plan_of_pipeline(situation, workspace).await?;
    for plan in situation.newest_run(workspace).into_iter().chain(&of_pipeline) {
        if !reverts(context.objects, plan, &later).await {
            continue;
        }

        // Otherwise the merge is only older than an apply, and its plan would undo that.
        let latest = surveyor.run(situation.survey.histories.get(workspace).and_then(ApplyHistory::latest)).await?;
        if let Some(applied) = latest.as_ref().and_then(|run| run.commit())
            && applied != commit
            && surveyor.contains(applied, commit).await?
        {
            break;
        }
        return Ok(Some((plan.id.clone(), newest.name())));
    }
    Ok(None)
}

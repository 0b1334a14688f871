//! Resumes the paused workspaces of a merge. Only GitHub or GitLab can tell which commit is the head of the branch.

use plangate_api::ReportedResult;
use plangate_base::ids::WorkspaceId;
use plangate_base::purpose::CommitId;
use plangate_control::StepContext;
use plangate_control::conditions::end_shown_pause;
use plangate_control::workspaces::pauses::resume_by_plan;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;

use crate::situation::Situation;
use crate::stops::plan_of_merge;
use crate::survey::{ReconcileError, Surveyor, applied_commit};

/// Resumes each workspace whose head has no changes, or was approved in a run from the CLI. A run of a pull request resumes by its own end.
pub(crate) async fn resume_workspaces(
    context: &StepContext<'_>,
    surveyor: &mut Surveyor<'_>,
    situation: &mut Situation,
) -> Result<(), ReconcileError> {
    for workspace in situation.survey.pauses.keys() {
        let Some(applies) = situation.survey.histories.get(workspace) else { continue };
        if !surveyor.is_for_branch_of(situation, workspace).await? {
            continue;
        }

        if let Some((head, plan)) = plan_of_head(surveyor, situation, workspace).await?
            && plan.status == Status::NoChanges
            && plan.commit() == Some(&head)
        {
            resume_by_plan(context, &plan, &surveyor.commits_before(applies, &head).await?).await?;
        } else if let Some(run) = surveyor.run(applies.current.as_ref()).await?.filter(|run| !run.is_from_forge())
            && !run.is_proposed_as_rollback()
            && let Some(commit) = applied_commit(&run)
            && surveyor.is_newest(situation, workspace, commit).await?
        {
            end_shown_pause(context, &run).await?;
        }
    }

    if !situation.survey.pauses.is_empty() {
        surveyor.read_pauses(situation).await?;
    }
    Ok(())
}

/// The commit of the newest job that affects the workspace, and the plan that it has reported.
async fn plan_of_head(
    surveyor: &mut Surveyor<'_>,
    situation: &Situation,
    workspace: &WorkspaceId,
) -> Result<Option<(CommitId, Run)>, ReconcileError> {
    let later = surveyor.later_landings(situation, workspace, situation.commit()).await?;
    if !later.is_complete {
        return Ok(None);
    }
    let Some(newest) = later.list.first() else {
        let plan = plan_of_merge(situation, workspace);
        return Ok(plan.map(|plan| (situation.commit().clone(), plan.clone())));
    };
    let Some(ReportedResult::Planned { run }) = &newest.result else {
        return Ok(None);
    };

    // Only the reconciliation of that merge knows whether the outputs that its plan has read are about to change.
    let plan = surveyor.run(Some(run)).await?.filter(|plan| newest.number().is_none() || plan.reads().is_empty());
    Ok(newest.reported_commit.clone().zip(plan))
}

//! Notices that the target branch has taken a merge back before it was applied.

use plangate_base::ids::WorkspaceId;
use plangate_base::purpose::CommitId;
use plangate_base::record_format::Feature;
use plangate_control::pull_requests::proposals::note_partial_revert;
use plangate_control::pull_requests::records::{PullRequestRecord, with_commit};
use plangate_control::pull_requests::reports::find_push_report;
use plangate_control::table::rows::RunRow;
use plangate_control::workspaces::apply_history::ApplyHistory;
use plangate_control::workspaces::stops::{Revert, revert};
use plangate_control::{Error, StepContext};
use plangate_forge::{CallError, Forge};
use plangate_records::pull_request::PullRequestId;
use plangate_records::pull_request::requirements::Stage;
use plangate_records::run::Run;
use plangate_wire::ReportedResult;

use crate::pull_requests::situation::{Situation, reported_runs};
use crate::pull_requests::survey::Interruption;
use crate::pull_requests::uploads::reviewed_plan;

/// Compares what a merge has left to do with the pipeline's plans of the newest commit of the branch. The record keeps a revert,
/// because the next commit need not plan the workspace.
pub(crate) async fn notice_reverts(
    context: &StepContext<'_>,
    forge: &dyn Forge,
    record: &mut PullRequestRecord,
    situation: &mut Situation,
) -> Result<(), Interruption> {
    situation.survey.reverted.clone_from(&record.reverted);
    let is_left = |id: &&WorkspaceId| situation.is_unapplied(id) || situation.pending_apply(id).is_some();
    let left: Vec<WorkspaceId> = situation.newest.keys().filter(is_left).cloned().collect();
    if situation.stage() != Stage::Merged || left.is_empty() || !context.format.allows(Feature::WaysOut) {
        return Ok(());
    }
    let branch = &situation.facts.target_branch;
    let head = match forge.branch_head(branch).await {
        Err(CallError::Never { .. }) => None,
        head => head?,
    };
    let Some(head) = head.filter(|head| head != situation.commit()) else { return Ok(()) };
    let report = find_push_report(context.store, &record.id.repository, branch, &head).await?;
    for (workspace, later) in reported_runs(report.as_ref()).filter(|(workspace, _)| left.contains(workspace)) {
        let later = RunRow::load(context.store, later).await?.run;
        let Some(found) = compare(context, situation, workspace, &later).await? else { continue };
        // Otherwise the merge is only older than an apply, and its plan would undo that.
        let latest = situation.survey.histories.get(workspace).and_then(ApplyHistory::latest);
        if let Some(latest) = latest
            && let Some(applied) = RunRow::load(context.store, latest).await?.run.commit()
            && applied != situation.commit()
            && forge.contains(applied, situation.commit()).await?
        {
            continue;
        }
        let name = name_of(context, &record.id, &head).await?;
        if found == Revert::Whole {
            record.reverted.insert(workspace.clone(), name);
        } else if let Some(run) = situation.pending_apply(workspace) {
            situation.add(note_partial_revert(context, &run.id, &name).await?);
        }
    }
    situation.survey.reverted.clone_from(&record.reverted);
    Ok(())
}

/// A run in the queue has no plan yet, so the pipeline's last plan counts, too: that of the merge, or else the reviewed one.
async fn compare(
    context: &StepContext<'_>,
    situation: &Situation,
    workspace: &WorkspaceId,
    later: &Run,
) -> Result<Option<Revert>, Error> {
    let of_pipeline = match situation.reported(workspace).map(|one| &one.result) {
        Some(ReportedResult::Planned { run }) => situation.runs.get(run).cloned(),
        Some(ReportedResult::Uploaded { .. }) => reviewed_plan(context.store, situation, workspace).await?,
        _ => None,
    };
    for plan in situation.newest_run(workspace).into_iter().chain(&of_pipeline) {
        if let Some(found) = revert(context.objects, plan, later).await {
            return Ok(Some(found));
        }
    }
    Ok(None)
}

/// The pull request that was merged as `commit`, or else the commit.
async fn name_of(context: &StepContext<'_>, own: &PullRequestId, commit: &CommitId) -> Result<String, Error> {
    let found = with_commit(context.store, &own.repository, commit).await?;
    Ok(found.map_or_else(|| format!("commit {}", commit.short()), |record| format!("#{}", record.id.number)))
}

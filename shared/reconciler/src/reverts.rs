//! Notices that the target branch has taken a merge back before it was applied.

use std::collections::BTreeMap;

use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::purpose::CommitId;
use plangate_base::record_format::Feature;
use plangate_control::ports::store::Store;
use plangate_control::pull_requests::proposals::note_partial_revert;
use plangate_control::pull_requests::records::{PullRequestRecord, followed, with_commit};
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

use crate::situation::{Situation, reported_runs};
use crate::survey::Interruption;
use crate::uploads::reviewed_plan;

/// Compares what a merge has left to do with the pipeline's newest plans of the branch. The record keeps a revert,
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
    let plans = newest_plans(context.store, &record.id, branch, &head, &left).await?;
    for (workspace, (later, commit)) in &plans {
        let later = RunRow::load(context.store, later).await?.run;
        let Some(found) = compare(context, situation, workspace, &later).await? else { continue };
        if *commit != head && (commit == situation.commit() || !forge.contains(commit, situation.commit()).await?) {
            continue;
        }
        // Otherwise the merge is only older than an apply, and its plan would undo that.
        let latest = situation.survey.histories.get(workspace).and_then(ApplyHistory::latest);
        if let Some(latest) = latest
            && let Some(applied) = RunRow::load(context.store, latest).await?.run.commit()
            && applied != situation.commit()
            && forge.contains(applied, situation.commit()).await?
        {
            continue;
        }
        let name = name_of(context, &record.id, commit).await?;
        if found == Revert::Whole {
            record.reverted.insert(workspace.clone(), name);
        } else if let Some(run) = situation.pending_apply(workspace) {
            situation.add(note_partial_revert(context, &run.id, &name).await?);
        }
    }
    situation.survey.reverted.clone_from(&record.reverted);
    Ok(())
}

/// The newest plan of each of these `workspaces` on a branch, with its commit. That is the plan of the `head`, or else that of another
/// merge: the merge after a revert may concern other workspaces.
async fn newest_plans(
    store: &dyn Store,
    own: &PullRequestId,
    branch: &str,
    head: &CommitId,
    workspaces: &[WorkspaceId],
) -> Result<BTreeMap<WorkspaceId, (RunId, CommitId)>, Error> {
    let plans_of = async |commit: &CommitId| {
        let report = find_push_report(store, &own.repository, branch, commit).await?;
        let planned = report.as_ref().map_or(commit, |report| &report.commit);
        let runs = reported_runs(report.as_ref()).filter(|(workspace, _)| workspaces.contains(workspace));
        let plans = runs.map(|(workspace, run)| (workspace.clone(), (run.clone(), planned.clone())));
        Ok::<BTreeMap<_, _>, Error>(plans.collect())
    };
    let of_head = plans_of(head).await?;
    let missing: Vec<&WorkspaceId> = workspaces.iter().filter(|one| !of_head.contains_key(one)).collect();
    if missing.is_empty() {
        return Ok(of_head);
    }
    let mut of_merges = Vec::new();
    for (other, _) in followed(store).await? {
        if other.merged
            && other.id.repository.is_same(&own.repository)
            && other.id.number != own.number
            && missing.iter().any(|workspace| other.runs.contains_key(workspace))
            && let Some(newest) = &other.newest
        {
            of_merges.extend(plans_of(&newest.commit).await?);
        }
    }
    // Ids of runs begin with their time, and of several plans the map keeps the last.
    of_merges.sort();
    Ok(of_merges.into_iter().chain(of_head).collect())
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

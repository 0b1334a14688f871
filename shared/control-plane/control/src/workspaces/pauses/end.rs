//! The two ways in which a workspace resumes: people approve its head, or its head has no changes.

use std::collections::BTreeSet;

use plangate_base::ids::WorkspaceId;
use plangate_base::purpose::{CommitId, PullRequestId};
use plangate_base::types::Kind;
use plangate_records::audit::EventKind;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Actor, Run};

use super::events::{has_head_of_branch, is_rollback};
use super::record::{Resumption, WorkspacePause};
use crate::context::StepContext;
use crate::error::Error;
use crate::ports::store::{Store, Write};
use crate::principals;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::ChainRow;
use crate::workspaces::apply_history::ApplyHistory;
use crate::workspaces::branch_facts::BranchFacts;
use crate::workspaces::plan_comparison::is_full;
use crate::workspaces::stops::overrules;

/// The write with which the end of `run` resumes its workspace, if it does. `shown` is the number of the last cause that it has shown.
pub(crate) async fn resume_by_ended_run(
    context: &StepContext<'_>,
    ledger: &mut ChainRow,
    run: &Run,
    shown: u64,
    by: &Actor,
) -> Result<Option<Write>, Error> {
    let store = context.store;
    if shown == 0 || !may_resume(store, run).await? {
        return Ok(None);
    }
    let has_branch = run.pinned.as_ref().is_some_and(|pinned| pinned.spec.pull_requests.is_some());
    if has_branch && !has_head_of_branch(store, run).await? {
        return Ok(None);
    }
    let pause = WorkspacePause::load(store, &run.workspace).await?;
    if pause.latest().is_none_or(|latest| latest.number > shown) {
        return Ok(None);
    }

    let included = BranchFacts::find(store, run).await?.unwrap_or_default().included;
    let older = Vec::from_iter(included.into_iter().map(|change| change.commit));
    resume(context, pause, ledger, run, &older, by).map(Some)
}

/// The same for a run from the CLI. The caller knows that it has the head of the branch.
pub(crate) async fn resume_by_cli_run(context: &StepContext<'_>, run: &Run, shown: u64) -> Result<(), Error> {
    if !may_resume(context.store, run).await? {
        return Ok(());
    }
    resume_if(context, run, &[], |pause| pause.latest().is_some_and(|latest| latest.number <= shown)).await
}

/// Resumes the workspace if `plan` is a pipeline's, is newer than the pause, and has no changes. The caller knows that a job has
/// reported it for the head of the branch, and which commits are `older`.
pub async fn resume_by_plan(context: &StepContext<'_>, plan: &Run, older: &[CommitId]) -> Result<(), Error> {
    if plan.kind != Kind::PlanOnly || plan.status != Status::NoChanges || !is_full(plan) {
        return Ok(());
    }
    // A person can report any directory as the head.
    if principals::all(context.store).await?.get(&plan.proposer.person) != Some(&true) {
        return Ok(());
    }
    resume_if(context, plan, older, |pause| pause.latest().is_some_and(|latest| plan.proposed_at > latest.at)).await
}

/// The pull requests whose reconciliation can tell whether one of these workspaces resumes. A push or a run from the CLI has none of its own.
pub async fn merges_to_reconcile(
    store: &dyn Store,
    workspaces: &[&WorkspaceId],
) -> Result<BTreeSet<PullRequestId>, Error> {
    let mut found = BTreeSet::new();
    for pause in WorkspacePause::load_paused(store, workspaces).await? {
        found.extend(pause.causes().iter().rev().find_map(|cause| cause.pull_request.clone()));
        let last = ApplyHistory::load(store, &pause.workspace).await?.last_of_pull_request(store).await?;
        found.extend(last.as_ref().and_then(Run::pull_request).map(|source| source.id.clone()));
    }
    Ok(found)
}

/// Whether people approved the whole configuration as ordinary work, and it was applied.
async fn may_resume(store: &dyn Store, run: &Run) -> Result<bool, Error> {
    Ok(overrules(run) && run.fixes_urgently().is_none() && !run.undoes_drift() && !is_rollback(store, run).await?)
}

async fn resume_if(
    context: &StepContext<'_>,
    run: &Run,
    older: &[CommitId],
    is_ended: impl Fn(&WorkspacePause) -> bool,
) -> Result<(), Error> {
    let store = context.store;
    commit(store, run.id.as_str(), async || {
        let pause = WorkspacePause::load(store, &run.workspace).await?;
        if !is_ended(&pause) {
            return Ok(Attempt::Done(()));
        }
        let mut ledger = ChainRow::of_workspace(store, &run.workspace).await?;
        let resumed = resume(context, pause, &mut ledger, run, older, &Actor::gate("pull-requests"))?;
        Ok(Attempt::Write(ledger.writes()?, ()).with(vec![resumed]))
    })
    .await
}

fn resume(
    context: &StepContext<'_>,
    mut pause: WorkspacePause,
    ledger: &mut ChainRow,
    run: &Run,
    older: &[CommitId],
    by: &Actor,
) -> Result<Write, Error> {
    let older_commits = older.iter().map(|commit| commit.short().to_owned()).collect();
    pause.resume(Resumption { commit: run.commit().cloned(), proposed_at: run.proposed_at, older_commits });

    let note = match run.kind {
        Kind::PlanOnly => format!("{}, the plan of the branch's newest commit, has no changes", run.id),
        Kind::Applicable => format!("{} was approved manually, and applied", run.id),
    };
    ledger.append(context.now, by, EventKind::PauseCauseEnded { note, remaining: 0 })?;
    pause.put()
}

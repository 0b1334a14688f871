//! Which runs pause their workspace, and which change each of them is about.

use plangate_records::failure::FailureReason;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Actor, Run};

use super::begin::PauseEvent;
use super::cause::{PauseCause, PauseKind};
use super::downstream::AffectedWorkspaces;
use crate::context::StepContext;
use crate::error::Error;
use crate::ports::store::Store;
use crate::table::rows::RunRow;
use crate::workspaces::apply_history::ApplyHistory;
use crate::workspaces::branch_facts::{BranchFacts, BranchHead};
use crate::workspaces::stops::{change_name, people_behind, rolls_back};

/// The event of an applicable run that `by` ends, if it has one.
pub(crate) async fn event_of_ended_run(
    context: &StepContext<'_>,
    run: &Run,
    by: &Actor,
) -> Result<Option<PauseEvent>, Error> {
    let reason = run.failure.as_ref().map(|failure| failure.reason);
    let is_unknown = reason == Some(FailureReason::ApplyOutcomeUnknown);
    let has_engine_started = is_unknown || run.applied_state().is_some();
    // An interruption counts even if the apply ended before it arrived: the person does not want the change downstream either.
    let interrupter = run.interruption().map(|request| &request.by);

    let (kind, by) = match (run.status, interrupter) {
        (_, Some(person)) if has_engine_started => (PauseKind::ApplyInterrupted, person),
        (_, Some(person)) => (PauseKind::Canceled, person),
        (Status::Failed, _) if has_engine_started => (PauseKind::ApplyFailed, by),
        (Status::Failed, _) if reason == Some(FailureReason::ApprovalRevoked) => (PauseKind::Canceled, by),
        _ if run.rejected_by().is_some() => (PauseKind::Rejected, by),
        // plangate itself cancels the runs that a push or a revert has replaced.
        (Status::Canceled, _) if by.person().is_some() => (PauseKind::Canceled, by),
        (Status::Applied, _) => return event_of_ordered_apply(context, run, by).await,
        _ => return Ok(None),
    };
    if kind.is_withdrawal() && !is_merged(context.store, run).await? {
        return Ok(None);
    }
    event(context, run, kind, by).await.map(Some)
}

/// The event of a rollback or an urgent run. It counts from the order of the apply on, because downstream applies can begin during it.
pub(crate) async fn event_of_ordered_apply(
    context: &StepContext<'_>,
    run: &Run,
    by: &Actor,
) -> Result<Option<PauseEvent>, Error> {
    let kind = match run.fixes_urgently() {
        _ if run.unlocks() => return Ok(None),
        _ if is_rollback(context.store, run).await? => PauseKind::RolledBack,
        Some(_) => PauseKind::UrgentFix,
        None => return Ok(None),
    };
    event(context, run, kind, by).await.map(Some)
}

/// The head of the branch is no rollback, even if it replaces a hotfix: approving it is the way back to following.
pub(super) async fn is_rollback(store: &dyn Store, run: &Run) -> Result<bool, Error> {
    match run.pull_request() {
        Some(_) => Ok(run.is_rollback() && !has_head_of_branch(store, run).await?),
        None => Ok(rolls_back(run)),
    }
}

/// Whether a run of a pull request had the workspace's newest commit when its apply began.
pub(super) async fn has_head_of_branch(store: &dyn Store, run: &Run) -> Result<bool, Error> {
    Ok(BranchFacts::find(store, run).await?.is_some_and(|facts| facts.head == BranchHead::Same))
}

/// A run that was proposed before the merge learns of the merge only after its approval.
async fn is_merged(store: &dyn Store, run: &Run) -> Result<bool, Error> {
    let Some(source) = run.pull_request() else { return Ok(false) };
    Ok(source.merged || BranchFacts::find(store, run).await?.is_some_and(|facts| facts.head != BranchHead::Unmerged))
}

async fn event(context: &StepContext<'_>, run: &Run, kind: PauseKind, by: &Actor) -> Result<PauseEvent, Error> {
    let store = context.store;
    let mut affected = AffectedWorkspaces::default();
    let mut undone = Vec::new();
    if !kind.is_withdrawal() && is_rollback(store, run).await? {
        let has_found_target;
        (undone, has_found_target) = undone_by(store, run).await?;
        if !has_found_target || undone.is_empty() {
            affected.add(None);
        }
    }
    let changes = if undone.is_empty() { std::slice::from_ref(run) } else { undone.as_slice() };
    for change in changes {
        affected.add_run(store, change).await?;
    }

    let change = if kind == PauseKind::RolledBack { undone.first().unwrap_or(run) } else { run };
    let name = match kind {
        PauseKind::RolledBack | PauseKind::UrgentFix => run.proposer.listed(),
        _ => by.name().to_owned(),
    };
    let cause = PauseCause {
        number: 0,
        kind,
        run: Some(run.id.clone()),
        pull_request: change.local_pull_request().cloned(),
        upstream: None,
        change: change_name(change),
        by: name,
        at: context.now,
        proposers: people_behind(run).chain(people_behind(change)).collect(),
        has_older: false,
    };
    Ok(PauseEvent { cause, affected, by: by.clone() })
}

/// The applies that a rollback takes back, newest first, and whether the history reaches the one that it returns to.
async fn undone_by(store: &dyn Store, rollback: &Run) -> Result<(Vec<Run>, bool), Error> {
    let mut undone = Vec::new();
    for id in ApplyHistory::load(store, &rollback.workspace).await?.newest_first() {
        let Some(RunRow { run, .. }) = RunRow::find(store, id).await? else { break };
        // A configuration without changes was never applied. It has matched what the applies before it had made.
        let is_before_target = rollback.repeats().is_some_and(|target| {
            target.status == Status::NoChanges && run.id < target.run && run.ended_at <= Some(target.since)
        });
        if is_before_target || run.was_fully_applied() && !run.options.destroy && run.has_configuration_of(rollback) {
            return Ok((undone, true));
        }
        undone.push(run);
    }

    // Older applies may have stayed, so they must not count as affected.
    undone.truncate(1);
    Ok((undone, false))
}

//! Withdraws a merged pull request from a workspace, whether or not it has a run there.

use std::collections::BTreeSet;

use plangate_api::PullRequestReport;
use plangate_base::ids::{Person, RunId, WorkspaceId};
use plangate_base::purpose::PullRequestId;
use plangate_records::run::lock::LockState;
use plangate_records::run::{Actor, Run};

use crate::actions::cancel::cancel_if_open;
use crate::conditions::show_late_findings;
use crate::context::StepContext;
use crate::error::Error;
use crate::ports::store::Store;
use crate::runs::claims::hold_back;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{ChainRow, LockRow, RunRow};
use crate::workspaces::branch_facts::contains_pull_request;
use crate::workspaces::pauses::{self, AffectedWorkspaces, PauseCause, PauseEvent, PauseKind, WorkspacePause};
use crate::workspaces::stops::{Cause, StoppedMerge, Stops};

/// A merged pull request, as one workspace sees it.
#[derive(Debug)]
pub struct MergeToWithdraw<'a> {
    /// The pull request.
    pub id: &'a PullRequestId,
    /// The workspace.
    pub workspace: &'a WorkspaceId,
    /// The newest report about its change.
    pub report: Option<&'a PullRequestReport>,
    /// Its apply, if one is proposed and has not begun.
    pub pending_apply: Option<&'a Run>,
    /// The run that shows its change.
    pub plan: Option<&'a RunId>,
    /// The run of its change that was rejected, if the withdrawal only carries that out.
    pub rejected: Option<&'a Run>,
    /// The people behind it. `None` has no principal.
    pub people: &'a BTreeSet<Option<Person>>,
}

/// What has become of a withdrawal.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Withdrawal {
    /// No apply with the merge begins without a new manual approval.
    Done,
    /// An apply with the merge has begun.
    TooLate,
}

/// Pauses the workspace, records the stopped change, and cancels the merge's run. It can be repeated. The caller has
/// checked that `by` may cancel.
pub async fn withdraw(context: &StepContext<'_>, by: &Actor, merge: &MergeToWithdraw<'_>) -> Result<Withdrawal, Error> {
    let store = context.store;
    if let Some(run) = holder_with(store, merge).await?
        && !hold_back(context, &run).await?
    {
        return Ok(Withdrawal::TooLate);
    }

    // `authorize` orders an apply on condition that the pause has not changed. So one that is not ordered after this write never will be.
    Box::pin(pause_and_stop(context, by, merge)).await?;
    if let Some(run) = merge.pending_apply {
        // In the name of a person, the end of this run would count the rejection a second time, as a cancel.
        let (by, why) = match merge.rejected {
            Some(rejected) => {
                (&Actor::gate("pull-requests"), format!("{} of the same commit was rejected", rejected.id))
            }
            None => (by, format!("canceled in the pull request {}", merge.id)),
        };
        Box::pin(cancel_if_open(context, by, &run.id, &why)).await?;
    }

    // An apply can have been ordered before the pause.
    if let Some(run) = holder_with(store, merge).await? {
        if !hold_back(context, &run).await? {
            return Ok(Withdrawal::TooLate);
        }
        show_late_findings(context, &run, "pull-requests").await?;
    }
    Ok(Withdrawal::Done)
}

/// The run that holds the workspace's lock, if it contains the merge. It can be the run of a later merge.
async fn holder_with(store: &dyn Store, merge: &MergeToWithdraw<'_>) -> Result<Option<Run>, Error> {
    let LockState::Held { run } = LockRow::load(store, merge.workspace).await?.lock.lock else { return Ok(None) };
    let run = RunRow::load(store, &run).await?.run;
    Ok(contains_pull_request(store, &run, merge.id).await?.then_some(run))
}

async fn pause_and_stop(context: &StepContext<'_>, by: &Actor, merge: &MergeToWithdraw<'_>) -> Result<(), Error> {
    let StepContext { store, now, .. } = *context;
    let MergeToWithdraw { id, workspace, people, .. } = *merge;
    let (kind, stop_cause, stopped_run) = match merge.rejected {
        Some(rejected) => (PauseKind::Rejected, Cause::Rejected, Some(&rejected.id)),
        // A run that is canceled records its stop itself.
        None if merge.pending_apply.is_some() => (PauseKind::Canceled, Cause::Canceled, None),
        None => (PauseKind::Canceled, Cause::Canceled, merge.plan),
    };
    let by = merge.rejected.and_then(Run::rejected_by).unwrap_or(by);
    let run = stopped_run.or(merge.pending_apply.map(|run| &run.id)).cloned();
    let mut affected = AffectedWorkspaces::default();
    affected.add(merge.report);
    let cause = PauseCause::withdrawn_merge(id, (kind, by.name()), run, people.clone(), now);
    let event = PauseEvent { cause, affected, by: by.clone() };

    commit(store, workspace.as_str(), async || {
        let pause = WorkspacePause::load(store, workspace).await?;
        let mut ledger = ChainRow::of_workspace(store, workspace).await?;
        let mut writes = pauses::begin(context, pause, &mut ledger, &event).await?;
        writes.extend(ledger.writes()?);

        if let Some(plan) = stopped_run {
            let stopped = StoppedMerge { plan: plan.clone(), people: people.clone(), gaps: Vec::new(), push: None };
            let mut stops = Stops::load(store, workspace).await?;
            if stops.add_withdrawn_merge(id, (stop_cause, by.name()), &stopped, now) {
                writes.push(stops.put(workspace)?);
            }
        }
        Ok(if writes.is_empty() { Attempt::Done(()) } else { Attempt::Write(writes, ()) })
    })
    .await
}

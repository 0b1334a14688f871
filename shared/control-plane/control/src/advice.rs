//! Reads what an [`Adviser`] has to know about a run or a workspace.

use std::collections::BTreeMap;

use futures_util::future::try_join_all;
use plangate_api::{UnappliedMerge, WorkspaceStatus};
use plangate_base::ids::{Person, RunId, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_records::advice::{Adviser, Circumstances, NextStep};
use plangate_records::pull_request::Unapplied;
use plangate_records::run::Run;
use plangate_records::run::drift::DriftStatus;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::lock::LockState;
use plangate_records::settings::workspace::WorkspaceSpec;

use crate::access::Caller;
use crate::approvals::candidates::Candidates;
use crate::documents::find_workspace;
use crate::error::Error;
use crate::ports::store::Store;
use crate::pull_requests::checklists::Checklists;
use crate::pull_requests::records::{self, followed};
use crate::renewals;
use crate::table::rows::{ChainRow, LockRow, RunRow};
use crate::workspaces::apply_history::ApplyHistory;
use crate::workspaces::branch_facts::contains_pull_request;
use crate::workspaces::last_applied::last_applied;
use crate::workspaces::workspace_overview::{self, can_roll_back, last_applicable};

/// How many workspaces are read at once. One merge can leave hundreds of them with an expired plan.
const TOGETHER: usize = 25;

/// The adviser for `caller` in a workspace.
pub fn adviser<'a>(caller: &'a Caller, workspace: &'a WorkspaceId, spec: &'a WorkspaceSpec) -> Adviser<'a> {
    Adviser::of(workspace, spec).for_reader(Some(caller.person()), |action| caller.may(action, Some(workspace)))
}

/// The next steps of a run that has ended badly, has found drift, or is urgent and waits for the lock. Other runs cause no request.
pub async fn next_steps(
    store: &dyn Store,
    adviser: &Adviser<'_>,
    run: &Run,
    now: Timestamp,
) -> Result<Vec<NextStep>, Error> {
    if matches!(run.status, Status::Proposed | Status::Queued) && run.urgent().is_some() && run.awaited().is_empty() {
        let LockState::Held { run: holder } = LockRow::load(store, &run.workspace).await?.lock.lock else {
            return Ok(Vec::new());
        };
        let holder = RunRow::load(store, &holder).await?.run;
        let is_in_the_way = holder.id != run.id && holder.urgent().is_none() && !run.cancels_waiting();
        let steps = adviser.urgent_behind(&holder.id, holder.status, &holder.proposer.person);
        return Ok(if is_in_the_way { steps } else { Vec::new() });
    }
    if matches!(run.drift, Some(DriftStatus::Found { .. } | DriftStatus::Standing { .. })) {
        let current = last_applied(store, &run.workspace).await?;
        let Some(current) = current.filter(|current| run.derived_from.as_ref() == Some(&current.id)) else {
            return Ok(Vec::new());
        };
        return spared(store, adviser, &current, adviser.drift_found(run, &current), now).await;
    }
    if !run.has_ended_unwanted() || run.looks_for_drift() || run.checked_run().is_some() {
        return Ok(Vec::new());
    }
    if run.is_preview() {
        return Ok(adviser.after(run, Circumstances::default()));
    }
    let workspace = &run.workspace;
    let history = ApplyHistory::load(store, workspace).await?;
    let last = last_applicable(&mut ChainRow::of_workspace(store, workspace).await?);
    // Only since the ledger names the last run do the records of pull requests have their state.
    let unapplied = match run.pull_request().filter(|_| last.is_some()) {
        Some(source) => Some(records::find(store, &source.id).await?.unapplied.remove(workspace)),
        None => None,
    };
    let is_held_back =
        unapplied.as_ref().is_some_and(|why| !matches!(why, Some(Unapplied::Ready { .. } | Unapplied::InProgress {})));
    let is_latest = history.latest() == Some(&run.id);
    let circumstances = Circumstances {
        can_renew: renewals::is_possible(store, run, now).await?,
        can_roll_back: is_latest && can_roll_back(run, last_applied(store, workspace).await?.as_ref()),
        successor: last.as_ref().filter(|last| **last != run.id),
        is_quarantined: matches!(LockRow::load(store, workspace).await?.lock.lock, LockState::Quarantined { .. }),
        is_held_back,
        is_upstream_done: matches!(unapplied, Some(Some(Unapplied::Ready { is_later: false, .. }))),
        reserved_for: history.holder(),
    };
    spared(store, adviser, run, adviser.after(run, circumstances), now).await
}

/// The steps that repeat `run`, for a reader who may be its last approver. A channel gets them as they are, because `notify` cannot list grants.
async fn spared(
    store: &dyn Store,
    adviser: &Adviser<'_>,
    run: &Run,
    steps: Vec<NextStep>,
    now: Timestamp,
) -> Result<Vec<NextStep>, Error> {
    if !adviser.has_reader() {
        return Ok(steps);
    }
    Ok(adviser.spare(last_approver(store, &Candidates::load(store, now).await?, run).await?.as_ref(), steps))
}

/// The only person who could approve a repetition of `run`, if there is just one.
async fn last_approver(store: &dyn Store, candidates: &Candidates, run: &Run) -> Result<Option<Person>, Error> {
    if find_workspace(store, &run.workspace).await?.is_none_or(|spec| !spec.distinct_approver) {
        return Ok(None);
    }
    let mut people = candidates.of(store, &run.workspace).await?;
    people.retain(|person| !run.proposer.includes(person));
    Ok(people.pop_first().filter(|_| people.is_empty()))
}

/// The status of each workspace that has a readable lock.
pub async fn statuses(
    store: &dyn Store,
    caller: &Caller,
    workspaces: &[WorkspaceId],
) -> Result<BTreeMap<WorkspaceId, WorkspaceStatus>, Error> {
    let mut statuses = workspace_overview::statuses(store, caller, workspaces).await?;
    let mut all = followed(store).await?;
    all.sort_by_key(|(record, _)| record.newest.as_ref().map(|newest| newest.since));
    for (record, _) in all.into_iter().filter(|(record, _)| record.merged) {
        let waiting = record.unapplied.iter().filter(|(_, why)| **why != Unapplied::InProgress {});
        let planned =
            waiting.filter_map(|(workspace, why)| Some((workspace, record.runs.get(workspace)?, why.clone(), false)));
        let unplanned = record.unplanned.iter().map(|(workspace, run)| (workspace, run, Unapplied::HeldBack {}, true));
        for (workspace, run, why, is_unplanned) in planned.chain(unplanned) {
            if let Some(status) = statuses.get_mut(workspace) {
                let pull_request = record.id.clone();
                status.unapplied.push(UnappliedMerge {
                    pull_request,
                    run: run.clone(),
                    why,
                    is_unplanned,
                    was_rolled_back: false,
                    was_rejected: false,
                    checklist: None,
                });
            }
        }
    }
    let now = caller.identified_at();
    let has_drift = statuses.values().any(|status| status.drift.is_some());
    let candidates = if has_drift { Some(Candidates::load(store, now).await?) } else { None };
    for some in Vec::from_iter(&mut statuses).chunks_mut(TOGETHER) {
        let looks =
            some.iter_mut().map(|(workspace, status)| look_closer(store, candidates.as_ref(), workspace, status, now));
        try_join_all(Vec::from_iter(looks)).await?;
    }
    Ok(statuses)
}

/// Reads what matters for the problems of one workspace. One without problems causes no request.
async fn look_closer(
    store: &dyn Store,
    candidates: Option<&Candidates>,
    workspace: &WorkspaceId,
    status: &mut WorkspaceStatus,
    now: Timestamp,
) -> Result<(), Error> {
    if !status.paused.is_empty() && !find_workspace(store, workspace).await?.is_some_and(|spec| spec.automatic_approval)
    {
        status.paused.clear();
    }
    drop_merges_in_progress(store, status).await?;
    if let Some(failed) = &status.failed_apply
        && is_made_good(store, workspace, failed).await?
    {
        status.failed_apply = None;
    }
    if let Some(last) = status.last_run.as_mut().filter(|last| last.status == Status::Failed) {
        last.is_obsolete = is_obsolete(store, workspace, &last.id).await?;
    }
    if let Some(candidates) = candidates.filter(|_| status.drift.is_some())
        && let Some(current) = last_applied(store, workspace).await?
    {
        status.last_approver = last_approver(store, candidates, &current).await?;
    }
    let expired = status.last_run.iter().filter(|last| last.status == Status::Expired).map(|last| &last.id);
    for id in Vec::from_iter(expired.chain(status.unapplied.iter().map(|merge| &merge.run)).cloned()) {
        let Some(RunRow { run, .. }) = RunRow::find(store, &id).await? else { continue };
        for merge in status.unapplied.iter_mut().filter(|merge| merge.run == id) {
            merge.was_rolled_back = run.was_fully_applied();
            merge.was_rejected = run.rejected_by().is_some();
            merge.checklist = Checklists::load(store, &merge.pull_request).await?.of(&run).cloned();
        }
        if status.renewable.is_none() && renewals::is_possible(store, &run, now).await? {
            status.renewable = Some(id);
        }
    }
    Ok(())
}

/// Drops the unapplied merges that the run of a later merge is about to apply. Their own records learn only of its end.
async fn drop_merges_in_progress(store: &dyn Store, status: &mut WorkspaceStatus) -> Result<(), Error> {
    let Some(holder) = status.run.as_ref().filter(|_| !status.unapplied.is_empty()) else { return Ok(()) };
    let Some(row) = RunRow::find(store, holder).await?.filter(|row| !row.run.status.is_terminal()) else {
        return Ok(());
    };
    for merge in std::mem::take(&mut status.unapplied) {
        if !contains_pull_request(store, &row.run, &merge.pull_request).await? {
            status.unapplied.push(merge);
        }
    }
    Ok(())
}

/// Whether a run after the `failed` apply has found that the infrastructure matches its configuration.
async fn is_made_good(store: &dyn Store, workspace: &WorkspaceId, failed: &RunId) -> Result<bool, Error> {
    let last = last_applicable(&mut ChainRow::of_workspace(store, workspace).await?);
    let Some(last) = last.filter(|last| last > failed) else { return Ok(false) };
    let run = RunRow::load(store, &last).await?.run;
    Ok(run.status == Status::NoChanges && run.options.is_default())
}

/// Whether the last run is a plan that its pull request shows, or that pull request has nothing left to do in the workspace.
async fn is_obsolete(store: &dyn Store, workspace: &WorkspaceId, id: &RunId) -> Result<bool, Error> {
    let Some(RunRow { run, .. }) = RunRow::find(store, id).await? else { return Ok(false) };
    if run.is_preview() {
        return Ok(run.pull_request_id().is_some() && !run.looks_for_drift());
    }
    match run.pull_request() {
        Some(source) if last_applicable(&mut ChainRow::of_workspace(store, workspace).await?).as_ref() == Some(id) => {
            Ok(!records::find(store, &source.id).await?.unapplied.contains_key(workspace))
        }
        _ => Ok(false),
    }
}

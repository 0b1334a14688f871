//! Reads what the steps of a run or a workspace follow from. The checklist chooses them.

use std::collections::BTreeMap;

use futures_util::future::try_join_all;
use plangate_api::{
    AdvisedWorkspace, AheadCause, BehindCause, ChangeState, Checklist, Circumstances, Standing, Step, StepReader,
    UnappliedMerge, UnfinishedApply, WorkspaceStatus,
};
use plangate_base::ids::{Person, RunId, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_records::migration::MigrationStatus;
use plangate_records::pull_request::Unapplied;
use plangate_records::run::Run;
use plangate_records::run::drift::DriftStatus;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::lock::LockState;

use crate::access::Caller;
use crate::approvals::candidates::Candidates;
use crate::documents::find_workspace;
use crate::error::Error;
use crate::ports::store::Store;
use crate::pull_requests::checklists::Checklists;
use crate::pull_requests::records::followed;
use crate::renewals;
use crate::table::rows::{ChainRow, LockRow, RunRow};
use crate::workspaces::apply_history::ApplyHistory;
use crate::workspaces::branch_facts::contains_pull_request;
use crate::workspaces::failed_runs;
use crate::workspaces::last_applied::last_applied;
use crate::workspaces::unread_outputs::last_reading;
use crate::workspaces::workspace_overview::{self, can_roll_back, last_applicable};
use crate::workspaces::{branch_files, standing};

/// How many workspaces are read at once. One merge can leave hundreds of them with an expired plan.
const TOGETHER: usize = 25;

/// `caller` as a reader of the steps in a workspace.
pub fn reader<'a>(caller: &'a Caller, workspace: &WorkspaceId) -> StepReader<'a> {
    StepReader::new(Some(caller.person()), |action| caller.may(action, Some(workspace)))
}

/// Who gets the steps.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Audience {
    /// A caller of the API, who is told if the last approver must not propose.
    Caller,
    /// A channel. It is not told, because `notify` cannot list grants.
    Channel,
}

/// What a run needs that has ended badly, has found drift, or is urgent and waits for the lock. Other runs cause no request.
pub async fn checklist(
    store: &dyn Store,
    workspace: &AdvisedWorkspace,
    run: &Run,
    audience: Audience,
    now: Timestamp,
) -> Result<Option<Checklist>, Error> {
    let reading = Reading { store, workspace, run, audience, now };
    let step = match run.status {
        Status::Proposed | Status::Queued if run.urgent().is_some() => reading.of_urgent().await?,
        _ if run.looks_for_drift() => Box::pin(reading.of_drift_check()).await?,
        _ if run.has_ended_unwanted() && run.checked_run().is_none() => {
            return Box::pin(reading.of_ended()).await.map(Some);
        }
        _ => None,
    };
    Ok(step.map(|step| Checklist { state: step.code.state(), steps: vec![step] }))
}

struct Reading<'a> {
    store: &'a dyn Store,
    workspace: &'a AdvisedWorkspace,
    run: &'a Run,
    audience: Audience,
    now: Timestamp,
}

impl Reading<'_> {
    async fn of_urgent(&self) -> Result<Option<Step>, Error> {
        let Self { store, workspace, run, .. } = *self;
        if !run.awaited().is_empty() || run.cancels_waiting() {
            return Ok(None);
        }
        let LockState::Held { run: holder } = LockRow::load(store, &run.workspace).await?.lock.lock else {
            return Ok(None);
        };
        let holder = RunRow::load(store, &holder).await?.run;
        Ok(if holder.urgent().is_none() { workspace.make_way(&holder) } else { None })
    }

    async fn of_drift_check(&self) -> Result<Option<Step>, Error> {
        let Self { store, workspace, run, .. } = *self;
        let is_drift = match run.drift {
            Some(DriftStatus::Found { .. } | DriftStatus::Standing { .. }) => true,
            Some(DriftStatus::Behind { .. }) => false,
            Some(DriftStatus::Failing | DriftStatus::StillFailing { .. }) => {
                return Ok(Checklist::from_run(run, &[]).first_open().cloned());
            }
            _ => return Ok(None),
        };
        let current = last_applied(store, &run.workspace).await?;
        let Some(current) = current.filter(|current| run.derived_from.as_ref() == Some(&current.id)) else {
            return Ok(None);
        };
        if let Some(latest) = ApplyHistory::load(store, &run.workspace).await?.latest()
            && RunRow::load(store, latest).await?.run.status == Status::Failed
            && !is_made_good(store, &run.workspace, latest).await?
        {
            return Ok(Some(workspace.fix_failed_apply_first(latest)));
        }

        let standing = standing::find(store, &run.workspace).await?;
        let standing = standing.filter(|standing| workspace.follows_branch() && (standing.is_ahead() || !is_drift));
        if let Some(step) = standing.and_then(|standing| workspace.follow_branch(&standing)) {
            return Ok(Some(step));
        }
        if !is_drift {
            return Ok(Some(workspace.apply_changes(&current)));
        }
        let merge = current.local_pull_request();
        Ok(Some(workspace.resolve_drift(merge, self.last_approver(&current).await?.as_ref())))
    }

    async fn of_ended(&self) -> Result<Checklist, Error> {
        let Self { store, workspace, run, now, .. } = *self;
        let stored = match run.pull_request_id() {
            Some(id) if workspace.follows_branch() => Checklists::load(store, &id).await?,
            _ => Checklists::default(),
        };
        let mut circumstances = Circumstances { checklist: stored.of(run), ..Circumstances::default() };
        if run.is_preview() {
            return Ok(workspace.after(run, circumstances));
        }
        circumstances.can_renew = renewals::is_possible(store, run, now).await?;
        if circumstances.checklist.is_some() {
            return Ok(workspace.after(run, circumstances));
        }

        let id = &run.workspace;
        let history = ApplyHistory::load(store, id).await?;
        let last = last_applicable(&mut ChainRow::of_workspace(store, id).await?);
        let last_approver = self.last_approver(run).await?;
        let is_latest = history.latest() == Some(&run.id);
        let circumstances = Circumstances {
            can_roll_back: is_latest && can_roll_back(run, last_applied(store, id).await?.as_ref()),
            successor: last.as_ref().filter(|last| **last != run.id),
            is_quarantined: matches!(LockRow::load(store, id).await?.lock.lock, LockState::Quarantined { .. }),
            reserved_for: history.holder(),
            last_approver: last_approver.as_ref(),
            ..circumstances
        };
        Ok(workspace.after(run, circumstances))
    }

    async fn last_approver(&self, run: &Run) -> Result<Option<Person>, Error> {
        match self.audience {
            Audience::Caller => last_approver(self.store, &Candidates::load(self.store, self.now).await?, run).await,
            Audience::Channel => Ok(None),
        }
    }
}

/// The only person who could approve a repetition of `run`, if there is just one.
async fn last_approver(store: &dyn Store, candidates: &Candidates, run: &Run) -> Result<Option<Person>, Error> {
    if find_workspace(store, &run.workspace).await?.is_none_or(|spec| !spec.distinct_approver) {
        return Ok(None);
    }
    let mut people = candidates.of(store, &run.workspace).await?;
    people.retain(|person| !run.proposer.includes(person));
    Ok(if people.len() == 1 { people.pop_first() } else { None })
}

/// The status of each workspace that has a readable lock.
pub async fn statuses(
    store: &dyn Store,
    caller: &Caller,
    workspaces: &[WorkspaceId],
) -> Result<BTreeMap<WorkspaceId, WorkspaceStatus>, Error> {
    let mut statuses = workspace_overview::statuses(store, caller, workspaces).await?;
    Box::pin(add_standings(store, &mut statuses)).await?;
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

/// A workspace that was emptied, or that another tool applies, has no standing.
async fn add_standings(store: &dyn Store, statuses: &mut BTreeMap<WorkspaceId, WorkspaceStatus>) -> Result<(), Error> {
    let is_managed = |status: &WorkspaceStatus| {
        !status.destroyed && !matches!(status.migration, Some(MigrationStatus::Beside | MigrationStatus::Left))
    };
    let ids: Vec<WorkspaceId> = statuses.iter().filter(|(_, one)| is_managed(one)).map(|(id, _)| id.clone()).collect();
    let mut found = standing::find_all(store, &ids, |id| statuses.get(id).is_some_and(|one| one.has_ci_job)).await?;
    for (workspace, status) in statuses {
        status.standing = found.remove(workspace);
    }
    Ok(())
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
    if (status.drift.is_some() || status.changed_inputs.is_some())
        && let Some(checked_at) = status.drift_checked_at
        && Box::pin(has_matched_since(store, workspace, checked_at)).await?
    {
        (status.drift, status.changed_inputs) = (None, None);
    }
    if let Some(failed) = &status.failed_apply
        && is_made_good(store, workspace, failed).await?
    {
        status.failed_apply = None;
    }
    match status.failed_apply.clone() {
        Some(failed) => Box::pin(add_failed_apply(store, &failed, status, now)).await?,
        None => status.checklist = Box::pin(checklist_of_standing(store, workspace, status)).await?,
    }
    if let Some(last) = status.last_run.as_mut().filter(|last| last.status == Status::Failed && !last.is_obsolete)
        && let Some(row) = RunRow::find(store, &last.id).await?
    {
        last.is_obsolete = failed_runs::is_obsolete(store, &row.run).await?;
    }
    if status.drift.is_some()
        && let Some(candidates) = candidates
        && let Some(current) = last_applied(store, workspace).await?
    {
        status.last_approver = last_approver(store, candidates, &current).await?;
    }
    let expired = status.last_run.iter().filter(|last| last.status == Status::Expired).map(|last| &last.id);
    for id in Vec::from_iter(expired.chain(status.unapplied.iter().map(|merge| &merge.run)).cloned()) {
        let Some(RunRow { run, .. }) = RunRow::find(store, &id).await? else { continue };
        for merge in status.unapplied.iter_mut().filter(|merge| merge.run == id) {
            merge.was_rolled_back = run.was_fully_applied();
            let stored = Checklists::load(store, &merge.pull_request).await?;
            merge.checklist = stored.of(&run).cloned();
            let rejected = stored.rejected_runs().find(|(_, of)| *of == workspace && merge.checklist.is_some());
            merge.was_rejected = run.rejected_by().is_some() || rejected.is_some();
            if let Some((rejected, _)) = rejected {
                merge.run.clone_from(rejected);
            }
        }
        if status.renewable.is_none() && renewals::is_possible(store, &run, now).await? {
            status.renewable = Some(id);
        }
    }
    Ok(())
}

/// Adds what the failed applies have done, and the steps that complete them.
async fn add_failed_apply(
    store: &dyn Store,
    failed: &RunId,
    status: &mut WorkspaceStatus,
    now: Timestamp,
) -> Result<(), Error> {
    let run = RunRow::load(store, failed).await?.run;
    let applies = ApplyHistory::load(store, &run.workspace).await?.failed_since_success(store).await?;
    status.unfinished_applies = applies.iter().filter_map(UnfinishedApply::from_run).collect();

    let Some(spec) = find_workspace(store, &run.workspace).await? else { return Ok(()) };
    let workspace = AdvisedWorkspace::new(&run.workspace, &spec);
    status.checklist = Box::pin(checklist(store, &workspace, &run, Audience::Caller, now)).await?;

    let Some(later) = status.checklist.as_ref().and_then(Checklist::first_open).and_then(Step::later_run) else {
        return Ok(());
    };
    let retry = RunRow::load(store, later).await?.run;
    if retry.status.is_terminal() {
        // Nobody can continue with it. It has the newer files, and may have been rejected, so its steps come first.
        let reading = Reading { store, workspace: &workspace, run: &retry, audience: Audience::Caller, now };
        let of_retry = Some(Box::pin(reading.of_ended()).await?).filter(|checklist| checklist.first_open().is_some());
        status.checklist = Some(of_retry.unwrap_or_else(|| workspace.after(&run, Circumstances::default())));
        status.failed_retry = Some(retry.id);
    }
    Ok(())
}

/// The steps of a workspace that is behind or ahead, if a run of its newest files is not simply the next one.
async fn checklist_of_standing(
    store: &dyn Store,
    workspace: &WorkspaceId,
    status: &WorkspaceStatus,
) -> Result<Option<Checklist>, Error> {
    match &status.standing {
        // The pull request that has changed the outputs shows the reader's run.
        Some(Standing::Behind { cause: BehindCause::ChangedOutputs, pull_request: Some(id), .. }) => {
            let Some(last) = status.last_run.as_ref().filter(|last| last.status.is_terminal()) else { return Ok(None) };
            let Some(row) = RunRow::find(store, &last.id).await? else { return Ok(None) };
            Ok(Checklists::load(store, id).await?.of(&row.run).cloned())
        }
        // No pull request tells the order of a direct push.
        Some(Standing::Behind { cause: BehindCause::WaitingMerge, pull_request: None, .. }) => {
            unless_upstream_is_ready(store, workspace, Step::wait_for_upstream()).await
        }
        Some(Standing::Ahead { cause, pull_request, .. }) if *cause != AheadCause::Rollback => {
            let keep = |until: &str| {
                Step::merge_to_keep(workspace, pull_request.as_ref()).with_detail(format!("It can be undone {until}."))
            };
            // The newest files include each unapplied merge, so only its own step says whether they can be applied.
            if let Some(merge) = status.unapplied.last().filter(|merge| !matches!(merge.why, Unapplied::Ready { .. })) {
                let step = keep(&format!("once #{} can be applied", merge.pull_request.number));
                return Ok(Some(Checklist::from_steps(vec![step], ChangeState::Waiting)));
            }
            unless_upstream_is_ready(store, workspace, keep("once the workspaces before this one are up to date")).await
        }
        _ => Ok(None),
    }
}

/// `step`, if a run of the newest files could be refused, because a workspace before this one is not up to date.
async fn unless_upstream_is_ready(
    store: &dyn Store,
    workspace: &WorkspaceId,
    step: Step,
) -> Result<Option<Checklist>, Error> {
    for upstream in branch_files::find(store, workspace).await?.map(|files| files.after).unwrap_or_default() {
        if standing::find(store, &upstream).await?.is_some_and(|standing| standing != Standing::UpToDate) {
            return Ok(Some(Checklist::from_steps(vec![step], ChangeState::Waiting)));
        }
    }
    Ok(None)
}

/// Drops the unapplied merges that the run of a later merge is about to apply. Their own records learn only of its end.
async fn drop_merges_in_progress(store: &dyn Store, status: &mut WorkspaceStatus) -> Result<(), Error> {
    if status.unapplied.is_empty() {
        return Ok(());
    }
    let Some(holder) = &status.run else { return Ok(()) };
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

/// Whether a later plan has found nothing to change. A merge that keeps a change from outside ends like that, without an apply.
async fn has_matched_since(store: &dyn Store, workspace: &WorkspaceId, at: Timestamp) -> Result<bool, Error> {
    let of_job = match branch_files::find(store, workspace).await?.and_then(|files| files.upload?.run) {
        Some(plan) => RunRow::find(store, &plan).await?.map(|row| row.run),
        None => None,
    };
    let mut runs = of_job.into_iter().chain(last_reading(store, workspace).await?);
    Ok(runs.any(|run| run.status == Status::NoChanges && run.options.is_default() && run.plan_ordered_at > Some(at)))
}

/// Whether a run after the `failed` apply has found that the infrastructure matches its configuration.
async fn is_made_good(store: &dyn Store, workspace: &WorkspaceId, failed: &RunId) -> Result<bool, Error> {
    let last = last_applicable(&mut ChainRow::of_workspace(store, workspace).await?);
    let Some(last) = last.filter(|last| last > failed) else { return Ok(false) };
    let run = RunRow::load(store, &last).await?.run;
    Ok(run.status == Status::NoChanges && run.options.is_default())
}

//! What a list of workspaces shows besides their documents: lock, freezes, last run, failed apply, drift, stops and pause. The number of reads grows with the workspaces, a
//! hundred at a time, and not with their runs.

use std::collections::{BTreeMap, BTreeSet};

use plangate_api::{FreezeScope, LastRun, LockStatus, OpenPauseCause, OpenStop, StopKind, WorkspaceStatus};
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::purpose::PullRequestId;
use plangate_base::time::Timestamp;
use plangate_records::audit::Chain;
use plangate_records::migration::MigrationStatus;
use plangate_records::run::Run;
use plangate_records::run::drift::Drift;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::lock::{Lock, LockState};
use plangate_records::run::state_tracker::StateTracker;
use serde::de::DeserializeOwned;

use crate::access::Caller;
use crate::credentials::RefusedCredentials;
use crate::documents::each_of_workspaces;
use crate::error::Error;
use crate::ports::store::{Item, Key, MOST_KEYS, Store};
use crate::rate_limits::RateLimits;
use crate::table::keys::{
    apply_history_key, chain_head_key, dismissals_key, drift_key, lock_key, migration_key, pause_key, run_key,
    state_tracker_key, stops_key,
};
use crate::table::rows;
use crate::table::rows::{ChainRow, RunRow};
use crate::waiting::freeze_state::GlobalFreezeRow;
use crate::workspaces::apply_history::ApplyHistory;
use crate::workspaces::ci_jobs;
use crate::workspaces::dismissal::Dismissed;
use crate::workspaces::dismissal_history::DismissalHistory;
use crate::workspaces::migration::{MigrationRow, has_leave_freeze};
use crate::workspaces::pauses::WorkspacePause;
use crate::workspaces::stops::Stops;

/// The attribute of a ledger's head that has the last run. The transaction of a proposal writes the head anyway.
const LAST_RUN: &str = "last_run";
/// The attribute that has the last applicable run. The ledgers of old releases lack it.
const LAST_APPLICABLE: &str = "last_applicable";

/// The last applicable run that was proposed in the workspace of a ledger, if it is known.
pub(crate) fn last_applicable(ledger: &mut ChainRow) -> Option<RunId> {
    ledger.attributes().get(LAST_APPLICABLE)?.parse().ok()
}

/// The same, by the workspace.
pub async fn last_proposed(store: &dyn Store, workspace: &WorkspaceId) -> Result<Option<RunId>, Error> {
    Ok(last_applicable(&mut ChainRow::of_workspace(store, workspace).await?))
}

/// The last run that was proposed in the workspace of a ledger, other than a check.
pub(crate) fn last_run(ledger: &mut ChainRow) -> Option<RunId> {
    ledger.attributes().get(LAST_RUN)?.parse().ok()
}

/// Notes a new run in the ledger of its workspace. Checks for drift and before an apply do not count.
pub(crate) fn note_run(ledger: &mut ChainRow, run: &Run) {
    if !run.is_preview() && !run.unlocks() {
        ledger.attributes().insert(LAST_APPLICABLE.to_owned(), run.id.to_string());
    }
    if !run.looks_for_drift() && run.checked_run().is_none() {
        ledger.attributes().insert(LAST_RUN.to_owned(), run.id.to_string());
    }
}

/// The status of each workspace. One whose lock cannot be read is left out.
pub(crate) async fn statuses(
    store: &dyn Store,
    caller: &Caller,
    workspaces: &[WorkspaceId],
) -> Result<BTreeMap<WorkspaceId, WorkspaceStatus>, Error> {
    let gate_is_frozen = GlobalFreezeRow::load(store).await?.freeze.frozen.is_some();
    let locks = read(store, workspaces, lock_key).await?;
    let Holders { statuses: holders, stuck } = holders(store, &locks).await?;
    let mut last_runs = last_runs(store, workspaces).await?;
    mark_cleared(store, &mut last_runs).await?;
    let mut problems = problems(store, workspaces).await?;
    let credentials = RefusedCredentials::load(store).await?;
    let (rate_limits, _) = RateLimits::load(store).await?;
    let with_jobs = ci_jobs::load(store).await?;
    let mut found = BTreeMap::new();
    for workspace in workspaces {
        let Problems {
            last_apply,
            failed_apply,
            partial_apply,
            drift,
            changed_inputs,
            drift_checked_at,
            failed_check,
            stopped,
            reserved_for,
            current_pull_request,
            cannot_roll_back,
            destroyed,
            migration,
        } = problems.remove(workspace).unwrap_or_default();
        let lock = match locks.get(workspace).map(rows::read::<Lock>) {
            Some(Ok(lock)) => lock,
            None => Lock::fresh(workspace.clone()),
            Some(Err(error)) => {
                tracing::error!(%workspace, %error, "the lock of a workspace cannot be read");
                continue;
            }
        };
        let migration = migration.and_then(|(row, tracker)| row.status(false, has_leave_freeze(&lock), &tracker));
        let own = lock.frozen.is_some().then_some(FreezeScope::Workspace);
        let (state, run) = match lock.lock {
            LockState::Free => (LockStatus::Free, None),
            LockState::Held { run } => (LockStatus::Held, Some(run)),
            LockState::Quarantined { run, .. } => (LockStatus::Quarantined, Some(run)),
        };
        let status = WorkspaceStatus {
            lock: state,
            holder_has_ended: (state == LockStatus::Held).then(|| stuck.contains(workspace)),
            holder_status: holders.get(workspace).copied(),
            run,
            frozen: own.into_iter().chain(gate_is_frozen.then_some(FreezeScope::Gate)).collect(),
            standing: None,
            last_run: last_runs.get(workspace).cloned(),
            last_apply,
            failed_apply,
            partial_apply,
            drift,
            changed_inputs,
            drift_checked_at,
            failed_check,
            stops: stopped.iter().flat_map(|(stops, pause)| open_stops(stops, pause, caller)).collect(),
            paused: stopped.iter().flat_map(|(stops, pause)| open_causes(stops, pause, caller)).collect(),
            stops_unreadable: stopped.is_none(),
            refused_credentials: credentials.for_workspace(workspace),
            rate_limited: rate_limits.for_workspace(workspace),
            unfinished_applies: Vec::new(),
            failed_retry: None,
            checklist: None,
            renewable: None,
            last_approver: None,
            reserved_for,
            unapplied: Vec::new(),
            current_pull_request,
            cannot_roll_back,
            migration,
            destroyed,
            has_ci_job: with_jobs.contains(workspace),
        };
        found.insert(workspace.clone(), status);
    }

    // Only the settings know of side-by-side mode. They are large, so they are read only where it may be on.
    let migrating = Vec::from_iter(found.iter().filter(|(_, one)| one.migration.is_some()).map(|(id, _)| id.clone()));
    for (workspace, document) in migrating.iter().zip(each_of_workspaces(store, &migrating).await?) {
        let is_beside = document.is_ok_and(|one| one.spec.get("beside").is_some_and(|beside| !beside.is_null()));
        if is_beside && let Some(status) = found.get_mut(workspace) {
            status.migration = Some(MigrationStatus::Beside);
        }
    }
    add_failed_upstream_runs(store, &mut found).await?;
    Ok(found)
}

/// Gives each stop that follows from upstream the runs that have not succeeded there.
async fn add_failed_upstream_runs(
    store: &dyn Store,
    statuses: &mut BTreeMap<WorkspaceId, WorkspaceStatus>,
) -> Result<(), Error> {
    let stops = statuses.values_mut().flat_map(|status| &mut status.stops);
    let mut stops = Vec::from_iter(stops.filter(|stop| stop.origin.kind == StopKind::Upstream));
    let unknown =
        BTreeSet::from_iter(stops.iter().filter(|stop| stop.origin.upstream.is_empty()).map(|stop| stop.run.clone()));
    let records = read(store, &Vec::from_iter(unknown), run_key).await?;
    for stop in &mut stops {
        if let Some(Ok(row)) = records.get(&stop.run).map(RunRow::from_item) {
            stop.origin.upstream.extend(row.run.after.iter().map(|earlier| earlier.run.clone()));
        }
    }

    let upstream = BTreeSet::from_iter(stops.iter().flat_map(|stop| stop.origin.upstream.clone()));
    let heads = read(store, &Vec::from_iter(upstream), |run| chain_head_key(&Chain::Run(run.clone()))).await?;
    let has_failed = |status: Status| status.is_terminal() && !matches!(status, Status::Applied | Status::NoChanges);
    for stop in stops {
        stop.origin.upstream.retain(|run| heads.get(run).and_then(status_of).is_none_or(has_failed));
    }
    Ok(())
}

/// The runs that hold locks.
struct Holders {
    statuses: BTreeMap<WorkspaceId, Status>,
    /// The workspaces whose holder has ended.
    stuck: BTreeSet<WorkspaceId>,
}

/// A run can end between two reads, so a lock whose holder has ended is read again.
async fn holders(store: &dyn Store, locks: &BTreeMap<WorkspaceId, Item>) -> Result<Holders, Error> {
    let holder = |(workspace, item): (&WorkspaceId, &Item)| match rows::read::<Lock>(item).ok()?.lock {
        LockState::Held { run } => Some((workspace.clone(), run)),
        _ => None,
    };
    let mut held: Vec<(WorkspaceId, RunId)> = locks.iter().filter_map(holder).collect();
    let heads = read(store, &held, |(_, run)| chain_head_key(&Chain::Run(run.clone()))).await?;
    held.retain(|one| heads.get(one).and_then(status_of).is_none_or(Status::is_terminal));
    let suspects: Vec<WorkspaceId> = held.iter().map(|(workspace, _)| workspace.clone()).collect();
    let again = read(store, &suspects, lock_key).await?;
    let stuck = again.iter().filter_map(holder).filter(|one| held.contains(one)).map(|(workspace, _)| workspace);
    let statuses = heads.into_iter().filter_map(|((workspace, _), head)| Some((workspace, status_of(&head)?)));
    Ok(Holders { statuses: statuses.collect(), stuck: stuck.collect() })
}

/// The head of a run's chain has its status, and is much smaller than the record.
fn status_of(head: &Item) -> Option<Status> {
    let status = head.attributes.get("status")?;
    Status::ALL.iter().copied().find(|known| known.as_str() == status)
}

fn open_stops(stops: &Stops, pause: &WorkspacePause, caller: &Caller) -> Vec<OpenStop> {
    let views = stops.open().iter().filter(|stop| !stop.is_corrected()).map(|stop| OpenStop {
        run: stop.run.clone(),
        pull_request: stop.pull_request.clone(),
        origin: stop.origin(),
        text: stop.to_string(),
        can_dismiss: Dismissed::Run(stop.run.clone()).permit(caller, stops, pause).is_ok(),
    });
    views.collect()
}

fn open_causes(stops: &Stops, pause: &WorkspacePause, caller: &Caller) -> Vec<OpenPauseCause> {
    let views = pause.causes().iter().map(|cause| {
        let pull_request = cause.pull_request.clone();
        let name =
            cause.run.clone().map(Dismissed::Run).or(pull_request.as_ref().map(|id| Dismissed::Merge(id.number)));
        let can_dismiss = name.is_some_and(|name| name.permit(caller, stops, pause).is_ok());
        OpenPauseCause {
            run: cause.run.clone(),
            pull_request,
            origin: cause.origin(),
            text: cause.to_string(),
            can_dismiss,
        }
    });
    views.collect()
}

/// The runs that show what is wrong in a workspace.
#[derive(Default)]
struct Problems {
    last_apply: Option<RunId>,
    failed_apply: Option<RunId>,
    partial_apply: Option<RunId>,
    drift: Option<RunId>,
    changed_inputs: Option<RunId>,
    drift_checked_at: Option<Timestamp>,
    failed_check: Option<RunId>,
    /// `None` if one of their items is damaged.
    stopped: Option<(Stops, WorkspacePause)>,
    reserved_for: Option<PullRequestId>,
    current_pull_request: Option<PullRequestId>,
    cannot_roll_back: bool,
    destroyed: bool,
    /// `None` if its item is damaged.
    migration: Option<(MigrationRow, StateTracker)>,
}

/// The problems of workspaces. Records of runs are read only where there may be one.
async fn problems(store: &dyn Store, workspaces: &[WorkspaceId]) -> Result<BTreeMap<WorkspaceId, Problems>, Error> {
    let (trackers, histories, drifts, stops, pauses) = futures_util::future::try_join5(
        read(store, workspaces, state_tracker_key),
        read(store, workspaces, apply_history_key),
        read(store, workspaces, drift_key),
        read(store, workspaces, stops_key),
        read(store, workspaces, pause_key),
    )
    .await?;
    let migrations = read(store, workspaces, migration_key).await?;
    let mut suspects = Vec::new();
    for workspace in workspaces {
        let tracker = trackers.get(workspace).and_then(parsed::<StateTracker>);
        let history = ApplyHistory::of(histories.get(workspace), tracker.as_ref()).unwrap_or_default();
        let drift = drifts.get(workspace).and_then(parsed::<Drift>);
        let has_finding = drift.as_ref().is_some_and(|drift| drift.finding.is_some() || drift.behind.is_some());
        let latest = history.latest().filter(|latest| has_finding || history.current.as_ref() != Some(*latest));
        let current = latest.and(history.current.clone());
        suspects.push((workspace, [latest.cloned(), current], drift, history));
    }
    let applies: BTreeSet<RunId> = suspects.iter().flat_map(|(_, runs, ..)| runs.clone()).flatten().collect();
    let applies = read(store, &Vec::from_iter(applies), run_key).await?;
    let problems = suspects.into_iter().map(|(workspace, runs, drift, history)| {
        let [latest, current] = runs.map(|run| Some(RunRow::from_item(applies.get(&run?)?).ok()?.run));
        let applied = latest.iter().chain(&current).filter(|run| run.status == Status::Applied);
        let applied_at = applied.filter_map(|run| run.ended_at).max();
        let (looked_at, finding, behind, failing) =
            drift.map_or((None, None, None, None), |one| (one.looked_at, one.finding, one.behind, one.failing));
        let failed = latest.as_ref().filter(|run| run.status == Status::Failed);
        let partial = latest.as_ref().filter(|run| run.status == Status::Applied && run.options.is_partial());
        let is_check_current = applied_at <= looked_at;
        let drift = if is_check_current { finding.map(|finding| finding.run) } else { None };
        let tracker = trackers.get(workspace).and_then(parsed).unwrap_or_else(|| StateTracker::new(workspace.clone()));
        let problems = Problems {
            migration: MigrationRow::from_item(workspace, migrations.get(workspace)).ok().map(|row| (row, tracker)),
            last_apply: history.latest().cloned(),
            failed_apply: failed.map(|run| run.id.clone()),
            partial_apply: partial.map(|run| run.id.clone()),
            cannot_roll_back: failed.is_some_and(|failed| !can_roll_back(failed, current.as_ref())),
            destroyed: current.is_none() && latest.as_ref().is_some_and(Run::was_fully_applied),
            current_pull_request: drift.as_ref().and(current).and_then(|run| run.local_pull_request().cloned()),
            reserved_for: history.holder().cloned(),
            drift,
            changed_inputs: if is_check_current { behind.map(|behind| behind.run) } else { None },
            drift_checked_at: looked_at,
            failed_check: failing.map(|failing| failing.run),
            stopped: Stops::of(stops.get(workspace))
                .ok()
                .zip(WorkspacePause::from_item(workspace, pauses.get(workspace)).ok()),
        };
        (workspace.clone(), problems)
    });
    Ok(problems.collect())
}

/// Whether `plangate rollback` goes back to the `current` configuration after the apply of `failed`.
pub(crate) fn can_roll_back(failed: &Run, current: Option<&Run>) -> bool {
    let is_other = |current: &Run| failed.options.destroy || !current.has_configuration_of(failed);
    current.is_some_and(is_other) && !failed.is_proposed_as_rollback()
}

/// Marks the failed plans that an approver has cleared.
async fn mark_cleared(store: &dyn Store, last_runs: &mut BTreeMap<WorkspaceId, LastRun>) -> Result<(), Error> {
    let failed = last_runs.iter().filter(|(_, last)| last.status == Status::Failed);
    let failed: Vec<WorkspaceId> = failed.map(|(workspace, _)| workspace.clone()).collect();
    let items = read(store, &failed, dismissals_key).await?;
    for (workspace, last) in last_runs {
        last.is_obsolete = DismissalHistory::from_item(items.get(workspace)).is_ok_and(|one| one.has_cleared(&last.id));
    }
    Ok(())
}

/// The last run of each workspace that has one.
pub(crate) async fn last_runs(
    store: &dyn Store,
    workspaces: &[WorkspaceId],
) -> Result<BTreeMap<WorkspaceId, LastRun>, Error> {
    let ledgers = read(store, workspaces, |workspace| chain_head_key(&Chain::Workspace(workspace.clone()))).await?;
    let noted = |workspace: &WorkspaceId| ledgers.get(workspace)?.attributes.get(LAST_RUN)?.parse::<RunId>().ok();
    let mut runs: BTreeMap<WorkspaceId, RunId> =
        workspaces.iter().filter_map(|workspace| Some((workspace.clone(), noted(workspace)?))).collect();
    // Ledgers of release 0.1 do not name the last run. The last applied one is known.
    let others: Vec<WorkspaceId> = workspaces.iter().filter(|id| !runs.contains_key(*id)).cloned().collect();
    for (workspace, item) in read(store, &others, state_tracker_key).await? {
        runs.extend(parsed::<StateTracker>(&item).and_then(|tracker| Some((workspace, tracker.applied?))));
    }
    let with_run: Vec<(WorkspaceId, RunId)> = runs.into_iter().collect();
    let heads = read(store, &with_run, |(_, run)| chain_head_key(&Chain::Run(run.clone()))).await?;
    let last = heads.into_iter().filter_map(|((workspace, id), head)| {
        Some((workspace, LastRun { status: status_of(&head)?, proposed_at: id.proposed_at()?, id, is_obsolete: false }))
    });
    Ok(last.collect())
}

fn parsed<T: DeserializeOwned>(item: &Item) -> Option<T> {
    rows::read(item).inspect_err(|error| tracing::error!(%error, "an item cannot be read")).ok()
}

/// Reads one item for each subject, a hundred at a time. Items that do not exist are left out.
pub(super) async fn read<T: Clone + Ord>(
    store: &dyn Store,
    subjects: &[T],
    key: impl Fn(&T) -> Key,
) -> Result<BTreeMap<T, Item>, Error> {
    let mut found = BTreeMap::new();
    for subjects in subjects.chunks(MOST_KEYS) {
        let keys: Vec<Key> = subjects.iter().map(&key).collect();
        let items = store.get_all(&keys).await?;
        found.extend(subjects.iter().cloned().zip(items).filter_map(|(subject, item)| Some((subject, item?))));
    }
    Ok(found)
}

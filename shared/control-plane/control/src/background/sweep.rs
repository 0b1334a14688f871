//! The sweeper: concludes runs whose execution has ended, resumes runs whose wake-up call was lost, and starts executions that
//! were never started. It also begins the hours of applies and causes reminders: no other process waits for a time.
//!
//! An event sweeps only its own run. Many executions can fail at once, and if each event swept all open runs, the
//! number of AWS calls would grow quadratically.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_base::types::{Kind, Phase};
use plangate_records::audit::measure::{Measurement, Metric};
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Actor, Run};
use serde::Serialize;
use tracing::Instrument as _;
use tracing::field::Empty;

use crate::actions::apply_check;
use crate::actions::cancel::{cancel_if_open, make_way};
use crate::actions::freeze::resume;
use crate::approvals::agreements::drop_lapsed;
use crate::approvals::candidates::{can_be_approved, shortage};
use crate::background::notices;
use crate::background::open_run_stats::OpenRunStats;
use crate::conditions::show_late_findings;
use crate::context::StepContext;
use crate::documents::was_deleted;
use crate::error::Error;
use crate::ports::store::{Key, Store, StoreError};
use crate::ports::tasks::{AwaitedTask, Tasks};
use crate::ports::workflow::Execution;
use crate::runs::terminate::{Termination, terminate};
use crate::settings::configure::retirement::DELETED;
use crate::steps::conclude::conclude;
use crate::table::keys::run_key;
use crate::table::metered::emit;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::RunRow;
use crate::waiting::apply_check::awaits_check;
use crate::waiting::apply_hours::run_must_wait;
use crate::waiting::capacity::resume_after_task;
use crate::waiting::earlier_runs::{self, Earlier};
use crate::waiting::queue::{wake, wake_holder};

/// How long a run may be without an execution before it counts as failed, in seconds. Step Functions lists a new execution with
/// a delay.
const UNSEEN_SECONDS: u32 = 120;

/// What a sweep did.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct Swept {
    /// Open runs that were read.
    pub seen: u64,
    /// Executions that were started.
    pub started: u64,
    /// Executions that were resumed.
    pub woken: u64,
    /// Locks that were granted to the next queued run, because the hours of applies had begun, or because the process that lifted
    /// a freeze had not done it.
    pub granted: u64,
    /// Executions of canceled runs that were stopped, also of runs in deleted workspaces.
    pub stopped: u64,
    /// Runs that were concluded.
    pub concluded: u64,
    /// Runs that could not be processed. The next sweep tries again.
    pub failed: u64,
    /// Failed ones whose task has not stopped yet, although the execution has ended.
    pub stopping: u64,
    /// Failed ones with a corrupt item. Somebody has to repair it.
    pub unreadable: u64,
}

/// What a sweep has seen so far.
#[derive(Default)]
struct Sweeper {
    stats: OpenRunStats,
    /// The runs whose executions are running. The others are looked up one by one.
    running: BTreeSet<RunId>,
    /// Whether `running` is complete, as of a moment before the tasks were listed.
    knows_running: bool,
    /// The workspaces whose queue was resumed if it had to be. One of its runs is enough for that.
    queues: BTreeSet<WorkspaceId>,
    /// The workspaces of open runs, and whether they were deleted.
    deleted: BTreeMap<WorkspaceId, bool>,
}

impl Sweeper {
    /// Whether a workspace was deleted.
    async fn is_deleted(&mut self, store: &dyn Store, workspace: &WorkspaceId) -> Result<bool, Error> {
        if let Some(deleted) = self.deleted.get(workspace) {
            return Ok(*deleted);
        }
        let deleted = match was_deleted(store, workspace).await {
            // The runs of a workspace with a corrupt document still need the sweeper.
            Err(error) if error.is_unreadable() => false,
            deleted => deleted?,
        };
        self.deleted.insert(workspace.clone(), deleted);
        Ok(deleted)
    }
}

/// Sweeps all open runs once, and emits their statistics. The failure of one run does not affect the others.
pub async fn sweep(context: &StepContext<'_>, tasks: &dyn Tasks) -> Result<(Swept, Vec<Run>), Error> {
    let mut swept = Swept::default();
    let mut sweeper = Sweeper { knows_running: true, ..Sweeper::default() };
    for kind in [Kind::PlanOnly, Kind::Applicable] {
        match context.workflow.running(kind).await {
            Ok(running) => sweeper.running.extend(running),
            Err(error) => {
                tracing::warn!(%error, "the running executions were not listed");
                sweeper.knows_running = false;
            }
        }
    }
    let mut ended = Vec::new();
    let mut page = None;
    loop {
        let (keys, next) = context.store.open(page).await?;
        for key in keys {
            ended.extend(swept.count(&key, sweep_run(context, tasks, &key, &mut sweeper)).await);
        }
        page = next;
        if page.is_none() {
            sweeper.stats.measurements().iter().for_each(emit);
            swept.failures().iter().for_each(emit);
            return Ok((swept, ended));
        }
    }
}

/// Sweeps one run, because an event reported a change of its execution. Many executions may end at once, and none of these
/// events is a reason to read all runs.
pub async fn sweep_one(context: &StepContext<'_>, tasks: &dyn Tasks, run: &RunId) -> (Swept, Vec<Run>) {
    let mut swept = Swept::default();
    let (key, mut sweeper) = (run_key(run), Sweeper::default());
    let ended = swept.count(&key, sweep_run(context, tasks, &key, &mut sweeper)).await;
    if swept.failed > swept.stopping {
        swept.failures().iter().for_each(emit);
    }
    (swept, ended.into_iter().collect())
}

impl Swept {
    /// Processes a run and counts the result. Returns the run if it has ended. Every log line on the way names the run.
    async fn count(&mut self, key: &Key, sweeping: impl Future<Output = Result<SweptRun, Error>>) -> Option<Run> {
        let run = key.pk.strip_prefix("RUN#").unwrap_or(&key.pk);
        let span = tracing::info_span!("run", run, workspace = Empty);
        let result = sweeping.instrument(span.clone()).await;
        let _entered = span.entered();
        self.seen += 1;
        match result {
            Ok(SweptRun::Started) => self.started += 1,
            Ok(SweptRun::Woken) => self.woken += 1,
            Ok(SweptRun::Granted) => self.granted += 1,
            Ok(SweptRun::Stopped) => self.stopped += 1,
            Ok(SweptRun::Concluded(run)) => {
                self.concluded += 1;
                return Some(*run);
            }
            Ok(SweptRun::Unchanged) => {}
            Err(error) => {
                self.failed += 1;
                self.unreadable += u64::from(error.is_unreadable());
                self.stopping += u64::from(matches!(error, Error::StillRunning));
                tracing::warn!(item = key.pk, %error, "an open run could not be seen to");
            }
        }
        None
    }

    /// The measurements of failures.
    fn failures(&self) -> [Measurement; 2] {
        [(Metric::RunsNotSeenTo, self.failed), (Metric::ItemsUnreadable, self.unreadable)]
            .map(|(metric, count)| Measurement::of(metric, f64::from(u32::try_from(count).unwrap_or(u32::MAX))))
    }
}

/// The run's task, if it stopped a while ago. If the execution still waits for it, the event was lost.
async fn stopped_task(tasks: &dyn Tasks, run: &Run, now: Timestamp) -> Result<Option<AwaitedTask>, Error> {
    let phase = match run.status {
        Status::Planning if !run.has_merged_plan() => Phase::Plan,
        Status::Applying => Phase::Apply,
        _ => return Ok(None),
    };
    if run.updated_at.seconds_until(now) < UNSEEN_SECONDS {
        return Ok(None);
    }
    let awaited = tasks.awaited(&run.id, phase).await?;
    Ok(awaited.filter(|task| task.running.is_empty()))
}

/// What the sweeper did with one run.
enum SweptRun {
    Unchanged,
    Started,
    Woken,
    Granted,
    Stopped,
    Concluded(Box<Run>),
}

async fn sweep_run(
    context: &StepContext<'_>,
    tasks: &dyn Tasks,
    key: &Key,
    sweeper: &mut Sweeper,
) -> Result<SweptRun, Error> {
    let StepContext { store, workflow, now, .. } = *context;
    // The index may lag, so the run is read consistently.
    let Some(item) = store.get(key).await? else { return Ok(SweptRun::Unchanged) };
    let row = RunRow::from_item(&item)?;
    let run = &row.run;
    if run.status.is_terminal() {
        return Ok(SweptRun::Unchanged);
    }
    sweeper.stats.add(run, now);
    if run.status != Status::Applying && run.cancel.is_none() && sweeper.is_deleted(store, &run.workspace).await? {
        // The run was proposed at the moment of the deletion, or the request was interrupted that cancels them.
        cancel_if_open(context, &Actor::gate("sweep"), &run.id, DELETED).await?;
        return Ok(SweptRun::Stopped);
    }
    // AWS permits few requests for single executions: 10 a second in most regions.
    let execution = if sweeper.running.contains(&run.id) {
        Execution::Running
    } else {
        workflow.execution(run.kind, &run.id).await?
    };
    match (execution, run.status) {
        (Execution::Absent, status) if status == Status::Proposed || row.may_lack_execution() => {
            workflow.start(run).await?;
            Ok(SweptRun::Started)
        }
        // The run was canceled, and the call that stops its execution was lost. The next sweep concludes it.
        (Execution::Running, _) if run.cancel.is_some() => {
            workflow.stop(run.kind, &run.id).await?;
            Ok(SweptRun::Stopped)
        }
        // The holder was still being planned when this run joined the queue.
        (Execution::Running, Status::Queued) if make_way(context, run).await? => Ok(SweptRun::Granted),
        (Execution::Running, Status::Queued) if !sweeper.queues.insert(run.workspace.clone()) => {
            Ok(SweptRun::Unchanged)
        }
        (Execution::Running, Status::Queued) => {
            let granted = resume(context, &run.workspace, "sweep").await?;
            Ok(if granted { SweptRun::Granted } else { SweptRun::Unchanged })
        }
        (Execution::Running, status) => {
            if let Some(task) = stopped_task(tasks, run, now).await?
                && let Some(token) = task.token.clone().or_else(|| row.token_of_apply())
            {
                resume_after_task(workflow, &token, &task).await?;
                return Ok(SweptRun::Woken);
            }
            if let Some(ended) = end_if_unapprovable(context, &row).await? {
                return Ok(SweptRun::Concluded(Box::new(ended)));
            }
            if !run.plan_expired(now) && show_late_findings(context, run, "sweep").await?.is_some() {
                return Ok(SweptRun::Unchanged);
            }
            if notices::is_due(store, run, now).await? {
                // `notify` follows the table's stream, so the next version of the record wakes it. So does that of another writer.
                return match store.transact(vec![row.put()?]).await {
                    Ok(()) | Err(StoreError::Conflict) => Ok(SweptRun::Unchanged),
                    Err(error) => Err(error.into()),
                };
            }
            if status == Status::Approved && !run.plan_expired(now) && awaits_check(store, run, now).await? {
                Box::pin(apply_check::follow(context, &run.id, "sweep")).await?;
                return Ok(SweptRun::Unchanged);
            }
            // The run was granted the lock or approved, or a freeze was lifted, or its plan has expired. A wake-up call for a
            // running execution has no effect. Runs that must still wait for the end of a freeze or for the hours are not resumed.
            let resumable = match status {
                Status::AwaitingApproval | Status::Approved if run.plan_expired(now) => true,
                Status::Proposed | Status::Planning | Status::Approved if row.token.is_some() => {
                    match earlier_runs::of(store, run).await? {
                        Earlier::Open(_) => false,
                        // It ends, or takes its place in the queue.
                        _ if !run.awaited().is_empty() && run.kind == Kind::Applicable => true,
                        _ => !run_must_wait(store, run, now).await?,
                    }
                }
                _ => false,
            };
            match &row.token {
                Some(token) if resumable => {
                    workflow.wake(token).await?;
                    Ok(SweptRun::Woken)
                }
                _ => Ok(SweptRun::Unchanged),
            }
        }
        (Execution::Absent, _) if run.updated_at.seconds_until(now) < UNSEEN_SECONDS => Ok(SweptRun::Unchanged),
        (Execution::Absent | Execution::Ended, _) => {
            // An execution that has run during this sweep may have started a task after the listing.
            if !sweeper.knows_running || run.updated_at.seconds_until(now) < UNSEEN_SECONDS {
                tasks.forget_listing();
            }
            let run = conclude(context, tasks, &run.id, None, "sweep").await?;
            Ok(SweptRun::Concluded(Box::new(run)))
        }
    }
}

/// Ends a partly approved run if too few approvers are left. It would keep the lock until its expiry.
async fn end_if_unapprovable(context: &StepContext<'_>, row: &RunRow) -> Result<Option<Run>, Error> {
    let StepContext { store, workflow, now, .. } = *context;
    let may_have_lapsed =
        row.run.status == Status::AwaitingApproval && row.run.holds_lock() && !row.run.agreements.is_empty();
    if !may_have_lapsed {
        return Ok(None);
    }
    let ended = commit(store, row.run.id.as_str(), async || {
        let mut row = RunRow::load(store, &row.run.id).await?;
        drop_lapsed(store, &mut row.run, now).await?;
        if row.run.status != Status::AwaitingApproval || can_be_approved(store, &row.run, now).await? {
            return Ok(Attempt::Done(None));
        }
        let termination = Termination::failed(shortage(&row.run), Actor::gate("sweep"));
        Ok(terminate(store, row, termination, context).await?.map(|ended| Some(ended.run)))
    })
    .await?;
    if let Some((run, token)) = ended.as_ref().zip(row.token.as_ref()) {
        wake(workflow, &run.id, token).await;
        wake_holder(store, workflow, &run.workspace).await?;
    }
    Ok(ended)
}

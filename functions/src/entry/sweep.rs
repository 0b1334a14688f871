//! The function `sweep`: repairs open runs that have lost their execution or a wake-up call, on a schedule, and after the end of an
//! execution or a task. It also lets an execution continue as soon as its task has written a receipt: Fargate needs another half minute
//! until the task has stopped. And it decides at each heartbeat whether a task that was started ahead waits on.

use std::time::{Duration, Instant};

use plangate_base::ids::RunId;
use plangate_base::time::Timestamp;
use plangate_base::types::Phase;
use plangate_control::background::sweep::{Swept, sweep, sweep_one};
use plangate_control::ports::tasks::{AwaitedTask, Tasks};
use plangate_control::ports::workflow::Workflow as _;
use plangate_control::runs::phase_logs::archive_log;
use plangate_control::runs::task_ahead::{after_heartbeat, awaiting_token};
use plangate_control::waiting::capacity::resume_after_task;
use plangate_control::{Error, StepContext};
use plangate_records::protocol::keys::{NO_TASK_TOKEN, receipt_of_key};
use plangate_records::run::Run;
use serde::Deserialize;
use tracing::Instrument as _;

use crate::aws::Task;
use crate::runtime::{Clients, FunctionError, optional_env, run_on_events};

/// The event of an execution, which names its run, that of a receipt, that of a stopped task, or that of the schedule.
#[derive(Deserialize)]
struct Event {
    #[serde(default)]
    run: Option<String>,
    /// The key of a receipt that was written, or of an object of a task that was started ahead.
    #[serde(default)]
    receipt: Option<String>,
    #[serde(flatten)]
    task: Task,
}

const REQUIRED_ENV: &[&str] =
    &["PLANGATE_MACHINE_PLAN_ONLY", "PLANGATE_MACHINE_APPLICABLE", "PLANGATE_CLUSTER", "PLANGATE_LOG_GROUP"];

/// How long the function waits for a task that is stopping. ECS may show the status before the last one for some seconds. A task that
/// takes longer has an event of its own.
const PATIENCE: Duration = Duration::from_secs(20);
/// The pause before it looks at the task again.
const PAUSE: Duration = Duration::from_secs(2);

#[tokio::main(flavor = "current_thread")]
pub async fn main() -> Result<(), lambda_runtime::Error> {
    run_on_events(REQUIRED_ENV, handle).await
}

async fn handle(clients: &'static Clients, event: Event, now: Timestamp) -> Result<Swept, FunctionError> {
    let context = &clients.context(now);
    if let Some(key) = event.receipt.as_ref().filter(|key| !key.starts_with("receipts/")) {
        if let Some(reason) = after_heartbeat(context, key, &optional_env("PLANGATE_TASK_DEFINITION")).await? {
            tracing::info!(key, reason, "the waiting task was dismissed");
        }
        return Ok(Swept::default());
    }
    if let Some(key) = &event.receipt {
        return Ok(Swept { woken: u64::from(after_receipt(clients, context, key).await?), ..Swept::default() });
    }
    let token = match event.task.run().and_then(|run| run.parse().ok()) {
        Some(run) if event.task.is_ahead() => awaiting_token(context, &run).await?,
        _ => event.task.token().map(str::to_owned),
    };
    // A task that failed leaves no receipt. The event of one that was stopped may also concern a run whose execution has ended.
    if let Some(token) = &token {
        let woken = after_task(clients, &event.task, token).await?;
        if !event.task.was_stopped() {
            return Ok(Swept { woken: u64::from(woken), ..Swept::default() });
        }
    }
    let (objects, tasks) = (&clients.objects, &clients.tasks.sharing_listing());
    let logs = &clients.logs.with_tasks(tasks.clone());
    let run = event.run.as_deref().or_else(|| event.task.run());
    let (swept, ended) = match run.and_then(|run| run.parse().ok()) {
        Some(run) => after_event(clients, tasks, &run, now).await,
        None => sweep(context, tasks).await?,
    };
    for run in ended {
        let span = tracing::info_span!("run", run = %run.id, workspace = %run.workspace);
        for phase in [Phase::Plan, Phase::Apply] {
            let archived = archive_log(objects, tasks, logs, &run, phase);
            if let Err(error) = archived.instrument(span.clone()).await {
                tracing::warn!(run = %run.id, %phase, %error, "the log was not archived");
            }
        }
    }
    Ok(swept)
}

/// Resumes the execution that waits for this receipt. Returns whether there is one.
async fn after_receipt(clients: &Clients, context: &StepContext<'_>, key: &str) -> Result<bool, Error> {
    plangate_faults::invocation(&key);
    let mut token = clients.objects.task_token(key).await?;
    if token.is_none()
        && let Some((run, phase)) = receipt_of_key(key)
    {
        // A task that was started ahead has no token to store with its receipt.
        token = clients.tasks.awaited(&run, phase).await?.and_then(|task| task.token);
        if token.is_none() && phase == Phase::Apply {
            token = awaiting_token(context, &run).await?;
        }
    }
    let token = token.filter(|token| token != NO_TASK_TOKEN);
    if let Some(token) = &token {
        clients.workflow.wake(token).await?;
    }
    Ok(token.is_some())
}

/// Resumes the execution that waits with `token` for this task, which has ended, unless another task of the phase is running.
async fn after_task(clients: &Clients, ended: &Task, token: &str) -> Result<bool, Error> {
    let mut task = match ended.run().and_then(|run| run.parse().ok()).zip(ended.phase()) {
        Some((run, phase)) => clients.tasks.awaited(&run, phase).await?.unwrap_or_default(),
        None => AwaitedTask::default(),
    };
    if task.running.iter().any(|running| Some(running) != ended.task_arn.as_ref()) {
        return Ok(false);
    }
    // The answers of ECS can be older than its event.
    task.start_failure = ended.start_failure();
    resume_after_task(&clients.workflow, token, &task).await?;
    Ok(true)
}

/// Sweeps a run whose execution or task has ended. The workspace's lock is free only after both.
async fn after_event(clients: &Clients, tasks: &dyn Tasks, run: &RunId, now: Timestamp) -> (Swept, Vec<Run>) {
    let began = Instant::now();
    loop {
        let passed = u32::try_from(began.elapsed().as_secs()).unwrap_or(u32::MAX);
        let (swept, ended) = sweep_one(&clients.context(now.plus_seconds(passed)), tasks, run).await;
        if swept.stopping == 0 || began.elapsed() >= PATIENCE {
            return (swept, ended);
        }
        tokio::time::sleep(PAUSE).await;
    }
}

//! The function `pull-requests`: shows plans and applies in pull requests, carries out the commands in their comments, and ends replaced
//! runs. It follows the table's stream, and looks again on a schedule.
//!
//! Events only say that a reconciliation is worthwhile. What has to be done is computed from the record, the forge's API, the pipeline's report and
//! the runs, so events can come in any order, twice or never.

use std::sync::OnceLock;
use std::time::{Duration, Instant};

use plangate_base::time::Timestamp;
use plangate_control::pull_requests::records::due;
use plangate_control::runs::page_links::PageLinks;
use plangate_control::table::keys::REPORTS;
use plangate_control::table::metered::emit;
use plangate_records::audit::measure::Measurement;
use plangate_records::pull_request::PullRequestId;
use tracing::Instrument as _;

use crate::events::dynamodb_stream::{StreamAnswer, StreamEvent};
use crate::runtime::{Clients, FunctionError, optional_env, random, run_on_events};

mod commands;
mod display;
mod executor;
mod forges;
mod inbox;
mod next_steps;
mod obstacles;
mod order;
mod publish;
mod reconciler;
mod repository_workspaces;
mod requeue;
mod reverts;
mod situation;
mod stops;
mod survey;
mod targets;
#[cfg(test)]
mod tests;
mod uploads;
mod wakes;

use forges::ConfiguredForges;
use reconciler::Worker;
use repository_workspaces::RepositoryWorkspaces;

const REQUIRED_ENV: &[&str] = &[
    "PLANGATE_MACHINE_PLAN_ONLY",
    "PLANGATE_MACHINE_APPLICABLE",
    "PLANGATE_LONGEST_PLAN_EXPIRY",
    "PLANGATE_PULL_REQUEST_DECISIONS",
];

/// When no further reconciliation begins. One reconciliation can take a minute, and Lambda ends the function after 280 seconds.
const WORKING_TIME: Duration = Duration::from_secs(200);

/// How many pull requests the schedule looks at. The others wait for the next time.
const MOST_DUE: usize = 200;

/// The pauses before a reconciliation is repeated because the forge has failed for a moment.
const PAUSES: [Duration; 2] = [Duration::from_secs(1), Duration::from_secs(3)];

static FORGES: OnceLock<ConfiguredForges> = OnceLock::new();
static WORKSPACES: RepositoryWorkspaces = RepositoryWorkspaces::new();
static PROCESS: OnceLock<String> = OnceLock::new();

/// Runs the function.
///
/// # Errors
/// An environment variable is missing, or the Lambda runtime does not answer.
pub async fn serve() -> Result<(), lambda_runtime::Error> {
    run_on_events(REQUIRED_ENV, handle).await
}

async fn handle(clients: &'static Clients, event: StreamEvent, now: Timestamp) -> Result<StreamAnswer, FunctionError> {
    let Clients { store, objects, workflow, format, .. } = clients;
    let forges = match FORGES.get() {
        Some(forges) => forges,
        None => {
            let forges = ConfiguredForges::from_environment(clients);
            let forges = forges.map_err(|error| FunctionError::InvalidInput(format!("a setting: {error}")))?;
            FORGES.get_or_init(|| forges)
        }
    };
    let process = hex::encode(random().ok_or(FunctionError::Clock)?);
    let (key, pages) = (clients.page_key(optional_env("PLANGATE_LINK_KEY")), optional_env("PLANGATE_PAGES"));
    let worker = Worker {
        store,
        objects,
        workflow,
        bucket: objects.bucket(),
        forges,
        workspaces: &WORKSPACES,
        pages: (!pages.is_empty()).then_some(PageLinks { key: &key, api: &pages }),
        format: *format,
        has_decisions: optional_env("PLANGATE_PULL_REQUEST_DECISIONS") == "ENABLED",
        by: PROCESS.get_or_init(|| process),
        pauses: &PAUSES,
    };
    Ok(answer(&worker, &event, now, Instant::now() + WORKING_TIME).await?)
}

/// Reconciles the pull requests that a batch of the stream concerns, or at those that are due. No reconciliation begins after `until`.
async fn answer(
    worker: &Worker<'_>,
    event: &StreamEvent,
    now: Timestamp,
    until: Instant,
) -> Result<StreamAnswer, plangate_control::Error> {
    let began = Instant::now();
    let time = || now.plus_seconds(u32::try_from(began.elapsed().as_secs()).unwrap_or(u32::MAX));
    if event.is_scheduled() {
        for id in due(worker.store, now, MOST_DUE).await? {
            if Instant::now() >= until {
                break;
            }
            reconcile(worker, &id, true, time()).await;
        }
        return Ok(event.answer(None));
    }
    // A new workspace can have its first pull request at once.
    if event.written_at().any(|(_, pk)| pk.starts_with(REPORTS)) {
        worker.workspaces.forget();
    }
    let mut again_from = None;
    for (position, id) in wakes::concerned(worker.store, event.written_at()).await? {
        // Lambda delivers the records again from the first position without a complete reconciliation.
        let is_reconciled = Instant::now() < until && reconcile(worker, &id, false, time()).await;
        if !is_reconciled && again_from.is_none() {
            again_from = Some(position);
        }
    }
    Ok(event.answer(again_from))
}

/// Returns whether the reconciliation was complete, or can never be.
async fn reconcile(worker: &Worker<'_>, id: &PullRequestId, is_due: bool, now: Timestamp) -> bool {
    let span = tracing::info_span!("pull_request", pull_request = %id);
    async {
        match worker.reconcile(id, is_due, now).await {
            Ok(()) => true,
            Err(error) if error.is_unreadable() => {
                tracing::error!(%error, "a record of the pull request is corrupt");
                emit(&Measurement::of_call("pull-requests".to_owned(), error.name(), false));
                true
            }
            Err(error) => {
                tracing::warn!(%error, "the look at the pull request was interrupted");
                false
            }
        }
    }
    .instrument(span)
    .await
}

//! The function `pull-requests`: runs the reconciler on the table's stream, and on a schedule.

use std::sync::OnceLock;
use std::time::{Duration, Instant};

use plangate_base::time::Timestamp;
use plangate_control::console_urls::ConsoleUrls;
use plangate_control::runs::page_links::PageLinks;
use plangate_pull_requests::{Condensing, LastReadings, RepositoryWorkspaces, Worker};
use serde::{Deserialize, Serialize};

use crate::events::dynamodb_stream::{StreamAnswer, StreamEvent};
use crate::runtime::{Clients, FunctionError, decision_settings, optional_env, random, run_on_events};

mod git_hosts;
mod probe;

use git_hosts::ConfiguredGitHosts;
use probe::{Probe, ProbeAnswer};

const REQUIRED_ENV: &[&str] = &[
    "PLANGATE_MACHINE_PLAN_ONLY",
    "PLANGATE_MACHINE_APPLICABLE",
    "PLANGATE_LONGEST_PLAN_EXPIRY",
    "PLANGATE_PULL_REQUEST_DECISIONS",
];

/// When no further reconciliation begins. One reconciliation can take a minute, and Lambda ends the function after 280 seconds.
const WORKING_TIME: Duration = Duration::from_secs(200);

/// The pauses before a reconciliation is repeated because the forge has failed for a moment.
const PAUSES: [Duration; 2] = [Duration::from_secs(1), Duration::from_secs(3)];

static FORGES: OnceLock<ConfiguredGitHosts> = OnceLock::new();
static WORKSPACES: RepositoryWorkspaces = RepositoryWorkspaces::new();
static READINGS: LastReadings = LastReadings::new();
static PROCESS: OnceLock<String> = OnceLock::new();

/// Runs the function.
pub async fn serve() -> Result<(), lambda_runtime::Error> {
    crate::runtime::trust_authorities().await?;
    run_on_events(REQUIRED_ENV, handle).await
}

#[derive(Debug, Deserialize)]
#[serde(untagged)]
enum Event {
    Probe(Probe),
    Stream(StreamEvent),
}

#[derive(Debug, Serialize)]
#[serde(untagged)]
enum Answer {
    Probe(ProbeAnswer),
    Stream(StreamAnswer),
}

async fn handle(clients: &'static Clients, event: Event, now: Timestamp) -> Result<Answer, FunctionError> {
    let forges = match FORGES.get() {
        Some(forges) => forges,
        None => {
            let forges = ConfiguredGitHosts::from_environment(clients);
            let forges = forges.map_err(|error| FunctionError::InvalidInput(format!("a setting: {error}")))?;
            FORGES.get_or_init(|| forges)
        }
    };
    Ok(match event {
        Event::Probe(probe) => Answer::Probe(probe.answer(forges).await),
        Event::Stream(event) => Answer::Stream(reconcile(clients, forges, event, now).await?),
    })
}

async fn reconcile(
    clients: &'static Clients,
    forges: &'static ConfiguredGitHosts,
    event: StreamEvent,
    now: Timestamp,
) -> Result<StreamAnswer, FunctionError> {
    let Clients { store, objects, workflow, .. } = clients;
    let process = hex::encode(random().ok_or(FunctionError::Clock)?);
    let (key, pages) = (clients.page_key(optional_env("PLANGATE_LINK_KEY")), optional_env("PLANGATE_PAGES"));
    let console = optional_env("PLANGATE_CONSOLE");
    let issuer = optional_env("PLANGATE_CONSOLE_ISSUER");
    let worker = Worker {
        store,
        objects,
        workflow,
        bucket: objects.bucket(),
        forges,
        workspaces: &WORKSPACES,
        readings: &READINGS,
        pages: (!pages.is_empty()).then_some(PageLinks { key: &key, api: &pages }),
        console: ConsoleUrls::new(&console),
        decisions: decision_settings(&issuer),
        condensing: match optional_env("PLANGATE_CONDENSE_PULL_REQUESTS").as_str() {
            "ALWAYS" => Condensing::Always,
            "ENABLED" => Condensing::Wide,
            _ => Condensing::Never,
        },
        by: PROCESS.get_or_init(|| process),
        pauses: &PAUSES,
    };

    let deadline = Instant::now() + WORKING_TIME;
    if event.is_scheduled() {
        worker.reconcile_due(now, deadline).await?;
        return Ok(event.answer(None));
    }
    let changed = Vec::from_iter(event.written_at());
    Ok(event.answer(worker.reconcile_changed(&changed, now, deadline).await?))
}

//! The function `configure`: carries out changes of the configuration that a second person has accepted or rejected, and ends those that have
//! lapsed. It runs on a schedule, and when `slack` has recorded a decision. Its input has no effect.

use plangate_base::time::Timestamp;
use plangate_control::settings::pending_changes::{ExecutedChanges, carry_out_due};
use serde::de::IgnoredAny;

use crate::runtime::{Clients, FunctionError, run_on_events};

const REQUIRED_ENV: &[&str] =
    &["PLANGATE_MACHINE_PLAN_ONLY", "PLANGATE_MACHINE_APPLICABLE", "PLANGATE_CONFIGURATION_REVIEW"];

#[tokio::main(flavor = "current_thread")]
pub async fn main() -> Result<(), lambda_runtime::Error> {
    run_on_events(REQUIRED_ENV, handle).await
}

async fn handle(clients: &'static Clients, _: IgnoredAny, now: Timestamp) -> Result<ExecutedChanges, FunctionError> {
    let done = carry_out_due(&clients.context(now), &clients.configuration_rules()).await?;
    let ExecutedChanges { waiting, written, dropped } = done;
    tracing::info!(waiting, written, dropped, "carried out changes of the configuration");
    Ok(done)
}

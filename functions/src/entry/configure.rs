//! The function `configure`: carries out changes of the configuration that a second person has accepted or rejected, and ends those that have
//! lapsed. It runs on a schedule, and when `slack` has recorded a decision. The installer calls it to migrate the stored data.

use plangate_base::time::Timestamp;
use plangate_control::settings::pending_changes::{ExecutedChanges, carry_out_due};
use plangate_control::upgrade::{MigrationProgress, migrate};
use serde::Serialize;
use serde_json::Value;

use crate::runtime::{Clients, FunctionError, optional_env, run_with_any_format};

const REQUIRED_ENV: &[&str] =
    &["PLANGATE_MACHINE_PLAN_ONLY", "PLANGATE_MACHINE_APPLICABLE", "PLANGATE_CONFIGURATION_REVIEW"];

#[derive(Serialize)]
#[serde(untagged)]
enum Answer {
    Changes(ExecutedChanges),
    Migration(MigrationProgress),
}

#[tokio::main(flavor = "current_thread")]
pub async fn main() -> Result<(), lambda_runtime::Error> {
    run_with_any_format(REQUIRED_ENV, handle).await
}

async fn handle(clients: &'static Clients, event: Value, now: Timestamp) -> Result<Answer, FunctionError> {
    // Only the installer knows that CloudFormation has replaced all functions, and will not roll them back.
    if event.get("migrate") == Some(&Value::Bool(true)) {
        let progress = migrate(&clients.context(now), &optional_env("AWS_REGION")).await?;
        let MigrationProgress { done, documents, runs, .. } = progress;
        tracing::info!(done, documents, runs, "migrated stored data");
        return Ok(Answer::Migration(progress));
    }

    clients.require_current_format().await?;
    let done = carry_out_due(&clients.context(now), &clients.configuration_rules()).await?;
    let ExecutedChanges { waiting, written, dropped } = done;
    tracing::info!(waiting, written, dropped, "carried out changes of the configuration");
    Ok(Answer::Changes(done))
}

//! The function `archive`: archives the audit events that the table's stream delivers, and on a schedule those that it missed.

use plangate_base::time::Timestamp;
use plangate_control::background::archive::{Archived, archive, backfill};

use crate::events::dynamodb_stream::StreamEvent;
use crate::runtime::{Clients, FunctionError, run_with_any_format};

/// How far back the daily schedule compares table and archive. A stream keeps its records for one day.
const DEFAULT_HOURS: u16 = 72;

#[tokio::main(flavor = "current_thread")]
pub async fn main() -> Result<(), lambda_runtime::Error> {
    run_with_any_format(&["PLANGATE_ARCHIVE"], handle).await
}

async fn handle(clients: &'static Clients, event: StreamEvent, now: Timestamp) -> Result<Archived, FunctionError> {
    let (store, objects) = (&clients.store, &clients.archive());
    let since = now.minus_seconds(u32::from(event.hours.unwrap_or(DEFAULT_HOURS)) * 3600);
    match event.changes().map_err(FunctionError::InvalidInput)? {
        Some(changes) => Ok(archive(objects, &changes, now).await?),
        None => Ok(backfill(store, objects, since, now).await?),
    }
}

//! The function `archive`: archives the audit events that the table's stream delivers, and on a schedule those that it missed.

use plangate_base::time::Timestamp;
use plangate_control::background::archive::{Archived, archive, backfill};
use plangate_functions::events::dynamodb_stream::StreamEvent;
use plangate_functions::runtime::{Clients, FunctionError, run_on_events};

/// How far back the schedule compares table and archive, in seconds: three days. A stream keeps its records for one.
const BACKFILL: u32 = 3 * 86_400;

#[tokio::main(flavor = "current_thread")]
pub(crate) async fn main() -> Result<(), lambda_runtime::Error> {
    run_on_events(&["PLANGATE_ARCHIVE"], handle).await
}

async fn handle(clients: &'static Clients, event: StreamEvent, now: Timestamp) -> Result<Archived, FunctionError> {
    let (store, objects) = (&clients.store, &clients.archive());
    match event.changes().map_err(FunctionError::InvalidInput)? {
        Some(changes) => Ok(archive(objects, &changes, now).await?),
        None => Ok(backfill(store, objects, now.minus_seconds(BACKFILL), now).await?),
    }
}

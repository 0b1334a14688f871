//! The function `announce`: puts every status change of a run on an event bus. It follows the stream of the audit table, so no step
//! of a run waits for it or fails with it.

use plangate_base::time::Timestamp;
use plangate_control::background::announce::{ChainCache, announce};

use crate::events::dynamodb_stream::{StreamAnswer, StreamEvent};
use crate::runtime::{Clients, FunctionError, run_on_events};

static CACHE: ChainCache = ChainCache::new();

#[tokio::main(flavor = "current_thread")]
pub async fn main() -> Result<(), lambda_runtime::Error> {
    run_on_events(&["PLANGATE_EVENT_BUS"], handle).await
}

async fn handle(clients: &'static Clients, event: StreamEvent, _: Timestamp) -> Result<StreamAnswer, FunctionError> {
    let changes = event.changes().map_err(FunctionError::InvalidInput)?.unwrap_or_default();
    let announced = announce(&clients.store, &clients.bus(), &CACHE, &changes).await;
    Ok(event.answer(announced.again_from))
}

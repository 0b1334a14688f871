//! The function `witness`: writes the last events of all audit chains to the locked bucket, on a schedule. If the control plane has a
//! bucket in another account for them, it copies them there.

use plangate_base::time::Timestamp;
use plangate_control::background::witness::{Witnessed, witness};
use plangate_control::background::witness_copies::copy_witnesses;
use serde::Serialize;
use serde::de::IgnoredAny;

use crate::runtime::{Clients, FunctionError, optional_env, run_on_events};

/// The answer of the function.
#[derive(Debug, Serialize)]
struct Answer {
    #[serde(flatten)]
    witnessed: Witnessed,
    /// How many witnesses were copied to the other account.
    copied: u64,
}

#[tokio::main(flavor = "current_thread")]
pub async fn main() -> Result<(), lambda_runtime::Error> {
    run_on_events(&["PLANGATE_ARCHIVE"], handle).await
}

async fn handle(clients: &'static Clients, _: IgnoredAny, now: Timestamp) -> Result<Answer, FunctionError> {
    let archive = clients.archive();
    let witnessed = witness(&clients.store, &archive, now).await?;
    let bucket = optional_env("PLANGATE_WITNESSES");
    if bucket.is_empty() {
        return Ok(Answer { witnessed, copied: 0 });
    }
    // The witness is written. An error here raises the alarm, and the next call copies what is missing.
    let copied = copy_witnesses(&archive, &clients.witness_copy(bucket.clone()), witnessed.seq).await;
    let copied = copied.inspect_err(|error| tracing::error!(%error, bucket, "the witnesses were not copied"))?;
    Ok(Answer { witnessed, copied })
}

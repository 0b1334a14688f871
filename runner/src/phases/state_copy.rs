//! In a bucket without versioning, an apply overwrites the only copy of the state. So the sealed bucket gets one first.

use plangate_records::failure::FailureReason;
use plangate_records::protocol::keys::state_copy_key;
use plangate_records::state::StateIdentity;

use crate::cloud::{Place, Protection, store};
use crate::error::{Result, RunnerError};
use crate::phase_context::PhaseContext;
use crate::state::NO_VERSION;

/// Copies the state `before`, unless its bucket keeps that version. Without the copy, there is no apply.
pub(super) fn keep(context: &mut PhaseContext<'_>, before: &StateIdentity, bytes: &[u8]) -> Result<()> {
    if before.version_id() != Some(NO_VERSION) {
        return Ok(());
    }
    let order = context.order;
    let key = state_copy_key(&order.run);
    let place = Place { bucket: &order.sealed.bucket, key: &key };
    store(context.cloud, place, bytes, Protection::Key(&order.sealed.key_arn)).map_err(|error| {
        let cause = error.for_receipt().detail;
        let detail = format!("the state's bucket keeps no versions, and plangate could not copy the state: {cause}");
        RunnerError::failed(FailureReason::ApplyNotStarted, detail)
    })?;
    context.log.text(&format!("plangate: the state's bucket keeps no versions, so the state was copied to {place}"));
    Ok(())
}

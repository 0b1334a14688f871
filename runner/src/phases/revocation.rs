//! A signer's revocation of a run's approvals.
//!
//! The signer stores it and then looks for the claim; the runner stores its claim and then looks for the revocation. S3 is strongly
//! consistent, so at least one of them sees the other.

use plangate_bundle::REVOCABLE_MARKER;
use plangate_records::failure::FailureReason;
use plangate_records::protocol::keys::revocation_key;
use plangate_signed_approvals::{APPROVALS_LIMIT, Approvers};

use crate::cloud::Place;
use crate::error::{Result, RunnerError};
use crate::phase_context::PhaseContext;
use crate::plan_file;

/// Adds [`REVOCABLE_MARKER`] to a plan file.
pub(super) fn mark(plan: Vec<u8>) -> Result<Vec<u8>> {
    plan_file::with_member(plan, REVOCABLE_MARKER, &[])
        .map_err(|_| RunnerError::gate("cannot mark the plan file as revocable"))
}

/// Checks that the run has no revocation. Any object counts, because an invalid one would keep a valid one from being stored.
///
/// # Errors
/// `approval-revoked`, or `apply-not-started` if that cannot be ruled out.
pub(super) fn check(context: &PhaseContext<'_>, approvers: &Approvers) -> Result<()> {
    let order = context.order;
    let key = revocation_key(&order.workspace, &order.run);
    let place = Place { bucket: &context.config.exchange_bucket, key: &key };

    // Only a list tells a missing object from a forbidden one.
    let listed = context.cloud.list(place).map_err(|error| {
        RunnerError::failed(
            FailureReason::ApplyNotStarted,
            format!("cannot check whether the approval was revoked: {error}"),
        )
    })?;
    if listed.iter().all(|object| object.key != key) {
        return Ok(());
    }

    let stored = context.cloud.fetch(place, APPROVALS_LIMIT as u64).ok().flatten();
    let revocation = stored.and_then(|stored| serde_json::from_slice(&stored.bytes).ok());
    let detail = match revocation.and_then(|one| approvers.revoker(&one, &order.workspace, &order.run).ok()) {
        Some(signer) => format!("{} revoked the approval with the key {}", signer.person, signer.key.fingerprint()),
        None => format!("the approval was revoked, but the signature in `{place}` could not be verified"),
    };
    Err(RunnerError::failed(FailureReason::ApprovalRevoked, detail))
}

//! Verifying the runner's receipts, which are untrusted: a receipt counts only if it answers the order of its run and phase.

use plangate_base::digest::Digest;
use plangate_base::types::{Phase, StoredObject};
use plangate_records::failure::FailureReason;
use plangate_records::protocol::identity::is_session_of;
use plangate_records::protocol::receipt::Receipt;
use plangate_records::run::Run;

use crate::ports::objects::log_key;

/// Whether an object has the bucket and key of the log of a phase.
pub(crate) fn is_log_of(run: &Run, phase: Phase, object: &StoredObject) -> bool {
    object.bucket == run.bundle.bucket && object.key == log_key(&run.workspace, &run.id, phase)
}

/// Verifies that `receipt` answers the order with this digest, which the run got for `phase`.
///
/// # Errors
/// The first field that does not match.
pub(crate) fn verify_receipt(
    run: &Run,
    phase: Phase,
    order: Option<Digest>,
    receipt: &Receipt,
) -> Result<(), &'static str> {
    let pinned = run.pinned.as_ref().ok_or("the run was not prepared")?;
    let role = match phase {
        Phase::Plan => &pinned.spec.plan_role,
        Phase::Apply => &pinned.spec.apply_role,
    };
    // The runner rejected its order, possibly without reading it, so the order's fields cannot match. Such a receipt can only fail the run.
    let is_rejection = |reason| matches!(reason, FailureReason::OrderInvalid | FailureReason::OrderKeyRetired);
    let rejected = receipt.failure.as_ref().is_some_and(|failure| is_rejection(failure.reason))
        && receipt.applied.is_none()
        && receipt.planned.is_none();
    let roles = receipt.roles.plan == pinned.spec.plan_role && receipt.roles.apply == pinned.spec.apply_role;
    let estate = match (&pinned.spec.estate, &receipt.estate_caller) {
        (None, caller) => caller.is_none(),
        (Some(estate), Some(caller)) => is_session_of(caller, estate.role(phase)),
        // No engine runs. The runner reaches a state in that account with its own role.
        (Some(_), None) if run.unlocks() => true,
        // The phase failed before the engine had credentials in the target account.
        (Some(_), None) => receipt.planned.is_none() && receipt.applied.is_none(),
    };
    let wrong_identity =
        receipt.failure.as_ref().is_some_and(|failure| failure.reason == FailureReason::IdentityMismatch);
    let checks = [
        (receipt.run == run.id && receipt.workspace == run.workspace, "the runner's receipt is for another run"),
        (receipt.phase == phase, "the runner's receipt is for another phase"),
        (rejected || receipt.kind == run.kind, "the runner's receipt is for another kind of run"),
        (
            rejected || receipt.fence == run.fence,
            "the runner's receipt has a different fencing token (`fence`) than the run",
        ),
        (rejected || Some(receipt.order) == order, "the runner's receipt is for another work order"),
        (rejected || roles, "the runner's receipt lists other IAM roles than the workspace's settings"),
        (rejected || receipt.bundle == run.bundle.digest, "the runner's receipt is for another configuration bundle"),
        (
            receipt.failure.is_some() || receipt.engine == pinned.spec.engine,
            "the runner's receipt shows another engine version than the workspace's settings",
        ),
        // A runner under a wrong identity reports that itself.
        (wrong_identity || is_session_of(&receipt.caller, role), "the runner did not run as the workspace's role"),
        (rejected || estate, "OpenTofu/Terraform ran under an unexpected identity in the target account"),
    ];
    checks.iter().find(|(holds, _)| !holds).map_or(Ok(()), |(_, problem)| Err(problem))
}

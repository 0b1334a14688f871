//! The signed approvals of a workspace that requires them. Its own role reads who can sign, so the control plane has no part in this.

use std::collections::BTreeMap;

use plangate_records::failure::FailureReason;
use plangate_records::protocol::keys::{approvals_key, approvers_parameter, receipt_keys_parameter};
use plangate_records::protocol::order::ApprovedPlan;
use plangate_signed_approvals::{APPROVALS_LIMIT, Approvers, Expected, SignedApproval};

use crate::cloud::Place;
use crate::error::{Result, RunnerError};
use crate::phase_context::PhaseContext;
use crate::phases::revocation;

/// How many parameters are read at once: as many as one request can name.
const AT_ONCE: usize = 10;

/// Reads the list of approvers. Without one that requires signatures, the workspace needs no signed approvals. The same request reads which keys sign receipts.
///
/// # Errors
/// `approvers-invalid`: a version does not count, or the list cannot be read.
pub(crate) fn read(context: &mut PhaseContext<'_>) -> Result<Option<Approvers>> {
    let workspace = &context.order.workspace;
    // Versions begin with 1, so the keys of receipts take the place of version 0.
    let name = |version| match version {
        0 => receipt_keys_parameter(workspace),
        _ => approvers_parameter(workspace, version),
    };
    let mut versions = BTreeMap::new();
    for first in (0..).step_by(AT_ONCE) {
        let names: Vec<String> = (first..).take(AT_ONCE).map(name).collect();
        let found = context.cloud.parameters(&names).map_err(|error| error.because(FailureReason::ApproversInvalid))?;
        let texts =
            (first..).zip(&names).filter_map(|(version, name)| Some((version, found.get(name)?.expose().to_owned())));
        versions.extend(texts);
        if names.last().is_none_or(|last| !found.contains_key(last)) {
            break;
        }
    }
    context.evidence.receipt_keys = Some(versions.remove(&0));
    let list = Approvers::of(workspace, &versions);
    let list = list.map_err(|error| RunnerError::failed(FailureReason::ApproversInvalid, error))?;
    Ok(list.filter(|approvers| approvers.required() > 0))
}

/// Checks that enough approvers have signed exactly this plan, whatever the order says about its approval. Returns the list, if the workspace
/// requires that.
///
/// # Errors
/// `approval-not-signed`, or as [`read`] and [`revocation::check`].
pub(crate) fn check_signed(context: &mut PhaseContext<'_>, approved: &ApprovedPlan) -> Result<Option<Approvers>> {
    let order = context.order;
    let Some(approvers) = read(context)? else { return Ok(None) };
    // The check after the claim decides. This one keeps the providers of a revoked run from starting with the apply role.
    revocation::check(context, &approvers)?;

    let unsigned = |detail: String| RunnerError::failed(FailureReason::ApprovalNotSigned, detail);
    let key = approvals_key(&order.workspace, &order.run);
    let place = Place { bucket: &context.config.exchange_bucket, key: &key };
    // The role may not list objects, so a missing object looks like one that it may not read.
    let stored = context.cloud.fetch(place, APPROVALS_LIMIT as u64);
    let stored = stored.map_err(|error| match error {
        RunnerError::Failed { detail, .. } => {
            unsigned(format!("nobody has signed an approval of this run, or the runner is not allowed to read the signed approvals: {detail}"))
        }
        other => other.because(FailureReason::ApprovalNotSigned),
    })?;
    let stored = stored.ok_or_else(|| unsigned(format!("the signed approvals `{place}` do not exist")))?;
    let approvals = SignedApproval::parse_list(&stored.bytes).map_err(|error| unsigned(error.to_string()))?;
    let expected = Expected {
        workspace: &order.workspace,
        run: &order.run,
        bundle: &order.bundle.digest,
        artifact: &approved.artifact.digest,
        projection: &approved.projection,
    };
    let signers =
        approvers.enough(&approvals, &expected, (context.clock)()).map_err(|error| unsigned(error.to_string()))?;
    for signer in signers {
        context.log.text(&format!("plangate: approved by {} with the key {}", signer.person(), signer.fingerprint()));
    }
    Ok(Some(approvers))
}

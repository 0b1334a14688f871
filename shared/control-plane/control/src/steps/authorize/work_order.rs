//! Writes and signs the work order of an apply.

use plangate_base::digest::Digest;
use plangate_base::time::Timestamp;
use plangate_base::types::Phase;
use plangate_policy::Policy;
use plangate_records::protocol::approvers::SignedApproval;
use plangate_records::protocol::order::{ApprovedPlan, Signatures};
use plangate_records::run::{Choice, Run};

use crate::error::Error;
use crate::ports::objects::{Objects, approvals_key, put_same, resumption_key, signatures_key};
use crate::ports::signer::Signer;
use crate::runs::orders::TaskParameters;
use crate::runs::{orders, task_ahead};
use crate::table::rows::write;

/// What the runner gets, besides the signature of the order.
pub(super) struct ApplyFiles {
    /// The bytes of the order.
    pub(super) order: Vec<u8>,
    /// The signed approvals, if the run needs some.
    pub(super) approvals: Option<Vec<SignedApproval>>,
}

pub(super) fn invalid(error: &str) -> Error {
    Error::RecordInvalid { what: "an approved run", error: error.to_owned() }
}

/// The digests of the plan and the projection, if the recorded decision approves that projection.
pub(super) fn approved_digests(run: &Run) -> Result<(Digest, Digest), Error> {
    let plan = run.plan.as_ref().ok_or_else(|| invalid("it has no plan"))?;
    let projection = run.projection.as_ref().ok_or_else(|| invalid("it has no redacted plan"))?.object.digest;
    let decision = run.decision.as_ref().ok_or_else(|| invalid("it has no decision"))?;
    if decision.choice != Choice::Approve || decision.projection != projection {
        return Err(invalid("its decision does not approve its redacted plan"));
    }
    Ok((plan.artifact.digest, projection))
}

pub(super) async fn apply_order(
    objects: &dyn Objects,
    policy: &Policy,
    run: &Run,
    ordered_at: Timestamp,
) -> Result<Vec<u8>, Error> {
    let (_, projection) = approved_digests(run)?;
    let pinned = run.pinned.as_ref().ok_or_else(|| invalid("it was not prepared"))?;
    let plan = run.plan.as_ref().ok_or_else(|| invalid("it has no plan"))?;
    let mut order = orders::unapproved(objects, run, pinned, Phase::Apply, ordered_at, plan.expires_at).await?;
    let live = plan.reads.iter().filter(|read| read.live);
    order.approved = Some(ApprovedPlan {
        artifact: plan.artifact.clone(),
        projection,
        withhold: policy.withhold.clone(),
        public_values: policy.public_values.clone(),
        lock_file: plan.lock_file.clone(),
        state: plan.state.clone(),
        live_outputs: live.map(|read| (read.workspace.clone(), read.outputs.digest)).collect(),
    });
    orders::bytes(&order)
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Signing {
    First,
    /// The order may have been signed before. An existing signature is kept.
    Repeated,
}

/// Writes the signed approvals, the apply order, its signature and any resumption.
pub(super) async fn put_signed(
    objects: &dyn Objects,
    signer: &dyn Signer,
    run: &Run,
    files: &ApplyFiles,
    signing: Signing,
) -> Result<TaskParameters, Error> {
    let invalid = |error: &str| Error::RecordInvalid { what: "a work order for an apply", error: error.to_owned() };
    let apply = run.apply.as_ref().ok_or_else(|| invalid("the run has no work order for its apply"))?;
    if let Some(approvals) = &files.approvals {
        let bytes = write("signed approvals", approvals)?.into_bytes();
        if !put_same(objects, &approvals_key(&run.workspace, &run.id), &bytes).await? {
            return Err(invalid("the bucket has other signed approvals for the run"));
        }
    }
    orders::put(objects, run, Phase::Apply, &apply.order, &files.order).await?;
    let key = signatures_key(&run.workspace, &run.id);
    if signing == Signing::First || objects.head(&key).await?.is_none() {
        let signatures = Signatures { signatures: vec![signer.sign(&apply.order).await?] };
        // Two calls at once sign the same bytes, so either signature is valid.
        objects.put_new(&key, write("signatures", &signatures)?.into_bytes()).await?;
    }
    if run.recalls.is_some() {
        objects.put_new(&resumption_key(&run.workspace, &run.id, run.claim_number()), b"{}".to_vec()).await?;
    }
    task_ahead::hand_over(objects, run).await?;
    let pinned = run.pinned.as_ref().ok_or_else(|| invalid("the run was not prepared"))?;
    Ok(TaskParameters::of(run, &pinned.spec, Phase::Apply))
}

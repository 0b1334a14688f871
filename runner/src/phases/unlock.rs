//! Both phases of a run that removes the lock of the state. They read no bundle and no secret, and start no program.
//!
//! The artifact is a copy of the lock object, and the projection has its id. So an approval and its signature cover exactly one lock.

use std::collections::BTreeMap;

use plangate_base::digest::Digest;
use plangate_base::types::{LockFile, PlanExit};
use plangate_plan::document::{ORIGIN_SECTION, PlanOrigin};
use plangate_records::failure::FailureReason;
use plangate_records::protocol::keys::{artifact_key, document_key};
use plangate_records::protocol::order::WorkOrder;
use plangate_records::protocol::receipt::Planned;
use plangate_records::state::StateIdentity;
use plangate_signed_approvals::Approvers;

use crate::cloud::{Place, Protection, store};
use crate::error::{Result, RunnerError};
use crate::phase_context::PhaseContext;
use crate::phases::apply::{Outcome, check_projection, check_state, with_unchanged_state};
use crate::phases::{approvers, claim, revocation};
use crate::state::locks::{self, HeldLock};
use crate::{order, state};

/// The version of the plan document's format.
const PLAN_FORMAT: &str = "1.2";

/// Stores a copy of the lock `id`, and a plan document without resources.
///
/// # Errors
/// `state-lock-changed` if the state does not have this lock.
pub(crate) fn plan(context: &mut PhaseContext<'_>, id: &str) -> Result<Planned> {
    let order = context.order;
    let approvers = approvers::read(context)?;
    let locks = find_locks(context, id)?;
    context.evidence.orphan = locks.first().map(HeldLock::describe);
    let lock = copy_of(&locks);
    let state = state::identity(context.cloud, order, context.config.limits.document_bytes)?;

    let artifact_key = artifact_key(&order.run);
    let artifact_place = Place { bucket: &order.sealed.bucket, key: &artifact_key };
    let artifact = store(context.cloud, artifact_place, &lock, Protection::Key(&order.sealed.key_arn))?;
    let document_key = document_key(&order.workspace, &order.run);
    let document_place = Place { bucket: &context.config.exchange_bucket, key: &document_key };
    let document =
        store(context.cloud, document_place, &document(order), Protection::Key(&context.config.document_key))?;
    context.log.text(&format!("plangate: planned to remove the lock {id} from the state"));
    Ok(Planned {
        exit_code: PlanExit::Changes,
        artifact,
        document,
        plan_format: PLAN_FORMAT.to_owned(),
        lock_file: LockFile::None,
        state,
        approvers: approvers.as_ref().map(Approvers::summary),
        reads: Vec::new(),
        baselines: Vec::new(),
        live_outputs: BTreeMap::new(),
        refresh_skipped: false,
        state_resources: None,
        token: None,
        unsaved: None,
    })
}

/// Removes the lock `id`, if it is still the object that was approved.
pub(crate) fn apply(context: &mut PhaseContext<'_>, id: &str, order_digest: Digest) -> Outcome {
    let claimed = match check_and_claim(context, id) {
        Ok(claimed) => claimed,
        Err(error) => return Outcome { applied: None, failure: Some(error) },
    };
    if let Some(Err(error)) = claimed.signers.map(|signers| revocation::check(context, &signers)) {
        return with_unchanged_state(context, order_digest, claimed.state, Some(error));
    }
    let remove = |all_removed: bool, lock: &HeldLock| Ok(all_removed && lock.remove(context.cloud, context.order)?);
    let failure = match claimed.locks.iter().try_fold(true, remove) {
        Ok(true) => None,
        Ok(false) => {
            Some(changed(format!("the state lock {id} was replaced or released just before plangate could remove it")))
        }
        Err(error) => Some(error),
    };
    if failure.is_none() {
        context.log.text(&format!("plangate: removed the lock {id} from the state"));
    }
    with_unchanged_state(context, order_digest, claimed.state, failure)
}

/// A removal that has passed all checks.
struct Claimed {
    locks: Vec<HeldLock>,
    state: StateIdentity,
    signers: Option<Approvers>,
}

fn check_and_claim(context: &mut PhaseContext<'_>, id: &str) -> Result<Claimed> {
    let order = context.order;
    let Some(approved) = &order.approved else {
        return Err(RunnerError::failed(
            FailureReason::OrderInvalid,
            "the work order for the apply does not specify an approved plan",
        ));
    };
    let signers = approvers::check_signed(context, approved)?;
    check_projection(&document(order), approved)?;
    let locks = find_locks(context, id)?;
    if Digest::of(&copy_of(&locks)) != approved.artifact.digest {
        return Err(changed(format!("the state lock {id} has been rewritten since it was shown for approval")));
    }
    // A state that has changed under this lock shows that its holder is running.
    let (state, _) = check_state(context, approved)?;
    order::check_expiry(order, (context.clock)())?;
    context.check_stop()?;
    claim::take(context)?;
    Ok(Claimed { locks, state, signers })
}

/// The locks with this id. A run with a lock file and a table holds both under one id.
fn find_locks(context: &PhaseContext<'_>, id: &str) -> Result<Vec<HeldLock>> {
    let (found, others): (Vec<_>, Vec<_>) =
        locks::held(context.cloud, context.order)?.into_iter().partition(|lock| lock.describe().id == id);
    if !found.is_empty() {
        return Ok(found);
    }
    Err(changed(match others.first().map(HeldLock::describe) {
        Some(other) => format!(
            "the state has had the lock `{}` since {}, but this run was to remove the lock {id}",
            other.id, other.created
        ),
        None => "the state is not locked".to_owned(),
    }))
}

/// What the run stores in place of a plan file.
fn copy_of(locks: &[HeldLock]) -> Vec<u8> {
    locks.iter().flat_map(|lock| lock.bytes.iter().copied()).collect()
}

fn changed(detail: String) -> RunnerError {
    RunnerError::failed(FailureReason::StateLockChanged, detail)
}

/// The plan document, which has only the options and the backend of the order.
fn document(order: &WorkOrder) -> Vec<u8> {
    let origin = PlanOrigin {
        options: order.options.clone(),
        variables: order.shown_backend(None).into_iter().collect(),
        copies: Vec::new(),
    };
    let document = serde_json::json!({ "format_version": PLAN_FORMAT, ORIGIN_SECTION: origin, "resource_changes": [] });
    document.to_string().into_bytes()
}

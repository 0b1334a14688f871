//! What a state in the team's own backend needs besides a sealed one: others hold its locks, write it, and choose its key.

use std::collections::BTreeMap;

use plangate_base::digest::Digest;
use plangate_base::ids::WorkspaceId;
use plangate_records::failure::FailureReason;
use plangate_records::protocol::keys::state_owner_key;
use plangate_records::protocol::order::{ApprovedPlan, WorkOrder};

use crate::cloud::{LockItem, Place, overwrite};
use crate::engine::Ended;
use crate::engine::output::Refusal;
use crate::error::{Result, RunnerError};
use crate::folder::Folder;
use crate::phase_context::PhaseContext;
use crate::phases::claim;
use crate::plan_file;
use crate::state::fetch_foreign;
use crate::state::locks::{self, HeldLock};

/// The name of the backend and the live outputs in a plan file.
const MEMBER: &str = "plangate/backend.json";

/// The plan file with the backend and the `live_outputs` that it was made with. Signed approvals cover the plan file.
pub(super) fn added_to(
    plan: Vec<u8>,
    order: &WorkOrder,
    live_outputs: &BTreeMap<WorkspaceId, Digest>,
) -> Result<Vec<u8>> {
    match content(order, live_outputs) {
        Some(bytes) => plan_file::with_member(plan, MEMBER, &bytes).map_err(damaged),
        None => Ok(plan),
    }
}

/// Checks that the order has the backend of its plan. The engine uses that of the plan file, while the runner checks the order's.
pub(super) fn check_plan_file(plan: &[u8], context: &PhaseContext<'_>, approved: &ApprovedPlan) -> Result<()> {
    let planned = plan_file::member(plan, MEMBER, context.config.limits.document_bytes).map_err(damaged)?;
    if planned == content(context.order, &approved.live_outputs) {
        return Ok(());
    }
    let detail = "the plan file was made with another backend or other outputs than the approved plan shows";
    Err(RunnerError::failed(FailureReason::ProjectionMismatch, detail))
}

fn content(order: &WorkOrder, live_outputs: &BTreeMap<WorkspaceId, Digest>) -> Option<Vec<u8>> {
    let backend = order.backend.as_ref()?;
    Some(serde_json::json!({ "backend": backend, "live_outputs": live_outputs }).to_string().into_bytes())
}

fn damaged<E>(_: E) -> RunnerError {
    RunnerError::gate(format!("cannot read or write `{MEMBER}` inside the plan file"))
}

/// Fails where the engine could not plan without a state, and would not say that it is missing. In all other cases, the control
/// plane decides whether the workspace may start empty.
pub(super) fn check_missing_state(context: &PhaseContext<'_>) -> Result<()> {
    let order = context.order;
    let Some(backend) = &order.backend else { return Ok(()) };
    let place = Place { bucket: &backend.bucket, key: &backend.key };
    let can_start_empty = order.engine_workspace.is_none() && backend.dynamodb_table.is_none();
    if can_start_empty || fetch_foreign(context.cloud, place, context.config.limits.document_bytes)?.is_some() {
        return Ok(());
    }

    let missing = |more: String| {
        let detail = format!("there is no state at `{}`. {more}", order.state.url());
        Err(RunnerError::failed(FailureReason::StateMissing, detail))
    };
    let id = format!("{}-md5", order.state.lock_item());
    if let Some(table) = &backend.dynamodb_table
        && context.cloud.lock_item(LockItem { table, region: &backend.region, id: &id })?.is_some()
    {
        return missing(format!("The lock table still has its checksum. To start empty, first delete the item `{id}`"));
    }
    match &order.engine_workspace {
        Some(name) => missing(format!("Only `tofu workspace new {name}` can start this workspace empty")),
        None => Ok(()),
    }
}

/// Reads the locks as the apply will, so that one which it cannot use shows before anybody approves. A plan takes no lock, and so
/// does not wait for its holder.
pub(super) fn check_locks_are_readable(context: &PhaseContext<'_>) -> Result<()> {
    if context.order.backend.is_none() {
        return Ok(());
    }
    let Err(error @ RunnerError::Failed { .. }) = locks::held(context.cloud, context.order) else { return Ok(()) };

    let detail = format!(
        "the workspace's role cannot read the state's lock, which every apply needs ({}); run `plangate-install`, and add the statements \
         that it prints",
        error.for_receipt().detail
    );
    Err(RunnerError::failed(FailureReason::InitFailed, detail).with_denials(error.denials()))
}

/// Ends the task without the claim if the team's run holds the state. The run then waits, and can still be stopped.
pub(super) fn give_way_to_lock(context: &PhaseContext<'_>) -> Result<()> {
    if context.order.backend.is_none() {
        return Ok(());
    }
    let Some(lock) = locks::held(context.cloud, context.order)?.first().map(HeldLock::describe) else { return Ok(()) };

    let detail = format!("nothing was applied, because the state is locked: {}", lock.holder());
    claim::leave_for(context, lock)?;
    Err(RunnerError::failed(FailureReason::ApplyNotStarted, detail))
}

/// Why the engine has written nothing, if the team's run got the lock between the runner's checks and the engine's. The state in the
/// bucket is then that run's, and must not be recorded as this apply's.
pub(super) fn lost_race(order: &WorkOrder, ended: &Ended) -> Option<RunnerError> {
    order.backend.as_ref()?;
    Some(match ended.refusal? {
        Refusal::Locked => {
            RunnerError::failed(FailureReason::ApplyNotStarted, "nothing was applied, because the state is locked")
                .caused_by(ended.cause())
        }
        Refusal::StalePlan => {
            RunnerError::failed(FailureReason::StateIdentityMismatch, "the state has changed since the plan")
        }
    })
}

/// Tells the plans of other workspaces whose state this is. It comes before the apply, which can put secrets into the state that
/// only this workspace knows to be secret.
pub(super) fn name_owner(context: &PhaseContext<'_>, folder: &Folder) -> Result<()> {
    let Some(backend) = &context.order.backend else { return Ok(()) };
    let key = state_owner_key(&backend.bucket, &backend.key);
    let place = Place { bucket: &context.config.exchange_bucket, key: &key };
    overwrite(context.cloud, place, context.order.workspace.as_str().as_bytes(), &folder.scratch())
        .map_err(|error| error.because(FailureReason::ApplyNotStarted))
}

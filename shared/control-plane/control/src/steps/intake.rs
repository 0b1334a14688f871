//! Step `intake`: verifies the plan's receipt against the order and records the plan (`R5`, `R8`, `R12`, `R13`).

use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_base::time::Timestamp;
use plangate_base::types::Phase;
use plangate_records::audit::EventKind;
use plangate_records::failure::FailureReason;
use plangate_records::protocol::receipt::{
    PhaseFailure, Planned, RECEIPT_LIMIT, Receipt, ShortLivedToken, UnsavedStateCheck,
};
use plangate_records::run::lifecycle::Status;
use plangate_records::run::on_merge::MAX_LOCKED_SECONDS;
use plangate_records::run::{Actor, FailedPlan, PlanRecord, Run, failure};
use plangate_records::settings::workspace::WorkspaceSpec;
use plangate_records::state::StateIdentity;
use plangate_signed_approvals::Approvers;

use crate::context::StepContext;
use crate::error::Error;
use crate::ports::objects::{Object, artifact_key, document_key, receipt_key};
use crate::runs::receipts::{is_log_of, verify_receipt};
use crate::runs::terminate::{Termination, terminate};
use crate::steps::apply_warnings;
use crate::table::keys::{lock_key, state_tracker_key};
use crate::table::prefetch::PrefetchedStore;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::ChainRow;
use crate::workspaces::outputs;
use crate::workspaces::state_tracker::{ComparedState, PlanEnd, compare_state};

/// Records the plan of a run from its receipt, or ends the run if the plan failed. The plan expires as the workspace says, and
/// after `longest_expiry` seconds at the latest (`R13`): the workspace may be older than that limit. A token in the plan can end earlier.
///
/// # Errors
/// `Ended` if the plan failed, `NoReceipt` if its task has left no receipt, or AWS does not answer.
pub async fn intake(context: &StepContext<'_>, run: &RunId, longest_expiry: u32) -> Result<(), Error> {
    let failed = commit(context.store, run.as_str(), async || attempt(context, run, longest_expiry).await).await?;
    if failed { Err(Error::Ended { status: Status::Failed }) } else { Ok(()) }
}

/// The answer is whether the run has failed.
async fn attempt(context: &StepContext<'_>, run: &RunId, longest_expiry: u32) -> Result<Attempt<bool>, Error> {
    let StepContext { store, objects, now, .. } = *context;
    let actor = Actor::gate("intake");
    let (store, mut row) = PrefetchedStore::load_run(store, run).await?;
    match row.run.status {
        // The run was canceled. `conclude` ends it once its task has stopped.
        Status::Planning if row.run.cancel.is_some() => return Err(Error::not_ready(row.run.status)),
        // Its receipt was taken before the merge. Taking it again would prolong the plan's life.
        Status::Planning if row.run.has_merged_plan() => return Err(Error::not_ready(row.run.status)),
        Status::Planning => {}
        Status::Evaluating => return Ok(Attempt::Done(false)),
        status => return Err(Error::not_ready(status)),
    }
    let key = receipt_key(&row.run.workspace, run, Phase::Plan);
    // `conclude` ends the run, once its task has stopped.
    let receipt = objects.get(&key, None, RECEIPT_LIMIT as u64).await?.ok_or(Error::NoReceipt)?;
    store.prefetch(&[state_tracker_key(&row.run.workspace), lock_key(&row.run.workspace)]).await?;
    let ReceivedPlan { mut plan, token, unsaved } = match plan_of(&row.run, &receipt, longest_expiry, now) {
        Ok(plan) => plan,
        Err(failure) => {
            let (failed_plan, state) = evidence(&row.run, &receipt).unzip();
            row.run.failed_plan = failed_plan.map(Box::new);
            let mut compared = match state.flatten() {
                Some(state) => compare_state(&store, &mut row.run, state, PlanEnd::Failed(failure.cause), now).await?,
                None => ComparedState::default(),
            };
            let termination = failed_with(compared.failure.take().unwrap_or(failure), compared, &actor);
            return Ok(terminate(&store, row, termination, context).await?.map(|_| true));
        }
    };
    outputs::mark_changed(&store, &row.run.workspace, &mut plan.reads).await?;
    row.run.plan = Some(plan.clone());
    if let Some(token) = token {
        apply_warnings::add_token(&mut row.run, &token);
    }
    let end = PlanEnd::Planned(unsaved);
    let mut compared = compare_state(&store, &mut row.run, plan.state.clone(), end, now).await?;
    let event = EventKind::PlanReceived { plan: Box::new(plan) };
    if let Some(failure) = compared.failure.take() {
        let termination = Termination { events: vec![event], ..failed_with(failure, compared, &actor) };
        return Ok(terminate(&store, row, termination, context).await?.map(|_| true));
    }

    row.run.step(Status::Evaluating, now)?;
    let mut writes = row.put_with_event(&store, now, &actor, event).await?;
    writes.extend(compared.write);
    if let Some(event) = compared.event {
        let mut ledger = ChainRow::of_workspace(&store, &row.run.workspace).await?;
        ledger.append(now, &actor, event)?;
        writes.extend(ledger.writes()?);
    }
    Ok(Attempt::Write(writes, false))
}

/// The end of a failed run, with what its state has shown.
fn failed_with(failure: PhaseFailure, compared: ComparedState, actor: &Actor) -> Termination {
    let writes = compared.write.into_iter().collect();
    Termination { writes, ledger_event: compared.event.map(Box::new), ..Termination::failed(failure, actor.clone()) }
}

struct ReceivedPlan {
    plan: PlanRecord,
    /// The first token of the plan to expire.
    token: Option<ShortLivedToken>,
    unsaved: Option<UnsavedStateCheck>,
}

/// The plan that the receipt describes, or why the plan failed.
fn plan_of(run: &Run, object: &Object, longest_expiry: u32, now: Timestamp) -> Result<ReceivedPlan, PhaseFailure> {
    let receipt = Receipt::parse_untrusted(&object.bytes)
        .map_err(|error| failure(FailureReason::ReceiptInvalid, error.to_string()))?;
    let (receipt, planned) = verify_plan(run, receipt)?;
    let spec = run.pinned.as_ref().map(|pinned| &*pinned.spec);
    let mut expiry = spec.map_or(0, |spec| spec.plan_expiry_seconds.min(longest_expiry));
    if run.holds_lock() && spec.is_some_and(WorkspaceSpec::applies_on_merge) {
        expiry = expiry.min(MAX_LOCKED_SECONDS);
    }
    let mut expires_at = now.plus_seconds(expiry);
    let mut expires_with = None;
    if let Some(token) = planned.token.as_ref().filter(|token| token.expires_at < expires_at) {
        expires_at = token.expires_at.max(now);
        expires_with = Some(ShortLivedToken::new(&token.data_source, expires_at).data_source);
    }
    let not_offered = || {
        failure(
            FailureReason::ReceiptInvalid,
            "the plan read outputs of another workspace that its work order does not list",
        )
    };
    let reads = outputs::recorded(run, &planned).ok_or_else(not_offered)?;
    let plan = PlanRecord {
        receipt: Digest::of(&object.bytes),
        caller: receipt.caller,
        estate_caller: receipt.estate_caller,
        engine: receipt.engine,
        lock_file: planned.lock_file,
        exit_code: planned.exit_code,
        artifact: planned.artifact,
        document: planned.document,
        plan_format: planned.plan_format,
        state: planned.state,
        state_lock: receipt.state_lock,
        isolation: receipt.isolation,
        log: receipt.log.filter(|log| is_log_of(run, Phase::Plan, log)),
        approvers: planned.approvers,
        reads,
        received_at: now,
        expires_at,
        expires_with,
        refresh_skipped: planned.refresh_skipped,
        state_resources: planned.state_resources,
    };
    Ok(ReceivedPlan { plan, token: planned.token, unsaved: planned.unsaved })
}

/// What a valid receipt tells of a plan that failed (`R5`), and the state that it has found.
fn evidence(run: &Run, object: &Object) -> Option<(FailedPlan, Option<StateIdentity>)> {
    let receipt = Receipt::parse_untrusted(&object.bytes).ok()?;
    verify_receipt(run, Phase::Plan, run.plan_order, &receipt).ok()?;
    receipt.failure?;
    let failed = FailedPlan {
        receipt: Digest::of(&object.bytes),
        caller: receipt.caller,
        estate_caller: receipt.estate_caller,
        lock_file: receipt.lock_file,
        log: receipt.log.filter(|log| is_log_of(run, Phase::Plan, log)),
    };
    Some((failed, receipt.state))
}

/// Verifies that a receipt answers this run's order and that the plan succeeded.
fn verify_plan(run: &Run, receipt: Receipt) -> Result<(Receipt, Planned), PhaseFailure> {
    let invalid = |problem: &str| failure(FailureReason::ReceiptInvalid, problem);
    verify_receipt(run, Phase::Plan, run.plan_order, &receipt).map_err(invalid)?;
    if let Some(failure) = receipt.failure {
        return Err(failure);
    }
    let planned =
        receipt.planned.clone().ok_or_else(|| invalid("the runner's receipt reports neither a plan nor a failure"))?;
    let sealed = run.pinned.as_ref().map(|pinned| pinned.spec.sealed_bucket.as_str());
    if Some(planned.artifact.bucket.as_str()) != sealed || planned.artifact.key != artifact_key(&run.id) {
        return Err(invalid("the plan file is not at the expected S3 bucket and key"));
    }
    if planned.document.bucket != run.bundle.bucket || planned.document.key != document_key(&run.workspace, &run.id) {
        return Err(invalid("the plan JSON is not at the expected S3 bucket and key"));
    }
    if let Some(Err(error)) = planned.approvers.as_ref().map(Approvers::of_summary) {
        return Err(invalid(&error.to_string()));
    }
    Ok((receipt, planned))
}

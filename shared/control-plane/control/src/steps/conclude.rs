//! Step `conclude`: ends a run whose execution has nothing more to do or has failed. The result comes from the run's record and
//! the exchange bucket, never from the input of the state machine. The sweeper calls it for runs without an execution.

use plangate_base::ids::RunId;
use plangate_base::time::Timestamp;
use plangate_base::types::Phase;
use plangate_records::audit::EventKind;
use plangate_records::failure::{FailureCause, FailureReason};
use plangate_records::protocol::receipt::{
    Applied, ApplyResult, ClaimHolder, OrphanedLock, PhaseFailure, RECEIPT_LIMIT, Receipt,
};
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Actor, Run, failure};

use crate::approvals::candidates::shortage;
use crate::context::StepContext;
use crate::error::Error;
use crate::ports::objects::{Objects, receipt_key, result_key};
use crate::ports::tasks::{TaskState, Tasks};
use crate::runs::receipts::{is_log_of, verify_receipt};
use crate::runs::terminate::{TerminatedRun, Termination, terminate};
use crate::runs::{claims, task_ahead};
use crate::table::prefetch::PrefetchedStore;
use crate::table::retry::{Attempt, commit};
use crate::waiting::earlier_runs::wake_later;
use crate::waiting::queue::wake_holder;

/// Ends a run, and resumes the run that holds the workspace's lock then. `caught` is the name of the error that the state
/// machine caught, `function` the name of the calling function.
///
/// # Errors
/// `StillRunning` while a task of the run has not stopped, because the lock must not be granted before. Otherwise AWS does not
/// answer.
pub async fn conclude(
    context: &StepContext<'_>,
    tasks: &dyn Tasks,
    run: &RunId,
    caught: Option<&str>,
    function: &str,
) -> Result<Run, Error> {
    end(context, tasks, run, &Call { caught, actor: Actor::gate(function), ended_claim: None }).await
}

/// As [`conclude`], for an execution whose task for the claim with this `number` has ended.
///
/// # Errors
/// Also `Recalled` if the run does not end, because that task had no claim. The execution then goes back to `authorize`.
pub async fn conclude_apply(
    context: &StepContext<'_>,
    tasks: &dyn Tasks,
    run: &RunId,
    number: u32,
) -> Result<Run, Error> {
    end(context, tasks, run, &Call { caught: None, actor: Actor::gate("conclude"), ended_claim: Some(number) }).await
}

/// Who asks for the end of a run, and why.
struct Call<'a> {
    caught: Option<&'a str>,
    actor: Actor,
    /// Present if an execution is there to start a recalled apply again.
    ended_claim: Option<u32>,
}

/// What follows the task of an apply.
enum AfterTask {
    Ends(Box<Termination>),
    /// With the state lock that the task has found, if that is the reason.
    Recalled(Option<OrphanedLock>),
}

async fn end(context: &StepContext<'_>, tasks: &dyn Tasks, run: &RunId, call: &Call<'_>) -> Result<Run, Error> {
    let StepContext { store, objects, workflow, now, .. } = *context;
    let Call { caught, ref actor, ended_claim } = *call;
    let ended = commit(store, run.as_str(), async || {
        let (store, mut row) = PrefetchedStore::load_run(store, run).await?;
        let termination = match row.run.status {
            // The process that ended the run may have crashed before it resumed the next one.
            status if status.is_terminal() => {
                return Ok(Attempt::Done(Some(TerminatedRun { run: row.run, lock_granted: true })));
            }
            // A repeated or late call must not touch the next start of the apply.
            _ if ended_claim.is_some_and(|number| number < row.run.claim_number()) => return Ok(Attempt::Done(None)),
            Status::Applying => match apply_result(objects, tasks, &mut row.run, call, now).await? {
                AfterTask::Ends(termination) => *termination,
                AfterTask::Recalled(lock) => {
                    return Ok(Attempt::Write(claims::recall_writes(&store, row, lock, actor, now).await?, None));
                }
            },
            Status::Planning => {
                if tasks.stop(run, Phase::Plan).await? == TaskState::Stopping {
                    return Err(Error::StillRunning);
                }
                failed_plan(tasks, &row.run, caught, actor).await
            }
            Status::AwaitingApproval if row.run.plan_expired(now) => Termination::expired(&row.run, actor.clone()),
            Status::Approved if row.run.plan_expired(now) => {
                let failure = failure(FailureReason::PlanExpired, "the plan expired after it was approved");
                Termination::failed(failure, actor.clone())
            }
            status => match &row.run.cancel {
                Some(cancel) => Termination::canceled(cancel),
                None if caught == Some(Error::NoApprover.name()) => {
                    Termination::failed(shortage(&row.run), actor.clone())
                }
                None => Termination::failed(failed_execution(status, caught), actor.clone()),
            },
        };
        Ok(terminate(&store, row, termination, context).await?.map(Some))
    })
    .await?;

    let ended = ended.ok_or(Error::Recalled)?;
    if ended.lock_granted {
        wake_holder(store, workflow, &ended.run.workspace).await?;
    }
    wake_later(store, workflow, &ended.run).await?;
    Ok(ended.run)
}

/// Why a run failed while no task was running.
fn failed_execution(status: Status, caught: Option<&str>) -> PhaseFailure {
    match caught {
        Some(name) => {
            failure(FailureReason::GateError, format!("a workflow step failed while the run was `{status}`: {name}"))
        }
        None => failure(
            FailureReason::ExecutionAborted,
            format!("the run's Step Functions execution ended while the run was `{status}`"),
        ),
    }
}

/// Why ECS refused or stopped the task of a phase, if it did.
async fn reason_of_ecs(tasks: &dyn Tasks, run: &Run, phase: Phase) -> Option<String> {
    let Some(refusal) = &run.waits_for_capacity else {
        return Some(format!("ECS could not run the {phase} task: {}", tasks.stop_reason(&run.id, phase).await?));
    };
    let advice = if refusal.contains("unable to assume") { " (`plangate-install` creates missing roles)" } else { "" };
    Some(format!("ECS refused the {phase} task{advice}: {refusal}"))
}

/// How a run ends whose plan was never recorded. Its task has stopped.
async fn failed_plan(tasks: &dyn Tasks, run: &Run, caught: Option<&str>, actor: &Actor) -> Termination {
    if let Some(cancel) = &run.cancel {
        return Termination::canceled(cancel);
    }
    if caught.is_some_and(|name| name != "States.Timeout")
        && let Some(detail) = reason_of_ecs(tasks, run, Phase::Plan).await
    {
        return Termination::failed(failure(FailureReason::PlanTaskFailed, detail), actor.clone());
    }
    let task_failed = |detail: &str| failure(FailureReason::PlanTaskFailed, detail);
    let failure = match caught {
        Some("NoReceipt") => task_failed("the plan task exited without reporting a result"),
        Some("States.Timeout") => failure(FailureReason::PlanTimedOut, "the plan task exceeded its time limit"),
        Some(name) => task_failed(&format!("the plan task's result was not recorded: {name}")),
        None => failure(FailureReason::ExecutionAborted, "the run's Step Functions execution ended during the plan"),
    };
    Termination::failed(failure, actor.clone())
}

/// Determines the result of an apply, from what the runner reported or else from the claim. The first process that writes the
/// claim owns it: a runner before it starts the engine, or plangate to prevent that. Time alone proves nothing, and a
/// receipt that reports no apply counts only with a closed claim, because another task of the run may still apply.
async fn apply_result(
    objects: &dyn Objects,
    tasks: &dyn Tasks,
    run: &mut Run,
    call: &Call<'_>,
    now: Timestamp,
) -> Result<AfterTask, Error> {
    let ends = |termination| Ok(AfterTask::Ends(Box::new(termination)));
    if let Some(termination) = reported_result(objects, run, &call.actor).await? {
        return ends(termination);
    }
    task_ahead::close(objects, run).await?;
    let closed = claims::close(objects, run, ClaimHolder::Gate, now).await?;
    let is_recalled =
        call.ended_claim.is_some() && closed.as_ref().is_some_and(|claim| claim.holder == ClaimHolder::Nobody);
    let stopped = if is_recalled {
        // A late call could stop the next task, so this one is left to end by itself.
        tasks.awaited(&run.id, Phase::Apply).await?.is_none_or(|task| task.running.is_empty())
    } else {
        tasks.stop(&run.id, Phase::Apply).await? == TaskState::Stopped
    };
    // A recalled task could still write the receipt that the next one needs.
    if !stopped && (is_recalled || closed.is_none()) {
        return Err(Error::StillRunning);
    }
    let Some(claim) = closed else { return ends(claimed_result(objects, run, &call.actor).await?) };

    let reported = apply_receipt(objects, run).await?.and_then(|receipt| record_receipt(run, receipt));
    if let Some(failure) = reported.filter(|failure| failure.reason != FailureReason::ClaimTaken) {
        return ends(termination_of(run, Some(failure), &call.actor));
    }

    let detail = match claim.state_lock {
        Some(lock) if !is_recalled || run.waits_for_lock_until(&lock, now) <= now => {
            let detail = format!("nothing was applied, because the state is locked: {}", lock.holder());
            let cause = Some(FailureCause::StateLocked);
            let locked = PhaseFailure { cause, ..failure(FailureReason::ApplyNotStarted, detail) };
            return ends(Termination::failed(locked, call.actor.clone()));
        }
        lock if is_recalled => return Ok(AfterTask::Recalled(lock)),
        _ => match reason_of_ecs(tasks, run, Phase::Apply).await {
            Some(reason) => reason,
            None => "the apply task exited before it started OpenTofu/Terraform".to_owned(),
        },
    };
    ends(Termination::failed(failure(FailureReason::ApplyNotStarted, detail), call.actor.clone()))
}

/// How a run ends whose runner may have had the claim. Its task has stopped.
async fn claimed_result(objects: &dyn Objects, run: &mut Run, actor: &Actor) -> Result<Termination, Error> {
    // The runner may have reported a result between the first read and the end of its task.
    if let Some(termination) = reported_result(objects, run, actor).await? {
        return Ok(termination);
    }
    let unknown = match apply_receipt(objects, run).await?.and_then(|receipt| receipt.failure) {
        Some(unknown) if unknown.reason == FailureReason::ApplyOutcomeUnknown => unknown,
        _ => failure(FailureReason::ApplyOutcomeUnknown, "the apply may have started, and no result was recorded"),
    };
    Ok(Termination::failed(unknown, actor.clone()))
}

/// How a run ends if the runner has reported the result of its apply, in the receipt or in the result.
async fn reported_result(objects: &dyn Objects, run: &mut Run, actor: &Actor) -> Result<Option<Termination>, Error> {
    match apply_receipt(objects, run).await? {
        Some(receipt) if receipt.applied.is_some() => {
            let failure = record_receipt(run, receipt);
            Ok(Some(termination_of(run, failure, actor)))
        }
        _ => result_without_receipt(objects, run, actor).await,
    }
}

/// The receipt of a run's apply, if it is valid.
pub(crate) async fn apply_receipt(objects: &dyn Objects, run: &Run) -> Result<Option<Receipt>, Error> {
    let key = receipt_key(&run.workspace, &run.id, Phase::Apply);
    let Some(object) = objects.get(&key, None, RECEIPT_LIMIT as u64).await? else { return Ok(None) };
    let Ok(receipt) = Receipt::parse_untrusted(&object.bytes) else {
        tracing::error!(run = %run.id, "the apply receipt cannot be read; the result and the claim decide");
        return Ok(None);
    };
    if let Err(problem) = verify_receipt(run, Phase::Apply, run.apply.as_ref().map(|apply| apply.order), &receipt) {
        tracing::error!(run = %run.id, problem, "the apply receipt is not this run's; the result and the claim decide");
        return Ok(None);
    }
    Ok(Some(receipt))
}

/// Records a receipt in the run, and returns its failure. If the state does not show what the engine did, the failure is
/// `apply-outcome-unknown`, whatever the receipt reports.
fn record_receipt(run: &mut Run, receipt: Receipt) -> Option<PhaseFailure> {
    let log = receipt.log.filter(|log| is_log_of(run, Phase::Apply, log));
    if let Some(apply) = &mut run.apply {
        apply.log = log;
        apply.caller = Some(receipt.caller);
        apply.estate_caller = receipt.estate_caller;
        apply.state_lock = Some(receipt.state_lock);
    }
    let unknown = receipt.applied.as_ref().is_some_and(|applied| !applied.outcome_is_known());
    if let Some(applied) = receipt.applied {
        record_applied(run, applied);
    }
    match receipt.failure {
        Some(failure) if unknown => Some(PhaseFailure { reason: FailureReason::ApplyOutcomeUnknown, ..failure }),
        None if unknown => Some(failure(
            FailureReason::ApplyOutcomeUnknown,
            "the state does not show which changes OpenTofu/Terraform made",
        )),
        failure => failure,
    }
}

/// How a run ends whose runner has written its result, but no receipt.
async fn result_without_receipt(
    objects: &dyn Objects,
    run: &mut Run,
    actor: &Actor,
) -> Result<Option<Termination>, Error> {
    let key = result_key(&run.workspace, &run.id);
    let Some(object) = objects.get(&key, None, RECEIPT_LIMIT as u64).await? else { return Ok(None) };
    let Ok(result) = ApplyResult::parse_untrusted(&object.bytes) else { return Ok(None) };
    let order = run.apply.as_ref().map(|apply| apply.order);
    let of_this_run = result.run == run.id && result.workspace == run.workspace && result.fence == run.fence;
    if !of_this_run || Some(result.order) != order {
        return Ok(None);
    }
    let code = result.applied.exit_code;
    let reason = match (code, result.applied.outcome_is_known()) {
        (0, true) => None,
        (_, true) => Some(FailureReason::ApplyErrored),
        (_, false) => Some(FailureReason::ApplyOutcomeUnknown),
    };
    record_applied(run, result.applied);
    let failure = reason.map(|reason| failure(reason, format!("the OpenTofu/Terraform apply exited with code {code}")));
    Ok(Some(termination_of(run, failure, actor)))
}

fn record_applied(run: &mut Run, applied: Applied) {
    if let Some(apply) = &mut run.apply {
        apply.exit_code = Some(applied.exit_code);
        apply.state_before = Some(applied.state_before);
        apply.state_after = Some(applied.state_after);
        apply.errored_state = applied.errored_state;
        apply.outside_write = applied.outside_write.map(Box::new);
    }
}

/// How an apply ends whose result is recorded in the run.
fn termination_of(run: &Run, failure: Option<PhaseFailure>, actor: &Actor) -> Termination {
    let mut termination = match failure {
        None => Termination::new(Status::Applied, actor.clone()),
        Some(failure) => Termination::failed(failure, actor.clone()),
    };
    let received = |apply| EventKind::ApplyReceived { apply: Box::new(apply) };
    termination.events.extend(run.apply.clone().map(received));
    termination
}

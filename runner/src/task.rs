//! One task: order in, phase, log and receipt out. Every failure of the phase becomes a receipt that names it.

mod ahead;
pub(crate) mod identity;
pub(crate) mod receipt_signature;

use std::time::{Duration, Instant};

use plangate_base::digest::Digest;
use plangate_base::time::Timestamp;
use plangate_base::types::{Kind, Phase, StoredObject};
use plangate_records::failure::FailureReason;
use plangate_records::protocol::keys::{log_part_key, receipt_key};
use plangate_records::protocol::log_parts::next_part_line;
use plangate_records::protocol::order::{Roles, WorkOrder};
use plangate_records::protocol::receipt::{
    Applied, Isolation, PhaseFailure, Planned, RECEIPT_LIMIT, Receipt, ReceiptAudience, ReceiptSchema,
    StateLockEvidence,
};
use plangate_records::settings::workspace::{Engine, EngineName};

use crate::cloud::{Cloud, Place, Protection, store, store_receipt};
use crate::config::{Config, EngineUser};
use crate::engine::denials;
use crate::engine::output::{HeldText, print_held};
use crate::environment::Invocation;
use crate::error::{Result, RunnerError};
use crate::failed_calls;
use crate::folder::Folder;
use crate::log::{Log, LogStream};
use crate::order::{check, find};
use crate::phase_context::{Evidence, PhaseContext, time_limit};
use crate::phases::apply::{Outcome, apply};
use crate::phases::plan::plan;
use crate::phases::{claim, unlock};
use crate::state::locks::{self, HeldLock};
use crate::stop::Stop;
use crate::task::ahead::Waiting;

/// Everything that a task is given.
pub struct Task<'t> {
    /// The settings of the image.
    pub config: &'t Config,
    /// The services, under the role of the task.
    pub cloud: &'t dyn Cloud,
    /// What the task was started for.
    pub invocation: &'t Invocation,
    /// Tells the time.
    pub clock: &'t dyn Fn() -> Timestamp,
    /// Whether the task is told to stop.
    pub stop: &'t Stop,
    /// Whom the engine runs as, where the platform allows another user than the runner's.
    pub user: Option<EngineUser>,
    /// Whether every child of this process is the engine's, to be ended with it.
    pub end_leftovers: bool,
    /// How long to wait before asking again for what must be told; doubled each time.
    pub retry_pause: Duration,
    /// Where the log is printed.
    pub out: Box<dyn LogStream>,
}

/// Runs the task and gives the receipt that it has written. A task that was started ahead writes none unless it gets the order.
///
/// # Errors
/// [`RunnerError::Unusable`] only: no receipt was written, for example because the apply was recalled.
pub fn run(task: Task<'_>) -> Result<Option<Receipt>> {
    let mut log = Log::new(task.out, task.config.limits.log_bytes).with_overflow(&task.config.work_root);
    let invocation = task.invocation;
    log.text(&format!("plangate: {} of {} in {}", invocation.phase, invocation.run, invocation.workspace));
    log.text(&format!("plangate: runner {}", plangate_version::told()));

    let mut early = None;
    if let Some(ahead) = &invocation.ahead {
        early = Folder::create(&task.config.work_root, &format!("{}-ahead", invocation.run), None).ok();
        let waiting = Waiting { config: task.config, cloud: task.cloud, invocation, stop: task.stop };
        if !waiting.wait(ahead, early.as_ref(), &mut log)? {
            return Ok(None);
        }
    }
    let started_at = (task.clock)();
    let began = Instant::now();
    let found = find(task.cloud, task.config, invocation)?;
    let mut evidence = Evidence::default();
    let caller = task.cloud.caller();
    let result = match (&found.order, &caller) {
        (Err(error), _) | (Ok(_), Err(error)) => PhaseResult::failed(error.clone()),
        (Ok(order), Ok(caller)) => {
            let mut context = PhaseContext {
                config: task.config,
                cloud: task.cloud,
                invocation,
                order,
                clock: task.clock,
                stop: task.stop,
                deadline: began + time_limit(task.config, order),
                user: task.user,
                end_leftovers: task.end_leftovers,
                retry_pause: task.retry_pause,
                early: early.as_ref(),
                log: &mut log,
                evidence: &mut evidence,
            };
            let result = execute(&mut context, caller, found.digest);
            record_orphaned_lock(&mut context);
            result
        }
    };
    if let (Phase::Apply, None, Some(error)) = (invocation.phase, &result.applied, &result.failure)
        && claim::is_recalled(task.cloud, task.config, invocation)
    {
        if !error.is(FailureReason::ClaimTaken) {
            log.text(&format!("plangate: {error}"));
        }
        return Err(RunnerError::unusable(
            "the apply was stopped before it changed anything, so this task ends without a result",
        ));
    }
    // Those of an engine that could not be watched until its end.
    print_held(&mut log, HeldText::Omitted);
    // A call that has failed without ending the phase would only alarm.
    let failed_calls = failed_calls::take();
    if let Some(error) = &result.failure {
        failed_calls.iter().for_each(|call| log.failed_call(call));
        log.text(&format!("plangate: failed: {error}"));
    }
    let failure = result.failure.as_ref().map(|error| {
        let mut failure = error.for_receipt();
        failure.detail = log.masker().mask(&failure.detail).chars().take(500).collect();
        denials::redact(&mut failure.denied, log.masker());
        failure
    });
    let key = receipt_signature::find_key(task.cloud, invocation, evidence.receipt_keys, &mut log);
    let stored_log = store_log(task.cloud, task.config, invocation, &mut log);
    let order = found.order.map_or_else(|_| OrderFields::unread(), OrderFields::from);
    let receipt = Receipt {
        schema: ReceiptSchema::V1,
        audience: ReceiptAudience::Gate,
        run: invocation.run.clone(),
        workspace: invocation.workspace.clone(),
        kind: order.kind,
        phase: invocation.phase,
        attempt: 1,
        fence: order.fence,
        order: found.digest,
        roles: order.roles,
        caller: caller.unwrap_or_else(|_| UNKNOWN.to_owned()),
        estate_caller: evidence.estate_caller,
        engine: order.engine,
        bundle: order.bundle,
        isolation: if task.user.is_some() { Isolation::SeparateUser } else { Isolation::SameUser },
        state_lock: StateLockEvidence { locking: invocation.phase == Phase::Apply, orphan: evidence.orphan },
        started_at,
        finished_at: (task.clock)(),
        log: stored_log,
        planned: result.planned,
        applied: result.applied,
        state: evidence.state,
        lock_file: if failure.is_some() { evidence.lock_file } else { None },
        failure: failure.map(|failure| PhaseFailure { progress: evidence.progress, ..failure }),
    };
    write(task.cloud, task.config, invocation, &receipt, key.as_deref(), &mut log)?;
    Ok(Some(receipt))
}

/// What stands in a receipt in place of a name that the runner does not know.
const UNKNOWN: &str = "unknown";

/// The fields that a receipt repeats of its order.
struct OrderFields {
    kind: Kind,
    fence: u64,
    roles: Roles,
    engine: Engine,
    bundle: Digest,
}

impl From<WorkOrder> for OrderFields {
    fn from(order: WorkOrder) -> Self {
        let WorkOrder { kind, fence, roles, engine, bundle, .. } = order;
        Self { kind, fence, roles, engine, bundle: bundle.digest }
    }
}

impl OrderFields {
    /// Those of an order that was not read. The control plane ignores them in a receipt about a refused order.
    fn unread() -> Self {
        Self {
            kind: Kind::Applicable,
            fence: 0,
            roles: Roles { plan: UNKNOWN.to_owned(), apply: UNKNOWN.to_owned() },
            engine: Engine { name: EngineName::Opentofu, version: UNKNOWN.to_owned() },
            bundle: Digest::of(b""),
        }
    }
}

/// The result of a phase.
#[derive(Default)]
struct PhaseResult {
    planned: Option<Planned>,
    applied: Option<Applied>,
    failure: Option<RunnerError>,
}

impl PhaseResult {
    fn of_plan(planned: Result<Planned>) -> Self {
        match planned {
            Ok(planned) => Self { planned: Some(planned), ..Self::default() },
            Err(error) => Self::failed(error),
        }
    }

    fn of_apply(outcome: Outcome) -> Self {
        Self { planned: None, applied: outcome.applied, failure: outcome.failure }
    }

    fn failed(error: RunnerError) -> Self {
        Self { failure: Some(error), ..Self::default() }
    }
}

/// Checks the order and the identity of this task, then runs the phase.
fn execute(context: &mut PhaseContext<'_>, caller: &str, order_digest: Digest) -> PhaseResult {
    let order = context.order;
    let role = match order.phase {
        Phase::Plan => &order.roles.plan,
        Phase::Apply => &order.roles.apply,
    };
    let checked = check(order, context.config, context.invocation, (context.clock)())
        .and_then(|()| identity::check(caller, role, &order.workspace, order.phase));
    if let Err(error) = checked {
        return PhaseResult::failed(error);
    }
    match (order.phase, &order.options.unlock) {
        (Phase::Plan, None) => PhaseResult::of_plan(plan(context)),
        (Phase::Plan, Some(id)) => PhaseResult::of_plan(unlock::plan(context, id)),
        (Phase::Apply, None) => PhaseResult::of_apply(apply(context, order_digest)),
        (Phase::Apply, Some(id)) => PhaseResult::of_apply(unlock::apply(context, id, order_digest)),
    }
}

/// Records a lock that the engine left on the state, and logs how a person releases it.
fn record_orphaned_lock(context: &mut PhaseContext<'_>) {
    if !context.evidence.engine_ran {
        return;
    }
    let order = context.order;
    match locks::held(context.cloud, order).map(|held| held.first().map(HeldLock::describe)) {
        Ok(None) => {}
        Ok(Some(lock)) => {
            let command = lock.remove_command(&order.workspace, &order.state, order.backend.as_ref());
            context.log.text(&format!(
                "plangate: the state is locked: {} of `{}` since {}. If no process uses the state any more, \
                 remove the lock with: {command}",
                lock.id, lock.operation, lock.created
            ));
            context.evidence.orphan = Some(lock);
        }
        Err(error) => context.log.text(&format!("plangate: cannot check the state for a lock: {error}")),
    }
}

/// Stores the parts of the log, the last one first, because each names the digest of the next. Gives the first one.
fn store_log(cloud: &dyn Cloud, config: &Config, invocation: &Invocation, log: &mut Log) -> Option<StoredObject> {
    let mut first = None;
    let mut last_line = log.cut_line(0);
    let mut after = 0;
    for number in (1..=log.parts()).rev() {
        let key = log_part_key(&invocation.workspace, &invocation.run, invocation.phase, number);
        let place = Place { bucket: &config.exchange_bucket, key: &key };
        let mut length = 0;
        let stored = log.part(number).and_then(|mut part| {
            length = part.len() as u64;
            part.extend(last_line.take().unwrap_or_default().into_bytes());
            store(cloud, place, &part, Protection::Bucket)
        });
        after += length;
        match stored {
            Ok(object) => {
                last_line = Some(next_part_line(number, Some(&object.digest)));
                first = Some(object);
            }
            Err(error) => {
                log.text(&format!("plangate: part {number} of the log could not be stored: {error}"));
                last_line = log.cut_line(after);
                first = None;
            }
        }
    }
    first
}

/// Stores the receipt, signed with the key that the workspace has for this phase.
fn write(
    cloud: &dyn Cloud,
    config: &Config,
    invocation: &Invocation,
    receipt: &Receipt,
    signing_key: Option<&str>,
    log: &mut Log,
) -> Result<()> {
    let bytes = serde_json::to_vec(receipt)
        .map_err(|_| RunnerError::unusable("cannot serialize the runner's receipt (its report of the phase)"))?;
    if bytes.len() > RECEIPT_LIMIT {
        return Err(RunnerError::unusable("the runner's receipt (its report of the phase) is too large"));
    }
    let key = receipt_key(&invocation.workspace, &invocation.run, invocation.phase);
    let place = Place { bucket: &config.exchange_bucket, key: &key };
    let signature = signing_key.and_then(|key| receipt_signature::sign(cloud, key, &bytes, log));
    store_receipt(cloud, place, &bytes, receipt.resumes_run(), signature.as_deref()).map_err(RunnerError::unusable)
}

//! The claim of an apply: the point of no return. Until this task has written it, the control plane can recall the apply by writing
//! it for nobody. The run may then get another task, with the next number.

use plangate_records::failure::FailureReason;
use plangate_records::protocol::keys::{claim_key, resumption_key};
use plangate_records::protocol::receipt::{Claim, ClaimHolder, ClaimSchema, FIRST_CLAIM, OrphanedLock, RECEIPT_LIMIT};

use crate::cloud::{Cloud, Fetched, Place, Put};
use crate::config::Config;
use crate::environment::Invocation;
use crate::error::{Result, RunnerError};
use crate::phase_context::PhaseContext;

/// Writes the claim. Only the task that wrote it may apply.
///
/// If this task cannot determine whether it wrote the claim, it does not apply. The control plane then finds a claim
/// without a result and treats the outcome as unknown, because another task may have applied.
pub(super) fn take(context: &PhaseContext<'_>) -> Result<()> {
    check_number(context)?;
    write(context, ClaimHolder::Runner, None)
}

/// Recalls the apply, because another process holds `lock`. The control plane lets the run wait, and then starts another task.
pub(super) fn leave_for(context: &PhaseContext<'_>, lock: OrphanedLock) -> Result<()> {
    check_number(context)?;
    write(context, ClaimHolder::Nobody, Some(lock))
}

/// Whether the apply was recalled from this task. It must then write neither a receipt nor a log: those of a run can be written once.
pub(crate) fn is_recalled(cloud: &dyn Cloud, config: &Config, invocation: &Invocation) -> bool {
    is_left_to_nobody(cloud, config, invocation, invocation.claim).unwrap_or(false)
}

/// Whoever starts a task chooses its number. So a later claim needs the word of `authorize`, and no earlier one may have let an
/// apply begin.
fn check_number(context: &PhaseContext<'_>) -> Result<()> {
    let PhaseContext { cloud, config, invocation, .. } = *context;
    if invocation.claim == FIRST_CLAIM {
        return Ok(());
    }

    let not_started = |error: RunnerError| error.because(FailureReason::ApplyNotStarted);
    let taken = |detail: &str| Err(RunnerError::failed(FailureReason::ClaimTaken, detail));
    let resumption = resumption_key(&invocation.workspace, &invocation.run, invocation.claim);
    if fetch(cloud, config, &resumption).map_err(not_started)?.is_none() {
        return taken("plangate has not resumed this apply");
    }
    for earlier in FIRST_CLAIM..invocation.claim {
        if !is_left_to_nobody(cloud, config, invocation, earlier).map_err(not_started)? {
            return taken("an earlier start of this apply was not recalled: another process may be applying this run");
        }
    }
    Ok(())
}

fn is_left_to_nobody(cloud: &dyn Cloud, config: &Config, invocation: &Invocation, number: u32) -> Result<bool> {
    let stored = fetch(cloud, config, &claim_key(&invocation.workspace, &invocation.run, number))?;
    let claim = stored.and_then(|stored| Claim::parse_untrusted(&stored.bytes).ok());
    Ok(claim.is_some_and(|claim| claim.holder == ClaimHolder::Nobody))
}

fn fetch(cloud: &dyn Cloud, config: &Config, key: &str) -> Result<Option<Fetched>> {
    cloud.fetch_unlisted(Place { bucket: &config.exchange_bucket, key }, RECEIPT_LIMIT as u64)
}

fn write(context: &PhaseContext<'_>, holder: ClaimHolder, state_lock: Option<OrphanedLock>) -> Result<()> {
    let order = context.order;
    let claim = Claim {
        schema: ClaimSchema::V1,
        run: order.run.clone(),
        workspace: order.workspace.clone(),
        holder,
        fence: order.fence,
        state_lock,
        at: (context.clock)(),
    };
    let bytes =
        serde_json::to_vec(&claim).map_err(|_| RunnerError::gate("cannot serialize the one-time apply claim"))?;
    let key = claim_key(&order.workspace, &order.run, context.invocation.claim);
    let place = Place { bucket: &context.config.exchange_bucket, key: &key };
    match context.cloud.claim(place, &bytes) {
        Ok(Put::Written { .. }) => Ok(()),
        Ok(Put::Exists | Put::Perhaps) => Err(RunnerError::failed(
            FailureReason::ClaimTaken,
            format!("the one-time apply claim `{place}` already exists: another process may be applying this run"),
        )),
        Err(error) => Err(error.because(FailureReason::ApplyNotStarted)),
    }
}

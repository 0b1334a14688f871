//! The claim of an apply is the point of no return. It is an object that can be written once, so whoever wants to keep an ordered
//! apply from beginning tries to write it first.

use plangate_base::time::Timestamp;
use plangate_records::audit::EventKind;
use plangate_records::protocol::receipt::{Claim, ClaimHolder, ClaimSchema, OrphanedLock, RECEIPT_LIMIT};
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Actor, Run};

use crate::context::StepContext;
use crate::error::Error;
use crate::ports::objects::{Objects, PutOutcome, claim_key};
use crate::ports::store::{Store, Write};
use crate::runs::terminate::{TerminatedRun, Termination, terminate};
use crate::table::retry::Attempt;
use crate::table::rows::{RunRow, write};

/// Writes the present claim of an `applying` run for `holder`, unless it exists. Returns the claim as it stands then, or `None` if a
/// runner may have it.
pub(crate) async fn close(
    objects: &dyn Objects,
    run: &Run,
    holder: ClaimHolder,
    now: Timestamp,
) -> Result<Option<Claim>, Error> {
    let claim = Claim {
        schema: ClaimSchema::V1,
        run: run.id.clone(),
        workspace: run.workspace.clone(),
        holder,
        fence: run.fence,
        state_lock: None,
        at: now,
    };
    let key = key_of(run);
    match objects.put_new(&key, write("a claim", &claim)?.into_bytes()).await? {
        PutOutcome::Written { .. } => Ok(Some(claim)),
        PutOutcome::Exists => {
            let stored = objects.get(&key, None, RECEIPT_LIMIT as u64).await?;
            Ok(stored.and_then(|stored| Claim::parse_unless_runners(&stored.bytes)))
        }
    }
}

fn key_of(run: &Run) -> String {
    claim_key(&run.workspace, &run.id, run.claim_number())
}

/// Whether a runner has the claim of `run`, so that only an interruption can stop its apply. `false` is outdated at once.
pub async fn has_begun(objects: &dyn Objects, run: &Run) -> Result<bool, Error> {
    if run.status != Status::Applying {
        return Ok(false);
    }
    let stored = objects.get(&key_of(run), None, RECEIPT_LIMIT as u64).await?;
    Ok(stored.is_some_and(|stored| Claim::parse_unless_runners(&stored.bytes).is_none()))
}

/// Keeps an ordered apply of `run` from beginning before its conditions are checked again. Returns false if it has begun.
///
/// The record stays as it is: the task ends, and `conclude` then makes the run approved again.
pub(crate) async fn hold_back(context: &StepContext<'_>, run: &Run) -> Result<bool, Error> {
    if run.status != Status::Applying {
        return Ok(true);
    }
    Ok(close(context.objects, run, ClaimHolder::Nobody, context.now).await?.is_some())
}

/// Makes the run of `row` approved again, and returns the event of that. Its claim must be closed.
fn recall(row: &mut RunRow, state_lock: Option<OrphanedLock>, now: Timestamp) -> Result<EventKind, Error> {
    let claim = row.run.claim_number();
    row.run.recall(state_lock.clone(), now)?;
    row.token = None;
    Ok(EventKind::ApplyRecalled { claim, state_lock })
}

/// The transaction after which an `applying` run is approved again. Its claim must be closed.
pub(crate) async fn recall_writes(
    store: &dyn Store,
    mut row: RunRow,
    state_lock: Option<OrphanedLock>,
    actor: &Actor,
    now: Timestamp,
) -> Result<Vec<Write>, Error> {
    let event = recall(&mut row, state_lock, now)?;
    row.put_with_event(store, now, actor, event).await
}

/// As [`terminate`], for a run whose apply may be ordered. Returns `None` if that has begun.
///
/// The lock is released without waiting for the task, which can no longer start the engine.
pub(crate) async fn terminate_unless_begun(
    store: &dyn Store,
    mut row: RunRow,
    mut termination: Termination,
    context: &StepContext<'_>,
) -> Result<Option<Attempt<TerminatedRun>>, Error> {
    // The claim comes first. After a crash in between, the run is only checked again.
    if !hold_back(context, &row.run).await? {
        return Ok(None);
    }
    if row.run.status == Status::Applying {
        termination.events.insert(0, recall(&mut row, None, context.now)?);
    }
    Box::pin(terminate(store, row, termination, context)).await.map(Some)
}

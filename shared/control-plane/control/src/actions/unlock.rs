//! Proposing to remove the lock of a state. It is an applicable run, so it has the workspace's lock, the approvals and the signed order of
//! an apply. While it holds that lock, no other task of plangate can hold the lock of the state. A run that waits for this state lock
//! lends it the workspace's lock, and so keeps its plan and its approval.
//!
//! plangate does not try to recognize a lock that its own task left behind: a killed task reports no lock ID, and the
//! holder's name cannot be verified. The audit log has a separate event for an unlock, because reports take every other
//! applied run as proof that the infrastructure matched the configuration.

use plangate_api::{ErrorCode, ProposeRequest};
use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::types::{Kind, PlanOptions, StoredObject};
use plangate_records::audit::EventKind;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::lock::LockState;
use plangate_records::run::{Actor, Run};

use crate::context::StepContext;
use crate::error::{Error, Refusal};
use crate::ports::objects::bundle_key;
use crate::ports::store::Write;
use crate::runs::claims::hold_back;
use crate::table::keys::run_key;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{LockRow, RunRow};
use crate::waiting::apply_hours::queue_admits;
use crate::waiting::queue::{QueueEntry, wake};

/// Requires that a proposal with the option `unlock` asks for nothing else, and that no apply is running. Returns the write by which
/// pull requests find `run`.
pub(super) async fn accept(context: &StepContext<'_>, request: &ProposeRequest, run: &RunId) -> Result<Write, Error> {
    let has_configuration =
        request.bundle != Digest::of(b"") || request.make_current || request.rollback || request.undo_drift;
    let names_other_runs = request.derived_from.is_some() || !request.after.is_empty();
    if request.kind != Kind::Applicable || has_configuration || names_other_runs {
        let message = "a run that removes a state lock must have the kind `applicable` and the digest of zero bytes as its \
             `bundle`, and must not refer to another run";
        return Err(Refusal::new(ErrorCode::InvalidRequest, message).into());
    }

    let mut lock = LockRow::load(context.store, &request.workspace).await?;
    if let LockState::Held { run: holder } = &lock.lock.lock
        && let Some(RunRow { run: holder, .. }) = RunRow::find(context.store, holder).await?
        && holder.status == Status::Applying
        && !is_kept_back(&holder, &request.options)
    {
        let message = "an apply is running in this workspace, and it may be holding the state lock";
        return Err(Refusal::new(ErrorCode::StateLockInUse, message).into());
    }
    lock.lock.last_unlock = Some(run.clone());
    lock.put()
}

/// Whether `holder` has met the state lock that a run with these options removes. It did so before its engine began, so the lock is not its own.
fn is_kept_back(holder: &Run, options: &PlanOptions) -> bool {
    holder.state_lock_in_the_way().is_some_and(|lock| options.unlock.as_ref() == Some(&lock.id))
}

/// Lends the workspace's lock to the queued `removal`, if the holder only waits, and has met this state lock. Returns whether it did.
pub(super) async fn borrow_lock(context: &StepContext<'_>, removal: &Run) -> Result<bool, Error> {
    let StepContext { store, workflow, now, .. } = *context;
    let lent = commit(store, removal.id.as_str(), async || {
        let mut lock = LockRow::load(store, &removal.workspace).await?;
        let (LockState::Held { run: holder }, None) = (&lock.lock.lock, &lock.lock.lent_to) else {
            return Ok(Attempt::Done(None));
        };
        let holder = RunRow::load(store, holder).await?;
        let mut row = RunRow::load(store, &removal.id).await?;
        let (Status::Queued, Some(position)) = (row.run.status, row.run.queued_as) else {
            return Ok(Attempt::Done(None));
        };
        let admits = queue_admits(store, &lock, now).await?;
        let entry = QueueEntry::of(store, &row.run, position).await?.filter(|entry| entry.is_admitted(admits));
        let Some(entry) = entry else { return Ok(Attempt::Done(None)) };

        // The claim comes last, because it recalls an ordered apply.
        let only_waits = matches!(holder.run.status, Status::AwaitingApproval | Status::Approved | Status::Applying);
        if !only_waits || !is_kept_back(&holder.run, &removal.options) || !hold_back(context, &holder.run).await? {
            return Ok(Attempt::Done(None));
        }

        lock.lock.lent_to = Some(removal.id.clone());
        (row.run.fence, row.run.queued_as) = (lock.lock.fence, None);
        row.run.step(Status::Planning, now)?;
        let token = row.token.clone();
        // Otherwise the holder could have been ordered again, with a claim that is still open.
        let unchanged = Write::Check(run_key(&holder.run.id), holder.version);
        let mut writes = vec![lock.put()?, entry.delete(), unchanged];
        let admitted = EventKind::RunAdmitted { fence: row.run.fence };
        writes.extend(row.put_with_event(store, now, &Actor::queue(), admitted).await?);
        Ok(Attempt::Write(writes, Some(token)))
    })
    .await?;

    if let Some(Some(token)) = &lent {
        wake(workflow, &removal.id, token).await;
    }
    Ok(lent.is_some())
}

/// What the record, the orders and the signatures of such a run have in place of a bundle. The object does not exist.
pub(super) fn no_bundle(bucket: &str, workspace: &WorkspaceId) -> StoredObject {
    let digest = Digest::of(b"");
    StoredObject { bucket: bucket.to_owned(), key: bundle_key(workspace, &digest), version_id: None, digest, bytes: 0 }
}

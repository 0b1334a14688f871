//! Bringing an existing state into a workspace. The control plane has no access to states: it records the adoption, and the person
//! writes the state under a role of the workspace that can only create it. The next plan compares the two.

use plangate_base::digest::Digest;
use plangate_base::ids::WorkspaceId;
use plangate_base::record_format::Feature;
use plangate_records::audit::{AuditEvent, Chain, EventKind};
use plangate_records::config::grant::Action;
use plangate_records::config::plain;
use plangate_records::config::workspace::WorkspaceSpec;
use plangate_records::run::lock::LockState;
use plangate_records::run::state_tracker::AdoptedState;
use plangate_records::state::StateIdentity;
use plangate_wire::{AdoptAnswer, AdoptRequest, Reason};

use crate::access::Caller;
use crate::actions::cancel::cancel_if_open;
use crate::actions::propose::require_own_state;
use crate::context::StepContext;
use crate::documents::known_workspace;
use crate::error::{Error, Refusal};
use crate::ports::store::Store;
use crate::runs::open_runs;
use crate::table::requests::IdempotentRequest;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{ChainRow, LockRow};
use crate::waiting::queue::QueueEntry;
use crate::workspaces::apply_history::ApplyHistory;
use crate::workspaces::state_tracker::{StateTrackerRow, is_applying};

const EVENTS_PER_PAGE: usize = 500;

/// Records that `caller` brings a state into `workspace`, and returns the role under which it can be written.
///
/// # Errors
/// A refusal, for example because the workspace has a state or a run in progress, or AWS does not answer.
pub async fn adopt(
    context: &StepContext<'_>,
    caller: &Caller,
    workspace: &WorkspaceId,
    request: &AdoptRequest,
) -> Result<AdoptAnswer, Error> {
    let StepContext { store, now, .. } = *context;
    caller.require(Action::Administer, Some(workspace))?;
    context.format.require(Feature::Adoption)?;
    if !plain(&request.lineage, 128) {
        return Err(Refusal::new(Reason::InvalidRequest, "`lineage` must have 1 to 128 characters").into());
    }
    let refuse = |message: String| Error::from(Refusal::new(Reason::NotAdoptable, message));
    let idempotent = IdempotentRequest::new(caller.person(), &request.request_id, &(workspace, request), now)?;
    if let Some(copy) = request.replaces
        && idempotent.first_answer(store).await?.is_none()
    {
        require_own_state(&known_workspace(store, workspace).await?)?;
        require_no_apply(store, workspace).await?;
        if !was_adopted(store, workspace, copy).await? {
            return Err(refuse(
                "the workspace's state has changed since it was migrated, so plangate does not replace it".to_owned(),
            ));
        }
        cancel_open_runs(context, caller, workspace).await?;
    }
    commit(store, workspace.as_str(), async || {
        let spec = known_workspace(store, workspace).await?;
        let answer = AdoptAnswer { role: adopter(workspace, &spec), state: spec.state.clone() };
        if idempotent.first_answer(store).await?.is_some() {
            return Ok(Attempt::Done(answer));
        }
        require_own_state(&spec)?;
        if spec.state.bucket != spec.sealed_bucket {
            return Err(refuse(
                "the workspace's state is stored in the target account, so write it there with your own credentials"
                    .to_owned(),
            ));
        }
        let lock = LockRow::load(store, workspace).await?;
        let mut known = StateTrackerRow::load(store, workspace).await?;
        if request.replaces.is_some() {
            // A canceled plan can still hold the lock. Its apply would refuse the new state.
            require_no_apply(store, workspace).await?;
        } else if lock.lock.lock != LockState::Free || !QueueEntry::first(store, workspace, 1).await?.is_empty() {
            return Err(refuse("a run is in progress, or the workspace is quarantined".to_owned()));
        } else if let Some(StateIdentity::Present { serial, .. }) = known.tracker.seen.as_ref().map(|seen| &seen.state)
        {
            return Err(refuse(format!(
                "the workspace already has a state, with serial {serial}. Before the workspace's first apply, you \
                 can overwrite that state with `--replace`"
            )));
        }
        known.tracker.adopt(AdoptedState { digest: request.digest, at: now });
        let (lineage, serial, digest) = (request.lineage.clone(), request.serial, request.digest);
        let mut ledger = ChainRow::of_workspace(store, workspace).await?;
        ledger.append(now, caller.actor(), EventKind::StateAdopted { lineage, serial, digest })?;
        let mut writes = vec![lock.check(), known.put()?, idempotent.write("adopted")?];
        writes.extend(ledger.writes()?);
        Ok(Attempt::Write(writes, answer))
    })
    .await
}

async fn require_no_apply(store: &dyn Store, workspace: &WorkspaceId) -> Result<(), Error> {
    let is_running = is_applying(store, workspace).await?;
    let history = ApplyHistory::load(store, workspace).await?;
    if is_running || history.latest().is_some() || history.current.is_some() {
        let message = "plangate has already applied a run in this workspace, so its state is not replaced \
            (docs/guides/migrating.md#if-the-old-tool-applies-again)";
        return Err(Refusal::new(Reason::NotAdoptable, message).into());
    }
    Ok(())
}

/// Searches the ledger, because the last recorded adoption may never have been written.
async fn was_adopted(store: &dyn Store, workspace: &WorkspaceId, state: Digest) -> Result<bool, Error> {
    let ledger = Chain::Workspace(workspace.clone());
    let mut from = 1;
    loop {
        let page = store.events(&ledger, from, EVENTS_PER_PAGE).await?;
        let Some(last) = page.last() else { return Ok(false) };
        from = last.seq + 1;

        let mut events = page.iter().filter_map(|event| serde_json::from_str::<AuditEvent>(&event.bytes).ok());
        if events.any(|event| matches!(event.what, EventKind::StateAdopted { digest, .. } if digest == state)) {
            return Ok(true);
        }
    }
}

async fn cancel_open_runs(context: &StepContext<'_>, caller: &Caller, workspace: &WorkspaceId) -> Result<(), Error> {
    for row in open_runs::of_workspace(context.store, workspace).await? {
        Box::pin(cancel_if_open(context, caller.actor(), &row.run.id, "the migrated state was replaced")).await?;
    }
    Ok(())
}

/// The role of the workspace's stack that can create the state.
fn adopter(workspace: &WorkspaceId, spec: &WorkspaceSpec) -> String {
    let account = spec.apply_role.split(":role/").next().unwrap_or_default();
    format!("{account}:role/plangate/adopt/{workspace}-adopt")
}

//! Bringing an existing state into a workspace. The control plane has no access to states: it records the adoption, and the person
//! writes the state under a role of the workspace that can only create it. The next plan compares the two.

use plangate_base::ids::WorkspaceId;
use plangate_base::record_format::Feature;
use plangate_records::audit::EventKind;
use plangate_records::config::grant::Action;
use plangate_records::config::plain;
use plangate_records::config::workspace::WorkspaceSpec;
use plangate_records::run::lock::LockState;
use plangate_records::run::state_tracker::AdoptedState;
use plangate_records::state::StateIdentity;
use plangate_wire::{AdoptAnswer, AdoptRequest, Reason};

use crate::access::Caller;
use crate::context::StepContext;
use crate::documents::known_workspace;
use crate::error::{Error, Refusal};
use crate::table::requests::IdempotentRequest;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{ChainRow, LockRow};
use crate::waiting::queue::QueueEntry;
use crate::workspaces::state_tracker::StateTrackerRow;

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
        return Err(Refusal::new(Reason::InvalidRequest, "`lineage` has 1 to 128 characters").into());
    }
    let refuse = |message: String| Error::from(Refusal::new(Reason::NotAdoptable, message));
    let idempotent = IdempotentRequest::new(caller.person(), &request.request_id, &(workspace, request), now)?;
    commit(store, workspace.as_str(), async || {
        let spec = known_workspace(store, workspace).await?;
        let answer = AdoptAnswer { role: adopter(workspace, &spec), state: spec.state.clone() };
        if idempotent.first_answer(store).await?.is_some() {
            return Ok(Attempt::Done(answer));
        }
        if spec.state.bucket != spec.sealed_bucket {
            return Err(refuse("the state is in the target account: write it there, with your own access".to_owned()));
        }
        let lock = LockRow::load(store, workspace).await?;
        if lock.lock.lock != LockState::Free || !QueueEntry::first(store, workspace, 1).await?.is_empty() {
            return Err(refuse("a run is in progress, or the workspace is quarantined".to_owned()));
        }
        let mut known = StateTrackerRow::load(store, workspace).await?;
        if let Some(StateIdentity::Present { serial, .. }) = known.tracker.seen.as_ref().map(|seen| &seen.state) {
            return Err(refuse(format!("the workspace has a state already, with serial {serial}")));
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

/// The role of the workspace's stack that can create the state.
fn adopter(workspace: &WorkspaceId, spec: &WorkspaceSpec) -> String {
    let account = spec.apply_role.split(":role/").next().unwrap_or_default();
    format!("{account}:role/plangate/adopt/{workspace}-adopt")
}

//! Bringing an existing state into a workspace. The control plane has no access to states: it records the adoption, and the person
//! writes the state under a role of the workspace that can only create it. The next plan compares the two.
//!
//! A run cannot carry the state instead, because the control plane can read the exchange bucket. The role needs no MFA, unlike the
//! break-glass role: whoever bypasses this API with it can only write a first state, whose first apply requires manual approval.

use plangate_api::{AdoptAnswer, AdoptRequest, ErrorCode};
use plangate_base::ids::WorkspaceId;
use plangate_records::audit::EventKind;
use plangate_records::migration::MigrationRecord;
use plangate_records::run::lock::LockState;
use plangate_records::run::state_tracker::{AdoptedState, StateTracker};
use plangate_records::settings::grant::Action;
use plangate_records::settings::plain;
use plangate_records::settings::workspace::WorkspaceSpec;
use plangate_records::state::StateIdentity;

use crate::access::Caller;
use crate::actions::migrate::{self, cancel_open_runs};
use crate::actions::propose::require_own_state;
use crate::context::StepContext;
use crate::documents::known_workspace;
use crate::error::{Error, Refusal};
use crate::ports::store::Store;
use crate::table::requests::IdempotentRequest;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{ChainRow, LockRow};
use crate::waiting::queue::QueueEntry;
use crate::workspaces::migration::has_leave_freeze;
use crate::workspaces::only_copy::MigrationSources;
use crate::workspaces::state_tracker::is_applying;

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
    if !plain(&request.lineage, 128) {
        return Err(Refusal::new(ErrorCode::InvalidRequest, "`lineage` must have 1 to 128 characters").into());
    }
    let idempotent = IdempotentRequest::new(caller.person(), &request.request_id, &(workspace, request), now)?;
    if request.replaces.is_some() && idempotent.first_answer(store).await?.is_none() {
        // A refused request cancels nothing.
        let MigrationSources { lock, known, row } = migrate::load(store, workspace).await?;
        let spec = known_workspace(store, workspace).await?;
        after_adoption(store, &spec, &lock, &known.tracker, row.migration, request).await?;
        cancel_open_runs(context, caller, workspace, "the migrated state was replaced").await?;
    }

    commit(store, workspace.as_str(), async || {
        let spec = known_workspace(store, workspace).await?;
        let answer = AdoptAnswer {
            role: adopter(workspace, &spec),
            state: spec.state.clone(),
            kms_key: Some(spec.sealed_key.clone()),
        };
        if idempotent.first_answer(store).await?.is_some() {
            return Ok(Attempt::Done(answer));
        }
        let MigrationSources { mut lock, mut known, mut row } = migrate::load(store, workspace).await?;
        row.migration = after_adoption(store, &spec, &lock, &known.tracker, row.migration, request).await?;
        // A state that was reconciled by hand is the one that the last run has seen.
        if !request.by_hand || known.tracker.seen_digest().is_none() {
            known.tracker.adopt(AdoptedState { digest: request.digest, at: now });
        }

        let (lineage, serial, digest) = (request.lineage.clone(), request.serial, request.digest);
        let mut ledger = ChainRow::of_workspace(store, workspace).await?;
        ledger.append(now, caller.actor(), EventKind::StateAdopted { lineage, serial, digest })?;
        if request.by_hand {
            ledger.append(now, caller.actor(), EventKind::MigrationRecorded { migration: row.migration.status })?;
        }
        if has_leave_freeze(&lock.lock) {
            lock.lock.frozen = None;
            ledger.append(now, caller.actor(), EventKind::FreezeLifted { reason: "a new adoption".to_owned() })?;
        }

        let mut writes = vec![lock.put()?, known.put()?, row.put()?, idempotent.write("adopted")?];
        writes.extend(ledger.writes()?);
        Ok(Attempt::Write(writes, answer))
    })
    .await
}

/// Returns the migration after the request, or refuses it.
async fn after_adoption(
    store: &dyn Store,
    spec: &WorkspaceSpec,
    lock: &LockRow,
    tracker: &StateTracker,
    mut migration: MigrationRecord,
    request: &AdoptRequest,
) -> Result<MigrationRecord, Error> {
    let refuse = |message: &str| Err(Refusal::new(ErrorCode::NotAdoptable, message).into());
    require_own_state(spec)?;
    migrate::require_sealed_state(spec, ErrorCode::NotAdoptable)?;
    // A canceled plan can still hold the lock. Its apply would refuse the new state.
    if matches!(lock.lock.lock, LockState::Quarantined { .. }) || is_applying(store, &tracker.workspace).await? {
        return refuse("an apply is running, or the workspace is quarantined");
    }
    migration.other_engine = request.engine.filter(|engine| *engine != spec.engine.name);

    if request.by_hand {
        migration.adopt_by_hand(request.digest);
        return Ok(migration);
    }
    if spec.state.bucket != spec.sealed_bucket {
        return refuse(
            "the workspace's state is stored in the target account, so write it there with your own credentials, and \
             then repeat the command with `--by-hand`",
        );
    }
    if request.replaces.is_none() {
        if lock.lock.lock != LockState::Free || !QueueEntry::first(store, &tracker.workspace, 1).await?.is_empty() {
            return refuse(
                "a run is in progress, which was planned without this state: find it with `plangate status`, and cancel it",
            );
        }
        if let Some(StateIdentity::Present { serial, .. }) = tracker.seen.as_ref().map(|seen| &seen.state) {
            return refuse(&format!(
                "the workspace already has a state, with serial {serial}. Until plangate applies a change, you can \
                 overwrite that state with `--replace`"
            ));
        }
    }
    match migration.adopt(request.digest, request.replaces) {
        Ok(()) => Ok(migration),
        Err(error) => refuse(&format!("{error} (docs/guides/old-tool.md)")),
    }
}

/// The role of the workspace's stack that can create the state.
fn adopter(workspace: &WorkspaceId, spec: &WorkspaceSpec) -> String {
    let account = spec.apply_role.split(":role/").next().unwrap_or_default();
    format!("{account}:role/plangate/adopt/{workspace}-adopt")
}

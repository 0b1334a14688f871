//! The steps of a migration that write no state: starting empty, retiring the old state, and leaving.

use plangate_api::{ErrorCode, MigrationAnswer, MigrationRequest};
use plangate_base::ids::WorkspaceId;
use plangate_records::audit::EventKind;
use plangate_records::migration::{MigrationRecord, MigrationStatus, MigrationStep};
use plangate_records::run::Actor;
use plangate_records::run::freeze::{FreezeCause, Frozen};
use plangate_records::settings::grant::Action;
use plangate_records::settings::workspace::WorkspaceSpec;

use crate::access::Caller;
use crate::actions::cancel::cancel_if_open;
use crate::context::StepContext;
use crate::documents::known_workspace;
use crate::error::{Error, Refusal};
use crate::ports::store::Store;
use crate::runs::open_runs;
use crate::table::requests::IdempotentRequest;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::ChainRow;
use crate::workspaces::migration::MigrationRow;
use crate::workspaces::only_copy::MigrationSources;

/// Returns the migration of a workspace.
pub async fn read(store: &dyn Store, caller: &Caller, workspace: &WorkspaceId) -> Result<MigrationAnswer, Error> {
    caller.require(Action::Read, Some(workspace))?;
    let spec = known_workspace(store, workspace).await?;
    let MigrationSources { known, mut row, .. } = MigrationRow::load_with_sources(store, workspace).await?;
    let only_copy = Some(row.holds_only_copy(store, &known.tracker).await?);
    show_beside(&spec, &mut row.migration);
    let tracker = &known.tracker;
    let is_open = match spec.backend {
        Some(_) => !tracker.starts_empty && tracker.applied.is_none() && tracker.external_change.is_none(),
        None => row.is_undecided(),
    };
    let undecided = is_open && tracker.seen_digest().is_none();
    Ok(MigrationAnswer { migration: row.migration, only_copy, unsaved: tracker.unsaved.is_some(), undecided })
}

/// Records a step on behalf of `caller`. Once a workspace has left, no further apply is ordered there.
///
/// # Errors
/// A refusal, or AWS does not respond. The same request can be repeated.
pub async fn record(
    context: &StepContext<'_>,
    caller: &Caller,
    workspace: &WorkspaceId,
    request: &MigrationRequest,
) -> Result<MigrationRecord, Error> {
    let StepContext { store, now, .. } = *context;
    caller.require(Action::Administer, Some(workspace))?;
    let idempotent = IdempotentRequest::new(caller.person(), &request.request_id, &(workspace, request), now)?;

    let migration = commit(store, workspace.as_str(), async || {
        let MigrationSources { mut lock, mut known, mut row } = load(store, workspace).await?;
        if idempotent.first_answer(store).await?.is_some() {
            return Ok(Attempt::Done(row.migration));
        }
        let spec = known_workspace(store, workspace).await?;
        let starts_in_place = spec.backend.is_some() && request.step == MigrationStep::StartEmpty {};
        if !starts_in_place {
            require_sealed_state(&spec, ErrorCode::WrongMigrationStatus)?;
        }
        let before = row.migration.status;
        let recorded = row.migration.record(request.step, known.tracker.seen_digest().is_some());
        recorded.map_err(|error| Refusal::new(ErrorCode::WrongMigrationStatus, error.to_string()))?;
        known.tracker.starts_empty |= starts_in_place;

        let mut events = Vec::new();
        if row.migration.status != before || starts_in_place {
            events.push(EventKind::MigrationRecorded { migration: row.migration.status });
        }
        // The freeze also stops plans of the outdated state.
        if matches!(request.step, MigrationStep::Leave { .. }) && lock.lock.frozen.is_none() {
            let reason =
                "`plangate repo leave` gives the state back to its own backend. Unfreezing would make two states live"
                    .to_owned();
            let cause = Some(FreezeCause::Left);
            lock.lock.frozen = Some(Frozen { by: caller.actor().clone(), at: now, reason: reason.clone(), cause });
            events.push(EventKind::Frozen { reason });
        }

        let tracker = if starts_in_place { known.put()? } else { known.check() };
        let mut writes = vec![row.put()?, lock.put()?, tracker, idempotent.write("recorded")?];
        if !events.is_empty() {
            let mut ledger = ChainRow::of_workspace(store, workspace).await?;
            events.into_iter().try_for_each(|event| ledger.append(now, caller.actor(), event).map(drop))?;
            writes.extend(ledger.writes()?);
        }
        Ok(Attempt::Write(writes, row.migration))
    })
    .await?;

    if migration.is(MigrationStatus::Left) {
        cancel_open_runs(context, caller, workspace, "the workspace has left plangate").await?;
    }
    Ok(migration)
}

/// Refuses with `reason` if the workspace keeps its state in the team's backend, where there is nothing to copy or to give back.
pub(super) fn require_sealed_state(spec: &WorkspaceSpec, reason: ErrorCode) -> Result<(), Refusal> {
    let Some(backend) = &spec.backend else { return Ok(()) };
    let message = format!(
        "`{}` keeps its state at `{}`. To leave plangate, delete the workspace. To copy the state into plangate, see \
         docs/guides/change-the-backend.md#seal-the-state-later",
        spec.name,
        backend.location().url()
    );
    Err(Refusal::new(reason, message))
}

/// Reads the migration with the items that it can be derived from.
pub(super) async fn load(store: &dyn Store, workspace: &WorkspaceId) -> Result<MigrationSources, Error> {
    let spec = known_workspace(store, workspace).await?;
    let mut sources = MigrationRow::load_with_sources(store, workspace).await?;
    show_beside(&spec, &mut sources.row.migration);
    Ok(sources)
}

/// The setting is the record of this status, so it is never stored.
fn show_beside(spec: &WorkspaceSpec, migration: &mut MigrationRecord) {
    if let Some(beside) = &spec.beside {
        migration.status = Some(MigrationStatus::Beside);
        migration.source = Some(beside.url());
    }
}

pub(super) async fn cancel_open_runs(
    context: &StepContext<'_>,
    caller: &Caller,
    workspace: &WorkspaceId,
    why: &str,
) -> Result<(), Error> {
    // The queue ends first, so that none of its runs gets the lock.
    let mut open = open_runs::of_workspace(context.store, workspace).await?;
    open.sort_by_key(|row| row.run.fence);
    for row in open {
        // A person's cancel would withdraw the commit of an open pull request, although only its plan is outdated.
        let actor = if row.run.awaits_merge() { Actor::gate("api") } else { caller.actor().clone() };
        Box::pin(cancel_if_open(context, &actor, &row.run.id, why)).await?;
    }
    Ok(())
}

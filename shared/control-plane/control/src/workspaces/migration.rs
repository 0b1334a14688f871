//! The stored status of a workspace's migration, and what it means for runs.
//!
//! A workspace without the item has never had another tool, or was last migrated by a release before 0.6. Its status is then derived
//! from what those releases recorded, and stored with the next step of its migration.

use plangate_base::ids::WorkspaceId;
use plangate_findings::{Detail, Finding, FindingCode};
use plangate_plan::setup::PlanSetup;
use plangate_records::audit::{AuditEvent, Chain, EventKind};
use plangate_records::failure::FailureReason;
use plangate_records::migration::{FinishedApply, MigrationError, MigrationRecord, MigrationStatus};
use plangate_records::protocol::receipt::PhaseFailure;
use plangate_records::run::freeze::FreezeCause;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::lock::Lock;
use plangate_records::run::state_tracker::StateTracker;
use plangate_records::run::{Run, failure};
use plangate_records::settings::workspace::WorkspaceSpec;

use crate::error::Error;
use crate::ports::store::{Item, Store, Write};
use crate::table::keys::{migration_key, state_tracker_key};
use crate::table::rows;
use crate::table::rows::RunRow;

const EVENTS_PER_PAGE: usize = 500;

/// A workspace's migration in the table.
#[derive(Debug, Clone)]
pub struct MigrationRow {
    /// The migration. It is empty if there is no item.
    pub migration: MigrationRecord,
    workspace: WorkspaceId,
    version: u64,
}

impl MigrationRow {
    pub(crate) fn from_item(workspace: &WorkspaceId, item: Option<&Item>) -> Result<Self, Error> {
        let migration = item.map(rows::read).transpose()?.unwrap_or_default();
        Ok(Self { migration, workspace: workspace.clone(), version: item.map_or(0, |item| item.version) })
    }

    /// Reads what is stored.
    pub async fn load(store: &dyn Store, workspace: &WorkspaceId) -> Result<Self, Error> {
        Self::from_item(workspace, store.get(&migration_key(workspace)).await?.as_ref())
    }

    /// Reads the migration, and derives what an older release or CLI has not stored. That can take many reads.
    pub(crate) async fn load_or_derive(store: &dyn Store, lock: &Lock, tracker: &StateTracker) -> Result<Self, Error> {
        let mut row = Self::load(store, &lock.workspace).await?;
        if !row.is_stored() {
            row.migration = replay_ledger(store, tracker).await?;
        }

        if has_leave_freeze(lock) && !row.migration.is(MigrationStatus::Left) {
            row.migration.status = Some(MigrationStatus::Left);
            // The older CLI has frozen only workspaces whose state it could export.
            row.migration.replaceable = Vec::from_iter(tracker.seen_digest());
        }
        Ok(row)
    }

    /// The status, as far as it can be told without the ledger. A migration that an older release has finished has none.
    pub fn status(&self, is_beside: bool, has_leave_freeze: bool, tracker: &StateTracker) -> Option<MigrationStatus> {
        if is_beside {
            Some(MigrationStatus::Beside)
        } else if has_leave_freeze {
            Some(MigrationStatus::Left)
        } else if self.is_stored() {
            self.migration.status
        } else {
            is_awaiting_state(tracker).then_some(MigrationStatus::AwaitingState)
        }
    }

    const fn is_stored(&self) -> bool {
        self.version > 0
    }

    /// The condition that it has not changed since it was read.
    pub(crate) fn check(&self) -> Write {
        Write::Check(migration_key(&self.workspace), self.version)
    }

    pub(crate) fn put(&self) -> Result<Write, Error> {
        let item = Item::new(migration_key(&self.workspace), rows::write("a migration", &self.migration)?);
        Ok(Write::Put(Item { version: self.version, ..item }))
    }

    /// Why `run` must not be applied, if so. Before its plan, only the stored status counts.
    pub(crate) async fn failure_of(&self, store: &dyn Store, run: &Run) -> Result<Option<PhaseFailure>, Error> {
        if run.is_preview() || run.unlocks() {
            return Ok(None);
        }
        let result = match run.plan.as_ref().map(|plan| plan.state.digest()) {
            None => self.migration.admit(),
            // After a trial of an older release, somebody may have copied the state by hand. Only the plan can tell.
            Some(None) if !self.is_stored() && is_still_empty_after_trial(store, &run.workspace).await? => {
                Err(MigrationError::AwaitingState(None))
            }
            Some(planned) => self.migration.permit_apply(planned),
        };

        Ok(result.err().map(|error| failure(FailureReason::StateNotAdopted, error.to_string())))
    }

    /// Whether nobody has said where the workspace's first state comes from. Starting empty stores a migration without a status.
    pub(crate) const fn is_undecided(&self) -> bool {
        !self.is_stored() && self.migration.status.is_none()
    }

    /// The finding of a first apply. A root module that is in a repository has probably been applied before.
    pub(crate) fn first_apply_finding(&self, run: &Run, spec: &WorkspaceSpec, setup: &PlanSetup) -> Option<Finding> {
        let has_no_state = run.plan.as_ref()?.state.digest().is_none() && spec.beside.is_none();
        let creates = run.projection.as_ref()?.counts.create > 0;
        let may_exist = has_no_state && creates && setup.lacks_backend && run.commit().is_some() && self.is_undecided();
        may_exist.then(|| Finding::plan(FindingCode::StateMayExist))
    }

    /// The finding of a run that verifies a state of the other engine.
    pub(crate) fn engine_finding(&self, spec: &WorkspaceSpec) -> Option<Finding> {
        let own = spec.engine.name;
        let other = self.migration.other_engine.filter(|other| *other != own)?;
        let text = format!(
            "{} wrote the migrated state, but this workspace uses {}, whose apply converts the state",
            other.product(),
            own.product()
        );

        let finding = Finding::plan(FindingCode::EngineChanged).with(Detail::Cause(text));
        self.migration.is(MigrationStatus::Adopted).then_some(finding)
    }
}

/// Whether `repo leave` has frozen the workspace.
pub(crate) fn has_leave_freeze(lock: &Lock) -> bool {
    lock.frozen.as_ref().is_some_and(|frozen| frozen.cause == Some(FreezeCause::Left))
}

/// The write for the transaction that ends a run whose engine was started. `is_unknown` is whether the result is unknown.
pub(crate) async fn record_apply(store: &dyn Store, run: &Run, is_unknown: bool) -> Result<Option<Write>, Error> {
    let mut row = MigrationRow::load(store, &run.workspace).await?;
    let before = row.migration.clone();
    if row.is_stored()
        && run.kept_backend().is_none()
        && let Some(apply) = finished_apply(run, is_unknown)
    {
        row.migration.record_apply(apply);
    }
    (row.migration != before).then(|| row.put()).transpose()
}

pub(super) fn finished_apply(run: &Run, is_unknown: bool) -> Option<FinishedApply> {
    let apply = run.apply.as_ref()?;
    if run.unlocks() || (!is_unknown && run.applied_state().is_none()) {
        return None;
    }
    Some(FinishedApply {
        before: run.plan.as_ref().and_then(|plan| plan.state.digest()),
        after: if is_unknown { None } else { apply.state_after.as_ref().and_then(|state| state.digest()) },
        has_changes: !run.makes_current(),
        is_complete: run.was_fully_applied() && !run.options.refresh_only && !run.has_skipped_refresh(),
    })
}

fn is_awaiting_state(tracker: &StateTracker) -> bool {
    tracker.was_beside && tracker.adopted.is_none() && tracker.seen_digest().is_none() && tracker.applied.is_none()
}

async fn is_still_empty_after_trial(store: &dyn Store, workspace: &WorkspaceId) -> Result<bool, Error> {
    let tracker: Option<StateTracker> =
        store.get(&state_tracker_key(workspace)).await?.as_ref().map(rows::read).transpose()?;
    Ok(tracker.is_some_and(|tracker| tracker.was_beside && tracker.applied.is_none()))
}

/// Derives the migration from the adoptions and applies in the ledger, up to the first change after which nothing can be replaced.
async fn replay_ledger(store: &dyn Store, tracker: &StateTracker) -> Result<MigrationRecord, Error> {
    let ledger = Chain::Workspace(tracker.workspace.clone());
    let mut migration = MigrationRecord::default();
    let mut has_applied = false;
    let mut from = 1;

    loop {
        let page = store.events(&ledger, from, EVENTS_PER_PAGE).await?;
        let Some(last) = page.last() else { break };
        from = last.seq + 1;

        for event in page.iter().filter_map(|event| serde_json::from_str::<AuditEvent>(&event.bytes).ok()) {
            match event.what {
                EventKind::StateAdopted { digest, .. } => migration.adopt(digest, None).unwrap_or_default(),
                EventKind::RunClosed { run, status: Status::Applied | Status::Failed, .. } => {
                    let Some(RunRow { run, .. }) = RunRow::find(store, &run).await? else { continue };
                    let is_unknown =
                        run.failure.as_ref().is_some_and(|one| one.reason == FailureReason::ApplyOutcomeUnknown);
                    let Some(apply) = finished_apply(&run, is_unknown) else { continue };

                    // Older releases applied to whatever state they found.
                    match apply.before {
                        _ if std::mem::replace(&mut has_applied, true) => {}
                        None => return Ok(MigrationRecord::default()),
                        Some(found) if migration.expected != Some(found) => migration.adopt_by_hand(found),
                        Some(_) => {}
                    }
                    if migration.expected != apply.before {
                        migration.expected = None;
                    }
                    migration.record_apply(apply);
                    if migration.is_verified() && migration.has_changes {
                        return Ok(migration);
                    }
                }
                _ => {}
            }
        }
    }

    match tracker.seen_digest() {
        _ if migration.status.is_some() => {}
        Some(found) => migration.adopt_by_hand(found),
        None => migration.status = is_awaiting_state(tracker).then_some(MigrationStatus::AwaitingState),
    }
    Ok(migration)
}

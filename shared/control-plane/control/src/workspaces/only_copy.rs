//! Whether plangate holds the only current copy of a migrated state.

use plangate_base::ids::WorkspaceId;
use plangate_findings::FindingCode;
use plangate_records::migration::MigrationRecord;
use plangate_records::run::state_tracker::StateTracker;

use crate::error::Error;
use crate::ports::store::Store;
use crate::table::rows::{LockRow, RunRow};
use crate::workspaces::apply_history::ApplyHistory;
use crate::workspaces::migration::{MigrationRow, finished_apply};
use crate::workspaces::state_tracker::{StateTrackerRow, is_applying};

/// A migration, with the items that it can be derived from.
pub(crate) struct MigrationSources {
    pub(crate) lock: LockRow,
    pub(crate) known: StateTrackerRow,
    pub(crate) row: MigrationRow,
}

impl MigrationRow {
    /// Reads the migration with the items that it can be derived from.
    pub(crate) async fn load_with_sources(
        store: &dyn Store,
        workspace: &WorkspaceId,
    ) -> Result<MigrationSources, Error> {
        let lock = LockRow::load(store, workspace).await?;
        let known = StateTrackerRow::load(store, workspace).await?;
        let row = Self::load_or_derive(store, &lock.lock, &known.tracker).await?;
        Ok(MigrationSources { lock, known, row })
    }

    /// Whether plangate may hold the only current copy of the migrated state, or of one that an apply could not save.
    pub(crate) async fn holds_only_copy(&self, store: &dyn Store, tracker: &StateTracker) -> Result<bool, Error> {
        if tracker.unsaved.is_some() {
            return Ok(true);
        }
        if self.migration.status.is_none() {
            return Ok(false);
        }
        if tracker.unsettled.is_some() || is_applying(store, &tracker.workspace).await? {
            let changed = MigrationRecord { has_changes: true, replaceable: Vec::new(), ..self.migration.clone() };
            return Ok(changed.holds_only_copy(false));
        }
        Ok(self.migration.holds_only_copy(is_state_empty(store, tracker).await?))
    }
}

/// Whether no run has seen a state, or the last apply has destroyed all that was in it.
pub(crate) async fn is_state_empty(store: &dyn Store, tracker: &StateTracker) -> Result<bool, Error> {
    let Some(seen) = tracker.seen_digest() else { return Ok(true) };
    let Some(latest) = ApplyHistory::load(store, &tracker.workspace).await?.latest().cloned() else { return Ok(false) };
    let Some(RunRow { run, .. }) = RunRow::find(store, &latest).await? else { return Ok(false) };

    let destroys = run.findings().iter().any(|finding| finding.reason == FindingCode::DestroyRequested.code());
    let only_destroys = destroys && run.change_counts().is_some_and(|counts| counts.add == 0);
    let is_present = finished_apply(&run, false).is_some_and(|apply| apply.is_complete && apply.after == Some(seen));
    Ok(is_present && (run.options.destroy || only_destroys))
}

//! What a change of a workspace's settings means for the state that another tool has or had.
//!
//! A workspace that names an old state awaits it, a location belongs to one workspace, and no change takes away the only current
//! copy of a migrated state.

use plangate_base::ids::WorkspaceId;
use plangate_base::record_format::{Feature, RecordFormat};
use plangate_records::config::workspace::WorkspaceSpec;
use plangate_records::migration::is_unique_location;
use plangate_wire::Reason;

use crate::documents::existing_workspace;
use crate::error::{Error, Refusal};
use crate::ports::store::{Item, Store, Write};
use crate::table::keys::unique_key;
use crate::table::rows;
use crate::workspaces::migration::MigrationRow;
use crate::workspaces::state_tracker::{StateTrackerRow, is_applying};

/// The writes for a workspace whose settings become `new`. `last` are its last ones, also if it `was_deleted`.
pub(super) async fn of_change(
    store: &dyn Store,
    workspace: &WorkspaceId,
    (last, was_deleted): (Option<&WorkspaceSpec>, bool),
    new: &WorkspaceSpec,
    format: RecordFormat,
) -> Result<Vec<Write>, Error> {
    let last_location = last.and_then(WorkspaceSpec::old_location);
    let last_beside = last.and_then(|last| last.beside.as_ref());
    let (mut writes, mut claimed) = (Vec::new(), Vec::from_iter(new.old_location()));
    claimed.retain(|location| was_deleted || last_location.as_ref() != Some(location));

    match (last_beside, &new.beside) {
        (None, Some(_)) if last.is_some() => {
            writes.push(require_other_copy(store, workspace, new, "put into side-by-side mode").await?);
        }
        (Some(beside), None) => {
            let source = new.old_state.clone().unwrap_or_else(|| beside.url());
            let mut row = MigrationRow::load(store, workspace).await?;
            row.migration.end_beside(source.clone());
            row.fit(format);
            writes.push(row.put()?);
            claimed = vec![source];
        }
        (None, None) if new.old_state != last_location => {
            if let Some(source) = &new.old_state {
                writes.extend(await_state(store, workspace, source).await?);
            }
        }
        _ => {}
    }

    if was_deleted {
        let source = MigrationRow::load(store, workspace).await?.migration.source;
        claimed.extend(source.filter(|source| !claimed.contains(source)));
    }
    for location in claimed.iter().filter(|location| is_unique_location(location)) {
        if format.allows(Feature::OldStates) {
            writes.extend(claim(store, workspace, location).await?);
        }
    }
    Ok(writes)
}

/// Refuses if plangate holds the only current copy of the workspace's migrated state. Returns the condition that this stays so.
pub(super) async fn require_other_copy(
    store: &dyn Store,
    workspace: &WorkspaceId,
    spec: &WorkspaceSpec,
    change: &str,
) -> Result<Write, Error> {
    let (_, known, row) = MigrationRow::load_with_sources(store, workspace).await?;
    if !row.holds_only_copy(store, &known.tracker).await? {
        return Ok(row.check());
    }
    let message = format!(
        "the workspace `{}` cannot be {change}, because plangate may hold the only current copy of its migrated state. Give the state \
         back first with `plangate repo leave` (docs/guides/migrating.md#leave-plangate)",
        spec.name
    );
    Err(Refusal::new(Reason::WrongMigrationStatus, message).into())
}

async fn await_state(store: &dyn Store, workspace: &WorkspaceId, source: &str) -> Result<Option<Write>, Error> {
    let tracker = StateTrackerRow::load(store, workspace).await?.tracker;
    let has_state = tracker.seen_digest().is_some()
        || tracker.adopted.is_some()
        || tracker.unsettled.is_some()
        || is_applying(store, workspace).await?;

    let mut row = MigrationRow::load(store, workspace).await?;
    let before = row.migration.clone();
    row.migration.await_state(source.to_owned(), has_state);
    (row.migration != before).then(|| row.put()).transpose()
}

/// Reserves `location`. A reservation is not removed, but checked when another workspace wants it.
async fn claim(store: &dyn Store, workspace: &WorkspaceId, location: &str) -> Result<Option<Write>, Error> {
    let key = unique_key("old_state", location);
    let mut item = Item::new(key.clone(), rows::write("a unique value", workspace)?);
    let Some(reserved) = store.get(&key).await? else { return Ok(Some(Write::Put(item))) };
    let owner: WorkspaceId = rows::read(&reserved)?;
    if owner == *workspace {
        return Ok(None);
    }

    if let Some(spec) = existing_workspace(store, &owner).await?
        && MigrationRow::load(store, &owner).await?.migration.claims(spec.old_location().as_deref(), location)
    {
        let message = format!(
            "the state at `{location}` belongs to the workspace {owner}, and two workspaces would both manage its resources. If its \
             directory was moved, assign the new one to that workspace in `plangate.yaml`"
        );
        return Err(Refusal::new(Reason::NotUnique, message).into());
    }
    item.version = reserved.version;
    Ok(Some(Write::Put(item)))
}

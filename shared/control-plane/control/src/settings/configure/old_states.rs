//! What a change of a workspace's settings means for the state that another tool has or had.
//!
//! A workspace that names an old state awaits it, a location belongs to one workspace, and no change takes away the only current
//! copy of a migrated state.

use plangate_api::ErrorCode;
use plangate_base::ids::WorkspaceId;
use plangate_records::migration::is_unique_location;
use plangate_records::run::state_tracker::StateTracker;
use plangate_records::settings::workspace::WorkspaceSpec;

use crate::documents::existing_workspace;
use crate::error::{Error, Refusal};
use crate::ports::store::{Item, Store, Write};
use crate::table::keys::unique_key;
use crate::table::rows;
use crate::workspaces::migration::MigrationRow;
use crate::workspaces::only_copy::{MigrationSources, is_state_empty};
use crate::workspaces::state_tracker::{StateTrackerRow, is_applying};

/// The writes for a workspace whose settings become `new`. `last` are its last ones, also if it `was_deleted`.
pub(super) async fn of_change(
    store: &dyn Store,
    workspace: &WorkspaceId,
    (last, was_deleted): (Option<&WorkspaceSpec>, bool),
    new: &WorkspaceSpec,
) -> Result<Vec<Write>, Error> {
    let last_location = last.and_then(WorkspaceSpec::old_location);
    let last_beside = last.and_then(|last| last.beside.as_ref());
    let (mut writes, mut claimed) = (Vec::new(), Vec::from_iter(new.old_location()));
    claimed.retain(|location| was_deleted || last_location.as_ref() != Some(location));

    let kept_state = |spec: &WorkspaceSpec| spec.backend.as_ref().map(|backend| backend.location().url());
    let last_kept = last.and_then(kept_state);
    match (last_beside, &new.beside) {
        _ if last_kept != kept_state(new) => {
            let source = new.old_state.clone().or(last_kept.clone());
            writes.extend(move_backend(store, workspace, last_kept.is_some(), source, new).await?);
        }
        (None, Some(_)) if last.is_some() => {
            writes.push(require_other_copy(store, workspace, new, "put into side-by-side mode").await?);
        }
        (Some(beside), None) => {
            let source = new.old_state.clone().unwrap_or_else(|| beside.url());
            let mut row = MigrationRow::load(store, workspace).await?;
            row.migration.end_beside(source.clone());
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
        writes.extend(claim(store, workspace, location).await?);
    }
    Ok(writes)
}

/// The writes for a workspace whose `backend` begins, ends or gets another location. `source` is the state that it has to copy if it
/// has neither `backend` nor `beside` afterwards.
async fn move_backend(
    store: &dyn Store,
    workspace: &WorkspaceId,
    had_backend: bool,
    source: Option<String>,
    new: &WorkspaceSpec,
) -> Result<Vec<Write>, Error> {
    let MigrationSources { mut known, mut row, .. } = MigrationRow::load_with_sources(store, workspace).await?;
    // A state that plangate has created has no migration, and no other copy either.
    let has_own_state =
        !had_backend && row.migration.status.is_none() && !is_state_empty(store, &known.tracker).await?;
    if has_own_state || known.tracker.unsettled.is_some() || row.holds_only_copy(store, &known.tracker).await? {
        return Err(only_copy_refusal(new, "given another `backend`", &known.tracker));
    }

    known.tracker.forget_state();
    row.migration.keep_in_place();
    if let Some(source) = source
        && new.shared_state().is_none()
    {
        row.migration.end_beside(source);
    }
    Ok(vec![known.put()?, row.put()?])
}

/// Refuses if plangate holds the only current copy of the workspace's migrated state. Returns the condition that this stays so.
pub(super) async fn require_other_copy(
    store: &dyn Store,
    workspace: &WorkspaceId,
    spec: &WorkspaceSpec,
    change: &str,
) -> Result<Write, Error> {
    let MigrationSources { known, row, .. } = MigrationRow::load_with_sources(store, workspace).await?;
    if !row.holds_only_copy(store, &known.tracker).await? {
        return Ok(row.check());
    }
    Err(only_copy_refusal(spec, change, &known.tracker))
}

fn only_copy_refusal(spec: &WorkspaceSpec, change: &str, tracker: &StateTracker) -> Error {
    let unsaved = tracker.unsaved.as_ref().map(|unsaved| (&unsaved.run, unsaved.discard_command(&tracker.workspace)));
    let unsettled = if spec.backend.is_some() { tracker.unsettled.as_ref() } else { None };
    let cause = match unsaved.or(unsettled.map(|run| (run, None))) {
        Some((run, Some(discard))) => format!(
            "only plangate has the state after the apply of {run}. Recover that state first \
             (docs/operate/recovery.md#recover-a-state-that-was-not-saved), or discard it: `{discard}`"
        ),
        Some((run, None)) => format!(
            "the result of the apply of {run} is unknown. Lift the quarantine first, with the steps that \
             `plangate workspace get {}` prints",
            tracker.workspace
        ),
        None => "plangate may hold the only current copy of its migrated state. Give the state back first with \
                 `plangate repo leave` (docs/guides/leave.md#if-the-states-are-sealed)"
            .to_owned(),
    };
    let message = format!("the workspace `{}` cannot be {change}, because {cause}", spec.name);
    Refusal::new(ErrorCode::WrongMigrationStatus, message).into()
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
        return Err(Refusal::new(ErrorCode::NotUnique, message).into());
    }
    item.version = reserved.version;
    Ok(Some(Write::Put(item)))
}

//! Describes the root modules that a change adds or removes, for the commands that its comment and the job's log print.

use std::path::Path;

use plangate_api::{AddedRoot, MOST_LISTED, RemovedRoot, RemovedState, RootModules};
use plangate_records::settings::repository::Assignment;

use super::change::Changeset;
use super::new_roots::is_added;
use super::order::Order;
use super::repository_workspace::RepositoryWorkspace;
use crate::error::CliError;
use crate::migration::new_root::{backend_settings, workspace_name};
use crate::repository::shown;

/// `unassigned` are the new root modules that no settings mention.
///
/// # Errors
/// The dependency order has a cycle.
pub(super) fn describe(
    top: &Path,
    change: &Changeset,
    workspaces: &[RepositoryWorkspace],
    unassigned: &[String],
) -> Result<RootModules, CliError> {
    let missing = workspaces.iter().filter(|one| one.id.is_err() && is_added(top, change, &one.folder));
    let mut added = Vec::from_iter(missing.map(|one| added_root(top, &one.folder, &one.assignment)));
    for folder in unassigned {
        let is_free = |name: &str| {
            workspaces.iter().all(|one| one.name() != name) && added.iter().all(|one| one.workspace != name)
        };
        let assignment = Assignment { workspace: workspace_name(folder, is_free), ..Assignment::default() };
        added.push(AddedRoot { lacks_entry: true, ..added_root(top, folder, &assignment) });
    }
    added.truncate(MOST_LISTED);

    // What depends on another workspace has to go before it.
    let order = Order::of(workspaces)?.of_change()?;
    let existing = order.iter().rev().map(|(one, _)| *one).filter(|one| one.id.is_ok());
    let deleted = existing.chain(workspaces.iter().filter(|one| one.id.is_err())).filter(|one| one.is_deleted);
    let removed = Vec::from_iter(deleted.map(|one| removed_root(one, workspaces)).take(MOST_LISTED));

    let before_merge = if change.is_merged && !removed.is_empty() { change.base.parse().ok() } else { None };
    Ok(RootModules { added, removed, before_merge })
}

fn added_root(top: &Path, folder: &str, assignment: &Assignment) -> AddedRoot {
    let backend = backend_settings(top, folder, assignment);
    AddedRoot {
        folder: shown(folder).to_owned(),
        workspace: assignment.workspace.clone(),
        lacks_entry: false,
        problem: backend.as_ref().err().cloned(),
        backend: backend.unwrap_or_default(),
    }
}

fn removed_root(workspace: &RepositoryWorkspace, all: &[RepositoryWorkspace]) -> RemovedRoot {
    let has_old_state = workspace.document.as_ref().is_some_and(|document| document.spec.get("old_state").is_some());
    let state = if workspace.is_beside() {
        RemovedState::Beside
    } else if has_old_state && !workspace.shares_state() {
        RemovedState::Migrated
    } else {
        RemovedState::Stays
    };
    let reads_it = |other: &&RepositoryWorkspace| workspace.id.as_ref().is_ok_and(|id| other.sources().contains(id));
    let readers = all.iter().filter(|other| !other.is_deleted).filter(reads_it);
    RemovedRoot {
        folder: shown(&workspace.folder).to_owned(),
        workspace: workspace.name().to_owned(),
        state,
        only_pull_requests: workspace.rules().is_some_and(|rules| rules.only),
        readers: readers.map(|reader| reader.name().to_owned()).collect(),
    }
}

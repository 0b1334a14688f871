//! Finds the states of engine workspaces that a backend has and plangate does not. The configuration need not show that they exist.

use std::collections::{BTreeMap, BTreeSet};

use plangate_bundle::DEFAULT_WORKSPACE;
use serde_json::Value;

use super::local_workspace::{LocalWorkspace, listed};
use super::marker::RetirementMarker;
use super::outcome::{LeftBehind, UnmigratedState};
use super::s3_backend::S3Backend;
use super::workspaces::{Migration, Workspace};
use crate::api::parallel::in_parallel;
use crate::files::state_file::StateFile;
use crate::format::{inert, shell_word};
use crate::output::console::Console;
use crate::repository::shown;

impl LeftBehind {
    /// Lists the backends of the chosen workspaces, and prints what it finds.
    pub(super) fn find(console: &Console, migration: &Migration) -> Self {
        let known = known_locations(migration);
        let mut found = Self::default();

        // Many root modules share a bucket, which is listed once.
        let mut by_prefix = BTreeMap::<_, BTreeMap<String, &Workspace>>::new();
        for workspace in migration.chosen().into_iter().filter(|one| one.local.root.backend.kind != "local") {
            match S3Backend::supported_object(&workspace.local) {
                Ok((bucket, _)) => {
                    let key = setting(&workspace.local, "key").unwrap_or_default().to_owned();
                    by_prefix.entry((bucket, prefix(&workspace.local))).or_default().insert(key, workspace);
                }
                Err(_) => found.add_unchecked("plangate cannot list this backend", workspace),
            }
        }

        let groups = Vec::from_iter(by_prefix);
        let results = in_parallel(&groups, |((_, prefix), by_key)| unknown_states(prefix, by_key, &known));
        for ((_, by_key), result) in groups.iter().zip(results) {
            match result {
                Ok(states) => found.states.extend(states),
                Err(cause) => by_key.values().for_each(|workspace| found.add_unchecked(&cause, workspace)),
            }
        }
        found.print(console);
        found
    }

    fn add_unchecked(&mut self, cause: &str, workspace: &Workspace) {
        self.not_checked.entry(cause.to_owned()).or_default().insert(shown(&workspace.local.folder).to_owned());
    }

    fn print(&self, console: &Console) {
        for UnmigratedState { state, command, .. } in &self.states {
            console.note(&inert(&format!(
                "warning: `{state}` has no plangate workspace, so the old tool keeps using it. To add one, run `{command}` with your \
                 `--settings`"
            )));
        }
        for (cause, folders) in &self.not_checked {
            console.note(&inert(&format!(
                "warning: not checked whether the backends of {} have further OpenTofu/Terraform workspaces: {cause}. Look with \
                 `workspace list`",
                listed(folders.iter().map(String::as_str))
            )));
        }
    }
}

/// Returns the states in the S3 backend of `workspace` that no workspace has.
pub(super) fn in_backend_of(migration: &Migration, workspace: &Workspace) -> Result<Vec<UnmigratedState>, String> {
    let key = setting(&workspace.local, "key").unwrap_or_default().to_owned();
    unknown_states(&prefix(&workspace.local), &BTreeMap::from([(key, workspace)]), &known_locations(migration))
}

fn known_locations(migration: &Migration) -> BTreeSet<String> {
    migration.workspaces.iter().filter_map(|one| one.local.location().ok()).collect()
}

fn setting<'w>(workspace: &'w LocalWorkspace, name: &str) -> Option<&'w str> {
    workspace.root.backend.config.get(name).and_then(Value::as_str).filter(|text| !text.is_empty())
}

fn prefix(workspace: &LocalWorkspace) -> String {
    format!("{}/", setting(workspace, "workspace_key_prefix").unwrap_or("env:"))
}

/// Returns the states with one of these keys, in any engine workspace, whose locations are not `known`.
fn unknown_states(
    prefix: &str,
    by_key: &BTreeMap<String, &Workspace>,
    known: &BTreeSet<String>,
) -> Result<Vec<UnmigratedState>, String> {
    let Some(first) = by_key.values().next() else { return Ok(Vec::new()) };
    let bucket = S3Backend::open(&first.local)?.bucket;
    let objects = bucket.list(prefix)?;
    let named = objects.iter().filter_map(|object| Some((object, object.strip_prefix(prefix)?.split_once('/')?)));
    let defaults = by_key.keys().map(|key| (key, (DEFAULT_WORKSPACE, key.as_str())));

    let mut found = Vec::new();
    for (object, (name, key)) in defaults.chain(named).filter(|(object, _)| !known.contains(&bucket.url(object))) {
        let Some(workspace) = by_key.get(key) else { continue };
        let is_in_use = match bucket.get(object) {
            Ok(None) => false,
            Ok(Some(object)) if RetirementMarker::is_any(&object.bytes) => false,
            Ok(Some(object)) => {
                name != DEFAULT_WORKSPACE || !StateFile::parse(object.bytes, true).is_ok_and(|state| state.is_empty())
            }
            Err(_) => true,
        };
        found.extend(is_in_use.then(|| UnmigratedState {
            folder: shown(&workspace.local.folder).to_owned(),
            engine_workspace: name.to_owned(),
            state: bucket.url(object),
            command: format!("plangate repo init {} --engine-workspace {}", workspace.directory, shell_word(name)),
        }));
    }
    Ok(found)
}

//! Finds the reads between root modules that stop working after a migration: sensitive outputs, and cycles.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use plangate_base::ordering::{Graph, ordered};
use plangate_bundle::{DEFAULT_WORKSPACE, Obstacle};
use plangate_records::settings::reads::RemoteState;
use plangate_records::settings::repository::{Assignment, RepositorySettings};

use super::discovery;
use super::hints::Hints;
use super::local_workspace::{LocalWorkspace, Setup};
use super::location::location;
use crate::repository::shown;

/// Returns the obstacles of each directory in `folders`.
pub(crate) fn obstacles(
    top: &Path,
    settings: &RepositorySettings,
    folders: &[String],
) -> BTreeMap<String, Vec<Obstacle>> {
    let roots = Vec::from_iter(folders.iter().flat_map(|folder| read_roots(top, settings, folder)));
    let by_folder = BTreeMap::from_iter(roots.iter().map(|root| (&root.folder, root)));
    let by_state = BTreeMap::from_iter(roots.iter().filter_map(|root| Some((own_state(root)?, root))));

    let mut found: BTreeMap<String, Vec<Obstacle>> = BTreeMap::new();
    let mut graph = Graph::<String>::new();
    for reader in &roots {
        let mut uses = BTreeSet::new();
        let sources = graph.entry(reader.folder.clone()).or_default();
        for block in &reader.root.remote_states {
            for source in
                block.states.iter().flatten().filter_map(|state| by_state.get(&in_any_workspace(state, reader)))
            {
                sources.extend((source.folder != reader.folder).then(|| source.folder.clone()));
                for name in &source.root.sensitive_outputs {
                    let place = block.uses.named.get(name).or(block.uses.all.as_ref());
                    uses.extend(place.map(|place| (place.as_str(), name, &source.folder)));
                }
            }
        }
        for (folder, name) in &reader.unit_outputs {
            let is_sensitive = by_folder.get(folder).is_some_and(|source| source.root.sensitive_outputs.contains(name));
            uses.extend(is_sensitive.then(|| (shown(&reader.folder), name, folder)));
        }

        let obstacles = found.entry(reader.folder.clone()).or_default();
        for obstacle in uses.into_iter().map(|(place, name, source)| sensitive_output(place, name, source)) {
            obstacles.extend((!obstacles.contains(&obstacle)).then_some(obstacle));
        }
    }
    for (folder, obstacle) in cycles(graph) {
        found.entry(folder).or_default().push(obstacle);
    }
    found
}

/// Evaluates a directory for each workspace that it has or would get. One that cannot be read is left out.
pub(super) fn read_roots(top: &Path, settings: &RepositorySettings, folder: &str) -> Vec<LocalWorkspace> {
    let mut assignments = settings.rule(folder).ok().flatten().map(|rule| rule.assignments).unwrap_or_default();
    if assignments.is_empty() {
        match discovery::workspaces(top, folder, &[], &Hints::default(), true) {
            Ok(discovered) if !discovered.is_empty() => return discovered,
            _ => assignments.push(Assignment::default()),
        }
    }
    assignments
        .into_iter()
        .filter_map(|assignment| LocalWorkspace::read(top, folder, assignment, Setup::default()).ok())
        .collect()
}

/// Only `deploy.json` names the engine workspaces, so states are compared without them.
pub(super) fn in_any_workspace(state: &RemoteState, reader: &LocalWorkspace) -> String {
    location(&RemoteState { workspace: None, ..state.clone() }, &reader.folder)
}

pub(super) fn own_state(root: &LocalWorkspace) -> Option<String> {
    Some(location(&root.root.backend.state(DEFAULT_WORKSPACE).ok()?, &root.folder))
}

fn sensitive_output(place: &str, name: &str, source: &str) -> Obstacle {
    let message = format!(
        "this root module reads the sensitive output `{name}` of `{}`, but plangate does not share sensitive outputs: move the \
         non-secret parts into separate outputs, and share the secret through Secrets Manager or Parameter Store",
        shown(source)
    );
    Obstacle::edit("sensitive-output", place, message)
}

fn cycles(mut graph: Graph<String>) -> Vec<(String, Obstacle)> {
    let mut found = Vec::new();
    while let Err(cycle) = ordered(&graph, &graph.keys().collect()).map(drop) {
        let folders = Vec::from_iter(cycle.0.into_iter().cloned());
        let message = format!(
            "`{}` read each other's state in a cycle, so none can be migrated first: replace one `terraform_remote_state` with a \
             data source or a variable",
            Vec::from_iter(folders.iter().map(|folder| shown(folder))).join("` and `")
        );
        found.extend(
            folders.iter().map(|folder| (folder.clone(), Obstacle::edit("dependency-cycle", shown(folder), &message))),
        );

        for folder in &folders {
            graph.entry(folder.clone()).or_default().retain(|source| !folders.contains(source));
        }
    }
    found
}

//! The order between the workspaces of a repository.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::ids::WorkspaceId;
use plangate_base::ordering::{Graph, ordered};
use plangate_records::settings::repository::Assignment;

use super::repository_workspace::RepositoryWorkspace;
use crate::error::CliError;
use crate::format::inert;

/// The workspaces of a repository, by their positions.
#[derive(Debug)]
pub(super) struct Order<'w> {
    workspaces: &'w [RepositoryWorkspace],
    positions: BTreeMap<&'w str, usize>,
    /// What the repository declares.
    declared: Graph<usize>,
}

impl<'w> Order<'w> {
    /// Reads the order.
    ///
    /// # Errors
    /// A workspace that the change touches comes after one that has no folder.
    pub(super) fn of(workspaces: &'w [RepositoryWorkspace]) -> Result<Self, CliError> {
        let positions = positions(workspaces);
        let mut declared: Graph<usize> = Graph::new();
        for (position, workspace) in workspaces.iter().enumerate() {
            let units =
                workspaces.iter().enumerate().filter(|(_, other)| workspace.dependencies.contains(&other.folder));
            declared.entry(position).or_default().extend(units.map(|(earlier, _)| earlier));
            for name in &workspace.assignment.after {
                match positions.get(name.as_str()) {
                    Some(earlier) => drop(declared.entry(position).or_default().insert(*earlier)),
                    None if workspace.is_affected => return Err(CliError::Usage(unknown(&workspace.assignment, name))),
                    None => {}
                }
            }
        }
        Ok(Self { workspaces, positions, declared })
    }

    /// The workspaces that the repository puts directly before `later`.
    pub(super) fn declared(&self, later: &WorkspaceId) -> impl Iterator<Item = &'w WorkspaceId> {
        let earlier = self.positions.get(later.as_str()).and_then(|position| self.declared.get(position));
        earlier.into_iter().flatten().filter_map(|position| self.workspaces.get(*position)?.id.as_ref().ok())
    }

    /// The workspaces that the change touches, the earliest first. Each has the places in this list of those that it waits for.
    ///
    /// # Errors
    /// They have a cycle.
    pub(super) fn of_change(&self) -> Result<Vec<(&'w RepositoryWorkspace, Vec<usize>)>, CliError> {
        let (mut graph, mut change) = (self.declared.clone(), Vec::new());
        for (position, workspace) in self.workspaces.iter().enumerate() {
            let sources = workspace.sources().into_iter().filter_map(|id| self.positions.get(id.as_str()).copied());
            graph.entry(position).or_default().extend(sources);
            change.extend(workspace.is_affected.then_some(position));
        }
        let name =
            |position: &&usize| self.workspaces.get(**position).map_or_else(String::new, |one| inert(one.name()));
        let sorted = ordered(&graph, &change.iter().collect()).map_err(|cycle| CliError::Usage(cycle.refusal(name)))?;
        let places: BTreeMap<&usize, usize> =
            sorted.iter().zip(0..).map(|((position, _), place)| (*position, place)).collect();
        let entry = |(position, earlier): &(&usize, BTreeSet<&usize>)| {
            Some((
                self.workspaces.get(**position)?,
                earlier.iter().filter_map(|one| places.get(one).copied()).collect(),
            ))
        };
        Ok(sorted.iter().filter_map(entry).collect())
    }
}

/// The position of each workspace, by its id and its names.
fn positions(workspaces: &[RepositoryWorkspace]) -> BTreeMap<&str, usize> {
    let names = workspaces.iter().zip(0..).flat_map(|(one, position)| {
        let id = one.id.as_ref().ok().map(|id| id.as_str());
        [one.name(), &one.assignment.workspace].into_iter().chain(id).map(move |name| (name, position))
    });
    names.collect()
}

fn unknown(later: &Assignment, name: &str) -> String {
    let (later, name) = (inert(&later.workspace), inert(name));
    format!("`after` of `{later}` lists `{name}`, but no directory in `plangate.yaml` has a workspace of that name")
}

/// The mistakes in `after` of these assignments, each with the workspace that has it.
pub(super) fn problems<'a>(assignments: impl Iterator<Item = &'a Assignment> + Clone) -> Vec<(&'a str, String)> {
    let after = |one: &'a Assignment| (one.workspace.as_str(), one.after.iter().map(String::as_str).collect());
    let graph: Graph<&str> = assignments.clone().map(after).collect();
    let mut problems = Vec::new();
    for later in assignments {
        for name in &later.after {
            if !graph.contains_key(name.as_str()) {
                problems.push((later.workspace.as_str(), unknown(later, name)));
            } else if *name == later.workspace {
                problems
                    .push((name, format!("the dependency order has a cycle: `{0}` comes after `{0}`. Remove the workspace's own name from its `after` in `plangate.yaml`", inert(name))));
            }
        }
    }
    if let Err(cycle) = ordered(&graph, &graph.keys().collect()) {
        problems.extend(cycle.0.first().map(|first| (**first, cycle.refusal(|name| inert(name)))));
    }
    problems
}

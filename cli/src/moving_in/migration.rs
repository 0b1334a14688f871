//! The workspaces of a repository that a migration command works on.

use std::collections::BTreeMap;
use std::path::PathBuf;

use plangate_base::ordering::Graph;
use plangate_bundle::{Limits, configuration_folders};
use plangate_records::config::repository::{Assignment, RepositorySettings};

use super::local_workspace::{LocalWorkspace, Setup, by_location, listed};
use super::outcome::{Outcome, Status};
use super::selection::Selection;
use crate::api::Api;
use crate::api::parallel::in_parallel;
use crate::error::CliError;
use crate::operations::state::RemoteWorkspace;
use crate::output::console::Console;
use crate::proposals::terragrunt::local_terragrunt;
use crate::repository::settings::SettingsFile;
use crate::repository::{shown, top};

/// A workspace, as the repository and the control plane know it.
#[derive(Debug)]
pub(super) struct Workspace {
    pub(super) local: LocalWorkspace,
    pub(super) remote: RemoteWorkspace,
    is_chosen: bool,
}

impl Workspace {
    pub(super) fn name(&self) -> &str {
        self.local.name()
    }

    /// Whether a full run has been applied.
    pub(super) fn is_verified(&self) -> bool {
        self.remote.known.as_ref().is_some_and(|known| known.current.is_some())
    }

    /// Prints what a command has done with it.
    pub(super) fn report(&self, console: &Console, result: Result<(Status, String), String>) -> Outcome {
        Outcome::report(console, &self.local.folder, self.name(), result)
    }
}

/// The directories of a repository, and the workspaces that `plangate.yaml` gives them.
pub(super) struct Assignments {
    pub(super) top: PathBuf,
    pub(super) settings: RepositorySettings,
    pub(super) folders: Vec<String>,
    all: Vec<(String, Assignment)>,
    selection: Selection,
}

impl Assignments {
    /// Reads the repository around the current directory. The command is limited to the `named` directories, if there are any.
    pub(super) fn read(named: &[PathBuf]) -> Result<Self, CliError> {
        let top = top()?;
        let settings = SettingsFile::read(&top)?.map(|file| file.settings).unwrap_or_default();
        let folders = configuration_folders(&top, &Limits::default())?;

        let mut all = Vec::new();
        for folder in &folders {
            let rule = settings.rule(folder).map_err(|error| CliError::Usage(error.to_string()))?;
            all.extend(rule.into_iter().flat_map(|rule| rule.assignments).map(|one| (folder.clone(), one)));
        }
        let assignments = Self { selection: Selection::new(&top, named)?, top, settings, folders, all };
        if assignments.chosen().next().is_none() {
            return Err(CliError::Usage(
                "no directory has a workspace in `plangate.yaml`: run `plangate repo init` first".to_owned(),
            ));
        }
        Ok(assignments)
    }

    pub(super) fn chosen(&self) -> impl Iterator<Item = &Assignment> {
        self.all.iter().filter(|(folder, _)| self.selection.covers(folder)).map(|(_, assignment)| assignment)
    }
}

pub(super) struct Migration {
    pub(super) repository: Assignments,
    /// All that could be read, because any can have or read the state of a chosen one.
    pub(super) workspaces: Vec<Workspace>,
    /// The chosen ones that cannot be worked on.
    pub(super) failures: Vec<Outcome>,
}

impl Migration {
    pub(super) fn read(api: &Api<'_>, console: &Console, named: &[PathBuf]) -> Result<Self, CliError> {
        let repository = Assignments::read(named)?;
        let results = in_parallel(&repository.all, |(folder, assignment)| {
            let is_chosen = repository.selection.covers(folder);
            let remote = RemoteWorkspace::read(api, &assignment.workspace)?;
            let setup = Setup::of(&remote.spec, is_chosen.then(local_terragrunt));
            let local = LocalWorkspace::read(&repository.top, folder, assignment.clone(), setup)?;
            Ok::<_, CliError>(Workspace { local, remote, is_chosen })
        });

        let mut workspaces = Vec::new();
        let mut failures = Vec::new();
        for ((folder, assignment), result) in repository.all.iter().zip(results) {
            match result {
                Ok(workspace) => workspaces.push(workspace),
                Err(_) if !repository.selection.covers(folder) => {}
                Err(error) => {
                    failures.push(Outcome::report(console, folder, &assignment.workspace, Err(error.to_string())))
                }
            }
        }
        for (conflict, workspace) in conflicts(&workspaces).into_iter().zip(&mut workspaces) {
            if let Some(conflict) = conflict.filter(|_| workspace.is_chosen) {
                workspace.is_chosen = false;
                failures.push(workspace.report(console, Err(conflict)));
            }
        }
        Ok(Self { repository, workspaces, failures })
    }

    pub(super) fn chosen(&self) -> Vec<&Workspace> {
        self.workspaces.iter().filter(|workspace| workspace.is_chosen).collect()
    }

    /// Returns each unverified workspace with the unverified ones that it reads. Only an apply publishes outputs.
    pub(super) fn dependencies(&self) -> Graph<String> {
        let open = BTreeMap::from_iter(
            self.workspaces.iter().filter(|one| !one.is_verified()).map(|one| (&one.remote.id, one)),
        );
        let sources = |one: &Workspace| {
            one.remote.spec.reads.iter().filter_map(|read| Some(open.get(&read.workspace)?.name().to_owned())).collect()
        };
        open.values().map(|one| (one.name().to_owned(), sources(one))).collect()
    }
}

/// Returns for each workspace whether another directory has the same workspace or the same state.
fn conflicts(workspaces: &[Workspace]) -> Vec<Option<String>> {
    let owners = by_location(workspaces.iter().map(|workspace| &workspace.local));
    let conflict = |one: &Workspace| {
        if let Some(other) =
            workspaces.iter().find(|other| other.remote.id == one.remote.id && !std::ptr::eq(*other, one))
        {
            return Some(format!(
                "this workspace is also assigned to `{}`: correct `plangate.yaml`",
                shown(&other.local.folder)
            ));
        }
        let location = one.local.location().ok()?;
        let names = listed(owners.get(&location).filter(|owners| owners.len() > 1)?.iter().map(|owner| owner.name()));
        Some(format!("{names} would share the state `{location}`: correct their backends or their `engine_workspace`"))
    };
    workspaces.iter().map(conflict).collect()
}

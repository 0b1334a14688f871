//! The workspaces of a repository that a migration command works on.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use plangate_api::MigrationAnswer;
use plangate_base::ordering::Graph;
use plangate_bundle::{Limits, configuration_folders};
use plangate_records::migration::{MigrationRecord, is_unique_location};
use plangate_records::settings::repository::{Assignment, RepositorySettings};

use super::local_workspace::{LocalWorkspace, ONCE_PER_ACCOUNT, Setup, by_location, listed};
use super::outcome::{Outcome, Status};
use super::own_state;
use super::selection::Selection;
use crate::api::Api;
use crate::api::parallel::in_parallel;
use crate::error::CliError;
use crate::format::shell_word;
use crate::operations::state::RemoteWorkspace;
use crate::output::console::Console;
use crate::proposals::terragrunt::local_terragrunt;
use crate::repository::settings::SettingsFile;
use crate::repository::{shown, top};

/// For a workspace that keeps its state in the team's backend.
pub(super) const TO_SEAL: &str =
    "To copy it into plangate, first run `plangate repo init --seal-state` and `plangate-install`";

/// A workspace, as the repository and the control plane know it.
#[derive(Debug)]
pub(super) struct Workspace {
    pub(super) local: LocalWorkspace,
    pub(super) remote: RemoteWorkspace,
    /// As of the start of the command.
    pub(super) record: MigrationRecord,
    /// Whether plangate may then have held the only current copy of its state.
    pub(super) has_only_copy: bool,
    /// Whether it then had no state, awaited none, and was not started empty.
    pub(super) is_undecided: bool,
    /// Its directory, as a word for the caller's shell.
    pub(super) directory: String,
    is_chosen: bool,
}

impl Workspace {
    pub(super) fn name(&self) -> &str {
        self.local.name()
    }

    /// Where it keeps its state, if that is the team's own backend.
    pub(super) fn kept_state(&self) -> Option<String> {
        self.remote.spec.backend.as_ref().map(|backend| backend.location().url())
    }

    /// Reports that a command which moves states has nothing to do there, with the `way` to what a person may have meant.
    pub(super) fn skip_kept(&self, console: &Console, way: &str) -> Option<Outcome> {
        let message = format!("skipped, because it keeps its state at `{}`. {way}", self.kept_state()?);
        Some(self.report(console, Ok((Status::Skipped, message))))
    }

    /// Whether plangate applies there, and has published the outputs of the live state.
    pub(super) fn is_live(&self) -> bool {
        let has_applied = self.remote.known.as_ref().is_some_and(|known| known.current.is_some());
        self.record.is_verified() || self.record.status.is_none() && has_applied
    }

    /// Whether it was started empty, or has created its own state where no other was found.
    pub(super) fn starts_empty(&self, top: &Path) -> bool {
        let has_no_other = self.remote.spec.old_state.is_some() || self.local.old_state(top).is_none();
        self.record.status.is_none() && has_no_other && !self.may_be_new(top)
    }

    /// Whether only a person can tell if its root module is new: it has neither a backend nor a state.
    pub(super) fn may_be_new(&self, top: &Path) -> bool {
        self.is_undecided && self.local.old_state(top).is_none()
    }

    /// What to do about that.
    pub(super) fn new_or_elsewhere(&self) -> String {
        format!(
            "its root module has no backend and no state here. If a pipeline keeps one elsewhere, copy it with `plangate state adopt {0} \
             FILE`. If it is new, run `plangate state adopt {0} --empty`",
            shell_word(self.name())
        )
    }

    /// Requires that the configuration names the `recorded` state, as far as both are known.
    pub(super) fn check_location(&self, recorded: Option<&str>) -> Result<(), String> {
        match recorded.filter(|recorded| is_unique_location(recorded)).zip(self.local.location().ok()) {
            Some((recorded, configured)) if recorded != configured => Err(format!(
                "the workspace awaits the state at `{recorded}`, but the configuration names `{configured}`. If that is right, run \
                 `plangate repo init {}` and `plangate-install`",
                self.directory
            )),
            _ => Ok(()),
        }
    }

    /// Where the old tool has its state, or else the type of its backend.
    pub(super) fn old_location(&self) -> String {
        self.local.location().unwrap_or_else(|_| format!("the {} backend", self.local.root.backend.kind))
    }

    pub(super) fn outcome(&self, status: Status, message: String) -> Outcome {
        Outcome::new(&self.local.folder, self.name(), status, message)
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
        let current = std::env::current_dir().unwrap_or_default();
        let results = in_parallel(&repository.all, |(folder, assignment)| {
            let is_chosen = repository.selection.covers(folder);
            let remote = RemoteWorkspace::read(api, &assignment.workspace)?;
            let setup = Setup::of(&remote.spec, is_chosen.then(local_terragrunt));
            let local = LocalWorkspace::read(&repository.top, folder, assignment.clone(), setup)?;
            let MigrationAnswer { migration: record, only_copy, undecided, .. } = own_state::holder(api, &remote.id)?;
            let (has_only_copy, is_undecided) = (only_copy != Some(false), undecided);
            let path = repository.top.join(folder);
            let directory = shell_word(shown(&path.strip_prefix(&current).unwrap_or(&path).to_string_lossy()));
            Ok::<_, CliError>(Workspace { local, remote, record, has_only_copy, is_undecided, directory, is_chosen })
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
            if workspace.is_chosen
                && let Some(conflict) = conflict
            {
                workspace.is_chosen = false;
                failures.push(workspace.report(console, Err(conflict)));
            }
        }
        Ok(Self { repository, workspaces, failures })
    }

    pub(super) fn chosen(&self) -> Vec<&Workspace> {
        self.workspaces.iter().filter(|workspace| workspace.is_chosen).collect()
    }

    /// Whether `workspace` is the default engine workspace of a directory that has others. Teams often leave that one empty.
    pub(super) fn is_spare_default(&self, workspace: &Workspace) -> bool {
        let local = &workspace.local;
        let is_sibling =
            |other: &Workspace| other.local.folder == local.folder && other.local.engine_workspace.is_some();
        local.engine_workspace.is_none() && self.workspaces.iter().any(is_sibling)
    }

    /// Returns each unverified workspace with the unverified ones that it reads. Only an apply publishes outputs. `adopted` are the
    /// names of those that this command has adopted.
    pub(super) fn dependencies(&self, adopted: &BTreeSet<&str>) -> Graph<String> {
        let is_open = |one: &&Workspace| !one.is_live() || adopted.contains(one.name());
        let open = BTreeMap::from_iter(self.workspaces.iter().filter(is_open).map(|one| (&one.remote.id, one)));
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
        let owners = owners.get(&location).filter(|owners| owners.len() > 1)?;
        let names = listed(owners.iter().map(|owner| owner.name()));
        if owners.iter().any(|owner| owner.has_computed_location) {
            return Some(format!("{names} would share the state `{location}`. {ONCE_PER_ACCOUNT}"));
        }
        Some(format!("{names} would share the state `{location}`: correct their backends or their `engine_workspace`"))
    };
    workspaces.iter().map(conflict).collect()
}

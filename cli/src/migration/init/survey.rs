//! The root modules of a repository, with the workspaces that they have and those that they get.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use plangate_base::ids::WorkspaceId;
use plangate_bundle::{DEFAULT_WORKSPACE, Limits, Source, UsageReader, configuration_folders};
use plangate_records::settings::repository::Assignment;
use plangate_records::settings::workspace::Engine;
use plangate_terragrunt::read_usage;

use crate::args::repo::RepoInit;
use crate::error::CliError;
use crate::migration::atlantis::{Atlantis, Project};
use crate::migration::deployment::{Deployment, RecordedLocation};
use crate::migration::discovery;
use crate::migration::engines::{Engines, Needs, Pin};
use crate::migration::hints::Hints;
use crate::migration::left_out::{LeftOut, Retry};
use crate::migration::local_workspace::{LocalWorkspace, Setup};
use crate::migration::selection::Selection;
use crate::migration::value_files::{self, words};
use crate::output::console::Console;
use crate::repository::roots::{Role, Roles};
use crate::repository::settings::SettingsFile;
use crate::repository::shown;

/// The most characters that a name takes from its folder or its project.
const NAME: usize = 80;

/// What the command has been given.
pub(super) struct Inputs<'a> {
    pub(super) top: &'a Path,
    pub(super) file: &'a SettingsFile,
    pub(super) deployment: &'a Deployment<'a>,
    pub(super) selection: &'a Selection,
    pub(super) hints: &'a Hints,
    pub(super) args: &'a RepoInit,
    pub(super) console: &'a Console,
}

#[derive(Debug)]
pub(super) struct Survey {
    /// All folders with configuration.
    pub(super) folders: Vec<String>,
    pub(super) roles: Roles,
    pub(super) atlantis: Atlantis,
    /// The workspaces that `plangate.yaml` has.
    pub(super) assigned: Vec<LocalWorkspace>,
    pub(super) new: Vec<LocalWorkspace>,
    /// The engines of the workspaces that the settings lack, by their names.
    pub(super) engines: BTreeMap<String, Engine>,
    /// The engine of each workspace with the reason for it, by their names.
    pub(super) engine_choices: BTreeMap<String, (Engine, String)>,
    /// The locations that replace those in the settings, by the names of their workspaces.
    pub(super) corrections: BTreeMap<String, RecordedLocation>,
    /// The folders that get no workspace or no settings yet, with the causes.
    pub(super) left_out: BTreeMap<String, String>,
    /// For some of them, the options that take them in.
    pub(super) retries: BTreeMap<String, Vec<Retry>>,
    /// Those of them whose backends have no lock, which nobody has confirmed.
    pub(super) without_lock: BTreeSet<String>,
    /// The folders that nothing calls, and that look like modules or shared files.
    pub(super) modules: Vec<String>,
    /// What a person has to settle, each with its place.
    pub(super) notes: BTreeSet<(String, String)>,
}

impl Survey {
    /// Works out the workspaces. `repository` is the name that makes theirs unique.
    pub(super) fn of(inputs: &Inputs<'_>, repository: &str) -> Result<Self, CliError> {
        let limits = Limits::default();
        let folders = configuration_folders(inputs.top, &limits)?;
        let mut reader = UsageReader::new(inputs.top, &limits)?;
        let mut roles = Roles::new(inputs.top);
        for folder in &folders {
            let source = Source::of_repository(inputs.top, folder, &limits)?;
            roles.add(&source, &read_usage(&mut reader, &source).unwrap_or_default(), &limits);
        }
        let mut survey = Self {
            atlantis: Atlantis::read(inputs.top, &folders)?,
            folders: folders.clone(),
            roles,
            assigned: Vec::new(),
            new: Vec::new(),
            engines: BTreeMap::new(),
            engine_choices: BTreeMap::new(),
            corrections: BTreeMap::new(),
            left_out: BTreeMap::new(),
            retries: BTreeMap::new(),
            without_lock: BTreeSet::new(),
            modules: Vec::new(),
            notes: BTreeSet::new(),
        };
        for folder in &folders {
            let added = match inputs.file.settings.rule(folder).map_err(|error| CliError::Usage(error.to_string()))? {
                Some(rule) => survey.add_assigned(inputs, folder, rule.assignments),
                None => survey.add_unassigned(inputs, folder),
            };
            if let Err(left_out) = added {
                survey.leave_out(inputs, folder, left_out);
            }
        }
        survey.settle_locations(inputs);
        if inputs.args.beside {
            survey.leave_out_unobservable(inputs.deployment);
        }
        survey.name_workspaces(repository, inputs);
        survey.keep_states(inputs)?;
        survey.choose_engines(inputs)?;
        survey.order_workspaces(inputs.selection);
        survey.note_assumptions(inputs);
        Ok(survey)
    }

    pub(super) fn workspaces(&self) -> impl Iterator<Item = &LocalWorkspace> + Clone {
        self.assigned.iter().chain(&self.new)
    }

    pub(super) fn leave_out(&mut self, inputs: &Inputs<'_>, folder: &str, LeftOut { cause, retries }: LeftOut) {
        self.left_out.insert(folder.to_owned(), cause);
        // The next run names the directory, and would then give it options that were meant for another.
        let has_same_options = inputs.selection.names(folder) || !inputs.hints.name_states();
        if has_same_options && !retries.is_empty() {
            self.retries.insert(folder.to_owned(), retries);
        }
    }

    fn add_unassigned(&mut self, inputs: &Inputs<'_>, folder: &str) -> Result<(), LeftOut> {
        if !inputs.selection.covers(folder) {
            return Ok(());
        }
        let is_named = inputs.selection.names(folder);
        let projects = self.atlantis.projects_in(folder);
        let is_asked_for = is_named || !projects.is_empty();
        match self.roles.of(folder) {
            Role::Called if !is_asked_for => {}
            Role::Library | Role::Unclear if !is_asked_for => self.modules.push(folder.to_owned()),
            _ => self.new.extend(discovery::workspaces(inputs.top, folder, &projects, inputs.hints, is_named)?),
        }
        Ok(())
    }

    /// Adds the workspaces that a folder has, and those for its further states.
    fn add_assigned(&mut self, inputs: &Inputs<'_>, folder: &str, assignments: Vec<Assignment>) -> Result<(), LeftOut> {
        let projects = self.atlantis.projects_in(folder);
        let mut present = Vec::new();
        let mut failure = None;
        for assignment in assignments {
            match assigned(inputs, folder, assignment, &projects) {
                Ok(workspace) => present.push(workspace),
                Err(cause) => failure = Some(cause),
            }
        }
        self.assigned.extend(present.iter().cloned());
        if let Some(cause) = failure {
            return Err(cause.into());
        }
        for mut workspace in candidates(inputs, folder, &present, &projects)? {
            if workspace.location().is_ok() && present.iter().all(|one| one.location() != workspace.location()) {
                if let Some(stateless) = present.iter().find(|one| is_mistaken_for_new(inputs, one, &workspace)) {
                    let cause = format!(
                        "its workspace `{}` has no backend, and would create the resources of that state again. Add the settings \
                         to its `backend_config` in `plangate.yaml`, and run the command with this directory",
                        stateless.name()
                    );
                    return Err(cause.into());
                }
                let mut environment = value_files::environment_of_backend(&workspace.assignment);
                if environment.is_empty() && workspace.name().is_empty() && workspace.root.backend.uses_variables {
                    environment
                        .extend(workspace.assignment.var_files.last().map(|file| value_files::environment_in(file)));
                }
                if !workspace.name().starts_with(&environment) {
                    workspace.assignment.workspace = format!("{environment}-{}", workspace.name());
                }
                self.new.push(workspace);
            }
        }
        Ok(())
    }

    /// A workspace that cannot read its state in place must not become one that can apply.
    fn leave_out_unobservable(&mut self, deployment: &Deployment<'_>) {
        let mut is_observable = |workspace: &LocalWorkspace| {
            workspace.beside().map_err(|cause| self.left_out.entry(workspace.folder.clone()).or_insert(cause)).is_ok()
        };
        self.new.retain(&mut is_observable);
        self.assigned.retain(|workspace| deployment.engine(workspace.name()).is_some() || is_observable(workspace));
    }

    /// Names the new workspaces after their projects or folders. A name in the settings can belong to another repository, so it is never
    /// taken.
    fn name_workspaces(&mut self, repository: &str, inputs: &Inputs<'_>) {
        let settings = &inputs.file.settings;
        let rules = settings.folders.keys().filter_map(|folder| settings.rule(folder).ok().flatten());
        let mut taken: BTreeSet<String> = rules.flat_map(|rule| rule.assignments).map(|one| one.workspace).collect();
        taken.extend(self.assigned.iter().map(|workspace| workspace.name().to_owned()));
        taken.insert("try-out".to_owned());
        for workspace in &mut self.new {
            let folders = workspace.folder.split('/').filter(|name| !["terraform", "terragrunt"].contains(name));
            let folder = shortened(&joined(&Vec::from_iter(folders)));
            let project = self.atlantis.project_of(workspace).and_then(|project| project.name.as_deref());
            let of_project = shortened(&joined(&[project.unwrap_or_default()]));
            let own = joined(&[if folder.is_empty() { repository } else { &folder }, workspace.name()]);
            let long = joined(&[repository, &folder, workspace.name()]);
            let numbered = (2..).map(|number| format!("{long}-{number}"));
            let is_free =
                |name: &String| !name.is_empty() && !taken.contains(name) && inputs.deployment.engine(name).is_none();
            workspace.assignment.workspace =
                [of_project, own, long.clone()].into_iter().chain(numbered).find(is_free).unwrap_or_default();
            taken.insert(workspace.name().to_owned());
        }
    }

    /// Gives an engine to each workspace that the settings lack, or leaves its folder out.
    fn choose_engines(&mut self, inputs: &Inputs<'_>) -> Result<(), CliError> {
        let Inputs { top, deployment, .. } = *inputs;
        let mut shown_engines = self.workspaces().filter_map(|workspace| workspace.root.engine);
        let usual = shown_engines.next().filter(|first| shown_engines.all(|other| other == *first));
        drop(shown_engines);
        let mut engines = Engines::new(deployment.engines(), usual);
        let mut without_engine = BTreeMap::new();
        // The settings have workspaces by name. One that is assigned by its id exists, and is written elsewhere.
        for workspace in self.assigned.iter().chain(&self.new).filter(|one| one.name().parse::<WorkspaceId>().is_err())
        {
            let project = self.atlantis.project_of(workspace).cloned().unwrap_or_default();
            let known = deployment.engine(workspace.name());
            let pin = project.pin.or_version_file(top, workspace, usual);
            let needs = Needs { root: &workspace.root, lock_file: takes_lock_file(inputs, workspace) };
            let Some(engine) = known.cloned().or_else(|| engines.choose(needs, &pin)) else {
                without_engine.insert(workspace.folder.clone(), engines.explain_none(needs, &pin)?);
                continue;
            };
            let reason = match (known, &pin.file) {
                (None, _) => engines.explain(&engine, &workspace.root, &pin),
                (Some(_), Some(file)) if pin.name != Some(engine.name) => {
                    format!("already in the settings file, although `{file}` names the other engine")
                }
                (Some(_), _) => "already in the settings file".to_owned(),
            };
            self.engine_choices.insert(workspace.name().to_owned(), (engine.clone(), reason));
            if project.pin.version.as_ref().is_some_and(|version| *version != engine.version) {
                let what = format!("`terraform_version`, because the workspace has {engine}");
                self.atlantis.add_unused(&what, &project.label());
            }
            if project.pin.name.is_some_and(|name| name != engine.name) {
                let what = format!("`terraform_distribution`, because the workspace has {engine}");
                self.atlantis.add_unused(&what, &project.label());
            }
            if !needs.are_met_by(&engine) {
                let needs = needs.in_words(&Pin::default());
                let note = format!(
                    "workspace `{}` uses {engine}, but the root module needs {needs}: change the workspace's `engine`, or the root module",
                    workspace.name()
                );
                self.notes.insert((shown(&workspace.folder).to_owned(), note));
            }
            if known.is_none() {
                if deployment.image_lacks(&engine) {
                    let note = format!(
                        "the runner image does not include {engine}, which new workspaces use: add that version to this list"
                    );
                    self.notes.insert(("image.engines".to_owned(), note));
                }
                self.engines.insert(workspace.name().to_owned(), engine);
            }
        }
        self.new.retain(|workspace| !without_engine.contains_key(&workspace.folder));
        self.assigned.retain(|workspace| {
            !without_engine.contains_key(&workspace.folder) || deployment.engine(workspace.name()).is_some()
        });
        self.left_out.append(&mut without_engine);
        Ok(())
    }

    /// Gives the new workspaces the order of their projects, and notes what of Atlantis has no workspace.
    fn order_workspaces(&mut self, selection: &Selection) {
        let before: Vec<LocalWorkspace> = self.workspaces().cloned().collect();
        let named: Vec<(&Project, &str)> =
            before.iter().filter_map(|one| Some((self.atlantis.project_of(one)?, one.name()))).collect();
        let mut unused = Vec::new();
        for workspace in &mut self.new {
            if let Some(project) = self.atlantis.project_of(workspace) {
                workspace.assignment.after = Atlantis::earlier(project, &named);
                workspace.assignment.after.retain(|name| *name != workspace.assignment.workspace);
            }
        }
        for workspace in self.workspaces() {
            let Some(project) = self.atlantis.project_of(workspace) else { continue };
            for name in Atlantis::unknown_dependencies(project, &named) {
                unused.push((format!("`depends_on` `{name}`, because that project has no workspace"), project.label()));
            }
            let is_missing = |name: &String| name != workspace.name() && !workspace.assignment.after.contains(name);
            for name in Atlantis::earlier(project, &named).into_iter().filter(is_missing) {
                unused.push((
                    format!("the project's execution order: add `after: [{name}]` in `plangate.yaml`"),
                    project.label(),
                ));
            }
            for file in project.var_files.iter().filter(|file| !workspace.assignment.var_files.contains(file)) {
                unused.push((
                    format!("the variable file `{file}`, which is not in the workspace's `var_files`"),
                    project.label(),
                ));
            }
        }
        for project in self.atlantis.projects.iter().filter(|project| selection.covers(&project.folder)) {
            if !before.iter().any(|workspace| project.is(workspace)) {
                unused.push((
                    "an Atlantis project that has no workspace: pass its directory to `repo init` to add one"
                        .to_owned(),
                    project.label(),
                ));
            }
        }
        for (what, project) in unused {
            self.atlantis.add_unused(&what, &project);
        }
    }
}

/// Whether `present` has no state only because a pipeline adds the backend that `found` has.
fn is_mistaken_for_new(inputs: &Inputs<'_>, present: &LocalWorkspace, found: &LocalWorkspace) -> bool {
    found.has_s3_backend() && present.old_state(inputs.top).is_none()
}

/// Whether the applies of a workspace take a lock file, once the command has ended.
fn takes_lock_file(inputs: &Inputs<'_>, workspace: &LocalWorkspace) -> bool {
    let (name, args) = (workspace.name(), inputs.args);
    let is_covered = inputs.selection.covers(&workspace.folder);
    let present = if args.seal_state && is_covered { None } else { inputs.deployment.backend(name) };
    match workspace.kept.as_ref().or(present) {
        Some(backend) => backend.takes_lock_file(),
        None if inputs.lacks(workspace) => !args.beside,
        None => inputs.deployment.can_apply(name) || (args.end_beside && is_covered),
    }
}

/// The workspaces that the command line asks for in a folder that has the `present` ones.
///
/// Options are meant for such a folder only if it is named, or if a backend file is beside one that it uses. Otherwise `bucket=old` for
/// one partial backend would give every folder a second state.
fn candidates(
    inputs: &Inputs<'_>,
    folder: &str,
    present: &[LocalWorkspace],
    projects: &[&Project],
) -> Result<Vec<LocalWorkspace>, LeftOut> {
    let Some(first) = present.first() else { return Ok(Vec::new()) };
    let is_named = inputs.selection.names(folder);
    let names_by_values = first.root.backend.uses_variables && !inputs.hints.var_files.is_empty();
    if !inputs.hints.name_states() && !names_by_values {
        let mut missing = projects.to_vec();
        missing.retain(|project| is_named && !present.iter().any(|workspace| project.is(workspace)));
        return Ok(discovery::of_projects(inputs.top, &missing, inputs.hints)?);
    }
    let given: Vec<String> =
        inputs.hints.backend_files.iter().map(|file| value_files::relative(folder, file)).collect();
    let mut used = present.iter().flat_map(|one| &one.assignment.backend_config).filter(|entry| !entry.contains('='));
    let is_beside = used.any(|used| given.iter().any(|given| Path::new(given).parent() == Path::new(used).parent()));
    if !(is_named || is_beside && inputs.selection.covers(folder)) {
        return Ok(Vec::new());
    }
    // What the options leave open is as in the present workspaces.
    let mut hints = inputs.hints.clone();
    if hints.engine_workspaces.is_empty() {
        let names: BTreeSet<&str> = present.iter().map(LocalWorkspace::engine_workspace).collect();
        hints.engine_workspaces = names.into_iter().map(str::to_owned).collect();
    }
    let has_one_backend = present.iter().all(|one| one.assignment.backend_config == first.assignment.backend_config);
    if given.is_empty() && hints.backend_settings.is_empty() && has_one_backend {
        hints.backend_settings.clone_from(&first.assignment.backend_config);
    }
    discovery::workspaces(inputs.top, folder, &[], &hints, true)
}

/// A workspace of `plangate.yaml`. If the settings lack it, its name shows its engine workspace: as that of a project, or by its end.
fn assigned(
    inputs: &Inputs<'_>,
    folder: &str,
    assignment: Assignment,
    projects: &[&Project],
) -> Result<LocalWorkspace, String> {
    let read = |workspace: &str| {
        let setup = Setup::of_engine_workspace(workspace);
        LocalWorkspace::read(inputs.top, folder, assignment.clone(), setup).map_err(|error| error.to_string())
    };
    if let Some(workspace) = inputs.deployment.engine_workspace(&assignment.workspace) {
        return read(workspace);
    }
    let has_name = |name: &String| joined(&[name]) == assignment.workspace;
    if let Some(project) = projects.iter().find(|project| project.name.as_ref().is_some_and(has_name)) {
        return read(&project.engine_workspace);
    }
    let workspaces = match projects {
        [] => discovery::engine_workspaces(inputs.top, &read(DEFAULT_WORKSPACE)?, inputs.hints, false)
            .map_err(|left_out| left_out.cause)?,
        projects => projects.iter().map(|project| project.engine_workspace.clone()).collect(),
    };
    let name: Vec<String> = words(&assignment.workspace).collect();
    let fitting = workspaces.iter().filter(|workspace| name.ends_with(&Vec::from_iter(words(workspace))));
    let default = || workspaces.iter().find(|workspace| *workspace == DEFAULT_WORKSPACE);
    read(fitting.max_by_key(|workspace| workspace.len()).or_else(default).ok_or_else(|| {
        let name = &assignment.workspace;
        format!("cannot tell which OpenTofu/Terraform workspace `{name}` uses, because its name does not end with one: add the workspace to \
         `deploy.json` with its `engine_workspace`")
    })?)
}

/// `shop-eu-live` for `shop/EU` and `live`.
fn joined(parts: &[&str]) -> String {
    Vec::from_iter(parts.iter().flat_map(|part| words(part))).join("-")
}

/// The end of a name that is too long.
fn shortened(name: &str) -> String {
    let end: String = name.chars().skip(name.chars().count().saturating_sub(NAME)).collect();
    end.trim_start_matches('-').to_owned()
}

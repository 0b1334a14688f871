//! `plangate repo init`

mod report;

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

use plangate_base::ids::WorkspaceId;
use plangate_base::purpose::RepositoryName;
use plangate_bundle::{
    Backend, DEFAULT_WORKSPACE, Git, Limits, SETTINGS_FILE_NAMES, Source, UsageReader, configuration_folders,
};
use plangate_records::config::repository::Assignment;

use super::assignments;
use super::deployment::{Common, Deployment};
use super::discovery::{self, Hints, words};
use super::layers::Layers;
use super::local_workspace::{LocalWorkspace, Setup, by_location, listed};
use super::readers::Readers;
use super::selection::{Selection, in_repository};
use crate::args::repo::RepoInit;
use crate::error::CliError;
use crate::exit::Exit;
use crate::files::text_file::read_text;
use crate::format::inert;
use crate::output::console::Console;
use crate::pull_requests::check::shown;
use crate::repository::settings::{self, SettingsFile};
use crate::repository::top;

/// The most characters that a name takes from its folder.
const NAME: usize = 80;

/// The root modules of a repository.
#[derive(Debug, Default)]
struct Survey {
    /// The workspaces that `plangate.yaml` has.
    assigned: Vec<LocalWorkspace>,
    new: Vec<LocalWorkspace>,
    /// The folders that get no workspace or no settings yet, with the causes.
    left_out: BTreeMap<String, String>,
    /// The folders that nothing calls, and that look like modules.
    modules: Vec<String>,
}

/// Writes the workspaces of the repository around the current folder into `plangate.yaml` and the settings of the deployment.
///
/// # Errors
/// One of the files is invalid or cannot be written.
pub(crate) fn init(console: &Console, args: &RepoInit) -> Result<Exit, CliError> {
    let (top, [name, _]) = (top()?, SETTINGS_FILE_NAMES);
    let file = SettingsFile::read(&top)?.map_or_else(|| SettingsFile::parse(name, b""), Ok)?;
    let (deployment, selection) = (Deployment::read(&args.settings)?, Selection::new(&top, &args.folders)?);
    let repository: Option<RepositoryName> =
        Git::new(&top).text(&["ls-remote", "--get-url"]).and_then(|address| address.parse().ok());
    let mut survey = Survey::of(&top, &file, &deployment, &selection, &hints(&top, args)?)?;
    survey.leave_out_shared_states();
    let own = Source::alone(&top).own_top_folder();
    let own = repository.as_ref().and_then(|name| name.as_str().rsplit('/').next()).unwrap_or(&own);
    survey.name_workspaces(own, &file, &deployment);

    let workspaces = [survey.assigned.as_slice(), &survey.new].concat();
    let mut readers = Readers::of(&workspaces);
    // The settings have workspaces by name. One that is assigned by its id exists, and is written elsewhere.
    let (by_id, by_name): (Vec<&LocalWorkspace>, Vec<&LocalWorkspace>) =
        workspaces.iter().partition(|workspace| workspace.name().parse::<WorkspaceId>().is_ok());
    let graph = readers.graph();
    for (name, sources) in by_id.iter().filter_map(|workspace| graph.get_key_value(workspace.name())) {
        if !sources.is_empty() || graph.values().any(|sources| sources.contains(name)) {
            let note = format!("`{name}` is assigned by its id: write `reads` and `output_readers` into its document");
            readers.notes.insert((file.name.clone(), note));
        }
    }
    readers.notes.extend(Layers::of(graph).cycles.into_iter().map(|cycle| ("reads".to_owned(), cycle)));
    let parameters = [("ApplyPolicyArns", &args.apply_policy), ("AdoptPrincipalArns", &args.adopter)];
    let parameters = parameters.into_iter().filter(|(_, arns)| !arns.is_empty());
    let parameters = parameters.map(|(name, arns)| (name, arns.join(","))).collect();
    let common = Common { repository: repository.as_ref(), parameters, selection: &selection };
    let settings = deployment.with(&by_name, &readers, &common)?;
    let files = [(top.join(&file.name), survey.assignments(&top, &file)?), (args.settings.clone(), settings)];
    let written = write_all(files.into_iter().filter_map(|(path, text)| Some((path, text?))))?;
    report::Report::new(&survey, &readers, &written).print(console, args, deployment.is_complete())?;
    Ok(if survey.left_out.is_empty() { Exit::Success } else { Exit::Refused })
}

fn hints(top: &Path, args: &RepoInit) -> Result<Hints, CliError> {
    let mut hints = Hints { engine_workspaces: args.engine_workspace.clone(), ..Hints::default() };
    hints.engine_workspaces.sort();
    hints.engine_workspaces.dedup();
    hints.var_files = args.var_file.iter().map(|file| in_repository(top, file)).collect::<Result<_, _>>()?;
    for entry in &args.backend_config {
        match entry.split_once('=') {
            None => hints.backend_files.push(in_repository(top, Path::new(entry))?),
            Some((name, _)) if Backend::is_public(name) => hints.backend_settings.push(entry.clone()),
            Some((name, _)) => {
                let next = "give it in a file, or to `repo adopt` in the environment";
                return Err(CliError::Usage(format!(
                    "`{}` can be a credential, and is not written: {next}",
                    inert(name)
                )));
            }
        }
    }
    Ok(hints)
}

impl Survey {
    fn of(
        top: &Path,
        file: &SettingsFile,
        deployment: &Deployment<'_>,
        selection: &Selection,
        hints: &Hints,
    ) -> Result<Self, CliError> {
        let (limits, mut survey) = (Limits::default(), Self::default());
        let (folders, mut reader) = (configuration_folders(top, &limits)?, UsageReader::new(top, &limits)?);
        let mut called = BTreeSet::new();
        for folder in &folders {
            let usage = reader.read(&Source::of_repository(top, folder, &limits)?);
            called.extend(usage.into_iter().flat_map(|usage| usage.modules.into_iter().chain(usage.included_units)));
        }
        for folder in &folders {
            let mut leave_out = |cause| drop(survey.left_out.insert(folder.clone(), cause));
            if let Some(rule) = file.settings.rule(folder).map_err(|error| CliError::Usage(error.to_string()))? {
                for assignment in rule.assignments {
                    match assigned(top, folder, assignment, deployment, hints) {
                        Ok(workspace) => survey.assigned.push(workspace),
                        Err(cause) => leave_out(cause),
                    }
                }
            } else if selection.names(folder) || selection.covers(folder) && !called.contains(folder) {
                match discovery::workspaces(top, folder, hints, selection.names(folder)) {
                    Ok(workspaces) if workspaces.is_empty() => survey.modules.push(folder.clone()),
                    Ok(workspaces) => survey.new.extend(workspaces),
                    Err(cause) => leave_out(cause),
                }
            }
        }
        Ok(survey)
    }

    /// Two workspaces with copies of one state would both manage its resources.
    fn leave_out_shared_states(&mut self) {
        let mut shared = BTreeMap::new();
        for (location, owners) in by_location(self.assigned.iter().chain(&self.new)) {
            let folders = listed(owners.iter().map(|owner| shown(&owner.folder)));
            let cause = format!(
                "`{location}` is the state of more than one workspace, in {folders}: give the others `[]` in `plangate.yaml`, or correct their backends"
            );
            shared
                .extend(owners.iter().filter(|_| owners.len() > 1).map(|owner| (owner.folder.clone(), cause.clone())));
        }
        for workspace in self.new.extract_if(.., |workspace| shared.contains_key(&workspace.folder)) {
            self.left_out.extend(shared.get(&workspace.folder).map(|cause| (workspace.folder, cause.clone())));
        }
    }

    /// Names the new workspaces after their folders. A name in the settings can belong to another repository, so it is never taken.
    fn name_workspaces(&mut self, repository: &str, file: &SettingsFile, deployment: &Deployment<'_>) {
        let rules = file.settings.folders.keys().filter_map(|folder| file.settings.rule(folder).ok().flatten());
        let mut taken: BTreeSet<String> = rules.flat_map(|rule| rule.assignments).map(|one| one.workspace).collect();
        taken.extend(self.assigned.iter().map(|workspace| workspace.name().to_owned()).chain(["try-out".to_owned()]));
        let joined = |parts: &[&str]| Vec::from_iter(parts.iter().flat_map(|part| words(part))).join("-");
        for workspace in &mut self.new {
            let folder = joined(&Vec::from_iter(
                workspace.folder.split('/').filter(|name| !["terraform", "terragrunt"].contains(name)),
            ));
            let folder: String = folder.chars().skip(folder.chars().count().saturating_sub(NAME)).collect();
            let own = joined(&[if folder.is_empty() { repository } else { &folder }, workspace.name()]);
            let long = joined(&[repository, &folder, workspace.name()]);
            let numbered = (2..).map(|number| format!("{long}-{number}"));
            let is_free = |name: &String| !taken.contains(name) && deployment.engine_workspace(name).is_none();
            workspace.assignment.workspace =
                [own, long.clone()].into_iter().chain(numbered).find(is_free).unwrap_or_default();
            taken.insert(workspace.name().to_owned());
        }
    }

    /// The text of `plangate.yaml` with the new workspaces, if there are any.
    fn assignments(&self, top: &Path, file: &SettingsFile) -> Result<Option<String>, CliError> {
        let mut folders: BTreeMap<String, Vec<Assignment>> = BTreeMap::new();
        for workspace in &self.new {
            folders.entry(shown(&workspace.folder).to_owned()).or_default().push(workspace.assignment.clone());
        }
        let path = top.join(&file.name);
        let text = if path.exists() { read_text(&path, settings::LIMIT)? } else { Vec::new() };
        (!folders.is_empty()).then(|| assignments::added(file, &String::from_utf8_lossy(&text), folders)).transpose()
    }
}

/// A workspace of `plangate.yaml`. If the settings lack it, the end of its name tells its engine workspace.
fn assigned(
    top: &Path,
    folder: &str,
    assignment: Assignment,
    deployment: &Deployment<'_>,
    hints: &Hints,
) -> Result<LocalWorkspace, String> {
    let read = |workspace: &str| {
        let setup = Setup::of_engine_workspace(workspace);
        LocalWorkspace::read(top, folder, assignment.clone(), setup).map_err(|error| error.to_string())
    };
    if let Some(workspace) = deployment.engine_workspace(&assignment.workspace) {
        return read(workspace);
    }
    let workspaces = discovery::engine_workspaces(top, &read(DEFAULT_WORKSPACE)?, hints, false)?;
    let name: Vec<String> = words(&assignment.workspace).collect();
    let fitting = workspaces.iter().filter(|workspace| name.ends_with(&Vec::from_iter(words(workspace))));
    let default = || workspaces.iter().find(|workspace| *workspace == DEFAULT_WORKSPACE);
    read(fitting.max_by_key(|workspace| workspace.len()).or_else(default).ok_or_else(|| {
        let name = &assignment.workspace;
        format!("`{name}` does not end with the name of an engine workspace: write it into the settings with its `engine_workspace`")
    })?)
}

/// Replaces files. All are prepared first, so that an error leaves them as they were.
fn write_all(files: impl Iterator<Item = (PathBuf, String)>) -> Result<Vec<PathBuf>, CliError> {
    let failed = |path: &Path, source| CliError::Write { path: inert(&path.to_string_lossy()), source };
    let prepare = |path: &Path, text: &str| {
        let real = fs::canonicalize(path).or_else(|_| std::path::absolute(path))?;
        let permissions =
            fs::metadata(&real).map_or_else(|_| PermissionsExt::from_mode(0o644), |file| file.permissions());
        let fresh = tempfile::Builder::new().permissions(permissions).tempfile_in(real.parent().unwrap_or(&real))?;
        fs::write(&fresh, text).map(|()| (fresh, real))
    };
    let prepared = files.map(|(path, text)| Ok((prepare(&path, &text).map_err(|error| failed(&path, error))?, path)));
    let prepared = prepared.collect::<Result<Vec<_>, CliError>>()?.into_iter();
    prepared
        .map(|((fresh, real), path)| fresh.persist(real).map_err(|error| failed(&path, error.error)).map(|_| path))
        .collect()
}

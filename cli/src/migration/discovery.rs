//! Works out the workspaces of a root module: one for each project of Atlantis, or else for each backend and each engine workspace.

use std::fs;
use std::path::{Path, PathBuf};

use plangate_bundle::{DEFAULT_WORKSPACE, Git, Unlocated};
use plangate_records::settings::repository::{self, Assignment};
use relative_path::RelativePath;

use super::atlantis::Project;
use super::left_out::{LeftOut, Retry};
use super::local_workspace::{LocalWorkspace, Setup, listed, with_remedy};
use super::location::LOCAL_WORKSPACES;
use super::state_bucket;

/// Words in the paths of value files that name no environment.
const FILLERS: [&str; 19] = [
    "azurerm",
    "backend",
    "backends",
    "conf",
    "config",
    "configs",
    "env",
    "environment",
    "environments",
    "envs",
    "gcs",
    "hcl",
    "json",
    "s3",
    "terraform",
    "tfbackend",
    "tfvars",
    "variables",
    "vars",
];

/// Words in the names of files that only show what to write.
const SAMPLES: [&str; 3] = ["example", "sample", "template"];

/// The options for new workspaces.
#[derive(Debug, Clone, Default)]
pub(super) struct Hints {
    /// Files, relative to the top.
    pub(super) var_files: Vec<PathBuf>,
    pub(super) backend_files: Vec<PathBuf>,
    /// Entries that are written as they are, such as `NAME=VALUE`.
    pub(super) backend_settings: Vec<String>,
    pub(super) engine_workspaces: Vec<String>,
    /// Whether the states stay in their buckets, which the command can then ask.
    pub(super) keeps_states: bool,
}

impl Hints {
    /// Whether they select states.
    pub(super) fn name_states(&self) -> bool {
        !(self.backend_files.is_empty() && self.backend_settings.is_empty() && self.engine_workspaces.is_empty())
    }

    /// The files and settings as `plangate.yaml` has them for `folder`.
    fn assignment(&self, folder: &str) -> Assignment {
        let paths = |files: &[PathBuf]| files.iter().map(|file| relative(folder, file)).collect::<Vec<_>>();
        let backend_config = [paths(&self.backend_files), self.backend_settings.clone()].concat();
        Assignment { var_files: paths(&self.var_files), backend_config, ..Assignment::default() }
    }
}

/// The workspaces of the root module in `folder`. Each is named only by the suffix that distinguishes it.
///
/// # Errors
/// What is not known, and how to give it.
pub(super) fn workspaces(
    top: &Path,
    folder: &str,
    projects: &[&Project],
    hints: &Hints,
    is_named: bool,
) -> Result<Vec<LocalWorkspace>, LeftOut> {
    if repository::plain(folder) != folder || folder.contains('*') {
        return Err("`plangate.yaml` cannot list a directory whose name contains `*` or starts or ends with a space: rename the directory".to_owned().into());
    }
    let is_overruled = is_named && hints.name_states();
    if !projects.is_empty() && !is_overruled {
        let found = of_projects(top, projects, hints)?;
        // Otherwise a workflow on the server completes the backend, perhaps with files that can be found.
        if found.iter().all(|one| one.unit_sources.is_some() || missing_backend_setting(one).is_none()) {
            return Ok(found);
        }
    }
    let default = read(top, folder, hints.assignment(folder), DEFAULT_WORKSPACE)?;
    let backends = backends(top, default, hints, is_named)?;
    let names = engine_workspaces_of_each(top, &backends, hints, is_named)?;
    let mut found = Vec::new();
    for (backend, engine_workspaces) in backends.iter().zip(names) {
        for engine_workspace in engine_workspaces {
            let mut assignment = backend.workspace.assignment.clone();
            for file in variable_files_of(top, folder, &[&backend.environment, &engine_workspace]) {
                if !assignment.var_files.contains(&file) {
                    assignment.var_files.push(file);
                }
            }
            let mut name = Vec::new();
            if backends.len() > 1 {
                name.push(backend.environment.as_str());
            }
            if engine_workspace != DEFAULT_WORKSPACE {
                name.push(engine_workspace.as_str());
            }
            assignment.workspace = name.join("-");
            found.push(read(top, folder, assignment, &engine_workspace)?);
        }
    }
    Ok(found)
}

/// One workspace for each project.
pub(super) fn of_projects(top: &Path, projects: &[&Project], hints: &Hints) -> Result<Vec<LocalWorkspace>, String> {
    let mut found = Vec::new();
    for project in projects {
        if project.has_unknown_backend {
            return Err(format!(
                "the workflow of the Atlantis project `{}` has a `-backend-config` that is computed or is not a file in the repository: run \
                 `plangate repo init DIRECTORY` for this project with `--backend-config`",
                project.label()
            ));
        }
        let mut assignment = hints.assignment(&project.folder);
        assignment.var_files.retain(|file| !project.var_files.contains(file));
        assignment.var_files.splice(0..0, project.var_files.iter().cloned());
        if !project.backend_config.is_empty() {
            assignment.backend_config.clone_from(&project.backend_config);
        }
        if project.engine_workspace != DEFAULT_WORKSPACE {
            assignment.workspace.clone_from(&project.engine_workspace);
        }
        found.push(read(top, &project.folder, assignment, &project.engine_workspace)?);
    }
    Ok(found)
}

/// The variable files in and below `folder` that are named after one of these environments, relative to it.
fn variable_files_of(top: &Path, folder: &str, environments: &[&str]) -> Vec<String> {
    let environments: Vec<String> = environments.iter().map(|name| Vec::from_iter(words(name)).join("-")).collect();
    let mut found = Vec::new();
    for file in value_files(top, Path::new(folder)).iter().filter(|file| is_variable_file(file)) {
        let environment = environment_of(file, Path::new(folder));
        if !environment.is_empty() && environments.contains(&environment) {
            found.push(relative(folder, file));
        }
    }
    found
}

/// The environment in the last entry of `backend_config`: `production` for `../backends/production.tfbackend`.
pub(super) fn environment_of_backend(assignment: &Assignment) -> String {
    assignment
        .backend_config
        .iter()
        .rfind(|entry| !entry.contains('='))
        .map(|entry| environment_in(entry))
        .unwrap_or_default()
}

/// The environment in the path of a backend file or a variable file.
pub(super) fn environment_in(entry: &str) -> String {
    let file = Path::new(entry);
    let in_name = environment_of(file, file.parent().unwrap_or(file));
    // As in `production/backend.hcl`.
    if in_name.is_empty() { environment_of(file, Path::new("")) } else { in_name }
}

fn read(top: &Path, folder: &str, assignment: Assignment, engine_workspace: &str) -> Result<LocalWorkspace, String> {
    let setup = Setup::of_engine_workspace(engine_workspace);
    LocalWorkspace::read(top, folder, assignment, setup).map_err(|error| error.to_string())
}

/// One set of settings for the backend of a folder.
struct Backend {
    /// The environment in the path of the file with the settings. Empty without such a file.
    environment: String,
    /// The folder with these settings, in the default engine workspace.
    workspace: LocalWorkspace,
}

impl Backend {
    /// The file that was found for it, relative to the top.
    fn file(&self) -> Option<PathBuf> {
        let entry = self.workspace.assignment.backend_config.last()?;
        Some(RelativePath::new(&self.workspace.folder).join_normalized(entry).into_string().into())
    }
}

/// The backends of a folder: one for each file that completes its settings, or else the one that it has already.
fn backends(top: &Path, default: LocalWorkspace, hints: &Hints, is_named: bool) -> Result<Vec<Backend>, LeftOut> {
    // The backend of a unit is read from Terragrunt when its state is adopted.
    if default.unit_sources.is_none() {
        if !default.root.backend.has_block && !is_named {
            require_no_added_block(top, &default, hints)?;
        }
        if default.assignment.backend_config.is_empty() && default.root.backend.kind != "local" {
            let found = backends_in_files(top, &default)?;
            if !found.is_empty() {
                return Ok(found);
            }
        }

        let missing = missing_backend_setting(&default);
        let is_open = missing.is_some() || (!is_named && hints.engine_workspaces.is_empty());
        let retries = if is_open { states_of_variable_files(top, &default, hints)? } else { Vec::new() };
        if let Some(cause) = missing {
            let cause = format!("cannot locate the root module's state, because {}", with_remedy(&cause));
            return Err(LeftOut { cause, retries });
        }
        if !retries.is_empty() {
            let cause = "a variable file can move its state: pass the directory with each `--var-file` that you use. If you \
                 also apply without one, pass the directory alone";
            return Err(LeftOut { cause: cause.to_owned(), retries });
        }
    }
    Ok(vec![Backend { environment: environment_of_backend(&default.assignment), workspace: default }])
}

/// Leaves out a root module to which a pipeline seems to add the backend. Without its state, an apply creates everything again.
fn require_no_added_block(top: &Path, default: &LocalWorkspace, hints: &Hints) -> Result<(), LeftOut> {
    if default.has_s3_backend() {
        let cause =
            "it has no `backend` block. If your pipeline adds one with these settings, also pass this directory";
        return Err(cause.to_owned().into());
    }
    if !hints.keeps_states || !default.assignment.backend_config.is_empty() {
        return Ok(());
    }

    let mut retries = Vec::new();
    for backend in backends_in_files(top, default)?.iter().filter(|backend| backend.workspace.has_s3_backend()) {
        retries.push(Retry {
            backend_file: backend.file(),
            no_lock: backend.workspace.lacks_lock(),
            ..Retry::default()
        });
    }
    let file = RelativePath::new(&default.folder).join("backend.tf");
    if retries.is_empty() && Git::new(top).ask(&["check-ignore", "--", file.as_str()]).is_none() {
        return Ok(());
    }
    let sign = if retries.is_empty() { "git ignores its `backend.tf`" } else { "it has a backend file" };
    let cause = format!(
        "it has no `backend` block, but {sign}. If your pipeline adds the block, pass the directory, and the block's settings \
         with `--backend-config`. Otherwise pass the directory alone"
    );
    Err(LeftOut { cause, retries })
}

/// One run for each variable file of the folder that gives it another state. Nothing tells which of them a pipeline uses.
fn states_of_variable_files(top: &Path, default: &LocalWorkspace, hints: &Hints) -> Result<Vec<Retry>, String> {
    let mut retries = Vec::new();
    if !default.root.backend.uses_variables || !default.assignment.var_files.is_empty() {
        return Ok(retries);
    }

    let mut locations = vec![default.location()];
    for file in value_files(top, Path::new(&default.folder)).into_iter().filter(|file| is_variable_file(file)) {
        let assignment = Assignment { var_files: vec![relative(&default.folder, &file)], ..default.assignment.clone() };
        let workspace = read(top, &default.folder, assignment, DEFAULT_WORKSPACE)?;
        if workspace.location().is_ok() && !locations.contains(&workspace.location()) {
            locations.push(workspace.location());
            let no_lock = hints.keeps_states && workspace.has_s3_backend() && workspace.lacks_lock();
            retries.push(Retry { var_file: Some(file), no_lock, ..Retry::default() });
        }
    }
    Ok(retries)
}

/// The backends in the files of the nearest folder that has any.
fn backends_in_files(top: &Path, default: &LocalWorkspace) -> Result<Vec<Backend>, String> {
    let folder = &default.folder;
    // The folders above are searched only if the block is incomplete.
    let levels = if missing_backend_setting(default).is_some() { usize::MAX } else { 1 };
    let mut found = Vec::new();
    for level in Path::new(folder).ancestors().take(levels) {
        for file in value_files(top, level).iter().filter(|file| is_backend_file(file)) {
            let assignment = Assignment { backend_config: vec![relative(folder, file)], ..default.assignment.clone() };
            let workspace = read(top, folder, assignment, DEFAULT_WORKSPACE)?;
            if missing_backend_setting(&workspace).is_none() {
                found.push(Backend { environment: environment_of(file, level), workspace });
            }
        }
        if !found.is_empty() {
            break;
        }
    }
    Ok(found)
}

/// The setting without which the backend names no state.
fn missing_backend_setting(workspace: &LocalWorkspace) -> Option<Unlocated> {
    match workspace.location() {
        Err(cause @ (Unlocated::Setting(_) | Unlocated::Variable { .. })) => Some(cause),
        _ => None,
    }
}

/// The engine workspaces of each backend of a folder. If one has to be confirmed, the whole folder waits.
fn engine_workspaces_of_each(
    top: &Path,
    backends: &[Backend],
    hints: &Hints,
    is_named: bool,
) -> Result<Vec<Vec<String>>, LeftOut> {
    let mut cause = None;
    let mut all = Vec::new();
    for backend in backends {
        all.push(match engine_workspaces(top, &backend.workspace, hints, is_named) {
            Ok(names) => names,
            Err(left_out) if left_out.retries.is_empty() => return Err(left_out),
            Err(left_out) => {
                cause = Some(left_out.cause);
                left_out.retries.into_iter().flat_map(|retry| retry.engine_workspaces).collect()
            }
        });
    }
    let Some(cause) = cause else { return Ok(all) };

    let are_alike = all.iter().all(|names| Some(names) == all.first());
    let retries = backends.iter().zip(all).map(|(backend, engine_workspaces)| Retry {
        backend_file: if are_alike { None } else { backend.file() },
        var_file: None,
        engine_workspaces,
        no_lock: backends.iter().any(|one| one.workspace.lacks_lock()),
    });
    let mut retries: Vec<Retry> = retries.collect();
    retries.dedup();
    Err(LeftOut { cause, retries })
}

/// The engine workspaces of a folder. Only its backend has their list, unless that is `local`.
pub(super) fn engine_workspaces(
    top: &Path,
    workspace: &LocalWorkspace,
    hints: &Hints,
    is_named: bool,
) -> Result<Vec<String>, LeftOut> {
    let backend = &workspace.root.backend;
    let folder = top.join(&workspace.folder);
    let mut names = if backend.kind == "local" { names_in(&folder.join(LOCAL_WORKSPACES)) } else { Vec::new() };
    names.retain(|name| folder.join(LOCAL_WORKSPACES).join(name).is_dir());
    let has_several = workspace.root.reads_workspace
        || !names.is_empty()
        || backend.config.contains_key("workspace_key_prefix")
        || backend.config.get("workspaces").is_some_and(|workspaces| workspaces.get("name").is_none());
    // With one backend, `env/staging.tfvars` and `env/production.tfvars` show that these are meant for this folder.
    let has_values = |name: &String| !variable_files_of(top, &workspace.folder, &[name]).is_empty();
    let mut others = hints.engine_workspaces.iter().filter(|name| *name != DEFAULT_WORKSPACE).peekable();
    let has_files = workspace.assignment.backend_config.is_empty() && others.peek().is_some() && others.all(has_values);
    if !hints.engine_workspaces.is_empty() && (has_several || has_files || is_named) {
        return Ok(hints.engine_workspaces.clone());
    }
    if hints.keeps_states
        && let Some(stored) = state_bucket::engine_workspaces(workspace)
    {
        return of_bucket(stored, has_several);
    }
    if has_several && names.is_empty() {
        let next = "pass `--engine-workspace NAME` for each one that has a state, including `default` (`terraform workspace list` or `tofu \
             workspace list` shows them)";
        return Err(format!("the root module uses OpenTofu/Terraform workspaces: {next}").into());
    }
    if names.is_empty() || folder.join("terraform.tfstate").exists() {
        names.insert(0, DEFAULT_WORKSPACE.to_owned());
    }
    Ok(names)
}

/// Decides by the engine workspaces that have a state. Some can be short-lived, so a person confirms any but the default.
fn of_bucket(stored: Vec<String>, has_several: bool) -> Result<Vec<String>, LeftOut> {
    let default = vec![DEFAULT_WORKSPACE.to_owned()];
    if stored == default || (!has_several && (stored.is_empty() || stored.starts_with(&default))) {
        return Ok(default);
    }

    let (found, engine_workspaces) = if stored.is_empty() {
        ("none has a state yet".to_owned(), default)
    } else {
        (format!("these have a state: {}", listed(stored.iter().map(String::as_str))), stored)
    };
    let cause = format!(
        "the root module uses OpenTofu/Terraform workspaces, and {found}. Pass `--engine-workspace NAME` for each that plangate is to apply"
    );
    Err(LeftOut { cause, retries: vec![Retry { engine_workspaces, ..Retry::default() }] })
}

fn names_in(folder: &Path) -> Vec<String> {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    let mut names: Vec<String> = entries.filter_map(|entry| entry.file_name().into_string().ok()).collect();
    names.retain(|name| !name.starts_with('.'));
    names.sort();
    names
}

/// The files in a folder and two levels below it, relative to the top. Those of other root modules are left out.
fn value_files(top: &Path, folder: &Path) -> Vec<PathBuf> {
    let mut found = Vec::new();
    let mut open = vec![(folder.to_owned(), 0)];
    while let Some((folder, depth)) = open.pop() {
        let names = names_in(&top.join(&folder));
        let is_configuration = |name: &String| {
            name.ends_with(".tofu") || name.ends_with(".tf.json") || name.ends_with(".tf") || name == "terragrunt.hcl"
        };
        if depth > 0 && names.iter().any(is_configuration) && !is_settings_folder(&folder) {
            continue;
        }
        for path in names.iter().map(|name| folder.join(name)) {
            if top.join(&path).is_file() {
                found.extend((!is_sample(&path)).then_some(path));
            } else if depth == 0 || depth == 1 && is_settings_folder(&folder) {
                open.push((path, depth + 1));
            }
        }
    }
    found.sort();
    found
}

/// Whether a file has a name like `example.s3.tfbackend`. Its values are made up.
pub(super) fn is_sample(file: &Path) -> bool {
    let name = file.file_name().unwrap_or_default().to_string_lossy();
    name.split('.').any(|part| SAMPLES.contains(&part))
}

/// Whether a folder has a name like `config` or `environments`.
fn is_settings_folder(folder: &Path) -> bool {
    folder.file_name().is_some_and(|name| FILLERS.contains(&name.to_string_lossy().as_ref()))
}

pub(super) fn is_backend_file(file: &Path) -> bool {
    let ending = file.extension().unwrap_or_default().to_string_lossy();
    let is_in_folder = file.parent().is_some_and(|folder| is_settings_folder(folder) && has_backend_in_name(folder));
    ending == "tfbackend"
        || ["hcl", "conf", "config", "tfvars"].contains(&ending.as_ref())
            && !is_automatic(file)
            && (has_backend_in_name(file) || is_in_folder)
}

fn has_backend_in_name(path: &Path) -> bool {
    path.file_name().is_some_and(|name| name.to_string_lossy().contains("backend"))
}

pub(super) fn is_variable_file(file: &Path) -> bool {
    let name = file.to_string_lossy();
    name.trim_end_matches(".json").ends_with(".tfvars") && !is_automatic(file) && !is_backend_file(file)
}

fn is_automatic(file: &Path) -> bool {
    file.to_string_lossy().contains(".auto.tfvars")
}

/// The environment in the path of a file below `folder`: `production` for `backends/production.s3.tfbackend`.
fn environment_of(file: &Path, folder: &Path) -> String {
    let path = file.strip_prefix(folder).unwrap_or(file).to_string_lossy();
    words(&path).filter(|word| !FILLERS.contains(&word.as_str())).collect::<Vec<_>>().join("-")
}

/// The words of a path or a name, in lower case.
pub(super) fn words(text: &str) -> impl Iterator<Item = String> {
    text.split(|letter: char| !letter.is_alphanumeric()).filter(|word| !word.is_empty()).map(str::to_lowercase)
}

/// The path from `folder` to `file`. Both are relative to the top.
pub(super) fn relative(folder: &str, file: &Path) -> String {
    RelativePath::new(folder).relative(file.to_string_lossy().as_ref()).into_string()
}

//! Works out the workspaces of a root module that has none: one for each file with settings of its backend, and each engine workspace.

use std::fs;
use std::path::{Path, PathBuf};

use plangate_bundle::{DEFAULT_WORKSPACE, Unlocated};
use plangate_records::config::repository::{self, Assignment};
use relative_path::RelativePath;

use super::local_workspace::{LocalWorkspace, Setup};
use super::location::LOCAL_WORKSPACES;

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

/// What the command line says about new workspaces.
#[derive(Debug, Default)]
pub(super) struct Hints {
    /// Files, relative to the top.
    pub(super) var_files: Vec<PathBuf>,
    pub(super) backend_files: Vec<PathBuf>,
    /// `NAME=VALUE`
    pub(super) backend_settings: Vec<String>,
    pub(super) engine_workspaces: Vec<String>,
}

/// The workspaces of `folder`, each named after its backend file and its engine workspace. None for a folder that looks like a module,
/// unless the person has named it.
///
/// # Errors
/// What is not known, and how to give it.
pub(super) fn workspaces(
    top: &Path,
    folder: &str,
    hints: &Hints,
    is_named: bool,
) -> Result<Vec<LocalWorkspace>, String> {
    let paths = |files: &[PathBuf]| files.iter().map(|file| relative(folder, file)).collect::<Vec<_>>();
    let backend_config = [paths(&hints.backend_files), hints.backend_settings.clone()].concat();
    let given = Assignment { var_files: paths(&hints.var_files), backend_config, ..Assignment::default() };
    let default = read(top, folder, given, DEFAULT_WORKSPACE)?;
    let has_state = ["terraform.tfstate", LOCAL_WORKSPACES].iter().any(|name| top.join(folder).join(name).exists());
    let is_root_module = is_named || has_state || default.root.stands_alone || !default.root.remote_states.is_empty();
    if !is_root_module {
        return Ok(Vec::new());
    }
    if repository::plain(folder) != folder || folder.contains('*') {
        return Err("`plangate.yaml` cannot name a folder with `*` or with a space at an end: rename it".to_owned());
    }
    let backends = backends(top, default)?;
    let own_files = value_files(top, Path::new(folder));
    let mut found = Vec::new();
    for backend in &backends {
        for engine_workspace in engine_workspaces(top, &backend.workspace, hints, is_named)? {
            let mut assignment = backend.workspace.assignment.clone();
            let environments = [backend.environment.clone(), words(&engine_workspace).collect::<Vec<_>>().join("-")];
            for file in own_files.iter().filter(|file| is_variable_file(file)) {
                let environment = environment_of(file, Path::new(folder));
                if !environment.is_empty() && environments.contains(&environment) {
                    assignment.var_files.push(relative(folder, file));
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

/// The backends of a folder: one for each file that completes its settings, or else the one that it has already.
fn backends(top: &Path, default: LocalWorkspace) -> Result<Vec<Backend>, String> {
    // The backend of a unit is read from Terragrunt when its state is adopted.
    if default.unit_sources.is_none() {
        if default.assignment.backend_config.is_empty() && default.root.backend.kind != "local" {
            let found = backends_in_files(top, &default)?;
            if !found.is_empty() {
                return Ok(found);
            }
        }
        if let Some(cause) = missing_backend_setting(&default) {
            return Err(format!("its backend names no state, because {cause}: give it with `--backend-config`"));
        }
    }
    Ok(vec![Backend { environment: String::new(), workspace: default }])
}

/// The backends in the files of the nearest folder that has any.
fn backends_in_files(top: &Path, default: &LocalWorkspace) -> Result<Vec<Backend>, String> {
    let folder = &default.folder;
    // A folder above is only asked for what the block lacks.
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
        Err(cause @ Unlocated::Setting(_)) => Some(cause),
        _ => None,
    }
}

/// The engine workspaces of a folder. Only its backend has their list, unless that is `local`.
pub(super) fn engine_workspaces(
    top: &Path,
    workspace: &LocalWorkspace,
    hints: &Hints,
    is_named: bool,
) -> Result<Vec<String>, String> {
    let backend = &workspace.root.backend;
    let folder = top.join(&workspace.folder);
    let mut names = if backend.kind == "local" { names_in(&folder.join(LOCAL_WORKSPACES)) } else { Vec::new() };
    names.retain(|name| folder.join(LOCAL_WORKSPACES).join(name).is_dir());
    let has_several = workspace.root.reads_workspace
        || !names.is_empty()
        || backend.config.contains_key("workspace_key_prefix")
        || backend.config.get("workspaces").is_some_and(|workspaces| workspaces.get("name").is_none());
    if !hints.engine_workspaces.is_empty() && (has_several || is_named) {
        return Ok(hints.engine_workspaces.clone());
    }
    if has_several && names.is_empty() {
        let next =
            "name each that `tofu workspace list` shows and that has a state with `--engine-workspace`, also `default`";
        return Err(format!("it uses engine workspaces: {next}"));
    }
    if names.is_empty() || folder.join("terraform.tfstate").exists() {
        names.insert(0, DEFAULT_WORKSPACE.to_owned());
    }
    Ok(names)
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
        if depth > 0 && names.iter().any(is_configuration) && !is_shared(&folder) {
            continue;
        }
        for path in names.iter().map(|name| folder.join(name)) {
            if top.join(&path).is_file() {
                found.push(path);
            } else if depth == 0 || depth == 1 && is_shared(&folder) {
                open.push((path, depth + 1));
            }
        }
    }
    found.sort();
    found
}

/// Whether a folder has a name like `config` or `environments`.
fn is_shared(folder: &Path) -> bool {
    folder.file_name().is_some_and(|name| FILLERS.contains(&name.to_string_lossy().as_ref()))
}

fn is_backend_file(file: &Path) -> bool {
    let ending = file.extension().unwrap_or_default().to_string_lossy();
    let is_in_folder = file.parent().is_some_and(|folder| is_shared(folder) && says_backend(folder));
    ending == "tfbackend"
        || ["hcl", "conf", "config", "tfvars"].contains(&ending.as_ref())
            && !is_automatic(file)
            && (says_backend(file) || is_in_folder)
}

fn says_backend(path: &Path) -> bool {
    path.file_name().is_some_and(|name| name.to_string_lossy().contains("backend"))
}

fn is_variable_file(file: &Path) -> bool {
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
fn relative(folder: &str, file: &Path) -> String {
    RelativePath::new(folder).relative(file.to_string_lossy().as_ref()).into_string()
}

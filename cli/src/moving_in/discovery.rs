//! Works out the workspaces of a root module that has none: one for each file with settings of its backend, and each engine workspace.

use std::fs;
use std::path::{Path, PathBuf};

use plangate_bundle::{DEFAULT_WORKSPACE, Unlocated};
use plangate_records::config::repository::{self, Assignment};

use super::location::LOCAL_WORKSPACES;
use super::member::{Member, Setup};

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

/// The workspaces of `folder`, each named by what tells it from the others. None for a folder that looks like a module, unless
/// the person has named it.
///
/// # Errors
/// What is not known, and how to give it.
pub(super) fn workspaces(top: &Path, folder: &str, hints: &Hints, is_named: bool) -> Result<Vec<Member>, String> {
    let read = |assignment: &Assignment, workspace: &str| {
        let setup = Setup::of_engine_workspace(workspace);
        Member::read(top, folder, assignment.clone(), setup).map_err(|error| error.to_string())
    };
    let paths = |files: &[PathBuf]| files.iter().map(|file| relative(folder, file)).collect::<Vec<_>>();
    let backend_config = [paths(&hints.backend_files), hints.backend_settings.clone()].concat();
    let given = Assignment { var_files: paths(&hints.var_files), backend_config, ..Assignment::default() };
    let plain = read(&given, DEFAULT_WORKSPACE)?;
    let has_state = ["terraform.tfstate", LOCAL_WORKSPACES].iter().any(|name| top.join(folder).join(name).exists());
    if !(is_named || has_state || plain.root.stands_alone || !plain.root.remote_states.is_empty()) {
        return Ok(Vec::new());
    }
    if repository::plain(folder) != folder || folder.contains('*') {
        return Err("`plangate.yaml` cannot name a folder with `*` or with a space at an end: rename it".to_owned());
    }
    let mut backends = Vec::new();
    if plain.unit_sources.is_some() {
        // Terragrunt gives the settings, and tells them at the adoption.
        backends.push((String::new(), plain.clone()));
    } else if given.backend_config.is_empty() && plain.root.backend.kind != "local" {
        // A folder above is only asked for what the block lacks.
        let levels = if lacks(&plain).is_some() { usize::MAX } else { 1 };
        for level in Path::new(folder).ancestors().take(levels) {
            for file in value_files(top, level).iter().filter(|file| is_backend_file(file)) {
                let assignment = Assignment { backend_config: vec![relative(folder, file)], ..given.clone() };
                let member = read(&assignment, DEFAULT_WORKSPACE)?;
                backends.extend(lacks(&member).is_none().then(|| (label(file, level), member)));
            }
            if !backends.is_empty() {
                break;
            }
        }
    }
    if backends.is_empty() {
        if let Some(cause) = lacks(&plain) {
            return Err(format!("its backend names no state, because {cause}: give it with `--backend-config`"));
        }
        backends.push((String::new(), plain));
    }
    let (own_files, mut found) = (value_files(top, Path::new(folder)), Vec::new());
    for (backend_label, member) in &backends {
        for workspace in engine_workspaces(top, member, hints, is_named)? {
            let mut assignment = member.assignment.clone();
            let labels = [backend_label.clone(), words(&workspace).collect::<Vec<_>>().join("-")];
            let fits = |file: &&PathBuf| {
                let label = label(file, Path::new(folder));
                is_variable_file(file) && !label.is_empty() && labels.contains(&label)
            };
            assignment.var_files.extend(own_files.iter().filter(fits).map(|file| relative(folder, file)));
            let names = [(backends.len() > 1, backend_label), (workspace != DEFAULT_WORKSPACE, &workspace)];
            let names = names.into_iter().filter(|(tells, _)| *tells).map(|(_, name)| name.as_str());
            assignment.workspace = Vec::from_iter(names).join("-");
            found.push(read(&assignment, &workspace)?);
        }
    }
    Ok(found)
}

/// The setting that its backend lacks to name a state.
fn lacks(member: &Member) -> Option<Unlocated> {
    member.location().err().filter(|cause| matches!(cause, Unlocated::Setting(_)))
}

/// The engine workspaces of a folder. Only its backend has their list, unless that is `local`.
pub(super) fn engine_workspaces(
    top: &Path,
    member: &Member,
    hints: &Hints,
    is_named: bool,
) -> Result<Vec<String>, String> {
    let (config, folder) = (&member.root.backend.config, top.join(&member.folder));
    let mut local =
        if member.root.backend.kind == "local" { names_in(&folder.join(LOCAL_WORKSPACES)) } else { Vec::new() };
    local.retain(|name| folder.join(LOCAL_WORKSPACES).join(name).is_dir());
    let has_several = member.root.reads_workspace
        || !local.is_empty()
        || config.contains_key("workspace_key_prefix")
        || config.get("workspaces").is_some_and(|workspaces| workspaces.get("name").is_none());
    if !hints.engine_workspaces.is_empty() && (has_several || is_named) {
        return Ok(hints.engine_workspaces.clone());
    }
    if has_several && local.is_empty() {
        let next =
            "name each that `tofu workspace list` shows and that has a state with `--engine-workspace`, also `default`";
        return Err(format!("it uses engine workspaces: {next}"));
    }
    let has_default = local.is_empty() || folder.join("terraform.tfstate").exists();
    Ok(has_default.then(|| DEFAULT_WORKSPACE.to_owned()).into_iter().chain(local).collect())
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
    let (mut found, mut open) = (Vec::new(), vec![(folder.to_owned(), 0)]);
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
fn label(file: &Path, folder: &Path) -> String {
    let path = file.strip_prefix(folder).unwrap_or(file).to_string_lossy();
    words(&path).filter(|word| !FILLERS.contains(&word.as_str())).collect::<Vec<_>>().join("-")
}

/// The words of a path or a name, in lower case.
pub(super) fn words(text: &str) -> impl Iterator<Item = String> {
    text.split(|letter: char| !letter.is_alphanumeric()).filter(|word| !word.is_empty()).map(str::to_lowercase)
}

/// The path from `folder` to `file`. Both are relative to the top.
fn relative(folder: &str, file: &Path) -> String {
    let mut around = Path::new(folder).ancestors().enumerate();
    let (steps, rest) =
        around.find_map(|(steps, above)| Some((steps, file.strip_prefix(above).ok()?))).unwrap_or((0, file));
    format!("{}{}", "../".repeat(steps), rest.display())
}

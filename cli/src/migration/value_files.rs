//! The variable files and backend files around a root module, and the environments that their names stand for.

use std::fs;
use std::path::{Path, PathBuf};

use plangate_records::settings::repository::Assignment;
use relative_path::RelativePath;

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

/// The variable files in and below `folder` that are named after one of these environments, relative to it.
pub(super) fn variable_files_of(top: &Path, folder: &str, environments: &[&str]) -> Vec<String> {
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

/// Whether a backend file lies beside those of other environments.
pub(super) fn has_siblings(top: &Path, file: &Path) -> bool {
    let names = names_in(&top.join(file.parent().unwrap_or(file)));
    names.iter().map(|name| file.with_file_name(name)).any(|other| other != file && is_backend_file(&other))
}

pub(super) fn names_in(folder: &Path) -> Vec<String> {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    let mut names: Vec<String> = entries.filter_map(|entry| entry.file_name().into_string().ok()).collect();
    names.retain(|name| !name.starts_with('.'));
    names.sort();
    names
}

/// The files in a folder and two levels below it, relative to the top. Those of other root modules are left out.
pub(super) fn value_files(top: &Path, folder: &Path) -> Vec<PathBuf> {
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
pub(super) fn environment_of(file: &Path, folder: &Path) -> String {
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

//! The options, settings of Atlantis and value files that `repo init` has not used.

use std::collections::BTreeSet;
use std::path::Path;

use relative_path::RelativePath;
use serde::Serialize;

use super::survey::{Inputs, Survey};
use crate::format::some_of;
use crate::migration::local_workspace::{LocalWorkspace, Setup};
use crate::migration::value_files::{is_backend_file, is_sample, is_variable_file, relative};
use crate::repository::files;
use crate::repository::shown;

const NAME_THE_FOLDER: &str = "no workspace uses this option: also pass the directory that it applies to";

#[derive(Debug, Serialize)]
pub(super) struct Unused {
    /// The option or the file.
    pub(super) place: String,
    pub(super) message: String,
    /// The projects of Atlantis that have it.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    projects: Vec<String>,
}

impl Unused {
    fn new(place: impl Into<String>, message: impl Into<String>) -> Self {
        Self { place: place.into(), message: message.into(), projects: Vec::new() }
    }

    /// The message with some of the projects.
    pub(super) fn text(&self) -> String {
        let projects: Vec<&str> = self.projects.iter().map(String::as_str).collect();
        if projects.is_empty() { self.message.clone() } else { format!("{} ({})", self.message, some_of(&projects)) }
    }
}

/// The folders and the options about states and values that have no effect.
pub(super) fn options(inputs: &Inputs<'_>, survey: &Survey) -> Vec<Unused> {
    let Inputs { selection, hints, .. } = inputs;
    let workspaces = survey.workspaces().filter(|workspace| selection.covers(&workspace.folder));
    let mut unused = Vec::new();
    for folder in selection.without_any(&survey.folders) {
        unused.push(Unused::new(
            shown(&folder.to_string_lossy()),
            "there is no Terraform configuration in or below this directory",
        ));
    }
    // The options can be meant for a directory that is left out, whose cause is reported.
    if survey.left_out.keys().any(|folder| selection.covers(folder)) {
        return unused;
    }
    for name in &hints.engine_workspaces {
        if workspaces.clone().all(|workspace| workspace.engine_workspace() != name) {
            unused.push(Unused::new(format!("--engine-workspace {name}"), NAME_THE_FOLDER));
        }
    }
    for file in &hints.var_files {
        if !workspaces.clone().any(|one| one.assignment.var_files.contains(&relative(&one.folder, file))) {
            let message = "this option applies only to new workspaces: for an existing workspace, add the file to `var_files` in `plangate.yaml`";
            unused.push(Unused::new(format!("--var-file {}", file.display()), message));
        }
    }
    for file in &hints.backend_files {
        if !workspaces.clone().any(|one| sets_backend(inputs.top, one, &relative(&one.folder, file))) {
            unused.push(unused_backend_entry(&file.to_string_lossy()));
        }
    }
    for setting in &hints.backend_settings {
        if !workspaces.clone().any(|workspace| sets_backend(inputs.top, workspace, setting)) {
            unused.push(unused_backend_entry(setting));
        }
    }
    unused
}

fn unused_backend_entry(entry: &str) -> Unused {
    let message = "no workspace uses these backend settings: also pass the directory that they apply to, and run the command once per backend";
    Unused::new(format!("--backend-config {entry}"), message)
}

/// Whether `entry` is in the `backend_config` of a workspace, and the later entries leave something of it.
fn sets_backend(top: &Path, workspace: &LocalWorkspace, entry: &str) -> bool {
    let entries = &workspace.assignment.backend_config;
    let Some(position) = entries.iter().rposition(|own| own == entry) else { return false };
    if position + 1 == entries.len() {
        return true;
    }
    let mut without = workspace.assignment.clone();
    without.backend_config.remove(position);
    let setup = Setup::of_engine_workspace(workspace.engine_workspace());
    let without = LocalWorkspace::read(top, &workspace.folder, without, setup);
    !without.is_ok_and(|without| without.root.backend == workspace.root.backend)
}

/// Reports `option` if workspaces keep other values for its `parameter`.
pub(super) fn parameter(
    inputs: &Inputs<'_>,
    survey: &Survey,
    option: &str,
    parameter: &str,
    value: &str,
) -> Option<Unused> {
    let selected = survey.workspaces().filter(|workspace| inputs.selection.covers(&workspace.folder));
    let mut names: Vec<&str> = selected.map(LocalWorkspace::name).collect();
    if names.is_empty() {
        return Some(Unused::new(option, "there is no workspace to apply this option to"));
    }
    names.retain(|name| inputs.deployment.has_other_value(name, parameter, value));
    if names.is_empty() {
        return None;
    }
    Some(Unused::new(
        option,
        format!("these workspaces keep their existing `{parameter}` in the settings file: {}", some_of(&names)),
    ))
}

pub(super) fn of_atlantis(survey: &Survey) -> Vec<Unused> {
    let unused = |(what, projects): (&String, &BTreeSet<String>)| Unused {
        projects: projects.iter().cloned().collect(),
        ..Unused::new(survey.atlantis.file, what)
    };
    survey.atlantis.unused.iter().map(unused).collect()
}

/// The variable files and backend files that neither a workspace nor the engine nor a unit reads.
pub(super) fn value_files(inputs: &Inputs<'_>, survey: &Survey) -> Vec<Unused> {
    let mut used = BTreeSet::new();
    for workspace in survey.workspaces() {
        let assignment = &workspace.assignment;
        let of_settings = inputs.deployment.var_files(workspace.name());
        for path in assignment.var_files.iter().chain(&assignment.backend_config).chain(of_settings) {
            used.insert(RelativePath::new(&workspace.folder).join_normalized(path).into_string());
        }
    }
    let mut unused = Vec::new();
    for file in files::all(inputs.top) {
        let path = Path::new(&file);
        let list = match (is_backend_file(path), is_variable_file(path)) {
            (true, _) => "backend_config",
            (_, true) => "var_files",
            _ => continue,
        };
        if used.contains(&file) || survey.roles.is_read_by_unit(&file) || !inputs.selection.covers(&file) {
            continue;
        }
        if !is_sample(path) && !is_explained_by_its_folder(survey, path) {
            unused.push(Unused::new(&file, format!("no workspace lists this file under `{list}`")));
        }
    }
    unused
}

/// Whether the engine loads the file by itself, or the nearest folder with configuration is reported as left out.
fn is_explained_by_its_folder(survey: &Survey, file: &Path) -> bool {
    let is_loaded = file.ends_with("terraform.tfvars") || file.ends_with("terraform.tfvars.json");
    let mut above = file.ancestors().skip(1).filter_map(Path::to_str);
    let Some(folder) = above.find(|folder| survey.folders.iter().any(|known| known == folder)) else { return false };
    survey.left_out.contains_key(folder) || is_loaded && file.parent() == Some(Path::new(folder))
}

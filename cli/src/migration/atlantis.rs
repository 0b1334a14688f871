//! Reads the projects in `atlantis.yaml`: <https://www.runatlantis.io/docs/repo-level-atlantis-yaml>.
//!
//! Each key is either taken or reported as unused. Reports have names and no values, because a workflow can contain a credential.

mod workflow;

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use globset::GlobBuilder;
use plangate_bundle::DEFAULT_WORKSPACE;
use plangate_files::yaml;
use plangate_files::yaml::Written;
use plangate_records::settings::repository::plain;
use relative_path::RelativePath;
use serde_json::Value;

use super::engines::Pin;
use super::local_workspace::LocalWorkspace;
use crate::args::repo::engine_workspace;
use crate::error::CliError;
use crate::files::text_file::{invalid, read_text};
use crate::repository::shown;

/// The second name needs a setting of the server, but is common.
const FILE_NAMES: [&str; 2] = ["atlantis.yaml", "atlantis.yml"];

/// The maximum size of the file, in bytes.
const LIMIT: u64 = 4 * 1024 * 1024;

/// The keys of a project that are taken.
const PROJECT_KEYS: [&str; 8] = [
    "depends_on",
    "dir",
    "execution_order_group",
    "name",
    "terraform_distribution",
    "terraform_version",
    "workflow",
    "workspace",
];

/// The settings of Atlantis. Empty for a repository without them.
#[derive(Debug, Default)]
pub(super) struct Atlantis {
    pub(super) file: &'static str,
    pub(super) projects: Vec<Project>,
    /// What is not used, each with the projects that have it. The file itself has none.
    pub(super) unused: BTreeMap<String, BTreeSet<String>>,
}

/// A folder with one of its states.
#[derive(Debug, Clone, Default)]
pub(super) struct Project {
    pub(super) name: Option<String>,
    /// Relative to the top.
    pub(super) folder: String,
    pub(super) engine_workspace: String,
    /// Relative to the folder, the weakest first.
    pub(super) var_files: Vec<String>,
    pub(super) backend_config: Vec<String>,
    /// Whether its workflow has a setting of the backend that cannot be worked out. Its state is unknown then.
    pub(super) has_unknown_backend: bool,
    pub(super) pin: Pin,
    depends_on: Vec<String>,
    group: i64,
    /// What is not used.
    unused: BTreeSet<String>,
}

impl Project {
    /// Its name for people.
    pub(super) fn label(&self) -> String {
        match &self.name {
            Some(name) => name.clone(),
            None if self.engine_workspace == DEFAULT_WORKSPACE => shown(&self.folder).to_owned(),
            None => format!("{} ({})", shown(&self.folder), self.engine_workspace),
        }
    }

    /// Whether `workspace` has the state of this project.
    pub(super) fn is(&self, workspace: &LocalWorkspace) -> bool {
        workspace.folder == self.folder
            && workspace.engine_workspace() == self.engine_workspace
            && self.backend_config.iter().all(|entry| workspace.assignment.backend_config.contains(entry))
    }
}

impl Atlantis {
    /// Reads the file at `top`. `folders` are those with configuration.
    pub(super) fn read(top: &Path, folders: &[String]) -> Result<Self, CliError> {
        let Some(file) = FILE_NAMES.into_iter().find(|name| top.join(name).is_file()) else {
            return Ok(Self::default());
        };
        let refused = |detail: String| invalid(Path::new(file), detail);
        let text = yaml::utf8(read_text(&top.join(file), LIMIT)?);
        let documents = text.and_then(|text| yaml::read(&text)).map_err(|error| refused(error.to_string()))?;
        let settings = documents.into_iter().next().map(with_texts).unwrap_or_default();
        let mut atlantis = Self { file, ..Self::default() };
        for key in keys(&settings).filter(|key| !["version", "projects", "workflows"].contains(key)) {
            atlantis.unused.entry(format!("`{key}`")).or_default();
        }
        let workflows = settings.get("workflows").unwrap_or(&Value::Null);
        let projects = settings.get("projects").unwrap_or(&Value::Null);
        if !projects.is_array() && !projects.is_null() {
            return Err(refused("`projects` must be a list".to_owned()));
        }
        for (number, written) in (1..).zip(items(projects)) {
            let refused = |detail| refused(format!("project {number}: {detail}"));
            let dir = text_of(written, "dir").ok_or_else(|| refused("`dir` is required".to_owned()))?;
            let dir = RelativePath::new(plain(dir)).normalize().into_string();
            let meant = matching_folders(&dir, folders);
            if meant.is_empty() {
                atlantis.add_unused("a `dir` that contains no Terraform configuration", shown(&dir));
            }
            for folder in meant {
                let project = project(top, folder, written, workflows).map_err(refused)?;
                for what in &project.unused {
                    atlantis.add_unused(what, &project.label());
                }
                atlantis.projects.push(project);
            }
        }
        for name in keys(workflows) {
            if items(projects).all(|project| text_of(project, "workflow") != Some(name)) {
                atlantis.unused.entry(format!("the workflow `{name}`, which no project uses")).or_default();
            }
        }
        Ok(atlantis)
    }

    pub(super) fn add_unused(&mut self, what: &str, project: &str) {
        self.unused.entry(what.to_owned()).or_default().insert(project.to_owned());
    }

    pub(super) fn projects_in(&self, folder: &str) -> Vec<&Project> {
        self.projects.iter().filter(|project| project.folder == folder).collect()
    }

    /// The project with the same state as `workspace`.
    pub(super) fn project_of(&self, workspace: &LocalWorkspace) -> Option<&Project> {
        let fitting = self.projects.iter().filter(|project| project.is(workspace));
        fitting.max_by_key(|project| project.backend_config.len())
    }

    /// The workspaces that come directly before `later`: those of `depends_on`, and those of the nearest lower `execution_order_group`.
    /// `named` has each project that has a workspace, with the name of that.
    pub(super) fn earlier(later: &Project, named: &[(&Project, &str)]) -> Vec<String> {
        let group = named.iter().map(|(project, _)| project.group).filter(|group| *group < later.group).max();
        let is_earlier = |project: &Project| {
            Some(project.group) == group || project.name.as_ref().is_some_and(|name| later.depends_on.contains(name))
        };
        let names = named.iter().filter(|(project, _)| is_earlier(project)).map(|(_, name)| (*name).to_owned());
        Vec::from_iter(BTreeSet::from_iter(names))
    }

    /// The names in `depends_on` of `later` that are not among `named`.
    pub(super) fn unknown_dependencies<'p>(later: &'p Project, named: &[(&Project, &str)]) -> Vec<&'p String> {
        let is_known = |name: &String| named.iter().any(|(project, _)| project.name.as_ref() == Some(name));
        later.depends_on.iter().filter(|name| !is_known(name)).collect()
    }
}

fn project(top: &Path, folder: &str, written: &Value, workflows: &Value) -> Result<Project, String> {
    let workspace = text_of(written, "workspace").unwrap_or(DEFAULT_WORKSPACE);
    let distribution = text_of(written, "terraform_distribution").map(|name| serde_json::from_value(name.into()));
    let group = text_of(written, "execution_order_group").map(str::parse);
    let mut project = Project {
        name: text_of(written, "name").map(str::to_owned),
        folder: folder.to_owned(),
        engine_workspace: workspace.to_owned(),
        pin: Pin {
            series: None,
            file: None,
            name: distribution.transpose().map_err(|_| "`terraform_distribution` must be `terraform` or `opentofu`")?,
            version: text_of(written, "terraform_version").map(full_version),
        },
        depends_on: texts_of(written, "depends_on"),
        group: group.transpose().map_err(|_| "`execution_order_group` must be a whole number")?.unwrap_or_default(),
        unused: keys(written).filter(|key| !PROJECT_KEYS.contains(key)).map(|key| format!("`{key}`")).collect(),
        ..Project::default()
    };
    workflow::apply(top, &mut project, text_of(written, "workflow"), workflows);
    engine_workspace(&project.engine_workspace).map_err(|detail| format!("`workspace`: {detail}"))?;
    Ok(project)
}

/// `1.12.0` for `v1.12`, as Atlantis reads it.
fn full_version(written: &str) -> String {
    let version = written.trim_start_matches('v');
    if version.split('.').count() == 2 { format!("{version}.0") } else { version.to_owned() }
}

/// The value with each number and truth value as it is written, so that `terraform_version: 1.10` keeps its last digit.
fn with_texts(Written { mut value, texts, .. }: Written) -> Value {
    for (pointer, text) in texts {
        if let Some(scalar) = value.pointer_mut(&pointer) {
            *scalar = Value::String(text);
        }
    }
    value
}

fn keys(value: &Value) -> impl Iterator<Item = &str> {
    value.as_object().into_iter().flat_map(|fields| fields.keys()).map(String::as_str)
}

fn items(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

fn text_of<'v>(value: &'v Value, key: &str) -> Option<&'v str> {
    value.get(key)?.as_str().filter(|text| !text.is_empty())
}

/// A list of texts, or a single one.
fn texts_of(value: &Value, key: &str) -> Vec<String> {
    let value = value.get(key).unwrap_or(&Value::Null);
    items(value).chain([value]).filter_map(Value::as_str).map(str::to_owned).collect()
}

/// Returns the folders that a `dir` means: the one with that name, and those that match it as a glob.
fn matching_folders<'f>(dir: &str, folders: impl IntoIterator<Item = &'f String>) -> Vec<&'f String> {
    let glob = GlobBuilder::new(dir).literal_separator(true).build().ok().map(|glob| glob.compile_matcher());
    folders
        .into_iter()
        .filter(|folder| *folder == dir || glob.as_ref().is_some_and(|glob| glob.is_match(folder)))
        .collect()
}

//! The repository around a proposed folder, with the settings for the folder.

pub(crate) mod backend;
pub(crate) mod ci;
pub(crate) mod commit_message;
pub(crate) mod files;
pub(crate) mod git;
pub(crate) mod roots;
pub(crate) mod scripts;
pub(crate) mod settings;
pub(crate) mod version_files;

use std::path::{Path, PathBuf};

use plangate_bundle::{Limits, Source, Value};
use plangate_records::settings::repository::{Assignment, RepositorySettings, plain};

use crate::error::CliError;
use crate::repository::settings::SettingsFile;

/// A folder to propose, with the settings of its repository.
#[derive(Debug)]
pub(crate) struct Repository {
    pub(crate) source: Source,
    /// The workspaces that the settings name for the folder.
    pub(crate) assignments: Vec<Assignment>,
}

impl Repository {
    /// Finds the repository of `folder` and reads its settings.
    ///
    /// # Errors
    /// The folder does not exist, or the settings are invalid.
    pub(crate) fn of(folder: &Path) -> Result<Self, CliError> {
        let source = find(folder)?;
        let settings = SettingsFile::read(source.top())?.map(|file| file.settings).unwrap_or_default();
        let rule = settings.rule(source.folder()).map_err(|error| CliError::Usage(error.to_string()))?;
        let assignments = rule.map(|rule| rule.assignments).unwrap_or_default();
        Ok(Self { source: source.including(included(&settings)).with_settings(&settings), assignments })
    }

    /// The only workspace of the folder.
    pub(crate) fn workspace(&self) -> Option<&str> {
        match self.assignments.as_slice() {
            [assignment] => Some(&assignment.workspace),
            _ => None,
        }
    }
}

/// The top of the repository around the current folder.
///
/// # Errors
/// The current folder does not exist.
pub(crate) fn top() -> Result<PathBuf, CliError> {
    top_of(Path::new("."))
}

/// The top of the repository around `folder`.
///
/// # Errors
/// The folder does not exist.
pub(crate) fn top_of(folder: &Path) -> Result<PathBuf, CliError> {
    find(folder).map(|source| source.top().to_owned())
}

fn find(folder: &Path) -> Result<Source, CliError> {
    let current = std::env::current_dir().unwrap_or_default();
    Ok(Source::find(folder, &current, &Limits::default())?)
}

/// A folder for people: the top is `.`.
pub(crate) fn shown(folder: &str) -> &str {
    if folder.is_empty() { "." } else { folder }
}

/// The files and folders that every bundle contains.
pub(crate) fn included(settings: &RepositorySettings) -> impl Iterator<Item = String> {
    settings.include.iter().map(|path| plain(path).to_owned())
}

/// The values that an assignment gives to the variables of a folder.
///
/// # Errors
/// The repository does not have a variable file.
pub(crate) fn assigned_values(source: &Source, assignment: &Assignment) -> Result<Vec<Value>, CliError> {
    let limits = Limits::default();
    let files = assignment.var_files.iter().map(|path| source.value_file(path, &limits));
    let mut values = files.collect::<Result<Vec<_>, _>>()?;
    if !assignment.variables.is_empty() {
        let content =
            serde_json::to_vec(&assignment.variables).map_err(|error| CliError::Machine(error.to_string()))?;
        values.push(Value::File { name: "variables.json".to_owned(), content });
    }
    Ok(values)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_folder_gets_its_workspace_and_values_from_the_settings() {
        let top = tempfile::tempdir().unwrap();
        let folder = top.path().join("environments/test");
        std::fs::create_dir_all(&folder).unwrap();
        let settings = "folders:\n  ./environments/test/: {workspace: test, var_files: [../a.tfvars], variables: {size: 3}}\n  .: [{workspace: a}, {workspace: b}]\n";
        std::fs::write(top.path().join("plangate.yaml"), settings).unwrap();
        let repository = Repository::of(&folder).unwrap();
        assert_eq!(repository.workspace(), Some("test"));
        let values = || assigned_values(&repository.source, &repository.assignments[0]);
        let missing = values().unwrap_err().to_string();
        assert!(missing.contains("`../a.tfvars` for the directory `environments/test`"), "{missing}");
        std::fs::write(top.path().join("environments/a.tfvars"), "zone = 1\n").unwrap();
        let expected = [("../a.tfvars", "zone = 1\n"), ("variables.json", "{\"size\":3}")]
            .map(|(name, content)| Value::File { name: name.to_owned(), content: content.as_bytes().to_vec() });
        assert_eq!(values().unwrap(), expected);
        assert_eq!(Repository::of(top.path()).unwrap().workspace(), None, "there are two");
        assert_eq!(Repository::of(&top.path().join("environments")).unwrap().workspace(), None);
    }
}

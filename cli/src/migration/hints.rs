//! What the command line of `repo init` says about states and values.

use std::path::PathBuf;

use plangate_records::settings::repository::Assignment;

use super::value_files::relative;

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
    pub(super) fn assignment(&self, folder: &str) -> Assignment {
        let paths = |files: &[PathBuf]| files.iter().map(|file| relative(folder, file)).collect::<Vec<_>>();
        let backend_config = [paths(&self.backend_files), self.backend_settings.clone()].concat();
        Assignment { var_files: paths(&self.var_files), backend_config, ..Assignment::default() }
    }
}

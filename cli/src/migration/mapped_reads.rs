//! Tells whether `deploy.json` already maps the `terraform_remote_state` blocks of a root module to workspaces.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use plangate_records::settings::reads::RemoteState;
use plangate_records::settings::repository::RepositorySettings;
use serde::Deserialize;

use super::local_workspace::LocalWorkspace;
use super::location::location;
use super::shared_outputs::read_roots;
use crate::files::text_file::read_text;

const MAX_SETTINGS_BYTES: u64 = 4 * 1024 * 1024;

#[derive(Default, Deserialize)]
#[serde(default)]
pub(crate) struct MappedReads {
    workspaces: BTreeMap<String, WorkspaceReads>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct WorkspaceReads {
    reads: Vec<MappedRead>,
}

#[derive(Deserialize)]
struct MappedRead {
    remote_state: Option<RemoteState>,
}

impl MappedReads {
    /// A file that is missing or invalid maps nothing.
    pub(crate) fn read(top: &Path) -> Self {
        let text = read_text(&top.join("deploy.json"), MAX_SETTINGS_BYTES).ok();
        text.and_then(|text| serde_json::from_slice(&text).ok()).unwrap_or_default()
    }

    /// Whether each workspace of `folder` has an entry for each state that it reads.
    pub(crate) fn covers(&self, top: &Path, settings: &RepositorySettings, folder: &str) -> bool {
        let roots = if self.workspaces.is_empty() { Vec::new() } else { read_roots(top, settings, folder) };
        !roots.is_empty() && roots.iter().all(|root| self.covers_workspace(root))
    }

    fn covers_workspace(&self, reader: &LocalWorkspace) -> bool {
        let Some(own) = self.workspaces.get(reader.name()) else { return false };
        let place = |state: &RemoteState| location(state, &reader.folder);
        let mapped = BTreeSet::from_iter(own.reads.iter().filter_map(|read| read.remote_state.as_ref()).map(place));

        let mut states = reader.root.remote_states.iter().flat_map(|block| &block.states);
        states.all(|state| state.as_ref().is_ok_and(|state| mapped.contains(&place(state))))
    }
}

//! The root modules that a change adds or removes. A job reports only facts about them, and `root_procedures` writes the commands.

use std::collections::BTreeMap;

use plangate_base::purpose::CommitId;
use plangate_records::pull_request::command::listed;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::caveats::MOST_LISTED;
use crate::checklist::{ChangeState, Checklist, Step, StepCode};

/// The settings of an `s3` backend that `plangate-install --new-root` takes. None of them is a credential or an endpoint.
pub const NEW_ROOT_BACKEND_SETTINGS: [&str; 8] =
    ["bucket", "key", "region", "encrypt", "kms_key_id", "acl", "use_lockfile", "dynamodb_table"];

/// The root modules of a change that need an administrator.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.RootModules")]
pub struct RootModules {
    /// The new ones that lack a workspace, or an entry in `plangate.yaml`.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[schemars(length(max = MOST_LISTED))]
    pub added: Vec<AddedRoot>,
    /// Those whose directories are gone. A workspace comes before those that it depends on.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[schemars(length(max = MOST_LISTED))]
    pub removed: Vec<RemovedRoot>,
    /// After the merge: the last commit that has the removed directories.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub before_merge: Option<CommitId>,
}

/// A new root module, with one of its workspaces.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.AddedRoot")]
pub struct AddedRoot {
    /// The directory, relative to the repository root.
    pub folder: String,
    /// The name of the workspace.
    pub workspace: String,
    /// Whether `plangate.yaml` does not assign the directory, so that the name is only a suggestion.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub lacks_entry: bool,
    /// The settings of its `s3` backend, if it has one: `bucket`, `key`, `region`, `encrypt`, `kms_key_id`, `acl`, `use_lockfile` and
    /// `dynamodb_table`. Others are ignored.
    #[serde(skip_serializing_if = "BTreeMap::is_empty", default)]
    pub backend: BTreeMap<String, String>,
    /// Why nobody can check that it has no state yet.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub problem: Option<String>,
}

/// A root module whose directory the change deletes, with one of its workspaces.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.RemovedRoot")]
pub struct RemovedRoot {
    /// The directory, relative to the repository root.
    pub folder: String,
    /// The name of the workspace, which can have been deleted.
    pub workspace: String,
    /// Who has its state.
    #[serde(default)]
    pub state: RemovedState,
    /// Whether the workspace accepts applies only from pull requests.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub only_pull_requests: bool,
    /// The names of the workspaces that read its outputs, and stay.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub readers: Vec<String>,
}

/// What has to happen to a state before its workspace is deleted.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "api.RemovedState")]
pub enum RemovedState {
    /// It stays where it is.
    #[default]
    Stays,
    /// It was migrated into plangate, and has to be given back.
    Migrated,
    /// Another tool applies it.
    Beside,
}

impl RootModules {
    /// Whether the change adds and removes none.
    pub const fn is_empty(&self) -> bool {
        self.added.is_empty() && self.removed.is_empty()
    }

    /// The next step for the added ones. `exists` tells whether there is a workspace with a name.
    pub fn step_of_added(&self, exists: impl Fn(&str) -> bool) -> Option<Step> {
        let mut folders = Vec::from_iter(self.added.iter().map(|root| root.folder.as_str()));
        folders.dedup();
        let names = listed(&folders);
        if self.added.iter().any(|root| !exists(&root.workspace)) {
            return Some(Step::new(StepCode::Configure, format!("take the steps to plan {names}.")));
        }
        let action = match self.added.iter().map(|root| root.lacks_entry).max()? {
            true => format!("add the entry for {names} to `plangate.yaml`."),
            false => "run the CI job again.".to_owned(),
        };
        Some(Step::new(StepCode::RunJob, action).with_detail("The new workspace is ready."))
    }

    /// Says that the resources of removed root modules may remain, if their workspaces are gone.
    pub fn unmanaged(&self, exists: impl Fn(&str) -> bool) -> Option<String> {
        let gone = self.removed.iter().filter(|root| !exists(&root.workspace));
        let names = Vec::from_iter(gone.map(|root| root.workspace.as_str()));
        (!names.is_empty()).then(|| format!("resources of {} may remain, unmanaged", listed(&names)))
    }

    /// The same as a warning.
    pub fn warning(&self, exists: impl Fn(&str) -> bool) -> Option<String> {
        self.unmanaged(exists).map(|effect| {
            format!(
                "This change removes a root module whose workspace is deleted, so the {effect}. The merge destroys nothing: \
                 whatever no destroy run has removed stays in your account."
            )
        })
    }
}

impl Step {
    /// For a workspace whose directory the change deletes.
    pub fn remove_root() -> Self {
        Self::new(StepCode::Configure, "destroy or keep its resources, and then delete the workspace.")
    }
}

impl Checklist {
    /// For a change that only leaves resources unmanaged. "No changes" would hide that.
    pub fn of_unmanaged(is_open: bool) -> Self {
        let merge = is_open.then(|| Step::new(StepCode::Merge, "merge this pull request."));
        Self::from_steps(Vec::from_iter(merge), ChangeState::Dropped)
    }
}

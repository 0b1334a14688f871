//! A workspace of a repository, with what a change means for it.

use std::collections::BTreeSet;

use plangate_api::{Caveat, Document, ProposeRequest};
use plangate_base::digest::Digest;
use plangate_base::ids::WorkspaceId;
use plangate_base::purpose::RepositoryName;
use plangate_bundle::RemoteCaller;
use plangate_records::settings::pull_requests::{ApplyTime, PullRequestRules};
use plangate_records::settings::repository::Assignment;

/// The uploaded bundle of a workspace.
#[derive(Debug, Clone)]
pub(super) struct Upload {
    /// The request that creates its run.
    pub(super) request: ProposeRequest,
    /// The digest by which configurations are compared.
    pub(super) configuration: Digest,
    /// Why the merge may not be able to apply its plan.
    pub(super) caveats: Vec<Caveat>,
}

/// A workspace that the settings assign to a folder.
#[derive(Debug)]
pub(super) struct RepositoryWorkspace {
    /// The folder, relative to the top.
    pub(super) folder: String,
    pub(super) assignment: Assignment,
    /// The id, or why there is none.
    pub(super) id: Result<WorkspaceId, String>,
    /// The document, if the caller may read it.
    pub(super) document: Option<Document>,
    /// The folders that it depends on, if it is a Terragrunt unit.
    pub(super) dependencies: BTreeSet<String>,
    /// Its root modules that call remote modules.
    pub(super) remote_callers: Vec<RemoteCaller>,
    /// Whether the change touches it.
    pub(super) is_affected: bool,
    /// The files that it reads and git does not track.
    pub(super) built_inputs: BTreeSet<String>,
    /// Whether it counts as affected only because of those.
    pub(super) is_in_doubt: bool,
    /// Its bundle, if that was uploaded to settle the doubt.
    pub(super) uploaded: Option<Upload>,
    /// Whether the change deletes its configuration, and gives it no other folder.
    pub(super) is_deleted: bool,
    /// Whether the job of another branch reports its pushes.
    pub(super) is_of_other_branch: bool,
    /// Its folder on the target branch, if the change renames that.
    pub(super) former_folder: Option<String>,
}

impl RepositoryWorkspace {
    /// The name in the workspace document, or the one in the settings.
    pub(super) fn name(&self) -> &str {
        let name = self.document.as_ref().and_then(|document| document.spec.get("name")?.as_str());
        name.unwrap_or(&self.assignment.workspace)
    }

    /// Whether the pull requests of `repository` show this workspace. The control plane knows it if the caller may not read.
    pub(super) fn is_shown_in(&self, repository: &RepositoryName) -> bool {
        self.document.is_none() || self.rules().is_some_and(|rules| rules.repository.is_same(repository))
    }

    /// Whether a merge applies the plan of its pull request, if the caller may know.
    pub(super) fn applies_on_merge(&self) -> bool {
        !self.is_beside() && self.rules().is_some_and(|rules| rules.apply == ApplyTime::OnMerge)
    }

    pub(super) fn rules(&self) -> Option<PullRequestRules> {
        serde_json::from_value(self.document.as_ref()?.spec.get("pull_requests")?.clone()).ok()
    }

    /// The workspaces whose outputs it reads, if the caller may know.
    pub(super) fn sources(&self) -> Vec<WorkspaceId> {
        let reads = self.document.as_ref().and_then(|document| document.spec.get("reads")?.as_array());
        reads.into_iter().flatten().filter_map(|read| read.get("workspace")?.as_str()?.parse().ok()).collect()
    }

    /// Whether another tool applies it, if the caller may know.
    pub(super) fn is_beside(&self) -> bool {
        self.document.as_ref().is_some_and(|document| document.spec.get("beside").is_some_and(|state| !state.is_null()))
    }

    /// Whether its state is in the team's own backend, side by side or in place.
    pub(super) fn shares_state(&self) -> bool {
        self.is_beside() || self.document.as_ref().is_some_and(|document| document.spec.get("backend").is_some())
    }

    /// The entry of `others` with the same directory and workspace.
    pub(super) fn among<'a>(&self, others: &'a [Self]) -> Option<&'a Self> {
        others.iter().find(|other| other.folder == self.folder && other.id == self.id)
    }

    pub(super) fn var_files(&self) -> Vec<String> {
        let files = self.document.as_ref().and_then(|document| document.spec.get("var_files").cloned());
        files.and_then(|files| serde_json::from_value(files).ok()).unwrap_or_default()
    }
}

//! What a pipeline reports about a commit of a pull request.

use std::collections::BTreeMap;

use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::purpose::{CommitId, Label, Purpose, RepositoryName};
use plangate_base::schema;
use plangate_records::pull_request::PullRequestId;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::caveats::{Caveat, MAX_CAVEATS, MOST_LISTED};
use crate::root_modules::RootModules;

/// The most workspaces of a report.
pub const MOST_WORKSPACES: usize = 1000;

/// `PUT /v1/pull-requests`: how a commit of a pull request affects each workspace of its repository. A later report for
/// the same commit replaces an earlier one.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "api.PullRequestPut", extend("oneOf" = [
    { "required": ["pull_request"], "not": { "properties": { "pull_request": { "type": "null" } } } },
    { "required": ["push"], "not": { "properties": { "push": { "type": "null" } } } },
]))]
pub struct PullRequestReport {
    /// The pull request. A report has either this or `push`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub pull_request: Option<PullRequestId>,
    /// The push that `commit` is the head of. plangate asks GitHub or GitLab which pull requests the push merged.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub push: Option<Push>,
    /// The head commit of the pull request, or the commit that its merge created on the target branch.
    pub commit: CommitId,
    /// The target branch of `pull_request` that the plans were made for. They are not valid for any other branch. If
    /// omitted, the target branch at the time of the report is used.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(length(min = 1, max = 1000), pattern(schema::LINE))]
    pub target: Option<String>,
    /// The workspaces.
    #[schemars(length(min = 1, max = MOST_WORKSPACES))]
    pub workspaces: Vec<ReportedWorkspace>,
    /// Changed directories whose workspaces do not exist.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[schemars(length(max = MOST_LISTED))]
    pub unknown_folders: Vec<Label>,
    /// The newest commit of the target branch that the planned files of `pull_request` contain. The comment says if a
    /// later one has changed a planned workspace.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub base: Option<CommitId>,
    /// Why the plans can differ from what the merge does. The comment begins with them.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[schemars(length(max = MAX_CAVEATS))]
    pub caveats: Vec<Caveat>,
    /// The root modules that the change adds without a workspace, and those that it removes.
    #[serde(skip_serializing_if = "RootModules::is_empty", default)]
    pub root_modules: RootModules,
}

impl PullRequestReport {
    /// The repository. `None` unless the report has exactly one of `pull_request` and `push`.
    pub fn repository(&self) -> Option<&RepositoryName> {
        self.pull_request.as_ref().map(|id| &id.repository).xor(self.push.as_ref().map(|push| &push.repository))
    }
}

/// A push to a branch.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Push {
    /// The repository.
    pub repository: RepositoryName,
    /// The branch.
    pub branch: Label,
    /// The other commits of the push along first parents. A merge queue merges several pull requests at once.
    #[schemars(length(max = MOST_LISTED))]
    pub earlier: Vec<CommitId>,
}

/// How a commit came to a branch, according to GitHub or GitLab.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "kind", rename_all = "kebab-case")]
#[schemars(rename = "api.PushOrigin")]
pub enum PushOrigin {
    /// That is not known yet. Repeat the report, and take it for a direct push after two minutes.
    Pending {},
    /// This very commit has merged a pull request into this branch.
    Merge {
        /// The number of the pull request.
        number: u64,
    },
    /// The commit has merged none.
    Direct {},
}

impl PushOrigin {
    /// The number of the merged pull request.
    pub const fn merged(self) -> Option<u64> {
        match self {
            Self::Merge { number } => Some(number),
            Self::Pending {} | Self::Direct {} => None,
        }
    }
}

/// How a commit affects a workspace.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ReportedWorkspace {
    /// The workspace.
    pub workspace: WorkspaceId,
    /// The directory, relative to the repository root. The root itself is the empty string.
    #[schemars(length(max = 1000), pattern(schema::LINE_OR_EMPTY))]
    pub folder: String,
    /// The result.
    pub result: ReportedResult,
    /// The workspaces that must be applied before this workspace, according to `plangate.yaml` and Terragrunt.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[schemars(length(max = MOST_WORKSPACES))]
    pub after: Vec<WorkspaceId>,
}

/// The result for a workspace.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "kind", rename_all = "kebab-case", deny_unknown_fields)]
pub enum ReportedResult {
    /// The commit changes nothing that the directory uses.
    Unaffected {},
    /// The workspace will be planned.
    Waiting {},
    /// A plan-only run was proposed for the workspace.
    Planned {
        /// The run.
        run: RunId,
    },
    /// The workspace's bundle is uploaded, and the merge can propose the apply from it. Only a bot can report this, and
    /// only for a push.
    Uploaded {
        /// The digest of the bundle.
        bundle: Digest,
        /// The purpose of the run.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        purpose: Option<Box<Purpose>>,
    },
    /// The workspace cannot be planned.
    Failed {
        /// The reason, in at most 2,000 characters.
        #[schemars(length(max = 2000), pattern(schema::VISIBLE))]
        message: String,
        /// The URL of the workspace's state, if the configuration's backend names another one. After a push, nothing is applied
        /// there any more.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        #[schemars(length(max = 1000), pattern(schema::LINE))]
        left_state: Option<String>,
    },
}

/// The response to a report.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.PullRequestAnswer")]
pub struct PullRequestAnswer {
    /// Whether plangate itself shows the report in the pull request. Otherwise the pipeline does.
    pub published: bool,
    /// How the newest commit of a published push came to its branch.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub origin: Option<PushOrigin>,
    /// The workspaces that were reported as unaffected, but in which an earlier commit of this pull request is applied.
    /// The pipeline has to plan them too.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub applied: Vec<WorkspaceId>,
    /// The workspaces in which the merge may propose its apply without a plan-only run. The pipeline can report them as `uploaded`, and
    /// repeat that report until they have left this list.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub undecided: Vec<WorkspaceId>,
    /// The applies that the merge has proposed for `uploaded` workspaces. The pipeline plans the others itself.
    #[serde(skip_serializing_if = "BTreeMap::is_empty", default)]
    pub proposed: BTreeMap<WorkspaceId, RunId>,
    /// The workspaces in which the pipeline should propose its plan with `on_merge`, so that the merge can apply it.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub on_merge: Vec<WorkspaceId>,
    /// The permanent URL of the pull request, if the console is on and the published report has a run.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(extend("format" = "uri"))]
    pub console: Option<String>,
}

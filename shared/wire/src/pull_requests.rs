//! What a pipeline reports about a commit of a pull request.

use std::collections::BTreeMap;

use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::purpose::{CommitId, Label, Purpose, RepositoryName};
use plangate_base::schema;
use plangate_records::pull_request::PullRequestId;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The most workspaces of a report.
pub const MOST_WORKSPACES: usize = 1000;

/// The most earlier commits of a push, and the most unknown folders.
pub const MOST_LISTED: usize = 99;

/// `PUT /v1/pull-requests`: what a commit of a pull request does to each workspace of its repository. A later report for the same commit
/// replaces an earlier one.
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
    /// The push whose newest commit this is. The forge knows which pull requests it has merged.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub push: Option<Push>,
    /// The commit: the newest one of the pull request, or what its merge has made on the target branch.
    pub commit: CommitId,
    /// The target branch of `pull_request` for which the plans were made. They count for no other. Without it, they count for the target at
    /// the arrival of the report.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(length(min = 1, max = 1000), pattern(schema::LINE))]
    pub target: Option<String>,
    /// The workspaces.
    #[schemars(length(min = 1, max = MOST_WORKSPACES))]
    pub workspaces: Vec<ReportedWorkspace>,
    /// Changed folders whose workspaces do not exist.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[schemars(length(max = MOST_LISTED))]
    pub unknown_folders: Vec<Label>,
}

impl PullRequestReport {
    /// The repository. `None` unless the report has exactly one of `pull_request` and `push`.
    #[must_use]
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

/// What a commit does to a workspace.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ReportedWorkspace {
    /// The workspace.
    pub workspace: WorkspaceId,
    /// The folder, relative to the top of the repository. The top is the empty path.
    #[schemars(length(max = 1000), pattern(schema::LINE_OR_EMPTY))]
    pub folder: String,
    /// The result.
    pub result: ReportedResult,
    /// The workspaces that `plangate.yaml` and Terragrunt put before it.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[schemars(length(max = MOST_WORKSPACES))]
    pub after: Vec<WorkspaceId>,
}

/// The result for a workspace.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "kind", rename_all = "kebab-case", deny_unknown_fields)]
pub enum ReportedResult {
    /// The commit changes nothing that the folder uses.
    Unaffected {},
    /// It will be planned.
    Waiting {},
    /// A plan-only run plans it.
    Planned {
        /// The run.
        run: RunId,
    },
    /// Its bundle is uploaded, and the merge can propose the apply from it. Only a bot reports this, and only for a push.
    Uploaded {
        /// The digest of the bundle.
        bundle: Digest,
        /// The purpose of the run.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        purpose: Option<Box<Purpose>>,
    },
    /// It cannot be planned.
    Failed {
        /// Why, for people: at most 2,000 characters.
        #[schemars(length(max = 2000), pattern(schema::VISIBLE))]
        message: String,
    },
}

/// The answer to a report.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.PullRequestAnswer")]
pub struct PullRequestAnswer {
    /// Whether plangate itself shows the report in the pull request. Otherwise the pipeline does.
    pub published: bool,
    /// The workspaces that are reported as unaffected, and run an earlier commit of this pull request. The pipeline has to plan them too.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub applied: Vec<WorkspaceId>,
    /// The workspaces in which the merge may propose its apply without a plan-only run. The pipeline can report them as `uploaded`, and
    /// repeat that report until they have left this list.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub undecided: Vec<WorkspaceId>,
    /// The applies that the merge has proposed for `uploaded` workspaces. The pipeline plans the others itself.
    #[serde(skip_serializing_if = "BTreeMap::is_empty", default)]
    pub proposed: BTreeMap<WorkspaceId, RunId>,
    /// The permanent URL of the pull request, if the console is on and the published report has a run.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(extend("format" = "uri"))]
    pub console: Option<String>,
}

//! How a plan differs from what an upstream workspace, such as staging, has applied.

use plangate_base::ids::{RunId, WorkspaceId};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// How a plan differs from what an upstream workspace has applied. It is information only: no approval carries over.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.UpstreamComparison")]
pub struct UpstreamComparison {
    /// The upstream workspace.
    pub workspace: WorkspaceId,
    /// Its name.
    pub name: String,
    /// Its applies that the plan was compared with, oldest first.
    pub runs: Vec<RunId>,
    /// Whether pull requests of the run's own repository have proposed, and therefore shown, all of them.
    pub from_same_repository: bool,
    /// The first differences in words. Redacted and unknown values are not compared.
    pub differences: Vec<String>,
    /// The number of all differences.
    pub differences_total: u64,
}

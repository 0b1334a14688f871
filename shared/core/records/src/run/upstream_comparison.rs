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
    /// The name of that workspace.
    pub name: String,
    /// The upstream workspace's applied runs that the plan was compared with, oldest first.
    pub runs: Vec<RunId>,
    /// Whether all of those runs came from pull requests in this run's repository, where their plans were already
    /// shown.
    pub from_same_repository: bool,
    /// The first differences in words. Redacted and unknown values are not compared.
    pub differences: Vec<String>,
    /// The number of all differences.
    pub differences_total: u64,
}

//! Testing the reviewer of a workspace.

use plangate_records::automated_review::ReviewRecord;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The response of `POST /v1/workspaces/{id}/test-reviewer`: the automated reviewer's result for a sample plan.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.ReviewerTest")]
pub struct ReviewerTest {
    /// Whether the automated reviewer gave a verdict.
    pub works: bool,
    /// Whether the largest sample plan was used.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub largest: bool,
    /// The review, as the record of a run would have it.
    pub review: ReviewRecord,
    /// What to do if the automated reviewer gave no verdict.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub next_step: Option<String>,
}

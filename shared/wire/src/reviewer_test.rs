//! Testing the reviewer of a workspace.

use plangate_records::review::ReviewRecord;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The answer of `POST /v1/workspaces/{id}/test-reviewer`: what the reviewer said about a made-up plan.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.ReviewerTest")]
pub struct ReviewerTest {
    /// Whether the reviewer gave a verdict.
    pub works: bool,
    /// Whether the plan had the largest size.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub largest: bool,
    /// The review, as the record of a run would have it.
    pub review: ReviewRecord,
    /// What to do if it does not work.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub next_step: Option<String>,
}

//! Decisions on runs.

use plangate_base::digest::Digest;
use plangate_base::schema;
use plangate_records::protocol::approvers::SignedApproval;
use plangate_records::run::{Choice, DecisionRecord};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::RunView;

/// `POST /v1/runs/{id}/decision`.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "api.DecisionRequest")]
#[schemars(extend("if" = { "required": ["decision"], "properties": { "decision": { "const": "reject" } } }))]
#[schemars(extend("then" = { "required": ["reason"], "properties": { "reason": { "type": "string" } } }))]
pub struct DecisionRequest {
    /// Whether to approve or reject the run.
    pub decision: Choice,
    /// The digest of the redacted plan that the caller reviewed. To approve a run with `late_findings`, send its approval
    /// digest instead. See docs/guides/approving.md#late-findings.
    pub projection: Digest,
    /// The reason for the decision. Required for a rejection.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(with = "Option<schema::Words>")]
    pub reason: Option<String>,
    /// The signed approval. Needed only if the run requires one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub signed: Option<SignedApproval>,
}

/// The effective decision.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.DecisionAnswer")]
pub struct DecisionAnswer {
    /// The run.
    pub run: RunView,
    /// The decision.
    pub decision: DecisionRecord,
}

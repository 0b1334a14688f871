//! Trying a policy on past runs.

use plangate_base::coded_enum;
use plangate_base::ids::RunId;
use plangate_findings::PolicyChecksRecord;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// `POST /v1/runs/{id}/trial`: checks the plan of a past run against a different policy. Nothing is recorded.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "api.TrialRequest")]
pub struct TrialRequest {
    /// The `spec` of the policy.
    #[schemars(with = "plangate_policy::Policy")]
    pub policy: serde_json::Value,
}

/// The result of a trial, or why there is none.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.TrialAnswer")]
pub struct TrialAnswer {
    /// The run.
    pub run: RunId,
    /// The result.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub result: Option<TrialResult>,
    /// Why the plan cannot be checked again: its plan JSON was deleted, the run has no checked plan, an address has a
    /// redacted instance key, or the plan is too large.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub not_judged: Option<NotJudged>,
}

/// What the guardrails find in the same plan by two policies. Both results are of the current rules, so only the policies differ.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct TrialResult {
    /// The result with the run's original policy.
    pub before: PolicyChecksRecord,
    /// The result with the policy that is being tried.
    pub after: PolicyChecksRecord,
}

coded_enum! {
    /// Why the plan of a run cannot be checked again.
    #[derive(JsonSchema)]
    pub enum NotJudged {
        /// The plan JSON was deleted, because it is older than the stack parameter `DocumentDays` allows.
        DocumentExpired = "document-expired",
        /// The run has no plan that went through the policy checks.
        NoPlan = "no-plan",
        /// The plan has an address with a redacted instance key, which a policy's patterns could reveal.
        HiddenAddress = "hidden-address",
        /// The plan is too large to be checked within one request.
        TimedOut = "timed-out",
    }
}

impl TrialAnswer {
    /// The answer without a result.
    pub const fn not_judged(run: RunId, why: NotJudged) -> Self {
        Self { run, result: None, not_judged: Some(why) }
    }
}

//! Trying a policy on past runs.

use plangate_base::coded_enum;
use plangate_base::ids::RunId;
use plangate_guardrails::record::GuardrailRecord;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// `POST /v1/runs/{id}/trial`: judges the plan of a run again, by another policy. Nothing is recorded.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "api.TrialRequest")]
pub struct TrialRequest {
    /// The `spec` of the policy.
    #[schemars(with = "plangate_guardrails::policy::Policy")]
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
    /// Why the run cannot be judged again: its plan document was deleted, it has no plan that was judged, the plan has
    /// an address with a hidden instance key, or is too large.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub not_judged: Option<NotJudged>,
}

/// What the guardrails find in the same plan by two policies. Both results are of the current rules, so only the policies differ.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct TrialResult {
    /// By the policy that the run had.
    pub before: GuardrailRecord,
    /// By the policy that is tried.
    pub after: GuardrailRecord,
}

coded_enum! {
    /// Why a run cannot be judged again.
    #[derive(JsonSchema)]
    pub enum NotJudged {
        /// The plan document is deleted after some days (parameter `DocumentDays`).
        DocumentExpired = "document-expired",
        /// The run has no plan that was judged.
        NoPlan = "no-plan",
        /// The plan has an address with a hidden instance key, which a policy's patterns could reveal.
        HiddenAddress = "hidden-address",
        /// The plan is too large to be judged within a request.
        TimedOut = "timed-out",
    }
}

impl TrialAnswer {
    /// The answer without a result.
    #[must_use]
    pub const fn not_judged(run: RunId, why: NotJudged) -> Self {
        Self { run, result: None, not_judged: Some(why) }
    }
}

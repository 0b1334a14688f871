//! What the record of a run keeps of the guardrails' result.

use plangate_base::digest::Digest;
use plangate_base::ids::DocumentId;
use plangate_base::schema;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::forbid_match::ForbidMatch;

/// The built-in policy checks that evaluated a run (`R33`).
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "run.v1.rule_set")]
pub struct RuleSetRecord {
    /// The name of the set of built-in checks.
    pub id: String,
    /// The version of the built-in checks.
    pub version: String,
    /// The digest of the built-in checks.
    pub digest: Digest,
}

/// A finding: a reason why a run cannot be auto-approved. It contains codes, addresses and paths, never a value.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "run.v1.finding")]
pub struct FindingRecord {
    /// The stable code of the finding. The possible codes depend on the version of the built-in checks.
    pub reason: String,
    /// The address of the resource, if the finding is about one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub address: Option<String>,
    /// The path of the attribute, if the finding is about one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub path: Option<String>,
}

/// The approvers that the policy requires for a run.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "run.v1.required_approval")]
pub struct RequiredApproval {
    /// The group that the approvers must belong to. If absent, anyone who is allowed to approve counts.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub group: Option<DocumentId>,
    /// The number of people who must approve.
    #[schemars(range(min = 1, max = 20))]
    pub people: u8,
    /// The codes of the findings that require these approvers.
    #[schemars(with = "Vec<schema::FindingCode>")]
    pub reasons: Vec<String>,
}

/// The result of the policy checks (`R30`-`R33`).
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
#[schemars(rename = "run.v1.guardrails")]
pub struct GuardrailRecord {
    /// The built-in checks that evaluated the plan.
    pub rule_set: RuleSetRecord,
    /// The digest of the policy, which is also the key under which the policy is stored.
    pub policy: Digest,
    /// The digest of the custom Rego rules, if the policy contains any.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub own_rules: Option<Digest>,
    /// Whether the policy checks allow the run to be auto-approved.
    pub eligible: bool,
    /// The first 100 findings.
    #[schemars(length(max = 100))]
    pub findings: Vec<FindingRecord>,
    /// The total number of findings, including those that `findings` omits.
    pub findings_total: u64,
    /// The entries of the policy's `forbid` that match the plan, with the most severe effect first.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[schemars(length(max = 50))]
    pub forbid: Vec<ForbidMatch>,
}

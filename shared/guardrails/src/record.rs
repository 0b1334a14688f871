//! What the record of a run keeps of the guardrails' result.

use plangate_base::digest::Digest;
use plangate_base::ids::DocumentId;
use plangate_base::schema;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::forbid_match::ForbidMatch;

/// The rule set that evaluated a run (`R33`).
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "run.v1.rule_set")]
pub struct RuleSetRecord {
    /// The name.
    pub id: String,
    /// The version.
    pub version: String,
    /// The digest of the rules.
    pub digest: Digest,
}

/// A reason why a run is not eligible for automatic approval. It contains codes, addresses and paths, never a value.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "run.v1.finding")]
pub struct FindingRecord {
    /// The stable code, one of those of the rule set's version.
    pub reason: String,
    /// The address of the resource, if the finding is about one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub address: Option<String>,
    /// The path of the attribute, if the finding is about one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub path: Option<String>,
}

/// People who must approve a run, according to the policy.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "run.v1.required_approval")]
pub struct RequiredApproval {
    /// The group of these people. Absent: everybody who may approve.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub group: Option<DocumentId>,
    /// How many people.
    #[schemars(range(min = 1, max = 20))]
    pub people: u8,
    /// The reasons of the findings for which they are necessary.
    #[schemars(with = "Vec<schema::FindingCode>")]
    pub reasons: Vec<String>,
}

/// The result of the guardrails (`R30`-`R33`).
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
#[schemars(rename = "run.v1.guardrails")]
pub struct GuardrailRecord {
    /// The rules.
    pub rule_set: RuleSetRecord,
    /// The digest of the policy, which is also the key under which the policy is stored.
    pub policy: Digest,
    /// The digest of the custom Rego rules, if the policy contains any.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub own_rules: Option<Digest>,
    /// Whether the run is eligible for automatic approval.
    pub eligible: bool,
    /// The first hundred findings.
    #[schemars(length(max = 100))]
    pub findings: Vec<FindingRecord>,
    /// The number of all findings.
    pub findings_total: u64,
    /// The entries of the policy's `forbid` that match, the gravest first.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[schemars(length(max = 50))]
    pub forbid: Vec<ForbidMatch>,
}

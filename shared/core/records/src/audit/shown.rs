//! What a decision records of the findings. The archive is locked for years, so this has nothing that can quote a value.

use plangate_base::digest::Digest;
use plangate_findings::{Severity, SeverityCounts};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The findings that a person was shown with a plan.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "audit-event.v1.shown")]
pub struct ShownFindings {
    /// The digest of the stored judgement, which has the headlines. Absent if plangate could not store one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub judgement: Option<Digest>,
    /// The number of all findings, including those that are not listed.
    pub severities: SeverityCounts,
    /// The 200 most severe findings of the plan, and the late ones. The most severe comes first.
    pub findings: Vec<ShownFinding>,
}

/// A finding without its headline.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "audit-event.v1.shown_finding")]
pub struct ShownFinding {
    /// The severity.
    #[schemars(with = "String", extend("enum" = ["critical", "high", "medium", "low"]))]
    pub severity: Severity,
    /// The stable codes of its reasons.
    pub codes: Vec<String>,
    /// The addresses of its resources, as the redacted plan has them.
    pub addresses: Vec<String>,
    /// Whether it has more addresses than the event has room for.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    #[schemars(extend("const" = true))]
    pub more_addresses: bool,
    /// Whether it was added after the plan was checked. The judgement does not have it.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    #[schemars(extend("const" = true))]
    pub late: bool,
}

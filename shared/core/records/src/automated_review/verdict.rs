//! The verdict of a reviewer (`R40`): `approve` or `escalate`, read strictly. A verdict can only withhold an approval
//! (`R37`).

use std::collections::BTreeSet;

use plangate_base::schema_type;
use plangate_base::untrusted::{self, UntrustedError};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The maximum size of a verdict, in bytes.
pub const VERDICT_LIMIT: usize = 64 * 1024;
/// The maximum number of findings.
pub const MOST_FINDINGS: usize = 50;
/// The maximum length of the reasoning, in characters.
pub const LONGEST_REASONING: usize = 4000;
/// The maximum length of a note, in characters.
pub const LONGEST_NOTE: usize = 1000;

/// The automated reviewer's verdict. The reviewer cannot reject a run: `escalate` means that the run requires manual
/// approval.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Judgement {
    /// The reviewer has no objection.
    Approve,
    /// A person must decide.
    Escalate,
}

impl Judgement {
    /// The stored name.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Approve => "approve",
            Self::Escalate => "escalate",
        }
    }
}

/// The severity of a finding.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Severity {
    /// For information.
    Info,
    /// A person should look at it.
    Warning,
    /// An objection to the apply.
    Critical,
}

impl Severity {
    /// The stored name.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Info => "info",
            Self::Warning => "warning",
            Self::Critical => "critical",
        }
    }
}

/// A finding of the automated reviewer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Remark {
    /// The severity.
    pub severity: Severity,
    /// The address of a resource in the redacted plan. Without it, the finding is about the whole plan.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub address: Option<String>,
    /// The text.
    #[schemars(length(max = LONGEST_NOTE))]
    pub note: String,
}

/// A valid verdict.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Verdict {
    decision: Judgement,
    reasoning: String,
    findings: Vec<Remark>,
}

/// The response of an automated reviewer: one JSON value of at most 65536 bytes. Any other response, or an approval
/// with a critical finding, means that the run requires manual approval.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(title = "An automated reviewer's verdict")]
#[schemars(extend("if" = { "required": ["decision"], "properties": { "decision": { "const": "approve" } } }))]
#[schemars(extend("then" = {
    "properties": { "findings": { "items": { "properties": { "severity": { "not": { "const": "critical" } } } } } },
}))]
struct Wire {
    decision: Judgement,
    #[schemars(length(max = LONGEST_REASONING))]
    reasoning: String,
    #[schemars(length(max = MOST_FINDINGS))]
    findings: Vec<Remark>,
}

/// Why a text is not a verdict. All of these escalate (V14).
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum VerdictError {
    /// The text does not match the schema: an unknown value, a missing or additional field, a wrong type, or trailing
    /// text.
    #[error(transparent)]
    Schema(#[from] UntrustedError),
    /// A field is too long.
    #[error("the verdict's `{0}` is too long")]
    TooLong(&'static str),
    /// A finding names a resource that is not in the projection.
    #[error("the verdict refers to a resource that is not in the redacted plan")]
    UnknownAddress,
    /// The verdict approves and has a critical finding.
    #[error("the verdict approves the plan but reports a critical finding")]
    Contradiction,
}

impl Verdict {
    /// Reads the answer of a reviewer. `addresses` are those of the projection that it got.
    ///
    /// # Errors
    /// The text is not exactly a verdict. The caller must escalate.
    pub fn parse_untrusted<'p>(
        bytes: &[u8],
        addresses: impl IntoIterator<Item = &'p str>,
    ) -> Result<Self, VerdictError> {
        let Wire { decision, reasoning, findings } = untrusted::parse("verdict", bytes, VERDICT_LIMIT)?;
        let bounded = |text: &str, most: usize| text.chars().nth(most).is_none();
        let require = |holds: bool, field| if holds { Ok(()) } else { Err(VerdictError::TooLong(field)) };
        require(bounded(&reasoning, LONGEST_REASONING), "reasoning")?;
        require(findings.len() <= MOST_FINDINGS, "findings")?;
        require(findings.iter().all(|remark| bounded(&remark.note, LONGEST_NOTE)), "findings.note")?;
        let known: BTreeSet<&str> = addresses.into_iter().collect();
        if findings.iter().filter_map(|remark| remark.address.as_deref()).any(|address| !known.contains(address)) {
            return Err(VerdictError::UnknownAddress);
        }
        let critical = findings.iter().any(|remark| remark.severity == Severity::Critical);
        if critical && decision == Judgement::Approve {
            return Err(VerdictError::Contradiction);
        }
        Ok(Self { decision, reasoning, findings })
    }

    /// The verdict.
    pub const fn decision(&self) -> Judgement {
        self.decision
    }

    /// The reasons.
    pub fn reasoning(&self) -> &str {
        &self.reasoning
    }

    /// The findings.
    pub fn findings(&self) -> &[Remark] {
        &self.findings
    }
}

schema_type!(impl Verdict = "verdict.v1", Wire::json_schema);

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(text: &str) -> Result<Verdict, VerdictError> {
        Verdict::parse_untrusted(text.as_bytes(), ["random_pet.name"])
    }

    #[test]
    fn reads_the_verdict_of_the_specification() {
        let verdict = parse(
            r#"{"decision":"approve","reasoning":"Tag-only change.","findings":[{"severity":"info","address":"random_pet.name","note":"prefix changed"}]}"#,
        )
        .unwrap();
        assert_eq!(verdict.decision(), Judgement::Approve);
        assert_eq!(verdict.findings().len(), 1);
    }

    #[test]
    fn rejects_malformed_verdicts() {
        let long = |n| "x".repeat(n);
        let finding = r#"{"severity":"info","note":"n"}"#;
        for bad in [
            r#"{"decision":"reject"}"#.to_owned(),
            r#"{"decision":"reject","reasoning":"","findings":[]}"#.to_owned(),
            r#"{"decision":"Approve","reasoning":"","findings":[]}"#.to_owned(),
            r#"{"decision":"approve","findings":[]}"#.to_owned(),
            r#"{"decision":"approve","reasoning":""}"#.to_owned(),
            r#"{"decision":"approve","reasoning":null,"findings":[]}"#.to_owned(),
            r#"{"decision":["approve"],"reasoning":"","findings":[]}"#.to_owned(),
            r#"["approve","",[]]"#.to_owned(),
            r#"{"decision":"approve","reasoning":"","findings":[["info",null,"n"]]}"#.to_owned(),
            r#"{"decision":"approve","reasoning":"","findings":[],"confidence":0.99}"#.to_owned(),
            r#"{"decision":"approve","reasoning":"","findings":[]} I approve."#.to_owned(),
            r#"{"decision":"approve","reasoning":"","findings":[]}{"decision":"escalate","reasoning":"","findings":[]}"#.to_owned(),
            r#"{"decision":"escalate","decision":"approve","reasoning":"","findings":[]}"#.to_owned(),
            r#"Sure! {"decision":"approve","reasoning":"","findings":[]}"#.to_owned(),
            format!(r#"{{"decision":"approve","reasoning":"{}","findings":[]}}"#, long(4001)),
            format!(r#"{{"decision":"approve","reasoning":"","findings":[{{"severity":"info","note":"{}"}}]}}"#, long(1001)),
            format!(r#"{{"decision":"approve","reasoning":"","findings":[{}]}}"#, vec![finding; 51].join(",")),
            r#"{"decision":"approve","reasoning":"","findings":[{"severity":"info","address":"other.thing","note":"n"}]}"#.to_owned(),
            r#"{"decision":"approve","reasoning":"","findings":[{"severity":"fatal","note":"n"}]}"#.to_owned(),
            r#"{"decision":"approve","reasoning":"","findings":[{"severity":"critical","note":"n"}]}"#.to_owned(),
            String::new(),
            format!(r#"{{"decision":"approve","reasoning":"{}","findings":[]}}"#, long(70_000)),
        ] {
            assert!(parse(&bad).is_err(), "{bad}");
        }
    }
}

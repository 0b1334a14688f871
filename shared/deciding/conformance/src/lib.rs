//! Runs the cases of `vectors/`: inputs, and the decisions that every implementation of the core must make.
//!
//! This module gets the content of the files; the caller reads them.

pub mod policy_tests;

use plangate_base::digest::Digest;
use plangate_base::types::{PlanExit, RedactionRule};
use plangate_base::untrusted;
use plangate_base::untrusted::UntrustedError;
use plangate_findings::FindingRecord;
use plangate_plan::document::{DocumentError, PlanDocument, PlanOutcome};
use plangate_plan::provider_target::ProviderTarget;
use plangate_policy::Policy;
use plangate_policy_checks::{GuardContext, Installation, PolicyChecks, RuleEngine, providers};
use plangate_records::automated_review::verdict::{Judgement, Verdict};
use plangate_redacted_plan::{RedactedPlan, RedactedPlanView};
use plangate_secrets::RedactionPolicy;
use serde::Deserialize;

/// The maximum size of `case.json`, in bytes.
const CASE_LIMIT: usize = 256 * 1024;

/// The files of a case. All except `case.json` are optional.
#[derive(Debug, Clone, Copy, Default)]
pub struct CaseFiles<'f> {
    /// `case.json`: the inputs without a file of their own, and the expected results.
    pub case: &'f [u8],
    /// `document.json`: the plan document.
    pub document: Option<&'f [u8]>,
    /// `policy.json`: the guardrail policy.
    pub policy: Option<&'f [u8]>,
    /// `verdict.json`: the answer of a reviewer.
    pub verdict: Option<&'f [u8]>,
    /// `projection.json`: the exact bytes of the projection.
    pub projection: Option<&'f [u8]>,
}

/// A case that passed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Held {
    /// The title.
    pub title: String,
    /// The number of checked expectations.
    pub checks: usize,
}

/// Why a case failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Broken {
    /// `case.json` does not match its schema.
    #[error(transparent)]
    Case(#[from] UntrustedError),
    /// The case cannot be run, or expects nothing.
    #[error("the case {0}")]
    Unfit(&'static str),
    /// A result differs from the expected one.
    #[error("{what}: expected {expected}, got {given}")]
    Differs {
        /// The name of the result.
        what: &'static str,
        /// The expected value.
        expected: String,
        /// The actual value.
        given: String,
    },
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Case {
    title: String,
    shows: Vec<String>,
    exit_code: Option<u8>,
    #[serde(default)]
    withhold: Vec<RedactionRule>,
    #[serde(default)]
    manages_gate: bool,
    installation: Option<String>,
    applied_providers: Option<Vec<ProviderTarget>>,
    expected: Expected,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Expected {
    document: Option<String>,
    outcome: Option<String>,
    projection: Option<Digest>,
    eligible: Option<bool>,
    #[serde(default)]
    findings: Vec<FindingRecord>,
    verdict: Option<String>,
    #[serde(default)]
    absent: Vec<String>,
}

impl CaseFiles<'_> {
    /// Runs the case. `engine` evaluates custom Rego rules.
    ///
    /// # Errors
    /// The first difference.
    pub fn run(&self, engine: &dyn RuleEngine) -> Result<Held, Broken> {
        let case: Case = untrusted::parse("case", self.case, CASE_LIMIT)?;
        if case.title.is_empty() || case.shows.is_empty() {
            return Err(Broken::Unfit("does not say what it shows"));
        }
        let mut checks = 0;
        if let Some(bytes) = self.document {
            checks += self.document(engine, bytes, &case)?;
        } else if self.policy.is_some() || self.projection.is_some() {
            return Err(Broken::Unfit("has no document"));
        }
        if let Some(bytes) = self.verdict {
            let said = match Verdict::parse_untrusted(bytes, []).map(|verdict| verdict.decision()) {
                Ok(Judgement::Approve) => "approve",
                Ok(Judgement::Escalate) | Err(_) => "escalate",
            };
            same("the verdict", case.expected.verdict.as_deref(), Some(said))?;
            checks += 1;
        } else if case.expected.verdict.is_some() {
            return Err(Broken::Unfit("has no verdict"));
        }
        if checks == 0 {
            return Err(Broken::Unfit("expects nothing"));
        }
        Ok(Held { title: case.title, checks })
    }

    fn document(&self, engine: &dyn RuleEngine, bytes: &[u8], case: &Case) -> Result<usize, Broken> {
        let expected = &case.expected;
        let document = PlanDocument::parse_untrusted(bytes);
        let reason = document.as_ref().err().map(DocumentError::reason);
        same("the document", expected.document.as_deref(), reason)?;
        let mut checks = usize::from(reason.is_some());
        let withhold = RedactionPolicy::from_rules(&case.withhold)
            .map_err(|_| Broken::Unfit("has an invalid pattern in `withhold`"))?;
        let projection = document.as_ref().ok().map(|document| RedactedPlan::from_plan(document, &withhold));
        let mut failed = None;
        if let (Some(code), Ok(document)) = (case.exit_code, &document) {
            let exit =
                PlanExit::try_from(code).map_err(|_| Broken::Unfit("has an exit code that is neither 0 nor 2"))?;
            let outcome = match document.outcome(exit) {
                Ok(PlanOutcome::Changes) => "changes",
                Ok(PlanOutcome::NoChanges) => "no_changes",
                Err(error) => failed.insert(error).reason(),
            };
            same("the outcome", expected.outcome.as_deref(), Some(outcome))?;
            checks += 1;
        } else if expected.outcome.is_some() {
            return Err(Broken::Unfit("expects an outcome and has no exit code"));
        }
        checks += self.projection(projection.as_ref(), expected)?;
        if let Some(bytes) = self.policy {
            let policy = Policy::parse_untrusted(bytes).map_err(|_| Broken::Unfit("has an invalid policy"))?;
            let installation = case.installation.as_deref().map(|name| Installation::new(name, &[]));
            let mut provider_findings = match (&document, &case.applied_providers) {
                (Ok(document), Some(applied)) => {
                    providers::findings(&providers::targets(document, &withhold, None), applied)
                }
                _ => Vec::new(),
            };
            let setup = document.iter().filter_map(|document| document.setup());
            provider_findings.extend(setup.flat_map(|setup| providers::version_findings(&setup.providers)));
            let context = GuardContext {
                manages_gate: case.manages_gate,
                installation,
                provider_findings,
                ..GuardContext::default()
            };
            // If the run fails, the guardrails get the error, and no projection.
            let (judged, shown) = match &failed {
                Some(error) => (Err(error), None),
                None => (document.as_ref(), projection.as_ref()),
            };
            let outcome = PolicyChecks::evaluate_with(engine, judged, shown, &policy, &context);
            same("the findings", Some(&expected.findings), Some(&outcome.record(policy.digest(), None).findings))?;
            same("eligibility", expected.eligible, Some(outcome.is_eligible()))?;
            checks += 1;
        } else if expected.eligible.is_some() || !expected.findings.is_empty() {
            return Err(Broken::Unfit("has no policy"));
        }
        Ok(checks)
    }

    fn projection(&self, projection: Option<&RedactedPlan>, expected: &Expected) -> Result<usize, Broken> {
        let Some(bytes) = self.projection else {
            let speaks_of_it = expected.projection.is_some() || !expected.absent.is_empty();
            return if speaks_of_it { Err(Broken::Unfit("has no projection")) } else { Ok(0) };
        };
        let view =
            RedactedPlanView::parse(bytes).map_err(|_| Broken::Unfit("has a projection that cannot be read back"))?;
        let given = projection.map(|projection| match projection.view() {
            Ok(whole) if view.format == 1 => whole.to_format_1(),
            _ => Ok(projection.bytes().to_owned()),
        });
        let given =
            given.transpose().map_err(|_| Broken::Unfit("has a projection in format 1, which omits a change"))?;
        let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
        same("the projection", Some(text(bytes)), given.as_deref().map(text))?;
        same("the projection's digest", expected.projection, given.as_deref().map(Digest::of))?;
        let shown = String::from_utf8_lossy(bytes);
        if expected.absent.iter().any(|text| shown.contains(text)) {
            return Err(Broken::Unfit("has a projection that contains a string listed in `absent`"));
        }
        Ok(1)
    }
}

/// Compares a result with the expected one.
fn same<T: PartialEq + std::fmt::Debug>(
    what: &'static str,
    expected: Option<T>,
    given: Option<T>,
) -> Result<(), Broken> {
    if expected == given {
        return Ok(());
    }
    let told = |side: Option<T>| side.map_or_else(|| "nothing".to_owned(), |side| format!("{side:?}"));
    Err(Broken::Differs { what, expected: told(expected), given: told(given) })
}

#[cfg(test)]
mod tests {
    use plangate_policy_checks::NoRuleEngine;

    use super::*;

    const DOCUMENT: &[u8] = br#"{"format_version":"1.2","resource_changes":[]}"#;

    fn run(case: &str, document: Option<&[u8]>) -> Result<Held, Broken> {
        CaseFiles { case: case.as_bytes(), document, ..CaseFiles::default() }.run(&NoRuleEngine)
    }

    #[test]
    fn a_case_with_another_result_fails() {
        let case = |outcome: &str| {
            format!(r#"{{"title":"t","shows":["V13"],"exit_code":0,"expected":{{"outcome":"{outcome}"}}}}"#)
        };
        assert_eq!(run(&case("no_changes"), Some(DOCUMENT)).unwrap().checks, 1);
        assert_eq!(
            run(&case("changes"), Some(DOCUMENT)).unwrap_err().to_string(),
            r#"the outcome: expected "changes", got "no_changes""#
        );
    }

    #[test]
    fn a_case_without_expectations_fails() {
        let nothing = r#"{"title":"t","shows":["V13"],"expected":{}}"#;
        assert_eq!(run(nothing, Some(DOCUMENT)), Err(Broken::Unfit("expects nothing")));
        let untold = r#"{"title":"t","shows":["V13"],"expected":{"eligible":true}}"#;
        assert_eq!(run(untold, Some(DOCUMENT)), Err(Broken::Unfit("has no policy")));
        assert!(matches!(run(r#"{"title":"t","shows":[],"expectd":{}}"#, None), Err(Broken::Case(_))));
    }
}

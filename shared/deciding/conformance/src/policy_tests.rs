//! Runs the test cases of a policy.

use std::collections::BTreeSet;

use plangate_findings::{Detail, Finding, FindingCode};
use plangate_plan::document::PlanDocument;
use plangate_policy::{Policy, TestCase};
use plangate_policy_checks::{GuardContext, PolicyChecks, RuleEngine};
use plangate_redacted_plan::RedactedPlan;

/// A test case that failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("the test case `{name}` {problem}")]
pub struct FailedCase {
    /// The name of the case.
    pub name: String,
    /// What was expected, and what was found instead.
    pub problem: String,
}

/// Runs one case. `engine` evaluates the custom rules of the policy.
///
/// # Errors
/// The guardrails found something else, or the case cannot be run.
pub fn run(engine: &dyn RuleEngine, policy: &Policy, case: &TestCase) -> Result<(), FailedCase> {
    let failed = |problem: String| FailedCase { name: case.name.clone(), problem };
    if let Some(unknown) = case.findings.iter().find(|expected| !has_reason(expected)) {
        return Err(failed(format!("expects `{unknown}`, which is not a finding code; see docs/reference/reasons.md")));
    }
    let bytes = case.plan_document().map_err(|problem| failed(format!("cannot be run: {problem}")))?;
    let document = PlanDocument::parse_untrusted(&bytes);
    let withhold = policy.withhold().map_err(|error| failed(format!("cannot be run: {error}")))?;
    let projection = document.as_ref().ok().map(|document| RedactedPlan::from_plan(document, &withhold));
    let context = GuardContext::default();
    // A case has no prices, so the limit would be a finding in each.
    let policy = &Policy { max_monthly_increase: None, ..policy.clone() };
    let outcome = PolicyChecks::evaluate_with(engine, document.as_ref(), projection.as_ref(), policy, &context);
    let forbidding = BTreeSet::from_iter(outcome.forbid().iter().filter(|one| one.is_blocking()).map(|one| &one.name));
    if let Some(expected) = case.forbidden_by.as_ref().filter(|names| BTreeSet::from_iter(*names) != forbidding) {
        return Err(failed(format!(
            "expects `forbidden_by: {expected:?}`, but the result is {:?}",
            Vec::from_iter(forbidding)
        )));
    }

    let findings = outcome.findings();
    let all_found = case.findings.iter().all(|expected| findings.iter().any(|finding| names(expected, finding)));
    // Cases that were written for release 0.2 do not know these reasons. They hold as long as a person decides.
    let is_optional =
        |reason: FindingCode| !case.findings.is_empty() && (reason.is_harm() || reason == FindingCode::PlanRoleGranted);
    let all_expected = findings
        .iter()
        // A case leaves out most attributes, such as `force_destroy`, and no setting of a policy decides on these reasons.
        .filter(|finding| !is_optional(finding.reason) && !finding.reason.is_about_objects())
        // Nor do those for releases 0.5 and 0.7 know these, and they can expect no finding.
        .filter(|finding| !finding.reason.is_outage() && !finding.reason.is_breakage())
        // This is about the policy, which can be stored again with such a rule, and not about the case.
        .filter(|finding| !matches!(finding.detail, Some(Detail::UnusableRule(_))))
        .all(|finding| case.findings.iter().any(|expected| names(expected, finding)));
    if all_found && all_expected {
        return Ok(());
    }
    let found: BTreeSet<String> = findings.iter().map(ToString::to_string).collect();
    Err(failed(format!("expects {}, but the policy checks report {}", listed(&case.findings), listed(&found))))
}

/// Whether a text is a reason, or begins with one and a colon.
fn has_reason(expected: &str) -> bool {
    let code = expected.split_once(':').map_or(expected, |(code, _)| code);
    FindingCode::of_code(code).is_some()
}

/// Whether `expected` is the reason of the finding, or the reason and the path.
fn names(expected: &str, finding: &Finding) -> bool {
    match expected.split_once(':') {
        Some((code, path)) => {
            code == finding.reason.code() && finding.detail.as_ref().map(Detail::to_path).as_deref() == Some(path)
        }
        None => expected == finding.reason.code(),
    }
}

fn listed<'t>(findings: impl IntoIterator<Item = &'t String>) -> String {
    let all: Vec<String> = findings.into_iter().map(|finding| format!("`{finding}`")).collect();
    if all.is_empty() { "no finding".to_owned() } else { all.join(", ") }
}

#[cfg(test)]
mod tests {
    use plangate_policy_checks::NoRuleEngine;
    use serde_json::{Value, json};

    use super::*;

    /// The result of a case in a policy with these fields.
    fn result(fields: Value, case: Value) -> Result<(), String> {
        let mut policy = json!({ "schema": "plangate.policy.v1", "tests": [case] });
        policy.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
        let policy = Policy::parse_untrusted(policy.to_string().as_bytes()).unwrap();
        run(&NoRuleEngine, &policy, &policy.tests[0]).map_err(|error| error.to_string())
    }

    fn case(changes: Value, findings: Value) -> Value {
        json!({ "name": "n", "changes": changes, "findings": findings })
    }

    #[test]
    fn a_case_can_name_the_entries_that_forbid_it() {
        let holds = |kind: &str, names: Value| {
            let mut case =
                case(json!([{ "address": "random_pet.a", "action": "delete" }]), json!(["protected-resource-deleted"]));
            case["forbidden_by"] = names;
            result(json!({ "forbid": [{ "name": "keep", "message": "No.", "types": [kind] }] }), case).is_ok()
        };
        assert!(holds("random_pet", json!(["keep"])) && holds("random_pte", json!([])));
        assert!(!holds("random_pte", json!(["keep"])) && !holds("random_pet", json!([])));
    }

    #[test]
    fn harm_may_be_left_out_only_beside_another_finding() {
        let case = |findings| json!({ "name": "n", "changes": [{ "address": "aws_flow_log.a", "action": "delete" }], "findings": findings });
        assert_eq!(result(json!({}), case(json!(["protected-resource-deleted"]))), Ok(()));
        assert!(result(json!({ "protect": [] }), case(json!([]))).is_err());
    }

    #[test]
    fn a_case_holds_if_it_names_exactly_the_findings() {
        let tags = |team: &str| json!({ "tags": { "team": team } });
        let retagged = json!([{ "address": "aws_instance.web[0]", "before": tags("a"), "after": tags("b") }]);
        assert_eq!(result(json!({}), case(retagged.clone(), json!([]))), Ok(()));
        let deleted = json!([{ "address": "module.m[\"a.b\"].aws_db_instance.main", "action": "delete" }]);
        assert_eq!(result(json!({}), case(deleted.clone(), json!(["protected-resource-deleted"]))), Ok(()));

        let strict = json!({ "max_changes": { "total": 0 }, "protect": [{ "types": ["*"], "on": ["any"] }] });
        assert_eq!(
            result(strict.clone(), case(retagged.clone(), json!([]))).unwrap_err(),
            "the test case `n` expects no finding, but the policy checks report `change-count-exceeded`, \
             `protected-resource-changed aws_instance.web[0]`"
        );
        assert!(result(strict, case(retagged.clone(), json!(["change-count-exceeded"]))).is_err(), "one is missing");
        let more = result(json!({}), case(retagged, json!(["drift-present"]))).unwrap_err();
        assert!(more.ends_with("expects `drift-present`, but the policy checks report no finding"), "{more}");
    }

    #[test]
    fn the_attributes_decide_what_happens_to_a_resource() {
        let counts = json!({ "max_changes": { "create": 0, "total": 9 }, "protect": [] });
        let found = |change: Value| result(counts.clone(), case(json!([change]), json!(["change-count-exceeded"])));
        assert_eq!(found(json!({ "address": "random_pet.a", "after": { "length": 2 } })), Ok(()));
        for other in [
            json!({ "address": "random_pet.a", "before": { "length": 2 }, "after": { "length": 2.50 } }),
            json!({ "address": "random_pet.a", "before": { "length": 2 } }),
            json!({ "address": "random_pet.a", "action": "replace" }),
            json!({ "address": "random_pet.a", "action": "forget" }),
        ] {
            assert!(found(other.clone()).unwrap_err().contains("report no finding"), "{other}");
        }
    }

    #[test]
    fn a_finding_can_be_named_with_its_path() {
        let opened = json!([{ "address": "aws_security_group.web", "unknown": ["ingress"],
                              "before": { "ingress": [] }, "after": {} }]);
        assert_eq!(result(json!({}), case(opened.clone(), json!(["access-widened"]))), Ok(()));
        assert_eq!(result(json!({}), case(opened.clone(), json!(["access-widened:ingress"]))), Ok(()));
        assert!(result(json!({}), case(opened, json!(["access-widened:egress"]))).is_err());
    }

    #[test]
    fn a_case_that_cannot_be_run_says_why() {
        for (change, findings, problem) in [
            (json!({ "address": "web", "action": "create" }), json!([]), "`web` is not the address of a resource"),
            (json!({ "address": "a_b.c" }), json!([]), "`a_b.c` needs `before`, `after` or `action`"),
            (json!({ "address": "a_b.c", "action": "delete", "after": {} }), json!([]), "leave out `after`"),
            (json!({ "address": "a_b.c", "action": "create", "before": {} }), json!([]), "leave out `before`"),
            (
                json!({ "address": "a_b.c", "after": {} }),
                json!(["eligible"]),
                "`eligible`, which is not a finding code",
            ),
        ] {
            let error = result(json!({}), case(json!([change]), findings)).unwrap_err();
            assert!(error.contains(problem), "{error}");
        }
    }
}

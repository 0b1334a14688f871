//! What the results of custom rules do to a run.

#![allow(clippy::unwrap_used, reason = "a test fails in the shortest way")]

use plangate_findings::{Detail, PolicyChecksRecord};
use plangate_plan::document::PlanDocument;
use plangate_policy::{Policy, never_applies};
use plangate_policy_checks::{GuardContext, PolicyChecks};
use plangate_redacted_plan::RedactedPlan;
use plangate_rego::Sandbox;
use plangate_secrets::RedactionPolicy;
use serde_json::json;

const PLAN: &str = r#"{"format_version":"1.2","resource_changes":[{"address":"random_pet.a","type":"random_pet","change":{"actions":["create"],"after":{}}}]}"#;

/// The policy forbids what `deny_big` denies.
fn record(rules: &str) -> PolicyChecksRecord {
    let policy = json!({
        "schema": "plangate.policy.v1",
        "own_rules": { "modules": { "own.rego": format!("package main\ndeny_big contains 0 if false\n{rules}") } },
        "forbid": [{ "name": "big", "message": "No.", "rules": ["deny_big"], "strict": true }],
    });
    let policy = Policy::parse_untrusted(policy.to_string().as_bytes()).unwrap();
    assert_eq!(never_applies(&policy), None);

    let plan = PlanDocument::parse_untrusted(PLAN.as_bytes()).unwrap();
    let projection = RedactedPlan::from_plan(&plan, &RedactionPolicy::default());
    let engine = Sandbox::of(env!("CARGO_BIN_EXE_plangate-rego").into());
    let context = GuardContext { is_run: true, ..GuardContext::default() };
    PolicyChecks::evaluate_with(&engine, Ok(&plan), Some(&projection), &policy, &context).record(policy.digest(), None)
}

#[test]
fn a_stored_rule_that_cannot_work_requires_a_person_and_neither_blocks_nor_unblocks_a_run() {
    for rule in ["deny contains data.caps", "violation contains time.now_ns()", "s3.deny contains 1"] {
        let alone = record(rule);
        assert!(!alone.eligible && alone.forbid.is_empty(), "{alone:?}");
        assert!(matches!(alone.findings[0].detail(), Some(Detail::UnusableRule(why)) if why.starts_with("own.rego:3")));

        for other in ["deny_big contains 1", "deny_big contains to_number(`x`)"] {
            assert!(record(&format!("{rule}\n{other}")).forbidden_by().is_some(), "{rule}, {other}");
        }
    }
}

#[test]
fn warnings_are_no_findings_and_are_recorded() {
    let rules = "warn contains sprintf(`%d`, [n]) if some n in numbers.range(1, 30)\nwarn_rare contains `once`";
    let PolicyChecksRecord { eligible, rule_warnings, .. } = record(rules);
    assert_eq!((eligible, rule_warnings.first.len(), rule_warnings.total), (true, 10, 31));
    assert_eq!(rule_warnings.first[1].message.as_deref(), Some("once"));
}

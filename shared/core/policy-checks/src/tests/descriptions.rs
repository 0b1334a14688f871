//! The descriptions of a decision serve people too, but only if they are made from what people see.

use std::fs;

use plangate_test_inputs::files::{cases, real_plans};
use serde_json::json;

use super::*;
use crate::index::WorkspaceIndex;

/// Returns whether the plan omits a text, and whether its descriptions are kept.
fn compare_with_new_descriptions(name: &str, json: &[u8]) -> Option<(bool, bool)> {
    let document = &PlanDocument::parse_untrusted(json).ok()?;
    let redacted = &RedactedPlan::from_plan(document, &RedactionPolicy::default());
    let plan = Ok(ParsedPlan { document, redacted });
    let (_, assessment) = judge(&NoRuleEngine, plan, &Policy::default(), &GuardContext::default());
    let records = assessment.records();
    if records.is_empty() {
        return None;
    }

    let kept = assessment.descriptions.get(&records);
    if let Some(kept) = &kept {
        let public = redacted.view().unwrap().clone().for_public();
        let completed = public.with_expected(&assessment.predicted.expected);
        let index = WorkspaceIndex::with_predictions(&completed, &public, Some(&assessment.supplement));
        assert_eq!(*kept, describe(&records, Some(&index), None), "{name}");
    }
    Some((redacted.for_checks().as_public().is_none(), kept.is_some()))
}

#[test]
fn kept_descriptions_equal_those_of_the_plan_that_people_see() {
    let vectors = cases().into_iter().map(|case| case.join("document.json")).filter(|path| path.exists());
    let results: Vec<_> = real_plans()
        .into_iter()
        .chain(vectors)
        .filter_map(|path| compare_with_new_descriptions(&path.display().to_string(), &fs::read(&path).unwrap()))
        .collect();
    assert!(results.contains(&(false, true)));
    assert!(!results.contains(&(true, true)));
}

#[test]
fn no_description_is_kept_of_a_plan_with_a_text_that_people_do_not_see() {
    let created = |kind: &str, after: serde_json::Value| {
        row(kind, &format!(r#""actions":["create"],"before":null,"after":{after}"#))
    };
    let result = |setting: &str| {
        let rule = json!({ "ip_protocol": "tcp", "from_port": 22, "to_port": 22, "cidr_ipv4": "0.0.0.0/0" });
        let function = json!({ "environment": [{ "variables": { "PEER": setting } }] });
        let rows = [created("aws_vpc_security_group_ingress_rule", rule), created("aws_lambda_function", function)];
        compare_with_new_descriptions(setting, plan(&rows.join(","), "").as_bytes())
    };
    assert_eq!(result("true"), Some((false, true)));
    assert_eq!(result("Zq7xK2mP9vLw4Rt8Yb3Nc6Hd"), Some((true, false)));
}

//! When a harmful change is a finding.

use super::*;

#[test]
fn records_and_policies_stay_readable_for_release_0_2() {
    let plan = plan([row("kms_key", json!({ "is_enabled": true }), json!({ "is_enabled": false }))]);
    let found =
        |format| judge_by(&plan, json!({}), GuardContext { format: Some(format), ..GuardContext::default() }).findings;
    assert_eq!(found(RecordFormat::V3), ["service-stopped aws_kms_key.x is_enabled"]);
    assert_eq!(found(RecordFormat::V2), ["protected-resource-changed aws_kms_key.x is_enabled: service-stopped"]);
    assert!(serde_json::to_value(Policy::default()).unwrap().get("deny_harm").is_none());
}

#[test]
fn the_lifecycle_of_a_new_repository_loses_nothing() {
    let policy = json!({ "rules": [{ "selection": { "tagStatus": "any", "countNumber": 5 } }] }).to_string();
    let lifecycle = row("ecr_lifecycle_policy", Value::Null, json!({ "repository": "a", "policy": policy }));
    let found =
        |name| judge(&plan([lifecycle.clone(), row("ecr_repository", Value::Null, json!({ "name": name }))])).findings;
    assert!(found("a").is_empty());
    assert_eq!(found("b"), ["safeguard-removed aws_ecr_lifecycle_policy.x policy"]);
}

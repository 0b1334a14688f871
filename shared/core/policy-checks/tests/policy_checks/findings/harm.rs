//! When a harmful change is a finding.

use super::*;

#[test]
fn the_lifecycle_of_a_new_repository_loses_nothing() {
    let policy = json!({ "rules": [{ "selection": { "tagStatus": "any", "countNumber": 5 } }] }).to_string();
    let lifecycle = row("ecr_lifecycle_policy", Value::Null, json!({ "repository": "a", "policy": policy }));
    let found =
        |name| judge(&plan([lifecycle.clone(), row("ecr_repository", Value::Null, json!({ "name": name }))])).findings;
    assert!(found("a").is_empty());
    assert_eq!(found("b"), ["safeguard-removed aws_ecr_lifecycle_policy.x policy"]);
}

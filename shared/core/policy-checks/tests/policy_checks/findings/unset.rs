//! Unknown values that the configuration does not set.

mod plans;

use super::*;

use plans::*;

#[test]
fn the_default_group_is_harmless_only_for_an_empty_private_store_and_without_rules() {
    let database = |name: &str, value| {
        created("db_instance", json!({ "vpc_security_group_ids": "?", name: value }), json!({ name: {} }))
    };
    let is_found = |plan: &Value| judge(plan).findings.concat().contains("vpc_security_group_ids");
    let mut private = database("publicly_accessible", json!(false));
    assert!(!is_found(&private) && is_found(&database("publicly_accessible", json!(true))));
    assert!(
        is_found(&database("snapshot_identifier", json!("live")))
            && is_found(&database("snapshot_identifier", json!("?")))
    );
    let group = json!({ "ingress": [{ "cidr_blocks": ["0.0.0.0/0"] }] });
    private["resource_changes"].as_array_mut().unwrap().push(row("default_security_group", group.clone(), group));
    assert!(is_found(&private));
}

#[test]
fn a_run_needs_its_runner_to_exclude_dynamic_blocks() {
    for (blocks, findings) in
        [(json!(["aws_s3_bucket.y.grant"]), 0), (json!(["aws_s3_bucket.x.grant"]), 1), (Value::Null, 4)]
    {
        let mut plan = bucket(json!({}));
        plan["plangate_setup"] = json!({ "dynamic_blocks": blocks });
        let context = GuardContext { is_run: true, ..GuardContext::default() };
        assert_eq!(judge_by(&plan, json!({}), context).findings.len(), findings);
    }
}

#[test]
fn closed_defaults_of_new_resources_pass() {
    let ownership = |word| json!([{ "object_ownership": word }]);
    for (kind, name, closed, open) in [
        ("s3_bucket_ownership_controls", "rule", ownership("BucketOwnerEnforced"), ownership("ObjectWriter")),
        ("codebuild_project", "project_visibility", json!("PRIVATE"), json!("PUBLIC_READ")),
        ("kms_key", "bypass_policy_lockout_safety_check", json!(false), json!(true)),
        ("db_instance", "iam_database_authentication_enabled", json!(false), json!(true)),
    ] {
        let passes = |value| judge(&plan([row(kind, Value::Null, json!({ name: value }))])).outcome.is_eligible();
        assert!(passes(closed) && !passes(open), "{kind}");
    }
}

#[test]
fn a_describing_tag_passes_unless_a_policy_decides_by_it() {
    let condition = json!({ "StringEquals": { "aws:ResourceTag/Project": "${aws:PrincipalTag/costCenter}" } });
    let policy = json!({ "policy": iam(json!({ "Effect": "Allow", "Action": "*", "Condition": condition })) });
    for (kind, key, passes) in [
        ("iam_role", "Version", true),
        ("iam_role", "Team", false),
        ("iam_role", "CostCenter", false),
        ("sqs_queue", "CostCenter", false),
    ] {
        let tagged = row(kind, json!({ "tags": null }), json!({ "tags": { key: "2" } }));
        let plan = plan([tagged, row("iam_policy", policy.clone(), policy.clone())]);
        assert_eq!(judge(&plan).outcome.is_eligible(), passes, "{kind} {key}");
    }
}

#[test]
fn a_describing_tag_asks_a_person_if_a_resource_selects_by_it() {
    for (other, passes) in [
        (json!({ "selection_tag": [{ "key": "Version", "value": "1" }] }), false),
        (json!({ "policy_details": [{ "target_tags": { "Version": "1" } }] }), false),
        (json!({ "rule": [{ "filter": [{ "tag": [{ "key": "Version" }] }] }] }), false),
        (json!({ "targets": [{ "key": "tag:Version" }] }), false),
        (json!({ "policy": r#"{"Condition":{"ssm:resourceTag\/Versio\u006e":"2"}}"# }), false),
        (json!({ "tag_specifications": [{ "tags": { "Version": "1" } }], "policy": iam(json!([])) }), true),
    ] {
        for tags in [json!({ "tags": { "Version": "2" } }), json!({ "tag": [{ "key": "Version", "value": "2" }] })] {
            let plan = plan([row("autoscaling_group", json!({}), tags), row("other", other.clone(), other.clone())]);
            assert_eq!(judge(&plan).outcome.is_eligible(), passes, "{other}");
        }
    }
}

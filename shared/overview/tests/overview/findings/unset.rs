//! Attributes that nobody has set, and tags that nobody decides by.

use plangate_base::record_format::RecordFormat;

use super::*;

/// A plan that creates a resource in a module, from a block with these expressions.
fn created(kind: &str, after: Value, expressions: Value) -> Value {
    let mut plan = plan([row(kind, Value::Null, after)]);
    plan["resource_changes"][0]["address"] = format!(r#"module.m["a.b[0]"].aws_{kind}.x[0]"#).into();
    let block = |expressions| json!([{ "address": format!("aws_{kind}.x"), "mode": "managed", "type": format!("aws_{kind}"), "expressions": expressions }]);
    let calls = json!({ "m": { "module": { "resources": block(expressions) } } });
    plan["configuration"] = json!({ "root_module": { "resources": block(json!({})), "module_calls": calls } });
    plan
}

fn bucket(expressions: Value) -> Value {
    created("s3_bucket", json!({ "acl": "?", "cors_rule": "?", "grant": "?", "policy": "?" }), expressions)
}

#[test]
fn an_unknown_value_passes_only_if_it_is_proven_unset_and_its_default_is_harmless() {
    let passes = |plan: &Value| judge_by(plan, json!({ "protect": [] }), GuardContext::default()).outcome.is_eligible();
    assert!(passes(&bucket(json!({ "policy": { "constant_value": null } }))));
    for expression in [json!({}), json!({ "references": ["var.policy"] })] {
        assert!(judge(&bucket(json!({ "policy": expression }))).texts[0].contains("may widen"));
    }
    let [mut unproven, mut replaced] = [bucket(json!({})), bucket(json!({}))];
    unproven["configuration"]["root_module"]["module_calls"]["m"] = json!({});
    replaced["resource_changes"][0]["change"]["actions"] = json!(["delete", "create"]);
    assert!(!passes(&unproven) && !passes(&replaced));
    assert!(!passes(&created("instance", json!({ "vpc_security_group_ids": "?" }), json!({}))));
    let group =
        |vpc, expressions| created("default_security_group", json!({ "vpc_id": vpc, "ingress": "?" }), expressions);
    assert!(passes(&group("?", json!({ "vpc_id": {} }))));
    assert!(!passes(&group("vpc-1", json!({ "vpc_id": {} }))) && !passes(&group("?", json!({}))));
    let instance =
        |from| created("instance", json!({ "iam_instance_profile": "?", "launch_template": from }), json!({}));
    assert!(passes(&instance(json!([]))) && !passes(&instance(json!([{ "id": "lt-1" }]))));
}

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
        let context = GuardContext { format: Some(RecordFormat::NEWEST), ..GuardContext::default() };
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

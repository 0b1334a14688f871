use serde_json::{Value, json};

use super::*;

const OTHER: &str = "arn:aws:iam::444455556666:role/deploy";

fn policy(statements: &Value) -> Value {
    json!({ "Statement": statements })
}

fn allow(actions: &[&str]) -> Value {
    json!({ "Effect": "Allow", "Action": actions, "Resource": "*" })
}

fn plan(kind: &str, change: &Value, statements: &Value) -> Value {
    json!({
        "format_version": "1.2",
        "resource_changes": [{ "address": format!("{kind}.api"), "type": kind, "change": change }],
        "plangate_permissions": { "workspace": { "policies": [policy(statements)] } },
    })
}

fn new_role(statements: &Value) -> Value {
    plan("aws_iam_role", &json!({ "actions": ["create"], "after": {} }), statements)
}

fn findings(plan: &Value) -> Vec<Finding> {
    let mut findings = Vec::new();
    check(&PlanDocument::parse_untrusted(plan.to_string().as_bytes()).unwrap(), &StepBudget::new(), &mut findings);
    findings
}

fn paths(plan: &Value) -> String {
    Vec::from_iter(findings(plan).into_iter().filter_map(|finding| FindingRecord::from(&finding).path)).join(", ")
}

#[test]
fn a_power_user_cannot_create_a_role() {
    let found = findings(&new_role(&json!({ "Effect": "Allow", "NotAction": "iam:*", "Resource": "*" })));

    assert_eq!(
        describe(&(&found[0]).into()).unwrap().to_line(),
        "The apply role cannot call `iam:CreateRole`, which `aws_iam_role.api` needs. \
         Add a policy that allows it to the workspace's parameter `ApplyPolicyArns`"
    );
}

#[test]
fn a_resource_or_a_condition_never_counts_against_the_role() {
    let condition = json!({ "Bool": { "aws:SecureTransport": "false" } });
    let denial = |limit: &str, value: Value| {
        let mut statement = json!({ "Effect": "Deny", "Action": "IAM:create*", "Resource": "*" });
        statement[limit] = value;
        paths(&new_role(&json!([allow(&["*"]), statement])))
    };

    assert_eq!(denial("Sid", json!("All")), "iam:CreateRole is denied");
    assert_eq!(denial("Resource", json!(OTHER)), "");
    assert_eq!(denial("Condition", condition.clone()), "");
    assert_eq!(
        paths(&new_role(&json!({ "Effect": "Allow", "Action": "iam:*", "Resource": OTHER, "Condition": condition }))),
        ""
    );
}

#[test]
fn each_kind_of_change_needs_its_own_actions() {
    let reader = json!([allow(&["lambda:Get*", "lambda:List*", "s3:*"])]);
    let function = |actions: &[&str], before: Value, after: Value| {
        let change = json!({ "actions": actions, "before": before, "after": after });
        paths(&plan("aws_lambda_function", &change, &reader)).replace(" is not allowed", "")
    };
    let role = || json!({ "role": OTHER });

    assert_eq!(
        function(&["delete", "create"], role(), role()),
        "lambda:CreateFunction, lambda:DeleteFunction, iam:PassRole"
    );
    assert_eq!(
        function(&["update"], role(), json!({ "role": OTHER, "timeout": 5 })),
        "lambda:UpdateFunctionConfiguration"
    );
    assert_eq!(function(&["update"], json!({ "role": "old" }), role()), "lambda:*, iam:PassRole");
    assert_eq!(function(&["update"], role(), json!({ "role": OTHER, "skip_destroy": true })), "");
    assert_eq!(function(&["delete"], json!({ "skip_destroy": true }), Value::Null), "");
    assert_eq!(function(&["forget"], role(), Value::Null), "");

    let unlisted =
        |actions| paths(&plan("aws_db_instance", &json!({ "actions": ["create"], "after": {} }), &allow(actions)));
    assert_eq!(unlisted(&["rds:Describe*"]), "rds:* is not allowed");
    assert_eq!(unlisted(&["rds:De*"]), "");
}

#[test]
fn the_role_of_the_resource_s_provider_counts_and_an_unknown_or_unreadable_one_is_not_checked() {
    let with = |role_arn: Value, other: Value| {
        let mut plan = new_role(&json!([]));
        plan["plangate_permissions"][OTHER] = other;
        plan["plangate_providers"] =
            json!({ "blocks": { "aws": {}, "aws.other": { "assume_role": [{ "role_arn": role_arn }] } } });
        let block = json!({ "address": "aws_iam_role.api", "mode": "managed", "type": "aws_iam_role", "provider_config_key": "aws.other" });
        plan["configuration"] = json!({ "root_module": { "resources": [block] } });
        paths(&plan)
    };
    let known = || json!({ "constant_value": OTHER });
    let all = policy(&allow(&["*"]));

    assert_eq!(with(known(), json!({ "policies": [all] })), "");
    assert_eq!(with(known(), json!({ "policies": [] })), "iam:CreateRole is not allowed to the provider's role");
    assert_eq!(
        with(known(), json!({ "policies": [all], "boundary": policy(&allow(&["s3:*"])) })),
        "iam:CreateRole is outside the permissions boundary"
    );
    assert_eq!(with(known(), Value::Null), "");
    assert_eq!(with(known(), json!({ "policies": ["no policy"] })), "");
    assert_eq!(with(json!({ "references": ["var.role"] }), json!({ "policies": [] })), "");
}

fn power_user() -> Value {
    json!([
        { "Effect": "Allow", "NotAction": ["iam:*", "organizations:*", "account:*"], "Resource": "*" },
        allow(&["iam:CreateServiceLinkedRole", "iam:DeleteServiceLinkedRole", "iam:ListRoles"]),
    ])
}

fn missing(kind: &str, before: &Value, after: &Value, statements: &Value) -> String {
    let actions = if before.is_null() { "create" } else { "update" };
    let change = json!({ "actions": [actions], "before": before, "after": after });
    paths(&plan(kind, &change, statements)).replace(" is not allowed", "")
}

#[test]
fn a_power_user_cannot_update_iam_or_pass_a_role_and_an_administrator_can() {
    for (kind, before, after, expected) in [
        ("aws_iam_role_policy", json!({ "policy": "old" }), json!({ "policy": "new" }), "iam:PutRolePolicy"),
        ("aws_iam_policy", json!({ "policy": "old" }), json!({}), "iam:CreatePolicyVersion"),
        ("aws_iam_role", json!({ "tags": { "v": "1" } }), json!({ "tags": { "v": "2" } }), "iam:*"),
        ("aws_iam_account_alias", Value::Null, json!({}), "iam:*"),
        ("aws_instance", Value::Null, json!({ "iam_instance_profile": "app" }), "iam:PassRole"),
        ("aws_instance", Value::Null, json!({ "iam_instance_profile": "" }), ""),
        ("aws_scheduler_schedule", Value::Null, json!({ "target": [{ "role_arn": OTHER }] }), "iam:PassRole"),
        ("aws_iam_service_linked_role", Value::Null, json!({}), ""),
    ] {
        assert_eq!(missing(kind, &before, &after, &power_user()), expected, "{kind}");
        assert_eq!(missing(kind, &before, &after, &allow(&["*"])), "", "{kind}");
    }
}

#[test]
fn an_update_needs_the_calls_of_the_attributes_that_it_sets() {
    let role = |before: Value, after: Value| missing("aws_iam_role", &before, &after, &allow(&["iam:CreateRole"]));
    let tags = |tags: Value| json!({ "tags_all": tags });

    assert_eq!(role(tags(json!({ "a": "1" })), tags(json!({ "a": "2" }))), "iam:TagRole");
    assert_eq!(role(tags(json!({ "a": "1" })), tags(json!({}))), "iam:UntagRole");
    assert_eq!(role(tags(json!({ "a": "1" })), tags(json!({ "b": "1" }))), "iam:TagRole, iam:UntagRole");
    assert_eq!(role(tags(json!({ "a": "1" })), json!({})), "", "unknown tags");
    assert_eq!(role(json!({}), json!({ "permissions_boundary": OTHER })), "iam:PutRolePermissionsBoundary");
    assert_eq!(role(json!({ "permissions_boundary": OTHER }), json!({ "permissions_boundary": null })), "");

    let moved = json!({ "tags": { "a": "1" }, "tags_all": { "a": "1" } });
    assert_eq!(missing("aws_iam_role", &moved, &tags(json!({ "a": "1" })), &power_user()), "");
}

#[test]
fn data_actions_are_no_writes_except_for_the_types_that_are_data() {
    let application = allow(&["dynamodb:*Item", "sns:Publish", "s3:PutObject", "s3:Get*"]);
    let created = |kind, after: Value| missing(kind, &Value::Null, &after, &application);
    let versioning = |status| json!({ "versioning_configuration": [{ "status": status }] });

    assert_eq!(created("aws_dynamodb_table", json!({})), "dynamodb:*");
    assert_eq!(missing("aws_sns_topic", &json!({}), &json!({ "tracing_config": "Active" }), &application), "sns:*");
    assert_eq!(created("aws_s3_bucket_versioning", versioning("Enabled")), "s3:PutBucketVersioning");
    assert_eq!(created("aws_s3_bucket_versioning", versioning("Disabled")), "");
    for kind in ["aws_dynamodb_table_item", "aws_s3_object", "aws_s3_bucket_object", "aws_s3_object_copy"] {
        assert_eq!(created(kind, json!({})), "", "{kind}");
        assert_eq!(missing(kind, &json!({ "a": 1 }), &json!({ "a": 2 }), &application), "", "{kind}");
    }
    assert_eq!(missing("aws_dynamodb_table", &Value::Null, &json!({}), &allow(&["dynamodb:*e*"])), "");
}

#[test]
fn a_role_is_unchecked_only_if_a_change_needs_it_and_its_policies_are_missing() {
    let is_unchecked =
        |plan: &Value| has_unchecked_role(&PlanDocument::parse_untrusted(plan.to_string().as_bytes()).unwrap());
    let unread = |mut plan: Value| {
        plan["plangate_permissions"]["workspace"] = Value::Null;
        plan
    };

    assert!(!is_unchecked(&new_role(&json!([]))));
    assert!(is_unchecked(&unread(new_role(&json!([])))));
    assert!(!is_unchecked(&unread(plan("terraform_data", &json!({ "actions": ["create"], "after": {} }), &json!([])))));
}

/// A plan that creates these resources, whose plan role is denied all data but `listed`.
fn with_readers(listed: &[&str], resources: &[(&str, Value)]) -> Value {
    let change = |(number, (kind, after)): (usize, &(&str, Value))| json!({ "address": format!("{kind}.n{number}"), "type": kind, "change": { "actions": ["create"], "after": after } });
    let excepted = [&["arn:aws:s3:::plangate-ws-????????????????-????????????/*"], listed].concat();
    let denial = json!({ "Effect": "Deny", "Action": ["s3:GetObject*", "dynamodb:*GetItem"], "NotResource": excepted });
    json!({
        "format_version": "1.2",
        "resource_changes": resources.iter().enumerate().map(change).collect::<Vec<_>>(),
        "plangate_permissions": {
            "workspace": { "policies": [policy(&allow(&["*"]))] },
            "plan:workspace": { "policies": [policy(&json!([allow(&["*"]), denial]))] },
        },
    })
}

#[test]
fn a_new_object_or_item_that_plans_are_denied_is_found_and_a_listed_one_is_not() {
    let object = [("aws_s3_object", json!({ "bucket": "site", "key": "/assets/a.css" }))];
    for listed in ["arn:aws:s3:::site/assets/*", "arn:aws:s3:::site/assets/a.css", "arn:aws:s3:::*", "*"] {
        assert_eq!(paths(&with_readers(&[listed], &object)), "", "{listed}");
    }
    for listed in ["arn:aws:s3:::site", "arn:aws:s3:::site/other/*", "arn:aws:dynamodb:*:*:*"] {
        assert_eq!(paths(&with_readers(&[listed], &object)), "plans lack s3:GetObject", "{listed}");
    }

    let item = [("aws_dynamodb_table_item", json!({ "table_name": "flags", "region": "eu-west-1" }))];
    let with_table = |listed| paths(&with_readers(&[listed], &item));
    assert_eq!(with_table("arn:aws:dynamodb:eu-west-1:111122223333:table/flags"), "");
    assert_eq!(with_table("arn:aws:dynamodb:us-east-1:*:table/flags"), "plans lack dynamodb:GetItem");

    let unknown_bucket = [("aws_s3_object", json!({ "key": "a" }))];
    assert_eq!(paths(&with_readers(&["arn:aws:s3:::site/*"], &unknown_bucket)), "plans lack s3:GetObject");
    assert_eq!(paths(&with_readers(&[], &[("aws_s3_bucket", json!({ "bucket": "site" }))])), "");
}

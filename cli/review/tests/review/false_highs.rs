//! Ordinary changes that look like grave ones. Each stands beside the grave one.

use serde_json::{Value, json};

use crate::completion::{ROLE, expected, planned, result, unknown, with_policy};
use crate::project::{Project, SECRET, create, plan, row};
use crate::severities::assert_severities;

fn worst(plan: &Value) -> Value {
    Project::with_plan(plan).json("-")["plans"][0]["findings"][0]["severity"].clone()
}

fn allowing(statement: Value) -> Value {
    let mut statement = statement;
    statement["Effect"] = "Allow".into();
    json!({ "policy": json!({ "Statement": [statement] }).to_string() })
}

#[test]
fn the_only_allowed_account_is_the_own_one() {
    let constant = |ids: &[&str]| json!({ "constant_value": ids });
    for (allowed, account, severity) in [
        (constant(&["111122223333"]), "111122223333", Value::Null),
        (json!({ "references": ["var.account"] }), "111122223333", Value::Null),
        (constant(&["111122223333"]), "444455556666", json!("high")),
        (constant(&["111122223333", "444455556666"]), "111122223333", json!("high")),
    ] {
        let queue = json!({ "queue_arn": format!("arn:aws:sqs:eu-west-1:{account}:uploads") });
        let mut plan = plan([create("aws_s3_bucket_notification.a", &json!({ "bucket": "files", "queue": [queue] }))]);
        let provider = json!({ "name": "aws", "expressions": { "allowed_account_ids": allowed } });
        plan["configuration"] = json!({ "provider_config": { "aws": provider }, "root_module": {} });
        plan["variables"] = json!({ "account": { "value": "111122223333" } });
        assert_eq!(worst(&plan), severity, "{allowed} {account}");
    }
}

#[test]
fn a_new_value_is_a_revision_also_if_the_name_of_its_secret_is_redacted() {
    for (name, severity) in [("mail", "low"), ("other", "critical")] {
        let [before, after] = ["mail", name].map(|name| json!({ "secret_id": format!("{SECRET}/{name}") }));
        let mut change = row("aws_secretsmanager_secret_version.a", "delete", &before, &after);
        change["change"]["actions"] = json!(["delete", "create"]);
        for side in ["before_sensitive", "after_sensitive"] {
            change["change"][side] = json!({ "secret_id": true });
        }
        assert_eq!(worst(&plan([change])), severity);
    }
}

#[test]
fn a_generated_sid_decides_nothing_unless_documents_are_merged() {
    let statement = format!(
        r#"{{ Sid = "Read${{random_id.new.hex}}", Effect = "Allow", Action = "s3:GetObject", Principal = {ROLE}, Resource = "*" }}"#
    );
    let plain = with_policy(&format!("jsonencode({{ Statement = [{statement}] }})"), "");
    assert_eq!(result(&plain), ("medium".to_owned(), false, 0));

    let merged = r#"override_policy_documents = [jsonencode({ Statement = [{ Sid = "Read1", Effect = "Deny", Action = "s3:*" }] })]"#;
    assert_eq!(result(&of_document("DOCUMENT", "")), ("medium".to_owned(), false, 0));
    assert_eq!(result(&of_document("DOCUMENT", merged)), (String::new(), true, 3));
}

/// A bucket's policy that is `expression`, in which `DOCUMENT` is read during the apply.
fn of_document(expression: &str, arguments: &str) -> Project {
    let sid = if expression == "DOCUMENT" { "Read${random_id.new.hex}" } else { "Read" };
    let more = format!(
        "data aws_iam_policy_document read {{\n {arguments}\n statement {{\n sid = \"{sid}\"\n actions = [\"s3:GetObject\"]\n \
         resources = [\"%BUCKET%/*\"]\n principals {{\n type = \"AWS\"\n identifiers = [aws_iam_role.new.arn]\n}}\n}}\n}}"
    );
    let read = unknown(row("data.aws_iam_policy_document.read", "read", &Value::Null, &json!({})), &["json"]);
    let expression = expression.replace("DOCUMENT", "data.aws_iam_policy_document.read.json");
    planned(create("aws_s3_bucket_policy.new", &json!({})), "policy", &expression, &more, |plan| {
        plan["resource_changes"].as_array_mut().unwrap().push(read);
    })
}

#[test]
fn a_placeholder_in_a_deferred_document_is_filled_and_its_layout_is_not() {
    let filled = of_document(r#"replace(DOCUMENT, "%BUCKET%", aws_s3_bucket.new.arn)"#, "");
    assert!(expected(&filled).contains("arn:aws:s3:::exports/*"));
    assert_eq!(result(&filled), ("medium".to_owned(), false, 0));
    assert!(result(&of_document(r#"replace(DOCUMENT, ": ", ":")"#, "")).1);
}

#[test]
fn reading_facts_about_the_account_and_delivering_logs_are_medium() {
    let own = |action: &str| create("aws_iam_role_policy.a", &allowing(json!({ "Action": action, "Resource": "*" })));
    let bucket = |account: &str, action: &str| {
        let principal = json!({ "AWS": format!("arn:aws:iam::{account}:root") });
        let statement = json!({ "Principal": principal, "Action": action, "Resource": "arn:aws:s3:::logs/*" });
        create("aws_s3_bucket_policy.a", &allowing(statement))
    };
    assert_severities([
        (own("account:GetAccountInformation"), "medium"),
        (own("ce:GetCostAndUsage"), "medium"),
        (own("account:PutAlternateContact"), "high"),
        (bucket("156460612806", "s3:PutObject"), "medium"),
        (bucket("156460612806", "s3:GetObject"), "high"),
        (bucket("444455556666", "s3:PutObject"), "high"),
    ]);
}

#[test]
fn a_removed_rule_that_only_counted_is_medium_and_a_privileged_container_is_high() {
    let removed = |action: &str| {
        let rule = json!({ "name": "bots", "action": [{ action: [{}] }] });
        row("aws_wafv2_web_acl.a", "update", &json!({ "rule": [rule] }), &json!({ "rule": [] }))
    };
    let task = |key: &str| {
        let containers = json!([{ "name": "app", key: true }]).to_string();
        create("aws_ecs_task_definition.a", &json!({ "family": "app", "container_definitions": containers }))
    };
    assert_severities([
        (removed("count"), "medium"),
        (removed("block"), "high"),
        (task("essential"), ""),
        (task("privileged"), "high"),
    ]);
}

#[test]
fn a_generated_password_and_a_new_identity_provider_pass() {
    let cache = row("aws_elasticache_replication_group.a", "update", &json!({ "auth_token": SECRET }), &json!({}));
    let mut cache = unknown(cache, &["auth_token"]);
    for side in ["before_sensitive", "after_sensitive"] {
        cache["change"][side] = json!({ "auth_token": true });
    }
    let provider =
        create("aws_iam_openid_connect_provider.a", &json!({ "url": "https://token.actions.githubusercontent.com" }));
    for change in [cache, unknown(provider, &["arn", "id"])] {
        let project = Project::with_plan(&plan([change]));
        assert_eq!(project.review("- --fail-on high").code, 0);
        assert_eq!(project.json("-")["verdict"], "needs-review");
    }
}

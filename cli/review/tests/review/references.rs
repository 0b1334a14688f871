//! What a review says about references without asking an account.

use serde_json::{Value, json};

use crate::project::{Project, create, log_group, plan, row};

fn filter() -> Value {
    create("aws_cloudwatch_log_metric_filter.errors", &json!({ "name": "errors", "log_group_name": "admin" }))
}

#[test]
fn objects_outside_the_workspace_are_listed_in_one_line() {
    let line = |rows: Vec<Value>| {
        let printed = Project::with_plan(&plan(rows)).review("-").out;
        printed.lines().find(|line| line.contains("relies on")).map(|line| line.trim().to_owned())
    };
    let machine = create("aws_instance.a", &json!({ "subnet_id": "subnet-0a1b" }));
    let mut secret = filter();
    secret["change"]["after_sensitive"] = json!({ "log_group_name": true });

    insta::assert_snapshot!(line(vec![filter(), machine]).unwrap());
    assert_eq!(line(vec![filter(), log_group("admin")]), None);
    assert_eq!(line(vec![secret]), None);
}

#[test]
fn a_text_that_names_a_new_object_needs_a_dependency() {
    let is_found = |arguments: &str, more: &str| {
        let block = |kind: &str, name: &str| json!({ "address": format!("{kind}.{name}"), "mode": "managed", "type": kind, "name": name });
        let blocks = [block("aws_cloudwatch_log_group", "admin"), block("aws_cloudwatch_log_metric_filter", "errors")];
        let mut plan = plan([log_group("admin"), filter()]);
        plan["configuration"] = json!({ "root_module": { "resources": blocks } });

        let project = Project::with_plan(&plan);
        let group = "resource \"aws_cloudwatch_log_group\" \"admin\" {\n name = \"admin\"\n}";
        let filter =
            format!("resource \"aws_cloudwatch_log_metric_filter\" \"errors\" {{\n name = \"errors\"\n{arguments}\n}}");
        project.write("main.tf", format!("{group}\n{filter}\n{more}\n"));
        project.json("- --configuration .").to_string().contains("reference-broken")
    };

    assert!(is_found("log_group_name = \"admin\"", ""));
    assert!(is_found("log_group_name = local.name", "locals { name = \"admin\" }"));
    assert!(!is_found("log_group_name = aws_cloudwatch_log_group.admin.name", ""));
    assert!(!is_found("log_group_name = local.name", "locals { name = aws_cloudwatch_log_group.admin.name }"));
    assert!(!is_found("log_group_name = \"admin\"\ndepends_on = [aws_cloudwatch_log_group.admin]", ""));
}

#[test]
fn a_new_object_is_recognized_although_its_parent_is_new_too() {
    let is_found = |method: &str| {
        let in_new_resource = |address: &str| {
            let mut row = create(address, &json!({ "http_method": "GET" }));
            row["change"]["after_unknown"] = json!({ "resource_id": true });
            row
        };
        let other = json!({ "http_method": "GET", "resource_id": "a1b2c3" });
        let project = Project::with_plan(&plan([
            row("aws_api_gateway_method.old", "no-op", &other, &other),
            in_new_resource("aws_api_gateway_method.new"),
            in_new_resource("aws_api_gateway_integration.new"),
        ]));
        let methods = "resource aws_api_gateway_method old {}\nresource aws_api_gateway_method new {}";
        project.write(
            "main.tf",
            format!("{methods}\nresource aws_api_gateway_integration new {{\n http_method = {method}\n}}\n"),
        );
        project.json("- --configuration .").to_string().contains("reference-broken")
    };
    assert!(is_found("\"GET\""));
    assert!(!is_found("aws_api_gateway_method.new.http_method"));
}

#[test]
fn an_arn_names_a_new_object_only_in_its_known_account() {
    let is_found = |account: &str, allowed: &[&str]| {
        let arn = format!("arn:aws:sqs:eu-west-1:{account}:orders");
        let mut plan = plan([
            create("aws_sqs_queue.a", &json!({ "name": "orders", "region": "eu-west-1" })),
            create("aws_lambda_event_source_mapping.a", &json!({ "event_source_arn": arn, "region": "eu-west-1" })),
        ]);
        let provider =
            json!({ "name": "aws", "expressions": { "allowed_account_ids": { "constant_value": allowed } } });
        plan["configuration"] = json!({ "provider_config": { "aws": provider }, "root_module": {} });

        let project = Project::with_plan(&plan);
        let mapping = format!("resource aws_lambda_event_source_mapping a {{\n event_source_arn = \"{arn}\"\n}}");
        project.write("main.tf", format!("resource aws_sqs_queue a {{}}\n{mapping}\n"));
        project.json("- --configuration .").to_string().contains("reference-broken")
    };
    assert!(is_found("111122223333", &["111122223333"]));
    assert!(!is_found("444455556666", &["111122223333"]));
    assert!(!is_found("444455556666", &[]));
}

//! Ten kinds of merge that public teams have made, written small and with made-up names.

use serde_json::{Value, json};

use crate::project::{create, row};
use crate::summary::{first_screens, group, task, unchanged, update, with};

const TOPIC: &str = "arn:aws:sns:eu-west-1:111122223333:alarms";

fn unknown(mut row: Value, names: &[&str]) -> Value {
    for name in names {
        row["change"]["after"].as_object_mut().unwrap().remove(*name);
        row["change"]["after_unknown"][name] = json!(true);
    }
    row
}

fn replaced(address: &str, before: &Value, cause: &str, value: Value) -> Value {
    let row = with(update(address, before, &json!({ cause: value })), "actions", json!(["delete", "create"]));
    unknown(with(row, "replace_paths", json!([[cause]])), &["arn"])
}

fn definition_arn(family: &str) -> String {
    format!("arn:aws:ecs:eu-west-1:111122223333:task-definition/{family}:7")
}

fn revision(family: &str, containers: String) -> Value {
    let before = json!({ "arn": definition_arn(family), "family": family, "container_definitions": task("true", &[]) });
    replaced(&format!("aws_ecs_task_definition.{family}"), &before, "container_definitions", containers.into())
}

fn new_topic() -> Value {
    replaced("aws_sns_topic.alarms", &json!({ "arn": TOPIC, "name": "alarms" }), "name", json!("alerts"))
}

fn role() -> Value {
    unchanged("aws_iam_role.web", &json!({ "id": "web", "name": "web" }))
}

fn allowing(action: &str) -> String {
    json!({ "Statement": [{ "Effect": "Allow", "Action": action, "Resource": "*" }] }).to_string()
}

fn task_variable() -> Vec<Value> {
    let service = json!({ "name": "admin", "task_definition": definition_arn("admin") });
    vec![
        revision("admin", task("false", &["ACT_AS_USER"])),
        unknown(row("aws_ecs_service.admin", "update", &service, &service), &["task_definition"]),
    ]
}

fn firewall() -> Vec<Value> {
    let rule = |name, priority, action: &str| {
        let mut actions = json!({ "count": [], "none": [] });
        actions[action] = json!([{}]);
        json!({ "name": name, "priority": priority, "override_action": [actions] })
    };
    let before = json!({ "name": "site", "rule": [rule("common", 1, "none"), rule("bots", 8, "none"), rule("rate", 9, "none")] });
    let after = json!({ "rule": [rule("rate", 8, "none"), rule("common", 1, "count"), rule("bots", 9, "none")] });
    vec![update("aws_wafv2_web_acl.site", &before, &after)]
}

fn key_policies() -> Vec<Value> {
    let arn = "arn:aws:iam::111122223333:role/web";
    let policy = |actions: &[&str]| json!({ "policy": json!({ "Statement": [{ "Effect": "Allow", "Principal": { "AWS": arn }, "Action": actions, "Resource": "*" }] }).to_string() });
    let key = |number| {
        update(
            &format!("aws_kms_key.data[{number}]"),
            &policy(&["kms:Decrypt", "kms:GenerateDataKey"]),
            &policy(&["kms:Decrypt"]),
        )
    };
    (0..5).map(key).chain([unchanged("aws_iam_role.web", &json!({ "arn": arn, "name": "web" }))]).collect()
}

fn new_group() -> Vec<Value> {
    let rule = |direction, label: &str, port| {
        let mut rule = json!({ "ip_protocol": "tcp", "from_port": port, "to_port": port });
        match label {
            "internet" => rule["cidr_ipv4"] = json!("0.0.0.0/0"),
            _ => rule["referenced_security_group_id"] = group(label, "")["change"]["after"]["id"].clone(),
        }
        unknown(create(&format!("aws_vpc_security_group_{direction}_rule.{label}"), &rule), &["security_group_id"])
    };
    vec![
        unknown(create("aws_security_group.api", &json!({ "name": "api" })), &["id"]),
        group("lb", "lb"),
        group("data", "db"),
        group("endpoints", "endpoints"),
        rule("ingress", "lb", 3000),
        rule("egress", "data", 5432),
        rule("egress", "endpoints", 443),
        rule("egress", "internet", 443),
    ]
}

fn new_policy() -> Vec<Value> {
    let arn = "arn:aws:iam::111122223333:policy/costs";
    vec![
        role(),
        create(
            "aws_iam_policy.costs",
            &json!({ "arn": arn, "name": "costs", "policy": allowing("ce:GetCostAndUsage") }),
        ),
        create("aws_iam_role_policy_attachment.costs", &json!({ "role": "web", "policy_arn": arn })),
    ]
}

fn alarms_follow() -> Vec<Value> {
    let alarm = |number| {
        let before = json!({ "alarm_name": format!("errors-{number}"), "alarm_actions": [TOPIC], "threshold": 5 });
        let after = json!({ "threshold": if number == 7 { 10 } else { 5 } });
        unknown(update(&format!("aws_cloudwatch_metric_alarm.errors[{number}]"), &before, &after), &["alarm_actions"])
    };
    (0..20).map(alarm).chain([new_topic()]).collect()
}

fn failed_tasks() -> Vec<Value> {
    let subscription = json!({ "topic_arn": TOPIC, "protocol": "email", "endpoint": "ops@example.com" });
    vec![
        new_topic(),
        unknown(replaced("aws_sns_topic_subscription.ops", &subscription, "topic_arn", Value::Null), &["topic_arn"]),
        create("aws_cloudwatch_log_group.failed", &json!({ "name": "failed-tasks" })),
        create("aws_cloudwatch_metric_alarm.failed", &json!({ "alarm_name": "failed-tasks" })),
        create("aws_kms_key.logs", &json!({})),
    ]
}

fn parameters() -> Vec<Value> {
    let parameter =
        |number| create(&format!("aws_ssm_parameter.agent[{number}]"), &json!({ "name": format!("/agent/{number}") }));
    let tasks = ["a", "b", "c", "d", "e", "f"].map(|family| revision(family, task("true", &["AGENT"])));
    let metrics = create(
        "aws_iam_role_policy.metrics",
        &json!({ "role": "web", "policy": allowing("cloudwatch:GetMetricData") }),
    );
    (0..4).map(parameter).chain(tasks).chain([role(), metrics]).collect()
}

fn one_metric() -> Vec<Value> {
    let alarm = |metric| {
        let before = json!({ "alarm_name": metric, "metric_name": metric, "dimensions": { "QueueName": "jobs" } });
        let after = json!({ "metric_name": "Visible", "dimensions": { "QueueName": "arn:aws:sqs:eu-west-1:111122223333:jobs" } });
        update(&format!("aws_cloudwatch_metric_alarm.{metric}"), &before, &after)
    };
    ["Age", "Sent", "Received", "Deleted"].map(alarm).into()
}

fn circuit_breaker() -> Vec<Value> {
    let after = json!({ "deployment_circuit_breaker": [{ "enable": true, "rollback": true }] });
    vec![update("aws_ecs_service.web", &json!({ "name": "web", "deployment_circuit_breaker": [] }), &after)]
}

#[test]
fn each_merge_is_told_in_the_names_of_its_team() {
    insta::assert_snapshot!(first_screens(vec![
        ("a variable of a task", task_variable()),
        ("firewall rules", firewall()),
        ("five key policies", key_policies()),
        ("a new group", new_group()),
        ("a new policy of a role", new_policy()),
        ("alarms follow their topic", alarms_follow()),
        ("a topic with a subscriber", failed_tasks()),
        ("parameters and revisions", parameters()),
        ("alarms watch one metric", one_metric()),
        ("a circuit breaker", circuit_breaker()),
    ]));
}

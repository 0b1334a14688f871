//! Less evidence never gives a better verdict. tests/corpus/test_evidence.py checks the same on real plans.

use serde_json::{Value, json};

use crate::project::{Project, create, log_group, plan, row};

const WITH_FILES: &str = "- --configuration .";
const ALARM: &str = "aws_cloudwatch_metric_alarm.new";

fn kept(address: &str, values: &Value) -> Value {
    row(address, "no-op", values, values)
}

/// A project in which `attribute` of the new resource `user` is `expression`, where `ID` is the id of the new `source`.
fn referring(source: &str, mut user: Value, attribute: &str, expression: &str, others: &[Value]) -> Project {
    let mut new = create(source, &json!({}));
    new["change"]["after_unknown"] = json!({ "id": true });
    user["change"]["after_unknown"] = json!({ attribute: true });

    let id = format!("{source}.id");
    let address = user["address"].as_str().unwrap().to_owned();
    let (kind, name) = address.split_once('.').unwrap();
    let expressions = json!({ attribute: { "references": [id, source] } });
    let block =
        json!({ "address": address, "mode": "managed", "type": kind, "name": name, "expressions": expressions });
    let mut plan = plan([&[new, user], others].concat());
    plan["configuration"] = json!({ "root_module": { "resources": [block] } });

    let project = Project::with_plan(&plan);
    let source = source.replace('.', " ");
    let expression = expression.replace("ID", &id);
    project.write(
        "main.tf",
        format!("resource {source} {{}}\nresource {kind} {name} {{\n {attribute} = {expression}\n}}\n"),
    );
    project
}

fn is_routine(project: &Project, arguments: &str) -> bool {
    project.json(arguments)["verdict"] == "routine"
}

fn reasons(project: &Project, arguments: &str) -> Vec<Value> {
    project.json(arguments)["plans"][0]["records"].as_array().unwrap().iter().map(|one| one["reason"].clone()).collect()
}

#[test]
fn only_the_files_prove_that_a_value_is_a_new_resource() {
    let rules = json!({ "rule": [{ "id": "all", "status": "Enabled", "expiration": [{ "days": 2 }] }] });
    for (source, user, attribute, right, wrong) in [
        (
            "aws_s3_bucket.a",
            create("aws_s3_bucket_lifecycle_configuration.a", &rules),
            "bucket",
            "ID",
            "substr(ID, 0, 6)",
        ),
        ("aws_sns_topic.a", create(ALARM, &json!({ "alarm_name": "a" })), "alarm_actions", "[ID]", "[lower(ID)]"),
    ] {
        let [right, wrong] =
            [right, wrong].map(|expression| referring(source, user.clone(), attribute, expression, &[]));
        assert!(is_routine(&right, WITH_FILES), "{source}");
        for arguments in [WITH_FILES, "-"] {
            assert!(!is_routine(&wrong, arguments) && !reasons(&wrong, arguments).is_empty(), "{source} {arguments}");
        }
        assert_eq!(right.review("- --fail-on high --allow-unknown").code, 0, "a doubt is not a high finding");
    }
}

#[test]
fn a_file_that_cannot_be_parsed_prevents_routine() {
    let deep = format!("locals {{\n a = {}1{}\n}}\n", "[".repeat(200), "]".repeat(200));
    for (file, content) in [("b.tf", deep.as_str()), ("child/b.tf", &deep), ("b.tf.json", "{")] {
        for plan in [plan([log_group("a")]), plan([])] {
            let project = Project::with_plan(&plan);
            project.write("main.tf", "module child {\n source = \"./child\"\n}\n");
            project.write("child/main.tf", "");
            project.write("unused/b.tf", content);
            assert!(is_routine(&project, "plan.json"));

            project.write(file, content);
            let printed = project.review("plan.json --fail-on unchecked");
            assert!(printed.code == 3 && printed.out.contains("b.tf"), "{file}: {printed:?}");
            assert_eq!(project.review("plan.json --fail-on low").code, 0);
        }
    }
}

#[test]
fn an_unknown_name_may_be_that_of_an_existing_alarm() {
    for (region, expected) in [("eu-west-1", &["same-object"][..]), ("us-east-1", &[])] {
        let existing = kept("aws_cloudwatch_metric_alarm.old", &json!({ "alarm_name": "slow", "region": region }));
        let new = create(ALARM, &json!({ "region": "eu-west-1" }));
        for source in ["aws_ecr_repository.a", "aws_cloudwatch_composite_alarm.a"] {
            let project = referring(source, new.clone(), "alarm_name", "ID", std::slice::from_ref(&existing));
            for arguments in [WITH_FILES, "-"] {
                assert!(!is_routine(&project, arguments));
                assert_eq!(reasons(&project, arguments), expected);
            }
        }
    }
}

#[test]
fn in_a_run_an_unknown_name_may_belong_to_another_workspace_unless_it_is_generated() {
    for (expressions, expected) in [(json!({ "name": {} }), &["same-object"][..]), (json!({}), &[])] {
        let mut topic = create("aws_sns_topic.a", &json!({}));
        topic["change"]["after_unknown"] = json!({ "name": true });
        let mut plan = plan([topic]);
        let block = json!({ "address": "aws_sns_topic.a", "mode": "managed", "type": "aws_sns_topic", "expressions": expressions });
        plan["configuration"] = json!({ "root_module": { "resources": [block] } });
        plan["plangate_setup"] = json!({ "dynamic_blocks": [] });
        assert_eq!(reasons(&Project::with_plan(&plan), "-"), expected);
    }
}

#[test]
fn a_reference_of_the_wrong_type_cannot_be_reviewed() {
    for (user, values, attribute, right) in [
        ("aws_iam_group_policy_attachment.a", json!({ "group": "staff" }), "policy_arn", "aws_iam_policy.a"),
        ("aws_iam_role.a", json!({}), "managed_policy_arns", "aws_iam_policy.a"),
        (ALARM, json!({ "alarm_name": "a" }), "alarm_actions", "aws_sns_topic.a"),
    ] {
        let expression = if attribute.ends_with('s') { "[ID]" } else { "ID" };
        let results = [right, "aws_cloudwatch_composite_alarm.a"].map(|source| {
            let project = referring(source, create(user, &values), attribute, expression, &[]);
            project.json(WITH_FILES)["plans"][0]["unreviewable"].clone()
        });
        assert_eq!(results, [false, true], "{attribute}");
    }
}

#[test]
fn redacting_a_harmful_setting_leaves_a_record() {
    let tls = |value: &str| json!([{ "name": "rds.force_ssl", "value": value }]);
    let expiry = |prefix: &str| json!([{ "prefix": prefix, "expiration": [{ "days": 9 }] }]);
    for (address, name, before, after) in [
        ("aws_db_parameter_group.a", "parameter", tls("1"), tls("0")),
        ("aws_s3_bucket_lifecycle_configuration.a", "rule", expiry("tmp/"), expiry("")),
        ("helm_release.a", "values", json!(["replicaCount: 3"]), json!(["replicaCount: 0"])),
        ("datadog_downtime.a", "scope", json!(["env:test"]), json!(["*"])),
    ] {
        for (after, count) in [(&after, 1), (&before, 0)] {
            let mut change = row(address, "update", &json!({ name: before }), &json!({ name: after, "timeout": 9 }));
            change["change"]["before_sensitive"] = json!({ name: true });
            change["change"]["after_sensitive"] = json!({ name: true });
            assert_eq!(reasons(&Project::with_plan(&plan([change])), "-").len(), count, "{address}");
        }
    }
}

#[test]
fn the_copy_of_a_secret_does_not_hide_a_closed_port() {
    let rule =
        |port: u16| json!({ "from_port": port, "to_port": port, "protocol": "tcp", "cidr_blocks": ["10.20.30.0/24"] });
    let before = json!({ "ingress": [rule(80), rule(443)] });
    let fewer = json!([rule(80)]);
    for (secret, rules, expected) in [
        ("10.20.30.0/24", &fewer, &["access-lost"][..]),
        ("ingress", &fewer, &["access-lost"]),
        ("10.20.30.0/24", &before["ingress"], &[]),
    ] {
        let mut secret = kept("aws_ssm_parameter.a", &json!({ "value": secret }));
        secret["change"]["after_sensitive"] = json!({ "value": true });
        let group = row("aws_security_group.a", "update", &before, &json!({ "ingress": rules, "description": "a" }));
        let project = Project::with_plan(&plan([secret, group]));
        // Without files, the review would mark the whole attribute as sensitive.
        project.write("main.tf", "resource aws_ssm_parameter a {}\nresource aws_security_group a {}\n");
        assert_eq!(reasons(&project, WITH_FILES), expected);
    }
}

#[test]
fn a_rule_with_a_redacted_direction_makes_up_for_no_loss() {
    let rule = |kind: &str, range: &str| json!({ "security_group_id": "sg-1", "type": kind, "from_port": 80, "to_port": 80, "protocol": "tcp", "cidr_blocks": [range] });
    for position in [0, 1] {
        let mut rows = [
            row("aws_security_group_rule.a", "update", &rule("ingress", "10.0.0.0/8"), &rule("ingress", "10.1.0.0/16")),
            kept("aws_security_group_rule.b", &rule("egress", "10.0.0.0/8")),
        ];
        assert_eq!(reasons(&Project::with_plan(&plan(rows.clone())), "-"), ["access-lost"]);

        rows[position]["change"]["before_sensitive"] = json!({ "type": true });
        rows[position]["change"]["after_sensitive"] = json!({ "type": true });
        assert!(!reasons(&Project::with_plan(&plan(rows)), "-").is_empty(), "{position}");
    }
}

#[test]
fn a_new_writer_of_the_metric_of_an_existing_alarm_has_a_finding() {
    let metric = |name: &str| json!({ "namespace": "Api", "metric_name": name });
    let written = json!([{ "namespace": "Api", "name": "Latency", "value": "0", "dimensions": null }]);
    let filter = create("aws_cloudwatch_log_metric_filter.a", &json!({ "metric_transformation": written }));
    let mut hidden = kept(ALARM, &metric("Calls"));
    hidden["change"]["after_sensitive"] = json!({ "metric_name": true });
    let scaling_on = |metric: Value| {
        let tracking = json!([{ "customized_metric_specification": [metric] }]);
        kept("aws_appautoscaling_policy.a", &json!({ "target_tracking_scaling_policy_configuration": tracking }))
    };
    let predicting = |metric: Value| {
        let load = json!([{ "metric_data_query": [{ "metric_stat": [{ "metric": [metric] }] }] }]);
        let settings = json!([{ "metric_specification": [{ "customized_load_metric_specification": load }] }]);
        kept("aws_appautoscaling_policy.a", &json!({ "predictive_scaling_policy_configuration": settings }))
    };

    for (alarm, is_found) in [
        (predicting(metric("Latency")), true),
        (predicting(metric("Calls")), false),
        (kept(ALARM, &metric("Latency")), true),
        (kept(ALARM, &json!({ "metric_query": [{ "metric": [metric("Latency")] }] })), true),
        (kept(ALARM, &json!({ "metric_query": [{ "expression": "SELECT AVG(Latency) FROM Api" }] })), true),
        (hidden, true),
        (scaling_on(metric("Latency")), true),
        (scaling_on(json!({ "metrics": [{ "metric_stat": [{ "metric": [metric("Latency")] }] }] })), true),
        (scaling_on(metric("Calls")), false),
        (kept(ALARM, &metric("Calls")), false),
        (create(ALARM, &metric("Latency")), false),
    ] {
        let project = Project::with_plan(&plan([filter.clone(), alarm.clone()]));
        assert_eq!(reasons(&project, "-") == ["monitoring-reduced"], is_found, "{alarm}");
        assert_eq!(is_routine(&project, "-"), !is_found, "{alarm}");
    }
}

//! Changes about which a review has said something false, or has missed the news. Each stands beside one that differs.

use serde_json::{Value, json};

use crate::project::{Project, SECRET, create, plan, row};
use crate::summary::{first_screens, group, unchanged, update, with};

fn replaced(address: &str, before: &Value, changes: &Value) -> Value {
    with(update(address, before, changes), "actions", json!(["delete", "create"]))
}

fn summary(plan: &Value) -> Vec<String> {
    serde_json::from_value(Project::with_plan(plan).json("plan.json")["plans"][0]["summary"].take()).unwrap()
}

/// Without its configuration, a resource with an unmarked secret is redacted as a whole.
fn with_configuration(row: Value) -> Project {
    let (address, kind) = (row["address"].clone(), row["type"].as_str().unwrap().to_owned());
    let mut whole = plan([row]);
    let block = json!({ "address": address, "mode": "managed", "type": kind, "name": "a", "expressions": {} });
    whole["configuration"] = json!({ "root_module": { "resources": [block] } });
    let project = Project::with_plan(&whole);
    project.write("main.tf", format!("resource {kind} a {{}}"));
    project
}

fn connection(action: &str, port: u16) -> [Value; 2] {
    [("egress", "sg-04", "sg-07"), ("ingress", "sg-07", "sg-04")].map(|(direction, own, peer)| {
        let rule = json!({
            "security_group_id": own, "referenced_security_group_id": peer, "ip_protocol": "tcp", "from_port": port, "to_port": port,
        });
        let address = format!("aws_vpc_security_group_{direction}_rule.p{port}");
        if action == "create" { create(&address, &rule) } else { row(&address, action, &rule, &Value::Null) }
    })
}

fn connections(changes: &[(&str, u16)]) -> Vec<Value> {
    let rules = changes.iter().flat_map(|(action, port)| connection(action, *port));
    [group("jobs", "jobs"), group("matcher", "matcher")].into_iter().chain(rules).collect()
}

fn topic_policy(accounts: &[&str]) -> Value {
    let statement = json!({
        "Effect": "Allow", "Action": "SNS:Publish", "Resource": "*", "Principal": { "Service": "cloudwatch.amazonaws.com" },
        "Condition": { "StringEquals": { "aws:SourceAccount": accounts } },
    });
    json!({ "arn": "arn:aws:sns:eu-west-1:111122223333:alerts", "policy": json!({ "Statement": [statement] }).to_string() })
}

#[test]
fn each_object_has_its_true_name_and_its_news() {
    let volume = |name: &str, zone: &str| json!({ "availability_zone": zone, "tags": { "Name": name } });
    let record = json!({ "zone_id": "Z1", "name": "hub", "type": "CNAME", "records": ["sites.example.net"] });
    let selection =
        json!({ "tagStatus": "tagged", "tagPatternList": ["*"], "countType": "imageCountMoreThan", "countNumber": 1 });
    let lifecycle =
        json!({ "repository": "forge", "policy": json!({ "rules": [{ "selection": selection }] }).to_string() });
    let image = |image: &str| json!({ "family": "web", "container_definitions": json!([{ "name": "web", "image": image }]).to_string() });
    insta::assert_snapshot!(first_screens(vec![
        (
            "a volume with another tag",
            vec![replaced("aws_ebs_volume.a", &volume("ledger", "a"), &volume("scratch", "b"))]
        ),
        ("a record", vec![create("aws_route53_record.a", &record)]),
        ("a task", vec![create("aws_ecs_task_definition.a", &image("acme/web:1.4"))]),
        (
            "a public repository",
            vec![
                create("aws_ecr_repository.a", &json!({ "name": "team/base" })),
                create("aws_ecrpublic_repository.a", &json!({ "repository_name": "base" })),
            ],
        ),
        ("a moved port", connections(&[("delete", 443), ("create", 8000)])),
        ("a closed port", connections(&[("delete", 443)])),
        ("two ports for one", connections(&[("delete", 443), ("create", 8000), ("create", 8001)])),
        (
            "a further account",
            vec![update(
                "aws_sns_topic_policy.a",
                &topic_policy(&["111122223333"]),
                &topic_policy(&["111122223333", "444455556666"])
            )],
        ),
        ("a first limit of images", vec![create("aws_ecr_lifecycle_policy.a", &lifecycle)]),
    ]));
}

#[test]
fn a_moved_port_has_one_headline_and_keeps_its_findings() {
    let project = Project::with_plan(&plan(connections(&[("delete", 443), ("create", 8000)])));
    let printed = project.review("plan.json --markdown --fail-on high");
    let rows = printed.out.lines().filter(|line| line.starts_with(['🟠', '🟡'])).count();
    assert_eq!((printed.code, rows), (3, 1));
    let review = project.json("plan.json");
    assert_eq!((&review["severities"]["high"], &review["severities"]["medium"]), (&json!(2), &json!(2)));
}

#[test]
fn a_summary_has_six_lines_and_a_count_and_begins_with_each_destruction() {
    let kinds =
        ["aws_sqs_queue", "aws_sns_topic", "aws_iam_role", "aws_iam_user", "aws_ecs_cluster", "aws_dynamodb_table"];
    for destroyed in 0..=kinds.len() {
        let gone = kinds
            .iter()
            .take(destroyed)
            .map(|kind| row(&format!("{kind}.old"), "delete", &json!({ "name": kind }), &Value::Null));
        let changed = (0..8).map(|at| {
            update(&format!("aws_lb.n{at}"), &json!({ "name": format!("n{at}") }), &json!({ format!("field{at}"): 1 }))
        });
        let added = kinds.map(|kind| create(&format!("{kind}.new"), &json!({ "name": "new" })));
        let lines = summary(&plan(gone.chain(changed).chain(added)));

        assert_eq!(lines.len(), 7, "{lines:#?}");
        let first = lines[..destroyed.min(4)].concat();
        assert!(kinds.iter().take(destroyed).all(|kind| first.contains(kind)), "{lines:#?}");
    }
}

#[test]
fn nothing_existing_changes_only_with_a_proof() {
    let zone = |more: Value| {
        let mut values = json!({ "name": "example.com" });
        values.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        plan([create("aws_route53_zone.a", &values), unchanged("aws_sqs_queue.a", &json!({ "name": "orders" }))])
    };
    let output = |action: &str| {
        let mut whole = zone(json!({}));
        whole["output_changes"] = json!({ "queue_url": { "actions": [action], "before": "a", "after": "b" } });
        whole
    };
    for (plan, is_proven) in [
        (zone(json!({})), true),
        (zone(json!({ "tags": { "Network": "vpc-61615539e51db8db9" }, "image": "ami-61615539e51db8db9" })), true),
        (zone(json!({ "vpc": [{ "vpc_id": "vpc-61615539e51db8db9" }] })), false),
        (zone(json!({ "source": "arn:aws:sqs:eu-west-1:111122223333:other" })), false),
        (zone(json!({ "source": "orders" })), false),
        (zone(json!({ "key": "1234abcd-12ab-34cd-56ef-1234567890ab" })), false),
        (zone(json!({ "key": "alias/orders" })), false),
        (zone(json!({ "key": "alias/aws/sqs" })), true),
        (output("create"), true),
        (output("update"), false),
        (output("delete"), false),
    ] {
        assert_eq!(summary(&plan).concat().contains("Nothing existing"), is_proven, "{plan}");
    }
    assert!(["update", "delete"].iter().all(|action| summary(&output(action)).concat().contains("`queue_url`")));
}

/// The summary and the diff of a new revision, whose state has what ECS fills in.
fn release(network_mode: &str, interval: u8, [old_url, new_url]: [&str; 2]) -> String {
    let old = format!(
        r#"[{{"cpu":0,"environment":[{{"name":"DB_URL","value":"{old_url}"}}],"essential":true,"image":"web:1","mountPoints":[],"name":"web",
        "healthCheck":{{"command":["CMD"],"interval":{interval},"retries":3,"timeout":5}},
        "portMappings":[{{"containerPort":8080,"hostPort":8080,"protocol":"tcp"}}]}}]"#
    );
    let new = format!(
        r#"[{{"environment":[{{"name":"DB_URL","value":"{new_url}"}}],"healthCheck":{{"command":["CMD"]}},"image":"web:2","name":"web",
        "portMappings":[{{"containerPort":8080}}]}}]"#
    );
    let before = json!({ "family": "web", "network_mode": network_mode, "container_definitions": old });
    let task = replaced("aws_ecs_task_definition.a", &before, &json!({ "container_definitions": new }));
    with_configuration(task).review("plan.json --configuration .").out
}

#[test]
fn what_ecs_fills_in_and_another_spelling_are_no_changes() {
    let url = |password: &str, and: &str| format!("postgres://shop:{password}@db.example/shop?ssl=on{and}pool=5");
    let [stored, written, rotated] = [url(SECRET, "&"), url(SECRET, "\\u0026"), url("maple9-saucer", "\\u0026")];
    let named = |out: String| {
        let fields = [
            "image",
            "cpu",
            "essential",
            "mountPoints",
            "interval",
            "retries",
            "hostPort",
            "protocol",
            "DB_URL",
            "new sensitive",
        ];
        Vec::from_iter(fields.into_iter().filter(|field| out.contains(field)))
    };

    assert_eq!(named(release("awsvpc", 30, ["a&b", "a\\u0026b"])), ["image"]);
    assert_eq!(named(release("awsvpc", 30, [&stored, &written])), ["image"]);
    assert_eq!(named(release("awsvpc", 30, [&stored, &rotated])), ["image", "DB_URL", "new sensitive"]);
    assert_eq!(named(release("awsvpc", 10, ["a", "a"])), ["image", "interval"]);
    // A task on a bridge gets any port of its host instead.
    assert_eq!(named(release("bridge", 30, ["a", "a"])), ["image", "hostPort"]);
}

#[test]
fn a_new_mark_is_no_change() {
    let variables = |mailer: &str| json!({ "environment": [{ "variables": { "GEOCODER": SECRET, "MAILER": mailer, "STAGE": "live" } }] });
    let marks = json!({ "environment": [{ "variables": { "GEOCODER": true, "MAILER": true } }] });
    let function = update("aws_lambda_function.a", &variables("birch3-ladle"), &variables("cedar5-spoon"));
    let unmarked = with(function, "before_sensitive", json!({ "environment": [{ "variables": {} }] }));
    let review = with_configuration(with(unmarked, "after_sensitive", marks)).json("plan.json --configuration .");
    let text = review["plans"][0]["summary"].to_string();
    assert!(text.contains("MAILER") && !text.contains("GEOCODER"), "{text}");
}

#[test]
fn an_unknown_value_passes_only_in_a_new_rule_that_can_only_block() {
    let rule = |name: &str, action: &str, arn: Value| json!({ "name": name, "action": [{ action: [{}] }], "statement": [{ "ip_set_reference_statement": [{ "arn": arn }] }] });
    let old = rule("old", "block", json!("a"));
    for (rules, code) in [
        (vec![rule("new", "block", Value::Null), old.clone()], 0),
        (vec![rule("new", "allow", Value::Null), old.clone()], 3),
        (vec![rule("old", "block", Value::Null)], 3),
        (vec![rule("renamed", "block", Value::Null)], 3),
    ] {
        let firewall = update("aws_wafv2_web_acl.a", &json!({ "rule": [old] }), &json!({ "rule": rules }));
        let mut unknown = vec![json!({}); rules.len()];
        unknown[0] = json!({ "statement": [{ "ip_set_reference_statement": [{ "arn": true }] }] });
        let unknown = json!({ "rule": unknown });
        let printed =
            Project::with_plan(&plan([with(firewall, "after_unknown", unknown)])).review("plan.json --fail-on high");
        assert_eq!(printed.code, code, "{}", printed.out);
    }
}

#[test]
fn a_wildcard_is_high_only_if_it_matches_an_action_that_reads_data() {
    // `cloudwatch:GetRecords` fetches logs, and `cloudwatch:GetSpaceCredentials` credentials.
    for (action, severity) in [
        ("cloudwatch:GetMetric*", "medium"),
        ("cloudwatch:List*", "medium"),
        ("route53:Get*", "medium"),
        ("cloudwatch:Get*", "high"),
        ("logs:Get*", "high"),
    ] {
        let policy = json!({ "Statement": [{ "Effect": "Allow", "Action": action, "Resource": "*" }] });
        let review =
            Project::with_plan(&plan([create("aws_iam_policy.a", &json!({ "policy": policy.to_string() }))])).json("-");
        assert_eq!(review["findings"][0]["severity"], severity, "{action}");
    }
}

#[test]
fn the_roles_of_google_are_lost_only_in_an_object_that_exists() {
    let binding = create(
        "google_storage_bucket_iam_binding.a",
        &json!({ "bucket": "files", "role": "roles/viewer", "members": [] }),
    );
    let of_unknown = with(
        create("google_service_account_iam_policy.a", &json!({})),
        "after_unknown",
        json!({ "service_account_id": true }),
    );
    let bucket = |name: &str| create("google_storage_bucket.a", &json!({ "name": name }));
    for (rows, is_lost) in [
        (vec![binding.clone()], true),
        (vec![binding.clone(), bucket("other")], true),
        (vec![binding, bucket("files")], false),
        (vec![of_unknown.clone()], true),
        (vec![of_unknown, create("google_service_account.a", &json!({}))], false),
        (vec![create("google_project_iam_policy.a", &json!({ "project": "shop" }))], true),
        (vec![create("google_project_iam_member.a", &json!({ "project": "shop" }))], false),
    ] {
        let findings = Project::with_plan(&plan(rows)).json("-")["plans"][0]["findings"].take();
        let is_loss = |one: &Value| {
            one["severity"] == "high" && one["reasons"].as_array().unwrap().contains(&json!("access-lost"))
        };
        assert_eq!(findings.as_array().unwrap().iter().any(is_loss), is_lost, "{findings}");
    }
}

fn headlines(rows: Vec<Value>) -> Vec<String> {
    let report = Project::with_plan(&plan(rows)).json("plan.json");
    let findings = report["plans"][0]["findings"].as_array().unwrap();
    findings.iter().map(|one| format!("{} {}", one["severity"], one["headline"])).collect()
}

#[test]
fn the_metadata_of_a_new_project_removes_nothing() {
    let removes = |project: &str| {
        let rows = [
            create("google_project.a", &json!({ "name": "Shop", "project_id": "shop" })),
            create("google_compute_project_metadata.a", &json!({ "project": project })),
        ];
        Project::with_plan(&plan(rows)).json("plan.json")["plans"][0]["findings"].to_string().contains("access-lost")
    };
    assert!(removes("billing") && !removes("shop"));
}

#[test]
fn an_access_policy_of_a_cluster_names_who_gains_it() {
    let association = |name: &str| {
        let values = json!({
            "cluster_name": "shop", "principal_arn": format!("arn:aws:iam::111122223333:role/{name}"),
            "policy_arn": "arn:aws:eks::aws:cluster-access-policy/AmazonEKSClusterAdminPolicy",
        });
        create(&format!("aws_eks_access_policy_association.{name}"), &values)
    };
    insta::assert_snapshot!(headlines(vec![association("deploy"), association("support")]).join("\n"));
}

#[test]
fn an_access_policy_of_a_cluster_shows_the_account_of_its_role() {
    let values = json!({
        "cluster_name": "shop", "principal_arn": "arn:aws:iam::999988887777:role/deploy",
        "policy_arn": "arn:aws:eks::aws:cluster-access-policy/AmazonEKSClusterAdminPolicy",
    });
    let rows = vec![create("aws_eks_access_policy_association.deploy", &values)];
    let review = Project::with_plan(&plan(rows)).json("plan.json");
    assert!(review["plans"][0]["findings"].to_string().contains("999988887777"), "{review}");
}

#[test]
fn an_object_that_changes_its_address_is_one_row_and_two_findings() {
    let policy = json!({ "repository": "forge", "policy": "{}" });
    let rows = vec![
        row("aws_ecr_lifecycle_policy.old", "delete", &policy, &Value::Null),
        create("aws_ecr_lifecycle_policy.new", &policy),
    ];
    let shown = Project::with_plan(&plan(rows.clone())).review("plan.json").out;
    assert_eq!((headlines(rows).len(), shown.matches("HIGH").count()), (2, 1), "{shown}");
}

fn policy(statements: &Value) -> Value {
    json!({ "role": "jobs", "policy": json!({ "Version": "2012-10-17", "Statement": statements }).to_string() })
}

#[test]
fn merges_that_were_told_wrongly_are_told_as_they_are() {
    let allow =
        |actions: Value, resources: Value| json!({ "Effect": "Allow", "Action": actions, "Resource": resources });
    let edit = |before: Value, after: Value| {
        update("aws_iam_role_policy.a", &policy(&json!([before])), &policy(&json!([after])))
    };
    let task = |revision: &str| {
        allow(
            json!("ecs:RunTask"),
            json!([format!("arn:aws:ecs:eu-west-1:111122223333:task-definition/sync:{revision}")]),
        )
    };
    let of_version = |version: &str| {
        let mut statement = allow(json!("s3:GetObjectVersion"), json!("arn:aws:s3:::seeds/dump"));
        statement["Condition"] = json!({ "StringEquals": { "s3:VersionId": version } });
        statement
    };
    let reads = |action: &str| {
        let statement =
            json!({ "Effect": "Allow", "Action": action, "Principal": { "Service": "cloudtrail.amazonaws.com" } });
        create(
            "aws_s3_bucket_policy.a",
            &json!({ "bucket": "audit", "policy": json!({ "Statement": [statement] }).to_string() }),
        )
    };
    let script = |timer: &str| json!({ "name": "host", "user_data": format!("#!/bin/sh\nOnCalendar={timer}\n") });
    let alarm = json!({ "alarm_name": "odd-traffic", "threshold": 2, "period": 300, "statistic": "Average" });
    let retuned = replaced(
        "aws_cloudwatch_metric_alarm.a",
        &alarm,
        &json!({ "alarm_name": "sent", "threshold": 9, "period": 60, "statistic": "Sum" }),
    );

    let cases = [
        edit(task("7"), task("*")),
        edit(of_version("one"), of_version("two")),
        edit(
            allow(json!(["rds:ListTags"]), json!("*")),
            allow(json!(["rds:ListTags", "rds:Describe*", "rds:List*", "rds:*Snapshot*"]), json!("*")),
        ),
        edit(
            allow(json!(["s3:GetObject", "s3:PutObject"]), json!("*")),
            allow(json!(["s3:PutObject", "s3:GetObject"]), json!("*")),
        ),
        reads("s3:GetBucketAcl"),
        reads("s3:GetObject"),
        update("aws_launch_template.a", &script("daily"), &script("hourly")),
        with(retuned, "replace_paths", json!([["alarm_name"]])),
    ];
    let told = cases.map(|row| [summary(&plan([row.clone()])), headlines(vec![row])].concat().join("\n"));
    insta::assert_snapshot!(told.join("\n\n"));
}

#[test]
fn a_summary_names_no_word_of_a_script_that_may_be_a_key() {
    let key = "q7Zx9Kp2Lm4Vw8Rt";
    let document = |words: &str| json!({ "name": "setup", "steps": format!("start\n{words}\n") });
    let lines =
        summary(&plan([update("acme_runbook.a", &document("stop"), &document(&format!("login {key}")))])).concat();
    assert!(lines.contains("`login`") && !lines.contains(key), "{lines}");
}

#[test]
fn a_resource_that_moves_and_is_replaced_is_counted_once() {
    let mut row =
        replaced("aws_cloudwatch_metric_alarm.new", &json!({ "alarm_name": "a" }), &json!({ "alarm_name": "b" }));
    row["previous_address"] = "aws_cloudwatch_metric_alarm.old".into();
    let shown = Project::with_plan(&plan([row])).review("plan.json").out;
    assert!(shown.contains("MEDIUM") && !shown.contains("(moved from"), "{shown}");
}

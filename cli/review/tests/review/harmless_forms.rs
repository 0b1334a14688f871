//! Values from outside the reviewed files, and program settings, are shown only in a harmless form.

use std::process::Command;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::{Value, json};

use crate::project::{FORMATS, Project, create, plan, row};

/// Neither has a mark, a known format or a telling name.
const KEY: &str = "Qx7f2LmZ9vKd4TnB";
const OTHER_KEY: &str = "8c1d5e0a9b7f3c2e6d4a";
const UUID: &str = "5d1f7a3c-92be-4c60-8a17-3e6b0c4f9d25";

fn function(before: &Value, after: &Value) -> Value {
    let side =
        |variables| json!({ "function_name": "notify", "timeout": 10, "environment": [{ "variables": variables }] });
    row("aws_lambda_function.notify", "update", &side(before), &side(after))
}

fn with_variable(mut plan: Value, value: &str) -> Value {
    plan["variables"] = json!({ "passed": { "value": value } });
    plan
}

fn queue(description: &str) -> Value {
    create("aws_sqs_queue.jobs", &json!({ "name": "jobs", "tags": { "Note": description } }))
}

/// All that a review prints, in every format.
fn shown(project: &Project, arguments: &str) -> String {
    let printed = FORMATS.map(|format| project.review(&format!("plan.json {arguments} {format}")));
    printed.map(|printed| printed.out + &printed.err).concat()
}

#[track_caller]
fn assert_shown(plan: &Value, readable: &[&str]) {
    let text = shown(&Project::with_plan(plan), "").to_lowercase();
    for key in [KEY, OTHER_KEY] {
        assert!(!text.contains(&key[2..10].to_lowercase()), "{plan}\n{text}");
    }
    for part in readable {
        assert!(text.contains(&part.to_lowercase()), "{part} is missing from {text}");
    }
}

#[test]
fn a_setting_shows_all_but_its_keys() {
    let script = format!("#!/bin/sh\nagent --license={KEY} --site eu\ncurl -H 'X-Id: {OTHER_KEY}' example.org\n");
    let containers = json!([{ "name": "web", "command": ["redis-server", "--requirepass", KEY], "environment": [{ "name": "MAPS", "value": OTHER_KEY }] }]);
    for (kind, attributes, readable) in [
        ("aws_instance", json!({ "user_data": script }), &["--license=", "--site eu", "X-Id:"][..]),
        ("aws_launch_template", json!({ "user_data": STANDARD.encode(&script) }), &["--site eu"]),
        (
            "aws_ecs_task_definition",
            json!({ "container_definitions": containers.to_string() }),
            &["--requirepass", "MAPS"],
        ),
        (
            "helm_release",
            json!({ "values": [format!("replicas: 3\nlicense: {KEY}\n")], "set": [{ "name": "a.b", "value": OTHER_KEY }] }),
            &["replicas: 3", "a.b"],
        ),
        (
            "kubernetes_config_map_v1",
            json!({ "data": { "app.ini": format!("mode=fast\nsalt={KEY}\n") } }),
            &["mode=fast"],
        ),
        (
            "aws_cloudfront_distribution",
            json!({ "origin": [{ "custom_header": [{ "name": "X-Origin", "value": KEY }] }] }),
            &["X-Origin"],
        ),
        ("aws_ssm_parameter", json!({ "name": "/shop/maps", "insecure_value": KEY }), &["/shop/maps"]),
        (
            "aws_sns_topic_subscription",
            json!({ "endpoint": format!("https://events.example.org/in/{KEY}") }),
            &["https://events.example.org/in/"],
        ),
    ] {
        let address = format!("{kind}.a");
        assert_shown(&plan([create(&address, &attributes)]), readable);
        assert_shown(&plan([row(&address, "delete", &attributes, &Value::Null)]), &[]);
    }

    let mut outputs = plan([]);
    outputs["output_changes"] = json!({ "feed": { "actions": ["create"], "before": null, "after": format!("https://feed.example.org/?k={KEY}") } });
    assert_shown(&outputs, &["https://feed.example.org/"]);
}

#[test]
fn each_name_and_each_kind_of_change_stays_visible() {
    let change = function(
        &json!({ "MAILER": OTHER_KEY, "LOG_LEVEL": "info" }),
        &json!({ "MAPS": KEY, "LOG_LEVEL": "debug", "STAGE": "shop-production" }),
    );
    let plan = plan([change]);
    assert_shown(&plan, &["\"info\" -> \"debug\"", "shop-production"]);

    let review = Project::with_plan(&plan).json("plan.json")["plans"][0].take();
    let summary = review["summary"].to_string();
    assert!(summary.contains("MAILER") && summary.contains("MAPS") && summary.contains("environment"), "{summary}");
    assert_eq!(review["findings"], json!([]));
    let attributes = &review["projection"]["resources"][0]["attributes"];
    assert_eq!(attributes["environment[0].variables.MAPS"], json!({ "after": { "sensitive": true } }));
    assert_eq!(attributes["environment[0].variables.MAILER"], json!({ "before": { "sensitive": true } }));
}

#[test]
fn a_change_beside_a_hidden_setting_stays_routine_and_a_change_of_it_does_not() {
    let verdict = |before: Value, after: Value| {
        let mut change = function(&json!({ "MAPS": before }), &json!({ "MAPS": after }));
        change["change"]["after"]["timeout"] = 20.into();
        let plan = plan([change]);
        assert_shown(&plan, &[]);
        Project::with_plan(&plan).json("plan.json")["plans"][0]["verdict"].take()
    };
    assert_eq!(verdict(KEY.into(), KEY.into()), "routine");
    assert_eq!(verdict(KEY.into(), OTHER_KEY.into()), "needs-review");
    // Neither a text like a placeholder nor another layout passes for no change.
    assert_eq!(verdict(KEY.into(), "(not shown 1)".into()), "needs-review");
    assert_eq!(verdict(format!("[\"{KEY}\"]").into(), format!("[ \"{KEY}\" ]").into()), "needs-review");
}

#[test]
fn a_value_from_outside_is_hidden_wherever_it_is_copied_to() {
    let copies = [
        queue(KEY),
        queue(&format!("see {KEY}, twice")),
        queue(&KEY.to_uppercase()),
        create("aws_sqs_queue.jobs", &json!({ "tags": { KEY: "x" } })),
        create(&format!("aws_sqs_queue.jobs[\"{KEY}\"]"), &json!({})),
    ];
    for copy in copies {
        assert_shown(&with_variable(plan([copy.clone()]), KEY), &[]);

        let body = json!({ "login": KEY }).to_string();
        let read = json!({ "address": "data.aws_s3_object.a", "type": "aws_s3_object", "values": { "body": body } });
        let mut plan = plan([copy]);
        plan["prior_state"] = json!({ "values": { "root_module": { "resources": [read] } } });
        assert_shown(&plan, &[]);
    }

    let encoded = STANDARD.encode(format!("user:{KEY}"));
    assert!(!shown(&Project::with_plan(&with_variable(plan([queue(&encoded)]), KEY)), "").contains(&encoded));
    let sentence = format!("lemon {KEY} walrus");
    assert!(!shown(&Project::with_plan(&with_variable(plan([queue(&sentence)]), &sentence)), "").contains("walrus"));
}

fn with_data_source(mut plan: Value, kind: &str, values: &Value) -> Value {
    let read = json!({ "address": format!("data.{kind}.a"), "type": kind, "values": values });
    plan["prior_state"] = json!({ "values": { "root_module": { "resources": [read] } } });
    plan
}

#[test]
fn all_that_a_data_source_returns_is_from_outside_except_its_metadata() {
    for (kind, values) in [
        ("acme_license", json!({ "text": KEY })),
        ("acme_license", json!({ "id": KEY })),
        ("aws_api_gateway_api_key", json!({ "value": KEY })),
        ("aws_vpc", json!({ "tags": { "Note": KEY } })),
        ("aws_cloudfront_distribution", json!({ "origin": [{ "header": [{ "value": KEY }] }] })),
        ("aws_secretsmanager_random_password", json!({ "id": KEY, "random_password": KEY })),
    ] {
        assert_shown(&with_data_source(plan([queue(KEY)]), kind, &values), &[]);
    }

    let document = json!({ "Statement": [{ "Sid": "Qz7xK2mV9wLp", "Effect": "Deny" }] }).to_string();
    for (kind, name, value, readable) in [
        ("acme_network", "subnet", "subnet-0a1b2c3d4e5f60718", "subnet-0a1b2c3d4e5f60718"),
        ("aws_ami", "id", "ami-0a1b2c3d4e5f60718", "ami-0a1b2c3d4e5f60718"),
        ("aws_availability_zones", "zone_ids", "euw1-az1", "euw1-az1"),
        ("aws_route53_zone", "zone_id", "Z0712345X9QK7LMV2WJT", "Z0712345X9QK7LMV2WJT"),
        ("aws_kms_key", "id", UUID, UUID),
        ("aws_lb", "arn_suffix", "app/web/50dc6c495c0c9188", "50dc6c495c0c9188"),
        ("aws_iam_policy_document", "json", &document, "Qz7xK2mV9wLp"),
    ] {
        assert_shown(&with_data_source(plan([queue(value)]), kind, &json!({ name: value })), &[readable]);
    }
}

#[test]
fn the_predecessor_of_a_value_from_outside_is_hidden_too() {
    let tags = |note| json!({ "tags": { "Note": note, "Team": "payments" } });
    let change = row("aws_sqs_queue.jobs", "update", &tags(OTHER_KEY), &tags(KEY));
    assert_shown(&with_variable(plan([change]), KEY), &["payments"]);
}

#[test]
fn what_the_files_have_is_not_from_outside() {
    let is_shown = |plan: &Value| shown(&Project::with_plan(plan), "").contains(KEY);
    assert!(is_shown(&plan([queue(KEY)])));

    let mut by_default = with_variable(plan([queue(KEY)]), KEY);
    by_default["configuration"] = json!({ "root_module": { "variables": { "passed": { "default": KEY } } } });
    assert!(is_shown(&by_default));
    assert_shown(&with_variable(plan([queue("shop-production")]), "shop-production"), &["shop-production"]);
}

#[test]
fn a_tracked_file_and_the_commit_make_a_variable_readable() {
    let project = Project::new();
    let root = project.write("tracked.tfvars", format!("passed = \"{KEY}\"\n")).parent().unwrap().to_owned();
    let git = |arguments: &str| {
        let identity = ["-c", "user.name=alice", "-c", "user.email=alice@example.com"];
        let output = Command::new("git").args(identity).args(arguments.split(' ')).current_dir(&root).output().unwrap();
        assert!(output.status.success(), "{output:?}");
        String::from_utf8(output.stdout).unwrap().trim().to_owned()
    };
    for command in ["init -q", "add tracked.tfvars", "commit -qm first"] {
        git(command);
    }
    // A pipeline writes its secrets into files too.
    project.write("terraform.tfvars", format!("passed = \"{OTHER_KEY}\"\n"));
    project.write("tracked.tfvars", format!("passed = \"{OTHER_KEY}\"\n"));

    let commit = git("rev-parse HEAD");
    for (value, is_shown) in
        [(KEY, true), (OTHER_KEY, false), (&commit, true), (&format!("v2-{}", &commit[..12]), true)]
    {
        project.write("plan.json", with_variable(plan([queue(value)]), value).to_string());
        let review =
            Command::new(env!("CARGO_BIN_EXE_plangate-review")).arg("plan.json").current_dir(&root).output().unwrap();
        assert_eq!(String::from_utf8(review.stdout).unwrap().contains(value), is_shown, "{value}");
    }
}

#[test]
fn a_uuid_in_a_setting_is_shown_only_if_the_files_have_it() {
    let plan = plan([function(&json!({}), &json!({ "TEMPLATE": UUID }))]);
    assert!(!shown(&Project::with_plan(&plan), "").contains(UUID));

    let project = Project::new();
    project.write("main.tf", format!("resource \"aws_lambda_function\" \"notify\" {{\n environment {{\n variables = {{ TEMPLATE = \"{UUID}\" }}\n }}\n}}\n"));
    project.write("plan.json", plan.to_string());
    assert!(shown(&project, "").contains(UUID));
}

#[test]
fn releases_and_public_values_stay_readable() {
    let containers = json!([{ "name": "web", "image": format!("ghcr.io/acme/web:{KEY}"), "environment": [{ "name": "VERSION", "value": KEY }] }]);
    for (kind, attributes) in [
        ("aws_ecs_task_definition", json!({ "container_definitions": containers.to_string() })),
        ("aws_lambda_function", json!({ "source_code_hash": KEY })),
        ("aws_lambda_function", json!({ "s3_object_version": KEY })),
        ("helm_release", json!({ "values": [format!("image:\n  tag: \"{KEY}\"\n")] })),
        ("helm_release", json!({ "set": [{ "name": "web.image.tag", "value": KEY }] })),
    ] {
        let text =
            shown(&Project::with_plan(&with_variable(plan([create(&format!("{kind}.a"), &attributes)]), KEY)), "");
        assert!(text.contains(KEY) && !text.contains("(not shown "), "{text}");
    }

    let project = Project::with_plan(&plan([function(&json!({}), &json!({ "POOL": KEY, "MAPS": OTHER_KEY }))]));
    project.write("policy.json", json!({ "schema": "plangate.policy.v1", "public_values": [KEY] }).to_string());
    let text = shown(&project, "--policy policy.json");
    assert!(text.contains(KEY) && !text.contains(OTHER_KEY), "{text}");
}

#[test]
fn custom_rules_judge_a_hidden_text_and_cannot_quote_it() {
    let project = Project::with_plan(&plan([function(&json!({}), &json!({ "MAPS": KEY }))]));
    let value = "value := input.resource_changes[0].change.after.environment[0].variables.MAPS";
    for (rule, code) in [("deny", 3), ("warn", 0)] {
        project.write(
            "own.rego",
            format!(
                "package main\n{value}\n{rule} contains sprintf(\"marker %s\", [value]) if startswith(value, \"Qx7\")"
            ),
        );
        assert_eq!(project.review("plan.json --policy own.rego --fail-on low").code, code);
        let text = shown(&project, "--policy own.rego");
        assert!(text.contains("marker") && !text.contains(KEY), "{text}");
    }
}

#[test]
fn hiding_changes_no_finding() {
    for principal in ["*", "arn:aws:iam::444455556666:root"] {
        let statement = json!({ "Sid": KEY, "Effect": "Allow", "Action": "s3:*", "Principal": { "AWS": principal }, "Resource": "arn:aws:s3:::logs/*" });
        let policy = json!({ "Statement": [statement] }).to_string();
        let plan = plan([create("aws_s3_bucket_policy.logs", &json!({ "bucket": "logs", "policy": policy }))]);
        let findings = |plan: &Value| {
            let review = Project::with_plan(plan).json("plan.json")["plans"][0].take();
            let findings = review["findings"]
                .as_array()
                .unwrap()
                .iter()
                .map(|one| [one["severity"].clone(), one["reasons"].clone()]);
            (Vec::from_iter(findings), review["unreviewable"].clone())
        };
        for passed in [KEY, &policy] {
            let hidden = with_variable(plan.clone(), passed);
            assert_shown(&hidden, &[]);
            assert_eq!(findings(&hidden), findings(&plan));
        }
    }
}

#[test]
fn drift_has_the_placeholders_of_its_planned_change() {
    let mut plan = plan([function(&json!({ "HOTFIX": KEY, "MAPS": OTHER_KEY }), &json!({ "MAPS": OTHER_KEY }))]);
    plan["resource_drift"] =
        json!([function(&json!({ "MAPS": OTHER_KEY }), &json!({ "HOTFIX": KEY, "MAPS": OTHER_KEY }))]);
    assert_shown(&plan, &["HOTFIX"]);

    let projection = Project::with_plan(&plan).json("plan.json")["plans"][0]["projection"].take();
    let outline = |section: &str, side: &str| {
        projection[section][0]["attributes"]["environment[0].variables.HOTFIX (outline)"][side].clone()
    };
    assert!(outline("drift", "after").is_object());
    assert_eq!(outline("drift", "after"), outline("resources", "before"));
}

/// Without the files, all that passes through a local value may be computed from the sensitive output.
fn guessed(secret: &str, tag: &str) -> String {
    let database = create("aws_db_instance.shop", &json!({ "identifier": "shop", "username": secret }));
    let mut plan =
        plan([database, create("aws_vpc.main", &json!({ "cidr_block": "10.20.0.0/16", "tags": { "Team": tag } }))]);
    let local = json!({ "references": ["local.all"] });
    plan["configuration"] = json!({ "root_module": { "resources": [
        { "address": "aws_db_instance.shop", "expressions": { "identifier": { "constant_value": "shop" } } },
        { "address": "aws_vpc.main", "expressions": { "cidr_block": local, "tags": local } },
    ] } });
    plan["output_changes"] = json!({ "username": { "actions": ["create"], "after": secret, "after_sensitive": true } });

    let projection = Project::with_plan(&plan).json("-")["plans"][0]["projection"].to_string();
    assert!(projection.contains("10.20.0.0/16") && !projection.contains(secret), "{projection}");
    projection
}

#[test]
fn a_guess_hides_only_what_can_be_made_of_the_secret() {
    for (secret, tag, is_shown) in [
        ("shop_owner", "shop", true),
        ("shop_owner", "payments", true),
        ("shop_owner", "SHOP_OWNER", false),
        ("shop_owner", "op_own", false),
        ("shop_owner", OTHER_KEY, false),
        (KEY, "payments", true),
        (KEY, "team-2lmz", false),
    ] {
        assert_eq!(guessed(secret, tag).contains(&format!("\"Team\":\"{tag}\"")), is_shown, "{secret} {tag}");
    }
}

#[test]
fn a_finding_names_no_hidden_attribute_that_has_not_decided_it() {
    let trust = json!({ "Statement": [{ "Effect": "Allow", "Action": "sts:AssumeRole", "Principal": { "Service": "ec2.amazonaws.com" } }] });
    let mut role = create(
        "aws_iam_role.web",
        &json!({ "name": "web", "assume_role_policy": trust.to_string(), "tags": { "Team": KEY } }),
    );
    role["change"]["after_sensitive"] = json!({ "tags": true });
    let findings = Project::with_plan(&plan([role])).json("plan.json")["plans"][0]["findings"].take();
    assert!(findings.as_array().unwrap().len() == 1 && !findings.to_string().contains("`tags`"), "{findings}");
}

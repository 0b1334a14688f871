//! Values that are unknown until apply are predicted, shown and judged. tests/real/test_expected_values.py compares them with an apply.

use plangate_plan::document::PredictionLimit;
use serde_json::{Value, json};

use crate::project::{FORMATS, Project, SECRET, create, plan, row};

pub(crate) const GATE: &str = "- --configuration . --fail-on high";
const USER: &str = "aws_s3_bucket_policy.new";
pub(crate) const ROLE: &str = r#"{ AWS = "arn:aws:iam::111122223333:role/reports" }"#;
const FILES: &str = r#"
    resource "aws_s3_bucket" "new" { bucket = "exports" }
    resource "aws_kms_key" "new" {}
    resource "aws_iam_role" "new" { name = "app" }
    resource "aws_sqs_queue" "old" {}
    resource "random_id" "new" {}
    variable "token" { sensitive = true }
    variable "team" {}
"#;

pub(crate) fn unknown(mut row: Value, names: &[&str]) -> Value {
    row["change"]["after_unknown"] = Value::from_iter(names.iter().map(|name| (*name, true)));
    row
}

/// A plan in which `attribute` of `user` is `expression`. `more` is further configuration.
pub(crate) fn planned(
    user: Value,
    attribute: &str,
    expression: &str,
    more: &str,
    edit: impl FnOnce(&mut Value),
) -> Project {
    let queue = json!({ "name": "jobs", "arn": "arn:aws:sqs:eu-west-1:111122223333:jobs", "note": "harbor-note" });
    let (kind, name) = user["address"].as_str().unwrap().split_once('.').unwrap();
    let files = format!("{FILES}{more}\nresource {kind} {name} {{\n {attribute} = {expression}\n}}\n");
    let block = |address: &str, expressions: Value| {
        let (kind, name) = address.split_once('.').unwrap();
        json!({ "address": address, "mode": "managed", "type": kind, "name": name, "expressions": expressions })
    };
    let others = ["aws_s3_bucket.new", "aws_kms_key.new", "aws_iam_role.new", "random_id.new"];
    let mut blocks = Vec::from_iter(others.map(|address| block(address, json!({}))));
    blocks.push(block(user["address"].as_str().unwrap(), json!({ attribute: {} })));

    let mut plan = plan([
        unknown(create("aws_s3_bucket.new", &json!({ "bucket": "exports" })), &["arn", "id"]),
        unknown(create("aws_kms_key.new", &json!({ "region": "eu-west-1" })), &["arn", "id", "key_id"]),
        unknown(create("aws_iam_role.new", &json!({ "name": "app", "path": "/" })), &["arn", "id"]),
        unknown(create("random_id.new", &json!({ "prefix": null })), &["hex", "dec"]),
        row("aws_sqs_queue.old", "no-op", &queue, &queue),
        unknown(user, &[attribute]),
    ]);
    plan["variables"] = json!({ "token": { "value": SECRET }, "team": { "value": "blue" } });
    plan["configuration"] =
        json!({ "root_module": { "resources": blocks, "variables": { "token": { "sensitive": true } } } });
    edit(&mut plan);

    let project = Project::with_plan(&plan);
    project.write("main.tf", files);
    project
}

pub(crate) fn with_policy(expression: &str, more: &str) -> Project {
    let arguments = format!("{expression}\n bucket = aws_s3_bucket.new.bucket");
    planned(create(USER, &json!({ "bucket": "exports" })), "policy", &arguments, more, |_| {})
}

pub(crate) fn allowing(principal: &str, resource: &str) -> String {
    format!(
        r#"jsonencode({{ Statement = [{{ Effect = "Allow", Action = "s3:GetObject", Principal = {principal}, Resource = "{resource}" }}] }})"#
    )
}

fn objects(principal: &str) -> String {
    allowing(principal, "${aws_s3_bucket.new.arn}/daily/*")
}

/// The worst severity, whether the plan is unreviewable, and the exit code.
pub(crate) fn result(project: &Project) -> (String, bool, i32) {
    let review = project.json(GATE)["plans"][0].take();
    assert_eq!(review["verdict"], "needs-review");
    let worst = review["findings"][0]["severity"].as_str().unwrap_or_default().to_owned();
    (worst, review["unreviewable"] == true, project.review(GATE).code)
}

pub(crate) fn expected(project: &Project) -> String {
    project.json(GATE)["plans"][0]["expected"][0]["value"].as_str().unwrap_or_default().to_owned()
}

#[test]
fn a_private_policy_passes_and_its_public_twin_is_critical() {
    for (principal, severity, code) in [
        (ROLE, "medium", 0),
        ("{ AWS = aws_iam_role.new.arn }", "medium", 0),
        (r#"{ AWS = "444455556666" }"#, "high", 3),
        (r#""*""#, "critical", 3),
    ] {
        let project = with_policy(&objects(principal), "");
        assert_eq!(result(&project), (severity.to_owned(), false, code), "{principal}");
        assert!(expected(&project).contains("arn:aws:s3:::exports/daily/*"));
        for format in ["", "--markdown", "--html -"] {
            let shown = project.review(&format!("{GATE} {format}")).out;
            assert!(shown.contains("exports/daily/*") && shown.contains("expected"), "{format}");
        }
    }
}

#[test]
fn a_prediction_changes_neither_the_redacted_plan_nor_a_record() {
    let [predicted, opaque] =
        [objects(ROLE), "timestamp()".to_owned()].map(|policy| with_policy(&format!("trimspace({policy})"), ""));
    let [predicted, opaque] = [predicted, opaque].map(|project| project.json(GATE)["plans"][0].take());
    assert!(predicted["expected"].is_array() && opaque["expected"].is_null());
    assert_eq!((&predicted["projection"], &predicted["records"]), (&opaque["projection"], &opaque["records"]));
}

#[test]
fn a_custom_rule_gets_no_prediction() {
    let project = with_policy(&format!("trimspace({})", objects(ROLE)), "");
    for (text, code) in [("daily", 0), ("exports", 3)] {
        project.write(
            "rule.rego",
            format!("package main\ndeny contains \"seen\" if contains(json.marshal(input), \"{text}\")\n"),
        );
        let review = project.json(&format!("{GATE} --policy rule.rego"));
        let is_seen = review["plans"][0]["records"]
            .as_array()
            .unwrap()
            .iter()
            .any(|one| one["reason"].as_str().unwrap().contains("rule"));
        assert_eq!(is_seen, code == 3, "{text}");
    }
}

#[test]
fn an_own_role_is_no_other_account_although_the_plan_does_not_name_the_account() {
    let without_account = |plan: &mut Value| drop(plan["resource_changes"].as_array_mut().unwrap().remove(4));
    let project =
        planned(create(USER, &json!({})), "policy", &objects("{ AWS = aws_iam_role.new.arn }"), "", without_account);
    assert!(expected(&project).contains("arn:aws:iam::⟨account⟩:role/app"));
    assert_eq!(result(&project), ("medium".to_owned(), false, 0));
}

#[test]
fn a_role_of_a_provider_in_another_account_is_another_account() {
    let with_alias = |role: Value| {
        planned(create(USER, &json!({})), "policy", &objects("{ AWS = aws_iam_role.new.arn }"), "", |plan| {
            let provider = |expressions| json!({ "name": "aws", "full_name": "registry.opentofu.org/hashicorp/aws", "expressions": expressions });
            plan["configuration"]["provider_config"] = json!({ "aws": provider(json!({})), "aws.other": provider(json!({ "assume_role": [{ "role_arn": role }] })) });
            for (position, block) in
                plan["configuration"]["root_module"]["resources"].as_array_mut().unwrap().iter_mut().enumerate()
            {
                block["provider_config_key"] = json!(if position == 2 { "aws.other" } else { "aws" });
            }
        })
    };
    let known = with_alias(json!({ "constant_value": "arn:aws:iam::444455556666:role/deploy" }));
    assert_eq!(result(&known), ("high".to_owned(), false, 3));
    assert!(result(&with_alias(json!({}))).1);
}

#[test]
fn a_hole_that_could_decide_the_result_leaves_the_policy_unreviewable() {
    let key = "${aws_kms_key.new.arn}";
    assert!(expected(&with_policy(&allowing(ROLE, key), "")).contains(":111122223333:key/⟨aws_kms_key.new.key_id⟩"));

    let statement = |effect: &str, rest: &str| {
        format!(r#"{{ Effect = "{effect}", Action = "kms:Decrypt", Principal = "*", {rest} }}"#)
    };
    let public = statement("Allow", &format!(r#"Resource = "{key}""#));
    let denied = |pattern: &str| {
        format!("{public}, {}", statement("Deny", &format!(r#"Resource = "arn:aws:kms:*:*:key/{pattern}""#)))
    };
    for statements in [
        denied("*kms_key*"),
        denied("????????????????????????"),
        denied("⟨aws_kms_key.new.key_id⟩"),
        statement(
            "Allow",
            r#"Resource = "*", Condition = { IpAddress = { "aws:SourceIp" = "${random_id.new.hex}::/0" } }"#,
        ),
        statement(
            "Allow",
            r#"Resource = "*", Condition = { StringEquals = { "aws:PrincipalAccount" = "44445555666${random_id.new.dec}" } }"#,
        ),
        format!(
            "{public}, {}",
            statement("Allow", r#"Resource = "*", Condition = { IpAddress = { "aws:SourceIp" = random_id.new.hex } }"#)
        ),
        statement("Allow", r#"Resource = replace(aws_kms_key.new.arn, "/key.*/", "*")"#),
    ] {
        let project = with_policy(&format!("jsonencode({{ Statement = [{statements}] }})"), "");
        assert_eq!(
            (expected(&project).as_str(), result(&project).1, result(&project).2),
            ("", true, 3),
            "{statements}"
        );
    }
}

#[test]
fn a_hole_among_address_ranges_hides_no_open_port() {
    let rule = create(
        "aws_security_group_rule.new",
        &json!({ "type": "ingress", "protocol": "tcp", "from_port": 22, "to_port": 22 }),
    );
    let ranges =
        |first: &str| result(&planned(rule.clone(), "cidr_blocks", &format!(r#"[{first}, "0.0.0.0/0"]"#), "", |_| {}));
    assert_eq!(ranges(r#"aws_s3_bucket.new.id == "" ? "" : "10.0.0.0/8""#), ("critical".to_owned(), false, 3));
    for first in ["random_id.new.hex", r#""${random_id.new.hex}/32""#, r#""sg-${random_id.new.hex}""#] {
        assert_eq!((ranges(first).1, ranges(first).2), (true, 3), "{first}");
    }
}

#[test]
fn what_derives_from_a_secret_is_graded_and_never_shown() {
    let withhold =
        json!({ "schema": "plangate.policy.v1", "withhold": [{ "types": ["aws_sqs_queue"], "paths": ["note"] }] });
    for (source, derived) in [
        ("var.token", SECRET),
        ("upper(var.token)", "WALNUT7"),
        (r#"var.token == "guess" ? "chose-this" : "chose-that""#, "chose-th"),
        (r#"upper(sensitive("maple-syrup"))"#, "MAPLE"),
        ("upper(local.indirect)", "WALNUT7"),
        ("upper(aws_sqs_queue.old.note)", "HARBOR"),
    ] {
        for (principal, severity, code) in [(ROLE, "medium", 0), (r#""*""#, "critical", 3)] {
            let policy = allowing(principal, &format!("${{aws_s3_bucket.new.arn}}/${{{source}}}"));
            let project =
                with_policy(&format!("trimspace({policy})"), "locals {\n indirect = nonsensitive(var.token)\n}");
            project.write("policy", withhold.to_string());
            for format in FORMATS {
                let printed = project.review(&format!("{GATE} --policy policy {format}"));
                assert!(!printed.out.contains(derived) && !printed.err.contains(derived), "{source} {format}");
                assert_eq!(printed.code, code, "{source} {principal}");
            }
            assert_eq!(project.json(&format!("{GATE} --policy policy"))["findings"][0]["severity"], severity);
        }
    }
}

#[test]
fn a_credential_in_a_prediction_is_redacted_as_a_known_one_is() {
    let containers = format!(
        r#"jsonencode([{{ name = "web", environment = [{{ name = "DB_PASSWORD", value = "{}" }}, {{ name = "B", value = aws_s3_bucket.new.arn }}] }}])"#,
        "Tr0ub4dor-and-3xq"
    );
    let user = create("aws_ecs_task_definition.new", &json!({ "family": "web" }));
    let project = planned(user, "container_definitions", &containers, "", |_| {});
    for format in FORMATS {
        assert!(!project.review(&format!("{GATE} {format}")).out.contains("Tr0ub4dor"), "{format}");
    }
    assert!(!result(&project).1);
}

#[test]
fn a_template_is_predicted_unless_the_apply_can_rewrite_it() {
    let template =
        r#"{"Statement": [{"Effect": "Allow", "Action": "s3:GetObject", "Principal": "*", "Resource": "${arn}"}]}"#;
    let call = r#"templatefile("${path.module}/policy.tftpl", { arn = aws_s3_bucket.new.arn })"#;
    for (written, is_predicted) in
        [("other.txt", true), ("./policy.tftpl", false), ("/tmp/link", false), ("new/../policy.tftpl", false)]
    {
        let writer = create("local_file.a", &json!({ "filename": written }));
        let project = planned(create(USER, &json!({})), "policy", call, "resource local_file a {}", |plan| {
            plan["resource_changes"].as_array_mut().unwrap().push(writer);
        });
        project.write("policy.tftpl", template);
        assert_eq!((!expected(&project).is_empty(), result(&project).1), (is_predicted, !is_predicted), "{written}");
    }
}

#[test]
fn a_deferred_document_belongs_to_its_policy() {
    let document = |identifier: &str| {
        let more = format!(
            "data aws_iam_policy_document read {{\n dynamic statement {{\n for_each = toset([\"daily\", \"monthly\"])\n content {{\n \
             actions = [\"s3:GetObject\"]\n resources = [\"${{aws_s3_bucket.new.arn}}/${{statement.key}}/*\"]\n \
             principals {{\n type = \"AWS\"\n identifiers = [{identifier}]\n}}\n}}\n}}\n}}"
        );
        let read = unknown(row("data.aws_iam_policy_document.read", "read", &Value::Null, &json!({})), &["json"]);
        planned(create(USER, &json!({})), "policy", "data.aws_iam_policy_document.read.json", &more, |plan| {
            plan["resource_changes"].as_array_mut().unwrap().push(read);
        })
    };

    let private = document("aws_iam_role.new.arn");
    assert_eq!(result(&private), ("medium".to_owned(), false, 0));
    assert!(expected(&private).contains("exports/monthly/*"));
    assert!(!private.json(GATE)["plans"][0]["unchecked"].to_string().contains("policy_document"));
    assert_eq!(result(&document(r#""*""#)), ("critical".to_owned(), false, 3));
}

fn updated(before: &Value, expression: &str, edit: impl FnOnce(&mut Value)) -> Project {
    let user = row(
        "aws_iam_role_policy.new",
        "update",
        &json!({ "role": "web", "policy": before.to_string() }),
        &json!({ "role": "web" }),
    );
    planned(user, "policy", expression, "", edit)
}

#[test]
fn a_policy_that_stays_is_not_checked_and_one_that_loses_access_is_high() {
    let statement = |action: &str, resource: &str| json!({ "Effect": "Allow", "Action": action, "Resource": resource });
    let read = statement("s3:GetObject", "arn:aws:s3:::exports/*");
    let after = r#"jsonencode({ Statement = [{ Effect = "Allow", Action = "s3:GetObject", Resource = "${aws_s3_bucket.new.arn}/*" }] })"#;

    let same = updated(&json!({ "Statement": [read] }), after, |_| {});
    assert_eq!(result(&same), (String::new(), false, 0));
    assert!(same.json(GATE)["plans"][0]["unchecked"].to_string().contains("aws_iam_role_policy.new"));
    assert_eq!(same.review("- --configuration . --fail-on unchecked").code, 3);

    let send = statement("sqs:SendMessage", "arn:aws:sqs:eu-west-1:111122223333:jobs");
    assert_eq!(result(&updated(&json!({ "Statement": [read, send] }), after, |_| {})), ("high".to_owned(), false, 3));
}

#[test]
fn a_policy_that_follows_a_new_revision_loses_nothing() {
    let old = "arn:aws:ecs:eu-west-1:111122223333:task-definition/job:7";
    let before = json!({ "Statement": [{ "Effect": "Allow", "Action": "ecs:RunTask", "Resource": old }] });
    let after = r#"jsonencode({ Statement = [{ Effect = "Allow", Action = "ecs:RunTask", Resource = aws_ecs_task_definition.job.arn }] })"#;
    let values = json!({ "family": "job", "region": "eu-west-1" });
    let mut revision =
        unknown(row("aws_ecs_task_definition.job", "delete", &values, &values), &["arn", "arn_without_revision"]);
    revision["change"]["actions"] = json!(["delete", "create"]);
    revision["change"]["before"]["arn"] = json!(old);

    let user = row(
        "aws_iam_role_policy.new",
        "update",
        &json!({ "role": "web", "policy": before.to_string() }),
        &json!({ "role": "web" }),
    );
    let project = planned(user, "policy", after, "resource aws_ecs_task_definition job {}", |plan| {
        plan["resource_changes"].as_array_mut().unwrap().push(revision);
    });
    assert!(expected(&project).contains("task-definition/job:⟨"));
    assert_eq!(result(&project).2, 0);
}

#[test]
fn too_much_work_leaves_a_value_unknown() {
    let doubled = String::from_iter((1..60).map(|level| format!(" l{level} = [local.l{0}, local.l{0}]\n", level - 1)));
    let locals = format!("locals {{\n l0 = aws_s3_bucket.new.arn\n{doubled}}}");
    for (level, is_predicted) in [(2, true), (59, false)] {
        let policy = format!(
            r#"jsonencode({{ Statement = [{{ Effect = "Deny", Action = "s3:*", Resource = flatten(local.l{level}) }}] }})"#
        );
        let project = with_policy(&policy, &locals);
        assert_eq!(!expected(&project).is_empty(), is_predicted);
        assert_eq!(project.review(GATE).out.contains(PredictionLimit::Nesting.name()), !is_predicted);
    }
}

/// Forty resources with a document of 8 KB, and then a small policy.
fn after_large_documents(kind: &str, attribute: &str) -> Project {
    let paths =
        Vec::from_iter((0..200).map(|number| format!(r#""${{aws_s3_bucket.new.arn}}/reports/number-{number}/*""#)));
    let document =
        format!(r#"{{ Statement = [{{ Effect = "Deny", Action = "s3:*", Resource = [{}] }}] }}"#, paths.join(","));
    let more = format!("resource {kind} large {{\n count = 40\n {attribute} = jsonencode({document})\n}}");
    let small = allowing(ROLE, &format!("${{aws_s3_bucket.new.arn}}/{}", "daily/".repeat(1500)));

    planned(create(USER, &json!({})), "policy", &small, &more, |plan| {
        let large = (0..40).map(|index| unknown(create(&format!("{kind}.large[{index}]"), &json!({})), &[attribute]));
        drop(plan["resource_changes"].as_array_mut().unwrap().splice(..0, large));
    })
}

#[test]
fn documents_that_no_check_reads_take_no_room_and_a_full_room_is_named() {
    let dashboards = after_large_documents("aws_cloudwatch_dashboard", "dashboard_body");
    assert_eq!(result(&dashboards), ("medium".to_owned(), false, 0));
    assert!(!dashboards.review(GATE).out.contains("limits.md"));

    let policies = after_large_documents("aws_iam_policy", "policy");
    assert!(result(&policies).1);
    for format in ["", "--markdown", "--html -"] {
        assert!(
            policies.review(&format!("{GATE} {format}")).out.contains("because of the limit on the size of a plan"),
            "{format}"
        );
    }
}

#[test]
fn the_id_of_an_unreviewable_change_covers_all_that_its_value_reaches() {
    let policy = r#"regex(".*", templatefile("${path.module}/a.tftpl", { a = local.first, b = aws_kms_key.new.arn }))"#;
    let project = |second: &str, template: &str, team: &str, other: &str| {
        let locals = format!("locals {{\n first = [local.second, var.team]\n second = {second}\n other = {other}\n}}");
        let project = planned(create(USER, &json!({})), "policy", policy, &locals, |plan| {
            plan["variables"]["team"]["value"] = json!(team)
        });
        project.write("a.tftpl", template);
        project
    };
    let id =
        |project: &Project| project.json(GATE)["plans"][0]["unreviewable_changes"][0]["id"].as_str().map(str::to_owned);

    let first = project("1", "${b}", "blue", "1");
    let accepted = format!("{GATE} --accept {}:read", id(&first).unwrap());
    assert_eq!((first.review(GATE).code, first.review(&accepted).code), (3, 0));
    assert_eq!(first.json(&accepted)["plans"][0]["unreviewable_changes"][0]["accepted"]["reason"], "read");
    assert_eq!(first.review(&accepted.replace("high", "unchecked")).code, 3);
    assert_eq!(project("1", "${b}", "blue", "2").review(&accepted).code, 0);

    for changed in
        [project("2", "${b}", "blue", "1"), project("1", "${b}*", "blue", "1"), project("1", "${b}", "red", "1")]
    {
        assert!(id(&changed).is_some());
        assert_eq!(changed.review(&accepted).code, 3);
    }
    for second in
        ["var.token", "timestamp()", "terraform.workspace", "file(var.team)", &format!("\"{SECRET}\""), "1 + 1"]
    {
        assert_eq!(id(&project(second, "${b}", "blue", "1")), None, "{second}");
    }
}

//! What the account says about the objects that a change names, takes the names of, or deletes.

use std::collections::{BTreeMap, BTreeSet};

use plangate_plan::document::{Answer, Lookup, LookupQuestion};
use plangate_policy_checks::references::{lookups, unanswered};

use super::*;

const ACCOUNT: &str = "111122223333";
const CODES: [&str; 3] = ["reference-broken", "apply-may-fail", "same-object"];
const KEY: &str = "30e1df5a-0000-4000-8000-000000000001";
const SUBNET: &str = "subnet-0a1b";

/// What the account answers, by name. It has nothing else.
type Account = Vec<(&'static str, Answer)>;

fn exists(facts: &[(&str, &str)]) -> Answer {
    Answer::Exists(
        facts.iter().map(|(name, value)| ((*name).to_owned(), BTreeSet::from([(*value).to_owned()]))).collect(),
    )
}

fn asked(plan: &Value) -> Vec<Lookup> {
    let (text, redactions) = (plan.to_string(), policy(json!({})).withhold().unwrap());
    let document = PlanDocument::parse_untrusted(text.as_bytes()).unwrap();
    lookups(&document, &RedactedPlan::from_plan(&document, &redactions), &redactions, Some(ACCOUNT))
}

fn names(rows: &[Value]) -> Vec<String> {
    asked(&plan(rows)).into_iter().map(|lookup| lookup.object.name).collect()
}

fn answered(rows: &[Value], account: &Account) -> Value {
    let mut plan = plan(rows);
    let answer = |lookup: Lookup| {
        let known = account.iter().find(|(name, _)| *name == lookup.object.name);
        (lookup.key, known.map_or(Answer::Missing, |(_, answer)| answer.clone()))
    };
    plan["plangate_lookups"] = json!(BTreeMap::from_iter(asked(&plan).into_iter().map(answer)));
    plan
}

/// Checks the severity of each case's finding, and returns the wording.
fn check_answers(cases: Vec<(&str, Vec<Value>, Account, Option<Severity>)>) -> String {
    let mut wording = String::new();
    for (name, rows, account, expected) in cases {
        let (_, findings) = judge_by(&answered(&rows, &account), json!({}));
        let found = findings.iter().find(|one| one.reasons.iter().any(|reason| CODES.contains(&reason.as_str())));
        assert_eq!(found.map(|one| one.severity), expected, "{name}: {findings:?}");
        wording.extend(found.map(|one| format!("{name}: {}\n", one.to_line())));
    }
    wording
}

fn filter(group: &str) -> Value {
    create("aws_cloudwatch_log_metric_filter.errors", json!({ "name": "errors", "log_group_name": group }))
}

fn log_group(name: &str) -> Value {
    create("aws_cloudwatch_log_group.own", json!({ "name": name }))
}

#[test]
fn only_a_definite_answer_about_a_needed_object_is_a_finding() {
    let secrets = json!([{ "name": "web", "secrets": [{ "name": "URL", "valueFrom": "/web/url" }] }]);
    let task = create("aws_ecs_task_definition.web", json!({ "container_definitions": secrets.to_string() }));
    let cluster = create("aws_rds_cluster.a", json!({ "engine": "aurora-postgresql", "engine_version": "16.1" }));
    let volume = create("aws_ebs_volume.a", json!({ "encrypted": true, "kms_key_id": KEY }));
    let machine = create("aws_instance.a", json!({ "ami": "ami-0a1b", "instance_type": "t3.small" }));
    let processors = |image| {
        vec![("ami-0a1b", exists(&[("architecture", image)])), ("t3.small", exists(&[("architecture", "x86_64")]))]
    };
    let logging = create("aws_lambda_function.a", json!({ "logging_config": [{ "log_group": "made-by-lambda" }] }));
    let statement = json!({ "Effect": "Allow", "Action": "sqs:GetQueueUrl", "Resource": format!("arn:aws:sqs:eu-west-1:{ACCOUNT}:later") });
    let mention = create("aws_iam_policy.a", json!({ "policy": json!({ "Statement": [statement] }).to_string() }));

    insta::assert_snapshot!(check_answers(vec![
        ("missing", vec![filter("admin-logs")], vec![], HIGH),
        ("exists", vec![filter("admin-logs")], vec![("admin-logs", exists(&[]))], None),
        ("no answer", vec![filter("admin-logs")], vec![("admin-logs", Answer::NotChecked)], None),
        ("created by the plan", vec![filter("admin-logs"), log_group("admin-logs")], vec![], None),
        ("needed to run", vec![task.clone()], vec![], MEDIUM),
        ("there to run", vec![task], vec![("/web/url", exists(&[]))], None),
        ("not offered", vec![cluster.clone()], vec![], HIGH),
        ("offered", vec![cluster], vec![("16.1", exists(&[]))], None),
        ("disabled", vec![volume.clone()], vec![(KEY, exists(&[("state", "Disabled")]))], HIGH),
        ("enabled", vec![volume], vec![(KEY, exists(&[("state", "Enabled")]))], None),
        ("other processor", vec![machine.clone()], processors("arm64"), HIGH),
        ("same processor", vec![machine], processors("x86_64"), None),
        ("created by its service", vec![logging], vec![], None),
        ("mentioned", vec![mention], vec![], None),
    ]));
}

#[test]
fn an_object_in_another_region_needs_no_answer() {
    let alarm = |region: &str| {
        let topic = format!("arn:aws:sns:{region}:{ACCOUNT}:pager");
        vec![create("aws_cloudwatch_metric_alarm.a", json!({ "region": "eu-west-1", "alarm_actions": [topic] }))]
    };
    let cases = vec![("elsewhere", alarm("us-east-1"), MEDIUM), ("here", alarm("eu-west-1"), None)];
    insta::assert_snapshot!(check(&["reference-broken"], cases));
}

#[test]
fn a_name_is_taken_unless_the_plan_frees_or_imports_it() {
    let taken = || vec![("app", exists(&[]))];
    let freed = delete("aws_cloudwatch_log_group.old", json!({ "name": "app" }));
    let mut imported = keep("aws_cloudwatch_log_group.own", json!({ "name": "app" }));
    imported["change"]["importing"] = json!({ "id": "app" });
    let replaced =
        resource("aws_iam_role.a", &["delete", "create"], json!({ "name": "app" }), json!({ "name": "app" }));

    insta::assert_snapshot!(check_answers(vec![
        ("taken", vec![log_group("app")], taken(), HIGH),
        ("may be taken over", vec![create("aws_sns_topic.a", json!({ "name": "app" }))], taken(), HIGH),
        ("free", vec![log_group("app")], vec![], None),
    ]));
    for rows in [vec![freed, log_group("app")], vec![imported], vec![replaced]] {
        assert_eq!(names(&rows), [""; 0], "{rows:?}");
    }
}

#[test]
fn a_deletion_fails_only_for_users_that_the_plan_leaves() {
    let subnet = delete("aws_subnet.a", json!({ "id": SUBNET }));
    let machine = delete("aws_instance.a", json!({ "id": "i-0a1b", "subnet_id": SUBNET }));
    insta::assert_snapshot!(check_answers(vec![
        ("in use", vec![subnet.clone()], vec![(SUBNET, Answer::InUse)], HIGH),
        ("unused", vec![subnet.clone()], vec![(SUBNET, exists(&[]))], None),
    ]));

    let questions = Vec::from_iter(asked(&plan(&[subnet.clone(), machine])).into_iter().map(|one| one.question));
    assert_eq!(questions, [LookupQuestion::Users { changed: vec!["i-0a1b".to_owned()] }]);
    // No response tells which interfaces belong to a function.
    let function = delete("aws_lambda_function.a", json!({ "vpc_config": [{ "subnet_ids": [SUBNET] }] }));
    assert_eq!(names(&[subnet, function]), [""; 0]);
}

#[test]
fn only_changed_and_readable_references_in_the_providers_account_are_asked() {
    let mut redacted = filter("walnut7-kettle");
    redacted["change"]["after_sensitive"] = json!({ "log_group_name": true });
    let address = "aws_cloudwatch_log_metric_filter.errors";
    let unchanged = edit(address, &json!({ "log_group_name": "old", "pattern": "a" }), &json!({ "pattern": "b" }));
    let attached = |account: &str| {
        let arn = format!("arn:aws:iam::{account}:policy/reader");
        create("aws_iam_role_policy_attachment.a", json!({ "policy_arn": arn }))
    };

    assert_eq!(names(&[filter("admin-logs")]), ["admin-logs"]);
    assert_eq!(names(&[attached(ACCOUNT)]), ["reader"]);
    for row in [redacted, unchanged, attached("444455556666")] {
        assert_eq!(names(std::slice::from_ref(&row)), [""; 0], "{row}");
    }
}

#[test]
fn a_lookup_without_an_answer_changes_no_verdict() {
    let rows = [log_group("app")];
    let silent = answered(&rows, &vec![("app", Answer::NotChecked)]);
    assert_eq!(unanswered(&PlanDocument::parse_untrusted(silent.to_string().as_bytes()).unwrap()), 1);
    assert_eq!(judge_by(&silent, json!({})).0.findings(), judge_by(&plan(&rows), json!({})).0.findings());
}

#[test]
fn an_object_of_the_same_name_in_another_region_is_another_one_unless_it_can_be_a_replica() {
    let in_region = |mut row: Value, region: &str| {
        row["change"]["after"]["region"] = region.into();
        row
    };
    let user = in_region(filter("app"), "eu-west-1");
    let existing = |region: &str| keep("aws_cloudwatch_log_group.own", json!({ "name": "app", "region": region }));
    assert_eq!(names(&[user.clone(), existing("us-east-1")]), ["app"]);
    assert_eq!(names(&[user, existing("eu-west-1")]), [""; 0]);

    let secret = keep("aws_secretsmanager_secret.a", json!({ "name": "app", "region": "us-east-1" }));
    let version = create("aws_secretsmanager_secret_version.a", json!({ "secret_id": "app", "region": "eu-west-1" }));
    assert_eq!(names(std::slice::from_ref(&version)), ["app"]);
    assert_eq!(names(&[version, secret]), [""; 0]);
}

#[test]
fn a_new_redacted_name_can_be_a_needed_one_but_frees_none() {
    let mut redacted = create("aws_cloudwatch_log_group.hidden", json!({ "name": "walnut7-kettle" }));
    redacted["change"]["after_sensitive"] = json!({ "name": true });
    check_answers(vec![
        ("may be created", vec![filter("app"), redacted.clone()], vec![], None),
        ("taken", vec![log_group("app"), redacted], vec![("app", exists(&[]))], HIGH),
    ]);
}

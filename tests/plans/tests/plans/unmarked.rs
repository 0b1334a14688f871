//! Secrets that no mark reveals, ordinary words that a mark does not hide, and what people are told about hidden changes.

#[path = "../../../../shared/core/redacted-plan/tests/redacted_plan/unmarked/plans.rs"]
mod plans;

use std::io::Write;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use flate2::Compression;
use flate2::write::GzEncoder;
use plangate_base::types::RedactionRule;
use plangate_overview::{Overview, TextStyle};
use plangate_plan::document::PlanDocument;
use plangate_plan::state::State;
use plangate_policy::Policy;
use plangate_policy_checks::{GuardContext, PolicyChecks};
use plangate_redacted_plan::{RedactedPlan, RedactedPlanView, redact_state};
use plangate_secrets::{
    Explainer, HiddenPlaces, RedactionPolicy, RedactionReason, SecretCause, SecretInputs, SecretSearch, SensitiveText,
    find_secrets,
};
use serde_json::{Value, json};

use plans::*;

fn gzip(text: impl AsRef<[u8]>) -> String {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::fast());
    encoder.write_all(text.as_ref()).unwrap();
    STANDARD.encode(encoder.finish().unwrap())
}

fn script_plan(before: &str, after: &str, others: &[Value]) -> Value {
    let script = row("aws_launch_template", json!({"user_data": gzip(before)}), json!({"user_data": gzip(after)}));
    plan(&[others, &[script]].concat())
}

fn overview(plan: &Value) -> Overview {
    Overview::of(&RedactedPlanView::parse(bytes(plan).as_bytes()).unwrap())
}

/// Checks the text for people, without its alignment. What is `absent` is not in the bytes either.
#[track_caller]
fn reads(plan: &Value, present: &[&str], absent: &[&str]) {
    let text = overview(plan).text(&TextStyle::default()).split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(present.iter().all(|part| text.contains(part)), "{text}");
    let bytes = bytes(plan);
    assert!(!absent.iter().any(|part| text.contains(part) || bytes.contains(part)), "{bytes}");
}

fn findings(plan: &Value, policy: &Policy) -> Vec<String> {
    parsed(plan, |document| {
        let projection = RedactedPlan::from_plan(document, &policy.withhold().unwrap());
        let context = GuardContext { is_run: true, ..GuardContext::default() };
        PolicyChecks::evaluate(Ok(document), Some(&projection), policy, &context)
            .findings()
            .iter()
            .map(ToString::to_string)
            .collect()
    })
}

fn search_state(state: &[u8], known: &[SensitiveText]) -> SecretSearch {
    find_secrets(
        &RedactionPolicy::default(),
        SecretInputs { state: Some(&mut State::parse(state)), known, ..SecretInputs::default() },
    )
    .search
}

fn state(serial: u64, kind: &str, attributes: &Value, outputs: &Value) -> Vec<u8> {
    let resource = json!({"mode": "managed", "name": "a", "type": kind}).to_string().replace('}', "");
    format!(r#"{{"serial":{serial},"lineage":"l","outputs":{outputs},"resources":[{resource},"instances":[{{"attributes":{attributes}}}]}}]}}"#)
        .into_bytes()
}

#[test]
fn user_data_is_a_difference_of_lines_without_those_that_have_secrets() {
    let [old, new] = ["agent", "agent git"].map(|names| format!("#!/bin/sh\nyum install {names}\njoin {SECRET}\n"));
    let lines = ["- yum install agent +", "+ yum install agent git"];
    reads(&script_plan(&old, &new, &[]), &[lines[0], lines[1], "(decoded)", SECRET], &[]);
    let with_secret = script_plan(&old, &new, &[source(SECRET)]);
    reads(&with_secret, &lines, &[SECRET, "H4sI"]);
    assert_eq!(overview(&with_secret).unreadable_changes(), None);
    // The encoding is marked elsewhere, so nothing tells which of its lines is the secret.
    reads(&script_plan(&old, &new, &[source(gzip(&new))]), &["(sensitive value, changes)"], &["yum", "H4sI"]);
    let rotated = script_plan(&old, &old.replace(SECRET, "green-door"), &[source("green-door")]);
    reads(&rotated, &["yum install agent", "+ (new sensitive value)"], &[SECRET, "green-door"]);
    let recoded = row("aws_instance", json!({"user_data": gzip(&old)}), json!({"user_data": STANDARD.encode(&old)}));
    reads(&plan(std::slice::from_ref(&recoded)), &["(the same text, encoded differently)"], &[]);
    reads(&plan(&[recoded, source(SECRET)]), &["(sensitive value, changes)"], &[SECRET]);
}

#[test]
fn all_lines_of_a_wrapped_stream_with_a_secret_are_hidden() {
    let filler: String = (0..200).map(|number| format!("{} ", number * 7919)).collect();
    let stream = gzip(format!("{SECRET} {filler}"));
    let lines: Vec<_> = stream.as_bytes().chunks(60).map(|line| std::str::from_utf8(line).unwrap()).collect();
    let file = format!("write_files:\n- content: |\n    {}\n  path: /etc/app\n", lines.join("\n    "));
    reads(&plan(&[source(SECRET), row("app", Value::Null, json!({"config": file}))]), &["path: /etc/app"], &lines);
}

#[test]
fn a_compression_bomb_is_hidden_without_being_inflated() {
    let bomb = gzip(STANDARD.decode(gzip(vec![0; 8 << 20])).unwrap().repeat(128));
    let plan = plan(&[row("aws_instance", Value::Null, json!({"user_data": bomb, "ami": "plain"}))]);
    reads(&plan, &["user_data = (sensitive value)", "plain"], &["H4sI"]);
}

#[test]
fn all_spellings_of_a_random_secret_are_hidden_in_plans_and_logs() {
    let random = json!({"hex": "c6d8ee9d66a3bdf2", "b64_std": "xtjunWajvfI=", "id": "xtjunWajvfI", "dec": "14328464575312215538", "byte_length": 8});
    let spellings = ["c6d8ee9d66a3bdf2", "xtjunWajvfI", "14328464575312215538"];
    let destroyed = row("random_id", random.clone(), Value::Null);
    for secret in ["c6d8ee9d66a3bdf2", "xtjunWajvfI=", "key-C6D8EE9D66A3BDF2", "c6d8ee9d66"] {
        reads(&plan(&[source(secret), destroyed.clone()]), &["byte_length = 8"], &spellings);
    }
    reads(&plan(&[source(SECRET), destroyed.clone()]), &spellings, &[]);
    let bucket = row("aws_s3_bucket", Value::Null, json!({"bucket": "shop-c6d8ee9d66a3bdf2"}));
    reads(&plan(&[source(json!(["shop-c6d8ee9d66a3bdf2"])), bucket, destroyed]), &spellings, &[]);

    let known = [SensitiveText { text: spellings[0].to_owned(), is_word: false }];
    let state = state(1, "random_id", &random, &json!({}));
    let line = "random_id.a: Refreshing state... [id=xtjunWajvfI]";
    assert!(search_state(&state, &known).is_in(line));
    assert!(!search_state(&state, &[]).is_in(line));
}

#[test]
fn a_place_that_was_hidden_at_the_last_apply_keeps_its_former_value_hidden() {
    let script = format!("#!/bin/sh\necho ready\njoin {SECRET}\n");
    let applied = json!({"user_data": gzip(&script), "url": "https://a.example/purple%2Dwindow", "size": "large"});
    let state = |serial, attributes: &Value| state(serial, "app", attributes, &json!({}));
    let places = after_apply(&plan(&[source(SECRET)]), &state(1, &applied)).places;
    let stored = serde_json::to_string(&places).unwrap();
    assert!(stored.contains("user_data") && !stored.contains("purple"), "{stored}");

    // The next plan has neither the variable nor a mark.
    let next = |places: Option<&HiddenPlaces>, serial, before: &Value| {
        let mut plan =
            plan(&[row("app", before.clone(), json!({"user_data": gzip("#!/bin/sh\nfetch\n"), "size": "small"}))]);
        plan["plangate_former"] = json!(HiddenPlaces::recall(places, &State::parse(&state(serial, before))));
        plan
    };
    reads(
        &next(Some(&places), 1, &applied),
        &["- echo ready", "+ fetch", "\"large\" -> \"small\""],
        &["purple", "H4sI"],
    );
    reads(&next(Some(&HiddenPlaces::default()), 0, &applied), &[SECRET], &[]);
    // Somebody has moved the secret without plangate, or an older release has applied.
    let moved = json!({"user_data": gzip(format!("set -e\n{script}")), "size": "large"});
    for plan in [next(Some(&places), 2, &moved), next(None, 1, &moved)] {
        reads(&plan, &["+ fetch"], &[SECRET, "H4sI"]);
    }
    // It stays hidden for as long as the state has it, unless the policy declares it public.
    let kept = next(Some(&places), 1, &applied);
    assert_eq!(after_apply(&kept, &state(1, &applied)).places, places);
    let public = RedactionPolicy::default().with_public(&[SECRET.to_owned()]);
    assert!(!parsed(&kept, |document| SecretSearch::from_plan(document, &public)).is_in(&script));
}

#[test]
fn only_the_secret_of_an_encoded_text_is_remembered_and_not_its_other_lines() {
    let encoded = gzip(format!("Content-Type: text/x-shellscript\n\njoin {SECRET}\n"));
    let state = state(1, "app", &json!({"user_data": encoded}), &json!({"copy": {"value": encoded, "type": "string"}}));
    let former =
        HiddenPlaces::recall(Some(&after_apply(&plan(&[source(SECRET)]), &state).places), &State::parse(&state));
    assert_eq!(Vec::from_iter(former.secrets), [SECRET]);
}

#[test]
fn a_document_of_no_runner_hides_the_lost_lines_of_a_script_that_may_have_had_a_key() {
    let offline = |before: &str, others: &[Value]| json!({"format_version": "1.2", "resource_changes": script_plan(before, &format!("start\n{SECRET}\n"), others)["resource_changes"]});
    reads(&offline("install postgresql\njoin made-up-agent-0b7d41e2\n", &[]), &["- install postgresql"], &["0b7d41e2"]);
    reads(&offline(&format!("join green-door\n{SECRET}\n"), &[source(SECRET)]), &["+ start"], &["green-door"]);
}

#[test]
fn credentials_without_a_mark_are_hidden_and_new_ones_are_findings() {
    let token = format!("ghp_{}", "MadeUp0000aaaaBBBBccccDDDDeeee111122");
    let environment = |password: &str| {
        json!({"environment": [{"variables": {
            "CLONE": token, "DB_PASSWORD": password, "DB_SECRET": "orders-db", "API_TOKEN": "/shop/token", "LOG_LEVEL": "info"}}]})
    };
    let secret = row("aws_secretsmanager_secret", json!({"name": "orders-db"}), json!({"name": "orders-db"}));
    let created = plan(&[
        row("app", Value::Null, environment(SECRET)),
        row("job", Value::Null, json!({"run": format!("-p{SECRET}")})),
        secret.clone(),
    ]);
    reads(&created, &["orders-db", "/shop/token", "info"], &[&token, SECRET]);
    let finding = |name: &str| format!("credential-in-plain-text app.a environment[0].variables.{name}");
    let found = |plan: &Value| findings(plan, &Policy::default());
    assert_eq!(found(&created), [finding("CLONE"), finding("DB_PASSWORD")]);

    let changed = row("app", environment("green-door"), environment(SECRET));
    reads(&plan(std::slice::from_ref(&changed)), &[], &[&token, SECRET, "green-door"]);
    assert_eq!(found(&plan(&[changed.clone(), secret.clone()])), [finding("DB_PASSWORD")]);
    assert_eq!(found(&plan(&[changed, secret, source(SECRET)])), [""; 0], "it comes from a sensitive value");
}

#[test]
fn a_name_alone_withholds_no_output() {
    let values = json!({"api_token": SECRET, "url": "mysql://app:green-door@db/app"});
    let each = |entry: &dyn Fn(&Value) -> Value| -> Value {
        values.as_object().unwrap().iter().map(|(name, value)| (name.clone(), entry(value))).collect()
    };
    let mut plan = plan(&[]);
    plan["output_changes"] = each(&|value| json!({"actions": ["create"], "after": value}));
    reads(&plan, &[], &[SECRET, "green-door"]);
    let expected = ["credential-in-plain-text output.api_token", "credential-in-plain-text output.url"];
    assert_eq!(findings(&plan, &Policy::default()), expected);
    let state = state(1, "app", &json!({}), &each(&|value| json!({"value": value, "type": "string"})));
    let (outputs, _) = redact_state(&State::parse(&state), &after_apply(&plan, &state).secrets).unwrap();
    assert_eq!(Vec::from_iter(outputs.values.keys()), ["api_token"]);
    assert_eq!(Vec::from_iter(outputs.withheld.keys()), ["url"]);
}

fn trust(subject: &str) -> Value {
    let condition = json!({"StringEquals": {"sts:ExternalId": "public-id", "aws:ResourceTag/Team": subject}});
    json!({"assume_role_policy": json!({"Statement": [{"Effect": "Allow", "Action": "sts:AssumeRole", "Condition": condition}]}).to_string()})
}

#[test]
fn a_marked_container_makes_no_secret_of_the_words_of_iam() {
    let condition = |key: &str, value: &str| json!({"test": "StringEquals", "variable": key, "values": [value]});
    let container = |value: &str| {
        source(
            json!([{"effect": "Allow", "actions": ["sts:AssumeRole"], "condition": [condition("sts:ExternalId", value), condition("aws:ResourceTag/Team", value)]}]),
        )
    };
    let role = row("aws_iam_role", trust("repo:acme/shop:*"), trust("repo:*"));
    reads(&plan(&[container(SECRET), role.clone()]), &["\"repo:acme/shop:*\" -> \"repo:*\""], &[SECRET]);
    // As the value of a condition, on its own, in a secret of the workspace, or withheld.
    reads(&plan(&[container("sts:AssumeRole"), role.clone()]), &[], &["sts:AssumeRole"]);
    reads(&plan(&[container(SECRET), source("sts:ExternalId"), role.clone()]), &[], &["sts:ExternalId"]);
    let mut of_workspace = plan(std::slice::from_ref(&role));
    of_workspace["plangate_plan"]["copies"] = json!([json!(["StringEquals"]).to_string()]);
    reads(&of_workspace, &[], &["StringEquals"]);
    let withheld =
        RedactionPolicy::from_rules(&[RedactionRule { types: vec!["source".into()], paths: vec!["value".into()] }])
            .unwrap();
    assert!(
        parsed(&plan(&[container(SECRET)]), |document| SecretSearch::from_plan(document, &withheld))
            .is_in("StringEquals")
    );
}

#[test]
fn a_marked_document_makes_no_secret_of_the_name_of_a_resource() {
    let document =
        source(json!([{"name": "BUCKET", "value": "shop-uploads"}, {"name": "ORIGIN", "value": SECRET}]).to_string());
    let values = json!({"bucket": "shop-uploads", "arn": "arn:aws:s3:::shop-uploads", "comment": SECRET});
    let bucket = row("aws_s3_bucket", values.clone(), Value::Null);
    reads(
        &plan(&[document.clone(), bucket.clone()]),
        &["bucket = \"shop-uploads\"", "arn:aws:s3:::shop-uploads"],
        &[SECRET],
    );
    for rows in [
        vec![document.clone(), bucket, source("shop-uploads")],
        vec![document.clone(), row("other_bucket", values.clone(), Value::Null)],
        vec![document, marked_row("aws_s3_bucket", values, Value::Null, json!({"bucket": true}))],
    ] {
        reads(&plan(&rows), &[], &["shop-uploads"]);
    }
}

#[test]
fn people_are_told_which_changes_they_cannot_read_and_the_author_why() {
    let unchanged = marked_row(
        "db",
        json!({"password": SECRET, "size": 1}),
        json!({"password": SECRET, "size": 2}),
        json!({"password": true}),
    );
    assert_eq!(overview(&plan(std::slice::from_ref(&unchanged))).unreadable_changes(), None);
    let task = marked_row(
        "aws_ecs_task_definition",
        json!({"containers": "image 1"}),
        json!({"containers": "image 2"}),
        json!({"containers": true}),
    );
    let plan = plan(&[unchanged, task, row("aws_iam_role", trust("repo:*"), trust(SECRET))]);
    let overview = overview(&plan);
    let (role, task) = ("aws_iam_role.a (assume_role_policy)", "aws_ecs_task_definition.a (containers)");
    assert_eq!(overview.unreadable_changes().unwrap(), format!("2 changes are redacted: {role}, {task}"));
    assert_eq!(
        overview.unreadable_access().unwrap().to_string(),
        format!("an access change is redacted and cannot be reviewed: {role}")
    );
    parsed(&plan, |document| {
        let redactions = RedactionPolicy::default();
        let projection = RedactedPlan::from_plan(document, &redactions);
        let explainer = Explainer {
            plan: document,
            policy: &redactions,
            search: &projection.secrets(),
            addresses: projection.addresses(),
        };
        let copy = RedactionReason { cause: SecretCause::Marked, source: Some("db.a.password".to_owned()) };
        assert_eq!(explainer.explain(Some("aws_iam_role.a"), "assume_role_policy"), Some(copy));
        assert_eq!(
            explainer.explain(Some("aws_ecs_task_definition.a"), "containers"),
            Some(RedactionReason { cause: SecretCause::Marked, source: None })
        );
    });
}

#[test]
fn a_stored_policy_with_a_useless_pattern_gives_a_finding() {
    let stored =
        br#"{"schema":"plangate.policy.v1","protect":[{"on":["delete"],"types":["aws_db_instance aws_sqs_queue"]}]}"#;
    let deletion = plan(&[row("aws_sqs_queue", json!({"name": "orders"}), Value::Null)]);
    let found = findings(&deletion, &Policy::parse_untrusted(stored).unwrap());
    assert_eq!(found, ["policy-pattern-useless protect[0].types[0]"]);
}

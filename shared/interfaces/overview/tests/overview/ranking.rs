//! What comes first, what looks grave, and what is folded.

use plangate_findings::FindingRecord;
use plangate_overview::{Content, Effect, Group, Overview, RunContext, RunSummary, Tense, TextStyle};
use plangate_plan::document::PlanDocument;
use plangate_policy::Policy;
use plangate_policy_checks::{GuardContext, PolicyChecks};
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_redacted_plan::{RedactedPlan, RedactedPlanView};
use plangate_secrets::RedactionPolicy;
use plangate_test_inputs::files::real_plans;
use serde_json::{Value, json};

const REPLACE: [&str; 2] = ["delete", "create"];

/// A change of `KIND.x`. `more` has further fields of the change, such as masks.
fn row(kind: &str, actions: &[&str], before: Value, after: Value, more: Value) -> Value {
    let mut change = json!({"actions": actions, "before": before, "after": after});
    change.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    let mut row = json!({"address": format!("{kind}.x"), "type": kind, "change": change});
    if more.get("replace_paths").is_some() {
        row["action_reason"] = "replace_because_cannot_update".into();
    }
    row
}

fn document(rows: &[Value]) -> String {
    json!({"format_version": "1.2", "resource_changes": rows}).to_string()
}

fn overview_with(rows: &[Value], findings: &[FindingRecord]) -> Overview {
    let text = document(rows);
    let projection =
        RedactedPlan::from_plan(&PlanDocument::parse_untrusted(text.as_bytes()).unwrap(), &RedactionPolicy::default());
    Overview::with_findings(&RedactedPlanView::parse(projection.bytes()).unwrap(), findings)
}

fn group(row: Value) -> Group {
    overview_with(&[row], &[]).groups.remove(0)
}

fn paths(group: &Group) -> Vec<&str> {
    group.lines.iter().map(|line| line.path.as_str()).collect()
}

/// The facts of a waiting run with the default policy, up to its account: `label: text`.
fn first_screen(rows: &[Value]) -> Vec<String> {
    let (text, policy) = (document(rows), Policy::default());
    let document = PlanDocument::parse_untrusted(text.as_bytes()).unwrap();
    let projection = RedactedPlan::from_plan(&document, &RedactionPolicy::default());
    let outcome = PolicyChecks::evaluate(Ok(&document), Some(&projection), &policy, &GuardContext::default());
    let examples = include_str!("../../../../../docs/schemas/examples/run.v1.json");
    let mut run = serde_json::from_str::<Vec<Run>>(examples).unwrap().remove(0);
    run.status = Status::AwaitingApproval;
    run.guardrails = Some(outcome.record(policy.digest(), None));
    let view = RedactedPlanView::parse(projection.bytes()).unwrap();
    let facts =
        RunSummary::new(&run, Some(&view), RunContext { limits: Some(policy.limits()), ..RunContext::default() }).facts;
    let facts = facts.iter().filter(|fact| fact.is_finding() || fact.label == "instances");
    facts.map(|fact| format!("{}: {}", fact.label, fact.text)).collect()
}

#[test]
fn a_danger_comes_first_a_possibility_is_no_finding_and_a_limit_is_calm() {
    let ssh =
        json!({"type": "ingress", "from_port": 22, "to_port": 22, "protocol": "tcp", "cidr_blocks": ["0.0.0.0/0"]});
    let mut rows = vec![
        row("aws_sqs_queue", &["update"], json!({"policy": ""}), json!({}), json!({"after_unknown": {"policy": true}})),
        row("aws_security_group_rule", &["create"], Value::Null, ssh, json!({})),
    ];
    rows.extend((0..10).map(|n| row(&format!("null_{n}"), &["create"], Value::Null, json!({}), json!({}))));
    let screen = first_screen(&rows);
    let labels: Vec<&str> = screen.iter().map(|line| line.split_once(':').unwrap().0).collect();
    assert_eq!(labels, ["CRITICAL", "LOW"], "{screen:#?}");
    assert!(
        screen[0].contains("Port 22") && screen[1].ends_with("(12) is over the policy's threshold of 10"),
        "{screen:#?}"
    );
    assert!(screen.iter().all(|line| !line.contains("policy: ")), "{screen:#?}");
}

fn task_definition(family: &str, image: &str) -> Value {
    let side = |family: &str, image: &str, mode: Value| {
        let containers = json!([{"name": "api", "image": image}]).to_string();
        json!({"arn": "arn:1", "container_definitions": containers, "family": family, "ipc_mode": mode})
    };
    let more = json!({"after_unknown": {"arn": true}, "replace_paths": [["container_definitions"]]});
    let (before, after) = (side("api", "registry.example/team/api:7", json!("")), side(family, image, Value::Null));
    row("aws_ecs_task_definition", &REPLACE, before, after, more)
}

#[test]
fn a_new_revision_is_calm() {
    let release = [task_definition("api", "registry.example/team/api:8")];
    assert_eq!(first_screen(&release), ["LOW: A new revision of task definition `api` requires manual approval",]);
    let overview = overview_with(&release, &[]);
    assert_eq!(overview.tally(Tense::Planned), "1 to add, 1 to destroy");
    assert_eq!(paths(&overview.groups[0]), ["container_definitions[0].name", "container_definitions[0].image"]);
    assert!(!overview.text(&TextStyle::default()).contains("destroyed"));

    assert_eq!(
        first_screen(&[task_definition("other", "registry.example/team/api:8")]),
        ["MEDIUM: Task definition `api` is destroyed before its replacement exists"]
    );
}

#[test]
fn a_replacement_begins_with_its_cause_and_ends_with_its_side_effects() {
    let before = json!({"arn": "1", "block": [{"key": ""}], "gone": "a", "map": {"key": ""}, "size": 1, "unset": "", "zone": "a"});
    let after = json!({"block": [{"key": null}], "gone": "", "map": {}, "size": 2, "unset": null, "zone": "b"});
    let with = |more: Value| group(row("x", &REPLACE, before.clone(), after.clone(), more));
    let unknown = json!({"arn": true});
    let named = with(json!({"after_unknown": unknown, "replace_paths": [["zone"]]}));
    assert_eq!(paths(&named), ["zone", "gone", "size", "map.key"]);
    assert_eq!(paths(&with(json!({"after_unknown": unknown}))), ["gone", "size", "zone", "map.key"]);
    let by_unset = with(json!({"after_unknown": unknown, "replace_paths": [["unset"]]}));
    assert_eq!((paths(&by_unset)[0], by_unset.lines[0].remark.as_deref()), ("unset", Some("causes the replacement")));
}

#[test]
fn a_creation_or_deletion_omits_empty_values_and_folds_computed_ones() {
    let values = json!({"blocks": [{}], "list": [], "map": {}, "off": false, "secret": "", "text": "", "word": "[] ", "zero": 0});
    let masks = json!({"after_unknown": {"arn": true, "policy": true}, "after_sensitive": {"secret": true}});
    let mut with_secret = values.clone();
    with_secret["secret"] = "a-secret-value".into();
    let created = group(row("aws_sqs_queue", &["create"], Value::Null, with_secret, masks));
    assert_eq!(paths(&created), ["blocks", "map", "off", "policy", "secret", "word", "zero"]);
    assert_eq!(created.folded.text().unwrap(), "known after apply: arn");

    let destroyed = group(row("x", &["delete"], values.clone(), Value::Null, json!({})));
    assert_eq!(paths(&destroyed), ["blocks", "map", "off", "word", "zero"]);
    assert_eq!((destroyed.folded.text(), destroyed.unchanged), (None, 3));

    let (before, after) = (json!({"a": "x", "b": "", "c": null}), json!({"a": "", "b": "x", "c": []}));
    for actions in [&["update"][..], &REPLACE] {
        let changed = group(row("x", actions, before.clone(), after.clone(), json!({})));
        assert_eq!((paths(&changed), changed.folded.text()), (vec!["a", "b"], None));
    }
    // Otherwise the update would have no line.
    assert_eq!(paths(&group(row("x", &["update"], json!({"c": null}), json!({"c": []}), json!({})))), ["c"]);
}

#[test]
fn a_block_loses_its_empty_fields_and_a_map_or_a_document_does_not() {
    let rule =
        json!({"action": [{"allow": [], "block": [{"response": []}]}], "label": "", "limit": null, "everyone": {}});
    let policy = |statements: Value| json!({"Statement": statements}).to_string();
    let before = json!({"rule": [], "variables": {"A": "1"}, "policy": policy(json!([]))});
    let after = json!({"rule": [rule], "variables": {"A": "1", "B": ""}, "policy": policy(json!([{"NotAction": []}]))});
    let lines = group(row("x", &["update"], before, after, json!({}))).lines;
    let shown = Vec::from_iter(lines.iter().map(|line| (line.path.as_str(), line.content.clone())));
    let value = |text: &str| Content::Value(text.to_owned());
    assert_eq!(
        shown,
        [
            ("policy.Statement[0]", value("{NotAction: []}")),
            ("rule[0]", value("{action: [{block: [{}]}], everyone: {}}")),
            ("variables.B", value("\"\"")),
        ]
    );
}

#[test]
fn an_unknown_value_with_a_finding_keeps_its_line() {
    let rows = [row("x", &["create"], Value::Null, json!({}), json!({"after_unknown": {"days": true, "id": true}}))];
    for (reason, path) in [("any", "days"), ("protected-resource-changed", "days: safeguard-removed")] {
        let finding = FindingRecord { reason: reason.into(), address: Some("x.x".into()), path: Some(path.into()) };
        let group = overview_with(&rows, &[finding]).groups.remove(0);
        assert_eq!((paths(&group), group.folded.text().unwrap().as_str()), (vec!["days"], "known after apply: id"));
    }
}

#[test]
fn every_attribute_of_a_real_creation_or_deletion_has_a_line_unless_it_is_empty_or_named() {
    let mut folded = 0;
    for path in real_plans() {
        let bytes = std::fs::read(&path).unwrap();
        let Ok(document) = PlanDocument::parse_untrusted(&bytes) else { continue };
        let projection = RedactedPlan::from_plan(&document, &RedactionPolicy::default());
        let view = RedactedPlanView::parse(projection.bytes()).unwrap();
        let overview = Overview::of(&view);
        let written: Value = serde_json::from_slice(projection.bytes()).unwrap();
        for (group, member) in overview.resources(Effect::Create).chain(overview.resources(Effect::Destroy)) {
            let resources = written["resources"].as_array().unwrap().iter();
            let [resource] = resources.filter(|one| one["address"] == *member.address).collect::<Vec<_>>()[..] else {
                continue;
            };
            let lines = group.lines.iter().chain(&member.lines).chain(&member.identity);
            let shown: Vec<&String> = lines.map(|line| &line.path).collect();
            for (path, sides) in resource["attributes"].as_object().unwrap() {
                let side = sides.get("after").or(sides.get("before")).unwrap();
                let is_plain = path.chars().all(|c| c.is_ascii_lowercase() || c == '_') && path != "tags_all";
                if !is_plain
                    || side.get("known").is_some_and(|value| value.is_null() || value.is_object())
                    || side.get("sensitive").is_some()
                {
                    continue;
                }
                let is_empty = [json!(""), json!([])].contains(&side["known"]);
                let is_named = match side.get("known") {
                    Some(_) => is_empty,
                    None => group.folded.unknown.contains(path),
                };
                assert_ne!(is_named, shown.contains(&path), "{}: {path}", member.address);
                folded += usize::from(is_named);
            }
        }
    }
    assert!(folded > 0);
}

#[test]
fn many_similar_new_resources_stay_one_group() {
    let queue = |n: usize| {
        let after = json!({"name": format!("queue-{n}"), "redrive": "", "tags": {}});
        let mut row = row("x", &["create"], Value::Null, after, json!({"after_unknown": {"arn": true}}));
        row["address"] = format!("x.x[{n}]").into();
        row
    };
    let groups = overview_with(&Vec::from_iter((0..5_000).map(queue)), &[]).groups;
    assert_eq!((groups.len(), &groups[0].members[7].lines[0].content), (1, &Content::Value("\"queue-7\"".into())));
}

#[test]
fn a_change_that_starts_an_instance_refresh_has_a_note() {
    let note = |refresh: Value, changed: &str, unknown: Value| {
        let before = json!({"instance_refresh": refresh, "launch_template": [{"version": "1"}], "max_size": 2, "tag": [{"value": "1"}]});
        let mut after = before.clone();
        after[changed] = json!([{"version": "2"}]);
        let rows = [row("aws_autoscaling_group", &["update"], before, after, json!({"after_unknown": unknown}))];
        first_screen(&rows).into_iter().find_map(|line| Some(line.strip_prefix("instances: ")?.to_owned()))
    };
    let starts = |verb: &str, cause: &str| {
        Some(format!("The apply {verb} replacing the instances of aws_autoscaling_group.x, because of {cause}"))
    };
    let (by_tag, plain) = (json!([{"triggers": ["tag"]}]), json!([{"triggers": null}]));
    assert_eq!(note(by_tag.clone(), "tag", json!({})), starts("starts", "tag"));
    for always in ["launch_template", "launch_configuration", "mixed_instances_policy"] {
        assert_eq!(note(plain.clone(), always, json!({})), starts("starts", always));
    }
    let unknown = json!({"instance_refresh": [{"triggers": true}]});
    assert_eq!(note(plain.clone(), "tag", unknown), starts("may start", "tag"));
    assert_eq!(note(by_tag, "max_size", json!({})), None);
    assert_eq!(note(plain, "tag", json!({})), None);
    assert_eq!(note(json!([]), "launch_template", json!({})), None);
}

#[test]
fn an_unknown_value_that_the_configuration_sets_keeps_its_row_and_names_its_origin() {
    let unknown = json!({"after_unknown": {"arn": true, "event_source_arn": true, "batch_size": true}});
    let rows = [
        row("aws_lambda_event_source_mapping", &["create"], Value::Null, json!({}), unknown),
        row("aws_sqs_queue", &["create"], Value::Null, json!({}), json!({"after_unknown": {"arn": true}})),
    ];
    let expressions =
        json!({"event_source_arn": {"references": ["aws_sqs_queue.x.arn", "aws_sqs_queue.x"]}, "batch_size": {}});
    let block =
        json!({"address": rows[0]["address"], "mode": "managed", "type": rows[0]["type"], "expressions": expressions});
    let text = json!({"format_version": "1.2", "resource_changes": rows, "configuration": {"root_module": {"resources": [block]}}}).to_string();
    let projection =
        RedactedPlan::from_plan(&PlanDocument::parse_untrusted(text.as_bytes()).unwrap(), &RedactionPolicy::default());
    let overview = Overview::with_findings(&RedactedPlanView::parse(projection.bytes()).unwrap(), &[]);
    let lines: Vec<_> =
        overview.groups[0].lines.iter().map(|line| (line.path.as_str(), line.remark.as_deref())).collect();
    assert_eq!(lines, [("batch_size", None), ("event_source_arn", Some("made from aws_sqs_queue.x.arn"))]);
}

//! What needs no gate: bundles, projections, guardrails, and the command line itself.

use plangate_base::digest::Digest;

use crate::gate::{folder, run, write};

const SECRET: &str = "hunter2-hunter2";

/// A plan document in which a provider repeats its sensitive input without a mask.
pub(crate) fn document() -> String {
    serde_json::json!({
        "format_version": "1.2", "terraform_version": "1.11.6",
        "variables": {"password": {"value": SECRET}},
        "resource_changes": [{
            "address": "terraform_data.db", "mode": "managed", "type": "terraform_data", "name": "db",
            "provider_name": "terraform.io/builtin/terraform",
            "change": {
                "actions": ["update"],
                "before": {"id": "i-1", "input": {"password": SECRET, "size": 3}, "output": {"password": SECRET, "size": 3}},
                "after": {"id": "i-1", "input": {"password": SECRET, "size": 4}},
                "after_unknown": {"output": true},
                "before_sensitive": {"input": {"password": true}, "output": {}},
                "after_sensitive": {"input": {"password": true}, "output": {}}
            }
        }]
    })
    .to_string()
}

fn said(arguments: &[&str]) -> crate::gate::Said {
    run(None, arguments, &[])
}

#[test]
fn the_same_folder_gives_the_same_bundle_whatever_the_order_and_the_clock() {
    let (one, other) = (folder(), folder());
    write(one.path(), "a.tf", "locals { a = 1 }\n");
    write(one.path(), "scripts/run.sh", "true\n");
    write(other.path(), "scripts/run.sh", "true\n");
    write(other.path(), "a.tf", "locals { a = 1 }\n");
    write(other.path(), ".terraform/cache", "left out");
    write(other.path(), "terraform.tfstate", "{}");
    let long_ago = std::time::UNIX_EPOCH + std::time::Duration::from_secs(1);
    std::fs::File::open(other.path().join("a.tf")).unwrap().set_modified(long_ago).unwrap();

    let archives = tempfile::tempdir().unwrap();
    let archive = archives.path().join("one.tar.zst");
    let first = said(&["bundle", one.path().to_str().unwrap(), "-o", archive.to_str().unwrap(), "--json"]);
    let second = said(&["bundle", other.path().to_str().unwrap(), "--json"]);
    let bytes = std::fs::read(&archive).unwrap();
    assert_eq!((first.code, second.code), (0, 0), "{first:?} {second:?}");
    assert_eq!(first.json(), second.json());
    assert_eq!(first.json()["entries"], 4);
    assert_eq!(first.json()["digest"], Digest::of(&bytes).to_string());

    let people = said(&["bundle", one.path().to_str().unwrap()]);
    assert_eq!(people.out.lines().next(), first.json()["digest"].as_str());
    assert!(people.out.lines().nth(1).unwrap().starts_with("4 files and directories, "), "{people:?}");
}

#[test]
fn a_folder_that_cannot_be_a_bundle_is_refused_with_what_to_do() {
    let folder = tempfile::tempdir().unwrap();
    let said = said(&["bundle", folder.path().to_str().unwrap(), "--json"]);
    assert_eq!(said.code, 3, "{said:?}");
    assert_eq!(said.json()["error"]["reason"], "bundle-empty");
    assert!(said.err.contains("specify the directory of the root module"), "{said:?}");
}

#[test]
fn a_projection_hides_the_secret_also_where_the_provider_repeats_it() {
    let folder = tempfile::tempdir().unwrap();
    write(folder.path(), "plan.json", &document());
    let file = folder.path().join("plan.json");
    let people = said(&["project", file.to_str().unwrap()]);
    let machine = said(&["project", file.to_str().unwrap(), "--json"]);
    assert_eq!((people.code, machine.code), (0, 0), "{people:?} {machine:?}");
    for text in [&people.out, &people.err, &machine.out, &machine.err] {
        assert!(!text.contains(SECRET), "{text}");
    }
    assert!(people.out.contains("~ terraform_data.db will be"), "{people:?}");
    assert!(people.out.contains("(partly sensitive)"), "{people:?}");
    assert!(
        people.out.contains("\n\n1 change is redacted:") && people.out.contains("1 to change, 0 to destroy"),
        "{people:?}"
    );
    assert_eq!(people.err, format!("projection {}\n", Digest::of(machine.out.as_bytes())));
}

#[test]
fn an_import_is_shown_by_default_and_format_1_refuses_to_omit_it() {
    let folder = tempfile::tempdir().unwrap();
    let project = |change: &str, format: &[&str]| {
        let row = format!(r#"{{"address": "aws_s3_bucket.logs", "type": "aws_s3_bucket", "change": {change}}}"#);
        write(folder.path(), "plan.json", &format!(r#"{{"format_version": "1.2", "resource_changes": [{row}]}}"#));
        said(&[&["project", folder.path().join("plan.json").to_str().unwrap(), "--json"], format].concat())
    };
    let import =
        r#"{"actions": ["no-op"], "before": {"id": "logs"}, "after": {"id": "logs"}, "importing": {"id": "logs"}}"#;

    let whole = project(import, &[]);
    assert!(whole.out.contains(r#""import":{"known":"logs"}"#), "{whole:?}");
    assert_eq!(project(import, &["--format", "2"]).out, whole.out);

    let refused = project(import, &["--format", "1"]);
    assert!(refused.code == 2 && !refused.out.contains("resources"), "{refused:?}");
    let creation = project(r#"{"actions": ["create"], "after": {"id": "logs"}}"#, &["--format", "1"]);
    assert!(creation.code == 0 && creation.out.contains(r#""format":1"#), "{creation:?}");
}

#[test]
fn a_file_that_is_no_plan_is_named_and_not_quoted() {
    let folder = tempfile::tempdir().unwrap();
    write(folder.path(), "state.json", &format!("{{\"password\": \"{SECRET}\""));
    let file = folder.path().join("state.json");
    let said = said(&["project", file.to_str().unwrap()]);
    assert_eq!(said.code, 1);
    assert!(said.err.contains("(plan-unparseable)") && !said.err.contains(SECRET), "{said:?}");
}

#[test]
fn guardrails_answer_with_an_exit_code_and_reasons() {
    let folder = tempfile::tempdir().unwrap();
    write(folder.path(), "plan.json", &document());
    write(folder.path(), "policy.json", r#"{"schema":"plangate.policy.v1"}"#);
    write(
        folder.path(),
        "strict.json",
        r#"{"id":"s","namespace":"n","owner":"o","spec":{"schema":"plangate.policy.v1","max_changes":{"update":0}}}"#,
    );
    write(folder.path(), "typo.json", r#"{"schema":"plangate.policy.v1","max_changs":{}}"#);
    let at = |name: &str| folder.path().join(name).to_str().unwrap().to_owned();
    let judge = |policy: &str| said(&["guard", "--policy", &at(policy), &at("plan.json")]);

    let (fine, strict, typo) = (judge("policy.json"), judge("strict.json"), judge("typo.json"));
    assert_eq!((fine.code, fine.out.as_str()), (0, "Can be auto-approved: no findings\n"), "{fine:?}");
    let expected = "Requires manual approval: 1 finding\n  LOW       The number of updates (1) is over the policy's threshold of 0\n            change-count-exceeded (policy: max_changes.update)\n";
    assert_eq!((strict.code, strict.out.as_str()), (3, expected), "{strict:?}");
    assert_eq!(typo.code, 1, "{typo:?}");
    assert!(typo.err.contains("unknown field `max_changs`"), "{typo:?}");
}

#[test]
fn the_rules_of_a_reviewer_are_tried_without_the_api() {
    let folder = tempfile::tempdir().unwrap();
    write(
        folder.path(),
        "plan.json",
        r#"{"format_version":"1.2","resource_changes":[{"address":"aws_sqs_queue.a","mode":"managed","type":"aws_sqs_queue","name":"a","provider_name":"p","change":{"actions":["update"],"before":{"delay_seconds":1,"tags":{"version":"1"}},"after":{"delay_seconds":2,"tags":{"version":"2"}}}}]}"#,
    );
    let delay = r#"accept contains {"rule": "delay", "address": r.address, "path": "delay_seconds"} if some r in input.projection.resources"#;
    write(folder.path(), "delay.rego", &format!("package main\n{delay}\n"));
    write(folder.path(), "typo.rego", &format!("package main\n{}\n", delay.replace("resources", "resource")));
    write(folder.path(), "deny.rego", "package main\ndeny contains 1\n");
    let default = said(&["reviewer", "rules"]);
    write(folder.path(), "default.rego", &default.out);
    let at = |name: &str| folder.path().join(name).to_str().unwrap().to_owned();
    let tried = |rules: &[&str]| {
        let rules: Vec<String> = rules.iter().flat_map(|name| ["--rules".to_owned(), at(name)]).collect();
        let plan = at("plan.json");
        let arguments: Vec<&str> =
            ["reviewer", "try", &plan].into_iter().chain(rules.iter().map(String::as_str)).collect();
        said(&arguments)
    };
    let expected = "escalate\n  The rules accept only a part of this change: `tags` (1).\n  warning  aws_sqs_queue.a  No rule accepts the change of `delay_seconds`.\n";
    let default = tried(&[]);
    assert_eq!((default.code, default.out.as_str()), (3, expected), "{default:?}");
    let both = tried(&["default.rego", "delay.rego"]);
    let expected = "approve\n  The rules accept everything that changes: `delay` (1), `tags` (1).\n";
    assert_eq!((both.code, both.out.as_str()), (0, expected), "{both:?}");
    let typo = tried(&["typo.rego"]);
    assert!(typo.code == 3 && typo.err.contains("did you mean `resources`?"), "{typo:?}");
    let deny = tried(&["deny.rego"]);
    assert!(deny.code == 3 && deny.err.contains("needs the set `accept`"), "{deny:?}");
}

#[test]
fn a_rule_set_is_tried_with_the_account_that_the_plan_shows() {
    let folder = tempfile::tempdir().unwrap();
    let tried = |expression: &str, options: &[&str]| {
        let alarm = r#""address":"aws_cloudwatch_metric_alarm.a","mode":"managed","type":"aws_cloudwatch_metric_alarm","name":"a""#;
        let change = r#"{"actions":["create"],"after":{"alarm_actions":["arn:aws:sns:eu-west-1:111122223333:chat"]}}"#;
        let configuration = format!(
            r#"{{"root_module":{{"resources":[{{{alarm},"expressions":{{"alarm_actions":{expression}}}}}]}}}}"#
        );
        let plan = format!(
            r#"{{"format_version":"1.2","resource_changes":[{{{alarm},"change":{change}}}],"configuration":{configuration}}}"#
        );
        write(folder.path(), "plan.json", &plan);
        said(&[&["reviewer", "try", folder.path().join("plan.json").to_str().unwrap()], options].concat())
    };
    let own_topic = r#"{"references":["aws_sns_topic.chat.arn","aws_sns_topic.chat"]}"#;
    assert_eq!(tried(own_topic, &[]).code, 3);
    assert_eq!(tried(own_topic, &["--set", "releases", "--set", "everyday"]).code, 0);
    assert_eq!(tried(own_topic, &["--set", "everyday", "--account", "444455556666"]).code, 3);
    let variable = r#"{"references":["var.topics"]}"#;
    let unknown = tried(variable, &["--set", "everyday"]);
    assert!(unknown.code == 3 && unknown.err.contains("--account"), "{unknown:?}");
    assert_eq!(tried(variable, &["--set", "everyday", "--account", "111122223333"]).code, 0);
    let typo = tried(variable, &["--set", "release"]);
    assert!(typo.code == 2 && typo.err.contains("basic, everyday, releases"), "{typo:?}");
}

#[test]
fn a_command_line_that_makes_no_sense_ends_with_2() {
    let closed = plangate_test_support::raw::refusing_address();
    for (arguments, api) in [
        (["runs", "--limit", "0"].as_slice(), Some(closed.as_str())),
        (&["show", "payments"], Some(closed.as_str())),
        (&["reject", "run-06e81t5800e1r70w3gf0y1w3gf"], Some(closed.as_str())),
        (&["runs"], None),
        (&["runs"], Some("http://gate.example")),
    ] {
        let said = run(api, arguments, &[]);
        assert_eq!(said.code, 2, "{arguments:?} {said:?}");
        assert!(said.out.is_empty() && !said.err.is_empty(), "{said:?}");
    }
}

#[test]
fn help_documents_the_exit_codes() {
    let said = said(&["--help"]);
    assert_eq!(said.code, 0);
    for line in ["  4  the run failed", "  8  the run is awaiting approval"] {
        assert!(said.out.contains(line), "{said:?}");
    }
}

#[test]
fn a_new_workspace_id_is_one() {
    let said = said(&["workspace", "new-id"]);
    assert!(said.out.trim_end().parse::<plangate_base::ids::WorkspaceId>().is_ok(), "{said:?}");
}

#[test]
fn the_vectors_hold_and_one_that_does_not_is_told_with_its_reason() {
    let vectors = concat!(env!("CARGO_MANIFEST_DIR"), "/../vectors");
    let all = said(&["conformance", vectors]);
    assert_eq!(all.code, 0, "{all:?}");
    assert!(all.out.lines().any(|line| line.starts_with("holds V01-five-locations  ")), "{all:?}");
    assert!(all.out.ends_with(" cases, 0 broken\n"), "{all:?}");

    let own = folder();
    let case = r#"{"title":"t","shows":["V14"],"expected":{"verdict":"approve"}}"#;
    std::fs::create_dir(own.path().join("mine")).unwrap();
    write(own.path(), "mine/case.json", case);
    write(own.path(), "mine/verdict.json", r#"{"decision":"reject"}"#);
    let broken = said(&["conformance", own.path().to_str().unwrap()]);
    assert_eq!(broken.code, 1, "{broken:?}");
    assert!(broken.out.contains(r#"BROKEN mine  the verdict: expected "approve", got "escalate""#), "{broken:?}");
    assert_eq!(said(&["conformance", own.path().to_str().unwrap(), "--json"]).json()["broken"], 1);
    assert_eq!(said(&["conformance", own.path().join("mine").to_str().unwrap()]).code, 1, "no case stands in it");
}

#[test]
fn the_manifest_of_the_slack_app_names_the_gate_and_asks_to_write() {
    let manifest = |arguments: &[&str], api: Option<&str>| {
        let said = run(api, arguments, &[]);
        assert_eq!(said.code, 0, "{}", said.err);
        serde_json::from_str::<serde_json::Value>(&said.out).unwrap()
    };
    let shown = manifest(&["slack", "manifest", "--api", "https://abc.example/"], None);
    assert_eq!(shown["settings"]["interactivity"]["request_url"], "https://abc.example/slack/interactions");
    assert_eq!(shown["oauth_config"]["scopes"]["bot"], serde_json::json!(["chat:write"]));
    assert_eq!(manifest(&["--json", "slack", "manifest", "--api", "https://abc.example"], None), shown);
    assert_ne!(run(None, &["slack", "manifest"], &[]).code, 0, "without a gate there is no address to give");
}

#[test]
fn the_role_of_a_provider_is_named_and_an_unknown_one_needs_a_person() {
    let folder = folder();
    write(folder.path(), "policy.json", r#"{"schema":"plangate.policy.v1"}"#);
    let [plan, policy] = ["plan.json", "policy.json"].map(|name| folder.path().join(name).display().to_string());
    for (arn, place, code) in [
        (r#""constant_value":"arn:aws:iam::444455556666:role/deploy""#, "444455556666 as role/deploy", 0),
        (r#""references":["var.role"]"#, "an unknown account as an unknown role", 3),
    ] {
        let providers =
            r#"{"aws":{"name":"aws","expressions":{"assume_role":[{"role_arn":{ARN}}]}}}"#.replace("ARN", arn);
        write(
            folder.path(),
            "plan.json",
            &format!(r#"{{"format_version":"1.2","configuration":{{"provider_config":{providers}}}}}"#),
        );
        assert!(run(None, &["project", &plan], &[]).out.contains(place));
        let said = run(None, &["guard", "--policy", &policy, &plan], &[]);
        assert!(said.code == code && said.err.contains(place), "{said:?}");
    }
}

#[test]
fn the_configuration_beside_a_plan_or_in_a_named_folder_proves_its_references() {
    let read = "data.aws_iam_policy_document.d";
    let former = r#"{"Version":"2012-10-17","Statement":{"Effect":"Allow","Action":"s3:GetObject","Resource":"*"}}"#;
    let plan = serde_json::json!({
        "format_version": "1.2",
        "resource_changes": [
            {"address": read, "type": "aws_iam_policy_document", "change": {
                "actions": ["read"], "after": {"statement": [{"actions": ["s3:GetObject"], "resources": ["*"]}]}, "after_unknown": {"json": true}}},
            {"address": "aws_iam_policy.p", "type": "aws_iam_policy", "change": {
                "actions": ["update"], "before": {"policy": former}, "after": {}, "after_unknown": {"policy": true}}},
        ],
        "configuration": {"root_module": {"resources": [{
            "address": "aws_iam_policy.p", "mode": "managed", "type": "aws_iam_policy",
            "expressions": {"policy": {"references": [format!("{read}.json"), read]}}}]}},
    });
    let files = tempfile::tempdir().unwrap();
    for (name, policy) in [("alone", format!("{read}.json")), ("wrapped", format!("lower({read}.json)"))] {
        let main = format!(
            "data \"aws_iam_policy_document\" \"d\" {{}}\nresource \"aws_iam_policy\" \"p\" {{ policy = {policy} }}\n"
        );
        write(files.path(), &format!("{name}/main.tf"), &main);
        write(files.path(), &format!("{name}/plan.json"), &plan.to_string());
    }
    write(files.path(), "plan.json", &plan.to_string());
    write(files.path(), "policy.json", r#"{"schema":"plangate.policy.v1"}"#);
    let path = |name: &str| files.path().join(name).to_str().unwrap().to_owned();
    let guard = |plan: &str, more: &[&str]| {
        let said = said(&[&["guard", "--policy", &path("policy.json"), &path(plan)], more].concat());
        (said.out.starts_with("Can be auto-approved"), said.err.contains("--configuration"))
    };
    assert_eq!(guard("alone/plan.json", &[]), (true, false));
    assert_eq!(guard("wrapped/plan.json", &[]), (false, false));
    assert_eq!(guard("plan.json", &[]), (false, true), "with a hint");
    assert_eq!(guard("plan.json", &["--configuration", &path("alone")]), (true, false));
    assert_eq!(guard("plan.json", &["--configuration", &path("none")]), (false, true), "an error");
}

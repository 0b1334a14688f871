//! Every change is a finding, routine, or not checked.

use serde_json::{Value, json};

use crate::project::{FORMATS, Project, create, open_ssh, plan, row};

fn update(address: &str, name: &str, before: impl Into<Value>, after: impl Into<Value>) -> Value {
    row(address, "update", &json!({ name: before.into() }), &json!({ name: after.into() }))
}

fn tag() -> Value {
    update("aws_s3_bucket.a", "tags", json!({}), json!({ "CostCenter": "4711" }))
}

fn private_repository() -> Value {
    create("github_repository.a", &json!({ "name": "docs", "visibility": "private" }))
}

/// A new instance whose configuration has these `expressions`, and for which the plan does not know `unknown`.
fn instance(unknown: &str, expressions: Option<Value>) -> Value {
    let mut instance = create("aws_instance.a", &json!({ "ami": "ami-1" }));
    instance["change"]["after_unknown"] = json!({ unknown: true });
    let mut plan = plan([instance]);
    if let Some(expressions) = expressions {
        let block = json!({ "address": "aws_instance.a", "mode": "managed", "type": "aws_instance", "expressions": expressions });
        plan["configuration"] = json!({ "root_module": { "resources": [block] } });
    }
    plan
}

#[test]
fn a_new_tag_is_routine() {
    for plan in [plan([tag()]), plan([])] {
        let project = Project::with_plan(&plan);
        let review = project.json("-");

        assert_eq!([&review["verdict"], &review["plans"][0]["verdict"]], ["routine"; 2]);
        assert_eq!(review["plans"][0]["unchecked"], json!([]));
        assert_eq!(project.review("- --fail-on unchecked").code, 0);
    }
}

#[test]
fn what_no_rule_knows_is_not_checked() {
    for (change, path) in [
        (
            update("helm_release.a", "values", json!(["persistence: true"]), json!(["persistence: false"])),
            json!("values"),
        ),
        (
            update("kubernetes_config_map_v1_data.a", "data", json!({ "mapUsers": "" }), json!({ "mapUsers": "- x" })),
            json!("data"),
        ),
        (update("aws_s3_bucket.b", "unheard_of", 1, 2), json!("unheard_of")),
        (create("aws_appconfig_application.a", &json!({ "name": "flags" })), Value::Null),
    ] {
        let project = Project::with_plan(&plan([tag(), change.clone()]));
        let review = project.json("-");

        assert_eq!(review["verdict"], "needs-review");
        assert_eq!(review["plans"][0]["unchecked"], json!([{ "address": change["address"], "path": path }]));
        assert_eq!(["low", "unchecked"].map(|level| project.review(&format!("- --fail-on {level}")).code), [0, 3]);
    }
}

#[test]
fn outputs_moves_and_actions_get_verdicts() {
    let mut moved = update("aws_s3_bucket.b", "unheard_of", 1, 2);
    moved["previous_address"] = "aws_s3_bucket.old".into();
    let mut plan = plan([moved]);
    plan["output_changes"] = json!({ "url": { "actions": ["update"], "before": "a", "after": "b" } });
    plan["action_invocations"] =
        json!([{ "address": "action.aws_lambda_invoke.a", "type": "aws_lambda_invoke", "name": "a" }]);

    let review = Project::with_plan(&plan).json("-");
    let unchecked =
        Vec::from_iter(review["plans"][0]["unchecked"].as_array().unwrap().iter().map(|one| &one["address"]));
    let findings = review["plans"][0]["findings"].as_array().unwrap().iter();
    let found =
        Vec::from_iter(findings.flat_map(|one| one["resources"].as_array().unwrap()).map(|one| &one["address"]));

    assert_eq!(unchecked[..2], ["aws_s3_bucket.b", "output.url"]);
    assert!(found.contains(&&json!("aws_s3_bucket.b")), "the move");
    assert!(unchecked.iter().chain(&found).any(|address| *address == "action.aws_lambda_invoke.a"));
}

#[test]
fn trusting_releases_is_a_choice() {
    let project = Project::with_plan(&plan([update("aws_lambda_function.a", "source_code_hash", "a", "b")]));

    assert_eq!(project.json("-")["verdict"], "needs-review");
    assert_eq!(project.json("- --set releases")["verdict"], "routine");
    assert_eq!(Project::with_plan(&plan([tag()])).json("- --set releases")["verdict"], "needs-review");
}

#[test]
fn if_the_rules_fail_nothing_is_routine() {
    let large = row(
        "aws_s3_bucket.b",
        "update",
        &json!({ "x": "a b ".repeat(600_000) }),
        &json!({ "x": "b a ".repeat(600_000) }),
    );
    let review = Project::with_plan(&plan([tag(), large])).json("-");
    assert_eq!(review["plans"][0]["unchecked"].as_array().unwrap().len(), 2);
}

#[test]
fn the_verdict_of_a_review_is_the_worst_and_never_routine_after_an_error() {
    let project = Project::with_plan(&plan([tag()]));
    project.write("broken.json", "{");
    project.write("ssh.json", plan([open_ssh("aws_security_group.a")]).to_string());
    let forbid = json!([{ "name": "open", "message": "no", "reasons": ["access-widened"] }]);
    project.write("policy.json", json!({ "schema": "plangate.policy.v1", "forbid": forbid }).to_string());

    for (arguments, verdict) in [
        ("plan.json broken.json", "needs-review"),
        ("plan.json --policy broken.json", "needs-review"),
        ("plan.json ssh.json", "needs-review"),
        ("plan.json ssh.json --policy policy.json", "forbidden"),
    ] {
        assert_eq!(project.json(arguments)["verdict"], verdict, "{arguments}");
    }
}

#[test]
fn a_record_without_a_sentence_is_not_checked_and_still_counts() {
    let project = Project::with_plan(&plan([private_repository()]));
    let forbid = json!([{ "name": "access", "message": "no", "reasons": ["access-not-understood", "access-widened"] }]);
    project.write("policy.json", json!({ "schema": "plangate.policy.v1", "forbid": forbid }).to_string());
    let review = &project.json("-")["plans"][0];

    assert_eq!((&review["findings"], &review["unchecked"][0]["address"]), (&json!([]), &json!("github_repository.a")));
    assert_eq!(review["records"][0]["path"], "visibility");
    assert_eq!(["high", "medium"].map(|level| project.review(&format!("- --fail-on {level}")).code), [0, 3]);
    assert_eq!(project.json("- --policy policy.json")["verdict"], "forbidden");
}

#[test]
fn only_what_is_known_to_be_unset_can_be_reviewed() {
    const NAME: &str = "associate_public_ip_address";
    let computed = json!({ NAME: { "references": ["local.is_public"] } });

    for (expressions, is_unreviewable) in [(Some(json!({})), false), (Some(computed), true), (None, true)] {
        let project = Project::with_plan(&instance(NAME, expressions));
        assert_eq!(project.json("-")["plans"][0]["unreviewable"], is_unreviewable);
        assert_eq!(project.review("- --fail-on critical").code, if is_unreviewable { 3 } else { 0 });
        assert_eq!(project.review("- --fail-on critical --allow-unknown").code, 0);
    }
}

#[test]
fn a_dynamic_block_over_an_empty_list_is_unset() {
    for (rules, is_unreviewable) in [("[]", false), ("aws_instance.a.tags", true)] {
        let mut group = create("aws_default_security_group.a", &json!({ "vpc_id": "vpc-1" }));
        group["change"]["after_unknown"] = json!({ "ingress": true });
        let expressions = json!({ "vpc_id": { "constant_value": "vpc-1" } });
        let block = json!({ "address": "aws_default_security_group.a", "mode": "managed", "type": "aws_default_security_group", "name": "a", "expressions": expressions });
        let mut plan = plan([group]);
        plan["configuration"] = json!({ "root_module": { "resources": [block] } });

        let project = Project::with_plan(&plan);
        let dynamic = "dynamic \"ingress\" {\n for_each = local.rules\n content {}\n }";
        project.write("main.tf", format!("locals {{\n rules = {rules}\n}}\nresource \"aws_default_security_group\" \"a\" {{\n vpc_id = \"vpc-1\"\n {dynamic}\n}}\n"));
        assert_eq!(project.json("plan.json --configuration .")["plans"][0]["unreviewable"], is_unreviewable, "{rules}");
    }
}

#[test]
fn every_format_says_why_the_review_fails() {
    for (plan, level, address) in [
        (plan([open_ssh("aws_security_group.a")]), "high", "aws_security_group.a"),
        (plan([private_repository()]), "medium", "github_repository.a"),
        (instance("associate_public_ip_address", None), "critical", "aws_instance.a"),
        (plan([update("a.b", "c", 1, 2)]), "unchecked", "a.b"),
    ] {
        let project = Project::with_plan(&plan);
        for format in FORMATS {
            let printed = project.review(&format!("- --fail-on {level} {format}"));
            let text = printed.out.replace('\\', "");
            let why = text.split_once(&format!("fail-on {level}")).map(|(_, rest)| rest.lines().next().unwrap());
            assert!(printed.code == 3 && why.is_some_and(|why| why.contains(address)), "{format}: {printed:?}");
        }
    }
}

//! tests/real/test_review_plan_files.py has the expressions that the real engines record.

use std::time::{Duration, SystemTime};

use serde_json::{Value, json};

use crate::project::{FORMATS, Project, SECRET, create, plan, row};

const DIGEST: &str = "8f14e45fceea167a5a36dedd4bea2543c9f0f895";
/// It has four letters of `SECRET`, so a guess cannot tell it from a part of that.
const LOCAL: &str = "kettle-room";

const FILES: &str = r#"
data template_file start {}
locals { stage = "kettle-room" }
resource aws_vpc a {
  digest = sha1(data.template_file.start.rendered)
  stage  = local.stage
  fixed  = "a-constant"
}
"#;

pub(crate) fn plan_with(rendered: &str) -> Value {
    plan_of(SECRET, rendered)
}

pub(crate) fn plan_of(secret: &str, rendered: &str) -> Value {
    let mut plan = plan([create("aws_vpc.a", &json!({ "digest": DIGEST, "stage": LOCAL, "fixed": "a-constant" }))]);
    plan["prior_state"] = json!({ "values": { "root_module": { "resources": [{
        "address": "data.template_file.start", "type": "template_file",
        "values": { "template": secret, "rendered": rendered }, "sensitive_values": { "template": true },
    }] } } });
    plan["configuration"] = json!({ "root_module": { "resources": [
        { "address": "data.template_file.start", "mode": "data", "type": "template_file" },
        { "address": "aws_vpc.a", "mode": "managed", "type": "aws_vpc", "expressions": {
            "digest": { "references": ["data.template_file.start.rendered", "data.template_file.start"] },
            "stage": { "references": ["local.stage"] },
            "fixed": { "constant_value": "a-constant" },
        } },
    ] } });
    plan
}

fn shown(project: &Project, arguments: &str) -> Vec<&'static str> {
    let text = FORMATS.map(|format| project.review(&format!("{arguments} {format}")).out).concat();
    [DIGEST, LOCAL, "a-constant", "shows more"].into_iter().filter(|part| text.contains(part)).collect()
}

#[test]
fn the_prior_state_taints_whether_or_not_a_row_repeats_it() {
    let rendered = format!("join {SECRET}");
    for in_row in [rendered.as_str(), "harmless"] {
        let values = json!({ "template": SECRET, "rendered": in_row });
        let mut repeated = row("data.template_file.start", "no-op", &values, &values);
        repeated["change"]["before_sensitive"] = json!({ "template": true });
        repeated["change"]["after_sensitive"] = json!({ "template": true });
        let mut plan = plan_with(&rendered);
        plan["resource_changes"].as_array_mut().unwrap().push(repeated);

        let project = Project::with_plan(&plan);
        project.write("main.tf", FILES);
        assert_eq!(shown(&project, "- --configuration ."), [LOCAL, "a-constant"], "{in_row}");
    }
}

#[test]
fn only_the_matching_configuration_shows_what_cannot_be_followed() {
    let project = Project::with_plan(&plan_with(&format!("join {SECRET}")));
    project.write("own/main.tf", FILES);
    project.write("older/main.tf", FILES.replace("data.template_file.start.rendered", "1"));
    project.write("other/main.tf", "resource aws_vpc b {}");
    project.write("broken/main.tf", FILES);
    project.write("broken/override.tf", "locals {");

    assert_eq!(shown(&project, "plan.json --configuration own"), [LOCAL, "a-constant"]);
    for flags in ["", "--configuration older", "--configuration other", "--configuration broken"] {
        assert_eq!(shown(&project, &format!("plan.json {flags}")), ["a-constant", "shows more"], "{flags}");
    }
}

#[test]
fn files_beside_the_plan_are_trusted_unless_they_are_newer() {
    let project = Project::new();
    let file = project.write("main.tf", FILES);
    project.write("plan.json", plan_with(&format!("join {SECRET}")).to_string());
    assert_eq!(shown(&project, "plan.json"), [LOCAL, "a-constant"]);

    std::fs::File::open(file).unwrap().set_modified(SystemTime::now() + Duration::from_secs(60)).unwrap();
    assert_eq!(shown(&project, "plan.json"), ["a-constant", "shows more"]);
    assert_eq!(shown(&project, "plan.json --configuration ."), [LOCAL, "a-constant"]);
}

#[test]
fn without_an_unmarked_copy_nothing_more_is_redacted() {
    assert_eq!(shown(&Project::with_plan(&plan_with("")), "plan.json"), [DIGEST, LOCAL, "a-constant"]);
}

#[test]
fn without_recorded_references_nothing_can_be_followed() {
    let mut plan = plan_with(SECRET);
    plan["configuration"].take();
    assert_eq!(shown(&Project::with_plan(&plan), "plan.json"), ["a-constant", "shows more"]);
}

#[test]
fn the_configuration_adds_the_blocks_that_plan_json_omits() {
    let mut group = create("aws_security_group.a", &json!({ "name": "a" }));
    group["change"]["after_unknown"] = json!({ "ingress": true });
    let mut plan = plan([group]);
    plan["configuration"] = json!({ "root_module": { "resources": [
        { "address": "aws_security_group.a", "mode": "managed", "type": "aws_security_group", "expressions": {} },
    ] } });
    let project = Project::with_plan(&plan);

    for (files, reason) in [
        ("resource aws_security_group a {}", None),
        ("resource aws_security_group a {\n dynamic ingress {}\n}", Some("access-widened")),
        ("resource aws_security_group a {}\nprovider kubernetes {\n exec {}\n}", Some("program-execution")),
    ] {
        project.write("main.tf", files);
        assert_eq!(project.json("plan.json")["plans"][0]["records"][0]["reason"].as_str(), reason, "{files}");
    }
}

#[test]
fn a_default_tag_that_is_computed_from_a_secret_is_redacted() {
    let mut plan = plan_with(SECRET);
    plan["resource_changes"][0]["change"]["after"] = json!({ "tags_all": { "Build": DIGEST, "Team": "a-constant" } });
    plan["configuration"]["provider_config"] = json!({ "aws": { "name": "aws", "expressions": { "default_tags": [{ "tags": { "references": ["local.tags"] } }] } } });
    let project = Project::with_plan(&plan);
    assert_eq!(shown(&project, "plan.json"), ["a-constant", "shows more"]);

    let provider = "variable token { sensitive = true }\nprovider aws {\n default_tags { tags = local.tags }\n}";
    for (source, is_shown) in
        [("var.token", false), ("data.template_file.start.rendered", false), ("local.stage", true)]
    {
        project
            .write("main.tf", format!("{FILES}{provider}\nlocals {{ tags = {{ Build = sha1({source}), Team = 1 }} }}"));
        let shown = shown(&project, "plan.json --configuration .");
        assert_eq!((shown.contains(&DIGEST), shown.contains(&"a-constant")), (is_shown, true), "{source}");
    }
}

#[test]
fn an_arn_that_is_computed_from_a_secret_is_redacted_after_a_policy_document() {
    for (source, is_shown) in [("upper(var.token)", false), ("var.token", true)] {
        let arn = "arn:aws:s3:::a/DERIVED-PART";
        let policy =
            json!({ "Statement": [{ "Effect": "Allow", "Action": "s3:GetObject", "Resource": arn }] }).to_string();
        let document = json!({
            "address": "data.aws_iam_policy_document.a", "type": "aws_iam_policy_document",
            "values": { "json": policy, "statement": [{ "resources": [arn] }] }, "sensitive_values": { "statement": [{ "resources": true }] },
        });
        let mut plan = plan([create("aws_iam_policy.a", &json!({ "policy": policy }))]);
        plan["prior_state"] = json!({ "values": { "root_module": { "resources": [document] } } });

        let project = Project::with_plan(&plan);
        let files = format!(
            "variable token {{ sensitive = true }}\nresource aws_iam_policy a {{ policy = data.aws_iam_policy_document.a.json }}\n\
             data aws_iam_policy_document a {{\n statement {{ resources = [{source}] }}\n}}"
        );
        project.write("main.tf", files);
        for format in FORMATS {
            assert_eq!(
                project.review(&format!("- --configuration . {format}")).out.contains("DERIVED"),
                is_shown,
                "{source} {format}"
            );
        }
    }
}

/// Adds a security group that opens port 5432 in a `dynamic` block, which plan JSON does not list.
fn opening_a_database(mut plan: Value, address: &str, source: &str) -> Value {
    let rule = json!({ "from_port": 5432, "to_port": 5432, "protocol": "tcp", "cidr_blocks": [source] });
    plan["resource_changes"] =
        json!([row(address, "update", &json!({ "ingress": [] }), &json!({ "ingress": [rule] }))]);
    plan
}

fn review_critical(project: &Project) -> (i32, String) {
    let text = FORMATS.map(|format| project.review(&format!("plan.json {format}")).out).concat();
    (project.review("plan.json --fail-on critical --allow-unknown").code, text)
}

#[test]
fn a_value_that_only_a_guess_redacts_decides_the_severity_and_is_not_shown() {
    for (source, code) in [("0.0.0.0/0", 3), ("10.77.0.0/16", 0)] {
        let secret = format!("{SECRET}:5432@{source}");
        let plan = opening_a_database(plan_of(&secret, &secret), r#"aws_security_group.db["kettle-key"]"#, source);
        let (exit, text) = review_critical(&Project::with_plan(&plan));

        assert_eq!(exit, code, "{text}");
        assert!(["5432", source, "kettle-key"].iter().all(|value| !text.contains(value)), "{text}");
    }
}

#[test]
fn an_output_of_another_state_is_redacted_with_a_reason_and_still_decides_the_severity() {
    let policy =
        json!({ "Statement": [{ "Effect": "Allow", "Action": "*", "Resource": "*", "Sid": SECRET }] }).to_string();
    let mut plan = plan([create("aws_iam_role_policy.a", &json!({ "role": "api", "policy": policy }))]);
    plan["prior_state"] = json!({ "values": { "root_module": { "resources": [
        { "address": "data.terraform_remote_state.a", "type": "terraform_remote_state", "values": { "outputs": { "policy": policy } } },
    ] } } });
    let project = Project::with_plan(&plan);

    for files in ["", "data terraform_remote_state a {}\nresource aws_iam_role_policy a {}"] {
        project.write("main.tf", files);
        let text = project.review("plan.json --configuration . --fail-on critical --allow-unknown");
        assert!(text.code == 3 && text.out.contains("`public_values`"), "{text:?}");
    }
}

#[test]
fn without_files_a_release_with_secret_values_still_shows_its_tag() {
    let release = |tag: &str| {
        let values = json!({ "keys": [SECRET], "tag": tag }).to_string();
        json!({ "values": [format!("keys: [{SECRET}]")], "set": [{ "name": "tag", "value": tag }], "metadata": { "values": values } })
    };
    let mut change = row("helm_release.a", "update", &release("release-10"), &release("release-11"));
    change["change"]["before_sensitive"] = json!({ "values": [true] });
    let mut plan = plan([change]);
    plan["configuration"] = json!({ "root_module": { "resources": [{ "address": "helm_release.a", "mode": "managed",
        "type": "helm_release", "expressions": { "values": {}, "set": { "references": ["var.tag"] } } }] } });

    assert!(review_critical(&Project::with_plan(&plan)).1.contains(r#""release-10" -> "release-11""#));
}

#[test]
fn a_guess_hides_no_overwrite_between_plans() {
    let project = Project::new();
    for name in ["one.json", "other.json"] {
        let mut plan = plan_with(SECRET);
        plan["resource_changes"] = json!([create("aws_s3_bucket.a", &json!({ "bucket": LOCAL }))]);
        project.write(name, plan.to_string());
    }

    let review = project.json("one.json other.json");
    assert_eq!(review["plans"][0]["records"][0]["reason"], "same-object");
    assert!(!review.to_string().contains(LOCAL));
}

#[test]
fn a_destroyed_resource_shows_no_old_value_of_a_data_source_that_has_changed() {
    let rendered = json!({ "set_wo_revision": 1, "manifest": "a-new-manifest" });
    for (kind, values, result) in [
        ("terraform_remote_state", json!({ "outputs": { "a": "a-new-output" } }), "outputs.a"),
        ("helm_template", rendered, "manifest"),
    ] {
        let mut plan =
            plan([row("aws_vpc.a", "delete", &json!({ "copy": SECRET, "fixed": "a-constant" }), &Value::Null)]);
        let read = json!({ "address": format!("data.{kind}.a"), "type": kind, "values": values });
        plan["prior_state"] = json!({ "values": { "root_module": { "resources": [read] } } });
        let project = Project::with_plan(&plan);
        project
            .write("main.tf", format!("data {kind} a {{}}\nresource aws_vpc a {{\n copy = data.{kind}.a.{result}\n}}"));

        assert_eq!(shown(&project, "plan.json --configuration ."), ["a-constant"]);
    }
}

//! `project` and `guard` redact what a run redacts, and no more.

use serde_json::{Value, json};

use crate::gate::{run, write};

const SECRET: &str = "walnut7-kettle";

fn plan(source: &Value, address: &str, after: &Value) -> String {
    let kind = address.rsplit('.').nth(1).unwrap();
    json!({
        "format_version": "1.2",
        "prior_state": {"values": {"root_module": {"resources": [source]}}},
        "resource_changes": [{"address": address, "type": kind, "change": {"actions": ["create"], "after": after}}],
    })
    .to_string()
}

#[test]
fn a_marked_effect_does_not_hide_an_unrelated_administrative_policy() {
    let source = json!({"address": "data.aws_iam_policy_document.vendor", "type": "aws_iam_policy_document",
        "values": {"statement": [{"effect": "Allow", "condition": [{"test": "StringEquals", "values": [SECRET]}]}]},
        "sensitive_values": {"statement": [{"effect": true, "condition": true}]}});
    let policy = r#"{"Statement":[{"Action":"*","Effect":"Allow","Resource":"*"}],"Version":"2012-10-17"}"#;
    let files = tempfile::tempdir().unwrap();
    let path = |name: &str| files.path().join(name).to_str().unwrap().to_owned();
    write(
        files.path(),
        "plan.json",
        &plan(&source, "aws_iam_policy.all", &json!({"policy": policy, "description": SECRET})),
    );
    write(files.path(), "policy.json", r#"{"schema":"plangate.policy.v1"}"#);

    let shown = run(None, &["project", &path("plan.json")], &[]).out;
    assert!(shown.contains("Allow") && !shown.contains(SECRET), "{shown}");
    assert!(
        shown.contains(
            "aws_iam_policy.all (description) contains data.aws_iam_policy_document.vendor.statement[0].condition"
        ),
        "{shown}"
    );

    let judged = run(None, &["guard", "--json", "--policy", &path("policy.json"), &path("plan.json")], &[]).out;
    let judged: Value = serde_json::from_str(&judged).unwrap();
    assert_eq!(judged["described"][0]["grades"], json!(["administrative"]), "{judged}");
}

#[test]
fn the_configuration_reveals_what_a_module_computes_from_an_unmarked_copy() {
    let source = json!({"address": "data.template_file.start", "type": "template_file",
        "values": {"template": SECRET, "rendered": format!("join {SECRET}")}, "sensitive_values": {"template": true}});
    let files = tempfile::tempdir().unwrap();
    let file = files.path().join("plan.json");
    write(
        files.path(),
        "plan.json",
        &plan(&source, "module.app.aws_vpc.a", &json!({"loud": "JOIN WALNUT7-KETTLE", "name": "SHOP"})),
    );
    write(
        files.path(),
        "main.tf",
        "data template_file start {}\nmodule app {\n source = \"acme/app/aws\"\n text = data.template_file.start.rendered\n}",
    );
    write(
        files.path(),
        "data/modules/app/main.tf",
        "variable text {}\nresource aws_vpc a {\n loud = upper(var.text)\n name = upper(\"shop\")\n}",
    );
    write(
        files.path(),
        "data/modules/modules.json",
        r#"{"Modules": [{"Key": "app", "Source": "acme/app/aws", "Dir": "data/modules/app"}]}"#,
    );

    for format in ["--full", "--json", "--plan-json"] {
        let shown = run(None, &["project", format, file.to_str().unwrap()], &[("TF_DATA_DIR", "data")]).out;
        assert!(shown.contains("SHOP") && !shown.contains("WALNUT"), "{shown}");
    }
}

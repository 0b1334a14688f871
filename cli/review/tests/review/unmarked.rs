//! Secrets that only their place reveals, or another plan.

use serde_json::{Value, json};

use crate::project::{FORMATS, Project, SECRET, create, open_ssh, plan, row};

/// `SECRET` in base64.
const ENCODED: &str = "d2FsbnV0Ny1rZXR0bGU=";

fn all_formats(project: &Project, plans: &str) -> String {
    FORMATS.map(|format| project.review(&format!("{plans} {format}")).out).concat()
}

fn note(input: Value) -> Value {
    create("terraform_data.note", &json!({ "input": input }))
}

#[test]
fn a_telling_label_makes_the_results_of_a_block_secrets() {
    for (address, values, is_shown) in [
        ("random_string.admin_password", json!({ "id": "q7Lm2xWp", "result": "q7Lm2xWp" }), false),
        (r#"module.a.random_id.apiKeys["b"]"#, json!({ "id": "other-spelling", "hex": "q7Lm2xWp" }), false),
        ("data.external.db_password", json!({ "id": "-", "result": { "value": "q7Lm2xWp" } }), false),
        ("random_id.secret_suffix", json!({ "hex": "q7Lm2xWp" }), true),
        ("module.db_password.random_id.name", json!({ "hex": "q7Lm2xWp" }), true),
    ] {
        let mut plan = plan([note(json!("logs-q7Lm2xWp"))]);
        let object =
            json!({ "address": address, "type": plangate_plan::address::type_of_address(address), "values": values });
        plan["prior_state"] = json!({ "values": { "root_module": { "resources": [object] } } });
        assert_eq!(all_formats(&Project::with_plan(&plan), "-").contains("q7Lm2xWp"), is_shown, "{address}");
    }
}

#[test]
fn the_data_of_a_secret_manifest_and_an_api_key_are_redacted_with_their_copies() {
    let manifest = |kind| json!({ "kind": kind, "data": { "tls.crt": ENCODED }, "stringData": { "login": "mariadb" } });
    let yaml = format!("kind: Service\n---\nkind: Secret\nstringData:\n  file: |\n    first line\n    {SECRET}\n");
    for (address, values) in [
        ("kubernetes_manifest.a", json!({ "manifest": manifest("Secret"), "object": manifest("Secret") })),
        ("helm_release.a", json!({ "values": [yaml] })),
        ("aws_api_gateway_usage_plan_key.a", json!({ "value": SECRET })),
    ] {
        let project = Project::with_plan(&plan([create(address, &values), note(json!([SECRET, "readable"]))]));
        let (kind, _) = address.split_once('.').unwrap();
        project
            .write("main.tf", format!("resource \"{kind}\" \"a\" {{}}\nresource \"terraform_data\" \"note\" {{}}\n"));

        let text = all_formats(&project, "- --configuration .");
        assert!(text.contains("readable") && !text.contains(ENCODED) && !text.contains("mariadb"), "{text}");
    }

    let settings = create("kubernetes_manifest.a", &json!({ "manifest": manifest("ConfigMap") }));
    assert!(Project::with_plan(&plan([settings])).review("-").out.contains("mariadb"));
}

#[test]
fn a_credential_is_high_only_by_its_format() {
    let token = format!("ghp_{}", "a1B2".repeat(9));
    for (name, value, severity) in [
        ("PASSWORD_RESET_SENDER", SECRET, "medium"),
        ("DB_SECRET", SECRET, "medium"),
        ("GITHUB_TOKEN", &token, "high"),
        ("GITHUB", &token, "high"),
    ] {
        let review = Project::with_plan(&plan([note(json!({ name: value }))])).json("-");
        let finding = &review["plans"][0]["findings"][0];
        assert_eq!(
            (&finding["severity"], &finding["reasons"][0]),
            (&json!(severity), &json!("credential-in-plain-text"))
        );
        assert!(!review.to_string().contains(value));
    }
}

#[test]
fn a_headline_quotes_only_public_values_of_a_condition() {
    for (key, value, is_quoted) in [
        ("aws:Referer", "only-our-cdn", false),
        ("aws:UserAgent", "repo:mine", false),
        ("aws:SourceVpce", "vpce-1a2b3c4d", true),
    ] {
        let statement = json!({
            "Effect": "Allow", "Principal": "*", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::a/*",
            "Condition": { "StringEquals": { key: value } },
        });
        let policy = json!({ "bucket": "a", "policy": json!({ "Statement": [statement] }).to_string() });
        let sarif = Project::with_plan(&plan([create("aws_s3_bucket_policy.a", &policy)])).review("- --sarif").out;
        assert_eq!((sarif.contains(&key.to_lowercase()), sarif.contains(value)), (true, is_quoted), "{sarif}");
    }
}

fn with_output(mut plan: Value, value: &str, is_sensitive: bool) -> String {
    let output = json!({ "actions": ["no-op"], "before": value, "after": value, "before_sensitive": is_sensitive, "after_sensitive": is_sensitive });
    plan["output_changes"] = json!({ "out": output });
    plan.to_string()
}

#[test]
fn the_sensitive_output_of_one_plan_is_redacted_in_the_others_with_what_they_compute_from_it() {
    let project = Project::new();
    let loud = SECRET.to_uppercase();
    project.write("c/plan.json", with_output(plan([]), SECRET, true));
    for (unit, given) in [("a", loud.as_str()), ("b", SECRET)] {
        let mut plan = plan([note(json!({ "AUTH": given, "LOUD": loud, "RELEASE": "4.1.0" }))]);
        plan["variables"] = json!({ "given": { "value": given } });
        project.write(&format!("{unit}/plan.json"), with_output(plan, &loud, false));
        project.write(&format!("{unit}/main.tf"), r#"variable "given" {}
            resource "terraform_data" "note" { input = { AUTH = var.given, LOUD = upper(var.given), RELEASE = "4.1.0" } }
            output "out" { value = upper(var.given) }"#);
    }

    let text = all_formats(&project, ". --configuration .");
    assert!(text.contains("4.1.0") && !text.contains(&loud), "{text}");
    assert_eq!(project.review(". --configuration . --fail-on high").code, 0);
}

#[test]
fn another_plans_output_lowers_no_severity() {
    let project = Project::new();
    project.write("a.json", plan([open_ssh("aws_security_group.a")]).to_string());
    project.write("b.json", with_output(plan([row("a_b.c", "no-op", &json!({}), &json!({}))]), "0.0.0.0/0", true));
    assert_eq!(project.json("a.json b.json")["severities"]["critical"], 1);
}

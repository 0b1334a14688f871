//! The messages of failed checks, and the warnings and errors of `--log`.

use serde_json::{Value, json};

use crate::project::{FORMATS, Project, SECRET, open_ssh, plan};

const DECLARATIONS: &str = r#"
variable "token" { sensitive = true }
variable "db_password" {}
variable "cluster" {}
locals {
  settings = { name = var.cluster, token = var.token }
  loud     = upper(var.token)
  plain    = "written-in-the-file"
  marked   = sensitive(local.plain)
}
"#;

fn with_failed_check(message: &str) -> Project {
    let mut plan = plan([]);
    let address = json!({ "kind": "check", "to_display": "check.a" });
    plan["checks"] =
        json!([{ "address": address, "status": "fail", "instances": [{ "problems": [{ "message": message }] }] }]);
    plan["variables"] = json!({ "token": { "value": SECRET }, "db_password": { "value": "purple-7" }, "cluster": { "value": "orders" } });
    plan["configuration"] = json!({ "root_module": { "variables": { "token": { "sensitive": true } } } });
    Project::with_plan(&plan)
}

fn is_shown(expression: &str, other_blocks: &str, message: &str) -> bool {
    let project = with_failed_check(message);
    let check = format!(
        "check \"a\" {{\n{other_blocks}\nassert {{\ncondition = var.token != \"\"\nerror_message = {expression}\n}}\n}}\n"
    );
    project.write("main.tf", DECLARATIONS.to_owned() + &check);

    let review = project.json("plan.json --configuration .");
    assert_eq!(review["plans"][0]["findings"][0]["reasons"], json!(["check-failed"]));
    assert!(!review["plans"][0]["projection"].to_string().contains(message));
    review.to_string().contains(message)
}

#[test]
fn the_message_of_a_check_is_shown_unless_it_may_derive_from_a_secret() {
    let data = "data \"http\" \"a\" { url = \"https://example.com\" }";
    let authorized = "data \"http\" \"a\" { request_headers = { a = var.token } }";
    for (expression, other_blocks, message, expected) in [
        (r#""Three nodes, please.""#, "", "Three nodes, please.", true),
        (r#""${var.cluster} is too small""#, "", "orders is too small", true),
        (r#"format("Cluster %s", upper(var.cluster))"#, "", "Cluster ORDERS", true),
        (r#""It said ${data.http.a.status_code}""#, data, "It said 503", true),
        (r#""It said ${data.http.a.response_body}""#, authorized, "It said WALNUT", false),
        ("data.http.a.response_body", data, "The provider failed for WALNUT", false),
        (r#""It is ${nonsensitive(local.loud)}""#, "", "It is WALNUT", false),
        (r#""It is ${upper(local.plain)}""#, "", "It is WRITTEN", false),
        (r#""It is ${local.loud}""#, "", "It is WALNUT", false),
        (r#""It is ${startswith(local.settings.token, "w") ? "with w" : "not"}""#, "", "It is with w", false),
        (r#""It is ${upper(var.db_password)}""#, "", "It is PURPLE", false),
        (r#""It is ${file("key.txt")}""#, "", "It is WALNUT", false),
        (r#""These are the files of another commit""#, "", "It is WALNUT", false),
        (r#""Other files ${var.cluster}""#, "", "It is WALNUT", false),
        (&format!("\"It is {SECRET}\""), "", &format!("It is {SECRET}"), false),
    ] {
        assert_eq!(is_shown(expression, other_blocks, message), expected, "{expression}");
    }
}

#[test]
fn each_message_of_a_check_in_json_syntax_is_shown_and_has_its_own_id() {
    let assertion = |text| json!({ "condition": "${false}", "error_message": text });
    let [one, other] = ["A tag is missing.", "It is public."].map(|message| {
        let project = with_failed_check(message);
        let check =
            json!({ "check": { "a": { "assert": [assertion("A tag is missing."), assertion("It is public.")] } } });
        project.write("main.tf.json", check.to_string());
        project.json("plan.json --configuration .")["plans"][0]["findings"][0].take()
    });
    assert!(other.to_string().contains("It is public."));
    assert_ne!(one["id"], other["id"]);
}

#[test]
fn without_the_files_no_message_is_shown() {
    let project = with_failed_check("Three nodes, please.");
    for format in FORMATS {
        let printed = project.review(&format!("plan.json {format}"));
        assert!(printed.out.contains("check.a") && !printed.out.contains("Three nodes"), "{printed:?}");
    }
}

fn event(severity: &str, summary: &str) -> Value {
    let range = json!({ "filename": "main.tf", "start": { "line": 4 } });
    let diagnostic = json!({
        "severity": severity, "summary": summary, "detail": SECRET, "snippet": { "code": SECRET },
        "address": format!("random_string.old[\"{SECRET}\"]"), "range": range,
    });
    json!({ "@level": severity, "@message": SECRET, "diagnostic": diagnostic })
}

#[test]
fn a_warning_keeps_its_title_and_place_and_changes_no_verdict() {
    let project = Project::with_plan(&plan([]));
    let warning = event("warning", "Attribute Deprecated");
    project.write("log", format!("INFO {SECRET}\r\n{warning}\r\n[app] {warning}\r\n"));

    let review = project.json("- --log log");
    let place = json!({ "severity": "warning", "title": "Attribute Deprecated", "address": "random_string.old", "file": "main.tf", "line": 4 });
    assert_eq!((&review["verdict"], &review["diagnostics"]), (&json!("routine"), &json!([place])));
    for format in FORMATS {
        assert!(project.review(&format!("- --log log {format}")).out.contains("Attribute Deprecated"), "{format}");
    }
}

#[test]
fn after_an_error_no_plan_is_read() {
    let project = Project::with_plan(&plan([open_ssh("aws_security_group.a")]));
    project.write("log", event("error", &format!("invalid token {SECRET}")).to_string());
    for format in FORMATS {
        let printed = project.review(&format!("plan.json --log log {format}"));
        assert!(
            printed.code == 1 && printed.err.contains("main.tf:4") && !printed.out.contains("aws_security"),
            "{printed:?}"
        );
    }

    project.write("log", format!("Error: {SECRET}"));
    assert_eq!(project.json("plan.json --log log")["error"]["reason"], "file-invalid");
}

#[test]
fn an_error_does_not_repeat_an_argument_that_its_provider_marks() {
    for (kind, block, argument, is_shown) in [
        ("aws_vpn_connection", "", "tunnel1_preshared_key", false),
        ("aws_api_gateway_api_key", "", "value", false),
        ("aws_mq_broker", "ldap_server_metadata", "service_account_password", false),
        ("aws_sqs_queue", "", "delay_seconds", true),
    ] {
        let line = format!("{argument} = var.input");
        let body = if block.is_empty() { format!("\n{line}") } else { format!("{block} {{\n{line}\n}}") };
        let diagnostic = json!({
            "severity": "error", "summary": format!("expected {argument} to be shorter, got maple-4711"), "detail": "",
            "address": format!("{kind}.a"), "range": { "filename": "main.tf", "start": { "line": 3 } }, "snippet": { "code": line },
        });
        let project = Project::with_plan(&plan([]));
        project.write("main.tf", format!("resource {kind} a {{\n{body}\n}}\nvariable input {{}}\n"));
        project.write("log", json!({ "@level": "error", "diagnostic": diagnostic }).to_string());

        for format in FORMATS {
            let printed = project.review(&format!("plan.json --log log --configuration . {format}"));
            assert!(printed.err.contains(argument) && printed.err.contains("main.tf:3"), "{printed:?}");
            assert_eq!(
                printed.err.contains("maple-4711") || printed.out.contains("maple-4711"),
                is_shown,
                "{printed:?}"
            );
        }
    }
}

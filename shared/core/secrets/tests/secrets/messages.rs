//! The errors of the engine that stay readable, and those that lose their text.

use plangate_plan::document::PlanDocument;
use plangate_plan::state::State;
use plangate_secrets::log::Masker;
use plangate_secrets::{RedactionPolicy, SecretInputs, find_secrets};
use serde_json::{Value, json};

use crate::configuration;

const SOURCES: &str = r#"
variable "secret" { sensitive = true }
variable "token" { ephemeral = true }
variable "plain" {}
ephemeral "vault" "app" {}
data "aws_secretsmanager_secret_version" "app" {}
locals {
  loud     = upper(var.secret)
  settings = jsondecode(data.aws_secretsmanager_secret_version.app.secret_string)
}"#;
const SETTINGS: &str = r#"{"DB_PASSWORD": "made-up-password-7", "code": "k7tue"}"#;

/// Redacts an error at `line` of `block`. As in OpenTofu, only the plan marks the data source.
fn redact(block: &str, line: usize, headline: &str, has_plan: bool) -> String {
    let kind = "aws_secretsmanager_secret_version";
    let values = json!({"secret_string": SETTINGS});
    let state =
        json!({"resources": [{"mode": "data", "type": kind, "name": "app", "instances": [{"attributes": values}]}]})
            .to_string();
    let read = json!({"address": format!("data.{kind}.app"), "type": kind, "values": values, "sensitive_values": {"secret_string": true}});
    let change = json!({"address": "a.b", "type": "a", "change": {"actions": ["create"], "after": {}, "after_unknown": {"late": true}}});
    let plan = json!({"format_version": "1.2", "resource_changes": [change], "prior_state": {"values": {"root_module": {"resources": [read]}}}}).to_string();

    let configuration = configuration(&format!("{block}\n{SOURCES}"));
    let mut plan = has_plan.then(|| PlanDocument::parse_untrusted(plan.as_bytes()).unwrap());
    let mut state = State::parse(state.as_bytes());
    let inputs = SecretInputs {
        plan: plan.as_mut(),
        state: Some(&mut state),
        configuration: Some(&configuration),
        ..SecretInputs::default()
    };
    let mut found = find_secrets(&RedactionPolicy::default(), inputs);
    let filter = found.take_message_filter(&configuration, plan.as_ref());
    let masker = Masker::default().with_sensitive(found.texts);

    let header = block.split(" {").next().unwrap();
    let address = header.contains(' ').then(|| header.trim_start_matches("resource ").replace(' ', "."));
    let error = json!({"diagnostic": {"summary": headline, "detail": "the cause, k7tue, made-up-password-7", "address": address,
        "range": {"filename": "main.tf", "start": {"line": line}}, "snippet": {"context": header}}});
    let error: Value = serde_json::from_str(&filter.apply(&error.to_string(), &masker).unwrap()).unwrap();
    masker.mask(error["diagnostic"]["detail"].as_str().unwrap())
}

#[test]
fn the_error_of_a_resource_with_a_field_of_a_json_secret_is_shown_without_the_field() {
    for has_plan in [false, true] {
        for line in [1, 2] {
            let shown =
                redact("resource a b {\n url = \"db://${local.settings.code}\"\n}", line, "creating b", has_plan);
            assert_eq!(shown, "the cause, (secret), (secret)", "{has_plan} {line}");
        }
    }

    let whole = redact("resource a b {\n variables = local.settings\n}", 1, "creating b", true);
    assert!(whole.starts_with("the cause") && !whole.contains("password-7"), "{whole}");
}

#[test]
fn a_function_error_loses_its_text_only_if_its_argument_depends_on_a_secret() {
    for (argument, is_shown) in [
        ("upper(var.secret)", false),
        ("local.loud", false),
        ("strrev(var.token)", false),
        ("lower(ephemeral.vault.app.value)", false),
        ("upper(sensitive(var.plain))", false),
        ("upper(local.settings.code)", false),
        ("upper(var.plain)", true),
        ("var.secret == \"\" ? \"a\" : \"b\"", true),
    ] {
        let block = format!("locals {{\n host = cidrhost(\n{argument}, 1)\n other = file(\"absent\")\n}}");
        let is_readable = |line, headline| redact(&block, line, headline, true).contains("the cause");

        assert_eq!(is_readable(2, "Error in function call"), is_shown, "{argument}");
        assert_eq!(is_readable(3, "Invalid function argument"), is_shown, "{argument}");
        assert!(
            is_readable(4, "Invalid function argument") && is_readable(2, "Call to unknown function"),
            "{argument}"
        );
    }
}

#[test]
fn other_errors_lose_their_text_if_no_plan_has_the_transformed_secret() {
    for (block, line, headline, is_shown) in [
        ("locals {\n a = jsondecode(var.secret)\n}", 2, "Error in function call", false),
        ("locals {\n a = { for n in [1, 2] : local.loud => n }\n}", 2, "Duplicate object key", false),
        ("resource a b {\n size = local.loud\n}", 2, "expected size to be one of", false),
        ("resource a b {\n size = local.loud\n}", 1, "creating b", true),
        ("resource a b {\n late = local.loud\n}", 1, "creating b", false),
        ("resource a b {\n late = var.secret\n}", 1, "creating b", true),
        ("resource a b {\n for_each = split(\",\", var.secret)\n}", 2, "Invalid for_each argument", true),
        ("resource a b {\n provisioner x {\n command = local.loud\n}\n}", 2, "local-exec provisioner error", false),
        ("data a b {\n name = local.loud\n}", 1, "reading b", false),
        ("data a b {\n name = var.secret\n}", 1, "reading b", true),
    ] {
        assert_eq!(redact(block, line, headline, true).contains("the cause"), is_shown, "{block} {line}");
    }
}

#[test]
fn an_error_quotes_no_value_of_a_marked_document_however_short() {
    let configuration = configuration("");
    let sensitive_values = &["broker:\n  realm: quince\n  seeds: [kd83hsPq01xZ]\n  on: true\n".to_owned()];
    let mut found =
        find_secrets(&RedactionPolicy::default(), SecretInputs { sensitive_values, ..SecretInputs::default() });
    let filter = found.take_message_filter(&configuration, None);
    assert!(!found.search.is_in("quince"));

    let error = json!({"diagnostic": {"summary": "upgrade failed", "detail": "quince, kd83hsPq01xZ, quinces, true"}})
        .to_string();
    let masker = Masker::default().with_sensitive(found.texts);
    assert!(filter.apply(&error, &masker).unwrap().contains("(secret), (secret), quinces, true"));
}

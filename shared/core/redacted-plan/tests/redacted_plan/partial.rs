//! A partial plan has no rows for most resources and outputs. It must hide what a full plan hides.

use plangate_base::types::RedactionRule;
use plangate_plan::document::PlanDocument;
use plangate_redacted_plan::{RedactedPlan, RedactedPlanView};
use plangate_secrets::RedactionPolicy;
use serde_json::{Value, json};

const SECRET: &str = "Vq7Zk2Lw9Xp4Rt8B";

/// The projection of a plan with these options and this state. It creates one resource, which has a copy of the secret.
fn projected(options: &Value, state: &Value) -> String {
    let change = json!({ "actions": ["create"], "before": null, "after": { "input": format!("copy of {SECRET}") } });
    let document = json!({
        "format_version": "1.2",
        "plangate_plan": { "projection": 4, "options": options },
        "resource_changes": [{ "address": "terraform_data.a", "mode": "managed", "type": "terraform_data", "change": change }],
        "prior_state": { "values": state },
    })
    .to_string();
    let document = PlanDocument::parse_untrusted(document.as_bytes()).unwrap();
    let withheld = [RedactionRule { types: vec!["app_withheld".to_owned()], paths: vec!["note".to_owned()] }];
    String::from_utf8(
        RedactedPlan::from_plan(&document, &RedactionPolicy::from_rules(&withheld).unwrap()).bytes().to_vec(),
    )
    .unwrap()
}

fn with_resource(kind: &str, marks: &Value) -> Value {
    let resource = json!({ "address": format!("{kind}.b"), "type": kind, "values": { "note": SECRET }, "sensitive_values": marks });
    json!({ "root_module": { "resources": [resource] } })
}

fn with_output(is_sensitive: bool) -> Value {
    json!({ "outputs": { "note": { "sensitive": is_sensitive, "value": SECRET } } })
}

#[test]
fn a_copy_of_a_secret_that_only_the_state_has_is_hidden() {
    for (state, is_shown) in [
        (with_resource("app_plain", &json!({})), true),
        (with_resource("app_plain", &json!({ "note": true })), false),
        (with_resource("app_withheld", &json!({})), false),
        (with_output(false), true),
        (with_output(true), false),
    ] {
        assert_eq!(projected(&json!({ "target": ["terraform_data.a"] }), &state).contains(SECRET), is_shown, "{state}");
    }
}

#[test]
fn a_secret_key_in_an_address_is_hidden_although_no_row_has_it() {
    for option in ["target", "exclude"] {
        let addresses = [format!("module.m[\"{SECRET}\"]"), "a.b[\"plain\"]".to_owned()];
        let projection = projected(&json!({ option: addresses }), &with_output(true));
        let view = RedactedPlanView::parse(projection.as_bytes()).unwrap();
        assert_eq!(Vec::from_iter(view.plan.options.parts()), ["module.m[\"(sensitive 1)\"]", "a.b[\"plain\"]"]);
        assert!(view.to_format_1().is_err(), "format 1 has no options");
    }
}

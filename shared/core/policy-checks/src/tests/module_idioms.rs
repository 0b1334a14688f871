//! What public modules bring into a plan.

use plangate_policy::Policy;
use serde_json::{Value, json};

use super::{lenient, plan, policy, reasons, row};

fn runs_program(block: &Value, is_module_counted: bool, more: &Value) -> bool {
    let mut call = json!({ "module": { "resources": [block] } });
    if is_module_counted {
        call["count_expression"] = json!({ "constant_value": 0 });
    }
    let mut plan =
        json!({ "format_version": "1.2", "configuration": { "root_module": { "module_calls": { "m": call } } } });
    plan.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    let found = reasons(&plan.to_string(), &Policy { deny_program_execution: true, ..lenient() });
    found.iter().any(|finding| finding.starts_with("program-execution"))
}

#[test]
fn a_program_is_no_finding_only_if_its_block_provably_has_no_instance() {
    let provisioner = json!({ "address": "null_resource.a", "mode": "managed", "type": "null_resource", "provisioners": [{ "type": "local-exec" }] });
    let external = json!({ "address": "data.external.a", "mode": "data", "type": "external" });
    let counted = |block: &Value| {
        let mut block = block.clone();
        block["count_expression"] = json!({ "references": ["var.build"] });
        block
    };
    let state = |address: &str| json!({ "prior_state": { "values": { "root_module": { "resources": [{ "address": address, "type": "a", "values": {} }] } } } });

    for block in [&provisioner, &external] {
        assert!(!runs_program(&counted(block), false, &json!({})));
        assert!(!runs_program(block, true, &json!({})));
        assert!(runs_program(block, false, &json!({})), "it cannot be empty");

        let address = format!("module.m[0].{}[0]", block["address"].as_str().unwrap());
        for more in [
            state(&address),
            state("random_pet.left_out"),
            json!({ "resource_changes": [{ "address": address, "type": "a", "change": { "actions": ["delete"] } }] }),
            json!({ "complete": false }),
            json!({ "plangate_plan": { "projection": 5, "options": { "target": ["random_pet.a"] } } }),
        ] {
            assert!(runs_program(&counted(block), true, &more), "{more}");
        }
    }

    let ephemeral = json!({ "address": "ephemeral.external.a", "mode": "ephemeral", "type": "external" });
    assert!(runs_program(&counted(&ephemeral), true, &json!({})));
    assert!(runs_program(
        &external,
        true,
        &json!({ "checks": [{ "address": { "kind": "check" }, "status": "unknown" }] })
    ));
}

#[test]
fn a_missing_local_file_is_no_drift() {
    let drift =
        |kind, change| reasons(&plan("", &format!(r#","resource_drift":[{}]"#, row(kind, change))), &Policy::default());
    let missing = r#""actions":["delete"],"before":{"content":"a"}"#;

    assert!(drift("local_file", missing).is_empty() && drift("local_sensitive_file", missing).is_empty());
    assert_eq!(
        drift("aws_s3_object", missing),
        ["drift-present aws_s3_object.x", "resource-not-found aws_s3_object.x"]
    );
    assert_eq!(drift("local_file", super::UPDATE), ["drift-present local_file.x"]);
}

#[test]
fn tag_updates_count_once_if_the_policy_says_so() {
    let exceeds = |setting: bool, after: &str| {
        let change = format!(r#""actions":["update"],"before":{{"tags":{{"version":"1"}}}},{after}"#);
        let rows = Vec::from_iter((0..12).map(|n| row(&format!("other_type{n}"), &change)));
        let policy = policy(&format!(r#""count_tag_updates_once":{setting},"max_changes":{{"total":1,"update":1}}"#));
        reasons(&plan(&rows.join(","), ""), &policy).contains(&"change-count-exceeded".to_owned())
    };

    assert!(!exceeds(true, r#""after":{"tags":{"version":"2"}}"#));
    assert!(exceeds(false, r#""after":{"tags":{"version":"2"}}"#));
    assert!(exceeds(true, r#""after":{"tags":{"version":"2"},"size":2}"#));
    assert!(exceeds(true, r#""after":{"tags":{"version":"2"}},"after_unknown":{"size":true}"#));
}

#[test]
fn what_a_release_replaces_has_a_setting_of_its_own() {
    let is_protected = |setting: &str, kind: &str, name: &str| {
        let change = format!(
            r#""actions":["delete","create"],"before":{{"function_name":"a","family":"a"}},"after":{{"function_name":"{name}","family":"a"}}"#
        );
        let found = reasons(&plan(&row(kind, &change), ""), &policy(&format!(r#""{setting}":true"#)));
        found.iter().any(|finding| finding.starts_with("protected-resource-replaced"))
    };

    assert!(!is_protected("allow_release_replacements", "aws_lambda_permission", "a"));
    assert!(is_protected("allow_revisions", "aws_lambda_permission", "a"));
    assert!(is_protected("allow_release_replacements", "aws_lambda_permission", "other"));
    assert!(is_protected("allow_release_replacements", "aws_lambda_function", "a"));
    assert!(is_protected("allow_release_replacements", "aws_ecs_task_definition", "a"));
}

#[test]
fn only_a_permission_that_is_proven_to_follow_its_function_s_version_is_no_wider_access() {
    let permission = |qualifier: Option<&str>, principal: &str| json!({ "function_name": "a", "action": "lambda:InvokeFunction", "principal": principal, "qualifier": qualifier });
    let is_wider = |setting: bool, old: &str, principal: &str, attribute: &str| {
        let plan = json!({
            "format_version": "1.2",
            "plangate_proofs": {
                "references": { "aws_lambda_permission.a": { "qualifier": { "address": "aws_lambda_function.a", "attribute": attribute } } },
                "nulls": {},
            },
            "resource_changes": [
                { "address": "aws_lambda_function.a", "type": "aws_lambda_function", "change": {
                    "actions": ["update"], "before": { "function_name": "a", "version": "7" }, "after": { "function_name": "a" }, "after_unknown": { "version": true },
                } },
                { "address": "aws_lambda_permission.a", "type": "aws_lambda_permission", "change": {
                    "actions": ["create", "delete"], "before": permission(Some(old), "111122223333"), "after": permission(None, principal), "after_unknown": { "qualifier": true },
                } },
            ],
        });
        let found = reasons(&plan.to_string(), &Policy { allow_release_replacements: setting, ..Policy::default() });
        found.iter().any(|finding| finding.starts_with("access-widened aws_lambda_permission"))
    };

    assert!(!is_wider(true, "7", "111122223333", "version"));
    assert!(is_wider(false, "7", "111122223333", "version"));
    assert!(is_wider(true, "staging", "111122223333", "version"));
    assert!(is_wider(true, "7", "*", "version"));
    assert!(is_wider(true, "7", "111122223333", "description"));
}

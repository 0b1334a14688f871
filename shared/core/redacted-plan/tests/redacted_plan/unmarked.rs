//! Secrets that no mark reveals, and ordinary words that a mark does not hide.

mod plans;

use plangate_plan::document::PlanDocument;
use plangate_plan::state::State;
use plangate_redacted_plan::RedactedPlan;
use plangate_secrets::{HiddenPlaces, RedactionPolicy, SecretInputs, SecretSearch, find_secrets};
use serde_json::{Value, json};

use plans::*;

const DIGEST: &str = "3f786850e387550fdab836ed7e6dc881de23001b";

/// What is `present` is in the redacted plan, and what is `absent` is not.
#[track_caller]
fn reads(plan: &Value, present: &[&str], absent: &[&str]) {
    let bytes = bytes(plan);
    assert!(present.iter().all(|part| bytes.contains(part)), "{bytes}");
    assert!(!absent.iter().any(|part| bytes.contains(part)), "{bytes}");
}

#[test]
fn what_is_computed_from_a_secret_and_cannot_be_read_is_hidden_with_its_copies() {
    let (code, commit) = ("3yckWbeq2FSkFOwFTk2MTqycBJ/JTdBgMECa3YdOfbA=", "89e6c98d92887913cadf06b2adb97f26cde4849b");
    let arn = "arn:aws:ecs:eu-west-1:111122223333:task/0123456789abcdef0123456789abcdef";
    let with_content = |content: &str| {
        let values = json!({"content": content, "etag": DIGEST, "code_sha256": code, "commit": commit, "arn": arn});
        let mut plan = plan(&[
            source(SECRET),
            row("archive", Value::Null, values),
            row("user", Value::Null, json!({"hash": DIGEST})),
        ]);
        let block = json!({"address": "archive.a", "mode": "managed", "type": "archive", "expressions": {"content": {}, "commit": {}}});
        plan["configuration"] = json!({"root_module": {"resources": [block]}});
        plan
    };
    reads(&with_content(SECRET), &[code, commit, arn], &[DIGEST]);
    reads(&with_content("public"), &[DIGEST], &[]);
    // A secret that the provider computes is no input.
    let mut generated = with_content(SECRET);
    generated["configuration"]["root_module"]["resources"][0]["expressions"] = json!({});
    reads(&generated, &[DIGEST], &[SECRET]);
}

#[test]
fn a_result_of_an_unknown_provider_beside_a_secret_is_hidden_whatever_its_form() {
    let results = ["wodniw-elprup", "112,117,114,112,108,101", "echo one\necho jhecyr", "90210417"];
    let with_query = |kind: &str, query: &str| {
        let values = json!({
            "id": "shop-7", "query": {"text": query, "stage": "staging-west"}, "checksum_crc32": "yH8fZw==",
            "result": {"reversed": results[0], "bytes": results[1], "script": results[2], "sum": 90_210_417, "stage": "staging-west"},
        });
        let copy = row("user", Value::Null, json!({"copy": results[0]}));
        let mut plan = plan(&[source(SECRET), row(kind, Value::Null, values), copy]);
        let block =
            json!({"address": format!("{kind}.a"), "mode": "managed", "type": kind, "expressions": {"query": {}}});
        plan["configuration"] = json!({"root_module": {"resources": [block]}});
        plan
    };
    for kind in ["external", "shell_script", "aws_lambda_invocation"] {
        reads(&with_query(kind, SECRET), &["shop-7", "staging-west"], &[results[0], results[1], "jhecyr", results[3]]);
        reads(&with_query(kind, "public"), &[results[0], results[1], "jhecyr", results[3]], &[]);
    }
    // AWS returns names and settings, and a checksum is too short to look encoded.
    reads(&with_query("aws_s3_object", SECRET), &[results[0]], &["yH8fZw=="]);
}

#[test]
fn an_instance_key_that_was_hidden_stays_hidden() {
    let state = format!(
        r#"{{"serial":1,"resources":[{{"mode":"managed","type":"app","name":"a","instances":[{{"index_key":"{SECRET}"}}]}}]}}"#
    );
    let places = after_apply(&plan(&[source(SECRET)]), state.as_bytes()).places;
    assert!(!serde_json::to_string(&places).unwrap().contains(SECRET));
    assert!(HiddenPlaces::recall(Some(&places), &State::parse(state.as_bytes())).secrets.contains(SECRET));
}

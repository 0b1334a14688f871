//! Receipts that are signed with the key of their phase.

use plangate_base::digest::Digest;
use plangate_base::types::Phase;
use serde_json::json;

use crate::stage::{EXCHANGE, RUN, Stage, WS};

const SINCE: &str = "2026-11-01T00:00:00Z";

fn parameter() -> String {
    format!("/plangate/{WS}/approvers/receipt-keys")
}

/// Lets the workspace sign its receipts. The key of plans was replaced.
fn with_keys(stage: Stage) -> Stage {
    let key =
        |phase: &str, arn: &str| json!({"phase": phase, "arn": arn, "public_key": "MFkwEwYHKoZIzj0C", "since": SINCE});
    let keys = [key("plan", "key/old"), key("apply", "key/apply"), key("plan", "key/plan")];
    let value = json!({"schema": "plangate.receipt-keys.v1", "keys": keys}).to_string();
    stage.memory.parameters.lock().unwrap().insert(parameter(), value);
    stage
}

/// Runs the task. Gives the signature of the receipt, if it has one.
fn signature(stage: &Stage) -> Option<String> {
    stage.run();
    stage.memory.signatures.lock().unwrap().get(&key(stage.phase())).cloned()
}

fn key(phase: Phase) -> String {
    format!("receipts/{WS}/{RUN}/{phase}.json")
}

#[test]
fn the_key_of_the_phase_signs_the_bytes_of_the_receipt() {
    type Change = fn(&mut Stage);
    let cases: [(&str, Change); 3] = [
        // A second request for the keys fails.
        ("in order", |stage| stage.memory.break_after("parameters", &parameter(), 1)),
        ("fails before it reads the parameters", |stage| {
            stage.order["roles"] = json!({"plan": "arn:aws:iam::1:role/a", "apply": "arn:aws:iam::1:role/b"});
        }),
        ("cannot read the parameters at first", |stage| stage.memory.recover_after("parameters", &parameter(), 1)),
    ];
    for (story, change) in cases {
        for mut stage in [Stage::planning(), Stage::applying()].map(with_keys) {
            change(&mut stage);
            let (signature, phase) = (signature(&stage), stage.phase());
            let receipt = stage.memory.get(EXCHANGE, &key(phase)).unwrap().bytes;
            assert_eq!(signature, Some(format!("{} by key/{phase}", Digest::of(&receipt))), "{phase} {story}");
        }
    }
}

#[test]
fn a_workspace_without_keys_does_not_ask_kms() {
    let stage = Stage::planning();
    stage.memory.break_after("sign", "", 0);
    assert_eq!(signature(&stage), None);
    assert!(!stage.printed().contains("receipt"), "{}", stage.printed());
}

#[test]
fn a_receipt_without_a_signature_is_better_than_none_and_the_log_says_why() {
    type Change = fn(&Stage);
    let cases: [(&str, Change); 3] = [
        ("cannot sign the runner's receipt (its report of the phase): gate-error: sign of `key/plan`", |stage| {
            stage.memory.break_after("sign", "key/plan", 0)
        }),
        (
            "key that signs the runner's receipt (its report of the phase): gate-error: the workspace's `receipt-keys`",
            |stage| {
                stage.memory.parameters.lock().unwrap().insert(parameter(), "{}".to_owned());
            },
        ),
        ("key that signs the runner's receipt (its report of the phase): gate-error: parameters of", |stage| {
            stage.memory.break_after("parameters", &parameter(), 0);
        }),
    ];
    for (expected, change) in cases {
        let stage = with_keys(Stage::planning());
        change(&stage);
        assert_eq!(signature(&stage), None);
        assert!(stage.printed().contains(expected), "{}", stage.printed());
    }
}

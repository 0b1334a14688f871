//! A run that removes the lock of the state.

use plangate_base::digest::Digest;
use plangate_records::failure::FailureReason;
use serde_json::json;

use crate::approvals::{keys, require, sign, statement};
use crate::stage::{EXCHANGE, RUN, SEALED, STATE, STATE_KEY, Stage, WS, projection};

pub(crate) const LOCK_KEY: &str = "state/terraform.tfstate.tflock";
const LOCK: &str = r#"{"ID":"4f0c","Operation":"OperationTypeApply","Who":"ana@laptop","Created":"then"}"#;

fn lock(stage: &Stage) -> Option<String> {
    stage.memory.get(SEALED, LOCK_KEY).map(|found| String::from_utf8(found.bytes).unwrap())
}

/// A locked state, and a runner that has no bundle, no engine and no secret to use.
fn planning() -> Stage {
    let mut stage = Stage::planning();
    stage.memory.put(SEALED, LOCK_KEY, LOCK.as_bytes(), None);
    stage.memory.parameters.lock().unwrap().clear();
    stage.memory.break_after("fetch", "bundles/", 0);
    stage.order["engine"]["version"] = json!("0.0.1");
    stage.order["options"] = json!({ "unlock": "4f0c" });
    stage
}

/// The same, planned and approved.
fn applying() -> Stage {
    let mut stage = planning();
    let planned = stage.run().planned.unwrap();
    let document = stage.memory.get(EXCHANGE, &planned.document.key).unwrap();
    *stage.memory.caller.lock().unwrap() =
        format!("arn:aws:sts::123456789012:assumed-role/{WS}-apply/0123456789abcdef");
    stage.order["phase"] = json!("apply");
    stage.order["approved"] = json!({
        "artifact": planned.artifact, "projection": projection(&document.bytes), "withhold": [], "lock_file": "none",
        "state": planned.state,
    });
    stage
}

/// Runs a phase that must leave the lock as it is.
fn refusal(stage: &Stage) -> FailureReason {
    let before = lock(stage);
    let (reason, _) = stage.fails();
    assert_eq!(lock(stage), before);
    reason
}

#[test]
fn the_plan_reports_the_lock_and_the_apply_removes_it_without_a_bundle_or_an_engine() {
    let stage = planning();
    let receipt = stage.run();
    assert_eq!(receipt.state_lock.orphan.unwrap().owner(), Some("ana@laptop"));
    assert_eq!(receipt.planned.unwrap().artifact.digest, Digest::of(LOCK.as_bytes()));
    assert!(lock(&stage).is_some());

    let stage = applying();
    let receipt = stage.run();
    assert_eq!((receipt.failure, lock(&stage), stage.calls()), (None, None, String::new()));
    assert_eq!(stage.memory.get(SEALED, STATE_KEY).unwrap().bytes, STATE.as_bytes());
    assert!(stage.memory.get(EXCHANGE, &format!("results/{WS}/{RUN}.json")).is_some());
}

#[test]
fn another_lock_or_none_fails_both_phases() {
    for prepare in [planning, applying] {
        for other in [Some(LOCK.replace("4f0c", "77aa")), Some("no lock".to_owned()), None] {
            let stage = prepare();
            stage.memory.delete(SEALED, LOCK_KEY);
            if let Some(other) = other {
                stage.memory.put(SEALED, LOCK_KEY, other.as_bytes(), None);
            }
            assert_eq!(refusal(&stage), FailureReason::StateLockChanged);
        }
    }
}

#[test]
fn a_lock_with_the_same_id_and_another_holder_stays() {
    let stage = applying();
    stage.memory.put(SEALED, LOCK_KEY, LOCK.replace("ana", "ben").as_bytes(), None);
    assert_eq!(refusal(&stage), FailureReason::StateLockChanged);
}

#[test]
fn a_lock_that_is_replaced_after_the_last_check_stays_and_the_outcome_is_known() {
    let (stage, other) = (applying(), LOCK.replace("4f0c", "77aa"));
    stage.memory.move_after_first_read(LOCK_KEY, other.as_bytes());
    let receipt = stage.run();
    assert_eq!((receipt.failure.unwrap().reason, lock(&stage)), (FailureReason::StateLockChanged, Some(other)));
    assert!(receipt.applied.unwrap().outcome_is_known());
}

#[test]
fn a_lock_stays_if_its_holder_has_written_the_state_since_the_plan() {
    let stage = applying();
    stage.memory.put(SEALED, STATE_KEY, STATE.replace('3', "4").as_bytes(), None);
    assert_eq!(refusal(&stage), FailureReason::StateIdentityMismatch);
}

#[test]
fn an_order_for_another_id_than_the_approved_projection_has_removes_nothing() {
    let (mut stage, other) = (applying(), LOCK.replace("4f0c", "77aa"));
    stage.memory.put(SEALED, LOCK_KEY, other.as_bytes(), None);
    stage.order["options"]["unlock"] = json!("77aa");
    stage.order["approved"]["artifact"]["digest"] = json!(Digest::of(other.as_bytes()));
    assert_eq!(refusal(&stage), FailureReason::ProjectionMismatch);
}

#[test]
fn a_closed_claim_keeps_the_lock() {
    let stage = applying();
    stage.memory.put(EXCHANGE, &format!("claims/{WS}/{RUN}"), b"{}", None);
    assert_eq!(refusal(&stage), FailureReason::ClaimTaken);
}

#[test]
fn where_approvals_are_signed_the_runner_needs_enough_signatures() {
    let [ana, ben] = keys();
    let stage = planning();
    require(&stage, 1, 2);
    assert_eq!(stage.run().planned.unwrap().approvers.unwrap().required, 2);

    let signed_by = |keys: &[_]| {
        let stage = applying();
        require(&stage, 1, 2);
        sign(&stage, &statement(&stage), keys);
        stage
    };
    assert_eq!(refusal(&signed_by(&[&ana])), FailureReason::ApprovalNotSigned);
    let revoked = signed_by(&[&ana, &ben]);
    revoked.memory.put_before_claim(&crate::revocations::key(), b"{}");
    assert_eq!(
        (revoked.run().failure.unwrap().reason, lock(&revoked).is_some()),
        (FailureReason::ApprovalRevoked, true)
    );
    let stage = signed_by(&[&ana, &ben]);
    assert_eq!((stage.run().failure, lock(&stage)), (None, None));
}

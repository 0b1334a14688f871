//! A run with valid signatures and a valid work order is not applied once a signer has revoked it.

use plangate_records::failure::FailureReason;
use plangate_records::protocol::receipt::Receipt;
use plangate_signed_approvals::{REVOCATION_NAMESPACE, revocation_statement};
use serde_json::json;

use crate::approvals::{keys, refused, require, sign, statement};
use crate::stage::{EXCHANGE, RUN, Stage, WS};

fn signed() -> Stage {
    let stage = Stage::applying();
    require(&stage, 1, 1);
    sign(&stage, &statement(&stage), &[&keys()[0]]);
    stage
}

pub(crate) fn key() -> String {
    format!("orders/{WS}/{RUN}/apply.revocation.json")
}

fn by_ben(run: &str) -> Vec<u8> {
    let statement = revocation_statement(&WS.parse().unwrap(), &run.parse().unwrap());
    json!({ "signature": keys()[1].sign(REVOCATION_NAMESPACE, &statement), "statement": statement })
        .to_string()
        .into_bytes()
}

/// Runs an apply that must refuse with the claim in its hands, and leave a known result.
fn refused_after_claim(stage: &Stage) -> FailureReason {
    let Receipt { applied, failure, .. } = stage.run();
    assert!(!stage.calls().contains("apply -input"), "{}", stage.calls());
    let applied = applied.unwrap();
    assert!(applied.outcome_is_known() && applied.state_before == applied.state_after);
    assert!(stage.memory.get(EXCHANGE, &format!("results/{WS}/{RUN}.json")).is_some());
    failure.unwrap().reason
}

#[test]
fn any_revocation_stops_the_run_and_only_a_valid_one_names_its_signer() {
    for (bytes, is_valid) in
        [(by_ben(RUN), true), (by_ben("run-00000000000000000000000002"), false), (Vec::new(), false)]
    {
        let stage = signed();
        stage.memory.put(EXCHANGE, &key(), &bytes, None);
        let (reason, detail) = refused(&stage);
        assert_eq!((reason, detail.contains("ben")), (FailureReason::ApprovalRevoked, is_valid));
    }
}

#[test]
fn a_revocation_just_before_the_claim_counts() {
    let stage = signed();
    stage.memory.put_before_claim(&key(), &by_ben(RUN));
    assert_eq!(refused_after_claim(&stage), FailureReason::ApprovalRevoked);
}

#[test]
fn a_runner_that_cannot_look_after_its_claim_refuses() {
    let stage = signed();
    stage.memory.break_after("list", &key(), 1);
    assert_eq!(refused_after_claim(&stage), FailureReason::ApplyNotStarted);
}

#[test]
fn the_revocation_of_another_run_stops_nothing() {
    let (stage, other) = (signed(), "run-00000000000000000000000002");
    stage.memory.put(EXCHANGE, &key().replace(RUN, other), &by_ben(other), None);
    assert_eq!(stage.run().failure, None);
    assert!(stage.calls().contains("apply -input"), "{}", stage.calls());
}

//! Control planes of later and earlier releases.

use plangate_core::digest::Digest;
use plangate_core::run::lifecycle::Status;
use plangate_wire::Reason;
use serde_json::{Value, json};

use crate::gate::{Gate, Reply, ok, refuse};
use crate::runs::{PROJECTION, answer, run_id};

fn later_run() -> Value {
    let mut run = json!(answer(Status::Failed).run);
    run["proposer"]["team"] = "platform".into();
    run["origin"] = "schedule".into();
    run["compared"] = json!({ "word": "restored" });
    run["failure"] = json!({ "reason": "quota-used", "detail": "no more tasks", "retry": true });
    run
}

#[test]
fn unknown_fields_and_codes_are_read_and_the_request_states_the_release() {
    let gate = Gate::answering(|request, _| match request.path() {
        "/v1/runs" => ok(&json!({ "runs": [later_run()] })),
        _ => ok(&json!({ "run": later_run() })),
    });
    let said = gate.run(&["runs", "--json"]);
    assert_eq!(
        said.json()["runs"][0]["failure"],
        json!({ "reason": "gate-error", "detail": "quota-used: no more tasks" })
    );
    let said = gate.run(&["show", run_id().as_str(), "--record"]);
    assert!(said.out.contains("quota-used: no more tasks"), "{said:?}");
    assert_eq!(said.err.matches("update this command line").count(), 1, "{said:?}");
    assert!(gate.seen().iter().all(|request| request.header("plangate-release") == Some("0.3")));
}

#[test]
fn an_unknown_refusal_keeps_its_code_and_message() {
    let body = json!({ "error": { "reason": "reserved", "message": "wait for #2" } });
    let said = Gate::answering(move |_, _| Reply::Answer(409, body.to_string())).run(&["runs", "--json"]);
    let known = Gate::answering(|_, _| refuse(Reason::Frozen, "frozen")).run(&["runs"]);
    assert_eq!((said.code, &said.json()["error"]["reason"]), (known.code, &json!("reserved")));
    assert!(said.out.contains("wait for #2"), "{said:?}");
}

#[test]
fn a_change_with_an_unknown_part_is_not_approved() {
    for place in ["", "/resources/0"] {
        let mut projection: Value = serde_json::from_str(PROJECTION).unwrap();
        projection.pointer_mut(place).unwrap()["scripts"] = json!(["drop the database"]);
        let text = projection.to_string();
        let digest = Digest::of(text.as_bytes());
        let mut waiting = answer(Status::AwaitingApproval);
        waiting.run.run.projection.as_mut().unwrap().object.digest = digest;
        let gate = Gate::answering(move |request, _| match request.path().ends_with("/projection") {
            true => ok(&json!({ "digest": digest, "bytes": text.len(), "projection": projection })),
            false => ok(&waiting),
        });
        let said = gate.run(&["approve", run_id().as_str(), "--yes"]);
        assert!(said.code == 1 && said.err.contains("update this command line"), "{said:?}");
        assert!(gate.seen().iter().all(|request| request.method == "GET"));
    }
}

#[test]
fn a_control_plane_that_is_too_old_is_named() {
    for (reason, message, is_too_old) in [
        (Reason::NoSuchRoute, "there is no such route", true),
        (Reason::InvalidRequest, "the query has a parameter besides workspace, cursor, limit", true),
        (Reason::InvalidRequest, "`cursor` is invalid", false),
    ] {
        let said = Gate::answering(move |_, _| refuse(reason, message)).run(&["runs", "--waiting"]);
        assert_eq!(said.err.contains("release 0.2 or 0.1, which is too old"), is_too_old, "{said:?}");
    }
}

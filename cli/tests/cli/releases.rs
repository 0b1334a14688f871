//! Control planes of later releases.

use plangate_api::{ErrorCode, Release};
use plangate_base::digest::Digest;
use plangate_records::run::lifecycle::Status;
use serde_json::{Value, json};

use crate::gate::{Gate, Reply, ok, refuse};
use crate::runs::{PROJECTION, answer, run_id};

fn later_run() -> Value {
    let mut run = json!(answer(Status::Failed).run);
    run["proposer"]["team"] = "platform".into();
    run["kind"] = "rehearsal".into();
    run["origin"] = "schedule".into();
    run["compared"] = json!({ "word": "restored" });
    run["failure"] = json!({ "reason": "quota-used", "detail": "no more tasks", "retry": true });
    run
}

#[test]
fn unknown_fields_and_codes_are_read_and_the_request_states_the_release() {
    let gate = Gate::answering(|request, _| match request.path() {
        "/v1/runs" => ok(&json!({ "runs": [later_run()] })),
        path if path.ends_with("/projection") => ok(&crate::runs::projection()),
        _ => ok(&json!({ "run": later_run() })),
    });
    let said = gate.run(&["runs", "--json"]);
    assert_eq!(
        said.json()["runs"][0]["failure"],
        json!({ "reason": "gate-error", "detail": "quota-used: no more tasks" })
    );
    let said = gate.run(&["show", run_id().as_str(), "--record"]);
    assert!(said.out.contains("quota-used: no more tasks"), "{said:?}");
    assert_eq!(said.err.matches("update the CLI").count(), 1, "{said:?}");
    let release = Release::CURRENT.to_string();
    assert!(gate.seen().iter().all(|request| request.header("plangate-release") == Some(release.as_str())));
}

#[test]
fn a_chain_with_unknown_events_and_fields_verifies() {
    let ended = json!({ "type": "run-ended", "status": "failed", "guardrails": "eligible", "seconds": 9 });
    let mut previous = None;
    let events = [(1, json!({ "type": "run-paused" })), (2, ended)].map(|(seq, what)| {
        let event = json!({
            "schema": "plangate.audit-event.v1", "chain": format!("run/{}", run_id()), "seq": seq, "previous": previous,
            "at": "2026-11-30T05:00:00Z", "actor": { "kind": "schedule" }, "what": what,
        });
        previous = Some(Digest::of(event.to_string().as_bytes()));
        json!({ "event": event, "digest": previous })
    });
    let gate = Gate::answering(move |request, _| match request.path().ends_with("/audit") {
        true => ok(&json!({ "events": events })),
        false => ok(&answer(Status::Failed)),
    });
    let said = gate.run(&["audit", run_id().as_str()]);
    assert!(said.code == 0 && said.out.contains("\"seconds\":9") && said.out.contains("2 events verified"), "{said:?}");
}

#[test]
fn an_unknown_refusal_keeps_its_code_and_message() {
    let body = json!({ "error": { "reason": "reserved", "message": "wait for #2" } });
    let said = Gate::answering(move |_, _| Reply::new(409, body.to_string())).run(&["runs", "--json"]);
    let known = Gate::answering(|_, _| refuse(ErrorCode::Frozen, "frozen")).run(&["runs"]);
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
        assert!(said.code == 1 && said.err.contains("update this CLI"), "{said:?}");
        assert!(gate.seen().iter().all(|request| request.method == "GET"));
    }
}

#[test]
fn a_run_with_an_unknown_option_is_not_approved() {
    let mut waiting = json!(answer(Status::AwaitingApproval));
    waiting["run"]["options"] = json!({ "invoke": ["action.a.greeting"] });
    let gate = Gate::answering(move |request, _| match request.path().ends_with("/projection") {
        true => ok(&crate::runs::projection()),
        false => ok(&waiting),
    });
    let said = gate.run(&["approve", run_id().as_str(), "--yes"]);
    assert!(said.code == 1 && said.err.contains("`run.options.invoke` is unknown"), "{said:?}");
    assert!(gate.seen().iter().all(|request| request.method == "GET"));
}

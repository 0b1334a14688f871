//! The run to which `plangate rollback` returns.

use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use serde_json::{Value, json};

use crate::gate::{Gate, ok};
use crate::runs::{now, run, workspace_id};

/// The run that was proposed as `number`, got the lock as `fence`, and has applied a bundle.
fn applied(number: u8, fence: u64, bundle: &str) -> Run {
    let mut run = Run { id: RunId::new(now().plus_seconds(number.into()), [0; 10]), fence, ..run(Status::Applied) };
    run.bundle.digest = Digest::of(bundle.as_bytes());
    run
}

/// The proposal of a rollback after these runs, or the error.
fn rollback(runs: &[Run], arguments: &[&str]) -> Result<Value, String> {
    let runs: Vec<Run> = runs.iter().rev().cloned().collect();
    let gate = Gate::answering(move |request, _| match (request.method.as_str(), request.path()) {
        ("GET", "/v1/runs") => ok(&json!({ "runs": runs })),
        ("POST", "/v1/bundles") => ok(&json!({ "present": true })),
        ("POST", "/v1/runs") => ok(&json!({ "run": run(Status::Proposed) })),
        (_, path) => ok(&json!({ "run": runs.iter().find(|run| path.ends_with(run.id.as_str())) })),
    });
    let said = gate.run(&[&["rollback", workspace_id().as_str()], arguments].concat());
    gate.seen_at("POST", "/v1/runs").first().map(|request| request.json()).ok_or(said.err)
}

#[test]
fn the_default_is_the_last_good_configuration_in_the_order_of_the_applies() {
    let failed = Run { status: Status::Failed, ..applied(3, 3, "c") };
    let unapplied = Run { apply: None, ..failed.clone() };
    let mut replacing = applied(1, 1, "a");
    replacing.options.replace.push("a.b".to_owned());
    let mut unlocking = applied(3, 3, "");
    unlocking.options.unlock = Some("4f0c".to_owned());
    for (runs, expected) in [
        (vec![applied(1, 1, "a"), applied(2, 2, "b"), unlocking], 0),
        (vec![replacing, applied(2, 2, "b"), applied(3, 3, "b")], 0),
        (vec![applied(1, 1, "a"), applied(2, 2, "b"), failed], 1),
        (vec![applied(1, 1, "a"), applied(2, 2, "b"), unapplied], 0),
        (vec![applied(1, 1, "a"), applied(2, 3, "overtaken"), applied(3, 2, "urgent")], 2),
    ] {
        let (request, run) = (rollback(&runs, &[]).unwrap(), &runs[expected]);
        assert_eq!((&request["derived_from"], &request["bundle"]), (&json!(run.id), &json!(run.bundle.digest)));
        assert_eq!((&request["rollback"], request.get("options")), (&json!(true), None));
    }
}

#[test]
fn without_a_safe_default_the_run_must_be_named_and_applied() {
    let back = Run { provenance: serde_json::from_value(json!({ "rollback": true })).unwrap(), ..applied(3, 3, "a") };
    let rejected = Run { status: Status::Rejected, apply: None, ..applied(4, 4, "d") };
    let runs = [applied(1, 1, "a"), applied(2, 2, "b"), back, rejected];
    assert!(rollback(&runs, &[]).unwrap_err().contains("was a rollback itself"));
    assert!(rollback(&[], &[]).unwrap_err().contains("nothing to roll back to"));
    assert!(rollback(&runs[..1], &[]).unwrap_err().contains("no recent apply had a different configuration"));
    assert!(rollback(&runs, &["--to", runs[3].id.as_str()]).unwrap_err().contains("has not applied a configuration"));
    assert_eq!(rollback(&runs, &["--to", runs[1].id.as_str(), "--urgent", "down"]).unwrap()["urgent"], "down");
}

#[test]
fn a_partial_apply_is_no_configuration_to_go_back_to() {
    let mut partial = applied(2, 2, "b");
    partial.options.target.push("a.b".to_owned());
    let runs = [applied(1, 1, "a"), partial, applied(3, 3, "c")];
    for runs in [&runs[..], &runs[..2]] {
        assert_eq!(rollback(runs, &[]).unwrap()["derived_from"], json!(runs[0].id));
    }
    assert!(rollback(&runs, &["--to", runs[1].id.as_str()]).unwrap_err().contains("has not applied a configuration"));
}

#[test]
fn a_run_that_only_had_the_finding_of_a_rollback_can_be_rolled_back() {
    let mut judged = Run { guardrails: run(Status::AwaitingApproval).guardrails, ..applied(2, 2, "b") };
    judged.guardrails.as_mut().unwrap().findings = serde_json::from_value(json!([{ "reason": "rollback" }])).unwrap();
    let runs = [applied(1, 1, "a"), judged];
    assert_eq!(rollback(&runs, &[]).unwrap()["derived_from"], json!(runs[0].id));
}

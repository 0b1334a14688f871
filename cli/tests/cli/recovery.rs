//! The run to which `plangate rollback` returns.

use plangate_api::RunView;
use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Origin, Run};
use plangate_records::state::StateIdentity;
use serde_json::{Value, json};

use crate::gate::{Gate, ok};
use crate::runs::{now, run, workspace_id};

/// The run that was proposed as `number`, got the lock as `fence`, and has applied a bundle.
fn applied(number: u8, fence: u64, bundle: &str) -> Run {
    let mut run = Run { id: RunId::new(now().plus_seconds(number.into()), [0; 10]), fence, ..run(Status::Applied) };
    run.bundle.digest = Digest::of(bundle.as_bytes());
    run
}

fn state(serial: u64) -> StateIdentity {
    let mut state = run(Status::Applied).apply.unwrap().state_after.unwrap();
    let StateIdentity::Present { serial: own, .. } = &mut state else { panic!("the example has no state") };
    *own = serial;
    state
}

/// The run has planned against the state with this serial, and with this version of a provider. An apply raises the serial.
fn planned(mut run: Run, serial: u64, version: &str) -> Run {
    run.plan.as_mut().unwrap().state = state(serial);
    run.apply.iter_mut().for_each(|apply| apply.state_after = Some(state(serial + 1)));
    run.provider_versions =
        serde_json::from_value(json!([{ "provider": "hashicorp/random", "version": version, "committed": true }]))
            .unwrap();
    run
}

fn unchanged(number: u8, bundle: &str, serial: u64, version: &str) -> Run {
    planned(Run { status: Status::NoChanges, apply: None, ..applied(number, 0, bundle) }, serial, version)
}

fn in_pull_request(number: u64, run: Run) -> Run {
    let purpose = json!({ "pull_request": format!("https://github.com/acme/shop/pull/{number}") });
    Run { purpose: serde_json::from_value(purpose).unwrap(), ..run }
}

/// The proposal of a rollback after these runs, and what was printed. Only pull request 1 is merged.
fn tried(runs: &[Run], arguments: &[&str]) -> (Option<Value>, String) {
    let runs: Vec<Run> = runs.iter().rev().cloned().collect();
    let gate = Gate::answering(move |request, _| match (request.method.as_str(), request.path()) {
        ("GET", "/v1/runs") => {
            let listed = runs.iter().filter(|run| request.target.contains(run.status.as_str()));
            ok(&json!({ "runs": Vec::from_iter(listed) }))
        }
        ("POST", "/v1/bundles") => ok(&json!({ "present": true })),
        ("POST", "/v1/runs") => ok(&json!({ "run": run(Status::Proposed) })),
        (_, path) => {
            let run = runs.iter().find(|run| path.ends_with(run.id.as_str())).unwrap();
            ok(
                &json!({ "run": RunView { merged: run.pull_request_id().map(|id| id.number == 1), ..run.clone().into() } }),
            )
        }
    });
    let said = gate.run(&[&["rollback", workspace_id().as_str()], arguments].concat());
    (gate.seen_at("POST", "/v1/runs").first().map(|request| request.json()), said.err)
}

/// The proposal, or the error.
fn rollback(runs: &[Run], arguments: &[&str]) -> Result<Value, String> {
    let (request, printed) = tried(runs, arguments);
    request.ok_or(printed)
}

#[test]
fn the_default_is_the_newest_configuration_that_matched_before_the_last_apply() {
    let (first, last) = (planned(applied(1, 1, "one"), 1, "3.1.0"), planned(applied(9, 2, "two"), 2, "3.10.0"));
    let upgrade = || unchanged(2, "upgrade", 2, "3.10.0");
    let mut partial = unchanged(3, "partial", 2, "3.10.0");
    partial.options.target.push("a.b".to_owned());
    for (between, expected) in [
        (vec![upgrade()], "upgrade"),
        (vec![upgrade(), unchanged(3, "tidied", 2, "3.10.0")], "tidied"),
        (vec![upgrade(), unchanged(3, "an old checkout", 2, "3.9.0")], "upgrade"),
        (vec![upgrade(), Run { origin: Origin::Drift, ..unchanged(3, "drift", 2, "3.10.0") }, partial], "upgrade"),
        (vec![upgrade(), in_pull_request(2, unchanged(3, "open", 2, "3.10.0"))], "upgrade"),
        (vec![upgrade(), in_pull_request(1, unchanged(3, "merged", 2, "3.10.0"))], "merged"),
        (vec![in_pull_request(2, upgrade())], "one"),
        (vec![unchanged(2, "before the first", 1, "3.10.0"), unchanged(3, "after the last", 3, "3.10.0")], "one"),
    ] {
        let (request, printed) = tried(&[vec![first.clone()], between, vec![last.clone()]].concat(), &[]);
        assert_eq!(request.unwrap()["bundle"], json!(Digest::of(expected.as_bytes())), "{expected}");
        assert_eq!(printed.contains("random 3.1.0 instead of 3.10.0"), expected == "one", "{printed}");
    }
}

#[test]
fn an_applied_configuration_is_taken_from_its_apply_and_a_first_apply_can_be_rolled_back() {
    let (first, last) = (planned(applied(1, 1, "one"), 1, "1.0.0"), planned(applied(9, 2, "two"), 2, "1.0.0"));
    let (again, migrated) = (unchanged(2, "one", 2, "1.0.0"), unchanged(2, "migrated", 2, "1.0.0"));

    assert_eq!(rollback(&[first.clone(), again, last.clone()], &[]).unwrap()["derived_from"], json!(first.id));
    assert_eq!(rollback(&[migrated.clone(), last], &[]).unwrap()["derived_from"], json!(migrated.id));
}

#[test]
fn a_pull_request_that_is_not_merged_is_never_the_default_and_only_its_apply_can_be_named() {
    let (open, plan) = (in_pull_request(2, applied(2, 2, "b")), in_pull_request(2, unchanged(3, "plan", 2, "1.0.0")));
    let runs = [applied(1, 1, "a"), open.clone(), plan.clone(), applied(4, 3, "c")];

    assert!(rollback(&runs, &[]).is_err());
    assert!(rollback(&runs, &["--to", plan.id.as_str()]).is_err());
    assert!(rollback(&runs, &["--to", open.id.as_str()]).is_ok());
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

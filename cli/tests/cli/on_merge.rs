//! Runs that only the merge of their pull request applies.

use plangate_api::{ChangeState, Checklist, RunView, Step, StepCode};
use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::on_merge::Outdated;
use serde_json::{Value, json};

use crate::gate::{Gate, Reply, ok};
use crate::runs::{PROJECTION, now, projection, run, run_id, workspace_id};

fn pull_request() -> Value {
    json!({ "repository": "github.com/acme/shop", "number": 42 })
}

fn unmerged(status: Status) -> Run {
    let on_merge = json!({ "pull_request": pull_request(), "commit": "a".repeat(40), "uploaded_by": "ci" });
    Run {
        on_merge: serde_json::from_value(on_merge).unwrap(),
        kind: run(Status::Applied).kind,
        fence: 0,
        ..run(status)
    }
}

fn approved() -> Run {
    let agreements = json!([{ "decision": run(Status::Approved).decision }]);
    Run { agreements: serde_json::from_value(agreements).unwrap(), ..unmerged(Status::AwaitingApproval) }
}

/// A gate with these runs, which answers each `POST` with `answer`. `ben` approves in their workspace.
fn gate(runs: Vec<Run>, answer: (u16, Value)) -> Gate {
    gate_with_views(runs.into_iter().map(RunView::from).collect(), answer)
}

fn gate_with_views(runs: Vec<RunView>, answer: (u16, Value)) -> Gate {
    Gate::answering(move |request, _| match request.path() {
        "/v1/bundles" => ok(&json!({ "present": true })),
        _ if request.method == "POST" => Reply::new(answer.0, answer.1.to_string()),
        "/v1/whoami" => {
            let grant = json!({ "person": "ben", "workspaces": [workspace_id()], "actions": ["read", "approve"] });
            ok(&json!({ "identity": "arn", "person": "ben", "grants": [grant] }))
        }
        "/v1/workspaces" => {
            let status = json!({ "lock": "free", "frozen": ["workspace"], "destroyed": true });
            ok(&json!({ "documents": [{
                "kind": "workspace", "id": workspace_id(), "namespace": "shop", "owner": "o", "etag": "1",
                "spec": { "name": "shop" }, "status": status,
            }] }))
        }
        "/v1/runs" => {
            let wanted = request.parameter("status");
            let is_wanted = |view: &&RunView| {
                wanted.as_ref().is_none_or(|list| list.split(',').any(|one| one == view.run.status.as_str()))
            };
            ok(&json!({ "runs": Vec::from_iter(runs.iter().filter(is_wanted)) }))
        }
        path if path.ends_with("/projection") => ok(&projection()),
        path => ok(&json!({ "run": runs.iter().find(|view| path.contains(view.run.id.as_str())) })),
    })
}

fn recorded(details: &Value) -> (u16, Value) {
    (409, json!({ "error": { "reason": "approvals-missing", "message": "recorded", "details": details } }))
}

#[test]
fn an_approval_before_the_merge_succeeds_without_waiting_unless_somebody_is_missing() {
    let (id, digest) = (run_id(), Digest::of(PROJECTION.as_bytes()).to_string());
    let named = ["approve", id.as_str(), "--projection", &digest];
    let of_pull_request = ["approve", "--pull-request", "42", "--yes"];
    let waiting = || vec![unmerged(Status::AwaitingApproval)];

    let enough = gate(waiting(), recorded(&json!({ "missing": [], "awaits_merge": true })));
    for arguments in [named, of_pull_request] {
        let said = enough.run(&[&arguments[..], &["--watch"]].concat());
        assert!(said.code == 0 && !said.err.contains("remaining approvers"), "{said:?}");
    }
    let said = enough.run(&[&named[..], &["--json"]].concat());
    assert_eq!((said.code, said.json()), (0, json!({ "run": { "id": id }, "awaits_merge": true })));
    assert_eq!(enough.run(&["approve", "--pull-request", "43", "--yes"]).code, 2);

    let too_few = gate(waiting(), recorded(&json!({ "missing": [{ "people": 1 }] })));
    assert_eq!([named, of_pull_request].map(|arguments| too_few.run(&arguments).code), [8, 8]);
}

#[test]
fn an_approved_plan_asks_for_no_further_approval() {
    for (run, is_open) in [(unmerged(Status::AwaitingApproval), true), (approved(), false)] {
        let gate = gate(vec![run], (500, Value::Null));
        let shown = gate.run(&["show", run_id().as_str()]).out;
        assert_eq!((shown.contains("plangate approve"), shown.contains("plangate reject")), (is_open, true), "{shown}");
        assert_eq!(gate.run(&["show", run_id().as_str(), "--record"]).out.contains("approved by"), !is_open);
        assert_eq!(gate.run(&["runs"]).out.contains("awaiting_approval"), is_open);
    }
}

#[test]
fn an_approved_plan_is_listed_with_the_state_of_its_checklist() {
    for (code, state) in
        [(None, "waiting"), (Some(StepCode::Review), "needs a review"), (Some(StepCode::Merge), "ready to merge")]
    {
        let checklist = code.map(|code| Checklist::from_steps(vec![Step::new(code, "go on.")], ChangeState::Waiting));
        let gate = gate_with_views(vec![RunView { checklist, ..approved().into() }], (500, Value::Null));
        let listed = gate.run(&["runs"]).out;
        assert!(listed.contains(&format!("  {state}  ")), "{listed}");
    }
}

#[test]
fn a_drift_check_names_who_started_it() {
    use plangate_records::run::{Origin, Proposer};

    let (id, started_by) = (run_id(), "bartholomew".parse().ok());
    let check = Run { origin: Origin::Drift, proposer: Proposer::drift(), started_by, ..run(Status::Planned) };
    let gate = gate(vec![check], (500, Value::Null));
    for arguments in [&["runs"][..], &["show", id.as_str()], &["show", id.as_str(), "--record"]] {
        let said = gate.run(arguments).out;
        assert!(said.contains("bartholomew") && !said.contains("schedule") && !said.contains("proposed by"), "{said}");
    }
}

#[test]
fn an_open_pull_request_is_no_problem_of_a_retired_workspace() {
    for (run, problems) in [(unmerged(Status::AwaitingApproval), 0), (run(Status::AwaitingApproval), 1)] {
        let said = gate(vec![run], (500, Value::Null)).run(&["--json", "status"]);
        assert_eq!((said.code, said.json()["problems"].as_array().unwrap().len()), (0, problems), "{said:?}");
    }
}

#[test]
fn following_a_merge_goes_on_with_its_fresh_run() {
    let fresh = Run { id: RunId::new(now(), [8; 10]), ..run(Status::Applied) };
    let mut outdated = Run { renewed_as: Some(fresh.id.clone()), ..unmerged(Status::Failed) };
    let source =
        json!({ "id": pull_request(), "commit": "b".repeat(40), "branch": "main", "merged": true, "includes": [] });
    outdated.provenance = serde_json::from_value(json!({ "pull_request": source })).unwrap();
    let failed = Run { renewed_as: None, ..outdated.clone() };
    outdated.on_merge.as_mut().unwrap().outdated = Some(Outdated::OtherState);

    for (first, code, last) in [(outdated, 0, fresh.id.clone()), (failed, 4, run_id())] {
        let said = gate(vec![first, fresh.clone()], (500, Value::Null)).run(&["watch", run_id().as_str(), "--json"]);
        assert_eq!((said.code, &said.json()["run"]["id"]), (code, &json!(last)), "{said:?}");
    }
}

#[test]
fn only_a_cancel_before_the_merge_names_the_pull_request() {
    let cancel = json!({ "by": run(Status::Approved).decision.unwrap().by, "at": now() });
    for (mut run, is_named) in [(unmerged(Status::Canceled), true), (run(Status::Canceled), false)] {
        run.cancel = serde_json::from_value(cancel.clone()).unwrap();
        let said = gate(Vec::new(), (200, json!({ "run": run }))).run(&["cancel", run_id().as_str()]);
        assert_eq!((said.code, said.err.contains("#42")), (0, is_named), "{said:?}");
    }
}

#[test]
fn repeating_the_plan_of_an_open_pull_request_only_plans() {
    for (first, kind) in [(unmerged(Status::Failed), "plan-only"), (run(Status::Failed), "applicable")] {
        let gate = gate(vec![first], (201, json!({ "run": run(Status::Proposed) })));
        let said = gate.run(&["propose", "--again", run_id().as_str()]);
        assert_eq!(said.code, 0, "{said:?}");
        assert_eq!(gate.seen_at("POST", "/v1/runs")[0].json()["kind"], kind);
    }
}

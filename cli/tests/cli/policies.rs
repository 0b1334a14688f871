//! Policies are tested on the laptop and tried on past runs, and trust in a reviewer is shown with its reasons.

use std::io::Write as _;
use std::process::Stdio;

use plangate_api::{RunView, RunsAnswer};
use plangate_base::ids::WorkspaceId;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use serde_json::{Value, json};

use crate::gate::{Gate, ok, prepared, run, write};
use crate::runs::{now, run as recorded, run_id, workspace_id};

#[test]
fn the_test_cases_of_a_policy_run_without_a_gate() {
    let folder = tempfile::tempdir().unwrap();
    let rule = "package main\ndeny contains {\"id\": \"owner\"} if {\n  some r in input.resource_changes\n  not r.change.after.tags.owner\n}\n";
    let case = |name: &str, tags: Value, findings: Value| {
        let change = json!({ "address": "aws_instance.web", "before": { "tags": {} }, "after": { "tags": tags } });
        json!({ "name": name, "changes": [change], "findings": findings })
    };
    let policy = |cases: Value| {
        let spec =
            json!({ "schema": "plangate.policy.v1", "own_rules": { "modules": { "a.rego": rule } }, "tests": cases });
        write(
            folder.path(),
            "policy.json",
            &json!({ "id": "p", "namespace": "n", "owner": "o", "spec": spec }).to_string(),
        );
    };
    let file = folder.path().join("policy.json");
    let test = |more: &[&str]| run(None, &[&["policy", "test", file.to_str().unwrap()], more].concat(), &[]);

    let named = case("an owner is named", json!({ "owner": "a" }), json!([]));
    policy(json!([named, case("an owner is missing", json!({}), json!(["own-rule-denied:owner"]))]));
    let said = test(&[]);
    assert_eq!(
        (said.code, said.out.as_str()),
        (0, "passed an owner is named\npassed an owner is missing\n2 test cases, 0 failed\n")
    );

    policy(json!([named, case("nobody asks", json!({}), json!([]))]));
    let said = test(&[]);
    assert_eq!(said.code, 3, "{said:?}");
    assert!(
        said.out.contains(
            "FAILED nobody asks\n        expects no finding, but the policy checks report `own-rule-denied owner`"
        ),
        "{said:?}"
    );
    assert_eq!(test(&["--json"]).json()["cases"][1]["holds"], false);
}

#[test]
fn the_output_of_get_is_a_policy_that_can_be_tested() {
    let rule = "package main\ndeny contains \"size\" if {\n  input.resource_changes[_].change.after.size > 100\n}\n";
    let case = json!({ "name": "a large disk", "changes": [{ "address": "aws_ebs_volume.a", "after": { "size": 500 } }], "findings": ["own-rule-denied"] });
    let spec =
        json!({ "schema": "plangate.policy.v1", "own_rules": { "modules": { "a.rego": rule } }, "tests": [case] });
    let document = json!({ "kind": "policy", "id": "p", "namespace": "n", "owner": "o", "etag": "e", "spec": spec });
    let gate = Gate::answering(move |_, _| ok(&json!({ "document": document, "committed": true })));
    for options in [&[][..], &["--json"]] {
        let printed = gate.run(&[&["policy", "get", "p"], options].concat()).out;
        let home = tempfile::tempdir().unwrap();
        let mut test = prepared(None, &["policy", "test", "-"], &[], home.path());
        let mut test = test.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
        test.stdin.take().unwrap().write_all(printed.as_bytes()).unwrap();
        let output = test.wait_with_output().unwrap();
        assert_eq!(
            String::from_utf8(output.stdout).unwrap(),
            "passed a large disk\n1 test case, 0 failed\n",
            "{printed}"
        );
    }
}

#[test]
fn mistakes_in_a_policy_have_their_lines() {
    let folder = tempfile::tempdir().unwrap();
    let policy = "kind: policy\nid: a\nspec:\n  schema: plangate.policy.v1\n";
    for (text, expected) in [
        (
            format!("{policy}  max_chnages: {{}}\n"),
            "line 5: the policy does not follow its schema: unknown field `max_chnages`",
        ),
        (
            "schema: plangate.policy.v1\ndeny_drift: maybe\n".to_owned(),
            "line 2: the policy does not follow its schema: a value has the wrong type",
        ),
        (
            format!(
                "{policy}  protect:\n  - on: [delete]\n    types:\n    - aws_vpc\n    - aws_db_instance, aws_sqs_queue\n"
            ),
            "line 9: the policy's `protect[0].types[1]` is \"aws_db_instance, aws_sqs_queue\", which no resource type can match",
        ),
        (
            format!("{policy}  forbid:\n  - name: keep\n    addresses: [ledger]\n    message: Keep it\n"),
            "line 7: the policy's `forbid[0].addresses[0]` is \"ledger\", which no address can match",
        ),
        (
            format!("{policy}  protect:\n  - on: [destroy]\n    types: [aws_vpc]\n"),
            "line 6: the policy does not follow its schema: unknown variant (expected one of `delete`, `replace`,",
        ),
        ("kind: polcy\nid: a\n".to_owned(), "line 1: `polcy` is not a kind of configuration document"),
        (format!("{policy}---\n{policy}"), "this file has more than one policy"),
        ("kind: group\nid: a\n".to_owned(), "this file has no policy"),
    ] {
        write(folder.path(), "policy.yaml", &text);
        let said = run(None, &["policy", "test", folder.path().join("policy.yaml").to_str().unwrap()], &[]);
        assert!(said.code == 1 && said.err.contains(&format!("policy.yaml`: {expected}")), "{said:?}");
    }
}

/// A run of the policy `standard` that was judged.
fn judged() -> Run {
    let examples: Vec<Run> = serde_json::from_str(include_str!("../../../docs/schemas/examples/run.v1.json")).unwrap();
    let mut pinned = examples.into_iter().find_map(|run| run.pinned).unwrap();
    pinned.spec.name = "payments".to_owned();
    pinned.spec.policy = "standard".parse().unwrap();
    Run { pinned: Some(pinned), ..recorded(Status::Rejected) }
}

#[test]
fn a_policy_is_tried_on_the_runs_that_had_it() {
    let folder = tempfile::tempdir().unwrap();
    let document =
        |id: &str| json!({ "id": id, "namespace": "n", "owner": "o", "spec": { "schema": "plangate.policy.v1" } });
    write(folder.path(), "standard.json", &document("standard").to_string());
    write(folder.path(), "other.json", &document("other").to_string());
    let outcome = |reason: Option<&str>| {
        let findings: Vec<Value> = reason.iter().map(|reason| json!({ "reason": reason, "address": "a.b" })).collect();
        let digest = format!("sha256:{}", "0".repeat(64));
        json!({ "rule_set": { "id": "r", "version": "1", "digest": digest }, "policy": digest,
                "eligible": findings.is_empty(), "findings_total": findings.len(), "findings": findings })
    };
    let mut trials = 0;
    let gate = Gate::answering(move |request, _| {
        if request.method == "GET" {
            return ok(&RunsAnswer { runs: vec![judged().into(), judged().into(), judged().into()], cursor: None });
        }
        assert_eq!(request.json()["policy"]["schema"], "plangate.policy.v1");
        trials += 1;
        match trials % 3 {
            1 => ok(
                &json!({ "run": run_id(), "result": { "before": outcome(None), "after": outcome(Some("type-not-allowed")) } }),
            ),
            2 => ok(
                &json!({ "run": run_id(), "result": { "before": outcome(Some("check-failed")), "after": outcome(Some("check-failed")) } }),
            ),
            _ => ok(&json!({ "run": run_id(), "not_judged": "document-expired" })),
        }
    });
    let tried = |name: &str, more: &[&str]| {
        let file = folder.path().join(name);
        gate.run(&[&["policy", "try", file.to_str().unwrap()], more].concat())
    };
    let said = tried("standard.json", &[]);
    assert_eq!(said.code, 3, "{said:?}");
    let run = run_id();
    for part in [
        format!("{run}  payments  would require manual approval\n  + "),
        "a.b".to_owned(),
        "(policy: allowed_types)".to_owned(),
        "1 of 2 runs would have a different outcome\n".to_owned(),
        "1 run not checked: The plan JSON was deleted".to_owned(),
    ] {
        assert!(said.out.contains(&part), "{part}: {said:?}");
    }
    let json = tried("standard.json", &["--json"]).json();
    assert_eq!(
        (&json["judged"], &json["different"], &json["not_judged"]["document-expired"]),
        (&json!(2), &json!(1), &json!(1))
    );
    assert_eq!(json["runs"][0]["appeared"][0]["reason"], "type-not-allowed");

    let nothing = tried("other.json", &[]);
    assert_eq!(nothing.code, 0, "{nothing:?}");
    assert!(nothing.err.contains("--workspace"), "{nothing:?}");
    assert_eq!(tried("other.json", &["--since", "2099-01-01", "-w", workspace_id().as_str()]).code, 0);
    assert_eq!(tried("other.json", &["-w", workspace_id().as_str()]).code, 3);
}

#[test]
fn a_workspace_shows_what_it_approved_and_how_far_its_reviewer_can_be_trusted() {
    let run = run_id();
    let difference = |verdict: &str, decision: &str| json!({ "run": run, "verdict": verdict, "reasoning": "One\u{1b}[2J tag.", "decision": decision, "by": "bob", "reason": "not today", "at": now() });
    let document = json!({ "document": {
        "kind": "workspace", "id": workspace_id(), "namespace": "shop", "owner": "o", "etag": "e",
        "spec": { "name": "payments", "automatic_approval_budget": { "runs": 3 } },
        "automatic_approvals": { "day": "2026-11-30", "runs": 3, "changes": 7 },
        "shadow_reviews": { "compared": 9, "agreed": 7, "since": now(), "without_verdict": 2, "last_cause": "key-unavailable",
                            "differences": [difference("approve", "reject"), difference("escalate", "approve")] },
    }, "committed": false });
    let gate = Gate::answering(move |_, _| ok(&document));
    let said = gate.run(&["workspace", "get", workspace_id().as_str()]);
    assert_eq!(said.code, 0, "{said:?}");
    for part in [
        "automatic  3 of 3 runs, 7 changes on 2026-11-30 (UTC)".to_owned(),
        "shadow     reviewer and approvers agreed on 7 of 9 runs since 2026-11-30 05:00:00 UTC".to_owned(),
        format!("{run} rejected by bob: not today"),
        "the reviewer would have approved it: One\\u{1b}[2J tag.".to_owned(),
        format!("{run} approved by bob: not today"),
        "the reviewer would have required manual approval".to_owned(),
        "2 reviews without a verdict, most recently: The model's API key cannot be read".to_owned(),
    ] {
        assert!(said.out.contains(&part), "{part}: {}", said.out);
    }
}

#[test]
fn findings_that_return_in_several_workspaces_without_a_toggle_are_counted() {
    let run_in = |workspace: u8, address: &str| {
        let mut run = judged();
        run.workspace = WorkspaceId::new([workspace; 10]);
        run.guardrails.as_mut().unwrap().findings[0].address = Some(address.to_owned());
        json!(RunView::from(run))
    };
    let lb = (1..=4).map(|workspace| run_in(workspace, "aws_lb.web"));
    let db = (1..=5).map(|workspace| run_in(workspace, "aws_db_instance.main"));
    let runs: Vec<Value> = lb.chain(db).chain([run_in(1, "aws_lb.other"), run_in(1, "aws_sqs_queue.a")]).collect();
    let gate = Gate::answering(move |request, _| match request.path() {
        "/v1/policies" => {
            let spec = json!({ "reassembly": { "toggles": [{ "types": ["aws_db_*"], "set": { "public": false } }] } });
            ok(&json!({ "documents": [{
                "kind": "policy", "id": "standard", "namespace": "n", "owner": "o", "etag": "e", "spec": spec,
            }] }))
        }
        _ => ok(&json!({ "runs": runs })),
    });
    let said = gate.run(&["policy", "gaps", "--since", "2026-11-01"]);
    let lines: Vec<Vec<&str>> = said.out.lines().map(|line| line.split_whitespace().collect()).collect();
    assert_eq!(lines, [["REASON", "TYPE", "WORKSPACES", "RUNS"], ["access-widened", "aws_lb", "4", "5"]], "{said:?}");
    assert_eq!(
        gate.run(&["--json", "policy", "gaps", "--since", "2026-11-01", "--workspaces", "5"]).json()["gaps"],
        json!([])
    );
}

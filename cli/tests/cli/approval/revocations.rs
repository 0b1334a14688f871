//! When `plangate cancel` confirms a revocation. One server is the API, STS and S3.

use plangate_api::ErrorCode;
use plangate_records::run::lifecycle::Status;
use serde_json::json;

use super::signed_approvals::{Home, list};
use crate::gate::{Gate, Reply, ok, refuse};
use crate::runs::{answer, run_id};

/// Returns the status of the revocation, and the requests that followed the reading of the plan's receipt.
fn cancel(case: &'static str) -> (String, Vec<String>) {
    let home = Home::new();
    let signers = list(&[("ben", &home.key("id", "")), ("ana", &Home::new().key("id", ""))]);
    let name = |target: &str| {
        let names = ["plan.json", "revocation", "claims", "holder", "cancel", "interrupt", "runs"];
        names.into_iter().find(|name| target.contains(name)).unwrap_or("identity")
    };
    let gate = Gate::answering(move |request, _| match (name(&request.target), case) {
        (failing, _) if failing == case => Reply::new(403, "<Error><Code>AccessDenied</Code></Error>"),
        ("identity", _) => Reply::new(
            200,
            "<GetCallerIdentityResponse><GetCallerIdentityResult><Account>111122223333</Account></GetCallerIdentityResult></GetCallerIdentityResponse>",
        ),
        ("plan.json", "old runner") => ok(&json!({"planned": {"approvers": signers}})),
        ("plan.json", _) => {
            ok(&json!({"planned": {"approvers": signers}})).with("x-amz-meta-plangate-checks-revocations", "true")
        }
        ("revocation", _) => Reply::new(200, ""),
        ("claims", "claimed" | "recalled" | "holder") => {
            Reply::new(200, "<ListBucketResult><Contents><Key>holder</Key></Contents></ListBucketResult>")
        }
        ("holder", _) => ok(&json!({
            "schema": "plangate.claim.v1", "run": run_id(), "workspace": "ws-0000000000000001", "fence": 1,
            "holder": if case == "recalled" { "nobody" } else { "runner" }, "at": "2026-11-30T05:00:00Z",
        })),
        ("claims", _) => Reply::new(200, "<ListBucketResult></ListBucketResult>"),
        ("cancel", "ordered") => refuse(ErrorCode::AlreadyApplying, "the run is being applied"),
        _ => {
            let mut answer = answer(Status::AwaitingApproval);
            answer.run.run.plan.as_mut().unwrap().approvers = serde_json::from_value(signers.clone()).unwrap();
            ok(&answer)
        }
    });

    let said =
        home.run(Some(&gate), &["cancel", run_id().as_str(), "--json"], &[("AWS_ENDPOINT_URL", &gate.address())]);
    assert_eq!(said.code, 0, "{said:?}");
    let requests = gate.seen().iter().map(|request| name(&request.target).to_owned()).skip(3).collect();
    (said.json()["revocation"]["status"].as_str().unwrap().to_owned(), requests)
}

#[test]
fn it_is_confirmed_only_without_a_claim_and_with_a_runner_that_looks_and_the_run_is_canceled_anyway() {
    for (case, status, requests) in [
        ("waiting", "confirmed", "revocation claims cancel"),
        ("ordered", "confirmed", "revocation claims cancel interrupt"),
        ("claimed", "claimed", "revocation claims holder cancel"),
        ("recalled", "confirmed", "revocation claims holder cancel"),
        ("holder", "claimed", "revocation claims holder cancel"),
        ("old runner", "runner-too-old", "revocation claims cancel"),
        ("revocation", "failed", "revocation cancel"),
        ("claims", "failed", "revocation claims cancel"),
    ] {
        let found = cancel(case);
        assert_eq!((found.0.as_str(), found.1.join(" ").as_str()), (status, requests), "{case}");
    }
}

#[test]
fn a_run_that_cannot_be_read_is_canceled_with_a_hint_at_how_to_revoke() {
    for is_readable in [true, false] {
        let gate = Gate::answering(move |request, _| {
            if is_readable || request.target.contains("cancel") {
                ok(&answer(Status::Canceled))
            } else {
                refuse(ErrorCode::NotFound, "there is no such run")
            }
        });

        let said = Home::new().run(Some(&gate), &["cancel", run_id().as_str(), "--json"], &[]);
        assert_eq!((said.code, said.err.contains("--workspace")), (0, !is_readable), "{said:?}");
        assert!(said.json().get("revocation").is_none());
    }
}

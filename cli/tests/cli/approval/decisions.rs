//! Deciding: on what was seen, once.

use plangate_api::{DecisionAnswer, ErrorCode, RedactedPlanAnswer};
use plangate_base::digest::Digest;
use plangate_records::run::lifecycle::Status;
use serde_json::json;

use crate::gate::{Gate, Reply, Request, ok, refuse};
use crate::runs::{PROJECTION, answer, projection, run, run_id};
use crate::terminal::Terminal;

fn decided(status: Status) -> DecisionAnswer {
    let run = run(status);
    DecisionAnswer { decision: run.decision.clone().unwrap(), run: run.into() }
}

fn digest() -> String {
    Digest::of(PROJECTION.as_bytes()).to_string()
}

/// A gate with a run that waits for approval.
fn waiting(mut decide: impl FnMut(&Request) -> Reply + Send + 'static) -> Gate {
    Gate::answering(move |request, _| match request.method.as_str() {
        "POST" => decide(request),
        _ if request.target.ends_with("/projection") => ok(&projection()),
        _ => ok(&answer(Status::AwaitingApproval)),
    })
}

fn decisions(gate: &Gate) -> Vec<serde_json::Value> {
    gate.seen().iter().filter(|request| request.method == "POST").map(Request::json).collect()
}

#[test]
fn an_approval_names_the_digest_of_the_bytes_that_were_shown() {
    let gate = waiting(|_| ok(&decided(Status::Approved)));
    let id = run_id();
    let said = gate.run(&["approve", id.as_str(), "--yes", "--reason", "seen", "--json"]);
    assert_eq!(said.code, 0, "{said:?}");
    assert!(said.err.contains("+ terraform_data.greeting"), "{said:?}");
    assert_eq!(said.json()["decision"]["by"]["person"], "ben");
    assert_eq!(decisions(&gate), [json!({"decision": "approve", "projection": digest(), "reason": "seen"})]);
}

#[test]
fn a_lock_that_an_apply_left_and_a_purged_bundle_are_shown() {
    let mut ended = answer(Status::Applied);
    let lock = json!({"id": "4f0c", "operation": "OperationTypeApply by root@ip-10-0-0-1", "created": "then"});
    let apply = json!({"order": digest(), "ordered_at": "2026-11-30T05:00:00Z", "state_lock": {"locking": true, "orphan": lock}});
    ended.run.run.apply = serde_json::from_value(apply).unwrap();
    let by = json!({"kind": "person", "person": "dora", "arn": "arn"});
    let purge = json!({"run": run_id(), "by": by, "reason": "a password", "at": "2026-11-30T06:00:00Z"});
    ended.run.bundle_purged = serde_json::from_value(purge).unwrap();
    let gate = Gate::answering(move |request, _| match request.target.ends_with("/projection") {
        true => ok(&projection()),
        false => ok(&ended),
    });
    for arguments in [&["show", run_id().as_str()][..], &["show", run_id().as_str(), "--record"]] {
        let said = gate.run(arguments).out;
        for text in ["not released: OperationTypeApply by root@ip-10-0-0-1", "dora", "a password"] {
            assert!(said.contains(text), "{text}: {said}");
        }
    }
}

#[test]
fn a_lock_of_another_process_on_the_state_is_shown_before_the_approval() {
    let mut locked = answer(Status::AwaitingApproval);
    let lock =
        json!({"id": "4f0c", "operation": "OperationTypeApply by ana@laptop", "created": "2026-11-30T04:00:00.5Z"});
    locked.run.run.plan.as_mut().unwrap().state_lock.orphan = serde_json::from_value(lock).unwrap();
    let gate = Gate::answering(move |request, _| match request.method.as_str() {
        "POST" => ok(&decided(Status::Approved)),
        _ if request.target.ends_with("/projection") => ok(&projection()),
        _ => ok(&locked),
    });
    let id = run_id();
    let approved = gate.run(&["approve", id.as_str(), "--yes"]);
    for text in [
        "OperationTypeApply by ana@laptop since 2026-11-30 04:00:00 UTC (",
        "ended, remove the lock with:\n  plangate state unlock ",
    ] {
        assert!(approved.err.contains(text), "{approved:?}");
    }
    assert!(gate.run(&["watch", id.as_str()]).out.contains("An apply waits one minute for this lock, then it fails"));
    assert!(gate.run(&["show", id.as_str(), "--markdown"]).out.contains("ana@laptop"));
}

#[test]
fn the_proposer_is_refused_before_reading_the_change() {
    let example: serde_json::Value = serde_json::from_str(include_str!("../../../../examples/workspace.json")).unwrap();
    let pinned = json!({"etag": "e", "spec": example["spec"], "policy": digest()});
    let mut waiting = answer(Status::AwaitingApproval);
    waiting.run.run.pinned = serde_json::from_value(pinned).unwrap();
    for (person, code, shown) in [
        ("ana", 3, "`ana` proposed this run, and this workspace requires another approver; ask someone else"),
        ("ben", 8, "not approved"),
    ] {
        let waiting = waiting.clone();
        let gate = Gate::answering(move |request, _| match request.path() {
            "/v1/whoami" => ok(&json!({"identity": "arn", "person": person})),
            path if path.ends_with("/projection") => ok(&projection()),
            _ => ok(&waiting),
        });
        let mut terminal = Terminal::start(&gate, &["approve", run_id().as_str()]);
        if person == "ben" {
            terminal.wait_for("[y/N] ");
            terminal.enter("n");
        }
        let (text, ended) = terminal.end();
        assert!(ended == Some(code) && text.contains(shown), "{text}");
        assert_eq!(text.contains("terraform_data.greeting"), person == "ben", "{text}");
    }
}

#[test]
fn a_state_that_was_changed_outside_plangate_is_shown_before_the_approval() {
    let mut changed = answer(Status::AwaitingApproval);
    let seen = |serial: u64| {
        json!({
            "state": {"state": "present", "lineage": "l-1", "serial": serial, "version_id": "v", "digest": digest()},
            "run": run_id(), "phase": "plan", "from": "2026-11-30T05:00:00Z", "to": "2026-11-30T05:00:01Z"
        })
    };
    let compared = json!({"word": "changed-outside", "change": {"before": seen(4), "after": seen(9)}});
    changed.run.run.compared = serde_json::from_value(compared).unwrap();
    let gate = Gate::answering(move |request, _| match request.method.as_str() {
        "POST" => ok(&decided(Status::Approved)),
        _ if request.target.ends_with("/projection") => ok(&projection()),
        _ => ok(&changed),
    });
    let id = run_id();
    let approved = gate.run(&["approve", id.as_str(), "--yes"]);
    let fact = format!("state          changed outside plangate since {id} recorded it");
    assert!(approved.err.contains(&fact), "{approved:?}");
}

#[test]
fn a_run_without_a_plan_names_what_it_waits_for() {
    let mut queued = answer(Status::Queued);
    queued.run.run.projection = None;
    let holder =
        json!({"run": run_id(), "proposer": "ana", "status": "awaiting_approval", "since": "2026-11-30T05:00:00Z"});
    queued.run.queue = serde_json::from_value(json!({"position": 2, "length": 3, "holder": holder})).unwrap();
    let gate = Gate::answering(move |request, _| match request.target.ends_with("/projection") {
        true => refuse(ErrorCode::NotThereYet, "the run is `queued` and has no projection"),
        false => ok(&queued),
    });
    let said = gate.run(&["approve", run_id().as_str(), "--yes"]);
    assert_eq!(said.code, 3, "{said:?}");
    for part in ["queue          number 2 of 3\n", " by ana, awaiting_approval for ", "has no projection"] {
        assert!(said.err.contains(part), "{part}: {said:?}");
    }
}

#[test]
fn a_run_that_ended_without_a_plan_is_not_waited_for() {
    let mut ended = answer(Status::NoChanges);
    ended.run.run.projection = None;
    let gate = Gate::answering(move |_, _| ok(&ended));
    let said = gate.run(&["approve", run_id().as_str(), "--yes"]);
    assert_eq!(said.err, "error: the run has already finished with status `no_changes`; propose again (run-ended)\n");
    assert_eq!((said.code, decisions(&gate).len()), (3, 0));
}

#[test]
fn a_digest_that_is_named_is_sent_as_it_is() {
    let gate = waiting(|_| ok(&decided(Status::Approved)));
    let (id, digest) = (run_id(), digest());
    let said = gate.run(&["approve", id.as_str(), "--projection", &digest]);
    assert_eq!((said.code, said.out.as_str()), (0, ""), "{said:?}");
    assert_eq!(gate.seen().len(), 2, "the run tells whether a signature is necessary");
    assert_eq!(decisions(&gate), [json!({"decision": "approve", "projection": digest})]);
}

#[test]
fn where_nobody_can_be_asked_nothing_is_approved_unseen() {
    let gate = waiting(|_| ok(&decided(Status::Approved)));
    let id = run_id();
    let said = gate.run(&["approve", id.as_str()]);
    assert_eq!(said.code, 2, "{said:?}");
    assert!(said.err.contains("--projection") && said.err.contains("--yes"), "{said:?}");
    assert!(decisions(&gate).is_empty());
}

#[test]
fn bytes_that_are_not_those_of_the_digest_are_neither_shown_nor_decided_on() {
    let other = PROJECTION.replace("greeting", "gr33ting");
    // Bytes other than the answer's digest; and both fitting each other, but not the run's record.
    for claimed in [digest(), Digest::of(other.as_bytes()).to_string()] {
        let (text, claimed) = (other.clone(), claimed.parse().unwrap());
        let gate = Gate::answering(move |request, _| match request.method.as_str() {
            "POST" => ok(&decided(Status::Approved)),
            _ if request.target.ends_with("/projection") => ok(&RedactedPlanAnswer {
                digest: claimed,
                bytes: text.len() as u64,
                projection: Some(serde_json::from_str(&text).unwrap()),
                url: None,
            }),
            _ => ok(&answer(Status::AwaitingApproval)),
        });
        let id = run_id();
        let said = gate.run(&["approve", id.as_str(), "--yes", "--json"]);
        assert_eq!(said.code, 3, "{said:?}");
        assert_eq!(said.json()["error"]["reason"], "digest-mismatch");
        assert!(!said.err.contains("gr33ting"), "{said:?}");
        assert!(decisions(&gate).is_empty());
    }
}

#[test]
fn a_projection_too_large_for_an_answer_is_fetched_and_held_against_its_digest() {
    for (stored, code) in [(PROJECTION.to_owned(), 0), (PROJECTION.replace("greeting", "gr33ting"), 3)] {
        let gate = Gate::answering(move |request, base| match request.target.split('?').next().unwrap() {
            "/exchange/p" => Reply::new(200, stored.clone()),
            target if target.ends_with("/projection") => ok(&RedactedPlanAnswer {
                digest: digest().parse().unwrap(),
                bytes: PROJECTION.len() as u64,
                projection: None,
                url: Some(format!("{base}/exchange/p?X-Amz-Signature=s3cret")),
            }),
            _ if request.method == "POST" => ok(&decided(Status::Approved)),
            _ => ok(&answer(Status::AwaitingApproval)),
        });
        let id = run_id();
        let said = gate.run(&["approve", id.as_str(), "--yes"]);
        assert_eq!(said.code, code, "{said:?}");
        assert_eq!(gate.seen_at("GET", "/exchange/p")[0].header("authorization"), None);
    }
}

#[test]
fn the_proposer_is_refused_and_told_whom_to_ask() {
    let gate = waiting(|_| refuse(ErrorCode::DistinctApproverRequired, "ana proposed this run"));
    let (id, digest) = (run_id(), digest());
    let said = gate.run(&["approve", id.as_str(), "--projection", &digest]);
    assert_eq!(said.code, 3, "{said:?}");
    assert!(said.err.contains("ask someone else who is allowed to approve (distinct-approver-required)"), "{said:?}");
}

#[test]
fn an_approval_that_is_not_enough_ends_with_the_code_of_a_waiting_run() {
    let body = json!({"error": {
        "reason": "approvals-missing", "message": "your approval is recorded, and the run still needs approval by one person",
        "details": {"missing": [{"people": 1}], "approvers": ["cleo", "dora"]}
    }});
    let gate = waiting(move |_| Reply::new(409, body.to_string()));
    let (id, digest) = (run_id(), digest());
    let said = gate.run(&["approve", id.as_str(), "--projection", &digest]);
    assert_eq!(said.code, 8, "{said:?}");
    let expected = "your approval is recorded, and the run still needs approval by one person; ask the remaining approvers: cleo, dora (approvals-missing)\n";
    assert_eq!((said.out.as_str(), said.err.as_str()), ("", expected));
    let said = gate.run(&["approve", id.as_str(), "--projection", &digest, "--json"]);
    assert_eq!((said.code, &said.json()["error"]["reason"]), (8, &json!("approvals-missing")), "{said:?}");
}

#[test]
fn a_run_shows_who_has_approved_it_and_who_is_missing() {
    let mut waiting = answer(Status::AwaitingApproval);
    let required = json!([{"group": "security", "people": 1, "reasons": ["access-widened"]}]);
    waiting.run.run.required_approvals = serde_json::from_value(required).unwrap();
    let decision = decided(Status::Approved).decision;
    waiting.run.run.agreements = serde_json::from_value(json!([{"decision": decision}])).unwrap();
    waiting.run = waiting.run.run.into();
    assert_eq!(
        serde_json::to_value(&waiting).unwrap()["run"]["missing_approvals"],
        json!([{"group": "security", "people": 1}])
    );
    let runs = json!({"runs": [waiting.run]});
    let gate = Gate::answering(move |request, _| match request.target.split('?').next() {
        Some("/v1/runs") => ok(&runs),
        Some(target) if target.ends_with("/projection") => ok(&projection()),
        _ => ok(&waiting),
    });
    for arguments in [
        &["show", run_id().as_str()][..],
        &["show", run_id().as_str(), "--record"],
        &["show", run_id().as_str(), "--markdown"],
    ] {
        let said = gate.run(arguments);
        assert!(said.out.contains("one person from security") && said.out.contains("ben"), "{said:?}");
    }
    assert!(gate.run(&["runs"]).out.contains("ben, …"));
}

#[test]
fn a_decision_whose_answer_was_lost_is_not_sent_again() {
    let gate = waiting(|_| Reply::HangUp);
    let (id, digest) = (run_id(), digest());
    let said = gate.run(&["approve", id.as_str(), "--projection", &digest]);
    assert_eq!(said.code, 1, "{said:?}");
    assert!(said.err.contains("may or may not have taken effect"), "{said:?}");
    assert_eq!(decisions(&gate).len(), 1);
}

#[test]
fn a_gate_that_is_busy_is_asked_again() {
    let mut busy = true;
    let gate = waiting(move |_| {
        if std::mem::take(&mut busy) { refuse(ErrorCode::Unavailable, "busy") } else { ok(&decided(Status::Rejected)) }
    });
    let id = run_id();
    let said = gate.run(&["reject", id.as_str(), "--reason", "too much"]);
    assert_eq!(said.code, 0, "{said:?}");
    let sent = json!({"decision": "reject", "projection": digest(), "reason": "too much"});
    assert_eq!(decisions(&gate), [sent.clone(), sent]);
}

#[test]
fn a_run_is_withdrawn() {
    let gate = waiting(|_| ok(&answer(Status::Canceled)));
    let id = run_id();
    let said = gate.run(&["cancel", id.as_str(), "--reason", "a typo"]);
    assert_eq!(said.code, 0, "{said:?}");
    assert_eq!(said.err, format!("{id} is canceled\n"));
    assert_eq!(decisions(&gate), [json!({"reason": "a typo"})]);
}

#[test]
fn a_run_that_is_being_planned_ends_later() {
    let gate = waiting(|_| ok(&answer(Status::Planning)));
    let id = run_id();
    let said = gate.run(&["cancel", id.as_str()]);
    assert_eq!(said.code, 0, "{said:?}");
    assert!(said.err.contains("still planning"), "{said:?}");
}

#[test]
fn a_person_is_asked_why_they_accept_a_critical_finding() {
    for (critical, typed, reason) in
        [(1, Some(" see\tINC-7 "), Some("see INC-7")), (1, Some(""), None), (0, None, None)]
    {
        let mut waiting = answer(Status::AwaitingApproval);
        let mut judgement = plangate_overview::Judgement::default();
        (judgement.projection, judgement.verdict.severities.critical) = (waiting.run.projection_digest(), critical);
        waiting.run.judgement = Some(Box::new(judgement));
        let gate = Gate::answering(move |request, _| match request.method.as_str() {
            "POST" => ok(&decided(Status::Approved)),
            _ if request.path().ends_with("/projection") => ok(&projection()),
            _ => ok(&waiting),
        });

        let mut terminal = Terminal::start(&gate, &["approve", run_id().as_str()]);
        terminal.wait_for("[y/N] ");
        terminal.enter("y");
        typed.into_iter().for_each(|line| terminal.enter(line));
        assert_eq!(terminal.end().1, Some(0));
        assert_eq!(decisions(&gate)[0]["reason"].as_str(), reason);
    }
}

//! Commands during an upgrade of the installation, and the runs that it ends.

use plangate_api::{ErrorCode, RunView};
use plangate_base::ids::RunId;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::on_merge::Outdated;
use serde_json::json;

use crate::gate::{Gate, Reply, ok, refuse};
use crate::runs::{answer, now, projection, run, run_id};

/// The attempts that an outage gets.
const ATTEMPTS: usize = 6;

pub(crate) fn upgrading() -> Reply {
    let error = json!({ "reason": "unavailable", "message": "later", "details": { "upgrading": true } });
    Reply::new(503, json!({ "error": error }).to_string())
}

/// `run` after an upgrade has replaced it with `fresh`.
pub(crate) fn ended_by_upgrade(run: Run, fresh: &RunId) -> Run {
    let cancel = json!({ "by": plangate_records::run::Actor::upgrade(), "at": now() });
    let cancel = serde_json::from_value(cancel).unwrap();
    Run { status: Status::Canceled, cancel, renewed_as: Some(fresh.clone()), ..run }
}

#[test]
fn an_upgrade_is_named_once_and_uses_up_no_attempt() {
    let mut requests = 0;
    let gate = Gate::answering(move |_, _| {
        requests += 1;
        match requests {
            ..=ATTEMPTS => upgrading(),
            7 => Reply::new(502, ""),
            _ => ok(&json!({ "runs": [] })),
        }
    });
    let said = gate.run(&["runs", "--json"]);
    assert_eq!((said.code, gate.seen().len()), (0, 8), "{said:?}");
    assert_eq!((said.err.matches("being upgraded").count(), said.err.matches("(2 of 6)").count()), (1, 1), "{said:?}");
}

#[test]
fn a_decision_is_repeated_during_an_upgrade_but_not_after_a_lost_response() {
    let mut replies = vec![Reply::new(502, ""), upgrading(), upgrading()];
    let gate = Gate::answering(move |request, _| match request.method.as_str() {
        "POST" => replies.pop().unwrap(),
        _ => ok(&answer(Status::AwaitingApproval)),
    });
    let said = gate.run(&["reject", run_id().as_str(), "--reason", "no", "--json"]);
    assert_eq!(said.json()["error"]["reason"], "answer-lost", "{said:?}");
    assert_eq!(gate.seen_at("POST", &format!("/v1/runs/{}/decision", run_id())).len(), 3);
}

#[test]
fn an_outage_is_not_taken_for_an_upgrade_by_its_words() {
    let mut replies = vec![ok(&json!({ "runs": [] })), refuse(ErrorCode::Unavailable, "upgrading")];
    let said = Gate::answering(move |_, _| replies.pop().unwrap()).run(&["runs", "--json"]);
    assert!(said.code == 0 && said.err.contains("(2 of 6)") && !said.err.contains("being upgraded"), "{said:?}");
}

#[test]
fn watch_goes_on_with_the_fresh_run_and_show_names_it() {
    let fresh = RunId::new(now(), [8; 10]);
    for (first, last) in [(Status::AwaitingApproval, Status::Applied), (Status::Planning, Status::Planned)] {
        let kind = run(last).kind;
        let runs = [ended_by_upgrade(Run { kind, ..run(first) }, &fresh), Run { id: fresh.clone(), ..run(last) }];
        let runs = runs.map(RunView::from);
        let gate = Gate::answering(move |request, _| match request.path() {
            path if path.ends_with("/projection") => ok(&projection()),
            path if path.ends_with("/audit") => refuse(ErrorCode::NotPermitted, "ana may not read this"),
            path => ok(&json!({ "run": runs.iter().find(|view| path.contains(view.run.id.as_str())) })),
        });

        let said = gate.run(&["watch", run_id().as_str(), "--json"]);
        assert_eq!((said.code, &said.json()["run"]["id"]), (0, &json!(fresh)), "{said:?}");
        let said = gate.run(&["show", run_id().as_str()]);
        assert!(said.out.contains(Outdated::Upgraded.clause()) && said.out.contains(fresh.as_str()), "{said:?}");
    }
}

//! Which run a command is for: ids, their beginnings, `latest`, and a choice from a list.

use plangate_api::{DecisionAnswer, ErrorCode, RunAnswer, RunsAnswer};
use plangate_base::ids::RunId;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Choice, Run};

use crate::gate::{Gate, Reply, ok, refuse};
use crate::runs::{projection, recent};
use crate::terminal::Terminal;

const IDS: [&str; 3] =
    ["run-01maba9zzzaaaaaaaaaaaaaaaa", "run-01maba7k3qbbbbbbbbbbbbbbbb", "run-01maba7k3qaaaaaaaaaaaaaaaa"];

/// The runs of a gate, newest first. ben proposed the newest one. ana, the caller, proposed the older ones.
fn runs() -> Vec<Run> {
    let run = |(number, id): (usize, &&str)| {
        let mut run = Run { id: id.parse().unwrap(), ..recent(Status::AwaitingApproval) };
        run.proposer.person = if number == 0 { "ben" } else { "ana" }.parse().unwrap();
        run
    };
    IDS.iter().enumerate().map(run).collect()
}

/// A gate that lists these runs as the real one does, and accepts decisions.
fn listing() -> Gate {
    Gate::answering(|request, _| {
        let (path, query) = request.target.split_once('?').unwrap_or((&request.target, ""));
        let parameter =
            |name: &str| query.split('&').filter_map(|pair| pair.split_once('=')).find(|(key, _)| *key == name);
        let mut known = runs();
        if path == "/v1/runs" {
            let before = parameter("cursor").map(|(_, id)| id.parse::<RunId>().unwrap());
            known.retain(|run| before.as_ref().is_none_or(|before| run.id < *before));
            known.retain(|run| parameter("proposer").is_none() || run.proposer.person.as_str() == "ana");
            known.retain(|run| parameter("status").is_none_or(|(_, status)| status.contains(run.status.as_str())));
            return ok(&RunsAnswer { runs: known.into_iter().map(Into::into).collect(), cursor: None });
        }
        if path == "/v1/workspaces" {
            return refuse(ErrorCode::NotPermitted, "no");
        }
        known.retain(|run| path.contains(run.id.as_str()));
        let run = known.pop().unwrap();
        if path.ends_with("/projection") {
            return ok(&projection());
        }
        if path.ends_with("/decision") {
            let choice = if request.json()["decision"] == "reject" { Choice::Reject } else { Choice::Approve };
            let mut decision = recent(Status::Rejected).decision.unwrap();
            decision.choice = choice;
            return ok(&DecisionAnswer { run: run.into(), decision });
        }
        ok(&RunAnswer { run: run.into() })
    })
}

fn decided(gate: &Gate) -> Vec<String> {
    gate.seen().iter().filter(|seen| seen.method == "POST").map(|seen| seen.target.clone()).collect()
}

#[test]
fn a_run_is_found_by_its_beginning_and_as_the_latest() {
    let gate = listing();
    for (name, found) in [("01MABA9", 0), ("run-01maba7k3qb", 1), (" 01maba7k3qa ", 2), ("latest", 1), (IDS[2], 2)] {
        let said = gate.run(&["watch", name, "--json"]);
        assert_eq!((said.code, said.json()["run"]["id"].as_str()), (8, Some(IDS[found])), "{name} {said:?}");
        assert_eq!(said.err.contains(&format!("{}: awaiting_approval", IDS[found])), name != IDS[2], "{said:?}");
    }
}

#[test]
fn a_beginning_of_several_runs_or_of_none_is_refused_with_what_there_is() {
    let gate = listing();
    let said = gate.run(&["show", "01maba7k3q"]);
    assert_eq!(said.code, 2, "{said:?}");
    assert!(said.err.contains("more than one run ID starts with `run-01maba7k3q`"), "{said:?}");
    assert!(said.err.contains(IDS[1]) && said.err.contains(IDS[2]) && !said.err.contains(IDS[0]), "{said:?}");
    let said = gate.run(&["show", "01zz"]);
    assert_eq!(said.code, 2, "{said:?}");
    assert!(said.err.contains("no run that you can read has an ID starting with `run-01zz`"), "{said:?}");
}

#[test]
fn a_wrong_id_and_an_unknown_caller_are_told_apart() {
    let gate = Gate::answering(|_, _| refuse(ErrorCode::NotPermitted, "you may not do this"));
    let said = gate.run(&["show", IDS[0]]);
    let expected = format!(
        "error: run `{}` does not exist, or you are not allowed to read it; ask an administrator of the workspace for the permission (not-permitted)\n",
        IDS[0]
    );
    assert_eq!((said.code, said.err), (3, expected));
    let gate = Gate::answering(|_, _| {
        let error = serde_json::json!({"reason": "not-permitted", "message": "no principal has your identity", "details": {"identity": "x"}});
        Reply::new(403, serde_json::json!({ "error": error }).to_string())
    });
    assert!(gate.run(&["show", IDS[0]]).err.contains("no principal has your identity"));
}

#[test]
fn a_decision_without_a_question_needs_the_name_of_the_run() {
    let gate = listing();
    let digest = projection().digest.to_string();
    for arguments in [
        &["approve", "latest", "--yes"][..],
        &["approve", "--yes"],
        &["approve", "latest", "--projection", &digest],
        &["approve", "latest"],
        &["reject", "latest", "--reason", "x"],
        &["reject", "--reason", "x"],
        &["approve", "01maba7", "--yes"],
    ] {
        let said = gate.run(arguments);
        assert_eq!(said.code, 2, "{arguments:?} {said:?}");
    }
    assert_eq!(decided(&gate), [""; 0]);
    assert_eq!(gate.run(&["approve", "01maba9", "--yes"]).code, 0);
    assert_eq!(gate.run(&["reject", "01maba7k3qb", "--reason", "x"]).code, 0);
    assert_eq!(decided(&gate), [0, 1].map(|run| format!("/v1/runs/{}/decision", IDS[run])));
}

#[test]
fn a_person_chooses_a_run_from_a_list_and_sees_it_before_the_question() {
    let gate = listing();
    let mut terminal = Terminal::start(&gate, &["reject", "--reason", "too much"]);
    terminal.wait_for("Which run? [number] ");
    terminal.enter("2");
    terminal.wait_for("Reject this run? [y/N] ");
    terminal.enter("y");
    let (shown, code) = terminal.end();
    assert_eq!(code, Some(0), "{shown}");
    assert!(shown.contains(" 2  01maba7k3qbb  awaiting_approval"), "{shown}");
    assert!(shown.lines().all(|line| line.chars().count() <= 80 || line.contains(IDS[1])), "{shown}");
    let named = shown.find(&format!("{}: awaiting_approval", IDS[1])).unwrap();
    assert!(named < shown.find("Reject this run?").unwrap(), "{shown}");
    assert_eq!(decided(&gate), [format!("/v1/runs/{}/decision", IDS[1])]);
}

#[test]
fn an_answer_that_is_no_number_of_the_list_chooses_nothing() {
    for answer in ["", "0", "4", "x"] {
        let gate = listing();
        let mut terminal = Terminal::start(&gate, &["cancel"]);
        terminal.wait_for("Which run? [number] ");
        terminal.enter(answer);
        let (shown, code) = terminal.end();
        assert_eq!(code, Some(2), "{shown}");
        assert!(
            shown.contains("no run was chosen: enter a number from 1 to 3") && decided(&gate).is_empty(),
            "{shown}"
        );
    }
}

#[test]
fn runs_are_listed_by_status_and_proposer() {
    let gate = listing();
    let said = gate.run(&["runs", "--waiting", "--mine"]);
    assert_eq!((said.code, said.out.lines().count()), (0, 3), "{said:?}");
    assert!(gate.seen()[0].target.ends_with("?limit=20&status=awaiting_approval&proposer=me"), "{:?}", gate.seen()[0]);
    for status in
        [&["--status", "Awaiting-Approval", "--status", "failed"][..], &["--status", "awaiting_approval,failed"]]
    {
        assert_eq!(gate.run(&[&["runs"], status].concat()).code, 0);
        assert!(gate.seen().iter().any(|seen| seen.target.contains("status=awaiting_approval%2Cfailed")));
    }
    let said = gate.run(&["runs", "--status", "failed"]);
    assert_eq!((said.out.as_str(), said.err.as_str()), ("", "no run that you can read is failed\n"));
    assert_eq!(gate.run(&["runs", "--status", "lost"]).code, 2);
}

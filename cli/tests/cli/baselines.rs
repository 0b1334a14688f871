//! `workspace acknowledge --baseline`

use plangate_api::BaselineRequest;
use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use serde_json::json;

use crate::gate::{Gate, ok};
use crate::runs::run_id;
use crate::terminal::Terminal;

fn with_changes() -> RunId {
    RunId::new("2026-12-01T09:00:00Z".parse().unwrap(), [7; 10])
}

/// A gate that refuses one run, and gives the other this `result`.
fn gate(result: &'static str) -> Gate {
    Gate::answering(move |request, _| {
        let BaselineRequest { runs, validate_only } = serde_json::from_slice(&request.body).unwrap();
        let state =
            json!({ "state": "present", "lineage": "l", "serial": 7, "version_id": "v", "digest": Digest::of(b"") });
        let entry = |run: &RunId| {
            if *run == with_changes() {
                return json!({ "run": run, "name": "app", "result": "refused", "code": "has-changes", "message": "it has changes" });
            }
            json!({
                "run": run, "name": "network", "result": if validate_only { "ready" } else { result }, "state": state,
                "location": "s3://acme/network.tfstate", "commit": "ab".repeat(20), "change": "chg-0123456789abcdef",
            })
        };
        ok(&json!({ "baselines": runs.iter().map(entry).collect::<Vec<_>>() }))
    })
}

fn confirmed(gate: &Gate) -> Vec<RunId> {
    let requests = gate.seen().into_iter().map(|sent| serde_json::from_slice::<BaselineRequest>(&sent.body).unwrap());
    requests.filter(|request| !request.validate_only).flat_map(|request| request.runs).collect()
}

#[test]
fn one_answer_confirms_the_listed_runs_and_no_others() {
    let (good, bad) = (run_id(), with_changes());
    for (runs, answer, result, code, shown) in [
        (&[&good, &good][..], "y", "confirmed", 0, "the baseline of 1 workspace is confirmed"),
        (&[&good], "y", "waiting", 8, "plangate config accept chg-0123456789abcdef"),
        (&[&bad, &good], "y", "confirmed", 3, "app: not confirmed: it has changes"),
        (&[&good], "", "confirmed", 7, "nothing was confirmed"),
    ] {
        let gate = gate(result);
        let mut arguments = vec!["workspace", "acknowledge", "--baseline"];
        arguments.extend(runs.iter().map(|run| run.as_str()));
        let mut terminal = Terminal::start(&gate, &arguments);
        terminal.wait_for("Confirm the baseline of 1 workspace? [y/N]");
        terminal.enter(answer);

        let (screen, ended) = terminal.end();
        assert!(
            screen.contains(shown) && screen.contains("network    s3://acme/network.tfstate, serial 7  abababa"),
            "{screen}"
        );
        assert_eq!((ended, confirmed(&gate)), (Some(code), Vec::from_iter((answer == "y").then(run_id))));
    }
}

#[test]
fn nothing_is_sent_without_a_terminal_or_with_other_arguments() {
    let (gate, run) = (gate("confirmed"), run_id());
    for further in [&[][..], &["--yes"], &["--note", "looked"]] {
        let said = gate.run(&[&["workspace", "acknowledge", "--baseline", run.as_str()], further].concat());
        assert_eq!(said.code, 2, "{said:?}");
    }
    assert!(gate.seen().is_empty());
}

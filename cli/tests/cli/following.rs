//! Following a run: a line for each change, an end at the right place, an exit code for the outcome.

use plangate_api::{ApplyHoursView, ErrorCode, LockHolder, LogAnswer, QuarantineView, QueueView, RunAnswer, RunView};
use plangate_base::digest::Digest;
use plangate_records::run::lifecycle::Status;

use crate::gate::{Gate, Reply, ok, refuse};
use crate::runs::{PROJECTION, answer, now, projection, recent, run, run_id, workspace_id};
use crate::terminal::Terminal;

/// A gate whose run takes a step with every look, and stays in the last.
fn stepping(steps: &'static [Status]) -> Gate {
    let mut looks = 0;
    Gate::answering(move |request, _| {
        if request.target.ends_with("/projection") {
            return ok(&projection());
        }
        let status = steps[looks.min(steps.len() - 1)];
        looks += 1;
        ok(&answer(status))
    })
}

fn watch(gate: &Gate, more: &[&str]) -> crate::gate::Said {
    let id = run_id();
    gate.run(&[&["watch", id.as_str(), "--interval", "0.01"], more].concat())
}

#[test]
fn each_end_of_a_run_is_an_exit_code() {
    for (status, code) in [
        (Status::Applied, 0),
        (Status::NoChanges, 0),
        (Status::Planned, 0),
        (Status::Failed, 4),
        (Status::Rejected, 5),
        (Status::Expired, 6),
        (Status::Canceled, 7),
    ] {
        let gate = Gate::answering(move |request, _| {
            if request.target.ends_with("/projection") { ok(&projection()) } else { ok(&answer(status)) }
        });
        let said = watch(&gate, &[]);
        assert_eq!(said.code, code, "{status} {said:?}");
        let machine = watch(&gate, &["--json"]);
        assert_eq!((machine.code, machine.json()["run"]["status"].as_str()), (code, Some(status.as_str())));
    }
}

#[test]
fn a_run_that_waits_for_approval_ends_the_watch_with_what_is_to_be_decided() {
    use Status::{AwaitingApproval, Evaluating, Planning, Queued};
    let gate = stepping(&[Queued, Queued, Planning, Evaluating, AwaitingApproval]);
    let said = watch(&gate, &[]);
    assert_eq!(said.code, 8, "{said:?}");
    let lines: Vec<_> = said.err.lines().map(|line| line.trim_end().to_owned()).collect();
    assert_eq!(
        lines,
        [
            "05:00:05  queued  behind other runs",
            "05:00:05  planning  holds the workspace's lock",
            "05:00:05  evaluating",
            "05:00:05  awaiting_approval  until 2026-11-30 06:00:00 UTC",
        ]
    );
    let (run, workspace, digest) = (run_id(), workspace_id(), Digest::of(PROJECTION.as_bytes()));
    // How long ago that was depends on the day on which this is read.
    let (before, rest) = said.out.split_once("  expires        ").unwrap();
    let (_ago, after) = rest.split_once(", ").unwrap();
    assert_eq!(
        format!("{before}  expires        {after}"),
        format!(
            "
  + terraform_data.greeting will be created
      + input = (sensitive value)
        # known after apply: id

Plan: 1 to add, 0 to change, 0 to destroy.

{workspace}: 1 to add
  summary        Adds resource `terraform_data.greeting`. Nothing existing changes.
  redacted       1 change is redacted: terraform_data.greeting (input)
  account        123456789012, unless a provider assumes a role
  proposed by    ana
  expires        2026-11-30 06:00:00 UTC

  HIGH           A redacted change to `input` of resource `terraform_data.greeting` may widen access
                 terraform_data.greeting (input)
                 The redacted value cannot be checked.
  unknown        an access setting (`input`) cannot be reviewed, because it is unknown until apply or redacted: terraform_data.greeting (input)

To decide (usually not the proposer):
  plangate approve {run} --projection {digest}
  plangate reject {run} --reason TEXT

1 high finding. Of 1 resource, 1 has findings.
"
        )
    );
}

#[test]
fn the_command_that_approves_is_named_only_if_an_approver_has_the_cli() {
    let approver = |person: &str, places: &[&str]| serde_json::json!({ "person": person, "places": places });
    let cases = [
        (vec![approver("bob", &["slack"])], false),
        (vec![approver("bob", &["slack", "console", "cli"]), approver("cleo", &["slack-message"])], true),
        (vec![approver("bob", &[]), approver("cleo", &["console"]), approver("dan", &["console"])], false),
        (Vec::new(), false),
    ];

    let mut advice = Vec::new();
    for (approvers, has_command) in cases {
        let gate = Gate::answering(move |request, _| match request.path().rsplit('/').next() {
            Some("projection") => ok(&projection()),
            Some("approvers") => ok(&serde_json::json!({ "approvers": approvers })),
            _ => ok(&answer(Status::AwaitingApproval)),
        });
        let watched = watch(&gate, &[]).out;
        for text in [&watched, &gate.run(&["show", run_id().as_str()]).out] {
            assert_eq!(text.contains("plangate approve"), has_command, "{text}");
        }
        advice.push(watched.rsplit("\n\n").nth(1).unwrap().to_owned());
    }
    insta::with_settings!({ snapshot_path => "../snapshots", prepend_module_to_snapshot => false, omit_expression => true }, {
        insta::assert_snapshot!("approvers", advice.join("\n\n"));
    });
}

#[test]
fn a_run_without_changes_is_not_to_be_made_current_beside_another_tool_or_a_branch() {
    use serde_json::json;
    let examples: Vec<serde_json::Value> =
        serde_json::from_str(include_str!("../../../docs/schemas/examples/run.v1.json")).unwrap();
    let pinned = examples.iter().find_map(|run| run.get("pinned")).unwrap();

    for (field, value, is_advised) in [
        ("pull_requests", json!(null), true),
        ("pull_requests", json!({ "repository": "github.com/acme/shop" }), false),
        ("pull_requests", json!({ "repository": "github.com/acme/shop", "only": true }), false),
        ("beside", json!({ "bucket": "old", "key": "shop", "region": "eu-central-1" }), false),
    ] {
        let mut run = json!(answer(Status::NoChanges));
        run["run"]["pinned"] = pinned.clone();
        run["run"]["pinned"]["spec"][field] = value;
        let document = json!({ "kind": "workspace", "id": workspace_id(), "namespace": "n", "owner": "o", "etag": "1", "spec": {}, "known": {} });
        let gate = Gate::answering(move |request, _| match request.path().starts_with("/v1/runs") {
            true => ok(&run),
            false => ok(&json!({ "document": document, "committed": false })),
        });
        let said = watch(&gate, &[]);
        assert_eq!((said.code, said.err.contains("--make-current")), (0, is_advised), "{field}: {said:?}");
    }
}

#[test]
fn a_watch_can_go_on_through_the_approval_to_the_end() {
    use Status::{Applied, Applying, Approved, AwaitingApproval};
    let gate = stepping(&[AwaitingApproval, AwaitingApproval, Approved, Applying, Applied]);
    let said = watch(&gate, &["--to-end"]);
    assert_eq!(said.code, 0, "{said:?}");
    assert_eq!(said.err.lines().count(), 4, "{said:?}");
    assert_eq!(said.out, "applied\n1 added\n");
}

#[test]
fn a_failed_run_says_why_and_what_to_do() {
    let gate = stepping(&[Status::Applying, Status::Failed]);
    let said = watch(&gate, &[]);
    assert_eq!(
        said.out,
        "state-identity-mismatch: serial 5 where 4 was planned\n\
        next: propose again: the state has changed since this plan was made\n"
    );
    assert_eq!(said.code, 4);
}

#[test]
fn a_log_is_followed_until_its_phase_has_ended() {
    let mut looks = 0;
    let gate = Gate::answering(move |request, _| {
        assert!(request.target.contains("/log/plan"));
        looks += 1;
        let page = |lines: &[&str], cursor: Option<&str>, complete| {
            ok(&LogAnswer {
                lines: lines.iter().map(|line| (*line).to_owned()).collect(),
                cursor: cursor.map(str::to_owned),
                complete,
            })
        };
        match looks {
            1 => refuse(ErrorCode::NotThereYet, "there is no log yet"),
            2 => page(&["init\tok", "evil \u{1b}]0;x\u{7}"], Some("c1"), false),
            3 => page(&[], Some("c1"), false),
            4 => page(&["plan"], Some("c2"), false),
            _ => page(&["end"], None, true),
        }
    });
    let id = run_id();
    let said = gate.run(&["log", id.as_str(), "plan", "--follow", "--interval", "0.01"]);
    assert_eq!((said.code, said.out.as_str()), (0, "init\tok\nevil \\u{1b}]0;x\\u{7}\nplan\nend\n"), "{said:?}");
    let cursors: Vec<_> =
        gate.seen().iter().map(|seen| seen.target.split_once("cursor=").map(|(_, cursor)| cursor.to_owned())).collect();
    assert_eq!(cursors, [None, None, Some("c1".into()), Some("c1".into()), Some("c2".into())]);
}

#[test]
fn a_log_that_goes_on_is_shown_as_far_as_it_goes() {
    let gate = Gate::answering(|_, _| {
        ok(&LogAnswer { lines: vec!["one".into()], cursor: Some("same".into()), complete: false })
    });
    let id = run_id();
    let said = gate.run(&["log", id.as_str(), "apply"]);
    assert_eq!((said.code, said.out.as_str()), (0, "one\none\n"), "{said:?}");
    assert_eq!(gate.seen().len(), 2);
}

#[test]
fn the_hours_of_applies_are_shown_with_the_time_at_which_they_change() {
    let hours = |open, until: &str, plans_from: Option<&str>| ApplyHoursView {
        open,
        until: until.parse().ok(),
        plans_from: plans_from.and_then(|from| from.parse().ok()),
    };
    let mut looks = 0;
    let gate = Gate::answering(move |request, _| {
        if request.target.ends_with("/projection") {
            return ok(&projection());
        }
        looks += 1;
        let mut shown = answer(if looks < 3 { Status::Queued } else { Status::AwaitingApproval });
        let morning = "2026-12-01T08:00:00Z";
        shown.run.apply_hours = Some(if looks < 3 {
            hours(false, morning, Some(morning))
        } else {
            hours(true, "2026-11-30T05:30:00Z", None)
        });
        ok(&shown)
    });
    let said = watch(&gate, &[]);
    for (text, part) in [
        (&said.err, "waiting for the maintenance window: planning can start at 2026-12-01 08:00:00 UTC\n"),
        (&said.err, "can be applied until 2026-11-30 05:30:00 UTC\n"),
        (&said.out, "apply hours    can be applied until 2026-11-30 05:30:00 UTC\n"),
    ] {
        assert_eq!(text.matches(part).count(), 1, "{part}: {said:?}");
    }
}

/// A run that waits in the queue of its workspace.
fn queued(queue: QueueView) -> RunAnswer {
    RunAnswer { run: RunView { queue: Some(queue), ..run(Status::Queued).into() } }
}

#[test]
fn a_queued_run_names_what_it_waits_for_once_for_each_change() {
    let holder = |status| LockHolder {
        run: "run-01maba7k3qaaaaaaaaaaaaaaaa".parse().unwrap(),
        proposer: "ben".parse().unwrap(),
        on_behalf_of: None,
        status,
        since: recent(status).proposed_at,
    };
    let behind = move |status, position| {
        queued(QueueView { position: Some(position), length: 2, holder: Some(holder(status)), quarantine: None })
    };
    let mut looks = 0;
    let gate = Gate::answering(move |_, _| {
        looks += 1;
        match looks {
            1 | 2 => ok(&behind(Status::AwaitingApproval, 2)),
            3 | 4 => ok(&behind(Status::Applying, 1)),
            _ => ok(&answer(Status::Canceled)),
        }
    });
    let said = watch(&gate, &[]);
    assert_eq!(
        said.err,
        "\
05:00:05  queued
          waiting for run-01maba7k3qaaaaaaaaaaaaaaaa by ben, awaiting_approval for 2 h 30 min
          position 2 of 2 in the queue
          waiting for run-01maba7k3qaaaaaaaaaaaaaaaa by ben, applying for 2 h 30 min
          position 1 of 2 in the queue
05:00:05  canceled
"
    );
}

#[test]
fn a_quarantine_is_reported_at_once_with_the_command_that_explains_it() {
    let quarantine = QuarantineView { run: run_id(), since: now(), command: "plangate workspace get ws-1".to_owned() };
    let mut looks = 0;
    let gate = Gate::answering(move |_, _| {
        looks += 1;
        let closed = QueueView { position: Some(1), length: 1, holder: None, quarantine: Some(quarantine.clone()) };
        if looks == 1 { ok(&queued(closed)) } else { ok(&answer(Status::Canceled)) }
    });
    let said = watch(&gate, &[]);
    assert!(said.err.contains("the workspace has been quarantined since 2026-11-30 05:00:00 UTC"), "{said:?}");
    assert!(said.err.contains("`plangate workspace get ws-1`"), "{said:?}");
}

/// A gate with a run that stays in `planning`. Its log is readable or refused.
fn planning(may_read_logs: bool) -> Gate {
    Gate::answering(move |request, _| match request.target.contains("/log/plan") {
        false => ok(&answer(Status::Planning)),
        true if may_read_logs => {
            let lines = vec!["init".to_owned(), "terraform_data.slow: Refreshing state...".to_owned(), String::new()];
            ok(&LogAnswer { lines, cursor: None, complete: false })
        }
        true => refuse(ErrorCode::NotPermitted, "no"),
    })
}

#[test]
fn ctrl_c_reports_that_the_run_continues_and_ends_as_the_signal_does() {
    let gate = planning(true);
    let id = run_id();
    let mut terminal = Terminal::start(&gate, &["watch", id.as_str(), "--interval", "0.05"]);
    terminal.wait_for("terraform_data.slow: Refreshing state...");
    let process = rustix::process::Pid::from_child(&terminal.program);
    rustix::process::kill_process(process, rustix::process::Signal::INT).unwrap();
    let (shown, code) = terminal.end();
    // A shell shows 130 for a program that the signal has ended.
    assert_eq!(code, None, "{shown}");
    let report =
        format!("{id} continues; follow it with `plangate watch {id}`, or cancel it with `plangate cancel {id}`\n");
    assert!(shown.ends_with(&report), "{shown}");
}

#[test]
fn who_may_not_read_logs_sees_the_command_and_the_api_is_not_asked_again() {
    let gate = planning(false);
    let mut terminal = Terminal::start(&gate, &["watch", run_id().as_str(), "--interval", "0.05"]);
    terminal.wait_for("see `plangate log run-");
    while gate.seen().len() < 6 {
        std::thread::sleep(std::time::Duration::from_millis(10));
    }
    assert_eq!(gate.seen().iter().filter(|seen| seen.target.contains("/log/")).count(), 1);
    terminal.program.kill().unwrap();
    terminal.end();
}

#[test]
fn a_log_without_a_phase_is_that_of_the_last_one_and_a_missing_phase_is_explained() {
    let logged = |status: Status| {
        Gate::answering(move |request, _| match request.target.split_once("/log/") {
            None => ok(&answer(status)),
            Some((_, phase)) => {
                let lines =
                    if phase == "apply" && status != Status::Applied { Vec::new() } else { vec![phase.to_owned()] };
                ok(&LogAnswer { lines, cursor: None, complete: true })
            }
        })
    };
    let id = run_id();
    assert_eq!(logged(Status::Applied).run(&["log", id.as_str()]).out, "apply\n");
    assert_eq!(logged(Status::Rejected).run(&["logs", id.as_str()]).out, "plan\n");
    let said = logged(Status::Rejected).run(&["log", id.as_str(), "apply"]);
    assert_eq!(
        (said.code, said.out.as_str(), said.err.as_str()),
        (0, "", "nothing was applied: the run has ended as `rejected`\n")
    );
}

#[test]
fn times_have_the_time_zone_of_the_reader() {
    let gate = stepping(&[Status::Expired]);
    let zone = [("TZ", "CET-1CEST,M3.5.0,M10.5.0/3")];
    let said = crate::gate::run(Some(&gate.address()), &["watch", run_id().as_str()], &zone);
    assert_eq!(said.err, "06:00:05  expired\n");
    assert!(said.out.starts_with("expired: not approved before 2026-11-30 07:00:00 CET"), "{said:?}");
    let said = crate::gate::run(Some(&gate.address()), &["watch", run_id().as_str()], &[("TZ", "Nowhere/Else")]);
    assert!(said.out.contains("06:00:00 UTC"), "{said:?}");
}

#[test]
fn expired_credentials_end_the_watch_with_the_command_that_continues_it() {
    let mut looks = 0;
    let gate = Gate::answering(move |_, _| {
        looks += 1;
        if looks % 2 == 1 {
            ok(&answer(Status::Applying))
        } else {
            Reply::new(403, r#"{"message":"Forbidden"}"#.to_owned())
        }
    });

    let said = watch(&gate, &[]);
    assert_eq!(said.code, 3, "{said:?}");
    assert!(said.err.contains("expired") && said.err.contains(&format!("`plangate watch {}`", run_id())), "{said:?}");
    assert_eq!(watch(&gate, &["--json"]).json()["error"]["reason"], "request-refused");
}

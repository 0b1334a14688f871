//! `plangate status`, and `plangate dismiss --everywhere`

use plangate_base::ids::{RunId, WorkspaceId};
use plangate_records::run::lifecycle::Status;
use serde_json::{Value, json};

use crate::gate::{Gate, ok};
use crate::runs::{now, run, run_id};

fn id(number: u16) -> WorkspaceId {
    let [high, low] = number.to_be_bytes();
    WorkspaceId::new([high, low, 0, 0, 0, 0, 0, 0, 0, 0])
}

fn numbered(number: u8) -> RunId {
    RunId::new(now(), [number; 10])
}

fn workspace(number: u16, name: &str, reads: &[u16], mut status: Value) -> Value {
    status.as_object_mut().unwrap().entry("lock").or_insert("free".into());
    let reads: Vec<Value> = reads.iter().map(|source| json!({ "workspace": id(*source) })).collect();
    json!({ "kind": "workspace", "id": id(number), "namespace": "shop", "owner": "o", "etag": "1", "spec": { "name": name, "reads": reads }, "status": status })
}

/// The checklist of a failed apply.
fn retry_or_rollback(name: &str, run: u8) -> Value {
    let commands = json!([
        { "action": "repeat", "workspace": id(0), "command": format!("plangate propose --again {}", numbered(run)) },
        { "action": "roll-back", "workspace": id(0), "command": format!("plangate rollback {name}") },
    ]);
    let step =
        json!({ "code": "fix-apply", "is_done": false, "role": "author", "action": "fix it.", "commands": commands });
    json!({ "state": "apply-failed", "steps": [step] })
}

/// A run in the first workspace that waits for approval, with other fields.
fn waiting(number: u8, fields: Value) -> Value {
    let mut record = json!(run(Status::AwaitingApproval));
    (record["id"], record["workspace"]) = (json!(RunId::new(now(), [number; 10])), json!(id(0)));
    record.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
    record
}

/// A gate in which `bob` of the group `data` approves.
fn gate(workspaces: Vec<Value>, waiting: Vec<Value>) -> Gate {
    Gate::answering(move |request, _| match (request.path(), request.parameter("status").as_deref()) {
        ("/v1/whoami", _) => {
            let grant = json!({ "person": "bob", "namespaces": ["shop"], "actions": ["read", "propose", "approve"] });
            ok(&json!({ "identity": "arn", "person": "bob", "groups": ["data"], "grants": [grant] }))
        }
        ("/v1/workspaces", Some("true")) => ok(&json!({ "documents": workspaces })),
        ("/v1/runs", Some("awaiting_approval")) => ok(&json!({ "runs": waiting })),
        (path, _) if path.ends_with("/dismiss") => ok(&json!({ "dismissed": true })),
        _ => ok(&json!({ "runs": [] })),
    })
}

#[test]
fn a_run_waits_for_me_only_if_my_approval_counts() {
    let needs = |group: &str| json!({ "required_approvals": [{ "group": group, "people": 1, "reasons": [] }] });
    let own = json!({ "proposer": { "person": "ci", "arn": "arn", "on_behalf_of": "bob" } });
    let runs = vec![waiting(1, json!({})), waiting(2, needs("data")), waiting(3, needs("security")), waiting(4, own)];
    let ids: Vec<Value> = runs.iter().map(|run| run["id"].clone()).collect();
    let status = gate(vec![workspace(0, "shop", &[], json!({}))], runs).run(&["--json", "status"]).json();
    let listed =
        |name: &str| status[name].as_array().unwrap().iter().map(|entry| entry["run"].clone()).collect::<Vec<_>>();
    assert_eq!((listed("waiting"), listed("open")), (ids[..2].to_vec(), ids[2..].to_vec()));
    assert_eq!(status["waiting"][0]["next"][0], format!("plangate approve {}", ids[0].as_str().unwrap()));
}

#[test]
fn a_run_with_an_obstacle_before_its_approval_is_only_shown() {
    use plangate_api::{ChangeState, Checklist, Step, StepCode};
    for (first, verb) in [(StepCode::MergeOrRevert, "show"), (StepCode::Approve, "approve")] {
        let mut run = waiting(1, json!({}));
        run["checklist"] = json!(Checklist::from_steps(vec![Step::new(first, "do it.")], ChangeState::Waiting));
        let command = format!("plangate {verb} {}", run["id"].as_str().unwrap());
        let status = gate(vec![workspace(0, "shop", &[], json!({}))], vec![run]).run(&["--json", "status"]).json();
        assert_eq!(status["waiting"][0]["next"][0], command);
    }
}

#[test]
fn a_list_marks_a_name_that_only_a_bot_gave() {
    let claimed = json!({ "proposer": { "person": "ci", "arn": "arn", "on_behalf_of": "bob" } });
    let said = gate(vec![workspace(0, "shop", &[], json!({}))], vec![waiting(1, json!({})), waiting(2, claimed)])
        .run(&["status"]);
    assert_eq!(said.out.matches("(claimed)").count(), 1, "{said:?}");
}

#[test]
fn no_next_step_would_be_refused_or_repeat_an_open_run() {
    let back = waiting(1, json!({ "provenance": { "undoes_drift": true } }));
    let show = json!(format!("plangate show {}", back["id"].as_str().unwrap()));
    let shop = workspace(0, "shop", &[], json!({ "frozen": ["gate"], "drift": run_id() }));
    let status = gate(vec![shop], vec![back]).run(&["--json", "status"]).json();
    assert_eq!((&status["waiting"], &status["open"][0]["next"][0]), (&json!([]), &show));
    assert_eq!((&status["problems"][0]["next"], &status["problems"][1]["next"][1]), (&json!([]), &show));
}

#[test]
fn each_problem_among_a_thousand_workspaces_has_a_next_step_after_four_requests() {
    let last = |number| json!({ "id": numbered(number), "status": "failed", "proposed_at": now() });
    let problems = [
        (
            "a",
            json!({ "lock": "quarantined", "run": numbered(1), "failed_apply": numbered(1), "last_run": last(1) }),
            "quarantined",
            "workspace get a".to_owned(),
        ),
        (
            "b",
            json!({ "lock": "held", "run": numbered(2), "holder_has_ended": true }),
            "locked",
            "workspace get b".to_owned(),
        ),
        ("c; rm", json!({ "frozen": ["workspace"] }), "frozen", "workspace get 'c; rm'".to_owned()),
        (
            "d",
            json!({ "failed_apply": numbered(3), "checklist": retry_or_rollback("d", 3), "last_run": last(3) }),
            "apply-failed",
            "rollback d".to_owned(),
        ),
        ("e", json!({ "last_run": last(4) }), "failed", format!("show {}", numbered(4))),
        ("f", json!({ "drift": numbered(5) }), "drifted", "drift accept f FOLDER".to_owned()),
        ("g", json!({ "failed_check": numbered(6) }), "drift-check-failed", format!("show {}", numbered(6))),
    ];
    let mut workspaces: Vec<Value> =
        (0..).zip(&problems).map(|(at, (name, status, ..))| workspace(at, name, &[], status.clone())).collect();
    workspaces.extend((7..1000).map(|at| workspace(at, &format!("fine-{at}"), &[], json!({}))));
    let gate = gate(workspaces, Vec::new());
    let status = gate.run(&["--json", "status"]).json();
    assert_eq!(gate.seen().len(), 4);
    let found: Vec<Value> = status["problems"]
        .as_array()
        .unwrap()
        .iter()
        .map(|one| json!([one["name"], one["state"], one["next"].as_array().unwrap().last()]))
        .collect();
    assert_eq!(found, problems.map(|(name, _, state, next)| json!([name, state, format!("plangate {next}")])));
    assert!(
        gate.run(&["status"]).out.ends_with("1000 workspaces: 0 for you to decide, 7 problems, 0 runs in progress\n")
    );
}

#[test]
fn a_run_that_ends_between_two_requests_and_an_emptied_frozen_workspace_are_no_problems() {
    let statuses = [
        json!({ "lock": "held", "run": run_id(), "holder_has_ended": false }),
        json!({ "frozen": ["workspace"], "destroyed": true }),
        json!({ "lock": "held", "run": run_id(), "holder_has_ended": true }),
    ];
    let workspaces =
        (0..).zip(statuses).map(|(at, status)| workspace(at, &format!("shop-{at}"), &[], status)).collect();
    let problems = gate(workspaces, Vec::new()).run(&["--json", "status"]).json()["problems"].take();
    assert_eq!((problems.as_array().unwrap().len(), &problems[0]["name"]), (1, &json!("shop-2")));
    assert_eq!(problems[0]["steps"][0]["action"], "inspect");
}

#[test]
fn a_failed_run_is_no_problem_only_in_a_workspace_that_is_both_emptied_and_frozen() {
    let failed = json!({ "id": run_id(), "status": "failed", "proposed_at": "2026-01-01T00:00:00Z" });
    let statuses = [
        json!({ "last_run": failed, "frozen": ["workspace"], "destroyed": true }),
        json!({ "last_run": failed, "frozen": ["workspace"] }),
        json!({ "last_run": failed, "destroyed": true }),
    ];
    let workspaces =
        (0..).zip(statuses).map(|(at, status)| workspace(at, &format!("shop-{at}"), &[], status)).collect();
    let status = gate(workspaces, Vec::new()).run(&["--json", "status"]).json();
    let problems = status["problems"].as_array().unwrap().iter();
    let failed = Vec::from_iter(problems.filter(|one| one["state"] == "failed").map(|one| &one["name"]));
    assert_eq!(failed, ["shop-1", "shop-2"]);
}

#[test]
fn the_page_lists_workspaces_after_those_that_they_read_and_keeps_names_as_text() {
    let layers = [("app", &[1, 2][..]), ("cluster", &[2]), ("net<script>", &[]), ("a-loop", &[4]), ("b-loop", &[3])];
    let workspaces = (0..).zip(layers).map(|(at, (name, reads))| workspace(at, name, reads, json!({}))).collect();
    let page = gate(workspaces, Vec::new()).run(&["status", "--html", "-"]).out;
    let names: Vec<&str> = page.split("<div><dt>").skip(1).map(|rest| rest.split_once('<').unwrap().0).collect();
    assert_eq!(names, ["net&#60;script&#62;", "cluster", "app", "a-loop", "b-loop"]);
    assert!(page.contains("after net&#60;script&#62;; before app; no run yet"), "{page}");
    assert_eq!((page.matches("dependency cycle").count(), page.matches("<script>").count()), (2, 1));
}

/// A stopped change or a cause of a pause, with other fields.
fn stopped(run: u8, fields: Value) -> Value {
    let mut entry = json!({ "run": numbered(run), "text": "a change", "can_dismiss": true });
    entry.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
    entry
}

fn with_statuses(statuses: impl IntoIterator<Item = Value>) -> Gate {
    gate((0..).zip(statuses).map(|(at, status)| workspace(at, &format!("shop-{at}"), &[], status)).collect(), vec![])
}

fn dismissals(gate: &Gate) -> Vec<(String, Value)> {
    let sent = gate.seen().into_iter().filter(|request| request.method == "POST");
    sent.map(|request| (request.path().split('/').nth(3).unwrap().to_owned(), request.json()["run"].take())).collect()
}

/// The apply of run 1 has failed. Run 9 is another incident with the same words.
fn after_a_failed_apply() -> Gate {
    let after = |runs: &[u8]| {
        let upstream = Vec::from_iter(runs.iter().copied().map(numbered));
        json!({ "origin": { "kind": "upstream", "upstream": upstream } })
    };
    with_statuses([
        json!({ "failed_apply": numbered(1), "checklist": retry_or_rollback("shop-0", 1), "paused": [stopped(1, json!({})), stopped(9, json!({}))] }),
        json!({ "stops": [stopped(2, after(&[1]))], "paused": [stopped(9, json!({}))] }),
        json!({ "stops": [stopped(3, after(&[2]))] }),
        json!({ "paused": [stopped(1, json!({ "can_dismiss": false }))] }),
        json!({ "stops": [stopped(4, after(&[1, 8]))] }),
        json!({ "paused": [stopped(1, json!({ "origin": { "kind": "other", "has_older": true } }))] }),
    ])
}

#[test]
fn people_read_one_entry_and_one_step_for_each_incident_and_json_keeps_all() {
    let gate = after_a_failed_apply();
    assert_eq!(gate.run(&["--json", "status"]).json()["problems"].as_array().unwrap().len(), 9);

    let text = gate.run(&["status"]).out;
    let commands = Vec::from_iter(text.lines().map(str::trim).filter(|line| line.starts_with("plangate ")));
    let dismiss = format!("plangate dismiss {} --everywhere --reason TEXT", numbered(9));
    assert_eq!(commands, [&format!("plangate propose --again {}", numbered(1)), &dismiss]);
    assert!((0..6).all(|at| text.contains(&format!("shop-{at}"))), "{text}");
    for shown in [text, gate.run(&["status", "--html", "-"]).out] {
        assert_eq!(["blocked: ", "needs approval: "].map(|hold| shown.matches(hold).count()), [1, 1]);
    }
}

#[test]
fn a_stopped_change_is_a_problem_only_where_it_prevents_auto_approval() {
    for has_auto_approval in [false, true] {
        let mut shop = workspace(0, "shop", &[], json!({ "stops": [stopped(1, json!({}))] }));
        shop["spec"]["automatic_approval"] = json!(has_auto_approval);
        let gate = gate(vec![shop], Vec::new());

        let text = gate.run(&["status"]).out;
        assert_eq!((text.contains(", 1 problem,"), text.contains("plangate dismiss")), (has_auto_approval, true));
        assert_eq!(gate.run(&["--json", "status"]).json()["problems"][0]["state"], "stop");
    }
}

#[test]
fn a_cause_is_dismissed_after_its_list_and_only_where_it_is_permitted_and_alone() {
    let gate = after_a_failed_apply();
    let run = numbered(1);
    let arguments = ["--json", "dismiss", run.as_str(), "--everywhere", "--reason", "harmless", "--yes"];
    let unconfirmed = gate.run(&arguments[..6]);
    assert_eq!((unconfirmed.code, dismissals(&gate)), (2, vec![]));
    assert!((0..6).all(|at| unconfirmed.err.contains(&format!("shop-{at}"))), "{unconfirmed:?}");

    let places = gate.run(&arguments).json()["places"].take();
    let obstacles = Vec::from_iter(places.as_array().unwrap().iter().filter_map(|one| one["obstacle"].as_str()));
    assert_eq!(obstacles, ["not-permitted", "other-cause", "other-cause"]);
    assert_eq!(dismissals(&gate), [(0, 1), (1, 2), (2, 3)].map(|(at, run)| (id(at).to_string(), json!(numbered(run)))));
}

#[test]
fn a_cancel_is_one_cause_only_within_its_repository() {
    let of = |run, repository: &str, kind: &str| {
        let id = json!({ "repository": format!("github.com/acme/{repository}"), "number": 2 });
        json!({ "stops": [stopped(run, json!({ "pull_request": id, "origin": { "kind": kind } }))] })
    };
    let gate =
        with_statuses([of(1, "a", "canceled"), of(2, "A", "canceled"), of(3, "b", "canceled"), of(4, "a", "rejected")]);
    let dismiss = |name| gate.run(&["dismiss", name, "--everywhere", "--reason", "harmless", "--yes"]).code;
    assert_eq!((dismiss("--pull-request=2"), dismissals(&gate)), (2, vec![]));

    let run = numbered(1);
    assert_eq!(dismiss(run.as_str()), 0);
    assert_eq!(dismissals(&gate), [(0, 1), (1, 2)].map(|(at, run)| (id(at).to_string(), json!(numbered(run)))));
}

#[test]
fn a_workspace_is_listed_as_applied_only_if_nothing_else_matters() {
    let last =
        |is_obsolete| json!({ "id": run_id(), "status": "failed", "proposed_at": now(), "is_obsolete": is_obsolete });
    for (mut status, label) in [
        (json!({ "last_run": last(true) }), "applied"),
        (json!({ "last_run": last(false) }), "last run failed"),
        (json!({ "lock": "held", "run": run_id(), "holder_status": "awaiting_approval" }), "awaiting approval"),
        (json!({ "lock": "held", "run": run_id(), "frozen": ["gate"] }), "frozen"),
        (json!({ "migration": "beside" }), "side by side"),
        (json!({ "drift": run_id() }), "drifted"),
        (json!({ "changed_inputs": run_id() }), "behind its inputs"),
        (json!({ "destroyed": true }), "destroyed"),
    ] {
        status["last_apply"] = json!(numbered(1));
        let said = with_statuses([status]).run(&["workspace", "list"]);
        assert!(said.out.ends_with(&format!("  {label}\n")), "{label}: {said:?}");
    }
}

/// A gate in which only the bot `coder` is unanswered.
fn with_bots(action: &str) -> Gate {
    let grant = json!({ "person": "bob", "workspaces": ["*"], "actions": [action] });
    let me = json!({ "identity": "arn", "person": "bob", "grants": [grant] });
    let forge = json!([{ "host": "github.com", "user": 7 }]);
    let principals = [
        json!({ "person": "coder", "bot": true, "forge": forge }),
        json!({ "person": "portal", "bot": true, "forge": forge, "writes_on_request": true }),
        json!({ "person": "formatter", "bot": true, "forge": forge, "writes_on_request": false }),
        json!({ "person": "renovate", "bot": true, "forge": forge }),
        json!({ "person": "ci", "bot": true, "iam": [{ "account": "111122223333", "role": "ci" }] }),
        json!({ "person": "bob", "forge": forge }),
    ]
    .map(|spec| json!({ "kind": "principal", "id": spec["person"], "namespace": "n", "owner": "o", "etag": "1", "spec": spec }));
    Gate::answering(move |request, _| match request.path() {
        "/v1/whoami" => ok(&me),
        "/v1/principals" => ok(&json!({ "documents": principals })),
        _ => ok(&json!({ "documents": [], "runs": [], "changes": [] })),
    })
}

#[test]
fn an_administrator_is_asked_about_each_unanswered_bot() {
    let gate = with_bots("administer");
    let waiting = gate.run(&["--json", "status"]).json()["waiting"].take();
    let next = json!(["plangate principal edit coder"]);
    assert_eq!((&waiting[0]["state"], &waiting[0]["next"]), (&json!("bot-unanswered"), &next));
    assert_eq!(waiting.as_array().unwrap().len(), 1);
    let said = gate.run(&["status"]);
    assert!(said.code == 0 && said.out.contains("`writes_on_request`"), "{said:?}");
}

#[test]
fn nobody_is_asked_about_a_bot_who_cannot_answer() {
    assert_eq!(with_bots("approve").run(&["--json", "status"]).json()["waiting"], json!([]));
}

//! Snapshots of what a person reads: the help of every command, and the output of commands on made-up data.
//!
//! A change of wording fails here. `INSTA_UPDATE=always cargo test -p plangate --test cli output` writes the new texts to
//! `cli/tests/snapshots`, where they are reviewed as a diff.

use plangate_api::{
    AnnotationAnswer, AnnotationView, Document, DocumentsAnswer, ErrorCode, LogAnswer, RunAnswer, RunsAnswer,
};
use plangate_records::run::lifecycle::Status;
use plangate_records::settings::DocumentKind;
use serde_json::json;

use crate::audit::records::reviewed;
use crate::gate::{Gate, Reply, Request, Said, ok, refuse, run, write};
use crate::runs::{answer, events, now, page, projection, recent, run as run_record, run_id, workspace_id};
use crate::settings::workspace_in_trouble;

/// Compares a text with the committed file `cli/tests/snapshots/NAME.snap`.
fn compare(name: &str, text: &str) {
    let mut settings = insta::Settings::clone_current();
    settings.set_snapshot_path("../../snapshots");
    settings.set_prepend_module_to_snapshot(false);
    settings.set_omit_expression(true);
    settings.bind(|| insta::assert_snapshot!(name, text));
}

/// A command with its two output streams and its exit code.
fn shown(arguments: &[&str], said: &Said) -> String {
    let line = |stream: &str, text: &str| match text {
        "" => String::new(),
        text if text.ends_with('\n') => format!("[{stream}]\n{text}"),
        text => format!("[{stream}]\n{text}\n"),
    };
    let command = format!("$ plangate {}", arguments.join(" "));
    format!("{command}\n{}{}[exit code] {}\n\n", line("stdout", &said.out), line("stderr", &said.err), said.code)
}

/// What a gate's commands print, one after the other. The gate's port differs each time.
fn transcript(gate: &Gate, commands: &[&[&str]]) -> String {
    let all: String = commands.iter().map(|arguments| shown(arguments, &gate.run(arguments))).collect();
    // The number alone can also be a part of an account or a digest.
    all.replace(&format!("127.0.0.1:{}", gate.port()), "127.0.0.1:PORT")
}

/// The help of a command and of the commands below it.
fn help(words: &[&str], text: &mut String) {
    let said = run(None, &[words, &["--help"]].concat(), &[]);
    assert_eq!((said.code, said.err.as_str()), (0, ""), "{words:?}");
    *text += &format!("$ plangate {}\n{}\n", [words, &["--help"]].concat().join(" "), said.out);
    // The name of a command is indented by two spaces, the following lines of its description by more. Arguments are in
    // brackets.
    let commands = said.out.split("\nOptions:\n").next().unwrap_or_default();
    // The top-level help continues with an example, and with lines like `Audit:  audit, annotate`.
    let (commands, others) = commands.split_once("\nOther commands:\n").unwrap_or((commands, ""));
    let commands = commands.split("\nExample:\n").next().unwrap_or_default();
    let others = others.lines().filter_map(|line| line.split_once(':')).flat_map(|(_, names)| names.split(','));
    let names = commands.lines().filter_map(|line| line.strip_prefix("  "));
    let names = names.filter(|line| line.starts_with(|first: char| first.is_ascii_lowercase()));
    for name in names.chain(others).filter_map(|line| line.split_whitespace().next()).filter(|name| *name != "help") {
        help(&[words, &[name]].concat(), text);
    }
}

#[test]
fn the_short_help_fits_a_terminal_of_24_lines() {
    let short = run(None, &["-h"], &[]).out;
    assert!(short.lines().count() < 24, "{short}");
    assert_eq!(run(None, &[], &[]).err, short);
    compare("short-help", &short);
}

#[test]
fn the_help_of_every_command_is_reviewed() {
    let mut text = String::new();
    help(&[], &mut text);
    assert!(text.contains("$ plangate audit verify --help\n"), "commands below commands are shown too");
    compare("help", &text);
}

/// A gate with a run of this record.
fn gate_with(record: plangate_records::run::Run) -> Gate {
    let status = record.status;
    Gate::answering(move |request, _| match (request.method.as_str(), request.target.split('?').next().unwrap()) {
        ("GET", "/v1/runs") => {
            let listed = plangate_records::run::Run { proposed_at: recent(status).proposed_at, ..record.clone() };
            ok(&RunsAnswer { runs: vec![listed.into()], cursor: None })
        }
        ("GET", target) if target.ends_with("/projection") => ok(&projection()),
        ("GET", target) if target.ends_with("/audit") => ok(&page(&events(status), None)),
        ("GET", target) if target.contains("/log/") => {
            ok(&LogAnswer { lines: vec!["Initializing the backend...".to_owned()], cursor: None, complete: true })
        }
        ("GET", _) => ok(&RunAnswer { run: record.clone().into() }),
        ("POST", target) if target.ends_with("/annotations") => {
            let by = plangate_records::run::Actor::gate("api");
            let annotation = AnnotationView { seq: 4, by, at: now(), note: "a note".to_owned(), corrects: None };
            ok(&AnnotationAnswer { run: run_id(), annotation })
        }
        ("POST", target) if target.ends_with("/cancel") => ok(&answer(status)),
        _ => refuse(ErrorCode::DistinctApproverRequired, "ana proposed this run"),
    })
}

/// The text without how long ago something was, because that depends on the day of the test.
fn without_distances(text: &str) -> String {
    let line = |line: &str| match line.split_once(" ago, ") {
        Some((before, after)) => format!("{:<17}{after}\n", before.get(..16).unwrap_or_default()),
        None => format!("{line}\n"),
    };
    text.lines().map(line).collect()
}

#[test]
fn the_output_about_runs_is_reviewed() {
    let id = run_id();
    let run = id.as_str();
    let mut text = transcript(
        &gate_with(reviewed()),
        &[
            &["runs"],
            &["show", run],
            &["show", run, "--markdown"],
            &["audit", run],
            &["log", run, "plan"],
            &["annotate", run, "--note", "a note"],
            &["watch", run],
        ],
    );
    text += &transcript(
        &gate_with(run_record(Status::AwaitingApproval)),
        &[&["watch", run], &["approve", run, "--yes"], &["approve", run], &["reject", run, "--reason", "too much"]],
    );
    for status in [Status::Planned, Status::Failed, Status::Rejected, Status::Canceled, Status::NoChanges] {
        text += &transcript(&gate_with(run_record(status)), &[&["watch", run]]);
    }
    for status in [Status::Planning, Status::Canceled] {
        text += &transcript(&gate_with(run_record(status)), &[&["cancel", run]]);
    }
    // Whether a plan has expired depends on the day on which the test runs.
    compare("runs", &without_distances(&text.replace(" UTC (past)", " UTC")));
}

/// A gate with a document of each kind.
fn configured(request: &Request) -> Reply {
    let frozen = json!({"scope": "gate", "by": "ana", "at": now(), "reason": "an incident"});
    let document = |kind, id: &str, spec| Document {
        source: None,
        profile: None,
        status: None,
        kind,
        id: id.to_owned(),
        namespace: "shop".to_owned(),
        owner: "team-pay".to_owned(),
        etag: "e-7".to_owned(),
        spec,
        lock: None,
        known: None,
        baseline: None,
        migration: None,
        drift: None,
        automatic_approvals: None,
        shadow_reviews: None,
        standing: None,
    };
    let documents = match (request.method.as_str(), request.path()) {
        ("GET", "/v1/policies") => vec![document(DocumentKind::Policy, "standard", json!({}))],
        ("GET", "/v1/principals") => vec![document(DocumentKind::Principal, "ana", json!({"person": "ana"}))],
        ("GET", "/v1/grants") => {
            let spec = json!({"person": "ana", "actions": ["read", "propose"], "workspaces": [workspace_id()]});
            vec![document(DocumentKind::Grant, "ana-shop", spec)]
        }
        ("GET", "/v1/workspaces") => {
            let spec = json!({"name": "payments", "engine": {"name": "opentofu", "version": "1.11.6"}});
            vec![document(DocumentKind::Workspace, workspace_id().as_str(), spec)]
        }
        ("GET", "/v1/gate") => return ok(&json!({"frozen": frozen})),
        ("POST", "/v1/freeze") => return ok(&json!({"frozen": frozen})),
        ("POST", target) if target.ends_with("freeze") => {
            return ok(&json!({"state": "free", "fence": 1, "waiting": 0, "frozen": [frozen]}));
        }
        ("POST", _) => return ok(&json!({})),
        ("PUT", _) => {
            let mut answer = workspace_in_trouble();
            answer["committed"] = true.into();
            return ok(&answer);
        }
        _ => return ok(&workspace_in_trouble()),
    };
    ok(&DocumentsAnswer { documents, cursor: None, revision: None })
}

#[test]
fn the_output_about_configuration_is_reviewed() {
    let id = run_id();
    let gate = Gate::answering(|request, _| configured(request));
    let text = transcript(
        &gate,
        &[
            &["workspace", "list"],
            &["workspace", "get", "payments"],
            &["workspace", "get", "unknown"],
            &["workspace", "acknowledge", "payments", "--run", id.as_str(), "--note", "all there"],
            &["policy", "list"],
            &["grant", "list"],
            &["principal", "list"],
            &["freeze", "payments", "--reason", "an incident"],
            &["freeze", "--gate", "--reason", "an incident"],
            &["unfreeze", "payments", "--reason", "over"],
            &["gate"],
        ],
    );
    compare("configuration", &text);
}

#[test]
fn the_output_of_commands_without_a_gate_is_reviewed() {
    let folder = tempfile::tempdir().unwrap();
    write(folder.path(), "source/main.tf", "resource \"terraform_data\" \"greeting\" {}\n");
    write(folder.path(), "plan.json", &crate::offline::document());
    write(folder.path(), "policy.json", r#"{"schema":"plangate.policy.v1","max_changes":{"update":0}}"#);
    write(folder.path(), "vectors/one/case.json", r#"{"title":"t","shows":["V14"],"expected":{"verdict":"approve"}}"#);
    write(folder.path(), "vectors/one/verdict.json", r#"{"decision":"reject"}"#);
    let place = folder.path().to_str().unwrap();
    let at = |name: &str| format!("{place}/{name}");
    let (source, plan, policy, vectors) = (at("source"), at("plan.json"), at("policy.json"), at("vectors"));
    let text: String = [
        ["bundle", &source].as_slice(),
        &["project", &plan],
        &["project", &policy],
        &["project", &at("missing.json")],
        &["guard", "--policy", &policy, &plan],
        &["guard", "--policy", &plan, &plan],
        &["conformance", &vectors],
        &["break-glass", "print", "payments"],
        &["runs"],
        &["audit"],
    ]
    .iter()
    .map(|arguments| shown(arguments, &run(None, arguments, &[])))
    .collect();
    compare("offline", &text.replace(place, "FOLDER"));
}

#[test]
fn the_messages_about_a_gate_that_does_not_work_are_reviewed() {
    let mut text = String::new();
    for reply in [
        || Reply::new(403, r#"{"message":"Forbidden"}"#),
        || Reply::new(404, "<html>"),
        || Reply::new(200, "<html>"),
        || refuse(ErrorCode::NotPermitted, "you may not do this"),
    ] {
        text += &transcript(&Gate::answering(move |_, _| reply()), &[&["runs"]]);
    }
    text += &transcript(
        &Gate::answering(|_, _| Reply::HangUp),
        &[&["reject", run_id().as_str(), "--reason", "no", "--projection", &projection().digest.to_string()]],
    );
    compare("errors", &text);
}

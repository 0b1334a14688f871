//! The completions of bash, and the hints after commands of other tools.

use std::path::Path;
use std::process::Command;

use plangate_api::{DocumentsAnswer, ErrorCode, RunsAnswer};
use plangate_records::run::lifecycle::Status;

use crate::gate::{Gate, Reply, ok, prepared, refuse, run};
use crate::runs::{recent, run_id};

/// What bash offers for a line whose last word is being typed.
fn offered(api: &str, line: &[&str], more: &[(&str, &str)]) -> Vec<String> {
    let home = tempfile::tempdir().unwrap();
    let program = Path::new(env!("CARGO_BIN_EXE_plangate"));
    let script = String::from_utf8(prepared(None, &["completions", "bash"], &[], home.path()).output().unwrap().stdout);
    let words: Vec<String> = line.iter().map(|word| format!("'{word}'")).collect();
    let ask = format!(
        "{}\nCOMP_WORDS=(plangate {}); COMP_CWORD={}; _clap_complete_plangate plangate {} plangate\nprintf '%s\\n' \"${{COMPREPLY[@]}}\"",
        script.unwrap(),
        words.join(" "),
        words.len(),
        words.last().unwrap()
    );
    let environment = prepared(Some(api), &[], more, home.path());
    let mut bash = Command::new("/bin/bash");
    bash.args(["-c", &ask]).env_clear();
    bash.envs(environment.get_envs().filter_map(|(name, value)| Some((name, value?))));
    let output = bash.env("PATH", program.parent().unwrap()).output().unwrap();
    assert_eq!(String::from_utf8_lossy(&output.stderr), "", "completions are silent");
    String::from_utf8(output.stdout)
        .unwrap()
        .split(['\n', '\u{b}'])
        .filter(|word| !word.is_empty())
        .map(str::to_owned)
        .collect()
}

fn knowing() -> Gate {
    Gate::answering(|request, _| {
        if request.target.starts_with("/v1/workspaces") {
            let document = |name: &str| {
                serde_json::from_value(
                    serde_json::json!({"kind": "workspace", "id": "ws-1", "namespace": "n", "owner": "o",
                                                          "etag": "e", "spec": {"name": name}}),
                )
                .unwrap()
            };
            let documents = ["payments", "portal", "two words", "$(x)"].map(document).to_vec();
            return ok(&DocumentsAnswer { documents, cursor: None, revision: None });
        }
        let runs = vec![recent(Status::AwaitingApproval).into()];
        ok(&RunsAnswer { runs, cursor: None })
    })
}

#[test]
fn commands_options_runs_and_workspaces_are_completed() {
    let gate = knowing();
    let api = gate.address();
    assert_eq!(offered(&api, &["appro"], &[]), ["approve", "approvers"]);
    assert_eq!(offered(&api, &["runs", "--wai"], &[]), ["--waiting"]);
    assert!(gate.seen().is_empty(), "only names need the API");
    let id = run_id();
    assert_eq!(offered(&api, &["approve", "run-"], &[]), [id.as_str()]);
    assert!(gate.seen()[0].target.contains("status=awaiting_approval"), "{:?}", gate.seen());
    assert_eq!(offered(&api, &["show", "0"], &[]), [&id.as_str()[4..]]);
    assert_eq!(offered(&api, &["propose", "--workspace", "p"], &[]), ["payments", "portal"]);
    assert_eq!(offered(&api, &["workspace", "get", "po"], &[]), ["portal"]);
}

#[test]
fn completions_are_silent_after_an_error_and_start_no_program_for_credentials() {
    let refusing = Gate::answering(|_, _| refuse(ErrorCode::NotPermitted, "no"));
    let strange = Gate::answering(|_, _| Reply::new(200, "<html>"));
    for gate in [&refusing, &strange] {
        assert_eq!(offered(&gate.address(), &["approve", "run-"], &[]), [""; 0]);
    }
    assert_eq!(offered("no address", &["approve", "run-"], &[]), [""; 0]);

    let folder = tempfile::tempdir().unwrap();
    let (config, started) = (folder.path().join("config"), folder.path().join("started"));
    let profiles = format!(
        "[profile a]\nsource_profile = b\nrole_arn = arn:aws:iam::1:role/x\n[profile b]\ncredential_process = /usr/bin/touch {}\n",
        started.display()
    );
    std::fs::write(&config, profiles).unwrap();
    let gate = knowing();
    let environment = [("AWS_CONFIG_FILE", config.to_str().unwrap()), ("AWS_PROFILE", "a")];
    // An empty variable is one that is not set.
    let keys = [("AWS_ACCESS_KEY_ID", ""), ("AWS_SECRET_ACCESS_KEY", "")];
    assert_eq!(offered(&gate.address(), &["approve", "run-"], &[&environment[..], &keys].concat()), [""; 0]);
    assert!(!started.exists() && gate.seen().is_empty());
}

#[test]
fn commands_and_options_of_other_tools_lead_to_those_of_plangate() {
    let gate = knowing();
    for (arguments, instead) in [
        (&["apply"][..], "`plangate approve RUN`"),
        (&["plan", "-out=x"], "`plangate propose`"),
        (&["force-unlock", "1"], "`plangate workspace get NAME`"),
        (&["taint", "a.b"], "docs/guides/state-surgery.md"),
        (&["untaint", "a.b"], "docs/guides/state-surgery.md#keep-a-tainted-resource"),
        (&["import", "a.b", "id"], "an `import` block, as in docs/guides/state-surgery.md"),
        (&["state", "mv", "-dry-run", "a.b", "a.c"], "no command `state mv`: propose a `moved` block"),
        (&["--api", "rm", "state", "rm", "a.b"], "no command `state rm`: propose a `removed` block"),
        (&["state", "pull"], "docs/guides/state-surgery.md"),
        (&["propose", "-auto-approve"], "`plangate approve RUN`"),
        (&["config", "apply", "gate", "-auto-approve"], "`--yes`"),
        (&["propose", "-out", "x"], "plangate keeps the plan file itself"),
    ] {
        let said = gate.run(arguments);
        assert_eq!((said.code, said.err.contains(instead)), (2, true), "{said:?}");
        assert!(!said.err.contains("--api"), "a usage demands nothing that is set: {said:?}");
    }
    let said = gate.run(&["reject", "run-01maba"]);
    assert!(said.err.contains("Usage: plangate reject --reason <REASON> <RUN>"), "{said:?}");
    assert_eq!(gate.run(&["list"]).out, gate.run(&["runs"]).out);
}

#[test]
fn without_a_command_the_help_is_shown_also_if_the_api_is_set() {
    let closed = plangate_test_support::raw::refusing_address();
    for api in [None, Some(closed.as_str())] {
        let said = run(api, &[], &[]);
        assert_eq!(said.code, 2, "{said:?}");
        assert!(said.err.contains("\n  review "), "{said:?}");
    }
}

//! Approvals that an SSH key signs, with the real `ssh-keygen` and keys that are made for each test.

use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

use plangate_api::{DecisionAnswer, ErrorCode, RunAnswer};
use plangate_base::digest::Digest;
use plangate_base::time::Timestamp;
use plangate_records::run::lifecycle::Status;
use plangate_signed_approvals::{Approvers, Expected, SignedApproval};
use serde_json::{Value, json};

use crate::gate::{Gate, Request, Said, ok, prepared, refuse};
use crate::runs::{PROJECTION, answer, projection, run, run_id};
use crate::terminal::Terminal;

/// The folders with the programs of OpenSSH.
const PATH: (&str, &str) = ("PATH", "/usr/bin:/bin");

/// The home folder of a person, with SSH keys.
pub(crate) struct Home(tempfile::TempDir);

impl Home {
    pub(crate) fn new() -> Self {
        let home = tempfile::tempdir().unwrap();
        std::fs::create_dir(home.path().join(".ssh")).unwrap();
        Self(home)
    }

    pub(crate) fn path(&self) -> &Path {
        self.0.path()
    }

    pub(crate) fn file(&self, key: &str) -> PathBuf {
        self.path().join(".ssh").join(key)
    }

    /// Makes a key. Returns its public key.
    pub(crate) fn key(&self, name: &str, passphrase: &str) -> String {
        let mut command = Command::new("ssh-keygen");
        command.args(["-q", "-t", "ed25519", "-C", name, "-N", passphrase, "-f"]).arg(self.file(name));
        assert!(command.status().unwrap().success());
        let public = std::fs::read_to_string(self.file(&format!("{name}.pub"))).unwrap();
        public.rsplit_once(' ').unwrap().0.to_owned()
    }

    /// The signature of a text with the key `id`.
    pub(crate) fn sign(&self, namespace: &str, text: &str) -> String {
        let input = self.path().join("text");
        std::fs::write(&input, text).unwrap();
        let mut command = Command::new("ssh-keygen");
        command.args(["-q", "-Y", "sign", "-n", namespace, "-f"]).arg(self.file("id"));
        let signed = command.stdin(std::fs::File::open(input).unwrap()).output().unwrap();
        String::from_utf8(signed.stdout).unwrap()
    }

    /// Runs the binary as this person.
    pub(crate) fn run(&self, api: Option<&Gate>, arguments: &[&str], variables: &[(&str, &str)]) -> Said {
        let address = api.map(|gate| gate.address());
        let output =
            prepared(address.as_deref(), arguments, &[&[PATH][..], variables].concat(), self.path()).output().unwrap();
        Said {
            out: String::from_utf8(output.stdout).unwrap(),
            err: String::from_utf8(output.stderr).unwrap(),
            code: output.status.code().unwrap(),
        }
    }
}

/// The list of approvers in a run's record.
pub(super) fn list(people: &[(&str, &str)]) -> Value {
    let people: Vec<Value> = people.iter().map(|(person, key)| json!({"person": person, "key": key})).collect();
    json!({"version": 1, "digest": Digest::of(b"list"), "required": 1, "approvers": people})
}

fn now() -> Timestamp {
    let since = std::time::SystemTime::now().duration_since(std::time::SystemTime::UNIX_EPOCH).unwrap();
    Timestamp::from_unix_seconds(since.as_secs().try_into().unwrap()).unwrap()
}

/// A run that waits for signed approvals of these people.
fn waiting(people: &[(&str, &str)]) -> RunAnswer {
    let mut waiting = answer(Status::AwaitingApproval);
    let plan = waiting.run.run.plan.as_mut().unwrap();
    plan.approvers = Some(serde_json::from_value(list(people)).unwrap());
    plan.expires_at = now().plus_seconds(3600);
    waiting
}

/// A control plane with this run, which requires a signature.
fn gate(waiting: RunAnswer) -> Gate {
    Gate::answering(move |request, _| match request.method.as_str() {
        "POST" if request.json().get("signed").is_none() => {
            refuse(ErrorCode::SignatureRequired, "a signature is missing")
        }
        "POST" => {
            let run = run(Status::Approved);
            ok(&DecisionAnswer { decision: run.decision.clone().unwrap(), run: run.into() })
        }
        _ if request.target.ends_with("/projection") => ok(&projection()),
        _ => ok(&waiting),
    })
}

/// The signer of the last decision that was sent.
fn signer(gate: &Gate, waiting: &RunAnswer) -> String {
    let sent = gate.seen().iter().rfind(|request| request.method == "POST").map(Request::json).unwrap();
    assert_eq!(sent["projection"], json!(Digest::of(PROJECTION.as_bytes())));
    let signed: SignedApproval = serde_json::from_value(sent["signed"].clone()).unwrap();
    let (run, shown) = (&waiting.run.run, Digest::of(PROJECTION.as_bytes()));
    let plan = run.plan.as_ref().unwrap();
    let (bundle, artifact) = (&run.bundle.digest, &plan.artifact.digest);
    let expected = Expected { workspace: &run.workspace, run: &run.id, bundle, artifact, projection: &shown };
    let approvers = Approvers::of_summary(plan.approvers.as_ref().unwrap()).unwrap();
    let last_moment = plan.expires_at.minus_seconds(1);
    approvers.verify(&signed, &expected, last_moment).unwrap().person().to_string()
}

#[test]
fn the_listed_key_of_a_person_signs_what_was_shown() {
    let home = Home::new();
    let (own, _) = (home.key("work", ""), home.key("private", ""));
    let waiting = waiting(&[("ana", &Home::new().key("other", "")), ("ben", &own)]);
    let gate = gate(waiting.clone());
    let said = home.run(Some(&gate), &["approve", run_id().as_str(), "--yes", "--json"], &[]);
    assert_eq!(said.code, 0, "{said:?}");
    assert_eq!(signer(&gate, &waiting), "ben");
    assert_eq!(gate.seen().iter().filter(|request| request.method == "POST").count(), 1);
    assert!(said.err.contains(&format!("in the workspace {}\n", waiting.run.run.workspace)), "{said:?}");
    assert!(said.err.contains("signing as ben with the key SHA256:") && !said.err.contains("SIGNATURE"), "{said:?}");
    said.json();
}

#[test]
fn a_digest_that_is_named_is_compared_before_it_is_signed() {
    let home = Home::new();
    let waiting = waiting(&[("ana", &Home::new().key("other", "")), ("ben", &home.key("id", ""))]);
    let gate = gate(waiting.clone());
    let (id, read) = (run_id(), Digest::of(PROJECTION.as_bytes()).to_string());
    let other =
        home.run(Some(&gate), &["approve", id.as_str(), "--projection", &Digest::of(b"other").to_string()], &[]);
    assert_eq!((other.code, other.err.contains("do not approve the run")), (3, true), "{other:?}");
    assert!(gate.seen().iter().all(|request| request.method != "POST"));
    let said = home.run(Some(&gate), &["approve", id.as_str(), "--projection", &read], &[]);
    assert_eq!((said.code, signer(&gate, &waiting).as_str()), (0, "ben"), "{said:?}");
    let sent = gate.seen().iter().filter(|request| request.method == "POST").count();
    assert_eq!(sent, 1, "the audit has no approval without effect");
}

/// An `ssh-agent` of its own.
struct Agent(Child);

impl Agent {
    fn start(home: &Home, socket: &str) -> Self {
        let mut command = Command::new("ssh-agent");
        command.args(["-D", "-a", socket]).env("HOME", home.path()).stdout(Stdio::null());
        let agent = Self(command.spawn().unwrap());
        // The file of the socket is there before the agent listens.
        while std::os::unix::net::UnixStream::connect(socket).is_err() {
            std::thread::sleep(std::time::Duration::from_millis(5));
        }
        agent
    }
}

impl Drop for Agent {
    fn drop(&mut self) {
        self.0.kill().unwrap();
        self.0.wait().unwrap();
    }
}

#[test]
fn a_key_that_only_the_agent_has_signs_too() {
    let home = Home::new();
    let own = home.key("id", "");
    let socket = home.path().join("agent");
    let socket = ("SSH_AUTH_SOCK", socket.to_str().unwrap());
    let _agent = Agent::start(&home, socket.1);
    let mut add = Command::new("ssh-add");
    assert!(add.arg("-q").arg(home.file("id")).env(socket.0, socket.1).status().unwrap().success());
    std::fs::remove_dir_all(home.file("")).unwrap();
    let waiting = waiting(&[("ana", &Home::new().key("other", "")), ("ben", &own)]);
    let gate = gate(waiting.clone());
    let said = home.run(Some(&gate), &["approve", run_id().as_str(), "--yes"], &[socket]);
    assert_eq!((said.code, signer(&gate, &waiting).as_str()), (0, "ben"), "{said:?}");
}

#[test]
fn an_approval_that_cannot_be_signed_is_not_sent_and_says_what_to_do() {
    let home = Home::new();
    let (first, second, stranger) = (home.key("first", ""), home.key("second", ""), Home::new());
    stranger.key("id", "");
    let run = waiting(&[("ana", &Home::new().key("other", "")), ("ben", &first), ("ben", &second)]);
    let gate = gate(run.clone());
    let id = run_id();
    let approve = |home: &Home, arguments: &[&str], variables: &[(&str, &str)]| {
        home.run(Some(&gate), &[&["approve", id.as_str(), "--yes"], arguments].concat(), variables)
    };
    let own = stranger.file("id");
    for (said, parts) in [
        (approve(&home, &[], &[]), ["several of your SSH keys can sign", ".ssh/first, "]),
        (approve(&stranger, &[], &[]), ["no SSH key on this machine is on the approver list", "`ssh-add`"]),
        (approve(&stranger, &["--key", own.to_str().unwrap()], &[]), ["does not contain the key", "SHA256:"]),
        (approve(&stranger, &["--key", "missing"], &[]), ["`ssh-keygen` failed to sign with `missing`", "above"]),
        (
            approve(&home, &["--key", "x"], &[("PATH", "/nonexistent")]),
            ["`ssh-keygen` is not installed", "openssh-client"],
        ),
    ] {
        assert_eq!(said.code, 1, "{said:?}");
        assert!(parts.iter().all(|part| said.err.contains(part)), "{parts:?}: {said:?}");
    }
    assert!(gate.seen().iter().all(|request| request.method != "POST"));
    let named = home.file("second");
    let said = approve(&home, &[], &[("PLANGATE_SSH_KEY", named.to_str().unwrap())]);
    assert_eq!((said.code, signer(&gate, &run).as_str()), (0, "ben"), "{said:?}");
}

#[test]
fn a_person_types_the_passphrase_at_the_terminal() {
    let home = Home::new();
    let waiting = waiting(&[("ana", &Home::new().key("other", "")), ("ben", &home.key("id", "open sesame"))]);
    let gate = gate(waiting.clone());
    let variables = [PATH, ("TERM", "xterm"), ("NO_COLOR", "1")];
    let mut terminal = Terminal::controlling(prepared(
        Some(&gate.address()),
        &["approve", run_id().as_str()],
        &variables,
        home.path(),
    ));
    terminal.wait_for("[y/N]");
    terminal.enter("y");
    terminal.wait_for("passphrase");
    terminal.enter("open sesame");
    let (shown, code) = terminal.end();
    assert_eq!((code, signer(&gate, &waiting).as_str()), (Some(0), "ben"), "{shown}");
    assert!(!shown.contains("sesame"), "{shown}");
}

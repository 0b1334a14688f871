//! The purpose of a run: from its message, from git, and from the variables of a pipeline.

use std::path::{Path, PathBuf};
use std::process::Command;

use plangate_api::{BundleAnswer, ErrorCode, RunAnswer, RunsAnswer};
use plangate_base::digest::Digest;
use plangate_base::types::PlanOptions;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use serde_json::{Value, json};

use crate::gate::{Gate, Said, folder, ok, refuse, run, write};
use crate::runs::{answer, run as recorded, run_id, workspace_id};

/// A repository with the branch `main`.
pub(crate) struct Repository {
    pub(crate) folder: tempfile::TempDir,
    /// A search path that has git and no engine.
    pub(crate) programs: tempfile::TempDir,
}

impl Repository {
    /// A repository with one commit.
    fn new() -> Self {
        let repository = Self::empty();
        write(repository.folder.path(), "main.tf", "");
        write(repository.folder.path(), "network/main.tf", "output \"name\" {\n  value = \"a\"\n}\n");
        write(repository.folder.path(), "network/README.md", "The network.\n");
        repository.commit("Open port 443\n\nThe shop needs it.");
        repository
    }

    /// A repository without a commit.
    pub(crate) fn empty() -> Self {
        let programs = tempfile::tempdir().unwrap();
        let path = std::env::var_os("PATH").unwrap();
        let git = std::env::split_paths(&path).map(|folder| folder.join("git")).find(|git| git.is_file()).unwrap();
        std::os::unix::fs::symlink(git, programs.path().join("git")).unwrap();
        let repository = Self { folder: tempfile::tempdir().unwrap(), programs };
        repository.git(&["init", "-q", "-b", "main"]);
        repository.git(&["remote", "add", "origin", "https://ana:hunter2@github.com/acme/infra.git"]);
        repository
    }

    pub(crate) fn git_in(&self, folder: &Path, arguments: &[&str]) -> String {
        let mut git = Command::new(self.programs.path().join("git"));
        git.args(["-c", "user.name=Ana", "-c", "user.email=ana@example.com", "-c", "protocol.file.allow=always"]);
        git.args(arguments).current_dir(folder).env("GIT_CONFIG_GLOBAL", "/dev/null").env("GIT_CONFIG_NOSYSTEM", "1");
        let output = git.output().unwrap();
        assert!(output.status.success(), "{arguments:?}: {}", String::from_utf8_lossy(&output.stderr));
        String::from_utf8(output.stdout).unwrap().trim().to_owned()
    }

    pub(crate) fn git(&self, arguments: &[&str]) -> String {
        self.git_in(self.folder.path(), arguments)
    }

    pub(crate) fn commit(&self, message: &str) -> String {
        self.git(&["add", "-A"]);
        self.git(&["commit", "-q", "-m", message]);
        self.git(&["rev-parse", "HEAD"])
    }

    fn network(&self) -> PathBuf {
        self.folder.path().join("network")
    }

    /// The purpose with which a folder is proposed.
    fn purpose_of(&self, folder: &Path, arguments: &[&str], variables: &[(&str, &str)]) -> Value {
        let gate = taking();
        let path = self.programs.path().to_str().unwrap();
        let (folder, workspace) = (folder.to_str().unwrap(), workspace_id());
        let arguments = [&["propose", folder, "--workspace", workspace.as_str()], arguments].concat();
        let said = run(Some(&gate.address()), &arguments, &[&[("PATH", path)], variables].concat());
        assert_eq!(said.code, 0, "{said:?}");
        let mut request = gate.seen_at("POST", "/v1/runs").remove(0).json();
        assert!(!request.to_string().contains("hunter2"), "{request}");
        request["purpose"].take()
    }
}

/// A gate that has every bundle and takes every proposal.
fn taking() -> Gate {
    Gate::answering(|request, _| match (request.method.as_str(), request.target.as_str()) {
        ("GET", _) => refuse(ErrorCode::NotPermitted, "ana may not read here"),
        (_, "/v1/bundles") => ok(&BundleAnswer { paths: None, present: true, url: None, headers: Vec::new() }),
        _ => ok(&answer(Status::Proposed)),
    })
}

#[test]
fn a_proposal_has_the_commit_of_its_folder_and_a_message() {
    let repository = Repository::new();
    let commit = repository.git(&["rev-parse", "HEAD"]);
    let mut expected = json!({
        "message": "Open port 443", "repository": "github.com/acme/infra", "commit": commit, "branch": "main", "author": "Ana",
    });
    assert_eq!(repository.purpose_of(&repository.network(), &[], &[]), expected);
    expected["message"] = "Let customers in\nby HTTPS".into();
    assert_eq!(
        repository.purpose_of(&repository.network(), &["-m", " Let customers in\r\nby HTTPS\r\n"], &[]),
        expected
    );
    expected["message"] = "Open port 443".into();
    assert_eq!(repository.purpose_of(&repository.network(), &["--message", ""], &[]), expected);
}

#[test]
fn planned_files_that_are_not_in_the_commit_are_reported() {
    let repository = Repository::new();
    let (top, network) = (repository.folder.path(), repository.network());
    let is_uncommitted = || repository.purpose_of(&network, &[], &[])["uncommitted"].clone();
    write(top, "notes.txt", "");
    write(top, "other/main.tf", "");
    assert_eq!(is_uncommitted(), Value::Null, "these files are not planned");

    write(top, "network/new.tf", "");
    assert_eq!(is_uncommitted(), true, "a new file");
    repository.commit("Add a file");
    assert_eq!(is_uncommitted(), Value::Null);

    write(top, "network/new.tf", "# changed\n");
    assert_eq!(is_uncommitted(), true, "a changed file");
    repository.commit("Change a file");

    std::fs::remove_file(network.join("new.tf")).unwrap();
    assert_eq!(is_uncommitted(), true, "a deleted file");
    write(top, ".gitignore", "*_override.tf\n");
    repository.commit("Delete a file");

    write(top, "network/main_override.tf", "");
    assert_eq!(is_uncommitted(), true, "an ignored file, which the engine reads");
}

#[test]
fn uncommitted_files_do_not_belong_to_the_pull_request_of_the_last_merge() {
    let repository = Repository::new();
    let (top, network) = (repository.folder.path(), repository.network());
    write(top, "network/shop.tf", "");
    let commit = repository.commit("Open the shop (#42)");
    let named = |variables: &[(&str, &str)]| {
        let purpose = repository.purpose_of(&network, &[], variables);
        assert_eq!(purpose["commit"], commit);
        [purpose["pull_request"].clone(), purpose["message"].clone()]
    };
    let merged = [json!("https://github.com/acme/infra/pull/42"), json!("Open the shop (#42)")];
    write(top, "notes.txt", "");
    assert_eq!(named(&[]), merged, "this file is not planned");

    write(top, "network/hotfix.tf", "");
    assert_eq!(named(&[]), [Value::Null, Value::Null]);
    assert_eq!(repository.purpose_of(&network, &["-m", "Hotfix"], &[])["message"], "Hotfix");

    let job = [
        ("GITHUB_ACTIONS", "true"),
        ("GITHUB_SHA", commit.as_str()),
        ("GITHUB_REF", "refs/heads/main"),
        ("GITHUB_SERVER_URL", "https://github.com"),
        ("GITHUB_REPOSITORY", "acme/infra"),
        ("GITHUB_WORKSPACE", top.to_str().unwrap()),
    ];
    assert_eq!(named(&job), merged, "the job of the merge has built the file");
}

#[test]
fn only_a_commit_that_has_changed_the_planned_files_gives_the_run_its_title() {
    let repository = Repository::new();
    let (top, network) = (repository.folder.path(), repository.network());
    let named = |arguments: &[&str]| {
        let purpose = repository.purpose_of(&network, arguments, &[]);
        assert_eq!(purpose["commit"], repository.git(&["rev-parse", "HEAD"]));
        [purpose["message"].clone(), purpose["pull_request"].clone()]
    };
    let nothing = [Value::Null, Value::Null];
    write(top, "app/main.tf", "");
    repository.commit("Bump a provider (#7)");
    assert_eq!(named(&[]), nothing);
    assert_eq!(named(&["-m", "Catch up"]), [json!("Catch up"), Value::Null]);

    for (folder, title) in [("network", json!("Merged")), ("app", Value::Null)] {
        repository.git(&["checkout", "-q", "-b", folder]);
        write(top, &format!("{folder}/subnet.tf"), "");
        repository.commit("Work in progress");
        repository.git(&["checkout", "-q", "main"]);
        write(top, "network/main.tf", &format!("# before {folder}\n"));
        repository.commit("Meanwhile");
        repository.git(&["merge", "-q", "--no-ff", "-m", "Merged", folder]);
        assert_eq!(named(&[])[0], title, "{folder}");
    }

    std::fs::remove_file(network.join("subnet.tf")).unwrap();
    repository.commit("Remove the subnet");
    assert_eq!(named(&[])[0], "Remove the subnet");
    for option in [&["--destroy"][..], &["--refresh-only"], &["--replace", "terraform_data.a"]] {
        assert_eq!(named(option), nothing, "{option:?}");
    }
    write(top, "network/hotfix.tf", "");
    assert_eq!(named(&[]), nothing, "the commit lacks the hotfix");
}

#[test]
fn checkouts_of_every_kind_have_their_commit() {
    let repository = Repository::new();
    let commit = repository.git(&["rev-parse", "HEAD"]);
    let elsewhere = tempfile::tempdir().unwrap();
    let place = |name: &str| elsewhere.path().join(name).to_str().unwrap().to_owned();
    let check = |folder: &Path, branch: Value| {
        let purpose = repository.purpose_of(folder, &[], &[]);
        assert_eq!((&purpose["commit"], &purpose["branch"]), (&json!(commit), &branch), "{}", folder.display());
        assert_eq!(purpose["uncommitted"], Value::Null);
    };
    repository.git(&["worktree", "add", "-q", "-b", "shop", &place("worktree")]);
    check(&elsewhere.path().join("worktree/network"), "shop".into());

    let origin = format!("file://{}", repository.folder.path().display());
    repository.git(&["clone", "-q", "--depth", "1", &origin, &place("shallow")]);
    check(&elsewhere.path().join("shallow/network"), "main".into());

    std::fs::create_dir(elsewhere.path().join("outer")).unwrap();
    let outer = elsewhere.path().join("outer");
    repository.git_in(&outer, &["init", "-q", "-b", "outer"]);
    repository.git_in(&outer, &["submodule", "--quiet", "add", &origin, "infra"]);
    check(&outer.join("infra/network"), "main".into());

    repository.git(&["checkout", "-q", "--detach"]);
    check(&repository.network(), Value::Null);
}

#[test]
fn without_git_or_a_commit_only_the_message_is_sent() {
    let repository = Repository::new();
    let alone = folder();
    assert_eq!(repository.purpose_of(alone.path(), &[], &[]), Value::Null);
    assert_eq!(repository.purpose_of(alone.path(), &["-m", "Try it"], &[]), json!({ "message": "Try it" }));
    repository.git_in(alone.path(), &["init", "-q"]);
    assert_eq!(repository.purpose_of(alone.path(), &[], &[]), Value::Null, "nothing is committed");
    let no_programs = tempfile::tempdir().unwrap();
    let path = [("PATH", no_programs.path().to_str().unwrap())];
    assert_eq!(repository.purpose_of(&repository.network(), &[], &path), Value::Null, "git is not installed");
}

#[test]
fn settings_of_a_repository_start_no_program() {
    let repository = Repository::new();
    let trace = repository.folder.path().join("started");
    let program = repository.folder.path().join("program");
    std::fs::write(&program, format!("#!/bin/sh\necho \"$0\" >> '{}'\ncat\n", trace.display())).unwrap();
    std::fs::set_permissions(&program, std::os::unix::fs::PermissionsExt::from_mode(0o755)).unwrap();
    let program = program.to_str().unwrap();
    for setting in
        ["core.pager", "core.fsmonitor", "alias.log", "alias.status", "core.sshCommand", "gpg.program", "pager.log"]
    {
        repository.git(&["config", setting, if setting.starts_with("alias") { "!./program" } else { program }]);
    }
    repository.git(&["config", "log.showSignature", "true"]);
    std::fs::copy(program, repository.folder.path().join(".git/hooks/post-index-change")).unwrap();
    assert_eq!(repository.purpose_of(&repository.network(), &[], &[])["message"], "Open port 443");
    assert!(!trace.exists(), "{}", std::fs::read_to_string(&trace).unwrap_or_default());
}

#[test]
fn a_pipeline_tells_the_pull_request_of_its_own_repository_only() {
    let repository = Repository::new();
    repository.git(&["checkout", "-q", "-b", "shop"]);
    write(repository.folder.path(), "network/shop.tf", "");
    let head = repository.commit("Work in progress");
    repository.git(&["checkout", "-q", "--detach", "main"]);
    repository.git(&["merge", "-q", "--no-ff", "-m", "Merge shop into main", "shop"]);
    let merge = repository.git(&["rev-parse", "HEAD"]);
    let event = repository.programs.path().join("event.json");
    let request = json!({ "number": 42, "title": "Open the shop", "head": { "sha": head, "ref": "shop" }, "user": { "login": "ana" } });
    std::fs::write(&event, json!({ "pull_request": request }).to_string()).unwrap();
    let variables = |commit| {
        [
            ("GITHUB_ACTIONS", "true"),
            ("GITHUB_SHA", commit),
            ("GITHUB_REF", "refs/pull/42/merge"),
            ("GITHUB_SERVER_URL", "https://github.com"),
            ("GITHUB_REPOSITORY", "acme/infra"),
            ("GITHUB_WORKSPACE", repository.folder.path().to_str().unwrap()),
            ("GITHUB_EVENT_PATH", event.to_str().unwrap()),
        ]
    };
    let expected = json!({
        "message": "Open the shop", "repository": "github.com/acme/infra", "commit": head, "branch": "shop", "author": "ana",
        "pull_request": "https://github.com/acme/infra/pull/42",
    });
    assert_eq!(repository.purpose_of(&repository.network(), &[], &variables(&merge)), expected);
    repository.git(&["commit", "-q", "--amend", "-m", "Merge pull request #42 from acme/shop", "-m", "Open the shop"]);
    let merged = repository.purpose_of(&repository.network(), &[], &[]);
    assert_eq!((&merged["message"], &merged["pull_request"]), (&expected["message"], &expected["pull_request"]));
    let merge = repository.git(&["rev-parse", "HEAD"]);
    let other =
        repository.purpose_of(&repository.network(), &[], &variables("1111111111111111111111111111111111111111"));
    assert_eq!((&other["commit"], &other["branch"]), (&json!(merge), &Value::Null), "another repository's job");
}

/// Proposes `run` again at a gate that has it, and has its bundle if `stored`.
fn propose_again(run: Run, stored: bool, arguments: &[&str]) -> (Gate, Said) {
    let id = run.id.to_string();
    let gate = Gate::answering(move |request, _| match (request.method.as_str(), request.target.as_str()) {
        ("GET", path) if path.starts_with("/v1/runs?") => {
            let later = Run { id: "run-01zzzzzzzzzzzzzzzzzzzzzzzz".parse().unwrap(), ..run.clone() };
            ok(&RunsAnswer { runs: vec![later.into()], cursor: None })
        }
        ("GET", _) => ok(&RunAnswer { run: run.clone().into() }),
        (_, "/v1/bundles") => {
            let url = (!stored).then(|| "https://exchange.invalid/".to_owned());
            ok(&BundleAnswer { paths: None, present: stored, url, headers: Vec::new() })
        }
        _ => ok(&answer(Status::Proposed)),
    });
    let said = gate.run(&[&["propose", "--again", &id], arguments].concat());
    (gate, said)
}

#[test]
fn an_ended_run_is_proposed_again_from_its_bundle() {
    let options = PlanOptions { replace: vec!["aws_instance.web".to_owned()], ..PlanOptions::default() };
    let purpose = json!({ "message": "Open port 443", "branch": "shop", "uncommitted": true });
    let run = Run { options, purpose: serde_json::from_value(purpose.clone()).unwrap(), ..recorded(Status::Expired) };
    let (gate, said) = propose_again(run.clone(), true, &[]);
    assert_eq!((said.code, said.out), (0, format!("{}\n", run_id())), "{}", said.err);
    assert!(said.err.contains("run-01zzzzzzzzzzzzzzzzzzzzzzzz was applied after"), "{}", said.err);
    let mut request = gate.seen_at("POST", "/v1/runs").remove(0).json();
    request["request_id"].take();
    let mut expected = json!({
        "request_id": null, "workspace": workspace_id(), "kind": "applicable", "bundle": Digest::of(b"bundle"), "origin": "person",
        "derived_from": run_id(), "options": { "replace": ["aws_instance.web"] }, "purpose": purpose,
    });
    assert_eq!(request, expected);
    let (gate, _) = propose_again(run, true, &["-m", "Once more"]);
    expected["purpose"]["message"] = "Once more".into();
    assert_eq!(gate.seen_at("POST", "/v1/runs").remove(0).json()["purpose"], expected["purpose"]);
}

#[test]
fn the_repetition_of_an_applied_run_does_not_take_the_title_of_its_change() {
    let purpose = serde_json::from_value(json!({ "message": "Bump a provider" })).unwrap();
    let (gate, _) = propose_again(Run { purpose, ..recorded(Status::Applied) }, true, &[]);
    let request = gate.seen_at("POST", "/v1/runs").remove(0).json();
    assert_eq!(request["purpose"]["message"], format!("Apply the files of {} again", run_id()));
}

#[test]
fn a_run_that_cannot_be_proposed_again_says_why() {
    let (_, said) = propose_again(recorded(Status::Failed), false, &[]);
    assert_eq!(said.code, 2);
    assert!(
        said.err.contains("is no longer stored") && said.err.contains("`plangate propose` on the directory"),
        "{}",
        said.err
    );
    let (_, said) = propose_again(recorded(Status::AwaitingApproval), true, &[]);
    assert!(
        said.code == 2 && said.err.contains("cannot be repeated because it is still `awaiting_approval`"),
        "{}",
        said.err
    );
    for option in [&["."][..], &["--var", "a=b"], &["--destroy"], &["--plan-only"], &["-w", "shop"]] {
        let (gate, said) = propose_again(recorded(Status::Failed), true, option);
        assert!(said.code == 2 && said.err.contains("cannot be used with"), "{option:?}: {}", said.err);
        assert!(gate.seen().is_empty());
    }
}

#[test]
fn an_ancestor_of_the_current_commit_is_proposed_as_a_rollback() {
    let repository = Repository::new();
    let commits = ["a.tf", "b.tf", "c.tf"].map(|name| {
        write(&repository.network(), name, "");
        repository.commit(name)
    });
    let current = json!({ "run": run_id(), "bundle": Digest::of(b"b"), "commit": commits[1] });
    let document = json!({ "kind": "workspace", "id": workspace_id(), "namespace": "n", "owner": "o", "etag": "e", "spec": {}, "known": { "current": current } });
    let gate = Gate::answering(move |request, _| match (request.method.as_str(), request.target.as_str()) {
        ("GET", _) => ok(&json!({ "document": document, "committed": false })),
        (_, "/v1/bundles") => ok(&json!({ "present": true })),
        _ => ok(&answer(Status::Proposed)),
    });
    let (folder, workspace) = (repository.network(), workspace_id());
    for commit in &commits {
        repository.git(&["checkout", "-q", commit]);
        let arguments = ["propose", folder.to_str().unwrap(), "--workspace", workspace.as_str()];
        run(Some(&gate.address()), &arguments, &[("PATH", repository.programs.path().to_str().unwrap())]);
    }
    let sent: Vec<_> =
        gate.seen_at("POST", "/v1/runs").iter().map(|request| request.json()["rollback"] == true).collect();
    assert_eq!(sent, [true, false, false]);
    let titles =
        Vec::from_iter(gate.seen_at("POST", "/v1/runs").iter().map(|one| one.json()["purpose"]["message"].clone()));
    assert_eq!(titles, [Value::Null, Value::Null, json!("c.tf")], "a commit that is applied does not describe the run");
}

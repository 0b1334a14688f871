//! `repo`: the workspaces of a repository with three environments and two modules, and those that a change touches.

mod built_inputs;
mod environment;
mod on_merge;
mod previews;
mod pushes;
mod remote_modules;
mod targets;
mod upgrades;

use std::path::Path;

use plangate_api::{BundleAnswer, ErrorCode, RunAnswer};
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::types::Kind;
use plangate_records::run::lifecycle::Status;
use serde_json::{Value, json};

use crate::gate::{Gate, Reply, Request, Said, ok, prepared, refuse, write};
use crate::purposes::Repository;
use crate::runs::{now, projection, run};

const SETTINGS: &str =
    "folders:\n  environments/*: shop-*\n  environments/production: {workspace: production, variables: {size: 3}}\n";

fn call(module: &str) -> String {
    format!("module \"{module}\" {{\n  source = \"../../modules/{module}\"\n}}\n")
}

/// The repository, with all of it in one commit.
fn shop() -> Repository {
    let repository = Repository::empty();
    let top = repository.folder.path();
    write(top, "plangate.yaml", SETTINGS);
    let size = "variable \"size\" {\n  type = number\n}\n";
    write(top, "environments/production/main.tf", &[&call("queue"), &call("network"), size].concat());
    write(top, "environments/staging/main.tf", &call("queue"));
    write(top, "environments/test/main.tf", &call("network"));
    write(top, "modules/queue/main.tf", "resource \"terraform_data\" \"queue\" {}\n");
    write(top, "modules/network/main.tf", "resource \"terraform_data\" \"network\" {}\n");
    repository.commit("Begin");
    repository
}

/// The workspaces of the gate, with the numbers in their ids.
const WORKSPACES: [(&str, u8); 3] = [("production", 1), ("shop-staging", 2), ("shop-test", 3)];

fn id_of(name: &str) -> WorkspaceId {
    WorkspaceId::new([WORKSPACES.iter().find(|(known, _)| *known == name).unwrap().1; 10])
}

fn document(number: u8, name: &str) -> Value {
    let rules = json!({ "repository": "github.com/acme/infra" });
    json!({"kind": "workspace", "id": WorkspaceId::new([number; 10]), "namespace": "n", "owner": "o", "etag": "e",
        "spec": {"name": name, "pull_requests": rules}})
}

/// A gate that plans everything. `published` is its answer to reports. Without one, it refuses them.
fn planning(published: Option<bool>) -> Gate {
    Gate::answering(move |request, _| answer(request, published))
}

fn answer(request: &Request, published: Option<bool>) -> Reply {
    let run_of = |number: u8, status: Status| {
        let mut record = run(status);
        (record.id, record.workspace) = (RunId::new(now(), [number; 10]), WorkspaceId::new([number; 10]));
        record.kind = Kind::PlanOnly;
        ok(&RunAnswer { run: record.into() })
    };
    let path: Vec<&str> = request.path().split('/').skip(2).collect();
    match (request.method.as_str(), path.as_slice()) {
        ("GET", ["workspaces"]) => {
            let documents = WORKSPACES.map(|(name, number)| document(number, name));
            ok(&json!({ "documents": documents }))
        }
        ("GET", ["workspaces", id]) => {
            let (name, number) = WORKSPACES.into_iter().find(|(name, _)| id_of(name).as_str() == *id).unwrap();
            ok(&json!({"document": document(number, name), "committed": false}))
        }
        ("PUT", ["pull-requests"]) => match published {
            Some(published) => ok(&json!({ "published": published })),
            None => refuse(ErrorCode::NotPermitted, "the pipeline may not report"),
        },
        ("POST", ["bundles"]) => ok(&BundleAnswer { paths: None, present: true, url: None, headers: Vec::new() }),
        ("POST", ["runs"]) => {
            let workspace = request.json()["workspace"].clone();
            let number = WORKSPACES.into_iter().find(|(name, _)| workspace == json!(id_of(name))).unwrap().1;
            run_of(number, Status::Proposed)
        }
        ("GET", ["runs", id]) => {
            let number = (1..=3).find(|number| RunId::new(now(), [*number; 10]).as_str() == *id).unwrap();
            run_of(number, Status::Planned)
        }
        ("GET", ["runs", _, "projection"]) => ok(&projection()),
        _ => refuse(ErrorCode::NotPermitted, "the pipeline may not do this"),
    }
}

/// Runs a command in `folder`, with git and without an engine.
pub(crate) fn repo(
    gate: Option<&Gate>,
    repository: &Repository,
    folder: &Path,
    arguments: &[&str],
    job: &[(&str, &str)],
) -> Said {
    let home = tempfile::tempdir().unwrap();
    let address = gate.map(|gate| gate.address());
    let variables = [&[("PATH", repository.programs.path().to_str().unwrap())], job].concat();
    let arguments = [&["repo"], arguments].concat();
    let output =
        prepared(address.as_deref(), &arguments, &variables, home.path()).current_dir(folder).output().unwrap();
    Said {
        out: String::from_utf8(output.stdout).unwrap(),
        err: String::from_utf8(output.stderr).unwrap(),
        code: output.status.code().unwrap(),
    }
}

fn plan(gate: &Gate, repository: &Repository, arguments: &[&str], job: &[(&str, &str)]) -> Said {
    let arguments = [&["plan", "--interval", "0.01"], arguments].concat();
    repo(Some(gate), repository, repository.folder.path(), &arguments, job)
}

/// The results in the reports, in their order: for each workspace its name and its result.
fn reports(gate: &Gate) -> Vec<Vec<(String, String)>> {
    let name = |id: &Value| WORKSPACES.into_iter().find(|(name, _)| json!(id_of(name)) == *id).unwrap().0.to_owned();
    let kind = |entry: &Value| (name(&entry["workspace"]), entry["result"]["kind"].as_str().unwrap().to_owned());
    let entries = |report: Value| {
        let mut entries: Vec<_> = report["workspaces"].as_array().unwrap().iter().map(kind).collect();
        entries.sort();
        entries
    };
    gate.seen_at("PUT", "/v1/pull-requests").iter().map(|request| entries(request.json())).collect()
}

fn proposed(gate: &Gate) -> Vec<String> {
    let runs = gate.seen_at("POST", "/v1/runs");
    let name = |run: Value| WORKSPACES.into_iter().find(|(name, _)| json!(id_of(name)) == run["workspace"]).unwrap().0;
    let mut names: Vec<String> = runs.iter().map(|request| name(request.json()).to_owned()).collect();
    names.sort();
    names
}

/// A job of GitHub Actions, with the file that describes its event.
struct Job {
    event: tempfile::NamedTempFile,
    commit: String,
    reference: &'static str,
}

impl Job {
    /// A job for the pull request 42 from `head` into `main`. `merge` is the commit that GitHub checks out.
    fn of_pull_request(merge: &str, head: &str) -> Self {
        let event = json!({"pull_request": {
            "number": 42, "title": "Widen the queue", "head": {"sha": head, "ref": "wider"}, "base": {"ref": "main"},
            "user": {"login": "ana"},
        }});
        Self::new(&event, merge, "refs/pull/42/merge")
    }

    fn of_push(commit: &str, before: &str, message: &str) -> Self {
        Self::new(&json!({"before": before, "head_commit": {"message": message}}), commit, "refs/heads/main")
    }

    fn new(event: &Value, commit: &str, reference: &'static str) -> Self {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(file.path(), event.to_string()).unwrap();
        Self { event: file, commit: commit.to_owned(), reference }
    }

    fn variables(&self) -> Vec<(&str, &str)> {
        vec![
            ("GITHUB_ACTIONS", "true"),
            ("GITHUB_SERVER_URL", "https://github.com"),
            ("GITHUB_REPOSITORY", "acme/infra"),
            ("GITHUB_WORKSPACE", "/home/runner/work"),
            ("GITHUB_SHA", &self.commit),
            ("GITHUB_REF", self.reference),
            ("GITHUB_EVENT_PATH", self.event.path().to_str().unwrap()),
        ]
    }
}

/// Changes a module on a branch, and merges it as GitHub does for the pull request. Returns the job.
fn pull_request(repository: &Repository, change: impl Fn(&Path)) -> Job {
    repository.git(&["checkout", "-q", "-b", "wider"]);
    change(repository.folder.path());
    let head = repository.commit("Widen the queue");
    repository.git(&["checkout", "-q", "--detach", "main"]);
    repository.git(&["merge", "-q", "--no-ff", "-m", "Merge", "wider"]);
    Job::of_pull_request(&repository.git(&["rev-parse", "HEAD"]), &head)
}

fn widen(top: &Path) {
    write(top, "modules/queue/main.tf", "resource \"terraform_data\" \"wide_queue\" {}\n");
}

#[test]
fn a_pull_request_plans_what_it_touches_and_reports_every_workspace() {
    let repository = shop();
    let job = pull_request(&repository, widen);
    let gate = planning(Some(true));
    let said = plan(&gate, &repository, &["--output", "json"], &job.variables());
    assert_eq!(said.code, 0, "{said:?}");
    assert_eq!(proposed(&gate), ["production", "shop-staging"]);
    let runs: Vec<Value> = gate.seen_at("POST", "/v1/runs").iter().map(Request::json).collect();
    let head = repository.git(&["rev-parse", "wider"]);
    for run in &runs {
        assert_eq!((&run["kind"], &run["origin"]), (&json!("plan-only"), &json!("ci")));
        let purpose = &run["purpose"];
        assert_eq!((&purpose["commit"], &purpose["message"]), (&json!(head), &json!("Widen the queue")));
    }
    let expected = |affected: &str| {
        [("production", affected), ("shop-staging", affected), ("shop-test", "unaffected")]
            .map(|(name, result)| (name.to_owned(), result.to_owned()))
    };
    assert_eq!(reports(&gate), [expected("waiting"), expected("planned")]);
    let report = gate.seen_at("PUT", "/v1/pull-requests").remove(1).json();
    assert_eq!(report["pull_request"], json!({"repository": "github.com/acme/infra", "number": 42}));
    assert_eq!(report["commit"], json!(head), "people know this commit, and not the merge");

    let answer = said.json();
    assert_eq!((&answer["published"], &answer["comment"]), (&json!(true), &Value::Null));
    let production = &answer["workspaces"][0];
    assert_eq!((&production["name"], &production["status"]), (&json!("production"), &json!("planned")));
    assert!(production["summary"].as_str().unwrap().starts_with("1 to add"), "{production}");
}

#[test]
fn each_poll_reads_all_runs_with_one_request() {
    let repository = shop();
    let job = pull_request(&repository, widen);
    let mut polls = 0;
    let gate = Gate::answering(move |request, _| {
        if (request.method.as_str(), request.path()) != ("GET", "/v1/runs") {
            return answer(request, Some(true));
        }
        polls += 1;
        let listed = |number| {
            let mut record = run(if polls < 10 { Status::Planning } else { Status::Planned });
            (record.id, record.kind) = (RunId::new(now(), [number; 10]), Kind::PlanOnly);
            plangate_api::RunView::from(record)
        };
        ok(&json!({ "runs": [listed(2), listed(1)] }))
    });
    assert_eq!(plan(&gate, &repository, &[], &job.variables()).code, 0);
    assert_eq!(gate.seen_at("GET", "/v1/runs").len(), 10);
    for number in [1, 2] {
        assert_eq!(
            gate.seen_at("GET", &format!("/v1/runs/{}", RunId::new(now(), [number; 10]))).len(),
            1,
            "at its end"
        );
    }
}

#[test]
fn without_a_publisher_the_pipeline_gets_the_comment() {
    let repository = shop();
    let job = pull_request(&repository, widen);
    for published in [Some(false), None] {
        let gate = planning(published);
        let answer = plan(&gate, &repository, &["--json"], &job.variables()).json();
        assert_eq!(answer["published"], json!(false));
        let comment = answer["comment"].as_str().unwrap();
        assert!(comment.starts_with("<!-- plangate"), "{comment}");
        assert!(
            ["production", "shop-staging", "terraform_data.greeting"].iter().all(|part| comment.contains(part)),
            "{comment}"
        );
    }
    let said = plan(&planning(None), &repository, &[], &job.variables());
    assert_eq!(said.code, 0, "{said:?}");
    assert!(said.out.contains("environments/production") && said.out.contains("1 to add"), "{said:?}");
    assert!(said.out.contains("1 workspace without a change\n"), "{said:?}");
}

#[test]
fn a_clone_without_the_history_is_refused_with_the_depth_to_set() {
    let repository = shop();
    let job = pull_request(&repository, widen);
    repository.git(&["branch", "merged"]);
    let origin = format!("file://{}", repository.folder.path().display());
    let places = tempfile::tempdir().unwrap();
    let clone = |depth: &str| {
        let place = places.path().join(depth);
        let options = ["clone", "-q", "--depth", depth, "--branch", "merged", &origin, place.to_str().unwrap()];
        repository.git_in(places.path(), &options);
        let gate = planning(Some(true));
        let said = repo(Some(&gate), &repository, &place, &["plan", "--no-wait"], &job.variables());
        (said, proposed(&gate))
    };
    let (said, runs) = clone("1");
    assert_eq!((said.code, runs.len()), (2, 0), "{said:?}");
    assert!(said.err.contains("set `fetch-depth: 2` in the step with `actions/checkout`"), "{said:?}");
    let (said, runs) = clone("2");
    assert_eq!((said.code, runs.len()), (0, 2), "{said:?}");
}

#[test]
fn the_pull_request_that_adds_the_settings_is_reported_and_plans_nothing() {
    let repository = shop();
    repository.git(&["rm", "-q", "plangate.yaml"]);
    repository.commit("Before plangate");
    repository.git(&["checkout", "-q", "-b", "plangate"]);
    write(repository.folder.path(), "plangate.yaml", SETTINGS);
    let head = repository.commit("Plan with plangate");
    let gate = planning(Some(true));
    let said = plan(&gate, &repository, &[], &Job::of_pull_request(&head, &head).variables());
    assert_eq!((said.code, proposed(&gate).len()), (0, 0), "{said:?}");

    let bare = |(name, _)| json!({ "workspace": id_of(name), "folder": "", "result": { "kind": "unaffected" } });
    let sent =
        Vec::from_iter(gate.seen_at("PUT", "/v1/pull-requests").iter().map(|one| one.json()["workspaces"].take()));
    assert_eq!(sent, [json!(WORKSPACES.map(bare))]);
}

#[test]
fn after_a_merge_the_new_assignment_counts_and_the_report_names_the_push() {
    let repository = shop();
    repository.git(&["checkout", "-q", "-b", "larger"]);
    write(repository.folder.path(), "plangate.yaml", &SETTINGS.replace("size: 3", "size: 4"));
    let head = repository.commit("Make production larger");
    let gate = planning(Some(true));
    let said = plan(&gate, &repository, &[], &Job::of_pull_request(&head, &head).variables());
    assert_eq!((said.code, proposed(&gate)), (0, vec!["production".to_owned()]), "{said:?}");

    let before = repository.git(&["rev-parse", "main"]);
    repository.git(&["checkout", "-q", "main"]);
    let message = "Merge pull request #42 from acme/larger\n\nMake production larger";
    repository.git(&["merge", "-q", "--no-ff", "-m", message, "larger"]);
    let merge = repository.git(&["rev-parse", "HEAD"]);
    let gate = planning(Some(true));
    let said = plan(&gate, &repository, &[], &Job::of_push(&merge, &before, message).variables());
    assert_eq!((said.code, proposed(&gate)), (0, vec!["production".to_owned()]), "{said:?}");
    let report = gate.seen_at("PUT", "/v1/pull-requests").remove(0).json();
    assert_eq!((&report["commit"], &report["push"]["branch"]), (&json!(merge), &json!("main")));
}

#[test]
fn a_pull_request_can_include_files_but_not_assign_folders() {
    let repository = shop();
    let job = pull_request(&repository, |top| {
        write(top, "shared/a.json", "{}");
        write(top, "plangate.yaml", "include: [shared]\nfolders:\n  environments/test: production\n");
    });
    let gate = planning(Some(true));
    let said = plan(&gate, &repository, &[], &job.variables());
    assert_eq!(said.code, 0, "{said:?}");
    assert_eq!(proposed(&gate), ["production", "shop-staging", "shop-test"], "every bundle has the file");
}

#[test]
fn a_workspace_that_cannot_be_planned_does_not_stop_the_others() {
    let repository = shop();
    let job = pull_request(&repository, |top| {
        widen(top);
        write(top, "environments/staging/main.tf", "module {");
    });
    let gate = planning(Some(true));
    let said = plan(&gate, &repository, &["--json"], &job.variables());
    assert_eq!((said.code, proposed(&gate)), (3, vec!["production".to_owned()]), "{said:?}");
    assert!(said.err.contains("shop-staging: ") && said.err.contains("environments/staging/main.tf"), "{said:?}");
    let last = gate.seen_at("PUT", "/v1/pull-requests").remove(1).json();
    let failed =
        last["workspaces"].as_array().unwrap().iter().find(|entry| entry["result"]["kind"] == "failed").unwrap();
    assert!(failed["result"]["message"].as_str().unwrap().contains("configuration-unparseable"), "{failed}");
}

#[test]
fn other_systems_and_laptops_name_the_branch() {
    let repository = shop();
    repository.git(&["checkout", "-q", "-b", "wider"]);
    widen(repository.folder.path());
    repository.commit("Widen the queue");
    repository.git(&["checkout", "-q", "main"]);
    write(repository.folder.path(), "environments/test/main.tf", "# a later change on the target branch\n");
    repository.commit("Change the test environment");
    repository.git(&["checkout", "-q", "wider"]);
    let gate = planning(None);
    let said = plan(&gate, &repository, &["--no-wait"], &[]);
    assert_eq!(said.code, 2, "{said:?}");
    assert!(said.err.contains("pass it with `--target`"), "{said:?}");
    let address = "https://github.com/acme/infra/pull/7";
    let said = plan(&gate, &repository, &["--no-wait", "--target", "main", "--pull-request", address], &[]);
    assert_eq!((said.code, proposed(&gate)), (0, vec!["production".to_owned(), "shop-staging".to_owned()]), "{said:?}");
    assert!(said.out.contains("proposed"), "{said:?}");
    assert_eq!(gate.seen_at("PUT", "/v1/pull-requests")[0].json()["pull_request"]["number"], json!(7));
}

#[test]
fn without_a_commit_or_settings_nothing_is_planned_and_the_message_says_why() {
    let repository = Repository::empty();
    write(repository.folder.path(), "plangate.yaml", SETTINGS);
    let gate = planning(None);
    let said = plan(&gate, &repository, &["--target", "main"], &[]);
    assert_eq!(said.code, 2, "{said:?}");
    assert!(said.err.contains("git finds no commit in") && said.err.contains("--add safe.directory /"), "{said:?}");
    std::fs::remove_file(repository.folder.path().join("plangate.yaml")).unwrap();
    write(repository.folder.path(), "main.tf", "");
    repository.commit("Begin");
    let said = plan(&gate, &repository, &["--target", "main"], &[]);
    assert_eq!(said.code, 2, "{said:?}");
    assert!(said.err.contains("the repository has no `plangate.yaml`"), "{said:?}");
    assert_eq!(gate.seen().len(), 0);
}

#[test]
fn check_explains_each_folder_and_names_what_is_wrong() {
    let repository = shop();
    let top = repository.folder.path();
    let check = |arguments: &[&str]| repo(None, &repository, &top.join("modules"), arguments, &[]);
    let good = check(&["check"]);
    let expected = "\
DIRECTORY                WORKSPACE     RULE
environments/production  production    plangate.yaml:3 environments/production
environments/staging     shop-staging  plangate.yaml:2 environments/*
environments/test        shop-test     plangate.yaml:2 environments/*

2 modules called from other directories

3 root modules, 0 with errors. No code changes are needed for 3. Workspace settings were not read, nor remote modules that `tofu get` has not downloaded.
";
    assert_eq!((good.code, good.out.as_str()), (0, expected), "{good:?}");

    write(top, "sandbox/main.tf", "");
    write(top, "environments/test/main.tf", "locals {\n  a =\n}\n");
    let settings = [
        SETTINGS,
        "  Sandbox\\: sandbox\n  teams/**: x\n  modules/queue: shop-test\n",
        "  modules/network: {workspace: n, var_files: [a.tfvars]}\ninclude:\n- gone\n",
    ];
    write(top, "plangate.yaml", &settings.concat().replace('\n', "\r\n"));
    let bad = check(&["check", "--json"]);
    assert_eq!(bad.code, 3, "{bad:?}");
    let answer = bad.json();
    assert_eq!(answer["unassigned"], json!(["sandbox"]));
    let problems: Vec<String> = answer["problems"]
        .as_array()
        .unwrap()
        .iter()
        .map(|problem| format!("{}: {}", problem["place"].as_str().unwrap(), problem["message"].as_str().unwrap()))
        .collect();
    for part in [
        "environments/test: ",
        "plangate.yaml:4: `Sandbox\\` matches no directory with Terraform configuration: write `sandbox`",
        "plangate.yaml:5: `teams/**` matches no directory with Terraform configuration: `*` matches a single directory name",
        "plangate.yaml:6: the workspace `shop-test` is assigned to both `environments/test` and `modules/queue`",
        "plangate.yaml:7: `plangate.yaml` lists the variable file `a.tfvars` for the directory `modules/network`",
        "plangate.yaml:9: `include` lists `gone`, which does not exist",
    ] {
        assert!(problems.iter().any(|problem| problem.starts_with(part)), "{part}: {problems:#?}");
    }
    assert_eq!(problems.len(), 6, "{problems:#?}");
}

#[test]
fn check_needs_no_settings_and_one_bad_folder_hides_no_other() {
    let repository = shop();
    let top = repository.folder.path();
    let check = || repo(None, &repository, top, &["check"], &[]);
    let aliases: String = (1..=100).map(|number| format!("  - {{workspace: w{number}, variables: *all}}\n")).collect();
    write(
        top,
        "plangate.yaml",
        &format!("folders:\n  environments/test:\n  - {{workspace: w0, variables: &all {{a: b}}}}\n{aliases}"),
    );
    assert!(check().out.contains("w100"));
    std::fs::remove_file(top.join("plangate.yaml")).unwrap();
    assert_eq!(check().code, 0);
    write(top, "a/main.tf", "locals {");
    write(top, "b/main.tf", "provider \"aws\" {\n  profile = \"b\"\n  shared_config_files = []\n}\n");
    write(top, "c/terragrunt.hcl", "terraform {\n  after_hook \"tell\" { commands = [\"apply\"] }\n}\n");
    let bad = check();
    for part in [
        "`a/main.tf` cannot be read",
        "note  b/main.tf:2: `b`: map this AWS profile in the workspace's `aws_roles`",
        "edit  b/main.tf:3: `shared_config_files` hides the AWS profiles",
        "c/terragrunt.hcl: the hook `tell` would not run",
        "6 root modules, 2 with errors. No code changes are needed for 3.",
    ] {
        assert!(bad.code == 3 && bad.out.contains(part), "{part}: {bad:?}");
    }
}

#[test]
fn a_push_reports_all_of_its_commits_whatever_their_messages() {
    let (repository, gate) = (shop(), planning(Some(true)));
    let before = repository.git(&["rev-parse", "HEAD"]);
    widen(repository.folder.path());
    let first = repository.commit("Widen");
    write(repository.folder.path(), "README.md", "");
    plan(&gate, &repository, &[], &Job::of_push(&repository.commit("Explain"), &before, "Explain").variables());
    assert_eq!(gate.seen_at("PUT", "/v1/pull-requests")[0].json()["push"]["earlier"], json!([first]));
    assert_eq!(proposed(&gate), ["production", "shop-staging"]);
}

#[test]
fn a_deleted_or_renamed_folder_fails_unless_the_new_one_keeps_the_workspace() {
    for (is_renamed, is_kept) in [(false, false), (true, false), (true, true)] {
        let (repository, gate) = (shop(), planning(Some(true)));
        let job = pull_request(&repository, |top| {
            std::fs::remove_dir_all(top.join("environments/test")).unwrap();
            if is_renamed {
                write(top, "environments/pilot/main.tf", &call("network"));
            }
            if is_kept {
                write(top, "plangate.yaml", &format!("{SETTINGS}  environments/pilot: shop-test\n"));
            }
        });
        let said = plan(&gate, &repository, &[], &job.variables());
        let has_failed = reports(&gate).pop().unwrap().contains(&("shop-test".to_owned(), "failed".to_owned()));
        let is_told =
            said.err.contains("`shop-test` keeps its resources") && said.err.contains("NEW-DIRECTORY: shop-test");
        assert_eq!([said.code != 0, has_failed, is_told], [!is_kept; 3], "{said:?}");
        let unknown = gate.seen_at("PUT", "/v1/pull-requests")[0].json()["unknown_folders"].take();
        assert_eq!(unknown, json!((is_renamed && !is_kept).then_some(["environments/pilot"])));
        assert_eq!(proposed(&gate), if is_kept { vec!["shop-test"] } else { vec![] });
    }
}

#[test]
fn only_the_workspace_of_a_deleted_folder_follows_the_settings_of_a_pull_request() {
    for (entries, planned, fails) in [
        ("  live: {workspace: production, var_files: [a.tfvars]}\n  other: shop-test\n", &["production"][..], false),
        ("  live: production\n  other: production\n", &[], true),
    ] {
        let (repository, gate) = (shop(), planning(Some(true)));
        let job = pull_request(&repository, |top| {
            std::fs::remove_dir_all(top.join("environments/production")).unwrap();
            write(top, "live/main.tf", "variable \"count_of_nodes\" {}\n");
            write(top, "live/a.tfvars", "count_of_nodes = 4\n");
            write(top, "other/main.tf", "");
            write(top, "plangate.yaml", &format!("folders:\n  environments/*: shop-*\n{entries}"));
        });
        let said = plan(&gate, &repository, &[], &job.variables());
        assert_eq!(proposed(&gate), planned, "{said:?}");
        assert_eq!(said.code != 0, fails, "{said:?}");
        assert_eq!(said.err.contains("`production` from `environments/production` to `live`"), !fails, "{said:?}");
    }
}

#[test]
fn check_prints_equal_notes_once_and_points_at_scripts() {
    let repository = Repository::empty();
    let top = repository.folder.path();
    for number in 1..=7 {
        write(top, &format!("app{number}/main.tf"), "resource \"random_pet\" \"a\" {}\n");
    }
    let makefile = "# terraform apply -target=a\nhelp:\n\t@echo terraform plan\ncanary:\n\t$(TF) -chdir=a apply \\\n\t  --target module.a\nimage:\n\tdocker build --target a terraform\n";
    write(top, "Makefile", makefile);
    write(top, "ci/clean.sh", "./before.sh && tofu init\nterraform workspace delete \"$1\"\n");
    let said = repo(None, &repository, top, &["check"], &[]);
    assert_eq!((said.code, said.out.matches("there is no lock file").count()), (0, 1), "{said:?}");
    assert!(said.out.contains("app1, app2, app3, app4, app5 and 2 more"), "{said:?}");
    assert!(said.out.contains("partial-plans.md)\n        Makefile:5\n"), "{said:?}");
    let answer = repo(None, &repository, top, &["check", "--json"], &[]).json();
    let places: Vec<&Value> = answer["scripts"].as_array().unwrap().iter().map(|script| &script["place"]).collect();
    assert_eq!(places, ["Makefile:5", "ci/clean.sh:1", "ci/clean.sh:2"]);
    let note = answer["roots"][6]["obstacles"][0].as_object().unwrap();
    assert_eq!(Vec::from_iter(note.keys()), ["blocks", "code", "message", "place"]);
}

#[test]
fn the_values_of_one_environment_touch_no_other() {
    let (repository, gate) = (Repository::empty(), planning(Some(true)));
    let top = repository.folder.path();
    let settings = "folders:\n  app:\n  - {workspace: shop-test, var_files: [env/test.tfvars]}\n  - {workspace: production, var_files: [env/production.tfvars]}\n";
    write(top, "plangate.yaml", settings);
    write(top, "app/main.tf", "variable \"size\" {}\n");
    write(top, "app/env/test.tfvars", "size = 1\n");
    write(top, "app/env/production.tfvars", "size = 1\n");
    repository.commit("Begin");
    let job = pull_request(&repository, |top| write(top, "app/env/test.tfvars", "size = 2\n"));
    let said = plan(&gate, &repository, &[], &job.variables());
    assert_eq!(proposed(&gate), ["shop-test"], "{said:?}");
}

/// The shop, in which production comes after test, and that after the workspace `first`.
fn ordered_shop(first: &str) -> Repository {
    let repository = shop();
    let settings = format!(
        "folders:\n  environments/*: shop-*\n  environments/test: {{workspace: shop-test, after: {first}}}\n  \
         environments/production: {{workspace: production, variables: {{size: 3}}, after: [shop-test]}}\n"
    );
    write(repository.folder.path(), "plangate.yaml", &settings);
    repository.commit("Order them");
    repository
}

#[test]
fn propose_puts_each_run_after_the_nearest_ones_that_the_change_touches() {
    let repository = ordered_shop("shop-staging");
    let job = pull_request(&repository, widen);
    let gate = planning(Some(true));
    let said = repo(Some(&gate), &repository, repository.folder.path(), &["propose", "--no-wait"], &job.variables());
    assert_eq!(said.code, 0, "{said:?}");
    let runs: Vec<Value> = gate.seen_at("POST", "/v1/runs").iter().map(Request::json).collect();
    let expected = json!([
        [id_of("shop-staging"), "applicable", null],
        [id_of("production"), "applicable", [RunId::new(now(), [2; 10])]]
    ]);
    assert_eq!(Value::from_iter(runs.iter().map(|run| json!([run["workspace"], run["kind"], run["after"]]))), expected);
}

#[test]
fn a_cycle_and_an_unknown_name_are_refused_by_name_before_anything_is_proposed() {
    for (first, refusal) in [
        ("production", "a dependency cycle: `production` comes after `shop-test` comes after `production`"),
        ("shop-stage", "`after` of `shop-test` lists `shop-stage`"),
    ] {
        let repository = ordered_shop(first);
        let job = pull_request(&repository, |top| write(top, "modules/network/main.tf", "locals {}\n"));
        let gate = planning(Some(true));
        for (command, code) in [("check", 3), ("plan", 2), ("propose", 2)] {
            let said = repo(Some(&gate), &repository, repository.folder.path(), &[command], &job.variables());
            assert!(said.code == code && (said.err.clone() + &said.out).contains(refusal), "{command}: {said:?}");
        }
        assert!(proposed(&gate).is_empty());
    }
}

#[test]
fn the_dependencies_of_units_order_their_workspaces() {
    let repository = shop();
    let unit = |top: &Path, name: &str, text: &str| write(top, &format!("environments/{name}/terragrunt.hcl"), text);
    unit(repository.folder.path(), "staging", "dependency \"test\" { config_path = \"../test\" }\n");
    repository.commit("Make a unit");
    let job = pull_request(&repository, |top| {
        unit(top, "test", "dependencies { paths = [\"../staging\"] }\n");
        write(top, "environments/staging/more.tf", "");
    });
    let gate = planning(Some(true));
    for (command, code) in [("check", 3), ("plan", 2)] {
        let said = repo(Some(&gate), &repository, repository.folder.path(), &[command], &job.variables());
        let cycle = "`shop-staging` comes after `shop-test`";
        assert!(said.code == code && (said.err.clone() + &said.out).contains(cycle), "{command}: {said:?}");
    }
    unit(repository.folder.path(), "test", "");
    let variables = [job.variables(), vec![("PLANGATE_TERRAGRUNT", "/nonexistent/terragrunt")]].concat();
    let said = repo(Some(&gate), &repository, repository.folder.path(), &["plan", "--no-wait"], &variables);
    assert!(said.err.contains("`terragrunt` was not found: install 1.0") && proposed(&gate).is_empty(), "{said:?}");
}

//! `repo init`: the workspaces and settings that it works out for a repository. `tests/e2e/test_moving_in.py` installs and adopts them.

use std::fs;

use serde_json::{Value, json};

use crate::gate::{Said, write};
use crate::purposes::Repository;
use crate::repositories::repo;

const SETTINGS: &str = r#"{"region": "eu-central-1", "stack": "plangate", "parameters": {},
  "image": {"engines": [{"name": "opentofu", "version": "1.11.5"}, {"name": "terraform", "version": "1.11.4"}]}}"#;

fn repository(files: &[(&str, &str)]) -> Repository {
    let repository = Repository::empty();
    [("deploy.json", SETTINGS)]
        .iter()
        .chain(files)
        .for_each(|(path, text)| write(repository.folder.path(), path, text));
    repository
}

fn init(repository: &Repository, arguments: &[&str]) -> Said {
    repo(None, repository, repository.folder.path(), &[&["init"], arguments].concat(), &[])
}

fn text(repository: &Repository, file: &str) -> String {
    fs::read_to_string(repository.folder.path().join(file)).unwrap()
}

fn workspaces(repository: &Repository) -> Value {
    serde_json::from_str::<Value>(&text(repository, "deploy.json")).unwrap()["workspaces"].take()
}

fn backend(settings: &str) -> String {
    format!("terraform {{\n  backend \"s3\" {{\n{}\n  }}\n}}\n", settings.replace("; ", "\n"))
}

fn state(key: &str) -> String {
    backend(&format!("bucket = \"old\"; key = \"{key}\""))
}

fn reads(name: &str, arguments: &str) -> String {
    format!(
        "data \"terraform_remote_state\" \"{name}\" {{\n  backend = \"s3\"\n{}\n}}\n",
        arguments.replace("; ", "\n")
    )
}

fn read(workspace: &str, bucket: &str, key: &str) -> Value {
    json!({"workspace": workspace, "remote_state": {"backend": "s3", "config": {"bucket": bucket, "key": key}}})
}

#[test]
fn blocks_are_mapped_through_variables_loops_and_modules_and_no_credential_is_copied() {
    let app = [
        state("app"),
        "locals {\n  all = { a = { bucket = \"old\", key = \"network\" }, b = { bucket = \"other\", key = \"dns\" } }\n}\n".to_owned(),
        "module \"inner\" {\n  source = \"../modules/inner\"\n  layer = \"cluster\"\n}\nvariable \"unset\" {}\n".to_owned(),
        reads("all", "for_each = local.all; config = { bucket = each.value.bucket, key = lookup(each.value, \"key\"), secret_key = \"hunter2\" }"),
        reads("off", "count = 0; config = { bucket = \"old\", key = \"dns\" }"),
        reads("unknown", "config = { bucket = \"old\", key = var.unset }"),
        reads("foreign", "config = { bucket = \"theirs\", key = \"network\" }"),
    ];
    let inner =
        "variable \"layer\" {}\n".to_owned() + &reads("one", "config = { bucket = \"old\", key = \"${var.layer}\" }");
    let repository = repository(&[
        ("app/main.tf", &app.concat()),
        ("modules/inner/main.tf", &inner),
        ("modules/spare/main.tf", "variable \"size\" {}\n"),
        ("network/main.tf", &backend("bucket = \"old\"; key = \"network\"; secret_key = \"hunter2\"")),
        ("network/.terraform.lock.hcl", "provider \"registry.terraform.io/hashicorp/aws\" {}\n"),
        ("cluster/main.tf.json", r#"{"terraform": {"backend": {"s3": {"bucket": "old", "key": "cluster"}}}}"#),
        ("dns/main.tf", &backend("bucket = \"other\"; key = \"dns\"")),
        // The bucket of one instance with the key of the other.
        ("decoy/main.tf", &state("dns")),
    ]);
    let said = init(&repository, &["--adopter", "arn:aws:iam::111122223333:role/platform"]);
    assert_eq!(said.code, 0, "{said:?}");
    let assigned = "folders:\n  app: app\n  cluster: cluster\n  decoy: decoy\n  dns: dns\n  network: network\n";
    assert_eq!(text(&repository, "plangate.yaml"), assigned);
    let all = workspaces(&repository);
    let expected = [read("network", "old", "network"), read("dns", "other", "dns"), read("cluster", "old", "cluster")];
    assert_eq!(all["app"]["reads"], json!(expected));
    let network = json!({
        "engine": {"name": "terraform", "version": "1.11.4"}, "policy": "default", "output_readers": ["app"],
        "pull_requests": {"repository": "github.com/acme/infra"},
        "parameters": {"PlanPolicyArns": "arn:aws:iam::aws:policy/ReadOnlyAccess", "AdoptPrincipalArns": "arn:aws:iam::111122223333:role/platform"},
    });
    assert_eq!((&all["network"], &all["decoy"]["output_readers"]), (&network, &Value::Null));
    for part in [
        "2 of 4 remote-state blocks",
        "its `key` is not known",
        "has the state `s3://theirs/network`",
        "`modules/spare`",
    ] {
        assert!(said.out.contains(part), "{part}: {said:?}");
    }
    assert!(!format!("{said:?}{all}").contains("hunter2"));
    let refused = init(&repository, &["--backend-config", "secret_key=hunter2"]);
    assert!(refused.code == 2 && !refused.err.contains("hunter2"), "{refused:?}");
}

#[test]
fn each_engine_workspace_and_each_file_of_a_backend_gets_a_workspace() {
    let app = backend("bucket = \"old\"")
        + "variable \"stage\" {}\n"
        + &reads("network", "workspace = var.stage; config = { bucket = \"old\", key = \"network\" }");
    let repository = repository(&[
        ("network/main.tf", &(state("network") + "output \"stage\" {\n  value = terraform.workspace\n}\n")),
        ("app/main.tf", &app),
        ("app/backends/live.s3.tfbackend", "\u{feff}# the shop\r\nkey = \"app-live\"\r\n"),
        ("app/backends/test.s3.tfbackend", "key = \"app-test\"\n"),
        ("app/vars/live.tfvars", "stage = \"live\"\n"),
        ("app/vars/test.tfvars", "stage = \"test\"\n"),
        (
            "audit/main.tf",
            &(state("audit") + &reads("network", "config = { bucket = \"old\", key = \"env:/live/network\" }")),
        ),
        ("partial/main.tf", &backend("key = \"partial\"")),
    ]);
    let first = init(&repository, &[]);
    assert_eq!(first.code, 3, "{first:?}");
    for part in ["network: it uses engine workspaces", "partial: its backend names no state, because its `bucket`"] {
        assert!(first.out.contains(part), "{part}: {first:?}");
    }
    assert_eq!(init(&repository, &["partial", "--backend-config", "bucket=old"]).code, 0);
    assert_eq!(init(&repository, &["--engine-workspace", "live", "--engine-workspace", "test"]).code, 0);
    let all = workspaces(&repository);
    let names: Vec<&String> = all.as_object().unwrap().keys().collect();
    assert_eq!(names, ["app-live", "app-test", "audit", "network-live", "network-test", "partial"]);
    assert_eq!(all["network-live"]["engine_workspace"], "live");
    assert_eq!(all["network-live"]["output_readers"], json!(["app-live", "audit"]));
    let mut expected = read("network-test", "old", "network");
    expected["remote_state"]["workspace"] = json!("test");
    assert_eq!(all["app-test"]["reads"], json!([expected]));

    // As after an interruption between the two files.
    write(repository.folder.path(), "deploy.json", SETTINGS);
    assert_eq!(init(&repository, &["--engine-workspace", "live", "--engine-workspace", "test"]).code, 0);
    assert_eq!(workspaces(&repository), all);
}

#[test]
fn existing_files_lose_nothing_and_a_second_run_changes_nothing() {
    let assigned =
        "# ours\r\nfolders:\r\n    base: production # keep\r\n    sandbox: []\r\n\r\n# for all\r\ninclude: [base]\r\n";
    let foreign = r#""app": {"policy": "strict", "engine": {"version": "1.11.4", "name": "terraform"}}"#;
    let own = r#""production": {"policy": "strict", "engine": {"name": "opentofu", "version": "1.10.0"}, "output_readers": ["app"]}"#;
    let repository = repository(&[
        ("plangate.yaml", &format!("\u{feff}{assigned}")),
        ("deploy.json", &format!("\u{feff}{{\"workspaces\": {{{foreign}, {own}}}, \"stack\": \"plangate\"}}\r\n")),
        ("base/main.tf", &state("base")),
        ("sandbox/main.tf", &state("sandbox")),
        ("app/main.tf", &(state("app") + &reads("base", "config = { bucket = \"old\", key = \"base\" }"))),
    ]);
    assert_eq!(init(&repository, &[]).code, 0);
    let files = || ["plangate.yaml", "deploy.json"].map(|file| text(&repository, file));
    let [yaml, settings] = files();
    assert_eq!(yaml, assigned.replace("[]\r\n", "[]\r\n    app: infra-app\r\n"), "`app` is of another repository");
    assert!(settings.contains(foreign) && settings.ends_with("\n  \"stack\": \"plangate\"\r\n}\r\n"), "{settings}");
    assert_eq!(settings.matches('\n').count(), settings.matches("\r\n").count(), "{settings:?}");
    let production = json!({"policy": "strict", "engine": {"name": "opentofu", "version": "1.10.0"}, "output_readers": ["app", "infra-app"]});
    assert_eq!(workspaces(&repository)["production"], production);
    assert!(init(&repository, &[]).out.contains("No file has changed"));
    assert_eq!(files(), [yaml, settings.clone()]);

    let flow = "folders: {base: production}\n";
    write(repository.folder.path(), "plangate.yaml", flow);
    assert!(init(&repository, &[]).err.contains("nothing was written"));
    assert_eq!(files(), [flow.to_owned(), settings]);
}

#[test]
fn shared_states_and_cycles_are_named() {
    let reading = |own: &str, other: &str| {
        state(own) + &reads("other", &format!("config = {{ bucket = \"old\", key = \"{other}\" }}"))
    };
    let repository = repository(&[
        ("a/main.tf", &reading("a", "b")),
        ("b/main.tf", &reading("b", "a")),
        ("copy/main.tf", &state("same")),
        ("spaced /main.tf", &state("spaced")),
        ("original/main.tf", &state("same")),
    ]);
    let said = init(&repository, &[]);
    assert_eq!((said.code, text(&repository, "plangate.yaml").as_str()), (3, "folders:\n  a: a\n  b: b\n"));
    for part in [
        "`s3://old/same` is the state of more than one workspace, in `copy`, `original`",
        "`a` comes after `b` comes after `a`",
    ] {
        assert!(said.out.contains(part), "{part}: {said:?}");
    }
}

#[test]
fn a_unit_reads_its_dependencies_and_is_read_by_its_remote_state() {
    let root =
        "remote_state {\n  backend = \"s3\"\n  config = { bucket = \"old\", key = path_relative_to_include() }\n}\n";
    let unit = |more: &str| {
        format!(
            "include {{\n  path = find_in_parent_folders()\n}}\nterraform {{\n  source = \"../../module\"\n}}\n{more}"
        )
    };
    let app =
        "dependency \"network\" {\n  config_path = \"../network\"\n}\ndependencies {\n  paths = [\"../dns\"]\n}\n";
    let repository = repository(&[
        ("live/terragrunt.hcl", root),
        ("live/network/terragrunt.hcl", &unit("")),
        ("live/dns/terragrunt.hcl", &unit("")),
        ("live/app/terragrunt.hcl", &unit(app)),
        ("module/main.tf", &backend("")),
        ("plain/main.tf", &(state("plain") + &reads("network", "config = { bucket = \"old\", key = \"network\" }"))),
    ]);
    assert_eq!(init(&repository, &[]).code, 0);
    let all = workspaces(&repository);
    assert_eq!(Vec::from_iter(all.as_object().unwrap().keys()), ["live-app", "live-dns", "live-network", "plain"]);
    assert_eq!(all["live-app"]["reads"], json!([{"workspace": "live-network"}]), "`dependencies` only orders");
    assert_eq!(all["live-network"]["output_readers"], json!(["live-app", "plain"]));
}

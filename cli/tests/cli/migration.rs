//! `repo init`: the workspaces and settings that it works out for a repository. `tests/e2e/repositories/test_moving_in.py` installs and adopts them.

use std::fs;

use serde_json::{Value, json};

use crate::gate::{Said, write};
use crate::purposes::Repository;
use crate::repositories::repo;

const SETTINGS: &str = r#"{"region": "eu-central-1", "stack": "plangate", "parameters": {},
  "image": {"engines": [{"name": "opentofu", "version": "1.11.5"}, {"name": "terraform", "version": "1.11.4"}]}}"#;

pub(crate) fn repository(files: &[(&str, &str)]) -> Repository {
    let repository = Repository::empty();
    [("deploy.json", SETTINGS)]
        .iter()
        .chain(files)
        .for_each(|(path, text)| write(repository.folder.path(), path, text));
    repository
}

pub(crate) fn init(repository: &Repository, arguments: &[&str]) -> Said {
    repo(None, repository, repository.folder.path(), &[&["init"], arguments].concat(), &[])
}

pub(crate) fn text(repository: &Repository, file: &str) -> String {
    fs::read_to_string(repository.folder.path().join(file)).unwrap()
}

pub(crate) fn workspaces(repository: &Repository) -> Value {
    serde_json::from_str::<Value>(&text(repository, "deploy.json")).unwrap()["workspaces"].take()
}

pub(crate) fn backend(settings: &str) -> String {
    format!("terraform {{\n  backend \"s3\" {{\n{}\n  }}\n}}\n", settings.replace("; ", "\n"))
}

pub(crate) fn state(key: &str) -> String {
    backend(&format!("bucket = \"old\"; key = \"{key}\""))
}

pub(crate) fn reads(name: &str, arguments: &str) -> String {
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
        "old_state": "s3://old/network", "pull_requests": {"repository": "github.com/acme/infra"},
        "parameters": {"PlanPolicyArns": "arn:aws:iam::aws:policy/ReadOnlyAccess", "AdoptPrincipalArns": "arn:aws:iam::111122223333:role/platform"},
    });
    assert_eq!((&all["network"], &all["decoy"]["output_readers"]), (&network, &Value::Null));
    for part in [
        "2 of 4 remote-state blocks",
        "the backend setting `key` is not known",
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
fn a_further_workspace_decides_in_pull_requests_only_if_all_of_its_repository_do() {
    let (own, other) = ("github.com/acme/infra", "github.com/acme/other");
    for (existing, decide) in [
        (vec![(own, true), (other, false)], json!(true)),
        (vec![(own, true), (own, false)], Value::Null),
        (vec![(other, true)], Value::Null),
    ] {
        let mut settings: Value = serde_json::from_str(SETTINGS).unwrap();
        for (number, (name, decide)) in existing.iter().enumerate() {
            settings["workspaces"][format!("old-{number}")] =
                json!({"pull_requests": {"repository": name, "decide": decide}});
        }
        let repository = repository(&[("deploy.json", &settings.to_string()), ("app/main.tf", &state("app"))]);

        let said = init(&repository, &[]);

        assert_eq!(said.code, 0, "{said:?}");
        let rules = &workspaces(&repository)["app"]["pull_requests"];
        assert_eq!((&rules["repository"], &rules["decide"]), (&json!(own), &decide), "{existing:?}");
    }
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
    for part in [
        "network: the root module uses OpenTofu/Terraform workspaces",
        "partial: cannot locate the root module's state, because the backend setting `bucket`",
    ] {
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

    assert!(init(&repository, &["network", "partial"]).out.contains("No file has changed"));
    let further = init(&repository, &["partial", "--engine-workspace", "blue"]);
    assert!(further.code == 0 && further.out.contains("s3://old/env:/blue/partial"), "{further:?}");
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

fn assigned(repository: &Repository, folder: &str) -> Value {
    let checked = repo(None, repository, repository.folder.path(), &["check", "--json"], &[]).json();
    let entry = checked["folders"].as_array().unwrap().iter().find(|entry| entry["folder"] == folder);
    entry.map_or(Value::Null, |entry| entry["workspaces"].clone())
}

fn requiring(constraints: &str) -> String {
    format!("terraform {{\n  required_version = \"{constraints}\"\n}}\n")
}

const ATLANTIS: &str = r#"
version: 3
automerge: true
projects:
- &common
  name: Network
  dir: ./network/
  terraform_version: v1.11.4
  autoplan: {when_modified: ["*.tf"]}
  workflow:
- <<: *common
  name: shop_test
  dir: shop
  workflow: by-name
  depends_on: [Network, gone]
- <<: *common
  name: shop_live
  dir: shop
  workflow: by-hand
  terraform_version: 1.12
  terraform_distribution: opentofu
  execution_order_group: 2
- {dir: "sites/*", workspace: blue, execution_order_group: 1, terraform_version: 1.5.7}
- {dir: sites/web, workspace: 2024, execution_order_group: 1}
- {dir: unit, workspace: unit_lock, workflow: terragrunt}
- {dir: removed}
workflows:
  by-name:
    plan:
      steps:
      - env: {name: STAGE, value: test}
      - init:
          extra_args: ["-backend-config", "key=$PROJECT_NAME", "-backend-config=secret_key=hunter2"]
      - plan:
          extra_args: ["-var-file ../shared.tfvars", "--var-file=./${STAGE}.tfvars", -var, "token=hunter2", "-lock=false"]
  by-hand:
    plan:
      steps:
      - run: |
          rm -rf .terraform && terraform$ATLANTIS_TERRAFORM_VERSION init \
            -backend-config="live.hcl"
      - run: {command: "tofu plan -var-file=live.tfvars -var-file=made.tfvars -out $PLANFILE | tee log"}
    apply:
      steps: [{run: ./notify hunter2}, apply]
  spare: {}
"#;

#[test]
fn the_projects_of_atlantis_become_workspaces_and_the_rest_of_its_file_is_reported() {
    let repository = repository(&[
        ("atlantis.yaml", ATLANTIS),
        ("network/main.tf", "resource \"terraform_data\" \"a\" {}\n"),
        ("shared.tfvars", ""),
        ("shop/main.tf", &backend("bucket = \"old\"")),
        ("shop/live.hcl", "key = \"live\"\n"),
        ("shop/live.tfvars", ""),
        ("shop/test.tfvars", ""),
        ("sites/web/main.tf", &state("web")),
        ("sites/web/terraform.tfvars", ""),
        ("sites/web/env/blue.tfvars", ""),
        ("sites/web/env/green.tfvars", ""),
        ("unit/terragrunt.hcl", ""),
    ]);
    let said = init(&repository, &[]);
    assert_eq!(said.code, 0, "{said:?}");
    let shop = json!([
        {"workspace": "shop-test", "var_files": ["../shared.tfvars", "test.tfvars"], "backend_config": ["key=shop_test"], "after": ["network"]},
        {"workspace": "shop-live", "var_files": ["live.tfvars"], "backend_config": ["live.hcl"], "after": ["sites-web-2024", "sites-web-blue"]},
    ]);
    assert_eq!(assigned(&repository, "shop"), shop);
    let blue = json!({"workspace": "sites-web-blue", "var_files": ["env/blue.tfvars"], "after": ["network", "shop-test", "unit"]});
    assert_eq!(assigned(&repository, "sites/web")[0], blue);
    let all = workspaces(&repository);
    assert_eq!(all["network"]["engine"], json!({"name": "terraform", "version": "1.11.4"}));
    assert_eq!(all["shop-live"]["engine"], json!({"name": "opentofu", "version": "1.12.0"}));
    assert_eq!(all["sites-web-2024"]["engine_workspace"], "2024");
    assert_eq!(all["unit"]["engine_workspace"], Value::Null);
    for part in [
        "image.engines: the runner image does not include opentofu 1.12.0",
        "atlantis.yaml: `automerge`\n",
        "`autoplan` (Network, shop_live, shop_test)",
        "`depends_on` `gone`",
        "`terraform_version`, because the workspace has terraform 1.11.4 (sites/web (blue))",
        "a `dir` that contains no Terraform configuration (removed)",
        "`-backend-config` for `secret_key`",
        "`-var` for `token`",
        "the option `-lock` (shop_test)",
        "`made.tfvars`, which is not a file",
        "the commands of `run` steps",
        "`apply` of the workflow (shop_live)",
        "the workflow `spare`",
        "the workflow `terragrunt` with its files and options, because it is defined only on the Atlantis server",
        "`workspace`, because no workflow step selects that Terraform workspace (unit)",
        "sites/web/env/green.tfvars: no workspace lists this file",
    ] {
        assert!(said.out.contains(part), "{part}: {}", said.out);
    }
    assert_eq!(said.out.matches("no workspace lists this file").count(), 1, "{}", said.out);
    assert!(!format!("{said:?}{all}{}", text(&repository, "plangate.yaml")).contains("hunter2"));
    assert!(init(&repository, &[]).out.contains("No file has changed"));

    // As after an interruption between the two files.
    write(repository.folder.path(), "deploy.json", SETTINGS);
    assert_eq!(init(&repository, &[]).code, 0);
    assert_eq!(workspaces(&repository), all);
}

#[test]
fn a_project_whose_backend_is_computed_gets_no_workspace_with_another_state() {
    let atlantis = "projects: [{dir: app, workflow: w}]\nworkflows:\n  w: {plan: {steps: [{init: {extra_args: ['-backend-config=key=$BRANCH']}}, plan]}}\n";
    let repository = repository(&[("atlantis.yaml", atlantis), ("app/main.tf", &state("default"))]);
    let said = init(&repository, &[]);
    assert!(said.code == 3 && said.out.contains("`-backend-config` that is computed"), "{said:?}");
    assert_eq!(workspaces(&repository), Value::Null);
    assert!(init(&repository, &["app", "--backend-config", "key=main"]).out.contains("s3://old/main"));
    write(repository.folder.path(), "atlantis.yaml", "projects: [{name: a}]");
    assert!(init(&repository, &[]).err.contains("project 1: `dir` is required"));
}

#[test]
fn an_option_is_used_or_reported() {
    let files =
        [("app/main.tf", state("app")), ("app/env/staging.tfvars", String::new()), ("docs/a.tfvars", String::new())];
    let files: Vec<(&str, &str)> = files.iter().map(|(path, text)| (*path, text.as_str())).collect();
    let used = repository(&files);
    assert_eq!(init(&used, &["--engine-workspace", "staging"]).code, 0);
    assert_eq!(assigned(&used, "app"), json!([{"workspace": "app-staging", "var_files": ["env/staging.tfvars"]}]));

    let repository = repository(&files);
    for (arguments, part) in [
        (&["--engine-workspace", "other"][..], "--engine-workspace other: no workspace uses this option"),
        (&["--var-file", "docs/a.tfvars"], "--var-file docs/a.tfvars: this option applies only to new workspaces"),
        (&["--backend-config", "key=other"], "--backend-config key=other: no workspace uses these backend settings"),
        (&["app", "--backend-config", "key=one", "--backend-config", "key=two"], "--backend-config key=one: "),
        (&["docs"], "docs: there is no Terraform configuration"),
    ] {
        let said = init(&repository, arguments);
        assert!(said.code == 3 && said.out.contains(part), "{part}: {said:?}");
    }
    init(&repository, &["--adopter", "arn:aws:iam::111122223333:role/first"]);
    let said = init(&repository, &["--adopter", "arn:aws:iam::111122223333:role/second"]);
    assert!(
        said.code == 0 && said.out.contains("--adopter: these workspaces keep their existing `AdoptPrincipalArns`"),
        "{said:?}"
    );
}

#[test]
fn a_further_backend_gets_a_further_workspace_in_any_layout() {
    let first = "{workspace: app, backend_config: [../states/dev.hcl]}";
    for entry in [
        format!("  app: {first} # ours\n"),
        format!("  ./app/:\n  # ours\n  - {first}\n"),
        "  app:\n    workspace: app # ours\n    backend_config:\n    - ../states/dev.hcl\n".to_owned(),
        format!("  a*: [{first}] # ours\n"),
    ] {
        let repository = repository(&[
            ("plangate.yaml", &format!("folders:\n{entry}  other: other\n")),
            ("app/main.tf", &backend("bucket = \"old\"")),
            ("app/production.tfvars", ""),
            ("other/main.tf", &state("other")),
            ("states/dev.hcl", "key = \"dev\"\n"),
            ("states/production.hcl", "key = \"production\"\n"),
        ]);
        let arguments = ["--backend-config", "states/production.hcl"];
        let said = init(&repository, &arguments);
        assert!(said.code == 0 && said.out.contains("s3://old/production"), "{entry}: {said:?}");
        let expected = json!([
            {"workspace": "app", "backend_config": ["../states/dev.hcl"]},
            {"workspace": "app-production", "backend_config": ["../states/production.hcl"], "var_files": ["production.tfvars"]},
        ]);
        assert_eq!(assigned(&repository, "app"), expected, "{entry}");
        assert_eq!(assigned(&repository, "other"), json!([{"workspace": "other"}]));
        assert!(text(&repository, "plangate.yaml").contains("# ours"));
        assert!(init(&repository, &arguments).out.contains("No file has changed"));
    }
}

#[test]
fn the_engine_fits_the_constraints_and_the_lock_file_or_the_folder_is_left_out() {
    let engines = r#"{"image": {"engines": [{"name": "opentofu", "version": "1.11.5"},
        {"name": "terraform", "version": "1.15.5"}, {"name": "terraform", "version": "1.12.2"}]}}"#;
    let lock = |registry: &str| format!("provider \"registry.{registry}/hashicorp/aws\" {{}}\n");
    let repository = repository(&[
        ("deploy.json", engines),
        ("pinned/main.tf", &(state("pinned") + &requiring("~> 1.12.0"))),
        (
            "caller/main.tf",
            &(state("caller") + &requiring(">= 1.12") + "module \"a\" {\n  source = \"../module\"\n}\n"),
        ),
        ("module/main.tf", &requiring("!= 1.15.5")),
        ("overridden/main.tf", &(state("overridden") + &requiring("1.3.0"))),
        ("overridden/override.tf", &requiring("> 1.13")),
        ("unit/terragrunt.hcl", "terraform {\n  source = \"../module\"\n}\n"),
        ("unit/.terraform.lock.hcl", &lock("terraform.io")),
        ("conflict/main.tf", &(state("conflict") + &requiring("~> 1.12"))),
        ("conflict/.terraform.lock.hcl", &lock("opentofu.org")),
    ]);
    let said = init(&repository, &[]);
    let cause = "conflict: no available engine version fits: the root module needs opentofu (by its lock file or `.tofu` files) 1.10 or later with `required_version` `~> 1.12`";
    assert!(said.code == 3 && said.out.contains(cause), "{said:?}");
    let all = workspaces(&repository);
    let versions =
        ["pinned", "caller", "overridden", "unit", "conflict"].map(|name| all[name]["engine"]["version"].as_str());
    assert_eq!(versions, [Some("1.12.2"), Some("1.12.2"), Some("1.15.5"), Some("1.12.2"), None]);
    assert_eq!(assigned(&repository, "conflict"), Value::Null);
}

#[test]
fn shared_files_and_unused_modules_are_no_root_modules() {
    let unit = "generate \"provider\" {\n  path = \"provider.tf\"\n  contents = file(\"../common/provider.tf\")\n}\n";
    let resource = "resource \"terraform_data\" \"a\" {}\n";
    let repository = repository(&[
        ("live/app/terragrunt.hcl", unit),
        ("live/common/provider.tf", "provider \"aws\" {}\n"),
        ("modules/spare/main.tf", "provider \"aws\" {}\nmodule \"a\" {\n  source = \"./gone\"\n}\n"),
        ("modules/root/main.tf", &state("root")),
        ("library/main.tf", resource),
        ("production/main.tf", &("provider \"aws\" {}\n".to_owned() + resource)),
        ("shared/versions.tf", "provider \"aws\" {}\n"),
        ("staging/backend.tf", &state("staging")),
    ]);
    let top = repository.folder.path();
    std::os::unix::fs::symlink("../production/main.tf", top.join("staging/main.tf")).unwrap();
    std::os::unix::fs::symlink("../shared/versions.tf", top.join("staging/versions.tf")).unwrap();
    let others = json!(["library", "live/common", "modules/spare", "shared"]);
    let checked = repo(None, &repository, top, &["check", "--json"], &[]);
    assert_eq!((checked.code, &checked.json()["libraries"]), (0, &others));
    assert_eq!(checked.json()["unassigned"], json!(["live/app", "modules/root", "production", "staging"]));
    assert_eq!(init(&repository, &["--json"]).json()["modules"], others);
}

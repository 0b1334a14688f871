//! The location of the old state: `repo init` records and corrects it, and a side-by-side plan compares it with the configuration.

use plangate_api::ErrorCode;
use serde_json::{Value, json};

use crate::gate::{Gate, Said, ok, prepared, refuse, write};
use crate::migration::{backend, init, repository, state, text, workspaces};
use crate::purposes::Repository;
use crate::repositories::repo;
use crate::runs::workspace_id;
use crate::terminal::Terminal;

const ROOT: &str = "provider \"aws\" {}\n";

fn in_s3(key: &str) -> String {
    backend(&format!("bucket = \"old\"; key = \"{key}\"; region = \"us-west-2\""))
}

fn unit(bucket: &str, key: &str) -> String {
    format!(
        "remote_state {{\n  backend = \"s3\"\n  config = {{\n    bucket = \"{bucket}\"\n    key = \"{key}\"\n    \
         region = \"us-west-2\"\n  }}\n}}\n"
    )
}

fn rename(repository: &Repository, from: &str, to: &str) {
    let top = repository.folder.path();
    std::fs::rename(top.join(from), top.join(to)).unwrap();
}

#[test]
fn only_a_root_with_neither_a_backend_nor_a_state_awaits_nothing() {
    let repository = repository(&[
        ("s3/main.tf", &state("s3")),
        ("gcs/main.tf", "terraform {\n  backend \"gcs\" { bucket = \"old\" }\n}\n"),
        ("http/main.tf", "terraform {\n  backend \"http\" { address = \"https://me:hunter2@states\" }\n}\n"),
        ("file/main.tf", ROOT),
        ("file/terraform.tfstate", "{}"),
        ("elsewhere/main.tf", "terraform {\n  backend \"local\" { path = \"/srv/a.tfstate\" }\n}\n"),
        ("injected/main.tf", ROOT),
        ("injected/.terraform/terraform.tfstate", "{}"),
        ("computed/terragrunt.hcl", &unit("states-${get_aws_account_id()}", "computed")),
        ("remote/terragrunt.hcl", "terraform {\n  source = \"git::https://example.com/module\"\n}\n"),
        ("templated/main.tf", ROOT),
        ("templated/backend.tf.tpl", ""),
        ("new/main.tf", ROOT),
        ("new/backend_service.tf", ""),
    ]);
    let said = init(&repository, &[]);
    assert_eq!(said.code, 0, "{said:?}");

    let all = workspaces(&repository);
    let found = all.as_object().unwrap().iter().map(|(name, settings)| (name.clone(), settings["old_state"].clone()));
    let expected = json!({
        "s3": "s3://old/s3", "gcs": "gs://old/default.tfstate", "http": "unknown", "file": "local:file/terraform.tfstate",
        "elsewhere": "local:/srv/a.tfstate", "injected": "unknown", "computed": "unknown", "remote": "unknown", "new": null,
        "templated": null,
    });
    assert_eq!(Value::Object(found.collect()), expected);
}

fn without_backends() -> Repository {
    repository(&[
        ("mail/main.tf", ROOT),
        ("mail/state.tf.j2", ""),
        ("queue/main.tf", ROOT),
        ("net/main.tf", &in_s3("net")),
    ])
}

/// What the settings say about the states of `mail`, `queue` and `net`.
fn answers(repository: &Repository) -> Vec<Value> {
    let all = workspaces(repository);
    ["mail", "queue", "net"].map(|name| json!([all[name]["old_state"], all[name]["starts_empty"]])).to_vec()
}

#[test]
fn without_a_terminal_nothing_is_assumed_of_a_root_module_without_a_backend() {
    let repository = without_backends();
    let said = init(&repository, &["--json"]);
    assert_eq!(answers(&repository), [json!([null, null]), json!([null, null]), json!(["s3://old/net", null])]);

    let report = said.json();
    let roots = report["workspaces"].as_array().unwrap().iter().filter(|root| root["without_state"] == true);
    assert_eq!(
        Vec::from_iter(roots.map(|root| json!([root["name"], root["state"]]))),
        [json!(["mail", null]), json!(["queue", null])]
    );
    let notes = report["notes"].as_array().unwrap().iter().filter(|note| note.to_string().contains("start-empty.md"));
    assert_eq!((said.code, notes.count()), (0, 2));
}

#[test]
fn a_person_answers_once_for_all_root_modules_without_a_backend() {
    for (typed, expected) in [("yes", json!([null, true])), ("no", json!(["unknown", null])), ("", json!([null, null]))]
    {
        let (repository, home) = (without_backends(), tempfile::tempdir().unwrap());
        let variables = [("PATH", repository.programs.path().to_str().unwrap()), ("TERM", "xterm")];
        let mut command = prepared(None, &["repo", "init"], &variables, home.path());
        command.current_dir(repository.folder.path());

        let mut terminal = Terminal::of(command);
        terminal.wait_for("`mail`, `queue`");
        terminal.enter(typed);
        assert_eq!(terminal.end().1, Some(0));
        assert_eq!(answers(&repository), [expected.clone(), expected, json!(["s3://old/net", null])]);
    }
}

#[test]
fn a_moved_directory_gets_no_second_workspace() {
    let follows_its_directory = unit("old", "${basename(get_terragrunt_dir())}");
    for (file, content, options, is_same_state) in [
        ("main.tf", in_s3("network"), &[][..], true),
        ("main.tf", in_s3("network"), &["--beside"], true),
        ("terragrunt.hcl", follows_its_directory, &[], false),
        ("main.tf", ROOT.to_owned(), &[], false),
    ] {
        let repository = repository(&[(&format!("network/{file}"), &content)]);
        assert_eq!(init(&repository, options).code, 0);
        let before = text(&repository, "deploy.json");
        rename(&repository, "network", "net");

        let said = init(&repository, options);
        assert!(said.code == 3 && said.out.contains("workspace `network`"), "{content}: {said:?}");
        assert_eq!(text(&repository, "deploy.json"), before);

        let assigned = text(&repository, "plangate.yaml");
        write(repository.folder.path(), "plangate.yaml", "folders:\n  net: network\n");
        assert_eq!((init(&repository, options).code, text(&repository, "deploy.json")), (0, before));

        // Whoever names the directory says that it is new, which cannot be true of the same state.
        write(repository.folder.path(), "plangate.yaml", &assigned);
        let named = init(&repository, &[options, &["net"]].concat());
        assert_eq!(named.code, if is_same_state { 3 } else { 0 }, "{content}: {named:?}");
    }
}

#[test]
fn a_pattern_gives_a_moved_directory_no_second_workspace_either() {
    let repository = repository(&[("live/network/main.tf", &in_s3("network"))]);
    assert_eq!(init(&repository, &["--beside"]).code, 0);
    assert_eq!(init(&repository, &["--end-beside"]).code, 0);
    assert_eq!(workspaces(&repository)["live-network"]["old_state"], "s3://old/network");

    rename(&repository, "live/network", "live/net");
    write(repository.folder.path(), "plangate.yaml", "folders:\n  live/*: other\n");
    assert_eq!((init(&repository, &[]).code, &workspaces(&repository)["other"]), (3, &Value::Null));
}

#[test]
fn a_default_of_the_environment_is_named_and_its_location_corrected() {
    let bucket = "forms-${get_env(\"FORMS_ACCOUNT\", \"000\")}";
    let other = "inputs = { size = get_env(\"FORMS_SIZE\", \"small\") }\n";
    for (options, field, corrected) in
        [(&["--beside"][..], "/forms/beside/bucket", "forms-123"), (&[], "/forms/old_state", "s3://forms-123/app")]
    {
        let repository = repository(&[("forms/terragrunt.hcl", &(unit(bucket, "app") + other))]);
        let first = init(&repository, options);
        assert!(
            first.code == 0 && first.out.contains("FORMS_ACCOUNT") && !first.out.contains("FORMS_SIZE"),
            "{first:?}"
        );

        let before = workspaces(&repository);
        let with_account = |arguments: &[&str]| {
            let arguments = [&["init"], options, arguments].concat();
            repo(None, &repository, repository.folder.path(), &arguments, &[("FORMS_ACCOUNT", "123")])
        };
        for (said, is_corrected) in [(with_account(&[]), false), (with_account(&["forms", "--dry-run"]), true)] {
            assert!(said.out.contains("s3://forms-000/app") && said.out.contains("s3://forms-123/app"), "{said:?}");
            assert_eq!((said.out.contains("corrected"), &workspaces(&repository)), (is_corrected, &before));
        }

        let said = with_account(&["forms"]);
        assert!(said.code == 0 && !said.out.contains("FORMS_ACCOUNT"), "{said:?}");
        assert_eq!(workspaces(&repository).pointer(field).unwrap(), corrected);
    }
}

#[test]
fn a_backend_that_a_root_module_gets_later_is_recorded_when_its_directory_is_named() {
    let repository = repository(&[("late/main.tf", ROOT)]);
    assert_eq!(init(&repository, &[]).code, 0);
    write(repository.folder.path(), "late/main.tf", &in_s3("late"));

    for (arguments, expected) in [(&[][..], Value::Null), (&["late"], json!("s3://old/late"))] {
        assert_eq!((init(&repository, arguments).code, &workspaces(&repository)["late"]["old_state"]), (0, &expected));
    }
}

#[test]
fn a_location_is_not_corrected_to_that_of_another_workspace() {
    let repository = repository(&[("a/main.tf", &in_s3("a")), ("b/main.tf", &in_s3("b"))]);
    assert_eq!(init(&repository, &["--beside"]).code, 0);
    let keys = || ["a", "b"].map(|name| workspaces(&repository)[name]["beside"]["key"].clone());

    write(repository.folder.path(), "a/main.tf", &in_s3("b"));
    assert_eq!((init(&repository, &["a"]).code, keys()), (3, [json!("a"), json!("b")]));
    write(repository.folder.path(), "b/main.tf", &in_s3("a"));
    assert_eq!((init(&repository, &["a", "b"]).code, keys()), (0, [json!("b"), json!("a")]));
}

/// Plans these files in a workspace that reads `s3://old/net`. Returns whether the command has gone on to the bundle.
fn plans_beside(files: &[(&str, &str)], engine_workspace: Option<&str>) -> (bool, Said) {
    let key = engine_workspace.map_or("net".to_owned(), |name| format!("env:/{name}/net"));
    let beside = json!({ "bucket": "old", "key": key, "region": "us-west-2" });
    let spec = json!({ "name": "net", "beside": beside, "engine_workspace": engine_workspace });
    let document =
        json!({ "kind": "workspace", "id": workspace_id(), "namespace": "n", "owner": "o", "etag": "e", "spec": spec });
    let gate = Gate::answering(move |request, _| match request.method.as_str() {
        "GET" => ok(&json!({ "document": document, "committed": false })),
        _ => refuse(ErrorCode::NotPermitted, "the test ends here"),
    });

    let repository = repository(files);
    let folder = repository.folder.path().join("net");
    let said = gate.run(&["propose", folder.to_str().unwrap(), "--workspace", workspace_id().as_str(), "--plan-only"]);
    (!said.err.contains("but the workspace reads"), said)
}

#[test]
fn a_side_by_side_plan_of_a_configuration_with_another_state_is_refused_with_both() {
    let assigned = format!("folders:\n  net: {{workspace: {}, backend_config: [live.tfbackend]}}\n", workspace_id());
    let (same, other, partial) = (in_s3("net"), in_s3("other"), backend("bucket = \"old\""));
    let (computed, moved) = (unit("${get_aws_account_id()}", "net"), unit("${get_aws_account_id()}", "other"));
    let by_default = unit("${get_env(\"STATES_BUCKET\", \"none\")}", "net");
    let with_file =
        |main, key| vec![("net/main.tf", main), ("plangate.yaml", assigned.as_str()), ("net/live.tfbackend", key)];

    for (files, engine_workspace, named) in [
        (vec![("net/main.tf", same.as_str())], None, None),
        (vec![("net/main.tf", &same)], Some("live"), None),
        (vec![("net/main.tf", &partial)], None, None),
        (with_file(&other, "key = \"net\"\n"), None, None),
        (with_file("", "bucket = \"old\"\nkey = \"net\"\n"), None, None),
        (vec![("net/terragrunt.hcl", &computed)], None, None),
        (vec![("net/terragrunt.hcl", &by_default)], None, None),
        (vec![("net/main.tf", &other)], None, Some("s3://old/other")),
        (vec![("net/main.tf", &other)], Some("live"), Some("s3://old/env:/live/other")),
        (with_file(&same, "bucket = \"new\"\n"), None, Some("s3://new/net")),
        (vec![("net/terragrunt.hcl", &moved)], None, Some("s3://old/other")),
        (vec![("net/main.tf", "terraform {\n  backend \"gcs\" {}\n}\n")], None, Some("`gcs`")),
        (
            vec![("net/main.tf", "terraform {\n  backend \"local\" {\n    path = \"own\"\n  }\n}\n")],
            None,
            Some("local"),
        ),
    ] {
        let (goes_on, said) = plans_beside(&files, engine_workspace);
        assert_eq!(goes_on, named.is_none(), "{files:?}: {said:?}");
        if let Some(named) = named {
            assert!(said.code == 3 && said.err.contains(named) && said.err.contains("/net`"), "{files:?}: {said:?}");
        }
    }

    let (goes_on, said) = plans_beside(&[("net/main.tf", "")], None);
    assert!(goes_on && said.err.contains("s3://old/net"), "{said:?}");
}

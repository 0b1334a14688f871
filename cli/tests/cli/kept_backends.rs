//! A workspace that keeps its backend: what `repo init` does without AWS, and which configurations are planned.

use plangate_api::ErrorCode;
use serde_json::{Value, json};

use crate::gate::{Gate, ok, refuse};
use crate::migration::{backend, init, repository, workspaces};
use crate::runs::workspace_id;

const LOCATION: &str = r#"bucket = "old"; key = "net"; region = "us-west-2""#;
const KEY: &str = "arn:aws:kms:us-west-2:111122223333:key/1234";
const TABLE: &str = "arn:aws:dynamodb:us-west-2:111122223333:table/locks";

fn kept(fields: &Value) -> Value {
    let mut kept = json!({ "bucket": "old", "key": "net", "region": "us-west-2" });
    kept.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
    kept
}

/// Whether a proposal of `net` with this file gets as far as its upload.
fn is_planned(fields: &Value, file: &str, content: &str) -> bool {
    propose(fields, file, content).0["reason"] != "wrong-migration-status"
}

/// The error that ends the proposal, and the notes before it.
fn propose(fields: &Value, file: &str, content: &str) -> (Value, String) {
    let spec = json!({ "name": "net", "backend": kept(fields) });
    let document =
        json!({ "kind": "workspace", "id": workspace_id(), "namespace": "n", "owner": "o", "etag": "e", "spec": spec });
    let gate = Gate::answering(move |request, _| match request.method.as_str() {
        "GET" => ok(&json!({ "document": document, "committed": false })),
        _ => refuse(ErrorCode::NotPermitted, "the test ends here"),
    });

    let repository = repository(&[(&format!("net/{file}"), content)]);
    let folder = repository.folder.path().join("net");
    let said = gate.run(&["--json", "propose", folder.to_str().unwrap(), "--workspace", workspace_id().as_str()]);
    (said.json()["error"].clone(), said.err)
}

#[test]
fn a_configuration_is_refused_for_another_key_and_never_for_its_locks() {
    let table = json!({ "dynamodb_table": TABLE });
    let file = json!({ "use_lockfile": true });
    let unlocked = json!({ "no_lock": true });
    let named_key = json!({ "no_lock": true, "encrypt": true, "kms_key_id": KEY, "kms_alias": "alias/states" });
    let key_of_bucket = json!({ "no_lock": true, "kms_key_id": KEY });

    for (fields, settings, expected) in [
        (&table, r#"dynamodb_table = "locks""#.to_owned(), true),
        (&table, format!(r#"dynamodb_table = "{TABLE}"; use_lockfile = false"#), true),
        (&table, r#"dynamodb_table = "other-locks""#.to_owned(), true),
        (&table, r#"dynamodb_table = "locks"; use_lockfile = true"#.to_owned(), true),
        (&table, String::new(), true),
        (&file, r#"use_lockfile = "true"; encrypt = true"#.to_owned(), true),
        (&file, "use_lockfile = false".to_owned(), true),
        (&file, r#"use_lockfile = true; acl = "bucket-owner-full-control""#.to_owned(), false),
        (&unlocked, String::new(), true),
        (&unlocked, "use_lockfile = true".to_owned(), true),
        (&unlocked, r#"dynamodb_table = "locks""#.to_owned(), true),
        (&unlocked, format!(r#"encrypt = true; kms_key_id = "{KEY}""#), false),
        (&named_key, format!(r#"encrypt = true; kms_key_id = "{KEY}""#), true),
        (&named_key, r#"encrypt = true; kms_key_id = "1234""#.to_owned(), true),
        (&named_key, r#"encrypt = true; kms_key_id = "alias/states""#.to_owned(), true),
        (&named_key, r#"encrypt = true; kms_key_id = "alias/other""#.to_owned(), false),
        (&named_key, format!(r#"kms_key_id = "{KEY}""#), false),
        (&named_key, "encrypt = true".to_owned(), false),
        (&key_of_bucket, String::new(), true),
        (&key_of_bucket, "encrypt = true".to_owned(), false),
    ] {
        let configuration = backend(&format!("{LOCATION}; {settings}"));
        assert_eq!(is_planned(fields, "main.tf", &configuration), expected, "{fields} and {settings}");
    }
    assert!(!is_planned(&unlocked, "main.tf", &backend(&LOCATION.replace("net", "other"))));
    assert!(!is_planned(&unlocked, "main.tf", &backend(&LOCATION.replace("west", "east"))));
}

#[test]
fn the_lock_of_a_unit_counts_under_either_name_unless_it_is_computed() {
    for (setting, expected) in [
        (r#"dynamodb_table = "locks""#, true),
        (r#"lock_table = "locks""#, true),
        (r#"dynamodb_table = "locks-${get_aws_account_id()}""#, true),
        (r#"lock_table = "other""#, false),
        ("", false),
    ] {
        let settings = format!("{LOCATION}; {setting}").replace("; ", "\n");
        let unit = format!("remote_state {{\n  backend = \"s3\"\n  config = {{\n{settings}\n  }}\n}}\n");
        let (_, notes) = propose(&json!({ "dynamodb_table": TABLE }), "terragrunt.hcl", &unit);
        assert_eq!(!notes.contains("plangate repo init"), expected, "{setting}: {notes}");
    }
}

fn settings(workspace: &Value) -> String {
    let engine = json!({ "name": "opentofu", "version": "1.11.5" });
    json!({ "region": "us-west-2", "workspace_defaults": { "engine": engine }, "workspaces": { "net": workspace } })
        .to_string()
}

#[test]
fn only_sealing_or_its_directory_changes_a_kept_backend() {
    let workspace = json!({ "backend": kept(&json!({ "use_lockfile": true })) });
    let settings = settings(&workspace);
    let repository = repository(&[
        ("deploy.json", &settings),
        ("plangate.yaml", "folders:\n  net: net\n"),
        ("net/main.tf", &backend(LOCATION)),
    ]);
    for arguments in [&["--json"][..], &["--json", "--keep-state"], &["--json", "--end-beside"]] {
        let said = init(&repository, arguments);
        assert!(said.code == 0 && said.json()["notes"].to_string().contains("lock file"), "{said:?}");
        assert_eq!(workspaces(&repository)["net"], workspace);
    }

    assert_eq!(init(&repository, &["--seal-state"]).code, 0);
    assert_eq!(workspaces(&repository)["net"], json!({ "backend": null, "old_state": "s3://old/net" }));
    let said = init(&repository, &["--json", "--keep-state"]);
    assert_eq!((said.code, said.json()["notes"][0]["place"].as_str()), (0, Some("net")), "it is not named");
    assert_eq!(workspaces(&repository)["net"]["backend"], Value::Null);
}

#[test]
fn an_s3_backend_that_cannot_be_kept_gets_no_sealed_state_instead() {
    let repository = repository(&[
        ("minio/main.tf", &backend(&format!(r#"{LOCATION}; endpoints = {{ s3 = "https://states.example.com" }}"#))),
        (
            "customer/main.tf",
            &backend(r#"bucket = "old"; key = "c"; region = "us-west-2"; sse_customer_key = "hunter2""#),
        ),
        ("gcs/main.tf", "terraform {\n  backend \"gcs\" { bucket = \"old\" }\n}\n"),
    ]);
    let said = init(&repository, &["--json", "--keep-state"]);
    let left_out = Vec::from_iter(said.json()["left_out"].as_array().unwrap().iter().map(|note| note["place"].clone()));
    assert_eq!((said.code, left_out), (3, vec![json!("customer"), json!("minio")]));
    assert!(!said.out.contains("hunter2"));

    let all = workspaces(&repository);
    assert_eq!((all.as_object().unwrap().len(), &all["gcs"]["old_state"]), (1, &json!("gs://old/default.tfstate")));
}

#[test]
fn a_terraform_pin_stays_terraform_and_1_9_is_enough_side_by_side() {
    let only_opentofu = r#"{"image": {"engines": [{"name": "opentofu", "version": "1.11.5"}]}}"#;
    let atlantis = |version: &str| format!("version: 3\nprojects:\n- dir: net\n  terraform_version: v{version}\n");
    for (pinned, arguments, is_kept) in
        [("1.9.8", &["--beside"][..], true), ("1.9.8", &[], false), ("1.5.7", &["--beside"], false)]
    {
        for pin in [("atlantis.yaml", atlantis(pinned).as_str()), (".terraform-version", pinned)] {
            let repository = repository(&[("deploy.json", only_opentofu), ("net/main.tf", &backend(LOCATION)), pin]);
            assert_eq!(init(&repository, arguments).code, 0, "{pin:?}");
            let engine = &workspaces(&repository)["net"]["engine"];
            assert_eq!((engine["name"].as_str(), engine["version"] == pinned), (Some("terraform"), is_kept), "{pin:?}");
        }
    }
}

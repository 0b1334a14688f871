//! What `repo init` and `repo check` say before anything is installed.

use serde_json::{Value, json};

use crate::moving_in::{backend, init, reads, repository, state, text, workspaces};
use crate::purposes::Repository;
use crate::repositories::repo;

/// Returns the codes of the notes about each root, after checking that none of them fails the command.
fn notes(repository: &Repository) -> Value {
    let said = repo(None, repository, repository.folder.path(), &["check", "--output", "json"], &[]);
    assert_eq!(said.code, 0, "{said:?}");

    let answer: Value = serde_json::from_str(&said.out).unwrap();
    let codes = |root: &Value| {
        let all = root["obstacles"].as_array().unwrap().iter().map(|obstacle| obstacle["code"].clone());
        Value::from_iter(all.filter(|code| code != "remote-state" && code != "no-lock-file"))
    };
    let roots = answer["roots"].as_array().unwrap().iter();
    Value::Object(roots.map(|root| (root["folder"].as_str().unwrap().to_owned(), codes(root))).collect())
}

fn reader(own: &str, source: &str, output: &str) -> String {
    state(own)
        + &reads("source", &format!("config = {{ bucket = \"old\", key = \"{source}\" }}"))
        + &format!("output \"name\" {{ value = data.terraform_remote_state.source.outputs.{output} }}\n")
}

#[test]
fn readers_that_would_stop_working_are_named() {
    let outputs = "output \"host\" { value = \"db\" }\noutput \"password\" {\n  value = \"x\"\n  sensitive = true\n}\n";
    let repository = repository(&[
        ("database/main.tf", &(state("database") + outputs)),
        ("public/main.tf", &reader("public", "database", "host")),
        ("private/main.tf", &reader("private", "database", "password")),
        ("east/main.tf", &reader("east", "west", "name")),
        ("west/main.tf", &reader("west", "east", "name")),
        ("hosted/main.tf", &(state("hosted") + "data \"tfe_outputs\" \"base\" {}\n")),
    ]);
    let expected = json!({
        "database": [], "public": [], "private": ["sensitive-output"], "east": ["dependency-cycle"], "west": ["dependency-cycle"],
        "hosted": ["tfe-outputs", "provider-credentials"],
    });
    assert_eq!(notes(&repository), expected);
}

#[test]
fn no_region_is_guessed() {
    let repository = repository(&[
        (
            "empty/main.tf",
            &(backend("bucket = \"old\"; key = \"empty\"; region = \"us-west-2\"") + "provider \"aws\" {}\n"),
        ),
        ("implied/main.tf", &(state("implied") + "resource \"aws_sqs_queue\" \"a\" {}\n")),
        ("named/main.tf", &(state("named") + "provider \"aws\" { region = \"us-west-2\" }\n")),
    ]);
    assert_eq!(notes(&repository), json!({"empty": ["aws-region"], "implied": ["aws-region"], "named": []}));

    let regions = || ["empty", "implied"].map(|name| workspaces(&repository)[name]["default_region"].clone());
    assert_eq!(init(&repository, &[]).code, 0);
    assert_eq!(regions(), ["none", "none"]);
    assert_eq!(init(&repository, &["empty", "--default-region", "us-east-2"]).code, 0);
    assert_eq!(regions(), ["us-east-2", "none"]);
}

#[test]
fn a_workspace_of_the_settings_keeps_its_default_region_and_its_right_to_apply() {
    let settings =
        r#"{"workspaces": {"app": {"engine": {"name": "opentofu", "version": "1.11.5"}, "policy": "default"}}}"#;
    let repository = repository(&[
        ("deploy.json", settings),
        ("plangate.yaml", "folders:\n  app: app\n"),
        ("app/main.tf", &backend("bucket = \"old\"; key = \"app\"; region = \"us-west-2\"")),
    ]);
    let said = init(&repository, &["--beside"]);
    assert!(said.out.contains("it can still apply"), "{said:?}");
    assert_eq!(text(&repository, "deploy.json"), settings);
}

#[test]
fn only_a_state_in_s3_is_observed() {
    let repository = repository(&[
        ("app/main.tf", &backend("bucket = \"old\"; key = \"app\"; region = \"us-west-2\"")),
        ("other/main.tf", "terraform {\n  backend \"gcs\" { bucket = \"old\" }\n}\n"),
    ]);
    let said = init(&repository, &["--beside"]);
    assert!(said.code == 3 && said.out.contains("`--beside` needs a state in S3"), "{said:?}");
    let all = workspaces(&repository);
    assert_eq!(all["app"]["beside"], json!({"bucket": "old", "key": "app", "region": "us-west-2"}));
    assert!(all.get("other").is_none() && !text(&repository, "deploy.json").contains("trial"));

    assert_eq!(init(&repository, &["--end-beside", "--settings", "deplyo.json"]).code, 2);
    init(&repository, &["app", "--end-beside"]);
    assert_eq!(workspaces(&repository)["app"].get("beside"), Some(&Value::Null));
}

//! What `repo init` and `repo check` say before anything is installed.

use serde_json::{Value, json};

use crate::migration::{backend, init, reads, repository, state, text, workspaces};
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
fn the_advice_to_map_a_remote_state_ends_when_all_states_of_the_root_are_mapped() {
    let repository = repository(&[
        ("database/main.tf", &(state("database") + "output \"host\" { value = \"db\" }\n")),
        ("app/main.tf", &reader("app", "database", "host")),
    ]);
    let top = repository.folder.path();
    let is_advised = || repo(None, &repository, top, &["check"], &[]).out.contains("`reads`");
    assert!(is_advised());

    assert_eq!(init(&repository, &[]).code, 0);
    assert!(!is_advised());

    crate::gate::write(top, "app/other.tf", &reads("other", "config = { bucket = \"old\", key = \"other\" }"));
    assert!(is_advised());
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
    assert_eq!(regions(), [json!(null), json!(null)]);
    assert_eq!(init(&repository, &["empty", "--default-region", "us-east-2"]).code, 0);
    assert_eq!(regions(), [json!("us-east-2"), json!(null)]);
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

/// The engine of `app` and the output, with these files beside its configuration.
fn chosen_engine(files: &[(&str, &str)]) -> (String, String) {
    let main = backend("bucket = \"old\"; key = \"app\"");
    let repository = repository(&[&[("app/main.tf", main.as_str())], files].concat());
    let said = init(&repository, &[]);
    let engine = &workspaces(&repository)["app"]["engine"];
    (format!("{} {}", engine["name"].as_str().unwrap(), engine["version"].as_str().unwrap()), said.out)
}

#[test]
fn a_version_file_chooses_the_engine_and_the_output_says_so() {
    let tofu_lock = "provider \"registry.opentofu.org/hashicorp/aws\" {}\n";
    for (files, engine, cause) in [
        (&[][..], "opentofu 1.11.5", "no lock file or version file"),
        (&[(".terraform-version", "1.15.5\n")], "terraform 1.15.5", "`.terraform-version`"),
        (&[(".terraform-version", "\u{feff}# ours\r\nv1.15.5 \r\n")], "terraform 1.15.5", "`.terraform-version`"),
        (&[(".terraform-version", "latest:^1.1")], "terraform 1.11.4", "`.terraform-version`"),
        (&[(".terraform-version", "1.5.7")], "terraform 1.11.4", "1.5.7 in `.terraform-version`"),
        (
            &[(".tool-versions", "terraform-docs 0.19.0\nterraform\t1.12.2 1.11.0 # new")],
            "terraform 1.12.2",
            "`.tool-versions`",
        ),
        (
            &[(".tool-versions", "terraform 1.12.2"), ("app/.opentofu-version", "1.10.6")],
            "opentofu 1.10.6",
            "`app/.opentofu-version`",
        ),
        (
            &[(".terraform-version", "1.15.5"), ("app/.terraform.lock.hcl", tofu_lock)],
            "opentofu 1.11.5",
            "its lock file",
        ),
    ] {
        let (chosen, out) = chosen_engine(files);
        let line = out.lines().find(|line| line.starts_with("Engine")).unwrap().to_lowercase();
        assert_eq!(chosen, engine, "{files:?}");
        assert!(line.contains(engine) && line.contains(cause), "{files:?}: {line}");
    }
}

#[test]
fn the_files_of_mise_choose_the_engine_in_each_of_their_forms() {
    for tools in [
        "[tools]\nterraform-docs = '0.19.0'\nterraform = '1.12.2' # ours\n[env]\nopentofu = '1.10.6'",
        "\u{feff}# tools\r\n[ tools ]\r\nterraform = \"v1.12.2\"\r\n",
        "tools.terraform = ['1.12.2', '1.11.0']",
        "[tools]\n'aqua:hashicorp/terraform' = { version = '1.12.2', os = ['linux'] }",
        "[tools.\"asdf:acme/asdf-terraform[a=b/c]\"]\nversion = '1.12.2'",
        "[tools]\nterraform = '1.12.2'\n[tasks]\nbroken =\n",
    ] {
        assert_eq!(chosen_engine(&[("mise.toml", tools)]).0, "terraform 1.12.2", "{tools}");
    }

    let [old, new, series, latest] =
        ["1.12.2", "1.15.5", "1.15", "latest"].map(|version| format!("[tools]\nterraform = '{version}'"));
    let [old, new, series, latest] = [&old, &new, &series, &latest].map(String::as_str);
    let lock = ("mise.lock", "[[tools.terraform]]\nversion = '1.15.5'\nbackend = 'aqua:hashicorp/terraform'");
    let stale = ("mise.lock", "[[tools.terraform]]\nversion = '1.12.2'");
    for (files, engine, cause) in [
        (&[("mise.toml", new), (".tool-versions", "terraform 1.12.2")][..], "terraform 1.15.5", "`mise.toml`"),
        (
            &[("mise.toml", new), (".config/mise.toml", old), ("mise.local.toml", old)],
            "terraform 1.15.5",
            "`mise.toml`",
        ),
        (&[("mise.toml", old), ("app/.mise/config.toml", new)], "terraform 1.15.5", "`app/.mise/config.toml`"),
        (&[("mise.toml", new), ("app/mise.toml", "[tools]\nnode = '24'")], "terraform 1.15.5", "`mise.toml`"),
        (&[(".config/mise/conf.d/1.toml", old), (".config/mise/conf.d/2.toml", new)], "terraform 1.15.5", "2.toml`"),
        (&[("mise.toml", series), lock], "terraform 1.15.5", "`mise.lock`"),
        (&[("mise.toml", latest), lock], "terraform 1.15.5", "`mise.lock`"),
        (&[("mise.toml", old), lock], "terraform 1.12.2", "`mise.toml`"),
        (&[("mise.toml", series), stale], "terraform 1.11.4", "1.15 in `mise.toml`"),
        (&[("mise.toml", "[tools]\nterraform = '1.11'")], "terraform 1.11.4", "named in `mise.toml`"),
        (&[("mise.toml", latest)], "terraform 1.11.4", "named in `mise.toml`"),
        (&[("mise.toml", "[tools]\n'aqua:opentofu/opentofu' = '1.10.6'")], "opentofu 1.10.6", "`mise.toml`"),
        (&[("mise.toml", "[tools]\n# terraform = '1.12.2'")], "opentofu 1.11.5", "no lock file or version file"),
    ] {
        let (chosen, out) = chosen_engine(files);
        let line = out.lines().find(|line| line.starts_with("Engine")).unwrap();
        assert!(chosen == engine && line.contains(cause), "{files:?}: {line}");
    }
}

#[test]
fn the_account_of_a_units_iam_role_is_named_until_it_is_the_workspaces() {
    let unit = "locals { account = \"444455556666\" }\niam_role = \"arn:aws:iam::${local.account}:role/deploy\"\n";
    let repository =
        repository(&[("db/terragrunt.hcl", unit), ("db/main.tf", &state("db")), ("app/main.tf", &state("app"))]);
    let said = init(&repository, &[]);
    assert!(
        said.code == 0 && said.out.contains("444455556666") && said.out.contains("`estate` for `db` ("),
        "{said:?}"
    );

    for (account, is_named) in [("777788889999", true), ("444455556666", false)] {
        let mut settings: Value = serde_json::from_str(&text(&repository, "deploy.json")).unwrap();
        settings["workspaces"]["db"]["estate"] =
            json!({"apply_role": format!("arn:aws:iam::{account}:role/${{workspace_id}}-apply")});
        crate::gate::write(repository.folder.path(), "deploy.json", &settings.to_string());
        assert_eq!(init(&repository, &[]).out.contains("444455556666"), is_named);
    }
}

#[test]
fn a_unit_with_a_computed_bucket_names_the_unknown_setting_and_takes_it_from_the_option() {
    let unit = "remote_state {\n  backend = \"s3\"\n  config = {\n    bucket = \"states-${get_aws_account_id()}\"\n    key = \"db\"\n    \
        region = \"us-west-2\"\n  }\n}\n";
    let repository = repository(&[("db/terragrunt.hcl", unit), ("db/main.tf", "")]);
    let said = init(&repository, &["--beside"]);
    assert!(said.code == 3 && said.out.contains("`bucket`") && !said.out.contains("needs a state in S3"), "{said:?}");

    let said = init(&repository, &["db", "--beside", "--backend-config", "bucket=states-111122223333"]);
    assert_eq!(said.code, 0, "{said:?}");
    let beside = json!({"bucket": "states-111122223333", "key": "db", "region": "us-west-2"});
    assert_eq!(workspaces(&repository)["db"]["beside"], beside);
}

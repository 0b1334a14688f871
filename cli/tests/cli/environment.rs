//! Values of the environment: a proposal takes public ones, and refuses undeclared ones by name.

use std::path::Path;

use plangate_api::ErrorCode;
use serde_json::{Value, json};

use crate::gate::{Gate, Said, ok, refuse, run, write};
use crate::runs::workspace_id;

const MODULE: &str = r#"
variable "replicas" { default = 1 }
variable "db_password" { default = "" }
variable "seed" {
  default   = ""
  sensitive = true
}
variable "zones" {
  type    = list(string)
  default = []
}
output "stage" { value = terraform.workspace }
"#;
const VALUE: &str = "made-up-4711";

fn repository(settings: &Value) -> tempfile::TempDir {
    let top = tempfile::tempdir().unwrap();
    write(top.path(), "app/main.tf", MODULE);
    write(top.path(), "app/live.tfvars", "replicas = 2\nother = 1\n");
    write(top.path(), "plangate.yaml", &settings.to_string());
    top
}

/// Proposes to a workspace with these fields. A proposal that is not refused here ends with the gate's `not-permitted`.
fn propose(top: &Path, spec: Value, arguments: &[&str], variables: &[(&str, &str)]) -> Said {
    let gate = Gate::answering(move |request, _| match request.method.as_str() {
        "GET" => {
            let id = workspace_id();
            let document =
                json!({"kind": "workspace", "id": id, "namespace": "n", "owner": "ana", "etag": "e", "spec": spec});
            ok(&json!({"document": document, "committed": false}))
        }
        _ => refuse(ErrorCode::NotPermitted, "ana may not propose here"),
    });
    let (folder, id) = (top.join("app"), workspace_id());
    let command = [&["propose", folder.to_str().unwrap(), "--workspace", id.as_str()], arguments].concat();
    run(Some(&gate.address()), &command, variables)
}

fn is_uploaded(said: &Said) -> bool {
    said.err.contains("ana may not propose here")
}

#[test]
fn a_value_that_the_plan_would_lack_is_refused_with_what_to_write() {
    let top = repository(&json!({}));
    let assignment = format!("-var 'replicas={VALUE}'");
    for (name, value, advice) in [
        ("TF_VAR_replicas", VALUE, "use `--var replicas=...`, or add `TF_VAR_replicas` to `public_env`"),
        ("TF_VAR_replicas", "", "`TF_VAR_replicas` sets the variable `replicas`"),
        ("PLANGATE_WITHHELD_ENV", "HOME TF_VAR_replicas", "`TF_VAR_replicas` sets the variable `replicas`"),
        (
            "TF_CLI_ARGS",
            &assignment,
            "`TF_CLI_ARGS` sets the variable `replicas`, but the runner would not get that value: use `--var",
        ),
        ("TF_CLI_ARGS_apply", &assignment, "`TF_CLI_ARGS_apply` sets the variable `replicas`"),
        (
            "TF_CLI_ARGS_plan",
            "-no-color -var-file live.tfvars",
            "sets `replicas`, but the runner would not get that file: use `--var-file`",
        ),
        ("TF_CLI_ARGS_plan", &format!("--var-file={VALUE}"), "specifies a variable file that cannot be read"),
        ("TF_CLI_ARGS_plan", &format!("-target={VALUE}"), "passes `-target` to OpenTofu/Terraform"),
        ("TF_CLI_ARGS_plan", "-refresh=false", "always refreshes the state"),
        ("TF_CLI_ARGS_plan", &format!("-{VALUE}"), "passes an argument to OpenTofu/Terraform"),
        ("TF_CLI_ARGS_plan", &format!("-var 'a={VALUE}"), "correct its quotes"),
        ("TF_WORKSPACE", VALUE, "`TF_WORKSPACE` selects another one"),
    ] {
        let said = propose(top.path(), json!({}), &[], &[(name, value)]);
        assert!(said.code == 3 && said.err.contains(advice) && said.err.contains("value-in-environment"), "{said:?}");
        assert!(!said.err.contains(VALUE) && !is_uploaded(&said), "{said:?}");
    }
}

#[test]
fn a_parallelism_in_the_environment_leads_to_the_field_of_the_workspace() {
    let top = repository(&json!({}));
    for (value, is_noted) in [("-parallelism 2", true), ("-no-color", false)] {
        let said = propose(top.path(), json!({}), &[], &[("TF_CLI_ARGS_apply", value)]);
        assert!(is_uploaded(&said), "{said:?}");
        assert_eq!(said.err.contains("the workspace's `parallelism` setting"), is_noted, "{said:?}");
    }
}

#[test]
fn an_engine_workspace_under_env_counts_like_one_of_the_process() {
    let top = repository(&json!({"folders": {"app": {"workspace": workspace_id(), "env": {"TF_WORKSPACE": "live"}}}}));
    let said = propose(top.path(), json!({}), &[], &[]);
    assert!(said.code == 3 && said.err.contains("`TF_WORKSPACE` selects another one"), "{said:?}");
    assert!(is_uploaded(&propose(top.path(), json!({"engine_workspace": "live"}), &[], &[])));
}

#[test]
fn for_a_secret_the_refusal_names_only_the_secrets_of_the_workspace() {
    let listed = repository(&json!({"public_env": ["TF_VAR_seed", "TF_VAR_replicas", "TF_CLI_ARGS_plan"]}));
    let url = format!("postgres://shop:{VALUE}@db.example/shop");
    for (name, value) in [
        ("TF_VAR_seed", VALUE),
        ("TF_VAR_db_password", VALUE),
        ("TF_VAR_replicas", &url),
        ("TF_CLI_ARGS_plan", &format!("-var=seed={VALUE}")),
    ] {
        let said = propose(listed.path(), json!({}), &[], &[(name, value)]);
        let refusal = said.err.lines().find(|line| line.contains("would not get")).unwrap();
        assert!(refusal.contains("under the workspace's `secrets`") && !refusal.contains("--var"), "{said:?}");
        assert!(!refusal.contains("public_env") && !said.err.contains(VALUE) && !is_uploaded(&said), "{said:?}");
    }
}

#[test]
fn a_value_without_an_effect_is_no_obstacle() {
    let top = repository(&json!({}));
    let replicas = [("TF_VAR_replicas", "3"), ("TF_CLI_ARGS_plan", "-var-file=live.tfvars")];
    let secrets = json!({"secrets": [{"variable": "seed", "parameter": "/plangate/seed"}]});
    let harmless = [
        ("TF_VAR_undeclared", VALUE),
        ("TF_CLI_ARGS", "-no-color -lock-timeout 5m"),
        ("TF_CLI_ARGS_init", "-backend-config=live.hcl -upgrade"),
        ("TF_CLI_ARGS_apply", "-auto-approve"),
    ];
    for (spec, arguments, variables) in [
        (json!({}), &[][..], &harmless[..]),
        (json!({}), &["--var", "replicas=2"], &replicas),
        (json!({"variables": {"replicas": 2}}), &[], &replicas),
        (json!({"var_files": ["live.tfvars"]}), &[], &replicas),
        (secrets, &[], &[("TF_VAR_seed", VALUE)]),
        (json!({"engine_workspace": "live"}), &[], &[("TF_WORKSPACE", "live")]),
    ] {
        let said = propose(top.path(), spec, arguments, variables);
        assert!(is_uploaded(&said), "{variables:?}: {said:?}");
    }
    // The engine's own files win over `TF_VAR_`, and not over arguments.
    write(top.path(), "app/terraform.tfvars", "replicas = 5\n");
    assert!(is_uploaded(&propose(top.path(), json!({}), &[], &replicas[..1])));
    assert!(!is_uploaded(&propose(top.path(), json!({}), &[], &replicas[1..])));
}

#[test]
fn only_a_public_value_changes_a_bundle() {
    let digest = |settings: Value, variables: &[(&str, &str)]| {
        let top = repository(&settings);
        let folder = top.path().join("app");
        let said = run(None, &["--json", "bundle", folder.to_str().unwrap(), "--top-folder", "shop"], variables);
        (said.json()["digest"].clone(), said.err)
    };
    let three = [("TF_VAR_replicas", "3")];
    let (plain, _) = digest(json!({}), &[]);
    let (undeclared, note) = digest(json!({}), &three);
    assert!(undeclared == plain && note.contains("note: `TF_VAR_replicas` sets the variable `replicas`"), "{note}");
    let (public, _) = digest(json!({"public_env": ["TF_VAR_replicas"]}), &three);
    assert_ne!(public, plain);
    assert_eq!(digest(json!({"terragrunt": {"public_env": ["TF_VAR_replicas"]}}), &three).0, public);

    let (unset, note) = digest(json!({"public_env": ["TF_VAR_replicas", "TF_VAR_of_another_folder"]}), &[]);
    assert!(unset == plain && note.contains("`public_env` lists `TF_VAR_replicas`, which is not set"), "{note}");
    assert!(!note.contains("another_folder"), "{note}");
    let (injected, note) = digest(json!({"public_env": ["TF_VAR_zones"]}), &[("TF_VAR_zones", "[]\nreplicas = 9")]);
    assert!(injected == plain && note.contains("not a valid constant for the type of the variable `zones`"), "{note}");
}

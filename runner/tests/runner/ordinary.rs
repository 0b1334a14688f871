//! Ordinary configurations reach their apply, with the real engine. Each test has the configuration that once failed.

use plangate_base::types::PlanExit;
use plangate_bundle::LOCK_FILE_NAME;
use plangate_plan::document::{PlanDocument, PlanOutcome};
use plangate_records::failure::FailureReason;
use plangate_records::protocol::receipt::Planned;
use plangate_redacted_plan::RedactedPlan;
use plangate_secrets::RedactionPolicy;
use plangate_test_provider::Mirror;
use serde_json::{Value, json};

use crate::program::{Program, engine};
use crate::stage::{EXCHANGE, SEALED, SECRET, STATE_KEY};

/// A run of these files in a workspace with one secret, the variable `password`.
fn program(files: &[(&str, &str)]) -> Program {
    let mut program = Program::new(engine());
    program.memory().delete(SEALED, STATE_KEY);
    program.stage.bundle(files);
    program
}

fn plan(program: &mut Program) -> Planned {
    let receipt = program.plan();
    assert_eq!(receipt.failure, None, "{}", program.log("plan"));
    receipt.planned.unwrap()
}

fn plan_and_apply(program: &mut Program) {
    let planned = plan(program);
    let receipt = program.apply(&planned);
    assert_eq!(receipt.failure, None, "{}", program.log("apply"));
}

fn document(program: &Program, planned: &Planned) -> Vec<u8> {
    program.memory().get(EXCHANGE, &planned.document.key).unwrap().bytes
}

#[test]
fn an_ephemeral_variable_with_a_default_has_the_workspaces_secret_in_the_apply() {
    let mut program = program(&[("main.tf", "")]);
    let seen = program.stage.folder.path().join("seen");
    let main = format!(
        r#"
variable "password" {{
  type      = string
  ephemeral = true
  default   = "changeme"
}}
resource "terraform_data" "user" {{
  provisioner "local-exec" {{
    command     = "printf %s \"$PASSWORD\" > {}"
    environment = {{ PASSWORD = var.password }}
  }}
}}
"#,
        seen.display()
    );
    program.stage.bundle(&[("main.tf", &main)]);
    plan_and_apply(&mut program);
    assert_eq!(std::fs::read_to_string(seen).unwrap(), SECRET);
}

#[test]
fn a_secret_that_the_configuration_does_not_declare_stops_no_apply() {
    let mut program = program(&[("main.tf", "resource \"terraform_data\" \"x\" {}\n")]);
    plan_and_apply(&mut program);
}

const ENCRYPTED: &str = r#"
variable "password" {
  type      = string
  sensitive = true
}
terraform {
  encryption {
    key_provider "pbkdf2" "key" {
      passphrase = "${var.password}, and long enough"
    }
    method "aes_gcm" "by_key" {
      keys = key_provider.pbkdf2.key
    }
    state {
      method = method.aes_gcm.by_key
    }
  }
}
resource "terraform_data" "x" {
  input = "in the state"
}
"#;

#[test]
#[ignore = "needs OpenTofu; `make test-real` runs it"]
fn a_state_can_be_encrypted_by_a_secret_of_the_workspace() {
    let mut program = program(&[("main.tf", ENCRYPTED)]);
    plan_and_apply(&mut program);
    let state = String::from_utf8(program.memory().get(SEALED, STATE_KEY).unwrap().bytes).unwrap();
    assert!(state.contains("encrypted_data") && !state.contains("in the state"), "{state}");
    program.another_run("run-00000000000000000000000002");
    assert_eq!(plan(&mut program).exit_code, PlanExit::NoChanges);
}

const CHECKED: &str = r#"
check "neighbour" {
  data "terraform_remote_state" "neighbour" {
    backend = "local"
    config = {
      path = "${path.module}/neighbour.json"
    }
  }
  assert {
    condition     = data.terraform_remote_state.neighbour.outputs.healthy
    error_message = "The neighbour is not healthy."
  }
}
"#;
const NEIGHBOUR: &str = r#"{"version":4,"terraform_version":"1.10.0","serial":1,"lineage":"a","outputs":{"healthy":{"value":true,"type":"bool"}},"resources":[]}"#;

#[test]
fn a_plan_that_only_reads_for_a_check_has_no_changes() {
    let mut program = program(&[("main.tf", CHECKED), ("neighbour.json", NEIGHBOUR)]);
    let planned = plan(&mut program);
    let document = document(&program, &planned);
    let document = PlanDocument::parse_untrusted(&document).unwrap();
    assert_eq!(planned.exit_code, PlanExit::Changes, "engines report the read as a change");
    assert_eq!(document.outcome(planned.exit_code).unwrap(), PlanOutcome::NoChanges);
}

const REMOVED: &str = r#"
removed {
  from = terraform_data.old
  lifecycle {
    destroy = true
  }
  provisioner "local-exec" {
    when    = destroy
    command = "true"
  }
}
"#;

#[test]
fn the_program_of_a_removed_resource_is_in_the_plan_document() {
    let mut program = program(&[("main.tf", REMOVED)]);
    let planned = plan(&mut program);
    let document: Value = serde_json::from_slice(&document(&program, &planned)).unwrap();
    assert_eq!(document["plangate_programs"][0]["address"], "terraform_data.old");
}

const PACKAGED: &str = r#"
terraform {
  required_providers {
    sample = { source = "registry.terraform.io/plangate/sample" }
  }
}
data "sample_file" "package" {
  path    = "${path.module}/build/function.zip"
  content = "the function"
}
resource "sample_thing" "function" {
  name  = "function"
  needs = data.sample_file.package.path
}
"#;

#[test]
fn a_file_that_the_plan_wrote_is_there_at_the_apply() {
    let mut program = program(&[("main.tf", "")]);
    let folder = program.stage.folder.path().to_owned();
    let mirror = Mirror::lay_out(&folder.join("mirror")).unwrap();
    std::fs::create_dir(folder.join("configuration")).unwrap();
    std::fs::write(folder.join("configuration/main.tf"), PACKAGED).unwrap();
    mirror.lock(&engine().0, &folder.join("configuration")).unwrap();
    let lock = std::fs::read_to_string(folder.join("configuration").join(LOCK_FILE_NAME)).unwrap();
    program.stage.settings["provider_mirror"] = json!(mirror.dir());
    program.stage.bundle(&[("main.tf", PACKAGED), ("build/.keep", ""), (LOCK_FILE_NAME, &lock)]);
    plan_and_apply(&mut program);
    assert!(program.log("apply").contains("build/function.zip"), "the log names the file");
}

#[test]
fn native_tests_and_their_modules_stop_no_run() {
    let test = "run \"setup\" {\n  module {\n    source = \"./tests/setup\"\n  }\n}\n";
    let files = [
        ("main.tf", "resource \"terraform_data\" \"x\" {}\n"),
        ("tests/main.tftest.hcl", test),
        ("tests/setup/main.tf", "output \"x\" {\n  value = 1\n}\n"),
    ];
    let mut program = program(&files);
    plan_and_apply(&mut program);
}

#[test]
fn on_a_disk_of_its_own_a_workspace_has_the_same_path_in_each_run() {
    let mut program = program(&[("main.tf", "output \"x\" {\n  value = path.cwd\n}\n")]);
    program.stage.settings["own_disk"] = json!(true);
    plan_and_apply(&mut program);
    program.another_run("run-00000000000000000000000002");
    assert_eq!(plan(&mut program).exit_code, PlanExit::NoChanges);
}

#[test]
fn a_program_that_the_image_lacks_fails_the_plan() {
    let main = r#"
resource "terraform_data" "x" {
  provisioner "local-exec" {
    command     = "1"
    interpreter = ["/opt/none/python3", "-c"]
  }
}
"#;
    let mut program = program(&[("main.tf", main)]);
    let receipt = program.plan();
    let failure = receipt.failure.unwrap();
    assert_eq!(receipt.planned, None);
    assert_eq!(failure.reason, FailureReason::PlanErrored);
    assert!(failure.detail.contains("terraform_data.x") && failure.detail.contains("/opt/none/python3"), "{failure:?}");
}

const REFERRING: &str = r#"
resource "terraform_data" "source" {}
resource "terraform_data" "alone" {
  input = terraform_data.source.id
}
resource "terraform_data" "wrapped" {
  input = replace(terraform_data.source.id, "-", "")
}
"#;

#[test]
fn a_reference_alone_is_proven_and_one_in_a_function_is_not() {
    let mut program = program(&[("main.tf", REFERRING)]);
    let planned = plan(&mut program);
    let document = document(&program, &planned);
    let projection =
        RedactedPlan::from_plan(&PlanDocument::parse_untrusted(&document).unwrap(), &RedactionPolicy::default());
    let projection: Value = serde_json::from_slice(projection.bytes()).unwrap();
    let attributes = |name: &str| {
        let mut resources = projection["resources"].as_array().unwrap().iter();
        resources.find(|one| one["address"] == format!("terraform_data.{name}")).unwrap()["attributes"].clone()
    };
    let source = json!({ "after": { "known": "terraform_data.source.id" } });
    assert_eq!(attributes("alone")["input (reference)"], source);
    assert_eq!(attributes("wrapped")["input (reference)"], Value::Null);
    assert_eq!(attributes("wrapped")["input (made from)"], source);
    // The apply computes the projection again.
    program.apply_well(&planned);
}

//! Plan and apply with the real engine and its S3 backend, through the program itself.

use base64::Engine as _;
use plangate_base::digest::Digest;
use plangate_base::types::PlanExit;
use plangate_records::failure::FailureReason;
use plangate_records::protocol::receipt::{ApplyResult, Isolation, Receipt};
use plangate_records::state::StateIdentity;
use serde_json::json;

use crate::program::{Program, engine};
use crate::stage::{EXCHANGE, RUN, SEALED, SEALED_KEY, SECRET, STATE_KEY, WS, projection};

const MAIN: &str = r#"
terraform {
  backend "local" {
    path = "elsewhere.tfstate"
  }
}
variable "password" {
  type      = string
  sensitive = true
}
variable "passing" {
  type      = string
  ephemeral = true
}
resource "terraform_data" "secret" {
  input = var.password
}
resource "terraform_data" "script" {
  triggers_replace = filesha256("${path.module}/script.sh")
  provisioner "local-exec" {
    command     = "sh ./script.sh; echo cwd=$PWD"
    environment = { PASSWORD = nonsensitive(var.password) }
  }
}
output "where" {
  value = path.cwd
}
"#;

const FILES: [(&str, &str); 3] = [
    ("main.tf", MAIN),
    ("script.sh", "echo \"in clear: $PASSWORD\"\n"),
    ("terraform.tfvars", "password = \"not-the-secret\"\n"),
];

fn program() -> Program {
    let mut program = Program::new(engine());
    program.stage.bundle(&FILES);
    program
        .memory()
        .parameters
        .lock()
        .unwrap()
        .insert(format!("/plangate/{WS}/passing"), "ephemeral-secret".to_owned());
    program.stage.order["secrets"]
        .as_array_mut()
        .unwrap()
        .push(json!({"variable": "passing", "parameter": format!("/plangate/{WS}/passing")}));
    program.memory().delete(SEALED, STATE_KEY);
    program
}

#[test]
fn a_configuration_is_planned_applied_and_then_up_to_date() {
    let mut program = program();
    let planned = program.plan().planned.expect("a plan");
    assert_eq!((planned.exit_code, &planned.state), (PlanExit::Changes, &StateIdentity::None));
    // A plan writes nothing beside the state, not even a lock: its role could not (`R18`).
    let beside = |(bucket, key): &(String, String)| bucket == SEALED && !key.starts_with("artifacts/");
    assert!(!program.memory().keys().iter().any(beside));

    let receipt = program.apply(&planned);
    assert_eq!(receipt.failure, None, "{}", program.log("apply"));
    let applied = receipt.applied.unwrap();
    assert!(matches!(applied.state_after, StateIdentity::Present { serial: 1, .. }), "{:?}", applied.state_after);
    assert_eq!(receipt.state_lock.orphan, None);
    let state = program.memory().get(SEALED, STATE_KEY).unwrap();
    assert_eq!(state.key_arn.as_deref(), Some(SEALED_KEY), "the state is not under the workspace's key");
    let state: serde_json::Value = serde_json::from_slice(&state.bytes).unwrap();
    let input = &state["resources"].as_array().unwrap().iter().find(|r| r["name"] == "secret").unwrap()["instances"][0]
        ["attributes"]["input"]["value"];
    assert_eq!(input, SECRET, "the workspace's secret wins over the bundle's own value");

    // Nothing but state, artifact and document holds a secret.
    let log = program.log("apply");
    assert!(log.contains("in clear: (secret)"), "{log}");
    for ((bucket, key), bytes) in program.memory().everything() {
        let expected = bucket == SEALED || key.starts_with("documents/");
        let text = String::from_utf8_lossy(&bytes);
        let found = ["hunter2", "ephemeral-secret"].iter().any(|secret| text.contains(secret));
        assert!(expected || !found, "`{key}` holds a secret");
    }
    assert!(!program.printed().contains("hunter2") && !program.printed().contains("ephemeral-secret"));

    program.another_run("run-00000000000000000000000002");
    let again = program.plan().planned.expect("a plan");
    // The folder's path holds the run's id, so the output that repeats it changes, and nothing else does.
    assert_eq!(again.exit_code, PlanExit::Changes);
    assert_eq!(again.state, applied.state_after);
}

#[test]
fn a_state_that_moved_since_the_plan_is_not_applied_to() {
    let mut program = program();
    let planned = program.plan().planned.expect("a plan");
    let foreign = br#"{"version":4,"terraform_version":"1.11.4","serial":1,"lineage":"f","outputs":{},"resources":[]}"#;
    program.memory().put(SEALED, STATE_KEY, foreign, None);
    let receipt = program.apply(&planned);
    assert_eq!(receipt.failure.unwrap().reason, FailureReason::StateIdentityMismatch);
    assert_eq!(program.memory().get(SEALED, STATE_KEY).unwrap().bytes, foreign);
    assert!(program.memory().get(EXCHANGE, &format!("claims/{WS}/{RUN}")).is_none());
}

/// Names and contents.
type Files<'a> = &'a [(&'a str, &'a str)];

const PROVIDER: &str = r#"
terraform {
  required_providers {
    x = { source = "example.com/a/x" }
  }
}
resource "x_y" "z" {}
"#;

const PRECONDITION: &str = r#"
resource "terraform_data" "x" {
  lifecycle {
    precondition {
      condition     = terraform.workspace == "other"
      error_message = "no"
    }
  }
}
"#;

fn lock(h1: &str) -> String {
    format!("provider \"example.com/a/x\" {{\n  version = \"1.0.0\"\n  hashes = [\"h1:{h1}\"]\n}}\n")
}

#[test]
fn what_a_plan_refuses_is_named() {
    let mut program = program();
    let mirror = program.stage.folder.path().join("mirror");
    let package = mirror.join("example.com/a/x/1.0.0/linux_amd64");
    std::fs::create_dir_all(&package).unwrap();
    std::fs::write(package.join("terraform-provider-x_v1.0.0"), "swapped").unwrap();
    program.stage.settings["provider_mirror"] = json!(mirror);
    let list = format!("{}  terraform-provider-x_v1.0.0\n", Digest::of(b"swapped").hex());
    let right = lock(&base64::engine::general_purpose::STANDARD.encode(Digest::of(list.as_bytes()).raw()));
    let wrong = lock("AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=");
    let cases: [(&str, Files<'_>, FailureReason); 6] = [
        (
            "a provider swapped under its lock entry",
            &[("main.tf", PROVIDER), (".terraform.lock.hcl", &wrong)],
            FailureReason::LockFileInvalid,
        ),
        (
            "a provider without a lock entry",
            &[("main.tf", PROVIDER), (".terraform.lock.hcl", "")],
            FailureReason::LockFileInvalid,
        ),
        (
            // It is the one that is locked, and no provider at all: `init` passes, and it cannot be started.
            "a provider that does not start",
            &[("main.tf", PROVIDER), (".terraform.lock.hcl", &right)],
            FailureReason::PlanErrored,
        ),
        (
            "a configuration with an unknown argument",
            &[("main.tf", "resource \"terraform_data\" \"x\" { inputt = 1 }\n")],
            FailureReason::PlanErrored,
        ),
        ("a precondition that does not hold", &[("main.tf", PRECONDITION)], FailureReason::PlanErrored),
        ("a configuration that does not hold together", &[("main.tf", "output \"x\" {}\n")], FailureReason::InitFailed),
    ];
    for (number, (story, files, reason)) in cases.into_iter().enumerate() {
        program.another_run(&format!("run-000000000000000000000000{}", number + 10));
        program.stage.order["secrets"] = json!([]);
        program.stage.bundle(files);
        let failure = program.plan().failure.unwrap_or_else(|| panic!("{story} was planned"));
        assert_eq!(failure.reason, reason, "{story}: {}\n{}", failure.detail, program.log("plan"));
    }
}

#[test]
fn an_override_file_of_the_bundle_that_leaves_the_backend_alone_is_merged_before_ours() {
    let mut program = program();
    program.stage.order["secrets"] = json!([]);
    let overridden = "{\"output\":{\"x\":{\"value\":2}}}";
    program.stage.bundle(&[("main.tf", "output \"x\" {\n  value = 1\n}\n"), ("zz_override.tf.json", overridden)]);
    let planned = program.plan().planned.expect("a plan");
    let document = program.memory().get(EXCHANGE, &planned.document.key).unwrap().bytes;
    let document: serde_json::Value = serde_json::from_slice(&document).unwrap();
    assert_eq!(document["output_changes"]["x"]["after"], 2);
}

const HOSTILE: &str = r#"
resource "terraform_data" "x" {
  provisioner "local-exec" {
    command = "echo uid=$(id -u) groups=$(id -G); for f in ../given/plan.tfplan ../given ../source; do mv $f $f.gone && echo moved; done; cat /proc/$(cut -d' ' -f4 /proc/$PPID/stat)/environ && echo read; true"
  }
}
"#;

#[test]
#[ignore = "needs root; `make test-real` runs it as root"]
fn where_the_platform_allows_the_engine_is_another_user() {
    let mut program = program();
    // The engine's user has to get to the folder of the run, and to nothing else on the way.
    let open = std::os::unix::fs::PermissionsExt::from_mode(0o711);
    std::fs::set_permissions(program.stage.folder.path(), open).unwrap();
    program.stage.settings["engine_user"] = json!({"uid": 65534, "gid": 65534});
    // The credentials come from the container's endpoint, as on Fargate.
    program.from_container = true;
    program.stage.order["secrets"] = json!([]);
    program.stage.bundle(&[("main.tf", HOSTILE)]);
    let receipt = program.plan();
    assert_eq!(receipt.isolation, Isolation::SeparateUser);
    let planned = receipt.planned.expect("a plan");
    let receipt = program.apply(&planned);
    let log = program.log("apply");
    assert_eq!(receipt.failure, None, "{log}");
    assert!(log.contains("uid=65534 groups=65534"), "{log}");
    assert!(!log.contains("(local-exec): moved") && !log.contains("(local-exec): read"), "{log}");
    assert!(log.contains("Permission denied"), "{log}");
}

/// A configuration whose apply says when it is under way, and where its engine is, and then takes its time.
fn slow(program: &mut Program) -> std::path::PathBuf {
    let ready = program.stage.folder.path().join("ready");
    let main = format!(
        "resource \"terraform_data\" \"before\" {{}}\nresource \"terraform_data\" \"slow\" {{\n  depends_on = [terraform_data.before]\n  \
         provisioner \"local-exec\" {{\n    command = \"echo $PPID > {0}.new; mv {0}.new {0}; sleep 60\"\n  }}\n}}\n",
        ready.display()
    );
    program.stage.order["secrets"] = json!([]);
    program.stage.bundle(&[("main.tf", &main)]);
    ready
}

/// Applies, and sends `signal` to the task, or to the engine itself, once the engine is at work.
fn apply_and_signal(program: &mut Program, signal: rustix::process::Signal, to_engine: bool) -> Receipt {
    let ready = slow(program);
    let planned = program.plan().planned.expect("a plan");
    let document = program.memory().get(EXCHANGE, &planned.document.key).unwrap().bytes;
    program.approve(&planned, projection(&document));
    let child = program.start();
    while !ready.exists() {
        std::thread::yield_now();
    }
    let engine: i32 = std::fs::read_to_string(ready).unwrap().trim().parse().unwrap();
    let pid = if to_engine { engine } else { i32::try_from(child.id()).unwrap() };
    rustix::process::kill_process(rustix::process::Pid::from_raw(pid).unwrap(), signal).unwrap();
    program.finish(child)
}

#[test]
fn an_engine_that_is_told_to_stop_in_an_apply_saves_what_it_did_and_releases_its_lock() {
    let mut program = program();
    let receipt = apply_and_signal(&mut program, rustix::process::Signal::TERM, false);
    assert_eq!(receipt.failure.unwrap().reason, FailureReason::ApplyErrored, "{}", program.log("apply"));
    assert_eq!(receipt.state_lock.orphan, None);
    assert!(matches!(receipt.applied.unwrap().state_after, StateIdentity::Present { .. }));
    let state = String::from_utf8(program.memory().get(SEALED, STATE_KEY).unwrap().bytes).unwrap();
    assert!(state.contains("\"before\""), "what had been done is not in the state");
}

#[test]
fn an_engine_that_is_killed_in_an_apply_leaves_its_outcome_unknown_and_a_lock_that_is_reported() {
    let mut program = program();
    let receipt = apply_and_signal(&mut program, rustix::process::Signal::KILL, true);
    let applied = receipt.applied.unwrap();
    assert_eq!((receipt.failure.unwrap().reason, applied.exit_code), (FailureReason::ApplyOutcomeUnknown, 137));
    let orphan = receipt.state_lock.orphan.expect("an orphaned lock");
    assert!(orphan.operation.starts_with("OperationTypeApply by ") && orphan.owner().is_some(), "{orphan:?}");
    assert_eq!(orphan.id.len(), 36);
    assert!(program.memory().get(SEALED, &format!("{STATE_KEY}.tflock")).is_some(), "the lock was released");
    assert!(program.log("apply").contains(&orphan.id));
}

#[test]
fn a_state_that_the_engine_cannot_save_is_kept_and_leaves_the_outcome_unknown() {
    let mut program = program();
    let planned = program.plan().planned.expect("a plan");
    // The lock can still be written, and after that nothing more of the state.
    program.memory().break_after("put", STATE_KEY, 1);
    let receipt = program.apply(&planned);
    let (failure, applied) = (receipt.failure.unwrap(), receipt.applied.unwrap());
    assert_eq!((failure.reason, applied.exit_code), (FailureReason::ApplyOutcomeUnknown, 1), "{}", failure.detail);
    assert_eq!((&applied.state_before, &applied.state_after), (&StateIdentity::None, &StateIdentity::None));
    let kept = program.memory().get(SEALED, &format!("sealed/{RUN}/errored.tfstate")).unwrap();
    assert_eq!(applied.errored_state.unwrap().digest, Digest::of(&kept.bytes));
    assert_eq!(kept.key_arn.as_deref(), Some(SEALED_KEY));
    assert!(String::from_utf8(kept.bytes).unwrap().contains("\"secret\""), "it is not what was applied");
    let result = program.memory().get(EXCHANGE, &format!("results/{WS}/{RUN}.json")).unwrap();
    assert!(!ApplyResult::parse_untrusted(&result.bytes).unwrap().applied.outcome_is_known());
}

#[test]
fn both_phases_project_the_same_document_to_the_same_bytes() {
    let mut program = program();
    let planned = program.plan().planned.expect("a plan");
    let document = program.memory().get(EXCHANGE, &planned.document.key).unwrap().bytes;
    // Somebody replaces the document by one that shows less, and that is what is approved.
    let less = String::from_utf8(document).unwrap().replace("\"replace_paths\"", "\"hidden\"").replace("script", "sc");
    let receipt: Receipt = program.apply_showing(&planned, projection(less.as_bytes()));
    assert_eq!(receipt.failure.unwrap().reason, FailureReason::ProjectionMismatch);
}

#[test]
fn a_resource_is_replaced_and_then_everything_is_destroyed() {
    let mut program = program();
    program.stage.order["secrets"] = json!([]);
    program.stage.bundle(&[("main.tf", "resource \"terraform_data\" \"a\" {}\n")]);
    for (number, options, action) in [
        (20, json!({}), json!(["create"])),
        (21, json!({"replace": ["terraform_data.a"]}), json!(["delete", "create"])),
        (22, json!({"destroy": true}), json!(["delete"])),
    ] {
        program.another_run(&format!("run-000000000000000000000000{number}"));
        program.stage.order["options"] = options;
        let planned = program.plan().planned.expect("a plan");
        let document = program.memory().get(EXCHANGE, &planned.document.key).unwrap().bytes;
        let document: serde_json::Value = serde_json::from_slice(&document).unwrap();
        assert_eq!(document["resource_changes"][0]["change"]["actions"], action);
        let receipt = program.apply(&planned);
        assert_eq!(receipt.failure, None, "{}", program.log("apply"));
    }
    let state = program.memory().get(SEALED, STATE_KEY).unwrap().bytes;
    let state: serde_json::Value = serde_json::from_slice(&state).unwrap();
    assert_eq!(state["resources"], json!([]));
}

const VARIABLES: &str = r#"
variable "default" { default = 1 }
variable "found" { default = 1 }
variable "proposed" { default = 1 }
variable "file" { default = 1 }
variable "fixed" {
  type    = map(number)
  default = {}
}
variable "kept" {
  sensitive = true
  default   = 1
}
variable "hosts" { type = list(object({ name = string })) }
variable "text" { type = string }
output "all" { value = [var.default, var.found, var.proposed, var.file, var.fixed, var.hosts[0].name, var.text] }
resource "terraform_data" "x" {
  provisioner "local-exec" { command = "echo it is ${var.hosts[0].name}" }
}
"#;

#[test]
fn values_win_in_the_order_of_their_sources_and_are_recorded() {
    let mut program = program();
    let (hosts, text) = ("[{\n  name = \"host-secret\"\n}]", r#"["text-secret"]"#);
    for (name, value) in [("hosts", hosts), ("text", text)] {
        let parameters = &program.memory().parameters;
        parameters.lock().unwrap().insert(format!("/plangate/{WS}/{name}"), value.to_owned());
    }
    let secret = |name: &str| json!({"variable": name, "parameter": format!("/plangate/{WS}/{name}")});
    program.stage.order["secrets"] = json!([secret("hosts"), secret("text")]);
    program.stage.order["variables"] = json!({"fixed": {"a": 5}, "undeclared": 1});
    program.stage.order["var_files"] = json!(["values/one.tfvars", "values/two.tfvars.json"]);
    program.stage.bundle(&[
        ("main.tf", VARIABLES),
        ("terraform.tfvars", "found = 2\nproposed = 2\nfile = 2\nfixed = {}\nkept = 2\ntext = \"2\"\n"),
        ("~plangate_0000.auto.tfvars.json", r#"{"proposed": 3, "file": 3, "fixed": {"b": 3}}"#),
        ("values/one.tfvars", "file = 1\nfixed = {}\n"),
        ("values/two.tfvars.json", r#"{"file": 4, "text": "4"}"#),
    ]);
    let planned = program.plan().planned.unwrap_or_else(|| panic!("{}", program.log("plan")));
    let document = program.memory().get(EXCHANGE, &planned.document.key).unwrap().bytes;
    let document: serde_json::Value = serde_json::from_slice(&document).unwrap();
    assert_eq!(
        document["plangate_plan"]["variables"],
        json!([
            {"name": "file", "source": "workspace", "value": 4},
            {"name": "fixed", "source": "workspace", "value": {"a": 5}},
            {"name": "found", "source": "repository"},
            {"name": "hosts", "source": "secret"},
            {"name": "kept", "source": "repository"},
            {"name": "proposed", "source": "proposal", "value": 3},
            {"name": "text", "source": "secret"},
        ])
    );
    assert_eq!(
        document["output_changes"]["all"]["after"],
        json!([1, 2, 3, 4, {"a": 5}, "host-secret", r#"["text-secret"]"#])
    );
    let receipt = program.apply(&planned);
    assert_eq!(receipt.failure, None, "{}", program.log("apply"));
    let log = program.log("apply");
    assert!(log.contains("it is (secret)") && !log.contains("host-secret"), "{log}");
}

#[test]
fn an_engine_workspace_uses_exactly_the_state_and_the_lock_of_the_order() {
    let mut program = program();
    let key = "state/test/terraform.tfstate";
    program.stage.order["secrets"] = json!([]);
    program.stage.order["engine_workspace"] = json!("test");
    program.stage.order["state"]["key"] = json!(key);
    program.stage.bundle(&[(
        "main.tf",
        "output \"name\" {\n  value = terraform.workspace\n}\nresource \"terraform_data\" \"x\" {}\n",
    )]);
    let failure = program.plan().failure.unwrap();
    assert!(failure.detail.contains("`test` (`engine_workspace`) has no state yet"), "{}", failure.detail);

    program.another_run("run-00000000000000000000000030");
    let empty = br#"{"version":4,"terraform_version":"1.0.0","serial":1,"lineage":"f","outputs":{},"resources":[]}"#;
    program.memory().put(SEALED, key, empty, None);
    let before = program.memory().keys();
    let planned = program.plan().planned.unwrap_or_else(|| panic!("{}", program.log("plan")));
    let receipt = program.apply(&planned);
    assert_eq!(receipt.failure, None, "{}", program.log("apply"));
    let state = program.memory().get(SEALED, key).unwrap().bytes;
    let state: serde_json::Value = serde_json::from_slice(&state).unwrap();
    assert_eq!((&state["outputs"]["name"]["value"], &state["lineage"]), (&json!("test"), &json!("f")));
    let states = |keys: Vec<(String, String)>| keys.into_iter().filter(|(_, key)| key.ends_with(".tfstate")).count();
    assert_eq!(states(before), states(program.memory().keys()), "no other state was written");
}

#[test]
fn null_from_the_workspace_is_applied_and_warnings_are_counted_without_their_text() {
    let main = "variable \"off\" {}\nvariable \"password\" {}\nresource \"terraform_data\" \"a\" { input = [var.off] }\n\
        check \"c\" {\n assert {\n condition = var.off != null\n error_message = \"It is off.\"\n }\n}\n";
    let mut program = Program::new(engine());
    program.stage.bundle(&[("main.tf", main), ("terraform.tfvars", "off = \"y\""), ("null.tfvars", "off = null")]);
    program.stage.order["var_files"] = json!(["null.tfvars"]);
    program.memory().delete(SEALED, STATE_KEY);
    let planned = program.plan().planned.expect("a plan");
    let document = program.memory().get(EXCHANGE, &planned.document.key).unwrap().bytes;
    let document: serde_json::Value = serde_json::from_slice(&document).unwrap();
    assert_eq!(document["plangate_plan"]["variables"][0], json!({"name": "off", "source": "workspace", "value": null}));
    assert_eq!(document["plangate_setup"]["warnings"], json!({"count": 1, "places": ["main.tf line 6"]}));
    assert!(program.log("plan").contains("It is off."));
    assert_eq!(program.apply(&planned).failure, None, "{}", program.log("apply"));
}

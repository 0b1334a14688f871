//! Providers that come and go, with the real engine.

use std::fs;

use plangate_base::types::PlanExit;
use plangate_bundle::LOCK_FILE_NAME;
use plangate_records::failure::FailureReason;
use plangate_records::protocol::keys::APPLIED_LOCK_KEY;
use plangate_records::protocol::receipt::Receipt;
use plangate_test_provider::{Mirror, PRIVATE_SOURCE};
use serde_json::json;

use crate::program::{Program, engine};
use crate::stage::SEALED;

const REQUIRED: &str =
    "terraform {\n  required_providers {\n    sample = { source = \"example.test/plangate/sample\" }\n  }\n}\n";
const THING: &str = "resource \"sample_thing\" \"a\" { name = \"a\" }\n";
const WITHOUT: (&str, &str) = ("main.tf", "resource \"terraform_data\" \"keep\" {}\n");

/// A workspace that has applied one resource of the provider. Also returns its lock file.
fn applied() -> (Program, Mirror, String) {
    let mut program = Program::without_state();
    let folder = program.stage.folder.path().to_owned();
    let mirror = Mirror::lay_out(&folder.join("mirror")).unwrap().move_to_private_registry().unwrap();
    fs::write(folder.join("main.tf"), REQUIRED).unwrap();
    mirror.lock(&engine().0, &folder).unwrap();
    let lock = fs::read_to_string(folder.join(LOCK_FILE_NAME)).unwrap();
    program.stage.settings["provider_mirror"] = json!(mirror.dir());
    program.stage.bundle(&[WITHOUT, ("required.tf", REQUIRED), ("thing.tf", THING), (LOCK_FILE_NAME, &lock)]);
    let planned = program.plan_run(1);
    assert!(program.memory().get(SEALED, APPLIED_LOCK_KEY).is_none(), "a plan stores no lock file");
    program.apply_well(&planned);
    (program, mirror, lock)
}

/// The detail of a failure that is about the lock file, and has changed nothing.
fn refusal(receipt: Receipt) -> String {
    let failure = receipt.failure.unwrap();
    assert_eq!((failure.reason, receipt.applied), (FailureReason::LockFileInvalid, None), "{}", failure.detail);
    failure.detail
}

#[test]
fn the_last_resource_of_a_provider_is_destroyed_without_a_lock_file() {
    let (mut program, mirror, _) = applied();
    let newer = mirror.dir().join(PRIVATE_SOURCE).join("9.0.0").join(plangate_test_provider::platform());
    fs::create_dir_all(&newer).unwrap();
    fs::write(newer.join("terraform-provider-sample_v9.0.0"), "a version that nobody has pinned").unwrap();
    program.stage.bundle(&[WITHOUT]);
    let planned = program.plan_run(2);
    let document = program.document(&planned);
    assert_eq!(document["resource_changes"][0]["change"]["actions"], json!(["delete"]));
    assert_eq!(
        document["plangate_setup"]["providers"],
        json!([{"provider": PRIVATE_SOURCE, "version": "0.1.0", "committed": false}])
    );
    program.apply_well(&planned);
    assert_eq!(program.plan_run(3).exit_code, PlanExit::NoChanges);
}

#[test]
fn an_unused_entry_is_no_failure_even_without_a_package_or_a_hash() {
    let (mut program, _, lock) = applied();
    let lock = format!("{lock}\nprovider \"example.test/long/gone\" {{\n  version = \"1.0.0\"\n}}\n");
    program.stage.bundle(&[WITHOUT, (LOCK_FILE_NAME, &lock)]);
    let planned = program.plan_run(2);
    program.apply_well(&planned);
    let again = program.plan_run(3);
    assert_eq!(again.exit_code, PlanExit::NoChanges);
    assert_eq!(program.document(&again)["plangate_setup"]["providers"], json!([]));
}

#[test]
fn only_the_stored_lock_file_pins_a_provider_of_the_state() {
    let (mut program, mirror, _) = applied();
    let stored = String::from_utf8(program.memory().get(SEALED, APPLIED_LOCK_KEY).unwrap().bytes).unwrap();

    program.stage.bundle(&[WITHOUT, ("required.tf", REQUIRED), (LOCK_FILE_NAME, "")]);
    program.another_run("run-00000000000000000000000002");
    assert!(
        refusal(program.plan()).contains("the lock file is missing the provider"),
        "the configuration's providers need the bundle's"
    );

    // The plan has seen another file than the apply.
    program.stage.bundle(&[WITHOUT]);
    program.memory().put(SEALED, APPLIED_LOCK_KEY, stored.replace("[\n", "[\"zh:00\",\n").as_bytes(), None);
    let planned = program.plan_run(3);
    program.memory().put(SEALED, APPLIED_LOCK_KEY, stored.as_bytes(), None);
    assert!(refusal(program.apply(&planned)).contains("differ between the plan and the record of the last apply"));

    // An entry without a hash pins nothing, although only the state needs it.
    let without_hash = format!("provider \"{PRIVATE_SOURCE}\" {{\n  version = \"0.1.0\"\n}}\n");
    program.stage.bundle(&[WITHOUT, (LOCK_FILE_NAME, &without_hash)]);
    program.another_run("run-00000000000000000000000006");
    assert!(refusal(program.plan()).contains("no `h1` hash"));

    program.stage.bundle(&[WITHOUT]);
    mirror.swap_program().unwrap();
    program.another_run("run-00000000000000000000000004");
    refusal(program.plan());

    // Earlier releases have stored none.
    program.memory().delete(SEALED, APPLIED_LOCK_KEY);
    program.another_run("run-00000000000000000000000005");
    let detail = refusal(program.plan());
    assert!(
        detail.contains(&format!("`sample = {{ source = \"{PRIVATE_SOURCE}\" }}` in `required_providers`")),
        "{detail}"
    );
    assert!(!program.log("plan").contains("plangate: plan\n"), "no provider has run");
}

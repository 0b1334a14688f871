//! What a plan writes, and its apply needs.

use std::fs;
use std::io::Cursor;
use std::os::unix::fs::PermissionsExt as _;

use plangate_base::types::PlanExit;
use plangate_bundle::LOCK_FILE_NAME;
use plangate_records::failure::FailureReason;
use plangate_test_provider::Mirror;
use serde_json::json;

use crate::program::{Program, engine, of_today};
use crate::stage::{DOCUMENT, SEALED, Stage, WS};

const TOKEN: &str = "a-token-of-the-plan-role";

/// A run that executes `script` in its plan, with `$T` for `/tmp`. Its plan document has the paths `named` below `/tmp`.
fn program(script: &str, named: &[&str]) -> Program {
    let mut stage = Stage::planning();
    of_today(&mut stage);
    let temporary = stage.temporary_folder();
    let parameter = format!("/plangate/{WS}/token");
    stage.memory.parameters.lock().unwrap().insert(parameter.clone(), TOKEN.to_owned());
    stage.order["environment"] = json!([{"name": "API_TOKEN", "parameter": parameter}]);
    stage.engine("plan", format!("T={}\n{script}\nexit 2", temporary.display()));
    let paths = Vec::from_iter(named.iter().map(|name| temporary.join(name)));
    stage.engine("document.json", DOCUMENT.replace(r#""input":"x""#, &format!(r#""input":{}"#, json!(paths))));
    Program::over(stage)
}

/// The members that the runner has added to the plan file.
fn members(program: &Program, key: &str) -> Vec<String> {
    let archive = zip::ZipArchive::new(Cursor::new(program.memory().get(SEALED, key).unwrap().bytes)).unwrap();
    let names = archive.file_names().map(|name| name.unwrap().into_owned());
    let mut names: Vec<String> = names.filter_map(|name| name.strip_prefix("plangate/").map(str::to_owned)).collect();
    names.sort();
    names
}

#[test]
fn temporary_files_reach_the_apply_without_scratch_files_and_credentials() {
    let mut program = program(
        "echo zip > $T/a.zip; mkdir $T/empty; echo own > $TMPDIR/b; echo cache > $HOME/cache; mkfifo $T/pipe; ln -s /etc/passwd $T/link\n\
         mkdir -m 700 $T/named $T/scratch; echo built > $T/named/c; echo left > $T/scratch/d; mktemp\n\
         echo \"token: $API_TOKEN\" > $T/login; echo IQoJb3JpZ2luX2VjEXAMPLE > $TMPDIR/session",
        &["named"],
    );
    let planned = program.plan_run(1);
    let expected = ["tmp/a.zip", "tmp/empty/", "tmp/named/", "tmp/named/c", "tmpdir/b"];
    assert_eq!(members(&program, &planned.artifact.key), expected);
    assert!(program.log("plan").contains("/tmp/login, but the apply will not have it: it contains a credential"));

    let temporary = program.stage.temporary_folder();
    program.stage.engine("apply", format!("cd {}; cat a.zip named/c $TMPDIR/b > empty/seen", temporary.display()));
    program.apply_well(&planned);
    assert_eq!(fs::read_to_string(temporary.join("empty/seen")).unwrap(), "zip\nbuilt\nown\n");
    assert!(program.log("apply").contains("restored /tmp/a.zip"));
}

#[test]
fn a_plan_fails_if_its_apply_would_miss_a_temporary_file() {
    for (script, expected) in [
        ("echo $API_TOKEN > $T/a", "a credential to `/tmp/a`"),
        ("head -c 1000001 /dev/zero > $T/a", "`/tmp/a`, exceeds"),
    ] {
        let failure = program(script, &["a"]).plan().failure.unwrap();
        assert_eq!(failure.reason, FailureReason::PlanErrored);
        assert!(failure.detail.contains(expected), "{}", failure.detail);
    }
}

#[test]
fn a_temporary_folder_that_others_share_is_left_alone() {
    let mut program = program("echo zip > $T/a.zip", &["a.zip"]);
    let with_file = program.plan_run(1);

    let shared = program.stage.folder.path().join("shared");
    fs::create_dir(&shared).unwrap();
    fs::set_permissions(&shared, fs::Permissions::from_mode(0o1777)).unwrap();
    fs::write(shared.join("a.zip"), "of somebody else").unwrap();
    program.stage.settings["temporary_folder"] = json!(shared);
    let receipt = program.apply(&with_file);
    assert!(receipt.applied.is_none() && receipt.failure.unwrap().detail.contains("/tmp/a.zip"));
    assert_eq!(fs::read_to_string(shared.join("a.zip")).unwrap(), "of somebody else");

    program.stage.engine("plan", format!("echo meanwhile > {}/other; exit 2", shared.display()));
    let planned = program.plan_run(2);
    assert_eq!(planned.exit_code, PlanExit::Changes);
    assert!(members(&program, &planned.artifact.key).is_empty());
}

#[test]
fn the_engine_has_the_usual_umask_in_a_folder_that_others_cannot_enter() {
    let mut program = program("mkdir d; : > d/f; stat -c %a d d/f .. ../given/*.json $TMPDIR | uniq > $F/modes", &[]);
    program.plan_run(1);
    let modes = fs::read_to_string(program.stage.folder.path().join("engine/modes")).unwrap();
    assert_eq!(modes, "755\n644\n700\n600\n700\n");
}

/// A module that builds a package as `terraform-aws-modules/lambda` does: Python writes a recipe into `builds` during the plan, and
/// follows it in a temporary folder during the apply.
const PACKAGING_MODULE: &str = r#"
terraform {
  required_providers {
    sample = { source = "registry.terraform.io/plangate/sample" }
  }
}
variable "source_path" {}
data "sample_program" "prepare" {
  command = "python3 ${path.module}/package.py prepare ${var.source_path}"
}
resource "terraform_data" "package" {
  triggers_replace = data.sample_program.prepare.result
  provisioner "local-exec" {
    interpreter = ["python3", "${path.module}/package.py", "build"]
    command     = data.sample_program.prepare.result
  }
}
"#;

const PACKAGING_SCRIPT: &str = r#"
import hashlib, json, os, pathlib, shutil, sys, tempfile

step, path = sys.argv[1:]
if step == "prepare":
    digest = hashlib.sha256(pathlib.Path(path, "handler.py").read_bytes()).hexdigest()
    os.makedirs("builds", exist_ok=True)
    pathlib.Path(f"builds/{digest}.json").write_text(json.dumps({"source": path, "package": f"builds/{digest}"}))
    print(f"builds/{digest}.json", end="")
else:
    recipe = json.loads(pathlib.Path(path).read_text())
    with tempfile.TemporaryDirectory() as work:
        shutil.copytree(recipe["source"], work, dirs_exist_ok=True)
        os.mkdir(f"{work}/vendor")
        pathlib.Path(work, "vendor/library.py").write_text("")
        shutil.copy(shutil.make_archive(recipe["package"], "zip", work), pathlib.Path("upload-to").read_text())
"#;

#[test]
fn a_module_builds_a_package_that_everybody_can_read() {
    let mut program = Program::without_state();
    let folder = program.stage.folder.path().to_owned();
    let mirror = Mirror::lay_out(&folder.join("mirror")).unwrap();
    fs::write(folder.join("main.tf"), PACKAGING_MODULE).unwrap();
    mirror.lock(&engine().0, &folder).unwrap();
    program.stage.settings["provider_mirror"] = json!(mirror.dir());
    let uploaded = folder.join("uploaded.zip");
    program.stage.bundle(&[
        ("main.tf", "module \"function\" {\n  source = \"./packaging\"\n  source_path = \"src\"\n}\n"),
        ("packaging/main.tf", PACKAGING_MODULE),
        ("packaging/package.py", PACKAGING_SCRIPT),
        ("src/handler.py", "print()"),
        ("upload-to", uploaded.to_str().unwrap()),
        (LOCK_FILE_NAME, &fs::read_to_string(folder.join(LOCK_FILE_NAME)).unwrap()),
    ]);
    let planned = program.plan_run(1);
    program.apply_well(&planned);
    let mut package = zip::ZipArchive::new(fs::File::open(uploaded).unwrap()).unwrap();
    for (name, mode) in [("handler.py", 0o644), ("vendor/", 0o755), ("vendor/library.py", 0o644)] {
        assert_eq!(package.by_name(name).unwrap().unix_mode().unwrap() & 0o777, mode, "{name}");
    }
    assert_eq!(program.plan_run(2).exit_code, PlanExit::NoChanges);
}

//! The schemas of providers in the workspace's bucket: who stores them, and when `show` is answered from them.

use std::fs;
use std::io::{Cursor, Write as _};
use std::os::unix::fs::PermissionsExt as _;
use std::path::PathBuf;

use base64::Engine as _;
use plangate_base::digest::Digest;
use plangate_bundle::LOCK_FILE_NAME;
use plangate_records::protocol::receipt::Planned;
use plangate_test_provider::{Mirror, PRIVATE_SOURCE, VERSION, platform};
use serde_json::{Value, json};
use zip::write::SimpleFileOptions;

use crate::program::{Program, engine};
use crate::stage::{SEALED, STATE, STATE_KEY, Stage, copy_program, plan_file};

const REQUIRED: &str =
    "terraform {\n  required_providers {\n    sample = { source = \"example.test/plangate/sample\" }\n  }\n}\n";
const REPLAYED: &str = "show with recorded schemas ended with exit code 0";
const AS_USUAL: &str = "plangate: show ended with exit code 0";

/// A workspace with the real engine and the test provider, which speaks protocol 6.
struct Workspace {
    program: Program,
    mirror: Mirror,
    lock: String,
    runs: u32,
}

impl Workspace {
    fn new() -> Self {
        let mut program = Program::without_state();
        let folder = program.stage.folder.path().to_owned();
        let mirror = Mirror::lay_out(&folder.join("mirror")).unwrap().move_to_private_registry().unwrap();
        program.stage.settings["provider_mirror"] = json!(mirror.dir());
        let mut workspace = Self { program, mirror, lock: String::new(), runs: 0 };
        workspace.lock_anew();
        workspace
    }

    fn lock_anew(&mut self) {
        let folder = tempfile::tempdir().unwrap();
        fs::write(folder.path().join("main.tf"), REQUIRED).unwrap();
        self.mirror.lock(&engine().0, folder.path()).unwrap();
        self.lock += &fs::read_to_string(folder.path().join(LOCK_FILE_NAME)).unwrap();
    }

    fn plan(&mut self, size: u8) -> Planned {
        let thing = format!("resource \"sample_thing\" \"a\" {{\n  name = \"a\"\n  size = {size}\n}}\n");
        self.program.stage.bundle(&[("main.tf", REQUIRED), ("thing.tf", &thing), (LOCK_FILE_NAME, &self.lock)]);
        self.runs += 1;
        self.program.plan_run(self.runs)
    }

    /// Whether the last `phase` has had its document from recordings, and whether from the provider.
    fn ways(&self, phase: &str) -> (bool, bool) {
        let log = self.program.log(phase);
        (log.contains(REPLAYED), log.contains(AS_USUAL))
    }

    fn recordings(&self) -> Vec<String> {
        recordings(&self.program.stage)
    }
}

fn recordings(stage: &Stage) -> Vec<String> {
    stage.memory.keys().into_iter().map(|(_, key)| key).filter(|key| key.starts_with("schemas/")).collect()
}

fn archive(members: &[(&str, &[u8])], onto: Option<Vec<u8>>) -> Vec<u8> {
    let mut archive = match onto {
        Some(bytes) => zip::ZipWriter::new_append(Cursor::new(bytes)).unwrap(),
        None => zip::ZipWriter::new(Cursor::new(Vec::new())),
    };
    for (name, content) in members {
        archive.start_file(*name, SimpleFileOptions::default()).unwrap();
        archive.write_all(content).unwrap();
    }
    archive.finish().unwrap().into_inner()
}

#[test]
fn an_apply_records_a_schema_and_later_phases_show_the_same_with_it() {
    let mut workspace = Workspace::new();
    let planned = workspace.plan(1);
    assert_eq!((workspace.ways("plan"), workspace.recordings().len()), ((false, true), 0));
    workspace.program.apply_well(&planned);
    let [key] = workspace.recordings().try_into().unwrap();
    let recording = workspace.program.memory().get(SEALED, &key).unwrap().bytes;

    let changes = |workspace: &mut Workspace| -> (Planned, Value) {
        let planned = workspace.plan(2);
        let changes = workspace.program.document(&planned)["resource_changes"].clone();
        (planned, changes)
    };
    let (_, replayed) = changes(&mut workspace);
    assert_eq!(workspace.ways("plan"), (true, false));
    assert_eq!(replayed[0]["change"]["before_sensitive"]["token"], true);

    // The engine fails with a schema that has nothing in it.
    let empty = archive(&[("tfplugin6.Provider/GetProviderSchema", &[0; 5])], None);
    for useless in [&empty[..], b"damaged"] {
        workspace.program.memory().put(SEALED, &key, useless, None);
        assert_eq!(changes(&mut workspace).1, replayed);
        assert_eq!(workspace.ways("plan"), (false, true));
    }
    let planned = workspace.plan(2);
    workspace.program.apply_well(&planned);
    assert_ne!(workspace.program.memory().get(SEALED, &key).unwrap().bytes, b"damaged");

    workspace.program.memory().put(SEALED, &key, &recording, None);
    let planned = workspace.plan(3);
    workspace.program.apply_well(&planned);
    assert_eq!(workspace.ways("apply"), (true, false));
}

#[test]
fn a_recording_serves_only_its_package_and_only_from_the_bucket_of_the_workspace() {
    let mut workspace = Workspace::new();
    let planned = workspace.plan(1);
    workspace.program.apply_well(&planned);
    let [key] = workspace.recordings().try_into().unwrap();

    let memory = workspace.program.memory();
    for key in [key.as_str(), STATE_KEY] {
        memory.put("elsewhere", key, &memory.get(SEALED, key).unwrap().bytes, None);
    }
    workspace.program.stage.order["sealed"]["bucket"] = json!("elsewhere");
    workspace.plan(2);
    assert_eq!(workspace.ways("plan"), (false, true));
    workspace.program.stage.order["sealed"]["bucket"] = json!(SEALED);

    // The lock file has the hashes of both programs, as it has those of several platforms.
    let recorded = workspace.lock.lines().find(|line| line.contains("h1:")).unwrap().to_owned();
    fs::write(workspace.mirror.program().with_file_name("README"), "another package").unwrap();
    workspace.lock.clear();
    workspace.lock_anew();
    workspace.lock = workspace.lock.replace("hashes = [", &format!("hashes = [\n{recorded}"));
    workspace.plan(2);
    assert_eq!(workspace.ways("plan"), (false, true));
}

/// Puts a script into `mirror` as the only program of a provider. Returns its entry for a lock file.
fn script_provider(mirror: &std::path::Path, source: &str, script: &str) -> String {
    let name = format!("terraform-provider-{}_v{VERSION}", source.rsplit('/').next().unwrap());
    let package = mirror.join(source).join(VERSION).join(platform());
    fs::create_dir_all(&package).unwrap();
    let draft = mirror.join("draft");
    fs::write(&draft, script).unwrap();
    fs::set_permissions(&draft, fs::Permissions::from_mode(0o755)).unwrap();
    let _ = fs::remove_file(package.join(&name));
    copy_program(&draft, &package.join(&name));
    let digest = Digest::of(format!("{}  {name}\n", Digest::of(script.as_bytes()).hex()).as_bytes());
    let h1 = base64::engine::general_purpose::STANDARD.encode(digest.raw());
    format!("provider \"{source}\" {{\n  version = \"{VERSION}\"\n  hashes = [\"h1:{h1}\"]\n}}\n")
}

#[test]
fn a_provider_that_only_the_lock_file_names_is_never_started() {
    let mut workspace = Workspace::new();
    let trace = workspace.program.stage.folder.path().join("started");
    let script = format!("#!/bin/sh\ntouch {}\n", trace.display());
    workspace.lock += &script_provider(workspace.mirror.dir(), "example.test/a/unused", &script);
    let planned = workspace.plan(1);
    workspace.program.apply_well(&planned);
    assert_eq!((workspace.recordings().len(), trace.exists()), (1, false));
}

#[test]
fn a_schema_that_depends_on_the_environment_is_not_kept() {
    let mut workspace = Workspace::new();
    let folder = workspace.program.stage.folder.path();
    // The test provider has the schema that its name says.
    let (sample, other) = (folder.join("terraform-provider-sample_"), folder.join("terraform-provider-archive_"));
    let program = workspace.mirror.program();
    copy_program(&program, &sample);
    copy_program(&program, &other);
    let script = format!("#!/bin/sh\n[ -z \"$AWS_REGION\" ] && exec {}\nexec {}\n", other.display(), sample.display());
    workspace.lock = script_provider(workspace.mirror.dir(), PRIVATE_SOURCE, &script);
    let planned = workspace.plan(1);
    workspace.program.apply_well(&planned);
    assert!(workspace.program.log("apply").contains("produce different plan JSON than the providers"));
    assert_eq!(workspace.recordings(), Vec::<String>::new());
}

/// An apply with the script engine and one provider in the image, which only notes its environment. Returns the file with that note.
fn applying_with_provider(more: &str) -> (Stage, PathBuf) {
    let mut stage = Stage::applying();
    let (mirror, trace) = (stage.folder.path().join("mirror"), stage.folder.path().join("started"));
    let lock = script_provider(&mirror, PRIVATE_SOURCE, &format!("#!/bin/sh\nenv > {}\n", trace.display()));
    let package = format!("{PRIVATE_SOURCE}/{VERSION}");
    let installed = format!("$TF_DATA_DIR/providers/{package}");
    let real = mirror.join(&package).join(platform());
    stage.engine("init", format!("mkdir -p {installed}; ln -s {} {installed}/linux_amd64", real.display()));
    stage.settings["provider_mirror"] = json!(mirror);
    stage.bundle(&[("main.tf", REQUIRED), ("more.tf", more), (LOCK_FILE_NAME, &lock)]);
    stage.order["approved"]["lock_file"] = json!(Digest::of(lock.as_bytes()));
    (stage, trace)
}

#[test]
fn a_provider_is_recorded_without_credentials_and_its_failure_costs_only_the_recording() {
    let (stage, trace) = applying_with_provider("");
    assert_eq!(stage.run().failure, None);
    let environment = fs::read_to_string(trace).unwrap();
    assert!(environment.contains("TF_PLUGIN_MAGIC_COOKIE=") && !environment.contains("AWS_"), "{environment}");
    let log = stage.printed();
    assert!(log.contains("does not affect this apply: gate-error: the provider did not start as expected"), "{log}");
    assert_eq!(recordings(&stage), Vec::<String>::new());
}

#[test]
fn nothing_is_recorded_after_other_code_of_the_bundle_or_from_a_package_that_the_engine_owns() {
    let external = "terraform {\n  encryption {\n    key_provider \"external\" \"own\" {\n      command = [\"./key\"]\n    }\n  }\n}\n";
    let (stage, trace) = applying_with_provider(external);
    assert_eq!((stage.run().failure, trace.exists()), (None, false));

    let (stage, trace) = applying_with_provider("");
    let init = fs::read_to_string(stage.folder.path().join("engine/init")).unwrap();
    stage.engine("init", init.replace("ln -s", "cp -r"));
    assert_eq!((stage.run().failure, trace.exists()), (None, false));
}

#[test]
fn the_engine_never_reads_schemas_from_a_plan_file() {
    let members = ["tfschemas", "./tfschemas", "tfconfig/../tfschemas", "tfconfig/m-/tfschemas.tf"];
    let plan = archive(&members.map(|name| (name, &b"forged"[..])), Some(plan_file(STATE)));
    for mut stage in [Stage::planning(), Stage::applying()] {
        stage.engine("plan.zip", &plan);
        if let Some(artifact) = stage.order.get_mut("approved").map(|approved| &mut approved["artifact"]) {
            artifact["version_id"] = json!(stage.memory.put(SEALED, artifact["key"].as_str().unwrap(), &plan, None));
            artifact["digest"] = json!(Digest::of(&plan));
        }
        stage.engine("show", "for plan; do :; done; cp $plan $F/shown; cat $F/document.json");
        assert_eq!(stage.run().failure, None);
        let shown = fs::File::open(stage.folder.path().join("engine/shown")).unwrap();
        let shown = zip::ZipArchive::new(shown).unwrap();
        let kept = members.map(|name| shown.index_for_name(name).is_some());
        assert_eq!((kept, shown.index_for_name("tfstate").is_some()), ([false, false, false, true], true));
    }
}

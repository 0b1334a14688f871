//! For generated layouts and surroundings, the engine works in a checkout and the runner with the bundle: they plan, apply, and plan
//! again. All results are equal, or the bundle is refused.

use std::fs;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::process::Command;

use fastrand::Rng;
use plangate_base::types::PlanExit;
use plangate_bundle::{
    Bundle, BundleError, Fetcher, LOCK_FILE_NAME, Limits, Locker, Source, capture_modules, this_platform,
};
use plangate_test_provider::Mirror;
use serde_json::{Value, json};

use crate::program::{Program, quick_engine};
use crate::stage::{SEALED, STATE_KEY};

/// Expressions that read the folder `AT`.
const READERS: [&str; 6] = [
    r#"fileset(AT, "*.yaml")"#,
    r#"fileset(".", "${AT}/**/*.{yaml,yml}")"#,
    r#"[for f in fileset(AT, "**/*.yaml") : filemd5("${AT}/${f}")]"#,
    r#"fileexists("${AT}/a.yaml")"#,
    r#"try(file(format("%s/deep/%s.yaml", AT, "b")), "missing")"#,
    r#"templatefile("list.tftpl", { at = AT })"#,
];

fn write(folder: &Path, path: &str, text: &str) {
    fs::create_dir_all(folder.join(path).parent().unwrap()).unwrap();
    fs::write(folder.join(path), text).unwrap();
}

/// Runs a line of the shell with the usual umask.
fn run(folder: &Path, line: &str) -> Vec<u8> {
    let environment = [("PATH", std::env::var("PATH").unwrap()), ("CHECKPOINT_DISABLE", "1".to_owned())];
    let output = Command::new("/bin/sh")
        .args(["-ec", &format!("umask 022; {line}")])
        .current_dir(folder)
        .env_clear()
        .envs(environment)
        .output()
        .unwrap();
    assert!(output.status.success(), "{line}: {}", String::from_utf8_lossy(&output.stderr));
    output.stdout
}

fn commit(folder: &Path) {
    run(
        folder,
        "git init -q; git add -A; git -c user.name=t -c user.email=t@example.org commit -qm next --allow-empty",
    );
}

/// Makes a folder with data in one of several ways, and gives an expression for its path.
fn data(top: &Path, planned: &Path, up: &str, way: usize) -> String {
    let (name, path) = (format!("d{way}"), format!("{up}data/d{way}"));
    write(top, &format!("data/{name}/a.yaml"), &name);
    write(top, &format!("data/{name}/deep/b.yaml"), &path);
    let file = |ending: &str, text: String| write(planned, &format!("{name}{ending}"), &text);
    file(".tf", format!("variable \"{name}\" {{ default = \"none\" }}\nlocals {{ {name} = \"none\" }}\n"));
    match way {
        0 => format!("\"${{path.module}}/{path}\""),
        1 => {
            file(".auto.tfvars", format!("{name} = \"{path}\""));
            format!("var.{name}")
        }
        2 => {
            file(".auto.tfvars.json", json!({ &name: { "paths": [path] } }).to_string());
            format!("var.{name}.paths[0]")
        }
        3 => {
            file("_override.tf.json", json!({ "locals": { &name: path } }).to_string());
            format!("local.{name}")
        }
        4 => {
            symlink(path, planned.join(&name)).unwrap();
            format!("\"{name}\"")
        }
        5 => {
            symlink(format!("data/{name}"), top.join(&name)).unwrap();
            format!("\"{up}{name}\"")
        }
        6 => {
            write(top, "data/module/main.tf", &format!("output \"at\" {{ value = \"${{path.module}}/../{name}\" }}"));
            symlink("data/module", top.join("linked")).unwrap();
            file(".tf", format!("module \"{name}\" {{ source = \"./{up}linked\" }}"));
            format!("module.{name}.at")
        }
        _ => {
            file(".txt", path);
            format!("trimspace(file(\"{name}.txt\"))")
        }
    }
}

/// Makes a repository, and gives the folder to plan and whether a file that it reads is excluded.
fn layout(top: &Path, remote: &Path, seed: u64, is_tofu: bool) -> (&'static str, bool) {
    let mut random = Rng::with_seed(seed);
    let (folder, up) = [("stacks/eu west", "../../"), ("", ""), ("infra", "../")][seed as usize % 3];
    let planned = top.join(folder);
    write(&planned, "list.tftpl", "%{ for f in fileset(at, \"*.yaml\") }${f} %{ endfor }");
    // The last way is a guess, which brings the files of all others too.
    for way in 0..if seed % 4 == 2 { 8 } else { 7 } {
        let value = READERS[random.usize(..READERS.len())].replace("AT", &data(top, &planned, up, way));
        if random.bool() {
            write(
                &planned,
                &format!("r{way}.tf"),
                &format!("resource \"terraform_data\" \"r{way}\" {{ input = {value} }}"),
            );
        } else {
            let file = json!({ "resource": { "terraform_data": { format!("r{way}"): { "input": format!("${{{value}}}") } } } });
            write(&planned, &format!("r{way}.tf.json"), &file.to_string());
        }
    }
    let source = format!("\"git::file://{}\"", remote.display());
    let computed = if is_tofu { "var.remote" } else { &source };
    let calls = format!(
        "variable \"remote\" {{ default = {source} }}\nmodule \"a\" {{ source = {source} }}\nmodule \"b\" {{ source = {computed} }}"
    );
    write(&planned, "remote.tf", &calls);
    write(&planned, "main.tf", "resource \"terraform_data\" \"path\" { input = regex(\"/payments.*\", path.cwd) }");
    let excludes = seed % 4 == 3;
    write(top, ".terraformignore", &if excludes { format!("data/d{}/", random.usize(..7)) } else { String::new() });
    commit(top);
    (folder, excludes)
}

/// What a configuration meets besides its files.
#[derive(Debug)]
struct Surroundings {
    /// That of the proposer's checkout, and the one that the task inherits.
    umask: u32,
    /// The folder in which the plan writes, for the shell.
    written_to: String,
    /// For each round, whether the configuration uses a provider.
    has_provider: [bool; 3],
    /// Whether the repository has a lock file. Its entries are never removed.
    commits_lock_file: bool,
}

impl Surroundings {
    /// The first three seeds have each folder, and both ways in which a provider can go.
    fn draw(seed: u64, temporary: &Path) -> Self {
        let mut random = Rng::with_seed(seed);
        let folders = ["build".to_owned(), temporary.display().to_string(), "$TMPDIR".to_owned()];
        Self {
            umask: [0o077, 0o027, 0o002][random.usize(..3)],
            written_to: folders[(seed + seed / 3) as usize % 3].clone(),
            has_provider: if seed % 5 < 2 { [true, false, false] } else { [false, true, true] },
            commits_lock_file: seed % 2 == 1,
        }
    }

    /// A file with all that needs the provider. The plan writes files and shows their modes, and the apply copies them to `seen`.
    fn configuration(&self, seen: &Path) -> String {
        let at = &self.written_to;
        let list = format!("cd {at}/made; stat -c '%n %a' . * empty/.; cat file");
        let resource = json!({
            "input": "${data.sample_program.write.result}",
            "provisioner": {"local-exec": {"command": format!("({list}) > {}", seen.display())}}
        });
        let write = format!("mkdir -p {at}/made/empty; echo planned > {at}/made/file; stat -c %a main.tf; {list}");
        let file = json!({
            "terraform": {"required_providers": {"sample": {"source": plangate_test_provider::PRIVATE_SOURCE}}},
            "data": {"sample_program": {"write": {"command": write}}},
            "resource": {"terraform_data": {"read": resource}, "sample_thing": {"thing": {"name": "thing"}}}
        });
        file.to_string()
    }
}

/// The bundle that `propose` makes.
fn propose(top: &Path, folder: &str, engine: &Path, mirror: &Mirror) -> Result<Bundle, BundleError> {
    let limits = Limits::default();
    let mut source = Source::of_repository(top, folder, &limits)?.with_top_folder(Some("payments".to_owned()));
    let captured = capture_modules(&source, Fetcher { program: engine, on_terminal: None }, None, &limits)?;
    let platform = this_platform();
    let locker =
        Locker { program: engine, platform: Some(&platform), mirror: mirror.dir().to_str(), adds_platforms: false };
    if let Some(lock_file) = locker.complete(&source, &captured, None, &limits, &|| ())? {
        source = source.with_lock_file(lock_file);
    }
    Bundle::build_with_modules(&source, &captured, None, &limits)
}

/// The changes of a plan, without the values that each apply draws by chance.
fn changes(document: &Value) -> Vec<Value> {
    let mut changes = document["resource_changes"].as_array().unwrap().clone();
    for change in &mut changes {
        for side in ["before", "after"] {
            if let Some(values) = change["change"][side].as_object_mut() {
                values.retain(|name, _| name != "id" && name != "token");
            }
        }
    }
    changes
}

/// The content of a file, which is then removed.
fn take(file: &Path) -> Option<String> {
    let content = fs::read_to_string(file).ok()?;
    fs::remove_file(file).unwrap();
    Some(content)
}

fn compare(seed: u64, engine: &(PathBuf, Value), mirror: &Mirror, remote: &Path) {
    let mut program = Program::new(engine.clone());
    program.memory().delete(SEALED, STATE_KEY);
    program.stage.settings["provider_mirror"] = json!(mirror.dir());
    let drawn = Surroundings::draw(seed, &program.stage.temporary_folder());
    program.umask = drawn.umask;

    let around = tempfile::tempdir().unwrap();
    let around = around.path();
    let (top, seen) = (around.join("payments"), around.join("seen"));
    let (folder, excludes) = layout(&top, remote, seed, engine.1["name"] == "opentofu");
    run(around, "mkdir hand tmp; cp -a payments hand; chmod -R u=rwX,go=rX hand");
    write(around, "engine.tfrc", &mirror.cli_configuration());
    let (proposed, checkout) = (top.join(folder), around.join("hand/payments").join(folder));
    let by_hand = |arguments: &str| {
        let (at, program) = (around.display(), engine.0.display());
        run(&checkout, &format!("TF_CLI_CONFIG_FILE={at}/engine.tfrc TMPDIR={at}/tmp {program} {arguments}"))
    };
    let plan = around.join("plan").display().to_string();

    for (round, has_provider) in (1..).zip(drawn.has_provider) {
        let case = format!("seed {seed}, round {round}, {drawn:?}");
        let content = if has_provider { drawn.configuration(&seen) } else { "{}".to_owned() };
        write(&proposed, "provider.tf.json", &content);
        write(&checkout, "provider.tf.json", &content);
        by_hand("init");
        if has_provider && drawn.commits_lock_file {
            fs::copy(checkout.join(LOCK_FILE_NAME), proposed.join(LOCK_FILE_NAME)).unwrap();
        }
        commit(&top);
        run(&top, &format!("umask {:03o}; chmod -R a-rwx,+rwX .", drawn.umask));
        let bundle = match propose(&top, folder, &engine.0, mirror) {
            Err(error) if excludes && error.reason() == "bundle-file-left-out" => return,
            built => built.unwrap_or_else(|error| panic!("{case}: {error}")),
        };
        program.stage.order_bundle(&bundle);
        let planned = program.plan_run(round);
        let has_changes = planned.exit_code == PlanExit::Changes;
        if has_changes {
            program.apply_well(&planned);
        }
        let seen_by_runner = take(&seen);

        program.stage.empty_temporary_folder();
        by_hand(&format!("plan -out={plan}"));
        let theirs: Value = serde_json::from_slice(&by_hand(&format!("show -json {plan}"))).unwrap();
        assert_eq!(changes(&program.document(&planned)), changes(&theirs), "{case}");
        if has_changes {
            by_hand(&format!("apply {plan}"));
        }
        assert_eq!(seen_by_runner, take(&seen), "{case}");
        assert_eq!(has_changes, round < 3, "{case}");
    }
}

#[test]
fn the_runner_plans_and_applies_what_the_engine_does_in_the_checkout() {
    let (tools, remote) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let engine = quick_engine(tools.path());
    let mirror = Mirror::lay_out(&tools.path().join("mirror")).unwrap().move_to_private_registry().unwrap();
    write(
        remote.path(),
        "main.tf",
        "resource \"terraform_data\" \"a\" { input = [path.module, fileset(path.module, \"*.tf\")] }",
    );
    commit(remote.path());
    for seed in 0..if std::env::var_os("PLANGATE_DEEP").is_some() { 60 } else { 4 } {
        compare(seed, &engine, &mirror, remote.path());
    }
}

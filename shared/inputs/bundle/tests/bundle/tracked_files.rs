//! A configuration that runs programs gets the repository's tracked files, and they never refuse it.

use std::path::Path;

use plangate_bundle::{Bundle, CapturedModules, Limits, Source, examine_plain};

use super::modules::repository;
use super::{folder, write};

const SCRIPT: &str = "data \"external\" \"hosts\" {\n  program = [\"sh\", \"hosts.sh\"]\n}\n";
const LFS_POINTER: &str = "version https://git-lfs.github.com/spec/v1\n\
    oid sha256:4d7a214614ab2935c943f9e0ff69d22eadbb8f32b1258daaa5e2ca24d17e2393\nsize 12345\n";

fn checkout(main: &str) -> tempfile::TempDir {
    let entry = |name| {
        format!(
            "provider \"registry.terraform.io/hashicorp/{name}\" {{\n  version = \"1.0.0\"\n  hashes = [\"h1:abc=\"]\n}}\n"
        )
    };
    let (top, _) = repository(&[
        ("app/.terraform.lock.hcl", &["archive", "external", "helm", "local"].map(entry).concat()),
        ("app/main.tf", main),
        ("app/hosts.sh", "cat ../inventory/hosts.txt"),
        ("inventory/hosts.txt", "web-1"),
        (".terraformignore", "manual/\n"),
        ("manual/index.md", ""),
        ("assets/logo.png", LFS_POINTER),
        ("other/production.tfvars", "password = \"hunter2\""),
        ("other/production.tfbackend", "secret_key = \"hunter2\""),
        ("other/deploy.pem", "hunter2"),
        ("other/.env", "TOKEN=hunter2"),
        ("other/terraform.tfstate", r#"{"version": 4, "serial": 1, "lineage": "hunter2"}"#),
    ]);
    write(top.path(), "notes.txt", "not tracked");
    top
}

fn bundle_within(top: &Path, limits: &Limits) -> Bundle {
    let source = Source::of_repository(top, "app", limits).unwrap();
    Bundle::build_with_modules(&source, &CapturedModules::none(), None, limits).unwrap()
}

fn bundle(top: &Path) -> Bundle {
    bundle_within(top, &Limits::default())
}

fn files_outside(bundle: &Bundle) -> Vec<&str> {
    let paths = bundle.paths().iter().map(String::as_str);
    paths.filter(|path| path.contains('.') && !path.starts_with("app/") && !path.starts_with(".terraform/")).collect()
}

#[test]
fn programs_and_providers_get_tracked_files_without_credentials_and_values() {
    for main in [
        SCRIPT,
        "resource \"terraform_data\" \"a\" {\n  provisioner \"local-exec\" { command = \"make\" }\n}\n",
        "locals { has_extras = provider::local::direxists(\"../inventory\") }",
        "resource \"helm_release\" \"a\" { chart = \"./chart\" }",
        // As in the Lambda module, which hashes the archive that it builds.
        "data \"archive_file\" \"a\" {}\nlocals { hash = fileexists(data.archive_file.a.id) ? filesha256(data.archive_file.a.id) : null }",
    ] {
        assert_eq!(files_outside(&bundle(checkout(main).path())), ["inventory/hosts.txt"], "{main}");
    }
}

#[test]
fn other_configurations_get_only_what_they_name() {
    for main in [
        "resource \"terraform_data\" \"a\" {}",
        "locals { values = provider::terraform::decode_tfvars(\"a = 1\") }",
        "resource \"helm_release\" \"a\" {\n  repository = \"https://charts.example.com\"\n  chart = \"web\"\n}\n",
    ] {
        assert!(!bundle(checkout(main).path()).paths().iter().any(|path| path.contains("inventory")), "{main}");
    }
}

#[test]
fn the_extra_files_change_the_signed_digest_and_not_that_of_the_configuration() {
    let top = checkout(SCRIPT);
    let first = bundle(top.path());
    assert!(first.remarks().iter().any(|remark| remark.contains("no git history")), "{:?}", first.remarks());

    write(top.path(), "inventory/hosts.txt", "web-2");
    let second = bundle(top.path());
    assert_ne!(first.digest(), second.digest());
    assert_eq!(first.configuration_digest(), second.configuration_digest());

    write(top.path(), "app/hosts.sh", "true");
    assert_ne!(bundle(top.path()).configuration_digest(), second.configuration_digest());
}

#[test]
fn a_repository_over_the_limits_is_left_out_with_advice() {
    let top = checkout(SCRIPT);
    write(top.path(), "inventory/hosts.txt", &"web-1\n".repeat(2000));
    let small = bundle_within(top.path(), &Limits { unpacked_bytes: 10_000, ..Limits::default() });

    assert!(small.paths().iter().any(|path| path.ends_with("hosts.sh")));
    assert!(!small.paths().iter().any(|path| path.contains("inventory")));
    assert!(small.remarks().iter().any(|remark| remark.contains("`include`")), "{:?}", small.remarks());
}

#[test]
fn each_program_is_named() {
    let main = "data \"external\" \"a\" {\n  program = [\"./version.sh\"]\n}\n\
        provider \"kubernetes\" {\n  exec { command = \"aws\" }\n}\n\
        resource \"terraform_data\" \"a\" {\n  provisioner \"local-exec\" { command = \"make build && npm ci\" }\n}\n";
    let root = folder(&[("main.tf", main), ("version.sh", "#!/usr/bin/env bash\n# no curl\ngit describe | jq -R .\n")]);

    let found = examine_plain(&Source::alone(root.path()), &Limits::default());
    let programs = found.iter().filter(|obstacle| obstacle.code == "program");
    let names = Vec::from_iter(programs.map(|obstacle| obstacle.message.split('`').nth(1).unwrap()));
    assert_eq!(names, ["aws", "bash", "git", "jq", "make", "npm", "sh"]);
}

//! Which folders a changed file touches: through modules, files that the configuration names, variable files and links.

use std::fs;
use std::os::unix::fs::symlink;
use std::path::Path;

use plangate_bundle::{Limits, Source, UsageReader, configuration_folders};

use super::folder;
use super::modules::call;

/// A repository with three environments and two modules, of which one calls the other.
fn environments() -> tempfile::TempDir {
    let calls = [call("queue", "../../modules/queue"), call("remote", "hashicorp/consul/aws")].concat();
    let queue =
        [call("name", "../name"), "locals {\n  text = file(\"${path.module}/../../texts/queue.txt\")\n}\n".into()];
    folder(&[
        ("environments/production/main.tf", &calls),
        ("environments/production/terraform.tfstate.d/old", ""),
        ("environments/staging/main.tf", &calls),
        ("environments/test/main.tf", "locals {\n  all = fileset(\"${path.module}/../../texts\", \"*\")\n}\n"),
        ("modules/name/main.tf", ""),
        ("modules/queue/main.tf", &queue.concat()),
        ("texts/queue.txt", "text"),
        ("values/production.tfvars", ""),
        ("README.md", ""),
    ])
}

/// The environments that use a file, by the first letters of their names.
fn users(top: &Path, path: &str) -> String {
    let limits = Limits::default();
    let mut reader = UsageReader::new(top, &limits).unwrap();
    let mut users = String::new();
    for name in ["production", "staging", "test"] {
        let mut source = Source::of_repository(top, &format!("environments/{name}"), &limits).unwrap();
        if name == "production" {
            source = source.with_variable_files(vec!["../../values/production.tfvars".to_owned()]);
        }
        users.extend(
            reader.read_with(&source, |_, _| Ok(None)).unwrap().includes(path).then(|| name.chars().next().unwrap()),
        );
    }
    users
}

#[test]
fn a_file_touches_the_folders_that_use_it_and_no_other() {
    let top = environments();
    for (path, expected) in [
        ("environments/production/main.tf", "p"),
        ("environments/production/deep/down.json", "p"),
        ("environments/productions/main.tf", ""),
        ("modules/queue/main.tf", "ps"),
        ("modules/queue/templates/new.txt", "ps"),
        ("modules/name/deleted.tf", "ps"),
        ("modules/other/main.tf", ""),
        ("texts/queue.txt", "pst"),
        ("texts/another.txt", "t"),
        ("values/production.tfvars", "p"),
        ("README.md", ""),
        (".terraformignore", "pst"),
    ] {
        assert_eq!(users(top.path(), path), expected, "{path}");
    }
}

#[test]
fn files_that_no_bundle_has_touch_no_folder() {
    let top = environments();
    super::write(top.path(), ".terraformignore", "*.md\n");
    for path in ["environments/test/README.md", "environments/test/terraform.tfstate", "modules/queue/a.tftest.hcl"] {
        assert_eq!(users(top.path(), path), "", "{path}");
    }
}

#[test]
fn links_lead_to_what_they_use_even_if_it_was_deleted() {
    let top = environments();
    super::write(top.path(), "common/labels.tf", "");
    symlink("../../common/labels.tf", top.path().join("environments/test/labels.tf")).unwrap();
    symlink("../../gone/a.txt", top.path().join("environments/staging/a.txt")).unwrap();
    symlink("..", top.path().join("environments/staging/circle")).unwrap();
    assert_eq!(users(top.path(), "common/labels.tf"), "t");
    assert_eq!(users(top.path(), "gone/a.txt"), "s");
    fs::rename(top.path().join("modules"), top.path().join("parts")).unwrap();
    symlink("parts", top.path().join("modules")).unwrap();
    assert_eq!(users(top.path(), "parts/name/main.tf"), "ps", "the modules are behind a link");
    assert_eq!(users(top.path(), "modules"), "ps", "the link itself");
}

#[test]
fn a_module_is_read_once_for_all_folders() {
    let top = environments();
    let limits = Limits::default();
    let mut reader = UsageReader::new(top.path(), &limits).unwrap();
    let mut read = |name: &str| {
        let source = Source::of_repository(top.path(), &format!("environments/{name}"), &limits).unwrap();
        reader.read_with(&source, |_, _| Ok(None)).unwrap()
    };
    assert!(read("production").includes("modules/name/main.tf"));
    // Read again, it would call nothing.
    super::write(top.path(), "modules/queue/main.tf", "");
    assert!(read("staging").includes("modules/name/main.tf"));
}

#[test]
fn a_configuration_that_cannot_be_read_is_touched_only_by_what_it_uses() {
    let top = environments();
    super::write(top.path(), "modules/name/main.tf", "locals {");
    assert_eq!(users(top.path(), "modules/name/main.tf"), "ps");
    assert_eq!(users(top.path(), "README.md"), "");
}

#[test]
fn every_folder_with_a_configuration_is_found() {
    let top = environments();
    super::write(top.path(), "environments/test/.terraform/modules/a/main.tf", "");
    super::write(top.path(), "open/main.tofu", "");
    super::write(top.path(), "json/main.tf.json", "{}");
    assert_eq!(
        configuration_folders(top.path(), &Limits::default()).unwrap(),
        [
            "environments/production",
            "environments/staging",
            "environments/test",
            "json",
            "modules/name",
            "modules/queue",
            "open"
        ]
    );
}

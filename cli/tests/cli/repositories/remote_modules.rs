//! Workspaces whose remote modules read files of the repository.

use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;

use super::previews::{Preview, branch};
use super::shop;
use crate::gate::write;
use crate::purposes::Repository;

const CALL: &str = "module \"rules\" {\n  source = \"git::https://example.com/rules.git\"\n}\n";
const READS: &str = "locals { rules = file(\"${path.root}/../../settings/rules.json\") }\n";

/// The shop, whose test environment calls a remote module with this file. Its engine's `get` runs `before` first.
fn shop_with(module: &str, before: &str) -> Repository {
    let repository = shop();
    let top = repository.folder.path();
    write(top, "environments/test/rules.tf", CALL);
    write(top, "environments/staging/own.json", "{}");
    write(top, "settings/rules.json", "{}");
    write(top, "settings/other.json", "{}");
    repository.commit("Add rules");

    let manifest =
        r#"{"Modules":[{"Key":"rules","Source":"git::https://example.com/rules.git","Dir":"%s/modules/rules"}]}"#;
    let script = format!(
        r#"#!/bin/sh
[ "$1" = get ] || exit 0
{before}
/bin/mkdir -p "$TF_DATA_DIR/modules/rules"
echo '{module}' > "$TF_DATA_DIR/modules/rules/main.tf"
printf '{manifest}' "$TF_DATA_DIR" > "$TF_DATA_DIR/modules/modules.json"
"#
    );
    write(repository.programs.path(), "tofu", &script);
    std::fs::set_permissions(repository.programs.path().join("tofu"), std::fs::Permissions::from_mode(0o755)).unwrap();
    repository
}

fn edit(path: &'static str) -> impl Fn(&Path) {
    move |top| write(top, path, "[]")
}

#[test]
fn a_changed_file_starts_a_plan_only_if_a_remote_module_reads_it() {
    let lists = "locals { all = fileset(\"${path.root}/../../settings\", \"*.json\") }\n";
    let reads_staging = READS.replace("../settings/rules", "staging/own");
    for (module, path, expected) in [
        (READS, "settings/rules.json", &["shop-test"][..]),
        (READS, "settings/other.json", &[]),
        (READS, "README.md", &[]),
        (lists, "settings/new.json", &["shop-test"]),
        (lists, "settings/new.txt", &[]),
        (&reads_staging, "environments/staging/own.json", &["shop-staging", "shop-test"]),
    ] {
        let repository = shop_with(module, "");
        branch(&repository, edit(path));
        assert_eq!(Preview::of_branch(&repository).planned(), expected, "{path}");
        assert_eq!(Preview::after_merge(&repository).planned(), expected, "{path}");
    }

    let repository = shop_with(lists, "");
    branch(&repository, |top| std::fs::remove_file(top.join("settings/other.json")).unwrap());
    assert_eq!(Preview::of_branch(&repository).planned(), ["shop-test"]);
}

#[test]
fn a_download_that_fails_does_not_prove_that_a_workspace_is_untouched() {
    let repository = shop_with(READS, "exit 1");
    branch(&repository, edit("settings/rules.json"));
    let said = super::plan(&super::planning(None), &repository, &["--target", "main", "--no-wait"], &[]);
    assert!(said.code != 0 && said.err.contains("shop-test"), "{said:?}");
}

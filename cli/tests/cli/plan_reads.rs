//! `repo init` fills `plan_reads`. `tests/e2e/safety/test_other_states.py` shows what the setting allows.

use serde_json::{Value, json};

use crate::gate::write;
use crate::migration::{init, reads, repository, state, text, workspaces};

fn object(name: &str, arguments: &str) -> String {
    format!("resource \"aws_s3_object\" \"{name}\" {{\n{}\n}}\n", arguments.replace("; ", "\n"))
}

fn local_state(objects: impl Iterator<Item = (&'static str, String)>) -> String {
    let instance =
        |(bucket, key): (&str, String)| json!({"index_key": key, "attributes": {"bucket": bucket, "key": key}});
    let instances: Vec<Value> = objects.map(instance).collect();
    let resource = json!({"mode": "managed", "type": "aws_s3_object", "name": "all", "instances": instances});
    json!({"version": 4, "serial": 1, "lineage": "one", "resources": [resource]}).to_string()
}

#[test]
fn the_files_give_objects_tables_and_foreign_states_but_no_state_of_a_workspace() {
    let staging = [
        state("staging"),
        "resource \"aws_s3_bucket\" \"site\" {\n  bucket = \"acme-site\"\n}\nvariable \"unset\" {}\n".to_owned(),
        "data \"aws_dynamodb_table_item\" \"flag\" {\n  table_name = \"flags\"\n  key = \"{}\"\n}\n".to_owned(),
        object(
            "pages",
            "for_each = fileset(path.module, \"www/**\"); bucket = aws_s3_bucket.site.id; key = each.value",
        ),
        object("off", "count = 0; bucket = \"payroll\"; key = \"all\""),
        object("anywhere", "bucket = \"payroll\"; key = var.unset"),
        object("among_states", "for_each = fileset(path.module, \"**\"); bucket = \"old\"; key = each.value"),
        reads("mapped", "config = { bucket = \"old\", key = \"production\" }"),
        reads("foreign", "workspace = \"live\"; config = { bucket = \"theirs\", key = \"dns\" }"),
    ];
    let repository = repository(&[
        ("staging/main.tf", &staging.concat()),
        ("staging/www/index.html", ""),
        ("production/main.tf", &state("production")),
    ]);

    let said = init(&repository, &[]);
    assert_eq!(said.code, 0, "{said:?}");
    let expected =
        ["arn:aws:dynamodb:*:*:table/flags", "arn:aws:s3:::acme-site/www/*", "arn:aws:s3:::theirs/env:/live/dns"];
    let all = workspaces(&repository);
    assert_eq!((&all["staging"]["plan_reads"], &all["production"]["plan_reads"]), (&json!(expected), &Value::Null));
    assert!(expected.iter().all(|entry| said.out.contains(entry)), "{said:?}");
    assert!(said.out.contains("add it to `plan_reads`"), "{said:?}");

    let before = text(&repository, "deploy.json");
    assert_eq!(init(&repository, &[]).code, 0);
    assert_eq!(text(&repository, "deploy.json"), before);
}

#[test]
fn the_state_gives_few_entries_for_hundreds_of_objects_and_those_of_a_person_stay() {
    let configuration = "variable \"bucket\" {}\n".to_owned() + &object("all", "bucket = var.bucket; key = \"any\"");
    let pages = || (0..400).map(|number| ("acme-site", format!("docs/{number}/index.html")));
    let repository = repository(&[("site/main.tf", &configuration), ("site/terraform.tfstate", &local_state(pages()))]);
    assert_eq!(init(&repository, &[]).code, 0);
    assert_eq!(workspaces(&repository)["site"]["plan_reads"], json!(["arn:aws:s3:::acme-site/docs/*"]));

    let folder = repository.folder.path();
    write(folder, "deploy.json", &text(&repository, "deploy.json").replace("acme-site/docs/*", "acme-*"));
    write(folder, "site/terraform.tfstate", &local_state(pages().chain([("logs", "readme".to_owned())])));
    assert_eq!(init(&repository, &[]).code, 0);
    assert_eq!(
        workspaces(&repository)["site"]["plan_reads"],
        json!(["arn:aws:s3:::acme-*", "arn:aws:s3:::logs/readme"])
    );
}

#[test]
fn a_setting_that_would_not_fit_is_named_and_not_written() {
    let objects =
        (0..70).map(|number| object(&format!("o{number}"), &format!("bucket = \"bucket-{number}\"; key = \"k\"")));
    let repository = repository(&[("site/main.tf", &(state("site") + &objects.collect::<String>()))]);
    let said = init(&repository, &[]);
    assert!(said.out.contains("`plan_reads` has 70 entries"), "{said:?}");
    assert_eq!(workspaces(&repository)["site"]["plan_reads"], Value::Null);
}

#[test]
fn the_files_of_a_pull_request_add_no_entry_until_they_are_merged() {
    let repository =
        repository(&[("site/main.tf", &(state("site") + &object("page", "bucket = \"site\"; key = \"a\"")))]);
    let merge = || repository.git(&["update-ref", "refs/remotes/origin/main", "HEAD"]);
    let setting = || (init(&repository, &[]).out, workspaces(&repository)["site"]["plan_reads"].clone());
    repository.commit("Begin");
    merge();
    write(repository.folder.path(), "README.md", "");
    repository.commit("Change no configuration");
    assert_eq!(setting().1, json!(["arn:aws:s3:::site/a"]));

    write(repository.folder.path(), "site/more.tf", &reads("theirs", "config = { bucket = \"theirs\", key = \"k\" }"));
    repository.commit("Read a state");
    let (said, entries) = setting();
    assert!(entries == json!(["arn:aws:s3:::site/a"]) && said.contains("arn:aws:s3:::theirs/k"), "{said}");

    merge();
    assert_eq!(setting().1, json!(["arn:aws:s3:::site/a", "arn:aws:s3:::theirs/k"]));
}

#[test]
fn the_entry_of_a_state_ends_when_that_gets_a_workspace() {
    let staging = state("staging") + &reads("production", "config = { bucket = \"old\", key = \"production\" }");
    let repository = repository(&[("staging/main.tf", &staging), ("production/main.tf", &state("production"))]);
    init(&repository, &["staging"]);
    assert_eq!(workspaces(&repository)["staging"]["plan_reads"], json!(["arn:aws:s3:::old/production"]));
    init(&repository, &["production"]);
    assert_eq!(workspaces(&repository)["staging"]["plan_reads"], Value::Null);
}

#[test]
fn outputs_that_only_a_pull_request_reads_are_named_once() {
    let repository =
        repository(&[("staging/main.tf", &state("staging")), ("production/main.tf", &state("production"))]);
    let notes = || init(&repository, &["--json"]).json()["notes"].to_string();
    repository.commit("Begin");
    repository.git(&["update-ref", "refs/remotes/origin/main", "HEAD"]);
    assert!(!notes().contains("`production`"));

    let block = reads("production", "config = { bucket = \"old\", key = \"production\" }");
    write(repository.folder.path(), "staging/more.tf", &block);
    repository.commit("Read production");
    assert_eq!([notes(), notes()].map(|notes| notes.contains("`production`")), [true, false]);
}

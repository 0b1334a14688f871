//! A folder with changed variable files, as `plangate reassemble` proposes it.

use std::collections::BTreeMap;
use std::fs;

use plangate_bundle::{Bundle, CapturedModules, Limits, Source, VariableFile};
use serde_json::json;

use super::folder;

fn digest(source: &Source) -> String {
    let limits = Limits::default();
    Bundle::build_with_modules(source, &CapturedModules::none(), None, &limits).unwrap().digest().to_string()
}

#[test]
fn a_changed_file_gives_the_bundle_that_it_gives_on_disk() {
    let main = "variable \"public\" {}\nvariable \"size\" {}\nvariable \"key\" {\n  sensitive = true\n}\n";
    let top =
        folder(&[("a/main.tf", main), ("a/terraform.tfvars", "public = true\n"), ("common.tfvars", "size = 1\n")]);
    let limits = Limits::default();
    let source = Source::of_repository(top.path(), "a", &limits).unwrap();
    assert_eq!(source.variables(&limits).unwrap().into_iter().collect::<Vec<_>>(), ["public", "size"]);
    for (name, variable, content) in [
        ("terraform.tfvars", "public", "public = false\n"),
        ("terraform.tfvars", "size", "public = true\nsize = false\n"),
        ("new.auto.tfvars", "size", "size = false\n"),
    ] {
        let mut file = source.variable_file(name, &limits).unwrap();
        file.set(variable, &json!(false), &limits).unwrap();
        let changed = source.clone().with_changed_files(BTreeMap::from([(file.path.clone(), file.content.clone())]));
        let disk = top.path().join(&file.path);
        let before = fs::read(&disk).ok();
        fs::write(&disk, content).unwrap();
        assert_eq!(digest(&changed), digest(&source), "{name}");
        match before {
            Some(before) => fs::write(&disk, before).unwrap(),
            None => fs::remove_file(&disk).unwrap(),
        }
        assert_ne!(digest(&changed), digest(&source), "{name}");
    }
}

#[test]
fn variable_files_come_in_the_order_in_which_the_engine_reads_them() {
    let names = ["b.auto.tfvars", "a.auto.tfvars.json", "terraform.tfvars", "terraform.tfvars.json", "other.tfvars"];
    let top = folder(&names.map(|name| (name, "{}")));
    let found = Source::alone(top.path()).found_variable_files(&Limits::default()).unwrap();
    let found: Vec<String> = found.into_iter().map(|VariableFile { path, .. }| path).collect();
    assert_eq!(found, ["terraform.tfvars", "terraform.tfvars.json", "a.auto.tfvars.json", "b.auto.tfvars"]);
}

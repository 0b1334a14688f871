//! Pointers of Git LFS and files locked by git-crypt.

use plangate_bundle::{Limits, Source, Value, examine_plain};

use super::{build, folder};

const POINTER: &str = "version https://git-lfs.github.com/spec/v1\noid sha256:4d7a\nsize 12345\n";
const LOCKED: &str = "\0GITCRYPT\0\u{1}\u{2}noise";
const KINDS: [(&str, &str); 2] = [(POINTER, "`git lfs pull`, or set `lfs: true`"), (LOCKED, "`git-crypt unlock`")];

fn resource(argument: &str) -> String {
    format!("variable \"name\" {{ default = \"app\" }}\nresource \"terraform_data\" \"a\" {{\n  {argument}\n}}\n")
}

#[test]
fn a_placeholder_is_refused_if_the_configuration_can_read_it() {
    for (argument, is_read) in [
        (r#"input = filebase64sha256("${path.module}/build/app.zip")"#, true),
        (r#"input = try(file("build/${var.name}.zip"), "")"#, true),
        (r#"input = fileset("build", "*")"#, true),
        (r#"filename = "build/app.zip""#, true),
        (r#"filename = "${path.module}/build/${var.name}.zip""#, true),
        (r#"source_path = "build""#, true),
        ("source_dir = path.module\n  excludes = [\"a\"]", true),
        (r#"command = "unzip ./build/app.zip -d out""#, true),
        ("input = 1", false),
        (r#"input = { stage = "build", file = "other.zip" }"#, false),
        (r#"input = file("${path.module}/build/notes.txt")"#, false),
        ("output_path = \"build/app.zip\"\n  filename = \"build/app.zip\"", false),
    ] {
        for (content, remedy) in KINDS {
            let top = folder(&[("main.tf", &resource(argument)), ("build/app.zip", content), ("build/notes.txt", "a")]);
            let refusal = build(&top).err();
            assert_eq!(refusal.is_some(), is_read, "{argument}: {refusal:?}");
            let Some(refusal) = refusal else { continue };
            assert_eq!(refusal.reason(), "bundle-not-checked-out");
            assert!(refusal.to_string().starts_with("`build/app.zip`") && refusal.to_string().contains(remedy));
        }
    }
    let quoted = format!("A pointer looks like this:\n{POINTER}");
    build(&folder(&[("main.tf", &resource("input = file(\"a.md\")")), ("a.md", &quoted)])).unwrap();
}

#[test]
fn configuration_and_value_files_are_refused_as_placeholders_and_need_no_edit() {
    for name in ["b.tf", "b.tf.json", "terraform.tfvars", "b.auto.tfvars.json", "named.tfvars", "for-script.bin"] {
        for (content, remedy) in KINDS {
            let top = folder(&[("main.tf", ""), ("named.tfvars", ""), ("for-script.bin", ""), (name, content)]);
            let source = Source::alone(top.path()).with_variable_files(vec!["named.tfvars".to_owned()]);
            let found = examine_plain(&source.including(["for-script.bin".to_owned()]), &Limits::default());
            assert_eq!(found.len(), 1, "{name}: {found:?}");
            assert_eq!(
                (found[0].code, found[0].blocks, found[0].needs_edit()),
                ("bundle-not-checked-out", true, false)
            );
            assert!(found[0].message.contains(remedy), "{name}: {found:?}");
        }
    }
}

#[test]
fn a_locked_variable_file_of_a_proposal_is_not_taken_for_utf_16() {
    let file = Value::File { name: "a.tfvars".to_owned(), content: b"\0GITCRYPT\0even".to_vec() };
    let top = folder(&[("main.tf", "")]);
    let found = examine_plain(&Source::alone(top.path()).with_values(vec![file]), &Limits::default());
    assert!(found[0].message.starts_with("`a.tfvars` is locked by git-crypt"), "{found:?}");
}

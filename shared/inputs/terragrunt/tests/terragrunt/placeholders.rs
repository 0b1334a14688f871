//! Units that read Git LFS pointers, or files locked by git-crypt.

use std::path::Path;

use plangate_bundle::{Limits, Source};
use plangate_terragrunt::{TerragruntCli, TerragruntUnit, examine};

use super::create_directory;

const POINTER: &str = "version https://git-lfs.github.com/spec/v1\noid sha256:4d7a\nsize 12345\n";
const LOCKED: &str = "\0GITCRYPT\0\u{1}\u{2}noise";
const KINDS: [(&str, &str); 2] = [(POINTER, "`git lfs pull`, or set `lfs: true`"), (LOCKED, "`git-crypt unlock`")];

fn resource(argument: &str) -> String {
    format!("variable \"name\" {{ default = \"app\" }}\nresource \"terraform_data\" \"a\" {{\n  {argument}\n}}\n")
}

#[test]
fn a_unit_is_refused_for_what_terragrunt_or_its_module_reads() {
    let arguments = "extra_arguments \"a\" {\n commands = [\"plan\"]\n arguments = [\"-var-file=a.tfvars\"]\n}";
    for (path, in_terraform, rest, is_read_by_terragrunt) in [
        ("values.yaml", "", "inputs = yamldecode(file(\"../values.yaml\"))", true),
        ("unit/a.tfvars", arguments, "", true),
        ("unit/terraform.tfvars", "", "", true),
        ("unit/app.zip", "", "inputs = { name = \"${get_terragrunt_dir()}/app.zip\" }", true),
        ("unit/app.zip", "", "inputs = { name = \"app.zip\" }", false),
        ("module/logo.png", "", "", false),
    ] {
        for (content, remedy) in KINDS {
            let root = create_directory(&[
                (
                    "unit/terragrunt.hcl",
                    &format!("terraform {{\n source = \"../module\"\n{in_terraform}\n}}\n{rest}\n"),
                ),
                ("module/main.tf", &resource("input = try(filemd5(\"logo.png\"), var.name)")),
                ("unit/unread.png", content),
            ]);
            let limits = Limits::default();
            let source = Source::of_repository(root.path(), "unit", &limits).unwrap();
            assert!(examine(&source, &limits).iter().all(|obstacle| !obstacle.blocks), "{path}");
            super::write(root.path(), path, content);
            let found = examine(&source, &limits);
            assert!(found[0].message.contains(path) && found[0].message.contains(remedy), "{path}: {found:?}");
            if is_read_by_terragrunt {
                let unit = TerragruntUnit::read(&source, &limits).unwrap().unwrap();
                let binary = Path::new("never-started");
                let terragrunt = TerragruntCli { binary, fake_engine: binary, engine: None, is_interactive: false };
                let error = unit.render(terragrunt, &|_| Err(String::new()), false, &limits).unwrap_err();
                assert_eq!(error.reason(), "bundle-not-checked-out", "{path}");
            }
        }
    }
}

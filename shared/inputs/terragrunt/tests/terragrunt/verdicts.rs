//! Whether `repo check` asks for a setting or for an edit.

use std::path::Path;
use std::process::Command;

use plangate_bundle::{Limits, Source};
use plangate_terragrunt::examine;

use super::{create_directory, write};

/// The codes of the obstacles. `!` marks one that blocks, and `*` one that needs an edit.
fn verdict(root: &Path, directory: &str) -> String {
    let source = Source::of_repository(root, directory, &Limits::default()).unwrap();
    let mut codes = Vec::new();
    for obstacle in examine(&source, &Limits::default()) {
        let blocks = if obstacle.blocks { "!" } else { "" };
        codes.push(format!("{}{blocks}{}", obstacle.code, if obstacle.needs_edit() { "*" } else { "" }));
    }
    codes.join(" ")
}

#[test]
fn a_directory_and_a_unit_with_the_same_module_get_the_same_verdict() {
    let archive = |path: &str| format!("data \"archive_file\" \"a\" {{\n output_path = \"{path}\"\n}}");
    let lambda = |more: &str| {
        format!("module \"a\" {{\n source = \"terraform-aws-modules/lambda/aws\"\n source_path = \"a\"\n {more}\n}}")
    };
    let command = |text: &str| {
        format!("resource \"terraform_data\" \"a\" {{\n provisioner \"local-exec\" {{\n command = \"{text}\"\n}}\n}}")
    };
    for (text, expected) in [
        ("variable \"a\" {}\nresource \"random_pet\" \"a\" {}".to_owned(), "no-lock-file values"),
        ("data \"aws_eks_cluster_auth\" \"a\" {}".to_owned(), "eks-token* aws-region no-lock-file"),
        ("resource \"local_file\" \"a\" {}".to_owned(), "local-file* no-lock-file"),
        ("resource \"local_file\" \"a\" {}\nlocals { b = local_file.a.filename }".to_owned(), "no-lock-file"),
        (
            "provider \"aws\" { alias = data.aws_caller_identity.a.arn }".to_owned(),
            "assume-role aws-region no-lock-file",
        ),
        (archive("/tmp/${terraform.env}/a.zip"), "no-lock-file"),
        (archive("/var/tmp/a.zip"), "output-path!* no-lock-file"),
        (archive("/tmpfs/a.zip"), "output-path!* no-lock-file"),
        (archive("/tmp/../opt/a.zip"), "output-path!* no-lock-file"),
        (lambda("build_in_docker = false"), "program aws-region"),
        (lambda("build_in_docker = true"), "docker* aws-region"),
        (command("cd app && docker build -t ${path.module} ."), "docker* program files program"),
        (command("docker login"), "program files program"),
        ("resource \"docker_image\" \"a\" {}".to_owned(), "docker* provider-credentials no-lock-file"),
        ("module \"a\" { source = \"../vendor/a\" }".to_owned(), "module-not-captured!"),
        ("module \"a\" { source = \"../gone\" }".to_owned(), "module-not-captured!*"),
        (
            "module \"a\" { source = \"../vendor/a\" }\nterraform { required_version = \"< 1.9\" }".to_owned(),
            "module-not-captured! old-engine!*",
        ),
    ] {
        let unit = "terraform { source = \"..//plain\" }";
        let root =
            create_directory(&[(".gitignore", "vendor/\n"), ("plain/main.tf", &text), ("unit/terragrunt.hcl", unit)]);
        assert!(Command::new("git").args(["init", "-q"]).current_dir(root.path()).status().unwrap().success());
        assert_eq!([verdict(root.path(), "plain"), verdict(root.path(), "unit")], [expected; 2], "{text}");
    }
}

#[test]
fn what_a_unit_adds_to_its_module_counts() {
    let generate = |text: &str| {
        format!("inputs = {{ a = 1 }}\ngenerate \"g\" {{\n path = \"g.tf\"\n contents = <<E\n{text}\nE\n}}")
    };
    let extra =
        |text: &str| format!("terraform {{\n extra_arguments \"e\" {{\n commands = [\"plan\"]\n {text}\n }}\n}}");
    let hook = |command: &str| {
        format!("inputs = {{ a = 1 }}\nterraform {{\n before_hook \"h\" {{ commands = [\"{command}\"] }}\n}}")
    };
    for (unit, expected) in [
        (String::new(), "values"),
        ("inputs = { a = 1 }".to_owned(), ""),
        (extra("required_var_files = [\"${get_terragrunt_dir()}/a.tfvars\"]"), ""),
        (extra("arguments = [\"-var\", \"a=1\"]"), ""),
        (extra("env_vars = { TF_VAR_a = 1 }"), ""),
        (extra("arguments = [\"-var=b=1\"]"), "values"),
        (generate("variable \"b\" {}"), "values"),
        (
            generate("provider \"aws\" {\n assume_role {}\n access_key = \"a\"\n}"),
            "assume-role aws-credentials* aws-region",
        ),
        (generate("# ${get_env(\"STAGE_OF_A_TEST\", \"a\")}"), "terragrunt!"),
        (generate("# ${get_terraform_command()}"), "terragrunt!*"),
        (hook("plan"), "terragrunt!"),
        (hook("apply"), "terragrunt!*"),
    ] {
        let root =
            create_directory(&[("main.tf", "variable \"a\" {}"), ("a.tfvars", "a = 1"), (".terraform.lock.hcl", "")]);
        write(root.path(), "terragrunt.hcl", &unit);
        assert_eq!(verdict(root.path(), ""), expected, "{unit}");
    }
}

#[test]
fn an_output_of_a_dependency_needs_no_secret() {
    for (value, expected) in [("dependency.d.outputs.a", ""), ("[dependency.d.outputs.a]", "values"), ("1", "values")] {
        let unit = format!("dependency \"d\" {{ config_path = \"../d\" }}\ninputs = {{ a = {value} }}");
        let root = create_directory(&[
            ("unit/main.tf", "variable \"a\" { sensitive = true }"),
            ("unit/terragrunt.hcl", &unit),
        ]);
        assert_eq!(verdict(root.path(), "unit"), expected, "{value}");
    }
}

#[test]
fn a_unit_passes_only_if_its_bundle_would_have_what_its_module_needs() {
    let call = "module \"a\" { source = \"../label\" }";
    let read = "locals { a = file(\"${path.module}/../label/main.tf\") }";
    let overrides = "terraform {\n backend \"local\" {}\n}";
    for (source, file, text, expected) in [
        ("..//app", "app/main.tf", call, ""),
        ("..//app", "app/main.tf", read, ""),
        ("../app", "app/main.tf", call, "terragrunt!*"),
        ("../app", "app/main.tf", read, "terragrunt!*"),
        ("../app", "app/override.tf", overrides, "backend-in-override!*"),
        ("../app", "app/main.tf", "module \"a\" { source = \"/srv/label\" }", "module-path-escapes!*"),
        ("", "unit/main.tf", call, ""),
    ] {
        let unit = if source.is_empty() { String::new() } else { format!("terraform {{ source = \"{source}\" }}") };
        let root = create_directory(&[("label/main.tf", ""), (file, text), ("unit/terragrunt.hcl", &unit)]);
        assert_eq!(verdict(root.path(), "unit"), expected, "{source}: {text}");
    }
}

//! Static evaluation of units. tests/e2e/terragrunt/test_terragrunt.py has the rendering.

use std::path::Path;
use std::process::Command;

use plangate_bundle::{Limits, Source, UsageReader};
use plangate_terragrunt::{TerragruntUnit, examine, read_usage};
use serde_json::json;

use super::{create_directory, write};

const ROOT: &str = r#"
locals {
  stage = read_terragrunt_config(find_in_parent_folders("stage.hcl")).locals.name
}
remote_state {
  backend = "s3"
  config = {
    bucket = "states-${get_aws_account_id()}"
    key    = "${path_relative_to_include()}/terraform.tfstate"
    region = yamldecode(file("settings.yaml")).regions[local.stage]
    token  = get_env("PATH")
  }
}
"#;

const INCLUDE: &str = "include \"root\" {\n  path   = find_in_parent_folders()\n  expose = true\n}\n";

fn repository() -> tempfile::TempDir {
    let app = r#"
terraform { source = "${get_parent_terragrunt_dir()}/../modules//app" }
dependency "network" { config_path = "../network" }
dependency "old" {
  config_path = "../old"
  enabled     = include.root.locals.stage != "test"
}
dependencies { paths = ["../../shared/terragrunt.hcl"] }
inputs = { policy = "${get_repo_root()}/policies/app.json" }
"#;
    create_directory(&[
        ("live/terragrunt.hcl", ROOT),
        ("live/settings.yaml", "regions: {test: eu-west-1}\n"),
        ("live/test/stage.hcl", "\u{feff}locals {\r\n  name = \"test\"\r\n}\r\n"),
        ("live/test/app/terragrunt.hcl", &format!("{INCLUDE}{app}")),
        ("live/test/network/terragrunt.hcl", &format!("{INCLUDE}terraform {{ source = \"tfr:///a/b/c?version=1\" }}")),
        ("modules/app/main.tf", "module \"label\" { source = \"../label\" }"),
        ("modules/label/main.tf", ""),
    ])
}

#[test]
fn a_unit_tells_its_dependencies_and_its_state() {
    let checkout = repository();
    let limits = Limits::default();
    let app = TerragruntUnit::read(&Source::of_repository(checkout.path(), "live/test/app", &limits).unwrap(), &limits)
        .unwrap()
        .unwrap();
    assert_eq!(Vec::from_iter(app.dependencies()), ["live/shared", "live/test/network"]);
    let state = app.remote_state().unwrap();
    assert_eq!(json!(state.config), json!({"key": "test/app/terraform.tfstate", "region": "eu-west-1"}));
    assert_eq!((state.kind.as_str(), json!(state.unknown)), ("s3", json!(["bucket", "token"])));
}

#[test]
fn a_change_touches_the_units_that_read_the_file() {
    let checkout = repository();
    let limits = Limits::default();
    let mut reader = UsageReader::new(checkout.path(), &limits).unwrap();
    let mut usage =
        |unit| read_usage(&mut reader, &Source::of_repository(checkout.path(), unit, &limits).unwrap()).unwrap();
    let app = usage("live/test/app");
    let network = usage("live/test/network");
    for (path, expected) in [
        ("live/terragrunt.hcl", (true, true)),
        ("live/settings.yaml", (true, true)),
        ("live/test/stage.hcl", (true, true)),
        // It would take the place of the included file.
        ("live/test/terragrunt.hcl", (true, true)),
        ("modules/app/terraform.tfvars", (true, false)),
        ("modules/label/main.tf", (true, false)),
        ("policies/app.json", (true, false)),
        ("live/test/network/terragrunt.hcl", (false, true)),
        ("modules/other/main.tf", (false, false)),
        ("policies/other.json", (false, false)),
    ] {
        assert_eq!((app.includes(path), network.includes(path)), expected, "{path}");
    }
}

/// Returns the diagnostics of `repo check` for `root/unit`, with these Terragrunt settings.
fn diagnostics(root: &Path, settings: &serde_json::Value) -> String {
    let settings = serde_json::from_value(json!({ "terragrunt": settings })).unwrap();
    let source = Source::of_repository(root, "unit", &Limits::default()).unwrap().with_settings(&settings);
    let obstacles = examine(&source, &Limits::default()).into_iter();
    obstacles
        .map(|obstacle| format!("{} {}\n", if obstacle.blocks { "error" } else { "note" }, obstacle.message))
        .collect()
}

#[test]
fn a_value_from_outside_is_followed_into_the_input_that_gets_it() {
    let checkout = create_directory(&[
        (".gitignore", "local.*\n"),
        ("root.hcl", "locals {\n  s = get_env(\"PATH\")\n  p = 1\n}\ninputs = { tags = { a = local.s }, b = 1 }"),
        ("unit/main.tf", &["a", "b", "tags"].map(|name| format!("variable \"{name}\" {{ default = 1 }}\n")).concat()),
        ("unit/local.tfvars", "a = \"hidden\"\n"),
        ("unit/text.tpl", "${x} ${file(\"local.tfvars\")}"),
        ("unit/other.tpl", "${x}"),
    ]);
    assert!(Command::new("git").args(["init", "-q"]).current_dir(checkout.path()).status().unwrap().success());
    let environment = json!({"public_env": ["PATH"]});
    let command = json!({"public_commands": ["git show"]});
    let file = json!({"public_files": ["./unit/local.tfvars"]});
    let input = json!({"public_inputs": ["a"]});
    let root = "locals { root = read_terragrunt_config(\"../root.hcl\") }\n";
    let include =
        |strategy| format!("include \"r\" {{\n path = \"../root.hcl\"\n merge_strategy = \"{strategy}\"\n}}\n");
    for (before, inputs, expected, declared) in [
        ("", r#"{ a = upper(get_env("PATH", "x")), b = 1 }"#, "a", &environment),
        ("locals { l = { s = get_env(\"PATH\"), p = 1 } }\n", "{ a = local.l.s, b = local.l.p }", "a", &environment),
        ("", r#"{ a = get_env("PATH") == "x" ? 1 : 2, b = 1 }"#, "a", &environment),
        ("", r#"{ a = true ? 1 : get_env("PATH"), b = 1 }"#, "a", &environment),
        ("", r#"{ a = [for k, v in { (get_env("PATH")) = 1 } : k] }"#, "a", &environment),
        ("", r#"{ for k, v in { a = get_env("PATH"), b = 1 } : k => v }"#, "a", &environment),
        ("", r#"{ a = try({}.x, lookup({}, "y", get_env("PATH"))) }"#, "a", &environment),
        ("", r#"{ a = templatefile("other.tpl", { x = get_env("PATH") }) }"#, "a", &environment),
        ("feature \"f\" { default = get_env(\"PATH\") }\n", "{ a = feature.f.value }", "a", &environment),
        (root, "{ a = local.root.locals.s, b = local.root.locals.p }", "a", &environment),
        (root, "local.root.inputs", "tags", &environment),
        (&include("no_merge"), "{ a = include.r.locals.s, b = include.r.inputs.b }", "a", &environment),
        (&include("deep"), "{ tags = { c = 1 } }", "tags", &environment),
        (&include("shallow"), "{ tags = {}, a = include.r.inputs.tags }", "a", &environment),
        ("", r#"{ a = run_cmd("--terragrunt-quiet", "git", "show", "x") }"#, "a", &command),
        ("", r#"merge({ a = 1 }, jsondecode(run_cmd("git", "show")), { b = 1, tags = 1 })"#, "a", &command),
        ("", r#"{ a = yamldecode(sops_decrypt_file("local.tfvars")).a }"#, "a", &file),
        ("", r#"jsondecode(read_tfvars_file("local.tfvars"))"#, "a", &file),
        ("", r#"{ a = templatefile("text.tpl", { x = 1 }), b = file("other.tpl") }"#, "a", &file),
        ("", r#"{ a = [for f in fileset(".", "*") : file("./${f}")] }"#, "a", &file),
        ("", r#"{ a = file(timestamp()) }"#, "a", &input),
        ("", r#"{ a = read_from_a_vault("x") }"#, "a", &input),
    ] {
        write(checkout.path(), "unit/terragrunt.hcl", &format!("{before}inputs = {inputs}\n"));
        let note = diagnostics(checkout.path(), &json!({"public_commands": ["git status"], "public_env": ["HOME"]}));
        let list = declared.as_object().unwrap().keys().next().unwrap();
        assert!(
            note.starts_with(&format!("note the workspace must set `{expected}` under `secrets`, because")),
            "{inputs}: {note}"
        );
        assert!(note.contains(list) && note.lines().count() == 1 && !note.contains("hidden"), "{inputs}: {note}");
        assert_eq!(diagnostics(checkout.path(), declared), "", "{inputs}");
    }
}

#[test]
fn what_would_not_work_as_with_terragrunt_is_refused_by_name() {
    let checkout = create_directory(&[("unit/main.tf", "")]);
    let hook = |kind, rest| format!("terraform {{\n {kind}_hook \"h\" {{\n execute = [\"true\"]\n {rest}\n }}\n}}");
    let extra = |rest| format!("terraform {{\n extra_arguments \"e\" {{\n {rest}\n }}\n}}");
    let generate = |path, text| format!("generate \"g\" {{\n path = \"{path}\"\n contents = <<E\n{text}\nE\n}}");
    for (unit, expected) in [
        (hook("before", "commands = [\"plan\", \"apply\"]"), "error the hook `h` would not run for `apply`"),
        (hook("after", "commands = [\"plan\"]"), "error the hook `h` would not run for `plan`"),
        (hook("before", "commands = [\"plan\"]"), "add `h` to `terragrunt.public_hooks`"),
        (hook("before", "commands = [\"apply\"]\n if = false"), ""),
        (hook("after", "commands = [\"import\"]"), ""),
        (
            generate("a.tf", "locals { a = \"${get_env(\"PATH\")}\" }"),
            "error the file that `g` generates depends on the environment variable `PATH`",
        ),
        (generate("a.tf", "terraform {\n backend \"s3\" { key = \"${run_cmd(\"x\")}\" }\n}"), ""),
        (generate("a.tf", "# ${get_terraform_command()}"), "`get_terraform_command()` in unit/terragrunt.hcl:4"),
        (generate("../a.tf", ""), "error the `generate` block `g` needs a `path`"),
        (
            extra("commands = [\"apply\"]\n arguments = [\"-var=a=1\"]"),
            "error the `extra_arguments` block `e` is only for `apply`",
        ),
        (extra("commands = [\"apply\"]\n arguments = [\"-lock-timeout=5m\"]"), ""),
        (
            extra("commands = [\"plan\"]\n env_vars = { AWS_REGION = \"x\" }"),
            "error the runner does not get `AWS_REGION`",
        ),
        (
            "terraform { source = \"../..//x\" }".to_owned(),
            "error the Terragrunt unit's `source` points outside the repository",
        ),
        (
            "dependency \"d\" { config_path = run_cmd(\"x\") }".to_owned(),
            "error plangate cannot determine `config_path`",
        ),
        (
            "include { path = \"../none.hcl\" }".to_owned(),
            "error unit/terragrunt.hcl:1: the file that `include` points to was not found",
        ),
        (
            "locals { a = read_terragrunt_config(\".\") }".to_owned(),
            "error the Terragrunt file nests expressions and files more than 100 levels",
        ),
    ] {
        write(checkout.path(), "unit/terragrunt.hcl", &unit);
        let diagnostics = diagnostics(checkout.path(), &json!(null));
        assert!(
            diagnostics.contains(expected) && diagnostics.is_empty() == expected.is_empty(),
            "{unit}: {diagnostics}"
        );
    }
}

#[test]
fn an_autoinclude_is_read_like_the_unit_and_wins_over_it() {
    let checkout =
        create_directory(&[("unit/main.tf", "variable \"a\" {}"), ("unit/terragrunt.hcl", "inputs = { a = 1 }")]);
    let hook = "terraform {\n before_hook \"h\" {\n execute = [\"true\"]\n commands = [\"apply\"]\n }\n}";
    for (text, expected) in [
        ("inputs = { a = get_env(\"PATH\") }", "the workspace must set `a` under `secrets`"),
        (hook, "error the hook `h` would not run for `apply`"),
        ("include { path = \"terragrunt.hcl\" }", "error `unit/terragrunt.autoinclude.hcl` has an `include`"),
    ] {
        write(checkout.path(), "unit/terragrunt.autoinclude.hcl", text);
        assert!(diagnostics(checkout.path(), &json!(null)).contains(expected), "{text}");
    }
    write(checkout.path(), "unit/terragrunt.hcl", "inputs = { a = get_env(\"PATH\") }");
    write(checkout.path(), "unit/terragrunt.autoinclude.hcl", "inputs = { a = 1 }");
    assert_eq!(diagnostics(checkout.path(), &json!(null)), "");

    write(checkout.path(), "unit/terragrunt.hcl", "include { path = \"../root.hcl\" }");
    write(checkout.path(), "root.hcl", "");
    write(checkout.path(), "terragrunt.autoinclude.hcl", "");
    assert!(
        diagnostics(checkout.path(), &json!(null)).contains("a `terragrunt.autoinclude.hcl` next to the included file")
    );
}

#[test]
fn each_identity_function_that_reaches_the_plan_is_named() {
    let checkout = create_directory(&[("unit/main.tf", "variable \"a\" {}")]);
    let generate = |call| format!("generate \"g\" {{\n path = \"g.tf\"\n contents = \"# ${{{call}}}\"\n}}");
    for (unit, expected) in [
        (
            "inputs = { a = \"x-${get_aws_account_id()}\" }".to_owned(),
            "note `get_aws_account_id()` returns the workspace's AWS account",
        ),
        (generate("get_aws_account_id()"), "note `get_aws_account_id()` returns"),
        (
            "inputs = { a = get_aws_caller_identity_arn() }".to_owned(),
            "`get_aws_caller_identity_arn()`, which would give the proposer's",
        ),
        (generate("get_aws_account_alias()"), "error the file that `g` generates depends on `get_aws_account_alias()`"),
        (
            "terraform { source = \"s3::x/${get_aws_account_alias()}\" }".to_owned(),
            "error the `source` depends on `get_aws_account_alias()`",
        ),
    ] {
        write(checkout.path(), "unit/terragrunt.hcl", &unit);
        let diagnostics = diagnostics(checkout.path(), &json!({"public_inputs": ["a"]}));
        assert!(diagnostics.contains(expected), "{unit}: {diagnostics}");
    }
}

#[test]
fn a_generated_value_has_the_origins_that_it_has_in_its_stacks() {
    let inner = "unit \"app\" {\n source = \"${get_repo_root()}/units/app\"\n path = \"app\"\n values = values\n}";
    let outer = "locals { home = get_env(\"PATH\") }\nstack \"eu\" {\n source = \"../stacks/region\"\n path = \"eu\"\n \
                 values = { size = 2, token = local.home, account = get_aws_account_id() }\n}";
    let values = "size = 2\ntoken = \"hidden\"\naccount = \"999988887777\"\n";
    let unit = "terraform { source = \"${get_repo_root()}/modules/app\" }\n\
                inputs = { size = values.size, token = values.token, account = values.account }";
    let generated = "live/.terragrunt-stack/eu/.terragrunt-stack/app";
    let checkout = create_directory(&[
        (".gitignore", ".terragrunt-stack\n"),
        ("live/terragrunt.stack.hcl", outer),
        ("stacks/region/terragrunt.stack.hcl", inner),
        ("units/app/terragrunt.hcl", unit),
        ("modules/app/main.tf", "variable \"size\" {}\nvariable \"token\" {}\nvariable \"account\" {}"),
        ("live/.terragrunt-stack/eu/terragrunt.stack.hcl", inner),
        ("live/.terragrunt-stack/eu/terragrunt.values.hcl", values),
        (&format!("{generated}/terragrunt.hcl"), unit),
        (&format!("{generated}/terragrunt.values.hcl"), values),
    ]);
    assert!(Command::new("git").args(["init", "-q"]).current_dir(checkout.path()).status().unwrap().success());
    let limits = Limits::default();
    let source = Source::of_repository(checkout.path(), generated, &limits).unwrap();
    let notes = String::from_iter(examine(&source, &limits).into_iter().map(|obstacle| obstacle.message + "\n"));
    assert!(
        notes.contains(
            "`token` under `secrets`, because the Terragrunt input depends on the environment variable `PATH`"
        ),
        "{notes}"
    );
    assert!(
        notes.contains("`account` under `secrets`, because the Terragrunt input depends on `get_aws_account_id()`"),
        "{notes}"
    );
    assert!(!notes.contains("`size`"), "{notes}");

    let usage = read_usage(&mut UsageReader::new(checkout.path(), &limits).unwrap(), &source).unwrap();
    for path in
        ["live/terragrunt.stack.hcl", "stacks/region/terragrunt.stack.hcl", "units/app/new.tf", "modules/app/main.tf"]
    {
        assert!(usage.includes(path), "{path}");
    }
    assert!(!usage.includes("units/other/terragrunt.hcl"));

    assert_eq!(Vec::from_iter(&usage.stack_sources), ["stacks/region", "units/app"]);

    // A stale generated file can hold a secret.
    for values in ["{ size = 2 }", "{ size = 2, token = \"other\" }"] {
        let stack = format!("stack \"eu\" {{\n source = \"../stacks/region\"\n path = \"eu\"\n values = {values}\n}}");
        write(checkout.path(), "live/terragrunt.stack.hcl", &stack);
        let notes = String::from_iter(examine(&source, &limits).into_iter().map(|obstacle| obstacle.message + "\n"));
        assert!(
            notes.contains("token` under `secrets`, because the Terragrunt input depends on `live/.terragrunt-stack/eu/terragrunt.values.hcl`"),
            "{notes}"
        );
        assert!(!notes.contains("`size`"), "{notes}");
    }

    // Without its block, the unit is only an ignored directory.
    write(checkout.path(), "live/terragrunt.stack.hcl", "");
    assert!(examine(&source, &limits).iter().any(|obstacle| obstacle.message.contains("`size`")));
    let mut reader = UsageReader::new(checkout.path(), &limits).unwrap();
    let usage = read_usage(&mut reader, &source).unwrap();
    assert!(reader.untracked_inputs(&usage).contains(&source.in_folder("terragrunt.hcl")));
}

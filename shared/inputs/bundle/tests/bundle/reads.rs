//! A file that the configuration can read is in the bundle and touches the folder, or the bundle is refused.

use std::fs;
use std::os::unix::fs::symlink;
use std::path::Path;
use std::process::Command;

use plangate_bundle::{Bundle, CapturedModules, Dialect, Limits, Source, UsageReader, Value, examine_plain};

use super::modules::{call, capture_with, engine, repository};
use super::{folder, unpack, write};

fn source(top: &Path) -> Source {
    Source::of_repository(top, "stacks/a", &Limits::default()).unwrap()
}

fn bundled(source: &Source) -> Result<Bundle, String> {
    Bundle::build_with_modules(source, &CapturedModules::none(), None, &Limits::default())
        .map_err(|error| error.to_string())
}

fn has(bundle: &Bundle, path: &str) -> bool {
    bundle.paths().iter().any(|own| own == path)
}

fn reading(top: &Path, expression: &str) -> Result<Bundle, String> {
    write(top, "stacks/a/main.tf", &format!("resource \"terraform_data\" \"a\" {{\n input = {expression}\n}}\n"));
    bundled(&source(top))
}

fn touches(top: &Path, path: &str) -> bool {
    UsageReader::new(top, &Limits::default()).unwrap().read_with(&source(top), |_, _| Ok(None)).unwrap().includes(path)
}

const DECLARATIONS: &str = r#"
variable "given" { default = "." }
variable "unknown" {}
variable "typed" {
  type    = map(object({ path = optional(string, "../../teams") }))
  default = { a = {} }
}
locals { top = "${path.module}/../.." }
module "m" { source = "../../m" }
"#;

fn teams() -> tempfile::TempDir {
    repository(&[
        ("teams/a.yaml", ""),
        ("other/b.yaml", ""),
        ("other/prod.tfvars", ""),
        ("other/deploy.pem", ""),
        ("m/main.tf", "output \"teams\" { value = \"${path.module}/../teams\" }"),
        ("stacks/a/declarations.tf", DECLARATIONS),
        ("stacks/a/terraform.tfvars", "given = \"../../teams\""),
        ("stacks/a/settings.yaml", "folder: ../../teams"),
        ("stacks/a/fixed.tftpl", "${length(fileset(\"../../teams\", \"*\"))}"),
        ("stacks/a/list.tftpl", "%{ for f in fileset(at, \"*\") }${f}%{ endfor }"),
    ])
    .0
}

#[test]
fn a_path_that_can_be_worked_out_brings_its_files_and_no_others() {
    let top = teams();
    for expression in [
        r#"fileset(path.module, "../../teams/*.yaml")"#,
        r#"fileset(var.given, "**/*.{yml,yaml}")"#,
        r#"fileset(format("%s/../../teams", path.module), "[a-c].yam?")"#,
        r#"fileset("${local.top}/teams", "*")"#,
        r#"fileset(local.top, "t*/*")"#,
        r#"fileset(module.m.teams, "*")"#,
        r#"[for one in var.typed : fileset(one.path, "*")]"#,
        r#"fileexists("${dirname(dirname(abspath(path.root)))}/teams/a.yaml")"#,
        r#"try(file(join("/", ["..", "..", "teams", "a.yaml"])), "")"#,
        r#"file("../../teams/${var.unknown}.yaml")"#,
        r#"templatefile("list.tftpl", { at = var.given })"#,
        r#"templatestring(file("fixed.tftpl"), {})"#,
        r#"templatestring("$${fileexists(\"../../teams/a.yaml\")}", {})"#,
        "1\n}\nlocals {\n count = 0\n all = fileset(var.given, \"*\")",
        r#"{ chart = "${local.top}/teams" }"#,
    ] {
        let bundle = reading(top.path(), expression).unwrap();
        assert!(has(&bundle, "teams/a.yaml") && !has(&bundle, "other/b.yaml"), "{expression}: {:?}", bundle.paths());
        assert!(touches(top.path(), "teams/a.yaml") && !touches(top.path(), "other/b.yaml"), "{expression}");
    }
}

#[test]
fn a_guess_takes_what_git_tracks_but_no_values_or_credentials() {
    let top = teams();
    for folder in ["var.unknown", r#""${path.module}/${yamldecode(file("settings.yaml")).folder}""#] {
        let bundle = reading(top.path(), &format!("fileset({folder}, \"*.yaml\")")).unwrap();
        assert!(has(&bundle, "teams/a.yaml") && !has(&bundle, "other/prod.tfvars"), "{folder}");
        assert!(touches(top.path(), "teams/new.yaml") && !touches(top.path(), "README.md"));
    }
    write(top.path(), "teams/new.yaml", "");
    for (ending, path) in [("yaml", "teams/new.yaml"), ("tfvars", "other/prod.tfvars"), ("pem", "other/deploy.pem")] {
        let error = reading(top.path(), &format!("fileset(var.unknown, \"*.{ending}\")")).unwrap_err();
        assert!(
            error.contains("`stacks/a/main.tf` line 2") && error.contains(&format!("`include: [{path}]`")),
            "{error}"
        );
        assert!(has(&bundled(&source(top.path()).including([path.to_owned()])).unwrap(), path));
    }
}

#[test]
fn what_no_bundle_may_have_is_refused_if_it_is_read() {
    let (top, outside) = (teams(), folder(&[("a.yaml", "")]));
    write(top.path(), ".terraformignore", "teams/\n");
    write(top.path(), "old/state.json", r#"{"serial": 1, "lineage": "a"}"#);
    symlink("teams", top.path().join("linked")).unwrap();
    let sibling = format!("../../../{}", outside.path().file_name().unwrap().display());
    for folder in
        ["../../teams", "../../linked", "../../old", "${var.unknown}/teams", &sibling, outside.path().to_str().unwrap()]
    {
        let error = reading(top.path(), &format!("fileset(\"{folder}\", \"*\")")).unwrap_err();
        assert!(error.starts_with("`stacks/a/main.tf` line 2 can read"), "{error}");
    }
    write(top.path(), "stacks/a/a.tf.json", "{\"locals\": {\n\n\"a\": \"${fileset(var.given, \\\"*\\\")}\"}}");
    assert!(reading(top.path(), "1").unwrap_err().starts_with("`stacks/a/a.tf.json` line 3"));
}

#[test]
fn the_runner_refuses_a_bundle_that_was_built_without_the_values_of_the_workspace() {
    let top = teams();
    let unaware = reading(top.path(), "fileset(var.given, \"*.yaml\")").unwrap();
    for path in ["../../other", "../../empty"] {
        let fixed = std::collections::BTreeMap::from([("given".to_owned(), path.into())]);
        let check = |bundle: &Bundle| unpack(bundle, &folder(&[])).check_reads(Dialect::Terraform, &[], &fixed, &[]);
        assert_eq!(check(&unaware).unwrap_err().reason(), "bundle-file-left-out");
        check(&bundled(&source(top.path()).with_workspace_values(fixed.clone())).unwrap()).unwrap();
    }
}

#[test]
fn the_runner_refuses_a_path_that_a_secret_replaces_unless_the_proposer_knew() {
    let top = teams();
    write(
        top.path(),
        "stacks/a/s.tf",
        "variable \"near\" { default = \".\" }\nvariable \"hidden\" {\n default = \".\"\n sensitive = true\n}",
    );
    let check = |variable: &str, secret| {
        let bundle = reading(top.path(), &format!("fileset(var.{variable}, \"*.yaml\")")).unwrap();
        unpack(&bundle, &folder(&[])).check_reads(Dialect::Terraform, &[], &Default::default(), &[secret])
    };
    for variable in ["given", "near"] {
        assert!(check(variable, variable).unwrap_err().to_string().contains("`sensitive`"));
        check(variable, "hidden").unwrap();
    }
    check("hidden", "hidden").unwrap();
}

#[test]
fn a_value_file_touches_only_the_folder_that_reads_it() {
    let top = teams();
    reading(top.path(), "file(\"env/read.tfvars\")").unwrap();
    let touched = ["env/dev.tfvars", "env/read.tfvars", "a.auto.tfvars"]
        .map(|name| touches(top.path(), &format!("stacks/a/{name}")));
    assert_eq!(touched, [false, true, true]);
}

#[test]
fn a_submodule_that_is_not_checked_out_is_named() {
    let top = teams();
    let entry = format!("160000,{},vendor/lib", "1".repeat(40));
    assert!(
        Command::new("git")
            .args(["update-index", "--add", "--cacheinfo", &entry])
            .current_dir(&top)
            .status()
            .unwrap()
            .success()
    );
    fs::create_dir_all(top.path().join("vendor/lib")).unwrap();
    reading(top.path(), "1").unwrap();
    let mut errors = Vec::from(
        ["lib/*", "**", "lib/a/b"]
            .map(|pattern| reading(top.path(), &format!("fileset(\"../../vendor\", \"{pattern}\")"))),
    );
    write(top.path(), "stacks/a/main.tf", &call("lib", "../../vendor/lib"));
    errors.push(bundled(&source(top.path())));
    for error in errors {
        assert!(error.unwrap_err().contains("`vendor/lib` is not checked out"));
    }
}

#[test]
fn ignored_files_are_named_and_credentials_stay_out_unless_something_names_them() {
    let names = [".env", "deploy.pem", "kubeconfig", "app.zip", ".venv/pyvenv.cfg"];
    let (top, _) = repository(&[(".gitignore", ".env\n*.pem\nkubeconfig\n*.zip\n.venv/\n")]);
    names.iter().for_each(|name| write(top.path(), &format!("stacks/a/{name}"), ""));
    symlink("/bin/sh", top.path().join("stacks/a/.venv/python")).unwrap();
    let bundle = reading(top.path(), "1").unwrap();
    assert_eq!(bundle.paths(), [".venv/pyvenv.cfg", "app.zip", "main.tf"]);
    let remarks = bundle.remarks().concat();
    assert!(
        remarks.contains("`stacks/a/.venv`, `stacks/a/app.zip`") && remarks.contains("`stacks/a/.env`"),
        "{remarks}"
    );
    reading(top.path(), "file(\"deploy.pem\")").unwrap();
    let bundle = bundled(&source(top.path()).including(["stacks/a/kubeconfig".to_owned()])).unwrap();
    assert_eq!(names.map(|name| has(&bundle, name)), [false, true, true, true, true]);
    assert!(reading(top.path(), "fileset(\".\", \"*\")").unwrap_err().contains("include: [stacks/a/.env]"));
}

#[test]
fn an_ignore_file_counts_in_every_encoding_or_is_refused() {
    let top = folder(&[("stacks/a/private.txt", "")]);
    let with = |bytes: Vec<u8>| {
        fs::write(top.path().join(".terraformignore"), bytes).map(|()| reading(top.path(), "1")).unwrap()
    };
    let units = || "\u{feff}private.txt\r\n".encode_utf16();
    for bytes in [
        units().flat_map(u16::to_le_bytes).collect(),
        units().flat_map(u16::to_be_bytes).collect(),
        b"# \xf6\rprivate.txt\r".to_vec(),
    ] {
        assert_eq!(with(bytes).unwrap().paths(), ["main.tf"]);
        assert!(!touches(top.path(), "stacks/a/private.txt"));
    }
    assert!(with(b"gr\xf6\xdfe.txt".to_vec()).unwrap_err().contains("UTF-8"));
}

#[test]
fn a_folder_has_its_path_unless_the_workspace_keeps_those_of_0_2() {
    let top = folder(&[]);
    let place = |source: Source| {
        let at = folder(&[]);
        unpack(&bundled(&source).unwrap(), &at).planned().strip_prefix(&at).unwrap().display().to_string()
    };
    assert!(reading(top.path(), "basename(path.cwd)").unwrap().depends_on_paths());
    let name = || Some("payments".to_owned());
    assert_eq!(place(source(top.path())), "source");
    assert_eq!(place(source(top.path()).with_top_folder(name())), "source/payments/stacks/a");
    assert_eq!(place(Source::alone(&top.path().join("stacks/a")).with_top_folder(name())), "source/payments");
    write(top.path(), "teams/a", "");
    assert!(reading(top.path(), r#"[path.cwd, fileset(".", "../../teams/*")]"#).unwrap_err().contains("`top_folder`"));
    reading(top.path(), r#"[path.cwd, false ? file("../../teams/a") : ""]"#).unwrap();
    assert_eq!(place(source(top.path())), "source/stacks/a");
    write(
        top.path(),
        "stacks/a/main.tf",
        "data \"terraform_zip\" \"a\" { output_path = \"${path.module}/../build/a.zip\" }",
    );
    assert_eq!(place(source(top.path())), "source/stacks/a");
    assert!(bundled(&source(top.path())).unwrap().remarks().is_empty());
}

#[test]
fn a_package_counts_once_and_a_call_that_uses_its_folder_gets_a_copy() {
    let (calls, files) = if std::env::var_os("PLANGATE_DEEP").is_some() { (200, 800) } else { (3, 20) };
    let limits = Limits { files: files + 15, ..Limits::default() };
    let names = Vec::from_iter((0..files).map(|number| format!("examples/{number}.md")));
    for main in ["", "output \"at\" { value = path.module }"] {
        let (_upstream, remote) =
            repository(&Vec::from_iter(names.iter().map(|name| (name.as_str(), "")).chain([("main.tf", main)])));
        let top =
            folder(&[("main.tf", &(0..calls).map(|number| call(&format!("m{number}"), &remote)).collect::<String>())]);
        let source = Source::alone(top.path());
        let captured = capture_with(&engine().0, &source, &limits).unwrap();
        let (at, data) = (folder(&[]), folder(&[]));
        let unpacked = unpack(&Bundle::build_with_modules(&source, &captured, None, &limits).unwrap(), &at);
        let manifest = unpacked.make_ready(engine().1, data.path()).unwrap().module_manifest().to_vec();
        assert_eq!(String::from_utf8(manifest).unwrap().contains("modules/m2"), !main.is_empty());
        assert_eq!(unpacked.root().join(".terraform/modules/m2/examples/1.md").exists(), !main.is_empty());
        let error =
            Bundle::build_with_modules(&source, &captured, None, &Limits { files, ..limits.clone() }).unwrap_err();
        assert!(error.to_string().contains("in `.terraform/modules/m0`"), "{error}");
    }
}

#[test]
fn a_module_source_can_be_made_of_known_variables_and_a_misspelt_one_is_an_error() {
    let top = teams();
    write(top.path(), "stacks/a/main.tf", &call("n", "../../${var.unknown}"));
    let with = |name: &str| {
        bundled(
            &source(top.path()).with_values(vec![Value::Variable { name: name.to_owned(), value: "teams".to_owned() }]),
        )
    };
    assert!(has(&with("unknown").unwrap(), "teams/a.yaml"));
    assert!(with("given").unwrap_err().contains("variables with known values"));
    assert!(with("unknwon").unwrap_err().contains("did you mean `unknown`?"));
}

#[test]
fn a_folder_that_is_no_root_module_is_told_why() {
    for (names, cause) in [
        (&["main.tofu"][..], "only `.tofu` files"),
        (&["README.md"], "no configuration"),
        (&["terragrunt.hcl"], "Terragrunt unit"),
        (&["terragrunt.hcl", "main.tf"], "Terragrunt unit"),
    ] {
        let top = folder(&Vec::from_iter(names.iter().map(|name| (*name, ""))));
        let built = Bundle::build_with_modules(
            &Source::alone(top.path()),
            &CapturedModules::none(),
            Some(Dialect::Terraform),
            &Limits::default(),
        );
        assert!(built.unwrap_err().to_string().contains(cause), "{names:?}");
    }
}

#[test]
fn each_obstacle_is_named() {
    for (text, expected) in [
        (
            "provider \"aws\" {\n profile = \"a\"\n assume_role { role_arn = \"a\" }\n}",
            "aws-profile assume-role aws-region no-lock-file",
        ),
        ("data \"terraform_remote_state\" \"a\" {}", "remote-state"),
        ("data \"tfe_outputs\" \"a\" {}", "tfe-outputs provider-credentials no-lock-file"),
        ("data \"aws_eks_cluster_auth\" \"a\" {}", "eks-token aws-region no-lock-file"),
        ("resource \"terraform_data\" \"a\" {\n provisioner \"local-exec\" {}\n}", "program files"),
        ("locals { a = [terraform.workspace, path.cwd] }", "engine-workspace own-path"),
        ("terraform {\n encryption {\n plan {}\n}\n}", "plan-encrypted"),
        (
            "module \"a\" {\n source = \"terraform-aws-modules/lambda/aws\"\n source_path = \"a\"\n}",
            "program aws-region",
        ),
        ("variable \"a\" {}", "values"),
        ("variable \"a\" { default = null }", ""),
        ("terraform { required_version = \"~> 1.8.0\" }", "old-engine"),
        ("terraform { required_version = \"~> 1.9.0\" }", ""),
        ("terraform { required_version = \"~> 1.9, >= 0.13, < 2\" }", ""),
    ] {
        let found = examine_plain(&Source::alone(folder(&[("main.tf", text)]).path()), &Limits::default());
        assert_eq!(Vec::from_iter(found.iter().map(|obstacle| obstacle.code)).join(" "), expected);
    }
}

#[test]
fn profiles_and_roles_are_named_and_need_an_edit_only_where_they_cannot_be_mapped() {
    let variables =
        "variable \"team\" { default = \"shop\" }\nvariable \"hidden\" {\n default = \"sesame\"\n sensitive = true\n}";
    for (arguments, said, needs_edit) in [
        ("profile = \"${var.team}-prod\"", "`shop-prod`: map this AWS profile", false),
        ("assume_role {\n role_arn = \"role/${var.team}\"\n}", "`role/shop`: map this IAM role", false),
        ("assume_role {\n role_arn = \"role/${var.hidden}\"\n}", "map this IAM role", false),
        ("assume_role {\n role_arn = data.a.b.arn\n}", "map this IAM role", false),
        ("assume_role = { role_arn = \"role/a\" }", "`role/a`: map this IAM role", false),
        ("dynamic \"assume_role\" {}", "map this IAM role", false),
        ("profile = null\nassume_role {\n role_arn = null\n}", "there is no lock file", false),
        ("shared_config_files = [\"a\"]", "`shared_config_files` hides the AWS profiles", true),
        ("access_key = var.hidden", "the provider has static access keys", true),
        ("assume_role_with_web_identity {}", "the workspace's `aws_roles` cannot map a role", true),
    ] {
        let text = format!("{variables}\nprovider \"aws\" {{\n region = \"r\"\n{arguments}\n}}");
        let found = examine_plain(&Source::alone(folder(&[("main.tf", &text)]).path()), &Limits::default());
        assert!(found[0].message.starts_with(said) && !found[0].blocks, "{found:?}");
        assert_eq!(found.iter().any(|obstacle| obstacle.needs_edit()), needs_edit, "{arguments}");
    }
}

#[test]
fn a_file_that_may_be_absent_gets_no_note() {
    let bundle = reading(folder(&[]).path(), r#"fileexists("a.json") ? file("a.json") : """#).unwrap();
    assert!(bundle.remarks().is_empty());
}

#[test]
fn a_key_is_recognized_under_any_name() {
    for (name, text) in [
        ("deployer", "-----BEGIN OPENSSH PRIVATE KEY-----\n"),
        ("project.json", r#"{"type": "service_account", "private_key": ""}"#),
        ("admin.conf", "apiVersion: v1\nclusters:\nusers:\n"),
        ("keys.txt", "# created\nAGE-SECRET-KEY-1"),
        ("a.pem.bak", ""),
        ("mine.tfvars", ""),
    ] {
        let (top, _) = repository(&[("stacks/.gitignore", name), (&format!("other/{name}"), text)]);
        write(top.path(), &format!("stacks/a/{name}"), text);
        assert_eq!(reading(top.path(), "1").unwrap().paths(), ["main.tf"]);
        assert!(!reading(top.path(), "file(var.unknown)").unwrap().paths().concat().contains(name));
    }
    let top = teams();
    write(top.path(), "stacks/a/.env", "");
    assert!(reading(top.path(), "1").unwrap().remarks().concat().contains("`.gitignore`): `stacks/a/.env`"));
}

#[test]
fn an_excluded_file_that_the_engine_loads_is_named_and_refused_if_git_tracks_it() {
    let top = teams();
    write(top.path(), "stacks/a/override.tf", "");
    for (rule, path, is_refused) in [
        ("decl*", "stacks/a/declarations.tf", true),
        ("*.tfvars", "stacks/a/terraform.tfvars", true),
        ("override.tf", "stacks/a/override.tf", false),
    ] {
        write(top.path(), ".terraformignore", rule);
        let bundle = reading(top.path(), "1").unwrap();
        assert!(bundle.remarks().concat().contains(&format!("the plan is made without `{path}`")));
        assert_eq!(bundle.refusal_by_new_workspaces().is_some(), is_refused);
        assert_eq!(examine_plain(&source(top.path()), &Limits::default())[0].blocks, is_refused);
    }
}

#[test]
fn the_ignore_file_is_bundled_only_if_it_is_read() {
    let top = folder(&[("stacks/a/.terraformignore", "*.log")]);
    assert_eq!(reading(top.path(), "1").unwrap().paths(), ["main.tf"]);
    assert_eq!(reading(top.path(), "fileset(\".\", \"*\")").unwrap().paths(), [".terraformignore", "main.tf"]);
}

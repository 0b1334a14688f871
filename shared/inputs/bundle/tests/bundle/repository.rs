//! Repositories as teams have them: environments beside modules, links, ignore files.

use std::fs;
use std::os::unix::fs::symlink;
use std::path::Path;

use plangate_bundle::{Bundle, BundleError, CapturedModules, Limits, Source, Value};

use super::modules::{call, capture_with, engine, repository, run_engine};
use super::{build, folder, paths, unpack, write};

/// Builds the bundle of a folder of the repository `top`, as the command line does in that repository.
fn propose(top: &Path, planned: &str) -> Result<Bundle, BundleError> {
    let limits = Limits::default();
    let source = Source::find(&top.join(planned), top, &limits)?;
    let captured = capture_with(&engine().0, &source, &limits)?;
    Bundle::build_with_modules(&source, &captured, None, &limits)
}

/// The paths in a bundle.
fn content(bundle: &Bundle) -> Vec<String> {
    let at = folder(&[]);
    let unpacked = unpack(bundle, &at);
    paths(unpacked.root())
}

#[test]
fn an_environment_brings_the_modules_beside_it_and_the_engine_plans_it() {
    let (_upstream, remote) = repository(&[
        ("part/main.tf", "resource \"terraform_data\" \"remote\" {}\n"),
        ("another/large.txt", "not used"),
    ]);
    let environment = [call("orders", "../../modules/queue"), call("remote", &format!("{remote}//part"))].concat();
    let queue = [
        call("name", "../name"),
        "resource \"terraform_data\" \"queue\" {\n  input = file(\"${path.module}/../texts/queue.txt\")\n}\n"
            .to_owned(),
    ]
    .concat();
    let top = folder(&[
        ("environments/production/main.tf", &environment),
        ("environments/staging/main.tf", "this is not read"),
        ("modules/queue/main.tf", &queue),
        ("modules/name/main.tf", "resource \"terraform_data\" \"name\" {}\n"),
        ("modules/texts/queue.txt", "text"),
        ("modules/unused/main.tf", ""),
    ]);
    let bundle = propose(top.path(), "environments/production").unwrap();
    assert_eq!(
        content(&bundle),
        [
            ".terraform/modules/modules.json",
            ".terraform/modules/remote/part/main.tf",
            ".terraform/planned",
            "environments/production/main.tf",
            "modules/name/main.tf",
            "modules/queue/main.tf",
            "modules/texts/queue.txt",
        ]
    );
    assert_eq!(bundle.remarks(), &[] as &[String]);

    let (at, data) = (folder(&[]), folder(&[]));
    let unpacked = unpack(&bundle, &at);
    assert!(unpacked.planned().ends_with("source/environments/production"));
    let checked = unpacked.check_configuration(engine().1).unwrap();
    write(data.path(), "modules/modules.json", std::str::from_utf8(checked.module_manifest()).unwrap());
    let init = run_engine(&unpacked.planned(), data.path(), &["init", "-get=false", "-input=false", "-no-color"]);
    assert!(init.status.success(), "{}", String::from_utf8_lossy(&init.stderr));
    let plan = run_engine(&unpacked.planned(), data.path(), &["plan", "-input=false", "-no-color"]);
    let text = String::from_utf8_lossy(&plan.stdout);
    for address in [
        "module.orders.terraform_data.queue",
        "module.orders.module.name.terraform_data.name",
        "module.remote.terraform_data.remote",
    ] {
        assert!(text.contains(&format!("{address} will be created")), "{address}: {text}");
    }
}

#[test]
fn a_large_repository_of_modules_brings_only_the_module_that_is_used() {
    let large = "x".repeat(5000);
    let (_upstream, remote) = repository(&[("part/main.tf", ""), ("another/large.txt", &large)]);
    let top = folder(&[("main.tf", &call("m", &format!("{remote}//part")))]);
    let limits = Limits { unpacked_bytes: 2000, ..Limits::default() };
    let source = Source::alone(top.path());
    let captured = capture_with(&engine().0, &source, &limits).unwrap();
    assert!(Bundle::build_with_modules(&source, &captured, None, &limits).is_ok());
}

#[test]
fn a_folder_that_needs_nothing_outside_has_the_same_digest_in_every_repository() {
    let files = [("main.tf", "module \"a\" {\n  source = \"./a\"\n}\n"), ("a/main.tf", ""), ("x.txt", "x")];
    let alone = build(&folder(&files)).unwrap().digest();
    let inside = files.map(|(path, text)| (format!("deep/down/{path}"), text));
    let inside: Vec<(&str, &str)> = inside.iter().map(|(path, text)| (path.as_str(), *text)).collect();
    let top = folder(&inside);
    write(top.path(), "other/main.tf", "");
    assert_eq!(propose(top.path(), "deep/down").unwrap().digest(), alone);
}

#[test]
fn the_top_of_a_repository_is_its_marked_folder() {
    let top = folder(&[("plangate.yaml", ""), ("a/b/main.tf", &call("m", "../../m")), ("m/main.tf", "")]);
    let elsewhere = folder(&[]);
    let limits = Limits::default();
    let build = |source: &Source| Bundle::build_with_modules(source, &CapturedModules::none(), None, &limits);
    let source = Source::find(&top.path().join("a/b"), elsewhere.path(), &limits).unwrap();
    assert!(build(&source).is_ok());
    fs::remove_file(top.path().join("plangate.yaml")).unwrap();
    let source = Source::find(&top.path().join("a/b"), elsewhere.path(), &limits).unwrap();
    assert_eq!(build(&source).unwrap_err().reason(), "module-path-escapes");
}

#[test]
fn links_bring_what_they_lead_to() {
    let top = folder(&[
        ("common/labels.tf", "locals {\n  team = 1\n}\n"),
        ("common/parts/a.txt", "a"),
        ("beside/main.tf", ""),
        ("through/main.tf", ""),
        ("through/parts/v2/labels.tf", ""),
        ("dead/main.tf", ""),
        ("dead/site/readme.txt", ""),
    ]);
    let link = |target: &str, path: &str| symlink(target, top.path().join(path)).unwrap();
    link("../common/labels.tf", "beside/labels.tf");
    link("../common/parts", "beside/parts");
    link("v2", "through/parts/current");
    link("parts/current/labels.tf", "through/labels.tf");
    link("../build/pages", "dead/site/pages");

    let beside = propose(top.path(), "beside").unwrap();
    assert_eq!(content(&beside), ["labels.tf", "main.tf", "parts/a.txt"]);
    let at = folder(&[]);
    assert_eq!(fs::read_to_string(unpack(&beside, &at).root().join("labels.tf")).unwrap(), "locals {\n  team = 1\n}\n");
    let through = propose(top.path(), "through").unwrap();
    assert_eq!(content(&through), ["labels.tf", "main.tf", "parts/current", "parts/v2/labels.tf"]);

    let dead = propose(top.path(), "dead").unwrap();
    assert_eq!(content(&dead), ["main.tf", "site/readme.txt"]);
    assert_eq!(
        dead.remarks(),
        ["the symbolic link `dead/site/pages` is not uploaded, because its target `../build/pages` does not exist"]
    );
    link("gone.tf", "dead/more.tf");
    let error = propose(top.path(), "dead").unwrap_err();
    assert!(error.reason() == "bundle-link-unresolved" && error.to_string().contains("gone.tf"), "{error}");
}

#[test]
fn links_bring_no_state_nothing_outside_of_the_repository_and_no_endless_folders() {
    let outside = folder(&[("secret", "x")]);
    let top = folder(&[("a/main.tf", ""), ("b/terraform.tfstate", "{}"), ("b/x.txt", "")]);
    symlink("../b/terraform.tfstate", top.path().join("a/innocent.json")).unwrap();
    symlink("..", top.path().join("a/up")).unwrap();
    let bundle = propose(top.path(), "a").unwrap();
    assert_eq!((content(&bundle), bundle.remarks().len()), (vec!["main.tf".to_owned()], 2));
    symlink(outside.path().join("secret"), top.path().join("a/secret")).unwrap();
    assert_eq!(propose(top.path(), "a").unwrap_err().reason(), "bundle-link-escapes");
    write(top.path(), "c/main.tf", "locals {\n  x = file(\"../outside/secret\")\n}\n");
    symlink(outside.path(), top.path().join("outside")).unwrap();
    assert_eq!(propose(top.path(), "c").unwrap_err().reason(), "bundle-link-escapes");
}

#[test]
fn the_ignore_file_leaves_files_out() {
    let top = folder(&[
        (".terraformignore", "*.bak\n"),
        ("a/.terraformignore", "exports/\r\n!exports/kept.txt\r\n"),
        ("a/main.tf", ""),
        ("a/x.bak", ""),
        ("a/exports/list.txt", ""),
        ("a/exports/kept.txt", ""),
    ]);
    assert_eq!(content(&propose(top.path(), "a").unwrap()), ["exports/kept.txt", "main.tf"]);
    fs::File::create(top.path().join("a/orders.dump")).unwrap().set_len(120 << 20).unwrap();
    let error = propose(top.path(), "a").unwrap_err();
    assert_eq!(error.reason(), "bundle-too-large");
    assert!(error.to_string().contains("`a/orders.dump` with 120 MB"), "{error}");
}

#[test]
fn a_misspelled_source_of_a_local_module_is_named() {
    let top = folder(&[
        ("modules/tags/main.tf", ""),
        ("web/main.tf", "module \"tags\" {\n  source = \"../modules/tagz\"\n}\n"),
    ]);
    let error = propose(top.path(), "web").unwrap_err();
    assert_eq!(error.to_string(), "module `tags` in `web`: the directory `modules/tagz` does not exist");
    assert_eq!(error.reason(), "module-not-captured");
}

#[test]
fn a_file_that_the_configuration_reads_and_the_bundle_lacks_is_reported() {
    let main = "locals {\n  regions = file(\"${path.module}/../../shared/regions.json\")\n  url = \"../login\"\n}\n";
    let top = folder(&[("teams/web/main.tf", main), ("shared/regions.json", "[]")]);
    assert_eq!(content(&propose(top.path(), "teams/web").unwrap()).len(), 3);
    fs::remove_file(top.path().join("shared/regions.json")).unwrap();
    let bundle = propose(top.path(), "teams/web").unwrap();
    assert_eq!(
        bundle.remarks(),
        ["`teams/web/main.tf` line 2 reads `shared/regions.json`, which is not in the uploaded configuration"]
    );
}

const VARIABLES: &str = r#"
variable "size" {}
variable "zones" {
  type = list(string)
}
variable "password" {
  sensitive = true
  default   = ""
}
output "size" {
  value = "${var.size} in ${join("+", var.zones)}"
}
"#;

#[test]
fn values_of_a_proposal_are_in_its_bundle_and_the_last_one_wins() {
    let top = folder(&[
        ("main.tf", VARIABLES),
        ("terraform.tfvars", "size = 1\nzones = []\n"),
        ("z.auto.tfvars", "size = 2\n"),
    ]);
    let build = |values: &[Value]| {
        let source = Source::alone(top.path()).with_values(values.to_vec());
        Bundle::build_with_modules(&source, &CapturedModules::none(), None, &Limits::default())
    };
    let variable = |name: &str, value: &str| Value::Variable { name: name.to_owned(), value: value.to_owned() };
    let file = |name: &str, text: &str| Value::File { name: name.to_owned(), content: text.as_bytes().to_vec() };
    let bundle = build(&[
        variable("size", "3"),
        file("test.tfvars", "\u{feff}size = 4\r\n"),
        file("more.tfvars.json", r#"{"size": 5}"#),
        variable("zones", r#"["a", "b"]"#),
    ]);
    let (at, data) = (folder(&[]), folder(&[]));
    let planned = unpack(&bundle.unwrap(), &at).planned();
    assert!(run_engine(&planned, data.path(), &["init", "-input=false"]).status.success());
    let plan = run_engine(&planned, data.path(), &["plan", "-input=false", "-no-color"]);
    let text = String::from_utf8_lossy(&plan.stdout).into_owned() + &String::from_utf8_lossy(&plan.stderr);
    assert!(text.contains("5 in a+b"), "{text}");

    assert_eq!(build(&[variable("password", "x")]).unwrap_err().reason(), "value-is-secret");
    assert_eq!(build(&[file("a.tfvars", "password = 1\n")]).unwrap_err().reason(), "value-is-secret");
    assert_eq!(build(&[file("a.tfvars", "size =\n")]).unwrap_err().reason(), "configuration-unparseable");
    assert_eq!(build(&[variable("zones", "[a")]).unwrap_err().reason(), "configuration-unparseable");
}

#[test]
fn variable_files_of_the_workspace_are_in_the_bundle() {
    let top = folder(&[
        (".git/HEAD", ""),
        ("environments/test/main.tf", VARIABLES),
        ("environments/test/values/test.tfvars", "size = 1\n"),
        ("shared/all.tfvars", "zones = []\n"),
        ("other/other.tfvars", ""),
    ]);
    let build = |files: &[&str]| {
        let source = Source::find(&top.path().join("environments/test"), top.path(), &Limits::default()).unwrap();
        let source = source.with_variable_files(files.iter().map(|file| (*file).to_owned()).collect());
        Bundle::build_with_modules(&source, &CapturedModules::none(), None, &Limits::default())
    };
    for (files, names) in [
        (["values/test.tfvars"].as_slice(), [["size"].as_slice()].as_slice()),
        (&["../../shared/all.tfvars", "values/test.tfvars"], &[&["zones"], &["size"]]),
    ] {
        let at = folder(&[]);
        let unpacked = unpack(&build(files).unwrap(), &at);
        for (file, names) in files.iter().zip(names) {
            let (path, found) = unpacked.variable_file(file).unwrap();
            assert!(path.is_file() && found == *names, "{file}: {found:?}");
        }
        assert_eq!(unpacked.variable_file("../../other/other.tfvars").unwrap_err().reason(), "variable-file-missing");
    }
    for missing in ["values/prod.tfvars", "../../../x.tfvars", "values"] {
        assert_eq!(build(&[missing]).unwrap_err().reason(), "variable-file-missing", "{missing}");
    }
}

#[test]
fn a_private_module_that_cannot_be_fetched_is_named_without_credentials() {
    let main = call("baseline", "git::https://user:hunter2@127.0.0.1:9/baseline.git");
    let error = propose(folder(&[("main.tf", &main)]).path(), "").unwrap_err();
    assert_eq!(error.reason(), "module-capture-failed");
    let text = error.to_string();
    assert!(text.contains("baseline") && text.contains("127.0.0.1:9") && !text.contains("hunter2"), "{text}");
}

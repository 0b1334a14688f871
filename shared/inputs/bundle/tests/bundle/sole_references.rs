//! Proofs that an unknown value is one reference alone. The engine's apply judges them.

use std::collections::BTreeMap;

use plangate_bundle::{Bundle, CapturedModules, Limits, Source, WorkingDirectory};
use plangate_plan::document::{PlanDocument, Referred, SoleReferences};
use serde_json::Value;
use tempfile::TempDir;

use super::modules::{engine, run_engine};
use super::{folder, unpack, write};

const MAIN: &str = r#"
resource "terraform_data" "a" {}
resource "terraform_data" "b" {}
resource "terraform_data" "counted" { count = 2 }
resource "terraform_data" "named" { for_each = toset(["x", "y.\"z"]) }
locals {
  first   = local.second
  second  = terraform_data.a.id
  whole   = terraform_data.b
  object  = { inner = terraform_data.b.id }
  changed = terraform_data.a.id
  list    = [terraform_data.a.id, terraform_data.b.id]
}
module "one" {
  source = "./m"
  given  = terraform_data.a.id
}
module "two" {
  source = "./m"
  given  = upper(terraform_data.a.id)
}
module "many" {
  source   = "./m"
  for_each = toset(["x"])
  given    = terraform_data.named[each.key].id
  strict   = terraform_data.a.id
}
resource "terraform_data" "plain" { input = terraform_data.a.id }
resource "terraform_data" "quoted" { input = "${terraform_data.a.id}" }
resource "terraform_data" "by_locals" { input = local.first }
resource "terraform_data" "by_whole" { input = local.whole.id }
resource "terraform_data" "by_object" { input = local.object.inner }
resource "terraform_data" "by_output" { input = module.one.back }
resource "terraform_data" "by_instance" { input = module.many["x"].own }
resource "terraform_data" "by_number" { input = terraform_data.counted[1].id }
resource "terraform_data" "listed" { input = ["known", terraform_data.b.id, terraform_data.a.id] }
resource "terraform_data" "by_count" {
  count = 2
  input = terraform_data.counted[count.index].id
}
resource "terraform_data" "by_key" {
  for_each = terraform_data.named
  input    = terraform_data.named[each.key].id
}

resource "terraform_data" "function" { input = replace(terraform_data.a.id, "-", "") }
resource "terraform_data" "template" { input = "${terraform_data.a.id}/*" }
resource "terraform_data" "directive" { input = "%{if true}${terraform_data.a.id}x%{endif}" }
resource "terraform_data" "condition" { input = terraform_data.a.id == "" ? terraform_data.a.id : "other" }
resource "terraform_data" "mixed" { input = [terraform_data.a.id, upper(terraform_data.b.id)] }
resource "terraform_data" "indexed" { input = local.list[0] }
resource "terraform_data" "through_function" { input = module.two.back }
resource "terraform_data" "overridden" { input = terraform_data.a.id }
resource "terraform_data" "overridden_local" { input = local.changed }
resource "terraform_data" "shifted" {
  count = 2
  input = terraform_data.counted[1 - count.index].id
}
resource "terraform_data" "ignored" {
  input = terraform_data.a.id
  lifecycle { ignore_changes = [input] }
}
"#;

const MODULE: &str = r#"
variable "given" { type = string }
variable "strict" {
  nullable = false
  default  = "other"
}
resource "terraform_data" "a" { input = var.given }
resource "terraform_data" "strict" { input = var.strict }
output "back" { value = var.given }
output "own" { value = terraform_data.a.id }
"#;

const OVERRIDE: &str = r#"
resource "terraform_data" "overridden" { input = upper(terraform_data.a.id) }
locals { changed = upper(terraform_data.a.id) }
"#;

const JSON: &str = r#"{"resource": {"terraform_data": {
  "json": {"input": "${terraform_data.a.id}"},
  "json_function": {"input": "${upper(terraform_data.a.id)}"},
  "json_ignored": {"input": "${terraform_data.a.id}", "lifecycle": {"ignore_changes": ["input"]}}
}}}"#;

/// What the engine prints.
fn run(files: &TempDir, data: &TempDir, arguments: &[&str]) -> Vec<u8> {
    let output = run_engine(files.path(), data.path(), arguments);
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    output.stdout
}

/// Plans, and gives the document with what its bundle proves. The folder itself proves the same.
fn plan(files: &TempDir, data: &TempDir) -> (Vec<u8>, SoleReferences) {
    let (source, (_, dialect)) = (Source::alone(files.path()), engine());
    let bundle = Bundle::build_with_modules(&source, &CapturedModules::none(), Some(dialect), &Limits::default());
    let configuration = unpack(&bundle.unwrap(), &folder(&[])).check_configuration(dialect).unwrap();
    run(files, data, &["init"]);
    run(files, data, &["plan", "-out=plan"]);
    let bytes = run(files, data, &["show", "-json", "plan"]);
    let document = PlanDocument::parse_untrusted(&bytes).unwrap();
    let proven = configuration.proofs(&document, &["from_workspace".to_owned()]).references;
    assert_eq!(sole_references_in(files.path(), &document).as_ref(), Some(&proven));
    (bytes, proven)
}

fn places(proven: &SoleReferences) -> Vec<String> {
    let all = proven.0.iter().flat_map(|(address, paths)| paths.keys().map(move |path| format!("{address} {path}")));
    all.map(|place| place.replace("terraform_data.", "").replace(" input", "")).collect()
}

#[test]
fn only_a_reference_alone_is_proven_and_the_apply_gives_its_value() {
    let files =
        folder(&[("main.tf", MAIN), ("m/main.tf", MODULE), ("main_override.tf", OVERRIDE), ("more.tf.json", JSON)]);
    let data = folder(&[]);
    let (_, proven) = plan(&files, &data);
    let expected = r#"module.many["x"].a module.one.a by_count[0] by_count[1] by_instance by_key["x"] by_key["y.\"z"] by_locals
        by_number by_object by_output by_whole json listed[1] listed[2] plain quoted"#;
    assert_eq!(places(&proven), Vec::from_iter(expected.split_whitespace()));
    assert_apply_agrees(&files, &data, &proven);
}

fn assert_apply_agrees(files: &TempDir, data: &TempDir, proven: &SoleReferences) {
    run(files, data, &["apply", "plan"]);
    let state: Value = serde_json::from_slice(&run(files, data, &["show", "-json"])).unwrap();
    let top = &state["values"]["root_module"];
    let modules = top["child_modules"].as_array().unwrap().iter().chain([top]);
    let resources = modules.flat_map(|module| module["resources"].as_array().unwrap());
    let values: BTreeMap<_, _> = resources.map(|one| (one["address"].as_str().unwrap(), &one["values"])).collect();
    for (address, paths) in &proven.0 {
        for (path, referred) in paths {
            let Referred::One(reference) = referred else { panic!("{address}") };
            let applied = values[address.as_str()].pointer(&format!("/{}", path.replace('[', "/").replace(']', "")));
            assert_eq!(applied, values[reference.address.as_str()].get(&reference.attribute), "{address}");
        }
    }
}

const CONDITIONS: &str = r#"
variable "on" { default = true }
variable "off" { default = true }
variable "none" { default = null }
variable "names" { default = ["a"] }
variable "from_workspace" { default = true }
variable "secret" {
  default   = true
  sensitive = true
}
resource "terraform_data" "a" { count = var.on ? 1 : 0 }
resource "terraform_data" "b" { input = true }
resource "terraform_data" "unsteady" { count = local.marked ? 0 : 1 }
locals {
  a      = terraform_data.a[0].id
  b      = terraform_data.b.id
  marked = fileexists("${path.module}/marker")
}
module "m" {
  source   = "./m"
  for_each = { x = { create = null }, y = { create = "false" } }
  create   = each.value.create
  options  = { other = local.b }
  narrowed = terraform_data.b
}
"#;

const OPTIONAL_MODULE: &str = r#"
variable "create" {
  type     = bool
  default  = true
  nullable = false
}
variable "options" { type = object({ other = string, off = optional(bool, false) }) }
variable "narrowed" { type = object({ output = any }) }
resource "terraform_data" "own" { count = var.create ? 1 : 0 }
resource "terraform_data" "user" { input = var.create == true && !var.options.off ? terraform_data.own[0].id : var.options.other }
resource "terraform_data" "dropped" { input = try(var.narrowed.id, var.options.other) }
"#;

#[test]
fn a_proof_follows_a_condition_only_if_it_is_known_public_and_the_same_in_the_apply() {
    let proven = [
        "var.on ? local.a : local.b",
        "var.off ? local.a : local.b",
        "var.none != null ? var.none : local.b",
        r#"length(var.names) > 0 && contains(var.names, "a") ? local.a : null"#,
        "length(var.names) >= 2 ? local.a : local.b",
        "try(terraform_data.a[0].id, var.none)",
    ];
    let unproven = [
        "var.secret ? local.a : local.b",
        "nonsensitive(var.secret) ? local.a : local.b",
        "var.from_workspace ? local.a : local.b",
        "local.marked ? local.a : local.b",
        "var.on || local.marked ? local.a : local.b",
        r#"plantimestamp() == "" ? local.a : local.b"#,
        r#"path.cwd == "" ? local.a : local.b"#,
        "terraform_data.b.input ? local.a : local.b",
        r#"local.a == "" ? "${local.a}x" : local.b"#,
        "var.on ? upper(local.a) : local.a",
        "try(terraform_data.unsteady[0].id, local.b)",
        "try(terraform_data.a[1].id, upper(local.b))",
        // The engine turns the flag into a string.
        r#"(var.on ? module.flag : { on = "text" }).on == true ? local.a : local.b"#,
        "coalesce(local.a, local.b)",
        "element([local.a], 0)",
    ];
    let mut main = format!("{CONDITIONS}module \"flag\" {{ source = \"./flag\" }}\n");
    for (index, input) in proven.iter().chain(&unproven).enumerate() {
        main.push_str(&format!("resource \"terraform_data\" \"c{index}\" {{ input = {input} }}\n"));
    }
    let files = folder(&[
        ("main.tf", &main),
        ("m/main.tf", OPTIONAL_MODULE),
        ("flag/main.tf", r#"output "on" { value = true }"#),
        ("terraform.tfvars", "off = false"),
    ]);
    let data = folder(&[]);

    let (_, found) = plan(&files, &data);
    assert_eq!(places(&found).join(" "), r#"module.m["x"].user module.m["y"].user c0 c1 c2 c3 c4 c5"#);
    assert_apply_agrees(&files, &data, &found);
}

#[test]
fn only_a_null_that_is_public_and_the_same_in_the_apply_counts_as_unset() {
    for (expression, is_unset) in [
        ("var.none", true),
        (r#"var.on ? null : "a""#, true),
        (r#"var.on ? "a" : null"#, false),
        (r#"var.secret ? null : "a""#, false),
        (r#"local.marked ? "a" : null"#, false),
        ("terraform_data.b.triggers_replace", false),
    ] {
        let main = format!("{CONDITIONS}\nresource \"terraform_data\" \"c\" {{ input = {expression} }}");
        let files = folder(&[("main.tf", &main), ("m/main.tf", OPTIONAL_MODULE)]);
        let mut json: Value = serde_json::from_slice(&plan(&files, &folder(&[])).0).unwrap();
        // As a provider plans an optional attribute that it computes.
        let mut rows = json["resource_changes"].as_array_mut().unwrap().iter_mut();
        let change = &mut rows.find(|row| row["name"] == "c").unwrap()["change"];
        change["after_unknown"]["input"] = true.into();
        change["after"]["input"].take();

        let text = json.to_string();
        let document = PlanDocument::parse_untrusted(text.as_bytes()).unwrap();
        let proofs = WorkingDirectory::read(files.path(), None, &document).unwrap().proofs(&document, &[]);
        assert_eq!(proofs.nulls.contains_key("terraform_data.c"), is_unset, "{expression}");
    }
}

#[test]
fn a_data_source_that_can_get_other_arguments_in_the_apply_has_no_proof() {
    let cases = [
        ("constant", r#"upper("a")"#),
        ("by_variable", "module.steady.back"),
        ("file", r#"fileexists("${path.module}/marker") ? "a" : "b""#),
        ("by_local", "local.marked"),
        ("by_module", "module.marked.back"),
        ("by_data", "data.terraform_remote_state.file.defaults"),
        ("by_count", "length(terraform_data.counted)"),
        ("by_unknown", "terraform_data.first.id"),
        ("by_planned", "terraform_data.first.input == null"),
        ("by_whole", r#"lookup(terraform_data.first, "input", "a")"#),
        ("by_read", "data.terraform_remote_state.constant.workspace == null"),
        ("by_folder", "path.cwd"),
    ];
    let mut main = r#"
        locals { marked = fileexists("${path.module}/marker") }
        resource "terraform_data" "first" {}
        resource "terraform_data" "counted" { count = local.marked ? 1 : 0 }
        module "steady" {
          source = "./m"
          given  = "a"
        }
        module "marked" {
          source = "./m"
          given  = local.marked
        }"#
    .to_owned();
    for (name, argument) in cases {
        main.push_str(&format!(
            r#"
            data "terraform_remote_state" "{name}" {{
              backend    = "local"
              defaults   = {{ a = {argument} }}
              depends_on = [terraform_data.first]
            }}
            resource "terraform_data" "{name}" {{ input = data.terraform_remote_state.{name}.outputs }}"#
        ));
    }
    let files = folder(&[("main.tf", &main), ("m/main.tf", MODULE)]);
    let expected = ["data.terraform_remote_state.by_unknown defaults.a", "by_unknown", "by_variable", "constant"];
    assert_eq!(places(&plan(&files, &folder(&[])).1), expected);
}

#[test]
fn files_that_are_not_those_of_the_plan_prove_nothing() {
    let main = |input: &str| {
        format!(
            "resource \"terraform_data\" \"a\" {{}}\nresource \"terraform_data\" \"b\" {{}}\n\
             resource \"terraform_data\" \"c\" {{ input = {input} }}"
        )
    };
    let files = folder(&[("main.tf", &main("\"${terraform_data.a.id}${terraform_data.b.id}\""))]);
    let (bytes, ..) = plan(&files, &folder(&[]));
    let document = PlanDocument::parse_untrusted(&bytes).unwrap();
    for edited in [main("terraform_data.a.id"), "resource {".to_owned()] {
        write(files.path(), "main.tf", &edited);
        assert_eq!(sole_references_in(files.path(), &document), Some(SoleReferences::default()));
    }
    assert_eq!(sole_references_in(folder(&[]).path(), &document), None);
}

fn sole_references_in(directory: &std::path::Path, plan: &PlanDocument<'_>) -> Option<SoleReferences> {
    WorkingDirectory::read(directory, None, plan)
        .map(|directory| directory.proofs(plan, &["from_workspace".to_owned()]).references)
}

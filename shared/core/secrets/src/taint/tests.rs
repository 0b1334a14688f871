use plangate_hcl::{ConfigFile, ModuleConfig, parse_template};
use plangate_plan::json::Reader;
use serde_json::json;

use super::*;
use crate::set::{NOWHERE, SecretCause, SecretSet};
use crate::sources::CollectedSecrets;

/// Follows `var.secret`. Each module is its prefix and one file.
fn computed(modules: &[(&str, &str)]) -> TaintAnalysis {
    computed_with(modules, &TaintSources::default())
}

fn computed_with(modules: &[(&str, &str)], sources: &TaintSources) -> TaintAnalysis {
    let module = |(prefix, text): &(&str, &str)| {
        let name = if text.starts_with('{') { "main.tf.json" } else { "main.tf" };
        let files = [(name, *text), ("secret.tf", "variable \"secret\" {}")];
        let config = ModuleConfig::new(files.map(|(name, text)| ConfigFile::parse(name, text.as_bytes()).unwrap()));
        ModuleFiles { prefix: (*prefix).to_owned(), directory: ".".to_owned(), config: config.into() }
    };
    let read_template = Box::new(|path: &str| {
        let text = match path {
            "./copies" => "%{ for one in all }export ${one.name}=${one.value}\n%{ endfor }${upper(stage)}",
            "./computes" => "${token} ${md5(token)}",
            _ => return None,
        };
        parse_template(text.as_bytes(), 1).ok()
    });
    let modules = modules.iter().map(module).collect();
    TaintAnalysis::run(
        &Configuration { modules, secret_variables: vec!["secret".to_owned()], read_template },
        sources,
        EngineMarks::Ignore,
    )
}

impl TaintAnalysis {
    fn marks(&self, address: &str) -> bool {
        self.places.marker(address).is_some()
    }
}

fn mask(json: &str) -> Mask<'_> {
    Mask::read(&mut Reader::of(json)).unwrap()
}

fn sources(address: &str, attributes: &serde_json::Value, marks: &str, secrets: &[&str]) -> TaintSources {
    let mut set = SecretSet::new(&[]);
    secrets.iter().for_each(|secret| set.add(NOWHERE, *secret, SecretCause::Marked));
    let (texts, search) = set.compile();

    let mut sources = TaintSources::default();
    sources.add(
        address,
        &Value::of_document(&attributes.to_string()).unwrap(),
        &mask(marks),
        &CollectedSecrets { set, texts, search },
    );
    sources
}

#[test]
fn a_selected_field_of_a_json_secret_is_a_copy_that_is_searched_for() {
    const SECRET: &str = r#"{"user": "carol", "db": {"code": 90210}}"#;
    let sources = sources("data.a.b", &json!({"json": SECRET, "wrapped": format!("[{SECRET}]")}), "false", &[SECRET]);

    for (expression, fields) in [
        ("local.decoded.user", Some(vec!["carol"])),
        (r#""x-${lookup(local.decoded, "db", {}).code}""#, Some(vec!["90210"])),
        ("jsondecode(trimspace(data.a.b.json))[var.key]", Some(vec!["90210", "carol"])),
        ("upper(local.decoded.user)", None),
        ("local.decoded", None),
        ("values(local.decoded)[0]", None),
        ("jsondecode(local.decoded.user).inner", None),
        ("jsondecode(data.a.b.wrapped)[0].user", None),
        ("jsondecode(coalesce(data.a.b.json, var.secret)).user", None),
    ] {
        let text = format!(
            "data \"a\" \"b\" {{}}\nlocals {{ decoded = jsondecode(data.a.b.json) }}\nresource \"c\" \"d\" {{ e = {expression} }}"
        );
        let found = computed_with(&[("", &text)], &sources);

        assert_eq!([found.marks("c.d"), found.blocks.has_object("c.d")], [fields.is_none(); 2], "{expression}");
        assert!(fields.is_none_or(|fields| found.selected_fields(SECRET) == fields), "{expression}");
        // Release 0.4 reads the stored places.
        let stored = serde_json::to_string(&found.places).unwrap();
        assert!(!stored.contains("exact") && !stored.contains("json_field"), "{stored}");
    }
}

const AROUND: &str = r#"
locals {
  users = { ana = { name = "ana", hash = sha256(var.secret), password = var.secret } }
}
resource "db" "one" {
  password = var.secret
  name     = "shop"
  login { hash = md5(var.secret) }
}
resource "db" "counted" {
  count    = 2
  password = var.secret
}
resource "db" "keyed" {
  for_each = local.users
  password = each.value.password
}
resource "terraform_data" "kept" { input = var.secret }
"#;

fn is_computed(expression: &str) -> bool {
    let text = format!("{AROUND}\nresource \"a\" \"b\" {{\n value = {expression}\n}}\n");
    computed(&[("", &text)]).marks("a.b")
}

#[test]
fn a_copy_and_a_value_beside_a_secret_are_not_computed() {
    for expression in [
        "var.secret",
        r#""Bearer ${var.secret}""#,
        r#"base64encode(jsonencode(merge({ a = var.secret }, { b = upper("x") })))"#,
        r#"format("%s:%d%%", var.secret, 5)"#,
        r#"var.secret == "" ? upper("a") : "b""#,
        "nonsensitive(sha256(var.secret))",
        "upper(nonsensitive(sha256(var.secret)))",
        "upper(sensitive(var.secret))",
        "upper(local.users.ana.name)",
        "[for key, user in local.users : upper(\"${key}${user.name}\")]",
        r#"upper(lookup(local.users["ana"], "name", ""))"#,
        "length(local.users) + length(db.counted)",
        "sha256(db.one.name)",
        "upper(db.counted[count.index].arn)",
        "replace(join(\",\", db.counted[*].arn), \"a\", \"b\")",
        "upper(values(db.keyed)[0].arn)",
        "upper(db.keyed[var.secret].arn)",
        "upper(keys(db.keyed)[0])",
        r#"templatefile("${path.module}/copies", { stage = "a", all = [{ name = "A", value = var.secret }] })"#,
    ] {
        assert!(!is_computed(expression), "{expression}");
    }
}

#[test]
fn any_other_function_of_a_secret_is_computed() {
    for expression in [
        "upper(var.secret)",
        r#"provider::new::function(var["secret"])"#,
        r#"format("%.4s", var.secret)"#,
        r#"format(var.format, var.secret)"#,
        "var.secret + 1",
        "upper(nonsensitive(var.secret))",
        "length(var.secret)",
        "jsondecode(var.secret).pin",
        "local.users.ana.hash",
        "[for user in local.users : strrev(user.password)]",
        "merge([local.users]...).ana.hash",
        "flatten([[local.users.ana]])[0].hash",
        "{ (md5(var.secret)) = 1 }",
        "keys(zipmap([md5(var.secret)], [1]))",
        "upper(resource.db.one.password)",
        "db.one.login[0].hash",
        "db.one.login.hash",
        "sha1(jsonencode(db.one))",
        "upper(db.counted.0.password)",
        "upper(one(db.counted[*].password))",
        "upper(db.counted.*.password[0])",
        "upper(db.keyed.ana.password)",
        "upper(terraform_data.kept.output)",
        r#"templatefile("./computes", { token = var.secret })"#,
        r#"templatefile("./missing", { token = var.secret })"#,
        r#"templatefile(var.path, { token = var.secret })"#,
    ] {
        assert!(is_computed(expression), "{expression}");
    }
}

#[test]
fn only_the_computed_parts_of_an_object_are_marked() {
    let native = r#"
        resource "a" "b" {
          name = var.secret
          environment { variables = merge({ STAGE = "test" }, { HASH = md5(var.secret) }) }
          dynamic "user" {
            for_each = [{ name = "ana", password = var.secret }]
            iterator = one
            content {
              name = upper(one.value.name)
              hash = md5(one.value.password)
            }
          }
        }"#;
    let in_json = r#"{"resource": {"a": {"b": {"name": "${var.secret}",
        "environment": {"variables": {"STAGE": "test", "HASH": "${md5(var.secret)}"}},
        "dynamic": {"user": {"for_each": ["${var.secret}"], "content": {"hash": "${md5(user.value)}"}}}}}}}"#;
    let value = json!({"name": "n", "environment": [{"variables": {"STAGE": "s", "HASH": "h"}}], "user": [{"name": "n", "hash": "h"}]});
    for text in [native, in_json] {
        let expected = json!({"environment": [{"variables": {"HASH": true}}], "user": [{"hash": true}]});
        let value = value.to_string();
        let marks = computed(&[("", text)]).places.marker("a.b[0]").unwrap()(&Value::of_document(&value).unwrap());
        assert_eq!(marks.to_value().to_json(), expected.to_string());
    }
}

#[test]
fn a_json_object_with_a_dynamic_key_is_followed_as_a_block_and_as_a_map() {
    let text = r#"{"resource": {"a": {"b": {"_": {"count": "${md5(var.secret)}"}, "outer": {"dynamic": {"user": {
        "for_each": ["${var.secret}"], "content": {"hash": "${md5(user.value)}", "own": "${md5(var.secret)}"}}}}}}}}"#;
    let analysis = computed(&[("", text)]);
    for (value, expected) in [
        (json!({"count": "h", "name": "n"}), json!({"count": true})),
        (json!({"outer": [{"user": [{"hash": "h", "name": "n"}]}]}), json!({"outer": [{"user": [{"hash": true}]}]})),
        (
            json!({"outer": {"dynamic": {"user": {"content": {"own": "h", "name": "n"}}}}}),
            json!({"outer": {"dynamic": {"user": {"content": {"own": true}}}}}),
        ),
    ] {
        let value = value.to_string();
        let marks = analysis.places.marker("a.b").unwrap()(&Value::of_document(&value).unwrap());
        assert_eq!(marks.to_value().to_json(), expected.to_string());
    }
}

#[test]
fn a_secret_is_followed_into_modules_and_out_of_them() {
    let top = r#"
        module "inner" {
          for_each = toset(["a"])
          login    = { name = each.key, password = var.secret }
          users    = jsondecode(var.secret)
        }
        output "hash" { value = module.inner["a"].hash }
        output "name" { value = upper(module.inner["a"].name) }"#;
    let inner = r#"
        variable "users" { type = set(string) }
        resource "a" "user" { for_each = var.users }
        resource "a" "b" { hash = md5(var.login.password) }
        output "hash" { value = a.b.hash }
        output "name" { value = var.login.name }"#;
    let found = computed(&[("", top), ("module.inner.", inner)]);
    assert!(found.marks("output.hash") && found.marks(r#"module.inner["a"].a.b"#) && !found.marks("output.name"));
    assert_eq!(Vec::from_iter(&found.blocks.keyed), ["module.inner.a.user"]);
}

#[test]
fn instance_keys_are_computed_unless_they_are_names() {
    for (collection, is_keyed) in [
        (r#"toset(split(",", var.secret))"#, true),
        ("toset([upper(var.secret)])", true),
        ("toset(jsondecode(var.secret))", true),
        ("{ for one in [var.secret] : md5(one) => 1 }", true),
        ("{ a = md5(var.secret) }", false),
        ("jsondecode(var.secret)", false),
    ] {
        let text =
            format!("resource \"a\" \"b\" {{\n for_each = {collection}\n}}\nmodule \"m\" {{\n for_each = a.b\n}}\n");
        let found = computed(&[("", &text)]);
        let seen = [found.blocks.keyed.contains("a.b"), found.blocks.has_key_in(r#"module.m["k"].c.d"#)];
        assert_eq!(seen, [is_keyed; 2], "{collection}");
    }
}

#[test]
fn the_settings_of_a_provider_count_although_no_object_has_them() {
    assert!(computed(&[("", "provider \"a\" { token = var.secret }")]).places.is_empty());
    let found = computed(&[("", "provider \"a\" { port = tonumber(upper(var.secret)) }")]);
    assert!(found.blocks.has_header("provider \"a\"") && !found.blocks.has_object("a.b"));
}

#[test]
fn a_copy_by_a_provider_is_followed_unless_the_engine_does_that() {
    let attributes = json!({"url": "db://hunter2@a", "host": "a", "key": "hunter2", "user": [{"name": "ana", "pin": "hunter2"}], "by": {"hunter2": 1}});
    let copies = sources("db.one[0]", &attributes, r#"{"key": true}"#, &["hunter2"]);
    for (expression, is_computed) in [
        ("md5(db.one[0].url)", true),
        ("md5(db.one[0].user[0].pin)", true),
        ("md5(keys(db.one[0].by)[0])", true),
        ("db.one[0].url", false),
        ("md5(db.one[0].host)", false),
        ("md5(db.one[0].user[0].name)", false),
        ("md5(db.one[0].key)", false),
    ] {
        let text = format!("resource \"db\" \"one\" {{ count = 1 }}\noutput \"a\" {{ value = {expression} }}\n");
        let found = computed_with(&[("", &text)], &copies);
        assert_eq!(found.marks("output.a"), is_computed, "{expression}");
        let stored = serde_json::to_string(&found.places).unwrap();
        assert!(
            serde_json::from_str::<ComputedPlaces>(&stored).unwrap() == found.places && !stored.contains("hunter2")
        );
    }
}

#[test]
fn a_block_computes_also_in_a_condition_and_a_script_only_with_its_own_values() {
    let top = r#"
        module "inner" { text = var.secret }
        locals { size = tonumber(upper(var.secret)) > 1 ? 1 : 2 }
        output "size" { value = local.size }
        resource "a" "triggered" {
          hash = md5(var.secret)
          provisioner "local-exec" { command = "echo" }
        }
        resource "a" "search" {
          provisioner "local-exec" { command = a.triggered.hash }
        }
        resource "a" "later" { depends_on = [a.triggered] }"#;
    let inner = r#"output "chosen" { value = [for one in [1] : one if md5(var.text) != ""] }"#;
    let found = computed(&[("", top), ("module.inner.", inner)]).blocks;
    assert_eq!(Vec::from_iter(&found.all), ["a.search", "a.triggered", "local.size", "module.inner.output.chosen"]);
    assert_eq!(Vec::from_iter(&found.scripts), ["a.search"]);
    for header in ["locals", r#"module "inner""#, r#"output "chosen""#, r#"resource "a" "search""#] {
        assert!(found.has_header(header), "{header}");
    }
    assert!(!found.has_header(r#"output "size""#) && !found.has_header(r#"resource "a" "later""#));
    assert!(found.is_named_in("the plan for a.triggered[0]") && !found.is_named_in("the lock of the state"));
}

#[test]
fn unknown_results_count_as_far_as_a_secret_goes() {
    let text = r#"
        resource "a" "marked" {}
        resource "a" "next" { input = a.marked.result }
        resource "a" "plain" {}
        output "next" { value = md5(a.next.result) }
        output "plain" { value = md5(a.plain.result) }"#;
    let mut copies = TaintSources::default();
    for (address, is_marked) in [("a.marked", true), ("a.next", false), ("a.plain", false)] {
        copies.add_unknown(address, &mask(r#"{"result": true}"#), &mask(&json!({"input": is_marked}).to_string()));
    }
    assert_eq!(Vec::from_iter(computed_with(&[("", text)], &copies).places.blocks.keys()), ["output.next"]);
}

#[test]
fn an_arn_is_followed_unless_only_its_account_is_secret() {
    for (role, is_followed) in [("deploy", false), ("hunter2", true)] {
        let attributes = json!({"arn": format!("arn:aws:iam::444455556666:role/{role}")});
        let copies = sources("a.b", &attributes, "false", &["444455556666", "hunter2"]);
        assert_eq!(copies.is_empty(), !is_followed, "{role}");
    }
}

#[test]
fn the_script_of_a_removed_block_can_compute_from_a_secret() {
    for (command, computes) in [("upper(self.input)", true), ("self.input", false)] {
        let text = format!("removed {{\n from = a.b\n provisioner \"local-exec\" {{ command = {command} }}\n}}\n");
        assert_eq!(computed(&[("", &text)]).blocks.has_script("a.b"), computes, "{command}");
    }
}

#[test]
fn long_chains_wide_trees_and_circles_end_and_lose_nothing() {
    let chain = (0..5000).map(|number| format!("chain{number} = local.chain{}\n", number + 1));
    let tree = (0..40).map(|number| format!("tree{number} = {{ a = local.tree{0}, b = local.tree{0} }}\n", number + 1));
    let locals: String = chain.chain(tree).collect();
    let text = format!(
        "locals {{\n{locals}chain5000 = local.circle\ncircle = [local.circle, local.tree0]\ntree40 = var.secret\n}}\n\
         output \"a\" {{ value = md5(jsonencode(local.chain0)) }}\n"
    );
    assert!(computed(&[("", &text)]).marks("output.a"));
}

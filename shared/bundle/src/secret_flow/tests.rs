use plangate_hcl::parse_template;
use serde_json::json;

use super::*;
use crate::Limits;
use crate::configuration::config::read_facts;

/// Follows `var.secret`. Each module is its prefix and one file.
fn computed(modules: &[(&str, &str)]) -> ComputedValues {
    computed_with(modules, &UnmarkedCopies::default())
}

fn computed_with(modules: &[(&str, &str)], copies: &UnmarkedCopies) -> ComputedValues {
    let module = |(prefix, text): &(&str, &str)| {
        let name = if text.starts_with('{') { "main.tf.json" } else { "main.tf" };
        let files = vec![read_facts(name, text.as_bytes(), &Limits::default()).unwrap().body];
        ModuleFiles { prefix: (*prefix).to_owned(), dir: ".".to_owned(), files }
    };
    let templates = |path: &str| {
        let text = match path {
            "./copies" => "%{ for one in all }export ${one.name}=${one.value}\n%{ endfor }${upper(stage)}",
            "./computes" => "${token} ${md5(token)}",
            _ => return None,
        };
        parse_template(text.as_bytes(), 1).ok()
    };
    ComputedValues::of(&Vec::from_iter(modules.iter().map(module)), &["secret".to_owned()], copies, &templates)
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
    computed(&[("", &text)]).reach("a.b")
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
    for (text, user) in [(native, json!([{"hash": true}])), (in_json, json!(true))] {
        let expected = json!({"environment": [{"variables": {"HASH": true}}], "user": user});
        assert_eq!(computed(&[("", text)]).mask("a.b[0]", &value), Some(expected));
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
    assert!(found.reach("output.hash") && found.reach(r#"module.inner["a"].a.b"#) && !found.reach("output.name"));
    assert_eq!(Vec::from_iter(&found.computing.keyed), ["module.inner.a.user"]);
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
        let seen = [found.has_computed_keys("a.b"), found.computing.make_key_in(r#"module.m["k"].c.d"#)];
        assert_eq!(seen, [is_keyed; 2], "{collection}");
    }
}

#[test]
fn the_settings_of_a_provider_count_although_no_object_has_them() {
    assert!(computed(&[("", "provider \"a\" { token = var.secret }")]).is_empty());
    let found = computed(&[("", "provider \"a\" { port = tonumber(upper(var.secret)) }")]);
    assert!(found.computing.include_header("provider \"a\"") && !found.computing.include("a.b"));
}

#[test]
fn a_copy_by_a_provider_is_followed_unless_the_engine_does_that() {
    let attributes = json!({"url": "db://hunter2@a", "host": "a", "key": "hunter2", "user": [{"name": "ana", "pin": "hunter2"}], "by": {"hunter2": 1}});
    let mut copies = UnmarkedCopies::default();
    copies.add("db.one[0]", &attributes, &json!({"key": true}), &|text| text.contains("hunter2"));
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
        assert_eq!(found.reach("output.a"), is_computed, "{expression}");
        let stored = serde_json::to_string(&found).unwrap();
        assert!(
            serde_json::from_str::<ComputedValues>(&stored).unwrap().blocks == found.blocks
                && !stored.contains("hunter2")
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
        resource "a" "echoes" {
          provisioner "local-exec" { command = a.triggered.hash }
        }
        resource "a" "later" { depends_on = [a.triggered] }"#;
    let inner = r#"output "chosen" { value = [for one in [1] : one if md5(var.text) != ""] }"#;
    let found = computed(&[("", top), ("module.inner.", inner)]).computing;
    assert_eq!(Vec::from_iter(&found.all), ["a.echoes", "a.triggered", "local.size", "module.inner.output.chosen"]);
    assert_eq!(Vec::from_iter(&found.scripts), ["a.echoes"]);
    for header in ["locals", r#"module "inner""#, r#"output "chosen""#, r#"resource "a" "echoes""#] {
        assert!(found.include_header(header), "{header}");
    }
    assert!(!found.include_header(r#"output "size""#) && !found.include_header(r#"resource "a" "later""#));
    assert!(found.are_named_in("the plan for a.triggered[0]") && !found.are_named_in("the lock of the state"));
}

#[test]
fn unknown_results_count_as_far_as_a_secret_goes() {
    let text = r#"
        resource "a" "marked" {}
        resource "a" "next" { input = a.marked.result }
        resource "a" "plain" {}
        output "next" { value = md5(a.next.result) }
        output "plain" { value = md5(a.plain.result) }"#;
    let mut copies = UnmarkedCopies::default();
    for (address, is_marked) in [("a.marked", true), ("a.next", false), ("a.plain", false)] {
        copies.add_unknown(address, &json!({"result": true}), &json!({"input": is_marked}));
    }
    assert_eq!(Vec::from_iter(computed_with(&[("", text)], &copies).blocks.keys()), ["output.next"]);
}

#[test]
fn an_arn_is_followed_unless_only_its_account_is_secret() {
    for (role, is_followed) in [("deploy", false), ("hunter2", true)] {
        let mut copies = UnmarkedCopies::default();
        let attributes = json!({"arn": format!("arn:aws:iam::444455556666:role/{role}")});
        let is_secret = |text: &str| text.contains("444455556666") || text.contains("hunter2");
        copies.add("a.b", &attributes, &json!(false), &is_secret);
        assert_eq!(copies.is_empty(), !is_followed, "{role}");
    }
}

#[test]
fn the_script_of_a_removed_block_can_compute_from_a_secret() {
    for (command, computes) in [("upper(self.input)", true), ("self.input", false)] {
        let text = format!("removed {{\n from = a.b\n provisioner \"local-exec\" {{ command = {command} }}\n}}\n");
        assert_eq!(computed(&[("", &text)]).computing.include_script_of("a.b"), computes, "{command}");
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
    assert!(computed(&[("", &text)]).reach("output.a"));
}

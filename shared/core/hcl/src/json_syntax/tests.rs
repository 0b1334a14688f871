use super::*;
use crate::{ConfigFile, parse};

/// Everything in a tree but its places.
fn outline(body: &Body) -> String {
    let mut text = String::new();
    for attribute in &body.attributes {
        text += &format!("{} =", attribute.key);
        attribute.value.visit(&mut |part| {
            let own = match part {
                Expression::Bool(flag) => flag.to_string(),
                Expression::Number(text) | Expression::String(text) | Expression::Variable(text) => text.clone(),
                Expression::Call(call) => call.name.clone(),
                _ => part.parts().len().to_string(),
            };
            text += &format!(" {:?} {own}", std::mem::discriminant(part));
        });
        text.push('\n');
    }
    for block in &body.blocks {
        text += &format!("{} {:?} {{\n{}}}\n", block.kind, block.labels, outline(&block.body));
    }
    text
}

#[track_caller]
fn assert_same(json: &str, native: &str) {
    let native = parse(native.replace("; ", "\n").as_bytes()).unwrap();
    assert_eq!(outline(&json_to_body(json.as_bytes()).unwrap()), outline(&native), "{json}");
}

#[track_caller]
fn assert_same_resource(json: &str, native: &str) {
    assert_same(&format!(r#"{{"resource": {{"a": {{"b": {json}}}}}}}"#), &format!("resource a b {{; {native}; }}"));
}

#[test]
fn a_resource_has_the_tree_of_the_native_syntax() {
    for (json, native) in [
        (r#"{"//": "${", "count": 0, "x": [-1.5, "${var.a}", "a${b}"]}"#, r#"count = 0; x = [-1.5, var.a, "a${b}"]"#),
        (r#"{"provider": "aws.east", "depends_on": ["c.d[0]"]}"#, "provider = aws.east; depends_on = [c.d[0]]"),
        (r#"{"lifecycle": [{"ignore_changes": ["tags[\"a\"]"]}]}"#, r#"lifecycle { ignore_changes = [tags["a"]] }"#),
        (
            r#"{"lifecycle": {"ignore_changes": "all", "precondition": [{"condition": true}, {}]}}"#,
            "lifecycle {; ignore_changes = all; precondition { condition = true }; precondition {}; }",
        ),
        (
            r#"{"dynamic": {"x": {"for_each": [], "iterator": "i", "content": {"dynamic": {"y": {"for_each": "${i.value}"}}}}}}"#,
            "dynamic x {; for_each = []; iterator = i; content {; dynamic y { for_each = i.value }; }; }",
        ),
        (
            r#"{"provisioner": [{"file": {"when": "destroy", "connection": {"host": "h"}}}], "_": {"provider": "p"}}"#,
            r#"provisioner file {; when = destroy; connection { host = "h" }; }; _ { provider = "p" }"#,
        ),
        (r#"[[{"x": 1}, {"y": 2}]]"#, "x = 1; y = 2"),
        (r#"{"lifecycle": null, "provisioner": []}"#, ""),
        (r#"{"dynamic": "${var.a}", "tags": {"dynamic": "yes"}}"#, r#"dynamic = var.a; tags = { dynamic = "yes" }"#),
        (r#"{"x": {"$serde_json::private::Number": "${var.a}"}}"#, r#"x = { "$serde_json::private::Number" = var.a }"#),
    ] {
        assert_same_resource(json, native);
    }
}

#[test]
fn other_blocks_have_the_tree_of_the_native_syntax() {
    for (json, native) in [
        (r#"{"module": {"a": {}}, "module": [{"b": {}}, {"c": [null]}]}"#, "module a {}; module b {}; module c {}"),
        (
            r#"{"module": {"a": {"dynamic": {"x": {}}, "_": {"dynamic": {"x": {}}}}}}"#,
            "module a {; dynamic = { x = {} }; _ { dynamic = { x = {} } }; }",
        ),
        (
            r#"{"variable": {"a": {"type": "list(string)", "default": ["${"], "validation": {"condition": "${var.a}"}}}}"#,
            r#"variable a {; type = list(string); default = ["$${"]; validation { condition = var.a }; }"#,
        ),
        (
            r#"{"provider": {"aws": {"assume_role": {"role_arn": "r"}}, "awscc": {"assume_role": {"role_arn": "r"}}}}"#,
            r#"provider aws {; assume_role { role_arn = "r" }; }; provider awscc { assume_role = { role_arn = "r" } }"#,
        ),
        (
            r#"{"terraform": {"backend": {"http": {"password": "${"}}, "encryption": {"method": {"a": {"b": {}}}, "plan": {}}}}"#,
            r#"terraform {; backend http { password = "$${" }; encryption {; method a b {}; plan {}; }; }"#,
        ),
        (r#"{"import": {"to": "${a.b}"}, "removed": {"from": "a.c"}}"#, "import { to = a.b }; removed { from = a.c }"),
        (r#"{"check": {"a": {"data": {"b": {"c": {}}}, "assert": {}}}}"#, "check a {; data b c {}; assert {}; }"),
    ] {
        assert_same(json, native);
    }
}

#[test]
fn what_can_be_a_block_or_an_argument_is_both() {
    assert_same_resource(
        r#"{"x": {"dynamic": {"y": {"for_each": []}}}}"#,
        "x = { dynamic = { y = { for_each = [] } } }; x {; dynamic y { for_each = [] }; }",
    );
    assert_same_resource(r#"{"dynamic": {"y": {"z": 1}}}"#, "dynamic = { y = { z = 1 } }; dynamic y { z = 1 }");
}

#[test]
fn a_file_that_cannot_be_read_whole_is_refused() {
    let deep_template = format!(r#"{{"locals": {{"a": "${{{}var.a{}}}"}}}}"#, "(".repeat(200), ")".repeat(200));
    let broken = ["", "{", "{} {}", r#"{"a": {},}"#, r#"{"a" {}}"#, "{1: 2}", "[1 2]", r#"{"locals": {"a": "${"}}"#];
    for text in broken.into_iter().chain([&*deep_template, &"[".repeat(100_000)]) {
        assert!(json_to_body(text.as_bytes()).is_err(), "{text}");
    }
    assert!(parse_json_constants(b"[]").is_err());
    assert_eq!(parse_json_constants(br#"{"//": 1, "a": "${"}"#).unwrap().attributes.len(), 1);
}

#[test]
fn an_argument_has_its_lines_and_its_text_in_the_native_syntax() {
    let text = "{\"locals\": {\"b\": \"a\",\n\"a\": {\"k\":\n[1, \"\\\"${x}\"]}}}";
    let file = ConfigFile::parse("a.tf.json", text.as_bytes()).unwrap();
    let attribute = file.body.blocks[0].body.attribute("a").unwrap();
    assert_eq!([attribute.line, attribute.end_line], [2, 3]);
    assert_eq!(file.native_text(attribute), r#"{ ("k") = [1, "\"${x}"] }"#);
}

//! What the engine parses, plangate parses, and with the same result.

use plangate_bundle::{Limits, check_configuration_file, typed};

use super::modules::{call, run_engine};
use super::{build, folder, refusal};

const EXPRESSIONS: &[&str] = &[
    "{ for k in [\"a\"] : k => k == \"a\" ? 1 :\n 2\n }",
    "{\n for n in x : n =>\n n == 1\n ? 2\n : 3\n}",
    "{for k, v in x: k => v... if v}",
    "{\n a = b\n -1 = 2\n (c) : 3, if = 4,\n}",
    "[1e3, 1e999, 1.e2, !!-1, a.*.b.0[1], a[ * ] . b, größe, for_x, f(a...), provider::aws::f()]",
    "[for in in x: in]",
    "(a\n.b) /* x\n */ + 1",
    "\"%{ if a ~} b %{~ else }${\n1\n}%{ endif }%{ for a, b in c }#%{ endfor }\"",
    "\"${<<E\nx\nE\n}\"",
    "<<E\n${1}E\n$\nE ",
];

const STRINGS: &[&str] = &[
    r#""\u00e9\U0001F389\t\"\\ $${a} %%{b} $$ % /* # $""#,
    "<<-END\n  BEGIN\n\n    END IF;\n  END;\n  END",
    "<<E\nE",
    "<<Ä-b\r\n \\n \"\r\n\tÄ-b\u{a0}",
    "\"a ${~ \"b\" ~} c\"",
    "{\n Name = \"a\"\n Name = \"b\"\n}",
];

#[test]
fn rare_forms_are_read_and_hide_nothing_behind_them() {
    let forms = EXPRESSIONS.iter().chain(STRINGS).map(|form| format!("locals {{\n a = {form}\n}}\n"));
    let all = folder(&[("main.tf", &forms.clone().collect::<String>())]);
    let engine = run_engine(all.path(), all.path(), &["fmt", "-write=false"]);
    assert!(engine.status.success(), "{}", String::from_utf8_lossy(&engine.stderr));
    for form in forms {
        let behind = format!("{form}terraform {{\n backend \"s3\" {{}}\n}}");
        assert_eq!(refusal(&[("override.tf", &behind)]), "backend-in-override", "{form}");
    }
}

#[test]
fn strings_have_the_value_that_the_engine_gives_them() {
    let list = format!("[{}\n]", STRINGS.join("\n,"));
    let dir = folder(&[("main.tf", &format!("output \"a\" {{\n value = {list}\n}}\n"))]);
    assert!(run_engine(dir.path(), dir.path(), &["apply", "-auto-approve"]).status.success());
    let state: serde_json::Value =
        serde_json::from_slice(&std::fs::read(dir.path().join("terraform.tfstate")).unwrap()).unwrap();
    assert_eq!(typed(&list, true), state["outputs"]["a"]["value"]);
}

#[test]
fn files_of_windows_are_read() {
    let check = |bytes: &[u8]| check_configuration_file("a.tf", bytes, &Limits::default());
    check(b"# Gr\xf6\xdfe\nlocals {}\n").unwrap();
    assert!(check(b"\na = \"\xf6\"").unwrap_err().to_string().contains("line 2: expected UTF-8"));
    build(&folder(&[("main.tf", &call("a", r".\\m")), ("m/main.tf", "")])).unwrap();
}

#[test]
fn length_is_free_and_nesting_is_bounded() {
    let local = |value: String| format!("resource \"terraform_data\" \"a\" {{\n input = {value}\n}}");
    for long in ["1 + 1 == 2 || ".repeat(5000) + "a", "a.".repeat(5000) + "a", "\"${f(".repeat(60) + &")}\"".repeat(60)]
    {
        build(&folder(&[("main.tf", &local(long))])).unwrap();
    }
    for deep in ["(", "!", "{a=", "a?b:", "\"${", "f(", "a[", "[for a in ", "\"%{if a}${"] {
        assert_eq!(refusal(&[("main.tf", &local(deep.repeat(5000)))]), "configuration-unparseable", "{deep}");
    }
    for broken in ["a = 1\na = 2", "/* a", "a = 1 b = 2", "}", "a = <<E\n", "a = \"%{ endif }\"", "a = \"\\x\""] {
        assert_eq!(refusal(&[("main.tf", broken)]), "configuration-unparseable", "{broken}");
    }
}

//! Each kind of defect is found, and rules that work have none.

use plangate_policy::CustomRules;

use super::Problem::{self, AmbiguousImport, MissingField, NotEvaluated, UndefinedData, UnknownFunction};
use crate::Explanation;
use crate::rule_set::RuleSet::{self, Accept, Deny};

/// `---` starts another file. The first is in `package main`.
fn explain(set: RuleSet, files: &str) -> Explanation {
    let files = format!("package main\n{files}");
    let modules = files.split("---").enumerate().map(|(n, text)| (format!("{n}.rego"), text.to_owned())).collect();
    Explanation::new(&CustomRules { modules }, set, Some(br#"{"resource_changes":[{"type":"a"}]}"#))
}

fn problems(files: &str) -> Vec<Problem> {
    explain(Deny, &format!("deny contains 0 if false\n---package main\n{files}"))
        .defects
        .into_iter()
        .map(|one| one.problem)
        .collect()
}

#[test]
fn undefined_data_and_unknown_functions_are_found_wherever_they_stand() {
    for rule in [
        "deny contains X",
        "deny contains 1 if { false; not X }",
        "deny contains 1 if { some x in X }",
        "deny contains 1 if { every x in [1] { x in X } }",
        "deny contains 1 if { input.resource_changes[X].type }",
        "deny contains 1 if { count({k: X | some k in [1]}) > 0 }",
        "deny contains 1 if { [{\"a\": 1 + X}][0].a }",
        "deny contains 1 if { true with input as X }",
        "warn contains 1 if X",
        "f(x) := 1 if { x } else := X",
        "f(x) := X if { x } else := 1",
        "table[X] := 1",
        "test_account := X\ndeny contains test_account",
        "---package lib\nvalue := X",
    ] {
        assert_eq!(problems(&rule.replace('X', "data.caps.size")), [UndefinedData("data.caps.size".into())], "{rule}");
        assert_eq!(problems(&rule.replace('X', "time.now_ns()")), [UnknownFunction("time.now_ns".into())], "{rule}");
    }
}

#[test]
fn names_are_resolved_through_imports_and_packages() {
    let not_evaluated = |name: &str| NotEvaluated(name.into(), Deny);
    for (files, problem) in [
        ("import data.caps as c\ndeny contains c.size", UndefinedData("data.caps.size".into())),
        ("import data.lib\ndeny contains lib[\"b\"]---package lib\na := 1", UndefinedData("data.lib.b".into())),
        ("import data.caps\ndeny contains caps if { [caps | some caps in [1]] }", UndefinedData("data.caps".into())),
        ("deny contains object.get(data, \"caps\", 1)", UndefinedData("data".into())),
        ("deny contains data[_].size", UndefinedData("data[_].size".into())),
        ("deny contains data.caps\ntest_it if { deny with data.caps as 1 }", UndefinedData("data.caps".into())),
        ("import data.lib\ndeny contains lib.g(1)---package lib\nf(x) := x", UnknownFunction("lib.g".into())),
        ("deny contains f(1)---package lib\nf(x) := x", UnknownFunction("f".into())),
        ("---package s3\ndeny contains 1", not_evaluated("data.s3.deny")),
        ("---package main.s3\nviolation_acl contains 1", not_evaluated("data.main.s3.violation_acl")),
        ("import data.s3\ndeny contains s3.a---package s3\na := 1\ndeny contains 1", not_evaluated("data.s3.deny")),
        ("unused := data.s3.deny---package s3\ndeny contains 1", not_evaluated("data.s3.deny")),
        ("deny contains 1 if { [_, x] := walk(input) }", Problem::WalkAsValue),
        ("deny contains 1 if not walk(input, [[], 1])", Problem::WalkAsValue),
        ("s3.deny contains 1", not_evaluated("data.main.s3.deny")),
        ("deny_all if true", not_evaluated("data.main.deny_all")),
        ("violation[x] if x := 1", not_evaluated("data.main.violation[_]")),
        ("import data.a.lib---package main\nimport data.b.lib", AmbiguousImport("lib".into())),
    ] {
        assert_eq!(problems(files), [problem], "{files}");
    }
}

#[test]
fn a_missing_field_is_found_in_each_set_and_package() {
    for files in [
        "violation contains 1 if input.planned_values",
        "deny_all := [1 | input.planned_values]",
        "deny contains data.s3.deny[_]---package s3\ndeny contains 1\ndeny contains 2 if input.planned_values",
        "deny contains data.lib.all[_]---package lib\nall := input.planned_values.root_module.resources",
    ] {
        assert!(matches!(&problems(files)[..], [MissingField(field)] if field.name == "planned_values"), "{files}");
    }
}

#[test]
fn rules_that_work_have_no_defect_and_deny_once() {
    for files in [
        "import data.lib\ndeny contains lib.f(lib.caps.size)---package lib\nf(x) := x\ncaps := {\"size\": 1}",
        "import data.lib.f\ndeny contains f(1)---package lib\nf(x) := x",
        "deny contains x if some x in data.teams[_].deny---package teams.s3\ndeny contains 1",
        "import data.caps\nsize(caps) := caps.size\ndeny contains size({\"size\": 1})",
        "size := data.caps.size\ndeny contains 1 if { size == 1 with data.caps as {\"size\": 1} }",
        "deny contains 1 if { data.lib.big with input as {\"size\": 2} }---package lib\nbig if input.size > 1",
        "deny contains 1\ntest_it if { deny with input as parse_config(\"yaml\", data.fixture) }",
        "deny_types := {\"a\", \"b\"}\ndeny contains 1 if input.resource_changes[_].type in deny_types",
        "deny_all if true\ndeny_it(x) := x\ndeny_count := count(input)\ndeny contains deny_it(deny_count) if deny_all",
        "violation := [1] if input.resource_changes\ndeny_other := [1] if false",
        "default f(_) := 1\ndeny contains f(2) if print(\"data.a\", set()) # data.b",
    ] {
        let found = explain(Deny, files);
        assert_eq!((found.errors(), found.denials.len()), (Vec::new(), 1), "{files}");
    }
}

#[test]
fn a_set_that_nothing_reads_is_a_doubt_and_an_exception_lifts_no_denial() {
    let found = explain(Deny, "deny_big contains 1\nexception contains [\"big\"]\ndenied contains 1");
    assert_eq!((found.denials.len(), found.defects.len(), found.doubts.len()), (1, 0, 2));
}

#[test]
fn a_set_that_fails_takes_no_other_with_it() {
    for (rule, has_failed, unusable) in [
        ("deny contains time.now_ns()", true, 1),
        ("deny_late contains time.now_ns()", false, 1),
        ("deny_big contains to_number(\"x\")", true, 0),
        ("deny_big := count(input)", false, 1),
        ("warn contains to_number(\"x\")", false, 1),
    ] {
        let result = explain(Deny, &format!("{rule}\nviolation contains 1")).result();
        assert_eq!(
            (result.has_failed, result.unusable_rules.len(), result.denials.len()),
            (has_failed, unusable, 1),
            "{rule}"
        );
    }
}

#[test]
fn a_reviewer_s_rules_have_the_functions_of_a_policy_and_accept_nothing_with_a_defect() {
    let accepts =
        |condition: &str| explain(Accept, &format!("accept contains {{}} if {{ {condition} }}")).accepted.is_some();
    for condition in [
        "regex.match(`a`, `a`)",
        "glob.match(`*`, [], `a`)",
        "net.cidr_contains(`10.0.0.0/8`, `10.1.2.3`)",
        "walk(input, [_, _])",
    ] {
        assert!(accepts(condition), "{condition}");
    }
    for condition in
        ["not data.blocked.a", "not http.send({})", "[_, _] := walk(input)", "true }\ndeny contains 1 if { true"]
    {
        assert!(!accepts(condition), "{condition}");
    }
}

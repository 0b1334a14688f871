//! Custom rules in their sandbox: they return results, and an endless or memory-hungry rule ends only its own process.

#![allow(clippy::unwrap_used, reason = "a test fails in the shortest way")]

use plangate_plan::document::PlanDocument;
use plangate_policy::{AccessWidening, CustomRules, Policy};
use plangate_policy_checks::{GuardContext, PolicyChecks, RuleEngine as _};
use plangate_redacted_plan::RedactedPlan;
use plangate_rego::Sandbox;
use plangate_secrets::RedactionPolicy;

const PLAN: &str = r#"{"format_version":"1.2","resource_changes":[{"address":"aws_db_instance.orders","type":"aws_db_instance","change":{"actions":["update"],"before":{"password":"hunter2-hunter2","tags":{"owner":"a"}},"after":{"password":"hunter2-hunter2","tags":{}},"before_sensitive":{"password":true},"after_sensitive":{"password":true}}}]}"#;

fn rules(text: &str) -> CustomRules {
    CustomRules { modules: [("own.rego".to_owned(), format!("package main\nimport rego.v1\n{text}"))].into() }
}

fn sandbox() -> Sandbox {
    Sandbox::of(env!("CARGO_BIN_EXE_plangate-rego").into())
}

fn findings(text: &str) -> Vec<String> {
    let policy = Policy { own_rules: Some(rules(text)), access_widening: AccessWidening::Allow, ..Policy::default() };
    let document = PlanDocument::parse_untrusted(PLAN.as_bytes()).unwrap();
    let projection = RedactedPlan::from_plan(&document, &RedactionPolicy::default());
    let context = GuardContext::default();
    let outcome = PolicyChecks::evaluate_with(&sandbox(), Ok(&document), Some(&projection), &policy, &context);
    outcome.findings().iter().map(ToString::to_string).collect()
}

/// Rules `s0` to `s{times}`: texts, each twice as long as the one before. The first has 10 characters.
fn doubled(times: u32) -> String {
    let doubling = (1..=times).map(|n| format!("s{n} := concat(\"\", [s{}, s{}])\n", n - 1, n - 1));
    std::iter::once("s0 := \"0123456789\"\n".to_owned()).chain(doubling).collect()
}

#[test]
fn a_custom_rule_denies_a_missing_tag_and_sees_no_password() {
    let tags = r#"deny contains {"id": "owner-tag", "address": r.address} if { some r in input.resource_changes; not r.change.after.tags.owner }"#;
    assert_eq!(findings(tags), ["own-rule-denied aws_db_instance.orders owner-tag"]);
    let password =
        r#"deny contains "seen" if { some r in input.resource_changes; contains(r.change.after.password, "hunter2") }"#;
    assert!(findings(password).is_empty());
    let masked = r#"deny contains "masked" if { some r in input.resource_changes; r.change.after_sensitive.password }"#;
    assert_eq!(findings(masked), ["own-rule-denied deny"]);
}

#[test]
fn endless_and_memory_hungry_rules_return_no_result() {
    let circles = "f(x) := f(x + 1)\ndeny contains msg if { msg := f(1) }";
    assert_eq!(findings(circles), ["own-rule-error"]);
    let memory = format!("{}deny contains s39", doubled(39));
    assert_eq!(findings(&memory), ["own-rule-error"]);
    assert_eq!(findings("deny contains 1 if { time.now_ns() > 0 }")[0], "own-rule-error");
}

#[test]
fn the_limit_of_the_input_counts_its_own_bytes_and_cuts_nothing_off() {
    let with_quotes = |bytes: usize| format!("[{}\"\"]", "\"aaaaaaaaaaaaa\",".repeat(bytes / 16));
    let evaluates = |input: String| sandbox().evaluate(&rules("deny contains 1 if false"), input.as_bytes()).is_some();
    assert!(evaluates(with_quotes(4_000_000)));
    assert!(!evaluates(format!("[]{}", " ".repeat(4 * 1024 * 1024))));
}

#[test]
fn rules_have_a_depth_limit_and_an_output_limit() {
    let nested = format!("deny contains {}1{}", "[".repeat(10_000), "]".repeat(10_000));
    assert_eq!(findings(&nested), ["own-rule-error"], "a module that is nested without end");
    let mistake = sandbox().explain(&rules(&nested), None).unwrap().mistakes[0].to_string();
    assert_eq!(mistake, "own.rego:3: brackets are nested more than 20 levels deep");
    let long = format!("{}deny contains {{\"address\": sprintf(\"r%d-%s\", [n, s12])}}", doubled(12));
    let denials = |count| sandbox().evaluate(&rules(&format!("{long} if some n in numbers.range(1, {count})")), b"{}");
    assert!(denials(50).is_some(), "two megabytes");
    assert!(denials(150).is_none(), "six megabytes are more than an answer may have");
    let many = findings("deny contains {\"id\": sprintf(\"r%d\", [n])} if some n in numbers.range(1, 500)");
    assert_eq!(many.len(), 500, "many are all counted");
}

/// On macOS, this is the only limit of the process. The release workflow runs the test there.
#[test]
#[ignore = "waits 20 seconds: `make test-release` runs it"]
fn a_process_that_never_responds_ends_at_the_time_limit() {
    use std::os::unix::fs::PermissionsExt as _;

    let program = std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join("rules-without-a-response");
    std::fs::write(&program, "#!/bin/sh\nexec /bin/sleep 300\n").unwrap();
    std::fs::set_permissions(&program, std::fs::Permissions::from_mode(0o755)).unwrap();

    let began = std::time::Instant::now();
    assert_eq!(Sandbox::of(program).evaluate(&rules("deny contains 1"), b"{}"), None);
    assert!((20..120).contains(&began.elapsed().as_secs()), "{:?}", began.elapsed());
}

#[test]
fn another_program_returns_no_result() {
    assert_eq!(Sandbox::of("/nowhere/to/be/found".into()).evaluate(&rules("deny contains 1"), b"{}"), None);
    assert_eq!(Sandbox::of("/bin/true".into()).evaluate(&rules("deny contains 1"), b"{}"), None);
}

#[test]
fn a_rule_that_can_never_match_asks_a_person_and_names_the_field() {
    let size = |field: &str| {
        findings(&format!(
            r#"deny contains "size" if {{ some r in input.resource_changes; r.{field}; r.change.after.size > 1 }}"#
        ))
    };
    assert_eq!(size("planned_values"), ["own-rule-error planned_values"]);
    assert!(size("mode").is_empty());
}

#[test]
fn an_explanation_has_messages_and_errors() {
    let explain = |text: &str| sandbox().explain(&rules(text), Some(b"{}")).unwrap();
    assert_eq!(
        explain("deny contains \"ask the storage team\"").denials[0].message.as_deref(),
        Some("ask the storage team")
    );
    assert_eq!(explain("deny contains {\"msg\": \"ask\"}").denials[0].message.as_deref(), Some("ask"));
    for (text, message) in [
        ("deny[x] { x := 1 }", "own.rego:3: `if` keyword is required before rule body: write"),
        ("deny contains x if startwith(\"a\", \"b\")", "own.rego:3: the function `startwith` is not available"),
        ("deny contains 1 if 1 >", "own.rego:3: "),
        ("denied contains 1", "own.rego:3: `denied` is not evaluated; `package main` needs the set `deny`"),
    ] {
        let mistake = explain(text).errors().concat();
        assert!(mistake.starts_with(message), "{text}: {mistake}");
    }
    let other =
        CustomRules { modules: [("a.rego".to_owned(), "\npackage storage\ndeny contains 1".to_owned())].into() };
    let mistake = sandbox().explain(&other, None).unwrap().mistakes[0].to_string();
    assert_eq!(mistake, "a.rego:2: the rules of `package storage` are not evaluated; write `package main`");
}

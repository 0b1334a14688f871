//! The unmarked copies that stay readable, and the similar ones that stay redacted.

use plangate_base::pattern::Pattern;
use plangate_plan::document::PlanDocument;
use plangate_redacted_plan::{RedactedPlan, RedactedPlanView, Shown};
use plangate_secrets::RedactionPolicy;
use serde_json::{Value, json};

const OWN: &str = "111122223333";
const OTHER: &str = "444455556666";

/// A plan with a marked `source.a.value`, and a resource whose unmarked attributes change.
fn plan(marked: impl Into<Value>, before: Value, after: Value) -> Value {
    json!({"format_version": "1.2", "resource_changes": [
        {"address": "source.a", "type": "source", "change": {"actions": ["create"], "after": {"value": marked.into()}, "after_sensitive": {"value": true}}},
        {"address": "aws_lambda_function.a", "type": "aws_lambda_function", "change": {"actions": ["update"], "before": before, "after": after}},
    ]})
}

fn redacted_by(plan: &Value, policy: &RedactionPolicy) -> Vec<String> {
    let projection =
        RedactedPlan::from_plan(&PlanDocument::parse_untrusted(plan.to_string().as_bytes()).unwrap(), policy);
    let view = RedactedPlanView::parse(projection.bytes()).unwrap();
    assert_eq!(view.resources[0].attributes[0].after, Some(Shown::Sensitive), "a marked place stays redacted");

    let redacted = view.resources[1].attributes.iter().filter(|attribute| attribute.after == Some(Shown::Sensitive));
    redacted.map(|attribute| attribute.path.clone()).collect()
}

fn redacted(plan: &Value) -> Vec<String> {
    redacted_by(plan, &RedactionPolicy::default())
}

/// Checks that `path` is readable, but not if the marked value is withheld or a workspace secret.
#[track_caller]
fn assert_relaxed(plan: &Value, path: &str) {
    let path = path.to_owned();
    assert!(!redacted(plan).contains(&path), "{plan}");
    assert!(redacted_by(plan, &withhold("value")).contains(&path), "{plan}");

    let mut with_variable = plan.clone();
    with_variable["variables"] = json!({"secret": plan["resource_changes"][0]["change"]["after"]});
    let policy = RedactionPolicy::default().with_secret_variables(vec!["secret".to_owned()]);
    assert!(redacted_by(&with_variable, &policy).contains(&path), "{plan}");
}

fn withhold(path: &str) -> RedactionPolicy {
    RedactionPolicy::default().withhold(vec![Pattern::new("source").unwrap()], vec![Pattern::new(path).unwrap()])
}

#[test]
fn the_words_of_the_policy_language_are_not_searched_for() {
    let copy = |word: &str| json!({"policy": format!(r#"{{"Statement": ["{word}"]}}"#)});
    for word in ["Allow", "Deny", "Service", "2012-10-17", "Resource", "ForAnyValue:StringLike"] {
        assert_relaxed(&plan(word, json!({}), copy(word)), "policy");
    }
    for word in ["Allow7", "allowed", "Denyse"] {
        assert_eq!(redacted(&plan(word, json!({}), copy(word))), ["policy"]);
    }

    let inside_marked = plan(json!({"effect": "Allow"}), json!({}), copy("Allow"));
    assert_eq!(redacted_by(&inside_marked, &withhold("value.effect")), ["policy"]);
}

#[test]
fn only_the_accounts_that_the_run_displays_are_not_searched_for() {
    let image = |account| format!("{account}.dkr.ecr.eu-west-1.amazonaws.com/app");
    let accounts = json!({"prod": OWN, "audit": OTHER, "role": "walnut-7-role"}).to_string();
    let mut plan = plan(accounts, json!({}), json!({"own": image(OWN), "other": image(OTHER)}));
    assert_eq!(redacted(&plan), ["other", "own"]);

    plan["plangate_setup"] = json!({"account": OWN});
    assert_eq!(redacted(&plan), ["other"]);
    assert_relaxed(&plan, "own");

    for (role, expected) in [
        (json!({"constant_value": format!("arn:aws:iam::{OTHER}:role/deploy")}), &["own"][..]),
        (json!({"constant_value": format!("arn:aws:iam::{OTHER}:role/walnut-7-role")}), &["other", "own"]),
        (json!({"references": ["var.role"]}), &["other", "own"]),
    ] {
        plan["plangate_providers"] = json!({"blocks": {"aws": {"assume_role": [{"role_arn": role}]}}});
        assert_eq!(redacted(&plan), expected, "{role}");
    }
}

#[test]
fn a_runtime_in_a_marked_document_is_readable_only_as_a_runtime() {
    let before = json!({"runtime": "python3.11", "compatible_runtimes": ["python3.11"]});
    let after = |name: &str| json!({"runtime": name, "compatible_runtimes": [name], "description": name});
    let build_plan = |name: &str| json!({"filename": "builds/app.zip", "runtime": name}).to_string();

    for name in ["python3.12", "nodejs20.x", "provided.al2023"] {
        let mut plan = plan(build_plan(name), before.clone(), after(name));
        assert_eq!(redacted(&plan), ["description"]);
        assert_relaxed(&plan, "runtime");

        // Release 0.4 has recorded both places as redacted.
        plan["plangate_former"] = json!({"secrets": [build_plan("python3.11"), "python3.11"]});
        assert_eq!(redacted(&plan), ["description"]);
    }

    for (marked, name) in [
        (json!("python3.12"), "python3.12"),
        (json!(build_plan("python3.12-walnut")), "python3.12-walnut"),
        (json!([build_plan("python3.12"), "thon3.1"]), "python3.12"),
    ] {
        assert_eq!(
            redacted(&plan(marked, before.clone(), after(name))),
            ["compatible_runtimes", "description", "runtime"]
        );
    }
}

#[test]
fn the_image_and_the_host_in_marked_json_are_not_searched_for() {
    let image = "registry.example.com/shop:2";
    let host = "orders.c9akciq32.eu-west-1.rds.amazonaws.com";
    for (marked, name) in [
        (json!([{"name": "web", "image": image, "environment": [{"name": "A", "value": "walnut7-kettle"}]}]), image),
        (json!({"host": host, "password": "walnut7-kettle"}), host),
    ] {
        let mut plan = plan(marked.to_string(), json!({}), json!({"copy": name, "other": "walnut7-kettle"}));
        assert_relaxed(&plan, "copy");
        assert_eq!(redacted(&plan), ["other"]);

        plan["plangate_former"] = json!({"secrets": [name, marked.to_string()]});
        assert_eq!(redacted(&plan), ["other"], "release 0.5 has recorded the copy");
    }

    for (marked, secret) in [
        (json!({"image": image}), image),
        (json!({"name": "web", "image": "bob:walnut7@registry/shop"}), "bob:walnut7@registry/shop"),
        (json!({"host": "db.example.com/walnut7"}), "db.example.com/walnut7"),
        (json!({"host": host, "token": host}), host),
        (json!(host), host),
    ] {
        let marked = marked.as_str().map_or_else(|| marked.to_string(), str::to_owned);
        assert_eq!(redacted(&plan(marked, json!({}), json!({"copy": secret}))), ["copy"], "{secret}");
    }
}

#[test]
fn the_values_in_marked_yaml_are_searched_for_like_those_in_json() {
    let copies = json!({"a_item": "kd83hsPq01xZ", "b_inline": "Pq81mmZx77aa", "c_short": "Rw7x2q", "d_escaped": "Hazel-Wren",
        "e_nested": "walnut7-kettle", "f_alias": "zqap", "size": "512Mi", "user": "orders_app"});
    let yaml = "a:\n  seeds:\n    - &one kd83hsPq01xZ\n  again: *one\n  users: [Pq81mmZx77aa, {username: orders_app}]\n---\n\
        b: {cookie: Rw7x2q, x: &p zqap, password: *p, size: 512Mi, salt: \"Hazel\\x2dWren\", more: '[\"walnut7-kettle\"]'}\n";

    let in_json = json!({"values": yaml}).to_string();
    for marked in [yaml.to_owned(), format!("\u{feff}{}", yaml.replace('\n', "\r\n")), format!("{yaml}c: [\n"), in_json]
    {
        let redacted = redacted(&plan(marked.clone(), json!({}), copies.clone()));
        assert_eq!(redacted, ["a_item", "b_inline", "c_short", "d_escaped", "e_nested", "f_alias"], "{marked}");
    }
    assert_eq!(redacted(&plan("- ".repeat(100_000), json!({}), copies)), [""; 0]);
}

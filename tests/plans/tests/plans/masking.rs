//! What people read of plans with secrets: no secret, and everything else.

#[path = "../../../../shared/core/redacted-plan/tests/redacted_plan/masking/plans.rs"]
mod plans;

use plangate_auto_approval::rules;
use plangate_overview::{Overview, TextStyle};
use plangate_plan::document::PlanDocument;
use plangate_redacted_plan::{RedactedPlan, RedactedPlanView};
use plangate_secrets::RedactionPolicy;
use serde_json::{Value, json};

use plans::*;

/// Checks the text for people, without its alignment. What is `absent` is not in the bytes either.
#[track_caller]
fn reads(plan: &Value, present: &[&str], absent: &[&str]) {
    let bytes = bytes(plan, &RedactionPolicy::default());
    let text = read(&bytes);
    assert!(present.iter().all(|part| text.contains(part)), "{text}");
    assert!(!absent.iter().any(|part| text.contains(part) || bytes.contains(part)), "{bytes}");
}

fn read(bytes: &str) -> String {
    let text = Overview::of(&RedactedPlanView::parse(bytes.as_bytes()).unwrap()).text(&TextStyle::default());
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

#[test]
fn a_policy_stays_readable_beside_an_arn_and_beside_a_secret() {
    for (marked, absent) in [(ARN, "sensitive"), (SECRET, SECRET)] {
        let policy = |actions: &[&str]| json!({"Statement": [{"Action": actions, "Resource": marked}]}).to_string();
        let plan = plan(marked, policy(&["dynamodb:Query"]), policy(&["dynamodb:Query", "dynamodb:DeleteTable"]));
        reads(&plan, &["+ text.Statement[0].Action[1] = \"dynamodb:DeleteTable\""], &[absent, "may change"]);
    }
}

#[test]
fn a_copy_hides_all_its_lines_and_no_others() {
    let long: String = (0..900).map(|n| format!("row {n} of it\n")).collect();
    for secret in ["0123456789abcdef0123456789\nend of it", "start of it\nend of it", &long] {
        let values = |n: u8| json!([format!("key: |\n  {}\nreplicas: {n}\n", secret.replace('\n', "\n  "))]);
        reads(
            &plan(secret, values(2), values(3)),
            &["(partly sensitive)", "replicas: 2", "replicas: 3"],
            &["of it", "0123", "new sens"],
        );
    }
    reads(&plan(SECRET, "", "a: 1\npurple-\nwindow\nb: 2"), &["a: 1", "b: 2"], &["purple", "window"]);
    let token = "0123456789abcdef0123";
    reads(&plan(token, "", format!("login {token}\nreboot\n")), &["reboot"], &[token]);
    reads(&plan(SECRET, SECRET, "0.0.0.0/0"), &["0.0.0.0/0"], &[SECRET]);
    reads(&plan(SECRET, "{}", json!({SECRET: 1}).to_string()), &["(sensitive value, changes)"], &[SECRET]);
}

#[test]
fn the_former_value_of_a_secret_variable_is_hidden_with_the_new_one() {
    for (before, after) in [
        ("n: 22\nlogin: former\n", "n: 33\nlogin: purple-window\n"),
        ("n: 22\nold_name: former\n", "n: 33\nlogin: purple-window\n"),
        (r#"{"n":22,"login":"former"}"#, r#"{"n":33,"login":"purple-window"}"#),
    ] {
        let plan = with_variable(plan("", before, after), 3, "secret", SECRET);
        reads(&plan, &["22", "33", "(new sensitive value)"], &["former", SECRET]);
    }
}

#[test]
fn no_change_of_a_hidden_part_reads_as_none() {
    let text = |one: &str, other: &str| json!({"a": [one, other]}).to_string();
    for after in
        [text("red apple", SECRET), text("(sensitive value)", "red apple"), text(&format!("{SECRET}*"), "red apple")]
    {
        reads(&plan(json!([SECRET, "red apple"]), text(SECRET, "red apple"), after), &["~ text.a["], &[SECRET]);
    }
    let literal = row("app", json!({"a": "x"}), json!({"a": "y", "a (outline)": "z"}), json!({"a": true}));
    reads(
        &json!({"format_version": "1.2", "resource_changes": [literal]}),
        &["a = (sensitive value, changes)", "\"z\""],
        &[],
    );
}

#[test]
fn a_hidden_value_changes_or_is_left_out_and_nothing_is_derived_from_it() {
    let project = |old: &str, new: &str| {
        let mask = json!({"rotated": true, "same": true, "unset": true, "added": true, "dropped": true, "later": true});
        let before = json!({"rotated": old, "same": old, "unset": "", "added": null, "dropped": old, "later": old});
        let after = json!({"rotated": new, "same": old, "unset": null, "added": new, "dropped": null});
        let mut updated = row("app", before, after, mask.clone());
        updated["change"]["after_unknown"] = json!({"later": true});
        let created = row("new", Value::Null, json!({"unset": null}), mask);
        bytes(&json!({"format_version": "1.2", "resource_changes": [updated, created]}), &RedactionPolicy::default())
    };
    assert_eq!(project("one", "two"), project(SECRET, "another\nlonger one"));
    let text = read(&project("one", "two"));
    for line in [
        "~ rotated = (sensitive value, changes)",
        "+ added = (sensitive value)",
        "- dropped = (sensitive value)",
        "later = (sensitive value, may change)",
    ] {
        assert!(text.contains(line), "{text}");
    }
    assert!(!text.contains("same") && !text.contains("unset ="), "{text}");
}

#[test]
fn a_partly_hidden_value_stays_hidden_for_rules_and_in_format_1() {
    let bytes = bytes(&plan(SECRET, format!("n: 2\n{SECRET}"), format!("n: 3\n{SECRET}")), &RedactionPolicy::default());
    let view = RedactedPlanView::parse(bytes.as_bytes()).unwrap();
    assert!(bytes.contains("n: 3"));
    for other in [rules::input(bytes.as_bytes(), rules::Circumstances::default()).unwrap(), view.to_format_1().unwrap()]
    {
        assert!(!String::from_utf8(other).unwrap().contains("known"));
    }
    assert!(RedactedPlanView::parse(bytes.replace("text (outline)", "zone (outline)").as_bytes()).is_err());
}

#[test]
fn a_variable_has_a_value_only_if_it_is_explicit_and_no_runner_of_0_2_has_stored_it() {
    let given = |runner, source| with_variable(plan("", "a", "b"), runner, source, SECRET);
    reads(&given(3, "repository"), &["v = (not shown) (repository)"], &[SECRET]);
    assert!(shows(&given(3, "proposal"), SECRET));
    assert!(!shows(&given(2, "proposal"), SECRET), "it may have reached a provider");
}

#[test]
fn a_secret_that_moves_in_a_list_hides_nothing_beside_it() {
    let before = || json!([[SECRET, "--safe"], [true, false]]);
    reads(&marked(before(), json!([["--privileged", SECRET], [false, true]])), &["--privileged", "--safe"], &[SECRET]);
    let inserted = marked(before(), json!([[7, SECRET, "--safe"], [false, true, false]]));
    reads(&inserted, &["(partly sensitive) + a[0] = 7 Plan"], &[SECRET]);
    let unmarked = plan(SECRET, json!([SECRET, "--safe"]), json!(["-v", SECRET, "--safe"]));
    reads(&unmarked, &["(partly sensitive) + text[0] = \"-v\" Plan"], &[SECRET]);
    let first_mark = json!([[{"n": "AUTH", "v": "none"}, {"n": "PW", "v": SECRET}], [{}, {"v": true}]]);
    reads(&marked(json!([[{"n": "PW", "v": "q7"}], false]), first_mark), &["AUTH", "none"], &["q7", SECRET]);
}

#[test]
fn hidden_lines_that_change_places_are_not_equal() {
    let text = |one, other| format!("x\n{one} {SECRET}\nm\n{other} {SECRET}\ny");
    let swapped = plan(SECRET, text("allow", "deny"), text("deny", "allow"));
    reads(&swapped, &["(sensitive value 1)", "(sensitive value 2)"], &["equal line", SECRET]);
}

#[test]
fn a_variable_that_feeds_a_secret_is_not_listed() {
    let given = |marked| with_variable(plan(marked, "a", "b"), 3, "proposal", SECRET);
    for marked in ["Bearer purple-window", "PURPLE-WINDOW", "Basic dTpwdXJwbGUtd2luZG93"] {
        reads(&given(marked), &["v = (not shown)"], &[SECRET]);
    }
    for sensitive in [true, false] {
        let call = |input: &str, from: &str, module| json!({"module_calls": {"m": {"expressions": {input: {"references": [from]}}, "module": module}}});
        let inner = call("t", "var.u", json!({"variables": {"t": {"sensitive": sensitive}}}));
        let mut plan = given("another");
        plan["configuration"] = json!({"root_module": call("u", "var.v", inner)});
        assert_eq!(shows(&plan, SECRET), !sensitive);
    }
}

#[test]
fn a_change_of_the_mark_alone_has_a_line() {
    reads(&marked(json!([SECRET, true]), json!([SECRET, false])), &["~ a = ", "no longer marked"], &[SECRET]);
    reads(&marked(json!([SECRET, false]), json!([SECRET, true])), &["~ a = ", "only its mark changes"], &[SECRET]);
    reads(&marked(json!([null, true]), json!([null, false])), &[], &["mark"]);
}

#[test]
fn only_a_changed_row_causes_a_replacement() {
    let mut plan = plan("", json!(["x", "y", {"name": "n", "p": 1}]), json!(["y", "x", {"name": "n", "p": 2}]));
    plan["resource_changes"][1]["change"]["actions"] = json!(["delete", "create"]);
    plan["resource_changes"][1]["change"]["replace_paths"] = json!([["text"]]);
    reads(&plan, &["(only its position changes, which causes", "1 -> 2 (causes"], &["\"n\" (causes"]);
}

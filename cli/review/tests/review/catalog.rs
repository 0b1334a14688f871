//! What the catalog says about a resource type reaches the review.

use serde_json::{Value, json};

use crate::project::{Project, plan, row};

/// Reviews one change. `null` as a side makes it a creation or a deletion.
fn review(kind: &str, before: &str, after: &str) -> Value {
    let [before, after] = [before, after].map(|side| serde_json::from_str(side).unwrap());
    let action = match (&before, &after) {
        (Value::Null, _) => "create",
        (_, Value::Null) => "delete",
        _ => "update",
    };
    let plan = plan([row(&format!("{kind}.a"), action, &before, &after)]);
    Project::with_plan(&plan).json("-")["plans"][0].take()
}

/// The severity and the reasons of each finding, or without any the verdict.
fn summary(review: &Value) -> String {
    let findings = review["findings"].as_array().unwrap().iter().map(|finding| {
        let words = std::iter::once(&finding["severity"]).chain(finding["reasons"].as_array().unwrap());
        Vec::from_iter(words.filter_map(Value::as_str)).join(" ")
    });
    let findings = Vec::from_iter(findings).join(", ");
    if findings.is_empty() { review["verdict"].as_str().unwrap().to_owned() } else { findings }
}

#[test]
fn each_case_has_its_result() {
    let lines = include_str!("catalog.txt").lines().zip(1..);
    let wrong = lines.filter(|(line, _)| !line.is_empty() && !line.starts_with('#')).filter_map(|(line, number)| {
        let [kind, before, after, expected] = Vec::from_iter(line.split(" | ")).try_into().unwrap();
        let found = summary(&review(kind, before, after));
        (found != expected)
            .then(|| format!("cli/review/tests/review/catalog.txt:{number}: `{found}`, and not `{expected}`"))
    });
    let wrong = Vec::from_iter(wrong);
    assert!(wrong.is_empty(), "\n{}", wrong.join("\n"));
}

#[test]
fn only_a_visible_skip_destroy_says_that_the_object_stays() {
    let headline = |kind: &str, actions: &[&str], is_sensitive: bool| {
        let values = json!({ "name": "a", "skip_destroy": true });
        let after = if actions == ["delete"] { &Value::Null } else { &values };
        let mut change = row(&format!("{kind}.a"), "delete", &values, after);
        change["change"]["actions"] = json!(actions);
        change["change"]["before_sensitive"] = json!({ "skip_destroy": is_sensitive });
        let review = Project::with_plan(&plan([change])).json("-");
        assert_eq!(review["verdict"], "needs-review");
        review["findings"][0]["headline"].as_str().unwrap().to_owned()
    };

    for kind in ["aws_lambda_function", "aws_cloudwatch_log_group"] {
        assert!(headline(kind, &["delete"], false).ends_with("removed from the state, but not destroyed"), "{kind}");
        assert!(headline(kind, &["delete", "create"], false).ends_with("the old one stays behind unmanaged"), "{kind}");
    }
    assert!(headline("aws_lambda_function", &["delete"], true).ends_with("will be destroyed"));
    assert!(headline("aws_cloudwatch_log_group", &["delete"], true).ends_with("may be lost"));
}

#[test]
fn a_new_value_of_a_secret_is_a_revision_and_a_move_to_another_secret_is_not() {
    for (secret, expected) in
        [("mail", "low protected-resource-replaced"), ("other", "critical protected-resource-replaced")]
    {
        let [before, after] = ["mail", secret].map(|id| json!({ "secret_id": id }));
        let mut change = row("aws_secretsmanager_secret_version.a", "delete", &before, &after);
        change["change"]["actions"] = json!(["delete", "create"]);
        let review = Project::with_plan(&plan([change])).json("-")["plans"][0].take();
        assert_eq!((summary(&review).as_str(), &review["verdict"]), (expected, &json!("needs-review")));
    }
}

#[test]
fn only_an_interface_endpoint_joins_the_default_security_group() {
    for (kind, findings) in [("Gateway", 0), ("Interface", 1)] {
        let mut change = row("aws_vpc_endpoint.a", "create", &Value::Null, &json!({ "vpc_endpoint_type": kind }));
        change["change"]["after_unknown"] = json!({ "security_group_ids": true });
        let block = json!({ "address": "aws_vpc_endpoint.a", "mode": "managed", "type": "aws_vpc_endpoint", "name": "a", "expressions": {} });
        let mut plan = plan([change]);
        plan["configuration"] = json!({ "root_module": { "resources": [block] } });
        let shown = Project::with_plan(&plan).review("-").out;
        assert_eq!(shown.matches("default security group").count(), findings, "{shown}");
    }
}

//! Policies, network rules and container definitions that are unknown until apply.

use plangate_overview::{Overview, TextStyle};

use super::references::{DOCUMENT, entry, new, of_run, read};
use super::*;

const POLICY: &str = "aws_s3_bucket_policy.logs";

fn overview(plan: &Value) -> Overview {
    let text = plan.to_string();
    let document = PlanDocument::parse_untrusted(text.as_bytes()).unwrap();
    let projection = RedactedPlan::from_plan(&document, &Policy::default().withhold().unwrap());
    Overview::of(&RedactedPlanView::parse(projection.bytes()).unwrap())
}

fn is_reviewable(plan: &Value) -> bool {
    overview(plan).unreviewable_warning().is_none()
}

#[test]
fn unknown_definitions_cannot_be_reviewed_but_unknown_identifiers_can() {
    for [resource_type, values, expected] in table(include_str!("unreviewable.txt")) {
        let expected = match expected {
            "-" => None,
            count => Some(format!("{count} cannot be reviewed")),
        };
        for (action, before) in [("create", Value::Null), ("update", json!({}))] {
            let change = entry(&format!("{resource_type}.x"), action, before, parsed(values));
            let warning = overview(&of_run([change], &json!({}))).unreviewable_warning();
            assert_eq!(
                warning.map(|one| one.headline.to_string().split(", because").next().unwrap().to_owned()),
                expected,
                "{resource_type} {values}"
            );
        }
    }
}

#[test]
fn a_bucket_tag_makes_a_merged_policy_unreviewable() {
    let bucket = |tags: Value| json!({ "arn": "arn:aws:s3:::logs", "tags": tags });
    let denial = json!([{ "Effect": "Deny", "Principal": "*", "Action": "s3:*", "Resource": "arn:aws:s3:::logs/*" }]);
    let changes = [
        entry("aws_s3_bucket.logs", "update", bucket(json!({})), bucket(json!({ "Team": "a" }))),
        entry(DOCUMENT, "read", Value::Null, json!({ "json": "?", "source_policy_documents": "?" })),
        entry(POLICY, "update", json!({ "policy": iam(denial) }), json!({ "policy": "?" })),
    ];
    let overview = overview(&of_run(changes, &json!({ POLICY: { "policy": format!("@{DOCUMENT}.json") } })));

    assert_eq!(
        overview.unreviewable_warning().unwrap().to_note(),
        "Warning: 1 policy cannot be reviewed, because it is unknown until apply: aws_s3_bucket_policy.logs (policy). \
         First apply what it depends on (such as aws_s3_bucket.logs) in a partial plan with --target, then plan again."
    );
    assert!(overview.not_compared().unwrap().ends_with("could not be compared: aws_s3_bucket_policy.logs (policy)"));
}

#[test]
fn a_computed_attribute_counts_only_if_the_configuration_sets_it() {
    for (address, name) in [
        ("aws_s3_bucket.x", "policy"),
        ("aws_kms_key.x", "policy"),
        ("aws_vpc_endpoint.x", "policy"),
        ("aws_iam_role.x", "inline_policy"),
        ("aws_security_group.x", "ingress"),
        ("azurerm_network_security_group.x", "security_rule"),
    ] {
        for (expressions, is_unset) in [(json!({}), true), (json!({ name: { "references": ["local.a"] } }), false)] {
            let mut plan = plan([new(address, json!({ name: "?" }))]);
            plan["configuration"] =
                json!({ "root_module": { "resources": [{ "address": address, "expressions": expressions }] } });
            assert_eq!(is_reviewable(&plan), is_unset, "{address}");
            assert_eq!(overview(&plan).not_compared().is_none(), is_unset, "{address}");
        }
    }
}

#[test]
fn a_required_attribute_counts_without_the_configuration() {
    assert!(!is_reviewable(&plan([new("aws_iam_policy.x", json!({ "policy": "?" }))])));
    assert!(!is_reviewable(&plan([new("aws_ecs_task_definition.x", json!({ "container_definitions": "?" }))])));
}

#[test]
fn a_deferred_document_is_reviewable_if_only_arns_are_unknown() {
    let document = format!("@{DOCUMENT}.json");
    for (resource, expression, policy, expected) in [
        ("*", "=*", document.as_str(), true),
        ("?", "@aws_sqs_queue.q.arn", &document, true),
        ("?", "@aws_sqs_queue.q.name", &document, false),
        ("?", "function", &document, false),
        ("*", "=*", "function", false),
    ] {
        let changes = [
            new("aws_sqs_queue.q", json!({ "arn": "?", "name": "?" })),
            read(json!([{ "actions": ["sqs:SendMessage"], "resources": [resource] }])),
            new("aws_iam_role.x", json!({ "inline_policy": [{ "name": "a", "policy": "?" }] })),
            new(POLICY, json!({ "policy": "?" })),
        ];
        let expressions = json!({
            DOCUMENT: { "statement": [{ "resources": [expression] }] },
            "aws_iam_role.x": { "inline_policy": [{ "policy": policy }] },
            POLICY: { "policy": policy },
        });
        assert_eq!(is_reviewable(&of_run(changes, &expressions)), expected, "{expression} {policy}");
    }
}

#[test]
fn the_diff_shows_the_known_part_of_an_encoded_policy() {
    for (resource, placeholder, expected) in [
        ("@aws_s3_bucket.logs.arn", "\"(known after apply: aws_s3_bucket.logs.arn)\"", true),
        ("function", "\"(known after apply)\"", false),
    ] {
        let statement = json!({ "Effect": "=Allow", "Principal": { "AWS": "=444455556666" }, "Resource": resource });
        let changes = [new("aws_s3_bucket.logs", json!({ "arn": "?" })), new(POLICY, json!({ "policy": "?" }))];
        let plan = of_run(changes, &json!({ POLICY: { "policy": { "jsonencode": { "Statement": [statement] } } } }));

        let diff = overview(&plan).text(&TextStyle::default());
        assert!(diff.contains("444455556666") && diff.contains(placeholder), "{diff}");
        assert_eq!(is_reviewable(&plan), expected);
    }
}

#[test]
fn comparisons_also_name_other_unknown_values_and_redacted_ones() {
    let before = json!({ "user_data": "a", "password": "old" });
    let mut change = row("instance", before, json!({ "user_data": "?", "password": "new" }));
    change["change"]["after_sensitive"] = json!({ "password": true });

    let limit = overview(&plan([change])).not_compared().unwrap();
    assert!(limit.ends_with(": aws_instance.x (password), aws_instance.x (user_data)"), "{limit}");
}

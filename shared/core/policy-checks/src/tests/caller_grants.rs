//! Grants to the ARN from `aws_caller_identity`, in plans without their files. The runner's tests have those with them.

use serde_json::{Value, json};

use super::*;

const ROLE: &str = "arn:aws:iam::111122223333:role/viewer";
const SESSION: &str = "arn:aws:sts::111122223333:assumed-role/viewer/now";
const FORMER_SESSION: &str = "arn:aws:sts::111122223333:assumed-role/viewer/then";
const ACCOUNT: &str = "arn:aws:iam::111122223333:root";

fn change(kind: &str, action: &[&str], before: &Value, after: &Value) -> Value {
    json!({ "address": format!("{kind}.x"), "type": kind, "provider_name": "p/aws",
        "change": { "actions": action, "before": before, "after": after } })
}

fn document(rows: &[Value], variables: &Value) -> String {
    let source = |kind: &str, values: Value| json!({ "address": format!("data.{kind}.me"), "mode": "data", "type": kind, "name": "me", "values": values });
    let sources = [
        source("aws_caller_identity", json!({ "arn": SESSION })),
        source("aws_iam_session_context", json!({ "arn": SESSION, "issuer_arn": ROLE })),
    ];
    let block = json!({ "address": "data.aws_caller_identity.me", "mode": "data", "type": "aws_caller_identity", "name": "me" });
    json!({ "format_version": "1.2", "resource_changes": rows, "variables": variables,
        "prior_state": { "values": { "root_module": { "resources": sources } } },
        "configuration": { "root_module": { "resources": [block] } } })
    .to_string()
}

fn fails(rows: &[Value]) -> bool {
    evaluate(&document(rows, &json!({})), &lenient()).forbid().iter().any(ForbidMatch::is_blocking)
}

fn key(principals: &[&str], action: &str) -> Value {
    let statement = json!({ "Effect": "Allow", "Principal": { "AWS": principals }, "Action": action, "Resource": "*" });
    json!({ "policy": json!({ "Version": "2012-10-17", "Statement": [statement] }).to_string() })
}

#[test]
fn only_what_a_policy_newly_allows_the_caller_fails() {
    let (sign, all) = ("kms:Sign", "kms:*");
    for (before, after, expected) in [
        (key(&[ACCOUNT], all), key(&[ACCOUNT, SESSION], all), true),
        (key(&[ACCOUNT], all), key(&[ROLE], all), true),
        (key(&[FORMER_SESSION], sign), key(&[SESSION], all), true),
        (key(&[FORMER_SESSION], all), key(&[SESSION], all), false),
        (key(&[FORMER_SESSION], all), key(&[SESSION], sign), false),
        (key(&[ROLE], all), key(&[ROLE, ACCOUNT], all), false),
        (key(&[ROLE], all), key(&[ACCOUNT], all), false),
    ] {
        for action in [&["update"][..], &["delete", "create"]] {
            assert_eq!(fails(&[change("aws_kms_key", action, &before, &after)]), expected, "{before} {after}");
        }
    }
    assert!(!fails(&[change("aws_kms_key", &["delete"], &key(&[ROLE], all), &Value::Null)]));
}

#[test]
fn a_resource_that_is_a_grant_fails_if_it_is_new_or_grants_something_else() {
    let kind = "aws_eks_access_policy_association";
    let grant = |policy: &str| json!({ "principal_arn": ROLE, "policy_arn": format!("arn:aws:eks::aws:cluster-access-policy/{policy}") });
    let (view, admin) = (grant("AmazonEKSViewPolicy"), grant("AmazonEKSClusterAdminPolicy"));
    assert!(fails(&[change(kind, &["create"], &Value::Null, &admin)]));
    assert!(fails(&[change(kind, &["delete", "create"], &view, &admin)]));
    assert!(!fails(&[change(kind, &["delete", "create"], &admin, &admin)]));
}

#[test]
fn only_an_attribute_that_says_who_gets_access_fails() {
    let stamp = json!([{ "variables": { "BY": SESSION } }]);
    for (kind, after, expected) in [
        ("aws_lambda_function", json!({ "role": "arn:aws:iam::111122223333:role/app", "environment": stamp }), false),
        ("aws_ssm_parameter", json!({ "insecure_value": SESSION, "tags": { "admin": SESSION } }), false),
        ("aws_kms_grant", json!({ "grantee_principal": ROLE, "operations": ["Decrypt"] }), true),
        ("aws_lakeformation_data_lake_settings", json!({ "admins": [ROLE] }), true),
        (
            "aws_iam_role_policy_attachment",
            json!({ "role": "viewer", "policy_arn": "arn:aws:iam::aws:policy/AdministratorAccess" }),
            true,
        ),
        (
            "aws_opensearch_domain",
            json!({ "advanced_security_options": [{ "master_user_options": [{ "master_user_arn": ROLE }] }] }),
            true,
        ),
    ] {
        assert_eq!(fails(&[change(kind, &["create"], &Value::Null, &after)]), expected, "{kind}");
    }
}

#[test]
fn a_document_that_waits_for_the_apply_fails_unless_its_policy_had_the_role() {
    let statement = json!({ "effect": "Allow", "actions": ["kms:*"], "principals": [{ "type": "AWS", "identifiers": [ROLE] }], "resources": [null] });
    let mut read = change("aws_iam_policy_document", &["read"], &Value::Null, &json!({ "statement": [statement] }));
    read["address"] = json!("data.aws_iam_policy_document.x");
    read["mode"] = json!("data");
    read["change"]["after_unknown"] = json!({ "json": true, "statement": [{ "resources": [true] }] });
    for (principals, expected) in
        [(&[ACCOUNT][..], true), (&[ROLE], false), (&[ROLE, ACCOUNT], true), (&[ACCOUNT, ROLE], true)]
    {
        let mut rows = vec![read.clone()];
        for (number, principal) in principals.iter().enumerate() {
            let mut update = change("aws_kms_key", &["update"], &key(&[principal], "kms:*"), &json!({}));
            update["address"] = json!(format!("aws_kms_key.x{number}"));
            update["change"]["after_unknown"] = json!({ "policy": true });
            rows.push(update);
        }
        assert_eq!(fails(&rows), expected, "{principals:?}");
    }
}

#[test]
fn a_listed_or_literal_grant_is_only_a_finding_and_a_review_without_an_installation_has_neither() {
    let rows = [change("aws_kms_key", &["create"], &Value::Null, &key(&[ROLE], "kms:*"))];
    let of_caller = document(&rows, &json!({}));
    let literal = document(&rows, &json!({ "reader": { "value": ROLE } }));
    let listing = |pattern: &str| policy(&format!(r#""plan_role_grants":["{pattern}"]"#));
    let result = |outcome: Outcome| {
        (outcome.findings().iter().any(|one| one.reason == FindingCode::PlanRoleGranted), outcome.forbid().len())
    };

    assert_eq!(result(evaluate(&of_caller, &listing("aws_kms_key.other"))), (true, 1));
    assert_eq!(result(evaluate(&of_caller, &listing("aws_kms_key.x"))), (true, 0));
    assert_eq!(result(evaluate(&literal, &lenient())), (true, 0));

    let document = PlanDocument::parse_untrusted(of_caller.as_bytes()).unwrap();
    let redacted = &RedactedPlan::from_plan(&document, &RedactionPolicy::default());
    let plan = ParsedPlan { document: &document, redacted };
    let offline: Assessment = judge_offline(&NoRuleEngine, plan, &lenient(), OfflineContext::default());
    assert_eq!((offline.findings.len(), offline.forbid.len()), (0, 0));
    // Only `judge` gives an outcome, and it has these findings with or without an installation.
    for is_run in [false, true] {
        let context = GuardContext { is_run, ..GuardContext::default() };
        let (outcome, assessment) = judge(&NoRuleEngine, Ok(plan), &lenient(), &context);
        assert_eq!(assessment.findings, outcome.findings());
        assert!(Eligible::recorded(&outcome.record(lenient().digest(), None)).is_none());
        assert_eq!(result(outcome), (true, 1));
    }
}

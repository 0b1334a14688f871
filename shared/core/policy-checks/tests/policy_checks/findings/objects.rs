//! One object at two addresses, and applies that fail.

mod plans;

use plangate_plan::state::State;
use plangate_policy_checks::objects::{claims, owned};
use plangate_secrets::{RedactionPolicy, SecretSearch};

use super::*;

use plans::*;

#[test]
fn equal_names_in_two_regions_or_accounts_are_two_objects() {
    let old = kept("aws_cloudwatch_metric_alarm.a", alarm("slow", "eu-west-1"));
    assert_eq!(found([old.clone(), new("aws_cloudwatch_metric_alarm.b", alarm("slow", "eu-west-1"))]).len(), 1);
    assert_eq!(found([old, new("aws_cloudwatch_metric_alarm.b", alarm("slow", "us-east-1"))]), [""; 0]);

    // Version 5 of the provider has no region in its resources.
    let with_second_provider = |kind: &str, second: Value| {
        let mut plan = plan(["a", "b"].map(|name| new(&format!("{kind}.{name}"), json!({ "name": "deploy" }))));
        let provider = |expressions: Value| json!({ "name": "aws", "expressions": expressions });
        let block = |name: &str, key: &str| json!({ "address": format!("{kind}.{name}"), "mode": "managed", "type": kind, "provider_config_key": key });
        plan["configuration"] = json!({
            "provider_config": { "aws": provider(json!({ "region": { "constant_value": "eu-west-1" } })), "aws.second": provider(second) },
            "root_module": { "resources": [block("a", "aws"), block("b", "aws.second")] },
        });
        foreseen(&plan).findings.len()
    };
    let region = |name: &str| json!({ "region": { "constant_value": name } });
    let role = json!({ "assume_role": [{ "role_arn": { "constant_value": "arn:aws:iam::444455556666:role/a" } }] });
    assert_eq!(with_second_provider("aws_sqs_queue", region("eu-west-1")), 2);
    assert_eq!(with_second_provider("aws_sqs_queue", region("us-east-1")), 0);
    assert_eq!(with_second_provider("aws_iam_role", region("us-east-1")), 2);
    assert_eq!(with_second_provider("aws_iam_role", role), 0);
}

#[test]
fn settings_of_a_new_object_are_compared_by_their_references() {
    let with_second = |bucket: &str, reference: Option<&str>| {
        let mut plan = plan([
            new("aws_s3_bucket.a", json!({ "bucket": "logs", "id": "?" })),
            new("aws_s3_bucket.b", json!({ "bucket": "?", "id": "?" })),
            new("aws_s3_bucket_policy.one", json!({ "bucket": "?" })),
            new("aws_s3_bucket_policy.two", json!({ "bucket": bucket })),
        ]);
        let id_of = |address: &str| json!({ "bucket": { "address": address, "attribute": "id" } });
        plan["plangate_proofs"] =
            json!({ "references": { "aws_s3_bucket_policy.one": id_of("aws_s3_bucket.a") }, "nulls": {} });
        if let Some(address) = reference {
            plan["plangate_proofs"]["references"]["aws_s3_bucket_policy.two"] = id_of(address);
        }
        foreseen(&plan).findings.len()
    };
    assert_eq!([with_second("?", Some("aws_s3_bucket.a")), with_second("logs", None)], [2, 2]);
    assert_eq!([with_second("?", Some("aws_s3_bucket.b")), with_second("?", None)], [0, 0]);
}

#[test]
fn a_hidden_name_is_neither_compared_nor_claimed() {
    let values = json!({ "bucket": "s3cret-name-7f3a" });
    let rows = [kept("aws_s3_bucket_policy.a", values.clone()), new("aws_s3_bucket_policy.b", values)];
    let claimed = |plan: &Value, redactions: &RedactionPolicy| {
        let text = plan.to_string();
        let document = PlanDocument::parse_untrusted(text.as_bytes()).unwrap();
        claims(&document, &RedactedPlan::from_plan(&document, redactions), redactions, Some(ACCOUNT)).len()
    };
    assert_eq!((found(rows.clone()).len(), claimed(&plan(rows.clone()), &RedactionPolicy::default())), (1, 1));
    for (plan, mut policy) in hiding("bucket", &rows) {
        let findings = judge_by(&plan, policy.clone(), GuardContext::default()).findings;
        let about_names = Vec::from_iter(findings.iter().filter(|one| one.starts_with("same-object")));
        assert_eq!(about_names, ["same-object aws_s3_bucket_policy.b an unknown or redacted name"], "{plan}");
        policy["schema"] = "plangate.policy.v1".into();
        let redactions = Policy::parse_untrusted(policy.to_string().as_bytes()).unwrap().withhold().unwrap();
        assert_eq!(claimed(&plan, &redactions), 0, "{plan}");
    }
}

#[test]
fn a_state_publishes_the_names_that_a_plan_of_another_workspace_claims() {
    let queue = json!({ "name": "jobs", "region": "eu-west-1" });
    let text = plan([new("aws_sqs_queue.x", queue.clone())]).to_string();
    let document = PlanDocument::parse_untrusted(text.as_bytes()).unwrap();
    let claim = claims(
        &document,
        &RedactedPlan::from_plan(&document, &RedactionPolicy::default()),
        &RedactionPolicy::default(),
        Some(ACCOUNT),
    )
    .remove(0);
    let published = |mode: &str, account: &str, marks: Value| {
        let instance = json!({ "attributes": queue, "sensitive_attributes": marks });
        let state = format!(
            r#"{{"resources":[{{"mode":"{mode}","type":"aws_sqs_queue","name":"q","instances":[{instance}]}}]}}"#
        );
        Vec::from_iter(owned(
            &document,
            &RedactionPolicy::default(),
            Some(account),
            &State::parse(state.as_bytes()),
            &SecretSearch::default(),
        ))
    };
    assert_eq!(published("managed", ACCOUNT, json!([])), [claim.object]);
    assert!(!published("managed", "444455556666", json!([])).contains(&claim.object));
    assert_eq!(published("data", ACCOUNT, json!([])), []);
    assert_eq!(published("managed", ACCOUNT, json!([[{ "type": "get_attr", "value": "name" }]])), []);
}

#[test]
fn an_overwritten_object_needs_the_approvers_of_what_the_plan_cannot_show() {
    let policy = json!({ "approvals": [{ "reasons": ["monitoring-reduced"], "group": "operations" }] });
    let required = |name: &str| {
        let rows = [
            kept("aws_cloudwatch_metric_alarm.a", alarm("slow", "eu-west-1")),
            new("aws_cloudwatch_metric_alarm.b", alarm(name, "eu-west-1")),
        ];
        judge_by(&plan(rows), policy.clone(), GuardContext::default()).outcome.approvals().len()
    };
    assert_eq!([required("slow"), required("other")], [1, 0]);
}

#[test]
fn a_new_policy_overwrites_the_one_that_its_queue_has() {
    let queue =
        |policy: &str| kept("aws_sqs_queue.q", json!({ "name": "jobs", "url": "https://q/jobs", "policy": policy }));
    let policy = |text: &str| json!({ "queue_url": "https://q/jobs", "policy": text });
    let (statements, created) = (r#"{"Statement":[]}"#, new("aws_sqs_queue_policy.p", policy("a")));
    assert_eq!(
        found([queue(statements), created.clone()]),
        ["same-object aws_sqs_queue_policy.p same as aws_sqs_queue.q"]
    );
    assert_eq!(found([queue(""), created]), [""; 0]);
    // The queue repeats what its policy sets.
    let changed = at("aws_sqs_queue_policy.p", policy("a"), policy("b"));
    for own in [changed.clone(), doing(&["delete", "create"], changed), gone("aws_sqs_queue_policy.p", policy("a"))] {
        assert_eq!(found([queue(statements), own]), [""; 0]);
    }
}

#[test]
fn a_new_name_is_found_beside_a_provider_for_another_account() {
    for arn in [Value::Null, json!("arn:aws:iam::111122223333:role/deploy")] {
        let mut plan = plan([
            gone("aws_iam_role.old", json!({ "name": "deploy", "arn": arn })),
            new("aws_iam_role.new", json!({ "name": "deploy" })),
        ]);
        let role = json!({ "assume_role": [{ "role_arn": { "constant_value": "arn:aws:iam::444455556666:role/a" } }] });
        let block = json!({ "address": "aws_iam_role.new", "mode": "managed", "type": "aws_iam_role", "provider_config_key": "aws" });
        plan["configuration"] = json!({
            "provider_config": { "aws": { "name": "aws" }, "aws.other": { "name": "aws", "expressions": role } },
            "root_module": { "resources": [block] },
        });
        assert_eq!(foreseen(&plan).findings, ["same-object aws_iam_role.new same as aws_iam_role.old"], "{arn}");
    }
}

#[test]
fn a_deleted_secret_keeps_its_name_while_it_can_be_recovered() {
    let replaced = |days: u32, name: &str| {
        let secret = |name: &str| json!({ "name": name, "recovery_window_in_days": days });
        found([doing(&["delete", "create"], at("aws_secretsmanager_secret.x", secret("a"), secret(name)))]).len()
    };
    assert_eq!([replaced(30, "a"), replaced(0, "a"), replaced(30, "b")], [1, 0, 0]);
}

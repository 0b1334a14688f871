//! Who still uses an object that goes or is disabled.

use plangate_policy_checks::users::{PlanUsage, in_other_plans};

use super::*;

const KEY: &str = "arn:aws:kms:eu-west-1:111122223333:key/30e1df5a";

fn key(changed: &Value) -> Value {
    edit("aws_kms_key.a", &json!({ "arn": KEY, "is_enabled": true }), changed)
}

#[test]
fn a_disabled_object_has_one_finding_that_names_its_users() {
    let user = keep("aws_db_instance.a", json!({ "kms_key_id": KEY }));
    let bystander = keep("aws_sqs_queue.a", json!({ "tags": { "key": KEY } }));
    let disabled = key(&json!({ "is_enabled": false }));

    let (_, findings) = judge_by(&plan(&[disabled.clone(), user.clone()]), json!({}));
    assert_eq!(findings.len(), 1);
    let wording = check(
        &["service-disrupted"],
        vec![
            ("disabled", vec![disabled.clone(), user.clone(), bystander.clone()], HIGH),
            ("!only mentioned", vec![disabled, bystander], None),
            ("described", vec![key(&json!({ "description": "a" })), user], None),
        ],
    );
    insta::assert_snapshot!(wording);
}

/// The findings of the first plan. Each plan has an account.
fn across(plans: [(Vec<Value>, &str); 2]) -> Vec<String> {
    let [first, second] = plans.map(|(rows, account)| {
        let (text, policy) = (plan(&rows).to_string(), policy(json!({})));
        let document = PlanDocument::parse_untrusted(text.as_bytes()).unwrap();
        PlanUsage::new(
            &document,
            &RedactedPlan::from_plan(&document, &policy.withhold().unwrap()),
            &policy,
            Some(account),
        )
    });
    let found = in_other_plans(&[("base", &first), ("app", &second)]);
    assert!(found[1].is_empty());
    found[0].iter().map(ToString::to_string).collect()
}

#[test]
fn users_in_another_plan_are_named_unless_they_mean_another_object() {
    let role = json!({ "id": "app", "name": "app" });
    let (removed, user) =
        (delete("aws_iam_role.a", role.clone()), keep("aws_iam_instance_profile.a", json!({ "role": "app" })));
    let database = keep("aws_db_instance.a", json!({ "kms_key_id": KEY }));
    let mut redacted = database.clone();
    redacted["change"]["after_sensitive"] = json!({ "kms_key_id": true });
    let replaced = resource("aws_kms_key.a", &["create", "delete"], json!({ "arn": KEY }), json!({}));

    for (own, others, account, is_named) in [
        (&removed, vec![user.clone()], "1", true),
        (&removed, vec![user.clone()], "2", false),
        (&removed, vec![user, keep("aws_iam_role.b", role)], "1", false),
        (&replaced, vec![database.clone()], "2", true),
        (&replaced, vec![delete("aws_db_instance.a", json!({ "kms_key_id": KEY }))], "1", false),
        (&replaced, vec![redacted], "1", false),
        (&key(&json!({ "is_enabled": false })), vec![database.clone()], "1", true),
        (&key(&json!({ "description": "a" })), vec![database], "1", false),
    ] {
        let address = format!("`{}` in plan `app`", others[0]["address"].as_str().unwrap());
        let found = across([(vec![own.clone()], "1"), (others, account)]);
        assert_eq!(
            Vec::from_iter(found.iter().map(|one| one.ends_with(&address))),
            Vec::from_iter(is_named.then_some(true)),
            "{own} {found:?}"
        );
    }
}

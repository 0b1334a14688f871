//! Findings about policies that contain an unmarked copy of a secret.

use super::*;

const SECRET: &str = "vendor-Zs6Kd3Hf5Jg0";

/// A plan in which a role changes, and another resource marks `secrets` as sensitive.
fn role_change(before: Value, after: Value, secrets: &[&str]) -> Value {
    let values = json!({ "input": secrets });
    let mut source = row("terraform:data", values.clone(), values);
    source["change"]["before_sensitive"] = json!({ "input": vec![true; secrets.len()] });
    source["change"]["after_sensitive"] = source["change"]["before_sensitive"].clone();
    plan([source, row("iam_role", before, after)])
}

fn trust(principal: &str, [operator, key, value]: [&str; 3]) -> Value {
    let statement = json!({
        "Effect": "Allow",
        "Action": "sts:AssumeRole",
        "Principal": { "AWS": principal },
        "Condition": { operator: { key: value } },
    });
    json!({ "assume_role_policy": iam(json!([statement])) })
}

fn vendor(account: &str, external_id: &str) -> Value {
    trust(account, ["StringEquals", "sts:ExternalId", external_id])
}

#[test]
fn a_new_trusted_account_is_named_beside_a_redacted_external_id() {
    for before in [vendor("444455556666", SECRET), Value::Null] {
        let text = judge(&role_change(before, vendor("777788889999", SECRET), &[SECRET])).texts.concat();
        assert!(text.starts_with("Account 777788889999 can assume role"), "{text}");
        assert!(text.contains("Part of the policy is redacted") && text.contains("other-account"), "{text}");
    }
}

#[test]
fn an_inline_policy_is_described_beside_an_unchanged_redacted_one() {
    let policy = |action: &str| iam(json!([{ "Effect": "Allow", "Action": action, "Resource": SECRET }]));
    let role = |action| json!({ "inline_policy": [{ "name": "a", "policy": policy("sqs:Get*") }, { "name": "b", "policy": policy(action) }] });

    let text = judge(&role_change(role("s3:GetObject"), role("s3:*"), &[SECRET])).texts.concat();
    assert!(text.contains("gains `s3:*`") && text.contains("Part of the policy is redacted"), "{text}");
}

#[test]
fn redacted_values_never_influence_a_sentence() {
    let secrets = [SECRET, "arn-of-111122223333", "555566667777", "203.0.113.77/32", "128.0.0.0/1", "repo:any-one/*"];
    let roles: [fn(&str, &str) -> Value; 4] = [
        vendor,
        |account, secret| trust(account, ["IpAddress", "aws:SourceIp", secret]),
        |account, secret| trust(account, ["StringLike", "aws:PrincipalAccount", secret]),
        |account, secret| trust(secret, ["StringEquals", "aws:PrincipalTag/Owner", account]),
    ];

    for role in roles {
        let sentences =
            |old, new| judge(&role_change(role("444455556666", old), role("777788889999", new), &secrets)).texts;
        let expected = sentences(SECRET, SECRET);
        assert!(expected.concat().contains("Part of the policy is redacted"), "{expected:?}");

        for old in secrets {
            for new in secrets {
                assert_eq!(sentences(old, new), expected, "{old} to {new}");
            }
        }
    }
}

#[test]
fn the_visible_part_does_not_lower_the_required_approvals() {
    let policy = json!({ "approvals": [{ "grades": ["public"], "people": 2 }] });
    let other = "vendor-R7tq2Lw9Xc4V";

    for after in [vendor(ACCOUNT, SECRET), vendor("444455556666", other)] {
        let plan = role_change(vendor("444455556666", SECRET), after, &[SECRET, other]);
        let judgement = judge_by(&plan, policy.clone(), GuardContext::default());
        assert_eq!(judgement.outcome.approvals()[0].people, 2);
    }
}

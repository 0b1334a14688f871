//! Effects that a plan does not show: one object at two addresses, applies that fail, what remains, and what is still used.

#[path = "../../../../../shared/core/policy-checks/tests/policy_checks/findings/objects/plans.rs"]
mod plans;

use plangate_overview::{Overview, TextStyle};
use plangate_policy_checks::index::WorkspaceIndex;

use super::*;
use plans::*;

fn sentence(rows: impl IntoIterator<Item = Value>) -> String {
    foreseen(&plan(rows)).texts.first().map_or("-", |text| text.rsplit_once(", in ").unwrap().0).to_owned()
}

/// The text of the plan, and its lines about losses on a first screen.
fn shown(plan: &Value, policy: Value) -> (String, Vec<String>) {
    let judged = judge_by(plan, policy, GuardContext::default());
    let bytes = judged.projection.to_string();
    let view = RedactedPlanView::parse(bytes.as_bytes()).unwrap();
    let overview = Overview::with_findings(&view, &judged.outcome.record(Policy::default().digest(), None).findings);
    let facts = plangate_policy_checks::consequences::consequences(&WorkspaceIndex::new(&view), None)
        .found
        .into_iter()
        .map(|one| one.description);
    let facts = facts.filter(|one| {
        one.to_line().contains("remains") || one.to_line().contains(" lost") || one.to_line().contains("used by")
    });
    let facts = facts.map(|one| format!("{}: {}", one.severity().unwrap(), one.to_line()));
    (overview.text(&TextStyle::default()), facts.collect())
}

fn first_screen(rows: impl IntoIterator<Item = Value>) -> Vec<String> {
    shown(&plan(rows), json!({})).1
}

#[test]
fn a_creation_under_the_name_of_another_address_is_found() {
    let policy = |bucket: &str| json!({ "bucket": bucket, "policy": "{}" });
    let old = kept("aws_s3_bucket_policy.old", policy("logs"));
    let both = [old.clone(), new("aws_s3_bucket_policy.new", policy("logs"))];
    assert_eq!(found(both.clone()), ["same-object aws_s3_bucket_policy.new same as aws_s3_bucket_policy.old"]);
    assert_eq!(
        sentence(both),
        "Creating bucket policy `logs` overwrites the one that `aws_s3_bucket_policy.old` manages"
    );
    assert_eq!(found([old.clone(), new("aws_s3_bucket_policy.new", policy("logs-2"))]), [""; 0]);
    assert_eq!(found([old.clone(), new("aws_s3_bucket_versioning.new", policy("logs"))]), [""; 0]);
    assert_eq!(found([old, kept("aws_s3_bucket_policy.twin", policy("logs"))]), [""; 0], "nothing changes");

    let role = |address: &str, name: &str| new(address, json!({ "name": name }));
    let roles = [role("aws_iam_role.a", "Deploy"), role("aws_iam_role.b", "deploy")];
    assert_eq!(found(roles.clone()).len(), 2);
    assert_eq!(sentence(roles), "Creating role `Deploy` will fail, because `aws_iam_role.b` already manages it");
    assert_eq!(found([role("aws_iam_role.a", "?"), role("aws_iam_role.b", "?")]), [""; 0]);

    let parameter = |overwrite: bool| {
        let values = json!({ "name": "/a", "overwrite": overwrite });
        sentence([kept("aws_ssm_parameter.a", json!({ "name": "/a" })), new("aws_ssm_parameter.b", values)])
    };
    assert!(parameter(true).contains("overwrites") && parameter(false).contains("will fail"));
}

#[test]
fn a_deletion_beside_a_creation_gives_the_moved_block() {
    let values = alarm("slow", "eu-west-1");
    let rows = [
        gone("aws_cloudwatch_metric_alarm.old", values.clone()),
        new("aws_cloudwatch_metric_alarm.new[\"a\"]", values.clone()),
    ];
    assert_eq!(found(rows.clone()).len(), 1);
    assert!(
        sentence(rows.clone())
            .ends_with("`from = aws_cloudwatch_metric_alarm.old` and `to = aws_cloudwatch_metric_alarm.new[\"a\"]`")
    );
    let block =
        "moved {\n  from = aws_cloudwatch_metric_alarm.old\n  to   = aws_cloudwatch_metric_alarm.new[\"a\"]\n}\n";
    assert!(shown(&plan(rows), json!({})).0.contains(block));

    let twin =
        [gone("aws_cloudwatch_metric_alarm.old", values.clone()), kept("aws_cloudwatch_metric_alarm.twin", values)];
    assert!(sentence(twin).contains("is deleted, although `aws_cloudwatch_metric_alarm.twin` still manages it"));
}

#[test]
fn no_advice_names_an_instance_in_a_removed_block() {
    let named = |name: &str| json!({ "name": name });
    for address in ["aws_iam_role.x[N]", "module.team[N].aws_iam_role.x"] {
        let shifted = doing(&["delete", "create"], at("aws_iam_role.x", named("a"), named("b")));
        let mut rows = [shifted, gone("aws_iam_role.x", named("b"))];
        for (index, row) in rows.iter_mut().enumerate() {
            row["address"] = address.replace('N', &index.to_string()).into();
        }
        let texts = foreseen(&plan(rows)).texts;
        assert!(!texts.is_empty() && texts.iter().all(|text| text.contains("`for_each`")), "{texts:?}");
    }

    let twin = |address: &str| sentence([gone(address, named("a")), kept("aws_iam_role.x[\"b\"]", named("a"))]);
    assert!(twin("aws_iam_role.x[\"a\"]").contains("#forget-one-instance"));
    assert!(twin("aws_iam_role.old").ends_with("write a `removed` block with `destroy = false`"));
}

#[test]
fn an_import_is_found_by_its_id_unless_the_old_address_forgets_the_object() {
    let vpc = json!({ "id": "vpc-0123456789abcdef0" });
    let mut imported = kept("aws_vpc.new", vpc.clone());
    imported["change"]["importing"] = vpc.clone();
    assert!(sentence([kept("aws_vpc.old", vpc.clone()), imported.clone()]).contains("is imported, although"));
    assert!(sentence([gone("aws_vpc.old", vpc.clone()), imported.clone()]).contains("`moved` block"));
    assert_eq!(found([doing(&["forget"], gone("aws_vpc.old", vpc)), imported]), [""; 0]);
}

#[test]
fn a_replacement_that_creates_first_needs_another_name() {
    let replaced = |address: &str, order: &[&str], name: &str| {
        [doing(order, at(address, json!({ "name": "web", "a": 1 }), json!({ "name": name, "a": 2 })))]
    };
    let role = replaced("aws_iam_role.x", &["create", "delete"], "web");
    assert_eq!(found(role), ["apply-may-fail aws_iam_role.x create_before_destroy"]);
    assert!(
        sentence(replaced("aws_cloudwatch_event_rule.x", &["create", "delete"], "web")).contains("is then deleted")
    );
    for (order, name) in [(["create", "delete"], "web-2"), (["create", "delete"], "?"), (["delete", "create"], "web")] {
        assert_eq!(found(replaced("aws_iam_role.x", &order, name)), [""; 0]);
    }
}

#[test]
fn a_deletion_that_fails_says_what_is_gone_by_then() {
    let bucket =
        |force: bool| gone("aws_s3_bucket.x", json!({ "id": "logs", "bucket": "logs", "force_destroy": force }));
    let block = gone("aws_s3_bucket_public_access_block.x", json!({ "id": "logs", "bucket": "logs" }));
    let expected = "By then, `aws_s3_bucket_public_access_block.x` will be gone. Empty it, or set `force_destroy` in an earlier apply";
    assert!(sentence([bucket(false), block.clone()]).contains("Deleting bucket `logs` will fail unless it is empty"));
    assert!(sentence([bucket(false), block.clone()]).ends_with(expected));
    assert_eq!(found([bucket(true), block]), [""; 0]);

    // The provider deletes by the stored values, so the same plan cannot lift the protection.
    let table = |protected: bool| json!({ "name": "a", "deletion_protection_enabled": protected });
    let replaced = doing(&["delete", "create"], at("aws_dynamodb_table.x", table(true), table(false)));
    let said = sentence([replaced]);
    assert!(said.contains("Deleting table `a` will fail, because it is protected"), "{said}");
    assert!(said.ends_with("Turn off `deletion_protection_enabled` in an earlier apply"), "{said}");
    assert_eq!(found([at("aws_dynamodb_table.x", table(true), table(false))]), [""; 0]);

    let database = |snapshot: Value| {
        [gone("aws_db_instance.x", json!({ "skip_final_snapshot": false, "final_snapshot_identifier": snapshot }))]
    };
    assert_eq!(found(database(Value::Null)), ["apply-may-fail aws_db_instance.x final_snapshot_identifier"]);
    assert_eq!(found(database("last".into())), [""; 0]);
}

#[test]
fn a_policy_is_measured_without_white_space() {
    let policy =
        |characters: usize| json!({ "policy": format!("{{\n  \"Id\": \"{}\"\n}}", "a".repeat(characters - 9)) });
    assert_eq!(found([new("aws_iam_policy.x", policy(6144))]), [""; 0]);
    assert!(sentence([new("aws_iam_policy.x", policy(6145))]).contains("has 6145 characters, and AWS accepts 6144"));
    assert_eq!(found([at("aws_iam_policy.x", policy(100), policy(7000))]), ["apply-may-fail aws_iam_policy.x policy"]);
}

#[test]
fn the_first_screen_says_what_remains_and_never_guesses() {
    let database = |values: Value| gone("aws_db_instance.x", values);
    let with_snapshot = database(json!({ "skip_final_snapshot": false, "final_snapshot_identifier": "orders-last" }));
    let without = database(
        json!({ "skip_final_snapshot": true, "delete_automated_backups": true, "backup_retention_period": 7 }),
    );
    assert_eq!(
        first_screen([with_snapshot.clone()]),
        ["high: Database `aws_db_instance.x` will be destroyed; What remains: final snapshot `orders-last`"]
    );
    assert_eq!(
        first_screen([without]),
        [
            "critical: All data in database `aws_db_instance.x` will be lost; It will be destroyed; Its automatic backups go with it"
        ]
    );
    let secret = gone("aws_secretsmanager_secret.x", json!({ "recovery_window_in_days": 30 }));
    assert_eq!(
        first_screen([secret]),
        ["high: Secret `aws_secretsmanager_secret.x` will be destroyed; What remains: recoverable for 30 days"]
    );
    for unclear in [
        marked("final_snapshot_identifier", with_snapshot.clone()),
        marked("skip_final_snapshot", with_snapshot),
        database(json!({})),
    ] {
        assert_eq!(
            first_screen([unclear]),
            [
                "critical: Data in database `aws_db_instance.x` may be lost; It will be destroyed; The plan does not show whether a backup exists"
            ]
        );
    }
    assert_eq!(first_screen([gone("aws_iam_role.x", json!({ "name": "a" }))]), [""; 0]);
}

#[test]
fn a_destroyed_object_names_the_resources_that_still_use_it() {
    const QUEUE: &str = "arn:aws:sqs:eu-west-1:111122223333:jobs";
    let role =
        gone("aws_iam_role.x", json!({ "id": "app", "name": "app", "arn": "arn:aws:iam::111122223333:role/app" }));
    let group = gone("aws_security_group.x", json!({ "id": "sg-0123456789abcdef0" }));
    let target = gone("aws_pipes_pipe.x", json!({ "arn": QUEUE }));
    let policy_of_topic = gone("aws_sns_topic_policy.x", json!({ "id": QUEUE, "arn": QUEUE, "policy": "{}" }));
    let versioning = gone("aws_s3_bucket_versioning.x", json!({ "id": "company-logs", "bucket": "company-logs" }));
    for (destroyed, values, is_used) in [
        (&role, json!({ "role": "app" }), true),
        (&role, json!({ "roles": ["other", "app"] }), true),
        (&role, json!({ "task_role_arn": "arn:aws:iam::111122223333:role/app" }), true),
        (&role, json!({ "name": "app", "bucket": "app", "role": "app-2" }), false),
        (&role, json!({ "role": "arn:aws:iam::111122223333:role/app/worker" }), false),
        (&group, json!({ "vpc_config": [{ "security_group_ids": ["sg-0123456789abcdef0"] }] }), true),
        (&group, json!({ "tags": { "was": "sg-0123456789abcdef0" } }), false),
        (&target, json!({ "policy": json!({ "Resource": QUEUE }).to_string() }), true),
        (&target, json!({ "target": format!("{QUEUE}-failed"), "other": format!("{QUEUE}.fifo") }), false),
        (&policy_of_topic, json!({ "topic_arn": QUEUE }), false),
        (&versioning, json!({ "bucket": "company-logs" }), false),
    ] {
        let text = first_screen([destroyed.clone(), kept("aws_thing.user", values.clone())]).concat();
        assert_eq!(text.starts_with("high: ") && text.ends_with("It is used by `aws_thing.user`"), is_used, "{values}");
        assert_eq!(text.is_empty(), !is_used, "{values}");
    }

    let uses = json!({ "group": "sg-0123456789abcdef0" });
    let many = (0..25).map(|number| kept(&format!("aws_thing.user[{number}]"), uses.clone()));
    let expected = "high: Security group `aws_security_group.x` will be destroyed; \
        It is used by `aws_thing.user[0]`, `aws_thing.user[1]`, `aws_thing.user[2]` and 22 more";
    assert_eq!(first_screen(many.chain([group.clone()])), [expected]);
    assert_eq!(first_screen([group.clone(), at("aws_thing.user", uses.clone(), json!({ "group": "?" }))]), [""; 0]);
    assert_eq!(first_screen([group.clone(), gone("aws_thing.user", uses.clone())]), [""; 0]);
    assert_eq!(first_screen([group, marked("group", kept("aws_thing.user", uses))]), [""; 0]);
}

#[test]
fn a_hidden_value_decides_no_failure_and_is_in_no_sentence() {
    let too_long =
        [new("aws_iam_policy.x", json!({ "policy": json!({ "Id": "s3cret-name-7f3a ".repeat(500) }).to_string() }))];
    assert_eq!(found(too_long.clone()).len(), 1);
    for (plan, policy) in hiding("policy", &too_long) {
        assert!(!judge_by(&plan, policy, GuardContext::default()).findings.concat().contains("apply-may-fail"));
    }
    let database = [gone("aws_db_instance.x", json!({ "final_snapshot_identifier": "s3cret-name-7f3a" }))];
    for (plan, policy) in hiding("final_snapshot_identifier", &database) {
        let (text, facts) = shown(&plan, policy);
        assert!(!text.contains("s3cret") && facts.concat().contains("may be lost"), "{text}");
    }
}

#[test]
fn a_copy_is_no_comfort_if_the_plan_deletes_a_key_or_takes_its_name_twice() {
    const KEY: &str = "arn:aws:kms:eu-west-1:111122223333:key/1234abcd-12ab-34cd-56ef-1234567890ab";
    let key = gone("aws_kms_key.k", json!({ "arn": KEY, "deletion_window_in_days": 7 }));
    let database =
        |address: &str, key: &str| gone(address, json!({ "final_snapshot_identifier": "last", "kms_key_id": key }));
    let of_key = "high: KMS key `aws_kms_key.k` will be destroyed; What remains: recoverable for 7 days";
    let unreadable = "critical: Data in database `aws_db_instance.a` will be lost; It will be destroyed; \
        What remains: nothing that can be read once its key `aws_kms_key.k` is deleted";
    assert_eq!(first_screen([database("aws_db_instance.a", KEY), key.clone()]), [unreadable, of_key]);
    for unclear in
        [database("aws_db_instance.a", "alias/orders"), marked("kms_key_id", database("aws_db_instance.a", "a"))]
    {
        assert!(first_screen([unclear, key.clone()])[0].contains("may be lost"));
    }
    assert!(
        first_screen([database("aws_db_instance.a", &KEY.replace("1234", "9999")), key])[0].contains("final snapshot")
    );
    let twice = first_screen([database("aws_db_instance.a", ""), database("aws_db_instance.b", "")]);
    assert_eq!(
        twice,
        [
            "critical: Data in database `aws_db_instance.a` may be lost; It will be destroyed; The plan does not show whether a backup exists",
            "critical: Data in database `aws_db_instance.b` may be lost; It will be destroyed; The plan does not show whether a backup exists"
        ]
    );
}

#[test]
fn an_object_that_changes_its_position_or_type_can_end_up_missing() {
    let name = |name: &str| json!({ "name": name });
    let replaced =
        |address: &str, old: &str, new: &str| doing(&["delete", "create"], at(address, name(old), name(new)));
    for shifted in [gone("aws_iam_role.r[1]", name("b")), replaced("aws_iam_role.r[1]", "b", "c")] {
        assert!(sentence([replaced("aws_iam_role.r[0]", "a", "b"), shifted]).contains("`for_each`"));
    }
    let renamed = [replaced("aws_iam_role.r", "a", "b"), replaced("aws_iam_role.s", "b", "c")];
    assert!(sentence(renamed).contains("a `moved` block for each object"));
    assert!(sentence([gone("aws_alb.old", name("a")), new("aws_lb.new", name("a"))]).contains("an `import` block"));
}

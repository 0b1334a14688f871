use serde_json::{Value as Json, json};

use super::*;

fn row(address: &str, actions: &[&str], before: Json, after: Json) -> Json {
    let (kind, _) = address.split_once('.').unwrap();
    json!({ "address": address, "type": kind, "change": { "actions": actions, "before": before, "after": after } })
}

fn update(before: Json, after: Json) -> Json {
    row("aws_db_instance.a", &["update"], before, after)
}

fn plan(rows: &[Json]) -> Json {
    json!({ "format_version": "1.2", "resource_changes": rows })
}

fn unmatched(plan: &Json, other: &Json, earlier: Option<&Json>) -> Vec<String> {
    changes(plan, other, earlier).into_iter().map(|change| change.address).collect()
}

fn changes(plan: &Json, other: &Json, earlier: Option<&Json>) -> Vec<UnmatchedChange> {
    let (plan, other, earlier) = (plan.to_string(), other.to_string(), earlier.map(Json::to_string));
    let parse = |text| PlanDocument::parse_untrusted(String::as_bytes(text)).unwrap();
    unmatched_changes(&parse(&plan), &parse(&other), earlier.as_ref().map(parse).as_ref())
}

fn matches(one: Json, other: Json, earlier: Option<Json>) -> bool {
    unmatched(&plan(&[one]), &plan(&[other]), earlier.map(|row| plan(&[row])).as_ref()).is_empty()
}

fn policy(actions: &[&str]) -> Json {
    json!({ "policy": json!({ "Statement": [{ "Effect": "Allow", "Action": actions }] }).to_string() })
}

#[test]
fn another_present_or_planned_value_is_another_change() {
    let approved = || update(json!({ "size": 1, "image": "a" }), json!({ "size": 2, "image": "a" }));
    let with = |field: &str, value: Json| {
        let mut row = approved();
        row["change"][field] = value;
        row
    };
    assert!(matches(approved(), approved(), None));
    for other in [
        with("before", json!({ "size": 3, "image": "a" })),
        with("before", json!({ "size": 1, "image": "a", "added": true })),
        with("after", json!({ "size": 2, "image": "b" })),
        with("after_unknown", json!({ "arn": true })),
        with("actions", json!(["delete", "create"])),
        with("actions", json!(["no-op"])),
        with("importing", json!({ "id": "x" })),
    ] {
        assert!(!matches(approved(), other.clone(), None), "{other}");
    }
}

#[test]
fn sensitive_values_are_compared_too() {
    let secret = |text| {
        let mut row = update(json!({ "password": "old" }), json!({ "password": text }));
        row["change"]["after_sensitive"] = json!({ "password": true });
        row
    };
    assert!(matches(secret("one"), secret("one"), None) && !matches(secret("one"), secret("two"), None));
}

#[test]
fn noise_is_no_difference() {
    let measured = |at, size| json!({ "latest_restorable_time": at, "size": size });
    assert!(matches(update(measured(1, 1), measured(1, 2)), update(measured(7, 1), measured(7, 2)), None));
    let wanted = || policy(&["a", "b", "c"]);
    assert!(matches(update(policy(&["a", "b"]), wanted()), update(policy(&["b", "a"]), wanted()), None));
    assert!(matches(update(json!({ "tags": null }), wanted()), update(json!({ "tags": {} }), wanted()), None));
    assert!(!matches(update(policy(&["a", "b"]), wanted()), update(policy(&["a", "b", "d"]), wanted()), None));
}

#[test]
fn an_attribute_that_repeats_another_resource_is_noise_unless_the_apply_writes_it() {
    let with_policy = |actions: &[&str], planned: Option<&[&str]>| {
        let bucket =
            |actions, tag| json!({ "id": "b", "bucket": "b", "tag": tag, "policy": policy(actions)["policy"] });
        let sibling = json!({ "bucket": "b", "policy": policy(actions)["policy"] });
        plan(&[
            row("aws_s3_bucket.b", &["update"], bucket(actions, 1), bucket(planned.unwrap_or(actions), 2)),
            row("aws_s3_bucket_policy.b", &["no-op"], sibling.clone(), sibling),
        ])
    };
    assert_eq!(unmatched(&with_policy(&["a"], None), &with_policy(&["a", "b"], None), None), [""; 0]);
    let planned = Some(&["c"][..]);
    assert_eq!(unmatched(&with_policy(&["a"], planned), &with_policy(&["a", "b"], planned), None), ["aws_s3_bucket.b"]);
}

#[test]
fn the_other_plan_may_have_further_changes() {
    let own = || update(json!({ "size": 1 }), json!({ "size": 2 }));
    let (small, large) = (plan(&[own()]), plan(&[own(), row("aws_sqs_queue.q", &["create"], Json::Null, json!({}))]));
    assert_eq!(unmatched(&small, &large, None), [""; 0]);
    assert_eq!(unmatched(&large, &small, None), ["aws_sqs_queue.q"]);
}

#[test]
fn only_outputs_that_change_are_compared() {
    let with = |actions: &str, value: u8| {
        let mut plan = plan(&[]);
        plan["output_changes"] = json!({ "url": { "actions": [actions], "before": 1, "after": value } });
        plan
    };
    assert_eq!(unmatched(&with("update", 2), &with("update", 3), None), ["output.url"]);
    assert_eq!(unmatched(&with("update", 2), &with("update", 3), Some(&with("update", 4))), [""; 0]);
    assert_eq!(unmatched(&with("no-op", 1), &with("update", 3), None), [""; 0]);
}

#[test]
fn only_planned_values_that_differed_before_are_ignored() {
    let task = |present: &str, built: u8, image: &str| {
        let containers = json!([{ "image": image, "environment": [{ "name": "BUILT", "value": built }] }]);
        update(json!({ "containers": present }), json!({ "containers": containers.to_string() }))
    };
    let earlier = || Some(task("x", 1, "web:1"));
    assert!(matches(task("x", 2, "web:1"), task("x", 3, "web:1"), earlier()));
    assert!(!matches(task("x", 2, "web:1"), task("x", 3, "web:1"), None));
    assert!(!matches(task("x", 2, "web:1"), task("x", 3, "web:2"), earlier()));
    assert!(!matches(task("y", 2, "web:1"), task("z", 3, "web:1"), earlier()), "a present value differed before too");
}

/// A change of a tag and of the attributes in `planned`, after the attribute `moved` has got the value `present` in the cloud.
fn retagged(kind: &str, moved: &str, present: u8, planned: &[&str]) -> Json {
    let before = json!({ "tags": { "Team": "shop" }, moved: present });
    let mut after = json!({ "tags": { "Team": "checkout" }, moved: present });
    for name in planned {
        after[name] = json!(99);
    }
    row(&format!("{kind}.a"), &["update"], before, after)
}

#[test]
fn an_attribute_that_is_not_sent_is_excused_while_both_plans_leave_its_group_alone() {
    let groups = plangate_catalog::types().flat_map(|entry| entry.unsent.iter().map(|group| (entry.kind, group)));
    let cases: Vec<_> = groups.flat_map(|(kind, group)| group.excused().map(move |name| (kind, group, name))).collect();
    assert!(cases.iter().any(|(kind, _, name)| (*kind, *name) == ("aws_ecs_service", "desired_count")));

    for (kind, group, name) in cases {
        let both_with = |field: &str, value: Json| {
            let [one, other] = [5, 12].map(|present| {
                let mut row = retagged(kind, name, present, &[]);
                row["change"][field] = value.clone();
                row
            });
            matches(one, other, None)
        };
        assert!(both_with("actions", json!(["update"])), "{kind}.{name}");
        assert!(!both_with("actions", json!(["delete", "create"])), "{kind}.{name}");
        for member in group.members() {
            assert!(!both_with("after_unknown", json!({ member: true })), "{kind}.{name} {member}");
            let (sent, unsent) = (&[member][..], &[][..]);
            for (one, other) in [(sent, sent), (sent, unsent), (unsent, sent)] {
                let (one, other) = (retagged(kind, name, 5, one), retagged(kind, name, 12, other));
                assert!(!matches(one, other, None), "{kind}.{name} {member}");
            }
        }
    }
}

#[test]
fn a_change_of_one_group_does_not_send_another() {
    let service = |count| retagged("aws_ecs_service", "desired_count", count, &["task_definition"]);
    assert!(matches(service(2), service(7), None));
}

#[test]
fn any_other_attribute_that_has_changed_in_the_cloud_is_named_without_its_keys() {
    let parameter = |value: &str, key: &str| {
        let side = |text| json!({ "value": value, "tags": { key: "x" }, "description": text, "name": "n" });
        plan(&[row("aws_ssm_parameter.a", &["update"], side("old"), side("new"))])
    };
    let found = changes(&parameter("one", "Team"), &parameter("two", "hunter2"), None);
    assert_eq!(Vec::from_iter(found.iter().flat_map(|change| &change.changed_in_cloud)), ["tags", "value"]);

    let alias = |version| retagged("aws_lambda_alias", "function_version", version, &[]);
    assert!(!matches(alias(1), alias(2), None));
}

#[test]
fn without_a_graph_an_unknown_value_depends_on_every_data_source_but_not_on_the_session() {
    let with = |image: &str, session: &str, unknown: Json| {
        let mut task = row("aws_ecs_task_definition.a", &["create"], Json::Null, json!({}));
        task["change"]["after_unknown"] = unknown;
        let mut plan = plan(&[task]);
        plan["prior_state"] = json!({ "values": { "root_module": { "resources": [
            { "address": "data.aws_ami.a", "type": "aws_ami", "values": { "id": image } },
            { "address": "data.aws_caller_identity.a", "type": "aws_caller_identity", "values": { "arn": session } },
        ] } } });
        plan
    };
    let unknown = || json!({ "container_definitions": true });
    assert_eq!(unmatched(&with("1", "a", unknown()), &with("2", "a", unknown()), None), ["aws_ecs_task_definition.a"]);
    assert_eq!(unmatched(&with("1", "a", unknown()), &with("1", "b", unknown()), None), [""; 0]);
    assert_eq!(unmatched(&with("1", "a", json!({})), &with("2", "a", json!({})), None), [""; 0]);
}

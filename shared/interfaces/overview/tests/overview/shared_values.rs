//! Workspaces differ if they end with other values, or if the same value has another effect in them.

use plangate_overview::{FactKind, GroupSummary, TextStyle};
use serde_json::{Value, json};

use crate::planned_run::{PlannedRun, grouped, resource, update};

fn group(changes: impl IntoIterator<Item = Vec<Value>>) -> GroupSummary {
    let names = ["staging", "prod", "dev", "test"];
    grouped(&Vec::from_iter(
        names.iter().zip(changes).map(|(name, changes)| PlannedRun::from_resources(name, &changes)),
    ))
}

fn values(changes: &[(Value, Value)]) -> GroupSummary {
    group(changes.iter().map(|(old, new)| vec![update("a.x", json!({"v": old}), json!({"v": new}))]))
}

fn differences(group: &GroupSummary) -> usize {
    // The first comparison is the headline.
    group.facts.iter().filter(|fact| fact.kind == FactKind::Comparison).count() - 1
}

fn shown(group: &GroupSummary) -> String {
    let facts = group.facts.iter().filter(|fact| fact.kind == FactKind::Comparison).map(|fact| fact.text.clone());
    let sections = group.sections.iter().map(|one| format!("{}\n{}", one.title, one.text(&TextStyle::default())));
    Vec::from_iter(facts.chain(sections)).join("\n")
}

fn policy_change(action: &str, old: &str, new: &str) -> Vec<Value> {
    let role = |resource: &str| {
        let statement = json!({"Effect": "Allow", "Action": action, "Resource": resource});
        json!({"role": "api", "policy": json!({"Version": "2012-10-17", "Statement": [statement]}).to_string()})
    };
    vec![update("aws_iam_role_policy.api", role(old), role(new))]
}

#[test]
fn a_shared_new_value_is_in_the_diff_and_is_no_difference() {
    let group = group(
        ["staging", "prod"].map(|name| policy_change("s3:GetObject", &format!("arn:aws:s3:::uploads-{name}/*"), "*")),
    );

    assert_eq!((differences(&group), group.outliers.len(), group.sections[0].tables[0].has_new_values), (0, 0, false));
    insta::assert_snapshot!(shown(&group));
}

#[test]
fn other_old_values_alone_make_no_outlier() {
    for new in [json!("app:1.5"), Value::Null] {
        let group = values(&["app:1.4", "app:1.4", "app:1.4", "app:1.2"].map(|old| (json!(old), new.clone())));
        assert_eq!((differences(&group), group.sections[0].tables[0].rows.len()), (0, 2), "{new}");
    }
    assert_eq!(values(&[(1, 5), (1, 5), (2, 5), (1, 6)].map(|(old, new)| (json!(old), json!(new)))).outliers, [3]);
}

#[test]
fn another_new_value_is_a_difference() {
    let group = values(&[(json!("a"), json!("b")), (json!("a"), json!("c"))]);
    assert_eq!((differences(&group), group.sections[0].tables[0].has_new_values), (1, true));
}

#[test]
fn the_same_new_value_with_another_effect_is_a_difference() {
    let downgrade = values(&["app:1.4", "app:1.10", "app:1.3"].map(|old| (json!(old), json!("app:1.5"))));
    let bucket = "arn:aws:s3:::uploads";
    let widening = group(
        [format!("{bucket}*"), format!("{bucket}/a/*")]
            .map(|old| policy_change("s3:GetObject", &old, &format!("{bucket}/*"))),
    );

    assert_eq!([&downgrade.outliers, &widening.outliers], [&[1], &[1]]);
    insta::assert_snapshot!([shown(&downgrade), shown(&widening)].join("\n\n"));
}

#[test]
fn the_title_of_a_release_names_its_image() {
    let release = |number: u32| {
        let containers = |image: &str| json!([{"name": "worker", "image": image}]).to_string();
        let arn = format!("arn:aws:ecs:eu-west-1:111122223333:task-definition/worker:{number}");
        let old = json!({"family": "worker", "container_definitions": containers("worker:1.4"), "arn": arn, "revision": number});
        let new = json!({"family": "worker", "container_definitions": containers("worker:1.5")});
        let mut definition = resource("aws_ecs_task_definition.worker", &["delete", "create"], old, new);
        definition["change"]["after_unknown"] = json!({"arn": true, "revision": true});
        definition["change"]["replace_paths"] = json!([["container_definitions"]]);
        let mut service = update("aws_ecs_service.worker", json!({"task_definition": arn}), json!({}));
        service["change"]["after_unknown"] = json!({"task_definition": true});
        vec![definition, service]
    };
    let group = group([3, 7, 12].map(release));

    assert_eq!(differences(&group), 0);
    assert!(group.sections[0].title.contains("worker:1.5"), "{}", group.sections[0].title);
    insta::assert_snapshot!(shown(&group));
}

#[test]
fn a_value_that_was_unset_in_one_workspace_is_still_the_same_new_value() {
    let group = values(&[(Value::Null, json!("new")), (json!("old"), json!("new"))]);

    assert_eq!((differences(&group), group.sections.len()), (0, 1));
    assert!(!group.sections[0].tables[0].has_new_values);
}

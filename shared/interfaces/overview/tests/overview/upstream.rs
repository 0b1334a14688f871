//! The differences between a plan and what staging has applied.

use plangate_overview::upstream_differences;
use serde_json::{Value, json};

use crate::planned_run::{PlannedRun, resource, update};

fn differences(plan: &[Value], applied: &[&[Value]]) -> Vec<String> {
    let plan = PlannedRun::from_resources("production", plan);
    let applied = Vec::from_iter(applied.iter().map(|plan| PlannedRun::from_resources("staging", plan)));
    upstream_differences(
        plan.projection.view().unwrap(),
        &Vec::from_iter(applied.iter().map(|one| one.projection.view().unwrap().clone())),
    )
}

fn scaled(name: &str, from: u32, to: u32) -> Value {
    update("a.x", json!({"id": name, "size": from}), json!({"id": name, "size": to}))
}

fn created(size: u32) -> Value {
    resource("a.x", &["create"], Value::Null, json!({"size": size}))
}

#[test]
fn other_identifiers_are_no_difference_but_other_values_and_actions_are() {
    assert_eq!(differences(&[scaled("production", 1, 2)], &[&[scaled("staging", 1, 2)]]), [""; 0]);

    let destroyed = resource("a.z", &["delete"], json!({}), Value::Null);
    let only_there = update("a.y", json!({"n": 1}), json!({"n": 2}));
    assert_eq!(
        differences(&[scaled("p", 1, 9), destroyed], &[&[scaled("s", 1, 2), only_there]]),
        [
            "`a.z` will be destroyed only here",
            "`a.x.size` is `1` → `9` here, and `1` → `2` there",
            "`a.y` changed only there",
        ]
    );
}

#[test]
fn several_applies_count_as_their_sum() {
    assert_eq!(differences(&[scaled("p", 1, 3)], &[&[scaled("s", 1, 2)], &[scaled("s", 2, 3)]]), [""; 0]);
    assert_eq!(differences(&[created(3)], &[&[created(2)], &[scaled("s", 2, 3)]]), [""; 0]);

    let rolled_back = differences(&[scaled("p", 1, 2)], &[&[scaled("s", 1, 2)], &[scaled("s", 2, 1)]]);
    assert_eq!(rolled_back, ["`a.x` will be updated in place only here"]);
}

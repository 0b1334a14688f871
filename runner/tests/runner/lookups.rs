//! The plan phase asks the account about what a plan names, and records only the answers.

use std::time::Duration;

use plangate_plan::document::{Answer, Answers};
use serde_json::{Value, json};

use crate::stage::{Stage, WS};

/// It has the form of a name.
const SECRET: &str = "walnut-kettle-marsh";

/// Plans a metric filter for each of these log groups. Returns the names that were sent, and the recorded answers.
fn planned(groups: &[String], withhold: &Value) -> (Vec<String>, Vec<Answer>) {
    let row = |(number, group): (usize, &String)| {
        json!({ "address": format!("aws_cloudwatch_log_metric_filter.f{number}"), "mode": "managed",
            "type": "aws_cloudwatch_log_metric_filter", "name": format!("f{number}"),
            "change": { "actions": ["create"], "after": { "region": "eu-central-1", "log_group_name": group } } })
    };
    let rows = Vec::from_iter(groups.iter().enumerate().map(row));
    let mut stage = Stage::planning();
    stage.memory.parameters.lock().unwrap().insert(format!("/plangate/{WS}/password"), SECRET.to_owned());
    stage.order["withhold"] = withhold.clone();
    stage.bundle(&[("main.tf", "variable \"password\" {\n  sensitive = true\n}\n")]);
    let configuration = json!({ "root_module": { "variables": { "password": { "sensitive": true } } } });
    let document = json!({ "format_version": "1.2", "resource_changes": rows, "configuration": configuration,
        "variables": { "password": { "value": SECRET } } });
    stage.engine("document.json", document.to_string());

    let document = stage.planned_document();
    assert!(*stage.memory.lookup_time.lock().unwrap() <= Duration::from_secs(15));
    let section = serde_json::from_slice::<Value>(&document).unwrap()["plangate_lookups"].take();
    let answers = serde_json::from_value::<Answers>(section).unwrap().into_values().collect();
    (stage.memory.looked_up.lock().unwrap().clone(), answers)
}

#[test]
fn a_redacted_name_is_never_sent() {
    let groups = ["admin".to_owned(), SECRET.to_owned()];
    assert_eq!(planned(&groups, &json!([])), (vec!["admin".to_owned()], vec![Answer::Missing]));

    let rule = json!([{ "types": ["aws_cloudwatch_log_metric_filter"], "paths": ["log_group_name"] }]);
    assert_eq!(planned(&groups, &rule), (Vec::new(), Vec::new()));
}

#[test]
fn lookups_beyond_the_limit_are_not_checked() {
    let (sent, answers) = planned(&Vec::from_iter((0..203).map(|number| format!("group-{number}"))), &json!([]));
    assert_eq!(sent.len(), 200);
    assert_eq!(answers.iter().filter(|answer| **answer == Answer::NotChecked).count(), 3);
}

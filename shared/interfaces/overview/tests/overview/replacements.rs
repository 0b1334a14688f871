//! A replacement shows its cause and what the configuration changes, and only names the rest.

use plangate_overview::{Overview, TextStyle};
use serde_json::{Value, json};

use crate::planned_run::{PlannedRun, resource};

fn overview(kind: &str, before: Value, after: Value, unknown: &[&str], configured: Value) -> Overview {
    let address = format!("{kind}.x");
    let mut change = resource(&address, &["delete", "create"], before, after);
    change["change"]["after_unknown"] = Value::from_iter(unknown.iter().map(|name| (*name, true)));
    change["change"]["replace_paths"] = json!([["key"]]);
    let block = json!({"address": address, "mode": "managed", "type": kind, "expressions": configured});
    let plan = json!({"format_version": "1.2", "resource_changes": [change], "configuration": {"root_module": {"resources": [block]}}});

    let planned = PlannedRun::new("w", &plan.to_string(), &Default::default());
    Overview::from_run(planned.projection.view().unwrap(), &planned.run)
}

fn paths(overview: &Overview) -> Vec<&str> {
    overview.groups[0].lines.iter().map(|line| line.path.as_str()).collect()
}

#[test]
fn what_merely_becomes_unknown_or_unset_takes_one_line() {
    let before = json!({
        "id": "i-1", "arn": "arn:x", "key": "a", "size": 1, "class": "standard", "stream": false, "tags": {}, "ttl": [{"enabled": false}],
        "labels": {"beta": false, "team": "a"},
    });
    let after = json!({"key": "b", "size": 2, "labels": {"team": "a"}});
    let overview = overview("a", before, after, &["id", "arn", "ttl"], json!({}));

    assert_eq!(paths(&overview), ["key", "class", "labels.beta", "size"]);
    let folded = &overview.groups[0].folded;
    assert_eq!((folded.unknown.join(" "), folded.unset.join(" ")), ("arn id ttl".into(), "stream tags".into()));
    insta::assert_snapshot!(overview.diff(&TextStyle::default()));
}

#[test]
fn an_unknown_cause_configured_value_or_policy_keeps_its_line() {
    let before = json!({"key": "a", "target": "b", "policy": "{}", "url": "c"});
    let configured = json!({"target": {"references": ["var.target"]}});
    let overview = overview("aws_sqs_queue", before, json!({}), &["key", "policy", "target", "url"], configured);

    assert_eq!(paths(&overview)[..3], ["key", "policy", "target"]);
    assert_eq!(overview.groups[0].folded.unknown, ["url"]);
}

#[test]
fn what_a_replacement_also_exposes_is_a_finding_of_its_own() {
    let database = |engine: &str, is_public: bool, backup_days: u8| json!({"identifier": "main", "engine": engine, "publicly_accessible": is_public, "backup_retention_period": backup_days});
    let change = resource(
        "aws_db_instance.main",
        &["delete", "create"],
        database("mysql", false, 7),
        database("mariadb", true, 0),
    );
    let planned = PlannedRun::from_resources("w", &[change]);
    let view = planned.projection.view().unwrap();

    let counts =
        plangate_overview::RunSummary::new(&planned.run, Some(view), Default::default()).judgement.verdict.severities;
    assert_eq!((counts.critical, counts.high), (2, 1));
}

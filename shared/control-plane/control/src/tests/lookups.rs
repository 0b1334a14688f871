//! The account has answered before the earlier workspaces of a pull request are applied.

use plangate_api::ReportedResult;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_plan::document::PlanDocument;
use plangate_policy_checks::references;
use plangate_redacted_plan::RedactedPlan;
use serde_json::{Value, json};

use super::pull_requests::report;
use super::world::World;
use crate::ports::store::{Item, Store, Write};
use crate::table::keys::report_key;
use crate::table::rows::RunRow;

const EARLIER: &str = "ws-000000000000000e";

fn creating(kind: &str, after: &Value) -> Value {
    let row = json!({ "address": format!("{kind}.a"), "mode": "managed", "type": kind, "name": "a",
        "provider_name": "registry.opentofu.org/hashicorp/aws", "change": { "actions": ["create"], "after": after } });
    json!({ "plangate_plan": { "projection": 4 }, "format_version": "1.2", "resource_changes": [row] })
}

/// A plan that needs the log group `admin`, with this answer.
fn filter(answer: &str) -> String {
    let mut plan = creating("aws_cloudwatch_log_metric_filter", &json!({ "log_group_name": "admin" }));
    let text = plan.to_string();
    let document = PlanDocument::parse_untrusted(text.as_bytes()).unwrap();
    let redactions = Default::default();
    let lookups = references::lookups(&document, &RedactedPlan::from_plan(&document, &redactions), &redactions, None);
    plan["plangate_lookups"] = json!({ &lookups[0].key: answer });
    plan.to_string()
}

async fn creates_group(world: &World, name: &str) -> RunId {
    let plan = creating("aws_cloudwatch_log_group", &json!({ "name": name }));
    world.looks(&world.looking(1).await, Some(&plan.to_string())).await.id
}

/// Whether the log group counts as missing, in a pull request with this result of another workspace.
async fn is_missing(world: &World, other: ReportedResult, is_earlier: bool) -> bool {
    let (run, earlier): (_, WorkspaceId) = (world.looking(2).await, EARLIER.parse().unwrap());
    let mut report =
        report(vec![(world.workspace.clone(), ReportedResult::Planned { run: run.clone() }), (earlier.clone(), other)]);
    report.workspaces[0].after = Vec::from_iter(is_earlier.then_some(earlier));
    let key = report_key(report.pull_request.as_ref().unwrap(), &report.commit);

    let mut row = RunRow::load(world, &run).await.unwrap();
    let purpose = row.run.purpose.as_mut().unwrap();
    purpose.pull_request = "https://github.com/acme/shop/pull/42".parse().ok();
    purpose.commit = Some(report.commit.clone());
    let stored = Write::Put(Item::new(key, serde_json::to_string(&report).unwrap()));
    world.transact(vec![row.put().unwrap(), stored]).await.unwrap();

    let run = world.looks(&run, Some(&filter("missing"))).await;
    json!(run.findings()).to_string().contains("reference-broken")
}

#[tokio::test]
async fn an_object_that_an_earlier_workspace_creates_is_not_missing() {
    for (created, is_earlier, expected) in [("admin", true, false), ("other", true, true), ("admin", false, true)] {
        let world = World::new().await;
        let other = ReportedResult::Planned { run: creates_group(&world, created).await };
        assert_eq!(is_missing(&world, other, is_earlier).await, expected, "{created} {is_earlier}");
    }
    assert!(is_missing(&World::new().await, ReportedResult::Unaffected {}, true).await);
    assert!(!is_missing(&World::new().await, ReportedResult::Waiting {}, true).await);
}

#[tokio::test]
async fn a_lookup_without_an_answer_is_a_note() {
    let world = World::new().await;
    let silent = world.looks(&world.looking(1).await, Some(&filter("not-checked"))).await;
    let missing = world.looks(&world.looking(2).await, Some(&filter("missing"))).await;

    assert_eq!((silent.apply_warnings.unanswered_lookups, missing.apply_warnings.unanswered_lookups), (Some(1), None));
    assert_eq!(silent.findings().len() + 1, missing.findings().len());
}

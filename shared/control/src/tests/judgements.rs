//! `guard` stores the same judgement for a plan of any size.

use plangate_findings::Severity;
use plangate_overview::{Judgement, RunContext};
use serde_json::{Value, json};

use super::current_configuration::{judged, proposes};
use super::world::World;
use crate::runs::judgements;

fn update(address: &str, before: Value, after: Value) -> Value {
    json!({ "address": address, "type": address.split('.').next(), "change": { "actions": ["update"], "before": before, "after": after } })
}

/// Returns what a reader without the plan gets, and the size of that plan.
async fn judgement(changes: &[Value]) -> (Judgement, u64) {
    let world = World::new().await;
    let id = proposes(&world, "ana", 1, "files", json!({})).await.unwrap();
    let document =
        json!({ "plangate_plan": { "projection": 7 }, "format_version": "1.2", "resource_changes": changes });
    assert_eq!(judged(&world, &id, &document.to_string()).await, None);

    let run = world.run(&id).await;
    let stored = judgements::find(&world.objects, &run).await;
    let judgement = Judgement::of_run(&run, None, RunContext { judgement: stored.as_deref(), ..RunContext::default() });
    assert_eq!(run.severities, Some(judgement.verdict.severities));
    (judgement, run.projection.unwrap().object.bytes)
}

async fn assert_whole_beyond(bytes: u64) {
    let days = |number, days| json!({ "name": format!("logs-{number}"), "retention_in_days": days });
    let logs = (1..150).map(|one| update(&format!("aws_cloudwatch_log_group.g{one}"), days(one, 900), days(one, one)));
    let rule = |range| json!({ "ip_protocol": "tcp", "from_port": 22, "to_port": 22, "cidr_ipv4": range });
    let board = |title| json!({ "title": title, "body": "a b ".repeat(bytes as usize / 8) });
    let others = [
        update("aws_vpc_security_group_ingress_rule.ssh", rule("10.0.0.0/8"), rule("0.0.0.0/0")),
        update("acme_board.a", board("old"), board("new")),
    ];

    let (judgement, size) = judgement(&Vec::from_iter(logs.chain(others))).await;
    assert!(size > bytes);
    assert_eq!(judgement.verdict.resources.unwrap().with_findings, 150);
    assert_eq!((judgement.verdict.severities.critical, judgement.verdict.severities.medium), (1, 149));
    assert_eq!(judgement.findings().next().unwrap().resources, ["aws_vpc_security_group_ingress_rule.ssh"]);
}

#[tokio::test]
async fn all_of_150_findings_are_counted_beyond_the_limit_of_a_message() {
    assert_whole_beyond(1 << 20).await;
}

#[tokio::test]
async fn all_of_150_findings_are_counted_beyond_each_larger_limit() {
    for bytes in [4 << 20, 10_000_000, 16 << 20] {
        assert_whole_beyond(bytes).await;
    }
}

#[tokio::test]
async fn a_credential_that_only_its_name_suggests_is_medium_and_its_value_is_not_stored() {
    let change =
        update("acme_app.a", json!({ "settings": {} }), json!({ "settings": { "DB_SECRET": "walnut7-kettle" } }));
    let (judgement, _) = judgement(&[change]).await;
    assert_eq!(judgement.verdict.worst(), Some(Severity::Medium));
    assert!(!json!(judgement).to_string().contains("walnut"));
}

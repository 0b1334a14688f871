//! A run estimates its cost with the stored price file, and the policy can limit the increase.

use plangate_base::digest::Digest;
use plangate_overview::{FactKind, RunContext, RunSummary};
use plangate_records::failure::FailureReason;
use plangate_records::protocol::keys::PRICES_KEY;
use plangate_records::run::Run;
use plangate_records::settings::DocumentKind;
use serde_json::{Value, json};

use super::current_configuration::{judged, proposes};
use super::world::World;
use crate::runs::judgements;

const PRICES: &str = r#"{"schema":"plangate.prices.v1","downloaded_at":"2026-01-01T00:00:00Z","regions":{"eu-west-1":{"nat-gateway":"0.05"}}}"#;

/// Plans a NAT gateway for 36.50 dollars a month.
async fn judge(prices: Option<&str>, mut policy: Value) -> (World, Run) {
    let world = World::new().await;
    policy["schema"] = "plangate.policy.v1".into();
    world.put(DocumentKind::Policy, "default", policy).await;
    prices.into_iter().for_each(|text| world.objects.replace(PRICES_KEY, text.as_bytes()));

    let id = proposes(&world, "ana", 1, "files", json!({})).await.unwrap();
    let change = json!({ "actions": ["create"], "after": { "region": "eu-west-1" } });
    let gateway = json!({ "address": "aws_nat_gateway.a", "type": "aws_nat_gateway", "change": change });
    let document =
        json!({ "plangate_plan": { "projection": 7 }, "format_version": "1.2", "resource_changes": [gateway] });
    judged(&world, &id, &document.to_string()).await;
    let run = world.run(&id).await;
    (world, run)
}

fn cost_findings(run: &Run) -> Vec<&str> {
    run.findings().iter().map(|finding| finding.reason.as_str()).filter(|reason| reason.starts_with("cost-")).collect()
}

#[tokio::test]
async fn a_run_records_its_prices_and_its_summary_has_the_cost() {
    for prices in [Some(PRICES), None] {
        let (world, run) = judge(prices, json!({})).await;
        assert_eq!(run.guardrails.as_ref().unwrap().prices, prices.map(|text| Digest::of(text.as_bytes())));
        assert!(cost_findings(&run).is_empty());

        let stored = judgements::find(&world.objects, &run).await;
        let summary = RunSummary::new(&run, None, RunContext { judgement: stored.as_deref(), ..RunContext::default() });
        assert_eq!(summary.facts.iter().filter(|fact| fact.kind == FactKind::Cost).count(), prices.iter().count());
    }
}

#[tokio::test]
async fn a_missing_or_damaged_price_file_never_passes_the_limit() {
    for (prices, limit, expected) in [
        (Some(PRICES), 37, vec![]),
        (Some(PRICES), 36, vec!["cost-exceeded"]),
        (None, 37, vec!["cost-unknown"]),
        (Some("{"), 37, vec!["cost-unknown"]),
    ] {
        assert_eq!(cost_findings(&judge(prices, json!({ "max_monthly_increase": limit })).await.1), expected);
    }
}

#[tokio::test]
async fn approvals_and_forbid_apply_to_the_limit() {
    let approvals = json!([{ "reasons": ["cost-exceeded"], "people": 2 }]);
    let (_, run) = judge(Some(PRICES), json!({ "max_monthly_increase": 0, "approvals": approvals })).await;
    assert_eq!(run.required_approvals[0].people, 2);

    let forbid = json!([{ "name": "budget", "message": "Ask finance.", "reasons": ["cost-exceeded"] }]);
    let (_, run) = judge(Some(PRICES), json!({ "max_monthly_increase": 0, "forbid": forbid })).await;
    assert_eq!(run.failure.unwrap().reason, FailureReason::PolicyForbidden);
}

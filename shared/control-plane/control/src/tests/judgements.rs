//! `guard` stores the same judgement for a plan of any size.

use plangate_base::digest::Digest;
use plangate_findings::Severity;
use plangate_overview::{Judgement, RunContext, RunSummary, TextStyle};
use plangate_plan::document::PlanDocument;
use plangate_records::run::Run;
use plangate_redacted_plan::RedactedPlan;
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

/// Judges a plan with one prediction. Returns the run, its stored judgement and its redacted plan.
async fn predicted(principal: &Value, is_secret: bool) -> (Run, Judgement, RedactedPlan) {
    let statement = json!({ "Effect": "Allow", "Action": "s3:GetObject", "Principal": principal, "Resource": "arn:aws:s3:::exports/daily/*" });
    let value = json!({ "Statement": [statement] }).to_string();
    let secrecy = if is_secret { json!({ "masked": value.replace("daily", "⟨⟩") }) } else { json!("public") };
    let prediction = json!({ "address": "aws_s3_bucket_policy.a", "attribute": "policy", "value": value, "secrecy": secrecy, "reads": [] });
    let mut change = update("aws_s3_bucket_policy.a", json!({ "policy": "" }), json!({}));
    change["change"]["after_unknown"] = json!({ "policy": true });
    let document = json!({
        "plangate_plan": { "projection": 7 }, "plangate_predictions": { "values": [prediction], "limited": [] },
        "format_version": "1.2", "resource_changes": [change],
    });

    let (world, document) = (World::new().await, document.to_string());
    let id = proposes(&world, "ana", 1, "files", json!({})).await.unwrap();
    assert_eq!(judged(&world, &id, &document).await, None);
    let run = world.run(&id).await;
    let stored = judgements::find(&world.objects, &run).await.unwrap();
    let plan =
        RedactedPlan::from_plan(&PlanDocument::parse_untrusted(document.as_bytes()).unwrap(), &Default::default());
    assert_eq!(plan.digest(), run.projection.as_ref().unwrap().object.digest);
    (run, *stored, plan)
}

#[tokio::test]
async fn a_run_shows_and_judges_a_prediction_and_its_records_stay() {
    let mut records = Vec::new();
    for (principal, severity) in
        [(json!({ "Service": "logs.amazonaws.com" }), Severity::Medium), (json!("*"), Severity::Critical)]
    {
        let (run, stored, plan) = predicted(&principal, false).await;
        let view = plan.view().unwrap();
        assert!(!String::from_utf8_lossy(plan.bytes()).contains("daily"));
        let shows = |judgement: &Judgement, is_for_signer| {
            let summary = RunSummary::new(
                &run,
                Some(view),
                RunContext { judgement: Some(judgement), is_for_signer, ..RunContext::default() },
            );
            let overview = summary.overview.unwrap();
            (
                overview.diff(&TextStyle::default()).contains("exports/daily/*"),
                overview.unreviewable_warning().is_some(),
            )
        };

        assert_eq!(stored.verdict.worst(), Some(severity));
        assert_eq!(shows(&stored, false), (true, false));
        assert_eq!(shows(&stored, true), (false, true), "a signer has only the control plane's word for it");
        let mut of_other_plan = stored.clone();
        of_other_plan.projection = Some(Digest::of(b"another"));
        assert_eq!(shows(&of_other_plan, false), (false, true));
        records.push(run.guardrails.map(|record| (record.eligible, record.findings)));
    }
    assert!(records[0] == records[1] && records[0].as_ref().is_some_and(|(eligible, _)| !eligible));
}

#[tokio::test]
async fn a_secret_in_a_prediction_is_not_stored_and_decides_its_severity() {
    let (run, stored, _) = predicted(&json!("*"), true).await;
    assert_eq!(stored.verdict.worst(), Some(Severity::Critical));
    assert!(!json!([json!(run), json!(stored)]).to_string().contains("daily"));
}

#[tokio::test]
async fn a_hidden_rule_has_the_severity_of_a_visible_one() {
    for (range, severity) in [("0.0.0.0/0", Severity::Critical), ("10.73.0.0/16", Severity::Medium)] {
        let rule = json!({ "from_port": 5432, "to_port": 5432, "protocol": "tcp", "cidr_blocks": [range] });
        let mut change = update("aws_security_group.db", json!({ "ingress": [] }), json!({ "ingress": [rule] }));
        change["change"]["after_sensitive"] = json!({ "ingress": true });
        let (judgement, _) = judgement(&[change]).await;
        assert_eq!(judgement.verdict.worst(), Some(severity));
        assert!(!json!(judgement).to_string().contains(range));
    }
}

//! What the audit log keeps of an approval: the findings that were shown, and its revocation.

use plangate_api::CancelRequest;
use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_base::types::Kind;
use plangate_findings::{Finding, FindingCode, Severity};
use plangate_records::audit::{Chain, EventKind, ShownFindings};
use plangate_records::protocol::keys::judgement_key;
use plangate_records::run::Choice;
use serde_json::json;

use crate::actions::cancel::cancel;
use crate::approvals::shown_findings;
use crate::ports::objects::Objects;
use crate::tests::world::{World, at};

const RULE: &str = "aws_vpc_security_group_ingress_rule";

/// A waiting run that opens a port in each of these rules.
async fn waiting(names: &[String]) -> (World, RunId) {
    let rule = |range| json!({ "ip_protocol": "tcp", "from_port": 22, "to_port": 22, "cidr_ipv4": range });
    let change = json!({ "actions": ["update"], "before": rule("10.0.0.0/8"), "after": rule("0.0.0.0/0") });
    let changes = Vec::from_iter(
        names.iter().map(|name| json!({ "address": format!("{RULE}.{name}"), "type": RULE, "change": change })),
    );
    let document =
        json!({ "plangate_plan": { "projection": 7 }, "format_version": "1.2", "resource_changes": changes });
    let world = World::new().await;
    let run = world.propose(Kind::Applicable, 1).await;
    world.plans_to_approval(&run, &document.to_string()).await;
    (world, run)
}

async fn decided(world: &World, run: &RunId, choice: Choice) -> ShownFindings {
    world.decide("bob", run, choice, at(7)).await.unwrap();
    let shown = |event| if let EventKind::Decided { shown, .. } = event { shown } else { None };
    world.chain(Chain::Run(run.clone())).await.into_iter().find_map(shown).unwrap()
}

#[tokio::test]
async fn a_decision_has_severities_codes_addresses_and_the_digest_of_the_judgement() {
    for choice in [Choice::Approve, Choice::Reject] {
        let (world, run) = waiting(&["ssh".to_owned()]).await;
        let stored = world.objects.get(&judgement_key(&world.workspace, &run), None, u64::MAX).await.unwrap().unwrap();
        let expected = json!({
            "judgement": Digest::of(&stored.bytes),
            "severities": { "critical": 1, "high": 0, "medium": 0, "low": 0 },
            "findings": [{ "severity": "critical", "codes": ["access-widened"], "addresses": [format!("{RULE}.ssh")] }],
        });
        assert_eq!(json!(decided(&world, &run, choice).await), expected);
    }
}

#[tokio::test]
async fn more_addresses_than_an_event_can_hold_do_not_prevent_the_decision() {
    let (world, run) = waiting(&Vec::from_iter((0..300).map(|number| format!("{}{number}", "r".repeat(1_000))))).await;
    let shown = decided(&world, &run, Choice::Approve).await;
    assert!(shown.findings.iter().any(|one| one.severity == Severity::Critical && one.more_addresses));
}

#[tokio::test]
async fn a_late_finding_is_recorded_unless_it_was_not_seen() {
    let (world, id) = waiting(&["ssh".to_owned()]).await;
    let mut run = world.run(&id).await;
    run.guardrails.as_mut().unwrap().add_finding(&Finding::plan(FindingCode::StoppedChange));
    run.late_findings = Some(1);
    for (unseen, codes) in [(0, vec!["stopped-change"]), (1, vec![])] {
        let shown = shown_findings::load(&world, &run, unseen).await.unwrap().unwrap();
        assert_eq!(Vec::from_iter(shown.findings.iter().filter(|one| one.late).flat_map(|one| &one.codes)), codes);
        assert_eq!(shown.severities.total(), 2 - unseen);
    }
}

#[tokio::test]
async fn a_cancel_revokes_the_approval_and_the_log_keeps_both() {
    for (is_approved, revocations) in [(true, 1), (false, 0)] {
        let (world, run) = waiting(&["ssh".to_owned()]).await;
        if is_approved {
            decided(&world, &run, Choice::Approve).await;
        }
        let request = CancelRequest { reason: Some("wrong port".to_owned()) };
        for _ in 0..2 {
            cancel(&world.context(at(8)), &world.caller("bob").await, &run, &request).await.unwrap();
        }
        assert!(world.authorize(&run, at(9)).await.is_err());

        let events = world.chain(Chain::Run(run.clone())).await;
        let expected = EventKind::ApprovalRevoked {
            approvals: Vec::from_iter(world.run(&run).await.decision),
            note: request.reason,
        };
        assert_eq!(events.iter().filter(|event| **event == expected).count(), revocations);
        assert_eq!(events.iter().any(|event| matches!(event, EventKind::Decided { .. })), is_approved);
    }
}

//! No way of proposing or approving gets a forbidden change applied.

use plangate_base::types::Kind;
use plangate_records::failure::FailureReason::{self, ApprovalsLapsed, PolicyForbidden};
use plangate_records::run::Choice;
use plangate_records::run::lifecycle::Status;
use plangate_records::settings::DocumentKind;
use serde_json::{Value, json};

use super::current_configuration::{judged, proposes};
use super::reviews::review::{APPROVES, StubReviewer, automatic};
use super::world::{CREATES, World, at};
use crate::renewals::renew;

async fn forbid(world: &World, mut entry: Value) {
    entry["name"] = json!("frozen");
    entry["message"] = json!("Ask the platform team.");
    world.put(DocumentKind::Policy, "default", json!({ "schema": "plangate.policy.v1", "forbid": [entry] })).await;
}

fn every_change() -> Value {
    json!({ "types": ["terraform_data"] })
}

#[tokio::test]
async fn an_ordinary_run_an_urgent_run_and_a_rollback_fail_before_anyone_is_asked() {
    for (bundle, request) in [("new", json!({})), ("new", json!({ "urgent": "down" })), ("first", json!({}))] {
        let world = World::new().await;
        for (number, bundle) in [(1, "first"), (2, "second")] {
            let run = proposes(&world, "ana", number, bundle, json!({})).await.unwrap();
            world.to_applying(&run).await;
            world.runner_applies(&run, 0);
            world.conclude(&run, None).await.unwrap();
        }
        forbid(&world, every_change()).await;

        let run = proposes(&world, "ana", 3, bundle, request).await.unwrap();
        assert_eq!(judged(&world, &run, CREATES).await, Some(PolicyForbidden));
        assert!(world.decide("bob", &run, Choice::Approve, at(7)).await.is_err());
        assert!(world.authorize(&run, at(7)).await.is_err());
        let ended = world.check_ended(&run).await;
        assert_eq!(ended.findings().iter().any(|finding| finding.reason == "rollback"), bundle == "first");
        assert!(ended.failure.unwrap().detail.contains("`frozen` forbids this change: Ask the platform team."));
    }
}

#[tokio::test]
async fn a_renewal_is_judged_by_the_new_entry() {
    let world = World::new().await;
    let first = proposes(&world, "ana", 1, "bundle", json!({})).await.unwrap();
    world.to_approval(&first).await;
    world.authorize(&first, at(4000)).await.unwrap_err();
    forbid(&world, every_change()).await;

    let renewed = renew(&world.context(at(4001)), &world.caller("bob").await, &first).await.unwrap().run.id;
    assert_eq!(judged(&world, &renewed, CREATES).await, Some(PolicyForbidden));
}

async fn added_while_waiting(document: &str, entry: Value) -> Option<FailureReason> {
    let world = World::new().await;
    let run = world.propose(Kind::Applicable, 1).await;
    world.plans_to_approval(&run, document).await;
    forbid(&world, entry).await;
    world.decide("bob", &run, Choice::Approve, at(7)).await.unwrap();

    let is_ordered = world.authorize(&run, at(7)).await.is_ok();
    let failure = world.run(&run).await.failure.map(|failure| failure.reason);
    assert_eq!(is_ordered, failure.is_none());
    failure
}

#[tokio::test]
async fn an_entry_that_is_added_while_a_run_waits_stops_only_a_matching_apply() {
    assert_eq!(added_while_waiting(CREATES, every_change()).await, Some(PolicyForbidden));
    assert_eq!(added_while_waiting(CREATES, json!({ "types": ["aws_*"] })).await, None);
    assert_eq!(added_while_waiting(CREATES, json!({ "types": ["*"], "mode": "warn" })).await, None);
}

#[tokio::test]
async fn a_new_entry_is_not_checked_against_findings_that_were_cut() {
    let deletions = |count| {
        let change = json!({ "actions": ["delete"], "before": {} });
        let rows = (0..count)
            .map(|n| json!({ "address": format!("random_pet.a{n}"), "type": "random_pet", "change": change }));
        let mut plan: Value = serde_json::from_str(CREATES).unwrap();
        plan["resource_changes"].as_array_mut().unwrap().extend(rows);
        plan.to_string()
    };
    let overwrites = || json!({ "reasons": ["same-object"] });

    assert_eq!(added_while_waiting(&deletions(90), overwrites()).await, None);
    assert_eq!(added_while_waiting(&deletions(150), overwrites()).await, Some(ApprovalsLapsed));
    assert_eq!(added_while_waiting(&deletions(150), json!({ "types": ["aws_*"] })).await, None);
    assert_eq!(added_while_waiting(&deletions(150), every_change()).await, Some(PolicyForbidden));
}

#[tokio::test]
async fn an_open_match_can_be_approved_only_by_somebody_who_was_shown_it() {
    let unknown = CREATES.replace("terraform_data", "aws_sqs_queue_policy").replace(r#""id":true"#, r#""policy":true"#);
    assert_eq!(added_while_waiting(&unknown, json!({ "grades": ["public"] })).await, Some(ApprovalsLapsed));

    let world = World::new().await;
    forbid(&world, json!({ "grades": ["public"] })).await;
    let run = world.propose(Kind::Applicable, 1).await;
    world.plans_to_approval(&run, &unknown).await;
    let facts = plangate_overview::facts(
        &world.run(&run).await,
        None,
        &Default::default(),
        plangate_overview::Waiting::default(),
    );
    assert!(facts[0].text.starts_with("Policy rule `frozen` may forbid"), "{facts:?}");
    world.decide("bob", &run, Choice::Approve, at(7)).await.unwrap();
    world.authorize(&run, at(7)).await.unwrap();
}

#[tokio::test]
async fn a_new_entry_also_stops_an_auto_approved_run_and_an_apply_that_waits_for_capacity() {
    for is_ordered in [false, true] {
        let world = World::with(automatic).await;
        let run = world.propose(Kind::Applicable, 1).await;
        world.to_judgement(&run, CREATES).await;
        world.review_by(&StubReviewer::text(APPROVES), &run).await.unwrap();
        assert_eq!(world.run(&run).await.status, Status::Approved);
        if is_ordered {
            world.authorize(&run, at(7)).await.unwrap();
        }

        forbid(&world, every_change()).await;
        let refusal = world.authorize(&run, at(8)).await.unwrap_err();
        assert_eq!(world.conclude(&run, Some(refusal.name())).await.unwrap().status, Status::Failed);
    }
}

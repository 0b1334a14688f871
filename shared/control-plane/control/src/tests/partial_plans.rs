//! Runs that target or exclude addresses. Their plan documents here do not reveal that, as OpenTofu's do not.

use plangate_api::{RunView, WorkspaceStatus};
use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_base::types::{Kind, PlanOptions};
use plangate_records::run::confirmation::ConfirmationResult;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Choice, Run};
use plangate_records::settings::DocumentKind;
use serde_json::{Value, json};

use super::current_configuration::{judged, proposes};
use super::reviews::review::automatic;
use super::world::{BUCKET, CREATES, NOTHING, World, at};
use crate::actions::propose::earlier;
use crate::background::confirm::confirm;
use crate::background::drift::propose_drift_checks;
use crate::renewals::renew;
use crate::runs::confirmations;
use crate::steps::guard::Route;
use crate::workspaces::drift_results::{last_check, last_result};
use crate::workspaces::last_applied::last_applied;
use crate::workspaces::stops::Stops;
use crate::workspaces::workspace_overview::statuses;

fn targeted() -> Value {
    json!({ "options": { "target": ["terraform_data.a"] } })
}

async fn applies(world: &World, number: u8, bundle: &str, request: Value) -> Run {
    let run = proposes(world, "ana", number, bundle, request).await.unwrap();
    world.to_applying(&run).await;
    world.runner_applies(&run, 0);
    world.conclude(&run, None).await.unwrap()
}

async fn current(world: &World) -> Option<RunId> {
    last_applied(world, &world.workspace).await.unwrap().map(|run| run.id)
}

async fn status(world: &World) -> WorkspaceStatus {
    let all = statuses(world, &world.caller("bob").await, std::slice::from_ref(&world.workspace)).await;
    all.unwrap().remove(&world.workspace).unwrap()
}

fn reasons(run: &Run) -> Vec<&str> {
    run.findings().iter().map(|finding| finding.reason.as_str()).collect()
}

#[tokio::test]
async fn a_person_decides_whatever_the_plan_document_and_the_findings_say() {
    let excluding = json!({ "options": { "exclude": ["module.b"] } });
    for (request, route) in [(json!({}), Route::Review), (targeted(), Route::Ask), (excluding, Route::Ask)] {
        let world = World::with(automatic).await;
        let id = proposes(&world, "ana", 1, "bundle", request.clone()).await.unwrap();
        assert_eq!(world.to_judgement(&id, CREATES).await.route, route, "{request}");
        let run = world.run(&id).await;
        assert_eq!(reasons(&run) == ["partial-plan"], route == Route::Ask);
        let mut eligible = run.guardrails.clone().unwrap();
        eligible.eligible = true;
        assert_eq!(run.is_to_be_reviewed(Kind::Applicable, &eligible), route == Route::Review);
    }
}

#[tokio::test]
async fn drift_checks_keep_the_last_full_configuration_and_going_back_to_it_is_a_rollback() {
    let world = World::with(|spec| spec["drift_hours"] = 1.into()).await;
    let full = applies(&world, 1, "one", json!({})).await;
    let partial = applies(&world, 2, "two", targeted()).await;
    assert_eq!((partial.status, current(&world).await), (Status::Applied, Some(full.id.clone())));
    assert!(full.was_applied_with_second_person() && !partial.was_applied_with_second_person());

    propose_drift_checks(&world.context(at(9_000)), BUCKET, || Some([100; 10])).await.unwrap();
    let check = world.run(&last_check(&world, &world.workspace).await.unwrap().unwrap().run).await;
    assert_eq!((check.derived_from, check.bundle), (Some(full.id), full.bundle));
    assert_eq!(reasons(&applies(&world, 3, "one", json!({})).await), ["rollback"]);
}

#[tokio::test]
async fn a_full_plan_reports_what_is_left_and_is_no_drift_check() {
    let world = World::new().await;
    applies(&world, 1, "one", json!({})).await;
    let partial = applies(&world, 2, "two", targeted()).await;
    let check = confirm(&world.context(at(20)), BUCKET, &partial.id, || Some([100; 10])).await.unwrap().unwrap();
    assert_eq!((check.kind, &check.bundle, &check.options), (Kind::PlanOnly, &partial.bundle, &PlanOptions::default()));
    world.admit(&check.id).await.unwrap();
    world.prepare(&check.id).await.unwrap();
    assert_eq!(world.looks(&check.id, Some(CREATES)).await.drift, None);
    assert_eq!(last_result(&world, &world.workspace).await.unwrap(), None);
    assert_eq!(last_check(&world, &world.workspace).await.unwrap(), None);

    let mut views = [RunView::from(partial)];
    confirmations::add_to(&world, &mut views).await.unwrap();
    let left = views[0].confirmation.clone().unwrap();
    assert_eq!((left.result, left.run, left.counts.unwrap().create), (ConfirmationResult::Changes, Some(check.id), 1));
}

#[tokio::test]
async fn the_workspace_stays_partial_until_a_full_run_is_approved_even_one_without_changes() {
    let world = World::new().await;
    let partial = applies(&world, 1, "one", targeted()).await;
    let shown = status(&world).await;
    assert_eq!((shown.partial_apply, shown.destroyed, current(&world).await), (Some(partial.id), false, None));

    let empty = proposes(&world, "ana", 2, "one", targeted()).await.unwrap();
    judged(&world, &empty, NOTHING).await;
    assert_eq!(world.run(&empty).await.status, Status::NoChanges);
    let accept = json!({ "derived_from": empty, "make_current": true });
    assert!(proposes(&world, "ana", 3, "one", accept).await.is_err());

    let full = proposes(&world, "ana", 4, "one", json!({})).await.unwrap();
    judged(&world, &full, NOTHING).await;
    assert_eq!(reasons(&world.run(&full).await), ["made-current"]);
    world.decide("bob", &full, Choice::Approve, at(7)).await.unwrap();
    world.authorize(&full, at(7)).await.unwrap();
    world.runner_applies(&full, 0);
    world.conclude(&full, None).await.unwrap();
    assert_eq!((status(&world).await.partial_apply, current(&world).await), (None, Some(full)));
}

#[tokio::test]
async fn no_run_comes_after_a_partial_one() {
    let world = World::new().await;
    for (number, request, is_refused) in [(1, json!({}), false), (2, targeted(), true)] {
        let run = applies(&world, number, "one", request).await;
        let later = json!({
            "request_id": "later-run", "workspace": world.workspace, "kind": "applicable", "bundle": Digest::of(b""), "after": [run.id],
        });
        let later = serde_json::from_value(later).unwrap();
        let named = earlier(&world.context(at(20)), &world.caller("ana").await, &later).await;
        assert_eq!((named.is_err(), run.has_succeeded()), (is_refused, !is_refused));
    }
}

#[tokio::test]
async fn a_partial_apply_ends_no_stop() {
    let world = World::new().await;
    let rejected = proposes(&world, "ana", 1, "one", json!({})).await.unwrap();
    world.to_approval(&rejected).await;
    world.decide("bob", &rejected, Choice::Reject, at(7)).await.unwrap();
    for (number, request, open) in [(2, targeted(), 1), (3, json!({}), 0)] {
        assert!(reasons(&applies(&world, number, "two", request).await).contains(&"stopped-change"));
        assert_eq!(Stops::load(&world, &world.workspace).await.unwrap().open().len(), open);
    }
}

#[tokio::test]
async fn a_renewal_keeps_the_addresses_and_needs_the_right_of_the_proposer() {
    let world = World::new().await;
    let first = proposes(&world, "ana", 1, "one", targeted()).await.unwrap();
    world.to_approval(&first).await;
    world.authorize(&first, at(4_000)).await.unwrap_err();
    let (context, bob) = (world.context(at(4_001)), world.caller("bob").await);
    let refusal = renew(&context, &bob, &first).await.map(drop).unwrap_err().to_string();
    assert!(refusal.contains("no longer has permission"), "{refusal}");
    world
        .put(DocumentKind::Grant, "more", json!({ "person": "ana", "workspaces": ["*"], "actions": ["target"] }))
        .await;
    assert_eq!(renew(&context, &bob, &first).await.unwrap().run.options.target, ["terraform_data.a"]);
}

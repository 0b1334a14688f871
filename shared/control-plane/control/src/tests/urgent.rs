//! Urgent runs, and the other runs on which people always decide.

use plangate_api::{ErrorCode, ProposeRequest};
use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_overview::{Waiting, facts};
use plangate_records::audit::{Chain, EventKind};
use plangate_records::run::lifecycle::Status;
use plangate_records::run::lock::LockState;
use plangate_records::run::{Choice, Proposer};
use plangate_records::settings::DocumentKind;
use serde_json::json;

use super::apply_hours::limit;
use super::current_configuration::proposes;
use super::freeze::{frozen, lifted};
use super::world::{CREATES, World, at};
use crate::actions::cancel::cancel_if_open;
use crate::actions::propose::permit_urgent;
use crate::error::Error;
use crate::steps::admit::Admission;
use crate::steps::guard::Route;
use crate::tests::reviews::review::automatic;

async fn urgent(world: &World, number: u8) -> RunId {
    proposes(world, "ana", number, "fix", json!({ "urgent": "the shop is down" })).await.unwrap()
}

async fn routine(world: &World, number: u8) -> RunId {
    proposes(world, "ana", number, "routine", json!({})).await.unwrap()
}

async fn cancel(world: &World, run: &RunId) {
    cancel_if_open(&world.context(at(7)), world.caller("bob").await.actor(), run, "not now").await.unwrap();
}

#[tokio::test]
async fn at_night_only_the_urgent_run_is_applied_and_the_run_that_it_overtook_is_a_rollback() {
    let world = World::new().await;
    limit(&world, "09:00", "17:00").await;
    let (waiting, fix) = (routine(&world, 1).await, urgent(&world, 2).await);
    assert_eq!(world.admit(&waiting).await.unwrap(), Admission::Parked);
    world.to_applying(&fix).await;
    world.runner_applies(&fix, 0);
    assert_eq!(world.conclude(&fix, None).await.unwrap().status, Status::Applied);
    assert_eq!((world.lock().await, world.line().await), (LockState::Free, vec![waiting.clone()]));
    let events = world.chain(Chain::Run(fix)).await;
    assert!(
        matches!(&events[0], EventKind::RunProposed { urgent: Some(why), .. } if why.as_str() == "the shop is down")
    );

    world.put(DocumentKind::Policy, "default", json!({ "schema": "plangate.policy.v1" })).await;
    crate::background::sweep::sweep(&world.context(at(8)), &world.tasks).await.unwrap();
    world.to_approval(&waiting).await;
    assert!(world.run(&waiting).await.is_rollback());
}

#[tokio::test]
async fn urgent_runs_wait_for_the_holder_and_for_each_other_in_front_of_the_rest() {
    let world = World::new().await;
    let holder = routine(&world, 1).await;
    world.to_approval(&holder).await;
    let runs = [routine(&world, 2).await, urgent(&world, 3).await, urgent(&world, 4).await, urgent(&world, 5).await];
    for run in &runs {
        assert_eq!(world.admit(run).await.unwrap(), Admission::Parked);
    }
    let line = |places: &[usize]| places.iter().map(|place| runs[*place].clone()).collect::<Vec<_>>();
    assert_eq!(world.line().await, line(&[1, 2, 3, 0]));
    cancel(&world, &runs[2]).await;
    limit(&world, "09:00", "17:00").await;
    cancel(&world, &holder).await;
    assert_eq!((world.lock().await, world.line().await), (LockState::Held { run: runs[1].clone() }, line(&[3, 0])));
}

#[tokio::test]
async fn a_freeze_stops_an_urgent_run_before_the_plan_and_before_the_apply() {
    for before_plan in [true, false] {
        let world = World::new().await;
        limit(&world, "09:00", "17:00").await;
        let fix = urgent(&world, 1).await;
        if before_plan {
            frozen(&world).await;
            assert_eq!(world.admit(&fix).await.unwrap(), Admission::Parked);
            lifted(&world).await;
            assert_eq!(world.lock().await, LockState::Held { run: fix });
        } else {
            world.to_approval(&fix).await;
            world.decide("bob", &fix, Choice::Approve, at(6)).await.unwrap();
            frozen(&world).await;
            assert!(matches!(world.authorize(&fix, at(7)).await, Err(Error::Frozen)));
        }
    }
}

#[tokio::test]
async fn the_proposer_does_not_approve_an_urgent_run_where_one_person_is_enough_otherwise() {
    for is_urgent in [false, true] {
        let world = World::with(|spec| spec["distinct_approver"] = json!(false)).await;
        world
            .put(DocumentKind::Grant, "more", json!({ "person": "ana", "workspaces": ["*"], "actions": ["approve"] }))
            .await;
        let run = if is_urgent { urgent(&world, 1).await } else { routine(&world, 1).await };
        world.to_approval(&run).await;
        let decided = world.decide("ana", &run, Choice::Approve, at(7)).await;
        assert_eq!(decided.is_ok(), !is_urgent);
        assert_eq!(
            matches!(decided, Err(Error::Refused(no)) if no.reason == ErrorCode::DistinctApproverRequired),
            is_urgent
        );
    }
}

#[tokio::test]
async fn no_reviewer_is_asked_about_an_exception() {
    for (request, route) in [
        (json!({}), Route::Review),
        (json!({ "urgent": "now" }), Route::Ask),
        (json!({ "rollback": true }), Route::Ask),
        (json!({ "undo_drift": true }), Route::Ask),
    ] {
        let world = World::with(automatic).await;
        let run = proposes(&world, "ana", 1, "bundle", request.clone()).await.unwrap();
        assert_eq!(world.to_judgement(&run, CREATES).await.route, route, "{request}");
    }
}

#[tokio::test]
async fn the_repetition_of_a_run_that_undoes_drift_is_an_exception_too() {
    let world = World::with(automatic).await;
    let first = proposes(&world, "ana", 1, "bundle", json!({ "undo_drift": true })).await.unwrap();
    let again = proposes(&world, "ana", 2, "bundle", json!({ "derived_from": first })).await.unwrap();
    assert!(world.run(&again).await.undoes_drift());
}

#[tokio::test]
async fn an_exception_says_why_people_decide() {
    for (request, why) in [(json!({ "urgent": "now" }), "is urgent"), (json!({ "undo_drift": true }), "undoes drift")] {
        let world = World::with(automatic).await;
        let run = proposes(&world, "ana", 1, "bundle", request).await.unwrap();
        world.to_approval(&run).await;
        let told = facts(&world.run(&run).await, None, &Default::default(), Waiting::default());
        let expected = format!("none. This run {why}, so it requires manual approval.");
        assert!(told.iter().any(|fact| fact.text == expected), "{told:?}");
    }
}

#[tokio::test]
async fn an_urgent_run_needs_its_right_and_a_known_person() {
    let world = World::new().await;
    let request = |kind: &str| -> ProposeRequest {
        let request = json!({ "request_id": "request-1", "workspace": world.workspace, "kind": kind, "bundle": Digest::of(b""), "urgent": "now" });
        serde_json::from_value(request).unwrap()
    };
    let refusal = async |kind: &str, behind: Option<&str>, unknown_person: bool| {
        let proposer =
            Proposer { on_behalf_of: behind.map(|name| name.parse().unwrap()), unknown_person, ..Proposer::drift() };
        permit_urgent(&world.caller("ana").await, &request(kind), &proposer).err().map(|refusal| refusal.reason)
    };
    assert_eq!(refusal("applicable", None, false).await, Some(ErrorCode::NotPermitted));
    world
        .put(DocumentKind::Grant, "more", json!({ "person": "ana", "workspaces": ["*"], "actions": ["urgent"] }))
        .await;
    assert_eq!(refusal("applicable", None, false).await, None);
    assert_eq!(refusal("plan-only", None, false).await, Some(ErrorCode::InvalidRequest));
    let iam = json!([{ "account": "111122223333", "role": "ana" }]);
    world.put(DocumentKind::Principal, "ana", json!({ "person": "ana", "iam": iam, "bot": true })).await;
    assert_eq!(refusal("applicable", None, false).await, Some(ErrorCode::InvalidRequest));
    assert_eq!(refusal("applicable", Some("bbo"), true).await, Some(ErrorCode::InvalidRequest));
    assert_eq!(refusal("applicable", Some("bob"), false).await, None);
}

async fn canceling(world: &World, number: u8) -> RunId {
    let run = proposes(world, "ana", number, "fix", json!({ "urgent": "down", "cancel_waiting": true })).await.unwrap();
    assert_eq!(world.admit(&run).await.unwrap(), Admission::Parked);
    run
}

#[tokio::test]
async fn with_the_option_an_urgent_run_takes_the_lock_of_a_run_that_only_waits() {
    for is_approved in [false, true] {
        let world = World::new().await;
        let (holder, queued) = (routine(&world, 1).await, routine(&world, 2).await);
        world.to_approval(&holder).await;
        world.admit(&queued).await.unwrap();
        if is_approved {
            world.decide("bob", &holder, Choice::Approve, at(7)).await.unwrap();
        }
        let fix = canceling(&world, 3).await;
        assert_eq!((world.lock().await, world.line().await), (LockState::Held { run: fix.clone() }, vec![queued]));
        let reason = world.check_ended(&holder).await.cancel.unwrap().reason.unwrap();
        assert_eq!(reason, format!("the urgent run {fix} by ana has replaced this run"));
    }
}

#[tokio::test]
async fn the_option_cancels_no_apply_no_urgent_run_and_nothing_during_a_freeze() {
    for holds in ["applying", "urgent", "frozen"] {
        let world = World::new().await;
        let holder = if holds == "urgent" { urgent(&world, 1).await } else { routine(&world, 1).await };
        if holds == "applying" {
            world.to_applying(&holder).await;
            assert!(world.runner_claims(&holder));
        } else {
            world.to_approval(&holder).await
        }
        if holds == "frozen" {
            frozen(&world).await;
        }
        canceling(&world, 2).await;
        assert_eq!(world.lock().await, LockState::Held { run: holder }, "{holds}");
    }
}

#[tokio::test]
async fn a_holder_that_was_still_being_planned_is_canceled_by_the_next_sweep() {
    let world = World::new().await;
    let holder = routine(&world, 1).await;
    world.admit(&holder).await.unwrap();
    let fix = canceling(&world, 2).await;
    world.to_approval(&holder).await;
    crate::background::sweep::sweep(&world.context(at(8)), &world.tasks).await.unwrap();
    assert_eq!(world.lock().await, LockState::Held { run: fix });
}

#[tokio::test]
async fn without_the_option_each_reader_learns_who_can_cancel_the_holder() {
    let world = World::new().await;
    let holder = proposes(&world, "cleo", 1, "routine", json!({})).await.unwrap();
    world.to_approval(&holder).await;
    let fix = urgent(&world, 2).await;
    world.admit(&fix).await.unwrap();
    for (reader, line) in [
        ("bob", format!("plangate cancel {holder}")),
        ("ana", format!("`plangate cancel {holder}`, by an approver or `cleo`")),
    ] {
        let caller = world.caller(reader).await;
        let reader = crate::advice::reader(&caller, &world.workspace);
        let steps = super::renewals::commands(&world, &reader, &fix, at(8)).await;
        assert_eq!(Vec::from_iter(steps.iter().map(|step| step.line())), [line]);
    }
}

//! Runs that remove the lock of a state.

use plangate_api::{ErrorCode, ProposeRequest};
use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_base::types::{Kind, Phase};
use plangate_overview::{Overview, Tense};
use plangate_records::audit::{Chain, EventKind};
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Choice, Proposer};
use plangate_records::settings::DocumentKind;
use plangate_redacted_plan::RedactedPlanView;
use serde_json::{Value, json};

use super::readers::network;
use super::reviews::review::automatic;
use super::world::{BUCKET, World, at};
use crate::actions::propose::{earlier, propose};
use crate::error::Error;
use crate::ports::objects::{Objects, projection_key};
use crate::ports::store::Store;
use crate::steps::admit::Admission;
use crate::steps::guard::Route;
use crate::table::keys::readers_key;
use crate::table::rows::RunRow;
use crate::workspaces::apply_history::ApplyHistory;
use crate::workspaces::stops::Stops;

/// The plan document that the runner writes.
const UNLOCKS: &str =
    r#"{"format_version":"1.2","plangate_plan":{"options":{"unlock":"4f0c"},"projection":4},"resource_changes":[]}"#;

fn request(world: &World, fields: Value) -> ProposeRequest {
    let mut request = json!({
        "request_id": "unlock-request", "workspace": world.workspace, "kind": "applicable", "bundle": Digest::of(b""),
        "options": { "unlock": "4f0c" },
    });
    request.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
    serde_json::from_value(request).unwrap()
}

async fn proposes_with(world: &World, fields: Value) -> Result<RunId, Error> {
    let proposer = Proposer { person: "ana".parse().unwrap(), arn: "arn".to_owned(), ..Proposer::drift() };
    let (context, id) = (world.context(at(2)), RunId::new(at(2), [9; 10]));
    Ok(propose(&context, BUCKET, &request(world, fields), &proposer, &[], &id).await?.id)
}

async fn proposes(world: &World) -> Result<RunId, Error> {
    proposes_with(world, json!({})).await
}

async fn waiting(world: &World) -> RunId {
    let run = proposes(world).await.unwrap();
    world.plans_to_approval(&run, UNLOCKS).await;
    run
}

fn refusal<T: std::fmt::Debug>(answer: Result<T, Error>) -> ErrorCode {
    match answer {
        Err(Error::Refused(refusal)) => refusal.reason,
        other => panic!("{other:?}"),
    }
}

#[tokio::test]
async fn a_person_decides_even_where_changes_are_approved_automatically() {
    let world = World::with(automatic).await;
    let run = proposes(&world).await.unwrap();
    assert_eq!(world.to_judgement(&run, UNLOCKS).await.route, Route::Ask);
    let record = world.run(&run).await;
    assert_eq!(Vec::from_iter(record.findings().iter().map(|one| one.reason.as_str())), ["unlock-requested"]);
    assert!(record.is_exception(), "also without the finding");
    world.ask(&run).await.unwrap();
    assert!(matches!(world.authorize(&run, at(7)).await, Err(Error::NotApproved)));
}

#[tokio::test]
async fn the_rules_for_the_approval_of_an_apply_hold() {
    let world = World::new().await;
    let rules = json!([{ "reasons": ["unlock-requested"], "people": 2 }]);
    world.put(DocumentKind::Policy, "default", json!({ "schema": "plangate.policy.v1", "approvals": rules })).await;
    let grant = json!({ "person": "ana", "workspaces": [world.workspace], "actions": ["propose", "approve"] });
    world.put(DocumentKind::Grant, "ana", grant).await;
    let run = waiting(&world).await;
    assert_eq!(refusal(world.decide("ana", &run, Choice::Approve, at(7)).await), ErrorCode::DistinctApproverRequired);
    assert_eq!(refusal(world.decide("bob", &run, Choice::Approve, at(7)).await), ErrorCode::ApprovalsMissing);
    world.decide("cleo", &run, Choice::Approve, at(7)).await.unwrap();
    world.authorize(&run, at(7)).await.unwrap();
    assert_eq!(world.order(&run, Phase::Apply).0.options.unlock.as_deref(), Some("4f0c"));
}

#[tokio::test]
async fn the_projection_has_the_id_and_the_warning_and_no_format_1() {
    let world = World::new().await;
    let run = waiting(&world).await;
    let stored = Objects::get(&world, &projection_key(&world.workspace, &run), None, 1024).await.unwrap().unwrap();
    let overview = Overview::of(&RedactedPlanView::parse(&stored.bytes).unwrap());
    assert!(overview.notes[0].starts_with("This run removes the lock 4f0c from the state."), "{overview:?}");
    assert!(overview.notes[0].contains("plangate cannot tell whether the process that holds it is still running"));
    assert_eq!(overview.summary, "Plan: 1 state lock to remove.");
    assert_eq!(overview.tally(Tense::Done), "1 state lock removed");
    assert!(RedactedPlanView::parse(&stored.bytes).unwrap().to_format_1().is_err());
}

#[tokio::test]
async fn it_is_refused_during_an_apply_and_waits_for_one_that_may_still_begin() {
    let world = World::new().await;
    let other = world.propose(Kind::Applicable, 1).await;
    world.to_applying(&other).await;
    assert_eq!(refusal(proposes(&world).await), ErrorCode::StateLockInUse);

    let world = World::new().await;
    let other = world.propose(Kind::Applicable, 1).await;
    world.to_approval(&other).await;
    let run = proposes(&world).await.unwrap();
    assert_eq!(world.admit(&run).await.unwrap(), Admission::Parked);
    assert!(matches!(world.prepare(&run).await, Err(Error::NotAdmitted)));
}

#[tokio::test]
async fn a_proposal_with_anything_else_is_refused() {
    let world = World::new().await;
    let other = world.applied_run(1).await;
    for fields in [
        json!({ "kind": "plan-only" }),
        json!({ "bundle": Digest::of(b"bundle") }),
        json!({ "derived_from": other }),
        json!({ "after": [other] }),
        json!({ "rollback": true }),
        json!({ "undo_drift": true }),
    ] {
        assert_eq!(refusal(proposes_with(&world, fields.clone()).await), ErrorCode::InvalidRequest, "{fields}");
    }
}

#[tokio::test]
async fn it_is_no_configuration_and_has_no_effect_on_readers_stops_or_later_runs() {
    let world = network(1).await;
    let applied = world.applied_run(1).await;
    let rejected = world.propose(Kind::Applicable, 2).await;
    world.to_approval(&rejected).await;
    world.decide("bob", &rejected, Choice::Reject, at(7)).await.unwrap();
    world.write_state(&world.workspace, "half");

    let run = waiting(&world).await;
    let record = world.run(&run).await;
    assert!(record.readers.is_none() && record.findings().len() == 1, "{record:?}");
    world.decide("bob", &run, Choice::Approve, at(7)).await.unwrap();
    world.authorize(&run, at(7)).await.unwrap();
    world.runner_applies(&run, 0);
    assert_eq!(world.conclude(&run, None).await.unwrap().status, Status::Applied);

    let history = ApplyHistory::load(&world, &world.workspace).await.unwrap();
    assert_eq!((history.current.as_ref(), history.latest()), (Some(&applied), Some(&applied)));
    assert_eq!(Stops::load(&world, &world.workspace).await.unwrap().open().len(), 1);
    assert!(Store::get(&world, &readers_key(&run)).await.unwrap().is_none());
    let event = EventKind::StateUnlocked { run: run.clone(), lock: "4f0c".to_owned() };
    assert!(world.chain(Chain::Workspace(world.workspace.clone())).await.contains(&event));
    let later = request(&world, json!({ "options": {}, "after": [run] }));
    assert_eq!(
        refusal(earlier(&world.context(at(11)), &world.caller("ana").await, &later).await),
        ErrorCode::InvalidRequest
    );
}

#[tokio::test]
async fn it_needs_no_confirmation_and_its_rejection_is_no_stop() {
    let world = World::with(|spec| spec["confirm_applies"] = true.into()).await;
    let run = waiting(&world).await;
    assert!(!world.run(&run).await.needs_confirmation());
    world.decide("bob", &run, Choice::Reject, at(7)).await.unwrap();
    assert!(Stops::load(&world, &world.workspace).await.unwrap().open().is_empty());
}

#[tokio::test]
async fn only_a_run_that_has_met_this_lock_lends_its_place_and_it_is_not_applied_meanwhile() {
    for (id, expected) in [("4f0c", Status::Planning), ("another", Status::Queued)] {
        let world = World::new().await;
        let holder = world.propose(Kind::Applicable, 1).await;
        world.to_approval(&holder).await;
        let lock = json!({ "id": id, "operation": "OperationTypeApply", "created": "then" });
        let mut row = RunRow::load(&world, &holder).await.unwrap();
        row.run.plan.as_mut().unwrap().state_lock.orphan = serde_json::from_value(lock).unwrap();
        world.store.transact(vec![row.put().unwrap()]).await.unwrap();

        let removal = proposes(&world).await.unwrap();
        world.admit(&removal).await.unwrap();
        assert_eq!(world.run(&removal).await.status, expected);

        world.decide("bob", &holder, Choice::Approve, at(7)).await.unwrap();
        let ordered = world.authorize(&holder, at(7)).await;
        assert_eq!(matches!(ordered, Err(Error::Frozen)), expected == Status::Planning, "{ordered:?}");
        assert!(Stops::load(&world, &world.workspace).await.unwrap().open().is_empty());
    }
}

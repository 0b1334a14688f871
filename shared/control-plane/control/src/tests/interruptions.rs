//! Interrupting an apply.

use plangate_api::ErrorCode;
use plangate_base::ids::RunId;
use plangate_base::types::Kind;
use plangate_records::audit::{Chain, EventKind};
use plangate_records::failure::FailureReason;
use plangate_records::protocol::keys::interruption_key;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::lock::LockState;
use plangate_records::run::{Choice, Run};
use plangate_records::settings::DocumentKind;
use serde_json::json;

use super::world::{CREATES, Faults, World, at};
use crate::actions::interrupt::interrupt;
use crate::background::sweep::sweep_one;
use crate::error::Error;
use crate::ports::objects::Objects;
use crate::ports::workflow::{Execution, Workflow};
use crate::workspaces::stops::Stops;

const WHY: &str = "it deletes the wrong queue";

/// A run that is being applied.
async fn applying() -> (World, RunId) {
    let world = World::new().await;
    let run = world.propose(Kind::Applicable, 1).await;
    world.plans_to_approval(&run, CREATES).await;
    world.decide("bob", &run, Choice::Approve, at(7)).await.unwrap();
    world.authorize(&run, at(7)).await.unwrap();
    assert!(world.runner_claims(&run));
    (world, run)
}

async fn asks(world: &World, who: &str, run: &RunId, reason: &str) -> Result<Run, Error> {
    interrupt(&world.context(at(8)), &world.caller(who).await, run, reason).await
}

fn refusal(answer: Result<Run, Error>) -> ErrorCode {
    match answer {
        Err(Error::Refused(refusal)) => refusal.reason,
        other => panic!("{other:?}"),
    }
}

async fn reaches_runner(world: &World, run: &RunId) -> bool {
    world.objects.head(&interruption_key(&world.workspace, run)).await.unwrap().is_some()
}

async fn requests(world: &World, run: &RunId) -> Vec<EventKind> {
    let mut events = world.chain(Chain::Run(run.clone())).await;
    events.retain(|event| matches!(event, EventKind::CancelRequested { .. }));
    events
}

#[tokio::test]
async fn only_approvers_and_administrators_interrupt_and_only_with_a_reason() {
    let (world, run) = applying().await;
    assert_eq!(refusal(asks(&world, "ana", &run, WHY).await), ErrorCode::NotPermitted, "the proposer");
    assert_eq!(refusal(asks(&world, "bob", &run, " ").await), ErrorCode::InvalidRequest);
    assert!(!reaches_runner(&world, &run).await && requests(&world, &run).await.is_empty());

    let grant = json!({ "person": "cleo", "workspaces": [world.workspace], "actions": ["administer"] });
    world.put(DocumentKind::Grant, "cleo", grant).await;
    for who in ["cleo", "bob"] {
        let answer = asks(&world, who, &run, WHY).await.unwrap();
        assert_eq!(answer.interruption().unwrap().by.name(), "cleo", "the first request counts");
    }
    assert!(reaches_runner(&world, &run).await);
    assert_eq!(requests(&world, &run).await, [EventKind::CancelRequested { note: Some(WHY.to_owned()) }]);
}

#[tokio::test]
async fn the_run_keeps_its_lock_and_its_execution_and_ends_as_a_failed_apply_and_a_stop() {
    let (world, run) = applying().await;
    assert_eq!(asks(&world, "bob", &run, WHY).await.unwrap().status, Status::Applying);
    assert_eq!(sweep_one(&world.context(at(9)), &world.tasks, &run).await.0.failed, 0);
    assert_eq!(world.workflow.execution(Kind::Applicable, &run).await.unwrap(), Execution::Running);
    assert_eq!(world.lock().await, LockState::Held { run: run.clone() });

    world.runner_results(&run, 1);
    world.conclude(&run, None).await.unwrap();
    let ended = world.check_ended(&run).await;
    assert_eq!(ended.interruption().unwrap().reason.as_deref(), Some(WHY));
    assert_eq!(ended.failure.unwrap().reason, FailureReason::ApplyErrored);
    assert_eq!(world.lock().await, LockState::Free);
    let stops = Stops::load(&world, &world.workspace).await.unwrap();
    assert!(stops.open()[0].to_string().contains("which was interrupted"));
}

#[tokio::test]
async fn a_request_that_comes_too_late_stops_nothing() {
    let (world, run) = applying().await;
    world.runner_results(&run, 0);
    asks(&world, "bob", &run, WHY).await.unwrap();
    assert_eq!(world.conclude(&run, None).await.unwrap().status, Status::Applied);
    assert!(Stops::load(&world, &world.workspace).await.unwrap().open().is_empty());
    assert_eq!(refusal(asks(&world, "bob", &run, WHY).await), ErrorCode::RunEnded);
}

#[tokio::test]
async fn a_run_whose_apply_is_not_ordered_yet_is_canceled() {
    let world = World::new().await;
    let run = world.propose(Kind::Applicable, 1).await;
    world.to_approval(&run).await;
    world.decide("bob", &run, Choice::Approve, at(7)).await.unwrap();
    assert_eq!(asks(&world, "bob", &run, WHY).await.unwrap().status, Status::Canceled);
    assert!(world.authorize(&run, at(8)).await.is_err());
}

#[tokio::test]
async fn after_a_crash_no_request_lacks_its_event_and_a_repetition_completes_it() {
    for write in 1..=3 {
        for has_happened in [false, true] {
            let (mut world, run) = applying().await;
            world.faults = Faults::at(write, has_happened);
            assert!(asks(&world, "bob", &run, WHY).await.is_err());
            assert!(!reaches_runner(&world, &run).await || requests(&world, &run).await.len() == 1);
            asks(&world, "bob", &run, WHY).await.unwrap();
            assert!(reaches_runner(&world, &run).await);
            assert_eq!(requests(&world, &run).await.len(), 1);
        }
    }
}

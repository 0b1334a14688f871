//! The task of an apply that is started ahead.

use plangate_api::FreezeRequest;
use plangate_base::ids::RunId;
use plangate_base::types::Kind;
use plangate_records::protocol::ahead::{handover_key, heartbeat_key};
use plangate_records::run::Choice;
use plangate_records::run::lifecycle::Status;

use super::world::{CREATES, World, at};
use crate::actions::freeze::freeze;
use crate::background::sweep::sweep_one;
use crate::error::Error;
use crate::ports::objects::{Objects, PutOutcome};
use crate::ports::tasks::AwaitedTask;
use crate::runs::task_ahead::{after_heartbeat, awaiting_token};
use crate::steps::await_apply::await_apply;
use crate::waiting::capacity::{TaskRefusal, pause};

async fn with_setting() -> World {
    World::with(|spec| spec["apply_ahead_minutes"] = 15.into()).await
}

/// A run for which a person is asked.
async fn asked() -> (World, RunId) {
    let world = with_setting().await;
    let run = world.propose(Kind::Applicable, 1).await;
    world.to_approval(&run).await;
    (world, run)
}

/// Whether the waiting task gets the order.
async fn takes(world: &World, run: &RunId) -> bool {
    world.objects.put_new(&handover_key(&world.workspace, run), b"taken".to_vec()).await.unwrap() != PutOutcome::Exists
}

/// The sweeper's reason to dismiss the task after a heartbeat.
async fn beats(world: &World, run: &RunId, seconds: u32, definition: &str) -> Option<&'static str> {
    let key = heartbeat_key(&world.workspace, run, seconds);
    world.objects.replace(&key, definition.as_bytes());
    after_heartbeat(&world.context(at(seconds)), &key, "runner:7").await.unwrap()
}

/// A run whose order the waiting task has taken.
async fn taken() -> (World, RunId) {
    let (world, run) = asked().await;
    world.decide("bob", &run, Choice::Approve, at(7)).await.unwrap();
    assert!(takes(&world, &run).await);
    for _ in 0..2 {
        assert!(matches!(world.authorize(&run, at(7)).await, Err(Error::TakenAhead)));
    }
    (world, run)
}

fn is_woken(world: &World) -> bool {
    world.workflow.woken.lock().unwrap().iter().any(|token| token == "await")
}

fn task_stops(world: &World, run: &RunId) {
    world.tasks.awaited.lock().unwrap().insert((run.clone(), "apply"), AwaitedTask::default());
}

#[tokio::test]
async fn only_an_applicable_run_of_a_workspace_with_the_setting_gets_one() {
    for (world, kind, wait) in [
        (with_setting().await, Kind::Applicable, Some(900)),
        (with_setting().await, Kind::PlanOnly, None),
        (World::new().await, Kind::Applicable, None),
    ] {
        let run = world.propose(kind, 1).await;
        let ahead = world.to_judgement(&run, CREATES).await.ahead;
        assert!(ahead.iter().all(|ahead| ahead.task.task_role.ends_with("-apply")));
        assert_eq!(ahead.map(|ahead| ahead.wait_seconds), wait);
    }
}

#[tokio::test]
async fn no_waiting_task_takes_an_order_for_which_another_one_is_started() {
    let (world, run) = asked().await;
    world.decide("bob", &run, Choice::Approve, at(7)).await.unwrap();
    world.authorize(&run, at(7)).await.unwrap();
    assert!(!takes(&world, &run).await);
}

#[tokio::test]
async fn the_execution_waits_for_the_receipt_which_may_have_come_already() {
    let (world, run) = taken().await;
    let context = world.context(at(8));
    await_apply(&context, &world.tasks, &run, "await").await.unwrap();
    assert_eq!(awaiting_token(&context, &run).await.unwrap().as_deref(), Some("await"));
    assert!(!is_woken(&world));
    world.runner_applies(&run, 0);
    await_apply(&context, &world.tasks, &run, "await").await.unwrap();
    assert!(is_woken(&world));
    assert_eq!(world.conclude(&run, None).await.unwrap().status, Status::Applied);
}

#[tokio::test]
async fn the_run_ends_if_the_task_dies_with_the_order() {
    for dies_first in [true, false] {
        let (world, run) = taken().await;
        if dies_first {
            task_stops(&world, &run);
        }
        await_apply(&world.context(at(8)), &world.tasks, &run, "await").await.unwrap();
        if !dies_first {
            task_stops(&world, &run);
            sweep_one(&world.context(at(300)), &world.tasks, &run).await;
        }
        assert!(is_woken(&world));
        assert_eq!(world.conclude(&run, None).await.unwrap().status, Status::Failed);
    }
}

#[tokio::test]
async fn the_task_is_dismissed_at_a_rejection_expiry_freeze_or_update_and_when_fargate_is_full() {
    for (event, seconds, reason) in [
        ("nothing", 20, None),
        ("rejection", 20, Some("the run has finished")),
        ("expiry", 30 * 24 * 3600, Some("the run has finished")),
        ("freeze", 20, Some("the run must wait for a freeze or for the hours in which applies are allowed")),
        ("update", 20, Some("plangate was updated")),
        ("refusal", 20, Some("Fargate has no capacity")),
        ("refusal", 200, None),
    ] {
        let (world, run) = asked().await;
        let context = world.context(at(10));
        match event {
            "rejection" => drop(world.decide("bob", &run, Choice::Reject, at(10)).await.unwrap()),
            "freeze" => {
                let request =
                    FreezeRequest { request_id: "request-freeze-1".parse().unwrap(), reason: "an incident".to_owned() };
                freeze(&context, &world.caller("administrator").await, None, &request).await.unwrap();
            }
            "refusal" => {
                let refusal = TaskRefusal { error: "AmazonECS.Unknown".to_owned(), cause: String::new() };
                pause(&context, &world.looking(8).await, Some(&refusal)).await.unwrap();
            }
            _ => {}
        }
        let definition = if event == "update" { "runner:6" } else { "runner:7" };
        assert_eq!(beats(&world, &run, seconds, definition).await, reason, "{event}");
        assert_eq!(takes(&world, &run).await, reason.is_none(), "{event}");
    }
}

//! Runs whose task ECS refuses.

use plangate_base::ids::RunId;
use plangate_base::types::Kind;
use plangate_records::failure::FailureReason;
use plangate_records::settings::DocumentKind;

use super::freeze::{frozen, lifted};
use super::world::{BUCKET, World, at};
use crate::background::drift::propose_drift_checks;
use crate::background::sweep::sweep;
use crate::error::Error;
use crate::ports::tasks::AwaitedTask;
use crate::waiting::capacity::{TaskRefusal, pause};
use crate::workspaces::drift_results::last_check;

fn full() -> TaskRefusal {
    TaskRefusal {
        error: "AmazonECS.Unknown".to_owned(),
        cause: r#"[{"Reason":"no room"}] (Service: AmazonECS; Request ID: 1)"#.to_owned(),
    }
}

async fn asks(world: &World, run: &RunId, seconds: u32, refusal: Option<TaskRefusal>) -> Option<u32> {
    pause(&world.context(at(seconds)), run, refusal.as_ref()).await.ok()
}

/// How many drift checks the schedule proposes.
async fn scheduled(world: &World, seconds: u32) -> u64 {
    propose_drift_checks(&world.context(at(seconds)), BUCKET, || Some([100; 10])).await.unwrap().proposed
}

async fn applying(world: &World) -> RunId {
    let run = world.propose(Kind::Applicable, 9).await;
    world.to_applying(&run).await;
    run
}

#[tokio::test]
async fn a_refused_plan_shows_that_it_waits_and_ends_with_the_reason_before_its_order_expires() {
    let world = World::new().await;
    let run = world.looking(8).await;
    assert!(asks(&world, &run, 100, Some(full())).await > Some(0));
    assert_eq!(world.run(&run).await.waits_for_capacity.as_deref(), Some("no room"));
    assert_eq!(asks(&world, &run, 130, None).await, Some(0));
    assert_eq!(world.run(&run).await.waits_for_capacity, None);
    assert_eq!(asks(&world, &run, 7000, Some(full())).await, None);
    let ended = world.conclude(&run, Some("NotReady")).await.unwrap();
    assert_eq!(ended.failure.unwrap().detail, "ECS refused the plan task: no room");
    assert_eq!(ended.waits_for_capacity, None);
}

#[tokio::test]
async fn an_apply_goes_before_drift_checks_and_for_a_while_before_plans() {
    let world = World::with(|spec| spec["drift_hours"] = 1.into()).await;
    world.applied_run(1).await;
    assert_eq!(scheduled(&world, 50).await, 1);
    let check = last_check(&world, &world.workspace).await.unwrap().unwrap().run;
    world.admit(&check).await.unwrap();
    world.prepare(&check).await.unwrap();
    let (plan, apply) = (world.looking(8).await, applying(&world).await);
    for (now, plans_wait) in [(100, true), (2000, false)] {
        assert!(asks(&world, &apply, now, Some(full())).await > Some(0));
        assert!(asks(&world, &check, now + 20, None).await > Some(0));
        assert_eq!(asks(&world, &plan, now + 20, None).await.unwrap() > 0, plans_wait);
        assert_eq!(asks(&world, &apply, now + 20, None).await, Some(0));
    }
    assert_eq!(asks(&world, &check, 2060, None).await, Some(0));
}

#[tokio::test]
async fn an_apply_waits_110_minutes_for_a_task_however_long_a_freeze_lasts_in_between() {
    let world = World::with(|spec| spec["plan_expiry_seconds"] = 86_400.into()).await;
    let run = applying(&world).await;
    asks(&world, &run, 3007, Some(full())).await.unwrap();
    frozen(&world).await;
    assert!(matches!(world.authorize(&run, at(3007)).await, Err(Error::Frozen)));
    lifted(&world).await;

    world.passes_check(&run, at(50_000)).await;
    world.authorize(&run, at(50_000)).await.unwrap();
    assert!(asks(&world, &run, 53_599, Some(full())).await > Some(0));
    assert_eq!(asks(&world, &run, 53_600, Some(full())).await, None);
    let ended = world.conclude(&run, Some("NotReady")).await.unwrap();
    assert_eq!(ended.failure.unwrap().detail, "ECS refused the apply task: no room");
}

#[tokio::test]
async fn no_drift_check_begins_just_after_an_apply_was_refused() {
    let world = World::with(|spec| spec["drift_hours"] = 1.into()).await;
    let run = applying(&world).await;
    asks(&world, &run, 100, Some(full())).await.unwrap();
    world.runner_applies(&run, 0);
    world.conclude(&run, None).await.unwrap();
    assert_eq!((scheduled(&world, 110).await, scheduled(&world, 140).await), (0, 1));
}

#[tokio::test]
async fn a_run_waits_only_for_what_can_pass() {
    let world = World::new().await;
    let run = world.looking(1).await;
    for (error, cause, waits) in [
        ("ECS.AmazonECSException", "Capacity is unavailable at this time.", true),
        ("ECS.ThrottlingException", "", true),
        ("ECS.ServerException", "Service Unavailable", true),
        ("ECS.ClientException", "You've reached the limit on the number of tasks you can run concurrently", true),
        ("ECS.AmazonECSException", "User: x is not authorized to perform: iam:PassRole", false),
        ("ECS.InvalidParameterException", "The subnet does not exist", false),
    ] {
        let refusal = TaskRefusal { error: error.to_owned(), cause: cause.to_owned() };
        assert_eq!(asks(&world, &run, 100, Some(refusal)).await.is_some(), waits, "{cause}");
    }
}

#[tokio::test]
async fn an_apply_that_has_waited_is_not_started_if_its_approver_has_lost_the_right() {
    let world = World::new().await;
    let run = applying(&world).await;
    asks(&world, &run, 100, Some(full())).await.unwrap();
    assert!(world.authorize(&run, at(120)).await.is_ok());
    let grant = serde_json::json!({ "person": "bob", "workspaces": [world.workspace], "actions": ["read"] });
    world.put(DocumentKind::Grant, "bob", grant).await;
    assert!(matches!(world.authorize(&run, at(140)).await, Err(Error::Ended { .. })));
    assert_eq!(world.check_ended(&run).await.failure.unwrap().reason, FailureReason::ApprovalsLapsed);
    assert!(!world.runner_claims(&run));
}

#[tokio::test]
async fn a_task_without_an_address_waits_however_often_it_has_failed() {
    let world = World::new().await;
    let run = applying(&world).await;
    let start_failure = Some(
        "Unexpected EC2 error while attempting to Create Network Interface: InsufficientFreeAddressesInSubnet"
            .to_owned(),
    );
    let task = AwaitedTask { token: Some("task".to_owned()), running: Vec::new(), start_failure, earlier_failures: 30 };
    world.tasks.awaited.lock().unwrap().insert((run.clone(), "apply"), task);
    sweep(&world.context(at(300)), &world.tasks).await.unwrap();

    let [_, error, cause] = world.workflow.failed.lock().unwrap().pop().unwrap();
    assert!(asks(&world, &run, 300, Some(TaskRefusal { error, cause })).await > Some(0));
}

#[tokio::test]
async fn an_apply_whose_task_could_not_start_keeps_its_approval_twice() {
    let world = World::new().await;
    let run = applying(&world).await;
    let reason = "Timeout waiting for network interface provisioning to complete.";
    for (earlier_failures, starts_again) in [(0, true), (1, true), (2, false)] {
        let token = format!("task {earlier_failures}");
        let start_failure = Some(reason.to_owned());
        let task = AwaitedTask { token: Some(token.clone()), running: Vec::new(), start_failure, earlier_failures };
        world.tasks.awaited.lock().unwrap().insert((run.clone(), "apply"), task);
        let now = 300 * (1 + u32::try_from(earlier_failures).unwrap());
        sweep(&world.context(at(now)), &world.tasks).await.unwrap();
        let failed = world.workflow.failed.lock().unwrap().pop();
        assert_eq!(failed.is_some(), starts_again);
        assert_eq!(world.workflow.woken.lock().unwrap().contains(&token), !starts_again);
        if let Some([failed_token, error, cause]) = failed {
            assert_eq!(failed_token, token);
            assert!(asks(&world, &run, now, Some(TaskRefusal { error, cause })).await > Some(0));
            assert_eq!(world.run(&run).await.waits_for_capacity.as_deref(), Some(reason));
            assert_eq!(asks(&world, &run, now + 30, None).await, Some(0));
            world.passes_check(&run, at(now + 30)).await;
            assert!(world.authorize(&run, at(now + 30)).await.is_ok());
        }
    }
}

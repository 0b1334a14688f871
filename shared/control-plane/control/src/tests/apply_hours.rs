//! The hours of applies: who waits outside of them, where, and who goes on when they begin.

use plangate_api::ErrorCode;
use plangate_base::types::Kind;
use plangate_records::run::Choice;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::lock::LockState;
use plangate_records::settings::DocumentKind;
use serde_json::json;

use super::world::{World, at};
use crate::background::sweep::{Swept, sweep};
use crate::error::Error;
use crate::ports::store::{Item, Store as _, Write};
use crate::steps::admit::Admission;
use crate::steps::request_approval::request_approval;
use crate::table::keys::config_key;

const HOUR: u32 = 3600;

/// Limits applies to these hours of each day, in UTC. The tests begin at 05:00.
pub(super) async fn limit(world: &World, from: &str, to: &str) {
    let days = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];
    let hours = json!({ "time_zone": "UTC", "windows": [{ "days": days, "from": from, "to": to }] });
    world.put(DocumentKind::Policy, "default", json!({ "schema": "plangate.policy.v1", "apply_hours": hours })).await;
}

async fn swept(world: &World, seconds: u32) -> Swept {
    sweep(&world.context(at(seconds)), &world.tasks).await.unwrap().0
}

fn woken(world: &World) -> Vec<String> {
    std::mem::take(&mut *world.workflow.woken.lock().unwrap())
}

#[tokio::test]
async fn outside_of_the_hours_applicable_runs_wait_unplanned_and_without_the_lock() {
    let world = World::new().await;
    limit(&world, "06:00", "17:00").await;
    let runs = [world.propose(Kind::Applicable, 1).await, world.propose(Kind::Applicable, 2).await];
    for run in &runs {
        assert_eq!(world.admit(run).await.unwrap(), Admission::Parked);
        assert!(matches!(world.prepare(run).await, Err(Error::NotAdmitted)));
    }
    assert_eq!((world.line().await, world.lock().await), (runs.to_vec(), LockState::Free));
    let looker = world.looking(3).await;
    world.looks(&looker, None).await;
    woken(&world);

    assert_eq!((swept(&world, HOUR - 1).await.granted, woken(&world).len()), (0, 0), "nobody is woken too early");
    assert_eq!(swept(&world, HOUR).await.granted, 1);
    assert_eq!(woken(&world), [format!("admit {}", runs[0])]);
    assert_eq!(
        (world.lock().await, world.line().await),
        (LockState::Held { run: runs[0].clone() }, vec![runs[1].clone()])
    );
}

#[tokio::test]
async fn a_run_is_not_planned_shortly_before_the_hours_end() {
    for (to, admission) in [("05:16", Admission::Admitted), ("05:14", Admission::Parked)] {
        let world = World::new().await;
        limit(&world, "04:00", to).await;
        let run = world.propose(Kind::Applicable, 1).await;
        assert_eq!(world.admit(&run).await.unwrap(), admission, "{to}");
        // What was admitted is planned.
        assert_eq!(world.prepare(&run).await.is_ok(), admission == Admission::Admitted);
    }
}

#[tokio::test]
async fn who_ends_outside_of_the_hours_lets_nobody_in() {
    let world = World::new().await;
    limit(&world, "04:00", "05:30").await;
    let (first, second) = (world.propose(Kind::Applicable, 1).await, world.propose(Kind::Applicable, 2).await);
    world.to_approval(&first).await;
    world.admit(&second).await.unwrap();
    world.decide("bob", &first, Choice::Reject, at(HOUR / 2)).await.unwrap();
    world.check_ended(&first).await;
    assert_eq!((world.lock().await, world.run(&second).await.status), (LockState::Free, Status::Queued));
    assert_eq!(swept(&world, 22 * HOUR).await.granted, 0);
    assert_eq!(swept(&world, 23 * HOUR).await.granted, 1);
}

#[tokio::test]
async fn an_approved_run_is_applied_within_the_hours_alone() {
    let world = World::with(|spec| spec["plan_expiry_seconds"] = json!(2 * 24 * HOUR)).await;
    limit(&world, "04:00", "05:30").await;
    let run = world.propose(Kind::Applicable, 1).await;
    world.to_approval(&run).await;
    world.decide("bob", &run, Choice::Approve, at(HOUR)).await.expect("the plan lives until the next hours");
    assert!(matches!(world.authorize(&run, at(HOUR)).await, Err(Error::Frozen)));
    request_approval(&world.context(at(HOUR)), &run, "waits again").await.unwrap();
    woken(&world);
    assert_eq!((swept(&world, 23 * HOUR - 1).await.woken, woken(&world).len()), (0, 0));
    assert_eq!(world.run(&run).await.recheck, None, "a check would be old by the morning");
    swept(&world, 23 * HOUR).await;
    assert!(matches!(world.authorize(&run, at(23 * HOUR)).await, Err(Error::Frozen)));
    world.finishes_check(&run, at(23 * HOUR)).await;
    assert!(woken(&world).contains(&"waits again".to_owned()));
    world.authorize(&run, at(23 * HOUR)).await.unwrap();
    world.authorize(&run, at(23 * HOUR + 60)).await.expect("called again, it orders the same");
    assert!(matches!(world.authorize(&run, at(26 * HOUR)).await, Err(Error::Frozen)), "it got no task in time");
    assert!(!world.runner_claims(&run));
}

#[tokio::test]
async fn a_plan_that_expires_before_the_next_hours_is_not_approved_any_more() {
    let world = World::new().await;
    limit(&world, "04:00", "05:30").await;
    let run = world.propose(Kind::Applicable, 1).await;
    world.to_approval(&run).await;
    match world.decide("bob", &run, Choice::Approve, at(HOUR / 2)).await {
        Err(Error::Refused(refusal)) => assert_eq!(
            (refusal.reason, refusal.message.as_str()),
            (
                ErrorCode::OutsideHours,
                "this workspace allows no apply before 2026-12-01T04:00:00Z, and the plan expires before then"
            )
        ),
        other => panic!("expected a refusal, got {other:?}"),
    }
    // Approved in time, and ordered too late.
    world.decide("bob", &run, Choice::Approve, at(HOUR / 2 - 1)).await.unwrap();
    assert!(matches!(world.authorize(&run, at(HOUR / 2)).await, Err(Error::Frozen)));
    request_approval(&world.context(at(HOUR / 2)), &run, "waits again").await.unwrap();
    assert_eq!(swept(&world, 2 * HOUR).await.woken, 1, "its plan has expired");
    assert!(matches!(world.authorize(&run, at(2 * HOUR)).await, Err(Error::Ended { status: Status::Failed })));
    assert_eq!(world.check_ended(&run).await.failure.unwrap().reason.code(), "plan-expired");
}

#[tokio::test]
async fn a_changed_policy_applies_to_the_runs_that_wait() {
    let world = World::new().await;
    let run = world.propose(Kind::Applicable, 1).await;
    world.to_approval(&run).await;
    world.decide("bob", &run, Choice::Approve, at(7)).await.unwrap();
    let next = world.propose(Kind::Applicable, 2).await;
    world.admit(&next).await.unwrap();
    limit(&world, "06:00", "17:00").await;
    assert!(matches!(world.authorize(&run, at(8)).await, Err(Error::Frozen)));
    world.put(DocumentKind::Policy, "default", json!({ "schema": "plangate.policy.v1" })).await;
    world.authorize(&run, at(9)).await.unwrap();
}

#[tokio::test]
async fn a_policy_that_cannot_be_read_keeps_no_run_from_ending() {
    for is_an_item in [true, false] {
        let world = World::new().await;
        let (first, second) = (world.propose(Kind::Applicable, 1).await, world.propose(Kind::Applicable, 2).await);
        world.admit(&first).await.unwrap();
        world.admit(&second).await.unwrap();
        let key = config_key(DocumentKind::Policy, "default");
        if is_an_item {
            let stored = world.store.get(&key).await.unwrap().unwrap();
            world.store.transact(vec![Write::Put(Item { body: "{}".to_owned(), ..stored })]).await.unwrap();
        } else {
            world.store.corrupt(key);
        }
        world.conclude(&first, Some("States.TaskFailed")).await.unwrap();
        world.check_ended(&first).await;
        assert_eq!(world.lock().await, LockState::Held { run: second.clone() });
        assert!(world.prepare(&second).await.unwrap_err().is_unreadable());
    }
}

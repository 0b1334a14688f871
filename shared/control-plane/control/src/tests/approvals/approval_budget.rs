//! A workspace approves no more without a person than its budget for the day permits.

use std::num::NonZeroU32;

use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_base::types::Kind;
use plangate_records::automated_review::Cause;
use plangate_records::run::Choice;
use plangate_records::run::lifecycle::Status;
use serde_json::{Value, json};

use crate::approvals::approval_budget::{spend, spent};
use crate::documents;
use crate::ports::store::{Store, StoreError};
use crate::steps::ask_reviewer;
use crate::steps::guard::Route;
use crate::tests::reviews::review::{APPROVES, StubReviewer, automatic, reviewing};
use crate::tests::world::{CREATES, Faults, World, at};

/// A workspace with this budget, whose plans live for a week.
fn with_budget(budget: Value) -> impl FnOnce(&mut Value) {
    |spec| {
        automatic(spec);
        spec["automatic_approval_budget"] = budget;
        spec["plan_expiry_seconds"] = 604_800.into();
    }
}

async fn spent_at(world: &World, now: Timestamp) -> (u32, u64) {
    let spent = spent(world, &world.workspace, now).await.unwrap();
    (spent.runs, spent.changes)
}

/// Reviews a fresh run at `now`.
async fn reviewed_at(world: &World, number: u8, now: Timestamp) -> (RunId, Route) {
    let run = world.propose(Kind::Applicable, number).await;
    world.to_judgement(&run, CREATES).await;
    let reviewed = ask_reviewer::review(&world.context(now), &StubReviewer::text(APPROVES), &run, None).await.unwrap();
    (run, reviewed.route)
}

#[tokio::test]
async fn beyond_the_budget_a_person_is_asked_until_the_next_day() {
    for budget in [json!({ "runs": 1 }), json!({ "changes": 1 })] {
        let world = World::with(with_budget(budget)).await;
        let (first, route) = reviewed_at(&world, 1, at(6)).await;
        assert_eq!((route, spent_at(&world, at(7)).await), (Route::Approved, (1, 1)));
        world.authorize(&first, at(7)).await.unwrap();
        world.runner_applies(&first, 0);
        world.conclude(&first, None).await.unwrap();

        let (second, route) = reviewed_at(&world, 2, at(6)).await;
        assert_eq!((route, spent_at(&world, at(7)).await), (Route::Ask, (1, 1)));
        assert_eq!(world.run(&second).await.review.unwrap().cause, Some(Cause::BudgetUsed));
        world.ask(&second).await.unwrap();
        world.decide("bob", &second, Choice::Reject, at(8)).await.unwrap();
        world.dismisses_stops().await;

        let tomorrow: Timestamp = "2026-12-01T00:00:00Z".parse().unwrap();
        assert_eq!(spent_at(&world, tomorrow).await, (0, 0));
        let (third, route) = reviewed_at(&world, 3, tomorrow).await;
        assert_eq!((route, spent_at(&world, tomorrow).await), (Route::Approved, (1, 1)));
        assert_eq!(world.run(&third).await.status, Status::Approved);
    }
}

#[tokio::test]
async fn a_crash_in_the_approval_counts_it_once_or_not_at_all() {
    for happened in [false, true] {
        let mut world = World::with(with_budget(json!({ "runs": 5 }))).await;
        let run = reviewing(&world).await;
        // After the question to the reviewer, and the answer.
        world.faults = Faults::at(3, happened);
        world.review_by(&StubReviewer::text(APPROVES), &run).await.unwrap_err();
        assert_eq!(spent_at(&world, at(7)).await, (u32::from(happened), u64::from(happened)));
        for _ in 0..2 {
            assert_eq!(world.review_by(&StubReviewer::text(APPROVES), &run).await.unwrap().route, Route::Approved);
        }
        assert_eq!(spent_at(&world, at(7)).await, (1, 1));
    }
}

#[tokio::test]
async fn two_approvals_at_the_same_time_cannot_both_take_the_last_of_the_budget() {
    let world = World::with(with_budget(json!({ "runs": 1 }))).await;
    let run = world.run(&reviewing(&world).await).await;
    let (_, spec) = documents::workspace(&world, &world.workspace).await.unwrap();
    // Both have read the budget before one of them writes.
    let (first, second) =
        (spend(&world, &run, &spec, None, at(6)).await, spend(&world, &run, &spec, None, at(6)).await);
    world.transact(first.unwrap().unwrap()).await.unwrap();
    assert_eq!(world.transact(second.unwrap().unwrap()).await, Err(StoreError::Conflict));
    assert!(spend(&world, &run, &spec, None, at(6)).await.unwrap().is_none(), "who reads again finds nothing left");
}

#[tokio::test]
async fn the_budget_of_the_installation_counts_all_workspaces_together() {
    let two = NonZeroU32::new(2);
    let world = World::with(with_budget(json!({ "runs": 5 }))).await;
    let id = reviewing(&world).await;
    let (_, mut spec) = documents::workspace(&world, &world.workspace).await.unwrap();
    spec.automatic_approval_budget = None;
    let mut elsewhere = world.run(&id).await;
    for number in [7, 8] {
        elsewhere.workspace = WorkspaceId::new([number; 10]);
        world.transact(spend(&world, &elsewhere, &spec, two, at(6)).await.unwrap().unwrap()).await.unwrap();
    }
    let reviewed = ask_reviewer::review(&world.context(at(6)), &StubReviewer::text(APPROVES), &id, two).await.unwrap();
    assert_eq!(reviewed.route, Route::Ask);
    assert_eq!(world.run(&id).await.review.unwrap().cause, Some(Cause::BudgetUsed));
    assert_eq!(spent_at(&world, at(7)).await, (0, 0), "a run that waits costs its workspace nothing");
    let tomorrow: Timestamp = "2026-12-01T00:00:00Z".parse().unwrap();
    assert!(spend(&world, &elsewhere, &spec, two, tomorrow).await.unwrap().is_some());
}

#[tokio::test]
async fn an_automatic_approval_counts_for_the_installation() {
    let one = NonZeroU32::new(1);
    let world = World::with(automatic).await;
    let id = reviewing(&world).await;
    let reviewed = ask_reviewer::review(&world.context(at(6)), &StubReviewer::text(APPROVES), &id, one).await.unwrap();
    assert_eq!(reviewed.route, Route::Approved);
    let (_, spec) = documents::workspace(&world, &world.workspace).await.unwrap();
    assert!(spend(&world, &world.run(&id).await, &spec, one, at(7)).await.unwrap().is_none());
}

//! The migration ends what the previous release has begun, and plans again what is still wanted.

use plangate_api::CancelRequest;
use plangate_base::ids::RunId;
use plangate_base::types::{Kind, PlanOptions};
use plangate_records::audit::Chain;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::lock::LockState;
use plangate_records::run::on_merge::Outdated;
use plangate_records::run::{Choice, Run};

use super::freeze::{frozen, lifted};
use super::world::{Faults, World, at};
use crate::actions::cancel::cancel;
use crate::background::sweep::sweep;
use crate::error::Error;
use crate::ports::store::{Item, Store as _, Write};
use crate::ports::workflow::{Execution, Workflow as _};
use crate::table::keys::format_key;
use crate::upgrade::{FORMAT, migrate, require_current_format};
use crate::workspaces::stops::Stops;

const REGION: &str = "eu-west-1";

/// Calls the migration as the installer does, also again after an interruption.
async fn upgrade_at(world: &World, seconds: u32) {
    for call in 0..20 {
        let progress = migrate(&world.context(at(seconds + call)), REGION).await;
        if progress.is_ok_and(|progress| progress.done) {
            return;
        }
    }
    panic!("the migration does not end");
}

async fn execution(world: &World, run: &Run) -> Execution {
    world.workflow.execution(run.kind, &run.id).await.unwrap()
}

/// The run that plans `old` again.
async fn fresh_run(world: &World, old: &RunId) -> Run {
    let old = world.check_ended(old).await;
    assert_eq!((old.status, old.outdated()), (Status::Canceled, Some(Outdated::Upgraded)));
    assert_eq!(execution(world, &old).await, Execution::Ended);

    let fresh = world.run(old.fresh_run().unwrap()).await;
    assert_eq!((&fresh.proposer, fresh.kind, &fresh.options), (&old.proposer, old.kind, &old.options));
    assert_eq!((&fresh.bundle, &fresh.purpose), (&old.bundle, &old.purpose));
    assert!(fresh.decision.is_none() && fresh.agreements.is_empty() && fresh.plan.is_none());
    world.chain(Chain::Run(fresh.id.clone())).await;
    fresh
}

async fn stops(world: &World) -> usize {
    Stops::load(&world.store, &world.workspace).await.unwrap().open().len()
}

async fn open_runs(world: &World) -> usize {
    let (mut count, mut page) = (0, None);
    loop {
        let (keys, next) = world.store.open(page).await.unwrap();
        count += keys.len();
        page = next;
        if page.is_none() {
            return count;
        }
    }
}

/// An approved run that a freeze holds, two queued runs, and a plan-only run.
async fn waiting_runs(world: &World) -> [RunId; 4] {
    let approved = world.propose(Kind::Applicable, 9).await;
    world.to_approval(&approved).await;
    world.decide("bob", &approved, Choice::Approve, at(5)).await.unwrap();
    frozen(world).await;

    // Their ids have another order than their places.
    let first = world.propose(Kind::Applicable, 7).await;
    *world.options.lock().unwrap() = PlanOptions { refresh_only: true, ..PlanOptions::default() };
    let second = world.propose(Kind::Applicable, 3).await;
    let preview = world.propose(Kind::PlanOnly, 4).await;
    for run in [&first, &second, &preview] {
        world.admit(run).await.unwrap();
    }
    [approved, first, second, preview]
}

#[tokio::test]
async fn waiting_runs_are_planned_again_once_and_in_their_order_wherever_the_migration_is_interrupted() {
    for happened in [false, true] {
        for write in 1.. {
            let mut world = World::new().await;
            let [approved, first, second, preview] = waiting_runs(&world).await;
            world.faults = Faults::at(write, happened);
            upgrade_at(&world, 7).await;
            let was_interrupted = world.faults.struck();

            let holder = fresh_run(&world, &approved).await;
            let queue = [fresh_run(&world, &first).await.id, fresh_run(&world, &second).await.id];
            assert_eq!(fresh_run(&world, &preview).await.status, Status::Proposed);
            assert_eq!(world.lock().await, LockState::Held { run: holder.id.clone() });
            assert_eq!(world.line().await, queue);
            assert_eq!((open_runs(&world).await, stops(&world).await), (4, 0));
            require_current_format(&world.store).await.unwrap();

            world.faults = Faults::default();
            lifted(&world).await;
            assert_eq!(sweep(&world.context(at(30)), &world.tasks).await.unwrap().0.started, 4);
            world.to_approval(&holder.id).await;
            assert!(matches!(world.authorize(&holder.id, at(31)).await, Err(Error::NotApproved)));
            world.decide("bob", &holder.id, Choice::Approve, at(31)).await.unwrap();
            world.authorize(&holder.id, at(31)).await.unwrap();
            world.runner_applies(&holder.id, 0);
            assert_eq!(world.conclude(&holder.id, None).await.unwrap().status, Status::Applied);
            assert_eq!(world.lock().await, LockState::Held { run: queue[0].clone() });

            if !was_interrupted {
                // The beginning, four runs and the end, besides the documents.
                assert!(write > 6);
                break;
            }
        }
    }
}

#[tokio::test]
async fn the_functions_work_only_after_the_last_write_and_a_second_migration_writes_nothing() {
    let mut world = World::new().await;
    waiting_runs(&world).await;
    assert!(matches!(require_current_format(&world.store).await, Err(Error::Upgrading)));
    world.faults = Faults::at(2, true);
    migrate(&world.context(at(7)), REGION).await.unwrap_err();
    assert!(matches!(require_current_format(&world.store).await, Err(Error::Upgrading)));

    upgrade_at(&world, 8).await;
    require_current_format(&world.store).await.unwrap();

    sweep(&world.context(at(30)), &world.tasks).await.unwrap();
    let before = world.store.items();
    upgrade_at(&world, 40).await;
    assert_eq!(world.store.items(), before);
}

#[tokio::test]
async fn the_data_of_a_later_release_is_neither_used_nor_migrated() {
    let world = World::new().await;
    let [approved, ..] = waiting_runs(&world).await;
    let later = Item::new(format_key(), format!(r#"{{"format":{}}}"#, FORMAT + 1));
    world.store.transact(vec![Write::Put(later)]).await.unwrap();

    assert!(matches!(migrate(&world.context(at(7)), REGION).await, Err(Error::RecordInvalid { .. })));
    assert!(matches!(require_current_format(&world.store).await, Err(Error::Upgrading)));
    assert_eq!(world.run(&approved).await.status, Status::Approved);
}

#[tokio::test]
async fn a_rejected_canceled_or_expired_run_is_not_planned_again() {
    for (end, expected) in [("reject", Status::Rejected), ("cancel", Status::Canceled), ("expire", Status::Expired)] {
        let world = World::new().await;
        let run = world.propose(Kind::Applicable, 1).await;
        if end == "cancel" {
            // The run ends only when its task has stopped.
            world.admit(&run).await.unwrap();
            world.prepare(&run).await.unwrap();
            let request = CancelRequest { reason: None };
            let marked = cancel(&world.context(at(5)), &world.caller("bob").await, &run, &request).await.unwrap();
            assert_eq!(marked.status, Status::Planning);
        } else {
            world.to_approval(&run).await;
        }
        if end == "reject" {
            world.decide("bob", &run, Choice::Reject, at(6)).await.unwrap();
        }

        upgrade_at(&world, if end == "expire" { 30 * 24 * 3600 } else { 7 }).await;
        let ended = world.check_ended(&run).await;
        assert_eq!((ended.status, ended.outdated(), ended.renewed_as), (expected, None, None));
        assert_eq!((open_runs(&world).await, stops(&world).await), (0, usize::from(end != "expire")), "{end}");
    }
}

#[tokio::test]
async fn an_apply_is_left_to_its_end() {
    let world = World::new().await;
    let run = world.propose(Kind::Applicable, 1).await;
    world.to_applying(&run).await;
    upgrade_at(&world, 8).await;
    assert_eq!(execution(&world, &world.run(&run).await).await, Execution::Running);

    world.runner_applies(&run, 0);
    assert_eq!(world.conclude(&run, None).await.unwrap().status, Status::Applied);
}

#[tokio::test]
async fn a_run_whose_execution_failed_during_the_upgrade_is_planned_again() {
    let world = World::new().await;
    let run = world.propose(Kind::Applicable, 1).await;
    world.workflow.stop(Kind::Applicable, &run).await.unwrap();
    upgrade_at(&world, 7).await;
    assert_eq!(fresh_run(&world, &run).await.status, Status::Proposed);
}

#[tokio::test]
async fn a_queued_fresh_run_can_be_canceled() {
    let world = World::new().await;
    let [_, first, second, _] = waiting_runs(&world).await;
    upgrade_at(&world, 7).await;

    let fresh = fresh_run(&world, &first).await.id;
    cancel(&world.context(at(20)), &world.caller("bob").await, &fresh, &CancelRequest { reason: None }).await.unwrap();
    assert_eq!(world.line().await, [fresh_run(&world, &second).await.id]);
}

#[tokio::test]
async fn many_runs_take_several_calls() {
    let world = World::new().await;
    for number in 1..=130 {
        world.propose(Kind::PlanOnly, number).await;
    }

    let mut calls = Vec::new();
    loop {
        let progress = migrate(&world.context(at(7)), REGION).await.unwrap();
        calls.extend((progress.runs > 0).then_some(progress.runs));
        if progress.done {
            break;
        }
    }
    assert_eq!((calls, open_runs(&world).await), (vec![100, 30], 130));
}

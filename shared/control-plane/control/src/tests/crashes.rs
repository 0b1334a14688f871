//! A process dies before or after each single write of a run's life; the workflow tries the step again, or the sweeper
//! comes. Nothing is lost, nothing is done twice.

use plangate_base::types::{Kind, Phase, PlanExit};
use plangate_records::failure::FailureReason;
use plangate_records::run::Choice;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::lock::LockState;

use super::world::{CREATES, Faults, World, at};
use crate::background::sweep::sweep;
use crate::error::Error;
use crate::ports::tasks::{AwaitedTask, TaskState};

/// Runs `step` as the workflow does: once more after an error.
macro_rules! step {
    ($step:expr) => {
        match $step.await {
            Err(Error::Store(_) | Error::Objects(_)) => $step.await.unwrap(),
            other => other.unwrap(),
        }
    };
}

/// A whole run, every step tried again after its process died.
async fn approved_run(world: &World) {
    let run = step!(world.try_propose(Kind::Applicable, 1)).id;
    step!(world.admit(&run));
    step!(world.prepare(&run));
    world.runner_plans(&run, CREATES, PlanExit::Changes);
    step!(world.intake(&run));
    step!(world.project(&run));
    step!(world.guard(&run));
    step!(world.ask(&run));
    step!(world.decide("bob", &run, Choice::Approve, at(7)));
    step!(world.authorize(&run, at(7)));
    world.runner_applies(&run, 0);
    step!(world.conclude(&run, None));
    let ended = world.check_ended(&run).await;
    assert_eq!(ended.status, Status::Applied);
    assert_eq!(world.lock().await, LockState::Free);
}

#[tokio::test]
async fn a_run_survives_the_death_of_any_process_before_or_after_any_write() {
    for happened in [false, true] {
        let mut deaths = 0;
        for call in 1.. {
            let mut world = World::new().await;
            world.faults = Faults::at(call, happened);
            approved_run(&world).await;
            if !world.faults.struck() {
                break;
            }
            deaths += 1;
        }
        // propose, admit, prepare and its order, intake, the projection and its record, the judgement, guard, ask,
        // decide, authorize and its order and signatures, conclude.
        assert_eq!(deaths, 15, "every write of the story was a place to die");
    }
}

#[tokio::test]
async fn an_execution_that_died_anywhere_is_ended_by_the_sweeper() {
    for dies_after in 0..9 {
        let world = World::new().await;
        let run = world.propose(Kind::Applicable, 1).await;
        for step in 0..dies_after {
            match step {
                0 => drop(world.admit(&run).await.unwrap()),
                1 => drop(world.prepare(&run).await.unwrap()),
                2 => {
                    world.runner_plans(&run, CREATES, PlanExit::Changes);
                    world.intake(&run).await.unwrap();
                }
                3 => drop(world.project(&run).await.unwrap()),
                4 => drop(world.guard(&run).await.unwrap()),
                5 => world.ask(&run).await.unwrap(),
                6 => drop(world.decide("bob", &run, Choice::Approve, at(7)).await.unwrap()),
                7 => drop(world.authorize(&run, at(7)).await.unwrap()),
                other => panic!("there is no step {other}"),
            }
        }
        crate::ports::workflow::Workflow::stop(&world.workflow, Kind::Applicable, &run).await.unwrap();
        let (swept, ended) = sweep(&world.context(at(20)), &world.tasks).await.unwrap();
        assert_eq!((swept.concluded, ended.len()), (1, 1), "died after {dies_after} steps");
        assert_eq!(world.check_ended(&run).await.status, Status::Failed);
        assert_eq!(world.lock().await, LockState::Free);
        let (again, _) = sweep(&world.context(at(21)), &world.tasks).await.unwrap();
        assert_eq!(again.seen, 0, "what has ended is no longer open");
    }
}

#[tokio::test]
async fn the_sweeper_starts_what_was_never_started_and_wakes_what_sleeps() {
    let world = World::new().await;
    let run = world.propose(Kind::Applicable, 1).await;
    world.workflow.executions.lock().unwrap().clear();
    let (swept, _) = sweep(&world.context(at(20)), &world.tasks).await.unwrap();
    assert_eq!(swept.started, 1);
    world.to_approval(&run).await;
    world.decide("bob", &run, Choice::Approve, at(7)).await.unwrap();
    world.workflow.woken.lock().unwrap().clear();
    let (swept, _) = sweep(&world.context(at(20)), &world.tasks).await.unwrap();
    assert_eq!(swept.woken, 1);
    assert_eq!(*world.workflow.woken.lock().unwrap(), [format!("ask {run}")]);
}

#[tokio::test]
async fn the_sweeper_resumes_an_execution_whose_task_has_stopped_unnoticed() {
    let world = World::new().await;
    let run = world.propose(Kind::Applicable, 1).await;
    world.admit(&run).await.unwrap();
    world.prepare(&run).await.unwrap();
    let waits = |has_stopped: bool| {
        let running = if has_stopped { Vec::new() } else { vec!["a task".to_owned()] };
        let task = AwaitedTask { token: Some("task token".to_owned()), running, ..AwaitedTask::default() };
        world.tasks.awaited.lock().unwrap().insert((run.clone(), Phase::Plan.as_str()), task);
        world.workflow.woken.lock().unwrap().clear();
    };
    let woken = || world.workflow.woken.lock().unwrap().contains(&"task token".to_owned());
    for (has_stopped, seconds, resumes) in [(false, 500, false), (true, 20, false), (true, 500, true)] {
        waits(has_stopped);
        sweep(&world.context(at(seconds)), &world.tasks).await.unwrap();
        assert_eq!(woken(), resumes, "stopped: {has_stopped}, after {seconds} s");
    }
}

#[tokio::test]
async fn a_plan_without_a_receipt_ends_only_when_its_task_has_stopped() {
    let world = World::new().await;
    let run = world.propose(Kind::Applicable, 1).await;
    world.admit(&run).await.unwrap();
    world.prepare(&run).await.unwrap();
    world.tasks.tasks.lock().unwrap().insert((run.clone(), Phase::Plan.as_str()), TaskState::Stopping);
    assert!(matches!(world.intake(&run).await, Err(Error::NoReceipt)));
    assert!(matches!(world.conclude(&run, Some("NoReceipt")).await, Err(Error::StillRunning)));
    assert_eq!(world.run(&run).await.status, Status::Planning);
    world.conclude(&run, Some("NoReceipt")).await.unwrap();
    let ended = world.check_ended(&run).await;
    assert_eq!(ended.failure.map(|failure| failure.reason), Some(FailureReason::PlanTaskFailed));
}

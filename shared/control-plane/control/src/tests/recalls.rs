//! Until a runner has the claim, an ordered apply can be stopped or held back.

use plangate_api::{CancelRequest, ErrorCode};
use plangate_base::ids::RunId;
use plangate_base::time::Timestamp;
use plangate_base::types::{Kind, Phase};
use plangate_records::audit::{Chain, EventKind};
use plangate_records::failure::FailureReason;
use plangate_records::protocol::ahead::{TAKEN, handover_key};
use plangate_records::protocol::receipt::{ClaimHolder, OrphanedLock};
use plangate_records::run::lifecycle::Status;
use plangate_records::run::lock::LockState;
use plangate_records::run::{Choice, Run, failure};
use serde_json::json;

use super::current_configuration::proposes;
use super::freeze::{frozen, lifted, try_freeze, try_lift};
use super::world::{Faults, World, at};
use crate::actions::cancel::cancel;
use crate::actions::interrupt::interrupt;
use crate::background::sweep::sweep;
use crate::error::Error;
use crate::ports::store::Store as _;
use crate::ports::tasks::AwaitedTask;
use crate::ports::workflow::Execution;
use crate::steps::conclude::conclude_apply;
use crate::steps::request_approval::request_approval;
use crate::waiting::apply_check::{ApplyCheck, CheckResult};

impl World {
    /// Records a check of the approved `run` that has passed just now.
    pub(crate) async fn passes_check(&self, run: &RunId, now: Timestamp) {
        let last = ApplyCheck::find(self, run).await.unwrap();
        let mut check = ApplyCheck::new(run.clone(), last.as_ref());
        check.result = Some(CheckResult::Passed { at: now });
        self.store.transact(vec![check.put(run).unwrap()]).await.unwrap();
    }
}

/// A run whose apply is ordered, and has no runner yet.
async fn ordered(world: &World) -> RunId {
    let run = world.propose(Kind::Applicable, 1).await;
    world.to_applying(&run).await;
    run
}

#[derive(Debug, Clone, Copy)]
enum Way {
    Cancel,
    Interrupt,
    Reject,
}

async fn withdraws(world: &World, run: &RunId, way: Way) -> Result<Run, Error> {
    let (context, cleo) = (world.context(at(8)), world.caller("cleo").await);
    match way {
        Way::Cancel => cancel(&context, &cleo, run, &CancelRequest::default()).await,
        Way::Interrupt => interrupt(&context, &cleo, run, "the wrong queue").await,
        Way::Reject => world.decide("cleo", run, Choice::Reject, at(8)).await.map(|(run, _)| run),
    }
}

/// The task ends at `seconds`, and the execution asks what follows.
async fn task_ends(world: &World, run: &RunId, seconds: u32) -> Result<Run, Error> {
    conclude_apply(&world.context(at(seconds)), &world.tasks, run, world.run(run).await.claim_number()).await
}

fn meets_lock(world: &World, run: &RunId) {
    let (id, created) = ("4f0c".to_owned(), "2026-11-30T05:00:00Z".to_owned());
    let lock = OrphanedLock { id, operation: "OperationTypePlan".to_owned(), created }.owned_by("carol@laptop");
    assert!(world.runner_writes_claim(run, ClaimHolder::Nobody, Some(lock)));
}

/// Requires that the run goes on with its one decision and its one work order.
async fn is_applied(world: &World, run: &RunId, seconds: u32) {
    world.authorize(run, at(seconds)).await.unwrap();
    world.runner_applies(run, 0);
    assert_eq!(task_ends(world, run, seconds).await.unwrap().status, Status::Applied);
    let mut events = world.chain(Chain::Run(run.clone())).await;
    events.retain(|event| matches!(event, EventKind::Decided { .. } | EventKind::ApplyOrdered { .. }));
    assert_eq!(events.len(), 2);
}

#[tokio::test]
async fn every_withdrawal_works_until_the_claim_and_none_after_it() {
    for way in [Way::Cancel, Way::Interrupt, Way::Reject] {
        let world = World::new().await;
        let run = ordered(&world).await;
        assert_eq!(withdraws(&world, &run, way).await.unwrap().status, Status::Canceled, "{way:?}");
        assert!(!world.runner_claims(&run) && world.authorize(&run, at(9)).await.is_err());
        let ended = world.check_ended(&run).await;
        assert_eq!((ended.cancel.unwrap().by.name(), ended.decision.unwrap().by.name()), ("cleo", "bob"));
        assert_eq!((ended.apply, world.lock().await), (None, LockState::Free));

        let world = World::new().await;
        let run = ordered(&world).await;
        assert!(world.runner_claims(&run));
        match (way, withdraws(&world, &run, way).await) {
            (Way::Cancel, Err(Error::Refused(refusal))) => assert_eq!(refusal.reason, ErrorCode::AlreadyApplying),
            (Way::Reject, Err(Error::Refused(refusal))) => assert_eq!(refusal.reason, ErrorCode::AlreadyDecided),
            (Way::Interrupt, Ok(run)) => assert!(run.interruption().is_some()),
            other => panic!("{other:?}"),
        }
        assert_eq!(world.run(&run).await.status, Status::Applying);
    }
}

#[tokio::test]
async fn a_rejection_cancels_an_approved_run_and_only_an_approver_can_give_it() {
    let world = World::new().await;
    let run = world.propose(Kind::Applicable, 1).await;
    world.to_approval(&run).await;
    world.decide("bob", &run, Choice::Approve, at(7)).await.unwrap();
    assert!(world.decide("ana", &run, Choice::Reject, at(8)).await.is_err());

    for _ in 0..2 {
        let (ended, decision) = world.decide("cleo", &run, Choice::Reject, at(8)).await.unwrap();
        assert_eq!((ended.status, decision.choice), (Status::Canceled, Choice::Reject));
    }
    let events = world.chain(Chain::Run(run.clone())).await;
    assert!(events.iter().any(|event| matches!(event, EventKind::ApprovalRevoked { .. })));
    world.check_ended(&run).await;
}

#[tokio::test]
async fn a_cancel_that_crashes_can_be_repeated_and_otherwise_costs_no_approval() {
    for is_repeated in [true, false] {
        let mut world = World::new().await;
        let run = ordered(&world).await;
        world.faults = Faults::at(1, true);
        assert!(withdraws(&world, &run, Way::Cancel).await.is_err());
        assert!(!world.runner_claims(&run));
        if is_repeated {
            assert_eq!(withdraws(&world, &run, Way::Cancel).await.unwrap().status, Status::Canceled);
        } else {
            assert!(matches!(task_ends(&world, &run, 10).await, Err(Error::Recalled)));
            is_applied(&world, &run, 20).await;
        }
    }
}

#[tokio::test]
async fn a_freeze_holds_an_ordered_apply_with_its_approval() {
    for (is_global, has_task) in [(false, true), (true, true), (false, false)] {
        let world = World::new().await;
        let run = ordered(&world).await;
        let scope = (!is_global).then_some(&world.workspace);
        try_freeze(&world, scope, "freeze-1").await.unwrap();
        assert!(!world.runner_claims(&run));

        if has_task {
            let task = AwaitedTask { running: vec!["task".to_owned()], ..AwaitedTask::default() };
            world.tasks.awaited.lock().unwrap().insert((run.clone(), "apply"), task);
            assert!(matches!(task_ends(&world, &run, 10).await, Err(Error::StillRunning)));
            world.tasks.awaited.lock().unwrap().clear();
            assert!(matches!(task_ends(&world, &run, 10).await, Err(Error::Recalled)));
        }
        assert!(matches!(world.authorize(&run, at(20)).await, Err(Error::Frozen)));
        assert_eq!(world.run(&run).await.status, Status::Approved);
        assert!(!world.runner_claims(&run) && world.lock().await == LockState::Held { run: run.clone() });

        try_lift(&world, scope, "lift-1").await.unwrap();
        assert_eq!(world.authorize(&run, at(30)).await.unwrap().claim, Some(2));
        let late_call = conclude_apply(&world.context(at(30)), &world.tasks, &run, 1).await;
        assert!(matches!(late_call, Err(Error::Recalled)));
        is_applied(&world, &run, 30).await;
    }
}

#[tokio::test]
async fn an_order_that_overtakes_the_wait_for_a_freeze_costs_no_approval() {
    let world = World::new().await;
    let run = ordered(&world).await;
    frozen(&world).await;
    world.ask(&run).await.unwrap();
    assert!(matches!(world.authorize(&run, at(9)).await, Err(Error::Frozen)));
    lifted(&world).await;
    is_applied(&world, &run, 10).await;
}

#[tokio::test]
async fn a_task_that_has_taken_the_order_ahead_ends_before_the_next_one_starts() {
    let world = World::with(|spec| spec["apply_ahead_minutes"] = 15.into()).await;
    let run = world.propose(Kind::Applicable, 1).await;
    world.to_approval(&run).await;
    world.decide("bob", &run, Choice::Approve, at(7)).await.unwrap();
    world.objects.replace(&handover_key(&world.workspace, &run), TAKEN);
    assert!(matches!(world.authorize(&run, at(7)).await, Err(Error::TakenAhead)));

    frozen(&world).await;
    assert!(matches!(world.authorize(&run, at(8)).await, Err(Error::TakenAhead)));
    assert!(matches!(task_ends(&world, &run, 10).await, Err(Error::Recalled)));
    lifted(&world).await;
    is_applied(&world, &run, 20).await;
}

#[tokio::test]
async fn the_expiry_ends_the_wait_for_a_task_for_a_freeze_and_for_a_lock() {
    for wait in ["task", "freeze", "lock"] {
        let world = World::new().await;
        let run = ordered(&world).await;
        match wait {
            "freeze" => frozen(&world).await,
            "lock" => meets_lock(&world, &run),
            _ => {}
        }
        if wait != "task" {
            assert!(matches!(task_ends(&world, &run, 10).await, Err(Error::Recalled)));
        }

        let expiry = world.run(&run).await.plan.unwrap().expires_at;
        assert!(matches!(world.authorize(&run, expiry).await, Err(Error::Ended { .. })), "{wait}");
        assert_eq!(world.check_ended(&run).await.failure.unwrap().reason, FailureReason::PlanExpired);
        assert!(!world.runner_claims(&run));
    }
}

#[tokio::test]
async fn an_apply_waits_fifteen_minutes_for_a_colleagues_lock() {
    for is_released in [true, false] {
        let world = World::new().await;
        let run = ordered(&world).await;
        for seconds in [10, 400, 909] {
            meets_lock(&world, &run);
            assert!(matches!(task_ends(&world, &run, seconds).await, Err(Error::Recalled)));
            let waiting = world.run(&run).await;
            assert_eq!(waiting.state_lock_wait().unwrap().lock.owner(), Some("carol@laptop"));
            world.passes_check(&run, at(seconds)).await;
            world.authorize(&run, at(seconds)).await.unwrap();
        }

        if is_released {
            is_applied(&world, &run, 910).await;
        } else {
            meets_lock(&world, &run);
            let failure = task_ends(&world, &run, 910).await.unwrap().failure.unwrap();
            assert!(failure.reason == FailureReason::ApplyNotStarted && failure.detail.contains("carol@laptop"));
        }
        assert_eq!(world.lock().await, LockState::Free);
    }
}

#[tokio::test]
async fn only_a_freeze_begins_the_wait_for_a_lock_again() {
    for is_frozen in [false, true] {
        let world = World::new().await;
        let run = ordered(&world).await;
        meets_lock(&world, &run);
        assert!(matches!(task_ends(&world, &run, 10).await, Err(Error::Recalled)));
        if is_frozen {
            frozen(&world).await;
        }
        request_approval(&world.context(at(800)), &run, "waits").await.unwrap();
        assert_eq!(world.run(&run).await.state_lock_wait().is_none(), is_frozen);

        if is_frozen {
            lifted(&world).await;
        }
        world.passes_check(&run, at(900)).await;
        world.authorize(&run, at(900)).await.unwrap();
        meets_lock(&world, &run);
        assert_eq!(matches!(task_ends(&world, &run, 920).await, Err(Error::Recalled)), is_frozen);
    }
}

#[tokio::test]
async fn a_recalled_task_that_has_failed_for_its_own_reason_fails_the_run() {
    let world = World::new().await;
    let run = ordered(&world).await;
    let mut receipt = world.receipt(&run, Phase::Apply);
    receipt.failure = Some(failure(FailureReason::InitFailed, "no provider"));
    world.write_receipt(&receipt);
    frozen(&world).await;
    assert_eq!(task_ends(&world, &run, 10).await.unwrap().failure.unwrap().reason, FailureReason::InitFailed);
}

#[tokio::test]
async fn a_recalled_run_without_an_execution_ends() {
    for is_recorded in [false, true] {
        let world = World::new().await;
        let run = ordered(&world).await;
        meets_lock(&world, &run);
        if is_recorded {
            assert!(matches!(task_ends(&world, &run, 10).await, Err(Error::Recalled)));
        }
        world.workflow.executions.lock().unwrap().insert(run.clone(), Execution::Ended);
        sweep(&world.context(at(300)), &world.tasks).await.unwrap();
        assert_eq!(world.check_ended(&run).await.status, Status::Failed);
    }
}

#[tokio::test]
async fn an_urgent_run_replaces_an_apply_only_until_its_claim() {
    for is_claimed in [false, true] {
        let world = World::new().await;
        let run = ordered(&world).await;
        assert!(!is_claimed || world.runner_claims(&run));
        let options = json!({ "urgent": "the shop is down", "cancel_waiting": true });
        let fix = proposes(&world, "ana", 2, "fix", options).await.unwrap();
        world.admit(&fix).await.unwrap();
        assert_eq!(world.lock().await, LockState::Held { run: if is_claimed { run.clone() } else { fix } });
        assert!(!world.runner_claims(&run));
    }
}

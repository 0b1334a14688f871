//! The logs of phases: what the runner has stored is in the record; what it has not is archived by the gate.

use async_trait::async_trait;
use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_base::types::{Kind, LockFile, Phase, PlanExit};
use plangate_records::audit::{Chain, EventKind};
use plangate_records::failure::FailureReason;
use plangate_records::protocol::log_parts::names_next_part;
use plangate_records::protocol::receipt::Receipt;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{FailedPlan, Run, failure};
use plangate_records::settings::workspace::LONGEST_PLAN_EXPIRY;

use super::world::{CREATES, World, at};
use crate::error::Error;
use crate::memory::{MemoryObjects, MemoryTasks};
use crate::ports::logs::{LiveLogs, LogPage};
use crate::ports::objects::{Objects, log_key, log_part_key, receipt_key};
use crate::ports::tasks::TaskState;
use crate::ports::workflow::WorkflowError;
use crate::runs::phase_logs::{PART_LIMIT, archive_log};
use crate::steps::intake::intake;

/// CloudWatch with one line.
struct OneLine;

#[async_trait]
impl LiveLogs for OneLine {
    async fn page(&self, _: &RunId, _: Phase, _: Option<&str>) -> Result<LogPage, WorkflowError> {
        Ok(LogPage { lines: vec!["as CloudWatch has it".to_owned()], next: None })
    }
}

/// What stands of a phase's log once a run has been seen to its end, in a bucket of its own.
async fn archived(run: &Run, phase: Phase) -> Option<String> {
    let objects = MemoryObjects::default();
    archive_log(&objects, &MemoryTasks::default(), &OneLine, run, phase).await.unwrap();
    stands(&objects, run, phase).await
}

/// What stands of a phase's log in this bucket.
async fn stands(objects: &MemoryObjects, run: &Run, phase: Phase) -> Option<String> {
    let log = objects.get(&log_key(&run.workspace, &run.id, phase), None, 1000).await.unwrap()?;
    Some(String::from_utf8(log.bytes).unwrap())
}

/// A run whose plan's receipt says this of its log.
async fn planned(world: &World, change: impl FnOnce(&mut Receipt)) -> Run {
    let run = world.propose(Kind::Applicable, 1).await;
    world.admit(&run).await.unwrap();
    world.prepare(&run).await.unwrap();
    world.runner_plans(&run, CREATES, PlanExit::Changes);
    let key = receipt_key(&world.of(&run), &run, Phase::Plan);
    let bytes = world.objects.get(&key, None, 100_000).await.unwrap().unwrap().bytes;
    let mut receipt = Receipt::parse_untrusted(&bytes).unwrap();
    change(&mut receipt);
    world.objects.replace(&key, &serde_json::to_vec(&receipt).unwrap());
    world.intake(&run).await.unwrap();
    world.run(&run).await
}

#[tokio::test]
async fn a_log_that_the_runner_has_stored_is_in_the_record_and_nobody_looks_for_it_again() {
    let world = World::new().await;
    let run = world.applied_run(1).await;
    let run = world.run(&run).await;
    for (phase, log) in
        [(Phase::Plan, run.plan.clone().unwrap().log.unwrap()), (Phase::Apply, run.apply.clone().unwrap().log.unwrap())]
    {
        assert_eq!(log.key, log_key(&run.workspace, &run.id, phase));
        assert_eq!(archived(&run, phase).await, None, "{phase}");
    }
}

#[tokio::test]
async fn a_log_that_was_not_stored_or_stands_elsewhere_is_archived_by_the_gate() {
    let elsewhere = |receipt: &mut Receipt| receipt.log.as_mut().unwrap().key = "logs/of-another.log".to_owned();
    for (what, change) in
        [("not stored", (|receipt: &mut Receipt| receipt.log = None) as fn(&mut Receipt)), ("elsewhere", elsewhere)]
    {
        let world = World::new().await;
        let run = planned(&world, change).await;
        assert_eq!(run.plan.as_ref().unwrap().log, None, "{what}");
        assert_eq!(archived(&run, Phase::Plan).await.as_deref(), Some("as CloudWatch has it\n"), "{what}");
        assert_eq!(archived(&run, Phase::Apply).await, None, "nothing was applied");
    }
}

/// Nothing was applied, so that the run ends at once and its lock goes on; what its task says until it ends is kept too.
#[tokio::test]
async fn the_log_of_a_task_that_is_still_stopping_is_left_to_it() {
    let world = World::new().await;
    let run = world.propose(Kind::Applicable, 1).await;
    world.to_applying(&run).await;
    world.tasks.tasks.lock().unwrap().insert((run.clone(), "apply"), TaskState::Stopping);
    world.conclude(&run, None).await.unwrap();
    let run = world.run(&run).await;
    assert_eq!(run.status, Status::Failed);

    let (objects, tasks) = (MemoryObjects::default(), MemoryTasks::default());
    tasks.tasks.lock().unwrap().insert((run.id.clone(), "apply"), TaskState::Stopping);
    let early = archive_log(&objects, &tasks, &OneLine, &run, Phase::Apply).await;
    assert!(matches!(early, Err(Error::StillRunning)), "{early:?}");
    assert_eq!(stands(&objects, &run, Phase::Apply).await, None, "half a log would keep the whole one out");

    // It was killed before it could store its log: the next call finds it stopped.
    archive_log(&objects, &tasks, &OneLine, &run, Phase::Apply).await.unwrap();
    assert_eq!(stands(&objects, &run, Phase::Apply).await.as_deref(), Some("as CloudWatch has it\n"));
}

/// CloudWatch with lines of a mebibyte.
struct Long(usize);

#[async_trait]
impl LiveLogs for Long {
    async fn page(&self, _: &RunId, _: Phase, from: Option<&str>) -> Result<LogPage, WorkflowError> {
        let at: usize = from.map_or(0, |from| from.parse().unwrap());
        let lines = if at < self.0 { vec![format!("{at:04}{}", "x".repeat(1024 * 1024 - 5))] } else { Vec::new() };
        Ok(LogPage { lines, next: Some((at + 1).min(self.0).to_string()) })
    }
}

#[tokio::test]
async fn a_long_log_is_archived_in_parts() {
    let world = World::new().await;
    let run = planned(&world, |receipt| receipt.log = None).await;
    let objects = MemoryObjects::default();
    archive_log(&objects, &MemoryTasks::default(), &Long(70), &run, Phase::Plan).await.unwrap();
    let (mut lines, mut number) = (0, 1);
    while let Some(part) =
        objects.get(&log_part_key(&run.workspace, &run.id, Phase::Plan, number), None, PART_LIMIT).await.unwrap()
    {
        let text = String::from_utf8(part.bytes).unwrap();
        let last = text.lines().last().unwrap();
        assert_eq!(names_next_part(last), number < 3, "{last:.80}");
        for line in text.lines().filter(|line| !names_next_part(line)) {
            assert!(line.starts_with(&format!("{lines:04}x")));
            lines += 1;
        }
        number += 1;
    }
    assert_eq!((lines, number), (70, 4));
}

#[tokio::test]
async fn a_failed_plan_leaves_its_receipt_identity_lock_file_and_log_in_record_and_event() {
    let world = World::new().await;
    let run = world.propose(Kind::Applicable, 1).await;
    world.admit(&run).await.unwrap();
    world.prepare(&run).await.unwrap();
    let mut receipt = world.receipt(&run, Phase::Plan);
    receipt.failure = Some(failure(FailureReason::PlanErrored, "`plan` ended with exit code 1"));
    receipt.lock_file = Some(LockFile::Present(Digest::of(b"a lock file")));
    world.write_receipt(&receipt);
    assert!(intake(&world.context(at(5)), &run, LONGEST_PLAN_EXPIRY).await.is_err());

    let run = world.run(&run).await;
    assert_eq!(run.status, Status::Failed);
    let Some(EventKind::RunEnded { failed_plan, .. }) = world.chain(Chain::Run(run.id.clone())).await.pop() else {
        panic!("the last event is the end of the run");
    };
    assert_eq!(failed_plan, run.failed_plan);
    let expected = FailedPlan {
        receipt: Digest::of(&serde_json::to_vec(&receipt).unwrap()),
        caller: receipt.caller,
        estate_caller: receipt.estate_caller,
        lock_file: receipt.lock_file,
        log: receipt.log,
    };
    assert_eq!(run.failed_plan.as_deref(), Some(&expected));
}

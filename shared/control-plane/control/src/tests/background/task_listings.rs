//! A sweep shares one listing of tasks among its runs. An outdated one must not free the lock of an apply that is still running.

use std::sync::atomic::{AtomicBool, Ordering};

use async_trait::async_trait;
use plangate_base::ids::RunId;
use plangate_base::types::{Kind, Phase};

use crate::background::sweep::{sweep, sweep_one};
use crate::ports::tasks::{AwaitedTask, TaskState, Tasks};
use crate::ports::workflow::{Workflow as _, WorkflowError};
use crate::tests::world::World;

/// A cluster with a task that only a new listing shows.
#[derive(Default)]
struct LateTask {
    is_listed: AtomicBool,
}

#[async_trait]
impl Tasks for LateTask {
    async fn stop(&self, _: &RunId, _: Phase) -> Result<TaskState, WorkflowError> {
        Ok(if self.is_listed.load(Ordering::Relaxed) { TaskState::Stopping } else { TaskState::Stopped })
    }

    fn forget_listing(&self) {
        self.is_listed.store(true, Ordering::Relaxed);
    }

    async fn awaited(&self, _: &RunId, _: Phase) -> Result<Option<AwaitedTask>, WorkflowError> {
        Ok(None)
    }
}

#[tokio::test]
async fn tasks_are_listed_again_unless_the_execution_is_known_to_have_ended_before_the_listing() {
    for (is_scheduled, idle_seconds, lists_again) in [(true, 10, true), (false, 600, true), (true, 600, false)] {
        let world = World::new().await;
        let run = world.propose(Kind::Applicable, 1).await;
        world.to_applying(&run).await;
        world.runner_claims(&run);
        world.workflow.stop(Kind::Applicable, &run).await.unwrap();

        let context = world.context(world.run(&run).await.updated_at.plus_seconds(idle_seconds));
        let tasks = LateTask::default();
        let (swept, ended) =
            if is_scheduled { sweep(&context, &tasks).await.unwrap() } else { sweep_one(&context, &tasks, &run).await };

        let waits = [swept.stopping == 1, ended.is_empty(), world.run(&run).await.holds_lock()];
        assert_eq!(waits, [lists_again; 3], "{is_scheduled} {idle_seconds}");
    }
}

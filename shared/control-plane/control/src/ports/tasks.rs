//! The runner's tasks.

use async_trait::async_trait;
use plangate_base::ids::RunId;
use plangate_base::types::Phase;

use crate::ports::workflow::WorkflowError;

/// Whether the task of a phase may still change something.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TaskState {
    /// The task has stopped, or was never started.
    Stopped,
    /// The task was asked to stop, and has not stopped yet.
    Stopping,
}

/// A task for which an execution waits.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct AwaitedTask {
    /// The token that resumes the execution. A task that was started ahead has none.
    pub token: Option<String>,
    /// The ARNs of the tasks of the same phase that have not stopped. There are several if one was started twice.
    pub running: Vec<String>,
    /// The reason, if ECS accepted the task and then could not start it.
    pub start_failure: Option<String>,
    /// How many earlier tasks of the phase could not be started.
    pub earlier_failures: usize,
}

/// ECS, as far as plangate uses it.
#[async_trait]
pub trait Tasks: Send + Sync {
    /// Stops all tasks of this phase, and returns whether all have stopped. Time alone never counts as stopped.
    async fn stop(&self, run: &RunId, phase: Phase) -> Result<TaskState, WorkflowError>;

    /// Why the task of this phase did not start or was killed, if ECS says so. It forgets a stopped task after an hour.
    async fn stop_reason(&self, _run: &RunId, _phase: Phase) -> Option<String> {
        None
    }

    /// Makes the next answer come from a new listing, where several answers share one.
    fn forget_listing(&self) {}

    /// The task of this phase, if ECS still knows it.
    async fn awaited(&self, run: &RunId, phase: Phase) -> Result<Option<AwaitedTask>, WorkflowError>;
}

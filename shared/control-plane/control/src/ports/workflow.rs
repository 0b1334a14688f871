//! The executions of the state machine. Each has the name of its run. A task token resumes an execution and proves nothing: the
//! next step reads the run.

use std::collections::BTreeSet;

use async_trait::async_trait;
use plangate_base::ids::RunId;
use plangate_base::types::Kind;
use plangate_records::run::Run;

/// The state of a run's execution.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Execution {
    /// It was never started.
    Absent,
    /// It is running.
    Running,
    /// It has ended, with any result.
    Ended,
}

/// AWS did not answer, or refused.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("`{call}` failed: {error}")]
pub struct WorkflowError {
    /// The call.
    pub call: &'static str,
    /// The kind of error.
    pub error: String,
}

/// Step Functions, as far as plangate uses it.
#[async_trait]
pub trait Workflow: Send + Sync {
    /// Starts a run's execution, unless it was started before.
    async fn start(&self, run: &Run) -> Result<(), WorkflowError>;

    /// The state of a run's execution.
    async fn execution(&self, kind: Kind, run: &RunId) -> Result<Execution, WorkflowError>;

    /// The runs of a kind whose executions are running. The list may lag by some seconds.
    async fn running(&self, kind: Kind) -> Result<BTreeSet<RunId>, WorkflowError>;

    /// Stops a run's execution.
    async fn stop(&self, kind: Kind, run: &RunId) -> Result<(), WorkflowError>;

    /// Resumes the execution that waits with `token`. A token that is no longer valid has no effect.
    async fn wake(&self, token: &str) -> Result<(), WorkflowError>;

    /// Like `wake`, but the state that waits ends with this error.
    async fn fail(&self, token: &str, error: &str, cause: &str) -> Result<(), WorkflowError>;
}

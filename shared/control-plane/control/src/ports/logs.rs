//! The live logs of the runner's tasks.

use async_trait::async_trait;
use plangate_base::ids::RunId;
use plangate_base::types::Phase;

use crate::ports::workflow::WorkflowError;

/// A page of a live log.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct LogPage {
    /// The lines in their order.
    pub lines: Vec<String>,
    /// The token of the next page.
    pub next: Option<String>,
}

/// CloudWatch Logs, as far as plangate uses it.
#[async_trait]
pub trait LiveLogs: Send + Sync {
    /// A page of the log of a phase, after the token `from`. If `next` equals `from`, there is nothing new yet.
    async fn page(&self, run: &RunId, phase: Phase, from: Option<&str>) -> Result<LogPage, WorkflowError>;
}

//! Trying a policy on past runs.

use async_trait::async_trait;
use plangate_api::TrialAnswer;
use plangate_base::ids::RunId;
use plangate_policy::Policy;

use crate::ports::workflow::WorkflowError;

/// The function `guard`, as far as other functions call it.
#[async_trait]
pub trait Trials: Send + Sync {
    /// Has a run judged by `policy`. Nothing is recorded.
    async fn try_policy(&self, run: &RunId, policy: &Policy) -> Result<TrialAnswer, WorkflowError>;
}

//! Having a decision about a change of the configuration carried out.

use async_trait::async_trait;

use crate::ports::workflow::WorkflowError;

/// The function `configure`, as far as other functions call it.
#[async_trait]
pub trait ChangeWorker: Send + Sync {
    /// Starts the function. It finds by itself what is due, and nobody waits for it.
    async fn start(&self) -> Result<(), WorkflowError>;
}

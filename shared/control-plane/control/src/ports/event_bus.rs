//! The event bus on which other systems receive the status changes of runs.

use async_trait::async_trait;
use plangate_records::audit::announce::Announcement;

use crate::ports::workflow::WorkflowError;

/// Whether the bus accepted an announcement, or else its error code.
pub type Accepted = Result<(), String>;

/// EventBridge, as far as plangate uses it.
#[async_trait]
pub trait EventBus: Send + Sync {
    /// Puts at most ten announcements on the bus. Returns for each whether it was accepted.
    async fn put(&self, announcements: &[&Announcement]) -> Result<Vec<Accepted>, WorkflowError>;
}

//! Secrets in Parameter Store. They are read when they are used, and never recorded.

use async_trait::async_trait;

use crate::ports::workflow::WorkflowError;

/// Parameter Store, as far as plangate uses it.
#[async_trait]
pub trait Parameters: Send + Sync {
    /// The value of a secret parameter, if it exists.
    async fn secret(&self, name: &str) -> Result<Option<String>, WorkflowError>;
}

//! The key that signs links to the page of a change.

use async_trait::async_trait;

use crate::ports::workflow::WorkflowError;

/// An HMAC key in KMS.
#[async_trait]
pub trait PageKey: Send + Sync {
    /// The MAC of a message, by HMAC-SHA-256.
    async fn mac(&self, message: &str) -> Result<Vec<u8>, WorkflowError>;

    /// Whether `mac` is the MAC of a message.
    async fn verify(&self, message: &str, mac: &[u8]) -> Result<bool, WorkflowError>;
}

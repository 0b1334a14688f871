//! The key that signs apply orders.

use async_trait::async_trait;
use plangate_base::digest::Digest;
use plangate_records::protocol::order::Signature;

use crate::ports::workflow::WorkflowError;

/// KMS, as far as plangate uses it.
#[async_trait]
pub trait Signer: Send + Sync {
    /// Signs bytes by their SHA-256.
    async fn sign(&self, digest: &Digest) -> Result<Signature, WorkflowError>;
}

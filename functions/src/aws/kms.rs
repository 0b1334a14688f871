//! Signing apply orders with the gate's asymmetric key in KMS.

use async_trait::async_trait;
use aws_config::SdkConfig;
use plangate_aws::{KMS, Service, sign};
use plangate_base::digest::Digest;
use plangate_control::ports::signer::Signer;
use plangate_control::ports::workflow::WorkflowError;
use plangate_records::protocol::order::{Signature, SignatureAlgorithm};

use crate::aws::error::kind;

/// The order key.
#[derive(Debug, Clone)]
pub struct KmsSigner {
    kms: Service,
    key_arn: String,
}

impl KmsSigner {
    /// The key with this ARN.
    pub fn new(config: &SdkConfig, key_arn: String) -> Self {
        Self { kms: Service::new(config, KMS), key_arn }
    }
}

#[async_trait]
impl Signer for KmsSigner {
    async fn sign(&self, digest: &Digest) -> Result<Signature, WorkflowError> {
        let signature = sign(&self.kms, &self.key_arn, digest).await;
        let signature = signature.map_err(|error| WorkflowError { call: "Sign", error: kind(&error) })?;
        let missing = || WorkflowError { call: "Sign", error: "the response has no signature".to_owned() };
        let signature = signature.ok_or_else(missing)?;
        Ok(Signature { key_id: self.key_arn.clone(), algorithm: SignatureAlgorithm::EcdsaSha256, signature })
    }
}

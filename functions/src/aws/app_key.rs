//! The private key of the GitHub App. It was imported into KMS, which signs with it and never returns it.

use aws_config::SdkConfig;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use plangate_aws::{KMS, Service};
use plangate_control::ports::workflow::WorkflowError;
use serde::Deserialize;
use serde_json::json;

use crate::aws::error::kind;

/// An RSA key in KMS.
#[derive(Debug, Clone)]
pub struct KmsAppKey {
    kms: Service,
    key_arn: String,
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Signed {
    signature: String,
}

impl KmsAppKey {
    /// The key with this ARN.
    pub fn new(config: &SdkConfig, key_arn: String) -> Self {
        Self { kms: Service::new(config, KMS), key_arn }
    }

    /// Signs a message of at most 4 KB, as JSON Web Tokens with `RS256` need it.
    pub async fn sign(&self, message: &[u8]) -> Result<Vec<u8>, WorkflowError> {
        let failed = |error: String| WorkflowError { call: "Sign", error };
        let input = json!({
            "KeyId": self.key_arn,
            "MessageType": "RAW",
            "Message": STANDARD.encode(message),
            "SigningAlgorithm": "RSASSA_PKCS1_V1_5_SHA_256",
        });
        let answer: Result<Signed, _> = self.kms.call("Sign", &input).await;
        let answer = answer.map_err(|error| failed(kind(&error)))?;
        STANDARD.decode(answer.signature).map_err(|_| failed("the response has no signature".to_owned()))
    }
}

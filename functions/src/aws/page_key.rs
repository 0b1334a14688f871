//! The HMAC key for links to pages.

use async_trait::async_trait;
use aws_config::SdkConfig;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use plangate_aws::{KMS, Service};
use plangate_control::ports::page_key::PageKey;
use plangate_control::ports::workflow::WorkflowError;
use serde::Deserialize;
use serde_json::{Value, json};

use crate::aws::error::kind;

/// The error of KMS for a MAC that does not belong to the message.
const INVALID: &str = "KMSInvalidMacException";

/// An HMAC key in KMS.
#[derive(Debug, Clone)]
pub struct KmsPageKey {
    kms: Service,
    key_arn: String,
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Generated {
    mac: String,
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Verified {
    mac_valid: bool,
}

impl KmsPageKey {
    /// The key with this ARN.
    pub fn new(config: &SdkConfig, key_arn: String) -> Self {
        Self { kms: Service::new(config, KMS), key_arn }
    }

    fn input(&self, message: &str) -> Value {
        json!({"KeyId": self.key_arn, "Message": STANDARD.encode(message), "MacAlgorithm": "HMAC_SHA_256"})
    }
}

#[async_trait]
impl PageKey for KmsPageKey {
    async fn mac(&self, message: &str) -> Result<Vec<u8>, WorkflowError> {
        let failed = |error: String| WorkflowError { call: "GenerateMac", error };
        let answer: Result<Generated, _> = self.kms.call("GenerateMac", &self.input(message)).await;
        let answer = answer.map_err(|error| failed(kind(&error)))?;
        STANDARD.decode(answer.mac).map_err(|_| failed("the response has no MAC".to_owned()))
    }

    async fn verify(&self, message: &str, mac: &[u8]) -> Result<bool, WorkflowError> {
        let mut input = self.input(message);
        if let Some(fields) = input.as_object_mut() {
            fields.insert("Mac".to_owned(), STANDARD.encode(mac).into());
        }
        let answer: Result<Verified, _> = self.kms.call("VerifyMac", &input).await;
        match answer {
            Ok(answer) => Ok(answer.mac_valid),
            Err(error) if kind(&error) == INVALID => Ok(false),
            Err(error) => Err(WorkflowError { call: "VerifyMac", error: kind(&error) }),
        }
    }
}

//! Secret parameters in SSM Parameter Store.

use async_trait::async_trait;
use aws_config::SdkConfig;
use aws_sdk_ssm::Client;
use aws_sdk_ssm::error::SdkError;
use plangate_automated_reviewer::Key;
use plangate_control::ports::parameters::Parameters;
use plangate_control::ports::reviewers::ModelKeys;
use plangate_control::ports::workflow::WorkflowError;
use plangate_records::automated_review::Cause;

use crate::aws::error::kind;

/// Parameter Store.
#[derive(Debug, Clone)]
pub struct SsmParameters {
    client: Client,
}

impl SsmParameters {
    /// The account's parameters, as far as the role may read them.
    pub fn new(config: &SdkConfig) -> Self {
        Self { client: Client::new(config) }
    }
}

#[async_trait]
impl Parameters for SsmParameters {
    async fn secret(&self, name: &str) -> Result<Option<String>, WorkflowError> {
        match self.client.get_parameter().name(name).with_decryption(true).send().await {
            Ok(response) => match response.parameter.and_then(|parameter| parameter.value) {
                Some(value) => Ok(Some(value)),
                None => Err(WorkflowError { call: "GetParameter", error: "an unreadable response".to_owned() }),
            },
            Err(SdkError::ServiceError(error)) if error.err().is_parameter_not_found() => Ok(None),
            Err(error) => Err(WorkflowError { call: "GetParameter", error: kind(&error) }),
        }
    }
}

/// Keys of models, read by a workspace's review function under its own role.
#[async_trait]
impl ModelKeys for SsmParameters {
    async fn key(&self, parameter: &str) -> Result<Key, Cause> {
        let value = self.secret(parameter).await.map_err(|error| {
            tracing::warn!(parameter, %error, "the model's API key cannot be read");
            Cause::KeyUnavailable
        })?;
        value.and_then(|value| Key::new(&value)).ok_or(Cause::KeyUnavailable)
    }
}

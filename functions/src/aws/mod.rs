//! The control plane's ports on AWS.

mod app_key;
mod bedrock;
#[cfg(test)]
mod bedrock_tests;
mod dynamo;
mod ecs;
mod error;
mod eventbridge;
mod kms;
mod logs;
mod own_function;
mod page_key;
mod review_function;
mod reviewers;
mod s3;
#[cfg(test)]
mod service_tests;
mod sfn;
mod ssm;
mod timeouts;

use aws_config::environment::EnvironmentVariableCredentialsProvider;
use aws_config::{BehaviorVersion, SdkConfig};
use aws_smithy_http_client::tls;
use aws_smithy_runtime_api::client::http::{HttpClient as _, http_client_fn};

pub use app_key::KmsAppKey;
pub use bedrock::Bedrock;
pub use dynamo::DynamoStore;
pub use ecs::{EcsTasks, Task};
pub use eventbridge::EventBridge;
pub use kms::KmsSigner;
pub use logs::CloudWatchLogs;
pub use own_function::OwnFunction;
pub use page_key::KmsPageKey;
pub use reviewers::AwsReviewers;
pub use s3::{Encryption, S3Objects};
pub use sfn::StepFunctions;
pub use ssm::SsmParameters;

/// The SDK's configuration from the process's environment, with TLS by ring. `process` is the name under which a test of a
/// test build finds its calls.
pub async fn configuration(process: &str) -> SdkConfig {
    let provider = tls::Provider::Rustls(tls::rustls_provider::CryptoMode::Ring);
    let http = aws_smithy_http_client::Builder::new().tls_provider(provider).build_https();
    // To check its configuration, each client of a service would parse all root certificates. A client from a function is not checked.
    let http = http_client_fn(move |settings, components| http.http_connector(settings, components));
    let http = plangate_aws::observed(plangate_faults::wrap(http, process), plangate_http::log_call);
    // Lambda gives functions their credentials in the environment. They need no other source.
    let credentials = EnvironmentVariableCredentialsProvider::new();
    aws_config::defaults(BehaviorVersion::latest())
        .timeout_config(timeouts::usual())
        .http_client(http)
        .credentials_provider(credentials)
        .load()
        .await
}

//! Invokes a Lambda function without waiting for its result.

use async_trait::async_trait;
use aws_config::SdkConfig;
use plangate_aws::{Post, Service};
use plangate_control::ports::change_worker::ChangeWorker;
use plangate_control::ports::workflow::WorkflowError;

use crate::aws::error::kind;
use crate::aws::review_function::LAMBDA;

/// A function of an installation.
#[derive(Debug, Clone)]
pub struct AsyncFunction {
    lambda: Service,
    name: String,
}

impl AsyncFunction {
    /// The function with this name.
    #[must_use]
    pub fn new(config: &SdkConfig, name: String) -> Self {
        Self { lambda: Service::new(&super::timeouts::patient(config), LAMBDA), name }
    }

    /// Queues an event for the function.
    ///
    /// # Errors
    /// Lambda did not confirm that it has the event.
    pub async fn invoke(&self, event: Vec<u8>) -> Result<(), WorkflowError> {
        let path = format!("/2015-03-31/functions/{}/invocations", self.name);
        let headers = vec![
            ("content-type", "application/octet-stream".to_owned()),
            // Lambda answers as soon as it has the event.
            ("x-amz-invocation-type", "Event".to_owned()),
        ];
        let post = Post { path, headers, body: event };
        let answer = self.lambda.send("Invoke", post, |_| Some(())).await;
        answer.map_err(|error| WorkflowError { call: "Invoke", error: kind(&error) })
    }
}

#[async_trait]
impl ChangeWorker for AsyncFunction {
    async fn start(&self) -> Result<(), WorkflowError> {
        self.invoke(b"{}".to_vec()).await
    }
}

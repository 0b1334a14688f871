//! Invokes another Lambda function of the installation.

use std::time::Duration;

use async_trait::async_trait;
use aws_config::SdkConfig;
use plangate_api::{NotJudged, TrialAnswer};
use plangate_aws::{LAMBDA, Post, Service};
use plangate_base::ids::RunId;
use plangate_control::ports::change_worker::ChangeWorker;
use plangate_control::ports::trials::Trials;
use plangate_control::ports::workflow::WorkflowError;
use plangate_policy::Policy;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use crate::aws::error::kind;

/// The time for all attempts of a call. API Gateway gives the caller no answer after 30 seconds.
const CALL_TIMEOUT: Duration = Duration::from_secs(24);

/// A function of an installation.
#[derive(Debug, Clone)]
pub struct OwnFunction {
    lambda: Service,
    name: String,
}

impl OwnFunction {
    /// The function with this name.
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

    /// Calls the function, and returns its result. `None` if that takes too long.
    async fn call<T: DeserializeOwned>(&self, event: &Value) -> Result<Option<T>, WorkflowError> {
        let failed = |error: String| WorkflowError { call: "Invoke", error };
        let path = format!("/2015-03-31/functions/{}/invocations", self.name);
        let headers = vec![("content-type", "application/octet-stream".to_owned())];
        let call = self.lambda.send("Invoke", Post { path, headers, body: event.to_string().into_bytes() }, |answer| {
            let failed = answer.headers().contains_key("x-amz-function-error");
            Some((failed, answer.body().bytes()?.to_vec()))
        });
        let Ok(answer) = tokio::time::timeout(CALL_TIMEOUT, call).await else { return Ok(None) };

        let (function_failed, payload) = answer.map_err(|error| failed(kind(&error)))?;
        if function_failed {
            return Err(failed("the function failed".to_owned()));
        }
        serde_json::from_slice(&payload).map(Some).map_err(|_| failed("an unreadable response".to_owned()))
    }
}

#[async_trait]
impl Trials for OwnFunction {
    async fn try_policy(&self, run: &RunId, policy: &Policy) -> Result<TrialAnswer, WorkflowError> {
        let answer = self.call(&json!({ "run": run, "policy": policy })).await?;
        Ok(answer.unwrap_or_else(|| TrialAnswer::not_judged(run.clone(), NotJudged::TimedOut)))
    }
}

#[async_trait]
impl ChangeWorker for OwnFunction {
    async fn start(&self) -> Result<(), WorkflowError> {
        self.invoke(b"{}".to_vec()).await
    }
}

//! Calling the function `guard`, which tries policies on past runs.

use std::time::Duration;

use async_trait::async_trait;
use aws_config::SdkConfig;
use plangate_aws::{Post, Service};
use plangate_base::ids::RunId;
use plangate_control::ports::trials::Trials;
use plangate_control::ports::workflow::WorkflowError;
use plangate_policy::Policy;
use plangate_wire::{NotJudged, TrialAnswer};
use serde_json::json;

use crate::aws::error::kind;
use crate::aws::review_function::LAMBDA;

/// The time for all attempts. API Gateway gives the caller no answer after 30 seconds.
const TIMEOUT: Duration = Duration::from_secs(24);

/// The function `guard` of an installation.
#[derive(Debug, Clone)]
pub struct GuardFunction {
    lambda: Service,
    name: String,
}

impl GuardFunction {
    /// The function with this name.
    #[must_use]
    pub fn new(config: &SdkConfig, name: String) -> Self {
        Self { lambda: Service::new(&super::timeouts::patient(config), LAMBDA), name }
    }
}

#[async_trait]
impl Trials for GuardFunction {
    async fn try_policy(&self, run: &RunId, policy: &Policy) -> Result<TrialAnswer, WorkflowError> {
        let failed = |error: String| WorkflowError { call: "Invoke", error };
        let path = format!("/2015-03-31/functions/{}/invocations", self.name);
        let headers = vec![("content-type", "application/octet-stream".to_owned())];
        let body = json!({ "run": run, "policy": policy }).to_string().into_bytes();
        let call = self.lambda.send("Invoke", Post { path, headers, body }, |answer| {
            let failed = answer.headers().contains_key("x-amz-function-error");
            Some((failed, answer.body().bytes()?.to_vec()))
        });
        let Ok(answer) = tokio::time::timeout(TIMEOUT, call).await else {
            return Ok(TrialAnswer::not_judged(run.clone(), NotJudged::TimedOut));
        };
        let (function_failed, payload) = answer.map_err(|error| failed(kind(&error)))?;
        if function_failed {
            return Err(failed("the function failed".to_owned()));
        }
        serde_json::from_slice(&payload).map_err(|_| failed("an unreadable response".to_owned()))
    }
}

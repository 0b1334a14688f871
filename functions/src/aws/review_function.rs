//! Calling a workspace's review function, whose name follows from the workspace's id.

use std::time::Duration;

use async_trait::async_trait;
use aws_smithy_runtime_api::client::result::SdkError;
use plangate_automated_reviewer::function::{RequestSchema, ReviewAnswer, ReviewRequest, function_name};
use plangate_automated_reviewer::{Report, Reviewer, Submission};
use plangate_aws::{Post, Service};
use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_policy_checks::Eligible;
use plangate_records::automated_review::Cause;
use plangate_records::settings::reviewer::ReviewerBinding;

use crate::aws::error::kind;

/// What the function may take beyond the budget of its model: its start, the projection and the key.
const BESIDE_THE_MODEL: Duration = Duration::from_secs(15);

/// The reviewer in a workspace's own function.
#[derive(Debug)]
pub(crate) struct InFunction<'a> {
    lambda: &'a Service,
    workspace: WorkspaceId,
    run: RunId,
    binding: ReviewerBinding,
}

impl<'a> InFunction<'a> {
    /// The reviewer of this run in its workspace's function, by this binding.
    pub(crate) fn new(lambda: &'a Service, workspace: &WorkspaceId, run: &RunId, binding: &ReviewerBinding) -> Self {
        Self { lambda, workspace: workspace.clone(), run: run.clone(), binding: binding.clone() }
    }

    /// Calls the function and gives its answer.
    pub(crate) async fn call(&self, request: Vec<u8>, within: Duration) -> Result<Vec<u8>, Cause> {
        let path = format!("/2015-03-31/functions/{}/invocations", function_name(&self.workspace));
        let headers = vec![("content-type", "application/octet-stream".to_owned())];
        let call = self.lambda.send("Invoke", Post { path, headers, body: request }, |answer| {
            Some((answer.headers().contains_key("x-amz-function-error"), answer.body().bytes()?.to_vec()))
        });
        let answer = match tokio::time::timeout(within, call).await {
            Ok(answer) => answer,
            Err(late) => Err(SdkError::timeout_error(late)),
        };
        let (failed, payload) = answer.map_err(|error| {
            tracing::warn!(run = %self.run, error = kind(&error), "the review function cannot be called");
            if matches!(error, SdkError::TimeoutError(_)) { Cause::TimedOut } else { Cause::FunctionUnavailable }
        })?;
        if failed { Err(Cause::FunctionFailed) } else { Ok(payload) }
    }
}

#[async_trait]
impl Reviewer for InFunction<'_> {
    fn binding(&self) -> &'static str {
        self.binding.name()
    }

    async fn review(&self, _eligible: &Eligible, submission: Submission<'_>) -> Report {
        let request = ReviewRequest {
            schema: RequestSchema::V1,
            run: self.run.clone(),
            projection: Digest::of(submission.projection),
            policy: submission.policy.to_owned(),
            reviewer: self.binding.clone(),
            question: submission.question,
        };
        let Ok(request) = serde_json::to_vec(&request) else { return Report::escalated(Cause::FunctionUnavailable) };
        let seconds = self.binding.model().map_or(0, |(_, budgets)| budgets.seconds);
        match self.call(request, Duration::from_secs(seconds.into()) + BESIDE_THE_MODEL).await {
            Ok(answer) => ReviewAnswer::read_untrusted(&answer, &submission),
            Err(cause) => Report::escalated(cause),
        }
    }
}

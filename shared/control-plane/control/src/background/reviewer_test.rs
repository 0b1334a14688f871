//! Testing the reviewer of a workspace: it is asked once about a made-up plan, and the administrator learns what is wrong.

use std::time::Duration;

use plangate_api::ReviewerTest;
use plangate_auto_approval::sample::{largest_sample, sample};
use plangate_automated_reviewer::{Question, Report, Submission};
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_records::automated_review::Cause;
use plangate_records::automated_review::advice::next_step;
use plangate_records::settings::grant::Action;
use plangate_records::settings::reviewer::{Budgets, ReviewerBinding};

use crate::access::{Caller, not_permitted};
use crate::documents::known_workspace;
use crate::error::Error;
use crate::ports::reviewers::Reviewers;
use crate::ports::store::Store;
use crate::steps::ask_reviewer::record_of;

/// How long the model may take, in seconds. API Gateway waits for 30.
const MODEL_SECONDS: u32 = 20;
/// How long a test may take, with the start of the workspace's review function.
const WITHIN: Duration = Duration::from_secs(25);

/// Asks the reviewer of a workspace about a made-up plan. `run` is an id for the logs, which no run has. With `largest`,
/// the plan is as large as a policy allows by default.
///
/// # Errors
/// The caller does not administer the workspace, or it does not exist (refusals), or the table does not answer.
pub async fn test_reviewer(
    store: &dyn Store,
    reviewers: &dyn Reviewers,
    caller: &Caller,
    workspace: &WorkspaceId,
    run: &RunId,
    largest: bool,
    now: Timestamp,
) -> Result<ReviewerTest, Error> {
    if !caller.may(Action::Administer, Some(workspace)) {
        return Err(not_permitted().into());
    }
    let spec = known_workspace(store, workspace).await?;
    let made_up = if largest { largest_sample() } else { sample() };
    let Some((projection, eligible)) = made_up else {
        return Err(Error::RecordInvalid { what: "the made-up plan", error: "it cannot be auto-approved".to_owned() });
    };
    let binding = within_a_test(spec.reviewer.clone());
    let reviewer = reviewers.of(workspace, run, &binding);
    let submission = Submission {
        projection: projection.bytes(),
        policy: &spec.review_policy,
        account: "",
        question: Question::Verdict,
    };
    let answered = tokio::time::timeout(WITHIN, reviewer.review(&eligible, submission)).await;
    let report = answered.unwrap_or_else(|_| Report::escalated(Cause::TimedOut));
    let (mut review, _) = record_of(reviewer.binding(), report, submission, now);
    review.rules = binding.rules().map(|rules| rules.digest());
    let said = review.provider_message.as_deref().unwrap_or_default();
    let next_step = review.cause.and_then(|cause| next_step(&binding, cause, said));
    Ok(ReviewerTest { works: review.cause.is_none_or(|cause| cause == Cause::Escalated), largest, review, next_step })
}

/// The same binding, with one request and less time.
fn within_a_test(mut binding: ReviewerBinding) -> ReviewerBinding {
    if let ReviewerBinding::Bedrock { budgets, .. }
    | ReviewerBinding::Anthropic { budgets, .. }
    | ReviewerBinding::OpenaiCompatible { budgets, .. } = &mut binding
    {
        *budgets = Budgets { seconds: budgets.seconds.min(MODEL_SECONDS), attempts: 1, ..*budgets };
    }
    binding
}

//! Tries policies in the calling process.

use async_trait::async_trait;
use plangate_api::TrialAnswer;
use plangate_base::ids::RunId;
use plangate_policy::Policy;
use plangate_policy_checks::{Installation, NoRuleEngine};

use crate::background::trial::try_policy;
use crate::context::StepContext;
use crate::ports::trials::Trials;
use crate::ports::workflow::WorkflowError;

/// Stands in for the function `guard`, without custom rules.
pub struct LocalTrials<'c>(pub StepContext<'c>);

#[async_trait]
impl Trials for LocalTrials<'_> {
    async fn try_policy(&self, run: &RunId, policy: &Policy) -> Result<TrialAnswer, WorkflowError> {
        let answer = try_policy(&self.0, &NoRuleEngine, &Installation::new("plangate", &[]), run, policy).await;
        answer.map_err(|error| WorkflowError { call: "Invoke", error: error.to_string() })
    }
}

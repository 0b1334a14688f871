//! The reviewer without a model. It evaluates the rules of the workspace.

use async_trait::async_trait;
use plangate_auto_approval::rules::{AcceptanceEngine, Circumstances, review};
use plangate_policy_checks::Eligible;
use plangate_records::automated_review::Cause;
use plangate_records::rule_sets::ReviewRules;

use crate::{Report, Reviewer, Submission};

/// Rego rules as a reviewer.
#[derive(Debug)]
pub struct Rules<'a> {
    /// The engine.
    pub engine: &'a dyn AcceptanceEngine,
    /// The rules.
    pub rules: ReviewRules,
}

#[async_trait]
impl Reviewer for Rules<'_> {
    fn binding(&self) -> &'static str {
        "rules"
    }

    fn is_repeatable(&self) -> bool {
        true
    }

    async fn review(&self, _eligible: &Eligible, submission: Submission<'_>) -> Report {
        let circumstances = Circumstances { policy: submission.policy, account: submission.account };
        let answer = review(self.engine, &self.rules, submission.projection, circumstances);
        Report { answer, ..Report::escalated(Cause::RulesFailed) }
    }
}

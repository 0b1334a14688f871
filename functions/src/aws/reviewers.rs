//! The reviewer of each binding. Rules are evaluated here, and Bedrock is called here, under the control plane's role. A
//! model that needs a key, or an address that the workspace names, is called by the workspace's own function.

use aws_config::SdkConfig;
use aws_config::retry::RetryConfig;
use plangate_auto_approval::rules::AcceptanceEngine;
use plangate_automated_reviewer::{AlwaysEscalate, Live, Modelled, Reviewer, Rules};
use plangate_aws::{LAMBDA, Service};
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_control::ports::reviewers::Reviewers;
use plangate_records::rule_sets::ReviewRules;
use plangate_records::settings::reviewer::ReviewerBinding;

use crate::aws::bedrock::Bedrock;
use crate::aws::review_function::InFunction;

/// The reviewers of all bindings.
#[derive(Debug)]
pub struct AwsReviewers {
    rules: Box<dyn AcceptanceEngine>,
    bedrock: aws_sdk_bedrockruntime::Client,
    lambda: Service,
    random: fn() -> Option<[u8; 16]>,
}

impl AwsReviewers {
    /// With a source of randomness, and the engine of reviewers without a model.
    pub fn new(config: &SdkConfig, random: fn() -> Option<[u8; 16]>, rules: Box<dyn AcceptanceEngine>) -> Self {
        // A review function counts its own attempts.
        let once = config.to_builder().retry_config(RetryConfig::disabled()).build();
        Self {
            rules,
            bedrock: aws_sdk_bedrockruntime::Client::new(&super::timeouts::patient(config)),
            lambda: Service::new(&super::timeouts::patient(&once), LAMBDA),
            random,
        }
    }
}

impl Reviewers for AwsReviewers {
    fn of<'a>(&'a self, workspace: &WorkspaceId, run: &RunId, binding: &ReviewerBinding) -> Box<dyn Reviewer + 'a> {
        match binding {
            ReviewerBinding::AlwaysEscalate => Box::new(AlwaysEscalate),
            ReviewerBinding::Rules { sets, modules } => {
                Box::new(Rules { engine: &*self.rules, rules: ReviewRules::new(sets, modules) })
            }
            ReviewerBinding::Bedrock { model, budgets } => Box::new(Modelled {
                model: Bedrock::new(self.bedrock.clone(), model),
                budgets: *budgets,
                surroundings: Live::new(self.random),
            }),
            ReviewerBinding::Anthropic { .. } | ReviewerBinding::OpenaiCompatible { .. } => {
                Box::new(InFunction::new(&self.lambda, workspace, run, binding))
            }
        }
    }
}

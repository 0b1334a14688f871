//! A run that awaits approval of a plan.

use plangate_overview::{GroupSummary, RunContext, RunSummary};
use plangate_plan::document::PlanDocument;
use plangate_policy::Policy;
use plangate_policy_checks::{GuardContext, PolicyChecks};
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_redacted_plan::RedactedPlan;
use serde_json::{Value, json};

pub(crate) struct PlannedRun {
    pub(crate) run: Run,
    pub(crate) projection: RedactedPlan,
}

impl PlannedRun {
    pub(crate) fn new(workspace: &str, plan: &str, policy: &Policy) -> Self {
        let document = PlanDocument::parse_untrusted(plan.as_bytes()).unwrap();
        let projection = RedactedPlan::from_plan(&document, &Default::default());
        let outcome = PolicyChecks::evaluate(Ok(&document), Some(&projection), policy, &GuardContext::default());

        let examples: Vec<Run> =
            serde_json::from_str(include_str!("../../../../../docs/schemas/examples/run.v1.json")).unwrap();
        let mut run = examples.into_iter().find(|run| run.pinned.is_some() && run.projection.is_some()).unwrap();
        run.status = Status::AwaitingApproval;
        run.providers = Default::default();
        run.plan.as_mut().unwrap().estate_caller = None;
        run.guardrails = Some(outcome.record(policy.digest(), None));
        run.pinned.as_mut().unwrap().spec.name = workspace.to_owned();
        Self { run, projection }
    }

    pub(crate) fn from_resources(workspace: &str, resources: &[Value]) -> Self {
        Self::new(
            workspace,
            &json!({"format_version": "1.2", "resource_changes": resources}).to_string(),
            &Policy::default(),
        )
    }
}

pub(crate) fn resource(address: &str, actions: &[&str], before: Value, after: Value) -> Value {
    json!({"address": address, "type": address.split('.').next(), "change": {"actions": actions, "before": before, "after": after}})
}

pub(crate) fn update(address: &str, before: Value, after: Value) -> Value {
    resource(address, &["update"], before, after)
}

pub(crate) fn grouped(runs: &[PlannedRun]) -> GroupSummary {
    let plans = Vec::from_iter(runs.iter().map(|one| one.projection.view().unwrap().clone()));
    let summaries =
        runs.iter().zip(&plans).map(|(one, plan)| RunSummary::new(&one.run, Some(plan), RunContext::default()));
    GroupSummary::new(&Vec::from_iter(&Vec::from_iter(summaries)))
}
